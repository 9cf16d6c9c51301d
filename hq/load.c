#include "hq/load.h"

#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/config/daemon_paths.h"
#include "common/io/file.h"
#include "common/io/link/envelope.h"
#include "common/io/log.h"
#include "common/io/time_zone.h"
#include "hq/io/certificate_file.h"
#include "hq/io/approvals/approval_copy.h"
#include "hq/io/clock.h"
#include "hq/io/db/rule_rows.h"
#include "common/io/pg/sqltext.h"
#include "common/io/xalloc.h"
#include "hq/io/down/down.h"
#include "hq/io/down/settings.h"
#include "hq/io/hqd.h"
#include "hq/io/recovery/recovery_job.h"
#include "hq/io/relays/relays.h"
#include "hq/io/relays/stolen_relays.h"
#include "hq/io/streams.h"
#include "hq/io/term.h"
#include "hq/io/users/user_store.h"
#include "hq/load.sql.h"

static bool has_books;

/* load_prepare() writes these statements, since they contain HQ's public key or the time zone. */
static char chain_sql[512], hq_store_sql[768], hq_incarnation_sql[768], keys_sql[512];

const char *const load_sqls[HQ_LOAD_SQLS] = {
	chain_sql,
	hq_store_sql,
	hq_incarnation_sql,
	keys_sql,
	finish_upgrade_sql,
	books_sql,
	regions_sql,
	streams_sql,
	rule_rows_sql,
	"SELECT store, coalesce(account, walk_in), incarnation, count(*) FROM trib.unbooked"
	" WHERE coalesce(account, walk_in) IS NOT NULL GROUP BY 1, 2, 3",
	"SELECT store, incarnation, seq, account, lot, unit, principal, bonus FROM trib.transit"
	" ORDER BY store, incarnation, seq",
	user_store_sql,
	"SELECT c.store, c.incarnation, c.seq, month - date '1970-01-01' FROM trib.period_cut c"
	" JOIN trib.period USING (month) WHERE is_redone ORDER BY month",
	"SELECT * FROM trib.recovery_incarnation",
};

void load_prepare(const struct hqd *h)
{
	char chain[33], key[65], seed[65];
	uint8_t head[HEAD_BYTES];
	size_t len;

	has_books = file_read(h->data_dir, HAS_BOOKS_FILE, head, sizeof(head), &len) !=
		    ERR_NOT_FOUND;
	sodium_bin2hex(chain, sizeof(chain), h->chain, sizeof(h->chain));
	sodium_bin2hex(key, sizeof(key), h->keys.sign_pub, 32);
	hq_chain_seed(h->chain, HQ_INCARNATION, head);
	sodium_bin2hex(seed, sizeof(seed), head, sizeof(head));
	snprintf(chain_sql, sizeof(chain_sql), insert_chain_sql, chain, h->hq_epoch, key,
		 has_books ? "false" : "true");
	snprintf(hq_store_sql, sizeof(hq_store_sql), set_hq_store_sql, time_zone_name(), key);
	snprintf(hq_incarnation_sql, sizeof(hq_incarnation_sql), insert_hq_incarnation_sql,
		 HQ_INCARNATION, key, seed, seed);
	snprintf(keys_sql, sizeof(keys_sql), note_keys_sql, term()->keys_mac, key);
}

/* Read a bytea in text format. False when it has not exactly len bytes. */
static bool get_bytes(const PGresult *r, int row, int col, void *ret, size_t len)
{
	const char *s = PQgetvalue(r, row, col);
	size_t n;

	return strncmp(s, "\\x", 2) == 0 && strlen(s) == 2 + 2 * len &&
	       sodium_hex2bin(ret, len, s + 2, 2 * len, NULL, &n, NULL) == 0 && n == len;
}

static uint64_t get_u64(const PGresult *r, int row, int col)
{
	return strtoull(PQgetvalue(r, row, col), NULL, 10);
}

/* The process ends then, and the next one runs the recovery. */
static int went_back(const char *what, uint64_t had, uint64_t has)
{
	log_event(LOG_LEVEL_CRITICAL, "books_went_back",
		  "of=%s had=%llu has=%llu hint=\"the database was restored to an earlier point;"
		  " restart trib-hq\"",
		  what, (unsigned long long)had, (unsigned long long)has);
	return ERR_INVALID;
}

