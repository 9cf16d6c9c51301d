/* The commands that bound or end a store's box: store limit, lives, replace, revoke, release and close. */
#include <stdio.h>
#include <string.h>

#include "common/core/ids.h"
#include "common/core/money.h"
#include "ctl/client.h"
#include "ctl/commands.h"
#include "ctl/output.h"
#include "ctl/text.h"
#include "ctl/answer.h"

static int ask(const struct ctl *ctl, const struct args *args, json_t *body, json_t **ret)
{
	char path[PATH_BYTES], code[PATH_BYTES / 2];
	int r;

	if (args->positions[0] == NULL)
		snprintf(path, sizeof(path), "/v1/limits");
	else
		snprintf(path, sizeof(path), "/v1/stores/%s/%s",
			 client_segment(args->positions[0], code), args->command->verb);
	r = client_ask(ctl, TARGET_HQ, body != NULL ? "POST" : "GET", path, body, ret);
	if (answer_is_waiting(*ret))
		return answer_finish_proposal(ctl, r, json_incref(*ret));
	return r == EXIT_OK ? output_print(ctl, *ret) : r;
}

int store_lives(struct ctl *ctl, const struct args *args)
{
	json_t *answer = NULL;
	int r = ask(ctl, args, NULL, &answer);

	json_decref(answer);
	return r;
}

int store_limit(struct ctl *ctl, const struct args *args)
{
	const char *set = args_value(args, "set"), *reason = args_value(args, "reason");
	json_t *body = NULL, *answer = NULL;
	int64_t fen;
	int r;

	if ((set == NULL) != (reason == NULL))
		return say_usage("store limit", T("--set and --reason go together",
						  "--set 和 --reason 必须同时给出"));
	if (set != NULL && strcmp(set, "default") == 0) {
		body = json_pack("{s:b, s:s}", "by_default", 1, "reason", reason);
	} else if (set != NULL) {
		if (args_int(args, "--set FEN", set, 0, HELD_MAX, &fen) != EXIT_OK)
			return EXIT_USAGE;
		body = json_pack("{s:I, s:s}", "away_limit", (json_int_t)fen, "reason", reason);
	}
	r = ask(ctl, args, body, &answer);
	if (r == EXIT_OK && ctl->format == FORMAT_TABLE)
		say(T("amounts are in fen: 1000000 is 10,000.00.",
		      "金额单位为分：1000000 即 1 万元。"));
	json_decref(answer);
	return r;
}

static bool is_stolen(const struct args *args)
{
	return args->command->run == store_revoke ||
	       (args->command->run == store_replace && args_value(args, "stolen") != NULL);
}

/* Make the call, and say what becomes of the old box's value. Takes body. */
static int end_life(const struct ctl *ctl, const struct args *args, json_t *body)
{
	json_t *answer = NULL;
	long long fen;
	int r;

	json_object_set_new(body, "reason", json_string(args_value(args, "reason")));
	r = ask(ctl, args, body, &answer);
	fen = json_integer_value(json_object_get(answer, "stranded"));
	if (r == EXIT_OK && is_stolen(args) && ctl->format == FORMAT_TABLE)
		say(T("that box is shut out for ever.", "该主机已被永久吊销。"));
	if (r != EXIT_OK || fen == 0 || answer_is_waiting(answer) || ctl->format != FORMAT_TABLE)
		;
	else if (json_is_true(json_object_get(answer, "released")))
		say(T("%lld.%02lld is being released. If the old box still sells, at most that much is spent twice.",
		      "正在释放 %lld.%02lld 元。如果旧主机仍在收银，最多有这么多会被重复消费。"),
		    fen / 100, fen % 100);
	else if (is_stolen(args))
		say(T("nobody can spend %lld.%02lld until you run: tribctl store release %s --reason TEXT",
		      "有 %lld.%02lld 元暂时无法使用，释放请执行 tribctl store release %s --reason TEXT"),
		    fen / 100, fen % 100, args->positions[0]);
	else
		say(T("nobody can spend %lld.%02lld until the old box reports back. If it never will, run: tribctl "
		      "store release %s --reason TEXT. At most that much can then be spent twice.",
		      "旧主机重新联网之前，有 %lld.%02lld 元无法使用。如果它不会再联网，请执行 tribctl store release %s --reason TEXT，"
		      "届时最多有这么多可能被重复消费。"),
		    fen / 100, fen % 100, args->positions[0]);
	json_decref(answer);
	return r;
}

static json_t *flags(const struct args *args)
{
	return json_pack("{s:b, s:b}", "yes", args_value(args, "yes") != NULL, "release",
			 args_value(args, "release") != NULL);
}

int store_replace(struct ctl *ctl, const struct args *args)
{
	json_t *body = flags(args);

	if (is_stolen(args))
		json_object_set_new(body, "stolen", json_true());
	return end_life(ctl, args, body);
}

int store_accept(struct ctl *ctl, const struct args *args)
{
	return end_life(ctl, args, json_pack("{s:o*}", "box", json_string(args->positions[1])));
}

int store_close(struct ctl *ctl, const struct args *args)
{
	json_t *body = flags(args);

	if (args_value(args, "home") != NULL)
		json_object_set_new(body, "home", json_string(args_value(args, "home")));
	return end_life(ctl, args, body);
}

/* As end_life(), for the life that --life names. */
static int end_named_life(const struct ctl *ctl, const struct args *args, json_t *body)
{
	const char *text = args_value(args, "life");
	int64_t life = 0;

	if (text != NULL && args_int(args, "--life", text, 1, INCARNATION_MAX, &life) != EXIT_OK) {
		json_decref(body);
		return EXIT_USAGE;
	}
	if (life != 0)
		json_object_set_new(body, "incarnation", json_integer(life));
	return end_life(ctl, args, body);
}

int store_revoke(struct ctl *ctl, const struct args *args)
{
	return end_named_life(ctl, args, flags(args));
}

int store_release(struct ctl *ctl, const struct args *args)
{
	return end_named_life(ctl, args, json_object());
}
