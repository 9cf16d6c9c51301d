/* The calls about follow-ups: the tasks that campaigns open, and the notes that users write. */
#include "common/io/time_zone.h"
#include "crm/io/api/routes.h"
#include "crm/io/note_key.h"
#include "crm/io/api/follow_ups.sql.h"

static void on_listed(struct call *c, const PGresult *rows)
{
	json_t *answer = api_written(rows);

	note_decrypt_all(json_object_get(answer, "items"), "note");
	call_reply(c, answer);
}

void call_list_follow_ups(struct call *c)
{
	call_query_row(c, via_reader, STATEMENT(list_follow_ups), on_listed);
}

void call_list_notes(struct call *c)
{
	call_query_row(c, via_reader, STATEMENT(list_notes), on_listed);
}

static void on_added(struct call *c, const PGresult *rows)
{
	json_t *answer = api_written(rows);

	(void)json_object_set(answer, "note", call_json(c, "text"));
	call_reply(c, answer);
}

void call_add_note(struct call *c)
{
	int32_t today = time_zone_day(call_int(c, "now_ms"));
	char note[NOTE_HEX_BYTES];

	if (call_day(c, "due_on", today) < today) {
		call_refuse(c, CODE_BAD_VALUE, "due_on", "不能早于今天",
			    "must be a date, today or later");
		return;
	}
	note_encrypt(call_text(c, "text"), note);
	call_set_text(c, "note", note);
	call_query_row(c, via_reader, STATEMENT(add_note), on_added);
}
