/* `tribctl api`: makes any call of HQ's API, and prints the whole answer: JSON, or an export's file. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "ctl/client.h"
#include "ctl/input.h"
#include "ctl/output/answer.h"
#include "ctl/output/output.h"
#include "ctl/text.h"

#define BODY_MAX_BYTES ((size_t)64 << 20)
#define BOM "\xEF\xBB\xBF" /* editors on Windows begin a file with it */

/* Percent-encode what a URL cannot have, such as the spaces and Chinese of a search. False: it is too long. */
static bool encode_path(const char *path, char ret[PATH_BYTES])
{
	size_t n = 0;

	for (; *path != '\0' && n + 4 < PATH_BYTES; path++) {
		unsigned char c = (unsigned char)*path;

		n += (size_t)sprintf(ret + n, c <= ' ' || c > '~' || c == '#' ? "%%%02X" : "%c", c);
	}
	return *path == '\0';
}

/* Returns a new reference, or NULL after an error message. */
static json_t *read_body(const char *file)
{
	size_t len, skipped;
	char *text = input_read(file, BODY_MAX_BYTES, &len);
	json_error_t error;
	json_t *body;

	if (text == NULL)
		return NULL;
	skipped = strncmp(text, BOM, strlen(BOM)) == 0 ? strlen(BOM) : 0;
	body = json_loadb(text + skipped, len - skipped, JSON_REJECT_DUPLICATES, &error);
	free(text);
	if (body == NULL && json_error_code(&error) == json_error_invalid_utf8)
		say(T("%s is not in UTF-8; save it in that encoding",
		      "%s 不是 UTF-8 编码，请另存为 UTF-8"),
		    file);
	else if (body == NULL)
		say(T("%s is not valid JSON, or has a key twice: line %d, column %d",
		      "%s 不是有效的 JSON，或有重复的键：第 %d 行第 %d 列"),
		    file, error.line, error.column);
	return body;
}

/* The member of an answer that its `next` continues. */
static const char *paged_field(const json_t *answer)
{
	if (json_object_get(answer, "items") != NULL)
		return "items";
	return json_object_get(answer, "rollout") != NULL ? "rollout" : "stores";
}

static int api_call(struct ctl *ctl, const struct args *args)
{
	const char *file = args_value(args, "body"), *method = args_value(args, "method");
	json_t *body = NULL, *answer = NULL;
	bool is_export = strstr(args->positions[0], "/export") != NULL;
	char path[PATH_BYTES];
	int r;

	if (method == NULL)
		method = file != NULL ? "POST" : "GET";
	if (strncmp(args->positions[0], "/v1/", 4) != 0 || !encode_path(args->positions[0], path))
		return say_usage(args->name, T("PATH must begin with /v1/, and fit in 1,000 bytes",
					       "PATH 须以 /v1/ 开头，且不超过 1000 字节"));
	if (strcmp(method, "POST") != 0 &&
	    (file != NULL || (strcmp(method, "GET") != 0 && strcmp(method, "DELETE") != 0)))
		return say_usage(
			args->name,
			T("METHOD is GET, POST or DELETE, in capitals; only POST has a body",
			  "METHOD 须为大写的 GET、POST 或 DELETE，且只有 POST 可带 --body"));
	if (ctl->urls[TARGET_STORE] != NULL || ctl->urls[TARGET_RELAY] != NULL)
		return say_usage(args->name,
				 T("it calls only HQ; put a filter into PATH, as in ?store=0101",
				   "只能调用总部；筛选条件请写在 PATH 中，如 ?store=0101"));
	if (ctl->format == FORMAT_CSV || (ctl->format == FORMAT_XLSX && !is_export))
		return say_usage(args->name,
				 T("it prints JSON, or XLSX if PATH ends in /export; leave out -o",
				   "只输出 JSON；PATH 以 /export 结尾时输出 XLSX。请去掉 -o"));
	if (args_has(args, "all") && strcmp(method, "GET") != 0)
		return say_usage(args->name, T("--all works only with GET", "--all 只能用于 GET"));
	if (is_export && isatty(STDOUT_FILENO)) /* it may use up an approval */
		return say_usage(args->name, T("send an export to a file: add > FILE",
					       "导出内容请写入文件：在命令后加上 > 文件名"));
	if (file != NULL && (body = read_body(file)) == NULL)
		return EXIT_FAILED;

	r = client_ask_or_download(ctl, method, path, body, &answer);
	if (args_has(args, "all") && answer != NULL)
		r = answer_complete(ctl, r, path, paged_field(answer), &answer);
	if (r == EXIT_OK && answer != NULL)
		r = output_json(answer);
	if (r == EXIT_OK && strcmp(method, "GET") != 0 && answer_is_waiting(answer))
		say(T("nothing changes until another user approves this",
		      "须经另一人批准后才会生效"));
	json_decref(answer);
	return r;
}

const struct command api_commands[] = {
	{ .verb = { NULL, api_call },
	  .positions = { { "PATH", true } },
	  .options = { { "body", "FILE", false, "POST this JSON; - is stdin",
			 "以 POST 发送此 JSON，- 为标准输入" },
		       { "method", "METHOD", false, "POST or DELETE, for a call without a body",
			 "不带请求内容的 POST 或 DELETE" },
		       { "all", NULL, false, "read all pages of a list", "读取列表的所有页" } },
	  .en = "Make any call of HQ's API, and print its answer as JSON",
	  .zh = "调用总部的任意接口，以 JSON 输出应答",
	  .more_en = "PATH has the query too, as in '/v1/stock?show=low'. Amounts are in fen.",
	  .more_zh = "PATH 包含查询参数，如 '/v1/stock?show=low'。金额的单位是分。" },
	{ 0 },
};
