-- What trib-crm reads of the books to follow them (CR2). These are functions, because a guarded view would not let a
-- condition reach the indexes of the journal.
--
-- Each is SECURITY DEFINER, and returns no row unless the login sees the whole chain (B12). None returns a card number,
-- a name or a phone number (CR1).

-- Returns how far each journal is booked.
CREATE OR REPLACE FUNCTION book.journal_heads()
RETURNS TABLE (node integer, incarnation integer, seq bigint)
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error AS $$
BEGIN
	RETURN QUERY
	SELECT i.store, i.incarnation, i.booked_seq FROM trib.incarnation i WHERE (SELECT trib.sees_chain());
END
$$;

-- Returns whether an account, or the one that it was merged into, is closed.
CREATE OR REPLACE FUNCTION book.is_closed(of uuid)
RETURNS boolean
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error AS $$
DECLARE
	root uuid := trib.root(of);
BEGIN
	RETURN EXISTS (SELECT FROM trib.account WHERE account = root AND status = 'closed') AND trib.sees_chain();
END
$$;

-- Returns the entries that wait in quarantine, or have been declared void.
CREATE OR REPLACE FUNCTION book.quarantined_entries()
RETURNS TABLE (node integer, incarnation integer, seq bigint)
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error AS $$
BEGIN
	RETURN QUERY SELECT q.store, q.incarnation, q.seq FROM trib.quarantine q WHERE (SELECT trib.sees_chain());
END
$$;

-- Returns the store, the day and the account of the sale that an entry cancels, or no row. The entry is 37 refund, or
-- 45 order_cancelled with of_incarnation (2) and of_seq (3). The bounds keep a forged number from raising an error.
CREATE OR REPLACE FUNCTION trib.cancelled_sale(node integer, incarnation integer, seq bigint)
RETURNS TABLE (store integer, day date, account uuid)
LANGUAGE plpgsql STABLE STRICT ROWS 1 AS $$
DECLARE
	origin bigint[];
BEGIN
	SELECT CASE e.kind
		WHEN trib.kind_no('refund') THEN trib.origin_of(ARRAY[node::bigint], e.kind, e.bytes)
		WHEN trib.kind_no('order_cancelled') THEN ARRAY[node, trib.int_of(body, 2), trib.int_of(body, 3)]
	END
	INTO origin
	FROM trib.entry_at($1, $2, $3) e, trib.field_of(e.bytes, 45) body;

	IF origin[1] BETWEEN 1 AND 1048575 AND origin[2] BETWEEN 1 AND 1048575 AND origin[3] > 0 THEN
		RETURN QUERY
		SELECT e.store, least(e.business_day, p.posting_day), e.account
		FROM trib.entry_at(origin[1]::integer, origin[2]::integer, origin[3]) e
		LEFT JOIN LATERAL trib.run_of(e.store, e.incarnation, e.seq) p ON true
		WHERE e.kind = trib.kind_no('sale');
	END IF;
END
$$;

-- Returns what an event says beyond the columns of its entry. 107 tier_changed has the tier (1), the former one (2) and
-- the others that hold (10). 120 card_changed has the action (1).
CREATE OR REPLACE FUNCTION trib.event_details(kind smallint, account uuid, bytes bytea)
RETURNS jsonb
LANGUAGE plpgsql IMMUTABLE AS $$
DECLARE
	body bytea := trib.field_of(bytes, kind);
BEGIN
	IF kind = trib.kind_no('tier_changed') THEN
		RETURN jsonb_build_object(
			'tier', convert_from(trib.field_of(body, 1), 'UTF8'),
			'was', convert_from(trib.field_of(body, 2), 'UTF8')
		) || jsonb_strip_nulls(jsonb_build_object(
			'other_tiers', (SELECT jsonb_agg(convert_from(x, 'UTF8')) FROM trib.fields_of(body, 10) x)
		));
	END IF;
	RETURN jsonb_build_object(
		'action', (ARRAY[
			'block', 'unblock', 'replace', 'link', 'merge', 'new_pin', 'send_back', NULL, 'close',
			'new_phone', 'transfer', 'pause', 'resume', 'extend', 'receive'
		])
			[trib.int_of(body, 1)],
		'merged', CASE WHEN trib.int_of(body, 1) = 5 THEN trib.format_account(account) END
	);
