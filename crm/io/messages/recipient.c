#include "crm/io/messages/recipient.h"

#include <string.h>

#include "common/io/json_text.h"
#include "crm/io/messages/channels.h"
#include "crm/io/messages/contact_key.h"

static const struct {
	const char *channel, *field;
} addresses[] = { { "sms", "phone" }, { "mail", "email" }, { "wechat", "wechat" } };
#define N_ADDRESSES (sizeof(addresses) / sizeof(addresses[0]))

void recipient_use_previous(json_t *contact)
{
	for (size_t i = 0; i < N_ADDRESSES; i++)
		json_object_del(contact, addresses[i].field);
	json_object_set(contact, "phone", json_object_get(contact, "previous_phone"));
}

/* In the canonical form, every other number begins with 0 or +, or has another length. */
bool recipient_is_mainland_mobile(const char *phone)
{
	return strlen(phone) == 11 && phone[0] == '1' && phone[1] >= '3';
}

bool recipient_is_whole_phone(const char *phone)
{
	size_t n = strlen(phone);

	if (phone[0] ==
	    '+') /* E.164 has at most 15 digits; +86 stays only before what is no Chinese number */
		return n >= 8 && n <= 16 && phone[1] != '0' && strncmp(phone, "+86", 3) != 0;
	if (strncmp(phone, "010", 3) == 0 || strncmp(phone, "02", 2) == 0)
		return n == 11;
	if (phone[0] == '0') /* the other area codes have 4 digits, and 7 or 8 follow */
		return phone[1] >= '3' && (n == 11 || n == 12);
	return recipient_is_mainland_mobile(phone);
}

const char *recipient_address(const json_t *contact, const char *channel)
{
	for (size_t i = 0; i < N_ADDRESSES; i++) {
		const char *address = json_text(contact, addresses[i].field);

		if (strcmp(channel, addresses[i].channel) == 0 && address[0] != '\0' &&
		    (strcmp(channel, "sms") != 0 || recipient_is_mainland_mobile(address)))
			return address;
	}
	return NULL;
}

json_t *recipient_former_hashes(const json_t *answer)
{
	const json_t *former = json_object_get(answer, "former_contacts");
	json_t *hashes = json_array();

	for (size_t i = 0; i < json_array_size(former); i++) {
		const char *address = json_string_value(json_array_get(former, i));

		if (address != NULL)
			json_array_append_new(hashes,
					      json_sprintf("\\x%s", contact_hash(address).hex));
	}
	return hashes;
}

json_t *recipient_describe(const json_t *contact, int64_t message_id)
{
	json_t *hashes = json_array(), *reachable = json_array();
	const char *lack = json_text(contact, "phone")[0] == '+' ? "foreign_number" : "no_contact";

	for (size_t i = 0; i < N_ADDRESSES; i++) {
		const char *channel = addresses[i].channel,
			   *address = json_text(contact, addresses[i].field);

		if (address[0] != '\0')
			json_array_append_new(hashes,
					      json_sprintf("\\x%s", contact_hash(address).hex));
		if (recipient_address(contact, channel) != NULL && channels_is_configured(channel))
			json_array_append_new(reachable, json_string(channel));
	}
	return json_pack(
		"{s:I, s:o, s:o, s:b, s:o, s:s, s:s+}", "id", (json_int_t)message_id, "hashes",
		hashes, "former", recipient_former_hashes(contact), "has_consent",
		json_is_true(json_object_get(contact, "has_consent")), "reachable", reachable,
		"lack", lack, "pair", "\\x",
		contact_pair_hash(json_text(contact, "phone"), json_text(contact, "account")).hex);
}

json_t *recipient_name(const json_t *contact, int64_t max)
{
	const char *name = json_text(contact, "name");
	size_t len = 0;

	/* Anybody can choose a name at a till, so it must not bring a link into the chain's message. */
	if (name[0] == '\0' || strpbrk(name, ".:/") != NULL)
		name = "会员";
	for (int64_t n = 0; n < max && name[len] != '\0'; n++) {
		do
			len++;
		while ((name[len] & 0xc0) == 0x80); /* the rest of a character in UTF-8 */
	}
	return json_stringn(name, len);
}

char *recipient_unsubscribe_url(const json_t *contact, const char *public_url, bool is_marketing)
{
	const char *phone = json_text(contact, "phone"), *email = json_text(contact, "email");
	const struct contact_hash hashes[] = { contact_hash(phone[0] != '\0' ? phone : email),
					       contact_hash(email) };
	char token[UNSUBSCRIBE_TOKEN_BYTES];

	contact_key_write_token(hashes, is_marketing, token);
	return provider_format("%s/unsubscribe/%s", public_url, token);
}
