-- Closing a month by dual approval, and the settlement of a month. hq/io/finance/periods.h describes the steps. A
-- `month` parameter is the month's first day.
--
--   open ──trib.cut_period()──> closing ──trib.sum_period(), trib.seal_period()──> closed
--                                  ^
--   lost by a restore ──trib.take_periods()
--
-- Invariants
--   B122 Nothing posts before trib.first_open_day(), except the entries up to the cut of a month that is being closed
--        again after a restore.
--   B123 The postings, the settlement, the VAT rates, the expenses and the cost of goods of a closed month have the
--        month's hash, which is also in HQ's journal.
--   B141 No VAT rate is set for a month before trib.first_open_day(). The writer sets rates, as it cuts months.
--   B144 No expense changes in a month before trib.first_open_day(). The writer sets expenses too.
--   B145 Only HQ and stores that have had a host have expenses. Nobody can remove such a store or change its legal
--        entity, so a closed month's expenses stay with their entity.

-- Returns the first day after the last closed or closing month, or null if there is no such month.
CREATE OR REPLACE FUNCTION trib.first_open_day() RETURNS date LANGUAGE sql STABLE AS $$
	SELECT trib.month_after(max(month)) FROM trib.period
$$;

-- Returns 'open', 'closing' or 'closed'.
CREATE OR REPLACE FUNCTION trib.period_state(month date) RETURNS text LANGUAGE sql STABLE AS $$
	SELECT CASE
		WHEN ($1 < trib.first_open_day()) IS NOT TRUE THEN 'open'
		WHEN EXISTS (SELECT FROM trib.period p WHERE p.month = $1 AND p.hash IS NULL) THEN 'closing'
		ELSE 'closed'
	END
$$;

-- Returns the first month with postings from a day on, or null. Nobody can name a month before 1970, so such a month
-- does not block others.
CREATE OR REPLACE FUNCTION trib.first_posted_month(first date) RETURNS date LANGUAGE sql STABLE AS $$
	SELECT trib.month_of(
		min(
			(
				SELECT min(p.business_day)
				FROM trib.posting p
				WHERE p.store = s.store AND p.business_day >= coalesce($1, '1970-01-01')
			)
		)
	)
	FROM trib.store s
$$;

-- Returns the error code that says why nobody can close a month, or null. A month is running until its last business
-- day has ended in every store, and at HQ, whose row has the chain's time zone.
CREATE OR REPLACE FUNCTION trib.period_obstacle(month date) RETURNS text LANGUAGE sql STABLE AS $$
	SELECT CASE
		WHEN $1 < trib.first_open_day() THEN 'period_closed'
		WHEN EXISTS (
			SELECT FROM trib.store s
			WHERE s.state IN ('enrolled', 'fenced')
				AND now()
					< (
						trib.month_after($1) + s.cutoff_min * interval '1 minute'
					) AT TIME ZONE s.time_zone
		) THEN 'period_running'
		WHEN trib.first_posted_month(trib.first_open_day()) < $1
			OR EXISTS (SELECT FROM trib.period WHERE hash IS NULL)
			THEN 'period_before_open'
	END
$$;

-- Returns what is missing in a month, as a JSON array: entries in quarantine, days that are not matched, and open
-- items of bills. Operators may close the month all the same.
CREATE OR REPLACE FUNCTION trib.period_lacks(month date) RETURNS jsonb LANGUAGE sql STABLE AS $$
	SELECT coalesce(
		jsonb_agg(
			jsonb_build_object('kind', kind, 'store', store, 'business_day', day, 'count', n) ORDER BY day,
			store COLLATE "C", kind COLLATE "C"
		),
		'[]'
	)
	FROM (
		SELECT 'quarantined', trib.party_name(u.store), e.business_day, count(*)
		FROM trib.unbooked u, trib.entry_at(u.store, u.incarnation, u.seq) e
		WHERE (e.business_day >= trib.month_after($1)) IS NOT TRUE
		GROUP BY 2, 3
		UNION ALL
		SELECT 'day_' || state, code, business_day, NULL
		FROM trib.day_states($1, trib.month_after($1) - 1)
		WHERE state NOT IN ('matched', 'explained', 'open')
		UNION ALL
		SELECT 'bill_open', trib.party_name(store), day, count(*)
		FROM trib.open_bill_lines($1, trib.month_after($1) - 1)
		GROUP BY 2, 3
	) l(kind, store, day, n)
