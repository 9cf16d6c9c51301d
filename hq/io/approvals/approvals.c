#include "hq/io/approvals/approvals.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/http/api_error.h"
#include "common/io/json_text.h"
#include "common/io/rules/rule_words.h"
#include "hq/io/approvals/permits.h"
#include "hq/io/clock.h"
#include "hq/io/down/rules_change.h"
#include "hq/io/down/settings.h"
#include "hq/io/incarnations/incarnations.h"
#include "hq/io/cards/adjust.h"
#include "hq/io/quotas/quota_watch.h"
#include "hq/io/reports/report_sums.h"
#include "hq/io/approvals/approvals.sql.h"

/* ---- rules ---- */

static json_t *rules_refused(const char *mistake)
{
	json_t *outcome = json_pack("{s:s}", "why", "rules_refused");
	char zh[RULE_TEXT_BYTES];

	(void)json_object_update_new(outcome, api_detail(rule_words_zh(mistake, zh), mistake));
	return outcome;
}

static void on_published(void *ctx, const struct rules_result *r)
{
	(void)ctx;
	report_sums_wake(
		NULL); /* which saves the articles' names, for the next proposal about them */
	if (r->err == 0)
		proposals_end(json_pack("{s:I}", "version", (json_int_t)r->version));
	else if (r->param != NULL || r->err == ERR_INVALID)
		proposals_end(rules_refused(r->message));
	else
		proposals_carried_out(NULL, r->err, NULL, r->message);
}

/* It becomes the proposed version or none, so it never undoes rules that its author has not seen. */
static void publish(const struct proposal *p)
{
	const json_t *source = json_object_get(p->terms, "source");
	const char *parts = json_text_or_null(source, "parts"),
		   *at = json_text_or_null(p->terms, "starts_at");
	json_t *json = json_loads(json_text_or_null(source, "rules"), 0, NULL);
	uint8_t top[RULE_TOP_MAX_BYTES];
	struct rules_request r = { .json = json,
				   .top.data = top,
				   .starts_s = at != NULL ? rule_time_parse(at) : 0,
				   .version = strtoull(p->subject, NULL, 10),
				   .reason = p->reason };

	if (parts != NULL)
		(void)sodium_base642bin(top, sizeof(top), parts, strlen(parts), NULL, &r.top.len,
					NULL, sodium_base64_VARIANT_ORIGINAL);
	rules_publish(p->h, &r, on_published, NULL);
	json_decref(json);
}

static void on_version(void *p, int err, const PGresult *rows, const char *message)
{
	if (err == 0 && PQntuples(rows) == 0)
		publish(p);
	else
		proposals_carried_out(NULL, err, rows, message);
}

/* If the version is there, we published it before a restart, or somebody else did. */
static void carry_out_rules(const struct proposal *p)
{
	db_query(p->h->decisions, published_sql, 2, (const char *const[]){ p->subject, p->id },
		 on_version, (void *)(uintptr_t)p);
}

const struct proposal_kind rules_proposals = {
	.name = "rules",
	.rights = RIGHT_RULES,
	.actions = (const char *const[]){ "publish", NULL },
	.carry_out = carry_out_rules,
};

static json_t *changed_meanwhile(const struct rules_change_result *r)
{
	char zh[RULES_ERROR_BYTES + 64], en[RULES_ERROR_BYTES + 64];
	json_t *facts;

	snprintf(zh, sizeof(zh), "申请提交后此项已被改动：%s", r->published.message);
	snprintf(en, sizeof(en), "this has changed meanwhile: %s", r->published.message);
	facts = api_detail(zh, en);
	(void)json_object_update_new(facts, json_pack("{s:s, s:O}", "why", "changed_meanwhile",
						      "conflict", r->conflict));
	return facts;
}

static void on_changed(void *ctx, const struct rules_change_result *r)
{
	if (r->conflict != NULL)
		proposals_end(changed_meanwhile(r));
	else if (r->published.err == 0 && r->n_applied == 0)
		proposals_end(json_pack("{s:i}", "changed", 0));
	else
		on_published(ctx, &r->published);
}

