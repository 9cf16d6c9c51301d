/* Tests the providers' requests against their published examples, and how responses are classified. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>
#include <stdlib.h>
#include <string.h>

#include "crm/io/providers/provider.h"

/* "Request syntax and signature method V3" of Alibaba Cloud's documentation. */
static void aliyuns_published_signature_example_passes(void **state)
{
	const struct provider p = { .url = "https://ecs.cn-shanghai.aliyuncs.com",
				    .key_id = "YourAccessKeyId",
				    .secret = "YourAccessKeySecret" };
	struct provider_request r = aliyun_sign(
		&p, "RunInstances", "2014-05-26",
		"ImageId=win2019_1809_x64_dtc_zh-cn_40G_alibase_20230811.vhd&RegionId=cn-shanghai",
		1698315752, "3156853299f313e23d1673dc12e1703d");

	(void)state;
	assert_string_equal(r.headers[3], "x-acs-date:2023-10-26T10:22:32Z");
	assert_string_equal(
		r.headers[6],
		"Authorization: ACS3-HMAC-SHA256 Credential=YourAccessKeyId,SignedHeaders=host;"
		"x-acs-action;x-acs-content-sha256;x-acs-date;x-acs-signature-nonce;x-acs-version,"
		"Signature=06563a9e1b43f5dfe96b81484da74bceab24a1d853912eee15083a6f0f3283c0");
	provider_request_finish(&r);
}

/* "Signature v3" of Tencent Cloud's documentation. The key's id is not signed. */
static void tencents_published_signature_example_passes(void **state)
{
	const struct provider p = { .url = "https://cvm.tencentcloudapi.com",
				    .key_id = "ID",
				    .secret = "Gu5t9xGARNpq86cd98joQYCN3EXAMPLE" };
	char *header = tencent_sign(
		&p, "cvm",
		"{\"Limit\": 1, \"Filters\": [{\"Values\": [\"\\u672a\\u547d\\u540d\"], \"Name\": \"instance-name\"}]}",
		1551113065);

	(void)state;
	assert_string_equal(
		header,
		"Authorization: TC3-HMAC-SHA256 Credential=ID/2019-02-25/cvm/tc3_request, "
		"SignedHeaders=content-type;host, "
		"Signature=72e494ea809ad7a8c8f7a4507b9bddcbaa8e581f516e8da2f66e2c5a96525168");
	free(header);
}

static void an_sms_has_only_the_parameters_of_its_text_in_their_order(void **state)
{
	const struct provider p = {
		.url = "https://x", .sign_name = "a b*~", .app_id = "14", .region = "r"
	};
	json_t *form = json_pack("{s:s, s:s}", "template", "T1", "text", "{b} {Not} {} {a}");
	json_t *values = json_pack("{s:s, s:s, s:s}", "a", "1", "b", "&", "unused", "3");
	const struct message m = {
		.reference = "ab", .to = "13800135678", .form = form, .values = values, .nonce = "n"
	};
	struct provider_request aliyun = aliyun_build(&p, &m), tencent = tencent_build(&p, &m);

	(void)state;
	assert_string_equal(
		aliyun.url,
		"https://x/?OutId=ab&PhoneNumbers=13800135678&SignName=a%20b%2A~&TemplateCode=T1"
		"&TemplateParam=%7B%22b%22%3A%22%26%22%2C%22a%22%3A%221%22%7D");
	assert_non_null(strstr(tencent.body, "\"PhoneNumberSet\":[\"+8613800135678\"]"));
	assert_non_null(strstr(tencent.body, "\"TemplateParamSet\":[\"&\",\"1\"]"));
	provider_request_finish(&aliyun);
	provider_request_finish(&tencent);
	json_decref(form);
	json_decref(values);
}

static void a_value_is_not_searched_for_parameters(void **state)
{
	json_t *values = json_pack("{s:s, s:s}", "a", "{b}", "b", "2");
	char *text = text_fill("{{a}}{b}{", values);

	(void)state;
	assert_string_equal(text, "{{b}}2{");
	free(text);
	json_decref(values);
}

static void a_name_with_cr_lf_adds_no_mail_header(void **state)
{
	const struct provider p = { .from = "store@example.com" };
	json_t *form = json_pack("{s:s, s:s}", "subject",
				 "{name}，这个主题长得一行放不下，所以要折行", "text", "{name}");
	json_t *values = json_pack("{s:s}", "name", "x\r\nBcc: a@b.cn\r\n.\r\n");
	char *mail = mail_build(
		&p, "百川\r\nBcc: x@example.com",
		&(struct message){
			.reference = "ab", .to = "m@example.com", .form = form, .values = values });

	(void)state;
	assert_null(strstr(mail, "Bcc"));
	assert_null(strstr(mail, "\r\n.\r\n"));
	assert_null(strstr(mail, "List-Unsubscribe"));
	for (const char *line = mail; *line != '\0'; line = strchr(line, '\n') + 1)
		assert_in_range(strcspn(line, "\r"), 0, 76);
	free(mail);
	json_decref(form);
	json_decref(values);
}

