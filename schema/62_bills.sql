-- The daily bills of payment channels, and how their lines are matched with the books.
--
--   a bill's lines ────────────────────────────────┐                  ┌─> matched, refund, without_card
--                                                  ├─ match_bill() ───┤
--   the journal ──read_payments()──> trib.payment ─┘                  └─> paid_not_booked, booked_not_paid,
--                                                                         other_amount: open until explained
--
-- A bill has all payments of a store, but the books have only the receipts with a card. So a line that the books lack
-- is a sale without a card, unless something shows that it had one.
--
-- In this file, OFFSET 0 keeps a subquery as it is written: it is computed once for each row, or stays a lookup by
-- index.
--
-- Invariants
--   B102 A merchant has one bill for a day. Once the bill is complete, its lines never change. It can only be
--        withdrawn as a whole, while its month is open.
--   B103 A payment is matched with at most one line, and a line with at most one payment.
--   B104 A bill is matched again when the books, the tills' lists or its merchant's settings have changed.

-- Returns the day of the bill that has a payment made at this time. Channels count their days in China's time, UTC+8.
CREATE OR REPLACE FUNCTION trib.bill_day(at timestamptz) RETURNS date LANGUAGE sql IMMUTABLE
	RETURN (at AT TIME ZONE interval '8 hours')::date;

-- Begins the upload of a bill with `n` lines, and drops what is left of an earlier upload that was not completed.
-- `answer` has the bill's id, and whether it is complete already. `refusal` is an error code, or null.
CREATE OR REPLACE FUNCTION trib.begin_bill(
	its_channel text, its_merchant text, its_day date, its_digest text, n integer, total bigint, who text,
	OUT answer json, OUT refusal text
)
LANGUAGE plpgsql AS $$
DECLARE
	m integer := (
		SELECT id
		FROM trib.merchant
		WHERE channel = its_channel AND merchant = its_merchant
	);
	b trib.bill;
BEGIN
	SELECT * INTO b FROM trib.bill WHERE merchant = m AND day = its_day;
	refusal := CASE
		WHEN m IS NULL THEN 'other_merchant'
		WHEN its_day > trib.bill_day(now()) THEN 'bill_ahead'
		WHEN b.is_whole AND b.digest <> its_digest THEN 'other_bill'
	END;

	IF refusal IS NULL AND b.is_whole IS NOT TRUE THEN
		DELETE FROM trib.bill_line WHERE bill = b.id;
		DELETE FROM trib.bill WHERE id = b.id;
		INSERT INTO trib.bill (merchant, day, digest, n_lines, amount, given_by)
		VALUES (m, its_day, its_digest, n, total, who)
		RETURNING *
		INTO b;
	END IF;
	answer := json_build_object('id', b.id, 'known', b.is_whole);
END
$$;

-- Adds lines to a bill that is not complete yet. `lines` is tab-separated text as api/hq.json describes it, and
-- trib-hq has validated it.
CREATE OR REPLACE FUNCTION trib.add_bill_lines(b trib.bill, lines text) RETURNS void LANGUAGE sql AS $$
	INSERT INTO trib.bill_line
	SELECT b.id, f[1]::integer,
		(b.day + f[2]::time) AT TIME ZONE interval '8 hours',
		f[3]::bigint, f[4]::bigint, f[5]::bigint, f[6], f[7], f[8], f[9]
	FROM (
		SELECT string_to_array(l, E'\t') AS f
		FROM string_to_table(lines, E'\n') l
		WHERE l <> ''
		OFFSET 0
	) x
	WHERE NOT b.is_whole
	ON CONFLICT DO NOTHING
$$;

