#include "ctl/commands/account_calls.h"

#include <errno.h>
#include <sodium.h>
#include <string.h>

#include "common/core/ids.h"
#include "common/io/json_text.h"
#include "ctl/client.h"
#include "ctl/output/answer.h"
#include "ctl/output/output.h"
#include "ctl/text.h"

#define ACCOUNT_CHARACTERS 26
#define UUID_CHARACTERS 36
#define LIST_MAX 100000 /* rows of one account list */

int read_card(const char *path, char *ret)
{
	FILE *f = strcmp(path, "-") == 0 ? stdin : fopen(path, "re");
	char *line = NULL;
	size_t len;

	if (f == NULL)
		return say_failed("%s: %s", path, strerror(errno));
	line = fgets(ret, CARD_BYTES, f);
	if (f != stdin)
		fclose(f);
	len = line != NULL ? strcspn(ret, "\r\n") : 0;
	if (len == 0 || len >= CARD_BYTES - 1)
		return say_failed(T("%s: expected one line with a card number or PIN",
				    "%s：应为一行卡号或密码"),
				  path);
	ret[len] = '\0';
	return EXIT_OK;
}

const char *given_account(const struct args *args, char ret[ACCOUNT_TEXT_BYTES])
{
	const char *id = args->positions[0];
	uint8_t account[ACCOUNT_ID_BYTES];
	size_t len;

	if (id == NULL || strlen(id) != UUID_CHARACTERS ||
	    sodium_hex2bin(account, sizeof(account), id, UUID_CHARACTERS, "-", &len, NULL) != 0 ||
	    len != sizeof(account))
		return id;
	account_format(account, ret);
	return ret;
}

int check_named(const struct args *args, const char *id)
{
	if ((id != NULL) == (args_has(args, "card-file")))
		return say_usage(args->name, T("give either ACCOUNT or --card-file",
					       "请给出 ACCOUNT 或 --card-file 之一"));
	if (id != NULL && strlen(id) != ACCOUNT_CHARACTERS)
		return say_usage(args->name,
				 T("%s is not an account id (26 characters). For a card: tribctl "
				   "%s --card-file -",
				   "%s 不是账户号（26 个字符）。按卡号查询：tribctl %s "
				   "--card-file -"),
				 id, args->name);
	return EXIT_OK;
}

int ask_card(const struct ctl *ctl, enum target t, const char *card_file, json_t **ret)
{
	char card[CARD_BYTES];
	int r = read_card(card_file, card);

	if (r == EXIT_OK)
		r = client_ask(ctl, t, "POST",
			       t == TARGET_HQ ? "/v1/accounts/search" : "/v1/cards/search",
			       json_pack("{s:s}", "card_no", card), ret);
	if (r != EXIT_OK || output_items(*ret) == NULL || json_array_size(output_items(*ret)) > 0)
		return r;
	return say_failed(T("there is no such card", "没有找到这张卡"));
}

int find_account(const struct ctl *ctl, const struct args *args, char ret[ACCOUNT_TEXT_BYTES])
{
	char text[ACCOUNT_TEXT_BYTES];
	const char *id = given_account(args, text);
	json_t *found = NULL;
	int r = check_named(args, id);

	if (r == EXIT_OK && id == NULL) {
		r = ask_card(ctl, TARGET_HQ, args_value(args, "card-file"), &found);
		id = json_text(json_array_get(output_items(found), 0), "account");
	}
	if (r == EXIT_OK)
		snprintf(ret, ACCOUNT_TEXT_BYTES, "%s", id);
	json_decref(found);
	return r;
}

int ask_remaining(const struct ctl *ctl, const char *id, json_t **ret)
{
	char path[PATH_BYTES];
	int r = client_ask(ctl, TARGET_HQ, "GET", client_path("/v1/accounts", id, "", path), NULL,
			   ret);

	if (r != EXIT_OK || json_text(*ret, "merged_into")[0] == '\0')
		return r;
	client_path("/v1/accounts", json_text(*ret, "merged_into"), "", path);
	json_decref(*ret);
	*ret = NULL;
	return client_ask(ctl, TARGET_HQ, "GET", path, NULL, ret);
}

int post_to_account_id(const struct ctl *ctl, const char *id, const char *what, json_t *body)
{
	char path[PATH_BYTES], segment[PATH_BYTES / 2];
	json_t *answer = NULL;
	int r;

	snprintf(path, sizeof(path), "/v1/accounts/%s/%s", client_segment(id, segment), what);
	r = client_ask(ctl, TARGET_HQ, "POST", path, body, &answer);
	if (json_object_get(answer, "subject") != NULL)
		return answer_finish_proposal(ctl, r, answer);
	return answer_finish(ctl, r, answer);
}

