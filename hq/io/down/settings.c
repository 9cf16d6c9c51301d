#include "hq/io/down/settings.h"

#include <assert.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/json_text.h"
#include "common/io/log.h"
#include "common/io/staff.h"
#include "common/io/fleet/version.h"
#include "common/io/xalloc.h"
#include "hq/io/down/endpoints.h"
#include "hq/io/down/down.h"
#include "hq/io/streams.h"
#include "hq/io/down/settings.sql.h"

#define RETRY_S 5.0
/* A run looks at every stream. With more streams than this, it gathers the changes of some time. */
#define AT_ONCE_MAX 1024u
#define GATHER_S 0.1
#define N_HOURS (2 * 7) /* an opening and a closing for each day of the week */
#define EMPLOYEES_MAX 200 /* as in trib.staff_of_host() */
#define AMBIGUOUS_MAX 200 /* as in the statement `due` */

struct announcement {
	struct hqd *h;
	PGresult *rows; /* a copy; owned while the op is out */
	struct hq_stream **reported; /* owned, like rows */
	size_t n_reported;
};

static struct announcement announcement; /* a process has one HQ */

static void run(void *ctx);
static struct worker worker = { .run = run };

void settings_init(Trib__V1__StoreSettings *m, const char *code, const char *entity,
		   const char *time_zone, int32_t cutoff_min, int64_t misses_limit,
		   bool allows_top_ups)
{
	static uint32_t kinds[ENTRY_KINDS_MAX];

	trib__v1__store_settings__init(m);
	m->code = (char *)(uintptr_t)code;
	m->entity = (char *)(uintptr_t)entity;
	m->time_zone = (char *)(uintptr_t)time_zone;
	m->cutoff_min = cutoff_min;
	m->currency = (char *)(uintptr_t)"CNY";
	m->exponent = 2;
	m->has_misses_limit = 1;
	m->misses_limit = misses_limit;
	m->has_forbids_top_ups = m->forbids_top_ups = !allows_top_ups;
	m->kinds = kinds;
	m->n_kinds = kinds_from_stores(kinds);
	m->has_entry_format = 1;
	m->entry_format = ENTRY_FORMAT;
}

void settings_set_region(struct hqd *h, Trib__V1__StoreSettings *m, int32_t region)
{
	static struct endpoints endpoints;

	endpoints_choose(h, region, &endpoints);
	m->has_region = 1;
	m->region = region;
	m->n_endpoints = endpoints.n;
	m->endpoints = endpoints.list;
}

Trib__V1__UpgradeTarget *settings_upgrade_target(int64_t id, const char *version)
{
	static Trib__V1__UpgradeTarget m;

	if (id <= 0 || !version_is_valid(version) || version_is_above(version, TRIB_VERSION))
		return NULL;
	trib__v1__upgrade_target__init(&m);
	m.id = (uint64_t)id;
	m.version = (char *)(uintptr_t)version;
	return &m;
}

const char *settings_kinds(void)
{
	static char text[256];
	uint32_t kinds[ENTRY_KINDS_MAX];
	size_t n = 0, n_kinds = kinds_from_stores(kinds);

	for (size_t i = 0; i < n_kinds; i++) {
		n += (size_t)snprintf(text + n, sizeof(text) - n, "%c%u", i == 0 ? '{' : ',',
				      kinds[i]);
		assert(n < sizeof(text) - 2);
	}
	memcpy(text + n, "}", 2);
	return text;
}

static bool is_any_due(const struct hqd *h)
{
	for (uint32_t i = 0; i < h->n_streams; i++) {
		if (h->streams[i]->is_active && !h->streams[i]->has_kinds &&
		    streams_is_log_open(h, h->streams[i]))
			return true;
	}
	return false;
}

static void end_run(struct announcement *a, bool is_failed)
{
	PQclear(a->rows);
	free(a->reported);
	a->rows = NULL;
	a->reported = NULL;
	a->n_reported = 0;
	if (is_failed)
		worker_fail(&worker, RETRY_S);
	else /* settings may have changed during the run */
		worker_done(&worker, is_any_due(a->h) ? RETRY_S : WORKER_UNTIL_WOKEN);
}

/* A StoreStaff with the memory that it points to. Its texts belong to the JSON that it was read from. */
struct staff_message {
	Trib__V1__StoreStaff list;
	Trib__V1__Employee *pointers[EMPLOYEES_MAX], employees[EMPLOYEES_MAX];
	uint8_t code_hashes[EMPLOYEES_MAX][STAFF_CODE_HASH_BYTES];
	Trib__V1__TillCode till;
	uint8_t till_hash[STAFF_CODE_HASH_BYTES];
	uint32_t hours[N_HOURS];
};

