/* `tribctl store`: enrolls stores, changes their settings, and replaces or revokes their hosts. */
#include <string.h>

#include "common/core/ids.h"
#include "common/core/ledger/account.h"
#include "common/io/json_text.h"
#include "ctl/client.h"
#include "ctl/commands/enrollment.h"
#include "ctl/commands/options.h"
#include "ctl/commands/store_hours.h"
#include "ctl/import/store_list.h"
#include "ctl/output/answer.h"
#include "ctl/output/output.h"
#include "ctl/text.h"

#define LIST_WIDTH 120
#define TOKEN_DAYS_MAX 30

/* "04:30" -> 270. */
static int parse_cutoff(const char *s, int *ret)
{
	if (strlen(s) != 5 || s[2] != ':' || strspn(s, "0123456789") != 2 ||
	    strspn(s + 3, "0123456789") != 2)
		return ERR_INVALID;
	*ret = ((s[0] - '0') * 10 + s[1] - '0') * 60 + (s[3] - '0') * 10 + s[4] - '0';
	return s[3] < '6' && *ret < 24 * 60 ? 0 : ERR_INVALID;
}

static const char *store_path(const struct args *args, const char *rest, char ret[PATH_BYTES])
{
	return client_path("/v1/stores", args->positions[0], rest, ret);
}

/* Make a call that answers with one store, and print that. Takes the body. */
static int print_store(const struct ctl *ctl, const char *method, const char *path, json_t *body)
{
	json_t *answer = NULL;
	int r = client_ask(ctl, TARGET_HQ, method, path, body, &answer);

	answer_retitle(ctl, answer, "address", "store_address");
	if (ctl->format != FORMAT_JSON && json_is_array(json_object_get(answer, "hours")))
		(void)json_object_set_new(answer, "hours",
					  store_hours_format(json_object_get(answer, "hours")));
	answer_retitle(ctl, answer, "hours", "store_hours");
	return answer_finish(ctl, r, answer);
}

/* A table of all stores has what tells them apart, and whether they work. `store show` has the rest. */
static void tidy_listed(const struct ctl *ctl, json_t *store)
{
	static const char *const details[] = { "node",
					       "incarnation",
					       "stored_seq",
					       "relayed_seq",
					       "down_seq",
					       "down_applied",
					       "software",
					       "time_zone",
					       "cutoff_min",
					       "mode",
					       "mode_since",
					       "disk_free_mib",
					       "clock_offset_ms",
					       "commit_ms",
					       "health_at",
					       "hosted_cause",
					       "counter_url",
					       "phone",
					       "address",
					       "city",
					       "hours",
					       "allows_top_ups",
					       "refused_for_value",
					       "refused_for_pin",
					       "offline_min",
					       "off_min",
					       "queued_count",
					       "queued_refused_count" };
	json_t *name = json_object_get(json_object_get(store, "name"), T("en", "zh"));

	for (size_t i = 0; i < sizeof(details) / sizeof(details[0]); i++)
		answer_retitle(ctl, store, details[i], NULL);
	if (json_text(store, "trouble")[0] == '\0')
		answer_retitle(ctl, store, "trouble", NULL);
	if (answer_number(store, "queued_amount") == 0)
		answer_retitle(ctl, store, "queued_amount", NULL);
	if (name != NULL && ctl->format == FORMAT_TABLE)
		(void)json_object_set(store, "name", name);
}

static int store_list(struct ctl *ctl, const struct args *args)
{
	json_t *answer = NULL;
	int r = answer_gather_all(ctl, "/v1/stores", &answer);

	(void)args;
	ctl->width = LIST_WIDTH;
	for (size_t i = 0; i < json_array_size(output_items(answer)); i++)
		tidy_listed(ctl, json_array_get(output_items(answer), i));
	return answer_finish(ctl, r, answer);
}

static int store_show(struct ctl *ctl, const struct args *args)
{
	char path[PATH_BYTES];

	return print_store(ctl, "GET", store_path(args, "", path), NULL);
}

static bool is_number(const char *s)
{
	return s[strspn(s, "0123456789")] == '\0';
}

