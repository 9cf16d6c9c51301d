/* Provides the texts about rules in the user's language: what is wrong with a rule file or a
 * receipt, and why a rule did not apply. */
#ifndef TRIB_CTL_RULE_TEXT_H
#define TRIB_CTL_RULE_TEXT_H

#include "common/core/pricing/pricing.h"
#include "common/io/rules/rule_words.h"

/* One line that common/io said in English: the line itself, or its translation in ret. A sentence that
 * is not in our table stays English. */
const char *rule_text(const char *english, char ret[RULE_TEXT_BYTES]);

/* What a rule with a percentage gives, in ret: "5 % off", or 9.5折 in Chinese. Other rules: "". */
const char *rule_gives_text(const struct rule_def *def, char ret[RULE_TEXT_BYTES]);

/* Why a rule did nothing, in ret. */
const char *rule_why_text(const struct price_note *note, char ret[RULE_TEXT_BYTES]);

#endif
