/* Reads a payment channel's file, checks its lines against its totals, and splits it into one bill for
 * each merchant and day. The readers print nothing: they return why they refuse a file. Each format has
 * its own file: `bill_wechat.c`, `bill_alipay.c` and `bill_mapped.c`. */
#ifndef TRIB_IO_BILL_H
#define TRIB_IO_BILL_H

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>

#include "common/io/date.h"
#include "common/io/formats/figures.h"
#include "common/io/formats/sheet.h"

#define BILL_NAME_MAX 64 /* of the numbers in a bill */
#define BILL_MAPPING_MAX_BYTES 65536
#define BILL_DAY_ENDS_BYTES 6

/* The lines of one merchant and day. */
struct bill {
	char merchant[BILL_NAME_MAX + 1]; /* "": neither the file nor the caller names it */
	char day[DATE_TEXT_BYTES];
	int64_t n_lines, amount;
	char *text; /* the lines as HQ's API takes them, without a NUL; owned */
	size_t len, capacity;
};

struct bill_file {
	/* The caller sets these, and zeroes the rest. They are borrowed. */
	const char *path;
	const char *merchant, *day; /* every line must have these; NULL: any */

	/* The result of a successful read. */
	struct bill *bills; /* sorted by day and merchant; owned. None if no day is known */
	size_t n_bills;
	int64_t n_lines, amount; /* of all bills */
	char day_ends[BILL_DAY_ENDS_BYTES]; /* such as "23:00"; "": at midnight */
	bool has_total; /* the file states a total, which its lines add up to */

	/* The result of a failed read. */
	struct file_refusal refusal;
	bool is_mapping_wrong; /* `refusal` is about the mapping */

	json_t *positions; /* in `bills`, by day and merchant */
	bool has_headings;
};

/* Each of these reads all of f->path. False: see f->refusal. Call bill_file_finish() in any case. */
bool bill_read_wechat(struct bill_file *f);
bool bill_read_alipay(struct bill_file *f);
bool bill_read_mapped(struct bill_file *f, const char *mapping_text, size_t len);

void bill_file_finish(struct bill_file *f);

/* The body of POST /v1/bills for one of the file's bills; a new reference. NULL: the channel is no UTF-8. */
json_t *bill_announcement(const struct bill_file *f, const struct bill *b, const char *channel);

/* How many bytes of b->text, from `at`, go into one POST /v1/bills/{}/lines. They are whole lines. */
size_t bill_page_bytes(const struct bill *b, size_t at);

/* ---- for the formats. A function that returns false has set f->refusal ---- */

struct bill_line {
	const char *merchant; /* NULL: the file names none */
	int32_t day, second; /* as bill_time() returns them */
	const char *store, *channel_no, *merchant_no, *refund_no; /* "": there is none */
	int64_t amount, discount, fee; /* of a refund: below 0 */
};

/* Hand each row of the file to s->on_row, which returns what the functions below return. Refuses a
 * bill of a wrong type by its headings. */
bool bill_read(struct bill_file *f, struct sheet *s);

/* Read the time of the row at hand into l. `date` is -1 if the column `time` has the date too. */
bool bill_time(struct bill_file *f, const struct sheet *s, int date, int time, bool is_hhmm,
	       struct bill_line *l);

/* Append the line to the bill of its merchant and day. */
bool bill_add(struct bill_file *f, const struct sheet *s, const struct bill_line *l);

/* Note that the file covers this merchant (or NULL) and day, even if it has no such line. */
bool bill_add_day(struct bill_file *f, const char *merchant, int32_t day);

/* Call this last, when the totals are checked. */
bool bill_end(struct bill_file *f);

/* Find n columns by their headings in the row at hand. */
bool bill_find_columns(struct bill_file *f, const struct sheet *s, const char *const *headings,
		       size_t n, int *ret);

/* Read a cell of the row at hand as fen; a column of -1 is 0. */
bool bill_money(struct bill_file *f, const struct sheet *s, int column, bool is_in_fen,
		int64_t *ret);

/* Compare a sum that the file states, under this name, with that of its lines. */
bool bill_check_sum(struct bill_file *f, const char *name, bool is_money, int64_t stated,
		    int64_t summed);

/* Refuse the file, because the row at hand is short; or if s is NULL, because its end lacks. */
bool bill_is_cut(struct bill_file *f, const struct sheet *s);

#endif
