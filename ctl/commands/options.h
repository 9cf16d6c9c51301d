/* The options that several nouns have, and the checks of days and months on a command line. */
#ifndef TRIB_CTL_OPTIONS_H
#define TRIB_CTL_OPTIONS_H

#include "ctl/args.h"

#define REASON { "reason", "TEXT", true, "the reason, which is recorded", "操作原因，会被记录" }
#define ANY_REASON \
	{ "reason", "TEXT", false, "the reason, which is recorded", "操作原因，会被记录" }
#define CARD_FILE                                                                   \
	{ "card-file", "FILE", false, "read the card number from FILE; - is stdin", \
	  "从文件读取卡号，- 为标准输入" }

/* Replace "today" and "yesterday" by the chain's dates, in each argument that is a DAY. The new texts
 * are static. Results as of client_today(). */
int MUST_CHECK options_resolve_days(const struct ctl *ctl, struct args *args);

/* Whether the text is a date or NULL. If not, prints an error message about `what` ("--from"). */
bool options_check_day(const struct args *args, const char *what, const char *text);

/* Append "&from=…&to=…", as far as these options are given, to a path of PATH_BYTES. False: as above. */
bool options_add_range(const struct args *args, char *path);

/* Append "name=value" to the query of a path of PATH_BYTES, unless value is NULL. */
void options_add_filter(char *path, const char *name, const char *value);

/* Check that the first position is a month. EXIT_OK, or EXIT_USAGE after an error message. */
int MUST_CHECK options_check_month(const struct args *args);

#endif
