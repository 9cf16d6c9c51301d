#include "store-agent/core/agent.h"

#include <assert.h>
#include <string.h>

#include "store-agent/core/agent_internal.h"

#define CLOCK_SLEWS_MS 2000
#define REPAIR_IDLE_MS (30 * 60 * 1000)

static void check_invariants(const struct agent *a)
{
	assert(a->durable.seq <= a->head.seq); /* E1 */
	assert(a->up.end_seq == a->durable.seq); /* E4 */
	assert(a->booked_seq <= a->durable.seq && a->relayed_seq <= a->durable.seq); /* E6 */
	assert(a->n_pending <= AGENT_MAX_PENDING);
}

struct agent_effect *agent_effect_add(struct agent_effects *out, enum agent_effect_kind kind)
{
	struct agent_effect *e;

	assert(out->n < AGENT_MAX_EFFECTS);
	e = &out->list[out->n++];
	memset(e, 0, sizeof(*e));
	e->kind = kind;
	return e;
}

void agent_effect_alarm(struct agent_effects *out, enum agent_alarm what, uint64_t own_seq,
			uint64_t peer_seq)
{
	struct agent_effect *e = agent_effect_add(out, AGENT_DO_ALARM);

	e->alarm.what = what;
	e->alarm.own_seq = own_seq;
	e->alarm.peer_seq = peer_seq;
}

void agent_init(struct agent *a, const struct agent_identity *id, const struct agent_resume *r)
{
	memset(a, 0, offsetof(struct agent, bytes));
	a->id = *id;
	a->start_seq = r->journal.seq;
	a->durable = r->journal;
	a->head = r->journal;
	a->days = r->sealed;
	a->days.last = r->business_day;
	a->durable_days = a->days;
	a->cutoff_min = r->cutoff_min;
	a->region = a->id.region;
	a->relayed_seq = r->relayed_seq < r->journal.seq ? r->relayed_seq : r->journal.seq;
	a->is_salvaged = r->is_salvaged;
	a->is_rolled_back = r->is_salvaged || !agent_claim_fits(a, &r->booked) ||
			    !agent_claim_fits(a, &r->proof);
	if (r->booked.present && agent_claim_fits(a, &r->booked))
		a->booked_seq = r->booked.at.seq;
	a->now_ms = r->now_ms;
	agent_clock_init(&a->clock, r->certificate_ms, r->business_day != INT32_MIN,
			 r->entry_wall_ms, r->now_ms);
	agent_clock_verified(&a->clock, r->verified_ms, r->now_ms);
	agent_disk_init(&a->disk, r->disk_reserve_bytes);
	a->uplink_since = a->mode_since = agent_moment_now(a, r->wall_ms);
	a->heartbeat_ms = AGENT_NEVER;
	a->wants.wait_ms = r->online_wait_ms;
	a->online.max = r->online_top_ups_max;
	a->wants.last_id = r->entropy;
	a->stall_booked_seq = a->booked_seq;
	a->stall_since_ms = AGENT_NEVER;
	sync_out_init(&a->up, r->journal.seq);
	sync_in_init(&a->down, &r->down);
	arena_init(&a->arena, a->memory, sizeof(a->memory));
	check_invariants(a);
}

static void on_rules(struct agent *a, const struct agent_event *ev)
{
	assert(ev->rules.n <= AGENT_MAX_RULE_SETS);
	for (size_t i = 0; i < ev->rules.n; i++) {
		a->rule_sets[i] = ev->rules.sets[i];
		a->rule_books[i] = ev->rules.books != NULL ? ev->rules.books[i] : NULL;
		a->catalogs[i] = ev->rules.catalogs != NULL ? ev->rules.catalogs[i] : NULL;
	}
	a->n_rule_sets = ev->rules.n;
}

static void on_history(struct agent *a, const struct agent_event *ev)
{
	assert(a->head.seq == a->durable.seq);
	a->is_history_awaited = ev->history.is_awaited;
	memcpy(a->days.sealed, ev->history.sealed->sealed, sizeof(a->days.sealed));
	a->durable_days = a->days;
}

static void on_disk(struct agent *a, const struct agent_event *ev, struct agent_effects *out)
{
	switch (agent_disk_judge(&a->disk, &ev->disk, ev->now_ms)) {
	case AGENT_DISK_NOTHING:
		break;
	case AGENT_DISK_MAKE_BALLAST:
		agent_effect_add(out, AGENT_DO_MAKE_BALLAST)->ballast_bytes =
			agent_ballast_bytes(a->disk.reserve_bytes);
		break;
	case AGENT_DISK_GIVE_UP_BALLAST:
		agent_effect_add(out, AGENT_DO_GIVE_UP_BALLAST);
		break;
	}
}

