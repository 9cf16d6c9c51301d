/* Makes HQ's calls to trib-crm, over loopback. The handler call_forward_to_crm() is defined here too. */
#ifndef TRIB_HQ_CRM_CLIENT_H
#define TRIB_HQ_CRM_CLIENT_H

#include "common/io/client/http_client.h"
#include "hq/io/users/users.h"

#define CRM_KEY_TEXT_BYTES (2 * SEALING_MAC_BYTES + 1)

/* Whether trib-crm has a token. */
bool crm_is_enrolled(void);

/* Write the key by which the trib-crm with u's token recognises HQ's calls. A new token has a new key. */
void crm_key(const struct hqd *h, const struct user *u, char ret[CRM_KEY_TEXT_BYTES]);

/* Call trib-crm in HQ's own name, as http_client_call() does. trib-crm must be enrolled. `body` is JSON, or NULL. */
void crm_call(struct hqd *h, const char *method, const char *path, const char *body,
	      http_done *done, void *ctx);

/* The `settings_sender` of provider_settings.h. */
void crm_send_settings(struct hqd *h, const char *body);

#endif
