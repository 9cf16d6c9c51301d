/* trib-hq's main(): reads arguments and configuration, then runs the daemon or a check. */
#include <jansson.h>
#include <signal.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "common/io/config/config.h"
#include "common/io/config/config_check.h"
#include "common/io/config/daemon_args.h"
#include "common/io/config/daemon_paths.h"
#include "common/io/config/data_dir.h"
#include "common/io/encode.h"
#include "common/io/file.h"
#include "common/io/http/http_proxies.h"
#include "common/io/http/tls_listener.h"
#include "common/io/log.h"
#include "common/io/pg/connect.h"
#include "common/io/sandbox/sandbox.h"
#include "common/io/service.h"
#include "common/io/time_zone.h"
#include "common/io/xalloc.h"
#include "hq/api/routes.h"
#include "hq/io/chain_zone.h"
#include "hq/io/check/check.h"
#include "hq/io/finance/conversion.h"
#include "hq/io/users/user_recovery.h"
#include "hq/member_check.h"
#include "hq/run.h"
#include "hq/setup/setup.h"

static const struct config_key keys[] = {
	{ "hq", "data_dir", CONFIG_PATH, HQ_DATA_DIR, false, 0, 0,
	  "folder of HQ's keys and admin token; mode 0700, keep a backup" },
	{ "hq", "postgres", CONFIG_STRING, "dbname=tributary", false, 0, 0,
	  "libpq connection string of the books, e.g. host=db.example user=hq dbname=tributary" },
	{ "hq", "postgres_users", CONFIG_STRING, NULL, false, 0, 0,
	  "the same for a login in the role tributary_users, which reads for users; default: "
	  "our login takes that role" },
	{ "hq", "failover", CONFIG_STRING, "off", false, 0, 0,
	  "synchronous: Patroni runs the database with a synchronous replica, and a second trib-hq with "
	  "the same keys waits as the standby" },
	{ "hq", "postgres_reports", CONFIG_STRING, NULL, false, 0, 0,
	  "a streaming replica for reports, exports and the books check, e.g. host=replica.example; "
	  "the login and the database are those of postgres" },
	{ "hq", "reports_lag_s", CONFIG_INT, "30", false, 3, 3600,
	  "while that replica is more seconds behind, the primary serves the reports" },
	{ "hq", "liability_wait_s", CONFIG_INT, "5", false, 0, 30,
	  "if the liability report takes more seconds, HQ computes it in the background, and shows the last result" },
	{ "hq", "dual_approval", CONFIG_BOOL, "yes", false, 0, 0,
	  "no: the admin token may always do everything, and rules, limits, releases and codes need no approval" },
	{ "hq", "renewal_store", CONFIG_STRING, NULL, false, 0, 0,
	  "ONLINE: it gets stored value for renewals without the member's PIN, even if the console has that off" },
	{ "hq", "listen", CONFIG_ENDPOINT, "tcp://*:7401", false, 0, 0, "where relays connect" },
	{ "hq", "enroll_listen", CONFIG_ENDPOINT, "tcp://*:7402", false, 0, 0,
	  "where new relays enrol" },
	{ "hq", "http_listen", CONFIG_ENDPOINT, HQ_HTTP_LISTEN, false, 0, 0,
	  "where tribctl on this machine connects; loopback only, since it is not encrypted" },
	{ "hq", "tls_listen", CONFIG_ENDPOINT, NULL, false, 0, 0,
	  "where tribctl on other machines connects, always with TLS: ADDRESS:7405, or *:7405 with "
	  "tls_advertise" },
	{ "hq", "tls_advertise", CONFIG_STRING, NULL, false, 0, 0,
	  "the host or address that they connect to, if not the one in tls_listen" },
	{ "hq", "console_domain", CONFIG_STRING, NULL, false, 0, 0,
	  "a further name of tls_listen, under which a proxy serves the console; trib-hq setup --domain sets it" },
	{ "hq", "trusted_proxies", CONFIG_STRING, NULL, false, 0, 0, HTTP_PROXIES_HELP },
	{ "hq", "metrics_listen", CONFIG_ENDPOINT, NULL, false, 0, 0,
	  "where Prometheus on another machine reads metrics, with the token in metrics.token; e.g. *:7404" },
	{ "hq", "advertise", CONFIG_ENDPOINT, NULL, false, 0, 0,
	  "the address that relays connect to; default: the address of listen" },
	{ "hq", "advertise_enroll", CONFIG_ENDPOINT, NULL, false, 0, 0,
	  "the address that tribctl region enroll shows; default: the address of enroll_listen" },
	{ "hq", "crm", CONFIG_ENDPOINT, CRM_HTTP_LISTEN, false, 0, 0,
	  "where trib-crm listens on this machine, if the chain uses it: its http_listen" },
	{ "hq", "repository", CONFIG_BOOL, "yes", false, 0, 0,
	  "serve the apt repository in repository_dir to the chain's hosts, if it exists at the start" },
	{ "hq", "repository_dir", CONFIG_PATH, "/var/lib/trib-repository", false, 0, 0,
	  "the folder that deploy/package has written" },
	{ "hq", "repository_listen", CONFIG_ENDPOINT, "*:7409", false, 0, 0,
	  "where hosts fetch packages, by plain HTTP; they use the host of advertise_enroll" },
	{ "hq", "backup_wait_s", CONFIG_INT, "10", false, 0, 3600,
	  "seconds that commits wait for Barman's receiver, before HQ goes on without it; "
	  "0: you keep backups otherwise" },
	{ "hq", "private_alerts", CONFIG_BOOL, "no", false, 0, 0,
	  "yes: alerts may use http://, and go to this machine and to private networks" },
	{ "hq", "clone_quiet_s", CONFIG_INT, "600", false, 1, 86400,
	  "seconds for which no other host of a store must be online, before a restored one goes on by itself" },
	{ "hq", "late_day_hour", CONFIG_INT, "10", false, 0, 23,
	  "at this hour of a store's time an exception opens, if the store has not closed the day before" },
	{ "hq", "finance_interval_s", CONFIG_INT, "300", false, 1, 86400,
	  "so often, in seconds, we look for such days, and for tills' lists and bills to compare again" },
	{ "hq", "proof_hour", CONFIG_INT, "3", false, -1, 23,
	  "at this hour of each night HQ runs the books check; -1: never" },
	{ "hq", "full_proof_days", CONFIG_INT, "7", false, 1, 366,
	  "after so many nights, that check begins at the first entry, and covers the reports too" },
	{ "hq", "quota_check_s", CONFIG_INT, "15", false, 1, 45,
	  "so often, in seconds, HQ compares the stores' totals with their quotas" },
	{ "hq", "tier_review_s", CONFIG_INT, "4", false, 0, 3600,
	  "at most so often, in seconds, HQ looks for the tiers that new sales and top-ups have earned" },
	{ "hq", "refill_delay_s", CONFIG_INT, "5", false, 0, 86400,
	  "HQ gathers new entries for so many seconds before it chooses usual stores and refills them" },
	{ "hq", "report_sums_s", CONFIG_INT, "30", false, 1, 30,
	  "HQ gathers new entries for at most so many seconds before it sums them, unless a user asks for a report" },
	{ "hq", "chain_name", CONFIG_STRING, "tributary", false, 0, 0,
	  "the chain's name, shown to users" },
	{ "hq", "time_zone", CONFIG_STRING, NULL, false, 0, 0,
	  "the chain's time zone, for HQ's days and the times that users see; default: " TIME_ZONE_DEFAULT },
	{ "hq", "console_dir", CONFIG_PATH, TRIB_CONSOLE_DIR, false, 0, 0,
	  "folder of the console's pages, which http_listen and tls_listen serve" },
	{ "hq", "console_idle_s", CONFIG_INT, "1800", false, 1, 43200,
	  "seconds without a click, after which a user must sign in to the console again" },
	{ "hq", "totp_for_all", CONFIG_BOOL, "no", false, 0, 0,
	  "yes: users of all roles need TOTP to sign in, and not only approvers" },
	{ "hq", "recent_sign_in_s", CONFIG_INT, "600", false, 1, 3600,
	  "for so many seconds after a sign-in, an owner may manage users" },
	{ "hq", "console_time_zone", CONFIG_STRING, NULL, false, 0, 0,
	  "the former name of time_zone; it counts only if time_zone is not set" },
	{ "hq", "contact", CONFIG_STRING, NULL, false, 0, 0,
	  "whom a store calls when it has reached its limit, e.g. a name and a phone number" },
	{ "hq", "phone_searches_hour", CONFIG_INT, "200", false, 0, 1000000,
	  "default of the quota phone_searches_hour: how many phone numbers a store may look for in "
	  "the whole chain in an hour" },
	{ "hq", "phone_searches_day", CONFIG_INT, "1000", false, 0, 1000000,
	  "default of the quota phone_searches: the same for a day" },
	{ "hq", "keep_buyers_years", CONFIG_INT, "0", false, 0, 30,
	  "how long a forgotten member's record is kept locked, where the law asks for that" },
	{ "hq", "retention_wait_s", CONFIG_INT, "604800", false, 0, 31536000,
	  "how long HQ waits with erasing idle members, after the period was set or the books were restored" },
	{ "hq", "replace_limit", CONFIG_INT, "50000", false, 0, 1000000000000,
	  "the balance, in fen, up to which a card is replaced or unblocked, or a PIN set, without proof or approval" },
	{ "hq", "card_changes_per_day", CONFIG_INT, "200", false, 0, 1000000,
	  "default of the quota card_changes: how many cards one store may unblock, replace, link, "
	  "merge or give a PIN in 24 hours" },
	{ "hq", "dispute_days", CONFIG_INT, "7", false, 0, 3650,
	  "after this many days, tribctl doctor reports what an offline old host still holds" },
};
#define N_KEYS (sizeof(keys) / sizeof(keys[0]))

