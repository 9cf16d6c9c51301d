#include "hq/io/approvals/recipients.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/json_text.h"
#include "common/io/xalloc.h"
#include "hq/io/approvals/approval_file.h"
#include "hq/io/sealing.h"

#define PURPOSE "trib.alert-recipient.v1"

json_t *recipients_seal(const struct hqd *h, const json_t *recipient)
{
	char *text = xcheck(json_dumps(recipient, JSON_COMPACT));
	size_t len = strlen(text), sealed_len = len + SEALING_EXTRA_BYTES;
	uint8_t *sealed = xmalloc(sealed_len);
	char *hex = xmalloc(2 * sealed_len + 1);
	json_t *result;

	sealing_seal(&h->keys, PURPOSE, text, len, sealed);
	result = json_string(sodium_bin2hex(hex, 2 * sealed_len + 1, sealed, sealed_len));
	free(hex);
	free(sealed);
	free(text);
	return result;
}

/* Returns a new object, or NULL if HQ's keys have not sealed this. */
static json_t *unseal(const struct hqd *h, const json_t *hex)
{
	size_t len = json_string_length(hex) / 2;
	uint8_t *sealed = xmalloc(len + 1);
	char *text = xmalloc(len + 1);
	json_t *recipient = NULL;

	if (len > SEALING_EXTRA_BYTES &&
	    sodium_hex2bin(sealed, len, json_string_value(hex), 2 * len, NULL, NULL, NULL) == 0 &&
	    sealing_open(&h->keys, PURPOSE, sealed, len - SEALING_EXTRA_BYTES, text))
		recipient = json_loadb(text, len - SEALING_EXTRA_BYTES, 0, NULL);
	free(text);
	free(sealed);
	return recipient;
}

static void put(const char *name, json_t *recipient)
{
	if (recipient != NULL)
		(void)json_object_set_new(approval_file()->recipients, name, recipient);
	else
		(void)json_object_del(approval_file()->recipients, name);
}

bool recipients_save(const char *name, json_t *recipient)
{
	json_t *before = json_incref(json_object_get(approval_file()->recipients, name));

	put(name, recipient);
	if (!approval_file_save()) {
		put(name, before);
		return false;
	}
	json_decref(before);
	return true;
}

int recipients_count_alerted(bool is_for_chain)
{
	const json_t *recipient;
	const char *name;
	int n = 0;

	json_object_foreach(approval_file()->recipients, name, recipient)
	{
		n += strcmp(json_text(recipient, "via"), "heartbeat") != 0 &&
		     !(is_for_chain && json_object_get(recipient, "region") != NULL);
	}
	return n;
}

/* proposals_end() saves the recipient together with the outcome. */
static void carry_out(const struct proposal *p)
{
	json_t *recipient = unseal(p->h, json_object_get(p->terms, "sealed"));

	if (recipient == NULL && strcmp(p->action, "set_recipient") == 0) {
		proposals_end(json_pack("{s:s}", "why", "proposal_forged"));
		return;
	}
	put(p->subject, recipient);
	proposals_end(json_pack("{s:i}", "changed", 1));
}

const struct proposal_kind recipient_proposals = {
	.name = "recipient",
	.rights = RIGHT_STORES,
	.actions = (const char *const[]){ "set_recipient", "remove_recipient", NULL },
	.carry_out = carry_out,
};
