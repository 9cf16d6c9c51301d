-- Reading the journal, and in the second half of this file, packing all logs.
--
-- A row of trib.journal packs up to 512 entries of one incarnation and one business day into arrays. So
-- `first_seq BETWEEN seq - 511 AND seq`, here and in other files, finds the row of an entry by index.
--
--   trib.journal ──trib.shape_journal()──> trib.whole_journal   its rows, with what is in the archive
--                                          trib.entry           one row for each entry
--                                          trib.account_entry   an account's live entries, by index
--                                          trib.entry_at()      one entry, by index
--                                          trib.entries_of()    a range of one journal, by index
--                                          trib.pack_journal()  joins the small rows of quiet days
--
-- An archived row has only some of its entries (schema/ledger/archive.sql). So read trib.journal and trib.account_entry
-- only for the kinds that stay live (B213). The others here return all entries, and so does trib.entries_of_account().
--
-- In trib-hq, only hq/io/db/journal.c knows the table.
--
-- Invariants
--   B15  The rows of an incarnation have the sequence numbers 1..booked_seq, each once (see B1 in migration 0004). No
--        constraint keeps rows from overlapping. Instead, whoever writes rows also moves booked_seq from their
--        beginning to their end, in the same transaction. `books check` verifies this.

-- Generates the views and functions of the diagram above from the array columns of trib.journal. Locks these views
-- exclusively. To add a column to all entries, add an array to trib.journal in migrations/, and add the column to
-- hq/io/db/journal.c.
CREATE OR REPLACE FUNCTION trib.shape_journal() RETURNS void LANGUAGE plpgsql AS $shape$
DECLARE
	names text[] := ARRAY(SELECT quote_ident(attname) FROM pg_attribute WHERE attndims > 0
		AND attrelid = 'trib.journal'::regclass AND NOT attisdropped AND attname <> 'bytes'
		ORDER BY attnum);
	unnested text := (SELECT string_agg(format('unnest(j.%1$s) AS %1$s', n), ', ') FROM unnest(names) n);
	texts text[] := ARRAY(SELECT quote_ident(attname) FROM pg_attribute WHERE atttypid = 'text[]'::regtype
		AND attrelid = 'trib.journal'::regclass AND NOT attisdropped ORDER BY attnum);
	unnested_texts text := (SELECT string_agg(format('unnest(j.%1$s) AS %1$s', n), ', ')
		FROM unnest(texts) n);
	plain text := (SELECT string_agg(format('array_cat(j.%1$s, ''{}'') AS %1$s', n), ', ')
		FROM unnest(names) n WHERE n <> ALL (texts));
	picked text := (SELECT string_agg(CASE WHEN n = ANY (texts) THEN format('e.%1$s', n)
		ELSE format('e.%1$s[e.seq - e.first_seq + 1] AS %1$s', n) END, ', ') FROM unnest(names) n);
	elements text := (SELECT string_agg(format('e.%1$s', n), ', ') FROM unnest(names) n);
	of_position text := (SELECT string_agg(format('j.%1$s[p] AS %1$s', n), ', ') FROM unnest(names) n);
	arrays text := (SELECT string_agg(format('r.%1$s', n), ', ') FROM unnest(names) n);
	joined text := (SELECT string_agg(format('CASE WHEN count(e.%1$s) > 0 THEN'
		' array_agg(e.%1$s ORDER BY r.first_seq, e.n) END', n), ', ') FROM unnest(names) n);
	list text := array_to_string(names, ', ');
	archived text[] := array_remove(names, 'kind') || 'bytes'::text;
	whole text := (SELECT string_agg(CASE WHEN n = ANY (archived)
		THEN format('coalesce((a.r).%1$s, j.%1$s) AS %1$s', n) ELSE 'j.' || n END, ', ') FROM unnest(names) n);
	whole_of_position text := (SELECT string_agg(CASE WHEN n = ANY (archived)
		THEN format('coalesce((j.r).%1$s, j.%1$s)', n) ELSE 'j.' || n END, ')[p], (')
		FROM unnest(names) n);
	kept text := (SELECT string_agg(format('r.%1$s := (SELECT CASE WHEN %2$s OR count(v) FILTER (WHERE is_kept) > 0'
		' THEN array_agg(CASE WHEN is_kept THEN v END ORDER BY n) END'
		' FROM unnest(r.%1$s) WITH ORDINALITY u(v, n), LATERAL (SELECT n = ANY (positions) AS is_kept) k);',
		n, (n IN ('bytes', 'amount'))::text), ' ') FROM unnest(archived) n);