/* How many digits all stores' codes have. 0: their forms differ, or `code` is one of them. */
static size_t digits_in_common(const json_t *stores, const char *code)
{
	const json_t *store;
	size_t i, digits = 0;

	json_array_foreach(stores, i, store)
	{
		const char *other = json_string_value(json_object_get(store, "store"));

		if (other == NULL || !is_number(other) || strcmp(other, code) == 0 ||
		    (digits > 0 && strlen(other) != digits))
			return 0;
		digits = strlen(other);
	}
	return digits;
}

/* Any code is allowed, but 101 beside 0101 and 0102 is probably a typo. We refuse it, because a
 * store that has had a host can never be removed. In a new chain, the first of `added` sets the form. */
static int refuse_typo(const struct ctl *ctl, const json_t *added)
{
	json_t *answer = NULL, *first = json_pack("[O]", json_array_get(added, 0));
	int r = answer_gather_all(ctl, "/v1/stores", &answer);
	const json_t *known = json_array_size(output_items(answer)) > 0 ? output_items(answer) :
									  first;

	for (size_t i = 0; r == EXIT_OK && i < json_array_size(added); i++) {
		const char *code = json_text(json_array_get(added, i), "store");
		size_t digits = digits_in_common(known, code);

		if (digits > 0 && (strlen(code) != digits || !is_number(code)))
			r = say_usage(
				"store enroll",
				T("all other stores' codes have %zu digits: is '%s' a typo? If it is "
				  "correct, add --new-form",
				  "其他门店的代码都是 %zu 位数字，“%s”是否输错？确认无误请加 --new-form"),
				digits, code);
	}
	json_decref(first);
	json_decref(answer);
	return r;
}

/* Read --cutoff as minutes after midnight into *ret, if it is there. */
static int read_cutoff(const struct args *args, json_t **ret)
{
	const char *text = args_value(args, "cutoff");
	int minutes;

	*ret = NULL;
	if (text == NULL)
		return EXIT_OK;
	if (parse_cutoff(text, &minutes) != 0)
		return say_usage(args->name,
				 T("--cutoff must be a time such as 04:30, not '%s'",
				   "--cutoff 必须是时间，例如 04:30，而不是“%s”"),
				 text);
	*ret = json_integer(minutes);
	return EXIT_OK;
}

/* Read --hours into *ret, if it is there. */
static int read_hours(const struct args *args, json_t **ret)
{
	const char *text = args_value(args, "hours");

	*ret = text != NULL ? store_hours_parse(text) : NULL;
	if (text == NULL || *ret != NULL)
		return EXIT_OK;
	return say_usage(
		args->name,
		T("--hours must be a range such as 07:00-22:00, or seven from Monday to Sunday with "
		  "commas between them. A day may be 'closed'",
		  "--hours 须写成 07:00-22:00，或用逗号分隔周一至周日的七个时段。休息日写 closed"));
}

/* Add --name, --name-en and --phone to a request, and return it. */
static json_t *with_contact(const struct args *args, json_t *body)
{
	json_t *contact = json_pack("{s:s*, s:s*, s:s*}", "name", args_value(args, "name"),
				    "name_en", args_value(args, "name-en"), "phone",
				    args_value(args, "phone"));

	(void)json_object_update_new(body, contact);
	return body;
}

