/* Alipay's 周期扣款: agreements and their charges; see gateway.h. */
#include <assert.h>
#include <string.h>
#include <time.h>

#include "common/io/json_text.h"
#include "crm/io/payments/gateway.h"

#define DAY_S 86400
#define PERSONAL_PRODUCT "CYCLE_PAY_AUTH_P"

static const char *const no_agreement[] = { "USER_AGREEMENT_NOT_EXIST", "AGREEMENT_NOT_EXIST",
					    "AGREEMENT_HAS_UNSIGNED", NULL };

/* Answers to a charge. Any other code, except a decline, says nothing about the order. */
static const char *const order_may_exist[] = { "ACQ.SYSTEM_ERROR", "ACQ.TRADE_HAS_SUCCESS",
					       "ACQ.TRADE_HAS_CLOSE", NULL };
static const char *const not_accepted[] = {
	"ACQ.AGREEMENT_INVALID",        "ACQ.AGREEMENT_STATUS_NOT_NORMAL",
	"ACQ.CYCLE_PAY_DATE_NOT_MATCH", "ACQ.CYCLE_PAY_SINGLE_FEE_EXCEED",
	"ACQ.TOTAL_FEE_EXCEED",         NULL
};

static json_t *date_of(int32_t day)
{
	char text[32];

	return json_stringn(gateway_format_time((int64_t)day * DAY_S, false, text),
			    strlen("2027-01-31"));
}

/* Returns days since 1970, or 0. */
static int32_t read_date(const char *text)
{
	struct tm tm = { 0 };

	return strptime(text, "%Y-%m-%d", &tm) != NULL ? (int32_t)(timegm(&tm) / DAY_S) : 0;
}

static json_t *name_by_code(const struct gateway *g, const struct gateway_agreement *a)
{
	return json_pack("{s:s, s:s*, s:s}", "personal_product_code", PERSONAL_PRODUCT,
			 "sign_scene", g->sign_scene, "external_agreement_no", a->code);
}

static json_t *describe_signing(const struct gateway *g, const struct gateway_order *o)
{
	const struct gateway_agreement *a = o->agreement;
	json_t *content = name_by_code(g, a);

	(void)json_object_update_new(
		content, json_pack("{s:s, s:s*, s:{s:s}, s:{s:s, s:i, s:o, s:o}}", "product_code",
				   g->product_code, "external_logon_id", a->display_name,
				   "access_params", "channel", "ALIPAYAPP", "period_rule_params",
				   "period_type", "MONTH", "period", a->months, "execute_time",
				   date_of(a->day), "single_amount", alipay_yuan(o->amount)));
	return content;
}

/* The id stays valid when the scene changes, so it is used as soon as we have it. */
static json_t *describe(const struct gateway *g, enum gateway_call call,
			const struct gateway_order *o)
{
	const struct gateway_agreement *a = o->agreement;

	if (call == GATEWAY_SIGN)
		return describe_signing(g, o);
	if (call == GATEWAY_CHECK || call == GATEWAY_TERMINATE)
		return a->id[0] != '\0' ? json_pack("{s:s}", "agreement_no", a->id) :
					  name_by_code(g, a);
	if (call == GATEWAY_MOVE)
		return json_pack("{s:s, s:o, s:s}", "agreement_no", a->id, "deduct_time",
				 date_of(a->day), "memo", "会员续费日期顺延");
	if (call == GATEWAY_CHARGE)
		return json_pack("{s:s, s:o, s:s*, s:s, s:s, s:{s:s}}", "out_trade_no", o->number,
				 "total_amount", alipay_yuan(o->amount), "subject", o->subject,
				 "product_code", g->product_code, "store_id", "ONLINE",
				 "agreement_params", "agreement_no", a->id);
	return json_pack("{s:s}", "out_trade_no", o->number);
}

static struct provider_request build(const struct gateway *g, enum gateway_call call,
				     const struct gateway_order *o, const struct gateway_stamp *s)
{
	static const char *const methods[] = {
		[GATEWAY_QUERY] = "trade.query",
		[GATEWAY_CLOSE] = "trade.close",
		[GATEWAY_SIGN] = "user.agreement.page.sign",
		[GATEWAY_CHECK] = "user.agreement.query",
		[GATEWAY_TERMINATE] = "user.agreement.unsign",
		[GATEWAY_MOVE] = "user.agreement.executionplan.modify",
		[GATEWAY_CHARGE] = "trade.pay",
	};

	assert(methods[call] != NULL);
	return alipay_request(g, methods[call], describe(g, call, o), o, call == GATEWAY_SIGN,
			      s->now_s);
}

