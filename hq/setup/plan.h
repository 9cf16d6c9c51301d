/* What `trib-hq setup` is to set up: from its options, the user's answers, and the record of an unfinished run. */
#ifndef TRIB_HQ_SETUP_PLAN_H
#define TRIB_HQ_SETUP_PLAN_H

#include <stdbool.h>

#include "common/core/err.h"

#define ONLINE_STORE "ONLINE"

enum plan_value {
	PLAN_NAME,
	PLAN_ADDRESS,
	PLAN_TIME_ZONE,
	PLAN_STORE,
	PLAN_ENTITY,
	PLAN_USER,
	PLAN_BACKUP,
	PLAN_DOMAIN,
	PLAN_PAGE_DOMAIN,
	PLAN_VALUES
};

struct plan {
	/* These last as long as the process. The domains may be NULL. For a live chain, each value is NULL unless it
	 * is to change. */
	const char *values[PLAN_VALUES];
	bool is_live; /* the chain is in use, and setup only adds to it */
	bool has_store, has_crm; /* these are to be added */
	bool has_hosting; /* a relay is to be added, for hosted stores */
	bool is_json;
};

/* Whether the plan adds a relay to this machine, unless it has one. */
static inline bool plan_has_relay(const struct plan *p)
{
	return p->has_store || p->has_crm || p->has_hosting;
}

/* Whether the machine has the package of time zones. Without it, plan_parse() accepts any zone. */
bool plan_has_zones(void);

/* Read the options behind "setup", and choose the language. Returns -1 to go on, or else the exit status. */
int plan_parse(int argc, char **argv, struct plan *ret);

/* Find out whether the chain is live. If not, add what an unfinished run has recorded. Once the books exist, an option
 * may no longer change what they were created with. ERR_INVALID; ERR_EXISTS for a live chain. */
int MUST_CHECK plan_resume(struct plan *p);

/* Ask on the terminal for each value that is still missing, or take its default. ERR_INVALID. */
int MUST_CHECK plan_complete(struct plan *p);

/* Write the plan into the record, except for the page's name, which may follow from another domain next time.
 * ERR_IO. */
int MUST_CHECK plan_save(const struct plan *p);

/* The address by which others reach this machine when the plan is carried out. NULL: hq.conf has none. */
const char *plan_address(const struct plan *p);

/* The host in the counter's address. The host's CA certifies only private addresses, so this is one of the machine's
 * if the chain's address is public. */
const char *plan_counter_host(const struct plan *p);

#endif
