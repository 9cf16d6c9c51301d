#include "hq/io/people/merge.h"

#include <stdio.h>

#include "hq/io/cards/cards.h"

static void on_merged(void *ctx, const struct card_result *r)
{
	struct card_refusal no = card_refusal_of(r->outcome);
	char account[ACCOUNT_TEXT_BYTES];

	if (r->err != 0) {
		proposals_carried_out(ctx, r->err, NULL, r->message);
	} else if (no.code != CODE_OK) {
		proposals_end(json_pack("{s:s}", "why",
					no.detail != NULL ? no.detail : code_name(no.code)));
	} else {
		account_format(r->account, account);
		proposals_end(json_pack("{s:s}", "account", account));
	}
}

static void carry_out(const struct proposal *p)
{
	struct card_request r = { .action = TRIB__V1__CARD_ACTION__CARD_MERGE, .done = on_merged };
	const char *into = json_string_value(json_object_get(p->terms, "into"));

	snprintf(r.by, sizeof(r.by), "%s, %s", p->proposed_by, p->approved_by);
	snprintf(r.reason, sizeof(r.reason), "%s", p->reason);
	if (into != NULL && account_parse(p->subject, r.account) == 0 &&
	    account_parse(into, r.into) == 0)
		cards_change(p->h, &r);
	else
		on_merged(NULL, &(struct card_result){ .outcome = CARD_UNKNOWN });
}

const struct proposal_kind merge_proposals = {
	.name = "merge",
	.rights = RIGHT_CARDS,
	.actions = (const char *const[]){ "merge", NULL },
	.carry_out = carry_out,
};
