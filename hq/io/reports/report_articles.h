/* Reads the catalog of a rule set for trib.article, where book.stock finds names and costs. */
#ifndef TRIB_HQ_REPORT_ARTICLES_H
#define TRIB_HQ_REPORT_ARTICLES_H

#include <libpq-fe.h>

/* The articles in a result of changed_rules_sql, as JSON for replace_articles_sql; the caller frees the text.
 * Rules without a catalog have the one article "item". So have rules that cannot be read, which is logged. */
char *report_articles_json(const PGresult *rules);

#endif
