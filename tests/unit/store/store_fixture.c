#include "tests/unit/store/store_fixture.h"

#include <dirent.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "common/core/money.h"

static const char certificate[] = "a certificate's payload";
static const Trib__V1__RuleSet *rules(void)
{
	static Trib__V1__PointsRule points = TRIB__V1__POINTS_RULE__INIT;
	static Trib__V1__PointsRule *list[] = { &points };
	static Trib__V1__RuleSet set = TRIB__V1__RULE_SET__INIT;
	static Trib__V1__AccountType type = TRIB__V1__ACCOUNT_TYPE__INIT;
	static Trib__V1__AccountType *types[] = { &type };
	static char id[] = "points", name[] = "default";

	points.id = id;
	points.points = 1;
	points.per = 100;
	type.name = name;
	type.consumption = TRIB__V1__CONSUMPTION__CONSUME_PRO_RATA;
	type.clawback = TRIB__V1__CLAWBACK__CLAWBACK_DEBT;
	type.has_anonymous_max = type.has_top_up_max = type.has_balance_max = 1;
	type.anonymous_max = type.top_up_max = type.balance_max = AMOUNT_MAX;
	set.n_account_types = 1;
	set.account_types = types;
	set.version = 3;
	set.n_points = 1;
	set.points = list;
	return &set;
}

static void create_journal(struct store_fixture *s)
{
	char err[JOURNAL_ERROR_BYTES] = "";

	if (journal_create(s->dir, certificate, sizeof(certificate), err) < 0)
		fail_msg("journal_create: %s", err);
}

/* Read from the last entry what the daemon reads from it at its start. */
static bool read_last(void *ctx, const struct position *at, const uint8_t *bytes, size_t len)
{
	struct agent_resume *resume = ctx;
	Trib__V1__Entry *e = trib__v1__entry__unpack(NULL, len, bytes);
	(void)at;

	assert_non_null(e);
	resume->business_day = e->business_day;
	resume->entry_wall_ms = e->wall_ms;
	trib__v1__entry__free_unpacked(e, NULL);
	return false;
}

static void open_fixture(struct store_fixture *s)
{
	const struct agent_identity id = s->id;
	struct agent_resume resume = { .business_day = INT32_MIN,
				       .disk_reserve_bytes = s->disk_reserve_bytes,
				       .now_ms = s->now_ms,
				       .wall_ms = s->wall_ms,
				       .online_wait_ms = 1500 };
	struct agent_event ev = { .kind = AGENT_EV_RULES };
	const Trib__V1__RuleSet *sets[] = { rules() };
	char err[JOURNAL_ERROR_BYTES] = "";
	int r = journal_open(s->dir, certificate, sizeof(certificate), &s->journal, err);

	if (r < 0)
		fail_msg("journal_open: %d %s", r, err);
	journal_know(s->journal, &id);
	journal_end(s->journal, &resume.journal);
	journal_down_end(s->journal, &resume.down);
	journal_each_entry(s->journal, resume.journal.seq, resume.journal.seq, read_last, &resume);
	journal_sealed_days(s->journal, &resume.sealed);
	resume.booked = s->kept_booked;
	resume.proof = s->kept_proof;
	agent_init(s->agent, &id, &resume);
	ev.rules.n = 1;
	ev.rules.sets = sets;
	assert_int_equal(fixture_step(s, &ev), 0);
}

int fixture_setup(void **state)
{
	struct store_fixture *s = calloc(1, sizeof(*s));

	assert_true(sodium_init() >= 0);
	s->agent = calloc(1, sizeof(*s->agent));
	s->id = (struct agent_identity){ .node = 107, .incarnation = 1, .store = "0107" };
	s->now_ms = 1000;
	s->wall_ms = INT64_C(1800000000000);
	s->utc_offset_min = 480;
	snprintf(s->dir, sizeof(s->dir), "/tmp/trib-store.XXXXXX");
	assert_non_null(mkdtemp(s->dir));
	create_journal(s);
	open_fixture(s);
	*state = s;
	return 0;
}

static void remove_dir(const char *dir)
{
	DIR *d = opendir(dir);
	struct dirent *e;
	char path[512];

	while (d != NULL && (e = readdir(d)) != NULL) {
		snprintf(path, sizeof(path), "%s/%s", dir, e->d_name);
		(void)unlink(path);
	}
	if (d != NULL)
		closedir(d);
	(void)rmdir(dir);
}

