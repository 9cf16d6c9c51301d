/* Creates trib-hq's parts, connects them with each other, and stops them. Called by main.c. */
#include "hq/run.h"

#include <fcntl.h>
#include <signal.h>
#include <sodium.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "common/io/background.h"
#include "common/io/client/http_client.h"
#include "common/io/config/daemon_paths.h"
#include "common/io/config/data_dir.h"
#include "common/io/console/console_copy.h"
#include "common/io/encode.h"
#include "common/io/file.h"
#include "common/io/log.h"
#include "common/io/service.h"
#include "common/io/xalloc.h"
#include "hq/api/action_writer.h"
#include "hq/api/api.h"
#include "hq/api/admin/daemon_metrics.h"
#include "hq/api/counter_calls.h"
#include "hq/api/crm/order_questions.h"
#include "hq/api/crm/payment_questions.h"
#include "hq/api/export.h"
#include "hq/api/finance/liability_report.h"
#include "hq/api/repository.h"
#include "hq/api/routes.h"
#include "hq/api/crm_client.h"
#include "hq/io/archive/archive.h"
#include "hq/io/clock.h"
#include "hq/io/db/backup.h"
#include "hq/io/db/db_clock.h"
#include "hq/io/reports/replica.h"
#include "hq/io/down/down.h"
#include "hq/io/down/expiry.h"
#include "hq/io/down/tier_review.h"
#include "hq/io/down/settings.h"
#include "hq/io/failover/standby.h"
#include "hq/io/finance/finance_jobs.h"
#include "hq/io/finance/periods.h"
#include "hq/io/incarnations/incarnations.h"
#include "hq/io/members/member_news.h"
#include "hq/io/members/member_opt_outs.h"
#include "hq/io/quotas/quota_watch.h"
#include "hq/io/recovery/recovery_job.h"
#include "hq/io/approvals/approval_copy.h"
#include "hq/io/approvals/approval_file.h"
#include "hq/io/approvals/proposals.h"
#include "hq/io/approvals/retention.h"
#include "hq/io/approvals/provider_settings.h"
#include "hq/io/relays/fleet.h"
#include "hq/io/relays/relays.h"
#include "hq/io/relays/stolen_relays.h"
#include "hq/io/reports/report_sums.h"
#include "hq/io/streams.h"
#include "hq/io/term.h"
#include "hq/io/users/user_recovery.h"
#include "hq/io/users/user_store.h"
#include "hq/io/wants/hq_wants.h"
#include "hq/load.h"
#include "hq/io/cards/cards.h"

#define STOP_LIMIT_S 10.

static struct hqd hq;
static struct service service;

static int load_secret(const char *name, uint8_t *ret, size_t len)
{
	char path[512], why[KEYS_WHY_BYTES];
	int r;

	snprintf(path, sizeof(path), "%s/%s", hq.data_dir, name);
	r = secret_file_load_or_create(path, ret, len, why);
	if (r < 0)
		fprintf(stderr, "trib-hq: %s\n", why);
	return r;
}

/* Only a new chain gets new keys. With another account.key, each card would have another account. With another
 * records.key, no member's record could be read or found. */
static bool has_lost_key(const char *name)
{
	if (data_dir_has(hq.data_dir, name) || !data_dir_has(hq.data_dir, HAS_BOOKS_FILE))
		return false;
	fprintf(stderr,
		"trib-hq: %s/%s is missing, and the books depend on it. Restore it from a backup\n",
		hq.data_dir, name);
	return true;
}

static int load_keys(void)
{
	static const uint8_t label[] = "trib.chain.v1";
	char why[KEYS_WHY_BYTES];
	uint8_t token[32];
	char text[65];

	if (has_lost_key(KEYS_FILE) || has_lost_key(ACCOUNT_KEY_FILE) ||
	    has_lost_key(RECORDS_KEY_FILE))
		return ERR_NOT_FOUND;
	if (node_keys_load_or_create(hq.data_dir, &hq.keys, why) < 0) {
		fprintf(stderr, "trib-hq: %s\n", why);
		return ERR_IO;
	}
	crypto_generichash(hq.chain, sizeof(hq.chain), label, sizeof(label), hq.keys.sign_pub, 32);
	if (load_secret(ACCOUNT_KEY_FILE, hq.account_key, sizeof(hq.account_key)) < 0 ||
	    load_secret(RECORDS_KEY_FILE, hq.records_key.bytes, sizeof(hq.records_key.bytes)) < 0 ||
	    load_secret(ADMIN_TOKEN_FILE, token, sizeof(token)) < 0)
		return ERR_IO;
	sodium_bin2hex(text, sizeof(text), token, sizeof(token));
	crypto_generichash(hq.admin_token_hash, sizeof(hq.admin_token_hash), (uint8_t *)text, 64,
			   NULL, 0);
	sodium_memzero(token, sizeof(token));
	sodium_memzero(text, sizeof(text));
	return 0;
}

