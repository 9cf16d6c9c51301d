/* Decides whether a host gets its store's next incarnation, after its journal was found to be
 * outdated, copied or damaged.
 *
 * A thief's copy of the disk can send the same request. So HQ agrees automatically only if the
 * host appears to be the store's own machine with a restored disk. In all other cases an
 * operator must decide. */
#ifndef TRIB_HQ_SUCCESSION_H
#define TRIB_HQ_SUCCESSION_H

#include "hq/core/ingest.h"

#define SUCCESSION_OFFLINE_MS 20000 /* a connected host sends more often than that */

struct succession_facts {
	enum incarnation_state state; /* of the incarnation that asks */
	bool is_promised; /* the next incarnation, to the keys of this request */
	bool is_carrier; /* the asking incarnation was promised, and carries a branch */
	bool has_clone; /* another host was active after this one had connected */
	bool is_same_machine; /* as in the incarnation's newest run */
	bool is_run_old; /* so another copy of its journal has run (run.h) */
	bool is_damaged; /* its journal was salvaged */
	bool has_lost_entries; /* that are not booked; or it cannot rule that out */
	bool is_relay_ahead; /* of the books, so it may have these entries */
	/* For so long HQ could have received from the incarnation, but did not. */
	int64_t offline_ms;
	int64_t quiet_ms; /* the setting `clone_quiet_s` */
};

enum succession {
	SUCCESSION_WAIT,
	SUCCESSION_NEEDS_OPERATOR,
	SUCCESSION_PROMISE, /* and fence the store's active incarnation, if it has one */
	SUCCESSION_AGREED,
};

enum succession succession_judge(const struct succession_facts *f);

/* Whether the journal is damaged, and nothing suggests that it has a copy. */
bool succession_is_only_damaged(const struct succession_facts *f);

/* Whether the host may end its incarnation, so that its value is released without an operator. No
 * lost entry and no other host can have spent that value. */
bool succession_may_end(const struct succession_facts *f);

#endif