-- Fills trib.payment for a business day, for each store whose count of payments has changed. Tenders above 2 are those
-- other than stored value and cash. Parsing is slow, so only entries whose bytes contain the name of such a tender are
-- parsed.
CREATE OR REPLACE FUNCTION trib.read_payments(of_day date) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	s record;
BEGIN
	FOR s IN
		SELECT t.store, n.count
		FROM trib.store t
		CROSS JOIN LATERAL (
			SELECT sum(d.count) AS count
			FROM trib.day_total d
			WHERE d.store = t.store AND d.business_day = of_day AND d.tender > 2
		) n
		WHERE n.count IS DISTINCT FROM (
			SELECT r.count
			FROM trib.payments_read r
			WHERE r.business_day = of_day AND r.store = t.store
		)
	LOOP
		INSERT INTO trib.payment (
			store, incarnation, seq, business_day, day, at, tender, amount, verb, name, order_no,
			payment_ref
		)
		SELECT s.store, e.incarnation, e.seq, of_day, trib.bill_day(e.at), e.at, t.tender, t.amount, e.verb,
			e.name, split_part(e.name, ' ', 1), t.payment_ref
		FROM (
			SELECT * FROM trib.order_entries(s.store, of_day) e
			WHERE encode(e.bytes, 'escape') LIKE ANY ('{%wechat%,%alipay%,%unionpay%,%bank_card%,%other%}')
				AND NOT EXISTS (
					SELECT FROM trib.payment p
					WHERE (p.store, p.incarnation, p.seq) = (s.store, e.incarnation, e.seq)
					OFFSET 0
				)
			OFFSET 0
		) e,
			trib.tenders_of(e.bytes, e.kind) t
		WHERE t.tender NOT IN ('cash', 'stored_value') AND t.amount <> 0;
		INSERT INTO trib.payments_read
		VALUES (of_day, s.store, s.count)
		ON CONFLICT (business_day, store) DO UPDATE
		SET count = s.count;
	END LOOP;
END
$$;

-- Returns a fingerprint of what the bills of a day are matched with (B104). It covers the day before, and the day
-- after once that is over; until then that day changes all the time.
CREATE OR REPLACE FUNCTION trib.bill_basis(day date) RETURNS text LANGUAGE sql STABLE
	RETURN (
		SELECT ROW(
			sum(trib.day_count(s.store, x.day)),
			sum(
				(
					SELECT count(*)
					FROM trib.day_seal z
					WHERE z.store = s.store AND z.business_day = x.day
				)
			),
			sum(l.booked), extract(epoch FROM max(l.given_at))
		)::text
		FROM trib.store s
		CROSS JOIN (
			SELECT day + n AS day
			FROM generate_series(-1, 1) n
			WHERE n < 1 OR day + n < trib.bill_day(now())
		) x
		LEFT JOIN trib.day_list l ON l.store = s.store AND l.business_day = x.day
	);

-- Returns each line of a bill once for each of its numbers. A refund's own number is the order number of its entry.
CREATE OR REPLACE FUNCTION trib.bill_keys(of_bill integer)
RETURNS TABLE (line integer, at timestamptz, amount bigint, store integer, key text, is_order boolean)
LANGUAGE sql STABLE AS $$
	SELECT l.line, l.at, l.amount, s.store, k.key, k.is_order
	FROM trib.bill_line l
	LEFT JOIN trib.store s ON s.code = l.shop,
		LATERAL (VALUES (l.channel_no, false), (l.merchant_no, true), (l.refund_no, true)) k(key, is_order)
	WHERE l.bill = of_bill AND k.key <> ''
$$;

-- Returns whether a bill's line at `line_at` may mean the order `name` at `at`. A name with a space has a number that
-- restarts each day, so it identifies an order only within 6 hours.
CREATE OR REPLACE FUNCTION trib.may_name(name text, at timestamptz, line_at timestamptz)
RETURNS boolean
LANGUAGE sql IMMUTABLE
	RETURN strpos(name, ' ') = 0 OR line_at - at BETWEEN interval '-6 hours' AND interval '6 hours';

