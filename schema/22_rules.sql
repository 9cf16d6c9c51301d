-- Rule sets, tier reviews, and the reports on priced receipts.
--
-- A large rule set is stored in parts, each named by its SHA-256. The `top` of a rule set names the parts of its
-- index, and the index names the parts of its source: see common/io/rules/rule_source.h.
--
-- A tier review follows ingest:
--
--   bookings, time, new rules ──gather_reviews()──> review_due ──trib-hq──> account.tier, standing ──> facts_due
--
-- Invariants
--   B17  trib.tier_had has each tier that an account ever had, and each tier that a booked top-up gave.
--   B18  While the rules use tier status, no account with unreviewed entries is forgotten. It is in trib.review_due,
--        or it comes after review.swept, or these entries come after review.booking.
--   B19  Each store in trib.account_known has been sent the tier status that its row names, or has a row in
--        trib.facts_due.

-- Splits a list of part names, and returns each 32-byte hash with its position.
CREATE OR REPLACE FUNCTION trib.part_names(names bytea)
RETURNS TABLE (place integer, hash bytea)
LANGUAGE sql IMMUTABLE STRICT ROWS 100 AS $$
	SELECT i, substr(names, i, 32) FROM generate_series(1, length(names), 32) i
$$;

-- Returns the named parts, concatenated, or null if one is missing. For a top this gives the index, and for an index
-- the source.
CREATE OR REPLACE FUNCTION trib.join_parts(names bytea) RETURNS bytea LANGUAGE sql STABLE STRICT AS $$
	SELECT string_agg(p.bytes, '' ORDER BY n.place)
	FROM trib.part_names(names) n
	LEFT JOIN trib.rule_part p USING (hash)
	HAVING count(*) = count(p.hash)
$$;

-- Returns the source of a rule set, or null if a part is missing.
CREATE OR REPLACE FUNCTION trib.rule_source(top bytea) RETURNS bytea LANGUAGE sql STABLE STRICT AS $$
	SELECT trib.join_parts(trib.join_parts(top))
$$;

-- Returns the rule file of the rule set with this top. The source begins with that file, which ends at the first NUL.
CREATE OR REPLACE FUNCTION trib.rule_file(top bytea) RETURNS jsonb LANGUAGE sql STABLE STRICT AS $$
	WITH source AS MATERIALIZED (SELECT trib.rule_source(top) || '\x00'::bytea AS bytes)
	SELECT convert_from(substr(bytes, 1, position('\x00'::bytea IN bytes) - 1), 'UTF8')::jsonb FROM source
$$;

