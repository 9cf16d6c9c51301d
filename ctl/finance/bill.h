/* Reads a payment channel's daily bill. tribctl reads the whole bill, and checks its lines against
 * its totals, before it sends anything to HQ. Each format has its own file: `bill_wechat.c`,
 * `bill_alipay.c` and `bill_mapped.c`. */
#ifndef TRIB_CTL_BILL_H
#define TRIB_CTL_BILL_H

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

#include "common/io/date.h"
#include "ctl/import/sheet.h"

#define BILL_NAME_MAX 64 /* of the numbers in a bill */

struct bill {
	const char *path; /* for messages; borrowed */
	char merchant[BILL_NAME_MAX + 1]; /* "": not known yet */
	char day[DATE_TEXT_BYTES]; /* the same */
	int64_t n_lines, amount;
	char *text; /* the lines as HQ's API takes them; owned. Complete after bill_read() */
	size_t len;
	FILE *out; /* writes the text */
	bool has_failed; /* an error message has been printed */
};

/* Each of these reads b->path. The caller may have set day and merchant: then the bill must be theirs.
 * False after an error message. Call bill_finish() in any case. */
bool bill_read_wechat(struct bill *b);
bool bill_read_alipay(struct bill *b);
bool bill_read_mapped(struct bill *b, const char *mapping_path);

void bill_finish(struct bill *b);

/* ---- for the formats. A function that returns false has printed an error message ---- */

struct bill_line {
	const char *time; /* such as "2026-12-17 09:30:00", "2026/12/17 9:30" or "20261217093000" */
	const char *store, *channel_no, *merchant_no, *refund_no; /* "": there is none */
	int64_t amount, discount, fee; /* of a refund: below 0 */
};

/* Hand each row of the file to s->on_row, which returns what the functions below return. */
bool bill_read(struct bill *b, struct sheet *s);

bool bill_add(struct bill *b, const struct sheet *s, const struct bill_line *l);
bool bill_set_merchant(struct bill *b, const struct sheet *s, const char *merchant);
bool bill_set_day(struct bill *b, const struct sheet *s, const char *day);

/* Find n columns by their headings in the row at hand. */
bool bill_find_columns(struct bill *b, const struct sheet *s, const char *const *headings, size_t n,
		       int *ret);

/* Read a cell of the row at hand as fen; a column of -1 is 0. */
bool bill_money(struct bill *b, const struct sheet *s, int column, bool is_in_fen, int64_t *ret);

/* Compare a sum that the bill states, under this name, with that of its lines. */
bool bill_check_sum(struct bill *b, const char *name, bool is_money, int64_t stated,
		    int64_t summed);

/* Refuse the bill, because the row at hand is short; or if s is NULL, because its end lacks. */
bool bill_is_cut(struct bill *b, const struct sheet *s);

#define BILL_REFUSE(b, line, ...) \
	((b)->has_failed = true, figures_refuse((b)->path, line, __VA_ARGS__))

#endif
