/* `tribctl db`: migrates HQ's database, and limits the logins for reports. */
#include "ctl/commands.h"

const struct command db_commands[] = {
	{ .verb = "migrate",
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
	{ .verb = "protect",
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
	{ 0 },
};
