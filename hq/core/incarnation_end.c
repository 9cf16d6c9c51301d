#include "hq/core/incarnation_end.h"

enum end_outcome incarnation_end_decide(const struct end_case *c)
{
	if (!c->has_incarnation)
		return END_NOTHING_STRANDED;
	if (c->verb == END_RELEASE)
		return c->needs_approval ? END_PROPOSE_RELEASE : END_DO_RELEASE;
	if (c->releases && c->needs_approval)
		return END_RELEASE_NEEDS_APPROVAL;
	if (c->is_store_closed &&
	    c->verb != END_REVOKE) /* a closed store's host can be stolen too */
		return END_STORE_CLOSED;
	if (c->verb == END_CLOSE && !c->has_successor_store)
		return END_NO_SUCCESSOR_STORE;
	if (c->verb == END_CLOSE && c->has_online_orders)
		return END_ONLINE_ORDERS_OPEN;
	if (c->has_queued_orders && !c->gives_up_queue && (c->is_alive || !c->is_confirmed))
		return END_ORDERS_QUEUED;
	if (c->is_alive && !c->is_confirmed)
		return END_STILL_ALIVE;
	return END_DO_FENCE;
}
