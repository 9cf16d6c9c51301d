#include "hq/io/check/check.h"

#include <errno.h>
#include <inttypes.h>
#include <limits.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "common/io/file.h"
#include "common/io/http/api_error.h"
#include "common/io/keys.h"
#include "common/io/link/envelope.h"
#include "common/io/pg/connect.h"
#include "common/io/sign.h"
#include "hq/io/check/check_run.h"
#include "hq/io/check/trace.h"
#include "hq/io/clock.h"
#include "hq/io/db/replica_session.h"
#include "hq/io/db/sqljson.h"
#include "common/io/pg/sqltext.h"
#include "hq/io/check/check.sql.h"

#define ARENA_BYTES (8u << 20) /* one entry of 64 KiB unpacks to at most 72 times that */
#define STEP_ENTRIES (1u << 18)
#define EXIT_DIFFERENT 5
#define BEGIN_SQL "BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY"

static struct { /* what this process reads */
	char *replica; /* its connection string; NULL: the primary */
	struct replica_reference reference;
	int64_t as_of_ms;
} source;

static void *alloc_zeroed(size_t bytes)
{
	void *p = calloc(1, bytes);

	if (p == NULL)
		pg_die(NULL, "memory");
	return p;
}

static const struct grower grower = { alloc_zeroed, free };

static double now_s(void)
{
	struct timespec t;

	clock_gettime(CLOCK_MONOTONIC, &t);
	return (double)t.tv_sec + (double)t.tv_nsec / 1e9;
}

/* Read everything from one snapshot, so that all that we compare is of the same moment. */
PGconn *check_connect(const char *postgres)
{
	static const char *const names[] = { "dbname", "application_name", NULL };
	const char *const values[] = { postgres, "trib-hq books-check", NULL };
	PGconn *conn = connect_prepare(PQconnectdbParams(names, values, 1));

	if (PQstatus(conn) != CONNECTION_OK)
		pg_die(conn, "connect");
	pg_run(conn, "SET statement_timeout = 0");
	pg_run(conn, "SET cursor_tuple_fraction = 1");
	pg_run(conn, "SET jit = off"); /* it would compile each store's queries again */
	pg_run(conn, BEGIN_SQL);
	return conn;
}

/* Whether entries are still in a table that `db migrate` has not moved: they would all be reported as missing. */
static bool is_migrating(PGconn *conn)
{
	PGresult *res = PQexec(conn, "SELECT 1 FROM pg_proc WHERE proname = 'migration_step'"
				     " AND pronamespace = 'trib'::regnamespace");
	bool is = PQntuples(res) > 0;

	if (PQresultStatus(res) != PGRES_TUPLES_OK)
		pg_die(conn, "migration_step");
	PQclear(res);
	return is;
}

/* Take HQ's key from its own data_dir. The database cannot name the key that proves it. The machine
 * with the backups must not have the secret keys, so there the public one is in hq.pub. */
static int load_hq_key(struct check_run *c, const char *data_dir)
{
	static const uint8_t label[] = "trib.chain.v1";
	char why[KEYS_WHY_BYTES];
	char path[4096];
	struct node_keys keys = { 0 };
	int r;

	snprintf(path, sizeof(path), "%s/hq.pub", data_dir);
	r = secret_file_read(path, keys.sign_pub, sizeof(keys.sign_pub), why);
	c->has_secret_keys = r == ERR_NOT_FOUND;
	if (c->has_secret_keys)
		r = node_keys_load(data_dir, &keys, why);
	if (r < 0) {
		fprintf(stderr, "trib-hq: books-check: %s\n", why);
		return ERR_IO;
	}
	memcpy(c->hq_key, keys.sign_pub, sizeof(c->hq_key));
	crypto_generichash(c->chain, sizeof(c->chain), label, sizeof(label), keys.sign_pub,
			   SIGN_KEY_BYTES);
	c->keys = keys;
	node_keys_wipe(&keys);
	return 0;
}

static void check_chain_row(struct check_run *c)
{
	struct pgcursor rows;
	size_t len, key_len;

	pgcursor_open(&rows, c->conn, "chain", "SELECT chain, hq_sign_key FROM trib.chain");
	if (!pgcursor_next(&rows) ||
	    memcmp(pgc_bytes(&rows, 0, &len), c->chain, sizeof(c->chain)) != 0 ||
	    memcmp(pgc_bytes(&rows, 1, &key_len), c->hq_key, sizeof(c->hq_key)) != 0)
		check_differ(c, "chain", "this HQ's", "another", "the chain's id and HQ's key");
	pgcursor_close(&rows);
}

