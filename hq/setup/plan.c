#include "hq/setup/plan.h"

#include <arpa/inet.h>
#include <getopt.h>
#include <ifaddrs.h>
#include <jansson.h>
#include <net/if.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>

#include "common/core/ids.h"
#include "common/io/config/config.h"
#include "common/io/config/config_http.h"
#include "common/io/config/daemon_paths.h"
#include "common/io/config/data_dir.h"
#include "common/io/formats/text.h"
#include "common/io/http/tls_ca.h"
#include "common/io/time_zone.h"
#include "hq/io/chain_zone.h"
#include "hq/setup/config_file.h"
#include "hq/setup/machine.h"
#include "hq/setup/record.h"
#include "hq/setup/services.h"

#define NAME_MAX_BYTES 64
#define ADDRESS_MAX_BYTES 100
#define LOCAL_BACKUPS "/var/backups/tributary"

static const char help_en[] =
	"usage: trib-hq setup --name NAME --address HOST --time-zone ZONE [--all-in-one] [--crm]\n"
	"                     [--backup TARGET] [--domain NAME] [--hosted]\n"
	"\n"
	"Sets up a new chain on this machine: creates the database, starts HQ and the hourly backup, and\n"
	"prints the console's address, the first invitation and the recovery key. Run it as root. On a\n"
	"terminal it asks for the first three values and the backup's target. After a failure, run it again.\n"
	"\n"
	"On a chain that is in use, run it with --crm, --hosted, --address, --domain or --backup to add or\n"
	"change only that. If a change needs approval, setup proposes it, and continues when you run it again.\n"
	"\n"
	"  --name NAME        the chain's name\n"
	"  --address HOST     the name or IP address by which others reach this machine\n"
	"  --time-zone ZONE   the chain's time zone, such as Asia/Shanghai\n"
	"  --backup TARGET    /FOLDER, sftp:USER@HOST:/FOLDER or s3:https://ENDPOINT/BUCKET;\n"
	"                     default: " LOCAL_BACKUPS ", which is lost with this machine\n"
	"  --all-in-one       add a relay and a store; print the counter's address and a manager's code\n"
	"  --crm              add a relay, trib-crm and the store ONLINE\n"
	"  --domain NAME      serve the console at https://NAME, by Caddy, with a public certificate\n"
	"  --page-domain NAME  the same for the member's page; default: m. before the domain\n"
	"  --hosted           add a relay for stores whose agents run on this machine; needs --domain,\n"
	"                     and a DNS record *.NAME\n"
	"  --store CODE       the code of the store of --all-in-one; default: 0101\n"
	"  --entity NAME      the stores' legal entity, which cannot be changed later; default: default\n"
	"  --user NAME        the first user, who approves and manages users; default: owner\n"
	"  --lang LANG        en or zh\n"
	"  -o, --output FORMAT  text or json\n"
	"\n"
	"Exit status: 0 success, 1 failed or refused, 2 wrong usage, 6 waiting for approval.\n";

