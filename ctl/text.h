/* Prints messages on stderr, and makes texts safe for a terminal. Also defines tribctl's exit codes,
 * on which scripts rely. */
#ifndef TRIB_CTL_TEXT_H
#define TRIB_CTL_TEXT_H

#include <limits.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

#include "common/io/formats/text.h"

enum exit_code {
	EXIT_OK = 0,
	EXIT_FAILED = 1,
	EXIT_USAGE = 2,
	EXIT_UNREACHABLE = 3,
	EXIT_DENIED = 4,
	EXIT_DIFFERENCE = 5,
	EXIT_PARTLY = 6,
};

/* One line on stderr: "tribctl: ..." or, in Chinese, "tribctl：...". */
void say(const char *fmt, ...) __attribute__((format(printf, 1, 2)));

/* The same, and return EXIT_FAILED. */
int say_failed(const char *fmt, ...) __attribute__((format(printf, 1, 2)));

/* Say "PATH, line N: WHY. Nothing was changed". Line 0 is the whole file. Returns EXIT_FAILED. */
int say_refused(const char *path, uint32_t line, const char *why);

/* The same as say(), and a line that points to the help of `command` ("store enroll"; "": tribctl's own).
 * Returns EXIT_USAGE. */
int say_usage(const char *command, const char *fmt, ...) __attribute__((format(printf, 2, 3)));

/* Print s, at most its first n bytes. Control characters become question marks, because a terminal
 * might obey them. Use this for all text that comes from a peer or a file. */
#define TEXT_WHOLE INT_MAX
void text_put(FILE *f, const char *s, int n);

#endif
