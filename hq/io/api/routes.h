/* Lists the calls of HQ's API, with the handler and the required rights of each. */
#ifndef TRIB_HQ_ROUTES_H
#define TRIB_HQ_ROUTES_H

#include "hq/io/api/api.h"
#include "hq/io/users/rights.h"

enum route_flag {
	ROUTE_OPEN = 1 << 0, /* needs no token */
	ROUTE_WITHOUT_BOOKS = 1 << 1, /* also before the state has been read */
	ROUTE_READS = 1 << 2, /* changes nothing, though it is no GET */
	ROUTE_UNVERIFIED = 1 << 3, /* a change that is allowed in unverified books too */
	ROUTE_LOGGED = 1 << 4, /* a read that is logged, as all changes are */
	ROUTE_PRIVATE = 1 << 5, /* neither request nor answer is kept, not even a hash */
	ROUTE_ADMIN = 1 << 6, /* also for an administrator who only manages users */
	ROUTE_REGIONAL = 1 << 7, /* also for regional users: shows no other regions */
	ROUTE_COSTLY = 1 << 8, /* a report that may keep the database busy for many seconds */
	ROUTE_BEFORE_TOTP = 1 << 9, /* also for an approver's session before TOTP is set up */
	ROUTE_SUMMED = 1 << 10, /* reads the reports' sums, so it lets them catch up first */
	ROUTE_UPLOAD = 1 << 11, /* its body may be large, and only a child process parses it */
	ROUTE_LIST = 1 << 12, /* its body may be a long list, which the event loop parses */
};

#define ROUTE_TOTP_SETUP (ROUTE_UNVERIFIED | ROUTE_REGIONAL | ROUTE_PRIVATE | ROUTE_BEFORE_TOTP)
#define ROUTE_REPORT (ROUTE_REGIONAL | ROUTE_COSTLY | ROUTE_SUMMED)
#define ROUTE_EXPORT (ROUTE_REGIONAL | ROUTE_LOGGED | ROUTE_SUMMED)

/* Answers the request once, now or later. `m` has the parts of the path that stand for the pattern's `{}`. */
typedef void api_handler(struct hqd *h, struct http_request *req, const struct http_match *m);

struct route {
	const char *method, *pattern;
	api_handler *handler;
	unsigned rights; /* the caller needs all of them */
	unsigned flags;
};

bool route_changes(const struct route *r);

/* Every call: its method, its path, its handler, the rights that it needs, and its flags. The first line that matches
 * a request counts. This list declares the handlers, and hq/run.c builds the gate's table from it. */
