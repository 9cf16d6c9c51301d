#include "hq/core/succession.h"

enum succession succession_judge(const struct succession_facts *f)
{
	bool is_quiet = f->offline_ms >= f->quiet_ms;

	if (f->state == INCARNATION_REVOKED)
		return SUCCESSION_NEEDS_OPERATOR;
	/* The host would write the entries behind its gap again, and the relay would bring them too. */
	if (f->has_lost_entries && f->is_relay_ahead)
		return SUCCESSION_WAIT;
	/* A clone that is still connected first sends its remaining entries. Otherwise they
	 * would become a branch too. */
	if (f->is_promised)
		return f->state == INCARNATION_ENDED || is_quiet ||
				       f->offline_ms >= SUCCESSION_OFFLINE_MS ?
			       SUCCESSION_AGREED :
			       SUCCESSION_WAIT;
	if (f->is_carrier) /* the next incarnation needs the branch's orders before it sells */
		return f->state == INCARNATION_ENDED ? SUCCESSION_PROMISE : SUCCESSION_WAIT;
	if (f->state != INCARNATION_ACTIVE || f->has_clone || !f->is_same_machine ||
	    f->has_lost_entries)
		return SUCCESSION_NEEDS_OPERATOR;
	return is_quiet ? SUCCESSION_PROMISE : SUCCESSION_WAIT;
}

bool succession_is_only_damaged(const struct succession_facts *f)
{
	return f->is_damaged && f->is_same_machine && !f->is_run_old;
}

bool succession_may_end(const struct succession_facts *f)
{
	return succession_is_only_damaged(f) && !f->has_lost_entries && !f->has_clone &&
	       f->is_promised && f->state == INCARNATION_ENDING;
}