-- Pairs a bill's lines with payments. A bill's day ends at midnight and a store's perhaps at 02:00, so it also
-- searches the days before and after. An order number is unique only within its store; if a line names no store, the
-- amount must agree. The best pairs come first, and the unique indexes drop those whose line or payment is taken
-- (B103).
CREATE OR REPLACE FUNCTION trib.pair_lines(b trib.bill, m trib.merchant) RETURNS void LANGUAGE sql AS $$
	WITH p AS MATERIALIZED (
		SELECT p.*, k.*
		FROM trib.payment p
		JOIN trib.store s USING (store),
			LATERAL (
				VALUES (p.payment_ref, true),
					(CASE WHEN p.payment_ref IS NULL OR p.amount < 0 THEN p.order_no END, false)
			) k(key, is_ref)
		WHERE p.business_day BETWEEN b.day - 1 AND b.day + 1
			AND p.tender = m.tender
			AND k.key IS NOT NULL
			AND s.entity = coalesce(m.entity, s.entity)
	)
	INSERT INTO trib.bill_result
	SELECT b.id, l.line,
		CASE WHEN l.amount <> p.amount THEN 'other_amount' WHEN l.amount < 0 THEN 'refund' ELSE 'matched' END,
		p.store, p.id
	FROM trib.bill_keys(b.id) l
	JOIN p USING (key)
	WHERE (l.amount < 0) = (p.amount < 0)
		AND (
			p.is_ref
			OR l.is_order
				AND coalesce(l.store = p.store, l.amount = p.amount)
				AND trib.may_name(p.name, p.at, l.at)
		)
	ORDER BY l.amount <> p.amount, l.store <> p.store, p.is_ref, abs(extract(epoch FROM l.at - p.at)), l.line, p.id
	ON CONFLICT DO NOTHING
$$;

-- Marks those unpaired lines as `paid_not_booked` for which something shows that they had a card. `rank` orders the
-- kinds of evidence, the strongest first.
CREATE OR REPLACE FUNCTION trib.find_unbooked_lines(b trib.bill, m trib.merchant) RETURNS void LANGUAGE sql AS $$
	WITH known AS MATERIALIZED (
		SELECT p.payment_ref AS key, p.store, p.amount, true AS is_ref, 1 AS rank,
			CASE p.tender WHEN m.tender THEN 'paid_twice' ELSE 'other_tender' END AS because,
			'' AS name, p.at
		FROM trib.payment p
		WHERE p.business_day BETWEEN b.day - 1 AND b.day + 1 AND p.amount > 0
		UNION ALL
		SELECT split_part(f.name, ' ', 1), d.store, f.tills, false, 2, 'in_till_list', '', NULL
		FROM (
			SELECT store, business_day
			FROM trib.day_seal
			WHERE is_mismatch
			UNION
			SELECT store, business_day
			FROM trib.day_list
		) d,
			trib.day_differences(d.store, d.business_day) f
		WHERE d.business_day BETWEEN b.day - 1 AND b.day + 1
			AND f.books IS NULL
			AND (strpos(f.name, ' ') = 0 OR d.business_day = b.day)
		UNION ALL
		SELECT split_part(e.order_no, ' ', 1), e.store, e.amount, false, 3, 'order_in_books', e.order_no, e.at
		FROM trib.entry e
		WHERE e.business_day BETWEEN b.day - 1 AND b.day + 1 AND e.kind IN (35, 36) -- 35 top_up, 36 sale
	),
	l AS MATERIALIZED (
		SELECT * FROM trib.bill_keys(b.id) l
		WHERE NOT EXISTS (SELECT FROM trib.bill_result r WHERE r.bill = b.id AND r.line = l.line)
	)
	INSERT INTO trib.bill_result
	SELECT DISTINCT ON (line) b.id, line, 'paid_not_booked', store, NULL, because
	FROM (
		SELECT l.line, k.store, k.rank,
			CASE WHEN l.amount < 0 THEN 'refund_not_booked' ELSE k.because END AS because
		FROM l
		JOIN known k USING (key)
		WHERE k.is_ref
			OR l.is_order
				AND coalesce(l.store = k.store, abs(l.amount) = k.amount)
				AND trib.may_name(k.name, k.at, l.at)
		UNION ALL
		-- The receipt of a refund may be months old.
		SELECT l.line, p.store, 4, 'refund_not_booked'
		FROM l,
			LATERAL (
				SELECT p.store
				FROM trib.payment p
				WHERE coalesce(p.payment_ref, p.order_no) = l.key
					AND p.tender = m.tender
					AND (
						p.payment_ref IS NOT NULL
						OR l.is_order AND p.store = l.store AND p.name = p.order_no
					)
				LIMIT 1
			) p
		WHERE l.amount < 0
		UNION ALL
		SELECT l.line, l.store, 5, CASE WHEN l.amount < 0 THEN 'refund_not_booked' ELSE 'top_up_number' END
		FROM l
		WHERE l.is_order AND l.key LIKE translate(regexp_replace(m.top_ups, '[\\%_]', '\\\&', 'g'), '*?', '%_')
	) x
	ORDER BY line, rank, store
$$;

