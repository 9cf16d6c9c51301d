/* The calls that read and write the encrypted texts of members' tickets. */
#include "crm/io/api/routes.h"
#include "crm/io/messages/contact_key.h"
#include "crm/io/note_key.h"
#include "crm/io/page/common/request.h"
#include "crm/io/api/tickets.sql.h"

/* The statement has written one ticket, or a list of them. */
static void on_tickets(struct call *c, const PGresult *rows)
{
	json_t *answer = api_written(rows), *ticket;
	size_t i;

	note_decrypt_all(json_object_get(answer, "messages"), "text");
	json_array_foreach(json_object_get(answer, "items"), i, ticket)
	{
		note_decrypt_all(json_object_get(ticket, "messages"), "text");
	}
	call_reply(c, answer);
}

void call_list_tickets(struct call *c)
{
	call_query_row(c, via_reader, STATEMENT(list_tickets), on_tickets);
}

void call_show_ticket(struct call *c)
{
	call_query_row(c, via_reader, STATEMENT(show_ticket), on_tickets);
}

void call_reply_to_ticket(struct call *c)
{
	char sealed[NOTE_HEX_BYTES];

	if (!contact_key_is_known()) {
		api_refuse(c->req, "crm_unavailable");
		return;
	}
	note_encrypt(call_text(c, "text"), sealed);
	call_set_text(c, "sealed", sealed);
	call_set_text(c, "digest", page_hash("text", call_text(c, "text")).text);
	call_query_row(c, via_reader, STATEMENT(reply), call_reply_row);
}