static const char help_zh[] =
	"用法：trib-hq setup --name NAME --address HOST --time-zone ZONE [--all-in-one] [--crm]\n"
	"                    [--backup TARGET] [--domain NAME] [--hosted]\n"
	"\n"
	"在本机搭建一套新的连锁系统：创建数据库，启动总部和每小时的备份，并给出管理后台地址、第一个邀请码和\n"
	"恢复密钥。须以 root 运行。在终端上运行时会询问前三项和备份位置。失败后可再次执行。\n"
	"\n"
	"对已在使用的连锁，可带上 --crm、--hosted、--address、--domain 或 --backup 再次执行，只添加或更改这一项。\n"
	"需要审批的更改会先提交申请，批准后再次执行即可继续。\n"
	"\n"
	"  --name NAME        连锁名称\n"
	"  --address HOST     其他机器访问本机所用的域名或 IP 地址\n"
	"  --time-zone ZONE   连锁所在时区，如 Asia/Shanghai\n"
	"  --backup TARGET    备份位置：/目录、sftp:用户@主机:/目录 或 s3:https://访问域名/存储桶；\n"
	"                     默认 " LOCAL_BACKUPS "，但它会随本机一起丢失\n"
	"  --all-in-one       同时搭建中继和一家门店，并给出收银端地址和店长码\n"
	"  --crm              同时搭建中继、客户关系服务 trib-crm 和门店 ONLINE\n"
	"  --domain NAME      通过 Caddy 在 https://NAME 提供管理后台，并自动申请证书\n"
	"  --page-domain NAME  会员中心的域名，默认是在上述域名前加 m.\n"
	"  --hosted           搭建中继，以便在本机运行云端门店；须有 --domain 和解析记录 *.NAME\n"
	"  --store CODE       --all-in-one 所建门店的编号，默认 0101\n"
	"  --entity NAME      门店的法人主体，日后不能更改，默认 default\n"
	"  --user NAME        第一个用户（运营角色），默认 owner\n"
	"  --lang LANG        语言：en 或 zh\n"
	"  -o, --output FORMAT  输出格式：text 或 json\n"
	"\n"
	"退出码：0 成功，1 失败或被拒绝，2 用法有误，6 等待审批。\n";

/* In a configuration file, a semicolon would begin a comment, and outer spaces would be lost. */
static bool is_name(const char *s)
{
	json_t *utf8 = json_string(s);
	size_t len = strlen(s);
	bool is_good = utf8 != NULL && len > 0 && len <= NAME_MAX_BYTES && s[0] != ' ' &&
		       s[len - 1] != ' ';

	json_decref(utf8);
	for (size_t i = 0; i < len; i++)
		is_good = is_good && (unsigned char)s[i] >= ' ' && s[i] != 0x7f && s[i] != ';';
	return is_good;
}

static bool is_address(const char *s)
{
	struct in6_addr v6;
	struct in_addr v4;

	if (inet_pton(AF_INET6, s, &v6) == 1)
		return !IN6_IS_ADDR_UNSPECIFIED(&v6);
	if (s[strspn(s, "0123456789.")] == '\0')
		return inet_pton(AF_INET, s, &v4) == 1 && v4.s_addr != INADDR_ANY;
	return strlen(s) <= ADDRESS_MAX_BYTES && config_is_host(s) && strstr(s, "..") == NULL;
}

bool plan_has_zones(void)
{
	return chain_zone_set(TIME_ZONE_DEFAULT) == 0;
}

static bool is_zone(const char *s)
{
	return !plan_has_zones() || chain_zone_set(s) == 0;
}

static bool is_store(const char *s)
{
	return store_code_is_valid(s) && strcasecmp(s, ONLINE_STORE) != 0;
}

static bool is_user(const char *s)
{
	return is_name(s) && s[0] != '-' && strpbrk(s, " ()") == NULL &&
	       strcasecmp(s, "admin") != 0;
}

/* trib-backup checks the rest. */
static bool is_target(const char *s)
{
	return s[0] == '/' || strncmp(s, "sftp:", 5) == 0 || strncmp(s, "s3:", 3) == 0;
}

static bool is_domain(const char *s)
{
	return is_address(s) && strchr(s, '.') != NULL && s[0] != '.' && s[0] != '-' &&
	       s[strlen(s) - 1] != '.' && s[strspn(s, "0123456789.")] != '\0' &&
	       s[strspn(s, "abcdefghijklmnopqrstuvwxyz0123456789.-")] == '\0';
}