-- Matches a bill from scratch, and stores its results and sums. For a payment without a line, it also records a line
-- with the same amount within 300 seconds, as a hint. The settings force hash joins: the planner has no statistics of
-- a new bill, and would assume one line.
CREATE OR REPLACE FUNCTION trib.match_bill(of_bill integer)
RETURNS void
LANGUAGE plpgsql SET enable_nestloop = off SET enable_mergejoin = off SET work_mem = '64MB' AS $$
DECLARE
	b trib.bill := (SELECT x FROM trib.bill x WHERE x.id = of_bill);
	m trib.merchant := (SELECT x FROM trib.merchant x WHERE x.id = b.merchant);
BEGIN
	DELETE FROM trib.bill_result WHERE bill = b.id;
	DELETE FROM trib.bill_sum WHERE bill = b.id;
	PERFORM trib.pair_lines(b, m);
	PERFORM trib.find_unbooked_lines(b, m);

	INSERT INTO trib.bill_sum
	SELECT b.id, coalesce(r.store, s.store), coalesce(r.result, 'without_card'), count(*), sum(l.amount),
		sum(l.discount), sum(l.fee)
	FROM trib.bill_line l
	LEFT JOIN trib.bill_result r ON r.bill = b.id AND r.line = l.line
	LEFT JOIN trib.store s ON s.code = l.shop
	WHERE l.bill = b.id
	GROUP BY 2, 3;

	WITH p AS MATERIALIZED (
		SELECT p.*
		FROM trib.payment p
		WHERE p.day = b.day
			AND p.tender = m.tender
			AND NOT EXISTS (SELECT FROM trib.bill_result r WHERE r.payment = p.id OFFSET 0)
	)
	UPDATE trib.payment u
	SET like_line = x.item
	FROM (
		SELECT DISTINCT ON (p.id) p.id, b.id || '-' || l.line AS item
		FROM p
		JOIN trib.bill_line l USING (amount)
		LEFT JOIN trib.store s ON s.code = l.shop
		WHERE l.bill = b.id
			AND coalesce(s.store = p.store, true)
			AND abs(extract(epoch FROM l.at - p.at)) <= 300
			AND NOT EXISTS (
				SELECT FROM trib.bill_result r
				WHERE r.bill = b.id AND r.line = l.line AND r.payment IS NOT NULL
				OFFSET 0
			)
		ORDER BY p.id, abs(extract(epoch FROM l.at - p.at)), l.line
	) x
	WHERE u.day = b.day AND u.id = x.id;
END
$$;

-- Marks a bill as complete, and matches it with the current payments. It takes the basis first, so the bill is matched
-- again if more is booked in the meantime.
CREATE OR REPLACE FUNCTION trib.renew_bill(of_bill integer) RETURNS void LANGUAGE sql AS $$
	UPDATE trib.bill SET is_whole = true, basis = trib.bill_basis(day) WHERE id = of_bill;

	SELECT trib.read_payments(b.day + n)
	FROM trib.bill b, generate_series(-1, 1) n
	WHERE b.id = of_bill;

	SELECT trib.match_bill(of_bill);
$$;

-- Ends the upload of a bill, and matches it. Returns null, or an error code if lines are missing or repeated; the bill
-- is then deleted.
CREATE OR REPLACE FUNCTION trib.end_bill(b trib.bill) RETURNS text LANGUAGE plpgsql SET work_mem = '64MB' AS $$
DECLARE
	refusal text;
BEGIN
	SELECT CASE
		WHEN (coalesce(sum(n), 0), coalesce(sum(n * amount), 0)) <> (b.n_lines, b.amount) THEN 'lines_lack'
		WHEN max(n) > 1 THEN 'line_twice'
	END
	INTO refusal
	FROM (
		SELECT amount, count(*) AS n
		FROM trib.bill_line
		WHERE bill = b.id AND NOT b.is_whole
		GROUP BY at, amount, channel_no COLLATE "C", refund_no COLLATE "C"
	) x
	HAVING NOT b.is_whole;

	IF refusal IS NOT NULL THEN
		DELETE FROM trib.bill_line WHERE bill = b.id;
		DELETE FROM trib.bill WHERE id = b.id;
	ELSIF b.basis IS DISTINCT FROM trib.bill_basis(b.day) THEN
		PERFORM trib.renew_bill(b.id), set_config('synchronous_commit', 'on', true);
	END IF;
	RETURN refusal;
