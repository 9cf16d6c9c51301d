/* The commands for the database and the machines. */
#include "ctl/commands.h"
#include "ctl/commands/groups.h"

const struct command commands_for_machines[] = {
	{ .noun = "db",
	  .verb = "migrate",
	  .options = { { "postgres", "CONNINFO", false, "the database; default: TRIB_POSTGRES",
			 "数据库连接串，默认取 TRIB_POSTGRES" },
		       { "dir", "DIR", false,
			 "where the migrations are; default: as installed, else ./migrations",
			 "迁移脚本目录，默认为安装位置，其次为 ./migrations" } },
	  .en = "Bring HQ's database to this version",
	  .zh = "将总部数据库升级到当前版本",
	  .more_en = "Each NNNN_name.sql runs once, in order, in a transaction of its own. Put a\n"
		     "password into PGPASSFILE or PGPASSWORD, not into CONNINFO.",
	  .more_zh = "每个 NNNN_名称.sql 按顺序各执行一次，各自为一个事务。密码应放在 PGPASSFILE\n"
		     "或 PGPASSWORD 中，而不是写在 CONNINFO 里。",
	  .run = db_migrate },
	{ .noun = "db",
	  .verb = "protect",
	  .options = { { "postgres", "CONNINFO", false, "the database; default: TRIB_POSTGRES",
			 "数据库连接串，默认取 TRIB_POSTGRES" } },
	  .en = "Limit the logins for reports, and list which regions each sees",
	  .zh = "限制报表账号，并列出各账号可见的区域",
	  .more_en =
		  "A login that can only read can still use up the database's connections, locks or disk,\n"
		  "and then nothing is booked any more. Run this as a superuser of PostgreSQL, and again\n"
		  "after you made a login. Stricter limits that you set yourself stay.",
	  .more_zh =
		  "只读登录仍可能占满数据库的连接、锁或磁盘，导致无法入账。请以 PostgreSQL 超级用户执行，\n"
		  "每次新建登录后再执行一次。自行设置的更严格的限制保持不变。",
	  .run = db_protect },
	{ .noun = "doctor",
	  .en = "Find out what is wrong with a store, a relay or headquarters, and what to do",
	  .zh = "诊断门店、区域中继或总部：问题、原因与处理办法",
	  .options = { { "config", "FILE", false,
			 "examine the service with this configuration, on its own machine",
			 "检查本机上使用该配置文件的服务，令牌自动读取" } },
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
		  "code、found、cause、fix 以及测量值；-o csv 只有前九项。",
	  .run = doctor },
	{ .noun = "version",
	  .en = "Show tribctl's version, and those of the services named",
	  .zh = "显示 tribctl 及所指定服务的版本",
	  .run = version_show },
	{ .noun = NULL },
};
