#include "store-agent/core/agent_clock.h"

/* The moment's wall time plus what has passed since by our monotonic clock. */
static int64_t flowed(const struct agent_moment *m, uint64_t now_ms)
{
	return m->wall_ms + (now_ms > m->at_ms ? (int64_t)(now_ms - m->at_ms) : 0);
}

static struct agent_moment moment(int64_t wall_ms, uint64_t at_ms)
{
	return (struct agent_moment){ .is_known = true, .wall_ms = wall_ms, .at_ms = at_ms };
}

static bool is_near(int64_t x, int64_t y, int64_t tolerance_ms)
{
	return x >= y - tolerance_ms && x <= y + tolerance_ms;
}

void agent_clock_init(struct agent_clock *c, int64_t certificate_ms, bool has_entry,
		      int64_t entry_wall_ms, uint64_t now_ms)
{
	*c = (struct agent_clock){ 0 };
	c->certificate = moment(certificate_ms, now_ms);
	if (has_entry)
		c->entry = moment(entry_wall_ms, now_ms);
	c->durable_entry = c->entry;
}

void agent_clock_signed(struct agent_clock *c, int64_t wall_ms, uint64_t now_ms)
{
	if (wall_ms < flowed(&c->certificate, now_ms))
		c->certificate = moment(wall_ms, now_ms);
}

void agent_clock_verified(struct agent_clock *c, int64_t wall_ms, uint64_t now_ms)
{
	if (wall_ms != 0 && wall_ms != c->verified.wall_ms)
		c->verified = moment(wall_ms, now_ms);
}

/* Whether K6 rules this time out. */
static bool is_before_message(const struct agent_clock *c, int64_t wall_ms)
{
	return c->verified.is_known && wall_ms < c->verified.wall_ms - AGENT_CLOCK_DAY_MS;
}

/* Whether the relay sent us this time, and it can be true. */
static bool knows(const struct agent_clock *c, const struct agent_moment *reported, uint64_t now_ms)
{
	return reported->is_known &&
	       reported->wall_ms >= c->certificate.wall_ms - AGENT_CLOCK_TOLERANCE_MS &&
	       !is_before_message(c, flowed(reported, now_ms));
}

/* Whether the clock shows what it would have shown without its last leap (K3). */
static bool is_back(const struct agent_clock *c, int64_t wall_ms, uint64_t now_ms)
{
	return c->before.is_known &&
	       is_near(wall_ms, flowed(&c->before, now_ms), AGENT_CLOCK_TOLERANCE_MS);
}

struct verdict {
	enum agent_clock_why why;
	int64_t off_ms;
	int64_t relay_ms; /* OFF_RELAY: the time by which we go */
	bool is_confirmed;
};

static struct verdict off(enum agent_clock_why why, int64_t off_ms)
{
	return (struct verdict){ .why = why, .off_ms = off_ms };
}

static struct verdict judge_by(int64_t relay_ms, int64_t wall_ms, int64_t tolerance_ms)
{
	if (is_near(wall_ms, relay_ms, tolerance_ms))
		return off(AGENT_CLOCK_BELIEVED, 0);
	return (struct verdict){ .why = AGENT_CLOCK_OFF_RELAY,
				 .off_ms = wall_ms > relay_ms ? wall_ms - relay_ms :
								relay_ms - wall_ms,
				 .relay_ms = relay_ms };
}

/* Judge a clock for which no other one vouches. */
static struct verdict judge_alone(const struct agent_clock *c, int64_t wall_ms,
				  int64_t tolerance_ms, uint64_t now_ms)
{
	int64_t latest;

	if (c->entry.is_known && wall_ms < c->entry.wall_ms - tolerance_ms &&
	    !is_back(c, wall_ms, now_ms))
		return off(AGENT_CLOCK_BEFORE_ENTRY, c->entry.wall_ms - wall_ms);
	if (wall_ms < c->certificate.wall_ms - tolerance_ms)
		return off(AGENT_CLOCK_BEFORE_CERTIFICATE, c->certificate.wall_ms - wall_ms);
	if (is_before_message(c, wall_ms))
		return off(AGENT_CLOCK_BEFORE_MESSAGE, c->verified.wall_ms - wall_ms);
	if (!c->entry.is_known || is_back(c, wall_ms, now_ms))
		return off(AGENT_CLOCK_BELIEVED, 0);
	latest = flowed(&c->entry, now_ms) + AGENT_CLOCK_OFFLINE_MS - AGENT_CLOCK_TOLERANCE_MS;
	return wall_ms > latest + tolerance_ms ? off(AGENT_CLOCK_AFTER_ENTRY, wall_ms - latest) :
						 off(AGENT_CLOCK_BELIEVED, 0);
}

static struct verdict judge(const struct agent_clock *c, int64_t wall_ms, uint64_t now_ms)
{
	bool was_off = c->why != AGENT_CLOCK_BELIEVED;
	int64_t tolerance_ms =
		AGENT_CLOCK_TOLERANCE_MS - (was_off ? AGENT_CLOCK_HYSTERESIS_MS : 0); /* K4 */
	int64_t relay_ms = flowed(&c->relay, now_ms);
	bool is_undisputed = knows(c, &c->relay, now_ms) && c->check != AGENT_CLOCK_DISPUTED;
	struct verdict alone;

