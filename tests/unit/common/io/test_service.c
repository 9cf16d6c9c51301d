/* Tests service.h: what a service manager receives, on a real NOTIFY_SOCKET. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include "common/io/service.h"

struct fixture {
	struct ev_loop *loop;
	struct service service;
	char dir[32];
	struct sockaddr_un at;
	int fd; /* the manager's end */
	bool is_well;
	int asked; /* how often for a proof */
	char status[SERVICE_STATUS_BYTES];
};

static bool prove(void *ctx)
{
	struct fixture *f = ctx;

	f->asked++;
	return f->is_well;
}

static void describe(void *ctx, char *ret, size_t cap)
{
	snprintf(ret, cap, "%s", ((struct fixture *)ctx)->status);
}

static int setup(void **state)
{
	struct fixture *f = calloc(1, sizeof(*f));

	snprintf(f->dir, sizeof(f->dir), "/tmp/trib.XXXXXX");
	assert_non_null(mkdtemp(f->dir));
	f->at.sun_family = AF_UNIX;
	snprintf(f->at.sun_path, sizeof(f->at.sun_path), "%s/notify", f->dir);
	f->fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_NONBLOCK, 0);
	assert_int_equal(bind(f->fd, (struct sockaddr *)&f->at, sizeof(f->at)), 0);
	assert_int_equal(setenv("NOTIFY_SOCKET", f->at.sun_path, 1), 0);
	assert_int_equal(setenv("WATCHDOG_USEC", "30000", 1), 0);
	f->loop = ev_loop_new(0);
	f->is_well = true;
	snprintf(f->status, sizeof(f->status), "online");
	*state = f;
	return 0;
}

static int teardown(void **state)
{
	struct fixture *f = *state;

	service_stop(&f->service);
	unsetenv("NOTIFY_SOCKET");
	unsetenv("WATCHDOG_USEC");
	unsetenv("WATCHDOG_PID");
	unsetenv("CREDENTIALS_DIRECTORY");
	ev_loop_destroy(f->loop);
	close(f->fd);
	unlink(f->at.sun_path);
	rmdir(f->dir);
	free(f);
	return 0;
}

static void start(struct fixture *f)
{
	const struct service_daemon daemon = { prove, describe, f };

	service_start(&f->service, f->loop, &daemon);
}

/* The next message, or "" where none waits. */
static const char *heard(const struct fixture *f)
{
	static char text[512];
	ssize_t n = recv(f->fd, text, sizeof(text) - 1, 0);

	text[n > 0 ? n : 0] = '\0';
	return text;
}

/* Run the loop until the service has asked for n more proofs. */
static void run_proofs(struct fixture *f, int n)
{
	for (int until = f->asked + n; f->asked < until;)
		ev_run(f->loop, EVRUN_ONCE);
}

static void ready_comes_with_how_it_is(void **state)
{
	struct fixture *f = *state;

	start(f);
	assert_string_equal(heard(f), "READY=1\nSTATUS=online\n");
	assert_string_equal(heard(f), "");
	service_stop(&f->service);
	assert_string_equal(heard(f), "STOPPING=1\nSTATUS=stopping\n");
	assert_false(ev_run(f->loop, EVRUN_NOWAIT)); /* nothing is left in the loop */
}

static void beat_follows_a_proof_and_nothing_else(void **state)
{
	struct fixture *f = *state;

	start(f);
	(void)heard(f);
	run_proofs(f, 1);
	assert_string_equal(heard(f), "WATCHDOG=1\n");
	f->is_well = false;
	run_proofs(f, 3);
	assert_string_equal(heard(f), "");
	f->is_well = true;
	run_proofs(f, 1);
	assert_string_equal(heard(f), "WATCHDOG=1\n");
}

static void status_is_reported_when_it_is_news(void **state)
{
	struct fixture *f = *state;

	unsetenv("WATCHDOG_USEC");
	start(f);
	(void)heard(f);
	ev_invoke(f->loop, &f->service.look, EV_TIMER);
	assert_string_equal(heard(f), "");
	snprintf(f->status, sizeof(f->status), "offline\nREADY=0");
	ev_invoke(f->loop, &f->service.look, EV_TIMER);
	assert_string_equal(heard(f), "STATUS=offline READY=0\n");
	assert_int_equal(f->asked, 0); /* without a watchdog no proof is needed */
}

static void manager_that_does_not_listen_is_reported_later(void **state)
{
	struct fixture *f = *state;
	int fill = socket(AF_UNIX, SOCK_DGRAM | SOCK_NONBLOCK, 0);

	assert_int_equal(connect(fill, (struct sockaddr *)&f->at, sizeof(f->at)), 0);
	while (send(fill, "x", 1, 0) == 1)
		;
	start(f);
	run_proofs(f, 1); /* the full socket blocks no beat either */
	while (strcmp(heard(f), "x") == 0)
		;
	ev_invoke(f->loop, &f->service.look, EV_TIMER);
	assert_string_equal(heard(f), "READY=1\nSTATUS=online\n");
	close(fill);
}

static void watchdog_of_another_process_is_not_ours(void **state)
{
	struct fixture *f = *state;

	setenv("WATCHDOG_PID", "1", 1);
	start(f);
	assert_false(ev_is_active(&f->service.beat));
}

static void nothing_runs_without_a_manager(void **state)
{
	struct fixture *f = *state;

	unsetenv("NOTIFY_SOCKET");
	start(f);
	assert_false(ev_run(f->loop, EVRUN_NOWAIT));
}

static void credential_is_the_file_without_its_newline(void **state)
{
	struct fixture *f = *state;
	char path[64], secret[8];
	FILE *file;

	assert_int_equal(service_credential("password", secret, sizeof(secret)), ERR_NOT_FOUND);
	setenv("CREDENTIALS_DIRECTORY", f->dir, 1);
	assert_int_equal(service_credential("password", secret, sizeof(secret)), ERR_NOT_FOUND);
	snprintf(path, sizeof(path), "%s/password", f->dir);
	file = fopen(path, "w");
	assert_non_null(file);
	fputs("sesame\n", file);
	fclose(file);
	assert_int_equal(service_credential("password", secret, sizeof(secret)), 0);
	assert_string_equal(secret, "sesame");
	assert_int_equal(service_credential("password", secret, 6), ERR_FULL);
	unlink(path);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(ready_comes_with_how_it_is, setup, teardown),
		cmocka_unit_test_setup_teardown(beat_follows_a_proof_and_nothing_else, setup,
						teardown),
		cmocka_unit_test_setup_teardown(status_is_reported_when_it_is_news, setup,
						teardown),
		cmocka_unit_test_setup_teardown(manager_that_does_not_listen_is_reported_later,
						setup, teardown),
		cmocka_unit_test_setup_teardown(watchdog_of_another_process_is_not_ours, setup,
						teardown),
		cmocka_unit_test_setup_teardown(nothing_runs_without_a_manager, setup, teardown),
		cmocka_unit_test_setup_teardown(credential_is_the_file_without_its_newline, setup,
						teardown),
	};

	return cmocka_run_group_tests_name("service", tests, NULL, NULL);
}
