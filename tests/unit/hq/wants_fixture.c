#include "tests/unit/hq/wants_fixture.h"

#include <stdlib.h>
#include <string.h>

const uint8_t member[ACCOUNT_ID_BYTES] = { 1 };

int wants_fixture_set_up(void **state)
{
	struct wants_fixture *d = calloc(1, sizeof(*d));

	d->memory = calloc(1, wants_size());
	d->t = wants_init(d->memory);
	d->now_ms = 5000;
	d->account =
		(struct wants_account){ .is_known = true, .is_active = true, .pool = &d->pool };
	account_init(&d->pool, member, "default");
	*state = d;
	return 0;
}

int wants_fixture_tear_down(void **state)
{
	struct wants_fixture *d = *state;

	free(d->memory);
	free(d);
	return 0;
}

/* ---- events ---- */

void step(struct wants_fixture *d, struct wants_event ev)
{
	ev.now_ms = d->now_ms;
	wants_step(d->t, &ev, &d->fx);
}

struct wants_asked value(uint32_t stream, uint64_t id, int64_t shortfall)
{
	struct wants_asked a = { .stream = stream,
				 .id = id,
				 .ttl_ms = TTL_MS,
				 .unit = TRIB__V1__UNIT__UNIT_VALUE,
				 .shortfall = shortfall,
				 .today = TODAY };

	memcpy(a.account, member, sizeof(member));
	return a;
}

void ask(struct wants_fixture *d, struct wants_asked a)
{
	step(d, (struct wants_event){ .kind = WANTS_ASKED, .asked = a });
}

const struct wants_effect *only(struct wants_fixture *d, enum wants_effect_kind kind)
{
	assert_int_equal(d->fx.n, 1);
	assert_int_equal(d->fx.list[0].kind, kind);
	return &d->fx.list[0];
}

void read_it(struct wants_fixture *d)
{
	uint32_t want = only(d, WANTS_DO_READ)->want;

	step(d, (struct wants_event){ .kind = WANTS_READ, .want = want, .account = &d->account });
}

void store_it(struct wants_fixture *d, uint32_t want, uint64_t down_seq)
{
	step(d, (struct wants_event){ .kind = WANTS_STORED, .want = want, .down_seq = down_seq });
}

void book_it(struct wants_fixture *d)
{
	step(d, (struct wants_event){ .kind = WANTS_BOOKED, .booked = member });
}

void wait_for_it(struct wants_fixture *d)
{
	assert_true(wants_deadline_ms(d->t) != UINT64_MAX);
	d->now_ms = wants_deadline_ms(d->t);
	step(d, (struct wants_event){ .kind = WANTS_TICK });
}

void answer(struct wants_fixture *d, uint32_t stream, uint64_t recall_seq,
	    enum wants_recall_outcome outcome, uint64_t receipt_seq)
{
	step(d, (struct wants_event){ .kind = WANTS_RECALL_ANSWERED,
				      .answer = { .stream = stream,
						  .recall_seq = recall_seq,
						  .outcome = outcome,
						  .account = member,
						  .incarnation = 1,
						  .seq = receipt_seq } });
}

void fill_pool(struct wants_fixture *d, int64_t principal)
{
	const struct slice s = { .lot = LOT,
				 .unit = TRIB__V1__UNIT__UNIT_VALUE,
				 .issuer = 101,
				 .expires = LOT_NEVER,
				 .principal_expires = LOT_NEVER,
				 .issued_principal = 100000,
				 .principal = principal };

	assert_int_equal(account_put(&d->pool, &s), 0);
}

void add_holder(struct wants_fixture *d, uint32_t stream, int64_t amount, bool is_reachable)
{
	d->account.holders[d->account.n_holders++] = (struct wants_holder){
		.stream = stream, .amount = amount, .is_reachable = is_reachable
	};
}

int64_t granted(const struct wants_effect *e)
{
	int64_t sum = 0;

	for (size_t i = 0; i < e->n_moves; i++)
		sum += e->moves[i].principal + e->moves[i].bonus;
	return sum;
}
