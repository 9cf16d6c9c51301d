/* `tribctl voucher`: lists the vouchers that HQ makes, and exports them for an accounting program. */
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "common/io/formats/voucher_file.h"
#include "common/io/json_text.h"
#include "ctl/client.h"
#include "ctl/input.h"
#include "ctl/output/answer.h"
#include "ctl/output/output.h"
#include "ctl/text.h"

static int ask(const struct ctl *ctl, const struct args *args, json_t **ret)
{
	char path[2 * PATH_BYTES], month[PATH_BYTES / 2], entity[PATH_BYTES / 2];
	int r;

	snprintf(path, sizeof(path), "/v1/periods/%s/vouchers?entity=%s&per=%s",
		 client_segment(args->positions[0], month),
		 client_segment(args->positions[1], entity),
		 args_has(args, "daily") ? "day" : "month");
	r = client_ask(ctl, TARGET_HQ, "GET", path, NULL, ret);
	if (r == EXIT_OK && strcmp(json_text(*ret, "state"), "closed") != 0)
		say(T("the month is not closed, so these vouchers may still change",
		      "该月尚未月结，这些凭证仍可能变动"));
	return r;
}

static int voucher_list(struct ctl *ctl, const struct args *args)
{
	json_t *answer = NULL;
	int r = ask(ctl, args, &answer);

	ctl->totals = "debit credit";
	return answer_finish(ctl, r, answer);
}

static int read_map(const char *path, struct voucher_map *ret)
{
	struct file_refusal refusal;
	size_t len;
	char *text = input_read(path, VOUCHER_MAP_MAX_BYTES, &len);
	int r = text != NULL ? EXIT_OK : EXIT_FAILED;

	if (r == EXIT_OK && !voucher_map_read(text, len, ret, &refusal))
		r = say_refused(path, refusal.line, refusal.why);
	free(text);
	return r;
}

static int voucher_export(struct ctl *ctl, const struct args *args)
{
	struct voucher_map map = { 0 };
	struct file_refusal refusal;
	int64_t number = 1;
	json_t *answer = NULL;
	int r;

	if (args_option_int(args, "first", 1, VOUCHER_FIRST_MAX, &number) != EXIT_OK)
		return EXIT_USAGE;
	r = read_map(args_value(args, "map"), &map);
	if (r == EXIT_OK && (map.is_xlsx || map.is_gbk) && isatty(STDOUT_FILENO))
		r = say_usage(args->name, T("this file is not for the screen: add  > FILE",
					    "该文件无法在终端显示，请在命令后加上 > 文件名"));
	if (r == EXIT_OK)
		r = ask(ctl, args, &answer);
	if (r == EXIT_OK && !voucher_file_check(&map, output_items(answer), &refusal))
		r = say_failed(T("%s; nothing was written", "%s，未生成文件"), refusal.why);
	if (r == EXIT_OK)
		r = output_end(voucher_file_write(&map, number, output_items(answer), stdout));
	json_decref(answer);
	json_decref(map.file);
	return r;
}

#define DAILY                                                                         \
	{ "daily", NULL, false, "one for each store and day; default: for the month", \
	  "每店每日一张凭证，默认每店每月一张" }

const struct command voucher_commands[] = {
	{ .verb = { "list", voucher_list },
	  .positions = { { "MONTH", true }, { "ENTITY", true } },
	  .options = { DAILY },
	  .en = "List a legal entity's vouchers for a month",
	  .zh = "列出某法人主体某月的记账凭证" },
	{ .verb = { "export", voucher_export },
	  .positions = { { "MONTH", true }, { "ENTITY", true } },
	  .options = { { "map", "FILE", true, "the program's columns and account codes",
			 "映射文件：财务软件的各列和科目代码" },
		       DAILY,
		       { "first", "N", false, "the number of the first voucher; default 1",
			 "起始凭证号，默认 1" } },
	  .en = "Write these vouchers as a file for an accounting program",
	  .zh = "把凭证导出为财务软件可导入的文件",
	  .more_en =
		  "The file goes to standard output. Examples of FILE: deploy/examples/vouchers.",
	  .more_zh = "文件写到标准输出。映射文件的示例见 deploy/examples/vouchers。" },
	{ 0 },
};
