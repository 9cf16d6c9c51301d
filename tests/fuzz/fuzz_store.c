#include "tests/fuzz/fuzz_store.h"

#include <errno.h>
#include <ev.h>
#include <jansson.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include "common/io/log.h"
#include "common/io/rules/rules_json.h"
#include "common/io/xalloc.h"
#include "store-agent/daemon.h"
#include "store-agent/io/journal/journal_internal.h"
#include "tests/fuzz/scratch.h"
#include "tests/unit/store/enrolment.h"

#define NOW_MS INT64_C(1795392000000)
#define HEAD_MAX 16384
#define AUTHORIZATION_BYTES 128

static struct daemon d;
static const char *dir;
static char lane[AUTHORIZATION_BYTES], admin[AUTHORIZATION_BYTES];

/* The store's state after fuzz_store_open(), which fuzz_store_rewind() restores. */
static struct {
	struct agent *agent; /* without its scratch memory */
	struct lanes lanes;
	struct holdings_run holdings;
	int64_t relayed_written;
	int64_t ticks;
} kept;

static struct enrolment enrolment;

/* ---- linked instead of the real functions: see meson.build ---- */

static int64_t ticks; /* the clock in ms: it moves on by 1 each time it is read */

int64_t __wrap_clock_wall_ms(void);
uint64_t __wrap_clock_monotonic_ms(void);
int __wrap_pin_hash(struct pin_worker *w, uint32_t of_lane, const char *pin, pin_done *done,
		    void *ctx);
int __wrap_pin_check(struct pin_worker *w, const char *pin, const char *verifier, pin_done *done,
		     void *ctx);

int64_t __wrap_clock_wall_ms(void)
{
	return NOW_MS + ++ticks;
}

uint64_t __wrap_clock_monotonic_ms(void)
{
	return (uint64_t)++ticks;
}

static bool is_at_work; /* between fuzz_store_begin() and fuzz_store_rewind() */

void __wrap__Exit(int status) __attribute__((noreturn));
void __real__Exit(int status) __attribute__((noreturn));

/* The agent exits when it cannot go on, for example if its journal fails. No input may cause that,
 * so it is a finding. */
void __wrap__Exit(int status)
{
	if (is_at_work)
		abort();
	__real__Exit(status);
}

struct pin_job {
	char pin[PIN_MAX + 1];
	bool is_right;
	pin_done *done;
	void *ctx;
};

static void on_pin(int revents, void *arg)
{
	struct pin_job *job = arg;
	struct pin_result result = { .is_right = job->is_right, .verifier = job->pin };

	(void)revents;
	job->done(job->ctx, &result);
	free(job);
}

static int add_job(const char *pin, bool is_right, pin_done *done, void *ctx)
{
	struct pin_job *job = xcalloc(1, sizeof(*job));

	snprintf(job->pin, sizeof(job->pin), "%s", pin);
	job->is_right = is_right;
	job->done = done;
	job->ctx = ctx;
	ev_once(d.store.loop, -1, 0, 0., on_pin, job);
	return 0;
}

int __wrap_pin_hash(struct pin_worker *w, uint32_t of_lane, const char *pin, pin_done *done,
		    void *ctx)
{
	(void)w;
	(void)of_lane;
	return add_job(pin, false, done, ctx);
}

int __wrap_pin_check(struct pin_worker *w, const char *pin, const char *verifier, pin_done *done,
		     void *ctx)
{
	(void)w;
	return add_job(pin, strcmp(pin, verifier) == 0, done, ctx);
}

/* ---- the till's side ---- */

static struct {
	int fd; /* -1: not connected */
	ev_io readable;
	bool is_head; /* a HEAD request: its answer has no body */
	bool is_done;
	size_t len;
	char bytes[FUZZ_STORE_ANSWER_BYTES + 1];
	struct fuzz_store_answer answer;
} till = { .fd = -1 };

static void hang_up(void)
{
	ev_io_stop(d.store.loop, &till.readable);
	close(till.fd);
	till.fd = -1;
}

/* True if the whole answer has arrived. */
static bool read_answer(void)
{
	const char *end, *length;
	size_t head, body = 0;

	till.bytes[till.len] = '\0';
	end = strstr(till.bytes, "\r\n\r\n");
	if (end == NULL || sscanf(till.bytes, "HTTP/1.%*c %d", &till.answer.status) != 1)
		return false;
	head = (size_t)(end - till.bytes) + 4;
	length = strcasestr(till.bytes, "\r\nContent-Length:");
	if (length != NULL && length < end && !till.is_head)
		body = strtoul(length + strlen("\r\nContent-Length:"), NULL, 10);
	till.answer.body = till.bytes + head;
	till.answer.len = body;
	return till.len >= head + body;
}