-- Returns the rows of trib.rule_budget for the rule set with this top.
CREATE OR REPLACE FUNCTION trib.budgets_of(version bigint, top bytea)
RETURNS SETOF trib.rule_budget
LANGUAGE sql STABLE STRICT AS $$
	SELECT version, p ->> 'id', (p #>> '{budget,amount}')::bigint, (p #>> '{budget,count}')::bigint,
		p #>> '{budget,every}', nullif(p -> 'stores', 'null'), nullif(p -> 'regions', 'null')
	FROM jsonb_path_query(trib.rule_file(top), '$.promotions[*]') p
	WHERE jsonb_typeof(p -> 'budget') = 'object'
$$;

-- Opens an exception because an entry names a rule set that HQ does not have (`is_lost`), or that is outdated. A rule
-- set counts as outdated only when the store has had 7 days to get a newer one. A store has at most one open exception
-- for each kind and version.
CREATE OR REPLACE FUNCTION trib.note_rules(node integer, life integer, seq bigint, named bigint, is_lost boolean)
RETURNS void
LANGUAGE plpgsql AS $$
DECLARE
	what text := CASE WHEN is_lost THEN 'rules_unknown' ELSE 'rules_outdated' END;
BEGIN
	INSERT INTO trib.exception (kind, store, evidence)
	SELECT what, node, jsonb_build_object('incarnation', life, 'seq', seq, 'rules_version', named)
	WHERE (
		is_lost
		OR EXISTS (
			SELECT FROM trib.rule_set r, trib.incarnation i
			WHERE r.version > named
				AND i.store = node
				AND i.incarnation = life
				AND greatest(r.published_at, r.effective_at, i.created_at) < now() - interval '7 days'
		)
	)
		AND NOT EXISTS (
			SELECT FROM trib.exception x
			WHERE x.store = node
				AND x.kind = what
				AND x.kind IN ('rules_unknown', 'rules_outdated')
				AND x.state = 'open'
				AND x.evidence->>'rules_version' = named::text
		);
END
$$;

-- Raises TB008. Ingest calls it for a sale that shares out a lot's bonus differently from the lot's terms.
CREATE OR REPLACE FUNCTION trib.refuse_bearers(lot bigint) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
	RAISE EXCEPTION 'the gift of lot % has other bearers than the entry says', lot USING ERRCODE = 'TB008';
END
$$;

-- Raises TB007. Ingest calls it for an entry that was priced at a tier that its account never had.
CREATE OR REPLACE FUNCTION trib.refuse_tier(tier text) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
	RAISE EXCEPTION 'priced at the tier "%", which the account never had', tier USING ERRCODE = 'TB007';
END
$$;

-- Adds a bounded number of accounts to trib.review_due (B18). Returns true if there is something to review, or more to
-- gather. `asks` is a hash of what the rules need to know of an account; it is empty if they need nothing. `at` is the
-- time, or null while the clock is unverified. The four arrays record which store has been sent which tier status of
-- which account; a `purchases` element of -1 means unknown.
CREATE OR REPLACE FUNCTION trib.gather_reviews(
	asks bytea, at timestamptz, at_once integer, accounts uuid[], stores integer[], tier_nos bigint[],
	purchases integer[]
)
RETURNS boolean
LANGUAGE plpgsql AS $$
DECLARE
	r trib.review := (SELECT x FROM trib.review x);
	newest bigint := (SELECT coalesce(max(no), 0) FROM trib.booking);
	due uuid[];
	more uuid[];
	b record;
	n bigint := 0;
BEGIN
	-- The rules have changed, so all accounts must be reviewed again.
	IF r.asked <> asks THEN
		r := (true, asks, newest, '00000000-0000-0000-0000-000000000000'::uuid);
	END IF;

	WITH k AS (
		INSERT INTO trib.account_known
		SELECT d.account, d.store, d.tier_no, nullif(d.bought, -1) = 1
		FROM unnest(accounts, stores, tier_nos, purchases) AS d(account, store, tier_no, bought)
		ON CONFLICT DO NOTHING
		RETURNING account, tier_no
	)
	SELECT array_agg(account)
	INTO due
	FROM k
	WHERE asks <> '' OR tier_no <> 0;

	due := due || ARRAY(SELECT account FROM trib.tier_top_up LIMIT at_once);

	FOR b IN SELECT * FROM trib.booking WHERE asks <> '' AND no > r.booking ORDER BY no LIMIT 1000 LOOP
		INSERT INTO trib.review_due (account)
		SELECT DISTINCT x.account
		FROM (
			SELECT DISTINCT account
			FROM trib.entries_of(b.store, b.incarnation, b.from_seq, b.to_seq)
			-- 35 top_up, 36 sale, 37 refund, 38 refund_top_up, 51 reversal, 120 card_changed (a merge)
			WHERE seq >= b.from_seq AND kind IN (35, 36, 37, 38, 51, 120)
		) e,
			-- The entries of a merged account count for the remaining one.
			unnest(
				ARRAY[e.account, (SELECT merged_into FROM trib.account WHERE account = e.account)]
			) x(account)
		WHERE x.account IS NOT NULL
		ON CONFLICT (account) DO NOTHING;
		r.booking := b.no;
		n := n + b.to_seq - b.from_seq + 1;
		EXIT WHEN n > 50000;
	END LOOP;

	-- These accounts may be very many, and a member who has just paid must not wait behind all of them.
	IF NOT EXISTS (SELECT FROM trib.review_due OFFSET at_once) THEN
		more := ARRAY(
			SELECT account
			FROM trib.account
			WHERE account > r.swept
			ORDER BY 1
			LIMIT at_once
		);
		r.swept := more[at_once];
		due := due || more || ARRAY(SELECT account FROM trib.standing WHERE holds_to <= at LIMIT at_once)
			|| ARRAY(SELECT account FROM trib.standing WHERE holds_from > at LIMIT at_once);
	END IF;
	INSERT INTO trib.review_due (account) SELECT unnest(due) ON CONFLICT (account) DO NOTHING;

	UPDATE trib.review x
	SET asked = r.asked, booking = r.booking, swept = r.swept
	WHERE x IS DISTINCT FROM r;

	RETURN EXISTS (SELECT FROM trib.review_due) OR asks <> '' AND r.booking < newest;
END
$$;

-- Returns an entry's `prices` column as JSON. trib-hq's journal_prices.h describes the arrays in it.
CREATE OR REPLACE FUNCTION trib.read_prices(prices bytea) RETURNS jsonb LANGUAGE sql STABLE
	RETURN convert_from(prices, 'UTF8')::jsonb;

-- The booked entries with their prices. OFFSET 0 makes the planner parse the JSON once for each entry.
CREATE OR REPLACE VIEW trib.priced_entry AS
	SELECT j.store AS node, j.code AS store, j.incarnation, j.seq, j.at, j.business_day,
		trib.kind_name(j.kind) AS kind, j.account,
		split_part(j.order_no, ' ', 1) AS order_no,
		p.prices
	FROM trib.entry j
	CROSS JOIN LATERAL (SELECT trib.read_prices(j.prices) AS prices OFFSET 0) p
	WHERE NOT EXISTS (
		SELECT 1
		FROM trib.quarantine q
		WHERE q.store = j.store AND q.incarnation = j.incarnation AND q.seq = j.seq
	);

-- One row for each entry, rule and bearer. What points paid appears under the rule `points_pay`. A discount in the
-- JSON is [rule, amount, HQ's part].
CREATE OR REPLACE VIEW book.discount AS
	SELECT e.store, e.incarnation, e.seq, e.at, e.business_day, e.kind, e.account, e.order_no, d.x ->> 0 AS rule,
		b.bearer, b.amount::bigint AS amount
	FROM trib.priced_entry e
	CROSS JOIN LATERAL jsonb_array_elements(
		(e.prices -> 'discounts') || jsonb_build_array(
			jsonb_build_array('points_pay', e.prices -> 'points' -> 1, 0)
		)
	) AS d(x)
	CROSS JOIN LATERAL (
		VALUES ('HQ', (d.x -> 2)::numeric), (e.store, (d.x -> 1)::numeric - (d.x -> 2)::numeric)
	) AS b(bearer, amount)
	WHERE b.amount <> 0 AND trib.sees_store(e.node);
SELECT trib.publish_view('discount', 'tributary_report');

-- One row for each receipt line that was sold or returned. A refund takes the article and the employee from its sale,
-- which may be an entry of another store or of a merged account. OFFSET 0 makes the planner look up that sale once for
-- each entry. A login sees the employee only if it sees the selling store.
CREATE OR REPLACE VIEW book.receipt_line AS
	SELECT e.store, e.incarnation, e.seq, e.at, e.business_day, e.kind, e.account, e.order_no,
		(l.x ->> 0)::integer AS line, sold.x ->> 3 AS sku, sold.x ->> 4 AS category, (l.x ->> 1)::bigint AS qty,
		(l.x ->> 5)::bigint AS list_amount, (l.x ->> 6)::bigint AS selling, (l.x ->> 7)::bigint AS discount,
		(l.x ->> 2)::bigint AS net, (l.x ->> 8)::bigint AS catalog_amount,
		e.prices ->> 'approved_by' AS approved_by,
		CASE
			WHEN NOT e.prices ? 'of' OR trib.sees_store((e.prices -> 'of' ->> 0)::integer)
				THEN coalesce(sold.x ->> 9, sale.prices ->> 'staff')
		END AS staff,
		CASE
			WHEN e.prices ? 'of' THEN (
				SELECT code FROM trib.store WHERE store = (e.prices -> 'of' ->> 0)::integer
			)
			ELSE e.store
		END AS sold_in
	FROM trib.priced_entry e
	CROSS JOIN LATERAL (
		SELECT CASE
			WHEN e.prices ? 'of' THEN (
				SELECT trib.read_prices(s.prices)
				FROM trib.journal j, LATERAL (
					SELECT j.prices[((e.prices -> 'of' ->> 2)::bigint - j.first_seq + 1)::integer]
				) s(prices)
				WHERE j.store = (e.prices -> 'of' ->> 0)::integer
					AND j.incarnation = (e.prices -> 'of' ->> 1)::integer
					AND j.first_seq BETWEEN (e.prices -> 'of' ->> 2)::bigint - 511
						AND (e.prices -> 'of' ->> 2)::bigint
				ORDER BY j.first_seq DESC
				LIMIT 1
			)
			ELSE e.prices
		END AS prices
		OFFSET 0
	) sale
	CROSS JOIN LATERAL jsonb_array_elements(e.prices -> 'lines') AS l(x)
	CROSS JOIN LATERAL (SELECT sale.prices -> 'lines' -> ((l.x ->> 0)::integer - 1) AS x OFFSET 0) sold
	WHERE trib.sees_store(e.node);
SELECT trib.publish_view('receipt_line', 'tributary_report');
