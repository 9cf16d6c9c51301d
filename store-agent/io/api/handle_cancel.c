/* POST /v1/orders/{}/cancel: cancels an order; routes.c calls it. */
#include <string.h>

#include "store-agent/io/api/answer_internal.h"
#include "store-agent/io/api/order_names.h"
#include "store-agent/io/api/routes.h"
#include "store-agent/io/turn/store.h"

static bool is_order_no(const char *s)
{
	size_t n = strlen(s);

	for (size_t i = 0; i < n; i++) {
		if (s[i] < 0x21 || s[i] > 0x7e)
			return false;
	}
	return n >= 1 && n <= ORDER_NO_MAX;
}

/* Append the amount of an undone refund, and what of it the till paid out and has to collect. */
static void put_collect(const Trib__V1__Reversal *r, struct json_writer *w)
{
	switch ((int)r->what_case) {
	case TRIB__V1__REVERSAL__WHAT_REFUND:
		writer_key_int(w, "amount", r->refund->amount);
		answer_put_tenders(w, "collect", "tender", r->refund->paid_out,
				   r->refund->n_paid_out);
		break;
	case TRIB__V1__REVERSAL__WHAT_REFUND_TOP_UP:
		writer_key_int(w, "amount", r->refund_top_up->amount);
		answer_put_tenders(w, "collect", "tender", &r->refund_top_up->paid_out, 1);
		break;
	}
}

/* Append what was moved to undo a refund or redemption. */
static void put_reversal(const struct agent_append *x, struct json_writer *w)
{
	const Trib__V1__Entry *e = x->entry;
	int64_t principal, bonus, points, unused;

	put_collect(e->reversal, w);
	answer_sum_effects(e, TRIB__V1__UNIT__UNIT_VALUE, &principal, &bonus);
	answer_sum_effects(e, TRIB__V1__UNIT__UNIT_POINTS, &points, &unused);
	answer_put_moved(w, "restored", principal, bonus, points - e->points_owed);
}

/* Append the entry that reversed the order. */
static void put_reversing(struct store *s, const struct agent_append *x, struct json_writer *w)
{
	answer_put_txn(s, x, w);
	switch ((int)x->entry->body_case) {
	case TRIB__V1__ENTRY__BODY_REFUND:
		answer_put_refund(x, w);
		break;
	case TRIB__V1__ENTRY__BODY_REFUND_TOP_UP:
		answer_put_top_up_refund(x, w);
		break;
	default:
		put_reversal(x, w);
		break;
	}
	answer_put_balances(x, w);
}

void answer_of_cancel(struct store *s, const struct agent_append *x, struct json_writer *w)
{
	writer_raw(w, "{");
	writer_key_string(w, "state", "cancelled");
	writer_key_string(w, "verb", agent_verb_name(x->command->cancel));
	writer_key_bool(w, "reversed", x->is_reversing);
	if (x->is_reversing)
		put_reversing(s, x, w);
	else
		answer_put_order(w, x->command->order_no);
	writer_raw(w, "}");
}

void handle_cancel(struct call *call)
{
	struct command_reader *r = command_begin(call, AGENT_VERB_CANCEL, answer_of_cancel);
	const char *words[AGENT_VERBS + 1] = { NULL }; /* of the verbs that have orders */
	enum agent_verb verbs[AGENT_VERBS];
	size_t n = 0;
	int verb;

	for (int v = 0; v < AGENT_VERBS; v++) {
		if (agent_verb_has_orders((enum agent_verb)v)) {
			words[n] = agent_verb_name((enum agent_verb)v);
			verbs[n++] = (enum agent_verb)v;
		}
	}
	r->number = r->call.match.arg[0];
	r->command.order_no = r->number;
	fingerprint_text(&r->print, NULL, "order_no", r->number, NULL);
	if (!is_order_no(r->number))
		body_fail(&r->body.top, "order_no", CODE_BAD_VALUE,
			  "must be 1 to 64 printable ASCII characters");
	order_names_read(r, true);
	verb = body_word(&r->body.top, "verb", BODY_REQUIRED, words);
	if (verb >= 0) {
		r->command.cancel = verbs[verb];
		fingerprint_text(&r->print, NULL, "verb", words[verb], NULL);
	}
	command_finish(r);
}