static int store_set(struct ctl *ctl, const struct args *args)
{
	const char *top_ups = args_value(args, "top-ups");
	char path[PATH_BYTES];
	json_t *cutoff, *hours, *body;
	int r;

	if (top_ups != NULL && strcmp(top_ups, "yes") != 0 && strcmp(top_ups, "no") != 0)
		return say_usage(args->name,
				 T("--top-ups must be yes or no, not '%s'",
				   "--top-ups 必须是 yes 或 no，而不是“%s”"),
				 top_ups);
	r = read_cutoff(args, &cutoff);
	if (r != EXIT_OK)
		return r;
	if (cutoff == NULL && top_ups == NULL && !args_has(args, "time-zone") &&
	    !args_has(args, "entity") && !args_has(args, "name") && !args_has(args, "name-en") &&
	    !args_has(args, "phone") && !args_has(args, "address") && !args_has(args, "city") &&
	    !args_has(args, "hours"))
		return say_usage(
			args->name,
			T("say what to change: --name, --phone, --address, --city, --hours, "
			  "--cutoff, --time-zone or --top-ups",
			  "请指定要修改的内容：--name、--phone、--address、--city、--hours、--cutoff、--time-zone 或 --top-ups"));
	r = read_hours(args, &hours);
	if (r != EXIT_OK) {
		json_decref(cutoff);
		return r;
	}
	body = json_pack("{s:s*, s:o*, s:s*, s:o*, s:o*, s:s*, s:s*, s:s}", "city",
			 args_value(args, "city"), "hours", hours, "address",
			 args_value(args, "address"), "cutoff_min", cutoff, "allows_top_ups",
			 top_ups != NULL ? json_boolean(strcmp(top_ups, "yes") == 0) : NULL,
			 "entity", args_value(args, "entity"), "time_zone",
			 args_value(args, "time-zone"), "reason", args_value(args, "reason"));
	return print_store(ctl, "POST", store_path(args, "/settings", path),
			   with_contact(args, body));
}

static void warn_of_default_entity(const json_t *stores)
{
	size_t n = 0;

	for (size_t i = 0; i < json_array_size(stores); i++)
		n += json_object_get(json_array_get(stores, i), "entity") == NULL;
	if (n > 0)
		say(T("stores without an entity: %zu. A new one belongs to the legal entity 'default', "
		      "which cannot be changed once its host has enrolled",
		      "有 %zu 家门店未填写法人主体，其中的新门店将归入默认法人主体（default），主机入网后不能更改"),
		    n);
}

/* Without --hosted the request has no such field, and neither have the terms of its permit. */
static json_t *hosted_of(const struct args *args)
{
	return args_has(args, "hosted") ? json_true() : NULL;
}

static int enroll_list(const struct ctl *ctl, const struct args *args)
{
	static const char *const in_file[] = { "region", "entity",    "name",  "name-en",
					       "phone",  "time-zone", "cutoff" };
	json_t *stores = NULL;
	int64_t days = 0;
	int r = args_option_int(args, "days", 1, TOKEN_DAYS_MAX, &days);

	for (size_t i = 0; r == EXIT_OK && i < sizeof(in_file) / sizeof(in_file[0]); i++)
		if (args_has(args, in_file[i]))
			r = say_usage(args->name,
				      T("with --file, --%s is a column of the file",
					"使用 --file 时，--%s 须写在文件的相应列中"),
				      in_file[i]);
	if (r == EXIT_OK)
		r = store_list_read(args_value(args, "file"), &stores);
	if (r == EXIT_OK && !args_has(args, "new-form"))
		r = refuse_typo(ctl, stores);
	if (r == EXIT_OK) {
		warn_of_default_entity(stores);
		r = enrollment_request_list(
			ctl, json_pack("{s:O, s:o*, s:o*, s:s}", "stores", stores, "days",
				       days > 0 ? json_integer(days) : NULL, "hosted",
				       hosted_of(args), "reason", args_value(args, "reason")));
	}
	json_decref(stores);
	return r;
}

static int enroll_one(const struct ctl *ctl, const struct args *args)
{
	json_t *added = json_pack("[{s:s*}]", "store", args->positions[0]);
	char path[PATH_BYTES];
	json_t *body, *cutoff = NULL;
	int64_t region = 0;
	int r = args_option_int(args, "region", 1, REGION_MAX, &region);

	if (r == EXIT_OK)
		r = read_cutoff(args, &cutoff);
	if (r == EXIT_OK && !args_has(args, "new-form"))
		r = refuse_typo(ctl, added);
	json_decref(added);
	if (r != EXIT_OK) {
		json_decref(cutoff);
		return r;
	}
	body = json_pack("{s:I, s:s*, s:s*, s:o*, s:o*, s:s}", "region", (json_int_t)region,
			 "entity", args_value(args, "entity"), "time_zone",
			 args_value(args, "time-zone"), "cutoff_min", cutoff, "hosted",
			 hosted_of(args), "reason", args_value(args, "reason"));
	r = enrollment_request(ctl, store_path(args, "/enroll", path), with_contact(args, body));
	if (r == EXIT_OK && !args_has(args, "entity") && ctl->format == FORMAT_TABLE)
		say(T("without --entity, a new store belongs to the legal entity 'default'. That cannot be "
		      "changed once its host has enrolled; until then, run this again with --entity",
		      "未指定 --entity，新门店将归入默认法人主体（default）。主机入网后法人主体不能更改；"
		      "入网前可加上 --entity 重新执行"));
	return r;
}

