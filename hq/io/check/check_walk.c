/* Follows one hash chain with its signed heads. Called by check_journal.c and check_down.c. */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "common/io/link/envelope.h"
#include "common/io/sign.h"
#include "hq/io/check/check_run.h"

void check_walk_begin(const struct check_run *c, struct check_walk *w,
		      const uint8_t seed[HEAD_BYTES], const struct position *proven)
{
	*w = (struct check_walk){ .at = *proven };
	if (c->skips_proven)
		return;
	w->at.seq = 0;
	memcpy(w->at.head, seed, HEAD_BYTES);
}

bool check_walk_is_proven(struct check_run *c, const struct check_walk *w,
			  const struct position *proven)
{
	if (!c->is_continued || w->at.seq > proven->seq)
		return false;
	if (w->at.seq == proven->seq && memcmp(w->at.head, proven->head, HEAD_BYTES) != 0 &&
	    c->n_differences == 0)
		c->full_proof_reason = "logs_differ";
	return true;
}

bool check_beyond(const struct check_run *c, int32_t store, bool is_down, const char *column,
		  unsigned margin, struct sqltext *ret)
{
	bool has_more = !c->goes_on;

	sqltext_add(ret, c->goes_on ? "(false" : "(true");
	for (size_t k = check_first_incarnation(c, store);
	     c->skips_proven && k < c->n_incarnations && c->incarnations[k].store == store; k++) {
		const struct check_incarnation *i = &c->incarnations[k];
		uint64_t from = is_down ? i->proven.down.seq : i->proven.journal.seq;

		if (c->is_continued) { /* a full proof also reads rows that should not exist */
			sqltext_addf(ret, " AND NOT (incarnation = %u AND %s <= %" PRIu64 ")",
				     i->incarnation, margin > 0 ? "last_seq" : column, from);
			continue;
		}
		if ((is_down ? i->down.seq : i->booked.seq) <= from)
			continue;
		has_more = true;
		sqltext_addf(ret, " OR incarnation = %u AND %s > %lld", i->incarnation, column,
			     (long long)from - margin);
		if (margin > 0) /* a row that is proven as a whole may be archived */
			sqltext_addf(ret, " AND last_seq > %" PRIu64, from);
	}
	sqltext_add(ret, ")");
	return has_more;
}

static const char *head_text(const void *head, char ret[24])
{
	const uint8_t *h = head;

	snprintf(ret, 24, "%02x%02x%02x%02x%02x%02x…", h[0], h[1], h[2], h[3], h[4], h[5]);
	return ret;
}

#define POSITION "store %s, incarnation %u"

void check_walk_item(struct check_run *c, struct check_walk *w, const char *what,
		     const struct check_incarnation *i, uint64_t seq, const void *bytes, size_t len,
		     const void *head, size_t head_len)
{
	bool is_whole = head != NULL && head_len == HEAD_BYTES;
	char expected[24], found[24];

	if (seq != w->at.seq + 1) {
		check_differ(c, what, "present", "missing", POSITION ", entries %llu to %llu",
			     check_code(c, i->store), i->incarnation,
			     (unsigned long long)w->at.seq + 1, (unsigned long long)seq - 1);
		w->has_alternative = false;
		w->is_lost = true;
	}
	w->at.seq = seq;
	if (w->is_lost) {
		if (is_whole)
			memcpy(w->at.head, head, HEAD_BYTES);
		w->is_lost = !is_whole;
		return;
	}
	chain_next(w->at.head, bytes, len, w->at.head);
	if (w->has_alternative)
		chain_next(w->alternative, bytes, len, w->alternative);
	if (head == NULL)
		return;
	/* Does the chain go on from the changed head? */
	if (w->has_alternative && is_whole && memcmp(w->alternative, head, HEAD_BYTES) == 0)
		memcpy(w->at.head, head, HEAD_BYTES);
	w->has_alternative = is_whole && memcmp(w->at.head, head, HEAD_BYTES) != 0;
	if (is_whole && !w->has_alternative)
		return;
	if (w->has_alternative)
		memcpy(w->alternative, head, HEAD_BYTES);
	check_differ(c, what, head_text(w->at.head, expected),
		     is_whole ? head_text(head, found) : "no head", POSITION ", entry %llu, head",
		     check_code(c, i->store), i->incarnation, (unsigned long long)seq);
}

