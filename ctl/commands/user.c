/* `tribctl user`: manages HQ's users, with their roles, invitations, passwords, TOTP and tokens. */
#include <sodium.h>
#include <string.h>
#include <unistd.h>

#include "common/io/json_text.h"
#include "ctl/client.h"
#include "ctl/commands/options.h"
#include "ctl/output/answer.h"
#include "ctl/text.h"

#define PASSWORD_MIN 10 /* bytes, as at HQ */
#define PASSWORD_MAX 256

/* Read a line of stdin; on a terminal ask for it, and do not show it. NULL after an error message. */
static json_t *read_secret(const char *prompt)
{
	char buffer[512];
	char *line = isatty(STDIN_FILENO) ? getpass(prompt) : fgets(buffer, sizeof(buffer), stdin);
	json_t *password = line != NULL ? json_stringn(line, strcspn(line, "\r\n")) : NULL;

	if (line != NULL)
		sodium_memzero(line, strlen(line));
	if (password == NULL)
		say(T("expected a line with the password or code on standard input",
		      "应从标准输入提供一行密码或动态码"));
	return password;
}

static int add_new_password(json_t *body)
{
	json_t *password = read_secret(T("New password: ", "新密码：")), *again;
	size_t bytes = json_string_length(password);
	bool is_same;

	if (json_object_set_new(body, "password", password) != 0)
		return EXIT_FAILED;
	if (bytes < PASSWORD_MIN || bytes > PASSWORD_MAX) {
		say(T("choose a password of %d to %d characters; a Chinese character counts as three",
		      "密码长度须为 %d 至 %d 个字符，一个汉字按三个字符计"),
		    PASSWORD_MIN, PASSWORD_MAX);
		return EXIT_FAILED;
	}
	if (!isatty(STDIN_FILENO))
		return EXIT_OK;
	again = read_secret(T("Once more: ", "再输入一次："));
	is_same = json_equal(password, again);
	json_decref(again);
	if (!is_same)
		say(T("the two passwords differ", "两次输入的密码不一致"));
	return is_same ? EXIT_OK : EXIT_FAILED;
}

/* Read the password, and a code if HQ asks for one. Then s has the token of a new session. */
static int sign_in(const char *name, struct service *s)
{
	json_t *body = json_pack("{s:s}", "user", name), *answer = NULL;
	int r = EXIT_FAILED;

	strcpy(s->token, "none"); /* so that client_call() sends nothing in the clear */
	if (json_object_set_new(body, "password", read_secret(T("Password: ", "密码："))) == 0)
		r = client_call_expecting(s, "POST", "/v1/session", json_incref(body),
					  "code_needed", &answer);
	if (r == EXIT_OK && answer == NULL) {
		json_t *code = read_secret(T("Code, or a recovery code: ", "动态码或恢复码："));

		r = json_object_set_new(body, "code", code) == 0 ?
			    client_call(s, "POST", "/v1/session", json_incref(body), &answer) :
			    EXIT_FAILED;
	}
	snprintf(s->token, sizeof(s->token), "%s", json_text(answer, "token"));
	json_decref(answer);
	json_decref(body);
	return r;
}

/* Find HQ. With --sign-in its token is that of a new session. */
static int find_hq(const struct ctl *ctl, const struct args *args, struct service *s)
{
	int r = service_find(ctl, TARGET_HQ, s);

	return r == EXIT_OK && args_has(args, "sign-in") ? sign_in(args->positions[0], s) : r;
}

static int add_days(const struct args *args, json_t *body)
{
	int64_t days = 0;
	int r = args_option_int(args, "days", 1, 366, &days);

	if (days != 0)
		(void)json_object_set_new(body, "days", json_integer(days));
	return r;
}

/* The items of a list with commas, as a new array. */
static json_t *split(const char *text)
{
	json_t *items = json_array();

	for (size_t len;; text += len + 1) {
		len = strcspn(text, ",");
		(void)json_array_append_new(items, json_stringn(text, len));
		if (text[len] == '\0')
			return items;
	}
}

