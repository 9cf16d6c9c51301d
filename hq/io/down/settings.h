/* Sends each store its settings, and the kinds of entry that this HQ accepts.
 *
 * Both are in the down message StoreSettings. The column `announced_kinds` of an incarnation
 * records which kinds HQ has sent to it last, `announced_misses` which limit of the quota `misses`,
 * `announced_queue` which limits of queued orders, `announced_wallets` which wallets it can charge,
 * `announced_ordering` which settings for online orders, `announced_ambiguous` which ambiguous txns,
 * and `announced_upgrade` which target of an upgrade.
 *
 *   enrolment ──────────────────> the first StoreSettings, and announced_kinds
 *   a newer HQ starts ──────────> for each store that was sent other kinds: a StoreSettings,
 *                                 and the new announced_kinds
 *   a store's settings change ──> announced_kinds becomes null, so the same follows
 *
 * The message also has the store's staff, its wallets, its limits of queued orders, its settings for online
 * orders, and the ambiguous txns that it lacks. The one of an enrolment has none of these, so a second one follows it.
 *
 * HQ writes the message and the record in one transaction, so each store gets each change once. */
#ifndef TRIB_HQ_SETTINGS_H
#define TRIB_HQ_SETTINGS_H

#include "hq/io/hqd.h"

/* A StoreSettings with this HQ's kinds. Borrows the strings. `misses_limit` is the store's quota
 * `misses`, or -1 for no limit. */
void settings_init(Trib__V1__StoreSettings *m, const char *code, const char *entity,
		   const char *time_zone, int32_t cutoff_min, int64_t misses_limit,
		   bool allows_top_ups);

/* Add the store's region, and its endpoints, which are valid until the next call. */
void settings_set_region(struct hqd *h, Trib__V1__StoreSettings *m, int32_t region);

/* A host's target as a message, which borrows `version` and is valid until the next call. NULL if id
 * is 0. Also NULL if the version is above HQ's: HQ signs no such target, whatever the database says. */
Trib__V1__UpgradeTarget *settings_upgrade_target(int64_t id, const char *version);

/* This HQ's kinds as the text of an integer[]; static. */
const char *settings_kinds(void);

/* Send a store its settings. Call this after they were changed in the database, and its
 * announced_kinds was set to null. */
void settings_changed(struct hqd *h, const char *code);

/* Send this HQ's kinds to every active store that was last sent other ones. Called whenever the
 * state was read. A failure is retried. */
void settings_announce_due(struct hqd *h);

#endif