int fixture_teardown(void **state)
{
	struct store_fixture *s = *state;

	day_run_finish(s->run);
	journal_close(s->journal);
	remove_dir(s->dir);
	free(s->agent);
	free(s);
	return 0;
}

void fixture_restart(struct store_fixture *s)
{
	day_run_finish(s->run);
	s->run = NULL;
	journal_close(s->journal);
	s->journal = NULL;
	open_fixture(s);
}

static void keep_seal(struct store_fixture *s, const Trib__V1__DaySealed *b)
{
	size_t len = trib__v1__day_sealed__get_packed_size(b);

	assert_true(len <= sizeof(s->seal_bytes));
	s->seal_len = trib__v1__day_sealed__pack(b, s->seal_bytes);
}

static void run_append(struct store_fixture *s, const struct agent_append *x)
{
	struct fixture_answer *a;

	assert_int_equal(journal_append(s->journal, x, "{}", 2), 0);
	s->entry_kind = entry_kind(x->entry);
	if (agent_verb_is_own(x->command->verb))
		return;
	a = &s->answers[x->command->request];
	if (x->is_new_account && x->command->open.has_pin)
		assert_int_equal(journal_set_pin(s->journal, x->account->id, "verifier"), 0);
	a->is_decided = true;
	a->is_append = true;
	a->code = CODE_OK;
	a->seq = x->at.seq;
	s->entry_down_seq = x->entry->down_seq;
	memcpy(s->entry_down_head, x->entry->down_head.data, HEAD_BYTES);
	s->entry_business_day = x->entry->business_day;
	s->entry_wall_ms = x->entry->wall_ms;
	if (x->keeps == AGENT_KEEPS_SEAL)
		keep_seal(s, x->entry->day_sealed);
}

static void run_answer(struct store_fixture *s, const struct agent_answer *x)
{
	struct fixture_answer *a = &s->answers[x->command->request];
	const struct agent_record *r = x->outcome == AGENT_OUTCOME_REPLAY_KEY ?
					       &s->loaded->core.by_key :
					       &s->loaded->core.by_order;
	bool is_refused = x->outcome == AGENT_OUTCOME_REFUSED;

	a->is_decided = true;
	a->outcome = x->outcome;
	a->code = x->code;
	a->facts = x->facts;
	a->param = x->param;
	a->held_store = x->held_store;
	a->seal_seq = x->seal_seq;
	a->seq = is_refused ? 0 : r->seq;
	if (x->keep_key)
		assert_int_equal(journal_keep_key(s->journal, x->command,
						  is_refused ? code_status(x->code) : r->status,
						  a->seq, "{}", 2),
				 0);
}

static void run_load(struct store_fixture *s, const struct agent_command *c)
{
	struct journal_loaded *l = journal_load(s->journal, c);
	struct agent_event ev = { .kind = AGENT_EV_LOADED,
				  .loaded = { .command = c, .with = &l->core } };

	if (c->code.has_tags && l->core.has_account)
		journal_load_code_use(s->journal, c->code.time,
				      agent_calendar_day(c->wall_ms, c->utc_offset_min));
	s->loaded = l;
	assert_int_equal(fixture_step(s, &ev), 0);
}

/* Judge each command again, like requests_judge_held(). */
static void run_judge(struct store_fixture *s, const struct agent_effect *e)
{
	const struct agent_command *commands[AGENT_MAX_WANTS];
	size_t n = e->judge.n;

	memcpy(commands, e->judge.commands, n * sizeof(commands[0]));
	for (size_t i = 0; i < n; i++) {
		struct agent_event ev = { .kind = AGENT_EV_COMMAND, .command = commands[i] };

		assert_int_equal(fixture_step(s, &ev), 0);
	}
}

static void run(struct store_fixture *s, const struct agent_effect *e)
{
	switch ((int)e->kind) {
	case AGENT_DO_LOAD:
		run_load(s, e->load);
		break;
	case AGENT_DO_SUM_DAY:
		s->summed = e->load;
		break;
	case AGENT_DO_ASK:
		s->want = *e->want;
		s->n_wants++;
		break;
	case AGENT_DO_JUDGE:
		run_judge(s, e);
		break;
	case AGENT_DO_SETTLE:
		assert_int_equal(journal_drop_own(s->journal, e->load), 0);
		break;
	case AGENT_DO_APPEND:
		run_append(s, &e->append);
		break;
	case AGENT_DO_ANSWER:
		run_answer(s, &e->answer);
		break;
	case AGENT_DO_RELEASE:
	case AGENT_DO_REFUSE:
		for (size_t i = 0; i < e->finish.n; i++) {
			struct fixture_answer *a = &s->answers[e->finish.requests[i]];

			assert_true(a->is_decided);
			assert_false(a->is_out);
			a->is_out = true;
			if (e->kind == AGENT_DO_REFUSE)
				a->code = e->finish.code;
		}
		break;
	}
}

