/* Decides whether a host gets its store's next incarnation, after its journal was found to be
 * outdated or copied.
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

#endif