/* Load every store that the books' tables name, even if trib.store does not have it. A node that only
 * has holdings is reported when they are read. */
static void load_stores(struct check_run *c)
{
	struct pgcursor rows;
	size_t cap = 0;

	pgcursor_open(&rows, c->conn, "stores", stores_sql);
	while (pgcursor_next(&rows)) {
		struct check_store *s;

		if (c->n_stores == cap) {
			cap = cap == 0 ? 64 : 2 * cap;
			c->stores = reallocarray(c->stores, cap, sizeof(*c->stores));
			if (c->stores == NULL)
				pg_die(NULL, "memory");
		}
		s = &c->stores[c->n_stores++];
		s->store = (int32_t)pgc_int(&rows, STORES_S);
		snprintf(s->code, sizeof(s->code), "%s", pgc_text(&rows, STORES_CODE));
		s->has_joined = pgc_int(&rows, STORES_HAS_JOINED) != 0;
		s->has_stock_rows = pgc_int(&rows, STORES_HAS_STOCK_ROWS) != 0;
		s->has_shift_rows = pgc_int(&rows, STORES_HAS_SHIFT_ROWS) != 0;
		if (s->store > 0 && s->has_joined)
			refold_found_store(&c->refold, s->code, s->store);
	}
	pgcursor_close(&rows);
}

/* What is wrong with a certificate, or NULL. HQ must have signed it, for this incarnation and for
 * the key in its row. Also computes the seeds of the incarnation's chains. */
static const char *certificate_fault(struct check_run *c, struct check_incarnation *i,
				     const void *bytes, size_t len)
{
	const Trib__V1__Signed *s;
	const Trib__V1__Certificate *cert;

	arena_reset(&c->arena);
	if (payload_unpack_signed(&c->arena, bytes, len, &s) < 0)
		return "not a certificate";
	chain_seed(TRIB__V1__DIRECTION__UP, s->payload.data, s->payload.len, i->up_seed);
	chain_seed(TRIB__V1__DIRECTION__DOWN, s->payload.data, s->payload.len, i->down_seed);
	if (verify_signed(s, SIGN_DOMAIN_CERT, c->hq_key) < 0)
		return "not signed by this HQ";
	if (payload_unpack_certificate(&c->arena, s->payload.data, s->payload.len, &cert) < 0)
		return "not readable";
	if (!cert->has_node || cert->node != i->store || cert->incarnation != i->incarnation)
		return "the certificate of another store";
	snprintf(i->code, sizeof(i->code), "%s", cert->store != NULL ? cert->store : "");
	i->region = cert->region;
	if (memcmp(cert->sign_key.data, i->sign_key, sizeof(i->sign_key)) != 0)
		return "a certificate for another key than the row's";
	return NULL;
}

static void read_position(const struct pgcursor *rows, int col, struct position *ret)
{
	size_t len;
	const void *head = pgc_bytes(rows, col + 1, &len);

	ret->seq = (uint64_t)pgc_int(rows, col);
	if (len == HEAD_BYTES)
		memcpy(ret->head, head, HEAD_BYTES);
}

static void read_incarnation(struct check_run *c, const struct pgcursor *rows,
			     struct check_incarnation *i)
{
	const char *fault = NULL;
	size_t len, key_len;
	const void *certificate = pgc_bytes(rows, INCARNATIONS_CERTIFICATE, &len),
		   *key = pgc_bytes(rows, INCARNATIONS_SIGN_KEY, &key_len);

