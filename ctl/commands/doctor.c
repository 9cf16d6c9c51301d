/* `tribctl doctor`: asks each daemon to examine itself, and reports the daemons that do not answer.
 * `tribctl support-bundle` writes these findings into an archive, with the logs. */
#include <curl/curl.h>
#include <errno.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "common/io/config/daemon_paths.h"
#include "common/io/doctor/doctor.h"
#include "common/io/doctor/finding_text.h"
#include "ctl/client.h"
#include "ctl/doctor/as_owner.h"
#include "ctl/doctor/bundle.h"
#include "ctl/doctor/doctor_domains.h"
#include "ctl/doctor/doctor_host.h"
#include "ctl/doctor/doctor_print.h"
#include "ctl/output/answer.h"
#include "ctl/text.h"

#define PATIENCE_MS 15000L /* the daemon may wait 8 s for its database and 5 s for its disk */
#define CONFIG_DIR "/etc/tributary"

static bool is_for_alerts; /* as the option says */

/* The finding's code for libcurl's error: why no answer came. */
static const char *code_of_loss(int lost)
{
	switch (lost) {
	case CURLE_COULDNT_RESOLVE_HOST:
	case CURLE_URL_MALFORMAT:
		return "service_unknown_host";
	case CURLE_OPERATION_TIMEDOUT:
		return "service_offline";
	case CURLE_SSL_CONNECT_ERROR:
	case CURLE_PEER_FAILED_VERIFICATION:
	case CURLE_SSL_CACERT_BADFILE:
		return "service_untrusted";
	case CURLE_COULDNT_CONNECT:
		return "service_down";
	default:
		return "service_other";
	}
}

/* Whether the answer is an error in the form that our services use. */
static bool is_ours(const struct client_reply *reply)
{
	return json_is_string(json_object_get(json_object_get(reply->body, "error"), "code"));
}

/* The finding's code for an answer that has no findings. */
static const char *code_of_status(const struct service *s, const struct client_reply *reply)
{
	if (!is_ours(reply))
		return "service_other";
	if (reply->status == 401 || reply->status == 403)
		return s->token[0] != '\0' ? "service_denied" : "service_no_token";
	return reply->status == 404 ? "service_too_old" : "service_failed";
}

static void add_service(json_t *findings, const struct service *s, const char *code,
			const struct client_reply *reply)
{
	doctor_add(findings, DOCTOR_PROBLEM, "service", code, "{s:s, s:s, s:i}", "url", s->url,
		   "detail", reply->why, "status", (int)reply->status);
}

static void take_findings(json_t *findings, const json_t *body)
{
	const char *version = json_string_value(json_object_get(body, "version"));
	bool is_same = version != NULL && strcmp(version, TRIB_VERSION) == 0;

	doctor_add(findings, is_same ? DOCTOR_OK : DOCTOR_WARNING, "service",
		   is_same ? "service_ok" : "service_other_version", "{s:s, s:s}", "version",
		   version != NULL ? version : "?", "tribctl", TRIB_VERSION);
	(void)json_array_extend(findings, json_object_get(body, "findings"));
}

/* A `detail` is another program's message, and may quote a member's data. So it does not leave the machine. */
static void prepare_alert(json_t *finding)
{
	if (json_object_get(finding, "detail") != NULL)
		(void)json_object_set_new(finding, "detail",
					  json_pack("{s:s, s:s}", "zh", "详见 tribctl doctor", "en",
						    "see tribctl doctor"));
	finding_text_add_both(finding);
}

/* The service's systemd unit. That of the store ONLINE is not named after its program. */
static json_t *unit_of(const struct service *s, const struct host *host)
{
	bool is_online = host != NULL && strcmp(host->config, CONFIG_DIR "/online.conf") == 0;

	return json_sprintf("trib-%s", is_online ? "online" : target_name(s->target));
}

/* Add to each finding which service it is about, and its texts. `host` may be NULL. */
static void sign(json_t *findings, const struct service *s, const struct host *host,
		 const json_t *body)
{
	const char *service = json_string_value(json_object_get(body, "service"));
	const char *name = json_string_value(json_object_get(body, "name"));
	json_t *f;
	size_t i;

	json_array_foreach(findings, i, f)
	{
		(void)json_object_set_new(f, "service",
					  json_string(service != NULL ? service :
									target_name(s->target)));
		(void)json_object_set_new(f, "name", json_string(name != NULL ? name : ""));
		(void)json_object_set_new(f, "systemd_unit", unit_of(s, host));
		(void)json_object_set_new(f, "at", json_string(s->url));
		if (is_for_alerts)
			prepare_alert(f);
		finding_text_add(f, text_lang() == LANG_ZH);
	}
}

