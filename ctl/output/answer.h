/* Reads and prints the JSON answers of HQ, relays and stores. After a failed call the answer is
 * NULL. These functions accept that, so a command needs no separate path for errors. */
#ifndef TRIB_CTL_ANSWER_H
#define TRIB_CTL_ANSWER_H

#include <jansson.h>

#include "ctl/args.h"

/* A field; 0 if there is none. */
long long answer_number(const json_t *object, const char *name);

/* Print the answer of a call that ended with r, and return the exit code. Takes the answer. */
int answer_finish(const struct ctl *ctl, int r, json_t *answer);

/* In tables and spreadsheets, rename a field whose usual heading would be misleading. With the
 * title NULL, tables omit the field. */
void answer_retitle(const struct ctl *ctl, json_t *object, const char *name, const char *title);

/* The same for each object of an array. */
void answer_retitle_all(const struct ctl *ctl, json_t *rows, const char *name, const char *title);

/* Replace each field of the row that is a text in both languages by that in the user's language. */
void answer_localize(json_t *row);

/* Append the items of all pages of a list, whose path has a query. Results as of client_ask(). */
int MUST_CHECK answer_gather(const struct ctl *ctl, const char *path, json_t *all);

/* The same for only the first n items. *ret is the first page, with all these items. Its `next` is
 * null unless the list has more. */
int MUST_CHECK answer_gather_first(const struct ctl *ctl, const char *path, size_t n, json_t **ret);

/* The same for all items. The path needs no query. */
int MUST_CHECK answer_gather_all(const struct ctl *ctl, const char *path, json_t **ret);

/* *answer is of a call that ended with r, and its array `field` is the first page of the list at
 * `path`. Append the other pages, and remove `next`. After a failure *answer is NULL. */
int MUST_CHECK answer_complete(const struct ctl *ctl, int r, const char *path, const char *field,
			       json_t **answer);

/* Print the answer's `warnings` on standard error, and remove them unless the output is JSON.
 * answer_tidy_proposal() calls this. */
void answer_say_warnings(const struct ctl *ctl, json_t *answer);

/* Whether the answer is a proposal that waits for approval. */
bool answer_is_waiting(const json_t *answer);

void answer_tidy_proposal(const struct ctl *ctl, json_t *p);

/* As answer_finish(), and say what is still to come. EXIT_PARTLY: it is approved, but not all is done. */
int answer_finish_proposal(const struct ctl *ctl, int r, json_t *p);

/* answer_finish_proposal() if the change waits for dual approval, else answer_finish(). */
int answer_finish_change(const struct ctl *ctl, int r, json_t *answer);

/* Whether HQ has only stored the command. answer_finish_change() then says that it is not in force. */
bool answer_is_stored(const json_t *answer);

/* Call a service and print its answer. Takes body, which may be NULL. Returns an enum exit_code. */
int answer_print(const struct ctl *ctl, enum target t, const char *method, const char *path,
		 json_t *body);

/* Whether the answer of a check reports a difference. */
bool answer_has_difference(const json_t *answer);

/* Fetch a list of months from HQ, and print it. */
int answer_print_months(const struct ctl *ctl, const char *path);

/* Print a list in which each row needs its legal entity, however narrow the table. Borrows the answer. */
int answer_print_entities(const struct ctl *ctl, const json_t *answer);

/* Warn if a result lacks the latest entries of stores that are offline or behind, or entries that
 * HQ has not summed yet. */
void answer_warn_of_gaps(const json_t *answer);

#endif
