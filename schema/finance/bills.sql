-- The daily bills of payment channels, and how their lines are matched with the books.
--
--   a bill's lines ────────────────────────────────┐                  ┌─> matched, refund, without_card
--                                                  ├─ match_bill() ───┤
--   the journal ──read_payments()──> trib.payment ─┘                  └─> paid_not_booked, booked_not_paid,
--                                                                         other_amount: open until explained
--
-- A bill has all payments of a store, but the books have only what the tills have sent. So a line that the books lack
-- is a sale without a card that no till has sent, unless something shows that it had one.
--
-- A channel takes a refund from the merchant account that received the payment. If another store made the refund, its
-- row of trib.payment names the receiving store in `received_by`, and results and findings are that store's.
--
-- In this file, OFFSET 0 keeps a subquery as it is written: it is computed once for each row, or stays a lookup by
-- index.
--
-- Invariants
--   B102 A merchant has one bill for a day. Once the bill is complete, its lines never change. It can only be
--        withdrawn as a whole, while its month is open. An upload replaces a fetched bill, and never the reverse.
--   B103 A payment is matched with at most one line, and a line with at most one payment. Top-ups of one store with
--        the same `payment_ref` also count as one payment of their sum. So do the refunds of ONLINE (CR27).
--   B104 A bill is matched again when the books, the tills' lists or its merchant's settings have changed.
--   B105 The bills of one file become complete together, in one transaction.
--   B106 A `payment_ref` pairs a payment with a line up to 100 days before or after it, whichever of them HQ gets
--        first. A better pair takes the payment from another bill.
--   B107 A payment without a `payment_ref` is paired with a remaining line of its store and amount within ten minutes,
--        the nearest pairs first. The result does not depend on the order in which HQ gets bills and entries.
--
-- A bill's `basis` is null or empty if the bill must be matched again. Empty means that a payment may be waiting for
-- one of its lines, so the upload of any file matches that bill at once.

-- Returns the day of the bill that has a payment made at this time. Channels count their days in China's time, UTC+8.
CREATE OR REPLACE FUNCTION trib.bill_day(at timestamptz) RETURNS date LANGUAGE sql IMMUTABLE
	RETURN (at AT TIME ZONE interval '8 hours')::date;

-- Returns when a bill's day ends. `day_ends` is 24:00 for most channels, and 23:00 for UnionPay.
CREATE OR REPLACE FUNCTION trib.bill_end(day date, day_ends time) RETURNS timestamptz LANGUAGE sql IMMUTABLE
	RETURN (day + day_ends) AT TIME ZONE interval '8 hours';

-- Returns the day of the bill that has a payment made at this time, if the channel's days end at `day_ends`.
CREATE OR REPLACE FUNCTION trib.bill_day_with(at timestamptz, day_ends time) RETURNS date LANGUAGE sql IMMUTABLE
	RETURN trib.bill_day(at) + (at >= trib.bill_end(trib.bill_day(at), day_ends))::integer;