	memset(i, 0, sizeof(*i));
	i->store = (int32_t)pgc_int(rows, INCARNATIONS_STORE);
	i->incarnation = (uint32_t)pgc_int(rows, INCARNATIONS_INCARNATION);
	if (key_len == sizeof(i->sign_key))
		memcpy(i->sign_key, key, key_len);
	read_position(rows, INCARNATIONS_BOOKED_SEQ, &i->booked);
	read_position(rows, INCARNATIONS_DOWN_SEQ, &i->down);
	i->moved_to = pg_ints_dup(pgc_text(rows, INCARNATIONS_MOVED_TO), &i->n_moves);
	if (i->store == 0) {
		hq_chain_seed(c->chain, i->incarnation, i->up_seed);
		hq_chain_seed(c->chain, i->incarnation, i->down_seed);
	} else {
		fault = certificate_fault(c, i, certificate, len);
	}
	memcpy(i->proven.journal.head, i->up_seed, HEAD_BYTES);
	memcpy(i->proven.down.head, i->down_seed, HEAD_BYTES);
	if (fault != NULL)
		check_differ(c, "certificate", "HQ's certificate for this store's keys", fault,
			     "store %s, incarnation %u", check_code(c, i->store), i->incarnation);
}

static void load_incarnations(struct check_run *c)
{
	struct pgcursor rows;
	size_t cap = 0;

	pgcursor_open(&rows, c->conn, "incarnations", incarnations_sql);
	while (pgcursor_next(&rows)) {
		if (c->n_incarnations == cap) {
			cap = cap == 0 ? 64 : 2 * cap;
			c->incarnations =
				reallocarray(c->incarnations, cap, sizeof(*c->incarnations));
			if (c->incarnations == NULL)
				pg_die(NULL, "memory");
		}
		read_incarnation(c, &rows, &c->incarnations[c->n_incarnations++]);
	}
	pgcursor_close(&rows);
}

static int by_position(const void *key, const void *item)
{
	const struct check_incarnation *a = key, *b = item;

	if (a->store != b->store)
		return a->store < b->store ? -1 : 1;
	return a->incarnation < b->incarnation ? -1 : a->incarnation > b->incarnation;
}

struct check_incarnation *check_find_incarnation(struct check_run *c, int32_t store,
						 uint32_t incarnation)
{
	const struct check_incarnation key = { .store = store, .incarnation = incarnation };

	return bsearch(&key, c->incarnations, c->n_incarnations, sizeof(key), by_position);
}