void check_differ_signature(struct check_run *c, const struct check_signature *of,
			    const char *fault)
{
	check_differ(c, "signature", "the signed head", fault, POSITION ", %s %" PRIu64,
		     check_code(c, of->i->store), of->i->incarnation,
		     of->direction == TRIB__V1__DIRECTION__UP ? "entry" : "down message", of->seq);
}

static const char *payload_fault(struct check_run *c, const struct check_signature *of,
				 const Trib__V1__Signed *s, const uint8_t **ret)
{
	const Trib__V1__SignedHead *h;

	if (payload_unpack_head(&c->arena, s->payload.data, s->payload.len, &h) < 0)
		return "a payload that is not a head";
	if (memcmp(h->chain.data, c->chain, sizeof(c->chain)) != 0 ||
	    (int)h->stream->direction != of->direction || h->stream->node != of->i->store ||
	    h->stream->incarnation != of->i->incarnation || h->seq != of->seq)
		return "the head of another entry";
	*ret = h->head.data;
	return NULL;
}

/* What is wrong with a signed head, or NULL: then *ret is the head that was signed. If that is the
 * head that we have computed, the walk does not depend on the signature, which may be verified later. */
static const char *signed_fault(struct check_run *c, const struct check_walk *w,
				const struct check_signature *of, const void *bytes, size_t len,
				const uint8_t **ret)
{
	const Trib__V1__Signed *s;
	const char *fault;

	arena_reset(&c->arena);
	if (payload_unpack_signed(&c->arena, bytes, len, &s) < 0)
		return "no signed head";
	fault = payload_fault(c, of, s, ret);
	if (fault == NULL && !w->is_lost && memcmp(*ret, w->at.head, HEAD_BYTES) == 0 &&
	    check_signatures_add(c, of, s))
		return NULL;
	return verify_signed(s, SIGN_DOMAIN_HEAD, of->key) < 0 ? CHECK_INVALID_SIGNATURE : fault;
}

void check_walk_signed(struct check_run *c, struct check_walk *w, const char *what,
		       const struct check_incarnation *i, int direction, const uint8_t key[32],
		       const void *bytes, size_t len)
{
	const struct check_signature of = { i, direction, w->at.seq, key };
	const uint8_t *head = NULL;
	const char *fault = signed_fault(c, w, &of, bytes, len, &head);
	char expected[24], found[24];

	w->signed_seq = w->at.seq;
	if (fault == NULL && w->is_lost) {
		memcpy(w->at.head, head, HEAD_BYTES);
		w->is_lost = false;
	} else if (fault == NULL && memcmp(head, w->at.head, HEAD_BYTES) != 0 &&
		   !(w->has_alternative && memcmp(head, w->alternative, HEAD_BYTES) == 0)) {
		check_differ(c, what, head_text(head, expected), head_text(w->at.head, found),
			     POSITION ", entry %llu, head", check_code(c, i->store), i->incarnation,
			     (unsigned long long)w->at.seq);
		memcpy(w->alternative, head, HEAD_BYTES);
		w->has_alternative = true;
	}
	if (fault != NULL)
		check_differ_signature(c, &of, fault);
}

void check_walk_end(struct check_run *c, const struct check_walk *w, const char *what,
		    const struct check_incarnation *i, const struct position *cursor)
{
	char expected[64], found[64], head[24];

	if (w->at.seq == cursor->seq &&
	    (memcmp(w->at.head, cursor->head, HEAD_BYTES) == 0 ||
	     (w->has_alternative && memcmp(w->alternative, cursor->head, HEAD_BYTES) == 0)))
		return;
	snprintf(expected, sizeof(expected), "%llu, %s", (unsigned long long)w->at.seq,
		 head_text(w->at.head, head));
	snprintf(found, sizeof(found), "%llu, %s", (unsigned long long)cursor->seq,
		 head_text(cursor->head, head));
	check_differ(c, "cursor", expected, found, POSITION ", end of its %s",
		     check_code(c, i->store), i->incarnation,
		     strcmp(what, "journal") == 0 ? "journal" : "down log");
}
