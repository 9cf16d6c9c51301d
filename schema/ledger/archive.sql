-- The archive: a second database for the packed logs of old months. docs/internals/ledger/archive.md has the design.
-- `tribctl archive setup` attaches it as the foreign tables of the schema trib_archive. Only this file names them.
--
--   a packed row ──trib.copy_row()──> copied ──the archive's backup──> trib.archive_row() ──> archived
--                                                                                                │
--   trib.whole_journal, trib.entry_at() and others <──trib.read_archive()────────────────────────┤
--   trib.entries_of_account() <──trib.archived_entries()─────────────────────────────────────────┤
--   one entry is live again <──trib.fetch_entry()────────────────────────────────────────────────┘
--
-- An archived row stays in its table with its key, its head and `archive_hash`. In a row of the journal, `kind` stays
-- whole. An entry of that row is live if its `bytes` are not null; of the others, all elements are null.
--
-- Invariants
--   B210 A row's contents leave the live database only after they were read back from the archive, and a backup of the
--        archive has them.
--   B211 A row's key in the archive is the hash of its contents. So no write changes what another row, or another copy
--        of the live database, relies on.
--   B212 Whoever reads archived contents gets exactly those that were archived, or an error: TB013 if the archive does
--        not answer, TB014 if it lacks them or has changed them.
--   B213 The kinds for which trib.is_archivable() is false stay live, as do cancellations and entries in quarantine. So
--        the statements that need only those read trib.journal or trib.account_entry, and never the archive.
--   B214 A session that a till may wait for never queries the archive. It has the setting trib.archive, and gets TB012.
--   B215 trib.archived_account has the number and the digest of each account's entries in archived rows.

-- Returns whether entries of this kind leave the live database. These are the frequent kinds that no grant reads.
CREATE OR REPLACE FUNCTION trib.is_archivable(kind smallint) RETURNS boolean LANGUAGE sql IMMUTABLE
	RETURN kind = ANY (trib.kind_nos('top_up', 'sale', 'points_redeemed', 'slices_returned', 'receipt_handed_over',
		'recall_refused', 'shift', 'stock', 'pin_event', 'granted', 'tier_changed', 'moved', 'coupon_issued',
		'rewarded'));

-- Returns the value by which Citus distributes a row: its store. HQ's journal and the bookings, which count as store 0,
-- are too large for one worker, and are spread by their numbers.
CREATE OR REPLACE FUNCTION trib.shard_of(store integer, seq bigint) RETURNS integer LANGUAGE sql IMMUTABLE
	RETURN CASE store WHEN 0 THEN -1 - (seq >> 20)::integer ELSE store END;

-- Returns the columns of a log's table, in their order.
CREATE OR REPLACE FUNCTION trib.columns_of(log regtype)
RETURNS TABLE (no smallint, log_name name, name name, is_text boolean)
LANGUAGE sql STABLE AS $$
	SELECT a.attnum, t.typname, a.attname, a.atttypid IN ('text'::regtype, 'text[]'::regtype)
	FROM pg_type t
	JOIN pg_attribute a ON a.attrelid = t.typrelid
	WHERE t.oid = log AND a.attnum > 0 AND NOT a.attisdropped
	ORDER BY a.attnum
$$;

-- Returns the SHA-256 of a log's row, without `archive_hash`. It leaves out null columns, so a column that a later
-- version adds does not change it. It depends on no setting of the session.
CREATE OR REPLACE FUNCTION trib.hash_row(r anyelement) RETURNS bytea LANGUAGE plpgsql STABLE AS $$
DECLARE
	hash bytea;
