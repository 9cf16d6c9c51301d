/* Writes a receipt in ESC/POS, the language of receipt printers: a drawer pulse, an image or a text, and a cut.
 *
 * Invariants
 *   PT1  An image is never a command. Each band's header says how many bytes follow it, and the image loses
 *        the byte pairs that a printer obeys even within an image. A text loses its control characters.
 */
#ifndef TRIB_STORE_ESCPOS_H
#define TRIB_STORE_ESCPOS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define ESCPOS_NARROW_DOTS 384 /* paper of 58 mm */
#define ESCPOS_WIDE_DOTS 576 /* 80 mm */
#define ESCPOS_BAND_ROWS 128 /* small printers hold no more */

/* So many zero bytes complete any band that was cut short. Outside of a band, a printer ignores them. */
#define ESCPOS_FILLER_BYTES (ESCPOS_BAND_ROWS * ESCPOS_WIDE_DOTS / 8 + 8)

struct escpos_receipt {
	const uint8_t *
		image; /* rows from the top; a byte's highest bit is its left dot, and 1 is black */
	size_t row_bytes, rows; /* without rows and text, nothing is printed or cut */
	const uint8_t *text; /* lines in GBK, of which the first is a large heading */
	size_t text_bytes;
	bool opens_drawer;
};

/* The most bytes that escpos_write() needs. */
size_t escpos_bytes(const struct escpos_receipt *r);

/* Write the commands, and return their length. */
size_t escpos_write(const struct escpos_receipt *r, uint8_t *ret);

#endif