static char *text_or_null(const json_t *object, const char *name)
{
	return (char *)(uintptr_t)json_text_or_null(object, name);
}

static void read_employee(const json_t *row, Trib__V1__Employee *ret, uint8_t *ret_code_hash)
{
	const char *hex = text_or_null(row, "code_hash");

	trib__v1__employee__init(ret);
	ret->staff = text_or_null(row, "staff");
	ret->name = text_or_null(row, "name");
	ret->rights = staff_rights_of_json(json_object_get(row, "rights"));
	ret->is_disabled = json_is_true(json_object_get(row, "is_disabled"));
	ret->pin_no = json_integer_value(json_object_get(row, "pin_no"));
	ret->changed_ms = json_integer_value(json_object_get(row, "changed_ms"));
	if (hex == NULL || sodium_hex2bin(ret_code_hash, STAFF_CODE_HASH_BYTES, hex, strlen(hex),
					  NULL, &ret->code_hash.len, NULL) != 0)
		return;
	ret->has_code_hash = ret->has_code_expires_ms = 1;
	ret->code_hash.data = ret_code_hash;
	ret->code_expires_ms = json_integer_value(json_object_get(row, "code_expires_ms"));
}

/* False: there is none. */
static bool read_till_code(const json_t *row, Trib__V1__TillCode *ret, uint8_t *ret_code_hash)
{
	const char *hex = json_text(row, "code_hash");

	trib__v1__till_code__init(ret);
	ret->code_hash = (ProtobufCBinaryData){ STAFF_CODE_HASH_BYTES, ret_code_hash };
	ret->expires_ms = json_integer_value(json_object_get(row, "expires_ms"));
	ret->lane = (uint32_t)json_integer_value(json_object_get(row, "lane"));
	ret->label = (char *)(uintptr_t)json_text(row, "label");
	ret->is_manager = json_is_true(json_object_get(row, "manager"));
	ret->has_daily_numbers = strcmp(json_text(row, "numbers"), "daily") == 0;
	ret->has_chain_prices = strcmp(json_text(row, "prices"), "chain") == 0;
	return hex[0] != '\0' && sodium_hex2bin(ret_code_hash, STAFF_CODE_HASH_BYTES, hex,
						strlen(hex), NULL, NULL, NULL) == 0;
}

/* Read the object's `hours`, and return how many numbers they have. */
static size_t read_hours(const json_t *object, uint32_t ret[N_HOURS])
{
	const json_t *hours = json_object_get(object, "hours");
	size_t n = 0;

	for (; n < N_HOURS && n < json_array_size(hours); n++)
		ret[n] = (uint32_t)json_integer_value(json_array_get(hours, n));
	return n;
}

/* Read what trib.staff_of_host() has returned. The result is valid until the next call. */
static Trib__V1__StoreStaff *read_staff(const json_t *staff)
{
	static struct staff_message m;
	const json_t *rows = json_object_get(staff, "employees");

	trib__v1__store_staff__init(&m.list);
	m.list.name = text_or_null(staff, "name");
	m.list.name_en = text_or_null(staff, "name_en");
	m.list.phone = text_or_null(staff, "phone");
	m.list.address = text_or_null(staff, "address");
	m.list.city = text_or_null(staff, "city");
	m.list.hours = m.hours;
	m.list.n_hours = read_hours(staff, m.hours);
	m.list.employees = m.pointers;
	if (read_till_code(json_object_get(staff, "till_code"), &m.till, m.till_hash))
		m.list.till_code = &m.till;
	for (size_t i = 0; i < json_array_size(rows) && i < EMPLOYEES_MAX; i++) {
		read_employee(json_array_get(rows, i), &m.employees[i], m.code_hashes[i]);
		m.pointers[m.list.n_employees++] = &m.employees[i];
	}
	return &m.list;
}

/* Add rows of trib.ambiguous_txn to the message. They borrow from `rows`, and are valid until the next call. */
static void set_ambiguous(Trib__V1__DownMessage *m, const json_t *rows)
{
	static Trib__V1__AmbiguousTxns *pointers[AMBIGUOUS_MAX], ranges[AMBIGUOUS_MAX];

	m->ambiguous = pointers;
	for (size_t i = 0; i < json_array_size(rows) && i < AMBIGUOUS_MAX; i++) {
		const json_t *row = json_array_get(rows, i);
		Trib__V1__AmbiguousTxns *x = &ranges[i];

		trib__v1__ambiguous_txns__init(x);
		x->holder = (int32_t)json_integer_value(json_object_get(row, "holder"));
		x->store = text_or_null(row, "code");
		x->incarnation = (uint32_t)json_integer_value(json_object_get(row, "incarnation"));
		x->first_seq = (uint64_t)json_integer_value(json_object_get(row, "first_seq"));
		x->last_seq = (uint64_t)json_integer_value(json_object_get(row, "sent_seq"));
		x->booked_store = text_or_null(row, "booked_code");
		pointers[m->n_ambiguous++] = x;
	}
}

