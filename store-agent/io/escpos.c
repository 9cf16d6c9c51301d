#include "store-agent/io/escpos.h"

#include <string.h>

#define DLE 0x10
#define ESC 0x1b
#define FS 0x1c
#define GS 0x1d
#define BAND_HEADER_BYTES 8

static const uint8_t reset_and_centre[] = { ESC, '@', ESC, 'a', 1 };
static const uint8_t pulse[] = { ESC, 'p', 0, 50, 250 }; /* pin 2, for 100 ms */
static const uint8_t chinese_and_large[] = { FS, '&', GS, '!', 0x22 };
static const uint8_t left_and_tall[] = { ESC, 'a', 0, GS, '!', 0x01 };
static const uint8_t feed_and_cut[] = { ESC, 'd', 3, GS, 'V', 'B', 0 };

static uint8_t *put(uint8_t *to, const uint8_t *bytes, size_t len)
{
	memcpy(to, bytes, len);
	return to + len;
}

/* PT1. DLE EOT, DLE ENQ and DLE DC4 are real-time commands; the last can open the drawer. In an image, DLE is
 * a single dot, which we make two dots wide. */
static void remove_real_time_commands(uint8_t *band, size_t len)
{
	for (size_t i = 0; i + 1 < len; i++) {
		if (band[i] == DLE &&
		    (band[i + 1] == 0x04 || band[i + 1] == 0x05 || band[i + 1] == 0x14))
			band[i] |= DLE << 1;
	}
}

static uint8_t *put_band(uint8_t *to, const uint8_t *image, size_t row_bytes, size_t rows)
{
	const uint8_t header[BAND_HEADER_BYTES] = { GS, 'v',           '0', 0, (uint8_t)row_bytes,
						    0,  (uint8_t)rows, 0 };
	uint8_t *band = put(to, header, sizeof(header));

	to = put(band, image, row_bytes * rows);
	remove_real_time_commands(band, row_bytes * rows);
	return to;
}

/* PT1. No byte of a Chinese character is below 0x40. */
static uint8_t *put_text(uint8_t *to, const uint8_t *text, size_t len)
{
	const uint8_t *heading_end = memchr(text, '\n', len);

	to = put(to, chinese_and_large, sizeof(chinese_and_large));
	for (const uint8_t *c = text; c < text + len; c++) {
		*to++ = *c >= ' ' || *c == '\n' ? *c : ' ';
		if (c == heading_end)
			to = put(to, left_and_tall, sizeof(left_and_tall));
	}
	return to;
}

size_t escpos_bytes(const struct escpos_receipt *r)
{
	return sizeof(reset_and_centre) + sizeof(pulse) + sizeof(feed_and_cut) +
	       sizeof(chinese_and_large) + sizeof(left_and_tall) + r->text_bytes +
	       (r->rows / ESCPOS_BAND_ROWS + 1) * BAND_HEADER_BYTES + r->rows * r->row_bytes;
}

size_t escpos_write(const struct escpos_receipt *r, uint8_t *ret)
{
	uint8_t *to = put(ret, reset_and_centre, sizeof(reset_and_centre));

	if (r->opens_drawer) /* first, so that the cashier need not wait for the paper */
		to = put(to, pulse, sizeof(pulse));
	for (size_t row = 0; row < r->rows; row += ESCPOS_BAND_ROWS) {
		size_t left = r->rows - row;

		to = put_band(to, r->image + row * r->row_bytes, r->row_bytes,
			      left < ESCPOS_BAND_ROWS ? left : ESCPOS_BAND_ROWS);
	}
	if (r->text_bytes > 0)
		to = put_text(to, r->text, r->text_bytes);
	if (r->rows > 0 || r->text_bytes > 0)
		to = put(to, feed_and_cut, sizeof(feed_and_cut));
	return (size_t)(to - ret);
}
