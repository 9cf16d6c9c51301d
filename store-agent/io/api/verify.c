#include "store-agent/io/api/verify.h"

#include <stdio.h>
#include <string.h>

#include "common/io/http/api_error.h"
#include "common/io/http/http_server.h"
#include "store-agent/io/api/answer.h"
#include "store-agent/io/api/api.h"
#include "store-agent/io/journal/journal_verify.h"
#include "store-agent/io/turn/store.h"

#define STEP_ENTRIES 2000

static void reply_all(struct store *s, const struct json_writer *w)
{
	struct verify *v = &s->api->verify;

	for (size_t i = 0; i < v->n_waiting; i++)
		answer_text(s, v->waiting[i], 200, w);
	v->n_waiting = 0;
}

static void put_difference(void *ctx, const char *what, const char *where)
{
	struct json_writer *w = ctx;

	writer_comma(w);
	writer_raw(w, "{");
	writer_key_string(w, "what", what);
	writer_key_string(w, "where", where);
	writer_raw(w, "}");
}

static bool is_damaged(const struct store *s)
{
	return s->scan.damaged_page != 0 || s->agent->is_salvaged;
}

static void conclude(struct store *s)
{
	struct verify *v = &s->api->verify;
	struct json_writer w = { 0 };
	struct json_writer list = { 0 };
	uint64_t entries = 0;
	char where[32] = "the damaged journal";
	size_t n = 1;

	if (is_damaged(s)) {
		if (s->scan.damaged_page != 0)
			snprintf(where, sizeof(where), "page %u", s->scan.damaged_page);
		put_difference(&list, "page", where);
		journal_verify_cancel(v->run);
	} else {
		n = journal_verify_finish(v->run, VERIFY_MAX_DIFFERENCES, put_difference, &list,
					  &entries);
	}
	v->run = NULL;
	writer_raw(&w, "{");
	writer_key_int(&w, "entries", (int64_t)entries);
	writer_key_bool(&w, "ok", n == 0);
	writer_key(&w, "differences");
	writer_raw(&w, "[");
	if (list.len > 0)
		writer_bytes(&w, list.data, list.len);
	writer_raw(&w, "]}");
	reply_all(s, &w);
	writer_finish(&w);
	writer_finish(&list);
}

static void on_timer(struct ev_loop *loop, ev_timer *w, int revents)
{
	struct store *s = w->data;
	struct verify *v = &s->api->verify;
	(void)revents;

	if (journal_has_writes(s->journal)) /* steps need to be outside of a transaction */
		turn_end(s);
	if (v->page != 0 && !page_scan_step(&s->scan, &v->page))
		v->page = 0;
	if (is_damaged(s) || (v->page == 0 && journal_verify_step(v->run, STEP_ENTRIES)))
		conclude(s);
	else
		ev_timer_start(loop, w);
}

void verify_init(struct store *s)
{
	ev_timer_init(&s->api->verify.timer, on_timer, 0., 0.);
	s->api->verify.timer.data = s;
}

void verify_request(struct store *s, struct http_request *http)
{
	struct verify *v = &s->api->verify;

	if (v->n_waiting == VERIFY_MAX_WAITING) {
		answer_error(s, http, CODE_RATE_LIMITED, NULL, NULL);
		return;
	}
	v->waiting[v->n_waiting++] = http;
	if (v->run != NULL)
		return;
	turn_end(s);
	v->page = 1;
	v->run = journal_verify_start(s->journal, &s->identity.agent);
	ev_timer_start(s->loop, &v->timer);
}

void verify_finish(struct store *s)
{
	struct verify *v = &s->api->verify;

	ev_timer_stop(s->loop, &v->timer);
	journal_verify_cancel(v->run);
	v->run = NULL;
}
