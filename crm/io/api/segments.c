/* Users' calls that count and save segments. */
#include <stdlib.h>

#include "common/io/http/body_member.h"
#include "common/io/http/segment.h"
#include "common/io/xalloc.h"
#include "crm/io/api/routes.h"
#include "crm/io/api/segments.sql.h"

static void check_conditions(struct body_scope *body)
{
	struct body_scope conditions = body_member(body, "conditions");

	segment_read(&conditions);
}

static void run_with_conditions(struct call *c, struct statement s)
{
	char *text;

	if (!call_check_with(c, check_conditions))
		return;
	/* With all 17 digits, a risk of 0.7 would be saved as 0.69999999999999996. */
	text = xcheck(json_dumps(call_json(c, "conditions"), JSON_REAL_PRECISION(15)));
	call_set_text(c, "conditions", call_own(c, text, free));
	call_query_row(c, via_reader, s, call_reply_row);
}

void call_count_segment(struct call *c)
{
	run_with_conditions(c, STATEMENT(count_segment));
}

void call_save_segment(struct call *c)
{
	run_with_conditions(c, STATEMENT(save_segment));
}
