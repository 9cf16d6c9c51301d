/* The calls that the nouns `account`, `tier`, `card`, `package` and `log` share. Their commands name an
 * account either by ACCOUNT, the first positional argument, or by `--card-file`. */
#ifndef TRIB_CTL_ACCOUNT_CALLS_H
#define TRIB_CTL_ACCOUNT_CALLS_H

#include <jansson.h>

#include "common/core/ids.h"
#include "ctl/args.h"
#include "ctl/client.h"

#define CARD_BYTES 128

/* The option that print_pages() reads. */
#define AFTER                                                              \
	{ "after", "POSITION", false, "go on where an earlier list ended", \
	  "从上一次列表结束的位置继续" }

/* The options that gather_history() reads. */
/* clang-format off */
#define HISTORY_FILTERS \
	{ "user", "NAME", false, "only of this user", "只列出该用户的" }, \
	{ "account", "ACCOUNT", false, "only of this account", "只列出该账户的" }, \
	{ "store", "CODE", false, "only of this store", "只列出该门店的" }, \
	{ "days", "N", false, "of the last N days; default: 7", "最近多少天，默认 7" }
/* clang-format on */

/* Read a line of a file, or of stdin for "-", into CARD_BYTES. A card number is a credential, so it is no
 * argument, which others could see. EXIT_OK, or EXIT_FAILED after an error message. */
int read_card(const char *path, char *ret);

/* ACCOUNT as the API wants it, also if it was given as the uuid of the reporting views; or NULL. */
const char *given_account(const struct args *args, char ret[ACCOUNT_TEXT_BYTES]);

/* Check that there is either this id or a file. EXIT_OK, or EXIT_USAGE after an error message. */
int check_named(const struct args *args, const char *id);

/* Fetch the accounts of the card whose number is in a file. EXIT_FAILED also if there is none. */
int ask_card(const struct ctl *ctl, enum target t, const char *card_file, json_t **ret);

/* Write the id of the account that the arguments name; HQ is asked for a card's. Returns an enum
 * exit_code. */
int find_account(const struct ctl *ctl, const struct args *args, char ret[ACCOUNT_TEXT_BYTES]);

/* Fetch an account from HQ or, if it was merged, the remaining one. Returns an enum exit_code. */
int ask_remaining(const struct ctl *ctl, const char *id, json_t **ret);

/* Post the body to /v1/accounts/`id`/`what`, and print the answer. Takes body. */
int post_to_account_id(const struct ctl *ctl, const char *id, const char *what, json_t *body);

/* The same for the account that the arguments name. */
int post_to_account(const struct ctl *ctl, const struct args *args, const char *what, json_t *body);

/* Print a list of accounts, from --after on. EXIT_PARTLY: the list is too long for one command. */
int print_pages(const struct ctl *ctl, const struct args *args, const char *query);

/* Append "&name=value" to a path that has a query, unless value is NULL. */
void add_filter(char path[PATH_BYTES], const char *name, const char *value);

/* Append all pages of one of HQ's lists to `all`, filtered by HISTORY_FILTERS. Returns an enum
 * exit_code. */
int gather_history(const struct ctl *ctl, const struct args *args, const char *list, json_t *all);

/* Give the columns of an account's packages, coupons, memberships and pauses their titles. */
void retitle_entitlements(const struct ctl *ctl, const json_t *account);

#endif