/* Read what trib.ordering_settings() has returned. The result is valid until the next call. */
static Trib__V1__OrderingSettings *read_ordering(const char *text)
{
	static Trib__V1__OrderingSettings m;
	static uint32_t hours[N_HOURS];
	json_t *o = xcheck(json_loads(text, 0, NULL));

	trib__v1__ordering_settings__init(&m);
	m.hours = hours;
	m.n_hours = read_hours(o, hours);
	m.prepare_min = (uint32_t)json_integer_value(json_object_get(o, "prepare_min"));
	m.orders_per_quarter =
		(uint32_t)json_integer_value(json_object_get(o, "orders_per_quarter"));
	m.daily_limit = json_integer_value(json_object_get(o, "daily_limit"));
	json_decref(o);
	return &m;
}

static int add_message(struct down_op *op, struct hq_stream *s, const PGresult *r, int row)
{
	Trib__V1__DownMessage m = TRIB__V1__DOWN_MESSAGE__INIT;
	Trib__V1__StoreSettings body;
	json_t *staff = NULL, *ambiguous = NULL;
	int ret;

	settings_init(&body, s->code, pg_text(r, row, DUE_ENTITY), pg_text(r, row, DUE_TIME_ZONE),
		      (int32_t)pg_int(r, row, DUE_CUTOFF_MIN), pg_int(r, row, DUE_MISSES_LIMIT),
		      pg_bool(r, row, DUE_ALLOWS_TOP_UPS));
	body.queued_limit = pg_int(r, row, DUE_QUEUED_LIMIT);
	body.queued_per_card_limit = pg_int(r, row, DUE_QUEUED_PER_CARD_LIMIT);
	body.has_queued_limit = body.has_queued_per_card_limit = 1;
	body.wallets = (uint32_t)pg_int(r, row, DUE_WALLETS);
	body.has_wallets = body.wallets != 0;
	if (!pg_null(r, row, DUE_ORDERING))
		body.ordering = read_ordering(pg_text(r, row, DUE_ORDERING));
	settings_set_region(announcement.h, &body, s->region);
	body.upgrade =
		settings_upgrade_target(pg_int(r, row, DUE_UPGRADE), pg_text(r, row, DUE_TARGET));
	m.body_case = TRIB__V1__DOWN_MESSAGE__BODY_STORE_SETTINGS;
	m.store_settings = &body;
	if (!pg_null(r, row, DUE_STAFF)) {
		staff = xcheck(json_loads(pg_text(r, row, DUE_STAFF), 0, NULL));
		m.staff = read_staff(staff);
	}
	if (!pg_null(r, row, DUE_AMBIGUOUS)) {
		ambiguous = xcheck(json_loads(pg_text(r, row, DUE_AMBIGUOUS), 0, NULL));
		set_ambiguous(&m, ambiguous);
	}
	ret = down_op_add(op, s, &m);
	json_decref(staff);
	json_decref(ambiguous);
	return ret;
}

/* Also record what the stores are sent. If a record already has our kinds, somebody else has sent
 * them meanwhile, and the op fails. It also fails if a store's settings have changed since they
 * were read. */