/* Allow one trib-hq per data_dir. The lock ends with the process. */
static int lock_data_dir(void)
{
	char path[512];
	struct flock lock = { .l_type = F_WRLCK, .l_whence = SEEK_SET };
	int fd;

	snprintf(path, sizeof(path), "%s/" LOCK_FILE, hq.data_dir);
	fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
	if (fd < 0 || fcntl(fd, F_SETLK, &lock) < 0) {
		fprintf(stderr,
			"trib-hq: cannot lock %s: another trib-hq uses it, or no permission\n",
			hq.data_dir);
		return ERR_EXISTS;
	}
	return 0;
}

static int start_http(const struct config *c, const struct hqd_http *at)
{
	const struct http_handler handler = { .on_request = api_on_request,
					      .ctx = &hq,
					      .may_be_large = api_may_be_large,
					      .sender_of = api_sender_of };
	const struct tls_listener_options tls = { .key = "tls_listen",
						  .at = &at->tls,
						  .data_dir = hq.data_dir,
						  .subject = "trib-hq",
						  .wall_ms = hq_wall_ms() };
	struct http_server_options options = { .body_max_bytes = 1 << 20, /* a rule set */
					       .large_body_max_bytes = 24
								       << 20, /* 16 MiB in Base64 */
					       .large_bodies_max = 4,
					       .hosts_key = "tls_advertise",
					       .has_pages = true,
					       .has_hsts = true };
	static const char *domains[2]; /* the servers borrow them */
	static struct endpoint metrics;
	char err[TLS_LISTENER_ERROR_BYTES];

	domains[0] = config_string(c, "hq", "console_domain");
	options.allowed_hosts = domains;
	if (at->tls.is_set &&
	    tls_listener_open(&hq.tls, hq.loop, &tls, options, &handler, err) < 0) {
		fprintf(stderr, "trib-hq: %s\n", err);
		return ERR_IO;
	}
	options.hosts_key = NULL;
	options.host = at->plain.host;
	options.port = at->plain.port;
	if (http_server_create(hq.loop, &options, &handler, &hq.http, err) < 0) {
		fprintf(stderr, "trib-hq: http_listen: %s\n", err);
		return ERR_IO;
	}
	repository_start(&hq);
	hq.http_listen = at->plain.host;
	http_format_url(hq.crm_url, sizeof(hq.crm_url), "http", at->crm.host, at->crm.port);
	provider_settings_start(crm_send_settings);
	if (config_has(c, "hq", "metrics_listen")) {
		config_endpoint(c, "hq", "metrics_listen", &metrics);
		monitor_listen(&hq.monitor, hq.loop, &metrics);
	}
	return 0;
}

/* No counter waits longer than COUNTER_CALL_WAIT_MS. */
#define COUNTER_SESSION "-c statement_timeout=10s -c jit=off"

static int create_readers(const struct config *c)
{
	const char *login = config_string(
		c, "hq", config_has(c, "hq", "postgres_users") ? "postgres_users" : "postgres");
	int r = db_create_with(hq.loop, login, "trib-hq counters", COUNTER_SESSION,
			       &hq.counter_reader);

	for (size_t i = 0; i < HQ_READERS && r == 0; i++)
		r = db_create(hq.loop, login, &hq.user_readers[i]);
	return r;
}

static void set_advertised(const struct config *c)
{
	hq.advertise = config_has(c, "hq", "advertise") ? config_string(c, "hq", "advertise") :
							  link_server_endpoint(hq.relay_server);
	hq.advertise_enroll = config_has(c, "hq", "advertise_enroll") ?
				      config_string(c, "hq", "advertise_enroll") :
				      link_server_endpoint(hq.enroll_server);
}