static const char usage[] =
	"usage: trib-hq --config FILE\n"
	"       trib-hq setup --name NAME --address HOST --time-zone ZONE [--all-in-one] [--crm]\n"
	"       trib-hq books-check --config FILE\n"
	"       trib-hq member-check --config FILE\n"
	"       trib-hq user recover NAME --config FILE\n"
	"       trib-hq config check --config FILE\n"
	"       trib-hq config sample\n"
	"       trib-hq --help | --version\n"
	"\n"
	"Keeps the books of a chain in PostgreSQL: books the stores' journals, enrols relays and\n"
	"stores, sends rules down, and answers tribctl.\n"
	"\n"
	"  --config FILE   configuration; 'config sample' prints one with every key explained\n"
	"  setup           set up a new chain here, or add to it; 'trib-hq setup --help' has its options\n"
	"  books-check     recompute the books from the journals once, and print JSON\n"
	"  member-check    show that HQ's keys decrypt a member's record, without printing it\n"
	"  user recover    if no approver can sign in: reset this user's sign-in without approval,\n"
	"                  print an invitation, and open an exception\n"
	"\n"
	"Exit status: 0 success, 1 failed, 2 wrong usage or configuration; books-check: 5 when a\n"
	"difference was found.\n";

static void print_sample(FILE *f)
{
	config_print_help(keys, N_KEYS, f);
}

