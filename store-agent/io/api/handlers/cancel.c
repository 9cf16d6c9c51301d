/* POST /v1/orders/{}/cancel: cancels an order; routes.c calls it. */
#include <string.h>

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