END
$$;

-- Matches one bill again whose basis has changed (B104), among the bills given in the last 100 days. Returns false if
-- there is none.
CREATE OR REPLACE FUNCTION trib.match_again() RETURNS boolean LANGUAGE plpgsql AS $$
BEGIN
	PERFORM trib.renew_bill(x.id)
	FROM (
		SELECT b.id
		FROM (
			SELECT day, trib.bill_basis(day) AS basis
			FROM trib.bill
			WHERE given_at > now() - interval '100 days'
			GROUP BY day
		) d
		JOIN trib.bill b USING (day)
		WHERE b.is_whole AND b.basis IS DISTINCT FROM d.basis
		ORDER BY b.day, b.id
		LIMIT 1
	) x;

	RETURN FOUND;
END
$$;

-- Deletes a bill that was given by mistake. The bills of the neighbouring days may now get its payments, so they will
-- be matched again.
CREATE OR REPLACE FUNCTION trib.withdraw_bill(b trib.bill) RETURNS void LANGUAGE sql AS $$
	SELECT set_config('synchronous_commit', 'on', true);
	DELETE FROM trib.bill_result WHERE bill = b.id;
	DELETE FROM trib.bill_sum WHERE bill = b.id;
	DELETE FROM trib.bill_line WHERE bill = b.id;
	DELETE FROM trib.bill WHERE id = b.id;
	UPDATE trib.payment SET like_line = NULL WHERE day = b.day AND like_line LIKE b.id || '-%';
	UPDATE trib.bill SET basis = NULL WHERE day BETWEEN b.day - 2 AND b.day + 2;
$$;

-- Returns everything that needs an explanation, by the day of its bill, with the explanation if there is one. `item`
-- is its name for users: BILL-LINE for a line, P and an id for a payment, and M, a merchant and a day for a missing
-- bill. A payment that was given back under its own order number, as by a cancel, need not be in a bill at all.
CREATE OR REPLACE FUNCTION trib.bill_findings(from_day date, to_day date)
RETURNS TABLE (
	item text, day date, channel text, merchant text, result text, because text, store integer, code text,
	at timestamptz, order_no text, channel_no text, billed bigint, booked bigint, like_line text, explanation text,
	explained_by text
)
LANGUAGE sql STABLE AS $$
	WITH unpaid AS MATERIALIZED (
		SELECT * FROM trib.payment p
		WHERE p.day BETWEEN from_day - 1 AND to_day + 1
			AND NOT EXISTS (SELECT FROM trib.bill_result r WHERE r.payment = p.id)
	)
	SELECT f.item, f.day, f.channel, f.merchant, f.result, f.because, f.store, s.code, f.at, f.order_no,
		f.channel_no, f.billed, f.booked, f.like_line, x.text, x.given_by
	FROM (
		SELECT b.id || '-' || r.line, b.day, m.channel, m.merchant, r.result, r.because, r.store, l.at,
			coalesce(p.order_no, l.merchant_no), l.channel_no, l.amount, p.amount, NULL
		FROM trib.bill b
		JOIN trib.merchant m ON m.id = b.merchant
		JOIN trib.bill_result r ON r.bill = b.id
		CROSS JOIN LATERAL (SELECT * FROM trib.bill_line l WHERE l.bill = b.id AND l.line = r.line OFFSET 0) l
		LEFT JOIN LATERAL (SELECT * FROM trib.payment p WHERE p.id = r.payment OFFSET 0) p ON true
		WHERE b.day BETWEEN from_day AND to_day AND r.result IN ('paid_not_booked', 'other_amount')
		UNION ALL
		SELECT 'P' || p.id, p.day, m.channel, m.merchant, 'booked_not_paid', NULL, p.store, p.at, p.order_no,
			p.payment_ref, NULL, p.amount, p.like_line
		FROM (
			SELECT *, sum(amount) OVER (PARTITION BY store, verb, name, tender, payment_ref) AS net
			FROM unpaid
		) p
		JOIN trib.store s USING (store)
		CROSS JOIN LATERAL (
			SELECT m.*
			FROM trib.merchant m
			JOIN trib.bill b ON b.merchant = m.id AND b.day = p.day AND b.is_whole
			WHERE m.tender = p.tender AND s.entity = coalesce(m.entity, s.entity)
			ORDER BY m.id
			LIMIT 1
		) m
		WHERE p.day BETWEEN from_day AND to_day AND p.net <> 0
		UNION ALL
		SELECT 'M' || m.id || to_char(d.day, '-YYYYMMDD'),
			d.day, m.channel, m.merchant, 'no_bill', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL
		FROM trib.merchant m,
			LATERAL (
				SELECT greatest(from_day, min(b.day)) AS day
				FROM trib.bill b
				WHERE b.merchant = m.id AND b.is_whole
				HAVING count(*) > 0
			) first,
			LATERAL (
				SELECT first.day + n AS day
				FROM generate_series(
					0, least(to_day, m.last_day, trib.bill_day(now()) - 1) - first.day
				) n
			) d
		WHERE NOT EXISTS (SELECT FROM trib.bill b WHERE b.merchant = m.id AND b.day = d.day AND b.is_whole)
	) f(item, day, channel, merchant, result, because, store, at, order_no, channel_no, billed, booked, like_line)
	LEFT JOIN trib.store s USING (store)
	LEFT JOIN LATERAL (
		SELECT * FROM trib.bill_explanation x
		WHERE x.item = f.item AND x.result = f.result
		ORDER BY x.no DESC
		LIMIT 1
	) x ON true
