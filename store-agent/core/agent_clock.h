/* Decides whether the clock of the store's host is trusted, and which time to use if it is not.
 *
 * The time decides an entry's business day, the rules in force and what has expired. A host's clock
 * can be wrong, for example after its battery ran out. So the agent compares it with what it knows:
 *
 *   the agent knows          it trusts the host's clock
 *   the relay's clock        within 5 min of it; otherwise it sells by the relay's clock
 *   only the last entry      from 5 min before the last entry to 7 days after it
 *   neither                  from 5 min before HQ signed the store's certificate on
 *
 * The relay sends its clock in its Welcome and its heartbeats. The agent advances that time by its
 * own monotonic clock, and for the 7 days also the time of the last entry. So after a short
 * connection, a host with an empty battery knows the time until it is switched off. The agent
 * ignores a relay's clock that is earlier than the certificate, and any clock that K6 rules out.
 *
 * The first row applies if HQ's clock agrees with the relay's. If HQ has not checked the relay's
 * clock, or disputes it, the agent takes the first of these that is available:
 *
 *   unchecked   the host's clock, if the relay's is the same; the time on which HQ and relay last
 *               agreed; then as below
 *   disputed    the host's clock, if the other two rows allow it; the time last agreed on; the
 *               relay's clock, if those rows allow it
 *
 * If no time is trusted, the level is 1, and the agent refuses spends. If the clock is off by more
 * than 12 h, even the business day would be wrong. The level is then 2, and the agent refuses
 * everything but cancels and the day's close.
 *
 * Invariants
 *   K1  No entry is dated by an untrusted clock. agent_clock_time() then returns the relay's time.
 *       Without one, it returns the time of the last entry, of the certificate or of K6, plus
 *       what has passed since by the monotonic clock.
 *   K2  Therefore a wrong clock cannot become trusted through an entry that it dated, not even
 *       after a restart.
 *   K3  The relay's clock overrides the time of the last entry. That time is also ignored if the
 *       host's clock jumped ahead and back again while the agent ran, because the time before the
 *       jump and the present time then agree. An entry that was dated by the relay's clock alone
 *       does not count against the host's clock.
 *   K4  A level ends only when the clock is 10 s better than the limit at which the level began.
 *       Otherwise a clock near the limit would change the level all the time.
 *   K5  Two entries cannot be undone, so they wait until the clocks of host and relay agree: the
 *       entry that expires value, and the entry that returns an idle account's value to HQ.
 *   K6  No clock is trusted that is more than 12 h behind the newest down message whose time HQ
 *       has verified. HQ would quarantine an entry that is a day behind it (G16). That time yields
 *       only to a later report of the relay on which HQ agrees. */
#ifndef TRIB_AGENT_CLOCK_H
#define TRIB_AGENT_CLOCK_H

#include <stdbool.h>
#include <stdint.h>

#define AGENT_CLOCK_TOLERANCE_MS (INT64_C(5) * 60 * 1000)
#define AGENT_CLOCK_OFFLINE_MS (INT64_C(7) * 24 * 3600 * 1000)
#define AGENT_CLOCK_DAY_MS (INT64_C(12) * 3600 * 1000) /* further off, the business day is wrong */
#define AGENT_CLOCK_HYSTERESIS_MS (INT64_C(10) * 1000)
#define AGENT_CLOCK_STALE_MS (INT64_C(60) * 1000)

enum agent_clock_why {
	AGENT_CLOCK_BELIEVED,
	AGENT_CLOCK_OFF_RELAY, /* too far from the relay's, by which we go */
	AGENT_CLOCK_BEFORE_CERTIFICATE, /* HQ signed the certificate later */
	AGENT_CLOCK_BEFORE_MESSAGE, /* K6 */
	AGENT_CLOCK_BEFORE_ENTRY, /* the last entry is later */
	AGENT_CLOCK_AFTER_ENTRY, /* the last entry is long ago, and no relay confirms it */
};