static const struct {
	const char *option;
	bool (*is_valid)(const char *s);
	const char *rule_en, *rule_zh;
	const char *fallback; /* without an answer; or NULL */
	const char *question_en, *question_zh; /* NULL: the user is not asked */
} values[PLAN_VALUES] = {
	[PLAN_NAME] = { "name", is_name, "a name of at most 64 bytes, without a semicolon",
			"不超过 64 字节（21 个汉字）且不含分号的名称", NULL, "The chain's name",
			"连锁名称" },
	[PLAN_ADDRESS] = { "address", is_address,
			   "a host name or an IP address, without https:// and without a port",
			   "域名或 IP 地址，不带 https:// 和端口", NULL,
			   "This machine's name or IP address, as others reach it",
			   "其他机器访问本机所用的域名或 IP 地址" },
	[PLAN_TIME_ZONE] = { "time-zone", is_zone,
			     "a time zone such as Asia/Shanghai; 'timedatectl list-timezones' lists them",
			     "时区名称，如 Asia/Shanghai；可用 timedatectl list-timezones 查看",
			     NULL, "The chain's time zone", "连锁所在时区" },
	[PLAN_STORE] = { "store", is_store, "1 to 15 letters, digits or '_', and not ONLINE",
			 "1 至 15 位字母、数字或下划线，且不能是 ONLINE", "0101", NULL, NULL },
	[PLAN_ENTITY] = { "entity", is_name, "a name of at most 64 bytes, without a semicolon",
			  "不超过 64 字节（21 个汉字）且不含分号的名称", "default", NULL, NULL },
	[PLAN_USER] = { "user", is_user, "a name without spaces and brackets, and not admin",
			"不含空格和括号的用户名，且不能是 admin", "owner", NULL, NULL },
	[PLAN_BACKUP] = { "backup", is_target,
			  "/FOLDER, sftp:USER@HOST:/FOLDER or s3:https://ENDPOINT/BUCKET",
			  "/目录、sftp:用户@主机:/目录 或 s3:https://访问域名/存储桶",
			  LOCAL_BACKUPS,
			  "Where to keep the backups (sftp:USER@HOST:/FOLDER, s3:https://ENDPOINT/BUCKET, or a folder)",
			  "备份位置（sftp:用户@主机:/目录、s3:https://访问域名/存储桶，或本机目录）" },
	[PLAN_DOMAIN] = { "domain", is_domain,
			  "a name in lower case such as hq.example.cn, without https://",
			  "小写的域名，如 hq.example.cn，不带 https://", NULL, NULL, NULL },
	[PLAN_PAGE_DOMAIN] = { "page-domain", is_domain,
			       "a name in lower case such as m.example.cn, without https://",
			       "小写的域名，如 m.example.cn，不带 https://", NULL, NULL, NULL },
};

static bool check_value(enum plan_value v, const char *s)
{
	if (values[v].is_valid(s))
		return true;
	machine_say(T("--%s must be %s", "--%s 必须是%s"), values[v].option,
		    T(values[v].rule_en, values[v].rule_zh));
	return false;
}

static int refuse_usage(void)
{
	fputs(T("Try 'trib-hq setup --help'.\n", "请参阅“trib-hq setup --help”。\n"), stderr);
	return 2;
}

