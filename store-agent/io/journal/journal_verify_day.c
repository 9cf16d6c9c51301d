#include "store-agent/io/journal/journal_verify_day.h"

#include <stdlib.h>
#include <string.h>

#include "common/core/ledger/day_sum.h"
#include "common/io/xalloc.h"

#define ARENA_BYTES (1024u * 1024)

const char verify_days_tables_sql[] =
	"CREATE TEMP TABLE IF NOT EXISTS v_seal (day INTEGER, seq INTEGER PRIMARY KEY, "
	"fingerprint BLOB);"
	"CREATE TEMP TABLE IF NOT EXISTS v_day_fault (seq INTEGER PRIMARY KEY);"
	"CREATE TEMP TABLE IF NOT EXISTS v_run (day INTEGER PRIMARY KEY, first_seq INTEGER, "
	"seal BLOB, stored_value INTEGER, orders INTEGER);"
	"DELETE FROM v_seal; DELETE FROM v_day_fault; DELETE FROM v_run;";

const char verify_days_drop_sql[] =
	"DROP TABLE IF EXISTS temp.v_seal; DROP TABLE IF EXISTS temp.v_day_fault;"
	"DROP TABLE IF EXISTS temp.v_run;";

static const char *const statement_sql[] = {
	"INSERT INTO v_seal VALUES (?1, ?2, ?3)",
	"INSERT OR IGNORE INTO v_day_fault VALUES (?1)",
	"INSERT OR REPLACE INTO v_run VALUES (?1, ?2, ?3, ?4, ?5)",
	"SELECT seal, stored_value, orders, first_seq FROM v_run WHERE day = ?1",
	"SELECT min(first_seq) FROM v_run WHERE day > ?1",
	"SELECT 1 FROM v_seal WHERE day = ?1 UNION ALL SELECT 1 FROM history_seal WHERE day = ?1",
	"SELECT seq, bytes FROM entry WHERE seq BETWEEN ?1 AND ?2 ORDER BY seq",
	"SELECT -back & 4294967295, bytes FROM history_entry WHERE back BETWEEN -?2 AND -?1 ORDER BY back DESC",
};
enum statement {
	PUT_SEAL,
	PUT_FAULT,
	PUT_RUN,
	GET_RUN,
	NEXT_RUN,
	GET_SEAL,
	ENTRIES,
	HISTORY_ENTRIES,
	N_STATEMENTS
};

/* The figures that a seal compares with the till's own. */
struct figures {
	int64_t stored_value, orders;
};

struct verify_days {
	struct journal *journal; /* borrowed */
	int32_t node;
	uint32_t incarnation;
	sqlite3_stmt *statements[N_STATEMENTS];
	int32_t day; /* of the entry before; INT32_MIN: there is none */
	bool is_sealed; /* that day */
	uint64_t first_seq; /* of that day */
	uint64_t run_seq; /* first one of its entries that no other day's entry follows */
	bool is_broken; /* an entry of the day could not be summed */
	struct day_sum sum; /* of the day so far */
	struct day_sum joined; /* of a day that earlier incarnations have begun */
	struct arena arena; /* over memory */
	void *memory; /* owned */
	uint8_t want[ENTRY_MAX_BYTES], have[ENTRY_MAX_BYTES];
};

struct verify_days *verify_days_start(struct journal *j, const struct agent_identity *id)
{
	struct verify_days *v = xcalloc(1, sizeof(*v));

	v->memory = xmalloc(ARENA_BYTES);
	v->journal = j;
	v->node = id->node;
	v->incarnation = id->incarnation;
	v->day = INT32_MIN;
	arena_init(&v->arena, v->memory, ARENA_BYTES);
	for (size_t i = 0; i < N_STATEMENTS; i++) {
		if (sqlite3_prepare_v2(j->db, statement_sql[i], -1, &v->statements[i], NULL) !=
		    SQLITE_OK)
			journal_die(j, "verify");
	}
	return v;
}