-- Begins the upload of a bill with `n` lines, and drops what is left of an earlier upload that was not completed.
-- `answer` has the bill's id, and whether it is complete already. `refusal` is an error code, or null. A fetched bill
-- never makes an upload needless, because its digest comes from trib-crm.
CREATE OR REPLACE FUNCTION trib.begin_bill(
	its_channel text, its_merchant text, its_day date, its_digest text, n integer, total bigint, who text,
	its_day_ends time, its_has_total boolean, fetched boolean, OUT answer json, OUT refusal text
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
	SELECT * INTO b FROM trib.bill
	WHERE merchant = m AND day = its_day AND (is_fetched = fetched OR fetched AND is_whole);
	refusal := CASE
		WHEN m IS NULL THEN 'other_merchant'
		WHEN its_day > trib.bill_day_with(now(), its_day_ends) THEN 'bill_ahead'
		WHEN fetched AND its_day < trib.first_open_day() THEN 'bill_closed'
		WHEN NOT fetched AND b.is_whole AND b.digest <> its_digest THEN 'other_bill'
	END;

	IF refusal IS NULL AND b.is_fetched AND b.n_lines = 0 AND n > 0 THEN -- it was only delayed
		PERFORM trib.withdraw_bill(b);
		b := NULL;
	END IF;
	IF refusal IS NULL AND b.is_whole IS NOT TRUE THEN
		DELETE FROM trib.bill_line WHERE bill = b.id;
		DELETE FROM trib.bill WHERE id = b.id;
		INSERT INTO trib.bill (
			merchant, day, digest, n_lines, amount, given_by, day_ends, has_total, is_fetched
		)
		VALUES (m, its_day, its_digest, n, total, who, its_day_ends, its_has_total, fetched)
		RETURNING *
		INTO b;
	END IF;
	answer := json_build_object('id', b.id, 'known', b.is_whole);
END
$$;

-- Adds lines to a bill that is not complete yet. `lines` is tab-separated text as api/hq/ describes it, and
-- trib-hq has validated it.
CREATE OR REPLACE FUNCTION trib.add_bill_lines(b trib.bill, lines text) RETURNS void LANGUAGE sql AS $$
	INSERT INTO trib.bill_line
	SELECT b.id, f[1]::integer,
		(b.day - (f[2]::time >= b.day_ends)::integer + f[2]::time) AT TIME ZONE interval '8 hours',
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

-- Returns the lines of complete bills that have this number of the channel or of the merchant, up to 100 days from
-- `near`. `rank` is that of the line's pair, or null. The limit bounds the work if a file has the same number in every
-- line. The setting undoes that of trib.match_bill(), and the test for '' allows the partial index.
CREATE OR REPLACE FUNCTION trib.lines_numbered(key text, near date)
RETURNS TABLE (bill integer, merchant integer, amount bigint, store_code text, rank smallint)
LANGUAGE sql STABLE ROWS 2 SET enable_nestloop = on AS $$
	SELECT l.bill, b.merchant, l.amount, l.store_code,
		(
			SELECT r.rank
			FROM trib.bill_result r
			WHERE r.bill = l.bill AND r.line = l.line AND r.payment IS NOT NULL
		)
	FROM trib.bill_line l,
		LATERAL (SELECT * FROM trib.bill b WHERE b.id = l.bill OFFSET 0) b
	WHERE (l.channel_no = key OR l.merchant_no = key AND l.merchant_no <> '')
		AND b.is_whole
		AND b.day BETWEEN near - 100 AND near + 100
	LIMIT 1000
$$;

-- Empties the basis of the bills in which these payments, which are new or free again, may find a line: by its
-- number (B106), or by its time (B107).
CREATE OR REPLACE FUNCTION trib.offer_payments(payments trib.payment[]) RETURNS void LANGUAGE sql AS $$
	UPDATE trib.bill
	SET basis = ''
	WHERE basis IS DISTINCT FROM '' AND id IN (
		SELECT l.bill
		FROM (SELECT DISTINCT payment_ref, day FROM unnest(payments) WHERE payment_ref IS NOT NULL) p,
			trib.lines_numbered(p.payment_ref, p.day) l
		WHERE l.rank IS DISTINCT FROM 0
		UNION ALL
		SELECT b.id
		FROM (
			SELECT tender, day, min(at) AS first_at, max(at) AS last_at
			FROM unnest(payments)
			WHERE payment_ref IS NULL OR joint_amount IS NOT NULL
			GROUP BY tender, day
		) p
		JOIN trib.merchant m ON p.tender = ANY (m.tenders)
		JOIN trib.bill b ON b.merchant = m.id AND b.day BETWEEN p.day - 1 AND p.day + 2
		WHERE b.is_whole AND trib.bill_end(b.day, b.day_ends)
			BETWEEN p.first_at - interval '11 minutes' AND p.last_at + interval '24 hours 11 minutes'
	)
$$;

-- Notes which top-ups were paid together with one of these new payments (B103). It does the same for the refunds of
-- ONLINE, because a gateway refunds an online payment once, with the sum of its entries.
--
-- A list may be continued on the next business day, but some tills use their references again each day. So a day's
-- top-ups join those of the day before, unless the reference was already used on the day before that.
CREATE OR REPLACE FUNCTION trib.join_payments(payments trib.payment[]) RETURNS void LANGUAGE sql AS $$
	WITH added AS (
		SELECT DISTINCT store, payment_ref, verb
		FROM unnest(payments)
		WHERE verb = 2 -- 2 top_up, 4 refund
			OR verb = 4 AND store = (SELECT s.store FROM trib.store s WHERE s.code = 'ONLINE')
	),
	part AS (
		SELECT p.*,
			min(p.business_day) OVER (
				PARTITION BY p.store, p.verb, p.tender, p.payment_ref
				ORDER BY p.business_day RANGE interval '2 days' PRECEDING
			) AS earliest
		FROM added k,
			LATERAL (
				SELECT * FROM trib.payment p
				WHERE coalesce(p.payment_ref, p.order_no) = k.payment_ref
				OFFSET 0
			) p
		WHERE p.store = k.store AND p.verb = k.verb AND (p.amount > 0) = (k.verb = 2)
			AND p.payment_ref IS NOT NULL
	),
	joint AS (
		SELECT id,
			CASE WHEN id = min(id) OVER w AND count(*) OVER w > 1 THEN sum(amount) OVER w END AS amount,
			nullif(min(id) OVER w, id) AS first_id
		FROM part
		WINDOW w AS (
			PARTITION BY store, verb, tender, payment_ref, business_day - (earliest = business_day - 1)::int
		)
	)
	UPDATE trib.payment p
	SET joint_amount = j.amount, joint_with = j.first_id
	FROM joint j
	WHERE p.id = j.id AND (p.joint_amount, p.joint_with) IS DISTINCT FROM (j.amount, j.first_id)
$$;

-- Returns false for most entries that have no tender with a bill. It is much quicker than trib.tenders_of().
CREATE OR REPLACE FUNCTION trib.may_be_billed(bytes bytea) RETURNS boolean LANGUAGE sql IMMUTABLE
	RETURN encode(bytes, 'escape') LIKE ANY ('{%wechat%,%alipay%,%unionpay%,%bank_card%,%other%}');

-- Fills trib.payment for some business days, for each store and day whose count of payments has changed. Tenders above
-- 2 are those other than stored value and cash. Parsing is slow, so only entries whose bytes contain the name of such a
-- tender are parsed. Each store's day is offered by itself: an array of all 100 days could exceed the limit of 1 GB.
CREATE OR REPLACE FUNCTION trib.read_payments(from_day date, to_day date) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	added trib.payment[];
	s record;
	of_day date;
BEGIN
	FOR s IN
		SELECT t.store, n.business_day, n.count
		FROM trib.store t
		CROSS JOIN LATERAL (
			SELECT d.business_day, sum(d.count) AS count
			FROM trib.day_total d
			WHERE d.store = t.store AND d.business_day BETWEEN from_day AND to_day AND d.tender > 2
			GROUP BY d.business_day
		) n
		WHERE n.count IS DISTINCT FROM (
			SELECT r.count
			FROM trib.payments_read r
			WHERE r.business_day = n.business_day AND r.store = t.store
		)
	LOOP
		of_day := s.business_day;
		WITH inserted AS (
			INSERT INTO trib.payment AS n (
				store, incarnation, seq, business_day, day, at, tender, amount, verb, name, order_no,
				payment_ref, received_by
			)
			SELECT s.store, e.incarnation, e.seq, of_day, trib.bill_day(e.at), e.at, t.tender, t.amount,
				e.verb, e.name, split_part(e.name, ' ', 1), t.payment_ref, t.received_by
			FROM (
				SELECT * FROM trib.order_entries(s.store, of_day) e
				WHERE trib.may_be_billed(e.bytes)
					AND NOT EXISTS (
						SELECT FROM trib.payment p
						WHERE (p.store, p.incarnation, p.seq) = (s.store, e.incarnation, e.seq)
						OFFSET 0
					)
				OFFSET 0
			) e,
				trib.tenders_of(e.bytes, e.kind) t
			WHERE t.tender NOT IN ('cash', 'stored_value') AND t.amount <> 0
			ORDER BY e.incarnation, e.seq -- ids say which of several joint top-ups is the first
			RETURNING n AS payment
		)
		SELECT array_agg(payment) INTO added FROM inserted;
		PERFORM trib.join_payments(added);
		PERFORM trib.offer_payments(added);
		INSERT INTO trib.payments_read
		VALUES (of_day, s.store, s.count)
		ON CONFLICT (business_day, store) DO UPDATE
		SET count = s.count;
	END LOOP;
END
$$;

-- Reads the payments that the bills given in the last 100 days may be paired with (B106).
CREATE OR REPLACE FUNCTION trib.read_recent_payments() RETURNS void LANGUAGE sql AS $$
	SELECT trib.read_payments(min(day) - 100, max(day) + 100)
	FROM trib.bill
	WHERE is_whole AND given_at > now() - interval '100 days'
	HAVING count(*) > 0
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
	LEFT JOIN trib.store s ON s.code = l.store_code,
		LATERAL (VALUES (l.channel_no, false), (l.merchant_no, true), (l.refund_no, true)) k(key, is_order)
	WHERE l.bill = of_bill AND k.key <> ''
$$;

-- Returns whether a bill's line at `line_at` may mean the order `name` at `at`. A name with a space has a number that
-- restarts each day, so it identifies an order only within 6 hours.
CREATE OR REPLACE FUNCTION trib.may_name(name text, at timestamptz, line_at timestamptz)
RETURNS boolean
LANGUAGE sql IMMUTABLE
	RETURN strpos(name, ' ') = 0 OR line_at - at BETWEEN interval '-6 hours' AND interval '6 hours';

-- Returns each pair that a bill's line could form with a payment by a number, the best first. The rank is 0 for equal
-- amounts and 2 for others, plus 1 if the pair is far.
--
-- A bill's day ends at midnight and a store's perhaps at 02:00, so the days before and after are near. An order number
-- is unique only within its store; if a line names no store, the amount must agree. A far pair needs a `payment_ref`.
-- Its amounts must agree too, unless the channel's number identifies the payment: all refunds of a payment share that
-- number, and a merchant may use its own numbers again.
CREATE OR REPLACE FUNCTION trib.possible_pairs(b trib.bill, m trib.merchant)
RETURNS SETOF trib.bill_result
LANGUAGE sql STABLE AS $$
	WITH l AS MATERIALIZED (
		SELECT * FROM trib.bill_keys(b.id)
	),
	near AS MATERIALIZED (
		SELECT p AS payment, k.*
		FROM trib.payment p,
			LATERAL (
				VALUES (p.payment_ref, true),
					(CASE WHEN p.payment_ref IS NULL OR p.amount < 0 THEN p.order_no END, false)
			) k(key, is_ref)
		WHERE p.business_day BETWEEN b.day - 1 AND b.day + 1 AND k.key IS NOT NULL
	),
	pair AS (
		SELECT l.*, near.payment, near.is_ref, false AS is_far
		FROM l
		JOIN near USING (key)
		UNION ALL
		SELECT l.*, far.payment, true, true
		FROM l,
			LATERAL (
				SELECT p AS payment
				FROM trib.payment p
				WHERE coalesce(p.payment_ref, p.order_no) = l.key
					AND p.payment_ref IS NOT NULL
					AND abs(p.business_day - b.day) > 1
					AND abs(p.day - b.day) <= 100
					AND (l.amount IN (p.amount, p.joint_amount) OR l.amount > 0 AND NOT l.is_order)
					AND (p.payment_ref <> p.order_no OR trib.may_name(p.name, p.at, l.at))
				OFFSET 0
			) far
	)
	SELECT b.id, x.line,
		CASE WHEN a.differs THEN 'other_amount' WHEN x.amount < 0 THEN 'refund' ELSE 'matched' END,
		s.store, p.id, NULL, (2 * a.differs::integer + x.is_far::integer)::smallint
	FROM pair x
	CROSS JOIN LATERAL (SELECT (x.payment).*) p
	CROSS JOIN LATERAL (SELECT x.amount NOT IN (p.amount, coalesce(p.joint_amount, p.amount))) a(differs)
	JOIN trib.store s ON s.store = coalesce(p.received_by, p.store)
	WHERE p.tender = ANY (m.tenders)
		AND s.entity = coalesce(m.entity, s.entity)
		AND (x.amount < 0) = (p.amount < 0)
		AND NOT (a.differs AND p.joint_with IS NOT NULL)
		AND (
			x.is_ref
			OR x.is_order
				AND coalesce(x.store IN (p.store, s.store), x.amount = p.amount)
				AND trib.may_name(p.name, p.at, x.at)
		)
	ORDER BY a.differs, x.is_far, x.store NOT IN (p.store, s.store), x.is_ref,
		abs(extract(epoch FROM x.at - p.at)), x.line, p.id
$$;

-- Returns each pair that a bill's lines without a result could form with a payment by its time, the best first (B107).
--
-- The rank is above that of any pair by a number. It rises by 2 with each second between the two, and by 1 if the line
-- is the later one. An order that was cancelled on its business day ranks after all others: the cashier has usually
-- entered it again, and the line belongs to the new order.
--
-- Top-ups that were paid together take part with their sum, because their `payment_ref` may only name their list. A
-- line that names no store of ours takes part only if its merchant has one store.
--
-- `slot` counts periods of ten minutes. Without it, the join would compare all of a store's payments of one amount.
CREATE OR REPLACE FUNCTION trib.pairs_by_time(b trib.bill, m trib.merchant)
RETURNS SETOF trib.bill_result
LANGUAGE sql STABLE AS $$
	WITH covered AS MATERIALIZED (
		SELECT store FROM trib.store WHERE store > 0 AND entity = coalesce(m.entity, entity)
	),
	near AS (
		SELECT p.*,
			sum(p.amount) OVER (PARTITION BY p.store, p.business_day, p.verb, p.name, p.tender) = 0
				AS is_cancelled,
			bool_or(
				EXISTS (SELECT FROM trib.bill_result r WHERE r.payment = p.id AND r.rank < 4 OFFSET 0)
			) OVER (PARTITION BY coalesce(p.joint_with, p.id)) AS is_paired
		FROM trib.payment p
		WHERE p.business_day BETWEEN b.day - 1 AND b.day + 1
			AND p.tender = ANY (m.tenders)
			AND (p.payment_ref IS NULL OR p.joint_amount IS NOT NULL OR p.joint_with IS NOT NULL)
			AND coalesce(p.received_by, p.store) IN (TABLE covered)
	),
	p AS MATERIALIZED (
		SELECT id, store, incarnation, seq, is_cancelled, date_trunc('second', at) AS at,
			coalesce(joint_amount, amount) AS amount, coalesce(received_by, store) AS receiver,
			unnest(ARRAY[store, received_by]) AS named, floor(extract(epoch FROM at) / 600)::bigint AS slot
		FROM near
		WHERE NOT is_paired AND joint_with IS NULL
	),
	l AS MATERIALIZED (
		SELECT l.line, l.at, l.amount,
			floor(extract(epoch FROM l.at) / 600)::bigint + unnest(ARRAY[-1, 0, 1]) AS slot,
			coalesce(s.store, (SELECT min(store) FROM covered HAVING count(*) = 1)) AS named
		FROM trib.bill_line l
		LEFT JOIN trib.store s ON s.code = l.store_code
		WHERE l.bill = b.id AND EXISTS (SELECT FROM p)
			AND NOT EXISTS (SELECT FROM trib.bill_result r WHERE r.bill = b.id AND r.line = l.line)
	)
	SELECT b.id, l.line, CASE WHEN l.amount < 0 THEN 'refund' ELSE 'matched' END, p.receiver, p.id, NULL,
		(
			4 + 2 * abs(extract(epoch FROM l.at - p.at)) + (l.at > p.at)::integer
				+ 2000 * p.is_cancelled::integer
		)::smallint AS rank
	FROM l
	JOIN p ON p.named = l.named AND p.amount = l.amount AND p.slot = l.slot
	WHERE abs(extract(epoch FROM l.at - p.at)) <= 600
	ORDER BY rank, l.line, p.store, p.incarnation, p.seq
$$;

-- Makes as many of a bill's possible pairs as it can. It first undoes the worse pairs that other bills have with these
-- payments. Then it inserts all pairs, the best first, and the unique indexes drop those whose line or payment is taken
-- (B103). A bill that has lost a pair will be matched again (B106).
CREATE OR REPLACE FUNCTION trib.pair_lines(pairs trib.bill_result[]) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	worse trib.bill_result[];
BEGIN
	WITH undone AS (
		DELETE FROM trib.bill_result r
		USING unnest(pairs) n
		WHERE r.payment = n.payment AND r.rank > 0 AND r.rank > n.rank
		RETURNING r AS pair
	)
	SELECT array_agg(pair) INTO worse FROM undone;

	INSERT INTO trib.bill_result (bill, line, result, store, payment, rank)
	SELECT bill, line, result, store, payment, rank
	FROM unnest(worse || pairs) WITH ORDINALITY
	ORDER BY rank, ordinality
	ON CONFLICT DO NOTHING;

	UPDATE trib.bill
	SET basis = ''
	WHERE id IN (
		SELECT w.bill
		FROM unnest(worse) w
		WHERE NOT EXISTS (SELECT FROM trib.bill_result r WHERE (r.bill, r.line) = (w.bill, w.line) OFFSET 0)
	);
END
$$;

-- Marks those unpaired lines as `paid_not_booked` for which something shows that they had a card. `rank` orders the
-- kinds of evidence, the strongest first.
CREATE OR REPLACE FUNCTION trib.find_unbooked_lines(b trib.bill, m trib.merchant) RETURNS void LANGUAGE sql AS $$
	WITH known AS MATERIALIZED (
		SELECT p.payment_ref AS key, coalesce(p.received_by, p.store) AS store, p.amount,
			true AS is_ref, 1 AS rank,
			CASE WHEN p.tender = ANY (m.tenders) THEN 'paid_twice' ELSE 'other_tender' END AS because,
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
		WHERE e.business_day BETWEEN b.day - 1 AND b.day + 1 AND e.kind = ANY (trib.kind_nos('top_up', 'sale'))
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
				SELECT coalesce(p.received_by, p.store) AS store
				FROM trib.payment p
				WHERE coalesce(p.payment_ref, p.order_no) = l.key
					AND p.tender = ANY (m.tenders)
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
		UNION ALL
		SELECT l.line, l.store, 5, CASE WHEN l.amount < 0 THEN 'refund_not_booked' ELSE own.because END
		FROM l,
			LATERAL (
				SELECT CASE
					WHEN trib.is_store_payment(l.key) THEN 'store_payment'
					WHEN l.key ~ '^OL[0-9a-f]{24}$' THEN 'top_up_number'
					WHEN l.key ~ '^R[a-z2-7]{20}[0-9]{9}$' THEN 'renewal_number' -- RN2
				END
			) own(because)
		WHERE l.is_order AND own.because IS NOT NULL
	) x
	ORDER BY line, rank, store
$$;

-- Marks the unpaired refunds of lines that were paired by their time, and so belong to the books (B107). Such a refund
-- has the channel's number of its payment, and may be in a later bill. That bill is matched again if this bill's pairs
-- may change its result. The setting undoes that of trib.match_bill().
CREATE OR REPLACE FUNCTION trib.find_unbooked_refunds(b trib.bill)
RETURNS void
LANGUAGE sql SET enable_nestloop = on AS $$
	INSERT INTO trib.bill_result (bill, line, result, store, because)
	SELECT b.id, l.line, 'paid_not_booked', (SELECT store FROM trib.store WHERE code = paid.store_code),
		'refund_not_booked'
	FROM trib.bill_line l, trib.lines_numbered(l.channel_no, b.day) paid
	WHERE l.bill = b.id AND l.amount < 0 AND paid.merchant = b.merchant AND paid.amount > 0 AND paid.rank >= 4
	ON CONFLICT DO NOTHING;

	WITH later AS MATERIALIZED (
		SELECT id FROM trib.bill WHERE merchant = b.merchant AND day > b.day AND basis IS DISTINCT FROM ''
	),
	changed AS MATERIALIZED (
		SELECT refund.bill
		FROM trib.bill_result r,
			LATERAL (SELECT * FROM trib.bill_line l WHERE l.bill = r.bill AND l.line = r.line OFFSET 0) l,
			trib.lines_numbered(l.channel_no, b.day) refund
		WHERE EXISTS (TABLE later) AND r.bill = b.id AND r.rank >= 4 AND r.result = 'matched'
			AND refund.amount < 0 AND refund.rank IS NULL
		UNION
		SELECT r.bill
		FROM trib.bill_result r,
			LATERAL (SELECT * FROM trib.bill_line l WHERE l.bill = r.bill AND l.line = r.line OFFSET 0) l,
			trib.lines_numbered(l.channel_no, b.day) paid
		WHERE r.bill IN (TABLE later) AND r.result = 'paid_not_booked' AND r.because = 'refund_not_booked'
			AND paid.bill = b.id AND paid.amount > 0 AND paid.rank IS NULL
	)
	UPDATE trib.bill SET basis = '' WHERE id IN (TABLE later INTERSECT TABLE changed);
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
	paired bigint[] := ARRAY(SELECT payment FROM trib.bill_result WHERE bill = b.id AND payment IS NOT NULL);
BEGIN
	DELETE FROM trib.bill_result WHERE bill = b.id;
	DELETE FROM trib.bill_sum WHERE bill = b.id;
	PERFORM trib.pair_lines(ARRAY(SELECT trib.possible_pairs(b, m)));
	PERFORM trib.find_unbooked_lines(b, m);
	PERFORM trib.pair_lines(ARRAY(SELECT trib.pairs_by_time(b, m)));
	PERFORM trib.find_unbooked_refunds(b);
	PERFORM trib.offer_payments(ARRAY(
		SELECT (SELECT p FROM trib.payment p WHERE p.id = x.id)
		FROM (SELECT unnest(paired) EXCEPT SELECT payment FROM trib.bill_result WHERE bill = b.id) x(id)
	));

	INSERT INTO trib.bill_sum
	SELECT b.id, coalesce(r.store, s.store), coalesce(r.result, 'without_card'), count(*), sum(l.amount),
		sum(l.discount), sum(l.fee)
	FROM trib.bill_line l
	LEFT JOIN trib.bill_result r ON r.bill = b.id AND r.line = l.line
	LEFT JOIN trib.store s ON s.code = l.store_code
	WHERE l.bill = b.id
	GROUP BY 2, 3;

	WITH p AS MATERIALIZED (
		SELECT p.*
		FROM trib.payment p
		WHERE p.day BETWEEN b.day - 1 AND b.day
			AND trib.bill_day_with(p.at, b.day_ends) = b.day
			AND p.tender = ANY (m.tenders)
			AND NOT EXISTS (SELECT FROM trib.bill_result r WHERE r.payment = p.id OFFSET 0)
	)
	UPDATE trib.payment u
	SET like_line = x.item
	FROM (
		SELECT DISTINCT ON (p.id) p.id, b.id || '-' || l.line AS item
		FROM p
		JOIN trib.bill_line l USING (amount)
		LEFT JOIN trib.store s ON s.code = l.store_code
		WHERE l.bill = b.id
			AND coalesce(s.store IN (p.store, coalesce(p.received_by, p.store)), true)
			AND abs(extract(epoch FROM l.at - p.at)) <= 300
			AND NOT EXISTS (
				SELECT FROM trib.bill_result r
				WHERE r.bill = b.id AND r.line = l.line AND r.payment IS NOT NULL
				OFFSET 0
			)
		ORDER BY p.id, abs(extract(epoch FROM l.at - p.at)), l.line
	) x
	WHERE u.day BETWEEN b.day - 1 AND b.day AND u.id = x.id;
END
$$;

-- Matches a bill with the current payments. It takes the basis first, so the bill is matched again if more is booked in
-- the meantime.
CREATE OR REPLACE FUNCTION trib.renew_bill(of_bill integer) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	its_day date := (SELECT day FROM trib.bill WHERE id = of_bill);
	new_basis text := trib.bill_basis(its_day);
BEGIN
	PERFORM trib.read_payments(its_day - 1, its_day + 1);
	UPDATE trib.bill SET basis = new_basis WHERE id = of_bill;
	PERFORM trib.match_bill(of_bill);
END
$$;

-- Returns null, or an error code if an uploaded bill lacks lines, or repeats a line that no total confirms.
CREATE OR REPLACE FUNCTION trib.check_bill(b trib.bill) RETURNS text LANGUAGE sql STABLE SET work_mem = '64MB' AS $$
	SELECT CASE
		WHEN (coalesce(sum(n), 0), coalesce(sum(n * amount), 0)) <> (b.n_lines, b.amount) THEN 'lines_lack'
		WHEN max(n) > 1 AND NOT b.has_total THEN 'line_twice'
	END
	FROM (
		SELECT amount, count(*) AS n
		FROM trib.bill_line
		WHERE bill = b.id
		GROUP BY at, amount, channel_no COLLATE "C", refund_no COLLATE "C"
	) x
$$;

-- Deletes the fetched bill of an upload's merchant and day (B102). Lines that both have keep their explanations. If the
-- two differ, the upload records how many lines only one of them has, the first of these, and its surplus in fen.
CREATE OR REPLACE FUNCTION trib.replace_fetched_bill(upload trib.bill)
RETURNS void
LANGUAGE plpgsql SET work_mem = '64MB' AS $$
DECLARE
	fetched trib.bill;
BEGIN
	SELECT * INTO fetched FROM trib.bill WHERE merchant = upload.merchant AND day = upload.day AND is_fetched;
	IF NOT FOUND THEN
		RETURN;
	END IF;

	WITH compared AS MATERIALIZED (
		SELECT at, channel_no, merchant_no,
			abs(sum(CASE bill WHEN upload.id THEN 1 ELSE -1 END)) AS n_alone,
			min(line) FILTER (WHERE bill = fetched.id) AS old_line,
			min(line) FILTER (WHERE bill = upload.id) AS new_line
		FROM trib.bill_line
		WHERE bill IN (upload.id, fetched.id) AND fetched.is_whole
		GROUP BY at, amount, discount, fee, store_code, channel_no, merchant_no, refund_no
	),
	moved AS (
		UPDATE trib.bill_explanation x
		SET item = upload.id || '-' || c.new_line
		FROM compared c
		WHERE x.item = fetched.id || '-' || c.old_line AND c.n_alone = 0
	)
	UPDATE trib.bill
	SET difference = (
		SELECT jsonb_build_object(
			'lines', sum(n_alone) OVER (), 'surplus', upload.amount - fetched.amount,
			'at', at, 'merchant_no', merchant_no, 'channel_no', channel_no
		)
		FROM compared
		WHERE n_alone > 0
		ORDER BY at, channel_no
		LIMIT 1
	)
	WHERE id = upload.id;
	PERFORM trib.withdraw_bill(fetched);
END
$$;

-- Ends the upload of a file's bills, whose ids are distinct, and matches them (B105). Returns null, or an error code;
-- all of them that were not complete before are then deleted. A bill is missing if another upload has replaced it.
CREATE OR REPLACE FUNCTION trib.end_bills(bills bigint[]) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
	fresh integer[] := ARRAY(SELECT id FROM trib.bill WHERE id = ANY (bills) AND NOT is_whole);
	refusal text;
	one integer;
BEGIN
	SELECT CASE
		WHEN count(*) < cardinality(bills) THEN 'lines_lack'
		ELSE min(CASE WHEN NOT b.is_whole THEN trib.check_bill(b) END)
	END
	INTO refusal
	FROM trib.bill b
	WHERE b.id = ANY (bills);

	IF refusal IS NOT NULL THEN
		DELETE FROM trib.bill_line WHERE bill = ANY (fresh);
		DELETE FROM trib.bill WHERE id = ANY (fresh);
		RETURN refusal;
	END IF;

	PERFORM set_config('synchronous_commit', 'on', true);
	PERFORM trib.read_payments(min(day) - 100, max(day) + 100) FROM trib.bill WHERE id = ANY (bills);
	PERFORM trib.replace_fetched_bill(b) FROM trib.bill b WHERE b.id = ANY (fresh) AND NOT b.is_fetched;
	UPDATE trib.bill SET is_whole = true WHERE id = ANY (fresh);
	FOR one IN
		SELECT id
		FROM trib.bill
		WHERE id = ANY (bills) AND CASE WHEN basis <> '' THEN basis <> trib.bill_basis(day) ELSE true END
		ORDER BY day, id
	LOOP
		PERFORM trib.renew_bill(one);
	END LOOP;

	-- A bill that gets a payment may take it from a third one. The worker continues after three such steps.
	FOR step IN 1..3 LOOP
		FOREACH one IN ARRAY ARRAY(SELECT id FROM trib.bill WHERE basis = '' ORDER BY day, id) LOOP
			PERFORM trib.renew_bill(one);
		END LOOP;
	END LOOP;
	RETURN NULL;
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

-- Deletes a bill that was given by mistake. Other bills may now get its payments, so they will be matched again.
CREATE OR REPLACE FUNCTION trib.withdraw_bill(b trib.bill) RETURNS void LANGUAGE sql AS $$
	SELECT set_config('synchronous_commit', 'on', true);
	SELECT trib.offer_payments(ARRAY(
		SELECT p FROM trib.bill_result r JOIN trib.payment p ON p.id = r.payment WHERE r.bill = b.id
	));
	DELETE FROM trib.bill_result WHERE bill = b.id;
	DELETE FROM trib.bill_sum WHERE bill = b.id;
	DELETE FROM trib.bill_line WHERE bill = b.id;
	DELETE FROM trib.bill WHERE id = b.id;
	UPDATE trib.payment SET like_line = NULL WHERE day BETWEEN b.day - 1 AND b.day AND like_line LIKE b.id || '-%';
	UPDATE trib.bill SET basis = NULL WHERE day BETWEEN b.day - 2 AND b.day + 2 AND basis <> '';
$$;

-- Returns whether a line and the other unpaired lines of its payment add up to zero, so that nothing is owed. These
-- lines share the channel's number; or the merchant's, because some acquirers give a refund a number of its own.
CREATE OR REPLACE FUNCTION trib.is_given_back(b trib.bill, l trib.bill_line) RETURNS boolean LANGUAGE sql STABLE AS $$
	SELECT EXISTS (
		SELECT
		FROM (VALUES (l.channel_no, false), (l.merchant_no, true)) k(key, is_order),
			trib.lines_numbered(k.key, b.day) x
		WHERE k.key <> ''
			AND x.merchant = b.merchant
			AND x.rank IS NULL
			AND (NOT k.is_order OR x.store_code = l.store_code OR '' IN (x.store_code, l.store_code))
		GROUP BY k.is_order
		HAVING sum(x.amount) = 0
	)
$$;

-- Returns what trib-crm is fetching. HQ reads for its users with a role that has no right on `crm`.
CREATE OR REPLACE FUNCTION trib.bill_fetches()
RETURNS TABLE (channel text, merchant text, day date, reason text, detail text)
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
	SELECT gateway, merchant, day, reason, detail FROM crm.bill_fetch
$$;

-- Returns the day after which a merchant has no bills, or null. A merchant with which stores collect has none: a single
-- user sets that day, and could otherwise stop its bills.
CREATE OR REPLACE FUNCTION trib.last_bill_day(m trib.merchant) RETURNS date LANGUAGE sql IMMUTABLE
	RETURN CASE WHEN m.collects_for = '{}' THEN m.last_day END;

-- Returns the past days for which a merchant lacks a bill, from its first bill on. If trib-crm fetches its bills, they
-- are expected since it was added, as far as the gateways keep them (90 days), and `because` says why one is missing.
-- `with_keys` names further such merchants, as "channel number".
CREATE OR REPLACE FUNCTION trib.missing_bills(from_day date, to_day date, with_keys text[] DEFAULT '{}')
RETURNS TABLE (item text, day date, channel text, merchant text, because text, detail text)
LANGUAGE sql STABLE AS $$
	WITH f AS MATERIALIZED (
		SELECT * FROM trib.bill_fetches()
	),
	m AS MATERIALIZED (
		SELECT m.*, x.is_fetched, trib.last_bill_day(m) AS until,
			least(
				b.day, tried.day,
				CASE WHEN x.is_fetched THEN greatest(m.added_on, trib.bill_day(now()) - 89) END
			) AS first_day
		FROM trib.merchant m
		LEFT JOIN (SELECT channel, merchant, min(day) AS day FROM f GROUP BY 1, 2) tried
			USING (channel, merchant)
		CROSS JOIN LATERAL (SELECT min(b.day) AS day FROM trib.bill b WHERE b.merchant = m.id AND b.is_whole) b
		CROSS JOIN LATERAL (
			SELECT m.collects_for <> '{}' OR tried.day IS NOT NULL
				OR m.channel || ' ' || m.merchant = ANY (with_keys)
				OR EXISTS (SELECT FROM trib.bill b WHERE b.merchant = m.id AND b.is_fetched)
		) x(is_fetched)
	)
	SELECT 'M' || m.id || to_char(d.day, '-YYYYMMDD'), d.day, m.channel, m.merchant,
		CASE WHEN m.is_fetched THEN coalesce(f.reason, 'not_fetched') END, f.detail
	FROM m
	CROSS JOIN LATERAL (
		SELECT first + n AS day
		FROM greatest(from_day, m.first_day) first,
			generate_series(0, least(to_day, m.until, trib.bill_day(now()) - 1) - first) n
		WHERE m.first_day IS NOT NULL
	) d
	LEFT JOIN f ON (f.channel, f.merchant, f.day) = (m.channel, m.merchant, d.day)
	WHERE NOT EXISTS (SELECT FROM trib.bill b WHERE b.merchant = m.id AND b.day = d.day AND b.is_whole)
$$;

-- Returns those of the last 90 days that trib-crm should fetch, and that nobody has explained. The gateways have a bill
-- by 10:00 on the next day, so it is late from noon on, or after an error.
CREATE OR REPLACE FUNCTION trib.unfetched_bills()
RETURNS TABLE (item text, day date, channel text, merchant text, because text, is_late boolean)
LANGUAGE sql STABLE AS $$
	SELECT item, day, channel, merchant, because,
		because NOT IN ('not_fetched', 'not_ready') OR now() >= trib.bill_end(day + 1, '12:00')
	FROM trib.missing_bills(trib.bill_day(now()) - 90, 'infinity') m
	WHERE because IS NOT NULL AND NOT EXISTS (SELECT FROM trib.bill_explanation x WHERE x.item = m.item)
$$;

-- Returns everything that needs an explanation, by the day of its bill, with the explanation if there is one. `item`
-- is its name for users: BILL-LINE for a line, P and an id for a payment, and M, a merchant and a day for a missing
-- bill. A payment that was given back under its own order number, as by a cancel, need not be in a bill at all.
-- Neither need the books have a payment that the channel gave back in full. Top-ups that were paid together are one
-- item, which has the id of the last of them. If their line has another amount, its item stands for them, except for
-- those that came after its explanation. BILL-F says that an upload differs from the fetched bill.
CREATE OR REPLACE FUNCTION trib.bill_findings(from_day date, to_day date)
RETURNS TABLE (
	item text, day date, channel text, merchant text, result text, because text, store integer, code text,
	at timestamptz, order_no text, channel_no text, billed bigint, booked bigint, like_line text, explanation text,
	explained_by text, detail text
)
LANGUAGE sql STABLE AS $$
	WITH unpaid AS MATERIALIZED (
		SELECT * FROM trib.payment p
		WHERE p.day BETWEEN from_day - 1 AND to_day + 1
			AND NOT EXISTS (SELECT FROM trib.bill_result r WHERE r.payment = p.id)
			AND (p.joint_with IS NULL OR NOT EXISTS (
				SELECT
				FROM trib.payment j
				JOIN trib.bill_result r ON r.payment = j.id
				JOIN trib.bill_line l USING (bill, line)
				WHERE j.id = p.joint_with AND (
					l.amount = j.joint_amount
					OR r.result = 'other_amount' AND NOT EXISTS (
						SELECT FROM trib.bill_explanation x
						WHERE x.item = r.bill || '-' || r.line AND x.result = r.result
							AND x.last_payment < p.id
					)
				)
			))
	)
	SELECT f.item, f.day, f.channel, f.merchant, f.result, f.because, f.store, s.code, f.at, f.order_no,
		f.channel_no, f.billed, f.booked, f.like_line, x.text, x.given_by, f.detail
	FROM (
		SELECT b.id || '-' || r.line, b.day, m.channel, m.merchant, r.result, r.because, r.store, l.at,
			coalesce(p.order_no, l.merchant_no), l.channel_no, l.amount,
			coalesce(p.joint_amount, p.amount), NULL, NULL
		FROM trib.bill b
		JOIN trib.merchant m ON m.id = b.merchant
		JOIN trib.bill_result r ON r.bill = b.id
		CROSS JOIN LATERAL (
			SELECT *, l AS whole FROM trib.bill_line l WHERE l.bill = b.id AND l.line = r.line OFFSET 0
		) l
		LEFT JOIN LATERAL (SELECT * FROM trib.payment p WHERE p.id = r.payment OFFSET 0) p ON true
		WHERE b.day BETWEEN from_day AND to_day AND r.result IN ('paid_not_booked', 'other_amount')
			AND (r.result = 'other_amount' OR NOT trib.is_given_back(b, l.whole))
		UNION ALL
		SELECT 'P' || p.id, m.day, m.channel, m.merchant, 'booked_not_paid', NULL, s.store, p.at, p.order_no,
			p.payment_ref, NULL, p.total::bigint, p.like_line, NULL
		FROM (
			SELECT DISTINCT ON (coalesce(joint_with, id)) *,
				sum(amount) OVER (PARTITION BY coalesce(joint_with, id)) AS total
			FROM (
				SELECT *, sum(amount) OVER (PARTITION BY store, verb, name, tender, payment_ref) AS net
				FROM unpaid
			) u
			WHERE net <> 0
			ORDER BY coalesce(joint_with, id), id DESC
		) p
		JOIN trib.store s ON s.store = coalesce(p.received_by, p.store)
		CROSS JOIN LATERAL (
			SELECT m.*, b.day
			FROM trib.merchant m
			JOIN trib.bill b ON b.merchant = m.id AND b.day BETWEEN p.day AND p.day + 1 AND b.is_whole
			WHERE p.tender = ANY (m.tenders)
				-- A store payment waits for the bill of the merchant that has collected it.
				AND coalesce(
					m.id = (
						SELECT min(c.id)
						FROM trib.merchant c
						WHERE trib.is_store_payment(p.payment_ref) AND c.channel = p.tender
							AND s.entity = ANY (c.collects_for)
							AND p.tender = ANY (c.tenders)
							AND p.day >= c.added_on
					),
					s.entity = coalesce(m.entity, s.entity)
				)
				AND b.day = trib.bill_day_with(p.at, b.day_ends)
			ORDER BY m.id, b.day
			LIMIT 1
		) m
		WHERE m.day BETWEEN from_day AND to_day
		UNION ALL
		SELECT item, day, channel, merchant, 'no_bill', because,
			NULL, NULL, NULL, NULL, NULL, NULL, NULL, detail
		FROM trib.missing_bills(from_day, to_day)
		UNION ALL
		SELECT b.id || '-F', b.day, m.channel, m.merchant, 'fetched_differs', NULL, NULL, d.at, d.merchant_no,
			d.channel_no, d.surplus, NULL, NULL, d.lines
		FROM trib.bill b
		JOIN trib.merchant m ON m.id = b.merchant,
			jsonb_to_record(b.difference)
				d(lines text, surplus bigint, at timestamptz, merchant_no text, channel_no text)
		WHERE b.day BETWEEN from_day AND to_day AND b.difference IS NOT NULL
	) f(
		item, day, channel, merchant, result, because, store, at, order_no, channel_no, billed, booked,
		like_line, detail
	)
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

-- Returns a fingerprint of what trib.bill_findings() depends on, except explanations. Matching a bill updates its row,
-- which changes the row's `xmin`. Payments are only added, and those after the newest bill are in no finding yet.
CREATE OR REPLACE FUNCTION trib.bill_findings_basis() RETURNS text LANGUAGE sql STABLE AS $$
	SELECT md5(
		ROW(
			trib.bill_day(now()),
			(SELECT string_agg(m::text, '' ORDER BY m.id) FROM trib.merchant m),
			(SELECT string_agg((id, xmin)::text, '' ORDER BY id) FROM trib.bill WHERE is_whole),
			(SELECT (count(*), min(day))::text FROM trib.bill_fetches()),
			(SELECT max(id) FROM trib.payment WHERE day <= (SELECT max(day) FROM trib.bill))
		)::text
	)
$$;

-- Keeps the open items of all bills in trib.open_bill_cache, unless the cache is current. Finding them reads every
-- payment, which is too slow for a page that is loaded each minute.
CREATE OR REPLACE FUNCTION trib.cache_open_bills() RETURNS void LANGUAGE plpgsql AS $$
BEGIN
	DELETE FROM trib.open_bill_cache WHERE basis <> (SELECT trib.bill_findings_basis());
	IF NOT EXISTS (SELECT FROM trib.bill) OR EXISTS (SELECT FROM trib.open_bill_cache) THEN
		RETURN;
	END IF;

	INSERT INTO trib.open_bill_cache (basis, items)
	SELECT trib.bill_findings_basis(),
		(
			SELECT coalesce(jsonb_agg(jsonb_build_object('item', item, 'day', day, 'result', result)), '[]')
			FROM trib.open_bill_lines('1970-01-01', '9999-12-31')
		)
	WHERE NOT EXISTS (SELECT FROM trib.open_bill_cache);
END
$$;

-- Returns the day of each open item of all bills: from the cache while that is current, or else from the bills.
-- It leaves out trib.unfetched_bills(), which have a task of their own.
CREATE OR REPLACE FUNCTION trib.open_bill_days() RETURNS SETOF date LANGUAGE sql STABLE AS $$
	WITH cache AS MATERIALIZED (
		SELECT items FROM trib.open_bill_cache WHERE basis = (SELECT trib.bill_findings_basis())
	),
	unfetched AS MATERIALIZED (
		SELECT item FROM trib.unfetched_bills()
	)
	SELECT f.day
	FROM cache, jsonb_to_recordset(cache.items) f(item text, day date, result text)
	WHERE NOT EXISTS (SELECT FROM trib.bill_explanation x WHERE x.item = f.item AND x.result = f.result)
		AND f.item NOT IN (TABLE unfetched)
	UNION ALL
	SELECT day
	FROM trib.open_bill_lines('1970-01-01', '9999-12-31')
	WHERE NOT EXISTS (SELECT FROM cache) AND item NOT IN (TABLE unfetched)
$$;

-- Returns the day on which trib.bill_findings() would have this item, or null. A payment may also be in the next
-- day's bill. For a missing bill it searches 100 years (36600 days), so that an invalid date raises no error.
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
		s.code || '-' || p.incarnation || '-' || p.seq AS txn,
		CASE WHEN r.rank >= 4 THEN 'time' WHEN p.id IS NOT NULL THEN 'number' END AS matched_by
	FROM trib.bill b
	JOIN trib.merchant m ON m.id = b.merchant
	JOIN trib.bill_line l ON l.bill = b.id
	LEFT JOIN trib.bill_result r ON r.bill = l.bill AND r.line = l.line
	LEFT JOIN trib.payment p ON p.id = r.payment
	LEFT JOIN trib.store s ON s.store = p.store
	WHERE b.is_whole AND trib.sees_store(0);
SELECT trib.publish_view('bill_line', 'tributary_report');