BEGIN
	-- trib.whole_journal. Each archived row that a query visits costs a query of the archive, unless it needs only
	-- the columns that stay live. So select rows by constants, or in a subquery with OFFSET 0.
	EXECUTE format('CREATE OR REPLACE VIEW trib.whole_journal AS'
		' SELECT j.store, j.incarnation, j.first_seq, j.last_seq, j.business_day, j.head, j.archive_hash,'
		' coalesce((a.r).bytes, j.bytes) AS bytes, %s'
		' FROM trib.journal j CROSS JOIN LATERAL (SELECT CASE WHEN j.archive_hash IS NOT NULL THEN'
		' trib.read_archive(NULL::trib.journal, j.store, j.incarnation, j.first_seq, j.archive_hash, NULL)'
		' END AS r OFFSET 0) a', whole);

	-- trib.keep_entries() returns a whole row as an archived one, with the entries at these positions. An array
	-- without a value becomes null, unless its column is NOT NULL.
	EXECUTE format('CREATE OR REPLACE FUNCTION trib.keep_entries(r trib.journal, positions integer[])'
		' RETURNS trib.journal LANGUAGE plpgsql IMMUTABLE AS $$ BEGIN %s RETURN r; END $$', kept);

	-- trib.entry. An unnested array is read even if nobody selects its column. So only the arrays of text are
	-- unnested, where finding one element means walking over all before it. array_cat() with OFFSET 0 decompresses
	-- each of the others once for a row. The store's code is a column, so that a filter on it reads only that
	-- store's rows.
	EXECUTE format('CREATE OR REPLACE VIEW trib.entry AS'
		' SELECT e.store, e.incarnation, e.seq, e.business_day, e.code, e.first_seq, e.last_seq,'
		' e.bytes[e.seq - e.first_seq + 1] AS bytes, %s FROM (SELECT j.store, j.incarnation,'
		' j.business_day, s.code, j.first_seq, j.last_seq, j.bytes, a.*,'
		' generate_series(j.first_seq, j.last_seq) AS seq, %s'
		' FROM trib.whole_journal j LEFT JOIN trib.store s USING (store)'
		' CROSS JOIN LATERAL (SELECT %s OFFSET 0) a) e',
		picked, unnested_texts, plain);

	-- trib.entries_of() returns the entries up to to_seq, from the beginning of the row that has from_seq.
	EXECUTE format('CREATE OR REPLACE FUNCTION trib.entries_of(store integer, incarnation integer,'
		' from_seq bigint, to_seq bigint) RETURNS SETOF trib.entry LANGUAGE sql STABLE AS $$'
		' SELECT e.store, e.incarnation, e.seq, e.business_day, NULL::text, e.first_seq,'
		' e.last_seq, e.bytes[e.seq - e.first_seq + 1], %s FROM (SELECT j.store, j.incarnation,'
		' j.business_day, j.first_seq, j.last_seq, j.bytes,'
		' generate_series(j.first_seq, j.last_seq) AS seq, %s FROM trib.whole_journal j'
		' WHERE j.store = $1 AND j.incarnation = $2 AND j.first_seq BETWEEN $3 - 511 AND $4'
		' AND j.last_seq >= $3) e WHERE e.seq <= $4 $$', elements, unnested);

	-- Filter trib.account_entry by its column `of`. It then finds the account's rows by index.
	EXECUTE format('CREATE OR REPLACE VIEW trib.account_entry AS'
		' SELECT a.account AS of, j.store, j.incarnation, j.first_seq + p - 1 AS seq,'
		' j.business_day, j.bytes[p] AS bytes, %s'
		' FROM trib.account a JOIN trib.journal j ON j.account @> ARRAY[a.account]'
		' CROSS JOIN LATERAL unnest(array_positions(j.account, a.account)) AS p', of_position);

	-- trib.entry_at() returns one entry, or no row. It needs the archive only if the entry is not live, and the
	-- caller selects more than its position, day and kind.
	EXECUTE format('CREATE OR REPLACE FUNCTION trib.entry_at(store integer, incarnation integer,'
		' seq bigint) RETURNS SETOF trib.entry LANGUAGE sql STABLE AS $$'
		' SELECT j.store, j.incarnation, $3, j.business_day, NULL::text, j.first_seq, j.last_seq,'
		' (coalesce((j.r).bytes, j.bytes))[p], (%s)[p] FROM (SELECT *,'
		' CASE WHEN j.archive_hash IS NOT NULL AND j.bytes[$3 - j.first_seq + 1] IS NULL THEN'
		' trib.read_archive(NULL::trib.journal, $1, $2, j.first_seq, j.archive_hash, $3) END AS r'
		' FROM trib.journal j WHERE j.store = $1'
		' AND j.incarnation = $2 AND j.first_seq BETWEEN $3 - 511 AND $3 AND j.last_seq >= $3'
		' ORDER BY j.first_seq DESC LIMIT 1) j'
		' CROSS JOIN LATERAL (SELECT ($3 - j.first_seq + 1)::integer AS p) x $$', whole_of_position);

	-- trib.pack_journal() joins the first loose row of a day before `until` with the rows that follow it, up to
	-- 512 entries and 1 MiB. It returns how many entries it looked at, or 0 if all those days are packed.
	EXECUTE format('CREATE OR REPLACE FUNCTION trib.pack_journal(until date) RETURNS integer'
		' LANGUAGE plpgsql AS $$'
		' DECLARE f record; last bigint;'
		' BEGIN'
		' SELECT * INTO f FROM (SELECT store, incarnation, business_day, first_seq FROM trib.journal'
		' WHERE is_loose AND business_day < until'
		' ORDER BY business_day, store, incarnation, first_seq LIMIT 1) j;'
		' IF NOT FOUND THEN RETURN 0; END IF;'
		' SELECT max(r.last_seq) INTO last FROM (SELECT j.last_seq, bool_and(j.is_next) OVER w'
		' AND (sum(j.size) OVER w <= 1048576 OR j.first_seq = f.first_seq) AS fits'
		' FROM (SELECT first_seq, last_seq, (SELECT sum(length(b)) FROM unnest(bytes) b) AS size,'
		' first_seq = f.first_seq'
		' OR first_seq = lag(last_seq) OVER (ORDER BY first_seq) + 1 AS is_next'
		' FROM trib.journal WHERE store = f.store AND incarnation = f.incarnation'
		' AND first_seq BETWEEN f.first_seq AND f.first_seq + 511 AND is_loose'
		' AND business_day = f.business_day) j WINDOW w AS (ORDER BY j.first_seq)) r'
		' WHERE r.fits AND r.last_seq < f.first_seq + 512;'
		' WITH r AS (DELETE FROM trib.journal WHERE store = f.store AND incarnation = f.incarnation'
		' AND first_seq BETWEEN f.first_seq AND last RETURNING *)'
		' INSERT INTO trib.journal (store, incarnation, first_seq, last_seq, business_day, is_loose,'
		' head, bytes, %s)'
		' SELECT f.store, f.incarnation, f.first_seq, last, f.business_day, false,'
		' (SELECT r.head FROM r WHERE r.last_seq = last),'
		' array_agg(e.bytes ORDER BY r.first_seq, e.n), %s'
		' FROM r CROSS JOIN LATERAL unnest(r.bytes, %s) WITH ORDINALITY AS e(bytes, %s, n);'
		' RETURN last - f.first_seq + 1;'
		' END $$', list, joined, arrays, list);
