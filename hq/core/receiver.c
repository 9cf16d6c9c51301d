#include "hq/core/receiver.h"

bool receiver_judge(struct receiver *r, const struct receiver_look *l)
{
	if (l->received_lsn >= r->due_lsn) {
		r->due_lsn = l->written_lsn;
		r->due_ms = l->now_ms;
		r->n_kept_up += r->n_kept_up < RECEIVER_LOOKS;
	} else {
		r->n_kept_up = 0;
	}
	return l->is_awaited ? l->now_ms - r->due_ms < l->patience_ms :
			       r->n_kept_up == RECEIVER_LOOKS;
}