$$;

-- Returns the rates of output VAT that hold in a month. An entity without VAT has no row.
CREATE OR REPLACE FUNCTION trib.vat_rates_in(month date) RETURNS TABLE (entity text, percent numeric)
LANGUAGE sql STABLE AS $$
	SELECT entity, trim_scale(percent)
	FROM (
		SELECT DISTINCT ON (r.entity) *
		FROM trib.vat_rate r
		WHERE r.month <= $1
		ORDER BY r.entity, r.month DESC
	) r
	WHERE percent > 0
$$;

-- The present expense and budget of each month, store and category. Both are 0 after a user has emptied them.
CREATE OR REPLACE VIEW trib.expense AS
	SELECT DISTINCT ON (month, store, category) month, store, category, amount, budget,
		CASE WHEN budget > 0 THEN greatest(amount - budget, 0) ELSE 0 END AS excess, set_by, reason, at
	FROM trib.expense_change
	ORDER BY month, store, category, no DESC;

-- Returns the first day of what closing a month closes. That includes the months without postings before it.
CREATE OR REPLACE FUNCTION trib.closed_from(month date) RETURNS date LANGUAGE sql STABLE AS $$
	SELECT coalesce(trib.month_after(max(p.month)), '-infinity') FROM trib.period p WHERE p.month < $1
$$;

-- Returns the hashes of each store's expenses and of its cost of goods, in the months that closing a month closes.
CREATE OR REPLACE FUNCTION trib.cost_hashes(month date)
RETURNS TABLE (store integer, hash bytea)
LANGUAGE sql STABLE AS $$
	SELECT store, sha256(convert_to(
		string_agg(
			concat_ws(' ', store, c.month - $1, quote_literal(category), amount, budget),
			',' ORDER BY c.month, category COLLATE "C"
		),
		'UTF8'
	))
	FROM (
		SELECT e.month, store, category, amount, budget FROM trib.expense e WHERE amount <> 0 OR budget <> 0
		UNION ALL
		SELECT g.month, store, '', cost, 0 FROM trib.goods_cost g
	) c
	WHERE c.month BETWEEN trib.closed_from($1) AND $1
	GROUP BY store
$$;

-- Returns the hashes of what trib.save_membership_days() has saved of each store's memberships in those months.
CREATE OR REPLACE FUNCTION trib.membership_hashes(month date)
RETURNS TABLE (store integer, hash bytea)
LANGUAGE sql STABLE AS $$
	SELECT store, sha256(convert_to(
		string_agg(
			concat_ws(' ', store, incarnation, seq, c.month - $1, lower(days) - $1, upper(days) - $1),
			',' ORDER BY incarnation, seq, c.month, days
		),
		'UTF8'
	))
	FROM trib.membership_closed c
	CROSS JOIN unnest(paid_days) days
	WHERE c.month BETWEEN trib.closed_from($1) AND $1
	GROUP BY store
$$;

-- Returns the SHA-256 of a month's postings, settlement, VAT rates, costs and memberships' days (B123). Hashes of
-- closed months are stored, so the hashed text must never change. A month without one of the last three adds nothing
-- for it.
CREATE OR REPLACE FUNCTION trib.period_hash(month date) RETURNS bytea LANGUAGE sql STABLE AS $$
	SELECT sha256(
		coalesce(
			(
				SELECT string_agg(x.hash, '' ORDER BY x.part, x.store)
				FROM (
					SELECT 1 AS part, s.store,
						(
							SELECT sha256(
								convert_to(
									string_agg(
										concat_ws(
											' ', store, business_day - $1,
											ledger_account, party1, party2,
											unit, debit, credit
										),
										',' ORDER BY business_day,
										ledger_account, party1, party2, unit
									),
									'UTF8'
								)
							)
							FROM trib.posting p
							WHERE p.store = s.store
								AND business_day >= $1
								AND business_day < trib.month_after($1)
						) AS hash
					FROM trib.store s
					UNION ALL
					SELECT 2, debtor,
						sha256(
							convert_to(
								string_agg(
									concat_ws(
										' ', debtor, creditor, principal, bonus,
										quote_literal(d.entity),
										quote_literal(c.entity)
									),
									',' ORDER BY creditor
								),
								'UTF8'
							)
						)
					FROM trib.settlement t
					LEFT JOIN trib.store d ON d.store = debtor
					LEFT JOIN trib.store c ON c.store = creditor
					WHERE t.month = $1
					GROUP BY debtor
					UNION ALL
					SELECT 3, row_number() OVER (ORDER BY entity COLLATE "C"),
						sha256(convert_to(quote_literal(entity) || ' ' || percent, 'UTF8'))
					FROM trib.vat_rates_in($1)
					UNION ALL
					SELECT 4, store, hash FROM trib.cost_hashes($1)
					UNION ALL
					SELECT 5, store, hash FROM trib.membership_hashes($1)
				) x
			),
			''
		)
	)