/* clang-format off */
#define ROUTES(X) \
	X("GET", "/v1/version", api_show_version, 0, ROUTE_OPEN | ROUTE_WITHOUT_BOOKS) \
	X("GET", "/v1/health", api_show_health, 0, ROUTE_OPEN | ROUTE_WITHOUT_BOOKS) \
	X("GET", "/v1/doctor", api_examine, RIGHT_STORES, ROUTE_ADMIN | ROUTE_WITHOUT_BOOKS) \
	X("GET", "/v1/today", api_show_today, RIGHT_STORES, ROUTE_REGIONAL | ROUTE_SUMMED) \
	X("GET", "/v1/reports/sales", api_show_report, RIGHT_STORES, ROUTE_REPORT) \
	X("GET", "/v1/reports/stored-value", api_show_report, RIGHT_STORES, ROUTE_REPORT) \
	X("GET", "/v1/reports/top-ups", api_show_report, RIGHT_STORES, ROUTE_REPORT) \
	X("GET", "/v1/reports/members", api_show_report, RIGHT_STORES, ROUTE_REPORT) \
	X("GET", "/v1/reports/loss-prevention", api_show_report, RIGHT_STORES, ROUTE_REPORT) \
	X("GET", "/v1/reports/staff", api_show_report, RIGHT_STORES, ROUTE_REPORT) \
	X("GET", "/v1/reports/price-changes", api_show_report, RIGHT_STORES, ROUTE_REPORT) \
	X("GET", "/v1/reports/promotions", api_show_promotions, 0, ROUTE_REPORT) \
	X("GET", "/v1/reports/result", api_show_result, RIGHT_BOOKS, ROUTE_COSTLY) \
	X("GET", "/v1/vat-rates", api_list_vat_rates, RIGHT_BOOKS, 0) \
	X("POST", "/v1/vat-rates", api_set_vat_rate, RIGHT_BOOKS | RIGHT_PROPOSE, 0) \
	X("GET", "/v1/transactions", api_list_transactions, 0, ROUTE_REGIONAL | ROUTE_LOGGED) \
	X("GET", "/v1/transactions/export", api_export_transactions, 0, ROUTE_REGIONAL | ROUTE_LOGGED) \
	X("GET", "/v1/transactions/{}", api_show_transaction, 0, ROUTE_REGIONAL | ROUTE_LOGGED) \
	X("GET", "/v1/stock", api_list_stock, RIGHT_STORES, ROUTE_REPORT) \
	X("GET", "/v1/stock/export", api_export_stock, RIGHT_STORES, ROUTE_EXPORT) \
	X("GET", "/v1/stock/movements", api_list_movements, RIGHT_STORES, ROUTE_REPORT) \
	X("GET", "/v1/stock/movements/export", api_export_movements, RIGHT_STORES, ROUTE_EXPORT) \
	X("GET", "/v1/stores", api_list_stores, RIGHT_STORES, ROUTE_REGIONAL) \
	X("GET", "/v1/store-names", api_list_store_names, 0, ROUTE_REGIONAL) \
	X("GET", "/v1/stores/{}", api_show_store, RIGHT_STORES, ROUTE_REGIONAL) \
	X("GET", "/v1/stores/{}/incarnations", api_list_incarnations, RIGHT_STORES, ROUTE_REGIONAL) \
	X("POST", "/v1/stores/{}/replace", api_replace_store, RIGHT_STORES | RIGHT_APPROVE, ROUTE_UNVERIFIED) \
	X("POST", "/v1/stores/{}/revoke", api_revoke_store, RIGHT_STORES | RIGHT_APPROVE, ROUTE_UNVERIFIED) \
	X("POST", "/v1/stores/{}/accept", api_accept_host, RIGHT_STORES | RIGHT_APPROVE, 0) \
	X("POST", "/v1/stores/{}/release", api_release_store, RIGHT_STORES | RIGHT_PROPOSE, 0) \
	X("POST", "/v1/stores/{}/close", api_close_store, RIGHT_STORES | RIGHT_APPROVE, 0) \
	X("POST", "/v1/stores/{}/enroll", api_enroll_store, RIGHT_STORES | RIGHT_APPROVE, 0) \
	X("POST", "/v1/enrollments", api_enroll_stores, RIGHT_STORES | RIGHT_APPROVE, ROUTE_LIST) \
	X("POST", "/v1/stores/{}/settings", api_set_store, RIGHT_STORES | RIGHT_APPROVE, 0) \
	X("POST", "/v1/stores/{}/move", api_move_store, RIGHT_STORES | RIGHT_APPROVE, 0) \
	X("POST", "/v1/stores/{}/remove", api_remove_store, RIGHT_STORES | RIGHT_APPROVE, 0) \
	X("GET", "/v1/stores/{}/staff", api_list_staff, RIGHT_STORES, ROUTE_REGIONAL) \
	X("POST", "/v1/stores/{}/staff", api_add_staff, RIGHT_STORES | RIGHT_APPROVE, 0) \
	X("POST", "/v1/stores/{}/staff/{}/settings", api_set_staff, RIGHT_STORES | RIGHT_APPROVE, 0) \
	X("POST", "/v1/stores/{}/staff/{}/disable", api_disable_staff, RIGHT_STORES | RIGHT_APPROVE, ROUTE_UNVERIFIED) \
	X("POST", "/v1/stores/{}/staff/{}/code", api_issue_staff_code, RIGHT_STORES | RIGHT_APPROVE, 0) \
	X("GET", "/v1/stores/{}/limit", api_show_limits, RIGHT_STORES, ROUTE_REGIONAL) \
	X("POST", "/v1/stores/{}/limit", api_set_limit, RIGHT_STORES | RIGHT_PROPOSE, 0) \
	X("GET", "/v1/limits", api_show_limits, RIGHT_STORES, ROUTE_REGIONAL) \
	X("POST", "/v1/limits", api_set_limit, RIGHT_STORES | RIGHT_PROPOSE, 0) \
	X("GET", "/v1/quotas", api_list_quotas, RIGHT_STORES, ROUTE_REGIONAL | ROUTE_COSTLY) \
	X("POST", "/v1/quotas", api_set_quota, RIGHT_STORES | RIGHT_PROPOSE, 0) \
	X("GET", "/v1/fleet", api_show_fleet, RIGHT_STORES, 0) \
	X("GET", "/v1/fleet/hosts", api_list_hosts, RIGHT_STORES, 0) \
	X("POST", "/v1/fleet/move", api_move_hosts, RIGHT_STORES | RIGHT_PROPOSE, 0) \
	X("POST", "/v1/fleet/upgrade", api_start_upgrade, RIGHT_STORES | RIGHT_PROPOSE, 0) \
	X("POST", "/v1/fleet/stop", api_stop_upgrade, RIGHT_STORES | RIGHT_PROPOSE, ROUTE_UNVERIFIED) \
	X("GET", "/v1/days", api_list_days, RIGHT_STORES, ROUTE_REGIONAL) \
	X("GET", "/v1/days/{}/{}", api_show_day, RIGHT_STORES, ROUTE_REGIONAL) \
	X("POST", "/v1/days/{}/{}/explanation", api_explain_day, RIGHT_BOOKS | RIGHT_PROPOSE, 0) \
	X("POST", "/v1/days/{}/{}/comparison", api_compare_day, RIGHT_BOOKS | RIGHT_PROPOSE, ROUTE_LIST) \
	X("POST", "/v1/till-lists", api_read_till_list, RIGHT_BOOKS | RIGHT_PROPOSE, ROUTE_READS | ROUTE_UPLOAD) \
	X("GET", "/v1/shifts", api_list_shifts, RIGHT_STORES, ROUTE_REGIONAL | ROUTE_SUMMED) \
	X("GET", "/v1/cash-movements", api_list_cash_movements, RIGHT_STORES, ROUTE_REGIONAL | ROUTE_SUMMED) \
	X("GET", "/v1/merchants", api_list_merchants, RIGHT_BOOKS, 0) \
	X("POST", "/v1/merchants", api_set_merchant, RIGHT_BOOKS | RIGHT_PROPOSE, 0) \
	X("GET", "/v1/bills", api_list_bills, RIGHT_BOOKS, 0) \
	X("POST", "/v1/bill-files", api_read_bill_file, RIGHT_BOOKS | RIGHT_PROPOSE, ROUTE_READS | ROUTE_UPLOAD) \
	X("POST", "/v1/bills", api_begin_bill, RIGHT_BOOKS | RIGHT_PROPOSE, 0) \
	X("POST", "/v1/bills/{}/lines", api_add_bill_lines, RIGHT_BOOKS | RIGHT_PROPOSE, ROUTE_PRIVATE) \
	X("POST", "/v1/bills/{}/match", api_match_bill, RIGHT_BOOKS | RIGHT_PROPOSE, 0) \
	X("POST", "/v1/bills/{}/withdrawal", api_withdraw_bill, RIGHT_BOOKS | RIGHT_PROPOSE, 0) \
	X("GET", "/v1/bill-fees", api_list_bill_fees, RIGHT_BOOKS, 0) \
	X("GET", "/v1/bill-items", api_list_bill_items, RIGHT_BOOKS, 0) \
	X("POST", "/v1/bill-items/{}/explanation", api_explain_bill_item, RIGHT_BOOKS | RIGHT_PROPOSE, 0) \
	X("GET", "/v1/regions", api_list_regions, RIGHT_STORES, ROUTE_REGIONAL) \
	X("GET", "/v1/regions/{}", api_show_region, RIGHT_STORES, ROUTE_REGIONAL) \
	X("POST", "/v1/regions/{}/settings", api_set_region, RIGHT_STORES | RIGHT_APPROVE, 0) \
	X("POST", "/v1/regions/{}/enroll", api_enroll_region, RIGHT_STORES | RIGHT_APPROVE, 0) \
	X("POST", "/v1/regions/{}/replace", api_replace_region, RIGHT_STORES | RIGHT_APPROVE, 0) \
	X("POST", "/v1/accounts/search", api_search_accounts, RIGHT_CARDS, ROUTE_READS | ROUTE_LOGGED | ROUTE_PRIVATE) \
	X("GET", "/v1/accounts", api_list_accounts, RIGHT_CARDS, ROUTE_LOGGED) \
	X("GET", "/v1/accounts/{}", api_show_account, RIGHT_CARDS, ROUTE_LOGGED) \
	X("GET", "/v1/accounts/{}/activities", api_list_activities, RIGHT_CARDS, ROUTE_LOGGED) \
	X("POST", "/v1/accounts/{}/revive", api_revive_account, RIGHT_CARDS | RIGHT_PROPOSE, 0) \
	X("POST", "/v1/accounts/{}/adjust", api_adjust_account, RIGHT_CARDS | RIGHT_PROPOSE, 0) \
	X("POST", "/v1/accounts/{}/packages/{}/cancel", api_cancel_package, RIGHT_CARDS | RIGHT_PROPOSE, 0) \
	X("POST", "/v1/accounts/{}/tier", api_set_tier, RIGHT_CARDS | RIGHT_PROPOSE, 0) \
	X("POST", "/v1/cards/search", api_search_members, RIGHT_CARDS, ROUTE_READS | ROUTE_LOGGED | ROUTE_PRIVATE) \
	X("GET", "/v1/members", api_list_members, RIGHT_CARDS, ROUTE_LOGGED | ROUTE_SUMMED) \
	X("GET", "/v1/members/count", api_count_members, RIGHT_CARDS, ROUTE_COSTLY | ROUTE_SUMMED) \
	X("GET", "/v1/members/export", api_export_members, RIGHT_CARDS, ROUTE_LOGGED | ROUTE_SUMMED) \
	X("GET", "/v1/accounts/{}/member", api_show_member, RIGHT_CARDS, ROUTE_LOGGED) \
	X("POST", "/v1/accounts/{}/member", api_edit_member, RIGHT_CHANGE_CARDS, ROUTE_PRIVATE) \
	X("POST", "/v1/accounts/{}/member/export", api_export_member, RIGHT_CHANGE_CARDS, ROUTE_PRIVATE) \
	X("POST", "/v1/accounts/{}/member/forget", api_forget_member, RIGHT_CHANGE_CARDS, 0) \
	X("POST", "/v1/accounts/{}/merge", api_merge_account, RIGHT_CHANGE_CARDS, 0) \
	X("GET", "/v1/card-changes", api_list_card_changes, RIGHT_CARDS, ROUTE_LOGGED) \
	X("POST", "/v1/cards/block", api_card_block, RIGHT_CHANGE_CARDS, ROUTE_PRIVATE | ROUTE_UNVERIFIED) \
	X("POST", "/v1/cards/unblock", api_card_unblock, RIGHT_CHANGE_CARDS, ROUTE_PRIVATE) \
	X("POST", "/v1/cards/replace", api_card_replace, RIGHT_CHANGE_CARDS, ROUTE_PRIVATE) \
	X("POST", "/v1/cards/link", api_card_link, RIGHT_CHANGE_CARDS, ROUTE_PRIVATE) \
	X("POST", "/v1/cards/pin", api_card_pin, RIGHT_CHANGE_CARDS, ROUTE_PRIVATE) \
	X("POST", "/v1/import-permits", api_permit_import, RIGHT_BOOKS | RIGHT_CARDS | RIGHT_APPROVE, 0) \
	X("POST", "/v1/imports", api_import, RIGHT_BOOKS | RIGHT_CARDS | RIGHT_APPROVE, ROUTE_PRIVATE) \
	X("GET", "/v1/imports/{}", api_show_import, RIGHT_CARDS, 0) \
	X("POST", "/v1/imports/{}/back", api_send_back, RIGHT_BOOKS | RIGHT_CARDS | RIGHT_APPROVE, 0) \
	X("GET", "/v1/tiers", api_list_tiers, RIGHT_CARDS, 0) \
	X("GET", "/v1/tiers/accounts", api_list_tier_accounts, RIGHT_CARDS, ROUTE_LOGGED) \
	X("GET", "/v1/coupons", api_list_coupons, 0, 0) \
	X("POST", "/v1/coupons", api_give_coupons, RIGHT_CARDS | RIGHT_PROPOSE, ROUTE_LIST) \
	X("POST", "/v1/coupons/codes", api_make_coupon_codes, RIGHT_CARDS | RIGHT_PROPOSE, ROUTE_PRIVATE) \
	X("GET", "/v1/journal/{}", api_list_journal, RIGHT_BOOKS, 0) \
	X("POST", "/v1/journal/{}/verify", api_verify_journal, RIGHT_BOOKS, ROUTE_READS) \
	X("POST", "/v1/books/check", api_check_books, RIGHT_BOOKS, ROUTE_WITHOUT_BOOKS | ROUTE_READS) \
	X("GET", "/v1/books/checks", api_show_checks, RIGHT_BOOKS, ROUTE_WITHOUT_BOOKS) \
	X("GET", "/v1/books/checks/{}", api_show_check, RIGHT_BOOKS, ROUTE_WITHOUT_BOOKS) \
	X("POST", "/v1/books/resume", api_resume_books, RIGHT_BOOKS | RIGHT_APPROVE, ROUTE_UNVERIFIED) \
	X("GET", "/v1/periods", api_list_periods, RIGHT_BOOKS, 0) \
	X("GET", "/v1/periods/{}", api_show_period, RIGHT_BOOKS, 0) \
	X("GET", "/v1/periods/{}/vouchers", api_list_vouchers, RIGHT_BOOKS, ROUTE_COSTLY) \
	X("POST", "/v1/periods/{}/voucher-file", api_write_voucher_file, RIGHT_BOOKS, ROUTE_READS | ROUTE_COSTLY) \
	X("GET", "/v1/liability", api_show_liability, RIGHT_BOOKS, ROUTE_COSTLY | ROUTE_SUMMED) \
	X("GET", "/v1/liability/months", api_list_liability_months, RIGHT_BOOKS, ROUTE_COSTLY) \
	X("GET", "/v1/liability/memberships", api_list_unearned, RIGHT_BOOKS, ROUTE_COSTLY) \
	X("GET", "/v1/custody/{}", api_show_custody, RIGHT_BOOKS, 0) \
	X("GET", "/v1/custody/{}/settings", api_list_custody_settings, RIGHT_BOOKS, 0) \
	X("POST", "/v1/custody/{}/settings", api_set_custody, RIGHT_BOOKS | RIGHT_PROPOSE, 0) \
	X("POST", "/v1/custody/{}/trace", api_trace_custody, RIGHT_BOOKS, ROUTE_READS) \
	X("GET", "/v1/custody/{}/accounts", api_list_custody_accounts, RIGHT_BOOKS, ROUTE_LOGGED) \
	X("GET", "/v1/settlements", api_list_periods, RIGHT_BOOKS, 0) \
	X("GET", "/v1/settlements/{}", api_show_settlement, RIGHT_BOOKS, 0) \
	X("GET", "/v1/settlements/{}/debts", api_list_debts, RIGHT_BOOKS, 0) \
	X("GET", "/v1/settlements/{}/lines", api_list_statement, RIGHT_BOOKS, ROUTE_COSTLY) \
	X("POST", "/v1/session", api_sign_in, 0, ROUTE_OPEN | ROUTE_READS) \
	X("GET", "/v1/session", api_show_session, 0, ROUTE_REGIONAL | ROUTE_BEFORE_TOTP) \
	X("DELETE", "/v1/session", api_sign_out, 0, ROUTE_REGIONAL | ROUTE_READS | ROUTE_BEFORE_TOTP) \
	X("DELETE", "/v1/sessions", api_sign_out_everywhere, 0, ROUTE_REGIONAL | ROUTE_READS | ROUTE_BEFORE_TOTP) \
	X("POST", "/v1/invitation", api_accept_invitation, 0, ROUTE_OPEN | ROUTE_READS) \
	X("GET", "/v1/users", api_list_users, RIGHTS_TO_READ, ROUTE_ADMIN) \
	/* After a database restore, HQ may wait for an operator to run `books resume`. The \
	 * restore may have lost that operator's token, so user management must work then too. */ \
	X("POST", "/v1/users", api_add_user, RIGHT_USERS, ROUTE_UNVERIFIED) \
	X("POST", "/v1/users/{}/role", api_set_role, RIGHT_USERS, ROUTE_UNVERIFIED) \
	X("POST", "/v1/users/{}/reset", api_reset_user, RIGHT_USERS, ROUTE_UNVERIFIED) \
	X("POST", "/v1/users/{}/disable", api_disable_user, RIGHT_USERS, ROUTE_UNVERIFIED) \
	X("POST", "/v1/users/{}/token", api_renew_token, 0, ROUTE_UNVERIFIED | ROUTE_REGIONAL) \
	X("POST", "/v1/users/{}/password", api_set_password, 0, ROUTE_UNVERIFIED | ROUTE_REGIONAL | ROUTE_PRIVATE) \
	X("POST", "/v1/users/{}/totp", api_begin_totp, 0, ROUTE_TOTP_SETUP) \
	X("POST", "/v1/users/{}/totp/confirmation", api_confirm_totp, 0, ROUTE_TOTP_SETUP) \
	X("GET", "/v1/log", api_list_actions, RIGHTS_TO_READ, ROUTE_ADMIN | ROUTE_LOGGED) \
	X("GET", "/v1/exceptions", api_list_exceptions, RIGHT_EXCEPTIONS, 0) \
	X("GET", "/v1/exceptions/{}", api_show_exception, RIGHT_EXCEPTIONS, 0) \
	X("POST", "/v1/refund-claims", api_claim_refund, RIGHT_CARDS | RIGHT_PROPOSE, 0) \
	X("POST", "/v1/proposals", api_propose, RIGHT_PROPOSE, 0) \
	X("GET", "/v1/proposals", api_list_proposals, 0, 0) \
	X("GET", "/v1/proposals/{}/source", api_show_proposed_source, RIGHT_RULES, 0) \
	X("GET", "/v1/proposals/{}", api_show_proposal, 0, 0) \
	X("POST", "/v1/proposals/{}/approve", api_approve, RIGHT_APPROVE, ROUTE_UNVERIFIED) \
	X("POST", "/v1/proposals/{}/reject", api_reject, RIGHT_PROPOSE, ROUTE_ADMIN | ROUTE_UNVERIFIED) \
	X("GET", "/v1/events", api_forward_to_crm, 0, ROUTE_OPEN) \
	X("GET", "/v1/crm/readers", api_forward_to_crm, RIGHT_BOOKS, 0) \
	X("POST", "/v1/crm/readers", api_forward_to_crm, RIGHT_BOOKS | RIGHT_APPROVE, 0) \
	X("POST", "/v1/crm/readers/{}/remove", api_forward_to_crm, RIGHT_BOOKS | RIGHT_APPROVE, ROUTE_UNVERIFIED) \
	X("GET", "/v1/crm/webhooks", api_forward_to_crm, RIGHT_BOOKS, 0) \
	X("POST", "/v1/crm/webhooks", api_forward_to_crm, RIGHT_BOOKS | RIGHT_APPROVE, 0) \
	X("POST", "/v1/crm/webhooks/{}/remove", api_forward_to_crm, RIGHT_BOOKS | RIGHT_APPROVE, ROUTE_UNVERIFIED) \
	X("POST", "/v1/crm/webhooks/{}/rotate", api_forward_to_crm, RIGHT_BOOKS | RIGHT_APPROVE, ROUTE_UNVERIFIED) \
	X("POST", "/v1/crm/webhooks/{}/replay", api_forward_to_crm, RIGHT_BOOKS | RIGHT_APPROVE, 0) \
	X("GET", "/v1/crm/webhooks/{}/deliveries", api_forward_to_crm, RIGHT_BOOKS, 0) \
	X("POST", "/v1/crm/enroll", api_enroll_crm, RIGHT_STORES | RIGHT_APPROVE, 0) \
	X("POST", "/v1/crm/token", api_give_crm_token, 0, ROUTE_OPEN | ROUTE_READS) \
	X("POST", "/v1/crm/revoke", api_revoke_crm, RIGHT_STORES | RIGHT_APPROVE, ROUTE_UNVERIFIED) \
	X("GET", "/v1/crm/chain", api_show_chain, RIGHT_CRM, 0) \
	X("POST", "/v1/contacts", api_read_contacts, RIGHT_CRM, ROUTE_READS | ROUTE_PRIVATE) \
	X("GET", "/v1/contacts/key", api_show_contact_key, RIGHT_CRM, ROUTE_PRIVATE) \
	X("POST", "/v1/crm/member-searches", api_search_for_page, RIGHT_CRM, ROUTE_READS | ROUTE_PRIVATE) \
	X("GET", "/v1/crm/members/{}", api_show_member, RIGHT_CRM, 0) \
	X("POST", "/v1/crm/members/{}", api_edit_member, RIGHT_CRM, ROUTE_PRIVATE) \
	X("POST", "/v1/crm/members/{}/export", api_export_member, RIGHT_CRM, ROUTE_PRIVATE) \
	X("GET", "/v1/crm/members/{}/activities", api_list_activities, RIGHT_CRM, 0) \
	X("GET", "/v1/crm/members/{}/entitlements", api_show_account, RIGHT_CRM, 0) \
	X("POST", "/v1/crm/members/{}/packages/{}/cancel", api_cancel_package, RIGHT_CRM, 0) \
	X("GET", "/v1/crm/channels", api_forward_to_crm, RIGHT_RULES, 0) \
	X("GET", "/v1/crm/templates", api_forward_to_crm, RIGHT_RULES, 0) \
	X("POST", "/v1/crm/templates", api_forward_to_crm, RIGHT_RULES | RIGHT_PROPOSE, 0) \
	X("GET", "/v1/crm/templates/{}", api_forward_to_crm, RIGHT_RULES, 0) \
	X("GET", "/v1/crm/messages", api_forward_to_crm, RIGHT_CARDS, ROUTE_LOGGED) \
	X("POST", "/v1/crm/test-messages", api_forward_to_crm, RIGHT_RULES | RIGHT_PROPOSE, 0) \
	X("POST", "/v1/crm/opt-outs", api_forward_to_crm, RIGHT_CHANGE_CARDS, ROUTE_PRIVATE | ROUTE_UNVERIFIED) \
	X("GET", "/v1/crm/status", api_forward_to_crm, RIGHT_STORES, 0) \
	X("GET", "/v1/crm/statistics", api_forward_to_crm, RIGHT_STORES, 0) \
	X("POST", "/v1/crm/rebuild", api_forward_to_crm, RIGHT_STORES | RIGHT_PROPOSE, 0) \
	X("GET", "/v1/crm/stages", api_forward_to_crm, RIGHT_STORES, ROUTE_REGIONAL) \
	X("GET", "/v1/crm/predictions", api_forward_to_crm, RIGHT_RULES, 0) \
	X("POST", "/v1/crm/segment-counts", api_forward_to_crm, RIGHT_RULES, ROUTE_READS) \
	X("GET", "/v1/crm/segments", api_forward_to_crm, RIGHT_RULES, 0) \
	X("GET", "/v1/crm/segments/export", api_export_segment, RIGHT_CARDS | RIGHT_RULES, ROUTE_LOGGED) \
	X("POST", "/v1/crm/segments", api_forward_to_crm, RIGHT_RULES | RIGHT_PROPOSE, 0) \
	X("POST", "/v1/crm/segments/{}/remove", api_forward_to_crm, RIGHT_RULES | RIGHT_PROPOSE, 0) \
	X("GET", "/v1/crm/accounts/{}", api_forward_to_crm, RIGHT_CARDS, ROUTE_LOGGED) \
	X("POST", "/v1/crm/accounts/{}/tags", api_forward_to_crm, RIGHT_CHANGE_CARDS, ROUTE_PRIVATE) \
	X("GET", "/v1/campaigns", api_list_campaigns, RIGHT_RULES, 0) \
	X("POST", "/v1/campaigns", api_propose_campaign, RIGHT_RULES | RIGHT_PROPOSE, 0) \
	X("POST", "/v1/campaigns/{}/pause", api_pause_campaign, RIGHT_RULES | RIGHT_PROPOSE, ROUTE_UNVERIFIED) \
	X("POST", "/v1/campaigns/{}/resume", api_resume_campaign, RIGHT_RULES | RIGHT_PROPOSE, 0) \
	X("POST", "/v1/campaigns/{}/rewards", api_give_rewards, RIGHT_CRM, 0) \
	X("GET", "/v1/crm/approved-campaigns", api_list_approved_campaigns, RIGHT_CRM, 0) \
	X("GET", "/v1/crm/birthdays", api_list_birthdays, RIGHT_CRM, 0) \
	X("POST", "/v1/crm/restored", api_pause_all_campaigns, RIGHT_CRM, ROUTE_UNVERIFIED) \
	X("GET", "/v1/crm/campaigns/{}", api_forward_to_crm, RIGHT_RULES, 0) \
	X("GET", "/v1/crm/tickets", api_forward_to_crm, RIGHT_CARDS, ROUTE_LOGGED) \
	X("GET", "/v1/crm/tickets/{}", api_forward_to_crm, RIGHT_CARDS, ROUTE_LOGGED) \
	X("POST", "/v1/crm/tickets/{}/replies", api_forward_to_crm, RIGHT_CHANGE_CARDS, ROUTE_PRIVATE) \
	X("POST", "/v1/crm/tickets/{}/take", api_forward_to_crm, RIGHT_CHANGE_CARDS, 0) \
	X("POST", "/v1/crm/tickets/{}/close", api_forward_to_crm, RIGHT_CHANGE_CARDS, 0) \
	X("GET", "/v1/crm/survey-scores", api_forward_to_crm, RIGHT_STORES, ROUTE_REGIONAL) \
	X("GET", "/v1/crm/calendars/{}", api_forward_to_crm, RIGHT_RULES, 0) \
	X("POST", "/v1/crm/calendars/{}", api_forward_to_crm, RIGHT_RULES | RIGHT_PROPOSE, 0) \
	X("GET", "/v1/crm/appointments", api_forward_to_crm, RIGHT_CARDS, ROUTE_LOGGED) \
	X("POST", "/v1/crm/accounts/{}/bookings", api_forward_to_crm, RIGHT_CHANGE_CARDS, ROUTE_PRIVATE) \
	X("POST", "/v1/crm/appointments/{}/mark", api_forward_to_crm, RIGHT_CHANGE_CARDS, ROUTE_PRIVATE) \
	X("POST", "/v1/crm/accounts/{}/lift-flag", api_forward_to_crm, RIGHT_CHANGE_CARDS, 0) \
	X("GET", "/v1/crm/payments", api_forward_to_crm, RIGHT_CARDS, ROUTE_LOGGED) \
	X("POST", "/v1/crm/accounts/{}/payments/{}/refund", api_refund_online_payment, RIGHT_CHANGE_CARDS, 0) \
	X("GET", "/v1/crm/renewals", api_forward_to_crm, RIGHT_CARDS, ROUTE_LOGGED) \
	X("GET", "/v1/crm/renewals/{}", api_forward_to_crm, RIGHT_CARDS, ROUTE_LOGGED) \
	X("POST", "/v1/crm/accounts/{}/renewals/{}/cancel", api_forward_to_crm, RIGHT_CHANGE_CARDS, ROUTE_UNVERIFIED) \
	X("GET", "/v1/crm/renewal-check", api_forward_to_crm, RIGHT_CARDS, ROUTE_LOGGED) \
	X("GET", "/v1/crm/receptions", api_forward_to_crm, RIGHT_STORES, 0) \
	X("POST", "/v1/crm/receptions/{}", api_permit_reception, RIGHT_STORES | RIGHT_APPROVE, ROUTE_PRIVATE) \
	X("POST", "/v1/crm/receptions/{}/{}/revoke", api_forward_to_crm, RIGHT_STORES | RIGHT_PROPOSE, \
	  ROUTE_UNVERIFIED) \
	X("POST", "/v1/crm/masked-names", api_read_masked_names, RIGHT_CRM, ROUTE_READS | ROUTE_PRIVATE) \
	X("POST", "/v1/crm/members/{}/reveal", api_reveal_phone, RIGHT_CRM, ROUTE_PRIVATE) \
	X("GET", "/v1/crm/follow-ups", api_forward_to_crm, RIGHT_CARDS, ROUTE_LOGGED) \
	X("POST", "/v1/crm/follow-ups/{}/close", api_forward_to_crm, RIGHT_CHANGE_CARDS, ROUTE_PRIVATE) \
	X("GET", "/v1/crm/accounts/{}/notes", api_forward_to_crm, RIGHT_CARDS, ROUTE_LOGGED) \
	X("POST", "/v1/crm/accounts/{}/notes", api_forward_to_crm, RIGHT_CHANGE_CARDS, ROUTE_PRIVATE) \
	X("GET", "/v1/budgets", api_list_budgets, RIGHT_RULES, ROUTE_SUMMED) \
	X("GET", "/v1/receipts", api_list_receipt_runs, RIGHT_RULES, 0) \
	X("GET", "/v1/receipts/{}", api_list_receipts, RIGHT_RULES, 0) \
	X("GET", "/v1/rules", api_list_rules, RIGHT_RULES, 0) \
	X("GET", "/v1/rules/{}", api_show_rules, RIGHT_RULES, 0) \
	X("GET", "/v1/rules/{}/source", api_show_rule_source, RIGHT_RULES, 0) \
	X("POST", "/v1/rule-trials", api_try_rules, RIGHT_RULES, ROUTE_READS) \
	X("POST", "/v1/rule-drafts", api_store_rule_draft, RIGHT_RULES | RIGHT_PROPOSE, 0) \
	X("POST", "/v1/rule-parts", api_store_rule_parts, RIGHT_RULES | RIGHT_PROPOSE, 0) \
	X("POST", "/v1/rules", api_publish_rules, RIGHT_RULES | RIGHT_PROPOSE, 0)
/* clang-format on */

#define X(method, pattern, handler, rights, flags) api_handler handler;
ROUTES(X)
#undef X

#endif