static int store_enroll(struct ctl *ctl, const struct args *args)
{
	if ((args->positions[0] != NULL) == args_has(args, "file"))
		return say_usage(args->name, T("give either CODE or --file",
					       "请给出 CODE 或 --file，二者选一"));
	if (args_has(args, "file"))
		return enroll_list(ctl, args);
	if (!args_has(args, "region"))
		return say_usage(args->name, T("--region N is required", "必须给出 --region N"));
	if (args_has(args, "days"))
		return say_usage(args->name,
				 T("--days goes with --file", "--days 只能与 --file 一起使用"));
	return enroll_one(ctl, args);
}

static int store_move(struct ctl *ctl, const struct args *args)
{
	char path[PATH_BYTES];
	int64_t region = 0;

	if (args_option_int(args, "region", 1, REGION_MAX, &region) != EXIT_OK)
		return EXIT_USAGE;
	return answer_print(ctl, TARGET_HQ, "POST", store_path(args, "/move", path),
			    json_pack("{s:I, s:s}", "region", (json_int_t)region, "reason",
				      args_value(args, "reason")));
}

static int store_remove(struct ctl *ctl, const struct args *args)
{
	char path[PATH_BYTES];

	return answer_print(ctl, TARGET_HQ, "POST", store_path(args, "/remove", path),
			    json_pack("{s:s}", "reason", args_value(args, "reason")));
}

static int store_refund(struct ctl *ctl, const struct args *args)
{
	json_t *answer = NULL;
	int r = client_ask(ctl, TARGET_HQ, "POST", "/v1/refund-claims",
			   json_pack("{s:s, s:s*, s:s, s:b}", "txn", args->positions[0], "cause",
				     args_value(args, "cause"), "reason",
				     args_value(args, "reason"), "confirmed",
				     args_has(args, "yes")),
			   &answer);

	if (r == EXIT_OK)
		(void)json_object_set_new(
			answer, "command",
			json_sprintf("tribctl exception propose %lld refund --reason TEXT",
				     answer_number(answer, "exception")));
	return answer_finish(ctl, r, answer);
}

static int store_incarnations(struct ctl *ctl, const struct args *args)
{
	char path[PATH_BYTES];

	ctl->totals = "held points";
	return answer_print(ctl, TARGET_HQ, "GET", store_path(args, "/incarnations", path), NULL);
}

static int store_limit(struct ctl *ctl, const struct args *args)
{
	const char *set = args_value(args, "set"), *reason = args_value(args, "reason");
	char path[PATH_BYTES] = "/v1/limits";
	json_t *body = NULL, *answer = NULL;
	int64_t fen;
	int r;

	if ((set == NULL) != (reason == NULL))
		return say_usage(args->name, T("--set and --reason go together",
					       "--set 和 --reason 必须同时给出"));
	if (set != NULL && strcmp(set, "default") == 0) {
		body = json_pack("{s:b, s:s}", "by_default", 1, "reason", reason);
	} else if (set != NULL) {
		if (args_money(args, "--set", set, 0, HELD_MAX, &fen) != EXIT_OK)
			return EXIT_USAGE;
		body = json_pack("{s:I, s:s}", "away_limit", (json_int_t)fen, "reason", reason);
	}
	if (args->positions[0] != NULL)
		store_path(args, "/limit", path);
	r = client_ask(ctl, TARGET_HQ, body != NULL ? "POST" : "GET", path, body, &answer);
	r = answer_complete(ctl, r, path, "items", &answer);
	return answer_finish_change(ctl, r, answer);
}

static bool is_stolen(const struct args *args)
{
	return strcmp(args->command->verb.name, "revoke") == 0 ||
	       (strcmp(args->command->verb.name, "replace") == 0 && args_has(args, "stolen"));
}