static int write_endpoints(void)
{
	char text[2048], key[Z85_TEXT_BYTES], tls[TLS_LISTENER_JSON_BYTES], http[96];

	http_format_url(http, sizeof(http), "http", hq.http_listen, http_server_port(hq.http));
	z85_format_key(hq.keys.curve_pub, key);
	snprintf(text, sizeof(text),
		 "{\"listen\":\"%s\",\"enroll_listen\":\"%s\",\"http\":\"%s\",%s"
		 "\"curve_key\":\"%s\",\"pid\":%d}\n",
		 link_server_endpoint(hq.relay_server), link_server_endpoint(hq.enroll_server),
		 http, tls_listener_json(&hq.tls, tls), key, (int)getpid());
	return file_write(hq.data_dir, ENDPOINTS_FILE, text, strlen(text), 0644);
}

/* Listen for relays, now that the state was read for the first time. Until then relays find no
 * socket, which costs them less than a socket that admits nobody yet. */
static void start_links(struct hqd *h)
{
	if (relays_create(h) < 0) {
		log_event(LOG_LEVEL_CRITICAL, "cannot_listen", "listen=%s enroll_listen=%s",
			  h->listen, h->enroll_listen);
		h->has_failed = true;
		ev_break(h->loop, EVBREAK_ALL);
		return;
	}
	set_advertised(h->config);
	if (write_endpoints() < 0) {
		log_event(LOG_LEVEL_CRITICAL, "cannot_write", "file=%s/" ENDPOINTS_FILE,
			  h->data_dir);
		h->has_failed = true;
		ev_break(h->loop, EVBREAK_ALL);
		return;
	}
	log_event(LOG_LEVEL_NOTICE, "ready", "listen=%s", link_server_endpoint(h->relay_server));
}

/* ---- hq_up: functions of higher folders that lower folders call ---- */

static void on_user_changed(struct hqd *h)
{
	relays_directory_changed(h);
	proposals_resume(h); /* it withdraws the proposals of a disabled user */
}

static void take_over(struct hqd *h)
{
	h->is_standby = false; /* a report may have seen our own writer */
	h->started_ms = hq_mono_ms(); /* no relay could report its clock before */
	term_prepare(h);
	member_opt_outs_follow(h); /* those of the last second */
}

static void on_books_opened(struct hqd *h)
{
	if (!h->is_ready) {
		h->is_ready = true;
		if (h->has_failover)
			take_over(h);
		start_links(h);
	}
	relays_reset(h);
	approval_copy_start(h);
	action_writer_start(h);
	member_opt_outs_start(h);
	retention_start(h);
	user_store_start(h, on_user_changed);
	user_recovery_start(h);
	stolen_relays_start(h);
	expiry_start(h);
	tier_review_start(h);
	db_clock_start(h);
	book_pack_start(h);
	archive_start();
	finance_jobs_start(h);
	api_start_nightly_proof(h);
	liability_report_start(h);
	quota_watch_wake(h);
	fleet_start(h);
	report_sums_wake(NULL);
	recovery_job_start(h);
	proposals_resume(h);
}

static void on_may_decide(struct hqd *h)
{
	incarnations_revoke_stored(h);
	hq_wants_look_again();
	facts_send_due(h);
	usual_stores_wake(h);
	refills_wake(h);
	recoupment_wake(h);
	member_news_send(h);
	settings_announce_due(h);
	fleet_changed(h); /* a restore stops the upgrade */
	incarnations_release_due(h);
	periods_resume(h);
	proposals_resume(h);
}

static void on_books_grew(struct hqd *h, const struct ingest_group *g,
			  struct ingest_batch *released, bool are_facts_due)
{
	relays_booked(h, g, released);
	if (g != NULL) {
		hq_wants_booked(g);
		tier_review_booked(g);
		report_sums_wake(g);
		usual_stores_wake(h);
	}
	if (g != NULL && g->late != NULL)
		incarnations_release_due(h);
	if (g != NULL && recovery_is_restored(h->recovery))
		recovery_job_wake();
	if (are_facts_due)
		facts_send_due(h);
}

