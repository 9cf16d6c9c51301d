/* Translates the codes in services' answers for Chinese tables; called by table.c. English tables,
 * JSON and CSV keep the codes. */
#include <stdio.h>
#include <string.h>

#include "common/io/doctor/finding_text.h"
#include "common/io/words.h"
#include "ctl/output/output.h"
#include "ctl/text.h"

#define FIELDS(...) ((const char *const[]){ __VA_ARGS__, NULL })

/* The columns that have the codes of a kind of api/words.json. In other columns the same word may be
 * somebody's name. */
static const struct {
	const char *kind;
	const char *const *fields;
} columns[] = {
	{ "account_type", FIELDS("account_type") },
	{ "action", FIELDS("action") },
	{ "alert_delivery", FIELDS("delivery") },
	{ "alert_via", FIELDS("via") },
	{ "appointment_state", FIELDS("appointment_state") },
	{ "approved_for", FIELDS("staff.detail") },
	{ "balance_part", FIELDS("part") },
	{ "balance_side", FIELDS("side") },
	{ "benefit", FIELDS("campaign.expiring") },
	{ "beyond_quota", FIELDS("beyond") },
	{ "bill_evidence", FIELDS("because") },
	{ "bill_result", FIELDS("result") },
	{ "books_state", FIELDS("state") },
	{ "built_in_rule", FIELDS("rule") },
	{ "campaign_effect", FIELDS("effect_return.verdict", "effect_spend.verdict") },
	{ "campaign_state", FIELDS("campaign_state") },
	{ "card_change", FIELDS("action", "change.action") },
	{ "card_status", FIELDS("status") },
	{ "channel_state", FIELDS("channel_state") },
	{ "closed_by", FIELDS("closed_by") },
	{ "check_result", FIELDS("check.result") },
	{ "check_step", FIELDS("check.step") },
	{ "coupon_result", FIELDS("coupon.result") },
	{ "day_state", FIELDS("day_state") },
	{ "evidence", FIELDS("fact") },
	{ "exception_state", FIELDS("progress") },
	{ "expense_category", FIELDS("expense_category") },
	{ "full_check_reason", FIELDS("full_because") },
	{ "hit", FIELDS("hit") },
	{ "lane_purpose", FIELDS("for") },
	{ "ledger_account", FIELDS("book_account", "ledger_account") },
	{ "message_channel", FIELDS("crm.channel", "channels", "campaign.channels") },
	{ "message_class", FIELDS("class") },
	{ "message_reason", FIELDS("crm.reason") },
	{ "mode", FIELDS("mode") },
	{ "order_numbers", FIELDS("numbers") },
	{ "party",
	  FIELDS("store", "home_store", "other_store", "about.store", "issuer", "entity",
		 "issuing_entity", "other_entity", "origin", "party", "debtor", "creditor") },
	{ "payment_refusal", FIELDS("refusal") },
	{ "period_state", FIELDS("period_state") },
	{ "price_source", FIELDS("prices") },
	{ "proposal_state", FIELDS("decision") },
	{ "quota_limit", FIELDS("limit") },
	{ "quota_origin", FIELDS("set_for") },
	{ "quota_period", FIELDS("quota_period") },
	{ "quota_scope", FIELDS("scope") },
	{ "range", FIELDS("range") },
	{ "refund_cause", FIELDS("cause") },
	{ "refund_action", FIELDS("refund.actions") },
	{ "refund_kind", FIELDS("refund.kind") },
	{ "refund_reason", FIELDS("refund.reason") },
	{ "refund_state", FIELDS("refund.state") },
	{ "renewal_difference", FIELDS("renewal.kind") },
	{ "renewal_method", FIELDS("renewal.method") },
	{ "renewal_outcome", FIELDS("renewal.outcome") },
	{ "renewal_reason", FIELDS("renewal.reason") },
	{ "renewal_state", FIELDS("renewal.state") },
	{ "repetition", FIELDS("every", "coupon.every") },
	{ "retention_state", FIELDS("retention_state") },
	{ "role", FIELDS("role") },
	{ "rule_change", FIELDS("change") },
	{ "server", FIELDS("server") },
	{ "shift_action", FIELDS("shift.action") },
	{ "shift_state", FIELDS("shift.state") },
	{ "sign_in_method", FIELDS("method") },
	{ "staff_event", FIELDS("staff.kind") },
	{ "staff_right", FIELDS("rights") },
	{ "stage", FIELDS("stage", "segment.stage") },
	{ "statistics_activity", FIELDS("activity") },
	{ "stock_action", FIELDS("stock.action") },
	{ "subject", FIELDS("subject.kind") },
	{ "tender", FIELDS("channel") },
	{ "ticket", FIELDS("ticket.kind") },
	{ "ticket_state", FIELDS("ticket.state") },
	{ "till_figures", FIELDS("till") },
	{ "trigger", FIELDS("trigger", "campaign.trigger") },
	{ "unit", FIELDS("unit") },
	{ "upgrade_failure", FIELDS("failure") },
	{ "upgrade_state", FIELDS("fleet.state") },
	{ "user",
	  FIELDS("user", "by", "operator", "decided_by", "approved_by", "added_by", "created_by",
		 "paused_by", "saved_by", "written_by", "follow_up.closed_by") },
};

