#include "hq/core/succession.h"

enum succession succession_judge(const struct succession_facts *f)
{
	bool is_quiet = f->silent_ms >= f->quiet_ms;

	if (f->life == LIFE_REVOKED)
		return SUCCESSION_FOR_A_PERSON;
	/* A clone that is still connected first sends its remaining entries. Otherwise they
	 * would become a branch too. */
	if (f->is_promised)
		return f->life == LIFE_ENDED || is_quiet || f->silent_ms >= SUCCESSION_SILENT_MS ?
			       SUCCESSION_AGREED :
			       SUCCESSION_WAIT;
	if (f->is_carrier) /* the next incarnation needs the branch's orders before it sells */
		return f->life == LIFE_ENDED ? SUCCESSION_PROMISE : SUCCESSION_WAIT;
	if (f->life != LIFE_ACTIVE || f->has_twin || !f->is_same_machine)
		return SUCCESSION_FOR_A_PERSON;
	return is_quiet ? SUCCESSION_PROMISE : SUCCESSION_WAIT;
}