#define TENCENT_ITEM(code) "{\"Response\":{\"SendStatusSet\":[{\"Code\":\"" code "\"}]}}"
#define TENCENT_ERROR(code) "{\"Response\":{\"Error\":{\"Code\":\"" code "\"}}}"

static void only_a_definite_refusal_counts_as_not_sent(void **state)
{
	static const struct {
		struct provider_response (*classify)(const json_t *body);
		const char *body;
		enum outcome outcome;
	} cases[] = {
		{ aliyun_classify, "{\"Code\":\"OK\"}", OUTCOME_ACCEPTED },
		{ aliyun_classify, "{\"Code\":\"isv.MOBILE_NUMBER_ILLEGAL\"}", OUTCOME_REFUSED },
		{ aliyun_classify, "{\"Code\":\"isv.BUSINESS_LIMIT_CONTROL\"}", OUTCOME_DEFERRED },
		{ aliyun_classify, "{\"Code\":\"isv.AMOUNT_NOT_ENOUGH\"}", OUTCOME_BLOCKED },
		{ aliyun_classify, "{\"Code\":\"InvalidAccessKeyId.Inactive\"}", OUTCOME_BLOCKED },
		{ aliyun_classify, "{\"Code\":\"isp.SYSTEM_ERROR\"}", OUTCOME_UNKNOWN },
		{ aliyun_classify, "<html>Bad Gateway</html>", OUTCOME_UNKNOWN },
		{ tencent_classify, TENCENT_ITEM("Ok"), OUTCOME_ACCEPTED },
		{ tencent_classify, TENCENT_ITEM("FailedOperation.PhoneNumberInBlacklist"),
		  OUTCOME_REFUSED },
		{ tencent_classify, TENCENT_ITEM("LimitExceeded.PhoneNumberDailyLimit"),
		  OUTCOME_DEFERRED },
		{ tencent_classify, TENCENT_ITEM("LimitExceeded.AppDailyLimit"), OUTCOME_BLOCKED },
		{ tencent_classify, TENCENT_ERROR("AuthFailure.SecretIdNotFound"),
		  OUTCOME_BLOCKED },
		{ tencent_classify, TENCENT_ERROR("InternalError.Timeout"), OUTCOME_UNKNOWN },
		{ tencent_classify, "{\"Response\":{\"SendStatusSet\":[]}}", OUTCOME_UNKNOWN },
		{ wechat_classify, "{\"errcode\":0}", OUTCOME_ACCEPTED },
		{ wechat_classify, "{\"errcode\":43004}", OUTCOME_REFUSED },
		{ wechat_classify, "{\"errcode\":43101}", OUTCOME_REFUSED },
		{ wechat_classify, "{\"errcode\":40001}", OUTCOME_BLOCKED },
		{ wechat_classify, "{\"errcode\":-1}", OUTCOME_UNKNOWN },
		{ wechat_classify, "{}", OUTCOME_UNKNOWN },
	};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		json_t *body = json_loads(cases[i].body, 0, NULL);

		if (cases[i].classify(body).outcome != cases[i].outcome)
			fail_msg("%s", cases[i].body);
		json_decref(body);
	}
}

static void an_smtp_refusal_is_classified_by_its_stage(void **state)
{
	static const struct {
		struct mail_dialogue dialogue;
		enum outcome outcome;
	} cases[] = {
		{ { MAIL_GREETING, 0, false }, OUTCOME_BLOCKED },
		{ { MAIL_GREETING, 535, false }, OUTCOME_BLOCKED },
		{ { MAIL_GREETING, 421, false }, OUTCOME_BLOCKED },
		{ { MAIL_RECIPIENT, 0, false }, OUTCOME_DEFERRED },
		{ { MAIL_RECIPIENT, 421, false }, OUTCOME_DEFERRED },
		{ { MAIL_RECIPIENT, 450, false }, OUTCOME_DEFERRED },
		{ { MAIL_RECIPIENT, 550, false }, OUTCOME_REFUSED },
		{ { MAIL_CONTENT, 554, false }, OUTCOME_REFUSED },
		{ { MAIL_CONTENT, 0, false }, OUTCOME_UNKNOWN },
		{ { MAIL_CONTENT, 0, true }, OUTCOME_ACCEPTED },
	};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++)
		assert_int_equal(mail_classify(&cases[i].dialogue).outcome, cases[i].outcome);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(aliyuns_published_signature_example_passes),
		cmocka_unit_test(tencents_published_signature_example_passes),
		cmocka_unit_test(an_sms_has_only_the_parameters_of_its_text_in_their_order),
		cmocka_unit_test(a_value_is_not_searched_for_parameters),
		cmocka_unit_test(a_name_with_cr_lf_adds_no_mail_header),
		cmocka_unit_test(only_a_definite_refusal_counts_as_not_sent),
		cmocka_unit_test(an_smtp_refusal_is_classified_by_its_stage),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