int fixture_step(struct store_fixture *s, struct agent_event *ev)
{
	struct agent_effects effects;
	int r;

	ev->now_ms = s->now_ms;
	ev->wall_ms = s->wall_ms;
	r = agent_step(s->agent, ev, &effects);
	s->effects = effects;
	for (size_t i = 0; i < effects.n; i++)
		run(s, &effects.list[i]);
	return r;
}

struct fixture_answer *fixture_take(struct store_fixture *s, struct agent_command *c)
{
	struct agent_event ev = { .kind = AGENT_EV_COMMAND, .command = c };
	size_t n_wants = s->n_wants;

	c->request = s->next_request;
	s->next_request = (s->next_request + 1) % FIXTURE_MAX_ANSWERS;
	memset(&s->answers[c->request], 0, sizeof(s->answers[0]));
	assert_int_equal(fixture_step(s, &ev), 0);
	if (s->n_wants > n_wants && s->want.is_opening && !s->are_openings_held) {
		s->n_wants--;
		ev = (struct agent_event){ .kind = AGENT_EV_WANT_ENDED,
					   .ended = { .id = s->want.id,
						      .verdict = AGENT_VERDICT_UNKNOWN } };
		assert_int_equal(fixture_step(s, &ev), 0);
	}
	return &s->answers[c->request];
}

void fixture_commit(struct store_fixture *s)
{
	struct agent_event ev = { .kind = AGENT_EV_COMMITTED };

	assert_int_equal(journal_commit(s->journal), 0);
	assert_int_equal(fixture_step(s, &ev), 0);
}

void fixture_roll_back(struct store_fixture *s)
{
	struct agent_event ev = { .kind = AGENT_EV_ROLLED_BACK };

	journal_rollback(s->journal);
	assert_int_equal(fixture_step(s, &ev), 0);
}

struct fixture_answer *fixture_do(struct store_fixture *s, struct agent_command *c)
{
	struct fixture_answer *a = fixture_take(s, c);

	fixture_commit(s);
	assert_true(a->is_out);
	return a;
}

static void print_text(struct agent_command *c, const char *text)
{
	crypto_generichash_state st;

	if (text == NULL)
		text = "-";
	crypto_generichash_init(&st, NULL, 0, sizeof(c->fingerprint));
	crypto_generichash_update(&st, c->fingerprint, sizeof(c->fingerprint));
	crypto_generichash_update(&st, (const uint8_t *)text, strlen(text) + 1);
	crypto_generichash_final(&st, c->fingerprint, sizeof(c->fingerprint));
}

static struct agent_command command(struct store_fixture *s, enum agent_verb verb,
				    const char *order_no, const char *card_no, int64_t amount)
{
	struct agent_command c = { .verb = verb,
				   .wall_ms = s->wall_ms,
				   .utc_offset_min = s->utc_offset_min,
				   .lane = 1,
				   .order_no = order_no,
				   .card_no = card_no };
	char text[32];

	snprintf(text, sizeof(text), "%lld", (long long)amount);
	print_text(&c, agent_verb_name(verb));
	print_text(&c, order_no);
	print_text(&c, card_no);
	print_text(&c, text);
	return c;
}

struct agent_command fixture_open(struct store_fixture *s, const char *card_no)
{
	return command(s, AGENT_VERB_OPEN_CARD, NULL, card_no, 0);
}

struct agent_command fixture_top_up(struct store_fixture *s, const char *order_no,
				    const char *card_no, int64_t paid)
{
	struct agent_command c = command(s, AGENT_VERB_TOP_UP, order_no, card_no, paid);

	c.top_up.paid = paid;
	c.top_up.tender = "cash";
	return c;
}

struct agent_command fixture_sale(struct store_fixture *s, const char *order_no,
				  const char *card_no, int64_t amount)
{
	struct agent_command c = command(s, AGENT_VERB_SALE, order_no, card_no, amount);

	c.sale.amount = amount;
	return c;
}

