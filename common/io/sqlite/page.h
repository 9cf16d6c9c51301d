/* Computes and checks the checksum that ends each page of the journal and the spool.
 *
 *   │ SQLite's 4,080 bytes │ checksum, 8 │ compensation, 8 │
 *
 * SQLite reserves the last 16 bytes, the trailer, and always sees zeroes there. It has computed its
 * own checksum of a WAL frame before we get the page. The compensation is chosen so that this
 * checksum is the same with the trailer as with zeroes. So any SQLite can read and checkpoint the
 * files. Numbers are in the machine's byte order. */
#ifndef TRIB_IO_SQLITE_PAGE_H
#define TRIB_IO_SQLITE_PAGE_H

#include <stdint.h>

#define PAGE_BYTES 4096
#define PAGE_TRAILER_BYTES 16
#define PAGE_DATA_BYTES (PAGE_BYTES - PAGE_TRAILER_BYTES)

enum page_state {
	PAGE_SOUND,
	PAGE_CORRECTED, /* one bit was wrong, and is right now */
	PAGE_DAMAGED, /* the page is unchanged */
};

/* The checksum of n bytes, a multiple of 8 up to PAGE_DATA_BYTES. It detects accidents, not
 * forgery. Call these functions from one thread only. */
uint64_t page_checksum(const void *p, unsigned n);

void page_write_trailer(uint8_t page[PAGE_BYTES]);
enum page_state page_verify(uint8_t page[PAGE_BYTES]);

#endif