END
$shape$;
SELECT trib.shape_journal();

-- Returns all entries of an account, live or archived, in no order.
CREATE OR REPLACE FUNCTION trib.entries_of_account(of uuid)
RETURNS SETOF trib.entry_of_account
LANGUAGE sql STABLE AS $$
	SELECT store, incarnation, seq, business_day, bytes, kind, at, account, amount, order_no, operator, cancels
	FROM trib.account_entry j
	WHERE j.of = $1
	UNION ALL
	SELECT * FROM trib.archived_entries($1, NULL)
$$;

-- Returns what is needed to compute the hash chain's head at an entry, in the order of `n`. If a journal row ends at
-- the entry, the result is that row's head. Otherwise the result is the row's entries up to this one, each with the
-- head of the row before (null at the beginning of the journal).
CREATE OR REPLACE FUNCTION trib.chain_to(store integer, incarnation integer, seq bigint)
RETURNS TABLE (n bigint, head bytea, bytes bytea)
LANGUAGE sql STABLE AS $$
	SELECT 0, j.head, NULL
	FROM trib.journal j
	WHERE j.store = $1 AND j.incarnation = $2 AND j.first_seq BETWEEN $3 - 511 AND $3 AND j.last_seq = $3
	UNION ALL
	SELECT e.n, p.head, e.bytes
	FROM trib.whole_journal j
	CROSS JOIN LATERAL unnest(j.bytes[1:$3 - j.first_seq + 1]) WITH ORDINALITY AS e(bytes, n)
	LEFT JOIN LATERAL (
		SELECT p.head
		FROM trib.journal p
		WHERE p.store = $1 AND p.incarnation = $2 AND p.first_seq < j.first_seq
		ORDER BY p.first_seq DESC
		LIMIT 1
	) p ON true
	WHERE j.store = $1 AND j.incarnation = $2 AND j.first_seq BETWEEN $3 - 511 AND $3 AND j.last_seq > $3