static int add_scope(const struct args *args, json_t *body)
{
	const char *text = args_value(args, "region");
	char list[PATH_BYTES];

	if (args_has(args, "store"))
		(void)json_object_set_new(body, "store_codes", split(args_value(args, "store")));
	if (args_has(args, "entity"))
		(void)json_object_set_new(body, "entity", json_string(args_value(args, "entity")));
	if (text == NULL)
		return EXIT_OK;
	snprintf(list, sizeof(list), "[%s]", text);
	if (json_object_set_new(body, "regions", json_loads(list, 0, NULL)) == 0)
		return EXIT_OK;
	return say_usage(args->name,
			 T("--region takes numbers, as in 1,2", "--region 应为区域编号，例如 1,2"));
}

/* Send the command's change, unless r is an error. s is the service to call, or NULL. Takes body. */
static int change(const struct ctl *ctl, const struct args *args, const struct service *s, int r,
		  json_t *body)
{
	char path[PATH_BYTES] = "/v1/users", name[PATH_BYTES / 2];
	json_t *answer = NULL;

	if (r != EXIT_OK)
		return answer_finish(ctl, r, body);
	if (strcmp(args->command->verb.name, "add") != 0)
		snprintf(path, sizeof(path), "/v1/users/%s/%s",
			 client_segment(args->positions[0], name), args->command->verb.name);
	(void)json_object_set_new(body, "reason", json_string(args_value(args, "reason")));
	r = s != NULL ? client_call(s, "POST", path, body, &answer) :
			client_ask(ctl, TARGET_HQ, "POST", path, body, &answer);
	if (json_object_get(answer, "token") != NULL && ctl->format == FORMAT_TABLE)
		say(T("the token is shown only now; give it to this user alone",
		      "令牌只显示这一次，请只交给本人"));
	if (json_object_get(answer, "invitation") != NULL && ctl->format == FORMAT_TABLE)
		say(T("the invitation is shown only now; give it to this user alone. They enter it on "
		      "the console's sign-in page, or run tribctl user accept",
		      "邀请码只显示这一次，请只交给本人。本人可在管理后台的登录页输入，或执行 tribctl user accept"));
	return answer_finish_change(ctl, r, answer);
}

static int user_list(struct ctl *ctl, const struct args *args)
{
	(void)args;
	return answer_print(ctl, TARGET_HQ, "GET", "/v1/users", NULL);
}

static int user_add(struct ctl *ctl, const struct args *args)
{
	json_t *body = json_pack("{s:s, s:s*}", "name", args->positions[0], "role",
				 args_value(args, "role"));
	int r = add_scope(args, body);

	r = change(ctl, args, NULL, r == EXIT_OK ? add_days(args, body) : r, body);
	if (r == EXIT_OK && !args_has(args, "role") && ctl->format == FORMAT_TABLE)
		say(T("without --role the role is operations, which may approve; tribctl user role changes it",
		      "未指定 --role，角色默认为运营（operations），有审批权；可用 tribctl user role 更改"));
	return r;
}

static int user_role(struct ctl *ctl, const struct args *args)
{
	json_t *body = json_pack("{s:s}", "role", args->positions[1]);

	return change(ctl, args, NULL, add_scope(args, body), body);
}

/* For the commands that take only a name. */
static int user_change(struct ctl *ctl, const struct args *args)
{
	return change(ctl, args, NULL, EXIT_OK, json_object());
}

static int user_password(struct ctl *ctl, const struct args *args)
{
	json_t *body = json_object();
	struct service s;
	int r = find_hq(ctl, args, &s);

	return change(ctl, args, &s, r == EXIT_OK ? add_new_password(body) : r, body);
}

static int user_token(struct ctl *ctl, const struct args *args)
{
	json_t *body = json_object();
	struct service s;
	int r = add_days(args, body);

	return change(ctl, args, &s, r == EXIT_OK ? find_hq(ctl, args, &s) : r, body);
}

static int user_accept(struct ctl *ctl, const struct args *args)
{
	json_t *body = json_pack("{s:s}", "invitation", args->positions[0]), *answer = NULL;
	struct service s;
	int r = service_find(ctl, TARGET_HQ, &s);

	strcpy(s.token, "none"); /* as in sign_in() */
	if (r == EXIT_OK)
		r = add_new_password(body);
	if (r == EXIT_OK)
		r = client_call(&s, "POST", "/v1/invitation", json_incref(body), &answer);
	json_decref(body);
	if (r == EXIT_OK && ctl->format == FORMAT_TABLE)
		say(T("if you will approve proposals, set up TOTP now: tribctl user totp NAME",
		      "如果您要审批申请，请接着设置动态码：tribctl user totp NAME"));
	return answer_finish(ctl, r, answer);
}

