/* Carries out approved settings of providers and gateways, and keeps who collects with each merchant.
 *
 * trib-crm has sealed the settings, so HQ only hands them back. The legal entities of each merchant are in the approval
 * file, as {"wechat 1900000109": {gateway, merchant, entities, is_online}}. trib.merchant follows that file, so a
 * restored database does not send takings to a former merchant (PV4). */
#ifndef TRIB_HQ_PROVIDER_SETTINGS_H
#define TRIB_HQ_PROVIDER_SETTINGS_H

#include "hq/io/approvals/proposals.h"

/* The subject is the name of a form or of a further merchant. */
extern const struct proposal_kind settings_proposals;

/* Sends a body to trib-crm, and then calls provider_settings_on_saved(). */
typedef void settings_sender(struct hqd *h, const char *body);

/* Call this before any proposal is carried out. */
void provider_settings_start(settings_sender *send);

/* `status` is that of trib-crm's answer, or 0. */
void provider_settings_on_saved(long status);

/* Take all legal entities from a merchant, in the approval file. False: that cannot be written. */
bool provider_settings_stop(const char *gateway, const char *merchant);

/* Make trib.merchant agree with the approval file. done() runs as that of db_query(). */
void provider_settings_follow(struct hqd *h, db_callback done, void *ctx);

#endif
