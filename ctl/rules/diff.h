/* Compares two rule sets, rule by rule and price by price. */
#ifndef TRIB_CTL_DIFF_H
#define TRIB_CTL_DIFF_H

#include "ctl/args.h"

/* Print the differences. A name is a file, "proposal:ID" or the number of a published version; NULL
 * is the newest version. Returns an enum exit_code: EXIT_DIFFERENCE if the sets differ. */
int MUST_CHECK diff_rules(const struct ctl *ctl, const char *older_name, const char *newer_name);

#endif