static const struct daemon_cli cli = { "trib-hq",     usage,        NULL,
				       "books-check", print_sample, { "user", "recover" },
				       "member-check" };

static int use_time_zone(const struct config *c, char *err)
{
	const char *key = config_has(c, "hq", "time_zone") ? "time_zone" : "console_time_zone";
	const char *name = config_has(c, "hq", key) ? config_string(c, "hq", key) :
						      TIME_ZONE_DEFAULT;

	if (chain_zone_set(name) == 0)
		return 0;
	return config_refuse(
		c, "hq", key, err,
		"must be a time zone such as Asia/Shanghai or America/New_York, spelled as in "
		"'timedatectl list-timezones'");
}

static int check_failover(const struct config *c, char *err)
{
	const char *value = config_string(c, "hq", "failover");

	if (strcmp(value, "off") == 0 || strcmp(value, "synchronous") == 0)
		return 0;
	return config_refuse(c, "hq", "failover", err, "must be off or synchronous");
}

static int read_config(const char *path, struct config **ret, struct hqd_http *ret_http)
{
	char err[CONFIG_ERROR_BYTES];
	struct config *c = NULL;
	int r = config_read(path, keys, N_KEYS, &c, err);

	if (r == 0)
		r = config_plain_listen(c, "hq", "http_listen", "tls_listen", &ret_http->plain,
					err);
	if (r == 0)
		r = config_tls_listen(c, "hq", "tls_listen", "tls_advertise", &ret_http->tls, err);
	if (r == 0)
		r = config_plain_listen(c, "hq", "crm", NULL, &ret_http->crm, err);
	if (r == 0 && !http_proxies_are_valid(config_string(c, "hq", "trusted_proxies")))
		r = config_refuse(c, "hq", "trusted_proxies", err, HTTP_PROXIES_WRONG);
	if (r == 0)
		r = use_time_zone(c, err);
	if (r == 0)
		r = check_failover(c, err);
	if (r == 0 && config_has(c, "hq", "postgres_reports"))
		r = connect_check_config(c, "hq", "postgres_reports", err);
	if (r == 0) {
		*ret = c;
		return 0;
	}
	fprintf(stderr, "trib-hq: %s\n", err);
	config_destroy(c);
	return r;
}

