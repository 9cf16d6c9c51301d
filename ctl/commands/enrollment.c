#include "ctl/commands/enrollment.h"

#include <string.h>

#include "common/io/json_text.h"
#include "ctl/client.h"
#include "ctl/output/answer.h"
#include "ctl/output/output.h"
#include "ctl/output/qr_code.h"
#include "ctl/text.h"

/* Warn if an endpoint is bound to every address, because another machine cannot connect to that. */
static bool warn_of_every_address(const json_t *answer, const char *field, const char *en,
				  const char *zh)
{
	static const char *const every[] = { "://0.0.0.0:", "://*:", "://[::]:" };
	const char *endpoint = json_string_value(json_object_get(answer, field));

	for (size_t i = 0; endpoint != NULL && i < sizeof(every) / sizeof(every[0]); i++) {
		if (strstr(endpoint, every[i]) != NULL) {
			say("%s", T(en, zh));
			return true;
		}
	}
	return false;
}

static bool warn_of_relay(const json_t *answer)
{
	return warn_of_every_address(
		answer, "relay_endpoint",
		"the relay listens on every address; set advertise in relay.conf to an address "
		"that the other machine can reach",
		"中继监听全部地址，请在 relay.conf 中将 advertise 设为对方可访问的地址");
}

void enrollment_tidy(const struct ctl *ctl, json_t *answer)
{
	const char *token = json_text(answer, "token");
	const char *program = json_object_get(answer, "store") != NULL ? "trib-store" :
									 "trib-relay";

	if (ctl->format != FORMAT_TABLE || token[0] == '\0')
		return;
	(void)json_object_set_new(answer, "command", json_sprintf("%s enroll %s", program, token));
	answer_retitle(ctl, answer, "token", "enroll_token");
}

int enrollment_request(const struct ctl *ctl, const char *path, json_t *body)
{
	json_t *answer = NULL;
	int r = client_ask(ctl, TARGET_HQ, "POST", path, body, &answer);

	enrollment_tidy(ctl, answer);
	if (r == EXIT_OK)
		r = answer_finish_change(ctl, r, json_incref(answer));
	warn_of_every_address(
		answer, "hq_endpoint",
		"HQ listens on every address; set advertise_enroll in hq.conf to an address that "
		"the other machine can reach",
		"总部监听全部地址，请在 hq.conf 中将 advertise_enroll 设为对方可访问的地址");
	warn_of_relay(answer);
	json_decref(answer);
	return r;
}

/* Print each store that has got a token, with its QR code. A hosted store has its address instead. */
static int print_tokens(const struct ctl *ctl, const json_t *items)
{
	int r = EXIT_OK;

	for (size_t i = 0; r == EXIT_OK && i < json_array_size(items); i++) {
		const json_t *item = json_array_get(items, i);
		const char *token = json_text(
			item, json_object_get(item, "token") != NULL ? "token" : "counter_url");
		json_t *facts;

		if (token[0] == '\0')
			continue;
		facts = json_deep_copy(item);
		answer_retitle(ctl, facts, "state", NULL);
		answer_retitle(ctl, facts, "relay_endpoint", NULL);
		answer_retitle(ctl, facts, "token", "enroll_token");
		r = answer_finish(ctl, r, facts);
		qr_code_print(token, ctl->color);
		putchar('\n');
	}
	return r == EXIT_OK ? output_end(0) : r;
}

int enrollment_request_list(const struct ctl *ctl, json_t *body)
{
	json_t *answer = NULL, *item;
	int r = client_ask(ctl, TARGET_HQ, "POST", "/v1/enrollments", body, &answer);
	size_t i, n_issued = 0;
	bool has_warned = false;

	if (r != EXIT_OK)
		return r;
	if (answer_is_waiting(answer)) {
		r = answer_finish_change(ctl, r, answer);
		say(T("an approval holds only for exactly this list and these --days: any change "
		      "needs a new one",
		      "批准只对这份清单和这个 --days 有效，任何改动都须重新审批"));
		return r;
	}
	r = ctl->format == FORMAT_TABLE ? print_tokens(ctl, output_items(answer)) :
					  output_print(ctl, answer);
	json_array_foreach(output_items(answer), i, item)
	{
		n_issued += json_object_get(item, "manager_code") != NULL;
		has_warned = has_warned || warn_of_relay(item);
	}
	if (n_issued > 0 && json_object_get(answer, "install_command") != NULL)
		say(T("to install a new host, run as root: %s",
		      "在新主机上以 root 身份执行以下命令安装：%s"),
		    json_text(answer, "install_command"));
	say(T("new tokens: %zu. Stores that have enrolled already, and stay as they are: %zu",
	      "已生成 %zu 个入网令牌；%zu 家门店此前已入网，未作改动"),
	    n_issued, i - n_issued);
	json_decref(answer);
	return r;
}