static const struct hq_up handlers = { .load_sqls = load_sqls,
				       .routes = api_routes,
				       .books_loaded = load_state,
				       .books_opened = on_books_opened,
				       .books_grew = on_books_grew,
				       .may_decide = on_may_decide,
				       .certificate_shown = recovery_job_on_certificate,
				       .handed_back = recovery_job_on_back,
				       .branch_abandoned = recovery_job_on_abandoned,
				       .watermark_shown = recovery_job_on_watermark,
				       .on_relay_report = recovery_job_wake,
				       .stream_is_apart = relays_apart,
				       .entry_archived = archive_fetch,
				       .is_grant_likely = hq_wants_are_about,
				       .is_grant_due = hq_wants_are_due,
				       .is_want_open = hq_wants_are_open,
				       .cards_due = cards_do_due,
				       .refills_due = refills_wake,
				       .card_asked = cards_on_ask,
				       .orders_asked = order_questions_on_ask,
				       .payment_asked = payment_questions_on_want,
				       .counter_called = counter_calls_run,
				       .incarnation_asked = incarnations_on_request,
				       .pool_grew = hq_wants_look_again,
				       .down_extended = relays_down_extended,
				       .want_came = hq_wants_on_message,
				       .streams_grew = hq_wants_grow,
				       .stream_linked = hq_wants_forgive };

/* ---- stop ---- */

static bool is_writing(void)
{
	return !book_is_idle(hq.book) || (book_is_connected(hq.book) && !action_writer_is_idle());
}

static void on_stop_check(struct ev_loop *loop, struct ev_timer *w, int revents)
{
	(void)revents;
	if (is_writing() && ev_now(loop) < *(double *)w->data)
		return;
	ev_break(loop, EVBREAK_ALL);
}

static void on_signal(struct ev_loop *loop, struct ev_signal *w, int revents)
{
	static struct ev_timer check;
	static double limit;

	(void)revents;
	if (hq.is_stopping)
		return;
	log_event(LOG_LEVEL_NOTICE, "stopping", "signal=%d", w->signum);
	service_stop(&service);
	hq.is_stopping = true;
	worker_group_stop(&hq.workers);
	http_server_drain(hq.http);
	if (hq.tls.server != NULL)
		http_server_drain(hq.tls.server);
	api_stop_exports(); /* now, while the loop can still send and log their refusals */
	limit = ev_now(loop) + STOP_LIMIT_S;
	ev_timer_init(&check, on_stop_check, 0., 0.02);
	check.data = &limit;
	ev_timer_start(loop, &check);
}

/* ---- what we report to the service manager: see service.h ---- */

static bool prove(void *ctx)
{
	(void)ctx;
	return !book_is_stuck(hq.book);
}

/* Write "books open, 3 of 4 relays connected", or why the books cannot be written. */
static void describe(void *ctx, char *ret, size_t cap)
{
	const char *trouble = book_trouble(hq.book);
	unsigned enrolled = 0, up = 0;

	(void)ctx;
	if (hq.is_standby) {
		snprintf(ret, cap, "standby");
		return;
	}
	if (trouble != NULL) {
		snprintf(ret, cap, "waits for PostgreSQL%s%s", *trouble != '\0' ? ": " : "",
			 trouble);
		return;
	}
	for (size_t i = 0; i < HQ_MAX_REGIONS; i++) {
		enrolled += hq.regions[i].region != 0 && hq.regions[i].is_enrolled;
		up += hq.regions[i].region != 0 && hq.regions[i].is_up;
	}
	snprintf(ret, cap, "books open, %u of %u relays connected", up, enrolled);
}

