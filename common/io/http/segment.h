/* Validates a segment: the conditions that a member must all meet (CR8).
 *
 *   {"stage": ["at_risk", "lost"], "big": true, "risk": {"min": 0.5}, "spend": {"min": 20000}}
 *
 * The SQL function crm.segment_members() evaluates the JSON as data. It ignores what it does not
 * know, so a misspelt condition would select too many members unless it is refused here. */
#ifndef TRIB_IO_SEGMENT_H
#define TRIB_IO_SEGMENT_H

#include "common/io/http/json_body.h"

/* Read all fields of the object s, and end it. The body keeps the first error. An empty object is
 * valid, and selects all members. */
void segment_read(struct body_scope *s);

/* Read the optional array `name` of s, which has 1 to 20 tags. A tag has 1 to 48 bytes: letters,
 * digits, '_', '-' and characters outside ASCII, except the two Chinese commas, at which the console
 * splits a list. Tags are stored as plain text, so one with seven digits is refused: it may be a
 * phone or card number. */
void segment_read_tags(struct body_scope *s, const char *name);

#endif
