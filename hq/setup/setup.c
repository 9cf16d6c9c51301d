#include "hq/setup/setup.h"

#include <stddef.h> /* crack.h needs it */

#include <crack.h>
#include <errno.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "common/io/config/data_dir.h"
#include "common/io/formats/text.h"
#include "common/io/json_text.h"
#include "common/io/keys.h"
#include "hq/setup/config_file.h"
#include "hq/setup/database.h"
#include "hq/setup/domain.h"
#include "hq/setup/machine.h"
#include "hq/setup/plan.h"
#include "hq/setup/record.h"
#include "hq/setup/services.h"
#include "hq/setup/steps.h"

/* A new cluster with the books takes about 100 MiB, and `tribctl doctor` wants 256 MiB to stay free. */
#define FREE_LEAST_MIB 400
#define SERVICES_MAX 5
#define MISSING_BYTES 160
#define EXIT_PROPOSED 6 /* as tribctl's */

/* The services of the plan, until NULL. */
static void list_services(const struct plan *p, const struct local_service *ret[SERVICES_MAX + 1])
{
	*ret++ = &local_hq;
	if (plan_has_relay(p))
		*ret++ = &local_relay;
	if (p->has_store || p->has_hosting) /* hosted stores need its package */
		*ret++ = &local_store;
	if (p->has_crm) {
		*ret++ = &local_online;
		*ret++ = &local_crm;
	}
	*ret = NULL;
}

static void need(bool is_there, const char *package, char missing[MISSING_BYTES])
{
	size_t len = strlen(missing);

	if (!is_there && strstr(missing, package) == NULL)
		snprintf(missing + len, MISSING_BYTES - len, " %s", package);
}

static int check_packages(const struct local_service *const *services)
{
	char missing[MISSING_BYTES] = "", path[PATH_MAX];

	need(database_is_installed(), "postgresql", missing);
	need(plan_has_zones(), "tzdata", missing);
	need(access("/usr/bin/python3", X_OK) == 0, "python3", missing);
	need(access("/usr/bin/restic", X_OK) == 0, "restic", missing);
	snprintf(path, sizeof(path), "%s.pwi", GetDefaultCracklibDict());
	need(access(path, F_OK) == 0, "cracklib-runtime", missing);
	need(access(machine_program("tribctl", path), X_OK) == 0, "tributary-cli", missing);
	for (; *services != NULL; services++)
		need(access(machine_program((*services)->program, path), X_OK) == 0,
		     (*services)->package, missing);
	if (missing[0] == '\0')
		return 0;
	return machine_fail(T("packages are missing; run: apt install%s",
			      "缺少软件包，请执行：apt install%s"),
			    missing);
}

/* A folder that does not exist yet will be on the disk of /var/lib. */
static int check_room(const char *dir)
{
	unsigned long long free_mib;
	struct statvfs disk;

	if (statvfs(dir, &disk) != 0 && statvfs("/var/lib", &disk) != 0)
		return machine_fail("%s: %s", dir, strerror(errno));
	free_mib = (unsigned long long)disk.f_bavail * disk.f_frsize >> 20;
	if (free_mib >= FREE_LEAST_MIB)
		return 0;
	return machine_fail(T("the disk of %s has only %llu MiB free, and setup needs %d MiB",
			      "%s 所在磁盘仅剩 %llu MiB，初始化需要 %d MiB"),
			    dir, free_mib, FREE_LEAST_MIB);
}

static int check_default(const struct local_service *s, const char *key, const char *value)
{
	if (!config_file_differs(s->config, key, value))
		return 0;
	return machine_fail(
		T("%s/%s sets '%s', but setup works only with its default, %s. Remove that line, or set the "
		  "chain up by hand",
		  "%s/%s 设置了“%s”，而初始化只支持其默认值 %s。请删除该行，或按管理员指南手工搭建"),
		CONFIG_DIR, s->config, key, value);
}

