/* `trib-hq setup --domain`: Debian's Caddy serves the console and the member's page on port 443, and gets their
 * certificates. Each has a name of its own, because a browser would send the console's cookie to any port of a name.
 * trib-hosted adds the names of counters. */
#ifndef TRIB_HQ_SETUP_DOMAIN_H
#define TRIB_HQ_SETUP_DOMAIN_H

#include "hq/setup/plan.h"

/* Complete the plan's two names from what this machine has, and check that they can be served. Afterwards
 * PLAN_DOMAIN is NULL if Caddy needs no change, and PLAN_PAGE_DOMAIN is NULL if there is no page. ERR_INVALID. */
int MUST_CHECK domain_check(struct plan *p);

/* Write the names into the files of HQ and trib-crm, which need services_start() afterwards. ERR_IO. */
int MUST_CHECK domain_configure(const struct plan *p);

/* Give the counter of this machine's store its name, if that resolves. The store needs services_refresh() afterwards.
 * ERR_IO. */
int MUST_CHECK domain_name_counter(const struct plan *p);

/* Install and start Caddy, and trib-hosted. ERR_IO. */
int MUST_CHECK domain_start(const struct plan *p);

/* Wait until Caddy has its certificates. ERR_IO after two minutes; Caddy keeps trying. */
int MUST_CHECK domain_wait(const struct plan *p);

#endif