/* Check what read_config() does not: the connection string, the data folder and the addresses. 1: the
 * daemon can start, and err has a warning. */
static int check_config(const struct config *c, char *err)
{
	static const char *const listens[] = { "listen", "enroll_listen", "http_listen",
					       "metrics_listen" };
	int r = connect_check_config(c, "hq", "postgres", err);

	if (r == 0)
		r = config_check_data_dir(c, "hq", "data_dir", err);
	for (size_t i = 0; r == 0 && i < sizeof(listens) / sizeof(listens[0]); i++)
		r = config_check_listen(c, "hq", listens[i], err);
	if (r != 0)
		return r;
	r = config_check_listen(c, "hq", "tls_listen", err);
	return r < 0 && tls_listener_may_lack_address(config_string(c, "hq", "data_dir")) ? 1 : r;
}

/* ---- start ---- */

int main(int argc, char **argv)
{
	static struct hqd_http http;
	struct daemon_args a = { 0 };
	char why[CONFIG_ERROR_BYTES];
	struct config *c;
	int status;

	/* jansson reports a lack of memory as a mistake in the text. A sound rule set would then
	 * count as lost, and its entries would be booked unchecked. */
	json_set_alloc_funcs(xmalloc, free);
	if (argc == 3 && strcmp(argv[1], SANDBOX_COMMAND) == 0)
		conversion_main(api_routes, argv[2]);
	if (argc >= 2 && strcmp(argv[1], "setup") == 0)
		return setup_main(argc, argv);
	status = daemon_begin(argc, argv, &cli, &a);
	if (status >= 0)
		return status;
	service_raise_file_limit();
	signal(SIGPIPE, SIG_IGN);
	if (read_config(a.config, &c, &http) != 0)
		return 2;
	if (daemon_args_are(&a, "config", "check")) {
		status = daemon_args_checked(&cli, check_config(c, why), why);
	} else if (data_dir_enter(config_string(c, "hq", "data_dir"), cli.program, why) < 0) {
		fprintf(stderr, "trib-hq: %s\n", why);
		status = 1;
	} else if (daemon_args_name(&a) != NULL) {
		status = user_recovery_main(config_string(c, "hq", "data_dir"),
					    daemon_args_name(&a));
	} else if (daemon_args_are(&a, "books-check", NULL)) {
		connect_take_password();
		status = check_main(c);
	} else if (daemon_args_are(&a, "member-check", NULL)) {
		connect_take_password();
		status = member_check_main(c);
	} else {
		connect_take_password();
		status = hqd_run(c, &http, a.config);
	}
	config_destroy(c);
	return status;
}