/* Ask a service for its findings. If it returns none, and runs on this machine (`host` is not
 * NULL), look for the reason locally. */
static void examine(const struct service *s, const struct host *host, json_t *all)
{
	const char *path = is_for_alerts && s->target == TARGET_HQ ? "/v1/doctor?with=exceptions" :
								     "/v1/doctor";
	json_t *findings = json_array();
	struct client_reply reply = { 0 };
	int r = EXIT_FAILED;

	if (client_would_leak(s))
		add_service(findings, s, "service_in_clear", &reply);
	else
		r = client_try(s, "GET", path, NULL, PATIENCE_MS, &reply);
	if (r == EXIT_OK && json_is_array(json_object_get(reply.body, "findings")))
		take_findings(findings, reply.body);
	else if (host != NULL && (r == EXIT_UNREACHABLE || !is_ours(&reply)))
		host_examine(host, findings);
	else if (r == EXIT_UNREACHABLE)
		add_service(findings, s, code_of_loss(reply.lost), &reply);
	else if (r == EXIT_OK)
		add_service(findings, s, code_of_status(s, &reply), &reply);
	if (host != NULL) {
		host_check_time_server(findings);
		host_check_mtu(findings);
	}
	if (s->target == TARGET_HQ)
		doctor_check_domains(host != NULL ? host->config : CONFIG_DIR "/hq.conf", findings);
	sign(findings, s, host, reply.body);
	(void)json_array_extend(all, findings);
	json_decref(findings);
	json_decref(reply.body);
}

/* Runs in the child process of as_owner(). */
static json_t *examine_as_owner(void *ctx)
{
	const struct host *host = ctx;
	json_t *findings = json_array();
	struct service s;

	host_service(host, getenv("TRIB_TOKEN"), &s);
	examine(&s, host, findings);
	return findings;
}

static int examine_host(const char *config, json_t *findings)
{
	struct service s = { .token = "" };
	json_t *found;
	struct host host;
	int r = host_open(config, &host);

	if (r != EXIT_OK)
		return r;
	found = as_owner(host.has_data ? host.data_dir : NULL, examine_as_owner, &host);
	sodium_memzero(host.password, sizeof(host.password));
	if (!json_is_array(found)) {
		json_decref(found);
		found = json_array();
		s.target = host.target;
		snprintf(s.url, sizeof(s.url), "%s", host.listen);
		doctor_add(found, DOCTOR_PROBLEM, "service", "service_unexamined", "{s:s}", "dir",
			   host.data_dir);
		sign(found, &s, &host, NULL);
	}
	(void)json_array_extend(findings, found);
	json_decref(found);
	return EXIT_OK;
}

/* HQ's machine may have the packages of a relay and a store that it does not use. */
static bool is_unused(const char *config)
{
	char path[HOST_PATH_BYTES + sizeof("/" CERTIFICATE_FILE)];
	struct host host;

	if (access(CONFIG_DIR "/hq.conf", F_OK) != 0 || host_open(config, &host) != EXIT_OK ||
	    host.target == TARGET_HQ)
		return false;
	snprintf(path, sizeof(path), "%s/" CERTIFICATE_FILE, host.data_dir);
	return access(path, F_OK) != 0 && errno == ENOENT;
}

/* Examine a target if a flag names it. Without flags, examine it if its URL is known, or if its
 * configuration file is where the packages put it. */
static int examine_target(const struct ctl *ctl, enum target t, json_t *findings)
{
	bool has_flag = ctl->urls[TARGET_HQ] != NULL || ctl->urls[TARGET_RELAY] != NULL ||
			ctl->urls[TARGET_STORE] != NULL;
	char config[64];
	struct service s;
	int r;

	if (has_flag ? ctl->urls[t] != NULL : service_is_known(ctl, t)) {
		r = service_find(ctl, t, &s);
		if (r == EXIT_OK)
			examine(&s, NULL, findings);
		return r;
	}
	snprintf(config, sizeof(config), CONFIG_DIR "/%s.conf", target_name(t));
	if (has_flag || access(config, F_OK) != 0 || is_unused(config))
		return EXIT_OK;
	return examine_host(config, findings);
}

static int doctor(struct ctl *ctl, const struct args *args)
{
	const char *config = args_value(args, "config");
	json_t *findings = json_array();
	int r = EXIT_OK;

	is_for_alerts = args_has(args, "for-alerts");
	if (config != NULL)
		r = examine_host(config, findings);
	for (enum target t = TARGET_HQ; config == NULL && t <= TARGET_STORE && r == EXIT_OK; t++)
		r = examine_target(ctl, t, findings);
	if (r == EXIT_OK && json_array_size(findings) == 0)
		r = say_usage(
			"doctor",
			T("there is nothing to examine: give --config FILE, or --store, --relay or --hq URL",
			  "没有检查对象：请使用 --config FILE，或 --store、--relay、--hq URL"));
	if (r == EXIT_OK)
		r = doctor_print(ctl, findings);
	json_decref(findings);
	return r;
}