static int refuse_books(const char *where)
{
	return machine_fail(
		T("this machine has books already (%s), so setup makes no new chain here.\n"
		  "With HQ's keys and its database, it can add --crm, --address, --domain or --backup.\n"
		  "To check the chain, run 'tribctl doctor'. For a lost invitation, run\n"
		  "'trib-hq user recover NAME --config %s/hq.conf'; for a manager's code, 'tribctl staff code'",
		  "本机已有账目（%s），不能在此新建连锁。\n"
		  "总部的密钥和数据库都在时，可以用 --crm、--address、--domain 或 --backup 再次执行。\n"
		  "检查运行状况请执行 tribctl doctor。邀请码丢失时请执行\n"
		  "trib-hq user recover 用户名 --config %s/hq.conf；店长码请用 tribctl staff code 重新生成"),
		where, CONFIG_DIR);
}

/* In a new chain, a service that is enrolled must be the work of an unfinished run, whose record names it. */
static int check_service(const struct plan *p, const struct local_service *s)
{
	if (!p->is_live && services_is_enrolled(s) && record_get(s->unit) == NULL)
		return machine_fail(T("%s belongs to a chain already (%s)",
				      "%s 已加入某个连锁（%s）"),
				    s->unit, s->data_dir);
	if (check_default(s, "data_dir", s->data_dir) < 0 ||
	    check_default(s, "http_listen", s->listen) < 0)
		return ERR_IO;
	return p->is_live && !p->has_crm ? 0 : check_default(s, "postgres", "dbname=tributary");
}

static bool runs_other_version(void)
{
	json_t *health = services_poll(&local_hq, "/v1/health");
	bool is_other = health != NULL && strcmp(json_text(health, "version"), TRIB_VERSION) != 0;

	json_decref(health);
	return is_other;
}

/* Setup restarts the services of a live chain, and must know each of them. */
static int check_live_chain(void)
{
	if (runs_other_version())
		return machine_fail(T(
			"trib-hq runs another version than is installed. Finish the upgrade first",
			"正在运行的 trib-hq 与已安装的版本不同，请先完成升级"));
	if (check_default(&local_hq, "failover", "off") < 0 ||
	    check_default(&local_relay, "data_dir", local_relay.data_dir) < 0)
		return ERR_IO;
	return check_default(&local_store, "data_dir", local_store.data_dir);
}

/* Find what would make the steps fail or do harm, before the user is asked anything. */
static int check_machine(const struct plan *p)
{
	const struct local_service *services[SERVICES_MAX + 1];
	bool has_books;

	if (data_dir_has(BACKUP_DIR, "restore.json"))
		return machine_fail(T("a restore is unfinished; run: trib-backup restore",
				      "恢复尚未完成，请执行：trib-backup restore"));
	if (data_dir_has(BACKUP_DIR, "stopped.json"))
		return machine_fail(
			T("a restore has replaced this machine", "本机已被恢复出的机器取代"));
	if (p->is_live && check_live_chain() < 0)
		return ERR_IO;
	list_services(p, services);
	for (size_t i = 0; services[i] != NULL; i++) {
		if (check_service(p, services[i]) < 0 || check_room(services[i]->data_dir) < 0)
			return ERR_IO;
	}
	if (p->has_crm && check_default(&local_crm, "online", local_online.listen) < 0)
		return ERR_IO;
	if (p->is_live)
		return plan_has_relay(p) ? check_packages(services) : 0;
	if (check_default(&local_hq, "dual_approval", "yes") < 0 || check_packages(services) < 0 ||
	    check_room(DATABASE_DIR) < 0 || database_find_books(&has_books) < 0)
		return ERR_IO;
	if (has_books &&
	    (record_get(local_hq.unit) == NULL || !data_dir_has(local_hq.data_dir, KEYS_FILE)))
		return refuse_books(T("the database tributary", "数据库 tributary"));
	return 0;
}

