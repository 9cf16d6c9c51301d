#include "common/io/pg/schema_check.h"

#include <string.h>

#include "common/io/log.h"
#include "schema_hashes.h"

#define REFUSAL "the database was created by another checkout of Tributary"

/* A new database gets all its functions in one transaction. So one that has only some is not ours. */
const char schema_check_sql[] =
	"DO $$ BEGIN"
	" IF NOT EXISTS (SELECT FROM pg_proc WHERE pronamespace = to_regnamespace('trib')) THEN"
	"  RETURN;"
	" ELSIF to_regproc('book.has_same_files') IS NULL THEN"
	"  RAISE '" REFUSAL "';"
	" ELSIF NOT book.has_same_files('" MIGRATION_HASHES "', '" SCHEMA_HASH "') THEN"
	"  RAISE '" REFUSAL "';"
	" END IF; END $$";

bool schema_check_is_refusal(const char *message)
{
	return strstr(message, REFUSAL) != NULL;
}

bool schema_check_has_refused(const char *message)
{
	if (!schema_check_is_refusal(message))
		return false;
	log_event(LOG_LEVEL_CRITICAL, "other_checkout", "hint=\"%s\" hint_zh=\"%s\"",
		  REFUSAL
		  ", and was not changed. Upgrades work only between releases:"
		  " run programs that were built from that checkout, or start with a new database",
		  "该数据库由 Tributary 的另一个开发版本创建，未做任何改动。"
		  "只有正式发布的版本之间才能升级：请使用原来的版本，或改用新的数据库");
	return true;
}