/* Many answers have these columns, each with other codes. The first kind that has a code names it. */
static const char *const coded[] = { "about.kind", "state",      "status",         "mode",
				     "trouble",    "kind",       "verb",           "unit",
				     "tender",     "sync_state", "uplink.state",   "change",
				     "section",    "entry.kind", "cancelled_kind", "to",
				     NULL };

static const char *word_of(const char *field, const char *code)
{
	static const char *const state_word_kinds[] = { "payment_state", "store_state",
							"message_state", "rules_state",
							"card_status",   "webhook_state",
							"pairing_state", NULL };
	static const char *const word_kinds[] = {
		"entry",         "store_state", "host_state",  "hosted_state",
		"rule_section",  "rules_state", "card_status", "holding_state",
		"unit",          "sync_state",  "tender",      "migration_state",
		"finding_state", NULL
	};
	const struct word *found = NULL;

	if (strcmp(field, "state") == 0)
		found = word_find_among(state_word_kinds, code);
	if (found == NULL)
		found = word_find_among(word_kinds, code);
	return found != NULL ? found->zh : finding_word(code, true);
}

static bool is_among(const char *field, const char *const *fields)
{
	while (*fields != NULL && strcmp(*fields, field) != 0)
		fields++;
	return *fields != NULL;
}

/* A region that was given no name is called "region 7". Returns its number, or else NULL. */
static const char *unnamed_region(const char *field, const char *value)
{
	static const char *const names[] = { "name", "region_name", NULL };
	size_t n = strlen("region ");

	if (!is_among(field, names) || strncmp(value, "region ", n) != 0)
		return NULL;
	return value[n] != '\0' && value[n + strspn(value + n, "0123456789")] == '\0' ? value + n :
											NULL;
}

const char *output_value(const char *field, const char *value, char ret[OUTPUT_VALUE_BYTES])
{
	const char *region = unnamed_region(field, value);
	size_t len = 0;

	if (region != NULL && text_lang() == LANG_ZH) {
		snprintf(ret, OUTPUT_VALUE_BYTES, "区域 %.20s", region);
		return ret;
	}
	if (strcmp(field, "unit") == 0 && strcmp(value, "fen") == 0)
		return word("unit", value,
			    text_lang() == LANG_ZH); /* as the row's amounts are printed */
	for (size_t i = 0; i < sizeof(columns) / sizeof(columns[0]); i++)
		if (is_among(field, columns[i].fields) && word_find(columns[i].kind, value) != NULL)
			return T(value, word(columns[i].kind, value, true));
	if (text_lang() != LANG_ZH || !is_among(field, coded) ||
	    strlen(value) >= OUTPUT_VALUE_BYTES / 4)
		return value;
	ret[0] = '\0';
	while (*value != '\0' &&
	       len < OUTPUT_VALUE_BYTES) { /* blanks or commas separate several codes */
		char code[OUTPUT_VALUE_BYTES / 4];
		size_t n = strcspn(value, " ,");

		snprintf(code, sizeof(code), "%.*s", (int)n, value);
		len += (size_t)snprintf(ret + len, OUTPUT_VALUE_BYTES - len, "%s%s",
					len > 0 ? "，" : "", word_of(field, code));
		value += n + strspn(value + n, " ,");
	}
	return ret;
}
