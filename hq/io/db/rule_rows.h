/* Loads published rule sets from the results of rule_rows.sql into hqd.rule_sets. */
#ifndef TRIB_HQ_RULE_ROWS_H
#define TRIB_HQ_RULE_ROWS_H

#include "hq/io/hqd.h"
#include "hq/io/db/rule_rows.sql.h"

/* Take over the result of rule_rows_sql. */
void rule_rows_load(struct hqd *h, const PGresult *rows);

/* The same for rule_rows_one_sql, of a listed version. Afterwards it is compiled, or lost. */
void rule_rows_load_one(struct hqd *h, uint64_t version, const PGresult *rows);

#endif
