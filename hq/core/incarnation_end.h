/* Decides whether a user may end an incarnation of a store, or release the value that ended incarnations have left
 * stranded. A fenced host can never sell again, and released value may be spent twice if its host is still running.
 * So a host that was seen recently is fenced only after a confirmation, and a release may need dual approval. */
#ifndef TRIB_HQ_INCARNATION_END_H
#define TRIB_HQ_INCARNATION_END_H

#include <stdbool.h>

enum end_verb {
	END_REPLACE, /* fence the newest incarnation, and issue a code for the next host */
	END_REVOKE, /* fence any incarnation, and shut its host out */
	END_ACCEPT, /* fence the newest incarnation in favour of a host that has asked to follow it */
	END_CLOSE, /* fence the newest incarnation, and close the store */
	END_RELEASE, /* fence nothing; only release stranded value */
};

struct end_case {
	enum end_verb verb;
	bool has_incarnation; /* the request means at least one; END_RELEASE counts no active one */
	bool releases; /* stranded value is to be released too */
	bool needs_approval; /* the user can only propose a release */
	bool is_store_closed;
	bool has_successor_store; /* END_CLOSE: another store can take over the cards */
	bool has_queued_orders; /* which its store could still settle */
	bool has_online_orders; /* that have not ended; a next host would get them (OD7) */
	bool is_alive; /* the host that would be fenced was seen recently */
	bool is_confirmed; /* the user wants it fenced even then */
	bool gives_up_queue; /* the user wants it fenced even if it is alive and has queued orders */
};

enum end_outcome {
	END_DO_FENCE, /* and release afterwards, if the request asks for that */
	END_DO_RELEASE,
	END_PROPOSE_RELEASE,

	/* The others refuse the request. */
	END_NOTHING_STRANDED,
	END_RELEASE_NEEDS_APPROVAL, /* fencing cannot wait for it, so the user must ask separately */
	END_STORE_CLOSED,
	END_NO_SUCCESSOR_STORE,
	END_ONLINE_ORDERS_OPEN,
	END_ORDERS_QUEUED,
	END_STILL_ALIVE,
};

/* If several refusals apply, returns the first of them in `enum end_outcome`. */
enum end_outcome incarnation_end_decide(const struct end_case *c);

#endif
