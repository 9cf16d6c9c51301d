/* Admin API: today's figures, and what needs the caller's attention. Called by gate.c. */
#include <string.h>

#include "hq/api/admin/check.h"
#include "hq/api/gate.h"
#include "hq/io/approvals/recipients.h"
#include "hq/api/finance/today.sql.h"

void call_show_today(struct call *c)
{
	unsigned rights = api_caller(c->req)->rights;

	call_set(c, "rights", rights_json(rights));
	call_set(c, "proof_tasks", rights & RIGHT_BOOKS ? checks_list_tasks(c->h) : json_array());
	call_query_row(c, via_reader, STATEMENT(today), call_reply_row);
}

void call_count_inbox(struct call *c)
{
	call_set(c, "rights", rights_json(api_caller(c->req)->rights));
	call_query_row(c, via_reader, STATEMENT(inbox), call_reply_row);
}

static bool has_several_users(void)
{
	size_t n = 0;

	for (size_t i = 0; users_at(i) != NULL; i++)
		n += users_at(i)->role != &role_crm;
	return n > 1;
}

/* Whether the doctor has not even a warning about it. */
static bool is_backup_sound(const struct hqd *h)
{
	json_t *findings = json_array(), *finding;
	bool is_sound = true;
	size_t i;

	api_examine_backup(h, findings);
	json_array_foreach(findings, i, finding)
	{
		is_sound &= strcmp(json_string_value(json_object_get(finding, "state")), "ok") == 0;
	}
	json_decref(findings);
	return is_sound;
}

void call_show_first_steps(struct call *c)
{
	call_set(c, "outside_books",
		 json_pack("{s:b, s:b, s:b}", "users", has_several_users(), "alerts",
			   recipients_count_alerted(false) > 0, "backup", is_backup_sound(c->h)));
	call_query_row(c, via_reader, STATEMENT(first_steps), call_reply_row);
}
