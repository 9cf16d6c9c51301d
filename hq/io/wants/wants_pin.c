/* Checks the PIN that came with a want. Called by wants_do.c.
 *
 *   CHECK_PIN ──> both seals are opened ──> a thread compares ──> trib.try_pin() commits ──> the core
 *
 * The books decide which answer the store gets, because they have the counts of all stores. */
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>

#include "common/io/log.h"
#include "common/io/pin_seal.h"
#include "common/io/xalloc.h"
#include "hq/io/down/down.h"
#include "hq/io/wants/hq_wants.h"
#include "hq/io/wants/hq_wants_private.h"

_Static_assert(WANTS_PIN_BYTES == PIN_TRY_BYTES, "as the core has it");

struct checking {
	struct book_op op;
	struct pin_verdict verdict;
	bool is_failed;
	void (*done)(void *ctx, const struct pin_verdict *v);
	void *ctx;
	char account[2 * ACCOUNT_ID_BYTES + 1], node[16], incarnation[16], id[24];
	bool is_pin_open, is_earlier_pin;
	char queued_order[ORDER_NO_MAX + 1], amount[24],
		shortfall[24]; /* "": it is of no such order */
};

static void on_end(int revents, void *ctx)
{
	struct checking *x = ctx;

	(void)revents;
	x->done(x->ctx, x->is_failed ? NULL : &x->verdict);
	free(x);
}

static void on_rows(struct book_op *op, const PGresult *rows)
{
	struct checking *x = op->ctx;

	x->verdict = (struct pin_verdict){ .found = (enum pin_found)pg_int(rows, 0, 0),
					   .failures = (uint32_t)pg_int(rows, 0, 1),
					   .lock_ms = (uint32_t)pg_int(rows, 0, 2) };
}

static void on_counted(struct book_op *op, int err, const char *message)
{
	struct checking *x = op->ctx;

	(void)message;
	x->is_failed = err != 0;
	on_end(0, x);
	facts_send_due(hq_wants.h);
}

static void on_compared(void *ctx, const struct pin_result *result)
{
	struct checking *x = ctx;

	if (result->is_failed) {
		on_end(0, x);
		return;
	}
	x->op = (struct book_op){
		.on_rows = on_rows, .done = on_counted, .ctx = x, .n_statements = 1
	};
	x->op.statements[0] = (struct book_statement){
		.sql = "SELECT * FROM trib.try_pin($1, $2, $3, $4, $5, $6)",
		.n_params = 6,
		.values = { x->account, x->node, x->incarnation, x->id,
			    result->is_right ? "t" : "f", x->is_pin_open ? "f" : "t" },
		.want_rows = 1,
	};
	if (x->queued_order[0] != '\0')
		x->op.statements[0] = (struct book_statement){
			.sql = "SELECT * FROM trib.try_queued_pin($1, $2, $3, $4, $5, $6, $7, $8, $9)",
			.n_params = 9,
			.values = { x->account, x->node, x->incarnation, x->id,
				    result->is_right ? "t" : "f", x->queued_order, x->amount,
				    x->shortfall, x->is_earlier_pin ? "t" : "f" },
			.want_rows = 1,
		};
	book_submit(hq_wants.h->book, &x->op);
}

void hq_wants_try_pin(const struct pin_question *q,
		      void (*done)(void *ctx, const struct pin_verdict *v), void *ctx)
{
	const struct hqd *h = hq_wants.h;
	char pin[PIN_MAX + 1], verifier[PIN_VERIFIER_BYTES];
	struct checking *x = xmalloc(sizeof(*x));
	uint8_t *sealed = NULL;
	size_t len;

	*x = (struct checking){ .verdict.found = PIN_REFUSED, .done = done, .ctx = ctx };
	x->is_pin_open = q->is_pin_open;
	x->is_earlier_pin = q->is_earlier_pin;
	sodium_bin2hex(x->account, sizeof(x->account), q->account, ACCOUNT_ID_BYTES);
	snprintf(x->node, sizeof(x->node), "%d", holder_node(q->of.holder));
	snprintf(x->incarnation, sizeof(x->incarnation), "%u", holder_incarnation(q->of.holder));
	snprintf(x->id, sizeof(x->id), "%lld", (long long)q->of.want);
	if (q->of.queued_order != NULL) {
		snprintf(x->queued_order, sizeof(x->queued_order), "%s", q->of.queued_order);
		snprintf(x->amount, sizeof(x->amount), "%lld", (long long)q->of.queued_amount);
		snprintf(x->shortfall, sizeof(x->shortfall), "%lld", (long long)q->shortfall);
	}
	if (q->sealed == NULL)
		on_compared(x, &(struct pin_result){ .is_right = true });
	else if (pg_null(q->rows, q->row, q->column) ||
		 pg_bytes_dup(q->rows, q->row, q->column, &sealed, &len) < 0 ||
		 pin_unseal(&h->keys,
			    q->verifier_account != NULL ? q->verifier_account : q->account, sealed,
			    len, verifier) < 0 ||
		 pin_unseal_try(&h->keys, &q->of, q->sealed, pin) < 0 ||
		 pin_check(hq_wants.pins, pin, verifier, on_compared, x) < 0)
		ev_once(h->loop, -1, 0, 0., on_end, x); /* the core is still in its step */
	sodium_memzero(pin, sizeof(pin));
	sodium_memzero(verifier, sizeof(verifier));
	free(sealed);
}

struct pin_worker *hq_wants_pin_worker(void)
{
	return hq_wants.pins;
}

static void notify_core(void *want, const struct pin_verdict *v)
{
	struct wants_event ev = { .kind = v != NULL ? WANTS_PIN_CHECKED : WANTS_FAILED,
				  .want = (uint32_t)(uintptr_t)want };

	if (v != NULL)
		ev.pin = *v;
	hq_wants_step(&ev, NULL);
}

void hq_wants_check_pin(const struct wants_effect *e, const struct account_view *view)
{
	const struct hq_stream *s = hq_wants.h->streams[e->stream];
	const struct pin_question q = {
		.of = { .account = e->asked->account,
			.holder = holder_of(s->node, s->incarnation),
			.want = e->asked->id },
		.sealed = e->asked->pin,
		.account = e->asked->account,
		.rows = view->rows,
		.row = view->first,
		.column = VIEW_PIN_SEALED,
		.is_pin_open = e->asked->is_pin_open,
	};

	if (e->asked->queued_order[0] != '\0')
		hq_wants_try_queued(e->asked, notify_core, (void *)(uintptr_t)e->want);
	else if (e->asked->is_code)
		hq_wants_try_code(e->asked, MEMBER_CODE_PAY, notify_core,
				  (void *)(uintptr_t)e->want);
	else
		hq_wants_try_pin(&q, notify_core, (void *)(uintptr_t)e->want);
}
