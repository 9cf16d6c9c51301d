#include "hq/io/approvals/card_proposals.h"

#include <stdio.h>
#include <sodium.h>
#include <string.h>

#include "hq/io/sealing.h"

#define PURPOSE "trib.card-proposal.v1"
#define SEALED_BYTES (SEALING_EXTRA_BYTES + CARD_NO_MAX)

static void on_changed(void *ctx, const struct card_result *r)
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

static void submit(const struct proposal *p, struct card_request *r, bool are_terms_read)
{
	r->done = on_changed;
	snprintf(r->by, sizeof(r->by), "%s, %s", p->proposed_by, p->approved_by);
	snprintf(r->reason, sizeof(r->reason), "%s", p->reason);
	if (are_terms_read && account_parse(p->subject, r->account) == 0)
		cards_change(p->h, r);
	else
		on_changed(NULL, &(struct card_result){ .outcome = CARD_UNKNOWN });
}

static void merge(const struct proposal *p)
{
	struct card_request r = { .action = TRIB__V1__CARD_ACTION__CARD_MERGE };
	const char *into = json_string_value(json_object_get(p->terms, "into"));

	submit(p, &r, into != NULL && account_parse(into, r.into) == 0);
}

const struct proposal_kind merge_proposals = {
	.name = "merge",
	.rights = RIGHT_CARDS,
	.actions = (const char *const[]){ "merge", NULL },
	.carry_out = merge,
};

json_t *card_proposal_terms(const struct hqd *h, const struct card_request *r)
{
	bool is_link = r->action == TRIB__V1__CARD_ACTION__CARD_LINK;
	char text[CARD_NO_MAX + 1] = "", hex[2 * SEALED_BYTES + 1], masked[CARD_NO_MAX + 1];
	uint8_t sealed[SEALED_BYTES];

	snprintf(text, sizeof(text), "%s", is_link ? r->other_card_no : r->new_pin);
	sealing_seal(&h->keys, PURPOSE, text, CARD_NO_MAX, sealed);
	sodium_memzero(text, sizeof(text));
	card_mask(r->other_card_no, masked);
	return json_pack("{s:s, s:s*}", "source",
			 sodium_bin2hex(hex, sizeof(hex), sealed, sizeof(sealed)), "card_no_masked",
			 is_link ? masked : NULL);
}

static void give(const struct proposal *p)
{
	const json_t *hex = json_object_get(p->terms, "source");
	struct card_request r = { .action = TRIB__V1__CARD_ACTION__CARD_LINK };
	uint8_t sealed[SEALED_BYTES];
	bool is_read = json_string_length(hex) == 2 * SEALED_BYTES &&
		       sodium_hex2bin(sealed, sizeof(sealed), json_string_value(hex),
				      2 * SEALED_BYTES, NULL, NULL, NULL) == 0 &&
		       sealing_open(&p->h->keys, PURPOSE, sealed, CARD_NO_MAX, r.other_card_no);

	if (strcmp(p->action, "pin") == 0) {
		r.action = TRIB__V1__CARD_ACTION__CARD_NEW_PIN;
		memcpy(r.new_pin, r.other_card_no, PIN_MAX);
		sodium_memzero(r.other_card_no, sizeof(r.other_card_no));
	}
	submit(p, &r, is_read);
	sodium_memzero(&r, sizeof(r));
}

const struct proposal_kind link_proposals = {
	.name = "link",
	.rights = RIGHT_CARDS,
	.actions = (const char *const[]){ "link", NULL },
	.carry_out = give,
};

const struct proposal_kind pin_proposals = {
	.name = "pin",
	.rights = RIGHT_CARDS,
	.actions = (const char *const[]){ "pin", NULL },
	.carry_out = give,
};
