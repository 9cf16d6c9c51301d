/* Sends each relay its directory: the users who may sign in at its console, the names of its
 * stores, and the target of its upgrade.
 *
 * Invariants
 *   DR1 A relay gets the password verifiers of its own region's managers, and no others, because
 *       relays are not trusted. A relay that was replaced gets none.
 *   DR2 Only one query is under way at a time, and each directory has a higher version than any
 *       that the relay has reported or was sent. So the highest version is always the newest, even
 *       if HQ's clock is wrong or its database was restored.
 *   DR3 HQ sends no directory while its books are unverified. A restore may have lost the fact that
 *       a user was disabled, and that user could then sign in again. */
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/config/config.h"
#include "common/io/log.h"
#include "common/io/sign.h"
#include "common/io/time_zone.h"
#include "common/io/pg/sqltext.h"
#include "hq/io/down/settings.h"
#include "hq/io/relays/relays_private.h"
#include "hq/io/relays/roster.h"
#include "hq/io/streams.h"
#include "hq/io/users/users.h"
#include "hq/io/relays/relays_directory.sql.h"

#define GATHER_S 0.05 /* changes that come together are sent together */
#define GATHER_PER_STREAM_S 50e-6 /* each run reads all stores */
#define RETRY_S 1.0
#define AGAIN_S 600.0 /* a time zone's offset changes without notice */

static char *borrowed(const char *text)
{
	return (char *)(uintptr_t)text;
}

static int add_row(Trib__V1__Directory *m, const PGresult *rows, int i, struct arena *a)
{
	char kind = pg_text(rows, i, DIRECTORY_KIND)[0],
	     *name = borrowed(pg_text(rows, i, DIRECTORY_NAME));
	Trib__V1__Store *store;

	if (kind == 'r') {
		m->region_name = name;
		m->upgrade = settings_upgrade_target(pg_int(rows, i, DIRECTORY_UPGRADE),
						     pg_text(rows, i, DIRECTORY_TARGET));
	} else {
		if ((store = m->stores[m->n_stores++] = arena_alloc(a, sizeof(*store))) == NULL)
			return ERR_FULL;
		trib__v1__store__init(store);
		store->store = name;
		store->name_zh = borrowed(pg_text(rows, i, DIRECTORY_NAME_ZH));
		store->name_en = borrowed(pg_text(rows, i, DIRECTORY_NAME_EN));
		store->day_shift_s = (int32_t)pg_int(rows, i, DIRECTORY_DAY_SHIFT);
	}
	return 0;
}

/* DR1. The managers come from memory, because a row of the database may be forged (IC14). */
static int add_managers(Trib__V1__Directory *m, struct arena *a)
{
	size_t n_users = 0;

	while (users_at(n_users) != NULL)
		n_users++;
	m->managers = arena_alloc(a, (n_users + 1) * sizeof(void *));
	if (m->managers == NULL)
		return ERR_FULL;
	for (size_t i = 0; i < n_users; i++) {
		struct user *u = users_at(i);
		Trib__V1__Manager *manager;

		if (u->is_disabled || u->verifier[0] == '\0' || !users_is_manager_of(u, m->region))
			continue;
		manager = m->managers[m->n_managers++] = arena_alloc(a, sizeof(*manager));
		if (manager == NULL)
			return ERR_FULL;
		trib__v1__manager__init(manager);
		manager->name = u->name;
		manager->verifier = u->verifier;
	}
	return 0;
}

