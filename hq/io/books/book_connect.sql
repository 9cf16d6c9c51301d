-- fragment: SETTINGS
-- Sorted arrays should find their rows by index, but the planner may choose a hash join or a scan, so we turn these
-- off. Where no other plan exists (for the one row of trib.chain, say), the planner then assumes a huge cost, which
-- would start JIT compilation: so jit is off, too.
SET enable_hashjoin = off;
SET enable_mergejoin = off;
SET enable_seqscan = off;
SET jit = off;
-- Left to itself, the server would plan a small group's statements anew each time, which takes longer than they do.
SET plan_cache_mode = force_generic_plan;
-- Each statement must see what the other connection has only just committed.
SET default_transaction_isolation = 'read committed';
SET synchronous_commit = on;
SET trib.archive = 'fetch'; -- B214
-- The server must notice a lost connection as soon as HQ does, because its locks keep HQ's next connection out.
SET idle_in_transaction_session_timeout = '60s';
SET client_connection_check_interval = '5s';
SET tcp_user_timeout = '30s';
SET tcp_keepalives_idle = 10;
SET tcp_keepalives_interval = 5;
SET tcp_keepalives_count = 3

-- name: book_first_session
-- Each of the two writing connections first proves that it may write the books, and that only the other one does so,
-- too. A trib-hq that opens the books must find no writer: then no connection is left that could still commit.
SELECT trib.open_books(0);
{SETTINGS}

-- name: book_second_session
SELECT trib.open_books(1);
{SETTINGS}

-- name: book_first_term_session(process %d, has_had_term %s, sign_key '\x%s', keys_mac '\x%s')
-- The same two with failover. These statements are one transaction, so its commit is synchronous (FO3).
SELECT trib.begin_term(@process, @has_had_term, @sign_key, @keys_mac);
{SETTINGS};
SELECT trib.shorten_timeouts()

-- name: book_second_term_session
SELECT trib.open_books(1);
{SETTINGS};
SELECT trib.shorten_timeouts()

-- name: book_settings
-- The settings alone, for the benchmarks.
{SETTINGS}
