/* Reads the files that a user names on the command line: any file as text, or a rule file together
 * with its price lists. */
#ifndef TRIB_CTL_INPUT_H
#define TRIB_CTL_INPUT_H

#include <jansson.h>

#include "common/io/rules/rule_source.h"

/* The text of a file as a new string; "-" is stdin. If it is longer than max, the first max + 1 bytes
 * of it. NULL after an error message. */
char *input_read(const char *path, size_t max, size_t *ret_len);

/* The same as one line, in a new JSON string: line breaks and tabs become blanks. JSON's null if it is no UTF-8. */
json_t *input_read_line(const char *path);

/* Read a rule file, and its price lists from the same folder. *ret_text is its text, for free().
 * NULL after an error message. */
struct rule_file *input_rules(const char *path, char **ret_text, size_t *ret_len);

/* The same, but the file and its lists are appended to an empty source, for publishing. */
struct rule_file *input_rule_source(const char *path, struct rule_bytes *source);

#endif
