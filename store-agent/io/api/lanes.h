/* Authenticates the callers of the API, pairs lanes, and limits each lane's request rate.
 *
 * Each lane has a bearer token, of which the journal keeps only a hash. The administrator's token
 * is in a file. After each change of a token, the agent reads the lanes from the journal again. So
 * the change applies to the next request on any listener.
 *
 * A counter's lane sends its token in a cookie, and only there: see counter.h. A lane for `online` is trib-crm's, and
 * may make only the calls that routes.c admits it to (CR1). */
#ifndef TRIB_STORE_LANES_H
#define TRIB_STORE_LANES_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "common/core/err.h"
#include "common/core/staff.h"
#include "common/io/config/daemon_paths.h"
#include "common/io/http/http_proxies.h"
#include "store-agent/io/api/guessers.h"
#include "store-agent/io/journal/journal.h"
#include "store-agent/io/rate.h"

#define LANES_MAX 256
#define LANE_MAX 9999
#define LANE_TOKEN_BYTES 44 /* a till's has 43 characters of base64url */
#define LANE_KEY_DIGITS 32 /* hex digits of a counter's token, and of a session's key */
#define LANE_FIRST_COUNTER 101 /* numbers that the agent chooses begin here */
#define PAIRING_CODE_BYTES 9 /* 8 characters and NUL */
#define PAIRING_TTL_MS (10 * 60 * 1000)

/* Who is signed in at a counter. It is kept only in memory. */
struct lane_session {
	char staff[STAFF_NO_MAX + 1]; /* "": nobody */
	char key[LANE_KEY_DIGITS + 1]; /* CT14 */
	int64_t pin_no; /* of the employee at the sign-in */
	uint64_t active_ms; /* monotonic; of the last action */
};

struct lane {
	uint32_t number;
	bool is_manager, has_daily_numbers, has_chain_prices, is_counter,
		is_for_online; /* as in struct journal_lane */
	struct lane_session session;
	uint64_t drawer_seq; /* of the last entry for which the cash drawer has opened (PT4) */
	uint64_t drawer_count; /* the last count for which it has opened */
	uint8_t token_hash[JOURNAL_HASH_BYTES];
	struct rate_bucket bucket; /* of requests */
	struct rate_bucket misses; /* see misses.h */
	int64_t misses_limit; /* for which that bucket was filled */
	uint8_t offered_card[ACCOUNT_ID_BYTES]; /* the last unknown one that it sent with `queue` */
	bool has_called; /* in this process */
	char address[HTTP_ADDRESS_BYTES]; /* of its last call, if it has called */
	int64_t called_ms;
	unsigned refused; /* refused requests that the log lacks yet */
	uint64_t report_refused_ms; /* monotonic; the log gets no line before */
};

struct lanes {
	size_t n;
	struct lane list[LANES_MAX];
	uint8_t admin_hash[JOURNAL_HASH_BYTES];
	unsigned rate; /* requests a second that a lane may make; 0: no limit */
	struct guessers guessers;
};

struct caller {
	bool is_admin;
	uint32_t lane; /* where not the administrator */
	size_t index; /* of the lane in the table */
	bool is_manager, has_daily_numbers, has_chain_prices, is_counter,
		is_for_online; /* as in struct journal_lane */
	char session_key[LANE_KEY_DIGITS + 1]; /* as a counter's cookie has it */
	/* counter_admit() sets the rest, and is_manager, for a counter's lane. */
	char staff[STAFF_NO_MAX + 1], approver[STAFF_NO_MAX + 1]; /* "": there is none */
	unsigned lacked_rights; /* enum staff_right: what neither of them has */
};

/* Read the lanes, and make the administrator's token if its file is missing or damaged. ERR_DENIED:
 * that file is open to others, with one line in err (KEYS_WHY_BYTES). */
int MUST_CHECK lanes_init(struct lanes *l, const char *dir, struct journal *j, unsigned rate,
			  char *err);

/* Read the lanes again, after a commit that changed them. Those that stay keep their rate limit. */
void lanes_load(struct lanes *l, struct journal *j);

/* Find out whose token it is; false: nobody's. Compares in constant time. */
bool lanes_find(const struct lanes *l, const char *token, struct caller *ret);

/* The lane with that number, until the next lanes_load(); NULL: it has no token. */
struct lane *lanes_get(struct lanes *l, uint32_t number);

/* Choose the number of a new counter's lane, and write that it is taken; the caller commits. A revoked
 * lane's number is not chosen again before all others were. ERR_FULL. */
int MUST_CHECK lanes_next_number(struct lanes *l, struct journal *j, uint32_t *ret);

/* Write the lane with a new token. The caller commits, and then calls lanes_load. Errors as of
 * lanes_create_code(). */
int MUST_CHECK lanes_put(struct lanes *l, struct journal *j, const struct journal_lane *lane,
			 char ret_token[LANE_TOKEN_BYTES]);

/* Count a caller's request; false: it exceeds the lane's rate. The administrator has no limit. */
bool lanes_take(struct lanes *l, const struct caller *who, uint64_t now_ms);

/* Write a new pairing code for the lane; the caller commits. ERR_FULL: the disk is full.
 * ERR_INVALID: LANES_MAX lanes have tokens. */
int MUST_CHECK lanes_create_code(struct lanes *l, struct journal *j,
				 const struct journal_lane *lane, int64_t wall_ms,
				 char ret_code[PAIRING_CODE_BYTES]);

/* Turn a pairing code, which `client` sent, into the lane's new token. The caller commits, and then
 * calls lanes_load. ERR_NOT_FOUND: the code is wrong, used or expired. ERR_AGAIN: this client sent too
 * many wrong codes. Other errors as of lanes_put(). */
int MUST_CHECK lanes_pair(struct lanes *l, struct journal *j, const char *code, const char *client,
			  int64_t wall_ms, uint64_t now_ms, struct journal_lane *ret_lane,
			  char ret_token[LANE_TOKEN_BYTES]);

#endif
