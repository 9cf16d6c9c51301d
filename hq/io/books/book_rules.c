/* Gives ingest the rules that entries name, and reads an old version when one waits for it. Called by
 * book.c and book_write.c. */
#include <stdio.h>

#include "common/io/log.h"
#include "hq/io/books/book_private.h"
#include "hq/io/db/rule_rows.h"

#define RETRY_S 1.0

static struct ingest_rules find(void *ctx, uint32_t stream, uint64_t version)
{
	struct book *b = ctx;
	const struct hq_stream *own = b->h->streams[stream];
	const struct hq_stream *s = own->branch_of != NULL ? own->branch_of : own; /* that priced */
	struct published_rules *p = rule_sets_find(&b->h->rule_sets, version);
	struct ingest_rules r = { .state = RULES_AT_HAND,
				  .is_replaced = version < b->h->rules_version,
				  .starts_s = p != NULL ? p->starts_s : 0,
				  .by = { .store = s->certified_code,
					  .region = s->first_region,
					  .moved_to = s->moved_to,
					  .n_moves = s->n_moves } };

	if (version == 0) {
		r.by.rules = b->base_rules.set;
	} else if (version > s->rules.sent) {
		r.state = RULES_NOT_SENT;
	} else if (p == NULL || p->is_lost) {
		r.state = RULES_LOST;
	} else if (p->compiled.set == NULL) {
		r.state = RULES_NOT_LOADED;
	} else {
		p->used = ++b->h->rule_sets.uses;
		r.by.rules = p->compiled.set;
		r.by.book = p->compiled.book;
	}
	return r;
}

static void on_retry(struct ev_loop *loop, struct ev_timer *w, int revents)
{
	struct book *b = w->data;

	(void)loop;
	(void)revents;
	b->reading_rules = 0;
	book_kick(b);
}

static void on_rows(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct book *b = ctx;
	struct log_value v;

	if (err < 0)
		log_event(LOG_LEVEL_ERROR, "rules_unread", "version=%llu why=%s",
			  (unsigned long long)b->reading_rules, log_quote(&v, message));
	else
		rule_rows_load_one(b->h, b->reading_rules, rows);
	ev_timer_set(&b->rules_retry, err < 0 ? RETRY_S : 0., 0.);
	ev_timer_start(b->h->loop, &b->rules_retry);
}

void book_rules_read_lacking(struct book *b)
{
	char version[24];

	if (b->reading_rules != 0 || ingest_lacking_rules(b->h->ingest) == 0)
		return;
	b->reading_rules = ingest_lacking_rules(b->h->ingest);
	snprintf(version, sizeof(version), "%llu", (unsigned long long)b->reading_rules);
	db_query(b->h->db, rule_rows_one_sql, 1, (const char *const[]){ version }, on_rows, b);
}

void book_rules_init(struct book *b)
{
	rule_version_init_base(&b->base_rules);
	ev_init(&b->rules_retry, on_retry);
	b->rules_retry.data = b;
	ingest_set_rules(b->h->ingest, find, b);
}

void book_rules_finish(struct book *b)
{
	ev_timer_stop(b->h->loop, &b->rules_retry);
	rule_version_finish(&b->base_rules);
}
