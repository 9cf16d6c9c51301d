#include "relay/core/clones.h"

enum twins_verdict twins_judge(struct twins *t, const struct run *newcomer, bool is_linked,
			       uint64_t now_ms)
{
	if (run_is_old(newcomer, &t->known))
		return TWINS_OLD;
	if (is_linked && newcomer->counter != 0 && newcomer->process != t->known.process) {
		if (t->challenged_ms == 0)
			t->challenged_ms = now_ms;
		if (now_ms < t->challenged_ms + TWINS_PATIENCE_MS)
			return TWINS_CHALLENGE;
	}
	t->challenged_ms = 0;
	return TWINS_TAKE;
}

bool twins_claim(struct twins *t, const struct run *r)
{
	if (run_is_old(r, &t->known))
		return false;
	*t = (struct twins){ .known = *r };
	return true;
}

bool twins_learn(struct twins *t, const struct run *r)
{
	if (t->known.counter != 0 && !run_is_old(&t->known, r))
		return false;
	t->known = *r;
	return true;
}