int post_to_account(const struct ctl *ctl, const struct args *args, const char *what, json_t *body)
{
	char id[ACCOUNT_TEXT_BYTES];
	int r = find_account(ctl, args, id);

	return r == EXIT_OK ? post_to_account_id(ctl, id, what, body) : answer_finish(ctl, r, body);
}

/* Add the pages of a query to `all`, until it has LIST_MAX rows. *ret_next: where the list goes on,
 * or "" if it is whole. */
static int add_pages(const struct ctl *ctl, const char *query, char ret_next[64], json_t *all)
{
	do {
		char path[PATH_BYTES];
		json_t *answer = NULL;
		const char *next;
		int r;

		snprintf(path, sizeof(path), "%s%s%s", query, ret_next[0] != '\0' ? "&after=" : "",
			 ret_next);
		r = client_ask(ctl, TARGET_HQ, "GET", path, NULL, &answer);
		if (r != EXIT_OK)
			return r;
		next = json_string_value(json_object_get(answer, "next"));
		snprintf(ret_next, 64, "%s", next != NULL ? next : "");
		if (json_array_extend(all, output_items(answer)) < 0)
			r = EXIT_FAILED;
		json_decref(answer);
		if (r != EXIT_OK)
			return r;
	} while (ret_next[0] != '\0' && json_array_size(all) < LIST_MAX);
	return EXIT_OK;
}

int print_pages(const struct ctl *ctl, const struct args *args, const char *query)
{
	const char *after = args_value(args, "after");
	json_t *all = json_array();
	char next[64] = "";
	int r = EXIT_OK;

	if (after != NULL) {
		if (strlen(after) >= sizeof(next) ||
		    strspn(after, "0123456789.abcdefghijklmnopqrstuvwxyz") != strlen(after))
			r = say_usage(args->name, T("--after wants what an earlier list ended with",
						    "--after 应为上一次列表结尾给出的位置"));
		else
			snprintf(next, sizeof(next), "%s", after);
	}
	if (r == EXIT_OK)
		r = add_pages(ctl, query, next, all);
	if (r == EXIT_OK)
		r = output_print(ctl, all);
	if (r == EXIT_OK && next[0] != '\0') {
		say(T("there are more; go on with --after %s", "还有更多，请用 --after %s 继续"),
		    next);
		r = EXIT_PARTLY;
	}
	json_decref(all);
	return r;
}

void add_filter(char path[PATH_BYTES], const char *name, const char *value)
{
	char segment[PATH_BYTES / 2];
	size_t len = strlen(path);

	if (value != NULL)
		snprintf(path + len, PATH_BYTES - len, "&%s=%s", name,
			 client_segment(value, segment));
}

int gather_history(const struct ctl *ctl, const struct args *args, const char *list, json_t *all)
{
	const struct args named = { .positions = { args_value(args, "account") } };
	char path[PATH_BYTES], text[ACCOUNT_TEXT_BYTES];
	const char *account = given_account(&named, text);
	int64_t days = 7;

	if (args_option_int(args, "days", 1, 36500, &days) != EXIT_OK)
		return EXIT_USAGE;
	if (account != NULL && strlen(account) != ACCOUNT_CHARACTERS)
		return say_usage(
			args->name,
			T("--account wants an account id (26 characters). For a card, get it "
			  "with: tribctl account show --card-file -",
			  "--account 应为账户号（26 个字符）。按卡号查询账户号：tribctl account "
			  "show --card-file -"));
	snprintf(path, sizeof(path), "%s?days=%d", list, (int)days);
	add_filter(path, "account", account);
	add_filter(path, "store", args_value(args, "store"));
	add_filter(path, "user", args_value(args, "user"));
	return answer_gather(ctl, path, all);
}

void retitle_entitlements(const struct ctl *ctl, const json_t *account)
{
	answer_retitle_all(ctl, json_object_get(account, "packages"), "last_day",
			   "package.last_day");
	answer_retitle_all(ctl, json_object_get(account, "packages"), "list", "package.list");
	answer_retitle_all(ctl, json_object_get(account, "coupons"), "last_day",
			   "package.last_day");
	answer_retitle_all(ctl, json_object_get(account, "memberships"), "last_day",
			   "membership.last_day");
	answer_retitle_all(ctl, json_object_get(account, "memberships"), "refund",
			   "membership.refund");
	answer_retitle_all(ctl, json_object_get(account, "pauses"), "last_day", "pause.last_day");
	answer_retitle_all(ctl, json_object_get(account, "pauses"), "days", "pause.days");
	answer_retitle_all(ctl, json_object_get(account, "pauses"), "tiers", NULL);
	answer_retitle_all(ctl, json_object_get(account, "pauses"), "lots", NULL);
}