/* The region's first row, or where it would be. */
static int find_first_row(const PGresult *rows, int32_t region)
{
	int low = 0, high = PQntuples(rows);

	while (low < high) {
		int middle = low + (high - low) / 2;

		if (pg_int(rows, middle, DIRECTORY_REGION) < region)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

/* All but its version. It borrows from the rows. ERR_FULL. */
static int build(struct hqd *h, const struct hq_region *r, const PGresult *rows, struct arena *a,
		 Trib__V1__Directory *m)
{
	size_t room = ((size_t)PQntuples(rows) + 1) * sizeof(void *);

	m->chain = (ProtobufCBinaryData){ sizeof(h->chain), h->chain };
	m->region = r->region;
	m->roster_version = h->roster_version;
	m->chain_name = borrowed(h->chain_name);
	m->region_name = borrowed("");
	m->time_zone = borrowed(time_zone_name());
	m->idle_s = (uint32_t)config_int(h->config, "hq", "console_idle_s");
	m->stores = arena_alloc(a, room);
	if (m->stores == NULL || (!r->is_replaced && add_managers(m, a) < 0))
		return ERR_FULL;
	for (int i = find_first_row(rows, r->region);
	     i < PQntuples(rows) && !r->is_replaced &&
	     pg_int(rows, i, DIRECTORY_REGION) == r->region;
	     i++) {
		if (add_row(m, rows, i, a) < 0)
			return ERR_FULL;
	}
	return 0;
}

/* Send it, unless the relay has got the same on this connection. ERR_AGAIN, ERR_FULL. */
static int send_to(struct hqd *h, struct hq_region *r, const PGresult *rows, struct arena *a)
{
	Trib__V1__Directory m = TRIB__V1__DIRECTORY__INIT;
	uint8_t hash[sizeof(r->directory_hash)], *payload;
	Trib__V1__Envelope e;
	int err = build(h, r, rows, a, &m);

	m.version = UINT64_MAX; /* it needs the most bytes */
	if (err < 0 || (payload = arena_alloc(a, trib__v1__directory__get_packed_size(&m))) == NULL)
		return ERR_FULL;
	crypto_generichash(hash, sizeof(hash), payload, trib__v1__directory__pack(&m, payload),
			   NULL, 0);
	if (memcmp(hash, r->directory_hash, sizeof(hash)) == 0)
		return 0;
	m.version = ++r->directory_version;
	envelope_init(&e);
	e.body_case = TRIB__V1__ENVELOPE__BODY_DIRECTORY;
	err = sign_payload(a, SIGN_DOMAIN_DIRECTORY, payload,
			   trib__v1__directory__pack(&m, payload), h->keys.sign_secret,
			   &e.directory);
	if (err == 0)
		err = relays_send(r, &e);
	if (err == 0)
		memcpy(r->directory_hash, hash, sizeof(hash));
	return err;
}

/* False: one of them must be sent again. A relay that waits for its roster gets its turn after that. */
static bool send_all(struct hqd *h, const PGresult *rows)
{
	void *memory = malloc(ROSTER_ARENA_BYTES);
	bool is_done = memory != NULL;
	struct arena a;

	for (struct hq_region *r = h->relays; r != NULL && memory != NULL; r = r->next) {
		int err;

		if (!r->is_up || !r->takes_directory || r->is_roster_due)
			continue;
		arena_init(&a, memory, ROSTER_ARENA_BYTES);
		err = send_to(h, r, rows, &a);
		if (err == ERR_FULL)
			log_event(LOG_LEVEL_CRITICAL, "directory_too_large", "region=%d",
				  r->region);
		is_done &= err != ERR_AGAIN;
	}
	free(memory);
	return is_done;
}

static void run(void *ctx);
static struct worker worker = { .run = run, .rescheduling = WORKER_NEW_TIME };

static void on_rows(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct hqd *h = ctx;

	(void)message;
	if (h->is_stopping || h->has_failed)
		worker_done(&worker, WORKER_UNTIL_WOKEN);
	else if (err < 0 || !streams_may_decide(h) || !send_all(h, rows))
		worker_fail(&worker, RETRY_S);
	else
		worker_done(&worker, AGAIN_S);
}

static void run(void *ctx)
{
	struct hqd *h = ctx;

	if (!h->is_ready || !streams_may_decide(h)) { /* DR3 */
		worker_fail(&worker, RETRY_S);
		return;
	}
	relays.is_directory_stale = false;
	db_query_prepared(h->db, directory_sql, 0, NULL, on_rows, h);
}

void relays_directory_changed(struct hqd *h)
{
	if (relays.h == NULL || relays.is_directory_stale)
		return; /* nobody can be linked yet, or it will be read */
	relays.is_directory_stale = true;
	worker_wake(&worker, &h->workers, GATHER_S + h->n_streams * GATHER_PER_STREAM_S);
}
