#include "store-agent/io/journal/journal_schema.h"

#pragma GCC diagnostic ignored "-Woverlength-strings"

const char *const journal_versions[] = {
#include "schema.sql.h"
	,
	NULL,
};

const struct journal_derived_row journal_derived_rows[] = {
	{ 0 },
};