static int load_chain(struct hqd *h, const PGresult *r)
{
	uint8_t chain[16], key[32];

	if (PQntuples(r) == 0) {
		log_event(
			LOG_LEVEL_CRITICAL, "books_missing",
			"hint=\"the database is empty, but this data_dir has kept books; restore a"
			" backup, however old, or give a new chain a new data_dir\"");
		return ERR_INVALID;
	}
	if (!get_bytes(r, 0, BOOKS_CHAIN, chain, sizeof(chain)) ||
	    !get_bytes(r, 0, BOOKS_HQ_SIGN_KEY, key, sizeof(key)))
		return ERR_INVALID;
	if (memcmp(chain, h->chain, sizeof(chain)) != 0 ||
	    memcmp(key, h->keys.sign_pub, sizeof(key)) != 0) {
		log_event(LOG_LEVEL_CRITICAL, "other_chain",
			  "hint=\"the database was made by an HQ with other keys; give trib-hq the"
			  " data_dir that belongs to it\"");
		return ERR_INVALID;
	}
	if (strcmp(PQgetvalue(r, 0, BOOKS_KEYS_MAC), term()->keys_mac) != 0) {
		log_event(
			LOG_LEVEL_CRITICAL, "other_keys",
			"hint=\"the books are kept with another account.key or records.key; restore both"
			" files from a backup\"");
		return ERR_INVALID;
	}
	if (get_u64(r, 0, BOOKS_ROSTER_VERSION) < h->roster_version)
		return went_back("roster", h->roster_version, get_u64(r, 0, BOOKS_ROSTER_VERSION));
	h->hq_epoch = (uint32_t)get_u64(r, 0, BOOKS_HQ_EPOCH);
	h->n_skips = (uint32_t)get_u64(r, 0, BOOKS_N_SKIPS);
	h->counted_decisions = get_u64(r, 0, BOOKS_COUNTED_DECISIONS);
	h->roster_version = get_u64(r, 0, BOOKS_ROSTER_VERSION);
	if (h->first_rules < get_u64(r, 0, BOOKS_FIRST_RULES))
		h->first_rules = get_u64(r, 0, BOOKS_FIRST_RULES);
	ingest_set_first_open_day(h->ingest, (int32_t)pg_int(r, 0, BOOKS_FIRST_OPEN_DAY));
	stolen_relays_load(h, pg_text(r, 0, BOOKS_STOLEN_RELAYS));
	if (!has_books && file_write(h->data_dir, HAS_BOOKS_FILE, "", 0, 0600) < 0)
		log_event(LOG_LEVEL_WARNING, "not_written", "file=%s", HAS_BOOKS_FILE);
	if (h->has_failover && !h->is_ready)
		approval_copy_take(h, r, BOOKS_APPROVALS);
	load_prepare(h); /* the next connection may find an empty database */
	return 0;
}

static int load_regions(struct hqd *h, const PGresult *r)
{
	for (int i = 0; i < PQntuples(r); i++) {
		int32_t number = atoi(PQgetvalue(r, i, REGIONS_REGION));
		struct hq_region *region = streams_find_region_slot(h, number);
		const char *state = PQgetvalue(r, i, REGIONS_STATE);
		uint8_t sign_key[32], curve_key[32], *certificate;
		size_t len;
		bool has_keys = get_bytes(r, i, REGIONS_SIGN_KEY, sign_key, 32) &&
				get_bytes(r, i, REGIONS_CURVE_KEY, curve_key, 32);

		if (region == NULL) {
			log_event(LOG_LEVEL_ERROR, "too_many_regions", "region=%d", number);
			continue;
		}
		region->region = number;
		if (has_keys && strcmp(state, "replaced") == 0) {
			streams_add_replaced(h, number, sign_key, curve_key);
			continue;
		}
		region->is_enrolled = strcmp(state, "enrolled") == 0;
		if (region->is_enrolled && !has_keys)
			return ERR_INVALID;
		if (region->is_enrolled)
			streams_set_relay(h, region, sign_key, curve_key);
		if (region->is_enrolled &&
		    pg_bytes_dup(r, i, REGIONS_CERTIFICATE, &certificate, &len) == 0) {
			certificate_file_add(h, certificate, len);
			free(certificate);
		}
		if (region->is_up)
			continue; /* what the relay said itself is newer */
		snprintf(region->listen_endpoint, sizeof(region->listen_endpoint), "%s",
			 PQgetvalue(r, i, REGIONS_LISTEN_ENDPOINT));
		snprintf(region->enroll_endpoint, sizeof(region->enroll_endpoint), "%s",
			 PQgetvalue(r, i, REGIONS_ENROLL_ENDPOINT));
		snprintf(region->software, sizeof(region->software), "%s",
			 PQgetvalue(r, i, REGIONS_SOFTWARE));
	}
	return 0;
}

