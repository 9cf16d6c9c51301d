#include "hq/io/members/member_rows.h"

#include <sodium.h>
#include <stdio.h>
#include <string.h>

/* Add the hash of a field's last n characters, if the change has that field. */
static void add_hash(struct member_rows *t, const struct hqd *h, const char *column,
		     const json_t *value, size_t n)
{
	const char *text = json_is_string(value) ? json_string_value(value) : "";
	char hash[MEMBER_HASH_TEXT_BYTES];

	if (value == NULL)
		return;
	member_vault_hash(h, strlen(text) > n ? text + strlen(text) - n : text, hash);
	sqltext_addf(&t->changes, "\"%s\":\"\\%s\",", column, hash);
}

void member_rows_add(struct member_rows *t, const struct hqd *h, const uint8_t *account,
		     const json_t *change, int64_t at_ms)
{
	char id[2 * ACCOUNT_ID_BYTES + 1];

	sqltext_addf(&t->changes, "%c{\"account\":\"%s\",\"at_ms\":%lld,",
		     t->changes.len == 0 ? '[' : ',',
		     sodium_bin2hex(id, sizeof(id), account, ACCOUNT_ID_BYTES), (long long)at_ms);
	add_hash(t, h, "phone", json_object_get(change, "phone"), MEMBER_PHONE_MAX);
	if (json_string_length(json_object_get(change, "phone")) > 0)
		sqltext_add(&t->changes, "\"has_number\":true,");
	if (json_string_length(json_object_get(change, "birthday")) > 0)
		sqltext_add(&t->changes, "\"has_birthday\":true,");
	add_hash(t, h, "last4", json_object_get(change, "phone"), MEMBER_LAST4);
	add_hash(t, h, "birthday", json_object_get(change, "birthday"), strlen("mm-dd"));
	sqltext_add(&t->changes, "\"sealed\":\"\\");
	member_vault_seal(h, account, change, &t->changes);
	sqltext_add(&t->changes, "\"}");
}

struct book_statement member_rows_statement(struct member_rows *t, int32_t source)
{
	sqltext_add(&t->changes, t->changes.len == 0 ? "[]" : "]");
	snprintf(t->source, sizeof(t->source), "%d", source);
	return (struct book_statement){ .sql = "SELECT trib.keep_members($1, $2)",
					.n_params = 2,
					.values = { t->source, t->changes.data },
					.want_rows = -1 };
}

void member_rows_finish(struct member_rows *t)
{
	sqltext_finish(&t->changes);
}
