#include "store-agent/core/history.h"

#include <string.h>

#define FIRST_PAGE_BYTES (16u * 1024)
#define PAGE_MS 400u /* that a page may take, besides the line's latency */

struct position history_fence(const Trib__V1__Certificate *c)
{
	struct position ret = { 0 };

	if (c->has_prev_incarnation && c->prev_head.len == HEAD_BYTES) {
		ret.seq = history_ref(c->prev_incarnation, c->prev_seq);
		memcpy(ret.head, c->prev_head.data, HEAD_BYTES);
	}
	return ret;
}

static int prove_seed(const Trib__V1__HistoryEntries *page, struct arena *a, struct position *ret)
{
	const Trib__V1__Certificate *c = trib__v1__certificate__unpack(
		&a->allocator, page->certificate.len, page->certificate.data);
	uint8_t seed[HEAD_BYTES];

	if (c == NULL)
		return ERR_CHAIN;
	chain_seed(TRIB__V1__DIRECTION__UP, page->certificate.data, page->certificate.len, seed);
	if (!head_equal(seed, page->prev_head.data))
		return ERR_CHAIN;
	*ret = history_fence(c);
	return 0;
}

int history_prove(const Trib__V1__HistoryEntries *page, struct arena *a, struct position *unproven,
		  uint8_t ret_heads[HISTORY_PAGE_MAX_ENTRIES][HEAD_BYTES])
{
	uint64_t before = history_ref(page->incarnation, page->first_seq - 1);
	const uint8_t *head = page->prev_head.data;

	for (size_t i = 0; i < page->n_items; i++) {
		chain_next(head, page->items[i].data, page->items[i].len, ret_heads[i]);
		head = ret_heads[i];
	}
	if (before + page->n_items != unproven->seq)
		return 0;
	if (!head_equal(head, unproven->head))
		return ERR_CHAIN;
	if (page->first_seq == 1)
		return prove_seed(page, a, unproven);
	unproven->seq = before;
	memcpy(unproven->head, page->prev_head.data, HEAD_BYTES);
	return 0;
}

void backfill_pace_init(struct backfill_pace *p)
{
	*p = (struct backfill_pace){ .page_bytes = FIRST_PAGE_BYTES,
				     .pause_ms = BACKFILL_PAUSE_MIN_MS,
				     .quickest_ms = UINT64_MAX };
}

void backfill_pace_answered(struct backfill_pace *p, uint64_t took_ms)
{
	if (took_ms < p->quickest_ms)
		p->quickest_ms = took_ms;
	/* Subtract the latency, but at most PAGE_MS: the quickest page may have been slow
	 * itself. */
	took_ms -= p->quickest_ms < PAGE_MS ? p->quickest_ms : PAGE_MS;
	if (took_ms < PAGE_MS / 2 && p->page_bytes < HISTORY_PAGE_MAX_BYTES)
		p->page_bytes *= 2;
	else if (took_ms > PAGE_MS && p->page_bytes > HISTORY_PAGE_MIN_BYTES)
		p->page_bytes /= 2;
	p->pause_ms = BACKFILL_PAUSE_MIN_MS;
}

bool backfill_pace_wants_entries(const struct backfill_pace *p, const struct history_look *l)
{
	if (p->is_disproved)
		return false;
	if (l->is_awaited) /* tills repeat their last orders */
		return l->is_newest;
	return l->has_room && l->now_ms - p->indexed_ms < 2 * BACKFILL_PAUSE_MAX_MS;
}

uint32_t backfill_pace_pause(struct backfill_pace *p)
{
	uint32_t ms = p->pause_ms;

	p->pause_ms = ms + ms / 4 < BACKFILL_PAUSE_MAX_MS ? ms + ms / 4 : BACKFILL_PAUSE_MAX_MS;
	return ms;
}
