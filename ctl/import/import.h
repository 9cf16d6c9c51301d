/* What the verbs of the command import share: the export, and its way to headquarters page by page.
 * Functions return an enum exit_code, after an error message. */
#ifndef TRIB_CTL_IMPORT_H
#define TRIB_CTL_IMPORT_H

#include "ctl/client.h"
#include "ctl/import/export.h"

struct import {
	const struct ctl *ctl;
	const char *path, *map;
	const char *store; /* whose money moves; NULL: that of all */
	bool is_again;
	bool is_plan; /* the mapping may be unsure, and its file is written if there is none */
	struct service hq;
	struct old_export old;
};

/* Read the export at x->path. Its rows may have problems. All cards are due. Call export_finish() in any case. */
int MUST_CHECK import_read(struct import *x);

/* Print the export's problems, if it has any: EXIT_FAILED. */
int MUST_CHECK import_check_problems(const struct import *x);

bool import_is_of_store(const struct import *x, const struct old_card *c);

/* Gets what headquarters says of a card. */
typedef void import_answered(void *ctx, struct old_card *c, const json_t *item);

/* Send the cards that are due; without a reason as a dry run. What is refused becomes a problem. */
int MUST_CHECK import_send(struct import *x, const char *reason, import_answered *on_item,
			   void *ctx);

bool import_item_is(const json_t *item, const char *state);

/* Principal and bonus in that field of an item. */
int64_t import_item_value(const json_t *item, const char *field);

/* Ask for the state of a shop's cards. *state is NULL or an earlier one, which is replaced. */
int MUST_CHECK import_state(const struct import *x, const char *store, json_t **state);

/* Post something that a second person may have to permit first: then EXIT_PARTLY. Takes body. */
int MUST_CHECK import_ask(const struct import *x, const char *path, json_t *body);

#endif
