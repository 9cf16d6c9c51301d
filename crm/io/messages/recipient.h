/* Interprets the contacts that HQ returns for a member. */
#ifndef TRIB_CRM_RECIPIENT_H
#define TRIB_CRM_RECIPIENT_H

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>

/* Replace all contacts by the member's previous number. */
void recipient_use_previous(json_t *contact);

/* Whether a number from member_phone_parse() can be a mobile number, a landline with its area code, or foreign. */
bool recipient_is_whole_phone(const char *phone);

/* Whether SMS can reach a number, which has its canonical form. */
bool recipient_is_mainland_mobile(const char *phone);

/* The member's address in a channel, borrowed; NULL if the channel cannot reach the member. */
const char *recipient_address(const json_t *contact, const char *channel);

/* A new item of the `contacts` of crm.claim_messages(). It has hashes, but no contact. */
json_t *recipient_describe(const json_t *contact, int64_t message_id);

/* The hashes of the `former_contacts` in an answer of HQ, as a new array of texts of a bytea. */
json_t *recipient_former_hashes(const json_t *answer);

/* The member's name as a parameter of at most `max` characters, or else 会员; a new string. */
json_t *recipient_name(const json_t *contact, int64_t max);

/* The link that switches a class off for the member's number and mail address. The caller frees it. */
char *recipient_unsubscribe_url(const json_t *contact, const char *public_url, bool is_marketing);

#endif