/* Get a new secret, show it, and send the code that the user's app makes of it. */
static int set_up_totp(const struct service *s, const char *name, json_t **ret)
{
	json_t *begun = NULL, *code;
	char path[PATH_BYTES];
	int r = client_call(s, "POST", client_path("/v1/users", name, "/totp", path), json_object(),
			    &begun);

	if (r != EXIT_OK)
		return r;
	say(T("enter this secret in your authenticator app: %s", "请在身份验证器中输入密钥：%s"),
	    json_text(begun, "secret"));
	json_decref(begun);
	code = read_secret(T("The code that the app shows: ", "身份验证器显示的动态码："));
	if (code == NULL)
		return EXIT_FAILED;
	return client_call(s, "POST", client_path("/v1/users", name, "/totp/confirmation", path),
			   json_pack("{s:o}", "code", code), ret);
}

static int user_totp(struct ctl *ctl, const struct args *args)
{
	json_t *answer = NULL, *codes, *rows = json_array();
	struct service s;
	int r = service_find(ctl, TARGET_HQ, &s);

	if (r == EXIT_OK)
		r = sign_in(args->positions[0], &s);
	if (r == EXIT_OK)
		r = set_up_totp(&s, args->positions[0], &answer);
	codes = json_object_get(answer, "recovery_codes");
	for (size_t i = 0; i < json_array_size(codes); i++)
		(void)json_array_append_new(rows, json_pack("{s:O}", "recovery_code",
							    json_array_get(codes, i)));
	json_decref(answer);
	if (r == EXIT_OK && ctl->format == FORMAT_TABLE)
		say(T("keep these recovery codes away from your phone; each replaces a code once",
		      "请把恢复码与手机分开保存，每个恢复码可代替动态码使用一次"));
	return answer_finish(ctl, r, json_pack("{s:o}", "items", rows));
}

#define REGIONS \
	{ "region", "N,…", false, "the regions of a regional manager", "区域经理负责的区域" }
#define STORES { "store", "CODE,…", false, "the stores of a store manager", "店长负责的门店" }
#define ENTITY { "entity", "NAME", false, "the legal entity of a franchisee", "加盟商的法人主体" }
#define DAYS                                                                    \
	{ "days", "N", false, "the token ends after so many days; default: 90", \
	  "令牌的有效天数，默认 90" }
#define SIGN_IN                                                                \
	{ "sign-in", NULL, false,                                              \
	  "for yourself: asks for your password and code, and needs no token", \
	  "本人操作：输入当前密码和动态码，无需令牌" }