/* Copy the certificate's bytes into s. The stream keeps them until the process ends. */
static int load_certificate(const PGresult *r, int row, struct hq_stream *s)
{
	const Trib__V1__Signed *signed_certificate;
	unsigned char *bytes;
	uint8_t memory[4096];
	struct arena a;

	bytes = xcheck(
		PQunescapeBytea((const unsigned char *)PQgetvalue(r, row, STREAMS_CERTIFICATE),
				&s->certificate_len));
	arena_init(&a, memory, sizeof(memory));
	if (payload_unpack_signed(&a, bytes, s->certificate_len, &signed_certificate) < 0) {
		PQfreemem(bytes);
		return ERR_INVALID;
	}
	s->certificate = xmalloc(s->certificate_len);
	memcpy(s->certificate, bytes, s->certificate_len);
	PQfreemem(bytes);
	return 0;
}

/* Take over what the database says of a stream that is in memory already. Its positions never move
 * back, unless the database was restored to an earlier point: then we refuse it. */
static int reload_stream(struct hqd *h, struct hq_stream *s, const struct hq_stream *row,
			 const struct position *booked)
{
	if (booked->seq < s->up.durable.seq || row->down_end.seq < s->down_end.seq)
		return went_back(s->code, s->up.durable.seq, booked->seq);
	sync_in_init(&s->up, booked);
	s->up.is_forked = row->up.is_forked;
	ingest_set_booked(h->ingest, s->index, booked);
	s->down_end = row->down_end;
	memset(s->granted_seqs, 0, sizeof(s->granted_seqs));
	ingest_set_down(h->ingest, s->index, s->down_end.seq);
	s->is_active = row->is_active;
	s->has_kinds = row->has_kinds;
	s->rules.sent = row->rules.sent;
	s->quarantined = row->quarantined;
	sync_out_extend(&s->down, s->down_end.seq);
	relays_move_stream(h, s, row->region);
	return 0;
}

static enum incarnation_state incarnation_state_of(const PGresult *r, int row)
{
	enum incarnation_state state = INCARNATION_ACTIVE;

	while (state < INCARNATION_REVOKED &&
	       strcmp(incarnation_state_name(state), pg_text(r, row, STREAMS_STATE)) != 0)
		state++;
	return state;
}

static int load_stream(struct hqd *h, const PGresult *r, int i)
{
	struct hq_stream row = { .node = atoi(PQgetvalue(r, i, STREAMS_STORE)),
				 .incarnation = (uint32_t)get_u64(r, i, STREAMS_INCARNATION),
				 .region = atoi(PQgetvalue(r, i, STREAMS_REGION)),
				 .is_active = incarnation_state_of(r, i) == INCARNATION_ACTIVE };
	struct position booked = { .seq = get_u64(r, i, STREAMS_BOOKED_SEQ) };
	struct hq_stream *s;
	const struct rules_used used = { .newest = get_u64(r, i, STREAMS_RULES_NEWEST),
					 .lowest = get_u64(r, i, STREAMS_RULES_LOWEST) };
	int64_t unseen_ms;

	row.down_end.seq = get_u64(r, i, STREAMS_DOWN_SEQ);
	row.up.is_forked = PQgetvalue(r, i, STREAMS_IS_FORKED)[0] == 't';
	row.has_kinds = strcmp(PQgetvalue(r, i, STREAMS_ANNOUNCED_KINDS), settings_kinds()) == 0;
	row.quarantined = get_u64(r, i, STREAMS_QUARANTINED);
	row.rules.sent = get_u64(r, i, STREAMS_RULES_SENT);
	row.rules.has_format = !pg_null(r, i, STREAMS_RULES_FORMAT);
	row.rules.format = (uint32_t)get_u64(r, i, STREAMS_RULES_FORMAT);
	if (!get_bytes(r, i, STREAMS_SIGN_KEY, row.sign_key, 32) ||
	    !get_bytes(r, i, STREAMS_BOOKED_HEAD, booked.head, HEAD_BYTES) ||
	    !get_bytes(r, i, STREAMS_DOWN_HEAD, row.down_end.head, HEAD_BYTES))
		return ERR_INVALID;
	if (row.node == 0) {
		if (row.incarnation == HQ_INCARNATION)
			ingest_set_hq_journal(h->ingest, &booked);
		return 0;
	}
	s = streams_find(h, row.node, row.incarnation);
	if (s != NULL) {
		s->is_loaded = true;
		free(s->moved_to);
		s->moved_to = pg_ints_dup(PQgetvalue(r, i, STREAMS_MOVED_TO), &s->n_moves);
		ingest_set_rules_used(h->ingest, s->index, &used);
		ingest_set_incarnation_state(h->ingest, s->index, incarnation_state_of(r, i));
		return reload_stream(h, s, &row, &booked);
	}
	if (!get_bytes(r, i, STREAMS_CURVE_KEY, row.curve_key, 32) ||
	    load_certificate(r, i, &row) < 0)
		return ERR_INVALID;
	certificate_file_add(h, row.certificate, row.certificate_len);
	snprintf(row.code, sizeof(row.code), "%s", PQgetvalue(r, i, STREAMS_CODE));
	snprintf(row.software, sizeof(row.software), "%s", PQgetvalue(r, i, STREAMS_SOFTWARE));
	row.down_applied = get_u64(r, i, STREAMS_DOWN_APPLIED);
	row.stored_seq = get_u64(r, i, STREAMS_STORED_SEQ);
	row.relayed_seq = get_u64(r, i, STREAMS_RELAYED_SEQ);
	row.rules_version = get_u64(r, i, STREAMS_RULES_VERSION);
	unseen_ms = strtoll(PQgetvalue(r, i, STREAMS_UNSEEN_MS), NULL, 10);
	row.last_seen_ms = unseen_ms >= 0 ? hq_wall_ms() - unseen_ms : 0;
	row.is_loaded = true;
	row.moved_to = pg_ints_dup(PQgetvalue(r, i, STREAMS_MOVED_TO), &row.n_moves);
	if (!pg_null(r, i, STREAMS_HEALTH) &&
	    pg_bytes_dup(r, i, STREAMS_HEALTH, &row.claim.data, &row.claim.len) < 0)
		return ERR_INVALID;
	s = streams_add(h, &row, &booked);
	ingest_set_rules_used(h->ingest, s->index, &used);
	ingest_set_incarnation_state(h->ingest, s->index, incarnation_state_of(r, i));
	return 0;
}