$$;

-- Returns the bytes of all entries in one journal row. Appending an empty array decompresses them, and OFFSET 0 makes
-- this happen once instead of once for each entry that the caller takes. An entry that is not live is null.
CREATE OR REPLACE FUNCTION trib.bytes_of_row(store integer, incarnation integer, first_seq bigint)
RETURNS SETOF bytea[]
LANGUAGE sql STABLE ROWS 1 AS $$
	SELECT j.bytes || '{}'::bytea[]
	FROM trib.journal j
	WHERE (j.store, j.incarnation, j.first_seq) = ($1, $2, $3)
	OFFSET 0
$$;

-- One row for each entry. The journal names an order by the till's number. If a till's numbers restart each business
-- day, the lane and the day follow the number: '481 L3 2027-01-31'. The view shows these as three columns.
CREATE OR REPLACE VIEW book.journal_entry AS
	SELECT j.code AS store, j.incarnation, j.seq, j.at, j.business_day, trib.kind_name(j.kind) AS kind, j.account,
		split_part(j.order_no, ' ', 1) AS order_no,
		j.operator, j.amount, q.reason AS quarantined, trib.verb_name(j.cancels) AS cancels,
		substring(j.order_no FROM ' L([0-9]{1,4}) ')::integer AS order_lane,
		nullif(split_part(j.order_no, ' ', 3), '') AS order_day
	FROM trib.entry j
	LEFT JOIN trib.quarantine q USING (store, incarnation, seq)
	WHERE trib.sees_store(j.store);
SELECT trib.publish_view('journal_entry', 'tributary_report');

-- Each account, with the one that remains of it after merges. Unlike coalesce(), each half can be read by an index.
CREATE OR REPLACE VIEW trib.remaining_account AS
	SELECT account, account AS remaining FROM trib.account WHERE merged_into IS NULL
	UNION ALL
	SELECT account, merged_into FROM trib.account WHERE merged_into IS NOT NULL;

-- The columns of book.journal_entry for one account, whose entries are found by index. That view would read all.
-- The entries of a merged account appear under the remaining one.
CREATE OR REPLACE VIEW book.account_history AS
	SELECT s.code AS store, j.incarnation, j.seq, j.at, j.business_day, trib.kind_name(j.kind) AS kind,
		j.remaining AS account,
		split_part(j.order_no, ' ', 1) AS order_no,
		j.operator, j.amount, q.reason AS quarantined, trib.verb_name(j.cancels) AS cancels,
		substring(j.order_no FROM ' L([0-9]{1,4}) ')::integer AS order_lane,
		nullif(split_part(j.order_no, ' ', 3), '') AS order_day
	FROM (
		SELECT a.remaining, j.store, j.incarnation, j.seq, j.at, j.business_day, j.kind, j.order_no, j.operator,
			j.amount, j.cancels
		FROM trib.remaining_account a
		JOIN trib.account_entry j ON j.of = a.account
		UNION ALL
		SELECT a.remaining, j.store, j.incarnation, j.seq, j.at, j.business_day, j.kind, j.order_no, j.operator,
			j.amount, j.cancels
		FROM trib.remaining_account a, trib.archived_entries(a.account, NULL) j
		WHERE EXISTS (SELECT FROM trib.archive) -- otherwise no account is looked at
	) j
	JOIN trib.store s USING (store)
	LEFT JOIN trib.quarantine q USING (store, incarnation, seq)
	WHERE trib.sees_store(j.store);