static void on_readable(struct ev_loop *loop, ev_io *w, int revents)
{
	ssize_t n = recv(w->fd, till.bytes + till.len, FUZZ_STORE_ANSWER_BYTES - till.len,
			 MSG_DONTWAIT);

	(void)loop;
	(void)revents;
	if (n > 0) {
		till.len += (size_t)n;
		till.is_done = read_answer();
		return;
	}
	if (till.is_done) /* the store closed after its answer */
		hang_up();
	else
		till.answer = (struct fuzz_store_answer){ .status = 0, .body = "" };
	if (till.fd >= 0)
		hang_up();
	till.is_done = true;
}

static void dial(void)
{
	struct sockaddr_un to = { .sun_family = AF_UNIX };

	snprintf(to.sun_path, sizeof(to.sun_path), "%.80s/sock", dir);
	till.fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
	if (till.fd < 0 || connect(till.fd, (struct sockaddr *)&to, sizeof(to)) != 0) {
		perror(to.sun_path);
		abort();
	}
	ev_io_init(&till.readable, on_readable, till.fd, EV_READ);
	ev_io_start(d.store.loop, &till.readable);
}

void fuzz_store_call(const char *method, const char *target, const char *headers, const char *body,
		     size_t len, struct fuzz_store_answer *ret)
{
	char head[HEAD_MAX];
	struct iovec parts[2] = { { .iov_base = head },
				  { .iov_base = (void *)(uintptr_t)body, .iov_len = len } };
	struct msghdr m = { .msg_iov = parts, .msg_iovlen = 2 };
	int n = snprintf(head, sizeof(head),
			 "%s %s HTTP/1.1\r\nHost: localhost\r\nContent-Length: %zu\r\n%s\r\n",
			 method, target, len, headers);
	ssize_t sent;

	if (n < 0 || (size_t)n >= sizeof(head))
		abort();
	parts[0].iov_len = (size_t)n;
	if (till.fd < 0)
		dial();
	till.len = 0;
	till.is_done = false;
	till.is_head = strcmp(method, "HEAD") == 0;
	sent = sendmsg(till.fd, &m, MSG_NOSIGNAL);
	if (sent < 0 && errno == EPIPE) { /* the store closed after its last answer */
		hang_up();
		dial();
		sent = sendmsg(till.fd, &m, MSG_NOSIGNAL);
	}
	if (sent != n + (ssize_t)len) {
		perror("store_call");
		abort();
	}
	while (!till.is_done)
		ev_run(d.store.loop, EVRUN_ONCE);
	*ret = till.answer;
}

const char *fuzz_store_lane(void)
{
	return lane;
}

const char *fuzz_store_admin(void)
{
	return admin;
}

/* ---- before and after an input ---- */

static void replace(enum journal_statement which, const char *sql)
{
	struct journal *j = d.store.journal;

	sqlite3_finalize(j->statements[which]);
	if (sqlite3_prepare_v2(j->db, sql, -1, &j->statements[which], NULL) != SQLITE_OK)
		abort();
}

static void execute(const char *sql)
{
	if (sqlite3_exec(d.store.journal->db, sql, NULL, NULL, NULL) != SQLITE_OK) {
		fprintf(stderr, "%s: %s\n", sql, sqlite3_errmsg(d.store.journal->db));
		abort();
	}
}

void fuzz_store_begin(void)
{
	execute("BEGIN IMMEDIATE");
	is_at_work = true;
}

void fuzz_store_rewind(void)
{
	is_at_work = false;
	execute("ROLLBACK");
	d.store.journal->has_writes = true; /* makes the next line read the journal's end again */
	journal_rollback(d.store.journal);
	memcpy(d.store.agent, kept.agent, offsetof(struct agent, memory));
	d.api.lanes = kept.lanes;
	d.store.holdings = kept.holdings;
	d.store.acks.relayed_written = kept.relayed_written;
	d.store.acks.booked.is_dirty = d.store.acks.proof.is_dirty = d.uplink.has_send = false;
	ticks = kept.ticks;
	d.maintained_ms = store_time_ms(&d.store);
	store_load_settings(&d.store);
	store_load_rules(&d.store); /* the agent may still have rules that are rolled back */
}

uint64_t fuzz_store_entries(void)
{
	return d.store.agent->durable.seq;
}

void fuzz_store_prove(void)
{
	struct fuzz_store_answer a;

	fuzz_store_call("POST", "/v1/journal/verify", fuzz_store_admin(), "", 0, &a);
	if (a.status == 200 && strstr(a.body, "\"ok\":true") != NULL)
		return;
	fprintf(stderr, "%d %s\n", a.status, a.body);
	abort();
}

const uint8_t *fuzz_store_hq_secret(void)
{
	return enrolment.hq_secret;
}

/* ---- the start ---- */