$$;

-- Carries out the first step of a proposal to close a month: it records how far each journal is booked. It must run on
-- the connection that writes the books. Returns the obstacle, or null if this proposal has cut the month, now or
-- before a restart.
CREATE OR REPLACE FUNCTION trib.cut_period(proposal bigint) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
	p trib.proposal := (SELECT x FROM trib.proposal x WHERE id = proposal);
	first date := p.subject || '-01';
	at timestamptz := date_trunc('milliseconds', p.decided_at);
	obstacle text := trib.period_obstacle(first);
BEGIN
	IF EXISTS (SELECT FROM trib.period WHERE month = first AND closed_at = at) THEN
		RETURN NULL;
	ELSIF obstacle IS NULL THEN
		INSERT INTO trib.period VALUES (first, at, p.proposed_by, p.decided_by, p.reason);
		INSERT INTO trib.period_cut
		SELECT store, incarnation, first, booked_seq
		FROM trib.incarnation
		WHERE store > 0;
	END IF;
	RETURN obstacle;
END
$$;

-- The days on which each queued membership is used up, by any of its holders.
CREATE OR REPLACE VIEW trib.membership_days AS
	SELECT store, incarnation, seq, nullif(range_agg(paid_days), '{}') AS paid_days
	FROM trib.membership_period
	GROUP BY store, incarnation, seq;

-- Saves where the queue has moved memberships to, for a closing month and the months without postings before it.
CREATE OR REPLACE FUNCTION trib.save_membership_days(closing date) RETURNS void LANGUAGE sql AS $$
	INSERT INTO trib.membership_closed (store, incarnation, seq, month, paid_days)
	SELECT store, incarnation, seq, t.month, p.paid_days
	FROM trib.membership m
	JOIN trib.membership_days p USING (store, incarnation, seq)
	CROSS JOIN (SELECT trib.month_after(max(month)) FROM trib.period WHERE month < closing) open(month)
	CROSS JOIN generate_series(
		greatest(trib.month_of(m.posting_day), open.month)::timestamp,
		least(closing, greatest(m.posting_day, m.last_day, upper(p.paid_days) - 1)), '1 month'
	) t(month)
	WHERE p.paid_days <> multirange(daterange(m.first_day, m.last_day, '[]'))
	ON CONFLICT DO NOTHING
$$;

-- Stores the settlement of a closing month, its memberships' days, and what the month lacks. Returns the month's hash.
-- It may take a long time.
CREATE OR REPLACE FUNCTION trib.sum_period(month date) RETURNS bytea LANGUAGE sql AS $$
	-- Otherwise the seal could survive a crash that loses these rows.
	SELECT set_config('synchronous_commit', 'on', true);
	DELETE FROM trib.settlement s WHERE s.month = $1;
	INSERT INTO trib.settlement SELECT * FROM trib.debts($1, trib.month_after($1));
	UPDATE trib.period p SET lacks = coalesce(lacks, trib.period_lacks($1)) WHERE p.month = $1;
	SELECT trib.save_membership_days($1);

	SELECT trib.period_hash($1)
$$;

-- Closes a month with its hash. If the month was closed with another hash before a restore, it opens the exception
-- `period_changed`. Raises TB002 if the month is not closing.
CREATE OR REPLACE FUNCTION trib.seal_period(first date, its_hash bytea) RETURNS void LANGUAGE sql AS $$
	WITH u AS (
		UPDATE trib.period
		SET hash = its_hash
		WHERE month = first AND hash IS NULL
		RETURNING lost_hash
	),
	x AS (
		INSERT INTO trib.exception (kind, store, evidence)
		SELECT 'period_changed', 0,
			jsonb_build_object(
				'period', to_char(first, 'YYYY-MM'),
				'was', encode(lost_hash, 'hex'),
				'is', encode(its_hash, 'hex')
			)
		FROM u
		WHERE lost_hash <> its_hash
	)
	SELECT trib.expect('TB002', count(*), 1)
	FROM u