void verify_days_finish(struct verify_days *v)
{
	if (v == NULL)
		return;
	for (size_t i = 0; i < N_STATEMENTS; i++)
		sqlite3_finalize(v->statements[i]);
	free(v->memory);
	free(v);
}

static void run(struct verify_days *v, enum statement s)
{
	if (sqlite3_step(v->statements[s]) != SQLITE_DONE)
		journal_die(v->journal, "verify");
	journal_reset(v->statements[s]);
}

static void put_fault(struct verify_days *v, uint64_t seq)
{
	journal_bind_int(v->statements[PUT_FAULT], 1, (int64_t)seq);
	run(v, PUT_FAULT);
}

/* Make a seal without totals for a day whose entries are [first_seq, last]. */
static void init_seal(const struct verify_days *v, int32_t day, uint64_t first_seq,
		      struct position *last, Trib__V1__SeqRange *range, Trib__V1__SeqRange **list,
		      Trib__V1__DaySealed *ret)
{
	trib__v1__day_sealed__init(ret);
	trib__v1__seq_range__init(range);
	range->incarnation = v->incarnation;
	range->first_seq = first_seq;
	range->last_seq = last->seq;
	range->head.data = last->head;
	range->head.len = HEAD_BYTES;
	list[0] = range;
	ret->day = day;
	ret->n_ranges = 1;
	ret->ranges = list;
}

/* The next readable entry of the day that the statement finds; NULL: there are no more. */
static Trib__V1__Entry *next_of_day(struct verify_days *v, sqlite3_stmt *st, uint32_t incarnation,
				    int32_t day)
{
	const char *why;
	Trib__V1__Entry *e;

	while (journal_row(v->journal, st)) {
		arena_reset(&v->arena);
		if (entry_unpack(sqlite3_column_blob(st, 1), (size_t)sqlite3_column_bytes(st, 1),
				 v->node, incarnation, (uint64_t)sqlite3_column_int64(st, 0),
				 &v->arena, &e, &why) == 0 &&
		    e->business_day == day)
			return e;
	}
	return NULL;
}

/* Give the seal its totals and pack it into v->want. Returns its length; 0: it does not fit. */
static size_t pack_seal(struct verify_days *v, struct day_sum *sum, Trib__V1__DaySealed *seal)
{
	arena_reset(&v->arena);
	if (day_sum_fill(sum, &v->arena, seal) < 0 ||
	    trib__v1__day_sealed__get_packed_size(seal) > sizeof(v->want))
		return 0;
	return trib__v1__day_sealed__pack(seal, v->want);
}

/* Pack the right seal for the present day into v->want. Returns its length; 0: there is none. */
static size_t pack_run(struct verify_days *v, const struct position *last)
{
	struct position end = *last;
	Trib__V1__SeqRange range, *list[1];
	Trib__V1__DaySealed seal;

	init_seal(v, v->day, v->first_seq, &end, &range, list, &seal);
	return v->is_broken ? 0 : pack_seal(v, &v->sum, &seal);
}

/* The day has no more entries for now: remember it for a later seal. */
static void keep_run(struct verify_days *v, const struct position *last)
{
	sqlite3_stmt *st = v->statements[PUT_RUN];
	size_t len = pack_run(v, last);

	journal_bind_int(st, 1, v->day);
	journal_bind_int(st, 2, (int64_t)v->first_seq);
	journal_bind_blob(st, 3, v->want, len);
	journal_bind_int(st, 4, v->sum.stored_value);
	journal_bind_int(st, 5, v->sum.orders);
	run(v, PUT_RUN);
}

/* Read the right seal for an earlier day into v->want. Returns its length; 0: there is none. */
static size_t find_run(struct verify_days *v, int32_t day, struct figures *ret)
{
	sqlite3_stmt *st = v->statements[GET_RUN];
	size_t len;

	journal_bind_int(st, 1, day);
	if (!journal_row(v->journal, st))
		return 0;
	len = (size_t)sqlite3_column_bytes(st, 0);
	if (len > 0)
		memcpy(v->want, sqlite3_column_blob(st, 0), len);
	ret->stored_value = sqlite3_column_int64(st, 1);
	ret->orders = sqlite3_column_int64(st, 2);
	journal_reset(st);
	return len;
}

