/* Makes trib-crm's calls to the tills' API of the store ONLINE, over loopback, as a lane that is paired for `online`.
 *
 * To open a card, call "POST", "/v1/cards" with an idempotency key, and with this body:
 *
 *   {"member": {"phone": "13800135678", "name": "王小明", "birthday": "1990-02-28", "consent": {"text": "…"}},
 *    "pin": "482913"}
 *
 * `phone` and `pin` (4 to 12 digits) are required. `name` has at most 64 bytes, and the consent's text 900. Leave out
 * what the member has not given. The lane may send neither `card_no` nor `account_type`.
 *
 *   201   {"account": "<26 characters of base32>", "cards": ["*******************NONE"], "has_pin": true,
 *          "member": {"name": "王小明", "phone": "138****5678"}, …}. HQ knows the account a moment later.
 *   400   {"error": {"code": "bad_value" or "missing_field", "param": "member.birthday", "message": {"en", "zh"}}}
 *   other The error's code is `key_reused` (409) if the key has opened a card for another name, phone or
 *         birthday. After `rate_limited`, another error or no answer, try again later with the same key.
 *
 * A repeat with the same key and member gets the same account, also after a restart of either daemon. It changes
 * neither the PIN nor the consent. The agent accepts a phone number twice, so the caller must search first. */
#ifndef TRIB_CRM_TILL_CLIENT_H
#define TRIB_CRM_TILL_CLIENT_H

#include <jansson.h>

#include "crm/io/crmd.h"

/* Whether the configuration has the key `online`. */
bool till_client_is_configured(const struct crmd *d);

/* Call ONLINE's agent, as http_client_call() does; only if till_client_is_configured(). `path` begins with "/v1/".
 * `idempotency_key` has 1 to 64 printable ASCII characters, or is NULL. Takes body, which may be NULL.
 *
 * Each call reads the token's file, so a new token needs no restart. If that file is unusable, the call has no token,
 * and the agent answers 401. hq_client_why() reads the agent's errors too. */
void till_client_call(struct crmd *d, const char *method, const char *path,
		      const char *idempotency_key, json_t *body, http_done *done, void *ctx);

#endif
