/* Reads the fields that several kinds of rules share. Only this folder's files include it. */
#ifndef TRIB_IO_RULE_FIELDS_H
#define TRIB_IO_RULE_FIELDS_H

#include "common/core/pricing/pricing.h"
#include "common/io/rules/rules_compile.h"

struct rule_reader {
	struct compile compile; /* first: read_conditions gets this member */
	json_t *tiers; /* {name: true}; NULL: the file defines none, so any name may be right */
	struct rule_def *top_up_defs; /* the next one to fill */
};

/* Read starts_at, ends_at, when, stores, regions, tiers, account_types and tenders. */
void read_asks(struct rule_reader *r, struct body_scope *s, struct rule_def *def);

/* The same, without account_types, for a top-up rule, with its bearers. */
void read_top_up_asks(struct compile *c, struct body_scope *s, Trib__V1__TopUpRule *t);

/* Read when and where something is on sale: starts_at, ends_at, stores and regions. */
void read_on_sale(struct rule_reader *r, struct body_scope *s, struct rule_def *def);

/* Read sku, categories and categories_except. */
void read_covers(struct rule_reader *r, struct body_scope *s, struct rule_def *def);

/* Read bearer. may_issuer: the issuer of the card's money can bear a part, too. Returns
 * the issuer's percent. */
uint32_t read_bearer(struct body_scope *s, bool may_issuer, struct rule_def *def);

/* Read a value by its rule's type: a share for RULE_PERCENTAGE, else fen. */
int64_t read_value(struct body_scope *s, const char *name, enum body_need need,
		   enum rule_type type);

#endif
