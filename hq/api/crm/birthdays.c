/* Gives trib-crm the accounts whose birthday is today. It gets no other day, so it cannot collect all birthdays at
 * once (CR1). Called by gate.c. */
#include <stdlib.h>
#include <string.h>

#include "common/io/date.h"
#include "hq/api/gate.h"
#include "hq/io/clock.h"
#include "hq/io/members/member_vault.h"
#include "hq/io/streams.h"
#include "hq/api/crm/birthdays.sql.h"

#define YEAR_BYTES strlen("yyyy-")

static void on_found(struct call *c, const PGresult *rows)
{
	json_t *accounts = json_array();

	for (int i = 0; i < PQntuples(rows); i++) {
		if (json_array_append_new(accounts, api_account(rows, i, 0)) < 0)
			abort();
	}
	call_reply(c, json_pack("{s:s, s:o}", "day", call_text(c, "day"), "accounts", accounts));
}

static void set_hash(struct call *c, const char *name, const char *month_and_day)
{
	char hash[MEMBER_HASH_TEXT_BYTES];

	member_vault_hash(c->h, month_and_day, hash);
	call_set_text(c, name, hash);
}

void call_list_birthdays(struct call *c)
{
	char day[DATE_TEXT_BYTES], tomorrow[DATE_TEXT_BYTES];
	int32_t today = hq_today();

	/* Restored books may contain members who were erased since the backup. */
	if (!streams_may_decide(c->h)) {
		api_put_off(c->h, c->req);
		return;
	}
	date_format(today, day);
	date_format(today + 1, tomorrow);
	call_set_text(c, "day", day);
	set_hash(c, "day_hash", day + YEAR_BYTES);
	if (strcmp(tomorrow + YEAR_BYTES, "03-01") == 0)
		set_hash(c, "leap_day_hash", "02-29");
	else
		call_set(c, "leap_day_hash", NULL);
	call_query(c, via_members, STATEMENT(birthdays), on_found);
}
