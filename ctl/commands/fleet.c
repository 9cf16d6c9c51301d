/* `tribctl fleet`: upgrades stores and relays ring by ring, and shows their versions. */
#include <stdlib.h>
#include <string.h>

#include "common/io/json_text.h"
#include "ctl/client.h"
#include "ctl/commands/options.h"
#include "ctl/output/answer.h"
#include "ctl/output/output.h"
#include "ctl/text.h"

#define RING_MAX 9
#define RING { "ring", "N", true, "the ring, from 0 to 9", "批次，0 到 9" }

static void explain_stop(const json_t *stop)
{
	const char *cause = json_text(stop, "cause");

	if (strcmp(cause, "failure") == 0)
		say(T("the upgrade is stopped in all rings, because version %s failed on %s: %s",
		      "所有批次的升级已停止，因为版本 %s 在 %s 上失败：%s"),
		    json_text(stop, "version"), json_text(stop, "host"),
		    json_text(stop, "failure"));
	else if (strcmp(cause, "user") == 0)
		say(T("%s has stopped the upgrade in all rings", "%s 已停止所有批次的升级"),
		    json_text(stop, "user"));
	else if (strcmp(cause, "restore") == 0)
		say(T("the upgrade is stopped in all rings, because HQ's database was restored",
		      "所有批次的升级已停止，因为总部的数据库已从备份恢复"));
}

static void explain_missing_version(const json_t *hosts)
{
	for (size_t i = 0; i < json_array_size(hosts); i++) {
		const json_t *host = json_array_get(hosts, i);

		if (strcmp(json_text(host, "failure"), "not_in_repository") != 0)
			continue;
		say(T("the package repository lacks version %s, or the installed %s, which a rollback needs; "
		      "publish both, or name another version",
		      "软件源中缺少版本 %s，或缺少回滚所需的现装版本 %s；请发布这两个版本，或改用其他版本"),
		    json_text(host, "failed_version"), json_text(host, "fleet.version"));
		return;
	}
}

/* A table has the rings and the hosts. CSV and spreadsheets have only the hosts. */
static int print_status(const struct ctl *ctl, json_t *fleet, json_t *hosts)
{
	json_t *stop = json_incref(json_object_get(fleet, "stop"));
	int r;

	(void)json_object_set(fleet, "hosts", hosts);
	if (ctl->format == FORMAT_TABLE)
		(void)json_object_del(fleet, "stop");
	answer_retitle_all(ctl, hosts, "host", "fleet.host");
	answer_retitle_all(ctl, hosts, "version", "fleet.version");
	answer_retitle_all(ctl, hosts, "state", "fleet.state");
	r = output_print(ctl,
			 ctl->format == FORMAT_TABLE || ctl->format == FORMAT_JSON ? fleet : hosts);
	if (ctl->format == FORMAT_TABLE) {
		explain_stop(stop);
		explain_missing_version(hosts);
	}
	json_decref(stop);
	return r;
}

static int fleet_status(struct ctl *ctl, const struct args *args)
{
	char path[PATH_BYTES] = "/v1/fleet/hosts?limit=1000";
	json_t *fleet = NULL, *hosts = json_array();
	int64_t ring = 0;
	int r = args_option_int(args, "ring", 0, RING_MAX, &ring);

	options_add_filter(path, "ring", args_value(args, "ring"));
	options_add_filter(path, "state", args_value(args, "state"));
	if (r == EXIT_OK)
		r = answer_gather(ctl, path, hosts);
	if (r == EXIT_OK)
		r = client_ask(ctl, TARGET_HQ, "GET", "/v1/fleet", NULL, &fleet);
	if (r == EXIT_OK)
		r = print_status(ctl, fleet, hosts);
	json_decref(fleet);
	json_decref(hosts);
	return r;
}

/* Add the ring and the reason to the body, and send the change. Takes body. */
static int send_change(const struct ctl *ctl, const struct args *args, const char *path,
		       json_t *body)
{
	json_t *answer = NULL;
	int64_t ring = 0;
	int r = args_option_int(args, "ring", 0, RING_MAX, &ring);

	if (r != EXIT_OK) {
		json_decref(body);
		return r;
	}
	(void)json_object_set_new(body, "ring", json_integer(ring));
	(void)json_object_set_new(body, "reason", json_string(args_value(args, "reason")));
	r = client_ask(ctl, TARGET_HQ, "POST", path, body, &answer);
	return answer_finish_change(ctl, r, answer);
}