END
$$;

-- Returns the entries of these ranges that have an account or are in quarantine, by index. Only `with_events` reads
-- the entries' bytes.
--
-- A cancellation counts on the day of its sale, and a refund on its own day. An entry that a wrong clock has dated
-- ahead counts on its posting day. The kinds are 36 sale, 37 refund, 45 order_cancelled and 51 reversal, whose field 3
-- is a refund. The verb 3 is a sale.
--
-- An event's id is the hash of the entry's Decision (27), or else of the entry (CR4).
-- The moves between holders have no event: 42 slices_returned, 43 receipt_handed_over, 44 recall_refused,
-- 56 debt_returned, 103 granted, 112 released and 121 moved.
--
-- OFFSET 0 makes the planner look up each range by index.
CREATE OR REPLACE FUNCTION book.entries(ranges crm.range[], with_events boolean)
RETURNS SETOF crm.entry
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = pg_catalog, pg_temp SET client_min_messages = error SET jit = off SET work_mem = '32MB'
SET plan_cache_mode = force_generic_plan SET enable_seqscan = off AS $$
BEGIN
	RETURN QUERY
	WITH listed AS (
		SELECT r.node, r.incarnation, j.first_seq + e.n - 1 AS seq, j.business_day,
			e.kind, e.account, e.amount, e.cancels, e.at, e.order_no, e.bytes
		FROM unnest(ranges) r
		CROSS JOIN LATERAL (
			SELECT *
			FROM trib.whole_journal j
			WHERE j.store = r.node AND j.incarnation = r.incarnation
				AND j.first_seq BETWEEN r.from_seq - 511 AND r.to_seq AND j.last_seq >= r.from_seq
			OFFSET 0
		) j
		CROSS JOIN LATERAL unnest(
			j.kind, j.account, j.amount, j.cancels, CASE WHEN with_events THEN j.at END,
			CASE WHEN with_events THEN j.order_no END, CASE WHEN with_events THEN j.bytes END
		) WITH ORDINALITY e(kind, account, amount, cancels, at, order_no, bytes, n)
		WHERE j.first_seq + e.n - 1 BETWEEN r.from_seq AND r.to_seq AND (SELECT trib.sees_chain())
	),
	signed AS (
		SELECT e.*, q.seq IS NOT NULL AS is_quarantined,
			CASE
				WHEN q.seq IS NOT NULL OR with_events THEN NULL
				WHEN e.kind = trib.kind_no('sale') THEN 1
				WHEN e.kind = trib.kind_no('refund')
					OR e.kind = trib.kind_no('order_cancelled') AND e.cancels = 3 THEN -1
				WHEN e.kind = trib.kind_no('reversal') THEN (
					SELECT 1
					FROM trib.entry_at(e.node, e.incarnation, e.seq) x
					WHERE trib.field_of(trib.field_of(x.bytes, 51), 3) IS NOT NULL
				)
			END AS sign,
			with_events AND q.seq IS NULL
				AND e.kind <> ALL (trib.kind_nos('slices_returned', 'receipt_handed_over',
					'recall_refused', 'debt_returned', 'granted', 'released', 'moved')) AS has_event
		FROM listed e
		LEFT JOIN LATERAL (
			SELECT x.seq FROM trib.quarantine x
			WHERE (x.store, x.incarnation, x.seq) = (e.node, e.incarnation, e.seq)
			OFFSET 0
		) q ON true
		OFFSET 0
	),
	located AS (
		SELECT e.*, coalesce(e.account, sale.account) AS owner, coalesce(sale.store, e.node) AS sold_in,
			CASE WHEN e.sign IS NOT NULL THEN coalesce(sale.day, least(
				e.business_day, (SELECT p.posting_day FROM trib.run_of(e.node, e.incarnation, e.seq) p)
			)) END AS day,
			CASE
				WHEN e.kind = trib.kind_no('sale') THEN 1
				WHEN sale.day IS NOT NULL THEN -1
				ELSE 0
			END AS orders
		FROM signed e
		LEFT JOIN LATERAL (
			SELECT * FROM trib.cancelled_sale(e.node, e.incarnation, e.seq)
			WHERE e.sign = -1 AND e.cancels = 3
			OFFSET 0
		) sale ON true
	)
	SELECT e.node, e.incarnation, e.seq, e.is_quarantined, trib.kind_name(e.kind),
		coalesce(
			(SELECT merged_into FROM trib.account WHERE account = e.owner AND merged_into IS NOT NULL),
			e.owner
		),
		e.day,
		CASE WHEN e.sign IS NOT NULL THEN s.code END,
		CASE WHEN e.sign IS NULL THEN NULL WHEN s.code = 'ONLINE' THEN 0 ELSE e.orders END,
		e.sign * e.amount,
		CASE WHEN e.has_event THEN encode(substr(sha256(CASE
			WHEN e.node = 0 THEN coalesce(trib.field_of(e.bytes, 27), e.bytes)
			ELSE e.bytes
		END), 1, 16), 'hex') END,
		e.at,
		CASE WHEN e.has_event THEN jsonb_strip_nulls(
			jsonb_build_object(
				'store', CASE WHEN e.node <> 0 THEN s.code END,
				'txn', CASE WHEN e.node <> 0 THEN concat_ws('-', s.code, e.incarnation, e.seq) END,
				'business_day', e.business_day,
				'order_no', split_part(e.order_no, ' ', 1),
				'amount', e.amount,
				'cancels', trib.verb_name(e.cancels)
			)
			|| CASE
				WHEN e.kind = ANY (trib.kind_nos('tier_changed', 'card_changed'))
					THEN trib.event_details(e.kind, e.account, e.bytes)
				ELSE '{}'
			END
		) END
	FROM located e
	JOIN trib.store s ON s.store = e.sold_in
	WHERE e.owner IS NOT NULL OR e.is_quarantined;
