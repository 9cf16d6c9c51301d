/* Gives trib-crm the accounts whose birthday is today. It gets no other day, so it cannot collect all birthdays at
 * once (CR1). Called by gate.c. */
#include <stdlib.h>
#include <string.h>

#include "common/io/date.h"
#include "hq/io/api/gate.h"
#include "hq/io/clock.h"
#include "hq/io/members/member_vault.h"
#include "hq/io/streams.h"
#include "hq/io/api/crm/birthdays.sql.h"

#define YEAR_BYTES strlen("yyyy-")

static void on_found(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct api_call *c = ctx;

	if (err != 0) {
		api_reply_failed(c->req, err, message);
	} else {
		json_t *accounts = json_array();

		for (int i = 0; i < PQntuples(rows); i++)
			api_items_add(&accounts, api_account(rows, i, 0));
		api_reply(c->req, 200,
			  json_pack("{s:s, s:o}", "day", c->text, "accounts", accounts));
	}
	free(c);
}

void api_list_birthdays(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	char tomorrow[DATE_TEXT_BYTES], day[MEMBER_HASH_TEXT_BYTES],
		leap_day[MEMBER_HASH_TEXT_BYTES];
	int32_t today = hq_today();
	struct api_call *c;

	(void)m;
	/* Restored books may contain members who were erased since the backup. */
	if (!streams_may_decide(h)) {
		api_put_off(h, req);
		return;
	}
	c = api_call_create(h, req);
	date_format(today, c->text);
	date_format(today + 1, tomorrow);
	member_vault_hash(h, c->text + YEAR_BYTES, day);
	member_vault_hash(h, "02-29", leap_day);
	db_query(h->members, birthdays_sql, 2,
		 (const char *const[]){
			 day, strcmp(tomorrow + YEAR_BYTES, "03-01") == 0 ? leap_day : NULL },
		 on_found, c);
}
