/* Asks HQ for accounts that other stores opened, while the till waits. From then on this store
 * knows them. Called by handlers/account.c, activities.c, search.c and requests.c. */
#include <stdio.h>
#include <string.h>

#include "common/io/time_zone.h"
#include "common/io/xalloc.h"
#include "store-agent/io/api/answer.h"
#include "store-agent/io/api/requests.h"
#include "store-agent/io/api/routes.h"
#include "store-agent/io/clock.h"
#include "store-agent/io/turn/store.h"

static struct command_reader *begin(struct call *call)
{
	struct store *s = call->store;
	struct command_reader *r;
	struct agent_command *c;

	r = xcalloc(1, sizeof(*r));
	r->call = *call;
	c = &r->command;
	c->verb = AGENT_VERB_LOOK_UP;
	c->wall_ms = store_time_ms(s);
	c->utc_offset_min = time_zone_offset_min(c->wall_ms);
	c->lane = call->who.lane;
	return r;
}

static void finish(struct command_reader *r)
{
	requests_take(r->call.store, r->call.http, &r->command);
	if (!r->is_held)
		command_destroy(r);
}

void look_up_order(struct call *call, const char *name)
{
	struct command_reader *r = begin(call);

	snprintf(r->order_name, sizeof(r->order_name), "%s", name);
	r->command.order_no = r->order_name;
	finish(r);
}

static void start(struct call *call, const uint8_t *account, const char *card_no, bool is_known)
{
	struct command_reader *r = begin(call);
	struct agent_command *c = &r->command;

	c->wants_totals = is_known;
	r->is_search = card_no != NULL;
	if (card_no != NULL && member_code_parse(card_no, &r->code) == 0) {
		c->account = r->code.account;
	} else if (card_no != NULL) {
		snprintf(r->card_no, sizeof(r->card_no), "%s", card_no);
		c->card_no = r->card_no;
	} else {
		memcpy(r->account, account, sizeof(r->account));
		c->account = r->account;
	}
	finish(r);
}

bool look_up_start(struct call *call, const uint8_t *account, const char *card_no)
{
	if (call->store->agent->link != AGENT_LINK_OPEN)
		return false;
	start(call, account, card_no, false);
	return true;
}

bool look_up_totals(struct call *call, const uint8_t *account, const char *card_no)
{
	const char *cache = http_header(call->http, "Cache-Control");
	bool accepts_stale = cache != NULL && strcmp(cache, "max-stale") == 0; /* RFC 9111 */

	if (accepts_stale || !agent_is_online(call->store->agent, clock_monotonic_ms()))
		return false;
	start(call, account, card_no, true);
	return true;
}

bool look_up_lots(struct call *call, const uint8_t *account, page_writer write_page, size_t limit)
{
	struct command_reader *r;

	if (!agent_is_online(call->store->agent, clock_monotonic_ms()))
		return false;
	r = begin(call);
	memcpy(r->account, account, sizeof(r->account));
	r->command.account = r->account;
	r->command.wants_lots = true;
	r->write_page = write_page;
	r->page_limit = limit;
	finish(r);
	return true;
}

void look_up_answer(struct store *s, const struct command_reader *r, const struct account *a,
		    struct json_writer *w)
{
	writer_clear(w);
	if (r->is_search)
		writer_raw(w, "{\"accounts\":[");
	if (a != NULL)
		answer_put_account(s, a, w);
	if (r->is_search)
		writer_raw(w, "]}");
}
