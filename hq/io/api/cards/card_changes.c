/* Admin API: lists the changes of cards, at tills and at HQ (IC16). */
#include "hq/io/api/gate.h"
#include "hq/io/api/cards/card_changes.sql.h"

void api_list_card_changes(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	(void)m;
	api_list_history(h, req, card_changes_sql, http_query(req, "user"));
}
