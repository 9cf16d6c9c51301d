/* Parses the command line that all daemons share, and prepares the process at its start. */
#ifndef TRIB_IO_DAEMON_ARGS_H
#define TRIB_IO_DAEMON_ARGS_H

#include <stdbool.h>
#include <stdio.h>

struct daemon_cli {
	const char *program; /* "trib-store" */
	const char *usage; /* printed by --help */
	const char *above; /* where it enrols: "relay" gives --relay and --relay-key; or NULL */
	const char *command; /* its command besides `config check` and `config sample`: "enroll" */
	void (*print_sample)(FILE *f);
	const char *
		named[2]; /* a command of two words that takes a name: "user", "recover"; or NULL */
	const char *other_command; /* a further command of one word: "compact"; or NULL */
};

struct daemon_args { /* NULL where not given; borrowed from argv */
	const char *config, *code, *above, *above_key;
	const char *token; /* of `enroll TOKEN`; it is not among the words */
	bool is_config_default; /* that command was given no --config, so `config` is the service's file */
	const char *words[3];
	int n_words;
};

/* Read the command line and prepare the process: only their owner may use the files that it makes
 * (umask), and libsodium is started.
 *
 * Returns -1 if the daemon is to go on; then ret->config is set and the command exists. Else
 * returns the exit status: --help, --version or `config sample` is answered, or an error is
 * printed. */
int daemon_begin(int argc, char **argv, const struct daemon_cli *cli, struct daemon_args *ret);

/* Whether the command line's words are exactly these. NULL stands for "no more words": (NULL, NULL)
 * asks whether there are none. */
bool daemon_args_are(const struct daemon_args *a, const char *first, const char *second);

/* If the command is the one in `cli->named`, the name that follows it. Otherwise NULL. */
const char *daemon_args_name(const struct daemon_args *a);

/* Print "PROGRAM: what" and a hint at --help to stderr. Returns 2, the exit status. */
int daemon_args_refuse(const struct daemon_cli *cli, const char *what);

/* Print the result of `config check`: the error err where r < 0, else "ok", and before it the
 * warning err where r > 0. Returns the exit status. */
int daemon_args_checked(const struct daemon_cli *cli, int r, const char *err);

#endif
