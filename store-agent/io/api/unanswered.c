#include "store-agent/io/api/unanswered.h"

#include "store-agent/io/api/api.h"
#include "store-agent/io/turn/store.h"

static void on_timer(struct ev_loop *loop, ev_timer *w, int revents)
{
	(void)loop;
	(void)revents;
	unanswered_write(w->data);
}

void unanswered_init(struct store *s)
{
	ev_init(&s->api->unanswered.timer, on_timer);
	s->api->unanswered.timer.data = s;
}

void unanswered_note(struct store *s, uint64_t seq, bool is_lost)
{
	struct unanswered *u = &s->api->unanswered;

	if (u->n == AGENT_MAX_PENDING ||
	    (!is_lost && u->n == 0 && !journal_is_unanswered(s->journal, seq)))
		return;
	u->notes[u->n].seq = seq;
	u->notes[u->n++].is_lost = is_lost;
	if (!ev_is_active(&u->timer)) {
		ev_timer_set(&u->timer, 0., 0.);
		ev_timer_start(s->loop, &u->timer);
	}
}

void unanswered_write(struct store *s)
{
	struct unanswered *u = &s->api->unanswered;

	if (u->n == 0)
		return;
	turn_end(s); /* so that no order is refused because the disk is too full for a note */
	for (size_t i = 0; i < u->n && !s->is_turn_broken; i++) {
		if (journal_put_unanswered(s->journal, u->notes[i].seq, u->notes[i].is_lost) < 0)
			s->is_turn_broken = true;
	}
	u->n = 0;
	turn_end(s);
}

void unanswered_finish(struct store *s)
{
	ev_timer_stop(s->loop, &s->api->unanswered.timer);
}
