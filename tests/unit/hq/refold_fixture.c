#include "tests/unit/hq/refold_fixture.h"

#include <stdlib.h>
#include <string.h>

#define DAY 20000

static void *alloc_zeroed(size_t bytes)
{
	void *p = calloc(1, bytes);

	assert_non_null(p);
	return p;
}

const struct grower grower = { alloc_zeroed, free };
uint8_t account[ACCOUNT_ID_BYTES] = { 1, 2, 3 };
struct refold refold;

int refold_set_up(void **state)
{
	(void)state;
	refold_init(&refold, &grower);
	refold_begin(&refold);
	return 0;
}

int refold_tear_down(void **state)
{
	(void)state;
	refold_finish(&refold);
	return 0;
}

void entry_begin(Trib__V1__Entry *e, int32_t node, uint64_t seq)
{
	trib__v1__entry__init(e);
	e->node = node;
	e->incarnation = 1;
	e->seq = seq;
	e->business_day = DAY;
	e->has_account = 1;
	e->account = (ProtobufCBinaryData){ sizeof(account), account };
}

int64_t held_of_lot(struct growing *cells, int32_t node)
{
	const struct refold_holding *h;
	struct holding_key key;

	memset(&key, 0, sizeof(key));
	key.lot = LOT;
	key.node = node;
	key.unit = TRIB__V1__UNIT__UNIT_VALUE;
	memcpy(key.account, account, sizeof(account));
	h = growing_find(cells, &key);
	return h != NULL ? h->principal : 0;
}

const struct refold_liability *money_owed(void)
{
	const struct refold_liability_key key = { 1, LEDGER_UNIT_MONEY };

	return growing_find(&refold.liabilities, &key);
}
