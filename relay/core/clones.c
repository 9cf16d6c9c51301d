#include "relay/core/clones.h"

enum clones_verdict clones_judge(struct clones *t, const struct run *duplicate, bool is_linked,
				 uint64_t now_ms)
{
	if (run_is_old(duplicate, &t->known))
		return CLONES_OLD;
	if (is_linked && duplicate->counter != 0 && duplicate->process != t->known.process) {
		if (t->challenged_ms == 0)
			t->challenged_ms = now_ms;
		if (now_ms < t->challenged_ms + CLONES_PATIENCE_MS)
			return CLONES_CHALLENGE;
	}
	t->challenged_ms = 0;
	return CLONES_TAKE;
}

bool clones_claim(struct clones *t, const struct run *r)
{
	if (run_is_old(r, &t->known))
		return false;
	*t = (struct clones){ .known = *r };
	return true;
}

bool clones_learn(struct clones *t, const struct run *r)
{
	if (t->known.counter != 0 && !run_is_old(&t->known, r))
		return false;
	t->known = *r;
	return true;
}
