/* The commands. Each prints its own error messages and returns an enum exit_code. */
#ifndef TRIB_CTL_COMMANDS_H
#define TRIB_CTL_COMMANDS_H

#include "ctl/args.h"

int db_migrate(struct ctl *ctl, const struct args *args);
int db_protect(struct ctl *ctl, const struct args *args);

#endif