static int support_bundle(struct ctl *ctl, const struct args *args)
{
	struct bundle_options o = { .path = args_value(args, "file"),
				    .config_dir = args_value(args, "config-dir"),
				    .examine = examine_host };
	const time_t now = time(NULL);
	int64_t days = 7;
	char name[64];
	int r = args_option_int(args, "days", 1, 365, &days);

	if (r != EXIT_OK)
		return r;
	o.days = (int)days;
	if (o.config_dir == NULL)
		o.config_dir = CONFIG_DIR;
	strftime(name, sizeof(name), "tributary-support-%Y%m%d-%H%M%S.zip", localtime(&now));
	if (o.path == NULL)
		o.path = name;
	r = bundle_write(&o);
	return r != EXIT_OK ? r : answer_finish(ctl, r, json_pack("{s:s}", "file", o.path));
}

const struct command doctor_commands[] = {
	{ .verb = { NULL, doctor },
	  .en = "Find out what is wrong with a store, a relay or HQ, and what to do",
	  .zh = "诊断门店、区域中继或总部：问题、原因与处理办法",
	  .options = { { "config", "FILE", false,
			 "examine the service with this configuration, on its own machine",
			 "检查本机上使用该配置文件的服务，令牌自动读取" },
		       { "for-alerts", NULL, false,
			 "as trib-alerts needs it: with new exceptions, and both languages",
			 "供 trib-alerts 使用：包含新异常和中英文说明" } },
	  .more_en =
		  "Asks each service to examine itself, and says what is wrong, why, and what to do.\n"
		  "On the machine itself, as root, it needs no options: it examines every service that\n"
		  "has a configuration in /etc/tributary. If a service does not answer, it examines the\n"
		  "configuration, disk, keys, port and database from outside.\n"
		  "\n"
		  "Exit code 0: nothing is wrong, though there may be warnings; 1: there is a problem.\n"
		  "With -o json each finding is an object with service, name, at, check, state (ok, warning\n"
		  "or problem), code, found, cause and fix, and what was measured; -o csv has the first nine.",
	  .more_zh =
		  "询问各服务的自检结果，说明问题、原因与处理办法。在服务所在机器上以 root 运行时无需任何参数：\n"
		  "凡在 /etc/tributary 中有配置的服务都会检查。没有回应的服务将从外部检查：配置、磁盘、密钥、\n"
		  "端口与数据库。\n"
		  "\n"
		  "退出码 0：没有故障，但可能有需注意的事项；1：存在故障。\n"
		  "使用 -o json 时，每项结果包含 service、name、at、check、state（ok、warning 或 problem）、\n"
		  "code、found、cause、fix 以及测量值；-o csv 只有前九项。" },
	{ 0 },
};

const struct command support_bundle_commands[] = {
	{ .verb = { NULL, support_bundle },
	  .en = "Collect this machine's versions, findings and logs in one file for support",
	  .zh = "将本机的版本、诊断结果和日志打包，供技术支持排查",
	  .options = { { "file", "FILE", false, "the archive; default: tributary-support-TIME.zip",
			 "生成的压缩包，默认为 tributary-support-时间.zip" },
		       { "days", "N", false, "the logs of so many days; default: 7",
			 "收集最近几天的日志，默认 7 天" },
		       { "config-dir", "DIR", false,
			 "the folder of the configuration files; default: /etc/tributary",
			 "配置文件所在目录，默认为 /etc/tributary" } },
	  .more_en =
		  "Run it as root on the machine that has the problem. It works while the services or the\n"
		  "database are down, and sends nothing anywhere. The ZIP archive has text files: versions,\n"
		  "the doctor's findings, the configuration, the services' states, the last upgrade and the\n"
		  "logs. Secrets and personal data are replaced by [removed]. Addresses of servers and codes\n"
		  "of stores stay.",
	  .more_zh =
		  "请在出现问题的机器上以 root 运行。服务或数据库停止时也可使用，且不会向外发送任何内容。\n"
		  "压缩包内均为文本文件：版本、诊断结果、配置、服务状态、最近一次升级的结果以及日志。\n"
		  "其中的密钥、密码和个人信息一律替换为 [removed]；服务器地址和门店编号予以保留。" },
	{ 0 },
};
