/* Test fixture for the agent: its core, with a real journal in a temporary folder.
 *
 * The test controls the time. There is no network, so the test supplies the link's events
 * itself. */
#ifndef TRIB_TEST_STORE_FIXTURE_H
#define TRIB_TEST_STORE_FIXTURE_H

#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <cmocka.h>

#include "store-agent/core/agent.h"
#include "store-agent/io/api/day_run.h"
#include "store-agent/io/journal/journal.h"

#define FIXTURE_MAX_ANSWERS 16

/* The answer to one request. */
struct fixture_answer {
	bool is_decided; /* APPEND or ANSWER came */
	bool is_out; /* RELEASE or REFUSE came: the till has the answer */
	enum agent_outcome outcome; /* if it was an ANSWER */
	bool is_append;
	enum code code; /* CODE_OK: a success or a replay */
	uint64_t seq; /* of the entry, appended or replayed */
	struct till_facts facts;
	const char *param, *held_store;
	uint64_t seal_seq;
};

struct store_fixture {
	char dir[64];
	struct journal *journal;
	struct agent *agent;
	struct agent_identity id;
	uint64_t now_ms;
	int64_t wall_ms;
	int32_t utc_offset_min;
	uint32_t next_request;
	struct agent_claim kept_booked, kept_proof; /* passed to the core at the next start */
	struct fixture_answer answers[FIXTURE_MAX_ANSWERS];
	const struct journal_loaded *loaded;
	const struct agent_command *summed; /* the last command with a day to sum, or NULL */
	struct day_run *run; /* owned: the sum of that day; NULL: not begun */
	struct agent_effects effects; /* of the core's last step */
	uint8_t entry_head[HEAD_BYTES]; /* header fields of the last entry appended */
	uint64_t entry_down_seq;
	uint8_t entry_down_head[HEAD_BYTES];
	int32_t entry_business_day;
	uint8_t seal_bytes[64 * 1024]; /* the last seal, packed */
	size_t seal_len;
	int64_t entry_wall_ms;
	int entry_kind;
	struct agent_want want; /* the last one asked */
	size_t n_wants;
	bool are_openings_held; /* otherwise HQ answers an opening's want at once: the card is new */
	uint64_t disk_reserve_bytes; /* for the next start */
};

/* Group setup and teardown for cmocka: *state is the store. */
int fixture_setup(void **state);
int fixture_teardown(void **state);

/* Close and open the journal again, as after a crash: what is not committed is gone. */
void fixture_restart(struct store_fixture *s);

/* Step the core with an event, and run the effects that need no network. That may step the core
 * again; s->effects has the effects of its last step. */
int fixture_step(struct store_fixture *s, struct agent_event *ev);

/* Judge a command in the present turn. Returns where its answer is, or will be. */
struct fixture_answer *fixture_take(struct store_fixture *s, struct agent_command *c);
void fixture_commit(struct store_fixture *s);
void fixture_roll_back(struct store_fixture *s);

/* Judge a command, and commit. Returns its answer. */
struct fixture_answer *fixture_do(struct store_fixture *s, struct agent_command *c);

/* Commands of lane 1. The fingerprint is made from these arguments; a key that is set later does
 * not change it. */
struct agent_command fixture_open(struct store_fixture *s, const char *card_no);
struct agent_command fixture_top_up(struct store_fixture *s, const char *order_no,
				    const char *card_no, int64_t paid);
struct agent_command fixture_sale(struct store_fixture *s, const char *order_no,
				  const char *card_no, int64_t amount);
struct agent_command fixture_refund(struct store_fixture *s, const char *order_no,
				    const char *store, const char *of_order_no, int64_t amount);

struct agent_command fixture_close(struct store_fixture *s, int32_t day);

/* For a close that was taken: sum the entries that came since the last step and n more, and judge
 * the close again when the sum has all entries. With n = 0 it is judged in any case. Call this
 * outside of a turn. */
void fixture_sum(struct store_fixture *s, struct agent_command *c, size_t n);

/* Close a day: judge the command, sum the day and commit. Returns the answer. One close at a
 * time. */
struct fixture_answer *fixture_do_close(struct store_fixture *s, struct agent_command *c);

/* Open a card, and top it up with `paid`. */
void fixture_fill(struct store_fixture *s, const char *card_no, int64_t paid);

/* Let the link come up. fixture_go_online() also gives the core the relay's Welcome. */
void fixture_link_up(struct store_fixture *s);
void fixture_go_online(struct store_fixture *s);

/* Events: the relay's Welcome, and HQ's ack that it booked the journal up to seq. */
struct agent_event fixture_welcome(struct store_fixture *s, uint64_t relayed);
struct agent_event fixture_booked(struct store_fixture *s, uint64_t seq);

/* The effect of that kind in s->effects, or NULL. */
const struct agent_effect *fixture_effect(const struct store_fixture *s,
					  enum agent_effect_kind kind);

#endif