/* Notify io once of each change of a level, or of the clock that dates entries. */
static void report_levels(struct agent *a, struct agent_effects *out)
{
	if (a->clock.level != a->clock.reported_level || a->clock.why != a->clock.reported_why)
		agent_effect_add(out, AGENT_DO_REPORT_CLOCK);
	if (a->disk.level != a->disk.reported_level)
		agent_effect_add(out, AGENT_DO_REPORT_DISK);
	a->clock.reported_level = a->clock.level;
	a->clock.reported_why = a->clock.why;
	a->disk.reported_level = a->disk.level;
}

static void note_mode(struct agent *a, int64_t wall_ms)
{
	bool is_degraded = agent_mode_why(a) != NULL;

	if (is_degraded == a->was_degraded)
		return;
	a->was_degraded = is_degraded;
	a->mode_since = agent_moment_now(a, wall_ms);
}

int agent_step(struct agent *a, const struct agent_event *ev, struct agent_effects *ret)
{
	int r = 0;

	ret->n = 0;
	a->now_ms = ev->now_ms;
	agent_clock_judge(&a->clock, ev->wall_ms, ev->now_ms);
	switch (ev->kind) {
	case AGENT_EV_COMMAND:
		r = agent_on_command(a, ev->command, ret);
		break;
	case AGENT_EV_LOADED:
		agent_on_loaded(a, ev->loaded.command, ev->loaded.with, ret);
		break;
	case AGENT_EV_COMMITTED:
		agent_on_committed(a, ret);
		break;
	case AGENT_EV_ROLLED_BACK:
		agent_on_rolled_back(a, ret);
		break;
	case AGENT_EV_RULES:
		on_rules(a, ev);
		break;
	case AGENT_EV_SETTINGS:
		a->cutoff_min = ev->settings.cutoff_min;
		a->kinds = ev->settings.kinds;
		a->entry_format = ev->settings.entry_format;
		a->forbids_top_ups = ev->settings.forbids_top_ups;
		a->queued_limit = ev->settings.queued_limit;
		a->queued_per_card_limit = ev->settings.queued_per_card_limit;
		a->ordering = ev->settings.ordering;
		a->region = ev->settings.region > 0 ? ev->settings.region : a->id.region;
		a->is_fenced = ev->settings.is_fenced;
		break;
	case AGENT_EV_HISTORY:
		on_history(a, ev);
		break;
	case AGENT_EV_OUTRUN:
		a->is_rolled_back = true;
		break;
	case AGENT_EV_LINK_UP:
	case AGENT_EV_LINK_LOST:
	case AGENT_EV_WELCOME:
	case AGENT_EV_ACK:
	case AGENT_EV_PULL:
	case AGENT_EV_CREDIT:
	case AGENT_EV_BATCH_SENT:
	case AGENT_EV_BLOCKED:
	case AGENT_EV_WRITABLE:
	case AGENT_EV_DOWN_BATCH:
	case AGENT_EV_HEARD:
	case AGENT_EV_TICK:
		r = agent_on_link_event(a, ev, ret);
		/* Without a link, HQ answers no want. With one, only a TICK ends late wants: the
		 * effects of other events may end wants themselves, before this JUDGE would run. */
		if (ev->kind == AGENT_EV_TICK || a->link != AGENT_LINK_OPEN)
			agent_wants_tick(a, a->link != AGENT_LINK_OPEN, ret);
		break;
	case AGENT_EV_WANT_ENDED:
		agent_on_want_ended(a, ev, ret);
		break;
	case AGENT_EV_DISK:
		on_disk(a, ev, ret);
		break;
	case AGENT_EV_DOWN_COMPARED:
		agent_on_down_compared(a, &ev->compared.batch, ev->compared.own_head, ret);
		break;
	case AGENT_EV_DOWN_WRITTEN:
		if (ev->granted.signed_ms != 0)
			agent_clock_signed(&a->clock, ev->granted.signed_ms, ev->now_ms);
		agent_clock_verified(&a->clock, ev->granted.verified_ms, ev->now_ms);
		agent_on_granted(a, ev->granted.wants, ev->granted.n, ret);
		break;
	case AGENT_EV_DOWN_COMMITTED:
		agent_on_down_committed(a, ret);
		break;
	case AGENT_EV_DOWN_FAILED:
		agent_on_down_failed(a, ret);
		break;
	}
	agent_watch_booking(a, ev->now_ms, ev->wall_ms, ret);
	report_levels(a, ret);
	note_mode(a, ev->wall_ms);
	check_invariants(a);
	return r;
}