/* What HQ says of the relay's clock. */
enum agent_clock_check {
	AGENT_CLOCK_AGREED,
	AGENT_CLOCK_UNCHECKED, /* the relay has had no message from HQ since its start */
	AGENT_CLOCK_DISPUTED, /* one of the two is wrong */
};

/* A wall time that we know, and what our monotonic clock showed at that time. */
struct agent_moment {
	bool is_known;
	int64_t wall_ms;
	uint64_t at_ms;
};

struct agent_clock {
	struct agent_moment certificate; /* when it was signed, as if that were at our start */
	struct agent_moment verified; /* K6 */
	struct agent_moment entry; /* the last entry; an older one counts as written at our start */
	struct agent_moment durable_entry; /* the last committed one */
	struct agent_moment relay; /* its clock in its last message */
	enum agent_clock_check check; /* of that */
	struct agent_moment agreed; /* its clock when HQ last agreed with it */
	bool is_confirmed; /* K5 */
	struct agent_moment steady; /* the host's clock when it was last trusted on its own */
	struct agent_moment before; /* the same before the last leap of more than 5 min */
	unsigned level; /* 0: we know the time */
	enum agent_clock_why why;
	int64_t off_ms; /* how far the host's clock is off; 0: it is trusted */
	unsigned reported_level; /* the level and its reason that io knows */
	enum agent_clock_why reported_why;
};

/* At the start: when HQ signed the certificate (0: not known), and the last entry's wall time, or
 * has_entry false for an empty journal. */
void agent_clock_init(struct agent_clock *c, int64_t certificate_ms, bool has_entry,
		      int64_t entry_wall_ms, uint64_t now_ms);

/* Note that HQ has signed a message at that time. If the time is before the certificate's, HQ's
 * clock was ahead when it signed the certificate, and the message's time replaces it. */
void agent_clock_signed(struct agent_clock *c, int64_t wall_ms, uint64_t now_ms);

/* Note the time of the newest down message whose time HQ has verified (K6). It may be up to an hour
 * too early. 0: there is none. */
void agent_clock_verified(struct agent_clock *c, int64_t wall_ms, uint64_t now_ms);

/* Set level, why and off_ms for this reading of the wall clock. */
void agent_clock_judge(struct agent_clock *c, int64_t wall_ms, uint64_t now_ms);

/* Note the relay's clock, from its Welcome or from a later message on the same link. 0 means that
 * the relay's clock is unknown. False: the message's clock is more than AGENT_CLOCK_STALE_MS behind
 * that of earlier messages, and is ignored. Either the message was delayed, or the relay's clock
 * was moved backwards; only a new Welcome can show which. */
void agent_clock_welcome(struct agent_clock *c, int64_t relay_wall_ms, enum agent_clock_check check,
			 uint64_t now_ms);
bool agent_clock_hear(struct agent_clock *c, int64_t relay_wall_ms, enum agent_clock_check check,
		      uint64_t now_ms);

/* The time by which entries are dated: wall_ms if it is trusted, else that of K1. */
int64_t agent_clock_time(const struct agent_clock *c, int64_t wall_ms, uint64_t now_ms);

/* Note that an entry with that time was decided, and later that its turn was committed or rolled
 * back. */
void agent_clock_on_entry(struct agent_clock *c, int64_t entry_wall_ms, uint64_t now_ms);
void agent_clock_on_committed(struct agent_clock *c);
void agent_clock_on_rolled_back(struct agent_clock *c);

/* The relay's clock minus the host's, as they show now. False: the relay has sent no clock, or a
 * disputed one. */
bool agent_clock_offset(const struct agent_clock *c, int64_t wall_ms, uint64_t now_ms,
			int64_t *ret_ms);

/* Whether the host's clock and the relay's agree (K5). */
bool agent_clock_is_confirmed(const struct agent_clock *c);

/* `"believed"`, "off_relay", "before_certificate", "before_message", "before_last_entry" or
 * "after_last_entry"; static. */
const char *agent_clock_why_name(enum agent_clock_why why);

#endif