int plan_parse(int argc, char **argv, struct plan *ret)
{
	struct option options[PLAN_VALUES + 7] = {
		[PLAN_VALUES] = { "all-in-one", no_argument, NULL, 'a' },
		{ "crm", no_argument, NULL, 'c' },
		{ "hosted", no_argument, NULL, 's' },
		{ "lang", required_argument, NULL, 'l' },
		{ "output", required_argument, NULL, 'o' },
		{ "help", no_argument, NULL, 'h' },
	};
	const char *lang = text_lang_of_environment() == LANG_ZH ? "zh" : "en", *output = "text";
	bool wants_help = false, is_wrong = false;
	int c;

	for (int v = 0; v < PLAN_VALUES; v++)
		options[v] = (struct option){ values[v].option, required_argument, NULL, v };
	optind = 2;
	while ((c = getopt_long(argc, argv, "ho:", options, NULL)) != -1) {
		if (c < PLAN_VALUES)
			ret->values[c] = optarg;
		ret->has_store |= c == 'a';
		ret->has_crm |= c == 'c';
		ret->has_hosting |= c == 's';
		wants_help |= c == 'h';
		is_wrong |= c == '?'; /* getopt has printed the error */
		lang = c == 'l' ? optarg : lang;
		output = c == 'o' ? optarg : output;
	}
	text_set_lang(strcmp(lang, "zh") == 0 ? LANG_ZH : LANG_EN);
	ret->is_json = strcmp(output, "json") == 0;
	if (wants_help)
		return fputs(T(help_en, help_zh), stdout) < 0;
	if (optind < argc)
		machine_say(T("unexpected argument '%s'", "多余的参数“%s”"), argv[optind]);
	else if (strcmp(lang, T("en", "zh")) != 0)
		machine_say(T("--lang must be en or zh", "--lang 必须是 en 或 zh"));
	else if (!ret->is_json && strcmp(output, "text") != 0)
		machine_say(T("--output must be text or json", "--output 必须是 text 或 json"));
	else if (!is_wrong) {
		for (enum plan_value v = 0; v < PLAN_VALUES; v++)
			is_wrong |= ret->values[v] != NULL && !check_value(v, ret->values[v]);
		return is_wrong ? 2 : -1;
	}
	return refuse_usage();
}

/* A live chain accepts the command that has made it, but none that would make another chain. */
static int check_live(struct plan *p)
{
	const char *name = p->values[PLAN_NAME], *zone = p->values[PLAN_TIME_ZONE];

	if ((name != NULL && !config_file_has(local_hq.config, "chain_name", name)) ||
	    (zone != NULL && !config_file_has(local_hq.config, "time_zone", zone)) ||
	    (p->has_store && !services_is_enrolled(&local_store)) ||
	    p->values[PLAN_STORE] != NULL || p->values[PLAN_USER] != NULL)
		return ERR_EXISTS;
	p->values[PLAN_NAME] = p->values[PLAN_TIME_ZONE] = NULL;
	p->has_store = false;
	return 0;
}

int plan_resume(struct plan *p)
{
	bool has_books = services_is_enrolled(&local_hq);

	p->is_live = has_books && record_get(local_hq.unit) == NULL;
	if (p->is_live) /* an earlier change that waits for approval, or was given up, holds up no other one */
		return check_live(p);
	for (enum plan_value v = 0; v < PLAN_VALUES; v++) {
		const char *old = record_get(values[v].option);

		if (old == NULL)
			continue;
		if (p->values[v] == NULL) {
			p->values[v] = strdup(old);
		} else if (has_books && v != PLAN_ADDRESS && v < PLAN_BACKUP &&
			   strcmp(old, p->values[v]) != 0) {
			machine_say(
				T("an unfinished setup has created the books with --%s '%s'. Leave this option out "
				  "to finish it",
				  "上一次未完成的初始化已按 --%s '%s' 建立账目。请去掉该选项，先完成初始化"),
				values[v].option, old);
			return ERR_INVALID;
		}
	}
	p->has_store |= record_get("all-in-one") != NULL;
	p->has_crm |= record_get("crm") != NULL;
	p->has_hosting |= record_get("hosted") != NULL;
	return 0;
}

int plan_save(const struct plan *p)
{
	for (enum plan_value v = 0; v < PLAN_VALUES; v++)
		record_set(values[v].option, v != PLAN_PAGE_DOMAIN ? p->values[v] : NULL);
	record_set("all-in-one", p->has_store ? "yes" : NULL);
	record_set("crm", p->has_crm ? "yes" : NULL);
	record_set("hosted", p->has_hosting ? "yes" : NULL);
	return record_save();
}