/* Call HQ, and report what happens to the value that the old host holds. Takes body. */
static int end_incarnation(const struct ctl *ctl, const struct args *args, json_t *body)
{
	char path[PATH_BYTES], verb[16], yuan[TEXT_YUAN_BYTES];
	json_t *answer = NULL;
	long long fen;
	int r;

	json_object_set_new(body, "reason", json_string(args_value(args, "reason")));
	snprintf(verb, sizeof(verb), "/%s", args->command->verb.name);
	r = client_ask(ctl, TARGET_HQ, "POST", store_path(args, verb, path), body, &answer);
	if (answer_is_stored(answer)) { /* only the revocation is: no code, and no release */
		bool lacks_more = strcmp(verb, "/replace") == 0 || args_has(args, "release");

		r = answer_finish_change(ctl, r, answer);
		return r == EXIT_OK && lacks_more ? EXIT_PARTLY : r;
	}
	enrollment_tidy(ctl, answer);
	r = answer_finish_change(ctl, r, json_incref(answer));
	text_yuan(answer_number(answer, "queued_amount"), yuan);
	if (answer_number(answer, "queued_count") > 0 && ctl->format == FORMAT_TABLE)
		say(T("that host last reported queued orders of %s. They will not be charged.",
		      "该主机最后上报的离线收单共 %s 元，不会再扣款。"),
		    yuan);
	fen = answer_number(answer, "stranded");
	text_yuan(fen, yuan);
	if ((r == EXIT_OK || answer_is_waiting(answer)) && is_stolen(args) &&
	    ctl->format == FORMAT_TABLE)
		say(T("that host is revoked for ever.", "该主机已被永久吊销。"));
	if (r != EXIT_OK || fen == 0 || answer_is_waiting(answer) || ctl->format != FORMAT_TABLE)
		;
	else if (json_is_true(json_object_get(answer, "released")))
		say(T("%s is being released. If the old host still sells, at most that "
		      "much is spent twice.",
		      "正在释放 %s 元。如果旧主机仍在收银，最多有这么多会被重复消费。"),
		    yuan);
	else if (args->positions[1] != NULL) /* the host of `store accept` */
		say(T("nobody can spend %s until HQ has all entries of the old journal. If some are lost, "
		      "first adjust those balances, and then run: tribctl store release %s --reason TEXT",
		      "总部收齐原有流水之前，有 %s 元无法使用。如果有流水丢失，请先调整相关余额，"
		      "再执行 tribctl store release %s --reason TEXT"),
		    yuan, args->positions[0]);
	else if (is_stolen(args))
		say(T("nobody can spend %s until you run: tribctl store release %s --reason TEXT",
		      "有 %s 元暂时无法使用，释放请执行 tribctl store release %s --reason TEXT"),
		    yuan, args->positions[0]);
	else
		say(T("nobody can spend %s until the old host reports back. If it never "
		      "will, run: tribctl store release %s --reason TEXT. At most that much can "
		      "then be spent twice.",
		      "旧主机重新联网之前，有 %s 元无法使用。如果它不会再联网，请执行 tribctl store release %s --reason TEXT，"
		      "届时最多有这么多可能被重复消费。"),
		    yuan, args->positions[0]);
	json_decref(answer);
	return r;
}

static json_t *flags(const struct args *args)
{
	return json_pack("{s:b, s:b}", "yes", args_has(args, "yes"), "release",
			 args_has(args, "release"));
}

/* A stolen host is revoked whatever it has queued. */
static json_t *flags_with_queue(const struct args *args)
{
	json_t *body = flags(args);

	json_object_set_new(body, "give_up_queued", json_boolean(args_has(args, "give-up-queued")));
	return body;
}

static int store_replace(struct ctl *ctl, const struct args *args)
{
	json_t *body = flags_with_queue(args);

	if (is_stolen(args))
		json_object_set_new(body, "stolen", json_true());
	if (args_has(args, "hosted"))
		json_object_set_new(body, "hosted", json_true());
	return end_incarnation(ctl, args, body);
}

