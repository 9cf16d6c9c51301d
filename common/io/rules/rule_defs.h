/* Reads the rules that price a receipt: prices, promotions and points. Only rule_file.c uses it.
 *
 * Each function appends definitions to f->defs, which the caller has allocated. f->r.compile
 * records a mistake, or that memory has run out. */
#ifndef TRIB_IO_RULE_DEFS_H
#define TRIB_IO_RULE_DEFS_H

#include "common/io/rules/rule_fields.h"
#include "common/io/rules/rule_file.h"

#define RULE_FILE_MAX_LIST_TEXTS 256

/* A file with all that its definitions borrow from. */
struct rule_file_owned {
	struct rule_file file; /* first */
	json_t *root;
	uint8_t *memory;
	struct arena arena;
	char *lists[RULE_FILE_MAX_LIST_TEXTS]; /* texts */
	size_t n_lists, n_listed;
	struct rule_def *defs; /* those of `file` */
	const struct rule_listed
		*member_prices; /* what the rules have that name the catalog as their list */
};

struct rule_file_reader {
	struct rule_reader r; /* first */
	struct rule_file_owned *owned;
	struct rule_def *defs;
	size_t n_defs, max_defs;
	rule_list_reader *read_list;
	void *data;
	char *err; /* of a price list; else "" */
};

/* Read the n rules of `prices`, with the price lists that they name. f->err gets a mistake in such
 * a list. If a rule names the catalog as its list, the caller must fill in its articles. */
void rule_defs_read_prices(struct rule_file_reader *f, struct body_scope *list, size_t n);

/* Read the n rules of `promotions`, with their steps, budgets and coupons. */
void rule_defs_read_promotions(struct rule_file_reader *f, struct body_scope *list, size_t n);

/* Read the n rules of `points`, which are rates and multipliers. */
void rule_defs_read_points(struct rule_file_reader *f, struct body_scope *list, size_t n);

/* Read the key `points_pay`, if the file has it. f->defs must have one free element. */
void rule_defs_read_points_pay(struct rule_file_reader *f, struct body_scope *top);

#endif
