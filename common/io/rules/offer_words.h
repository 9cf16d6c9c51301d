/* Puts rules into words for members, in Chinese or English. All results are plain text.
 *
 * The words of a rule name each of its conditions and limits that the reader does not meet already. A long list is
 * shortened, and then says so. */
#ifndef TRIB_IO_OFFER_WORDS_H
#define TRIB_IO_OFFER_WORDS_H

#include "common/io/rules/offer_rules.h"

struct offer_words {
	const char *name; /* borrowed from the rules. Without one: "Coupon", or "" */
	char value[96]; /* for a coupon's stub: "¥5", "30% off" */
	char threshold[192]; /* the same: "from ¥30", "no minimum" */
	char phrase[320]; /* both together: "¥5 off from ¥30" */
	char terms[5120]; /* all else: "Only cakes · Fri"; may be "" */
};

struct offer_text {
	char text[160];
};

void offer_describe(const struct offer_reader *m, const struct rule_def *d,
		    struct offer_words *ret);

/* What it takes to reach or keep a tier: "Spend ¥6,000 within 365 days". */
struct offer_text offer_bound(const struct offer_reader *m, const Trib__V1__TierBound *b);

/* The same for the part that a member lacks: "Spend ¥1,788.75 more". */
struct offer_text offer_distance(const struct offer_reader *m, const Trib__V1__TierBound *b,
				 int64_t lacking);

/* "¥5", "¥1,788.75". fen must not be negative. */
struct offer_text offer_yuan(int64_t fen);

/* The quotient with up to three decimals, rounded down: "2", "0.25". */
struct offer_text offer_number(int64_t num, int64_t den);

/* These names are borrowed. `kind` is as for rule_file_name(). A store that is not open has the name "". */
const char *offer_name(const struct offer_reader *m, const char *kind, const char *id);
const char *offer_article_name(const struct offer_reader *m, const struct article *a);
const char *offer_store_name(const struct offer_reader *m, const char *code);

#endif