/* Pack the right seal for a day without entries, which lies before the next day that has some. */
static size_t pack_empty(struct verify_days *v, int32_t day)
{
	sqlite3_stmt *st = v->statements[NEXT_RUN];
	struct position last = { .seq = v->first_seq - 1 };
	Trib__V1__SeqRange range, *list[1];
	Trib__V1__DaySealed seal;
	uint64_t next;

	journal_bind_int(st, 1, day);
	if (journal_row(v->journal, st)) {
		next = (uint64_t)sqlite3_column_int64(st, 0);
		if (next != 0 && next < v->first_seq)
			last.seq = next - 1;
		journal_reset(st);
	}
	if (!journal_head_at(v->journal, last.seq, last.head))
		return 0;
	init_seal(v, day, last.seq + 1, &last, &range, list, &seal);
	return trib__v1__day_sealed__pack(&seal, v->want);
}

/* Whether seal b agrees with the entries: with v->want[0..len), the right seal without the till's
 * figures, and with f, the journal's figures. */
static bool is_sound(struct verify_days *v, const Trib__V1__DaySealed *b, size_t len,
		     const struct figures *f)
{
	Trib__V1__DaySealed own = *b;
	bool is_mismatch = (b->has_pos_stored_value && b->pos_stored_value != f->stored_value) ||
			   (b->has_pos_count && b->pos_count != f->orders) || b->different > 0;
	size_t have_len;

	own.has_pos_stored_value = 0;
	own.has_pos_count = 0;
	own.has_is_mismatch = 0;
	own.has_listed = own.has_different = 0;
	own.n_differences = own.n_unanswered = 0;
	have_len = trib__v1__day_sealed__get_packed_size(&own);
	if (have_len != len || have_len > sizeof(v->have) || is_mismatch != (b->is_mismatch != 0))
		return false;
	(void)trib__v1__day_sealed__pack(&own, v->have);
	return memcmp(v->have, v->want, len) == 0;
}

/* Add the day's entries in a range to v->joined. False: an earlier incarnation had another head
 * there, or the sum overflows. */
static bool join_range(struct verify_days *v, int32_t day, const Trib__V1__SeqRange *x)
{
	uint32_t incarnation = x->incarnation != v->incarnation ? x->incarnation : 0;
	sqlite3_stmt *st = v->statements[incarnation != 0 ? HISTORY_ENTRIES : ENTRIES];
	bool holds = incarnation == 0 ||
		     journal_history_has_head(v->journal, history_ref(incarnation, x->last_seq),
					      x->head.data);
	int64_t stored_value;
	Trib__V1__Entry *e;

	journal_bind_int(st, 1, (int64_t)history_ref(incarnation, x->first_seq));
	journal_bind_int(st, 2, (int64_t)history_ref(incarnation, x->last_seq));
	while (holds && (e = next_of_day(v, st, x->incarnation, day)) != NULL)
		holds = day_sum_add(&v->joined, e, &stored_value) != ERR_OVERFLOW;
	journal_reset(st);
	return holds;
}

/* v->want has the right seal for this incarnation alone. Add the ranges of earlier incarnations
 * that b names: only the seal knows which late entries had come by then. Returns the new length; 0:
 * there is no seal. */
static size_t join_incarnations(struct verify_days *v, const Trib__V1__DaySealed *b, size_t len,
				struct figures *ret)
{
	Trib__V1__DaySealed *own = trib__v1__day_sealed__unpack(NULL, len, v->want), all;
	Trib__V1__SeqRange *ranges[SEAL_MAX_RANGES];
	bool holds = true;

