#include "hq/api/admin/proposal_preview.h"

#include <stdio.h>
#include <string.h>

#include "common/core/till/rules.h"
#include "common/core/till/top_up_limits.h"
#include "common/io/json_text.h"
#include "hq/io/approvals/exceptions.h"
#include "hq/io/clock.h"
#include "hq/io/members/member_vault.h"
#include "hq/io/streams.h"

#define YUAN_BYTES 32

/* The actions that nothing can undo, and what each one makes final. */
static const struct {
	const char *kind, *action, *zh, *en;
} irreversible[] = {
	{ "exception", "write_off", "核销的差额将永久记入所选科目。",
	  "The missing amount stays in the chosen ledger account." },
	{ "exception", "discard", "这条流水将永不入账。", "The entry will never be booked." },
	{ "exception", "refund", "这笔充值将从卡上扣回，并退款给顾客。",
	  "The top-up is taken off the card, and paid to the customer." },
	{ "period", "close", "月结后不能反月结，迟到的流水记入以后的月份。",
	  "A closed month is never reopened. Late entries post in a later month." },
	{ "merge", "merge", "合并后的账户不能再拆分。", "Merged accounts cannot be separated." },
	{ "replace", "replace", "旧卡将永久作废。", "The old card can never be used again." },
	{ "package", "cancel_package", "次卡的剩余次数将全部作废。",
	  "All uses that are left of the package are gone." },
	{ "closing", "close_account", "账户及其所有卡将永久停用，退款由总部支付。",
	  "The account and its cards never work again, and HQ pays the amount." },
	{ "refund", "refund_sale", "退款从售出门店的收入中扣除。",
	  "The store that sold loses this revenue." },
	{ "store", "release", "旧主机如果已用掉其中的余额，损失由连锁承担。",
	  "If the old host has spent some of this value, the chain bears the loss." },
	{ "host", "replace_host", "现有主机将永久停用。",
	  "The present host is deactivated for good." },
	{ "host", "accept_host", "现有主机将永久停用。",
	  "The present host is deactivated for good." },
};

static json_int_t number_of(const json_t *object, const char *name)
{
	return json_integer_value(json_object_get(object, name));
}

static void set_number(json_t *proposal, const char *name, json_int_t n)
{
	(void)json_object_set_new(proposal, name, json_integer(n));
}

static bool is_of_kind(const json_t *proposal, const char *kind)
{
	return strcmp(json_text(json_object_get(proposal, "subject"), "kind"), kind) == 0;
}

/* Takes both texts. */
static void warn(json_t *proposal, const char *code, json_t *zh, json_t *en)
{
	if (!json_is_array(json_object_get(proposal, "warnings")))
		(void)json_object_set_new(proposal, "warnings", json_array());
	(void)json_array_append_new(json_object_get(proposal, "warnings"),
				    json_pack("{s:s, s:{s:o, s:o}}", "code", code, "text", "zh", zh,
					      "en", en));
}

/* Write fen, which must not be negative, as "¥1,234.50". Returns a pointer into buf. */
static const char *yuan(json_int_t fen, char buf[YUAN_BYTES])
{
	char *at = buf + YUAN_BYTES;

	*--at = '\0';
	for (int digits = 0; fen > 0 || digits < 3; digits++, fen /= 10) {
		if (digits % 3 == 2)
			*--at = digits == 2 ? '.' : ',';
		*--at = (char)('0' + fen % 10);
	}
	return memcpy(at - strlen("¥"), "¥", strlen("¥"));
}

int64_t proposal_preview_balance_max(const struct hqd *h, const char *type, bool has_member)
{
	static const Trib__V1__RuleSet no_rules = TRIB__V1__RULE_SET__INIT;
	const Trib__V1__RuleSet *rules = rule_sets_in_force(&h->rule_sets, hq_wall_ms());

	return limits_of(rules_account_type(rules != NULL ? rules : &no_rules, type), has_member)
		.balance_max;
}

/* A till counts only principal against the limit. The bonus counts here too, because an adjustment
 * can create any amount of it. */
static void check_balance_max(const struct hqd *h, json_t *proposal, const json_t *account,
			      bool has_member)
{
	json_int_t after = number_of(proposal, "balance_after");
	json_int_t max = proposal_preview_balance_max(h, json_text(account, "type"), has_member);
	char after_buf[YUAN_BYTES], max_buf[YUAN_BYTES];

	if (after <= max)
		return;
	warn(proposal, "above_balance_max",
	     json_sprintf("变更后余额为 %s，超过该卡的余额上限 %s。请核对金额。",
			  yuan(after, after_buf), yuan(max, max_buf)),
	     json_sprintf(
		     "The new balance, %s, is above this card’s maximum of %s. Check the amount.",
		     yuan(after, after_buf), yuan(max, max_buf)));
}

static bool may_have_member(const json_t *account)
{
	return json_is_true(json_object_get(account, "may_have_member"));
}