static int fleet_upgrade(struct ctl *ctl, const struct args *args)
{
	return send_change(ctl, args, "/v1/fleet/upgrade",
			   json_pack("{s:s}", "version", args->positions[0]));
}

/* The items of a list with commas, as a new array. text may be NULL. */
static json_t *split(const char *text)
{
	json_t *items = json_array();

	while (text != NULL && *(text += strspn(text, ", \n")) != '\0') {
		size_t n = strcspn(text, ", \n");

		(void)json_array_append_new(items, json_stringn(text, n));
		text += n;
	}
	return items;
}

static int fleet_move(struct ctl *ctl, const struct args *args)
{
	json_t *stores = split(args_value(args, "stores")),
	       *relays = split(args_value(args, "relays"));
	json_t *body = json_pack("{s:o, s:o}", "stores", stores, "relays", relays);
	int64_t region = 0;
	int r = EXIT_OK;

	if (json_array_size(stores) + json_array_size(relays) == 0)
		r = say_usage(args->name,
			      T("give --stores or --relays", "请给出 --stores 或 --relays"));
	for (size_t i = 0; r == EXIT_OK && i < json_array_size(relays); i++) {
		r = args_int(args, "--relays", json_string_value(json_array_get(relays, i)), 1,
			     INT32_MAX, &region);
		(void)json_array_set_new(relays, i, json_integer(region));
	}
	if (r == EXIT_OK)
		return send_change(ctl, args, "/v1/fleet/move", body);
	json_decref(body);
	return r;
}

static int fleet_stop(struct ctl *ctl, const struct args *args)
{
	return answer_print(ctl, TARGET_HQ, "POST", "/v1/fleet/stop",
			    json_pack("{s:s*}", "reason", args_value(args, "reason")));
}

const struct command fleet_commands[] = {
	{ .verb = { "status", fleet_status },
	  .options = { { "ring", "N", false, "only the hosts of this ring", "只看这个批次的主机" },
		       { "state", "STATE", false, "only the hosts in this state",
			 "只看处于这种状态的主机" } },
	  .en = "Show the version, target and failure of each store and relay",
	  .zh = "查看各门店和中继的版本、目标版本和失败原因",
	  .more_en =
		  "An upgrade goes through the states pending, scheduled, requested, trial and upgraded.\n"
		  "The others are retrying, failed, manual (too old to upgrade itself), idle and unknown.",
	  .more_zh =
		  "升级依次经过 pending、scheduled、requested、trial 和 upgraded 状态。\n"
		  "其他状态有 retrying、failed、manual（版本过旧，须手动升级）、idle 和 unknown。" },
	{ .verb = { "move", fleet_move },
	  .options = { RING,
		       { "stores", "CODES", false, "stores, with commas: 0101,0102",
			 "门店编号，用逗号分隔：0101,0102" },
		       { "relays", "REGIONS", false, "the relays of these regions, with commas",
			 "这些区域的中继，用逗号分隔" },
		       REASON },
	  .en = "Move stores and relays into a ring",
	  .zh = "把门店和中继移入某个批次",
	  .more_en =
		  "Each host starts in ring 1. If the ring has a target, another user must approve.",
	  .more_zh = "每台主机起初都在批次 1。该批次已有目标版本时，须经另一人批准。" },
	{ .verb = { "upgrade", fleet_upgrade },
	  .positions = { { "VERSION", true } },
	  .options = { RING, REASON },
	  .en = "Upgrade the hosts of a ring; another user must approve",
	  .zh = "升级一个批次的主机（须经另一人批准）",
	  .more_en =
		  "VERSION is three numbers, and not above HQ's version. A relay installs it at once, and\n"
		  "a store after its next cut-off. If it fails on one host, HQ stops all rings.",
	  .more_zh =
		  "版本号由三个数字组成，不能高于总部的版本。中继立即安装，门店在下一次日切之后安装。\n"
		  "只要有一台主机失败，总部就停止所有批次的升级。" },
	{ .verb = { "stop", fleet_stop },
	  .options = { ANY_REASON },
	  .en = "Stop the upgrade in all rings",
	  .zh = "停止所有批次的升级",
	  .more_en = "Hosts keep the version that they have. Waiting proposals of upgrades end.",
	  .more_zh = "各主机保持现有版本。尚未批准的升级申请同时失效。" },
	{ 0 },
};