BEGIN
	EXECUTE (
		SELECT format('SELECT sha256(%s) FROM unnest(ARRAY[$1]) r', string_agg(format(
			'CASE WHEN r.%1$I IS NULL THEN '''' ELSE %1$L || record_send(ROW(%2$s)) END', c.name,
			format(CASE WHEN c.is_text THEN 'convert_to(r.%I::text, ''UTF8'')' ELSE 'r.%I' END, c.name)
		), ' || ' ORDER BY c.name))
		FROM trib.columns_of(pg_typeof(r)) c
		WHERE c.name <> 'archive_hash'
	) INTO hash USING r;
	RETURN hash;
END
$$;

-- Returns 64 bits of the SHA-256 of a key and an entry. The archive never gets the key. With it, the archive could
-- compute other entries whose digests have the same XOR.
CREATE OR REPLACE FUNCTION trib.digest_entry(key uuid, e trib.entry_of_account)
RETURNS bigint
LANGUAGE sql STABLE AS $$
	SELECT ('x' || encode(substr(sha256(uuid_send(key) || record_send(ROW(
		e.store, e.incarnation, e.seq, e.business_day, e.bytes, e.kind, e.at, e.account, e.amount,
		convert_to(e.order_no, 'UTF8'), convert_to(e.operator, 'UTF8'), e.cancels
	))), 1, 8), 'hex'))::bit(64)::bigint
$$;

-- Raises TB013 for an error of postgres_fdw. HQ's API recognizes the message by its first words.
CREATE OR REPLACE FUNCTION trib.fail_archive(message text, detail text) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
	RAISE EXCEPTION 'cannot read the archive: %', concat_ws(': ', message, nullif(split_part(detail, E'\n', 1), ''))
		USING ERRCODE = 'TB013';
END
$$;

-- Reading

-- Returns the archive's row with this hash, unverified, or a row of nulls. `log` is a null of the table's type. A
-- column that the archive does not have yet is null. Raises TB013.
CREATE OR REPLACE FUNCTION trib.find_in_archive(log anyelement, shard integer, hash bytea)
RETURNS anyelement
LANGUAGE plpgsql STABLE AS $$
DECLARE
	r ALIAS FOR $0;
	detail text;
BEGIN
	EXECUTE (
		SELECT format('SELECT %s FROM trib_archive.%I WHERE shard = $1 AND archive_hash = $2',
			string_agg(coalesce(quote_ident(a.attname), 'NULL'), ', ' ORDER BY c.no), min(c.log_name))
		FROM trib.columns_of(pg_typeof(log)) c
		LEFT JOIN pg_attribute a
			ON a.attrelid = format('trib_archive.%I', c.log_name)::regclass AND a.attname = c.name
	) INTO r USING shard, hash;
	RETURN r;
EXCEPTION WHEN OTHERS THEN
	GET STACKED DIAGNOSTICS detail = PG_EXCEPTION_DETAIL;
	PERFORM trib.fail_archive(SQLERRM, detail);
END
$$;

-- Returns the whole contents of an archived row (B212). `entry` is the seq of the only entry that the caller needs, or
-- null.
--
-- Raises TB012 if trib.archive is 'never', or if it is 'fetch' and there is such an entry (B214). The error's detail is
-- then the argument for trib.fetch_entry(), or empty.
--
-- The low COST keeps the plans of chains without an archive as they would be without this function.
CREATE OR REPLACE FUNCTION trib.read_archive(
	log anyelement, store integer, incarnation integer, seq bigint, hash bytea, entry bigint
)
RETURNS anyelement
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = pg_catalog, pg_temp SET client_min_messages = error COST 1 AS $$
DECLARE
	r ALIAS FOR $0;
	access text := current_setting('trib.archive', true);
BEGIN
	IF access = 'never' OR access = 'fetch' AND entry IS NOT NULL THEN
		RAISE EXCEPTION 'cannot read the archive: this session must not wait for it' USING ERRCODE = 'TB012',
			DETAIL = CASE WHEN entry IS NULL THEN '' ELSE ARRAY[store, incarnation, entry]::text END;
	END IF;
	r := trib.find_in_archive(log, trib.shard_of(store, seq), hash);
	-- The hash does not cover its own column, which trib.fetch_entry() writes into the live row.
	IF (trib.hash_row(r), r.archive_hash) IS DISTINCT FROM (hash, hash) THEN
		RAISE EXCEPTION 'cannot read the archive: it % a row of % (node %, incarnation %, number %)',
			CASE WHEN r.archive_hash IS NULL THEN 'lacks' ELSE 'has changed' END, pg_typeof(log), store,
			incarnation, seq USING ERRCODE = 'TB014';
	END IF;
	RETURN r;
END
$$;

-- Returns an account's entries that are not live (B212), in no order. It asks the archive only if the account has
-- archived entries from `from_day` on; null stands for all days. The archive may have rows that these books do not
-- name, for example after a restore, and their entries do not count. Raises TB012 if trib.archive is 'never'.
CREATE OR REPLACE FUNCTION trib.archived_entries(of uuid, from_day date)
RETURNS SETOF trib.entry_of_account
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error
COST 1 ROWS 1 AS $$
DECLARE
	wanted trib.archived_account;
	n bigint;
	digest bigint;
	entries trib.entry_of_account[];
	detail text;
BEGIN
	SELECT * INTO wanted FROM trib.archived_account WHERE account = of;
	IF NOT FOUND OR wanted.last_day < from_day THEN
		RETURN;
	ELSIF current_setting('trib.archive', true) = 'never' THEN
		RAISE EXCEPTION 'cannot read the archive: this session must not wait for it' USING ERRCODE = 'TB012';
	END IF;

	BEGIN
		-- EXECUTE makes the account a constant, so that the archive finds its rows by index.
		EXECUTE $query$
			WITH found AS MATERIALIZED (
				SELECT archive_hash, store, incarnation, first_seq, seq, ROW(
					store, incarnation, seq, business_day, bytes, kind, at, account, amount,
					order_no, operator, cancels
				)::trib.entry_of_account AS entry
				FROM trib_archive.entry
				WHERE accounts @> ARRAY[$1] AND account = $1
			)
			SELECT count(*), bit_xor(trib.digest_entry($2, f.entry)),
				array_agg(f.entry) FILTER (WHERE NOT j.is_live)
			FROM found f, LATERAL (
				SELECT j.bytes[f.seq - j.first_seq + 1] IS NOT NULL AS is_live
				FROM trib.journal j
				WHERE (j.store, j.incarnation, j.first_seq) = (f.store, f.incarnation, f.first_seq)
					AND j.archive_hash = f.archive_hash AND f.seq BETWEEN j.first_seq AND j.last_seq
				OFFSET 0
			) j
		$query$ INTO n, digest, entries USING of, (SELECT digest_key FROM trib.archive);
	EXCEPTION WHEN OTHERS THEN
		GET STACKED DIAGNOSTICS detail = PG_EXCEPTION_DETAIL;
		PERFORM trib.fail_archive(SQLERRM, detail);
	END;

	IF (n, digest) IS DISTINCT FROM (wanted.n_entries, wanted.digest) THEN
		RAISE EXCEPTION 'cannot read the archive: it % entries of an account',
			CASE WHEN n < wanted.n_entries THEN 'lacks' ELSE 'has changed' END USING ERRCODE = 'TB014';
	END IF;
	RETURN QUERY SELECT * FROM unnest(entries);
END
$$;

-- Returns whether one of these accounts has entries in archived rows.
CREATE OR REPLACE FUNCTION trib.has_archived_entries(accounts uuid[]) RETURNS boolean LANGUAGE sql STABLE AS $$
	SELECT EXISTS (SELECT FROM trib.archived_account WHERE account = ANY ($1))
$$;

-- The packed down messages and bookings with their contents, archived or not. trib.whole_journal is the same for the
-- journal. Each row that a query visits may cost a query of the archive, so select rows by their keys.
CREATE OR REPLACE VIEW trib.whole_down_log AS
	SELECT p.store, p.incarnation, p.last_seq, p.head, coalesce((a.r).signed, p.signed) AS signed,
		coalesce((a.r).messages, p.messages) AS messages
	FROM trib.packed_down_log p, LATERAL (
		SELECT CASE WHEN p.archive_hash IS NOT NULL THEN
			trib.read_archive(
				NULL::trib.packed_down_log, p.store, p.incarnation, p.last_seq, p.archive_hash, NULL
			)
		END AS r
		OFFSET 0 -- reads it once for all columns
	) a;

CREATE OR REPLACE VIEW trib.whole_booking AS
	SELECT p.last_no, p.hash, CASE
		WHEN p.archive_hash IS NULL THEN p
		ELSE trib.read_archive(NULL::trib.packed_booking, 0, 0, p.last_no, p.archive_hash, NULL)
	END AS packed
	FROM trib.packed_booking p;

-- Archiving

-- Returns the first day that is not archived, or null if nothing is. Months that are not closed stay.
CREATE OR REPLACE FUNCTION trib.archive_before() RETURNS date LANGUAGE plpgsql STABLE AS $$
BEGIN
	RETURN (
		SELECT least(
			(trib.month_of(trib.chain_today()) - a.after_months * interval '1 month')::date,
			trib.month_after(p.month)
		)
		FROM trib.archive a, (SELECT max(month) AS month FROM trib.period WHERE hash IS NOT NULL) p
		WHERE p.month IS NOT NULL
	);
END
$$;

-- Returns the archive's settings, and keeps others from changing archived rows until the transaction ends. Raises an
-- error if there is no archive, or if the login may not write the books.
CREATE OR REPLACE FUNCTION trib.lock_archive() RETURNS trib.archive LANGUAGE plpgsql AS $$
DECLARE
	a trib.archive;
BEGIN
	IF trib.is_for_user() OR NOT has_table_privilege(session_user, 'trib.journal', 'INSERT') THEN
		RAISE insufficient_privilege USING MESSAGE = 'only a login that may write the books may archive them';
	END IF;
	SELECT * INTO STRICT a FROM trib.archive FOR UPDATE;
	RETURN a;
END
$$;

-- Returns the positions, from 1, of a whole row's entries that stay live in any case (B213).
CREATE OR REPLACE FUNCTION trib.positions_kept(r trib.journal) RETURNS integer[] LANGUAGE sql IMMUTABLE AS $$
	SELECT ARRAY(
		SELECT n::integer
		FROM unnest(r.kind, r.cancels) WITH ORDINALITY e(kind, cancels, n)
		WHERE NOT trib.is_archivable(kind) OR cancels IS NOT NULL
	)
$$;

-- Returns the positions of an archived row's live entries.
CREATE OR REPLACE FUNCTION trib.positions_live(r trib.journal) RETURNS integer[] LANGUAGE sql IMMUTABLE AS $$
	SELECT ARRAY(SELECT n::integer FROM unnest(r.bytes) WITH ORDINALITY e(bytes, n) WHERE bytes IS NOT NULL)
$$;

-- Returns what a whole row adds to trib.archived_account.
CREATE OR REPLACE FUNCTION trib.accounts_in(r trib.journal)
RETURNS SETOF trib.archived_account
LANGUAGE sql STABLE AS $$
	SELECT e.account, count(*),
		bit_xor(trib.digest_entry((SELECT digest_key FROM trib.archive), ROW(
			r.store, r.incarnation, r.first_seq + e.n - 1, r.business_day, e.bytes, e.kind, e.at, e.account,
			e.amount, e.order_no, e.operator, e.cancels
		))),
		r.business_day, bool_or(e.kind = trib.kind_no('sale'))
	FROM unnest(r.bytes, r.kind, r.at, r.account, r.amount, r.order_no, r.operator, r.cancels)
		WITH ORDINALITY e(bytes, kind, at, account, amount, order_no, operator, cancels, n)
	WHERE e.account IS NOT NULL
	GROUP BY e.account
$$;

-- Replaces a row of the journal by a whole row's entries at these positions. trib.shape_journal() generates
-- trib.keep_entries(). The caller has locked the archive.
CREATE OR REPLACE FUNCTION trib.put_archived_row(whole trib.journal, positions integer[])
RETURNS void
LANGUAGE plpgsql AS $$
DECLARE
	r trib.journal := trib.keep_entries(whole, positions);
BEGIN
	DELETE FROM trib.journal WHERE (store, incarnation, first_seq) = (r.store, r.incarnation, r.first_seq);
	INSERT INTO trib.journal SELECT r.*;
END
$$;

-- Copies a row to the archive, unless it has been copied and waits. Returns whether it did. A row that the archive has
-- with this hash is replaced, because it may be damaged.
CREATE OR REPLACE FUNCTION trib.copy_row(r anyelement, node integer, incarnation_no integer, number bigint)
RETURNS boolean
LANGUAGE plpgsql AS $$
DECLARE
	table_name text := (SELECT min(c.log_name) FROM trib.columns_of(pg_typeof(r)) c);
	columns text := (
		SELECT string_agg(quote_ident(name), ', ')
		FROM trib.columns_of(pg_typeof(r))
		WHERE name <> 'archive_hash'
	);
	shard integer := trib.shard_of(node, number);
	row_hash bytea := trib.hash_row(r);
BEGIN
	INSERT INTO trib.archive_copy (log, store, incarnation, seq, hash)
	VALUES (table_name, node, incarnation_no, number, row_hash)
	ON CONFLICT DO NOTHING;
	IF NOT FOUND THEN
		RETURN false;
	END IF;

	EXECUTE format('DELETE FROM trib_archive.%I WHERE shard = $1 AND archive_hash = $2', table_name)
	USING shard, row_hash;
	EXECUTE format(
		'INSERT INTO trib_archive.%1$I (shard, archive_hash, %2$s) SELECT $1, $2, %2$s FROM unnest(ARRAY[$3])',
		table_name, columns
	) USING shard, row_hash, r;
	RETURN true;
END
$$;

-- Returns whether the archive has this copy of a live row (B210). If not, it forgets the copy and restarts the
-- pass, so the row is copied again and needs another backup. It must not copy the row itself: the archive commits
-- first, so after a crash the old note would count the new copy as backed up.
CREATE OR REPLACE FUNCTION trib.verify_copy(c trib.archive_copy, r anyelement) RETURNS boolean LANGUAGE plpgsql AS $$
BEGIN
	IF trib.hash_row(r) = c.hash
		AND trib.hash_row(trib.find_in_archive(r, trib.shard_of(c.store, c.seq), c.hash)) = c.hash
	THEN
		RETURN true;
	END IF;
	DELETE FROM trib.archive_copy WHERE no = c.no;
	UPDATE trib.archive SET pass_before = NULL, pass_log = NULL;
	RETURN false;
END
$$;

-- Removes the contents of a copied row from the live database, if the archive has them. A sale or top-up that has been
-- refunded or handed over stays live, because it is likely to be read again. So does the top-up of a package: HQ can
-- cancel that without a receipt, and the reports' worker then reads it. A lot's id is its entry's position.
CREATE OR REPLACE FUNCTION trib.archive_row(c trib.archive_copy) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	j trib.journal;
	positions integer[];
BEGIN
	IF c.log = 'journal' THEN
		SELECT * INTO STRICT j
		FROM trib.journal
		WHERE (store, incarnation, first_seq) = (c.store, c.incarnation, c.seq);
		IF NOT trib.verify_copy(c, j) THEN
			RETURN;
		END IF;

		j.archive_hash := c.hash;
		positions := trib.positions_kept(j) || ARRAY(
			SELECT (r.seq - j.first_seq + 1)::integer
			FROM trib.receipt r
			WHERE r.store = j.store AND r.incarnation = j.incarnation
				AND r.seq BETWEEN j.first_seq AND j.last_seq
			UNION ALL
			SELECT (t.lot - first_lot + 1)::integer
			FROM (SELECT (j.store::bigint << 42) | (j.incarnation::bigint << 32) | j.first_seq) l(first_lot)
			JOIN trib.lot_terms t ON t.lot BETWEEN first_lot AND first_lot + j.last_seq - j.first_seq
			WHERE j.kind[t.lot - first_lot + 1] = trib.kind_no('top_up')
		);
		PERFORM trib.put_archived_row(j, positions);

		INSERT INTO trib.archived_account AS a
		SELECT * FROM trib.accounts_in(j)
		ON CONFLICT (account) DO UPDATE
		SET n_entries = a.n_entries + excluded.n_entries, digest = a.digest # excluded.digest,
			last_day = greatest(a.last_day, excluded.last_day), has_sale = a.has_sale OR excluded.has_sale;

		UPDATE trib.archive
		SET n_entries = n_entries + cardinality(j.kind) - (SELECT count(DISTINCT p) FROM unnest(positions) p),
			last_day = greatest(last_day, j.business_day);
	ELSIF c.log = 'packed_down_log' THEN
		IF NOT trib.verify_copy(c, (
			SELECT p FROM trib.packed_down_log p
			WHERE (store, incarnation, last_seq) = (c.store, c.incarnation, c.seq)
		)) THEN
			RETURN;
		END IF;

		UPDATE trib.packed_down_log
		SET archive_hash = c.hash, signed = NULL, messages = NULL, verified_at = NULL
		WHERE (store, incarnation, last_seq) = (c.store, c.incarnation, c.seq);
	ELSE
		IF NOT trib.verify_copy(c, (SELECT p FROM trib.packed_booking p WHERE last_no = c.seq)) THEN
			RETURN;
		END IF;

		UPDATE trib.packed_booking
		SET archive_hash = c.hash, nos = NULL, stores = NULL, incarnations = NULL, from_seqs = NULL,
			counts = NULL, ats = NULL
		WHERE last_no = c.seq;
	END IF;

	UPDATE trib.archive_copy SET is_archived = true WHERE no = c.no;
	DELETE FROM trib.archive_copy
	WHERE no IN (SELECT no FROM trib.archive_copy WHERE is_archived AND log = c.log ORDER BY no DESC OFFSET 100);
END
$$;

-- Each of the next three functions goes on with the pass through one log, and returns the new state. It copies at most
-- 16 rows, and looks at no more than 500.

-- A row of the journal stays while it has an entry in quarantine, posts in a later month, or has not been read by the
-- workers that follow the journal.
CREATE OR REPLACE FUNCTION trib.copy_journal(a trib.archive) RETURNS trib.archive LANGUAGE plpgsql AS $$
DECLARE
	k record;
	n integer := 0;
BEGIN
	FOR k IN
		SELECT business_day, store, incarnation, first_seq, last_seq,
			archive_hash IS NULL AND NOT is_loose AS is_packed
		FROM trib.journal
		WHERE (business_day, store) >= (a.pass_day, a.pass_store) AND business_day < a.pass_before
			AND (business_day, store, incarnation, first_seq)
				> (a.pass_day, a.pass_store, a.pass_incarnation, a.pass_seq)
		ORDER BY business_day, store, incarnation, first_seq
		LIMIT 500
	LOOP
		SELECT k.business_day, k.store, k.incarnation, k.first_seq
		INTO a.pass_day, a.pass_store, a.pass_incarnation, a.pass_seq;
		CONTINUE WHEN NOT k.is_packed;
		CONTINUE WHEN EXISTS (
			SELECT FROM trib.quarantine q
			WHERE q.store = k.store AND q.incarnation = k.incarnation
				AND q.seq BETWEEN k.first_seq AND k.last_seq
			UNION ALL
			SELECT FROM trib.posting_days(k.store, k.incarnation, k.first_seq, k.last_seq, k.business_day)
			WHERE day >= a.pass_before
			UNION ALL
			SELECT FROM trib.report_backlog b
			WHERE b.store = k.store AND b.incarnation = k.incarnation AND b.from_seq <= k.last_seq
		);

		SELECT n + trib.copy_row(j, k.store, k.incarnation, k.first_seq)::integer
		INTO n
		FROM trib.journal j
		WHERE (store, incarnation, first_seq) = (k.store, k.incarnation, k.first_seq);
		EXIT WHEN n = 16;
	END LOOP;

	IF NOT FOUND THEN
		SELECT 'packed_down_log', 0, 0, 0 INTO a.pass_log, a.pass_store, a.pass_incarnation, a.pass_seq;
	END IF;
	RETURN a;
END
$$;

-- Ingest needs the newest message with a verified time that an incarnation has covered (G16), so its row stays. Field 4
-- of a message is its time in milliseconds.
CREATE OR REPLACE FUNCTION trib.copy_down_log(a trib.archive) RETURNS trib.archive LANGUAGE plpgsql AS $$
DECLARE
	p trib.packed_down_log;
	n integer := 0;
BEGIN
	FOR i IN 1..500 LOOP
		SELECT * INTO p
		FROM trib.packed_down_log
		WHERE (store, incarnation, last_seq) > (a.pass_store, a.pass_incarnation, a.pass_seq)
		ORDER BY store, incarnation, last_seq
		LIMIT 1;
		IF NOT FOUND THEN
			SELECT 'packed_booking', 0, 0, 0 INTO a.pass_log, a.pass_store, a.pass_incarnation, a.pass_seq;
			EXIT;
		END IF;

		SELECT p.store, p.incarnation, p.last_seq INTO a.pass_store, a.pass_incarnation, a.pass_seq;
		CONTINUE WHEN p.archive_hash IS NOT NULL;
		IF NOT trib.is_old(
			to_timestamp(trib.int_of(p.messages[cardinality(p.messages)], 4) / 1000), a.pass_before
		) THEN
			SELECT p.incarnation + 1, 0 INTO a.pass_incarnation, a.pass_seq;
			CONTINUE;
		END IF;
		CONTINUE WHEN p.verified_at IS NOT NULL AND NOT EXISTS (
			SELECT
			FROM trib.incarnation own
			JOIN trib.packed_down_log later USING (store, incarnation)
			WHERE (store, incarnation) = (p.store, p.incarnation) AND later.verified_at IS NOT NULL
				AND later.last_seq > p.last_seq AND later.last_seq <= own.covered_seq
		);

		n := n + trib.copy_row(p, p.store, p.incarnation, p.last_seq)::integer;
		EXIT WHEN n = 16;
	END LOOP;
	RETURN a;
END
$$;

CREATE OR REPLACE FUNCTION trib.copy_bookings(a trib.archive) RETURNS trib.archive LANGUAGE plpgsql AS $$
DECLARE
	p trib.packed_booking;
	n integer := 0;
BEGIN
	FOR i IN 1..500 LOOP
		SELECT * INTO p FROM trib.packed_booking WHERE last_no > a.pass_seq ORDER BY last_no LIMIT 1;
		IF NOT FOUND OR NOT trib.is_old(p.ats[cardinality(p.ats)], a.pass_before) THEN
			a.pass_log := NULL;
			EXIT;
		END IF;

		a.pass_seq := p.last_no;
		CONTINUE WHEN p.archive_hash IS NOT NULL;
		n := n + trib.copy_row(p, 0, 0, p.last_no)::integer;
		EXIT WHEN n = 16;
	END LOOP;
	RETURN a;
END
$$;

-- Does one bounded step: it archives copied rows that a backup has, or else copies further rows. Returns whether more
-- may be due. A pass through the logs begins when another month is old enough. Call trib.probe_archive() first. Locks
-- trib.archive.
CREATE OR REPLACE FUNCTION trib.archive_step()
RETURNS boolean
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET jit = off SET enable_seqscan = off AS $$
DECLARE
	a trib.archive := trib.lock_archive();
	c trib.archive_copy;
	before date := trib.archive_before();
BEGIN
	-- The archive has committed these in an earlier step, so each backup that begins from now on has them.
	UPDATE trib.archive_copy SET copied_at = clock_timestamp() WHERE copied_at IS NULL;

	FOR c IN
		SELECT *
		FROM (SELECT * FROM trib.archive_copy WHERE NOT is_archived ORDER BY no LIMIT 16) oldest
		WHERE copied_at < a.backup_began_at
	LOOP
		PERFORM trib.archive_row(c);
	END LOOP;
	IF FOUND THEN
		RETURN true;
	END IF;

	IF a.pass_before IS DISTINCT FROM before THEN
		SELECT before, CASE WHEN before IS NOT NULL THEN 'journal' END, '-infinity', 0, 0, 0
		INTO a.pass_before, a.pass_log, a.pass_day, a.pass_store, a.pass_incarnation, a.pass_seq;
	ELSIF a.pass_log IS NULL THEN
		RETURN false;
	END IF;
	a := CASE a.pass_log
		WHEN 'journal' THEN trib.copy_journal(a)
		WHEN 'packed_down_log' THEN trib.copy_down_log(a)
		WHEN 'packed_booking' THEN trib.copy_bookings(a)
		ELSE a
	END;
	UPDATE trib.archive
	SET (pass_before, pass_log, pass_day, pass_store, pass_incarnation, pass_seq)
		= (a.pass_before, a.pass_log, a.pass_day, a.pass_store, a.pass_incarnation, a.pass_seq);
	RETURN true;
END
$$;

-- Makes an entry live again, for ever, and returns true. `entry` is {store, incarnation, seq}. Does nothing if the
-- entry is live or does not exist. Raises TB013 and TB014. Locks trib.archive.
CREATE OR REPLACE FUNCTION trib.fetch_entry(entry bigint[])
RETURNS boolean
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
	j trib.journal;
BEGIN
	PERFORM trib.lock_archive();
	SELECT * INTO j
	FROM trib.journal
	WHERE store = entry[1]::integer AND incarnation = entry[2]::integer AND archive_hash IS NOT NULL
		AND first_seq BETWEEN entry[3] - 511 AND entry[3] AND last_seq >= entry[3]
		AND bytes[entry[3] - first_seq + 1] IS NULL;
	IF NOT FOUND THEN
		RETURN true;
	END IF;

	PERFORM trib.put_archived_row(
		trib.read_archive(j, j.store, j.incarnation, j.first_seq, j.archive_hash, NULL),
		trib.positions_live(j) || (entry[3] - j.first_seq + 1)::integer
	);
	UPDATE trib.archive SET n_entries = n_entries - 1;
	RETURN true;
END
$$;

-- Checking

-- Returns how many of the last archived rows of each log the archive lacks. If it was restored to an older state, these
-- are among the rows that it has lost. Raises TB013.
CREATE OR REPLACE FUNCTION trib.probe_archive()
RETURNS bigint
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
	table_name text;
	hashes bytea[];
	n bigint;
	n_lacking bigint := 0;
	detail text;
BEGIN
	FOREACH table_name IN ARRAY ARRAY['journal', 'packed_down_log', 'packed_booking'] LOOP
		hashes := ARRAY(SELECT hash FROM trib.archive_copy WHERE is_archived AND log = table_name);
		EXECUTE format('SELECT count(*) FROM trib_archive.%I WHERE archive_hash = ANY ($1)', table_name)
		INTO n USING hashes;
		n_lacking := n_lacking + cardinality(hashes) - n;
	END LOOP;
	RETURN n_lacking;
EXCEPTION WHEN OTHERS THEN
	GET STACKED DIAGNOSTICS detail = PG_EXCEPTION_DETAIL;
	PERFORM trib.fail_archive(SQLERRM, detail);
END
$$;

-- Returns what is wrong with an archived row, or null. `live` is the row, and `whole` what the archive has.
CREATE OR REPLACE FUNCTION trib.fault_of(live anyelement, whole anyelement) RETURNS text LANGUAGE plpgsql STABLE AS $$
BEGIN
	IF whole.archive_hash IS NULL THEN
		RETURN 'nothing';
	ELSIF trib.hash_row(whole) <> live.archive_hash THEN
		RETURN 'other contents';
	ELSIF pg_typeof(live) = 'trib.journal'::regtype THEN
		IF trib.keep_entries(whole, trib.positions_kept(whole) || trib.positions_live(live))
			IS DISTINCT FROM live
		THEN
			RETURN 'other entries in the live row';
		END IF;
	END IF;
	RETURN NULL;
END
$$;

-- Reads all archived rows, and returns the first 100 faults: rows that the archive lacks or has changed, and
-- live rows that differ from it. If there are none, it returns the accounts that violate B215. Raises TB013.
CREATE OR REPLACE FUNCTION trib.archive_faults()
RETURNS TABLE (location text, expected text, found text)
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
	n bigint;
BEGIN
	IF NOT EXISTS (SELECT FROM trib.archive) THEN
		RETURN;
	END IF;

	RETURN QUERY
	SELECT f.location, 'the archived row', f.fault
	FROM (
		SELECT format('journal of %s, incarnation %s, entries %s to %s', trib.party_name(store), incarnation,
				first_seq, last_seq),
			trib.fault_of(j, trib.find_in_archive(j, trib.shard_of(store, first_seq), archive_hash))
		FROM trib.journal j
		WHERE archive_hash IS NOT NULL
		UNION ALL
		SELECT format('down log of %s, incarnation %s, up to %s', trib.party_name(store), incarnation,
				last_seq),
			trib.fault_of(p, trib.find_in_archive(p, trib.shard_of(store, last_seq), archive_hash))
		FROM trib.packed_down_log p
		WHERE archive_hash IS NOT NULL
		UNION ALL
		SELECT format('bookings up to %s', last_no),
			trib.fault_of(b, trib.find_in_archive(b, trib.shard_of(0, last_no), archive_hash))
		FROM trib.packed_booking b
		WHERE archive_hash IS NOT NULL
		OFFSET 0 -- reads each row once
	) f(location, fault)
	WHERE f.fault IS NOT NULL
	LIMIT 100;
	GET DIAGNOSTICS n = ROW_COUNT;
	IF n > 0 THEN
		RETURN;
	END IF;

	RETURN QUERY
	WITH summed AS (
		SELECT x.account, sum(x.n_entries)::bigint AS n_entries, bit_xor(x.digest) AS digest,
			max(x.last_day) AS last_day, bool_or(x.has_sale) AS has_sale
		FROM (
			SELECT trib.read_archive(j, store, incarnation, first_seq, archive_hash, NULL) AS whole
			FROM trib.journal j
			WHERE archive_hash IS NOT NULL
			OFFSET 0 -- reads each row once
		) j, trib.accounts_in(j.whole) x
		GROUP BY x.account
	)
	SELECT 'archived entries of account ' || trib.format_account(account), x.expected, x.found
	FROM summed s
	FULL JOIN trib.archived_account a USING (account),
		LATERAL (
			VALUES (ROW(s.n_entries, s.digest, s.last_day, s.has_sale)::text,
				ROW(a.n_entries, a.digest, a.last_day, a.has_sale)::text)
		) x(expected, found)
	WHERE x.expected <> x.found
	LIMIT 100;
END
$$;