static void on_list(void *proposal, int err, const PGresult *rows, const char *message)
{
	const struct proposal *p = proposal;

	if (err != 0 || !pg_null(rows, 0, CHANGE_LIST_OUTCOME))
		proposals_carried_out(NULL, err, rows, message);
	else
		rules_change(
			p->h,
			&(struct rules_change_request){ .list = pg_text(rows, 0, CHANGE_LIST_LIST),
							.hash = p->subject,
							.proposal = p->id,
							.reason = p->reason },
			on_changed, NULL);
}

static void carry_out_changes(const struct proposal *p)
{
	db_query(p->h->decisions, change_list_sql, 2, (const char *const[]){ p->subject, p->id },
		 on_list, (void *)(uintptr_t)p);
}

const struct proposal_kind rule_change_proposals = {
	.name = "rule_changes",
	.rights = RIGHT_RULES,
	.follows_dual_approval = true,
	.actions = (const char *const[]){ "change_rules", NULL },
	.carry_out = carry_out_changes,
};

/* ---- quotas ---- */

static void on_quota_changed(void *h, int err, const PGresult *rows, const char *message)
{
	quota_watch_wake(h);
	proposals_carried_out(NULL, err, rows, message);
}

static void carry_out_quota(const struct proposal *p)
{
	char *terms = json_dumps(p->terms, JSON_COMPACT);

	db_query(p->h->decisions, change_quota_sql, 2, (const char *const[]){ terms, p->reason },
		 on_quota_changed, p->h);
	free(terms);
}

const struct proposal_kind quota_proposals = {
	.name = "quota",
	.rights = RIGHT_STORES,
	.actions = (const char *const[]){ "set", NULL },
	.obstacle_sql = "SELECT * FROM trib.quota_obstacle($4::jsonb)",
	.carry_out = carry_out_quota,
};

/* ---- releases ---- */

static void on_released(void *ctx, int err, const char *message)
{
	(void)ctx;
	if (err == 0)
		proposals_end(json_pack("{s:b}", "released", true));
	else
		proposals_carried_out(NULL, err, NULL, message);
}

static void carry_out_release(const struct proposal *p)
{
	json_int_t only = json_integer_value(json_object_get(p->terms, "incarnation"));
	json_int_t last = json_integer_value(json_object_get(p->terms, "last_incarnation"));
	bool has_later = false;
	int32_t node = 0;

	for (uint32_t i = 0; i < p->h->n_streams; i++) {
		const struct hq_stream *s = p->h->streams[i];

		if (!s->is_active && strcmp(s->code, p->subject) == 0) {
			node = s->node;
			has_later |= s->incarnation > last;
		}
	}
	if (only == 0 && has_later)
		proposals_end(json_pack("{s:s}", "why", "other_host_fenced"));
	else
		incarnations_release(p->h, node, (uint32_t)only, p->reason, on_released, NULL);
}

const struct proposal_kind release_proposals = {
	.name = "store",
	.rights = RIGHT_STORES,
	.actions = (const char *const[]){ "release", NULL },
	.carry_out = carry_out_release,
};

/* ---- balances ---- */

static void on_adjusted(int err, const char *message)
{
	if (err == 0 || err == ERR_INVALID)
		proposals_end(
			json_pack("{s:b, s:s*}", "adjusted", message == NULL, "why", message));
	else
		proposals_carried_out(NULL, err, NULL, message);
}

static void carry_out_adjustment(const struct proposal *p)
{
	struct adjust_request r = { .proposal = p->id, .reason = p->reason, .done = on_adjusted };
	json_int_t principal, bonus, points;
	const char *bearer;

	if (account_parse(p->subject, r.account) < 0 ||
	    json_unpack(p->terms, "{s:I, s:I, s:I, s:s}", "principal", &principal, "bonus", &bonus,
			"points", &points, "ledger_account", &bearer) != 0) {
		on_adjusted(0, "proposal_unreadable");
		return;
	}
	r.change = (struct amounts){ principal, bonus, points };
	r.bearer = strcmp(bearer, "chain_loss") == 0 ? LEDGER_CHAIN_LOSS : LEDGER_OPENING_BALANCE;
	snprintf(r.by, sizeof(r.by), "%s, %s", p->proposed_by, p->approved_by);
	cards_adjust(p->h, &r);
}

