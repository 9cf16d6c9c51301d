/* Translates error messages about a rule file, its lists or a receipt into Chinese. */
#ifndef TRIB_IO_RULE_WORDS_H
#define TRIB_IO_RULE_WORDS_H

#define RULE_TEXT_BYTES 1024

/* Translate one English line that common/io produced, and return ret. A sentence that is not in the
 * table stays English. */
const char *rule_words_zh(const char *english, char ret[RULE_TEXT_BYTES]);

#endif
