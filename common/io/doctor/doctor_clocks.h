/* Decides which machine's clock is wrong, by comparing the clocks of the chain's machines.
 *
 *       store    relay    HQ    PostgreSQL
 *       12:00    12:00       12:06          12:00      the middle one is right: 12:00
 *
 * Each clock has a vote, and the median counts as the right time. If less than half of the clocks
 * are wrong, the median is a right clock, or lies between two right ones. There are two exceptions:
 *
 *   * PostgreSQL has no vote if its clock agrees with HQ's. Both usually run on one machine, and
 *     one clock must not count twice.
 *   * All stores together have one vote, the median of their clocks. A power cut can reset the
 *     clocks of many hosts at once.
 *
 * With an even number of votes, the two middle clocks may differ. Then the result is undecided, and
 * the finding says so.
 */
#ifndef TRIB_IO_DOCTOR_CLOCKS_H
#define TRIB_IO_DOCTOR_CLOCKS_H

#include <jansson.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define DOCTOR_CLOCKS_AGREE_MS 1000 /* messages are under way for some time, too */

enum doctor_clock_of {
	DOCTOR_CLOCK_OF_STORE,
	DOCTOR_CLOCK_OF_RELAY,
	DOCTOR_CLOCK_OF_HQ,
	DOCTOR_CLOCK_OF_DATABASE,
};

struct doctor_clock {
	enum doctor_clock_of of;
	const char *name; /* the store's code or the relay's region; else "" */
	int64_t off_ms; /* what it shows, less what our own clock shows */
};

/* Set *ret to the right time minus our own clock's time, in ms. False: the votes are undecided. */
bool doctor_clocks_judge(const struct doctor_clock *list, size_t n, int64_t *ret);

/* Report whose clocks are wrong, and by how much. list[0] is our own, with off_ms 0. is_own_reported: the
 * caller has reported on our own. */
void doctor_check_clocks(json_t *findings, const struct doctor_clock *list, size_t n,
			 bool is_own_reported);

#endif