static int store_accept(struct ctl *ctl, const struct args *args)
{
	return end_incarnation(ctl, args,
			       json_pack("{s:o*}", "host", json_string(args->positions[1])));
}

static int store_close(struct ctl *ctl, const struct args *args)
{
	json_t *body = flags_with_queue(args);

	if (args_has(args, "home"))
		json_object_set_new(body, "home", json_string(args_value(args, "home")));
	return end_incarnation(ctl, args, body);
}

/* As end_incarnation(), for the incarnation that --incarnation names. */
static int end_named_incarnation(const struct ctl *ctl, const struct args *args, json_t *body)
{
	int64_t incarnation = 0;

	if (args_option_int(args, "incarnation", 1, INCARNATION_MAX, &incarnation) != EXIT_OK) {
		json_decref(body);
		return EXIT_USAGE;
	}
	if (incarnation != 0)
		json_object_set_new(body, "incarnation", json_integer(incarnation));
	return end_incarnation(ctl, args, body);
}

static int store_revoke(struct ctl *ctl, const struct args *args)
{
	return end_named_incarnation(ctl, args, flags(args));
}

static int store_release(struct ctl *ctl, const struct args *args)
{
	return end_named_incarnation(ctl, args, json_object());
}

#define TIME_ZONE { "time-zone", "TZ", false, "such as Asia/Shanghai", "时区，例如 Asia/Shanghai" }
#define CUTOFF                                                             \
	{ "cutoff", "HH:MM", false,                                        \
	  "when its business day begins; until then the last one goes on", \
	  "营业日开始的时间；此前的交易计入前一天" }
#define NAME { "name", "TEXT", false, "the store's name", "店名" }
#define NAME_EN \
	{ "name-en", "TEXT", false, "its name in English, if that differs", "英文店名（可选）" }
#define PHONE { "phone", "NUMBER", false, "the store's phone number", "门店电话" }
#define HOSTED                                                                            \
	{ "hosted", NULL, false, "run its agent on HQ's machine; it cannot sell offline", \
	  "作为云端门店，在总部机器上运行；断网时无法收银" }
#define RELEASE_NOW \
	{ "release", NULL, false, "release what the host held at once", "立即释放该主机持有的余额" }
#define EVEN_IF_HEARD                                                     \
	{ "yes", NULL, false, "even if the host was online a minute ago", \
	  "即使一分钟内还收到过该主机的消息" }
#define GIVE_UP_QUEUED                                                                \
	{ "give-up-queued", NULL, false, "even if the host has unpaid queued orders", \
	  "即使该主机还有未扣款的离线收单" }

