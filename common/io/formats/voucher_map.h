/* Reads a voucher mapping: a JSON file with the columns and account codes that one accounting
 * program expects. docs/guides/finance/exports.md describes the format. */
#ifndef TRIB_IO_VOUCHER_MAP_H
#define TRIB_IO_VOUCHER_MAP_H

#include <jansson.h>
#include <stdbool.h>

#include "common/io/formats/figures.h"

#define VOUCHER_COLUMNS_MAX 64
#define VOUCHER_MAP_MAX_BYTES ((size_t)1 << 20)

enum voucher_field {
	VOUCHER_DATE,
	VOUCHER_NUMBER,
	VOUCHER_LINE,
	VOUCHER_SUMMARY,
	VOUCHER_ACCOUNT,
	VOUCHER_DEBIT,
	VOUCHER_CREDIT,
	VOUCHER_STORE, /* empty in a line of the settlement */
	VOUCHER_ENTITY, /* the other one, in a line of the settlement; else empty */
	VOUCHER_TEXT, /* the same in each line */
};

struct voucher_column {
	enum voucher_field field;
	const char *heading, *text;
};

/* All texts belong to `file`. */
struct voucher_map {
	json_t *file; /* owned */
	const json_t *accounts, *parties; /* objects of texts; parties may be NULL */
	bool is_xlsx, is_gbk;
	const char *title; /* the sheet's name, or a text file's first line; NULL: none */
	const char *summary;
	size_t n_columns;
	struct voucher_column columns[VOUCHER_COLUMNS_MAX];
};

/* False: see *ret_refusal. Call json_decref(ret->file) in either case. */
bool voucher_map_read(const char *text, size_t len, struct voucher_map *ret,
		      struct file_refusal *ret_refusal);

/* The code of a line's account. The key "account.tender" or "account.party" goes before "account".
 * NULL: the file has none. */
const char *voucher_map_account(const struct voucher_map *m, const json_t *line);

/* What the program calls a store or a legal entity; our own name if the file has none. */
const char *voucher_map_party(const struct voucher_map *m, const char *party);

#endif
