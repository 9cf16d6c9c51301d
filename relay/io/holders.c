#include "relay/io/holders.h"

#include "common/core/money.h"
#include "relay/io/relayd.h"

struct finding {
	struct relayd *d;
	struct holders *ret;
	size_t n_homes;
};

int64_t peer_heard_ms(const struct peer *p)
{
	return p->heard_ms != 0 ? relayd_since_ms(p->heard_ms) : 0;
}

int64_t peer_seen_ms(const struct peer *p)
{
	int64_t heard_ms = peer_heard_ms(p);

	/* A time in the future was noted while our own clock was ahead. */
	return heard_ms > p->region.seen_ms || p->region.seen_ms > relayd_wall_ms() ?
		       heard_ms :
		       p->region.seen_ms;
}

static void add(int64_t *sum, int64_t by)
{
	if (money_add(*sum, by, sum) < 0)
		*sum = INT64_MAX; /* only if thousands of stores lie */
}

static void add_holder(void *ctx, int32_t node, uint32_t incarnation, int64_t view,
		       const struct region_holding *h)
{
	struct finding *f = ctx;
	struct holders *to = f->ret;
	const struct peer *p = peers_find(&f->d->peers, node, incarnation);
	struct region_value v = region_least(&h->value);
	struct relay_store_view link;

	/* Skip former incarnations: what they held is not at the store any more. */
	if (p == NULL || !peer_is_store(p) || p->region.no != view ||
	    relay_find(f->d->core, node, incarnation, &link) != 0)
		return;
	to->is_known = true;
	if (h->is_home) {
		f->n_homes++;
		to->home_store = p->store;
	}
	if (v.principal == 0 && v.bonus == 0 && v.points == 0)
		return;
	add(&to->sum.principal, v.principal);
	add(&to->sum.bonus, v.bonus);
	add(&to->sum.points, v.points);
	to->list[to->n++] = (struct holder){ .peer = p,
					     .value = v,
					     .is_offline = link.link != RELAY_STORE_ONLINE,
					     .offline_since_ms = peer_seen_ms(p) };
}

int holders_find(struct relayd *d, const uint8_t account[ACCOUNT_ID_BYTES], struct arena *a,
		 struct holders *ret)
{
	struct finding f = { .d = d, .ret = ret };

	*ret = (struct holders){ .is_known = false };
	ret->list = arena_alloc(a, d->peers.n * sizeof(*ret->list) + 1);
	if (ret->list == NULL)
		return ERR_FULL;
	region_each_holding(d->spool, account, add_holder, &f);
	if (f.n_homes != 1) /* two stores opened it while offline: only HQ knows its home */
		ret->home_store = NULL;
	return 0;
}