/* The machine's first IPv4 address on a network, and a private one if `is_private`; or NULL. */
static const char *own_address(bool is_private)
{
	static char text[INET_ADDRSTRLEN];
	const char *found = NULL;
	struct ifaddrs *all;

	if (getifaddrs(&all) != 0)
		return NULL;
	for (const struct ifaddrs *i = all; i != NULL && found == NULL; i = i->ifa_next) {
		if (i->ifa_addr == NULL || i->ifa_addr->sa_family != AF_INET ||
		    (i->ifa_flags & (IFF_UP | IFF_LOOPBACK)) != IFF_UP)
			continue;
		inet_ntop(AF_INET, &((const struct sockaddr_in *)(void *)i->ifa_addr)->sin_addr,
			  text, sizeof(text));
		found = !is_private || tls_ca_permits(text) ? text : NULL;
	}
	freeifaddrs(all);
	return found;
}

const char *plan_address(const struct plan *p)
{
	static struct endpoint at;
	char *advertised;
	bool is_known;

	if (p->values[PLAN_ADDRESS] != NULL)
		return p->values[PLAN_ADDRESS];
	advertised = config_file_get(local_hq.config, "advertise");
	is_known = advertised != NULL && endpoint_parse(advertised, &at) == 0;
	free(advertised);
	return is_known ? at.host : NULL;
}

const char *plan_counter_host(const struct plan *p)
{
	const char *address = plan_address(p);
	const char *own = tls_ca_permits(address) ? NULL : own_address(true);

	return own != NULL ? own : address;
}

/* The machine's time zone. UTC usually means that nobody has chosen one. */
static const char *own_zone(void)
{
	static char link[PATH_MAX];
	const char *name;

	(void)!readlink("/etc/localtime", link, sizeof(link) - 1);
	name = strstr(link, "zoneinfo/");
	if (name == NULL || strstr(name, "UTC") != NULL || !is_zone(strchr(name, '/') + 1))
		return TIME_ZONE_DEFAULT;
	return strchr(name, '/') + 1;
}

/* Ask until the answer is valid. An empty one means `offered`. Returns a new string, or NULL at the end of input. */
static const char *ask(enum plan_value v, const char *offered)
{
	char *line = NULL;
	size_t cap = 0;

	for (;;) {
		const char *answer;

		fputs(T(values[v].question_en, values[v].question_zh), stderr);
		if (offered != NULL)
			fprintf(stderr, " [%s]", offered);
		fputs(T(": ", "："), stderr);
		if (getline(&line, &cap, stdin) < 0)
			break;
		for (size_t n = strlen(line); n > 0 && strchr(" \r\n", line[n - 1]) != NULL; n--)
			line[n - 1] = '\0';
		answer = line[0] == '\0' && offered != NULL ? offered : line + strspn(line, " ");
		if (values[v].is_valid(answer)) {
			answer = strdup(answer);
			free(line);
			return answer;
		}
		fprintf(stderr, T("Enter %s.\n", "请输入%s。\n"),
			T(values[v].rule_en, values[v].rule_zh));
	}
	free(line);
	putc('\n', stderr);
	return NULL;
}

int plan_complete(struct plan *p)
{
	const char *const offered[PLAN_VALUES] = { [PLAN_ADDRESS] = own_address(false),
						   [PLAN_TIME_ZONE] = own_zone(),
						   [PLAN_BACKUP] = LOCAL_BACKUPS };
	bool can_ask = isatty(STDIN_FILENO);
	char missing[64] = "";

	for (enum plan_value v = 0; v < PLAN_VALUES; v++) {
		bool has_question = values[v].question_en != NULL;
		size_t len = strlen(missing);

		if (p->values[v] != NULL ||
		    (p->is_live && (v != PLAN_ADDRESS || plan_address(p) != NULL)))
			continue;
		p->values[v] = can_ask && has_question ? ask(v, offered[v]) : values[v].fallback;
		if (p->values[v] == NULL && has_question) {
			can_ask = false;
			snprintf(missing + len, sizeof(missing) - len, " --%s", values[v].option);
		}
	}
	if (missing[0] == '\0')
		return 0;
	machine_say(T("without answers from a terminal, setup needs these options:%s",
		      "无法从终端获得回答，请给出以下选项：%s"),
		    missing + (text_lang() == LANG_ZH));
	(void)refuse_usage();
	return ERR_INVALID;
}
