/* trib-relay: the command line. */
#include <ev.h>
#include <signal.h>
#include <stdio.h>

#include "common/io/background.h"
#include "common/io/config/daemon_args.h"
#include "common/io/config/data_dir.h"
#include "common/io/enroll/enroll_client.h"
#include "common/io/log.h"
#include "common/io/service.h"
#include "relay/io/identity.h"
#include "relay/io/relayd.h"

static const char usage[] =
	"usage: trib-relay --config FILE\n"
	"       trib-relay enroll TOKEN [--config FILE]\n"
	"       trib-relay enroll --config FILE --code CODE --hq ENDPOINT --hq-key KEY\n"
	"       trib-relay compact --config FILE\n"
	"       trib-relay config check --config FILE\n"
	"       trib-relay config sample\n"
	"       trib-relay --help | --version\n"
	"\n"
	"Carries the journals of a region's stores to HQ and its messages down to them.\n"
	"\n"
	"'enroll' joins the chain with a TOKEN from 'tribctl region enroll'. With a token, --config\n"
	"defaults to /etc/tributary/relay.conf, and the other options are not needed.\n"
	"\n"
	"'compact' returns the unused space of a stopped relay's spool to the file system.\n"
	"\n"
	"  --config FILE      configuration; 'config sample' prints one with every key explained\n"
	"  --code CODE        enrolment code, from 'tribctl region enroll'\n"
	"  --hq ENDPOINT      HQ's enrolment endpoint, [tcp://]HOST:PORT\n"
	"  --hq-key KEY       HQ's public CURVE key in Z85\n"
	"\n"
	"Exit status: 0 success, 1 failed, 2 wrong usage or configuration, 3 not enrolled yet.\n";

static const struct daemon_cli cli = { "trib-relay",        usage,    "hq",     "enroll",
				       settings_print_help, { NULL }, "compact" };

/* ---- notifications for the service manager: service.h ---- */

/* Commit a write to show that the spool works. A full disk is no reason to restart (S3); any other
 * failure of the spool ends the process. */
static bool prove(void *ctx)
{
	struct relayd *d = ctx;

	spool_touch(d->spool);
	relayd_commit(d);
	return true;
}

/* The status line, such as "HQ up, 12 of 14 stores online, 0 entries wait". trib-upgrade reads its
 * first two words. */
static void describe(void *ctx, char *ret, size_t cap)
{
	const struct relayd *d = ctx;
	unsigned listed = 0, online = 0;
	unsigned long long waiting = 0;
	struct relay_store_view v;

	for (uint32_t i = 0; i < relay_n_stores(d->core); i++) {
		relay_view(d->core, i, &v);
		listed += v.is_listed;
		online += v.link == RELAY_STORE_ONLINE;
		if (v.is_listed && v.spooled_seq > v.booked_seq)
			waiting += v.spooled_seq - v.booked_seq;
	}
	snprintf(ret, cap, "HQ %s, %u of %u stores online, %llu entries wait",
		 relay_hq(d->core) == RELAY_HQ_OPEN ? "up" : "away", online, listed, waiting);
}

static int serve(struct settings *settings)
{
	static struct service service;
	struct service_daemon daemon = { prove, describe, NULL };
	struct relayd *d;
	struct ev_loop *loop = ev_default_loop(0);

	log_set_level((enum log_level)settings->log_level);
	signal(SIGPIPE, SIG_IGN);
	if (relayd_create(loop, settings, &d) != 0)
		return identity_exists(settings->data_dir) ? 1 : 3;
	daemon.ctx = d;
	service_start(&service, loop, &daemon);
	ev_run(loop, 0);
	service_stop(&service);
	relayd_destroy(d);
	log_event(LOG_LEVEL_NOTICE, "stopped", NULL);
	return 0;
}

static int compact(const struct settings *settings)
{
	char why[SPOOL_WHY_BYTES];

	if (spool_compact(settings->data_dir, why) == 0)
		return 0;
	fprintf(stderr, "trib-relay: %s\n", why);
	return 1;
}

static int run(const struct daemon_args *a, struct settings *settings)
{
	const struct enroll_client host = { .data_dir = settings->data_dir,
					    .is_store = false,
					    .is_enrolled = identity_exists,
					    .write = identity_store };
	char why[DATA_DIR_WHY_BYTES];

	if (data_dir_enter(settings->data_dir, cli.program, why) < 0) {
		fprintf(stderr, "trib-relay: %s\n", why);
		return 1;
	}
	if (daemon_args_are(a, "compact", NULL))
		return compact(settings);
	return daemon_args_are(a, "enroll", NULL) ? enroll_client_main(&cli, a, &host) :
						    serve(settings);
}

int main(int argc, char **argv)
{
	struct daemon_args a = { 0 };
	struct settings settings;
	char err[CONFIG_ERROR_BYTES];
	int status = daemon_begin(argc, argv, &cli, &a);

	if (status >= 0)
		return status;
	if (settings_read(a.config, &settings, err) != 0) {
		fprintf(stderr, "trib-relay: %s\n", err);
		return 2;
	}
	if (daemon_args_are(&a, "config", "check"))
		status = daemon_args_checked(&cli, settings_check(&settings, err), err);
	else
		status = run(&a, &settings);
	settings_finish(&settings);
	return background_leave(status); /* a thread may wait for a name server */
}
