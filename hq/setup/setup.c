#include "hq/setup/setup.h"

#include <stddef.h> /* crack.h needs it */

#include <crack.h>
#include <errno.h>
#include <netdb.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "common/io/config/data_dir.h"
#include "common/io/formats/text.h"
#include "common/io/keys.h"
#include "hq/setup/config_file.h"
#include "hq/setup/database.h"
#include "hq/setup/machine.h"
#include "hq/setup/plan.h"
#include "hq/setup/record.h"
#include "hq/setup/services.h"
#include "hq/setup/steps.h"

/* A new cluster with the books takes about 100 MiB, and `tribctl doctor` wants 256 MiB to stay free. */
#define FREE_LEAST_MIB 400
#define SERVICES_MAX 5
#define MISSING_BYTES 160

/* The services of the plan, until NULL. */
static void list_services(const struct plan *p, const struct local_service *ret[SERVICES_MAX + 1])
{
	*ret++ = &local_hq;
	if (p->has_store || p->has_crm)
		*ret++ = &local_relay;
	if (p->has_store)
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
		T("this machine has books already (%s), and setup makes only new chains.\n"
		  "To check the chain, run 'tribctl doctor'. For a lost invitation, run\n"
		  "'trib-hq user recover NAME --config %s/hq.conf'; for a manager's code, 'tribctl staff code'",
		  "本机已有账目（%s），而初始化只用于新建连锁。\n"
		  "检查运行状况请执行 tribctl doctor。邀请码丢失时请执行\n"
		  "trib-hq user recover 用户名 --config %s/hq.conf；店长码请用 tribctl staff code 重新生成"),
		where, CONFIG_DIR);
}

/* A service that belongs to a chain must be the work of an unfinished run, whose record names it. */
static int check_service(const struct local_service *s)
{
	if (data_dir_has(s->data_dir, s->identity) && record_get(s->unit) == NULL)
		return s == &local_hq ? refuse_books(s->data_dir) :
					machine_fail(T("%s belongs to a chain already (%s)",
						       "%s 已加入某个连锁（%s）"),
						     s->unit, s->data_dir);
	if (check_default(s, "data_dir", s->data_dir) < 0 ||
	    check_default(s, "http_listen", s->listen) < 0 ||
	    check_default(s, "postgres", "dbname=tributary") < 0)
		return ERR_IO;
	return 0;
}

/* Find what would make the steps fail or do harm, before the user is asked anything. */
static int check_machine(const struct plan *p)
{
	const struct local_service *services[SERVICES_MAX + 1];
	bool has_books;

	list_services(p, services);
	for (size_t i = 0; services[i] != NULL; i++) {
		if (check_service(services[i]) < 0 || check_room(services[i]->data_dir) < 0)
			return ERR_IO;
	}
	if (check_default(&local_hq, "dual_approval", "yes") < 0 || check_packages(services) < 0 ||
	    check_room(DATABASE_DIR) < 0 || database_find_books(&has_books) < 0)
		return ERR_IO;
	if (has_books &&
	    (record_get(local_hq.unit) == NULL || !data_dir_has(local_hq.data_dir, KEYS_FILE)))
		return refuse_books(T("the database tributary", "数据库 tributary"));
	return 0;
}

static void warn_of_unknown_address(const char *address)
{
	struct addrinfo *found;

	if (getaddrinfo(address, NULL, NULL, &found) == 0)
		freeaddrinfo(found);
	else
		machine_say(
			T("warning: the name %s does not resolve. Other machines can connect only once it does",
			  "注意：域名 %s 目前无法解析，解析生效后其他机器才能连接"),
			address);
}

static void print_text(const json_t *r)
{
	printf(T("\n%s is set up.\n\n"
		 "Console         %s  (on this machine: %s)\n"
		 "User            %s\n",
		 "\n%s 已搭建完成。\n\n"
		 "管理后台  %s（本机访问：%s）\n"
		 "用户      %s\n"),
	       services_text(r, "chain"), services_text(r, "console"),
	       services_text(r, "local_console"), services_text(r, "user"));
	if (json_object_get(r, "invitation") != NULL)
		printf(T("Invitation      %s\n"
			 "In the console, choose \"I have an invitation\". It works once, within 72 hours.\n",
			 "邀请码    %s\n"
			 "请在管理后台选择“我有邀请码”。邀请码 72 小时内有效，只能使用一次。\n"),
		       services_text(r, "invitation"));
	if (json_object_get(r, "counter") != NULL)
		printf(T("\nCounter         %s  (on this machine: %s)\n"
			 "Store           %s\n"
			 "Manager's code  %s\n"
			 "Enter the code at the counter, and choose a PIN. It works once, within 7 days.\n",
			 "\n收银端    %s（本机访问：%s）\n"
			 "门店      %s\n"
			 "店长码    %s\n"
			 "请在收银端输入店长码并设置密码。店长码 7 天内有效，只能使用一次。\n"),
		       services_text(r, "counter"), services_text(r, "local_counter"),
		       services_text(r, "store"), services_text(r, "manager_code"));
	printf(T("\nBrowsers warn of this machine's own certificates until you install them.\n"
		 "Copy %s to a safe place now: it has the chain's keys.\n",
		 "\n证书由本机自行签发，安装之前浏览器会提示风险。\n"
		 "请立即将 %s 备份到安全的地方，其中有整个连锁的密钥。\n"),
	       local_hq.data_dir);
}

/* The record goes only after the secrets were shown. Otherwise the next run would refuse to show new ones. */
static int finish(const struct plan *p, const json_t *result)
{
	if (p->is_json && json_dumpf(result, stdout, 0) == 0)
		putchar('\n');
	else if (!p->is_json)
		print_text(result);
	if (fflush(stdout) != 0 || ferror(stdout))
		return machine_fail(T("cannot print the result: %s", "无法输出结果：%s"),
				    strerror(errno));
	return record_remove();
}

static int set_up(const struct plan *p)
{
	json_t *result = json_pack("{s:s}", "chain", p->values[PLAN_NAME]);
	bool is_done;

	warn_of_unknown_address(p->values[PLAN_ADDRESS]);
	is_done = plan_save(p) == 0 && steps_take(p, result) == 0 && finish(p, result) == 0;
	json_decref(result);
	if (is_done)
		return 0;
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
	if (record_open() < 0)
		return 1;
	if (plan_resume(&plan) < 0)
		return 2;
	if (check_machine(&plan) < 0) {
		machine_say(T("nothing was changed", "未做任何更改"));
		return 1;
	}
	return plan_complete(&plan) < 0 ? 2 : set_up(&plan);
}