$$;

-- Recovers the notes of closed months after a restore. `cuts` has a holder and a sequence number in turn.
CREATE OR REPLACE FUNCTION trib.take_periods(notes jsonb) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	n record;
	first date;
BEGIN
	FOR n IN
		SELECT * FROM jsonb_to_recordset(notes) AS n(
			first_day integer, at_ms bigint, proposed_by text, approved_by text, reason text, hash bytea,
			cuts bigint[]
		)
	LOOP
		first := date '1970-01-01' + n.first_day;
		INSERT INTO trib.period AS p
		VALUES (
			first,
			timestamptz 'epoch' + n.at_ms * interval '1 millisecond',
			n.proposed_by, n.approved_by, n.reason, NULL, NULL, n.hash, true
		)
		ON CONFLICT (month) DO UPDATE
		SET lost_hash = n.hash
		WHERE p.hash IS NULL;
		INSERT INTO trib.period_cut
		SELECT trib.store_of(n.cuts[i]::integer), (n.cuts[i] >> 20) + 1, first, n.cuts[i + 1]
		FROM generate_series(1, cardinality(n.cuts), 2) i
		ON CONFLICT DO NOTHING;
	END LOOP;
END
$$;

-- Returns the closed months, and the open months from the first one with postings up to the current one. Of open
-- months older than two years (731 days), it skips those without postings, because a wrong clock may have dated an
-- entry 1970.
CREATE OR REPLACE FUNCTION trib.months() RETURNS SETOF date LANGUAGE sql STABLE AS $$
	WITH RECURSIVE this(m) AS (
		SELECT max(trib.month_of((now() AT TIME ZONE time_zone)::date)) FROM trib.store
	),
	open(month) AS (
		SELECT least(trib.first_posted_month(trib.first_open_day()), m)
		FROM this
		UNION ALL
		SELECT CASE
			WHEN month > m - 731 THEN trib.month_after(month)
			ELSE least(trib.first_posted_month(trib.month_after(month)), m)
		END
		FROM open, this
		WHERE month < m
	)
	SELECT month
	FROM trib.period
	UNION
	TABLE open
$$;

-- Returns what stands in the way of closing a month, as a JSON array with texts in both languages. For a closed month,
-- it returns what was missing at the time.
CREATE OR REPLACE FUNCTION trib.period_blockers(month date) RETURNS jsonb LANGUAGE sql STABLE AS $$
	SELECT coalesce(
		jsonb_agg(b || jsonb_build_object('text', jsonb_build_object('zh', zh, 'en', en)) ORDER BY n), '[]'
	)
	FROM jsonb_array_elements(
		CASE
			WHEN trib.period_state($1) <> 'open' THEN (SELECT p.lacks FROM trib.period p WHERE p.month = $1)
			ELSE (
				SELECT coalesce(jsonb_agg(jsonb_build_object('kind', o)), '[]')
				FROM trib.period_obstacle($1) o
				WHERE o IS NOT NULL
			) || trib.period_lacks($1)
		END
	) WITH ORDINALITY x(b, n)
	JOIN (
		VALUES ('period_running', '本月尚未结束', 'The month is not over'),
			('period_before_open', '更早的月份尚未月结', 'An earlier month is still open'),
			('quarantined', '有流水被隔离，尚未入账', 'Entries are in quarantine'),
			('day_late', '门店尚未日结', 'The store has not closed this day'),
			('day_incomplete', '该营业日的流水不全', 'Entries of this day are missing'),
			(
				'day_differs', '收银数据与账目不符，尚未说明',
				'The till figures differ from the books, without an explanation'
			),
			('bill_open', '渠道账单有未说明的差异', 'Items of a channel''s bill are open')
	) w(kind, zh, en) ON kind = b->>'kind'
$$;