END
$$;

-- Returns the accounts that have been merged into these remaining accounts.
CREATE OR REPLACE FUNCTION book.merges(remaining uuid[])
RETURNS TABLE (account uuid, merged_into uuid)
LANGUAGE plpgsql STABLE SECURITY DEFINER ROWS 10
SET search_path = pg_catalog, pg_temp SET client_min_messages = error SET enable_seqscan = off AS $$
BEGIN
	RETURN QUERY
	SELECT a.account, a.merged_into
	FROM trib.account a
	WHERE a.merged_into = ANY (remaining) AND (SELECT trib.sees_chain());
END
$$;

-- Returns the account into which `account` was merged, or else `account` itself.
CREATE OR REPLACE FUNCTION book.remaining_account(account uuid)
RETURNS uuid
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error AS $$
BEGIN
	RETURN CASE WHEN trib.sees_chain() THEN trib.root(account) END;
END
$$;

-- Returns `account` and all accounts that were merged together with it.
CREATE OR REPLACE FUNCTION book.kin(account uuid)
RETURNS uuid[]
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error AS $$
BEGIN
	RETURN CASE WHEN trib.sees_chain() THEN trib.kin(account) END;
END
$$;

-- Returns the next `most` remaining accounts in their order: from the first one if `after` is null.
CREATE OR REPLACE FUNCTION book.next_accounts(after uuid, most integer)
RETURNS SETOF uuid
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error AS $$
	SELECT account
	FROM trib.account
	WHERE account >= coalesce(after, '00000000-0000-0000-0000-000000000000') AND account IS DISTINCT FROM after
		AND merged_into IS NULL AND (SELECT trib.sees_chain())
	ORDER BY account
	LIMIT most
$$;