$$;

-- Returns the findings that have no explanation yet.
CREATE OR REPLACE FUNCTION trib.open_bill_lines(from_day date, to_day date)
RETURNS TABLE (item text, day date, channel text, result text, store integer, billed bigint, booked bigint)
LANGUAGE sql STABLE AS $$
	SELECT item, day, channel, result, store, billed, booked
	FROM trib.bill_findings(from_day, to_day)
	WHERE explanation IS NULL
$$;

-- Returns the day on which trib.bill_findings() would have this item, or null. For a missing bill it searches 100
-- years (36600 days), so that an invalid date raises no error.
CREATE OR REPLACE FUNCTION trib.day_of_item(item text) RETURNS date LANGUAGE sql STABLE
	RETURN coalesce(
		(
			SELECT day
			FROM trib.bill
			WHERE id = substring(item FROM '^([0-9]{1,9})-')::integer
		),
		(
			SELECT day
			FROM trib.payment
			WHERE id = substring(item FROM '^P([0-9]{1,18})$')::bigint
		),
		(
			SELECT date '2000-01-01' + n
			FROM generate_series(0, CASE WHEN item LIKE 'M%' THEN 36600 END) n
			WHERE to_char(date '2000-01-01' + n, 'YYYYMMDD') = right(item, 8)
			LIMIT 1
		)
	);

-- The sums of each bill, by store and result. Bills belong to HQ, so a regional login sees none.
CREATE OR REPLACE VIEW book.channel_day AS
	SELECT m.channel, m.merchant, b.day, s.code AS store, t.result, t.count, t.amount, t.discount, t.fee,
		t.amount - t.discount - t.fee AS net
	FROM trib.bill_sum t
	JOIN trib.bill b ON b.id = t.bill
	JOIN trib.merchant m ON m.id = b.merchant
	LEFT JOIN trib.store s USING (store)
	WHERE trib.sees_store(0);
SELECT trib.publish_view('channel_day', 'tributary_report');

-- Each line of each complete bill, with the entry that it was matched with. A regional login sees none.
CREATE OR REPLACE VIEW book.bill_line AS
	SELECT m.channel, m.merchant, b.day, b.id || '-' || l.line AS item, l.at, l.merchant_no, l.channel_no, l.amount,
		l.discount, l.fee,
		coalesce(r.result, 'without_card') AS result,
		s.code || '-' || p.incarnation || '-' || p.seq AS txn
	FROM trib.bill b
	JOIN trib.merchant m ON m.id = b.merchant
	JOIN trib.bill_line l ON l.bill = b.id
	LEFT JOIN trib.bill_result r ON r.bill = l.bill AND r.line = l.line
	LEFT JOIN trib.payment p ON p.id = r.payment
	LEFT JOIN trib.store s ON s.store = p.store
	WHERE b.is_whole AND trib.sees_store(0);
SELECT trib.publish_view('bill_line', 'tributary_report');