static int load_blocked(struct hqd *h, const PGresult *r)
{
	ingest_forget_blocks(h->ingest);
	for (int i = 0; i < PQntuples(r); i++) {
		uint8_t account[ACCOUNT_ID_BYTES];

		if (pg_uuid(r, i, 1, account) < 0)
			return ERR_INVALID;
		ingest_block(h->ingest, atoi(PQgetvalue(r, i, 0)), (uint32_t)get_u64(r, i, 2),
			     account, get_u64(r, i, 3));
	}
	return 0;
}

/* Load all grants under way, also those whose commit HQ has not seen confirmed. */
static int load_transits(struct hqd *h, const PGresult *r)
{
	ingest_forget_transits(h->ingest);
	for (int i = 0; i < PQntuples(r); i++) {
		const struct hq_stream *s =
			streams_find(h, atoi(PQgetvalue(r, i, 0)), (uint32_t)get_u64(r, i, 1));
		struct transit t = { .down_seq = get_u64(r, i, 2),
				     .lot = pg_int(r, i, 4),
				     .unit = (int32_t)pg_int(r, i, 5),
				     .principal = pg_int(r, i, 6),
				     .bonus = pg_int(r, i, 7) };

		if (s == NULL || pg_uuid(r, i, 3, t.account) < 0)
			return ERR_INVALID;
		if (ingest_add_transit(h->ingest, s->index, &t) < 0)
			return ERR_FULL;
	}
	return 0;
}

/* Recovery may get a month's cut back before the cut's incarnation. Then the state is read once
 * more. */
static void load_cuts(struct hqd *h, const PGresult *r)
{
	ingest_forget_cuts(h->ingest);
	for (int i = 0; i < PQntuples(r); i++) {
		const struct hq_stream *s =
			streams_find(h, (int32_t)pg_int(r, i, 0), (uint32_t)get_u64(r, i, 1));
		const struct ingest_cut cut = { get_u64(r, i, 2), (int32_t)pg_int(r, i, 3) };

		if (s != NULL)
			ingest_add_cut(h->ingest, s->index, &cut);
	}
}

int load_state(struct hqd *h, PGresult *const *results)
{
	int r = load_chain(h, results[0]);

	if (r == 0)
		r = load_regions(h, results[1]);
	for (uint32_t i = 0; i < h->n_streams; i++)
		h->streams[i]->is_loaded = false;
	for (int i = 0; r == 0 && i < PQntuples(results[2]); i++)
		r = load_stream(h, results[2], i);
	for (uint32_t i = 0; r == 0 && i < h->n_streams; i++) {
		if (!h->streams[i]->is_loaded)
			r = went_back(h->streams[i]->code, h->streams[i]->up.durable.seq, 0);
	}
	if (r == 0)
		rule_rows_load(h, results[3]);
	if (r == 0)
		r = load_blocked(h, results[4]);
	if (r == 0)
		r = load_transits(h, results[5]);
	if (r == 0)
		user_store_load(h, results[6]);
	if (r == 0)
		load_cuts(h, results[7]);
	if (r == 0)
		recovery_job_load(h, results[0], results[HQ_LOAD_RESULTS - 1]);
	if (r < 0)
		log_event(LOG_LEVEL_CRITICAL, "state_unusable", "error=%d", r);
	return r;
}