-- Returns the present figures of those accounts that remain, each together with the accounts that were merged into it.
-- Unit 1 is value, and unit 2 is points. Each OFFSET 0 makes the planner look up an account by index.
CREATE OR REPLACE FUNCTION book.member_figures(accounts uuid[])
RETURNS TABLE (
	account uuid, home_store text, tier text, opened_on date, balance bigint, points bigint, has_package boolean,
	other_tiers text[]
)
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = pg_catalog, pg_temp SET client_min_messages = error SET jit = off SET enable_seqscan = off AS $$
BEGIN
	RETURN QUERY
	SELECT a.account, s.code, coalesce(a.tier, ''), (x.opened_at AT TIME ZONE (SELECT trib.chain_zone()))::date,
		coalesce(x.balance, 0)::bigint, coalesce(x.points, 0)::bigint, coalesce(x.has_package, false),
		ARRAY(SELECT o.tier FROM trib.other_tier o WHERE o.account = a.account)
	FROM unnest(accounts) wanted(account)
	CROSS JOIN LATERAL (SELECT * FROM trib.account a WHERE a.account = wanted.account OFFSET 0) a
	JOIN trib.store s ON s.store = a.home_store
	CROSS JOIN LATERAL (
		SELECT min(k.opened_at) AS opened_at,
			sum(h.amount) FILTER (WHERE h.unit = 1 AND NOT h.is_item) AS balance,
			sum(h.amount) FILTER (WHERE h.unit = 2) AS points,
			bool_or(h.unit = 1 AND h.is_item) AS has_package
		FROM (
			SELECT a.account, a.opened_at
			UNION ALL
			SELECT m.account, m.opened_at FROM trib.account m WHERE m.merged_into = a.account
		) k
		LEFT JOIN LATERAL (
			SELECT h.unit, h.principal + h.bonus AS amount,
				EXISTS (SELECT FROM trib.lot_terms t WHERE t.lot = h.lot OFFSET 0) AS is_item
			FROM (
				SELECT h.lot, h.unit, h.principal, h.bonus
				FROM trib.holding h
				WHERE h.account = k.account AND NOT h.is_empty
				UNION ALL
				SELECT t.lot, t.unit, t.principal, t.bonus
				FROM trib.transit t
				WHERE t.account = k.account
			) h
			WHERE h.principal + h.bonus <> 0
			OFFSET 0
		) h ON true
	) x
	WHERE a.merged_into IS NULL AND (SELECT trib.sees_chain());
END
$$;

-- Returns each account whose member was forgotten, with the time of the latest erasure. That time survives a restore
-- (IC18). It is the epoch if only a relay has reported the erasure.
CREATE OR REPLACE FUNCTION book.erasures()
RETURNS TABLE (account uuid, at timestamptz)
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error AS $$
	SELECT f.account, coalesce(o.at, 'epoch')
	FROM trib.member_forgotten f
	LEFT JOIN trib.member_opt_out o ON o.account = f.account AND o.kind = 'erasure'
	WHERE (SELECT trib.sees_chain())
$$;

-- Returns trib.is_forgotten().
CREATE OR REPLACE FUNCTION book.is_forgotten(of uuid)
RETURNS boolean
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error AS $$
	SELECT trib.is_forgotten(of) WHERE trib.sees_chain()
$$;

-- Returns the names of the tiers in the newest rule set.
CREATE OR REPLACE FUNCTION book.tier_names()
RETURNS SETOF text
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error AS $$
	SELECT tier->>'name'
	FROM (SELECT parts, source FROM trib.rule_set ORDER BY version DESC LIMIT 1) newest,
		jsonb_path_query(coalesce(trib.rule_file(parts), nullif(source, '')::jsonb), '$.tiers[*]') tier
	WHERE (SELECT trib.sees_chain())
$$;

-- Returns whether a member has one of these statuses, and has bought one of these categories. A null list is met. Most
-- accounts have no decision about a card (B81), and need no call of trib.status_of().
CREATE OR REPLACE FUNCTION book.member_meets(of uuid, statuses text[], categories text[])
RETURNS boolean
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error AS $$
BEGIN
	RETURN trib.sees_chain()
		AND (categories IS NULL OR EXISTS (
			SELECT FROM trib.account_category
			WHERE account = of AND category = ANY (categories) AND quantity > 0
		))
		AND (statuses IS NULL OR CASE
			WHEN EXISTS (SELECT FROM trib.card_state WHERE card = of)
				OR EXISTS (SELECT FROM trib.card_due WHERE account = of)
				THEN trib.status_of(of)
			ELSE 'active'
		END = ANY (statuses));
END
$$;

-- Returns the day of a time in the chain's time zone.
CREATE OR REPLACE FUNCTION book.day_of(at timestamptz)
RETURNS date
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error AS $$
BEGIN
	RETURN trib.chain_day(at);
END
$$;

-- Returns the codes of the stores in a user's scope, which HQ sends with each call.
CREATE OR REPLACE FUNCTION book.stores_in(scope text) RETURNS SETOF text
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error AS $$
	SELECT code FROM trib.store WHERE trib.is_in_scope(scope, region, code, entity) AND (SELECT trib.sees_chain())
$$;
