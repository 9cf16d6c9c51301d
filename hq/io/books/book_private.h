/* The internal state of the writer (book.h), and the functions that its files book*.c share. */
#ifndef TRIB_HQ_BOOK_PRIVATE_H
#define TRIB_HQ_BOOK_PRIVATE_H

#include "hq/io/books/book.h"
#include "hq/io/books/book_sql.h"
#include "common/io/pg/connect.h"
#include "hq/io/hqd.h"

enum book_state {
	BOOK_DOWN, /* waits for the backoff timer */
	BOOK_CONNECTING,
	BOOK_PREPARING, /* session settings, statements */
	BOOK_LOADING, /* the state is being read */
	BOOK_IDLE, /* connected, in this state and all below */
	BOOK_BEGINNING, /* BEGIN and COPY were sent */
	BOOK_COPYING, /* rows were sent; the COPY's end is awaited */
	BOOK_PIPELINE, /* statements were sent, and a group's COMMIT */
	BOOK_COMMITTING, /* an op's COMMIT was sent, after its row counts were seen */
	BOOK_ROLLING_BACK,
};

enum book_work {
	WORK_NONE,
	WORK_GROUP,
	WORK_OP,
};

#define RETRY_MIN_S 0.1
#define RETRY_MAX_S 5.0
#define ANSWER_LIMIT_S 60.0 /* a group takes milliseconds */
#define RESUME_S 10.0 /* then the entries of stopped stores are tried again */
#define HOLD_S 0.02 /* some times what a small group takes */
#define REFUSAL_US 5000000 /* a deadlock or a server's restart is over by then */
#define HANG_US 10000000 /* no answer takes so long while the server works */
#define GROUP_SHORT_US 5000 /* how long a group may take while a grant is likely to wait for it */
#define GROUP_SHORT_MIN 128u /* entries; still smaller groups only add cost */

#define BOOK_PREPARED_MAX 128u

struct book_prepared { /* the ops' statements that are prepared on a connection */
	const char *sqls[BOOK_PREPARED_MAX];
	size_t n;
	unsigned no; /* part of their names; new after a failure, when we don't know which exist */
};

/* The second connection. While a group's statements run on the first connection, this one copies
 * the rows of the next group into the journal, in a transaction that then waits. When the first one
 * has committed, the two connections swap roles.
 *
 *   IDLE ──built ahead──> BEGINNING ──> COPYING ──┬──> READY ────┬──its turn──> IDLE
 *     ^                                           └──> REFUSED ──┤
 *     └───────────── ROLLING BACK <──the group before it failed──┘
 *
 * HQ also works without it, only slower. It is opened after the first one, and again when lost. */
enum prefetch_state {
	PREFETCH_DOWN, /* waits for the timer, or for the first connection */
	PREFETCH_CONNECTING,
	PREFETCH_OPENING, /* session settings */
	PREFETCH_PREPARING, /* statements */
	PREFETCH_IDLE,
	PREFETCH_BEGINNING, /* BEGIN and COPY were sent */
	PREFETCH_COPYING, /* rows were sent; the COPY's end is awaited */
	PREFETCH_READY,
	PREFETCH_REFUSED, /* the server refused the rows; `refusal` says why */
	PREFETCH_ROLLING_BACK,
};

struct book_prefetch {
	enum prefetch_state state;
	struct background *connecting; /* PREFETCH_CONNECTING; else NULL */
	PGconn *conn; /* NULL before that has ended */
	struct ev_io io;
	struct ev_timer timer; /* ends what takes too long; in PREFETCH_DOWN: tries again */
	struct ev_timer lull; /* see prefetch_expect() */
	/* Set from BEGINNING to REFUSED; NULL in these states if the group before it has failed. */
	const struct ingest_group *group;
	uint64_t began_us; /* when the group was built */
	struct pg_buffer copy;
	struct book_prepared prepared;
	PGresult *refusal; /* owned */
};

