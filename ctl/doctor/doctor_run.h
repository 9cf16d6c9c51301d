/* Checks a daemon's configuration file by running the daemon's own `config check` command. */
#ifndef TRIB_CTL_DOCTOR_RUN_H
#define TRIB_CTL_DOCTOR_RUN_H

#include <stdbool.h>

#define DOCTOR_SAID_BYTES 1024

/* Run 'PROGRAM config check --config FILE' with the program in tribctl's own folder, else in PATH.
 * False: it refuses the file, and ret_said is its message. True: it does not, or it did not run. */
bool doctor_run_check(const char *program, const char *config, char ret_said[DOCTOR_SAID_BYTES]);

#endif
