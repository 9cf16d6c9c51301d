/* Decides what a member's age allows. A child is a member under 14, as in article 31 of China's PIPL.
 * A child needs a guardian's consent, and cannot consent to marketing. Days are "yyyy-mm-dd". */
#ifndef TRIB_IO_MEMBER_AGE_H
#define TRIB_IO_MEMBER_AGE_H

#include "common/io/http/json_body.h"

/* False if the birthday is empty. Who was born on 29 February turns 14 on 1 March. */
bool member_is_child_on(const char *birthday, const char *day);

/* The same for the day of wall_ms in this process's time zone. */
bool member_is_child(const char *birthday, int64_t wall_ms);

/* Whether the record is a child's, and names no guardian. */
bool member_needs_guardian(const json_t *record, int64_t wall_ms);

/* Record an error in s if the member's age forbids this change. `record` has the change already. */
void member_check_age(struct body_scope *s, const json_t *record, const json_t *change,
		      int64_t wall_ms);

#endif