int hqd_run(const struct config *c, const struct hqd_http *http, const char *path)
{
	/* trib-hq counts as ready without a database: it waits for one itself. */
	static const struct service_daemon daemon = { prove, describe, NULL };
	static struct ev_signal term, interrupt;
	struct position origin = { 0 };
	int status;
	void *memory = xcalloc(1, ingest_size());

	hq.data_dir = config_string(c, "hq", "data_dir");
	hq.postgres = config_string(c, "hq", "postgres");
	hq.listen = config_string(c, "hq", "listen");
	hq.enroll_listen = config_string(c, "hq", "enroll_listen");
	hq.chain_name = config_string(c, "hq", "chain_name");
	hq.has_failover = strcmp(config_string(c, "hq", "failover"), "synchronous") == 0;
	hq.config_path = path;
	hq.hq_epoch = 1;
	hq.up = &handlers;
	hq.recovery = xcalloc(1, sizeof(*hq.recovery));
	if (load_keys() < 0 || lock_data_dir() < 0 || approval_file_load(hq.data_dir) < 0)
		return 1;
	hq.started_ms = hq_mono_ms();
	hq.loop = ev_default_loop(0);
	hq.workers = (struct worker_group){ .loop = hq.loop, .ctx = &hq };
	hq.ingest = hq.recovery->ingest =
		ingest_init(memory, HQ_INCARNATION, &origin, hq.account_key);
	term_prepare(&hq);
	load_prepare(&hq);
	hq.config = c;
	hq_wants_create(&hq);
	streams_init(&hq);
	daemon_metrics_init(&hq);
	if (link_context_create(hq.loop, 0, &hq.links) < 0 || start_http(c, http) < 0 ||
	    http_client_create(hq.loop, &hq.client) < 0 ||
	    db_create(hq.loop, hq.postgres, &hq.db) < 0 ||
	    db_create(hq.loop, hq.postgres, &hq.decisions) < 0 ||
	    db_create(hq.loop, hq.postgres, &hq.finance) < 0 ||
	    db_create(hq.loop, hq.postgres, &hq.actions) < 0 || create_readers(c) < 0 ||
	    quota_watch_create(&hq) < 0 || report_sums_create(&hq) < 0 ||
	    db_create_planned(hq.loop, hq.postgres, &hq.live) < 0 ||
	    db_create_planned(hq.loop, hq.postgres, &hq.members) < 0 ||
	    db_create_planned(hq.loop, hq.postgres, &hq.tier_reviews) < 0 ||
	    db_create_planned(hq.loop, hq.postgres, &hq.views) < 0 ||
	    db_create(hq.loop, hq.postgres, &hq.patient) < 0 || archive_create(&hq) < 0 ||
	    book_create(&hq, &hq.book) < 0)
		return 1;
	hq.console = console_copy_create(config_string(hq.config, "hq", "console_dir"));
	ev_signal_init(&term, on_signal, SIGTERM);
	ev_signal_start(hq.loop, &term);
	ev_signal_init(&interrupt, on_signal, SIGINT);
	ev_signal_start(hq.loop, &interrupt);
	log_event(LOG_LEVEL_NOTICE, "started", "version=%s", TRIB_VERSION);
	service_start(&service, hq.loop, &daemon);
	backup_start(&hq);
	standby_start(&hq);
	replica_start(&hq);
	ev_run(hq.loop, 0);
	/* Also after a failure, the callbacks that run below must not send to a relay. */
	hq.is_stopping = true;
	standby_stop();
	backup_stop();
	status = hq.has_failed ? 1 : 0;
	hq_wants_destroy();
	api_stop_exports();
	/* These end first: callbacks of their queries still answer relays and requests, may
	 * submit to the book, and may query again. */
	replica_stop();
	archive_destroy();
	report_sums_destroy();
	liability_report_stop();
	db_destroy(hq.decisions);
	db_destroy(hq.finance);
	quota_watch_destroy();
	db_destroy(hq.members);
	db_destroy(hq.live);
	db_destroy(hq.views);
	db_destroy(hq.patient);
	db_destroy(hq.tier_reviews);
	db_destroy(hq.db);
	for (size_t i = 0; i < HQ_READERS; i++)
		db_destroy(hq.user_readers[i]);
	db_destroy(hq.counter_reader);
	relays_destroy(&hq);
	http_client_destroy(hq.client);
	db_destroy(hq.actions); /* after all that may answer a request */
	repository_stop();
	http_server_destroy(hq.http);
	console_copy_destroy(hq.console);
	tls_listener_close(&hq.tls);
	monitor_finish(&hq.monitor);
	book_destroy(hq.book);
	link_context_destroy(hq.links);
	node_keys_wipe(&hq.keys);
	sodium_memzero(&hq.records_key, sizeof(hq.records_key));
	log_event(LOG_LEVEL_NOTICE, "stopped", NULL);
	return background_leave(status); /* a thread may wait for a name server */
}
