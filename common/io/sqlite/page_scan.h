/* Reads all pages of a database after the start and then once a day, so that damage is found
 * before a page is needed. It reads 128 KiB at a time, and the loop serves requests in between. */
#ifndef TRIB_IO_PAGE_SCAN_H
#define TRIB_IO_PAGE_SCAN_H

#include <ev.h>
#include <sqlite3.h>
#include <stdbool.h>
#include <stdint.h>

struct page_scan {
	ev_timer timer;
	sqlite3 *db; /* borrowed; from wal_vfs_open() */
	bool leaves_note; /* of a damaged page (damage.h) */
	uint32_t next_page;
	uint32_t damaged_page; /* the first that was found; 0: none */
};

void page_scan_start(struct page_scan *s, struct ev_loop *loop, sqlite3 *db, bool leaves_note);
void page_scan_stop(struct page_scan *s, struct ev_loop *loop);

/* Check some pages from *page on, which begins at 1. False: the scan is over, because the file has
 * ended or a page is damaged. */
bool page_scan_step(struct page_scan *s, uint32_t *page);

#endif