static int fill(void *ctx, struct down_op *op)
{
	struct announcement *a = ctx;
	struct sqltext stores = { 0 }, incarnations = { 0 }, zones = { 0 }, cutoffs = { 0 };
	struct sqltext misses = { 0 }, staff = { 0 }, top_ups = { 0 }, upgrades = { 0 };
	struct sqltext queued = { 0 }, per_card = { 0 }, wallets = { 0 }, ambiguous = { 0 };
	struct sqltext orderings = { 0 };
	struct book_statement record = {
		.sql = record_sql,
		.n_params = 14,
	};
	int ret = 0;

	a->n_reported = 0;
	for (int i = 0; i < PQntuples(a->rows) && ret == 0; i++) {
		struct hq_stream *s = streams_find(a->h, (int32_t)pg_int(a->rows, i, DUE_STORE),
						   (uint32_t)pg_int(a->rows, i, DUE_INCARNATION));

		if (s == NULL || !s->is_active || s->has_kinds || !streams_is_log_open(a->h, s))
			continue;
		ret = add_message(op, s, a->rows, i);
		sqltext_item_int(&stores, s->node);
		sqltext_item_int(&incarnations, s->incarnation);
		sqltext_item_bytes(&zones, pg_text(a->rows, i, DUE_TIME_ZONE),
				   strlen(pg_text(a->rows, i, DUE_TIME_ZONE)));
		sqltext_item_int(&cutoffs, pg_int(a->rows, i, DUE_CUTOFF_MIN));
		sqltext_item_int(&misses, pg_int(a->rows, i, DUE_MISSES_LIMIT));
		sqltext_item_int(&staff, pg_int(a->rows, i, DUE_STAFF_HASH));
		sqltext_item_int(&top_ups, pg_bool(a->rows, i, DUE_ALLOWS_TOP_UPS));
		sqltext_item_int(&upgrades, pg_int(a->rows, i, DUE_UPGRADE));
		sqltext_item_int(&queued, pg_int(a->rows, i, DUE_QUEUED_LIMIT));
		sqltext_item_int(&per_card, pg_int(a->rows, i, DUE_QUEUED_PER_CARD_LIMIT));
		sqltext_item_int(&wallets, pg_int(a->rows, i, DUE_WALLETS));
		sqltext_item_int(&ambiguous, pg_int(a->rows, i, DUE_AMBIGUOUS_NO));
		sqltext_item_bytes(&orderings, pg_text(a->rows, i, DUE_ORDERING),
				   strlen(pg_text(a->rows, i, DUE_ORDERING)));
		a->reported[a->n_reported++] = s;
	}
	sqltext_array_end(&stores);
	sqltext_array_end(&incarnations);
	sqltext_array_end(&zones);
	sqltext_array_end(&cutoffs);
	sqltext_array_end(&misses);
	sqltext_array_end(&staff);
	sqltext_array_end(&top_ups);
	sqltext_array_end(&upgrades);
	sqltext_array_end(&queued);
	sqltext_array_end(&per_card);
	sqltext_array_end(&wallets);
	sqltext_array_end(&ambiguous);
	sqltext_array_end(&orderings);
	record.values[0] = stores.data;
	record.values[1] = incarnations.data;
	record.values[2] = settings_kinds();
	record.values[3] = zones.data;
	record.values[4] = cutoffs.data;
	record.values[5] = misses.data;
	record.values[6] = staff.data;
	record.values[7] = top_ups.data;
	record.values[8] = upgrades.data;
	record.values[9] = queued.data;
	record.values[10] = per_card.data;
	record.values[11] = wallets.data;
	record.values[12] = ambiguous.data;
	record.values[13] = orderings.data;
	record.want_rows = (int)a->n_reported;
	down_op_statement(op, &record);
	sqltext_finish(&stores);
	sqltext_finish(&incarnations);
	sqltext_finish(&zones);
	sqltext_finish(&cutoffs);
	sqltext_finish(&misses);
	sqltext_finish(&staff);
	sqltext_finish(&top_ups);
	sqltext_finish(&upgrades);
	sqltext_finish(&queued);
	sqltext_finish(&per_card);
	sqltext_finish(&wallets);
	sqltext_finish(&ambiguous);
	sqltext_finish(&orderings);
	return ret;
}

static void on_appended(void *ctx, int err, const char *message)
{
	struct announcement *a = ctx;

	(void)message; /* logged by the op */
	for (size_t i = 0; err == 0 && i < a->n_reported; i++)
		a->reported[i]->has_kinds = true;
	if (err == 0)
		log_event(LOG_LEVEL_NOTICE, "kinds_announced", "stores=%zu", a->n_reported);
	end_run(a, err != 0);
}

static void on_rows(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct announcement *a = ctx;
	struct log_value v;

	if (err != 0)
		log_event(LOG_LEVEL_WARNING, "settings_unread", "why=%s", log_quote(&v, message));
	if (err != 0 || PQntuples(rows) == 0) {
		end_run(a, err != 0);
		return;
	}
	a->rows = xcheck(PQcopyResult(rows, PG_COPYRES_ATTRS | PG_COPYRES_TUPLES));
	a->reported = xcalloc((size_t)PQntuples(rows), sizeof(struct hq_stream *));
	down_append(a->h, fill, on_appended, a);
}

static void run(void *ctx)
{
	struct announcement *a = &announcement;
	const char *kinds = settings_kinds();

	a->h = ctx;
	if (is_any_due(a->h))
		db_query(a->h->db, due_sql, 1, &kinds, on_rows, a);
	else
		worker_done(&worker, WORKER_UNTIL_WOKEN);
}

void settings_announce_due(struct hqd *h)
{
	if (worker_is_running(&worker))
		return; /* end_run() checks again */
	if (h->n_streams > AT_ONCE_MAX)
		worker_wake(&worker, &h->workers, streams_scale_delay(h, GATHER_S));
	else if (is_any_due(h))
		worker_run_now(&worker, &h->workers);
}

void settings_changed(struct hqd *h, const char *code)
{
	struct hq_stream *s = streams_find_active(h, code);

	if (s != NULL)
		s->has_kinds = false;
	settings_announce_due(h);
}
