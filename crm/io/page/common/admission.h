/* Limits how many requests for the member's page are under way at once.
 *
 *   arrives ──┬── each of its groups may run one more ──> running ──admission_leave()──> ended
 *             ├── each may have one more waiting ──> waiting ──^
 *             └── refused, after up to a second
 *
 * A request's groups are its browser, its address, its network, and everybody. Each exists once for browsers that have
 * entered a code, and once for the others, because anybody can get any number of cookies.
 *
 * Invariants
 *   CR23  A browser runs 2 requests at once, and 8 more may wait. All requests together leave a quarter of the
 *         listener's connections to callbacks and opt-outs, which do not pass through here. */
#ifndef TRIB_CRM_PAGE_ADMISSION_H
#define TRIB_CRM_PAGE_ADMISSION_H

#include "crm/io/page/common/request.h"

/* Call `run` now or from the loop, or refuse the request if too many are under way. Read its cookie first. */
void admission_enter(struct page_request *r, page_handler *run);

/* Stop counting a request that ends. It need not have entered. */
void admission_leave(struct page_request *r);

#endif