const struct proposal_kind balance_proposals = {
	.name = "account",
	.rights = RIGHT_CARDS,
	.actions = (const char *const[]){ "adjust", NULL },
	.obstacle_sql = repeated_sql,
	.carry_out = carry_out_adjustment,
};

/* ---- the old system, and the next one ---- */

const struct proposal_kind import_proposals = {
	.name = "import",
	.rights = RIGHT_BOOKS | RIGHT_CARDS,
	.actions = (const char *const[]){ "take_over", NULL },
	.carry_out = permits_grant,
};

const struct proposal_kind way_back_proposals = {
	.name = "way_back",
	.rights = RIGHT_BOOKS | RIGHT_CARDS,
	.actions = (const char *const[]){ "send_back", NULL },
	.carry_out = permits_grant,
};

const struct proposal_kind card_number_proposals = {
	.name = "card_numbers",
	.rights = RIGHT_BOOKS | RIGHT_CARDS,
	.actions = (const char *const[]){ "export_cards", NULL },
	.carry_out = permits_grant,
};

/* ---- refunds ---- */

const struct proposal_kind refund_decision_proposals = {
	.name = "refund_decision",
	.rights = RIGHT_BOOKS,
	.actions = (const char *const[]){ "pay_by_hand", "decline", NULL },
	.carry_out = permits_grant,
};

/* ---- coupons ---- */

const struct proposal_kind coupon_proposals = {
	.name = "coupons",
	.rights = RIGHT_CARDS,
	.actions = (const char *const[]){ "give_coupons", NULL },
	.carry_out = permits_grant,
};

const struct proposal_kind coupon_code_proposals = {
	.name = "coupon_codes",
	.rights = RIGHT_CARDS,
	.actions = (const char *const[]){ "make_codes", NULL },
	.carry_out = permits_grant,
};

/* ---- enrolment ---- */

const struct proposal_kind host_proposals = {
	.name = "host",
	.rights = RIGHT_STORES,
	.actions = (const char *const[]){ "enroll_store", "enroll_stores", "replace_host",
					  "accept_host", "enroll_crm", "pair_reception", NULL },
	.carry_out = permits_grant,
};

const struct proposal_kind relay_proposals = {
	.name = "relay",
	.rights = RIGHT_STORES,
	.actions = (const char *const[]){ "enroll_relay", "replace_relay", NULL },
	.carry_out = permits_grant,
};

const struct proposal_kind staff_proposals = {
	.name = "staff",
	.rights = RIGHT_STORES,
	.actions = (const char *const[]){ "staff_code", "manager_codes", "till_code", NULL },
	.carry_out = permits_grant,
};

const struct proposal_kind integration_proposals = {
	.name = "integration",
	.rights = RIGHT_BOOKS,
	.actions = (const char *const[]){ "add_reader", "add_webhook", NULL },
	.carry_out = permits_grant,
};

/* ---- employees ---- */

static void on_employee_added(void *proposal, int err, const PGresult *rows, const char *message)
{
	const struct proposal *p = proposal;

	settings_changed(p->h, json_text_or_null(p->terms, "store"));
	proposals_carried_out(NULL, err, rows, message);
}

static void carry_out_employee(const struct proposal *p)
{
	char *terms = json_dumps(p->terms, JSON_COMPACT), now_ms[24];

	snprintf(now_ms, sizeof(now_ms), "%lld", (long long)hq_wall_ms());
	db_query(p->h->decisions, add_employee_sql, 3,
		 (const char *const[]){ p->id, terms, now_ms }, on_employee_added,
		 (void *)(uintptr_t)p);
	free(terms);
}

const struct proposal_kind employee_proposals = {
	.name = "employee",
	.rights = RIGHT_STORES,
	.actions = (const char *const[]){ "add", NULL },
	.carry_out = carry_out_employee,
};

/* ---- users ---- */

const struct proposal_kind user_proposals = {
	.name = "user",
	.rights = RIGHTS_TO_READ,
	.is_about_user = true,
	.actions = (const char *const[]){ "add", "role", "reset", NULL },
	.carry_out = permits_grant,
};