SELECT trib.publish_view('account_history', 'tributary_report');

-- Replaces the function that trib.guard_view() has just generated. A regional login gets all rows of its stores before
-- its filter for an account applies. Then it is faster to read them in journal order than account by account.
CREATE OR REPLACE FUNCTION trib_report.account_history()
RETURNS SETOF trib_report.account_history
LANGUAGE sql STABLE SECURITY DEFINER
SET search_path = pg_catalog, pg_temp
SET client_min_messages = error AS $$
	SELECT j.store, j.incarnation, j.seq, j.at, j.business_day, j.kind, coalesce(m.merged_into, j.account),
		j.order_no, j.operator, j.amount, j.quarantined, j.cancels, j.order_lane, j.order_day
	FROM trib_report.journal_entry j
	LEFT JOIN trib.account m ON m.account = j.account AND m.merged_into IS NOT NULL
	WHERE j.account IS NOT NULL
$$;

-- Packing the logs of past days. trib-hq's writer calls trib.pack_logs() again and again; each call is one transaction
-- of bounded size. docs/internals/ledger/books.md has the design.
--
--   trib.journal      ──trib.pack_journal()───> trib.journal           small rows are joined
--   trib.down_log     ──trib.pack_down_log()──> trib.packed_down_log   one head and signature for many messages
--   trib.signed_head  ──trib.pack_heads()─────> trib.packed_head       one signature is kept of many
--   trib.booking      ──trib.pack_bookings()──> trib.packed_booking    all numbers and times are kept
--
-- Each function begins behind its last packed row. So it never walks over the index entries of rows that it has
-- deleted, which stay until the next vacuum.
--
-- Invariants
--   B200  Each down message and each booking is in exactly one of its two tables (B6 holds for both together). One
--         transaction deletes it from the first and adds it to the second. Only archiving changes a packed row.
--   B201  An incarnation's last signed head is never deleted, and each down message has a signature at the end of its
--         row. So packing leaves no entry or message without a signature that had one.
--   B202  These rows stay where they are, so that their readers need only the first table: messages with a part of
--         the rules, messages in trib.redo, the newest booking, and bookings that the tier review has not read.

-- Returns whether a row of this time may be packed. A time in the future comes from a clock that was wrong, and must
-- not hold up the rows behind it.
CREATE OR REPLACE FUNCTION trib.is_old(at timestamptz, until date) RETURNS boolean LANGUAGE sql STABLE
	RETURN at < until OR at > now() + interval '1 day';

-- Packs an incarnation's next old messages that the store has applied into one row. Returns their number, or 0 if there
-- are none. A row is later sent as one batch, so it has at most 200 messages (RELAY_DOWN_BATCH) and, unless it has only
-- one, 8 KiB (SYNC_SIGNED_MAX_BYTES).
CREATE OR REPLACE FUNCTION trib.pack_down_log(node integer, incarnation_no integer, applied_seq bigint, until date)
RETURNS integer
LANGUAGE plpgsql AS $$
DECLARE
	first bigint;
	last bigint;