struct agent_command fixture_refund(struct store_fixture *s, const char *order_no,
				    const char *store, const char *of_order_no, int64_t amount)
{
	struct agent_command c = command(s, AGENT_VERB_REFUND, order_no, NULL, amount);

	c.refund.store = store;
	c.refund.order_no = of_order_no;
	c.refund.how.has_amount = amount > 0;
	c.refund.how.amount = amount;
	print_text(&c, of_order_no);
	return c;
}

struct agent_command fixture_close(struct store_fixture *s, int32_t day)
{
	struct agent_command c = command(s, AGENT_VERB_CLOSE_DAY, NULL, NULL, day);

	c.close.day = day;
	c.close.is_early = c.is_manager = true;
	return c;
}

void fixture_sum(struct store_fixture *s, struct agent_command *c, size_t n)
{
	struct agent_event ev = { .kind = AGENT_EV_COMMAND, .command = c };
	bool is_done;

	assert_false(journal_has_writes(s->journal));
	if (s->run == NULL)
		s->run = day_run_start(s->journal, &s->id, c->close.day);
	is_done = day_run_step(s->run, n);
	if (!is_done && n > 0)
		return;
	c->close.sum = day_run_sum(s->run);
	s->summed = NULL;
	assert_int_equal(fixture_step(s, &ev), 0);
	if (s->summed == c)
		return;
	day_run_finish(s->run);
	s->run = NULL;
}

struct fixture_answer *fixture_do_close(struct store_fixture *s, struct agent_command *c)
{
	struct fixture_answer *a;

	c->close.sum = NULL;
	a = fixture_take(s, c);
	fixture_commit(s);
	while (s->summed == c)
		fixture_sum(s, c, 2);
	fixture_commit(s);
	assert_true(a->is_out);
	return a;
}

void fixture_fill(struct store_fixture *s, const char *card_no, int64_t paid)
{
	struct agent_command open = fixture_open(s, card_no);
	char order_no[ORDER_NO_MAX];
	struct agent_command top_up;

	assert_int_equal(fixture_do(s, &open)->code, CODE_OK);
	snprintf(order_no, sizeof(order_no), "fill-%s", card_no);
	top_up = fixture_top_up(s, order_no, card_no, paid);
	assert_int_equal(fixture_do(s, &top_up)->code, CODE_OK);
}

const struct agent_effect *fixture_effect(const struct store_fixture *s,
					  enum agent_effect_kind kind)
{
	for (size_t i = 0; i < s->effects.n; i++) {
		if (s->effects.list[i].kind == kind)
			return &s->effects.list[i];
	}
	return NULL;
}

/* ---- the link ---- */

void fixture_link_up(struct store_fixture *s)
{
	struct agent_event ev = { .kind = AGENT_EV_LINK_UP };

	assert_int_equal(fixture_step(s, &ev), 0);
	assert_non_null(fixture_effect(s, AGENT_DO_SEND_HELLO));
}

struct agent_event fixture_welcome(struct store_fixture *s, uint64_t relayed)
{
	static uint8_t head[HEAD_BYTES];
	struct agent_event ev = { .kind = AGENT_EV_WELCOME };

	ev.welcome.window_bytes = 1u << 20;
	ev.welcome.clock_ms = s->wall_ms;
	ev.welcome.relayed.present = true;
	ev.welcome.relayed.at.seq = relayed;
	if (journal_head_at(s->journal, relayed, head)) {
		memcpy(ev.welcome.relayed.at.head, head, HEAD_BYTES);
		ev.welcome.relayed.own_head = head;
	}
	return ev;
}

void fixture_go_online(struct store_fixture *s)
{
	struct agent_event ev;

	fixture_link_up(s);
	ev = fixture_welcome(s, 0);
	assert_int_equal(fixture_step(s, &ev), 0);
	assert_true(agent_is_linked(s->agent, s->now_ms));
}

struct agent_event fixture_booked(struct store_fixture *s, uint64_t seq)
{
	static uint8_t head[HEAD_BYTES];
	struct agent_event ev = { .kind = AGENT_EV_ACK };

	ev.ack.is_booked = true;
	ev.ack.seq = seq;
	ev.ack.booked.present = true;
	ev.ack.booked.at.seq = seq;
	if (journal_head_at(s->journal, seq, head)) {
		memcpy(ev.ack.booked.at.head, head, HEAD_BYTES);
		ev.ack.booked.own_head = head;
	}
	return ev;
}
