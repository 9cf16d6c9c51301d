/* Admin API: saves an article's picture and description. Called by gate.c.
 *
 * HQ decodes no pixels, and serves a picture only within JSON. It checks the size that the file states, because a few
 * kilobytes can make each counter allocate gigabytes. */
#include <string.h>

#include "hq/api/gate.h"
#include "hq/api/rules/rules.h"
#include "hq/api/rules/article_details.sql.h"

#define SMALL_MAX_BYTES (15 * 1024)
#define LARGE_MAX_BYTES (80 * 1024)
#define SMALL_MAX_PIXELS 240
#define LARGE_MAX_PIXELS 750

static size_t number_at(const uint8_t *p)
{
	return (size_t)p[0] << 8 | p[1];
}

/* Whether this is a whole JPEG, whose first frame has at most so many pixels each way. A segment is 0xFF, a marker, and
 * its length with these two bytes (ITU-T T.81, annex B). The markers 0xC0 to 0xC2 begin the frames that browsers
 * show. */
static bool is_jpeg(const uint8_t *b, size_t len, size_t max_pixels)
{
	if (len < 4 || number_at(b) != 0xffd8 || number_at(b + len - 2) != 0xffd9)
		return false;
	for (size_t at = 2; at + 9 <= len && b[at] == 0xff; at += 2 + number_at(b + at + 2)) {
		uint8_t marker = b[at + 1];
		bool is_table = marker == 0xc4 || marker == 0xdb || marker == 0xdd;
		bool is_remark = (marker >= 0xe0 && marker <= 0xef) || marker == 0xfe;

		if (!is_table && !is_remark)
			return marker >= 0xc0 && marker <= 0xc2 &&
			       number_at(b + at + 5) - 1 < max_pixels &&
			       number_at(b + at + 7) - 1 < max_pixels;
	}
	return false;
}

/* False: the request is answered. */
static bool check_picture(struct call *c, const char *name, size_t max_bytes, size_t max_pixels)
{
	uint8_t *bytes = call_alloc(c, max_bytes);

	if (is_jpeg(bytes, api_from_base64(call_json(c, name), bytes, max_bytes), max_pixels))
		return true;
	call_refuse(c, CODE_BAD_VALUE, name, "须为 base64 编码的 JPEG 图片，且不超过规定的尺寸",
		    "must be a JPEG in base64, and no larger than allowed");
	return false;
}

/* The audit log gets the result, because the request is too long for it. */
static void on_set(struct call *c, const PGresult *rows)
{
	json_t *details = json_loads(pg_text(rows, 0, 0), 0, NULL);

	api_caller(c->req)->details = json_deep_copy(details);
	call_reply(c, details);
}

void call_set_article_details(struct call *c)
{
	bool has_picture = (call_has(c, "small") && !call_is(c, "small", "")) ||
			   (call_has(c, "large") && !call_is(c, "large", ""));

	if (!has_picture || (check_picture(c, "small", SMALL_MAX_BYTES, SMALL_MAX_PIXELS) &&
			     check_picture(c, "large", LARGE_MAX_BYTES, LARGE_MAX_PIXELS)))
		call_query_row(c, via_decisions, STATEMENT(set_article_details), on_set);
}
