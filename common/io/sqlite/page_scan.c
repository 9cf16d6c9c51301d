#include "common/io/sqlite/page_scan.h"

#include "common/io/log.h"
#include "common/io/sqlite/damage.h"
#include "common/io/sqlite/wal_vfs.h"

#define STEP_PAGES 32
#define STEP_S 0.05
#define DAY_S (24 * 3600.)

bool page_scan_step(struct page_scan *s, uint32_t *page)
{
	int r = wal_vfs_check_pages(s->db, page, STEP_PAGES);

	if (r == ERR_DAMAGED) {
		s->damaged_page = *page;
		log_event(LOG_LEVEL_CRITICAL, "page_damaged", "file=%s page=%u",
			  sqlite3_db_filename(s->db, "main"), *page);
		if (s->leaves_note)
			damage_note_page(s->db, *page);
	}
	return r == ERR_AGAIN;
}

static void on_timer(struct ev_loop *loop, ev_timer *w, int revents)
{
	struct page_scan *s = w->data;
	(void)revents;

	w->repeat = STEP_S;
	if (!page_scan_step(s, &s->next_page)) {
		s->next_page = 1;
		w->repeat = DAY_S;
	}
	ev_timer_again(loop, w);
}

void page_scan_start(struct page_scan *s, struct ev_loop *loop, sqlite3 *db, bool leaves_note)
{
	*s = (struct page_scan){ .db = db, .leaves_note = leaves_note, .next_page = 1 };
	ev_timer_init(&s->timer, on_timer, STEP_S, 0.);
	ev_set_priority(&s->timer, EV_MAXPRI); /* before the turn's transaction begins */
	s->timer.data = s;
	ev_timer_start(loop, &s->timer);
}

void page_scan_stop(struct page_scan *s, struct ev_loop *loop)
{
	ev_timer_stop(loop, &s->timer);
}