static void start(void)
{
	static char path[4096];
	static struct settings settings; /* static: the listeners keep a pointer to it */
	char err[STORE_ERROR_BYTES];
	uint8_t relay_key[32], secret[32];

	crypto_box_keypair(relay_key, secret);
	enrolment_make(dir, "0107", 107, "tcp://127.0.0.1:9", relay_key, &enrolment);
	snprintf(path, sizeof(path), "%s/sock", dir);
	settings.data_dir = dir;
	settings.upgrade_status = ""; /* no such file */
	settings.listen.http = (struct endpoint){ .host = "127.0.0.1" };
	settings.listen.socket_path = path;
	settings.listen.connections_max = CONNECTIONS_MIN;
	settings.listen.request_timeout_ms = settings.listen.idle_timeout_ms = 3600000;
	if (daemon_open(&d, ev_default_loop(EVFLAG_AUTO), &settings, err) < 0) {
		fprintf(stderr, "%s\n", err);
		abort();
	}
}

static void take_rules(void)
{
	static const char text[] =
		"{\"name\":\"fuzz\",\"points\":[{\"id\":\"p\",\"points\":1,\"per\":100}],"
		"\"top_ups\":[{\"id\":\"plus\",\"steps\":[{\"paid\":50000,\"bonus\":5000,"
		"\"points\":100}],\"repeat\":true,\"expires_days\":365}],"
		"\"account_types\":[{\"name\":\"default\"}]}";
	static uint8_t memory[1 << 16], packed[4096];
	char err[RULES_ERROR_BYTES];
	Trib__V1__RuleSet *r;
	struct arena a;
	size_t len;

	arena_init(&a, memory, sizeof(memory));
	if (rules_from_text(text, strlen(text), 1, 1, &a, &r, err) < 0)
		abort();
	len = trib__v1__rule_set__pack(r, packed);
	if (journal_put_rule_set(d.store.journal, 1, 1, packed, len) < 0 ||
	    turn_commit(&d.store) < 0)
		abort();
	store_load_rules(&d.store);
}

static void must(const char *who, const char *target, const char *body,
		 struct fuzz_store_answer *ret)
{
	fuzz_store_call("POST", target, who, body, strlen(body), ret);
	if (ret->status == 200 || ret->status == 201)
		return;
	fprintf(stderr, "%s: %d %s\n", target, ret->status, ret->body);
	abort();
}

static void pair_lane(void)
{
	struct fuzz_store_answer answer;
	char body[64];
	json_t *json;

	must(admin, "/v1/lanes/pair", "{\"lane\":1}", &answer);
	json = json_loads(answer.body, 0, NULL);
	snprintf(body, sizeof(body), "{\"code\":\"%s\"}",
		 json_string_value(json_object_get(json, "code")));
	json_decref(json);
	must("", "/v1/pair", body, &answer);
	json = json_loads(answer.body, 0, NULL);
	snprintf(lane, sizeof(lane), "Authorization: Bearer %s\r\n",
		 json_string_value(json_object_get(json, "token")));
	json_decref(json);
}

static void read_admin_token(void)
{
	char path[4096], token[LANE_TOKEN_BYTES];
	FILE *f;

	snprintf(path, sizeof(path), "%s/" ADMIN_TOKEN_FILE, dir);
	f = fopen(path, "re");
	if (f == NULL || fscanf(f, "%43s", token) != 1)
		abort();
	fclose(f);
	snprintf(admin, sizeof(admin), "Authorization: Bearer %s\r\n", token);
}

static void sell_something(void)
{
	struct fuzz_store_answer answer;

	must(lane, "/v1/cards", "{\"card_no\":\"6001\"}", &answer);
	must(lane, "/v1/cards",
	     "{\"card_no\":\"6002\",\"pin\":\"1739\",\"member\":{\"name\":\"Li\","
	     "\"phone\":\"13800000001\",\"birthday\":\"1990-02-28\"}}",
	     &answer);
	must(lane, "/v1/top-ups",
	     "{\"order_no\":\"t1\",\"card_no\":\"6001\",\"paid\":100000,\"tender\":\"cash\"}",
	     &answer);
	must(lane, "/v1/top-ups",
	     "{\"order_no\":\"t2\",\"card_no\":\"6002\",\"paid\":20000,\"tender\":\"cash\"}",
	     &answer);
	must(lane, "/v1/sales", "{\"order_no\":\"s1\",\"card_no\":\"6001\",\"amount\":5000}",
	     &answer);
}

struct store *fuzz_store_open(void)
{
	log_set_level(LOG_LEVEL_CRITICAL);
	if (sodium_init() < 0)
		abort();
	umask(077);
	dir = scratch_make(NULL);
	start();
	read_admin_token();
	take_rules();
	pair_lane();
	sell_something();
	replace(JOURNAL_BEGIN, "SAVEPOINT turn");
	replace(JOURNAL_COMMIT, "RELEASE turn");
	replace(JOURNAL_ROLLBACK, "ROLLBACK TO turn");
	kept.agent = xmalloc(sizeof(*kept.agent));
	memcpy(kept.agent, d.store.agent, offsetof(struct agent, memory));
	kept.lanes = d.api.lanes;
	kept.holdings = d.store.holdings;
	kept.relayed_written = d.store.acks.relayed_written;
	kept.ticks = ticks;
	return &d.store;
}