/* A whole refund closes a trade too. Such a trade differs from an unpaid one by its time of payment. */
static struct gateway_result read_query(const struct gateway_order *o, const json_t *trade)
{
	static const char *const paid[] = { "TRADE_SUCCESS", "TRADE_FINISHED", NULL };
	const char *state = json_text(trade, "trade_status");
	bool is_closed = strcmp(state, "TRADE_CLOSED") == 0;
	bool is_refunded = is_closed && !gateway_has(trade, "send_pay_date", "");

	if (!gateway_has(trade, "out_trade_no", o->number))
		return gateway_result(GATEWAY_FAILED, "other_order");
	if (!is_refunded && !gateway_is_among(state, paid))
		return gateway_result(is_closed ? GATEWAY_REFUSED : GATEWAY_OPEN, state);
	if (gateway_read_yuan(json_text(trade, "total_amount")) != o->amount)
		return gateway_result(GATEWAY_FAILED, "other_amount");
	return gateway_result(GATEWAY_DONE, json_text(trade, "trade_no"));
}

/* The status TEMP means that the agreement has not been in force yet. */
static struct gateway_result read_check(const struct gateway_agreement *a, const json_t *content)
{
	static const char *const ended[] = { "STOP", "UNSIGN", NULL };
	const char *status = json_text(content, "status");
	struct gateway_result r;

	if (!gateway_has(content, "external_agreement_no", a->code))
		return gateway_result(GATEWAY_FAILED, "other_agreement");
	if (gateway_is_among(status, ended))
		return gateway_result(GATEWAY_REFUSED, status);
	if (strcmp(status, "NORMAL") != 0)
		return gateway_result(
			strcmp(status, "TEMP") == 0 ? GATEWAY_UNKNOWN : GATEWAY_FAILED, status);
	r = gateway_result(GATEWAY_DONE, json_text(content, "agreement_no"));
	r.next_day = read_date(json_text(content, "next_deduct_time"));
	return r;
}

static struct gateway_result read_error(enum gateway_call call, const struct gateway_order *o,
					const char *code)
{
	enum gateway_outcome outcome = GATEWAY_FAILED;

	if (call == GATEWAY_CHARGE) {
		if (gateway_is_among(code, order_may_exist))
			outcome = GATEWAY_OPEN;
		else if (gateway_is_decline(code) || gateway_is_among(code, not_accepted))
			outcome = GATEWAY_REFUSED;
	} else if (call == GATEWAY_QUERY || call == GATEWAY_CLOSE) {
		if (strcmp(code, "ACQ.TRADE_NOT_EXIST") == 0)
			outcome = GATEWAY_UNKNOWN;
	} else if (gateway_is_among(code, no_agreement)) {
		return gateway_missing_agreement(call, o->agreement, code);
	}
	return gateway_result(outcome, code);
}

static struct gateway_result read_content(enum gateway_call call, const struct gateway_order *o,
					  const json_t *content)
{
	if (call == GATEWAY_CHARGE &&
	    (gateway_has(content, "code", "10000") || gateway_has(content, "code", "10003")))
		return gateway_result(GATEWAY_OPEN, json_text(content, "code"));
	if (!gateway_has(content, "code", "10000"))
		return read_error(call, o, json_text(content, "sub_code"));
	if (call == GATEWAY_QUERY)
		return read_query(o, content);
	return call == GATEWAY_CHECK ? read_check(o->agreement, content) :
				       gateway_result(GATEWAY_DONE, "10000");
}

/* Here an error can end a subscription, so it counts only with a signature. */
static struct gateway_result read_response(const struct gateway *g, enum gateway_call call,
					   const struct gateway_order *o,
					   const struct gateway_message *m)
{
	bool is_signed;
	json_t *content = alipay_open_response(g, m, &is_signed);
	struct gateway_result r = read_content(call, o, content);

	if (!is_signed && r.outcome != GATEWAY_FAILED)
		r = gateway_result(GATEWAY_FAILED, "bad_signature");
	json_decref(content);
	return r;
}

const struct gateway_protocol alipay_agreement_protocol = { build, read_response, NULL };
