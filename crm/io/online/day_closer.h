/* Watches the store ONLINE, and closes its business days, since it has no staff.
 *
 * The worker asks for the agent's health each second, and closes the three days before the agent's present one.
 * HQ then closes all older days itself (B100). The agent replays a repeated close, so the worker stores nothing. */
#ifndef TRIB_CRM_DAY_CLOSER_H
#define TRIB_CRM_DAY_CLOSER_H

#include "crm/io/crmd.h"

enum online_state {
	ONLINE_UNKNOWN, /* ONLINE is not configured, or was not asked yet */
	ONLINE_OK,
	ONLINE_FAILING, /* the agent does not answer, or does not close a day */
	ONLINE_WRONG_TOKEN, /* the token is refused, or is not that of a lane for `online` */
};

struct online_status {
	enum online_state state;
	char detail[256]; /* why it is failing, in English */
};

/* Start the worker, if ONLINE is configured. */
void day_closer_start(struct crmd *d);

/* What the last run has found. */
const struct online_status *day_closer_status(void);

#endif