const struct command user_commands[] = {
	{ .verb = { "list", user_list }, .en = "List the users", .zh = "列出总部用户" },
	{ .verb = { "add", user_add },
	  .positions = { { "NAME", true } },
	  .options = { { "role", "ROLE", false, "as in user role; default: operations",
			 "角色（见 user role），默认为 operations" },
		       REGIONS,
		       STORES,
		       ENTITY,
		       DAYS,
		       ANY_REASON },
	  .en = "Add a user with a role, and print their invitation",
	  .zh = "添加用户，指定角色并生成邀请码",
	  .more_en =
		  "Once the chain has an approver, this makes a proposal; run it again after the approval.\n"
		  "With dual_approval = no it prints a token, and no invitation.\n"
		  "\n"
		  "As soon as one user may approve what another proposes, the administrator's token only\n"
		  "manages users.",
	  .more_zh = "有了审批人之后，此命令只是提交申请，批准后须再执行一次。\n"
		     "设置了 dual_approval = no 时，输出的是令牌而不是邀请码。\n"
		     "\n"
		     "一旦有人可以批准另一人的申请，管理员令牌就只能用于管理用户。" },
	{ .verb = { "role", user_role },
	  .positions = { { "NAME", true }, { "ROLE", true } },
	  .options = { REGIONS, STORES, ENTITY, ANY_REASON },
	  .en = "Give a user another role, or let a disabled one in again",
	  .zh = "更改用户的角色，或重新启用已停用的用户",
	  .more_en =
		  "ROLE is one of these:\n"
		  "\n"
		  "  owner             as operations, and manages users in the console\n"
		  "  finance           books, stores, exceptions and cards; proposes\n"
		  "  operations        all but managing users; approves\n"
		  "  rule_author       rules; proposes\n"
		  "  support           cards and members; proposes\n"
		  "  regional_manager  looks at the stores of the own regions\n"
		  "  store_manager     looks at the own stores\n"
		  "  franchisee        looks at the stores and the statement of the own legal entity\n"
		  "  auditor           reads all, changes nothing",
	  .more_zh = "ROLE 可以是：\n"
		     "\n"
		     "  owner             负责人：运营的全部权限，并可在管理后台管理用户\n"
		     "  finance           财务：账目、门店、异常和会员卡，可申请\n"
		     "  operations        运营：除用户管理外的全部权限，可审批\n"
		     "  rule_author       营销：优惠规则，可申请\n"
		     "  operations        运营：除用户管理外的全部权限，可审批\n"
		     "  support           客服：会员与卡，可申请\n"
		     "  regional_manager  区域经理：查看本区域的门店\n"
		     "  store_manager     店长：查看所负责的门店\n"
		     "  franchisee        加盟商：查看本法人主体的门店和结算单\n"
		     "  auditor           审计：可查看全部，不能更改" },
	{ .verb = { "reset", user_change },
	  .positions = { { "NAME", true } },
	  .options = { ANY_REASON },
	  .en = "End a user's password, TOTP and token, and print a new invitation",
	  .zh = "重置登录：清除密码、动态码和令牌，生成新的邀请码",
	  .more_en = "This needs approval, as user add does. If no approver can sign in, run\n"
		     "trib-hq user recover on HQ's host.",
	  .more_zh = "与 user add 一样须经审批。审批人都无法登录时，请在总部主机上执行\n"
		     "trib-hq user recover。" },
	{ .verb = { "disable", user_change },
	  .positions = { { "NAME", true } },
	  .options = { ANY_REASON },
	  .en = "End a user's token, password and sessions at once",
	  .zh = "停用用户，其令牌、密码和登录立即失效" },
	{ .verb = { "accept", user_accept },
	  .positions = { { "INVITATION", true } },
	  .en = "Accept your invitation, and choose a password",
	  .zh = "凭邀请码设置自己的密码",
	  .more_en =
		  "Asks twice for the new password, of at least 10 characters. Without a terminal,\n"
		  "it reads one line from standard input. Approvers then run tribctl user totp.",
	  .more_zh = "按提示输入两次新密码，至少十个字符。\n"
		     "不在终端中运行时，从标准输入读取一行。\n"
		     "审批人随后须执行 tribctl user totp。" },
	{ .verb = { "totp", user_totp },
	  .positions = { { "NAME", true } },
	  .en = "Set up your authenticator app, and print your recovery codes",
	  .zh = "设置自己的动态码，并生成恢复码",
	  .more_en =
		  "Asks for your password, and for a code if you have TOTP already. Then it prints\n"
		  "a secret for your app, and asks for the code that the app shows. Without a\n"
		  "terminal, it reads each answer as a line from standard input.",
	  .more_zh = "先输入密码；已设置过动态码的，还须输入当前动态码。\n"
		     "再把显示的密钥录入身份验证器，并输入它显示的动态码。\n"
		     "不在终端中运行时，从标准输入逐行读取。" },
	{ .verb = { "password", user_password },
	  .positions = { { "NAME", true } },
	  .options = { SIGN_IN, ANY_REASON },
	  .en = "Set a user's password, which is read from standard input",
	  .zh = "设置用户的密码（从标准输入读取）" },
	{ .verb = { "token", user_token },
	  .positions = { { "NAME", true } },
	  .options = { DAYS, SIGN_IN, ANY_REASON },
	  .en = "Give a user a new token; the old one ends",
	  .zh = "换发个人令牌，旧令牌随即失效" },
	{ 0 },
};
