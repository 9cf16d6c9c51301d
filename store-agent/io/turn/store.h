/* Defines `struct store`, and connects the agent's core with its journal and clocks.
 *
 * Each event goes through store_step(), which adds the time to it, steps the core and runs the
 * effects.
 *
 *   requests, messages ──> store_step ──> effects: journal writes ... held answers
 *                                                         │
 *        prepare watcher, once per turn:  turn_end ──> commit ──> answers, batch up */
#ifndef TRIB_STORE_STORE_H
#define TRIB_STORE_STORE_H

#include <ev.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "common/io/fleet/upgrade_request.h"
#include "common/io/sqlite/page_scan.h"
#include "store-agent/core/agent.h"
#include "store-agent/io/identity.h"
#include "store-agent/io/journal/journal.h"
#include "store-agent/io/tally.h"
#include "store-agent/io/turn/acks.h"
#include "store-agent/io/turn/disk.h"
#include "store-agent/io/turn/formats.h"
#include "store-agent/io/turn/holdings_run.h"
#include "store-agent/io/turn/rule_cache.h"
#include "store-agent/io/turn/turn.h"

#define STORE_ERROR_BYTES 1024

/* A key in the journal's table `meta`. Its value is the time of a message that HQ signed after the
 * certificate, but dated before it. HQ's clock was then ahead when it signed the certificate. */
#define STORE_SIGNED_MS "signed_ms"

/* A key in the same table. Its value is the time for agent_clock_verified(). */
#define STORE_VERIFIED_MS "verified_ms"

/* A key in the same table. Its value is the seq of the newest down message with StoreSettings. */
#define STORE_SETTINGS_SEQ "settings_seq"

#define STORE_REFUSED_LANES_MAX 16 /* as many as a Health may list */

/* The quota `misses`: api/misses.c enforces it, and the uplink reports its refusals. */
struct store_misses {
	int64_t limit; /* of each lane, in ten minutes; at most UINT32_MAX. -1: no limit */
	size_t n_refused;
	struct refused_lane {
		uint32_t lane;
		int64_t wall_ms;
	} refused[STORE_REFUSED_LANES_MAX]; /* the latest first */
};

struct store {
	struct ev_loop *loop;
	char data_dir[4096];
	struct identity identity;
	struct journal *journal;
	struct agent *agent;
	/* Carries out an effect of the core. An effect may concern any part of the agent, also
	 * those that this folder must not call, so daemon.c sets this function. */
	void (*run_effect)(struct store *s, const struct agent_effect *e);
	bool is_turn_broken; /* a write found the disk full: end the turn at once */
	bool has_down; /* the turn's transaction has messages of HQ's down log */
	struct acks acks;
	struct formats formats;
	struct rule_cache rules;
	struct holdings_run holdings;
	struct disk disk;
	struct page_scan scan;
	struct tally tally;
	struct store_misses misses;
	uint32_t wallets; /* as in StoreSettings */
	struct upgrade_request upgrade;
	char unknown_zone[64]; /* the store's time zone if this machine doesn't know it; or "" */
	struct uplink *uplink; /* these three are for the folders above; turn/ does not use them */
	struct members *members;
	struct api *api;
};

/* Stamp an event with the clocks, give it to the core and run the effects. If the core refuses the
 * event, we log that and return its error. */
int store_step(struct store *s, struct agent_event *ev);

/* Wall time: that of the host's clock or, while it is untrusted, the one that dates entries. */
int64_t store_time_ms(const struct store *s);

/* The relay's clock minus ours. False: the relay has sent no clock, or a disputed one. */
bool store_clock_offset(const struct store *s, int64_t *ret_ms);

/* The moment's wall time, as agent_since_ms() has it. */
int64_t store_since_ms(const struct store *s, const struct agent_moment *m);

/* When an entry was made; wall_ms 0 and business_day INT32_MIN: there is no such entry. */
struct entry_date {
	int32_t business_day;
	int64_t wall_ms;
	int32_t utc_offset_min;
};
struct entry_date store_date_of(const Trib__V1__Entry *e);
struct entry_date store_entry_date(struct journal *j, uint64_t seq);

/* Whether the store has a merchant for the tender "wechat" or "alipay". */
bool store_has_wallet(const struct store *s, const char *tender);

/* Read the rule sets from the journal and give them to the core. */
void store_load_rules(struct store *s);

/* HQ's newest StoreSettings, for trib__v1__store_settings__free_unpacked(); NULL: none. */
Trib__V1__StoreSettings *store_read_settings(struct store *s);

/* Read HQ's StoreSettings from the journal: set the time zone, the limit of misses and the upgrade's
 * target, and give the core the cutoff and the kinds of entries that HQ books. */
void store_load_settings(struct store *s);

#endif
