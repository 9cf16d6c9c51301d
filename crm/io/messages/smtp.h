/* Sends one mail by SMTP. TLS is required, and the server's certificate is verified. */
#ifndef TRIB_CRM_SMTP_H
#define TRIB_CRM_SMTP_H

#include "crm/io/crmd.h"
#include "crm/io/providers/provider.h"

/* Borrows p and m for the call. `done` runs once, from the loop. */
void smtp_send(struct crmd *d, const struct provider *p, const struct message *m, long timeout_ms,
	       void (*done)(void *ctx, struct provider_response r), void *ctx);

#endif
