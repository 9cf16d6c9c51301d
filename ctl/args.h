/* Parses tribctl's command line: a noun, a verb, positional arguments and options. Each file in
 * `commands/` describes the commands of one noun with a table of `struct command`. */
#ifndef TRIB_CTL_ARGS_H
#define TRIB_CTL_ARGS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "common/core/err.h"

#define ARGS_MAX_OPTIONS 16
#define ARGS_MAX_POSITIONS 3

struct option_spec {
	const char *name; /* "reason" for --reason; NULL ends a list */
	const char *metavar; /* "TEXT"; NULL: a flag without a value */
	bool required;
	const char *en, *zh;
};

struct position_spec {
	const char *name; /* "CODE"; NULL ends a list */
	bool required;
};

struct ctl;
struct args;

enum noun_group {
	GROUP_STORES,
	GROUP_MEMBERS,
	GROUP_FINANCE,
	GROUP_CONTROLS,
	GROUP_OPERATION
};

struct noun {
	const char *name;
	const struct command *commands; /* ends with { 0 } */
	enum noun_group group; /* its heading in the help */
	const char *en, *zh; /* one line */
};

struct command {
	const char *noun; /* set by main.c, so a table leaves it out */
	const struct noun *parent; /* likewise */
	struct {
		const char *name; /* NULL: the noun alone */
		int (*run)(struct ctl *ctl, const struct args *args); /* enum exit_code */
	} verb;
	struct position_spec positions[ARGS_MAX_POSITIONS + 1];
	struct option_spec options[ARGS_MAX_OPTIONS + 1];
	const char *en, *zh; /* one line */
	const char *more_en, *more_zh; /* further lines of help, or NULL */
};

struct args {
	const struct command *command;
	char name[64]; /* of the command, for messages: "store enroll" */
	const char *positions[ARGS_MAX_POSITIONS];
	const char *values[ARGS_MAX_OPTIONS]; /* NULL: not given; "" for a flag */
};

enum format {
	FORMAT_TABLE,
	FORMAT_JSON,
	FORMAT_CSV,
	FORMAT_XLSX
};
enum target {
	TARGET_HQ,
	TARGET_RELAY,
	TARGET_STORE
};

/* What holds for all commands. */
struct ctl {
	enum format format;
	bool color; /* stdout gets colours */
	const char *urls[3]; /* by enum target: as given by flag, or NULL */
	/* The columns that have a total in a spreadsheet, with blanks between them; NULL: none. A command
	 * sets this before it prints. "list:field" names a column of only one of an object's lists. */
	const char *totals;
	int width; /* a command's limit for the lines of a table that goes to no terminal; 0: none */
};

/* Read the whole command line. ctl and args borrow from argv.
 *
 * Returns 0 if ret->command->verb.run is to be called next. Returns -1 if tribctl must end with
 * *ret_exit: EXIT_OK after help or the version, EXIT_USAGE after an error message. */
int MUST_CHECK args_parse(int argc, char **argv, const struct command *commands, size_t n,
			  struct ctl *ctl, struct args *ret, int *ret_exit);

/* Whether a position of the command has this name, or an option has this metavar. */
bool command_takes(const struct command *c, const char *metavar);

/* "store enroll" into a buffer of 64 bytes. */
const char *command_name(const struct command *c, char *buf);

/* Value of an option; NULL: not given. Asserts that the command has this option. */
const char *args_value(const struct args *args, const char *name);

/* Whether the option is given. Asserts the same. */
bool args_has(const struct args *args, const char *name);

/* Parse `text`, a whole number in [min, max] that the user gave as `what` ("--lane"). EXIT_OK, or
 * EXIT_USAGE after an error message. */
int MUST_CHECK args_int(const struct args *args, const char *what, const char *text, int64_t min,
			int64_t max, int64_t *ret);

/* The same for the value of an option. If the option is not given, *ret stays as it is. */
int MUST_CHECK args_option_int(const struct args *args, const char *name, int64_t min, int64_t max,
			       int64_t *ret);

/* As args_int(), for money: `text` is yuan with decimals ("50.00") or fen with that word ("5000fen"),
 * with a minus where it is negative. A bare integer is refused, because it could mean either. min,
 * max and *ret are fen. */
int MUST_CHECK args_money(const struct args *args, const char *what, const char *text, int64_t min,
			  int64_t max, int64_t *ret);

/* The same for the value of an option, whose metavar is "AMOUNT". If the option is not given, *ret
 * stays as it is. */
int MUST_CHECK args_option_money(const struct args *args, const char *name, int64_t min,
				 int64_t max, int64_t *ret);

#endif