	if (own == NULL)
		return 0;
	all = *own;
	all.ranges = ranges;
	all.n_ranges = b->n_ranges;
	day_sum_init(&v->joined);
	for (size_t i = 0; i < b->n_ranges && holds; i++) {
		ranges[i] = i + 1 < b->n_ranges ? b->ranges[i] : own->ranges[0];
		holds = (i == 0 || ranges[i - 1]->incarnation < ranges[i]->incarnation) &&
			join_range(v, b->day, ranges[i]);
	}
	*ret = (struct figures){ v->joined.stored_value, v->joined.orders };
	len = holds ? pack_seal(v, &v->joined, &all) : 0;
	trib__v1__day_sealed__free_unpacked(own, NULL);
	return len;
}

static void take_seal(struct verify_days *v, const struct position *before,
		      const Trib__V1__Entry *e)
{
	const Trib__V1__DaySealed *b = e->day_sealed;
	struct figures f = { v->sum.stored_value, v->sum.orders };
	sqlite3_stmt *st = v->statements[PUT_SEAL];
	size_t len;

	journal_bind_int(st, 1, b->day);
	journal_bind_int(st, 2, (int64_t)e->seq);
	journal_bind_blob(st, 3, e->fingerprint.data, e->fingerprint.len);
	run(v, PUT_SEAL);
	if (b->day == v->day && e->seq != v->run_seq) {
		len = pack_run(v, before);
	} else if ((len = find_run(v, b->day, &f)) == 0) {
		f = (struct figures){ 0 };
		len = pack_empty(v, b->day);
	}
	if (b->n_ranges > 1)
		len = join_incarnations(v, b, len, &f);
	if (b->day > e->business_day || !is_sound(v, b, len, &f))
		put_fault(v, e->seq);
	v->is_sealed |= b->day == v->day;
}

static void add_to_sum(struct verify_days *v, const Trib__V1__Entry *e)
{
	int64_t stored_value;

	if (v->is_broken || day_sum_add(&v->sum, e, &stored_value) == 0)
		return;
	v->is_broken = true;
	put_fault(v, e->seq);
}

/* The day got entries before, while the clock was ahead: sum those that it has up to last_seq. */
static void resume_day(struct verify_days *v, uint64_t first_seq, uint64_t last_seq)
{
	sqlite3_stmt *st = v->statements[ENTRIES];
	Trib__V1__Entry *e;

	v->first_seq = first_seq;
	journal_bind_int(st, 1, (int64_t)first_seq);
	journal_bind_int(st, 2, (int64_t)last_seq);
	while ((e = next_of_day(v, st, v->incarnation, v->day)) != NULL)
		add_to_sum(v, e);
}

static bool has_row(struct verify_days *v, enum statement s, int32_t day)
{
	journal_bind_int(v->statements[s], 1, day);
	return journal_row(v->journal, v->statements[s]);
}

static void begin_day(struct verify_days *v, const struct position *before,
		      const Trib__V1__Entry *e)
{
	uint64_t first_seq = 0;

	if (v->first_seq != 0)
		keep_run(v, before);
	v->day = e->business_day;
	v->first_seq = v->run_seq = e->seq;
	v->is_broken = false;
	day_sum_init(&v->sum);
	v->is_sealed = has_row(v, GET_SEAL, v->day);
	journal_reset(v->statements[GET_SEAL]);
	if (has_row(v, GET_RUN, v->day))
		first_seq = (uint64_t)sqlite3_column_int64(v->statements[GET_RUN], 3);
	journal_reset(v->statements[GET_RUN]);
	if (first_seq != 0)
		resume_day(v, first_seq, before->seq);
}

void verify_days_take(struct verify_days *v, const struct position *before,
		      const Trib__V1__Entry *e)
{
	if (e->business_day != v->day)
		begin_day(v, before, e);
	if (v->is_sealed)
		put_fault(v, e->seq);
	if (e->body_case == TRIB__V1__ENTRY__BODY_DAY_SEALED)
		take_seal(v, before, e);
	add_to_sum(v, e);
}
