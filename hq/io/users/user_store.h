/* Saves HQ's users, so that whoever can write to the database gains no access by it (IC14).
 *
 * Each user is saved twice, with a version and a MAC: in trib.hq_user, and in the file `users` of
 * the data directory. The table survives the loss of HQ's machine. The file survives a restore of
 * the database (IC18), and a row that was deleted or replaced by an older one.
 *
 *   file ───┐ the valid row with            ┌──> trib.hq_user (one transaction)
 *           ├─────────────────────> memory ─┤
 *   table ──┘ the highest version           └──> file (after that commit)
 *
 * Invariants
 *   US1 Only the users in memory have access. A row enters memory only if its MAC is valid and its
 *       version is higher than that of the user in memory. No user is ever removed.
 *   US2 There is no exception to US1, even if the file is missing.
 *   US3 Every change goes through user_store_change(). It makes the whole table equal to the users
 *       in memory. If the table differed from them, the same transaction opens the exception
 *       `users_differ`. HQ also compares the two after each connect, and each minute. */
#ifndef TRIB_HQ_USER_STORE_H
#define TRIB_HQ_USER_STORE_H

#include "hq/io/users/users.h"

/* One change of one user. It must stay valid until its done(). */
struct user_change {
	char name[USER_NAME_MAX + 1];

	/* Runs when the change's turn has come, on a copy of the user as they are then. If there is
	 * no such user, u has only the name, and its role is NULL. Returns false to refuse. */
	bool (*edit)(void *ctx, struct user *u);

	/* Runs once, with the err of a `struct book_op`. With 0 the change is committed and in force. */
	void (*done)(void *ctx, int err, const char *message);
	void *ctx;

	const char *exception; /* the kind of exception that the change opens; or NULL */
	bool is_refused; /* for done(): edit() has returned false */

	/* Private. */
	struct book_op op;
	struct user after;
	char *rows_before, *rows_after;
};

/* Take the rows that user_store_sql has returned and, the first time, those of the file. */
extern const char user_store_sql[];
void user_store_load(struct hqd *h, const PGresult *rows);

/* Start to compare the table with the users in memory. Called whenever the books can be written
 * again. on_changed() runs after each change. */
void user_store_start(struct hqd *h, void (*on_changed)(struct hqd *h));

/* Queue a change, which adds the user if there is none of this name. */
void user_store_change(struct user_change *c);

/* Whether the file in this data directory has a user of this name. For use outside the daemon. */
bool user_store_file_has(const char *data_dir, const char *name);

#endif
