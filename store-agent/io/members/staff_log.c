#include "store-agent/io/members/staff_log.h"

#include <string.h>

#include "store-agent/io/members/members.h"
#include "store-agent/io/turn/store.h"

static bool is_alike(const struct staff_event *a, const struct staff_event *b)
{
	return strcmp(a->kind, b->kind) == 0 && strcmp(a->staff, b->staff) == 0 &&
	       strcmp(a->approved_by, b->approved_by) == 0 &&
	       strcmp(a->colleague, b->colleague) == 0;
}

/* Repeats may fill only half of the memory, so that a flood leaves space for other events. */
static void keep_unwritten(struct staff_log *l, const struct staff_event *e)
{
	for (size_t i = l->n_unwritten; l->n_unwritten >= STAFF_LOG_UNWRITTEN / 2 && i-- > 0;) {
		if (is_alike(&l->unwritten[i], e)) {
			l->unwritten[i].times++;
			return;
		}
	}
	if (l->n_unwritten < STAFF_LOG_UNWRITTEN)
		l->unwritten[l->n_unwritten++] = *e;
}

void staff_log_commit(struct store *s, const struct staff_event *e)
{
	struct staff_log *l = &s->members->staff_log;
	int r = 0;

	turn_end(s);
	for (size_t i = 0; i < l->n_unwritten && r == 0; i++)
		r = journal_put_staff_event(s->journal, &l->unwritten[i]);
	if (r == 0 && journal_put_staff_event(s->journal, e) == 0 && turn_commit(s) == 0) {
		l->n_unwritten = 0;
	} else {
		journal_rollback(s->journal);
		keep_unwritten(l, e);
	}
}

bool staff_log_ask(struct store *s, Trib__V1__MemberAsk *ask)
{
	struct staff_log *l = &s->members->staff_log;

	l->n_asked = l->n_unwritten < STAFF_LOG_PAGE ? l->n_unwritten : STAFF_LOG_PAGE;
	memcpy(l->asked, l->unwritten, l->n_asked * sizeof(l->asked[0]));
	if (l->n_asked == 0)
		l->n_asked = journal_unsent_staff_events(s->journal, l->asked, STAFF_LOG_PAGE);
	for (size_t i = 0; i < l->n_asked; i++) {
		struct staff_event *e = &l->asked[i];
		Trib__V1__StaffEvent *m = &l->messages[i];

		trib__v1__staff_event__init(m);
		m->id = e->id;
		m->at_ms = e->at_ms;
		m->kind = e->kind;
		m->lane = e->lane;
		m->times = e->times;
		m->staff = e->staff;
		m->approved_by = e->approved_by;
		m->colleague = e->colleague;
		m->detail = e->detail;
		m->address = e->address;
		l->list[i] = m;
	}
	ask->staff_events = l->list;
	ask->n_staff_events = l->n_asked;
	return l->n_asked > 0;
}

int staff_log_on_kept(struct store *s, const Trib__V1__MemberAnswer *a)
{
	struct staff_log *l = &s->members->staff_log;
	size_t at = 0; /* the question has the unwritten events in their order */
	int r = 0;

	(void)a;
	for (size_t i = 0; i < l->n_asked && r == 0; i++) {
		struct staff_event *e = &l->unwritten[at];

		if (at == l->n_unwritten || e->id != l->asked[i].id)
			r = journal_staff_event_is_sent(s->journal, &l->asked[i]);
		else if (e->times == l->asked[i].times)
			memmove(e, e + 1, (--l->n_unwritten - at) * sizeof(*e));
		else
			at++;
	}
	return r;
}