/* If the adjustment has an outcome, the account includes it already. */
static void add_adjustment(const struct hqd *h, json_t *proposal, const json_t *account)
{
	json_int_t value = number_of(proposal, "principal") + number_of(proposal, "bonus");
	json_int_t points = number_of(proposal, "points");
	bool is_done = json_object_get(proposal, "outcome") != NULL;
	json_int_t balance_before = number_of(account, "balance") - (is_done ? value : 0);
	json_int_t points_before = number_of(account, "points") - (is_done ? points : 0);

	set_number(proposal, "account_balance", balance_before);
	set_number(proposal, "balance_after", balance_before + value);
	if (points != 0) {
		set_number(proposal, "points_before", points_before);
		set_number(proposal, "points_after", points_before + points);
	}
	if (value > 0)
		check_balance_max(h, proposal, account, may_have_member(account));
}

/* Add what the account has besides its balance, as PREFIX_packages and so on. Zeros are left out. */
static void add_items(json_t *proposal, const char *prefix, const json_t *account)
{
	static const char *const kinds[] = { "packages", "memberships", "coupons" };
	char name[32];

	for (size_t i = 0; i < sizeof(kinds) / sizeof(kinds[0]); i++) {
		json_int_t n = number_of(json_object_get(account, "items"), kinds[i]);

		if (n > 0 && snprintf(name, sizeof(name), "%s_%s", prefix, kinds[i]) > 0)
			set_number(proposal, name, n);
	}
}

static void add_merge(const struct hqd *h, json_t *proposal, const json_t *gone,
		      const json_t *remaining)
{
	bool are_merged = strcmp(json_text(gone, "id"), json_text(remaining, "id")) == 0;
	json_int_t before = number_of(remaining, "balance");

	add_items(proposal, "account", gone);
	add_items(proposal, "into", remaining);
	set_number(proposal, "into_balance", before);
	set_number(proposal, "balance_after",
		   before + (are_merged ? 0 : number_of(gone, "balance")));
	check_balance_max(h, proposal, remaining,
			  may_have_member(gone) || may_have_member(remaining));
}

/* Unverified books may contain a member who was erased since their backup, so they show none. */
static void add_member(struct hqd *h, json_t *proposal, const char *name, const json_t *account)
{
	const char *sealed = json_text(account, "sealed_member");
	json_t *record;

	if (sealed[0] == '\0' || !streams_may_decide(h))
		return;
	record = member_vault_read(h, sealed);
	if (record != NULL)
		(void)json_object_set_new(proposal, name, member_masked(record));
	json_decref(record);
}

static void add_accounts(struct hqd *h, json_t *proposal, const json_t *first, const json_t *second)
{
	add_member(h, proposal, "member", first);
	(void)json_object_set(proposal, "account_card", json_object_get(first, "card"));
	set_number(proposal, "account_balance", number_of(first, "balance"));
	if (is_of_kind(proposal, "account"))
		add_adjustment(h, proposal, first);
	if (is_of_kind(proposal, "refund") && number_of(proposal, "credited") > 0) {
		set_number(proposal, "balance_after",
			   number_of(first, "balance") + number_of(proposal, "to_balance"));
		check_balance_max(h, proposal, first, may_have_member(first));
	}
	if (second == NULL)
		return;
	add_member(h, proposal, "into_member", second);
	(void)json_object_set(proposal, "into_card", json_object_get(second, "card"));
	if (strcmp(json_text(proposal, "action"), "merge") == 0)
		add_merge(h, proposal, first, second);
}

/* Add the amount of the quarantined entry, and what a write-off would post. */
static void add_unbooked(json_t *proposal)
{
	int64_t amount = 0;
	json_t *lacks = repair_preview(json_object_get(proposal, "unbooked"), &amount);

	if (amount != 0)
		set_number(json_object_get(proposal, "about"), "amount", amount);
	if (lacks != NULL && strcmp(json_text(proposal, "action"), "write_off") == 0)
		(void)json_object_set(proposal, "lacks", lacks);
	json_decref(lacks);
	(void)json_object_del(proposal, "unbooked");
}

static void warn_if_irreversible(json_t *proposal)
{
	for (size_t i = 0; i < sizeof(irreversible) / sizeof(irreversible[0]); i++) {
		if (is_of_kind(proposal, irreversible[i].kind) &&
		    strcmp(json_text(proposal, "action"), irreversible[i].action) == 0)
			warn(proposal, "irreversible",
			     json_sprintf("此操作不可撤销。%s", irreversible[i].zh),
			     json_sprintf("This cannot be undone. %s", irreversible[i].en));
	}
}

void proposal_preview_add(const struct http_request *req, json_t *proposal)
{
	const struct caller *c = api_caller(req);
	const json_t *accounts = json_object_get(proposal, "accounts");

	if (json_array_size(accounts) > 0 && (c->rights & RIGHT_CARDS))
		add_accounts(c->h, proposal, json_array_get(accounts, 0),
			     json_array_get(accounts, 1));
	(void)json_object_del(proposal, "accounts");
	add_unbooked(proposal);
	if (strcmp(json_text(proposal, "state"), "waiting") == 0)
		warn_if_irreversible(proposal);
}