BEGIN
	SELECT d.seq
	INTO first
	FROM trib.down_log d
	WHERE d.store = node AND d.incarnation = incarnation_no AND d.part IS NULL
		AND d.seq > (
			SELECT coalesce(max(last_seq), 0)
			FROM trib.packed_down_log
			WHERE store = node AND incarnation = incarnation_no
		)
		AND NOT EXISTS (
			SELECT FROM trib.redo r WHERE (r.store, r.incarnation, r.seq) = (node, incarnation_no, d.seq)
		)
	ORDER BY d.seq
	LIMIT 1;

	WITH candidates AS (
		SELECT d.seq, length(d.bytes) AS size,
			d.part IS NULL AND r.seq IS NULL AND trib.is_old(d.at, until)
				AND d.seq = first - 1 + row_number() OVER (ORDER BY d.seq) AS may_move
		FROM trib.down_log d
		LEFT JOIN trib.redo r USING (store, incarnation, seq)
		WHERE d.store = node AND d.incarnation = incarnation_no
			AND d.seq BETWEEN first AND least(first + 199, applied_seq)
	),
	runs AS (
		SELECT seq, bool_and(may_move) OVER w AND (sum(size) OVER w <= 8192 OR seq = first) AS fits
		FROM candidates
		WINDOW w AS (ORDER BY seq)
	)
	SELECT max(seq) INTO last FROM runs WHERE fits;
	IF last IS NULL THEN
		RETURN 0;
	END IF;

	WITH moved AS (
		DELETE FROM trib.down_log
		WHERE store = node AND incarnation = incarnation_no AND seq BETWEEN first AND last
		RETURNING *
	)
	INSERT INTO trib.packed_down_log (store, incarnation, last_seq, head, signed, messages, verified_at)
	SELECT node, incarnation_no, last, (SELECT head FROM moved WHERE seq = last),
		(SELECT signed FROM moved WHERE seq = last),
		array_agg(bytes ORDER BY seq),
		CASE WHEN bool_or(is_time_verified) THEN
			array_agg(CASE WHEN is_time_verified THEN at END ORDER BY seq)
		END
	FROM moved;
	RETURN last - first + 1;
END
$$;

-- Of the signed heads of an incarnation's next 512 entries, keeps the last and deletes the others. Returns how many
-- there were, and whether later ones exist.
CREATE OR REPLACE FUNCTION trib.pack_heads(node integer, incarnation_no integer, OUT n integer, OUT has_more boolean)
LANGUAGE plpgsql AS $$
DECLARE
	first bigint := (
		SELECT min(seq)
		FROM trib.signed_head
		WHERE store = node AND incarnation = incarnation_no AND seq > (
			SELECT coalesce(max(seq), 0) FROM trib.packed_head
			WHERE store = node AND incarnation = incarnation_no
		)
	);
BEGIN
	WITH moved AS (
		DELETE FROM trib.signed_head
		WHERE store = node AND incarnation = incarnation_no AND seq BETWEEN first AND first + 511
		RETURNING *
	),
	kept AS (
		INSERT INTO trib.packed_head (store, incarnation, seq, signed)
		SELECT store, incarnation, seq, signed FROM moved ORDER BY seq DESC LIMIT 1
	)
	SELECT count(*) INTO n FROM moved;

	has_more := EXISTS (
		SELECT FROM trib.signed_head WHERE store = node AND incarnation = incarnation_no AND seq > first + 511
	);
END
$$;

-- Returns the checksum of a row. Nobody signs a booking's number and time, so `books check` has only this to find a
-- damaged one.
CREATE OR REPLACE FUNCTION trib.hash_bookings(b trib.packed_booking) RETURNS bytea LANGUAGE sql STABLE AS $$
	SELECT sha256(
		int8send(b.last_no) || array_send(b.nos) || array_send(b.stores) || array_send(b.incarnations)
			|| array_send(b.from_seqs) || array_send(b.counts) || array_send(b.ats)
	)
$$;

-- Packs up to 1,000 of the oldest bookings into one row. Returns their number, or 0 if none is old.
CREATE OR REPLACE FUNCTION trib.pack_bookings(until date) RETURNS integer LANGUAGE plpgsql AS $$
DECLARE
	after bigint := (SELECT coalesce(max(last_no), 0) FROM trib.packed_booking);
	most bigint := least(
		(SELECT max(no) - 1 FROM trib.booking), (SELECT booking FROM trib.tier_review WHERE asked <> '')
	);
	packed trib.packed_booking;