static size_t rules_index(const struct agent *a, int64_t wall_ms)
{
	size_t i = a->n_rule_sets - 1;

	while (i > 0 && a->rule_sets[i]->effective_ms > wall_ms)
		i--;
	return i;
}

const Trib__V1__RuleSet *agent_rules_at(const struct agent *a, int64_t wall_ms)
{
	return a->n_rule_sets > 0 ? a->rule_sets[rules_index(a, wall_ms)] : NULL;
}

const struct rule_book *agent_book_at(const struct agent *a, int64_t wall_ms)
{
	return a->n_rule_sets > 0 ? a->rule_books[rules_index(a, wall_ms)] : NULL;
}

const struct catalog *agent_catalog_at(const struct agent *a, int64_t wall_ms)
{
	return a->n_rule_sets > 0 ? a->catalogs[rules_index(a, wall_ms)] : NULL;
}

const char *agent_sync_state(const struct agent *a, uint64_t seq)
{
	if (seq <= a->booked_seq || history_incarnation(seq) != 0)
		return "booked";
	return seq <= a->relayed_seq ? "relayed" : "stored";
}

bool agent_needs_next_incarnation(const struct agent *a)
{
	return a->is_rolled_back || a->id.is_branch;
}

bool agent_can_repair(const struct agent *a, bool is_hq_linked, int64_t idle_ms)
{
	return is_hq_linked && agent_is_online(a, a->now_ms) && !a->is_fenced &&
	       agent_mode_why(a) == NULL && a->booked_seq == a->head.seq &&
	       (a->head.seq == a->start_seq || idle_ms >= REPAIR_IDLE_MS);
}

const char *agent_mode(const struct agent *a)
{
	if (a->is_fenced && !agent_needs_next_incarnation(a))
		return "fenced";
	return agent_mode_why(a) != NULL ? "degraded" : "normal";
}

size_t agent_mode_whys(const struct agent *a, const char *ret[AGENT_MAX_WHYS])
{
	bool is_clock_graver = a->clock.level > a->disk.level;
	size_t n = 0;

	if (agent_needs_next_incarnation(a))
		ret[n++] = "journal_rolled_back";
	if (is_clock_graver)
		ret[n++] = "clock_untrusted";
	if (a->disk.level > 0)
		ret[n++] = "disk_low";
	if (a->clock.level > 0 && !is_clock_graver)
		ret[n++] = "clock_untrusted";
	if (a->down.is_forked)
		ret[n++] = "down_fork";
	else if (a->is_degraded && !a->is_rolled_back)
		ret[n++] = "relay_disagrees";
	if (a->is_stalled)
		ret[n++] = "booking_stalled";
	return n;
}

const char *agent_mode_why(const struct agent *a)
{
	const char *whys[AGENT_MAX_WHYS];

	return agent_mode_whys(a, whys) > 0 ? whys[0] : NULL;
}

int64_t agent_time_ms(const struct agent *a, int64_t wall_ms, uint64_t now_ms)
{
	return agent_clock_time(&a->clock, wall_ms, now_ms);
}

struct agent_moment agent_moment_now(const struct agent *a, int64_t wall_ms)
{
	return (struct agent_moment){ .is_known = true,
				      .wall_ms = agent_time_ms(a, wall_ms, a->now_ms),
				      .at_ms = a->now_ms };
}

int64_t agent_since_ms(const struct agent *a, const struct agent_moment *m, int64_t wall_ms,
		       uint64_t now_ms)
{
	int64_t ago_ms = now_ms > m->at_ms ? (int64_t)(now_ms - m->at_ms) : 0;
	int64_t right_ms = agent_time_ms(a, wall_ms, now_ms) - ago_ms;
	int64_t off_ms = right_ms - m->wall_ms;

	/* A small difference is no correction, and the answer must not change with each call. */
	return off_ms > -CLOCK_SLEWS_MS && off_ms < CLOCK_SLEWS_MS ? m->wall_ms : right_ms;
}

const char *agent_alarm_name(enum agent_alarm what)
{
	switch (what) {
	case AGENT_ALARM_RELAY_AHEAD:
		return "relay_ahead";
	case AGENT_ALARM_RELAY_FORK:
		return "relay_fork";
	case AGENT_ALARM_ROLLED_BACK:
		return "journal_rolled_back";
	case AGENT_ALARM_ACK_MISMATCH:
		return "ack_mismatch";
	case AGENT_ALARM_DOWN_FORK:
		return "down_fork";
	case AGENT_ALARM_DOWN_TAMPERED:
		return "down_tampered";
	case AGENT_ALARM_BOOKING_STALLED:
		return "booking_stalled";
	}
	return "unknown";
}
