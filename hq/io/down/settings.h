/* What a store is told of itself and of this HQ: its settings, and the entry kinds accepted here.
 *
 *   enrolment ──────────────> first StoreSettings, incarnation.announced_kinds
 *   a newer HQ starts ──────> for each store that was told other kinds: one op with a StoreSettings
 *                             down message and the row's new announced_kinds
 *   a store's settings change > announced_kinds becomes null, so the same follows
 *
 * Message and record are one transaction, so each store is told once. */
#ifndef TRIB_HQ_SETTINGS_H
#define TRIB_HQ_SETTINGS_H

#include "hq/io/hqd.h"

#define SETTINGS_ZONE_WRONG \
	"must be a name of the time zone database, spelled exactly so: Asia/Shanghai"

/* A StoreSettings with this HQ's kinds. Borrows the strings. */
void settings_init(Trib__V1__StoreSettings *m, const char *code, const char *entity,
		   const char *time_zone, int32_t cutoff_min);

/* Add the store's region, and its doors, which are valid until the next call. */
void settings_set_region(struct hqd *h, Trib__V1__StoreSettings *m, int32_t region);

/* This HQ's kinds as the text of an integer[]; static. */
const char *settings_kinds(void);

/* A store's settings were changed in the database, and its announced_kinds set to null: tell it. */
void settings_changed(struct hqd *h, const char *code);

/* Tell this HQ's kinds to every active store that was last told other ones. Called whenever the
 * state was read. A failure is retried. */
void settings_announce_due(struct hqd *h);

#endif
