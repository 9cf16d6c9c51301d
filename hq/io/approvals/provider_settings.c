#include "hq/io/approvals/provider_settings.h"

#include <stdio.h>

#include "common/io/json_text.h"
#include "common/io/xalloc.h"
#include "hq/io/approvals/approval_file.h"
#include "hq/io/quotas/quota_watch.h"
#include "hq/io/wants/hq_wants.h"

#define KEY_BYTES 96

static settings_sender *sender;
static const struct proposal *current; /* borrowed until it ends */

static bool renews_from_balance(void)
{
	return approval_file()->renews_from_balance;
}

void provider_settings_start(settings_sender *send)
{
	sender = send;
	hq_wants_allow_renewals_if(renews_from_balance);
}

static void remove_all(json_t *list, const json_t *unwanted)
{
	for (size_t i = 0; i < json_array_size(unwanted); i++) {
		for (size_t j = json_array_size(list); j-- > 0;) {
			if (json_equal(json_array_get(list, j), json_array_get(unwanted, i)))
				(void)json_array_remove(list, j);
		}
	}
}

static const char *key_of(const char *gateway, const char *merchant, char ret[KEY_BYTES])
{
	snprintf(ret, KEY_BYTES, "%s %s", gateway, merchant != NULL ? merchant : "");
	return ret;
}

/* NULL: the approval file does not have this merchant. */
static const json_t *entities_of(const char *gateway, const char *merchant)
{
	char key[KEY_BYTES];

	return json_object_get(json_object_get(approval_file()->merchants,
					       key_of(gateway, merchant, key)),
			       "entities");
}

/* Return a new list of a proposal's entities, without those that its merchant has lost while it waited. The approver
 * has seen them as unchanged, so the approval must undo neither a stop nor a move. */
static json_t *remaining_entities(const json_t *terms)
{
	const char *gateway = json_text_or_null(terms, "gateway");
	const json_t *own = entities_of(gateway, json_text_or_null(terms, "merchant")),
		     *former = entities_of(gateway, json_text_or_null(terms, "former_merchant"));
	json_t *entities = json_deep_copy(json_object_get(terms, "entities")),
	       *lost = json_deep_copy(json_object_get(terms, "former_entities"));

	remove_all(lost, own);
	remove_all(lost, former);
	if (own != NULL || former != NULL)
		remove_all(entities, lost);
	json_decref(lost);
	return entities;
}

/* An entity has one merchant at each gateway. `entities` may be NULL. */
static void assign(const char *gateway, const char *merchant, const json_t *entities,
		   bool is_online)
{
	const char *name;
	json_t *other;
	char key[KEY_BYTES];

	json_object_foreach(approval_file()->merchants, name, other)
	{
		if (strncmp(name, gateway, strlen(gateway)) == 0)
			remove_all(json_object_get(other, "entities"), entities);
	}
	(void)json_object_set_new(
		approval_file()->merchants, key_of(gateway, merchant, key),
		json_pack("{s:s, s:s, s:o, s:b}", "gateway", gateway, "merchant", merchant,
			  "entities", entities != NULL ? json_deep_copy(entities) : json_array(),
			  "is_online", is_online));
}

bool provider_settings_stop(const char *gateway, const char *merchant)
{
	assign(gateway, merchant, NULL, false);
	return approval_file_save();
}

/* `removed` and `online` are keys of the approval file's merchants, or NULL. */
static void follow(struct hqd *h, const char *removed, const char *online, db_callback done,
		   void *ctx)
{
	char *text = xcheck(json_dumps(approval_file()->merchants, JSON_COMPACT));

	db_query(h->decisions, "SELECT '{\"changed\": 1}' FROM trib.follow_merchants($1, $2, $3)",
		 3, (const char *const[]){ text, removed, online }, done, ctx);
	free(text);
}

void provider_settings_follow(struct hqd *h, db_callback done, void *ctx)
{
	follow(h, NULL, NULL, done, ctx);
}

/* trib-crm may lie about its settings, so only the change that the approver has seen counts (CR1). */
static void follow_renewal_methods(const json_t *changes)
{
	for (size_t i = 0; i < json_array_size(changes); i++) {
		const json_t *change = json_array_get(changes, i);
		const char *to = json_text_or_null(change, "secret") == NULL ?
					 json_text_or_null(change, "to") :
					 NULL;

		if (strcmp(json_text_or_null(change, "setting"), "renewal_methods") == 0)
			approval_file()->renews_from_balance = to != NULL &&
							       strstr(to, "stored_value") != NULL;
	}
}

static void on_followed(void *h, int err, const PGresult *rows, const char *message)
{
	quota_watch_wake(h); /* which sends the hosts their wallets */
	proposals_carried_out(NULL, err, rows, message);
}

/* The approval file is saved together with the outcome. */
static void apply_merchant(const struct proposal *p)
{
	const char *gateway = json_text_or_null(p->terms, "gateway"),
		   *merchant = json_text_or_null(p->terms, "merchant"),
		   *former = json_text_or_null(p->terms, "former_merchant");
	bool is_own = strchr(p->subject, '-') == NULL,
	     is_new = merchant != NULL && (former == NULL || strcmp(merchant, former) != 0);
	json_t *entities = remaining_entities(p->terms);
	char key[KEY_BYTES];

	if (former != NULL)
		assign(gateway, former, NULL, false);
	if (merchant != NULL)
		assign(gateway, merchant, entities, is_own);
	json_decref(entities);
	(void)key_of(gateway, merchant != NULL ? merchant : former, key);
	follow(p->h, !is_own && merchant == NULL ? key : NULL, is_own && is_new ? key : NULL,
	       on_followed, p->h);
}

void provider_settings_on_saved(long status)
{
	const struct proposal *p = current;

	if (p->h->is_stopping) {
		proposals_carried_out(NULL, ERR_IO, NULL, "HQ stops");
	} else if (status == 400 || status == 409) {
		proposals_end(json_pack("{s:s}", "why", "settings_changed"));
	} else if (status != 200) {
		proposals_put_off();
	} else if (strcmp(p->subject, "renewals") == 0) {
		follow_renewal_methods(json_object_get(p->terms, "changes"));
		provider_settings_follow(p->h, on_followed, p->h);
	} else if (json_text_or_null(p->terms, "gateway") != NULL) {
		apply_merchant(p);
	} else {
		provider_settings_follow(p->h, on_followed, p->h);
	}
}

static void carry_out(const struct proposal *p)
{
	json_t *body = json_pack("{s:s, s:O}", "name", p->subject, "sealed",
				 json_object_get(p->terms, "sealed"));
	char *text = xcheck(json_dumps(body, JSON_COMPACT));

	current = p;
	sender(p->h, text);
	free(text);
	json_decref(body);
}

const struct proposal_kind settings_proposals = {
	.name = "settings",
	.rights = RIGHT_BOOKS,
	.actions = (const char *const[]){ "save_settings", "remove_settings", NULL },
	.carry_out = carry_out,
};