-- Returns a month's debts: the stored ones if the month is closed, and otherwise computed ones.
CREATE OR REPLACE FUNCTION trib.settlement_in(month date) RETURNS SETOF trib.settlement LANGUAGE sql STABLE AS $$
	SELECT * FROM trib.settlement s
	WHERE s.month = $1 AND trib.period_state($1) = 'closed'
	UNION ALL
	SELECT * FROM trib.debts($1, trib.month_after($1))
	WHERE trib.period_state($1) <> 'closed'
$$;

-- Returns a month's debts between stores, or between legal entities. Each pair appears in both directions.
CREATE OR REPLACE FUNCTION trib.debts_between(month date, of_entities boolean)
RETURNS TABLE (party text, other text, owes bigint, is_owed bigint, bonus bigint)
LANGUAGE sql STABLE AS $$
	SELECT party, other, sum(owes)::bigint, sum(is_owed)::bigint, sum(x.bonus)::bigint
	FROM trib.settlement_in($1) s
	JOIN trib.store d ON d.store = s.debtor
	JOIN trib.store c ON c.store = s.creditor,
		LATERAL (
			SELECT CASE WHEN $2 THEN d.entity ELSE d.code END, CASE WHEN $2 THEN c.entity ELSE c.code END
		) n(d, c),
		LATERAL (
			VALUES (n.d, n.c, s.principal + s.bonus, 0, s.bonus),
				(n.c, n.d, 0, s.principal + s.bonus, -s.bonus)
		) x(party, other, owes, is_owed, bonus)
	WHERE party <> other
	GROUP BY party, other
$$;

-- Returns each pair of parties once, with the party that pays as the debtor.
CREATE OR REPLACE FUNCTION trib.netted_debts(month date, of_entities boolean)
RETURNS TABLE (debtor text, creditor text, owes bigint, is_owed bigint, amount bigint, bonus bigint)
LANGUAGE sql STABLE AS $$
	SELECT party, other, owes, is_owed, owes - is_owed, bonus
	FROM trib.debts_between($1, $2)
	WHERE owes > is_owed OR owes = is_owed AND party < other COLLATE "C"
$$;

-- Returns what each party pays if all settle through one central account. A negative amount is what it receives.
CREATE OR REPLACE FUNCTION trib.pooled_debts(month date, of_entities boolean)
RETURNS TABLE (party text, owes bigint, is_owed bigint, amount bigint, bonus bigint)
LANGUAGE sql STABLE AS $$
	SELECT party, sum(owes)::bigint, sum(is_owed)::bigint, sum(owes - is_owed)::bigint, sum(bonus)::bigint
	FROM trib.debts_between($1, $2)
	GROUP BY party
$$;

-- Returns the sums of the entries that post in a month because their own month was closed.
CREATE OR REPLACE FUNCTION trib.carried_into(month date)
RETURNS TABLE (store text, business_day date, kind text, count bigint, amount bigint)
LANGUAGE sql STABLE AS $$
	SELECT trib.party_name(r.store), e.business_day, trib.kind_name(e.kind), count(*), sum(e.amount)::bigint
	FROM trib.posting_run r, trib.entries_of(r.store, r.incarnation, r.first_seq, r.last_seq) e
	WHERE r.is_carried AND r.posting_day >= $1 AND r.posting_day < trib.month_after($1) AND e.seq >= r.first_seq
	GROUP BY r.store, e.business_day, e.kind
$$;

-- The debts between stores in each month, before netting. A regional login sees none.
CREATE OR REPLACE VIEW book.settlement AS
	SELECT to_char(s.month, 'YYYY-MM') AS period, s.is_closed, d.code AS debtor, d.entity AS debtor_entity,
		c.code AS creditor, c.entity AS creditor_entity, s.principal, s.bonus, s.principal + s.bonus AS net
	FROM (
		SELECT s.*, true AS is_closed
		FROM trib.settlement s
		JOIN trib.period p USING (month)
		WHERE p.hash IS NOT NULL
		UNION ALL
		SELECT *, false
		FROM trib.debts(
			(
				SELECT coalesce(trib.month_after(max(month)), '-infinity')
				FROM trib.period
				WHERE hash IS NOT NULL
			),
			'infinity'
		)
	) s
	JOIN trib.store d ON d.store = s.debtor
	JOIN trib.store c ON c.store = s.creditor
	WHERE trib.sees_store(0);
SELECT trib.publish_view('settlement', 'tributary_report');