/* Only the stores of this machine's relay may be pointed at it. */
static void print_new_address(const char *address)
{
	char *listen = config_file_get(local_relay.config, "listen");
	const char *port =
		listen != NULL && strchr(listen, ':') != NULL ? strrchr(listen, ':') + 1 : "5611";
	bool is_v6 = strchr(address, ':') != NULL;

	printf(T("\nOn each relay on another machine, set 'hq' in relay.conf to %s with HQ's port, and restart it.\n",
		 "\n其他机器上如有中继，请把其 relay.conf 中的 hq 改为 %s 加总部的端口，然后重启。\n"),
	       address);
	if (services_is_enrolled(&local_relay))
		printf(T("The stores of this machine's relay learn its address within an hour, if the old one still\n"
			 "works. Otherwise run this on their hosts, but on no host of another region:\n"
			 "  sed -i '/^relay *=/d; /^\\[store]/a relay = %s%s%s:%s' %s/store.conf\n"
			 "  systemctl restart trib-store\n",
			 "如果原地址仍然可用，本机中继所辖的门店会在一小时内改用新地址。\n"
			 "否则请在这些门店的主机上执行以下命令（其他区域的门店不要执行）：\n"
			 "  sed -i '/^relay *=/d; /^\\[store]/a relay = %s%s%s:%s' %s/store.conf\n"
			 "  systemctl restart trib-store\n"),
		       is_v6 ? "[" : "", address, is_v6 ? "]" : "", port, CONFIG_DIR);
	free(listen);
}

static bool has(const json_t *result, const char *field)
{
	return json_object_get(result, field) != NULL;
}

static void print_console(const json_t *r)
{
	printf(T("\n%s is set up.\n\n"
		 "Console         %s  (on this machine: %s)\n",
		 "\n%s 已搭建完成。\n\n"
		 "管理后台  %s（本机访问：%s）\n"),
	       json_text(r, "chain"), json_text(r, has(r, "console") ? "console" : "local_console"),
	       json_text(r, "local_console"));
	if (has(r, "user"))
		printf(T("User            %s\n", "用户      %s\n"), json_text(r, "user"));
	if (has(r, "invitation"))
		printf(T("Invitation      %s\n"
			 "In the console, choose \"I have an invitation\". It works once, within 72 hours.\n",
			 "邀请码    %s\n"
			 "请在管理后台选择“我有邀请码”。邀请码 72 小时内有效，只能使用一次。\n"),
		       json_text(r, "invitation"));
	if (has(r, "page"))
		printf(T("\nMember's page   %s  (it opens once you have set SMS up in the console)\n",
			 "\n会员中心  %s（在管理后台设置短信后开放）\n"),
		       json_text(r, "page"));
}

static void print_text(const struct plan *p, const json_t *r)
{
	print_console(r);
	if (has(r, "counter"))
		printf(T("\nCounter         %s  (on this machine: %s)\n",
			 "\n收银端    %s（本机访问：%s）\n"),
		       json_text(r, "counter"), json_text(r, "local_counter"));
	if (has(r, "manager_code"))
		printf(T("Store           %s\n"
			 "Manager's code  %s\n"
			 "Enter the code at the counter, and choose a PIN. It works once, within 7 days.\n",
			 "门店      %s\n"
			 "店长码    %s\n"
			 "请在收银端输入店长码并设置密码。店长码 7 天内有效，只能使用一次。\n"),
		       json_text(r, "store"), json_text(r, "manager_code"));
	if (p->has_hosting)
		fputs(T("\nIn the console, under Stores, you can now add stores in the cloud.\n",
			"\n现在可以在管理后台的“门店”中添加云端门店。\n"),
		      stdout);
	if (p->has_crm)
		fputs(T("\ntrib-crm runs. The console has its pages under CRM.\n",
			"\n客户关系服务（trib-crm）已启用，见管理后台的“客户关系”。\n"),
		      stdout);
	if (has(r, "recovery_key"))
		printf(T("\nBackups         %s\n"
			 "Recovery key    %s\n"
			 "Write both down, and keep them away from this machine. No backup can be restored without\n"
			 "the key, and it is not shown again.\n",
			 "\n备份位置  %s\n"
			 "恢复密钥  %s\n"
			 "请把这两项抄下，存放在本机以外的地方。没有恢复密钥，任何备份都无法恢复；它不会再次显示。\n"),
		       json_text(r, "backup"), json_text(r, "recovery_key"));
	if (!p->is_live)
		fputs(T("\nBrowsers warn of this machine's own certificates until you install them.\n"
			"In the console, under Settings, add a recipient for alerts.\n",
			"\n本机自行签发的证书在安装之前，浏览器会提示风险。\n"
			"请在管理后台的“设置”中添加告警接收方。\n"),
		      stdout);
	else if (p->values[PLAN_ADDRESS] != NULL)
		print_new_address(p->values[PLAN_ADDRESS]);
}