size_t check_first_incarnation(const struct check_run *c, int32_t store)
{
	size_t low = 0, high = c->n_incarnations;

	while (low < high) {
		size_t middle = low + (high - low) / 2;

		if (c->incarnations[middle].store < store)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

static int print_result(struct check_run *c, json_t *result)
{
	char *text;

	json_object_set(result, "differences", c->differences);
	text = json_dumps(result, JSON_COMPACT | JSON_REAL_PRECISION(9));
	if (text == NULL)
		pg_die(NULL, "result");
	if (puts(text) < 0 || fflush(stdout) != 0)
		pg_die(NULL, "result");
	free(text);
	json_decref(result);
	return c->n_differences > 0 ? EXIT_DIFFERENT : 0;
}

static void compare_store(struct check_run *c, const struct check_store *s)
{
	check_steps_begin_store(c, s->store);
	check_grants_load(c, s);
	check_stock_begin_store(c, s);
	check_journal(c, s);
	check_store_tables(c, s);
	check_budgets_of_store(c, s);
	check_shifts_of_store(c, s);
	check_stock_of_store(c, s);
	check_down(c, s);
	check_daily_end_store(c);
}

/* It stops as soon as a full proof is needed, because everything is done again then. */
static void compare_all(struct check_run *c)
{
	if (!c->goes_on && !check_archive(c))
		return;
	for (size_t i = 0; i < c->n_incarnations; i++)
		c->n_to_read +=
			c->incarnations[i].booked.seq - c->incarnations[i].proven.journal.seq;
	check_load_accounts(c);
	check_memberships_load(c);
	check_digests_load(c);
	check_budgets_load(c);
	check_shifts_load(c);
	check_imports_load(c);
	check_items_load(c);
	check_bookings_open(c);
	check_holdings_open(c);
	for (size_t i = 0; i < c->n_stores; i++) { /* HQ's own journal, store 0, is the first */
		compare_store(c, &c->stores[i]);
		if (i == 0) /* it needs only HQ's entries, and a step does not save its rows */
			check_imports_end(c);
		if (c->full_proof_reason != NULL)
			return;
		check_steps_end_store(c, i + 1);
	}
	check_signatures_wait(c);
	check_grants_load(c, NULL);
	check_bookings_end(c);
	check_moves(c);
	check_holdings_end(c);
	check_memberships_end(c);
	check_budgets_end(c);
	check_items_end(c);
	check_chain_tables(c);
	check_cards(c);
	check_incarnations(c);
	check_periods(c);
	check_actions(c);
	check_tiers(c);
	check_digests_end(c);
	c->proof.n_entries += c->n_entries;
}

/* The file is not in the database, for the same reason as the proof's rows. If it cannot be written,
 * the older one is removed, so that nobody takes an old success for the last result. */
static void keep_result(const struct check_run *c, json_t *result, const char *data_dir,
			const char *file)
{
	char *text, path[PATH_MAX];

	json_object_set(result, "differences", c->differences);
	text = sqljson_finish(
		json_pack("{s:o, s:O}", "at", api_time(hq_wall_ms()), "result", result));
	if (file_write(data_dir, file, text, strlen(text), 0600) < 0) {
		fprintf(stderr, "trib-hq: books-check: %s: %s\n", file, strerror(errno));
		snprintf(path, sizeof(path), "%s/%s", data_dir, file);
		(void)unlink(path);
	}
	free(text);
}

static json_t *books_result(const struct check_run *c, const char *why_full, double started)
{
	size_t n_stores = 0;

	for (size_t i = 0; i < c->n_stores; i++)
		n_stores += c->stores[i].store > 0 && c->stores[i].has_joined;
	return json_pack("{s:I, s:I, s:I, s:I, s:I, s:f, s:I, s:I, s:s*, s:o, s:s*}", "difference",
			 (json_int_t)c->n_differences, "stores", (json_int_t)n_stores, "entries",
			 (json_int_t)c->proof.n_entries, "accounts",
			 (json_int_t)c->proof.n_accounts, "unsigned", (json_int_t)c->n_unsigned,
			 "seconds", (double)(int64_t)((now_s() - started) * 1000) / 1000,
			 "entries_read", (json_int_t)c->n_entries, "rules_read",
			 (json_int_t)c->n_rules_read, "full_because", why_full, "as_of",
			 api_time(source.as_of_ms), "server",
			 source.replica != NULL ? "replica" : NULL);
}

static int check_one_journal(struct check_run *c, const char *code)
{
	const struct check_store *found = NULL;

	for (size_t i = 0; i < c->n_stores; i++) {
		if (strcmp(c->stores[i].code, code) == 0)
			found = &c->stores[i];
	}
	if (found == NULL) {
		fprintf(stderr, "trib-hq: books-check: there is no store %s\n", code);
		return 1;
	}
	if (c->stores[0].store == 0 && found->store != 0)
		check_journal(c, &c->stores[0]); /* finds what is in quarantine */
	c->n_entries = 0;
	check_journal(c, found);
	check_down(c, found);
	check_signatures_wait(c);
	return print_result(c, json_pack("{s:s, s:I, s:b}", "store", code, "entries",
					 (json_int_t)c->n_entries, "ok", c->n_differences == 0));
}

/* Call this before the snapshot is taken. A replica that is behind would lack the newest bookings,
 * and the row of the audit log that HQ has noted (IC17). The check would report that as a difference. */
static bool await_source(PGconn *conn)
{
	source.as_of_ms = hq_wall_ms();
	if (source.replica == NULL)
		return true;
	pg_run(conn, "COMMIT");
	if (!replica_await(&source.reference, conn, &source.as_of_ms)) {
		fputs("trib-hq: books-check: the replica has not caught up\n", stderr);
		return false;
	}
	pg_run(conn, BEGIN_SQL);
	return true;
}

/* Returns the connection string to read with. */
static const char *choose_source(const struct config *config)
{
	const char *numbers = getenv(CHECK_REPLICA);
	struct replica_reference *r = &source.reference;

	if (numbers != NULL && sscanf(numbers, "%" SCNd64 " %" SCNd64 " %" SCNd64, &r->source,
				      &r->clock_offset_ms, &r->lag_max_ms) == 3)
		source.replica = replica_conninfo(config, false);
	return source.replica != NULL ? source.replica : config_string(config, "hq", "postgres");
}

static int begin(struct check_run *c, const char *postgres, const char *data_dir)
{
	const char *step = getenv(CHECK_STEP);

	memset(c, 0, sizeof(*c));
	c->step_entries = step != NULL && atoi(step) > 0 ? (unsigned)atoi(step) : STEP_ENTRIES;
	strcpy(c->changed, "true");
	c->first_posted_day = INT32_MAX;
	c->differences = json_array();
	c->memory = alloc_zeroed(ARENA_BYTES);
	arena_init(&c->arena, c->memory, ARENA_BYTES);
	refold_init(&c->refold, &grower);
	growing_init(&c->periods, &grower, sizeof(struct check_period), sizeof(int32_t));
	c->rule_history = rule_history_create();
	growing_init(&c->rule_versions, &grower, sizeof(uint64_t), sizeof(uint64_t));
	check_repairs_init(c);
	check_digests_init(c);
	if (load_hq_key(c, data_dir) < 0)
		return ERR_IO;
	c->last_action = action_chain_read_last(data_dir);
	c->conn = check_connect(postgres);
	if (!await_source(c->conn))
		return ERR_IO;
	if (is_migrating(c->conn)) {
		fputs("trib-hq: books-check: a migration is not finished: run tribctl db migrate"
		      " until it ends\n",
		      stderr);
		return ERR_STATE;
	}
	load_stores(c);
	check_chain_row(c);
	load_incarnations(c);
	return 0;
}

static void finish(struct check_run *c)
{
	PQfinish(c->conn);
	check_repairs_finish(c);
	check_digests_finish(c);
	check_memberships_finish(c);
	check_budgets_finish(c);
	check_shifts_finish(c);
	check_imports_finish(c);
	if (c->has_items) {
		growing_finish(&c->items);
		growing_finish(&c->transfers);
	}
	c->has_items = false;
	growing_finish(&c->periods);
	growing_finish(&c->rule_versions);
	refold_finish(&c->refold);
	rule_sets_finish(&c->rule_sets);
	rule_history_destroy(c->rule_history);
	json_decref(c->differences);
	free(c->stores);
	for (size_t i = 0; i < c->n_incarnations; i++)
		free(c->incarnations[i].moved_to);
	free(c->incarnations);
	free(c->memory);
}

static void prove(struct check_run *c, const char *postgres, const char *data_dir,
		  enum proof_kind kind)
{
	c->reports_progress = kind != PROOF_TEMPORARY;
	check_daily_begin(c, data_dir, postgres, kind);
	if (c->full_proof_reason == NULL)
		compare_all(c);
	check_signatures_wait(c);
	check_daily_end(c);
}

int check_main(const struct config *config)
{
	static struct check_run c;
	const char *postgres = choose_source(config);
	const char *data_dir = config_string(config, "hq", "data_dir");
	const char *task = getenv(CHECK_TASK), *why_full = "asked";
	enum proof_kind kind = PROOF_TEMPORARY;
	double started = now_s();
	json_t *result;
	int r;

	if (task != NULL && strncmp(task, "custody ", 8) == 0)
		return trace_main(postgres, atoi(task + 8));
	if (begin(&c, postgres, data_dir) < 0)
		return 1;
	if (task != NULL && strncmp(task, "store ", 6) == 0) {
		r = check_one_journal(&c, task + 6);
		finish(&c);
		return r;
	}
	if (task != NULL)
		kind = strcmp(task, "daily") == 0 ? PROOF_LAST : PROOF_STEPS;
	prove(&c, postgres, data_dir, kind);
	if (kind == PROOF_LAST)
		why_full = c.full_proof_reason;
	while (c.full_proof_reason != NULL && kind != PROOF_NEW) {
		if (kind == PROOF_STEPS)
			fprintf(stderr, "trib-hq: books-check: the full proof begins again: %s\n",
				c.full_proof_reason);
		kind = kind == PROOF_LAST ? PROOF_STEPS : PROOF_NEW;
		finish(&c);
		if (begin(&c, postgres, data_dir) < 0)
			return 1;
		prove(&c, postgres, data_dir, kind);
	}
	result = books_result(&c, c.goes_on ? NULL : why_full, started);
	if (task != NULL)
		keep_result(&c, result, data_dir, CHECK_LAST_FILE);
	if (task != NULL && !c.goes_on)
		keep_result(&c, result, data_dir, CHECK_LAST_FULL_FILE);
	r = print_result(&c, result);
	finish(&c);
	return r;
}
