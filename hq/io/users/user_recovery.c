#include "hq/io/users/user_recovery.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "common/io/config/data_dir.h"
#include "common/io/fault.h"
#include "common/io/file.h"
#include "common/io/log.h"
#include "hq/io/clock.h"
#include "hq/io/users/user_store.h"

#define REQUEST_FILE "user-recovery"
#define POLL_S 1.
#define RETRY_S 5.
#define WAIT_MS 3000 /* for the daemon to take the file */
#define WAIT_STEP_MS 50

struct request { /* the contents of the file */
	char name[USER_NAME_MAX + 1];
	struct user_invitation invitation;
};

/* ---- the command ---- */

static bool is_taken_soon(const char *data_dir)
{
	for (int ms = 0; ms < WAIT_MS && data_dir_has(data_dir, REQUEST_FILE); ms += WAIT_STEP_MS)
		usleep(WAIT_STEP_MS * 1000);
	return !data_dir_has(data_dir, REQUEST_FILE);
}

int user_recovery_main(const char *data_dir, const char *name)
{
	char invitation[USER_TOKEN_BYTES];
	struct request r;

	if (strlen(name) > USER_NAME_MAX || !user_store_file_has(data_dir, name)) {
		fprintf(stderr,
			"trib-hq: there is no user %s; tribctl user list names the users. After an "
			"upgrade, start trib-hq first\n",
			name);
		return 1;
	}
	memset(&r, 0, sizeof(r));
	strcpy(r.name, name);
	users_make_invitation(invitation, &r.invitation);
	if (file_write(data_dir, REQUEST_FILE, &r, sizeof(r), 0600) < 0) {
		fprintf(stderr, "trib-hq: cannot write to %s: %s\n", data_dir, strerror(errno));
		return 1;
	}
	if (!is_taken_soon(data_dir))
		fputs("trib-hq: the invitation will work as soon as trib-hq runs and has its database. "
		      "Until then, another `user recover` replaces it\n",
		      stderr);
	printf("INVITATION  %s\n", invitation);
	return 0;
}

/* ---- the daemon ---- */

static struct {
	struct hqd *h;
	struct request request;
	struct user_change change;
} run; /* a process has one HQ */

static void look(void *ctx);
static struct worker worker = { .run = look };

static bool read_request(struct request *ret)
{
	size_t len;

	return file_read(run.h->data_dir, REQUEST_FILE, ret, sizeof(*ret), &len) == 0 &&
	       len == sizeof(*ret) && ret->name[USER_NAME_MAX] == '\0';
}

/* Leaves a file that a second command has written meanwhile. */
static void remove_request(void)
{
	char path[PATH_MAX];
	struct request now;

	snprintf(path, sizeof(path), "%s/" REQUEST_FILE, run.h->data_dir);
	if (read_request(&now) &&
	    memcmp(now.invitation.hash, run.request.invitation.hash, USER_HASH_BYTES) == 0 &&
	    (unlink(path) != 0 || file_sync_dir(run.h->data_dir) < 0))
		log_event(LOG_LEVEL_ERROR, "not_written", "file=%s", REQUEST_FILE);
}

static bool has_enabled_approver(void)
{
	for (size_t i = 0; users_at(i) != NULL; i++) {
		if (!users_at(i)->is_disabled && (users_at(i)->role->rights & RIGHT_APPROVE))
			return true;
	}
	return false;
}

static bool recover_user(void *ctx, struct user *u)
{
	const struct user_invitation *invitation = &run.request.invitation;

	(void)ctx;
	if (u->role == NULL || hq_wall_ms() >= invitation->ends_ms ||
	    memcmp(u->invitation.hash, invitation->hash, USER_HASH_BYTES) == 0)
		return false; /* the last: HQ has died before it removed the file */
	/* Without an approver, no role could ever be given again. */
	if (users_has_approver_for("") && !has_enabled_approver())
		users_set_role(u, role_find("operations"), "all");
	users_clear_credentials(u);
	u->is_disabled = false;
	u->invitation = *invitation;
	return true;
}

static void on_recovered(void *ctx, int err, const char *message)
{
	struct log_value v;

	(void)ctx;
	if (err != 0 && !run.change.is_refused) {
		log_event(LOG_LEVEL_ERROR, "users_not_written", "why=%s", log_quote(&v, message));
		worker_fail(&worker, RETRY_S);
		return;
	}
	if (err == 0)
		log_event(LOG_LEVEL_WARNING, "user_recovered", "user=%s",
			  log_quote(&v, run.request.name));
	FAULT_POINT("hq.before_recovery_removed");
	remove_request();
	worker_done(&worker, POLL_S);
}

static void look(void *ctx)
{
	run.h = ctx;
	if (!book_is_connected(run.h->book) || !read_request(&run.request)) {
		worker_done(&worker, POLL_S);
		return;
	}
	run.change = (struct user_change){ .edit = recover_user,
					   .done = on_recovered,
					   .exception = "user_recovered" };
	strcpy(run.change.name, run.request.name);
	user_store_change(&run.change);
}

void user_recovery_start(struct hqd *h)
{
	worker_wake(&worker, &h->workers, 0.);
}
