/* Writes the bar's slip of an online order that the host has started by itself; declared in order_runner.h.
 *
 * Counters draw their slips as images. The host has no font, so it sends Chinese text in the printer's own. */
#include <iconv.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "common/io/json_text.h"
#include "common/io/time_zone.h"
#include "common/io/xalloc.h"
#include "store-agent/io/api/api.h"
#include "store-agent/io/journal/journal_ordering.h"

static void put_line(FILE *f, const json_t *line, bool *is_article_gone)
{
	json_int_t left = json_integer_value(json_object_get(line, "qty")) -
			  json_integer_value(json_object_get(line, "refunded"));
	bool is_option = json_is_true(json_object_get(line, "option"));
	const json_t *names = json_object_get(line, "name");
	const char *name = names != NULL ? json_text(names, "zh") : json_text(line, "sku");

	if (!is_option)
		*is_article_gone = left <= 0;
	if (left <= 0 || *is_article_gone)
		return;
	if (is_option)
		fprintf(f, "    %s\n", name);
	else
		fprintf(f, "%lld x %s\n", (long long)left, name);
}

/* In UTF-8, for free(). */
static char *make_text(const struct online_order *o, const json_t *data, size_t *ret_len)
{
	time_t local = (time_t)(o->pickup_ms / 1000 + 60 * time_zone_offset_min(o->pickup_ms));
	char *text = NULL, pickup[32];
	FILE *f = xcheck(open_memstream(&text, ret_len));
	bool is_article_gone = false;
	const json_t *line;
	struct tm tm;
	size_t i;

	strftime(pickup, sizeof(pickup), "%m-%d %H:%M", gmtime_r(&local, &tm));
	fprintf(f, "W%03u\n线上点单 %s\n核对码 %s\n\n", (unsigned)o->pickup_no, pickup,
		json_text(data, "digits"));
	json_array_foreach(json_object_get(data, "lines"), i, line)
		put_line(f, line, &is_article_gone);
	fprintf(f, "\n%s\n", json_text(data, "note"));
	fclose(f);
	return xcheck(text);
}

/* Convert UTF-8 into `to`, which has room for len bytes, and return that length. What GBK lacks becomes "?". */
static size_t to_gbk(char *from, size_t len, char *to)
{
	iconv_t converter = iconv_open("GBK", "UTF-8");
	bool can_convert = converter != (iconv_t)-1;
	size_t room = len;
	char *at = to;

	while (len > 0) {
		if (can_convert && iconv(converter, &from, &len, &at, &room) != (size_t)-1)
			break;
		*at++ = (*from & 0x80) == 0 ? *from : '?';
		room--;
		do
			from++;
		while (--len > 0 && (*from & 0xc0) == 0x80);
	}
	if (can_convert)
		iconv_close(converter);
	return (size_t)(at - to);
}

int order_slip_put(struct store *s, const struct online_order *o)
{
	char title[32], *text, *gbk;
	struct journal_slip slip = { .name = o->number,
				     .at_ms = store_time_ms(s),
				     .lane = ONLINE_ORDER_LANE,
				     .is_for_bar = true,
				     .title = title };
	json_t *data;
	size_t len;
	int r;

	if (printers_find_for(s, &slip) == NULL || !journal_has_room_for_slip(s->journal) ||
	    journal_read_slip(s->journal, o->number, NULL, NULL))
		return 0;
	snprintf(title, sizeof(title), "制作单 W%03u", (unsigned)o->pickup_no);
	data = journal_online_order_data(s->journal, o->number);
	text = make_text(o, data, &len);
	gbk = xmalloc(len);
	slip.paper.text = (const uint8_t *)gbk;
	slip.paper.text_bytes = to_gbk(text, len, gbk);
	r = journal_put_slip(s->journal, &slip);
	free(gbk);
	free(text);
	json_decref(data);
	return r;
}
