#include "hq/api/action_subject.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/json_text.h"
#include "common/io/xalloc.h"
#include "hq/io/db/sqljson.h"

#define NAME_MAX_BYTES 64
#define MASKED_MIN_BYTES 6 /* a shorter number may as well be an amount or a year */

/* What the first argument of a path is. */
static const struct {
	const char *prefix, *kind;
} paths[] = {
	{ "/v1/accounts/{}", "account" },     { "/v1/stores/{}", "store" },
	{ "/v1/days/{}", "store" },           { "/v1/imports/{}", "store" },
	{ "/v1/journal/{}", "store" },        { "/v1/receipts/{}", "store" },
	{ "/v1/proposals/{}", "proposal" },   { "/v1/exceptions/{}", "exception" },
	{ "/v1/crm/calendars/{}", "store" },  { "/v1/crm/receptions/{}", "store" },
	{ "/v1/crm/accounts/{}", "account" }, { "/v1/crm/members/{}", "account" },
};

/* A text that is NULL, too long or no UTF-8 names nothing, and is left out. */
static void set_text(json_t *named, const char *field, const char *text)
{
	if (text != NULL && strlen(text) <= NAME_MAX_BYTES)
		(void)json_object_set_new(named, field, json_string(text));
}

/* Somebody may have typed a card's number in place of an account. PostgreSQL could log it. */
static void set_account(json_t *named, const char *field, const char *text)
{
	uint8_t id[ACCOUNT_ID_BYTES];

	if (text != NULL && account_parse(text, id) == 0)
		set_text(named, field, text);
}

static void read_body(const struct hqd *h, const json_t *body, json_t *named)
{
	const json_t *subject = json_object_get(body, "subject"),
		     *id = json_object_get(subject, "id");
	const char *card_no = json_text_or_null(body, "card_no"),
		   *txn = json_text_or_null(body, "txn");
	char store[STORE_CODE_MAX], number[24];
	uint8_t card[ACCOUNT_ID_BYTES];
	uint32_t incarnation;
	uint64_t seq;

	snprintf(number, sizeof(number), "%lld", (long long)json_integer_value(id));
	set_text(named, "kind", json_text_or_null(subject, "kind"));
	set_text(named, "subject", json_is_integer(id) ? number : json_string_value(id));
	set_account(named, "account", json_text_or_null(body, "account"));
	set_account(named, "into", json_text_or_null(body, "into"));
	set_text(named, "store", json_text_or_null(body, "store"));
	if (card_no != NULL) {
		account_id(h->account_key, card_no, strlen(card_no), card);
		sqljson_set(named, json_pack("{s:o}", "card_hash", sqljson_uuid(card)));
	}
	if (txn != NULL && txn_parse_at_hq(txn, store, &incarnation, &seq) == 0 &&
	    incarnation <= INT32_MAX && seq <= INT64_MAX)
		sqljson_set(named, json_pack("{s:s, s:i, s:I}", "store", store, "txn_incarnation",
					     (int)incarnation, "txn_seq", (json_int_t)seq));
}

char *action_subject_of(const struct hqd *h, const struct http_request *req,
			const struct route *route)
{
	size_t len;
	const char *text = http_body(req, &len);
	json_t *body = json_loadb(text, len, 0, NULL), *named = json_object();
	struct http_match m;

	read_body(h, body, named);
	json_decref(body);
	for (size_t i = 0; route != NULL && i < sizeof(paths) / sizeof(paths[0]); i++) {
		if (strncmp(route->pattern, paths[i].prefix, strlen(paths[i].prefix)) == 0 &&
		    http_path_match(http_path(req), route->pattern, &m)) {
			set_text(named, "kind", paths[i].kind);
			(void)json_object_del(named, "subject");
			if (strcmp(paths[i].kind, "account") == 0)
				set_account(named, "subject", m.arg[0]);
			else
				set_text(named, "subject", m.arg[0]);
		}
	}
	return sqljson_finish(named);
}

/* Whether `text` begins with the whole number, which blanks may divide into groups. Only ASCII matches, so that
 * masking cannot split a character. */
static bool begins_with_number(const char *text, const char *card_no)
{
	for (size_t i = 0; card_no[i] != '\0'; i++, text++) {
		text += i > 0 && *text == ' ';
		if (*text != card_no[i] || *text <= ' ' || *text > '~')
			return false;
	}
	return !isdigit((unsigned char)*text);
}

static void mask_number(char *text, const char *card_no)
{
	char masked[CARD_NO_MAX + 1];

	if (card_no == NULL || strlen(card_no) < MASKED_MIN_BYTES || strlen(card_no) > CARD_NO_MAX)
		return;
	card_mask(card_no, masked);
	for (char *p = text; *p != '\0'; p++) {
		if ((p > text && isdigit((unsigned char)p[-1])) || !begins_with_number(p, card_no))
			continue;
		for (char *from = masked, *to = p; *from != '\0'; to++) {
			if (*to != ' ')
				*to = *from++;
		}
	}
}

void action_subject_mask_reason(json_t *fields)
{
	json_t *reason = json_object_get(fields, "reason");
	char *text;

	if (!json_is_string(reason))
		return;
	text = xcheck(strdup(json_string_value(reason)));
	mask_number(text, json_text_or_null(fields, "card_no"));
	mask_number(text, json_text_or_null(fields, "new_card_no"));
	if (strcmp(text, json_string_value(reason)) != 0 && json_string_set(reason, text) < 0)
		abort();
	free(text);
}