/* The record goes only after the secrets were shown. Otherwise the next run would refuse to show new ones. */
static int finish(const struct plan *p, const json_t *result)
{
	if (p->is_json && json_dumpf(result, stdout, 0) == 0)
		putchar('\n');
	else if (!p->is_json)
		print_text(p, result);
	if (fflush(stdout) != 0 || ferror(stdout))
		return machine_fail(T("cannot print the result: %s", "无法输出结果：%s"),
				    strerror(errno));
	return record_remove();
}

/* Returns the exit status. */
static int set_up(const struct plan *p)
{
	char *name = p->is_live ? config_file_get(local_hq.config, "chain_name") : NULL;
	json_t *result = json_pack("{s:s*}", "chain", p->is_live ? name : p->values[PLAN_NAME]);
	const char *address = p->values[PLAN_ADDRESS], *page = p->values[PLAN_PAGE_DOMAIN];
	int r;

	if (address != NULL && !machine_resolves(address))
		machine_say(
			T("warning: the name %s does not resolve. Other machines can connect only once it does",
			  "注意：域名 %s 目前无法解析，解析生效后其他机器才能连接"),
			address);
	if (page != NULL)
		(void)json_object_set_new(result, "page", json_sprintf("https://%s/", page));
	r = plan_save(p) < 0 ? ERR_IO : steps_take(p, result);
	services_remove_token();
	if (r == 0)
		r = finish(p, result);
	json_decref(result);
	free(name);
	if (r == ERR_AGAIN) {
		machine_say(T(
			"a user in operations must approve this in the console, under Approvals. "
			"Then run the same command again within a day",
			"请由运营角色的用户在管理后台的“审批”中批准，然后在一天内再次执行同一条命令"));
		return EXIT_PROPOSED;
	}
	if (r == 0) /* a certificate may take days, and must not keep the invitation back */
		return domain_wait(p) < 0;
	(void)!check_room(DATABASE_DIR);
	machine_say(T("setup is not finished. Remove the cause, and run the same command again",
		      "初始化尚未完成。请排除故障后再次执行同一条命令"));
	return 1;
}

int setup_main(int argc, char **argv)
{
	static struct plan plan;
	int status = plan_parse(argc, argv, &plan);

	if (status >= 0)
		return status;
	if (geteuid() != 0 || access("/run/systemd/system", F_OK) != 0) {
		machine_say(T("setup must run as root, on a machine that runs systemd",
			      "初始化须在运行 systemd 的机器上以 root 执行"));
		return 1;
	}
	umask(022);
	if (sodium_init() < 0 || record_open() < 0)
		return 1;
	status = plan_resume(&plan);
	if (status == ERR_EXISTS)
		(void)refuse_books(local_hq.data_dir);
	else if (status < 0)
		return 2;
	if (status < 0 || check_machine(&plan) < 0 || domain_check(&plan) < 0) {
		machine_say(T("nothing was changed", "未做任何更改"));
		return 1;
	}
	return plan_complete(&plan) < 0 ? 2 : set_up(&plan);
}
