#include "ctl/finance/merchant_check.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "common/io/json_text.h"
#include "ctl/client.h"
#include "ctl/output/answer.h"
#include "ctl/text.h"

#define POLL_US 500000
#define POLLS_MAX 240

/* The refund is the last step, and is skipped if another one has failed. */
static bool is_refund(const json_t *check, const char *result)
{
	const json_t *refund = json_array_get(json_object_get(check, "steps"), 2);

	return strcmp(json_text(refund, "result"), result) == 0;
}

static int follow_check(struct ctl *ctl, const char *number)
{
	json_t *check = NULL, *steps;
	char path[PATH_BYTES];
	int r, verdict;

	client_path("/v1/crm/merchant-checks", number, "", path);
	for (int n = 0;; n++) {
		r = client_ask(ctl, TARGET_HQ, "GET", path, NULL, &check);
		if (r != EXIT_OK || !is_refund(check, "waiting") || n == POLLS_MAX)
			break;
		if (n == 4)
			say(T("waiting for the gateway; confirm on your phone if it asks",
			      "正在等待支付网关；如手机上有提示，请确认支付"));
		json_decref(check);
		check = NULL;
		usleep(POLL_US);
	}
	verdict = is_refund(check, "waiting") ? EXIT_PARTLY : EXIT_FAILED;
	if (is_refund(check, "ok"))
		verdict = EXIT_OK;
	steps = json_incref(json_object_get(check, "steps"));
	json_decref(check);
	answer_retitle_all(ctl, steps, "step", "check.step");
	answer_retitle_all(ctl, steps, "result", "check.result");
	answer_retitle_all(ctl, steps, "code", "check.code");
	answer_retitle_all(ctl, steps, "reason", "refusal");
	r = answer_finish(ctl, r, steps);
	return r != EXIT_OK ? r : verdict;
}

/* The code comes from the input, because a shell would save an argument in its history (SP1). */
int merchant_check_run(struct ctl *ctl, const char *merchant)
{
	json_t *begun = NULL;
	char code[64] = "";
	size_t len = 0;
	int r;

	if (isatty(STDIN_FILENO))
		say(T("scan or type your own payment code, and press Enter",
		      "请扫描或输入您自己的付款码，然后按回车"));
	for (int c; len < sizeof(code) - 1 && (c = getchar()) != EOF && c != '\n';) {
		if (c > ' ')
			code[len++] = c <= '~' ? (char)c : '?';
	}
	r = client_ask(ctl, TARGET_HQ, "POST", "/v1/crm/merchant-checks",
		       json_pack("{s:s, s:s*}", "code", code, "merchant", merchant), &begun);
	if (json_text(begun, "message")[0] != '\0')
		say(T("the gateway's answer: %s", "支付网关的答复：%s"),
		    json_text(begun, "message"));
	if (r == EXIT_OK)
		r = follow_check(ctl, json_text(begun, "number"));
	json_decref(begun);
	return r;
}