BEGIN
	SELECT max(no) FILTER (WHERE trib.is_old(at, until))
	INTO packed.last_no
	FROM (SELECT no, at FROM trib.booking WHERE no > after AND no <= most ORDER BY no LIMIT 1000) b;

	WITH moved AS (DELETE FROM trib.booking WHERE no > after AND no <= packed.last_no RETURNING *)
	SELECT array_agg(no ORDER BY no), array_agg(store ORDER BY no), array_agg(incarnation ORDER BY no),
		array_agg(from_seq ORDER BY no), array_agg(to_seq - from_seq + 1 ORDER BY no), array_agg(at ORDER BY no)
	INTO packed.nos, packed.stores, packed.incarnations, packed.from_seqs, packed.counts, packed.ats
	FROM moved;
	IF packed.nos IS NULL THEN
		RETURN 0;
	END IF;

	packed.hash := trib.hash_bookings(packed);
	INSERT INTO trib.packed_booking SELECT packed.*;
	RETURN cardinality(packed.nos);
END
$$;

-- Returns the bookings with a number above `after`, packed or not, in no order.
CREATE OR REPLACE FUNCTION trib.bookings_after(after bigint)
RETURNS TABLE (no bigint, store integer, incarnation integer, from_seq bigint, to_seq bigint, at timestamptz)
LANGUAGE sql STABLE AS $$
	SELECT no, store, incarnation, from_seq, to_seq, at
	FROM trib.booking
	WHERE no > after
	UNION ALL
	SELECT no, store, incarnation, from_seq, from_seq + count - 1, at
	FROM (
		SELECT unnest((p).nos) AS no, unnest((p).stores) AS store, unnest((p).incarnations) AS incarnation,
			unnest((p).from_seqs) AS from_seq, unnest((p).counts) AS count, unnest((p).ats) AS at
		FROM (SELECT packed FROM trib.whole_booking WHERE last_no > after OFFSET 0) w(p) -- reads each row once
	) b
	WHERE no > after
$$;

-- Returns whether trib.pack_logs() has work for the days before `until`. One pass a day goes through the incarnations,
-- and then packs the bookings. It begins only if a booking is old.
CREATE OR REPLACE FUNCTION trib.is_packing_due(until date) RETURNS boolean LANGUAGE plpgsql STABLE AS $$
BEGIN
	RETURN EXISTS (SELECT FROM trib.journal WHERE is_loose AND business_day < until)
		OR (SELECT (store, incarnation) <> (0, 0) FROM trib.packing)
		OR (SELECT packed_until FROM trib.packing) IS DISTINCT FROM until AND coalesce((
			SELECT trib.is_old(at, until)
			FROM trib.booking
			WHERE no > (SELECT coalesce(max(last_no), 0) FROM trib.packed_booking)
			ORDER BY no
			LIMIT 1
		), false);
END
$$;

-- Does one step of packing the days before `until`: one row of the journal, or about 500 rows of the other logs.
-- Returns whether more may be due. Locks trib.packing, because the last step of a killed trib-hq may still be running.
CREATE OR REPLACE FUNCTION trib.pack_logs(until date) RETURNS boolean LANGUAGE plpgsql SET jit = off AS $$
DECLARE
	p trib.packing;
	i record;
	heads record;
	n integer;
	work integer := 0;
BEGIN
	SELECT * INTO p FROM trib.packing FOR UPDATE;
	IF trib.pack_journal(until) > 0 THEN
		RETURN true;
	ELSIF NOT trib.is_packing_due(until) THEN
		RETURN false;
	END IF;

	WHILE work < 500 LOOP
		SELECT store, incarnation, down_applied
		INTO i
		FROM trib.incarnation_status
		WHERE (store, incarnation) >= (p.store, p.incarnation)
		ORDER BY store, incarnation
		LIMIT 1;

		IF NOT FOUND THEN
			n := trib.pack_bookings(until);
			IF n = 0 THEN
				UPDATE trib.packing SET packed_until = until, store = 0, incarnation = 0;
				RETURN false;
			END IF;
		ELSE
			n := trib.pack_down_log(i.store, i.incarnation, i.down_applied, until);
			IF n = 0 THEN
				heads := trib.pack_heads(i.store, i.incarnation);
				n := heads.n;
				p.store := i.store;
				p.incarnation := i.incarnation + (NOT heads.has_more)::integer;
			END IF;
		END IF;
		work := work + n + 20; -- a look that finds nothing costs about as much as 20 rows
	END LOOP;

	UPDATE trib.packing SET store = p.store, incarnation = p.incarnation;
	RETURN true;
END
$$;