struct book {
	struct hqd *h;
	struct background *connecting; /* BOOK_CONNECTING; else NULL */
	PGconn *conn; /* NULL before that has ended */
	struct rule_version base_rules; /* version 0 */
	uint64_t reading_rules; /* the version that ingest waits for; 0: none */
	struct ev_timer rules_retry;
	struct book_late late;
	struct book_prefetch prefetch;
	enum book_state state;
	uint64_t state_us; /* since when */
	enum book_work work;
	struct ev_io io; /* active while there is a connection */
	struct ev_timer retry;
	struct ev_timer watchdog; /* runs while an answer is awaited */
	double backoff_s;
	struct ev_timer resume; /* active while a store has stopped */
	struct ev_timer hold; /* active while a group lets a grant go first */
	bool is_open; /* the state was read at least once on this connection */
	bool is_reload_due;
	bool is_preparing_op; /* its prepare() is running */
	bool was_held; /* the next group has waited long enough */
	bool has_run_background; /* a background op has begun since it was last a group's turn */
	bool has_caught_up; /* the last group was small, and took all entries that waited */
	uint64_t refused_us; /* since when the database refuses every group; 0: it takes them */
	const struct ingest_group *group; /* WORK_GROUP */
	uint64_t began_us; /* when it was built */
	bool was_ahead; /* the group was built ahead, so its time includes waiting */
	size_t short_group; /* entries that take about GROUP_SHORT_US */
	struct book_op *op; /* WORK_OP */
	struct book_op *ops, **ops_tail;
	struct book_prepared prepared;
	uint64_t preparing; /* bit n: result n of this pipeline only ends a PREPARE or a SET */
	struct pg_buffer copy;
	struct pg_params params;
	/* of the pipeline under way */
	bool runs[48]; /* which of book_sqls the group runs */
	size_t result_no; /* results seen */
	bool is_single; /* a group of one entry, without BEGIN and COMMIT */
	bool has_failed;
	bool is_data_failure;
	bool is_stale; /* the cursors in the books are not where we think */
	bool is_passing; /* the server refused for a passing reason: the same may work later */
	bool is_committed;
	bool are_facts_due;
	bool is_term_lost;
	char archived[64]; /* the entry that a statement needs from the archive; "": none */
	char detail[200];
	PGresult *loaded[HQ_LOAD_RESULTS];
	size_t n_loaded;
};

/* ---- book_connect.c: the connection, and reading the state anew ---- */

/* Change the state; nothing else may. A state that waits for the server gets a time limit. */
void book_set_state(struct book *b, enum book_state to);
void book_set_events(struct ev_loop *loop, struct ev_io *io, const PGconn *conn, int events);
void book_flush(struct book *b);
void book_start_retry(struct book *b);

/* Start to connect to h->postgres; see connect_start(). */
struct background *book_connect(const struct book *b, connected cb, void *ctx);

/* Send all statements of a group to be prepared; false where the connection fails. */
bool book_send_prepares(PGconn *conn);

/* Keep the first line of a server's message in b->detail. */
void book_copy_detail(struct book *b, const char *message);
void book_clear_loaded(struct book *b);

/* Close the connection, and connect again later. If something was being written, its outcome is
 * unknown until the cursors are read again. */
void book_connection_lost(struct book *b, const char *what);
void book_start_connect(struct book *b);
void book_start_load(struct book *b);
void book_on_load_result(struct book *b, PGresult *r); /* takes r */

/* ---- book_prefetch.c: the second connection ---- */

void prefetch_init(struct book *b);

/* Open the second connection; called when the first one is open. */
void prefetch_open(struct book *b);

/* Close the second connection. The server then rolls back the transaction that waits on it. */
void prefetch_close(struct book *b);

/* While a group is being written, build the next one as soon as the server has sent nothing for
 * a moment. The server is busy then, so HQ's own work does not delay it. Builds nothing if few
 * entries wait, an op waits, or a grant is likely soon. is_new: the server has just sent
 * something. */
void prefetch_expect(struct book *b, bool is_new);

/* Call this when nothing is being written. True: nothing else may start now. Either the group that
 * was built ahead has been started, or its copy or rollback must end first, and book_kick() is
 * called then. */
bool prefetch_take(struct book *b);

/* The group that was being written has failed, so roll back the next one, too. */
void prefetch_drop(struct book *b);

/* ---- book_write.c: one transaction ---- */

void book_note_failure(struct book *b, const PGresult *r);
void book_on_copy_result(struct book *b, PGresult *r); /* takes r */

/* Answer PGRES_COPY_IN with the rows. False where the connection fails. */
bool book_send_rows(PGconn *conn, const struct pg_buffer *copy);
void book_on_pipeline_result(struct book *b, PGresult *r); /* takes r */

/* Make g the group that is being written. */
void book_begin_group(struct book *b, const struct ingest_group *g, uint64_t began_us);
void book_start_pipeline(struct book *b);
void book_roll_back(struct book *b);
void book_forget_prepared(struct book *b);
void book_finish_work(struct book *b);

/* Ingest has stopped this stream. Report it, and try its entries again after RESUME_S. */
void book_note_stop(struct book *b, uint32_t stream);

/* Build the next group, and begin to write it. The connection must be idle. */
void book_start_next_group(struct book *b);

/* ---- book_late.c ---- */

/* Read the facts of the late entry that ingest waits for, if any, and then write its group. */
void book_late_read_lacking(struct book *b);

/* ---- book_rules.c ---- */

void book_rules_init(struct book *b);
void book_rules_finish(struct book *b);

/* Read the version of the rules that ingest lacks, if any, and then call book_kick(). */
void book_rules_read_lacking(struct book *b);

#endif
