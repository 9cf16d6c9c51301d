/* Tests WeChat Pay's API v2 against its published signatures, and with callbacks that it would not send. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>
#include <stdlib.h>
#include <string.h>

#include "crm/io/payments/gateway.h"

#define KEY "192006250b4c09247ec02edce69f6a2d"

static const struct gateway merchant = { .url = "", .merchant = "10000100", .v2_key = KEY };

/* Returns the reason of the rejection, or "". */
static const char *read_callback(const struct gateway *g, const char *body,
				 struct gateway_notice *ret)
{
	const char *why = wechat_pay_protocol.read_callback(
		g, &(struct gateway_message){ .body = body, .len = strlen(body) }, ret);

	return why != NULL ? why : "";
}

static struct provider_request signed_termination(const struct gateway *g)
{
	return wechat_v2_post(g, "",
			      json_pack("{s:s, s:s, s:s, s:s}", "mch_id", "10000100", "change_type",
					"DELETE", "contract_code", "c1", "new_field", "<金&卡>"));
}

/* "签名算法" of WeChat Pay's documentation. */
static void the_published_signatures_pass_and_cover_no_empty_field(void **state)
{
	json_t *fields = json_pack("{s:s, s:s, s:s, s:s, s:s, s:s}", "appid", "wxd930ea5d5a258f4f",
				   "mch_id", "10000100", "device_info", "1000", "body", "test",
				   "nonce_str", "ibuaiVcKdpRxkhJA", "attach", "");
	char signature[SHA256_HEX_BYTES];

	(void)state;
	for (int is_hmac = 0; is_hmac < 2; is_hmac++) {
		wechat_v2_sign(KEY, fields, is_hmac, signature);
		assert_string_equal(
			signature,
			is_hmac ?
				"6A9AE1657590FD6257D693A078E1C3E4BB6BA4DC30B23E0EE2496E54170DACD6" :
				"9A0A8659F005D6984697E2CA0A9CF3B7");
		assert_int_equal(json_object_set_new(fields, "sign", json_string(signature)), 0);
		assert_true(wechat_v2_is_signed(&merchant, fields));
	}
	json_decref(fields);
}

static void an_unknown_field_is_accepted_and_is_part_of_the_signature(void **state)
{
	struct provider_request r = signed_termination(&merchant);
	struct gateway_notice n;

	(void)state;
	assert_string_equal(read_callback(&merchant, r.body, &n), "");
	assert_string_equal(n.agreement, "c1");
	assert_string_equal(n.number, "");
	memcpy(strstr(r.body, "金"), "银", strlen("银"));
	assert_string_equal(read_callback(&merchant, r.body, &n), "bad_signature");
	provider_request_finish(&r);
}

static void without_a_key_no_signature_is_valid(void **state)
{
	const struct gateway keyless = { .url = "", .merchant = "10000100" };
	struct provider_request r = signed_termination(&keyless);
	struct gateway_notice n;

	(void)state;
	assert_string_equal(read_callback(&keyless, r.body, &n), "bad_signature");
	provider_request_finish(&r);
}

static void a_doctype_a_repeated_field_and_a_nested_one_are_refused(void **state)
{
	static const char *const formats[][2] = { { "<!DOCTYPE xml [<!ENTITY e 'x'>]><xml>", "" },
						  { "<xml><mch_id>10000100</mch_id>", "" },
						  { "<xml><a><b/></a>", "" },
						  { "<xml>", "<xml/>" } };
	struct provider_request r = signed_termination(&merchant);
	struct gateway_notice n;

	(void)state;
	for (size_t i = 0; i < sizeof(formats) / sizeof(formats[0]); i++) {
		char *body = provider_format("%s%s%s", formats[i][0], r.body + strlen("<xml>"),
					     formats[i][1]);

		assert_string_equal(read_callback(&merchant, body, &n),
				    i == 0 ? "doctype" : "malformed");
		free(body);
	}
	provider_request_finish(&r);
}

static void a_template_is_found_by_the_whole_id_of_its_plan(void **state)
{
	static const char *const malformed[] = { "gold",    "gold=",   "=1",     "gold=1x",
						 "gold=1,", "gold =1", "a=1 b=2" };
	const char *list = "gold-month=12535, gold=7";
	char id[WECHAT_TEMPLATE_BYTES];

	(void)state;
	assert_int_equal(wechat_find_template(list, "gold", id), 1);
	assert_string_equal(id, "7");
	assert_int_equal(wechat_find_template(list, "gold-months", id), 0);
	assert_int_equal(wechat_find_template(NULL, "gold", id), 0);
	for (size_t i = 0; i < sizeof(malformed) / sizeof(malformed[0]); i++)
		assert_int_equal(wechat_find_template(malformed[i], "", id), -1);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_published_signatures_pass_and_cover_no_empty_field),
		cmocka_unit_test(an_unknown_field_is_accepted_and_is_part_of_the_signature),
		cmocka_unit_test(without_a_key_no_signature_is_valid),
		cmocka_unit_test(a_doctype_a_repeated_field_and_a_nested_one_are_refused),
		cmocka_unit_test(a_template_is_found_by_the_whole_id_of_its_plan),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
