/* Answers a request with the whole result of a statement, as an XLSX file.
 *
 *   connect ──> a thread reads row after row, and writes the sheets ──> the loop sends the file
 *
 * The statement runs on a connection of its own, and sees what api_reader() would let the caller
 * see. It reads the replica if that is usable. docs/internals/reports/exports.md has the design. */
#ifndef TRIB_HQ_EXPORT_H
#define TRIB_HQ_EXPORT_H

#include <string.h>

#include "common/io/formats/xlsx.h"
#include "hq/api/api.h"

#define EXPORT_COLUMNS_MAX 32

struct export_column {
	const char *en, *zh; /* the heading; that of money gets its unit added */
	enum xlsx_style style;
	bool has_sum;
};

struct export_row;

struct export_kind { /* static */
	const char *file; /* the name without ".xlsx" */
	const char *en, *zh; /* the title of the sheets */
	const struct export_column *columns;
	size_t n_columns;
	/* Fill the cells for one row of the statement, or return false to leave the row out. This
	 * runs in the thread, so it must not log, and may use nothing but its arguments. */
	bool (*fill)(struct export_row *ret, const PGresult *rows, int row, void *ctx);
	void (*destroy)(void *ctx); /* runs in any thread; may be NULL */
};

/* Export what the statement returns for the call's arguments, in the language of ?lang=, and answer the
 * request. Takes ctx, which may outlive the call. The route needs ROUTE_LOGGED, and the audit log gets
 * the whole query. */
void call_export(struct call *c, const struct export_kind *kind, struct statement s, void *ctx);

/* Give up all exports, and answer their requests. */
void api_stop_exports(void);

/* ---- for `fill` ---- */

/* Add a text, or a day such as "2027-01-31", to the end of a cell. NULL adds nothing. */
void export_put(struct export_row *row, size_t column, const char *text);

/* The same for a number, which is fen in a column of money. */
void export_put_int(struct export_row *row, size_t column, int64_t n);

/* The same for fen in any column. They are written as yuan. */
void export_put_money(struct export_row *row, size_t column, int64_t fen);

/* The same for a time, which is written in the chain's time zone. */
void export_put_time(struct export_row *row, size_t column, int64_t wall_ms);

/* Returns the text in the export's language. */
const char *export_word(const struct export_row *row, const char *en, const char *zh);

/* The same for the name of a code, from api/words.json. */
const char *export_name(const struct export_row *row, const char *kind, const char *code);

/* A masked card number, or the words for a member who has no card. */
static inline const char *export_card(const struct export_row *row, const char *masked)
{
	size_t len = strlen(masked);

	return len > 4 && strcmp(masked + len - 4, "NONE") == 0 ?
		       export_word(row, "No card", "电子会员") :
		       masked;
}

#endif
