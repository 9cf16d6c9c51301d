#include "ctl/help.h"

#include <string.h>

#include "ctl/text.h"

struct line {
	const char *what, *en, *zh;
};

static const struct {
	const char *en, *zh;
} headings[] = {
	[GROUP_STORES] = { "Stores and trade:", "门店与营业：" },
	[GROUP_MEMBERS] = { "Members and customer relations:", "会员与客户关系：" },
	[GROUP_FINANCE] = { "Finance:", "财务：" },
	[GROUP_CONTROLS] = { "Controls:", "内控：" },
	[GROUP_OPERATION] = { "Operation:", "运维：" },
};

static const struct line global_options[] = {
	{ "--hq, --relay, --store URL", "which service to ask: a URL, or a profile's name",
	  "访问对象：网址或配置档名称" },
	{ "-o, --output FORMAT", "table, json, csv or xlsx", "输出格式：table、json、csv 或 xlsx" },
	{ "--lang LANG", "zh or en", "语言：zh 或 en" },
	{ "-h, --help, --version", "this help, at each level; tribctl's version",
	  "显示各级帮助；显示 tribctl 的版本" },
};

/* What the help of a command says about the kinds of values that it takes. */
static const struct line metavars[] = {
	{ "AMOUNT", "AMOUNT is yuan with decimals, as in 50.00, or fen, as in 5000fen.",
	  "AMOUNT 是金额：50.00（元）或 5000fen（分）。" },
	{ "DAY",
	  "DAY is a date such as 2026-12-17, or today or yesterday in the chain's time zone.",
	  "DAY 是日期，如 2026-12-17；也可写 today 或 yesterday，\n按连锁的时区计算。" },
};

/* "  what      text", the text in one column. */
static void print_line(FILE *f, int column, const char *what, const char *text)
{
	int pad = column - text_width(what);

	fprintf(f, "  %s%*s%s\n", what, pad > 2 ? pad : 2, "", text);
}

/* "store enroll CODE --region N [--entity E]". */
static void print_synopsis(char *ret, size_t cap, const struct command *c)
{
	char name[64];
	size_t n = (size_t)snprintf(ret, cap, "%s", command_name(c, name));

	for (const struct position_spec *p = c->positions; p->name != NULL && n < cap; p++)
		n += (size_t)snprintf(ret + n, cap - n, p->required ? " %s" : " [%s]", p->name);
	for (const struct option_spec *o = c->options; o->name != NULL && n < cap; o++) {
		const char *open = o->required ? "" : "[", *close = o->required ? "" : "]";

		if (o->metavar != NULL)
			n += (size_t)snprintf(ret + n, cap - n, " %s--%s %s%s", open, o->name,
					      o->metavar, close);
		else
			n += (size_t)snprintf(ret + n, cap - n, " %s--%s%s", open, o->name, close);
	}
}

static void print_globals(FILE *f)
{
	fprintf(f, "\n%s\n", T("Options of all commands:", "通用选项："));
	for (size_t i = 0; i < sizeof(global_options) / sizeof(global_options[0]); i++)
		print_line(f, 28, global_options[i].what,
			   T(global_options[i].en, global_options[i].zh));
}

static void show_command(FILE *f, const struct command *c)
{
	char line[512];

	print_synopsis(line, sizeof(line), c);
	fprintf(f, "%s\n\n  tribctl %s\n", T(c->en, c->zh), line);
	if (c->more_en != NULL)
		fprintf(f, "\n%s\n", T(c->more_en, c->more_zh));
	for (size_t i = 0; i < sizeof(metavars) / sizeof(metavars[0]); i++)
		if (command_takes(c, metavars[i].what))
			fprintf(f, "\n%s\n", T(metavars[i].en, metavars[i].zh));
	if (c->options[0].name != NULL)
		fprintf(f, "\n%s\n", T("Options:", "选项："));
	for (const struct option_spec *o = c->options; o->name != NULL; o++) {
		snprintf(line, sizeof(line), "--%s%s%s", o->name, o->metavar != NULL ? " " : "",
			 o->metavar != NULL ? o->metavar : "");
		print_line(f, 28, line, T(o->en, o->zh));
	}
	print_globals(f);
}

static void list_commands(FILE *f, const struct command *commands, size_t n, const char *noun)
{
	char line[512];

	for (size_t i = 0; i < n; i++) {
		if (strcmp(noun, commands[i].noun) != 0)
			continue;
		print_synopsis(line, sizeof(line), &commands[i]);
		if (text_width(line) > 26)
			snprintf(line, sizeof(line), "%s %s …", noun, commands[i].verb.name);
		print_line(f, 28, line, T(commands[i].en, commands[i].zh));
	}
}

static void list_nouns(FILE *f, const struct command *commands, size_t n)
{
	const struct noun *last = NULL;

	for (size_t i = 0; i < n; i++) {
		const struct noun *noun = commands[i].parent;

		if (last == NULL || noun->group != last->group)
			fprintf(f, "%s\n", T(headings[noun->group].en, headings[noun->group].zh));
		if (noun != last)
			print_line(f, 16, noun->name, T(noun->en, noun->zh));
		last = noun;
	}
}

void help_show(FILE *f, const struct command *commands, size_t n, const char *noun,
	       const struct command *command)
{
	if (command != NULL) {
		show_command(f, command);
		return;
	}
	if (noun != NULL) {
		fprintf(f, "tribctl %s %s\n\n", noun, T("VERB", "子命令"));
		list_commands(f, commands, n, noun);
		fprintf(f,
			T("\n'tribctl %s VERB --help' shows more.\n",
			  "\n详见“tribctl %s 子命令 --help”。\n"),
			noun);
		return;
	}
	fprintf(f,
		"%s\n\n  tribctl [--hq URL|--relay URL|--store URL] [-o FORMAT] NOUN VERB ...\n\n",
		T("Look after a Tributary chain. 'tribctl NOUN --help' lists a noun's verbs.",
		  "管理 Tributary 连锁。“tribctl 命令 --help”列出该命令的子命令。"));
	list_nouns(f, commands, n);
	print_globals(f);
	fprintf(f, "%s\n",
		T("URLs also come from TRIB_HQ, TRIB_RELAY and TRIB_STORE, then the profile [default]; tokens from\n"
		  "TRIB_TOKEN, then a profile's token_file. Its pin is the tls_pin of a service's own certificate.\n"
		  "Profiles: $XDG_CONFIG_HOME/tributary/profiles.ini, then /etc/tributary/profiles.ini.\n"
		  "Exit codes: 0 done, 1 failed, 2 usage, 3 unreachable, 4 denied, 5 differences, 6 partly done.",
		  "网址也可来自环境变量 TRIB_HQ、TRIB_RELAY、TRIB_STORE，其次来自配置档的 [default]；\n"
		  "令牌来自 TRIB_TOKEN，其次来自配置档的 token_file。服务自带证书的，配置档的 pin 填其 tls_pin。\n"
		  "配置档依次为：$XDG_CONFIG_HOME/tributary/profiles.ini、/etc/tributary/profiles.ini。\n"
		  "退出码：0 成功，1 失败，2 用法错误，3 无法连接，4 无权限，5 发现差异，6 部分完成。"));
}