const struct command store_commands[] = {
	{ .verb = { "list", store_list },
	  .en = "List all stores",
	  .zh = "列出全部门店",
	  .more_en =
		  "The table has the main columns. store show, -o json, -o csv and -o xlsx have all.",
	  .more_zh =
		  "表格只含主要的列。全部内容见 store show，\n或使用 -o json、-o csv、-o xlsx。" },
	{ .verb = { "show", store_show },
	  .positions = { { "CODE", true } },
	  .en = "Show one store",
	  .zh = "查看门店" },
	{ .verb = { "enroll", store_enroll },
	  .positions = { { "CODE", false } },
	  .options = { { "region", "N", false, "the region that it belongs to; required with CODE",
			 "所属区域；给出 CODE 时必填" },
		       { "entity", "NAME", false, "its legal entity; cannot be changed later",
			 "法人主体，日后不能更改" },
		       NAME,
		       NAME_EN,
		       PHONE,
		       TIME_ZONE,
		       CUTOFF,
		       HOSTED,
		       { "file", "FILE", false, "a list of stores in CSV or XLSX, instead of CODE",
			 "门店清单（CSV 或 XLSX），代替 CODE" },
		       { "days", "N", false,
			 "how long a list's tokens are valid: 1 to 30; default 7",
			 "清单中令牌的有效天数，1 至 30，默认 7" },
		       { "new-form", NULL, false, "accept a CODE unlike all others",
			 "确认使用与其他门店格式不同的代码" },
		       REASON },
	  .en = "Make the token with which a store joins, or those of a list of stores",
	  .zh = "为一家门店或一批门店生成入网令牌",
	  .more_en =
		  "The file's first line names its columns: store and region, and any of entity, name,\n"
		  "name_en, phone, time_zone, cutoff, manager and manager_staff. A list needs one approval.\n"
		  "Each store gets a token, its QR code, and a manager's code for the counter. The same list\n"
		  "again gives new ones to the stores that have not enrolled.",
	  .more_zh =
		  "文件第一行为列名。必填：门店编号、区域；选填：法人主体、店名、英文店名、电话、时区、\n"
		  "营业日开始时间、店长、店长工号。整份清单只需审批一次。\n"
		  "每家门店获得入网令牌、二维码和收银端的店长码。再次提交同一清单，只为尚未入网的门店重新生成。" },
	{ .verb = { "remove", store_remove },
	  .positions = { { "CODE", true } },
	  .options = { REASON },
	  .en = "Remove a store that never had a host, such as a mistyped one",
	  .zh = "删除从未有主机入网的门店，例如输错代码的门店" },
	{ .verb = { "move", store_move },
	  .positions = { { "CODE", true } },
	  .options = { { "region", "N", true, "its new region", "目标区域" }, REASON },
	  .en = "Move a store to another region; it finds its new relay by itself",
	  .zh = "将门店调到其他区域，门店会自行连接新的中继" },
	{ .verb = { "replace", store_replace },
	  .positions = { { "CODE", true } },
	  .options = { { "stolen", NULL, false, "revoke the old host, as store revoke does",
			 "同时吊销旧主机，效果同 store revoke" },
		       HOSTED,
		       RELEASE_NOW,
		       EVEN_IF_HEARD,
		       GIVE_UP_QUEUED,
		       REASON },
	  .en = "Stop a store's host, and make the codes for a new one and its manager",
	  .zh = "停用门店主机，并生成新主机的入网码和店长码",
	  .more_en =
		  "What the old host held is stranded: nobody can spend it until that host has sent its\n"
		  "last entry, or you release it. If the code is lost or too old, run this again.\n"
		  "With dual approval, nothing changes until another user has approved and you have run\n"
		  "this again. Only --stolen revokes the old host at once.",
	  .more_zh =
		  "旧主机持有的余额将被冻结，直到它传完最后一条流水，或由人工释放。\n入网码丢失或过期时，再执行一次即可。\n"
		  "启用双人审批时，须经另一人批准后再次执行才会生效；只有 --stolen 会立即吊销旧主机。" },
	{ .verb = { "revoke", store_revoke },
	  .positions = { { "CODE", true } },
	  .options = { { "incarnation", "N", false,
			 "an earlier host, as store incarnations numbers it",
			 "吊销更早的某一代主机（代次见 store incarnations）" },
		       RELEASE_NOW,
		       EVEN_IF_HEARD,
		       REASON },
	  .en = "Revoke a store's host for ever, because it is stolen or untrusted",
	  .zh = "永久吊销被盗或造假的门店主机",
	  .more_en =
		  "What it has not sent yet is lost. What relays still bring goes into quarantine.",
	  .more_zh = "它尚未上传的流水不再接收；中继随后送达的流水一律隔离。" },
	{ .verb = { "accept", store_accept },
	  .positions = { { "CODE", true }, { "HOST", true } },
	  .options = { REASON },
	  .en = "Let a host that was stopped as a clone, or by damage, go on",
	  .zh = "认可一台因疑似副本或流水损坏而停用的主机，由它继续营业",
	  .more_en = "HOST is the name that tribctl doctor shows on that host. The store's other "
		     "host stops for ever.",
	  .more_zh =
		  "HOST 是在该主机上执行 tribctl doctor 时显示的名称。门店的另一台主机将永久停用。" },
	{ .verb = { "limit", store_limit },
	  .positions = { { "CODE", false } },
	  .options = { { "set", "AMOUNT", false, "the new limit, or \"default\"",
			 "新的限额，或 default" },
		       { "reason", "TEXT", false, "why it is changed", "修改原因" } },
	  .en = "Show or change how much value a store may fetch in a day",
	  .zh = "查看或修改门店每天可调取的余额上限",
	  .more_en =
		  "LIMIT is the quota fetched, for value that other stores issued. One hour may use half of it.\n"
		  "NEEDED would have been enough for the last 28 days. The other columns show fetched_own and\n"
		  "fetched_points, which tribctl quota set changes.\n"
		  "Without CODE all stores are shown, and --set changes the chain's default.",
	  .more_zh =
		  "“每日限额”即限额 fetched，针对其他门店发行的储值，一小时内最多用一半。\n"
		  "“实际所需”是最近 28 天够用的最低限额。本店储值和积分的限额请用 tribctl quota set 修改。\n"
		  "不给 CODE 时列出全部门店，--set 修改的是连锁的默认值。" },
	{ .verb = { "incarnations", store_incarnations },
	  .positions = { { "CODE", true } },
	  .en = "List the hosts that a store has had, and what each still holds",
	  .zh = "列出门店历代主机及各自仍持有的余额" },
	{ .verb = { "release", store_release },
	  .positions = { { "CODE", true } },
	  .options = { { "incarnation", "N", false,
			 "only of this host, as store incarnations numbers it",
			 "只释放这一代主机（代次见 store incarnations）" },
		       REASON },
	  .en = "Let customers spend what a store's old hosts held",
	  .zh = "释放门店旧主机持有的余额，供顾客使用",
	  .more_en =
		  "If an old host has spent some of it without reporting it, the chain bears that loss.",
	  .more_zh = "如果旧主机已消费其中一部分而未上传，这部分损失由连锁企业承担。" },
	{ .verb = { "close", store_close },
	  .positions = { { "CODE", true } },
	  .options = { { "home", "CODE", false,
			 "its cards' new home; default: the region's first store",
			 "会员卡的新归属门店，默认为本区域第一家门店" },
		       RELEASE_NOW,
		       EVEN_IF_HEARD,
		       GIVE_UP_QUEUED,
		       REASON },
	  .en = "Close a store permanently; its cards still work in the others",
	  .zh = "永久闭店；其会员卡可在其他门店继续使用",
	  .more_en =
		  "Leave its host switched on and connected until store incarnations says that it has ended.",
	  .more_zh = "在 store incarnations 显示“已退役”之前，请保持该店主机开机联网。" },
	{ .verb = { "refund", store_refund },
	  .positions = { { "TXN", true } },
	  .options = { { "cause", "CAUSE", false, "customer (default for ONLINE) or merchant",
			 "退款原因：customer（顾客，ONLINE 的默认值）或 merchant（商家）" },
		       { "yes", NULL, false, "confirm a TXN that two receipts may have",
			 "交易号可能重复时，确认就是这一笔" },
		       REASON },
	  .en = "Propose to refund a top-up of a closed store or of ONLINE",
	  .zh = "登记已停业门店或线上商城的充值退款，待双人审批" },
	{ .verb = { "set", store_set },
	  .positions = { { "CODE", true } },
	  .options = { CUTOFF,
		       TIME_ZONE,
		       NAME,
		       NAME_EN,
		       PHONE,
		       { "address", "TEXT", false, "its address, for members",
			 "门店地址，向会员显示" },
		       { "city", "NAME", false, "its city, for members", "所在城市，向会员显示" },
		       { "hours", "RANGES", false,
			 "07:00-22:00, or seven days with commas; or 'none'",
			 "营业时间，如 07:00-22:00；或用逗号分隔七天；none 表示清除" },
		       { "top-ups", "yes|no", false, "whether it takes top-ups and sells packages",
			 "是否允许充值和销售次卡" },
		       { "entity", "NAME", false,
			 "is refused, and says what to do with a store that is sold",
			 "不能修改；会说明门店转让时应如何处理" },
		       REASON },
	  .en = "Change a store's name, phone, business day or top-ups",
	  .zh = "修改店名、电话、营业日的切换时间或是否允许充值",
	  .more_en =
		  "The store follows as soon as it is connected. Entries that it has made stay on\n"
		  "their day. Its legal entity cannot be changed: the books are that entity's.",
	  .more_zh =
		  "门店联网后立即生效，已有流水的营业日不变。门店的法人主体不能修改，因为账目属于该主体。" },
	{ 0 },
};