	if (is_undisputed && is_near(wall_ms, relay_ms, tolerance_ms))
		return (struct verdict){ .why = AGENT_CLOCK_BELIEVED, .is_confirmed = true };
	alone = judge_alone(c, wall_ms, tolerance_ms, now_ms);
	if (knows(c, &c->agreed, now_ms) && (is_undisputed || alone.why != AGENT_CLOCK_BELIEVED))
		return judge_by(flowed(&c->agreed, now_ms), wall_ms, tolerance_ms);
	if (alone.why != AGENT_CLOCK_BELIEVED && knows(c, &c->relay, now_ms) &&
	    judge_alone(c, relay_ms, tolerance_ms, now_ms).why == AGENT_CLOCK_BELIEVED)
		return judge_by(relay_ms, wall_ms, tolerance_ms);
	return alone;
}

/* Note what the clock showed before it leapt, and let a last entry that was dated in between yield. */
static void watch_leaps(struct agent_clock *c, int64_t wall_ms, uint64_t now_ms)
{
	if (is_back(c, wall_ms, now_ms) && c->entry.is_known &&
	    wall_ms < c->entry.wall_ms - AGENT_CLOCK_TOLERANCE_MS)
		c->entry = c->durable_entry = moment(wall_ms, now_ms);
	if (c->steady.is_known &&
	    !is_near(wall_ms, flowed(&c->steady, now_ms), AGENT_CLOCK_TOLERANCE_MS))
		c->before = c->steady;
	c->steady = moment(wall_ms, now_ms);
}

static unsigned level_of(const struct agent_clock *c, struct verdict v)
{
	if (v.why == AGENT_CLOCK_BELIEVED || v.why == AGENT_CLOCK_OFF_RELAY)
		return 0;
	return v.off_ms > AGENT_CLOCK_DAY_MS - (c->level > 1 ? AGENT_CLOCK_HYSTERESIS_MS : 0) ? 2 :
												1;
}

void agent_clock_judge(struct agent_clock *c, int64_t wall_ms, uint64_t now_ms)
{
	struct verdict v = judge(c, wall_ms, now_ms);

	c->level = level_of(c, v);
	c->why = v.why;
	c->off_ms = v.off_ms;
	c->is_confirmed = v.is_confirmed;
	if (v.why == AGENT_CLOCK_BELIEVED)
		watch_leaps(c, wall_ms, now_ms);
}

void agent_clock_welcome(struct agent_clock *c, int64_t relay_wall_ms, enum agent_clock_check check,
			 uint64_t now_ms)
{
	c->relay = moment(relay_wall_ms, now_ms);
	c->relay.is_known = relay_wall_ms != 0;
	c->check = check;
	if (check != AGENT_CLOCK_AGREED)
		return;
	c->agreed = c->relay;
	if (c->relay.is_known && is_before_message(c, relay_wall_ms))
		c->verified = (struct agent_moment){ 0 }; /* both clocks were ahead */
}

bool agent_clock_hear(struct agent_clock *c, int64_t relay_wall_ms, enum agent_clock_check check,
		      uint64_t now_ms)
{
	if (c->relay.is_known && relay_wall_ms != 0 && c->check != AGENT_CLOCK_DISPUTED &&
	    check != AGENT_CLOCK_DISPUTED &&
	    relay_wall_ms < flowed(&c->relay, now_ms) - AGENT_CLOCK_STALE_MS)
		return false;
	agent_clock_welcome(c, relay_wall_ms, check, now_ms);
	return true;
}

/* The later one of ms and of the moment's time now. */
static int64_t later(int64_t ms, const struct agent_moment *m, uint64_t now_ms)
{
	return m->is_known && flowed(m, now_ms) > ms ? flowed(m, now_ms) : ms;
}

int64_t agent_clock_time(const struct agent_clock *c, int64_t wall_ms, uint64_t now_ms)
{
	struct verdict v = judge(c, wall_ms, now_ms);

	switch (v.why) {
	case AGENT_CLOCK_BELIEVED:
		return wall_ms;
	case AGENT_CLOCK_OFF_RELAY:
		return v.relay_ms;
	case AGENT_CLOCK_BEFORE_CERTIFICATE:
	case AGENT_CLOCK_BEFORE_MESSAGE:
	case AGENT_CLOCK_BEFORE_ENTRY:
	case AGENT_CLOCK_AFTER_ENTRY:
		break;
	}
	return later(later(flowed(&c->certificate, now_ms), &c->entry, now_ms), &c->verified,
		     now_ms);
}

bool agent_clock_offset(const struct agent_clock *c, int64_t wall_ms, uint64_t now_ms,
			int64_t *ret_ms)
{
	if (!c->relay.is_known || c->check == AGENT_CLOCK_DISPUTED)
		return false;
	*ret_ms = flowed(&c->relay, now_ms) - wall_ms;
	return true;
}

bool agent_clock_is_confirmed(const struct agent_clock *c)
{
	return c->is_confirmed;
}

void agent_clock_on_entry(struct agent_clock *c, int64_t entry_wall_ms, uint64_t now_ms)
{
	if (c->why != AGENT_CLOCK_OFF_RELAY) /* K3 */
		c->entry = moment(entry_wall_ms, now_ms);
}

void agent_clock_on_committed(struct agent_clock *c)
{
	c->durable_entry = c->entry;
}

void agent_clock_on_rolled_back(struct agent_clock *c)
{
	c->entry = c->durable_entry;
}

const char *agent_clock_why_name(enum agent_clock_why why)
{
	switch (why) {
	case AGENT_CLOCK_BELIEVED:
		return "believed";
	case AGENT_CLOCK_OFF_RELAY:
		return "off_relay";
	case AGENT_CLOCK_BEFORE_CERTIFICATE:
		return "before_certificate";
	case AGENT_CLOCK_BEFORE_MESSAGE:
		return "before_message";
	case AGENT_CLOCK_BEFORE_ENTRY:
		return "before_last_entry";
	case AGENT_CLOCK_AFTER_ENTRY:
		return "after_last_entry";
	}
	return "unknown";
}
