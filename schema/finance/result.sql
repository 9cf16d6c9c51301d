-- The accounts of each legal entity: the vouchers for its accounting program, its result and profit, and its assets and
-- liabilities. All separate the output VAT, which no entry posts. docs/guides/owner/reports.md says what is taxable.
--
--   trib.posting ─────────┬──> trib.entity_postings() ──┬──> trib.vouchers()
--   trib.saved_charges() ─┘       trib.vat_rates_in() ──┴──> trib.month_results() <── trib.bill_sum
--                                                               v
--   trib.goods_costs(), trib.goods_cost, trib.expense ─────> trib.month_profits()
--
-- Invariants
--   B142 In each ledger account, an entity's vouchers for a month add up to its result, also if they are daily.
--        The vouchers' `revenue` is the result's revenue less its deferred revenue.
--   B143 trib.saved_charges() returns the same rows as trib.bonus_charges(), however far the reports' worker is behind.
--   B146 The cost of goods counts in the month of its entry's posting day, as the revenue does. A closed month's is
--        saved when the reports' sums have all entries up to its cut, and never changes.
--   B147 Each line of trib.balances() is the balance of its account in all of the entity's vouchers up to the month's
--        end. So the assets equal the liabilities and the equity.

-- Returns the charges that a range of one journal adds or may change, without their shares. A charge may come several
-- times. Its shares depend on the entries of its account up to the end of the refund's month (B121), and on merges.
-- OFFSET 0 makes the planner look up each entry's accounts by index.
CREATE OR REPLACE FUNCTION trib.charges_changed_by(store integer, incarnation integer, from_seq bigint, to_seq bigint)
RETURNS SETOF trib.saved_charge
LANGUAGE sql STABLE AS $$
	WITH e AS MATERIALIZED (
		SELECT j.first_seq + x.n - 1 AS seq, j.business_day, x.kind, x.account
		FROM trib.whole_journal j, unnest(j.kind, j.account) WITH ORDINALITY x(kind, account, n)
		WHERE j.store = $1 AND j.incarnation = $2
			AND j.first_seq <= $4 AND j.last_seq >= $3
			AND j.first_seq >= (
				SELECT coalesce(max(f.first_seq), 0)
				FROM trib.journal f
				WHERE f.store = $1 AND f.incarnation = $2 AND f.first_seq <= $3
			)
			AND j.first_seq + x.n - 1 BETWEEN $3 AND $4
			AND x.kind = ANY (trib.kind_nos('top_up', 'sale', 'refund', 'refund_top_up', 'reversal',
				'card_changed')) AND x.account IS NOT NULL
	)
	SELECT $1, $2, e.seq, trib.posting_day($1, $2, e.seq, e.business_day), e.account,
		e.kind = trib.kind_no('reversal'),
		NULL::integer, NULL::integer[], NULL::bigint[]
	FROM e
	WHERE e.kind = ANY (trib.kind_nos('refund_top_up', 'reversal')) AND trib.is_booked($1, $2, e.seq)
	UNION ALL
	SELECT c.store, c.incarnation, c.seq, c.posting_day, c.account, c.is_reversal, NULL, NULL, NULL
	FROM e,
		LATERAL (
			SELECT coalesce((SELECT merged_into FROM trib.account WHERE account = e.account), e.account)
			OFFSET 0
		) r(root),
		LATERAL (SELECT root UNION ALL SELECT account FROM trib.account WHERE merged_into = root) k(account),
		LATERAL (
			SELECT k.account
			UNION ALL
			-- A giver's use can be refunded after the receiver's package.
			SELECT unnest(trib.kin(later.receiver))
			FROM trib.transfer t
			JOIN trib.transfer later USING (lot)
			WHERE e.kind = ANY (trib.kind_nos('refund', 'reversal')) AND t.giver = k.account
		) holder(account),
		LATERAL (SELECT * FROM trib.saved_charge c WHERE c.account = holder.account OFFSET 0) c
	WHERE EXISTS (SELECT FROM trib.saved_charge) -- otherwise no account is looked up
		AND (
			e.kind = trib.kind_no('card_changed') OR c.is_reversal
			OR trib.posting_day($1, $2, e.seq, e.business_day) < trib.month_after(c.posting_day)
		)
$$;

-- Returns the shares of a charge from the journal, in the form in which they are saved. It is in PL/pgSQL so that its
-- plan is kept, and is made only when a charge needs it.
CREATE OR REPLACE FUNCTION trib.shares_of(
	c trib.saved_charge, OUT debtor integer, OUT creditors integer[], OUT fen bigint[]
)
LANGUAGE plpgsql STABLE SET plan_cache_mode = force_generic_plan SET jit = off AS $$
DECLARE
	undoes bytea;
BEGIN
	IF c.is_reversal THEN
		undoes := (SELECT trib.field_of(bytes, 51) FROM trib.entry_at(c.store, c.incarnation, c.seq));
	END IF;
	SELECT min(d.debtor), coalesce(array_agg(d.creditor), '{}'), coalesce(array_agg(d.fen), '{}')
	INTO debtor, creditors, fen
	FROM trib.charge_debts(c.store, c.incarnation, c.seq, undoes) d;
END
$$;

-- Returns whether the live entries of the account and its kin have more than 500 kB, or more than 2,000 are archived.
-- It stops reading there.
CREATE OR REPLACE FUNCTION trib.has_long_history(of_account uuid)
RETURNS boolean
LANGUAGE plpgsql STABLE SET plan_cache_mode = force_generic_plan SET jit = off AS $$
BEGIN
	RETURN EXISTS (
		SELECT
		FROM (
			SELECT sum(length(e.bytes)) OVER (ROWS UNBOUNDED PRECEDING) AS so_far
			FROM unnest(trib.kin(of_account)) k(account)
			JOIN trib.account_entry e ON e.of = k.account
		) s
		WHERE so_far > 500000
	) OR (
		SELECT sum(n_entries) > 2000 FROM trib.archived_account WHERE account = ANY (trib.kin(of_account))
	) IS TRUE;
END
$$;

-- Brings trib.saved_charge up to the entries that trib.pass_entries() has passed in this transaction. Each share costs
-- an account's history, so a step computes only the newest 100 charges that lack theirs, and begins none after two
-- seconds. A store can make a history long, or pad its entries, and a step that times out stops all reports. So a
-- charge with a long history gets the debtor -1 and no shares, and its readers compute them. So does one whose history
-- the archive does not return.
CREATE OR REPLACE FUNCTION trib.save_charges(positions jsonb) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	due trib.saved_charge;
	until timestamptz := clock_timestamp() + interval '2 s';
BEGIN
	INSERT INTO trib.saved_charge (store, incarnation, seq, posting_day, account, is_reversal)
	SELECT DISTINCT c.store, c.incarnation, c.seq, c.posting_day, c.account, c.is_reversal
	FROM trib.ranges_of(positions) r,
		trib.charges_changed_by(r.store, r.incarnation, r.from_seq, r.to_seq) c
	ON CONFLICT (store, incarnation, seq) DO UPDATE
	SET debtor = NULL, creditors = NULL, fen = NULL;

	FOR due IN
		SELECT *
		FROM trib.saved_charge
		WHERE creditors IS NULL AND debtor IS DISTINCT FROM -1
		ORDER BY posting_day DESC
		LIMIT 100
	LOOP
		IF trib.has_long_history(due.account) THEN
			due.debtor := -1;
		ELSE
			BEGIN
				SELECT * INTO due.debtor, due.creditors, due.fen FROM trib.shares_of(due);
			EXCEPTION WHEN SQLSTATE 'TB013' OR SQLSTATE 'TB014' THEN
				due.debtor := -1;
			END;
		END IF;
		UPDATE trib.saved_charge c
		SET debtor = due.debtor, creditors = due.creditors, fen = due.fen
		WHERE (c.store, c.incarnation, c.seq) = (due.store, due.incarnation, due.seq);
		EXIT WHEN clock_timestamp() > until;
	END LOOP;
END
$$;

-- Returns what trib.bonus_charges() returns (B143). It reads an account's history only for a charge that has no saved
-- shares, or that the worker's backlog may change. A long backlog would cost more to search than it can save.
CREATE OR REPLACE FUNCTION trib.saved_charges(first date, before date)
RETURNS TABLE (
	store integer, incarnation integer, seq bigint, posting_day date, debtor integer, creditor integer, fen bigint
)
LANGUAGE plpgsql STABLE SET jit = off AS $$
BEGIN
	IF (SELECT sum(to_seq - from_seq + 1) FROM trib.report_backlog) > 200000 THEN
		RETURN QUERY SELECT * FROM trib.bonus_charges(first, before);
		RETURN;
	END IF;

	RETURN QUERY
	WITH due AS MATERIALIZED (
		SELECT c.*
		FROM trib.report_backlog b, trib.charges_changed_by(b.store, b.incarnation, b.from_seq, b.to_seq) c
		UNION
		SELECT c.store, c.incarnation, c.seq, c.posting_day, c.account, c.is_reversal, NULL, NULL, NULL
		FROM trib.saved_charge c
		WHERE c.creditors IS NULL
	),
	charges AS (
		SELECT c.store, c.incarnation, c.seq, c.posting_day, s.debtor, s.creditors, s.fen
		FROM due c, trib.shares_of(ROW(c.*)::trib.saved_charge) s
		WHERE c.posting_day >= first AND c.posting_day < before
		UNION ALL
		SELECT c.store, c.incarnation, c.seq, c.posting_day, c.debtor, c.creditors, c.fen
		FROM trib.saved_charge c
		WHERE c.posting_day >= first AND c.posting_day < before
			AND NOT EXISTS (
				SELECT FROM due d
				WHERE (d.store, d.incarnation, d.seq) = (c.store, c.incarnation, c.seq)
			)
	)
	SELECT c.store, c.incarnation, c.seq, c.posting_day, c.debtor, unnest(c.creditors), unnest(c.fen)
	FROM charges c;
END
$$;

-- Returns the postings of money from `first` to the day before `before`, each with the party that it belongs to and
-- that party's entity. As in trib.debts(), HQ bears the chain's loss, and a charge for a bonus goes to the parties that
-- bore the bonus, as promotion cost.
--
-- `taxable` is what the posting adds to the entity's sales with VAT. Promotion cost lowers them only if the entity
-- that sold bears it: what another entity bears, that entity pays to the seller. If HQ cancels a package onto the
-- card, its promotion cost has the tender stored value (1), and counts as if the issuer had posted it. In the
-- refund of another store's service, `tender` is that store, negated.
CREATE OR REPLACE FUNCTION trib.entity_postings(first date, before date)
RETURNS TABLE (
	day date, store text, store_entity text, account smallint, party text, entity text, tender integer,
	debit bigint, credit bigint, taxable bigint
)
LANGUAGE sql STABLE AS $$
	SELECT p.day, s.code, s.entity, p.account, o.code, o.entity, p.tender, p.debit, p.credit,
		CASE
			WHEN p.account = 7 THEN p.credit - p.debit -- 7 revenue
			WHEN p.account <> 8 THEN 0 -- 8 promotion_cost
			WHEN p.tender = 1 AND p.party > 0 THEN p.credit - p.debit
			WHEN p.is_charge AND p.party > 0 THEN p.credit - p.debit
			WHEN NOT p.is_charge AND seller.store > 0 AND seller.entity = o.entity THEN p.credit - p.debit
			ELSE 0
		END
	FROM (
		SELECT store, business_day, ledger_account,
			CASE ledger_account WHEN 13 THEN 0 ELSE party1 END, -- 13 chain_loss
			party2, debit, credit, false
		FROM trib.posting
		WHERE unit = 1 AND business_day >= $1 AND business_day < $2 -- unit 1 money
		UNION ALL
		SELECT c.debtor, c.posting_day, 8::smallint, x.party, 0, greatest(x.fen, 0), greatest(-x.fen, 0), true
		FROM trib.saved_charges($1, $2) c,
			LATERAL (VALUES (c.debtor, c.fen), (c.creditor, -c.fen)) x(party, fen)
	) p(store, day, account, party, tender, debit, credit, is_charge)
	JOIN trib.store s ON s.store = p.store
	JOIN trib.store o ON o.store = p.party
	LEFT JOIN trib.store seller ON seller.store = CASE WHEN p.tender < 0 THEN -p.tender ELSE p.store END
$$;

-- Returns the VAT that an amount includes, rounded to the nearest fen. A null rate is none.
CREATE OR REPLACE FUNCTION trib.vat_in(amount numeric, percent numeric) RETURNS bigint LANGUAGE sql IMMUTABLE
	RETURN coalesce(round(amount * percent / (100 + percent)), 0)::bigint;

-- Returns by how much the unearned part of each store's memberships has grown, in each month from `first` to the day
-- before `before`. Both must begin a month. Months that have not begun are left out. VAT is due with the sale, so the
-- amounts are without it, by the rate of the sale's month.
CREATE OR REPLACE FUNCTION trib.deferrals(first date, before date)
RETURNS TABLE (month date, store text, entity text, amount bigint)
LANGUAGE sql STABLE AS $$
	WITH unearned AS (
		SELECT month, code, entity, trib.month_of(posting_day) AS sold_in, sum(unearned) AS fen
		FROM trib.membership_month
		WHERE posting_day < $2 AND latest_day >= $1 AND month < $2 AND trib.month_after(month) >= $1
		GROUP BY 1, 2, 3, 4
	)
	SELECT d.month, u.code, u.entity, sum(d.sign * (u.fen - trib.vat_in(u.fen, r.percent)))::bigint
	FROM unearned u
	LEFT JOIN LATERAL trib.vat_rates_in(u.sold_in) r ON r.entity = u.entity,
		LATERAL (VALUES (u.month, 1), (trib.month_after(u.month), -1)) d(month, sign)
	WHERE u.fen > 0 AND d.month >= $1 AND d.month < $2
		AND d.month <= greatest(trib.this_month(), (SELECT max(posting_day) FROM trib.membership))
	GROUP BY 1, 2, 3
$$;

-- Returns the lines of a legal entity's vouchers for a month, or for each of its days. There is one voucher for each
-- of the entity's stores, and one for each other entity in whose stores something of this entity happened.
--
-- A store's posting may belong to a party of another entity. That amount is in the other entity's voucher, and both
-- entities get a line `settlement` against each other. So each voucher is balanced, and these lines add up to the
-- result of trib.debts().
--
-- A posting's VAT moves from its account to `output_vat`. It is the VAT of the month's running total less that of the
-- total before it, with all revenue first. So the month is rounded as a whole, as in trib.month_results() (B142).
--
-- On the month's last day, what trib.deferrals() returns moves from `revenue` to `deferred_revenue`, or back.
CREATE OR REPLACE FUNCTION trib.vouchers(month date, entity text, is_daily boolean)
RETURNS TABLE (
	voucher bigint, voucher_line bigint, posting_day date, origin text, book_account text, party text, tender text,
	debit bigint, credit bigint
)
LANGUAGE sql STABLE SET jit = off AS $$
	WITH posted AS (
		SELECT p.*,
			trib.vat_in(sum(taxable) OVER w, r.percent)
				- trib.vat_in(sum(taxable) OVER w - taxable, r.percent) AS vat
		FROM trib.entity_postings($1, trib.month_after($1)) p
		LEFT JOIN trib.vat_rates_in($1) r ON r.entity = p.entity
		WHERE $2 IN (p.entity, p.store_entity)
		WINDOW w AS (
			PARTITION BY p.entity
			ORDER BY account, day, store COLLATE "C", party COLLATE "C", taxable
			ROWS UNBOUNDED PRECEDING
		)
	),
	lines AS (
		SELECT CASE WHEN $3 THEN p.day ELSE trib.month_after($1) - 1 END AS day,
			p.store_entity <> $2 AS is_foreign,
			CASE p.store_entity WHEN $2 THEN p.store ELSE p.store_entity END AS origin,
			l.account, l.party, l.tender, l.debit, l.credit
		FROM posted p,
			LATERAL (
				SELECT trib.ledger_account_name(p.account), p.party,
					CASE p.account WHEN 1 THEN trib.tender_name(p.tender) END, -- 1 tender_clearing
					p.debit + least(p.vat, 0), p.credit - greatest(p.vat, 0)
				WHERE p.entity = $2
				UNION ALL
				SELECT 'output_vat', p.party, NULL, 0, p.vat
				WHERE p.entity = $2 AND p.vat <> 0
				UNION ALL
				SELECT 'settlement', p.entity, NULL, p.debit, p.credit
				WHERE p.entity <> $2
				UNION ALL
				SELECT 'settlement', p.store_entity, NULL, p.credit, p.debit
				WHERE p.store_entity <> $2
			) l(account, party, tender, debit, credit)
		UNION ALL
		SELECT trib.month_after($1) - 1, false, d.store, l.account, d.store, NULL, greatest(l.fen, 0),
			greatest(-l.fen, 0)
		FROM trib.deferrals($1, trib.month_after($1)) d,
			LATERAL (VALUES ('revenue', d.amount), ('deferred_revenue', -d.amount)) l(account, fen)
		WHERE d.entity = $2
	),
	summed AS (
		SELECT day, is_foreign, origin, account, party, tender, sum(debit) AS debit, sum(credit) AS credit
		FROM lines
		GROUP BY 1, 2, 3, 4, 5, 6
	)
	SELECT dense_rank() OVER (ORDER BY day, is_foreign, origin COLLATE "C"),
		row_number()
			OVER (
				PARTITION BY day, is_foreign, origin ORDER BY x.debit = 0, account COLLATE "C",
				party COLLATE "C", tender COLLATE "C"
			),
		day, origin, account, party, tender, x.debit::bigint, x.credit::bigint
	-- Only the credit of `output_vat` can be negative, and it is a debit then.
	FROM summed m, LATERAL (VALUES (m.debit - least(m.credit, 0), 0), (0, m.credit)) x(debit, credit)
	WHERE x.debit + x.credit > 0
	ORDER BY 1, 2
$$;

-- Returns the result of each legal entity and month that has any, from `first` to the day before `before`. Both must
-- begin a month.
CREATE OR REPLACE FUNCTION trib.month_results(first date, before date)
RETURNS TABLE (
	month date, entity text, state text, revenue bigint, promotion_cost bigint, breakage bigint, losses bigint,
	channel_fees bigint, net bigint, taxable bigint, vat_percent numeric, output_vat bigint, other_fees bigint,
	deferred_revenue bigint
)
LANGUAGE sql STABLE SET jit = off AS $$
	WITH daily(day, entity, account, amount, taxable) AS (
		SELECT day, entity, account, sum(credit - debit), sum(taxable)
		FROM trib.entity_postings($1, $2)
		-- 7 revenue, 8 promotion_cost, 10 breakage, 11 rounding, 13 chain_loss
		WHERE account IN (7, 8, 10, 11, 13)
		GROUP BY 1, 2, 3
	),
	parts(day, entity, revenue, promotion_cost, breakage, losses, taxable, channel_fees, other_fees, deferred) AS (
		SELECT day, entity, amount * (account = 7)::integer, -amount * (account = 8)::integer,
			amount * (account = 10)::integer, -amount * (account IN (11, 13))::integer, taxable, 0, 0, 0
		FROM daily
		UNION ALL
		SELECT month, entity, 0, 0, 0, 0, 0, 0, 0, amount
		FROM trib.deferrals($1, $2)
		UNION ALL
		SELECT b.day, coalesce(s.entity, m.entity, 'HQ'), 0, 0, 0, 0, 0,
			t.fee * is_booked::integer, t.fee * (NOT is_booked)::integer, 0
		FROM trib.bill b
		JOIN trib.merchant m ON m.id = b.merchant
		JOIN trib.bill_sum t ON t.bill = b.id
		LEFT JOIN trib.store s ON s.store = t.store,
			LATERAL (SELECT t.result IN ('matched', 'refund', 'other_amount')) x(is_booked)
		WHERE b.is_whole AND b.day >= $1 AND b.day < $2
	),
	monthly AS (
		SELECT trib.month_of(day) AS month, entity, sum(revenue)::bigint AS revenue,
			sum(promotion_cost)::bigint AS promotion_cost, sum(breakage)::bigint AS breakage,
			sum(losses)::bigint AS losses, sum(taxable)::bigint AS taxable,
			sum(channel_fees)::bigint AS channel_fees, sum(other_fees)::bigint AS other_fees,
			sum(deferred)::bigint AS deferred
		FROM parts
		GROUP BY 1, 2
	)
	SELECT month, m.entity, trib.period_state(month),
		revenue - v.of_revenue, promotion_cost - (v.of_revenue - v.due), breakage, losses, channel_fees,
		revenue - deferred - promotion_cost - v.due + breakage - losses - channel_fees,
		taxable, coalesce(r.percent, 0), v.due, other_fees, deferred
	FROM monthly m
	LEFT JOIN LATERAL trib.vat_rates_in(month) r ON r.entity = m.entity,
		LATERAL (SELECT trib.vat_in(revenue, r.percent), trib.vat_in(taxable, r.percent)) v(of_revenue, due)
$$;

-- Returns each store's cost of goods at the catalog's present costs, for the months from `first` to the day before
-- `before`. No honest store comes near the bound. An overflow would keep the month from being closed.
CREATE OR REPLACE FUNCTION trib.goods_costs(first date, before date)
RETURNS SETOF trib.goods_cost
LANGUAGE sql STABLE AS $$
	WITH requests AS MATERIALIZED (
		SELECT day AS month, ROW(
			day, trib.month_after(day) - 1, 'store', ARRAY(SELECT store FROM trib.store ORDER BY store),
			NULL, false, false, NULL, NULL
		)::trib.report_request AS r
		FROM trib.report_sum
		WHERE topic IN ('sku', 'sku_carried') AND period = 'month' AND store = -1 AND day >= $1 AND day < $2
		GROUP BY day
	)
	SELECT q.month, c.key, greatest(least(round(sum(c.cost)), 1e14), -1e14)::bigint
	FROM requests q, unnest('{sku, sku_carried}'::text[]) topic, trib.report_costs(q.r, topic) c
	GROUP BY 1, 2
	HAVING round(sum(c.cost)) <> 0
$$;

-- Saves the cost of goods of a closing month (B146). Returns false, and saves nothing, while the reports' sums lack an
-- entry up to the month's cut.
CREATE OR REPLACE FUNCTION trib.save_goods_costs(closing date) RETURNS boolean LANGUAGE plpgsql SET jit = off AS $$
BEGIN
	IF EXISTS (
		SELECT
		FROM trib.report_backlog b
		JOIN trib.period_cut c USING (store, incarnation)
		WHERE c.month = closing AND b.from_seq <= c.seq
	) THEN
		RETURN false;
	END IF;

	DELETE FROM trib.goods_cost WHERE month BETWEEN trib.closed_from(closing) AND closing;

	INSERT INTO trib.goods_cost (month, store, cost)
	SELECT month, store, cost FROM trib.goods_costs(trib.closed_from(closing), trib.month_after(closing));
	RETURN true;
END
$$;

-- Returns what trib.month_results() returns, with the cost of goods, the expenses and the profit. An entity that has
-- only such costs in a month has a row too. The function is SECURITY DEFINER because report logins call it through
-- book.result.
CREATE OR REPLACE FUNCTION trib.month_profits(first date, before date)
RETURNS TABLE (
	month date, entity text, state text, revenue bigint, promotion_cost bigint, breakage bigint, losses bigint,
	channel_fees bigint, net bigint, taxable bigint, vat_percent numeric, output_vat bigint, other_fees bigint,
	deferred_revenue bigint, cost_of_goods bigint, expenses bigint, profit bigint
)
LANGUAGE sql STABLE SECURITY DEFINER
SET search_path = pg_catalog, pg_temp SET client_min_messages = error SET jit = off AS $$
	WITH saved(before) AS (
		SELECT coalesce(trib.month_after(max(month)), '-infinity') FROM trib.period WHERE hash IS NOT NULL
	),
	costs AS (
		SELECT c.month, s.entity, sum(c.goods)::bigint AS goods, sum(c.expenses)::bigint AS expenses
		FROM (
			SELECT g.month, g.store, g.cost, 0
			FROM saved, trib.goods_cost g
			WHERE g.month >= $1 AND g.month < least($2, saved.before)
			UNION ALL
			SELECT g.month, g.store, g.cost, 0
			FROM saved, trib.goods_costs(greatest($1, saved.before), $2) g
			UNION ALL
			SELECT month, store, 0, amount
			FROM trib.expense
			WHERE month >= $1 AND month < $2 AND amount <> 0
		) c(month, store, goods, expenses)
		JOIN trib.store s USING (store)
		GROUP BY 1, 2
	)
	SELECT month, entity, trib.period_state(month), coalesce(revenue, 0), coalesce(promotion_cost, 0),
		coalesce(breakage, 0), coalesce(losses, 0), coalesce(channel_fees, 0), coalesce(net, 0),
		coalesce(taxable, 0), coalesce(v.percent, 0), coalesce(output_vat, 0), coalesce(other_fees, 0),
		coalesce(deferred_revenue, 0), coalesce(goods, 0), coalesce(expenses, 0),
		coalesce(net, 0) - coalesce(goods, 0) - coalesce(expenses, 0)
	FROM trib.month_results($1, $2)
	FULL JOIN costs USING (month, entity)
	LEFT JOIN LATERAL trib.vat_rates_in(month) v USING (entity)
$$;

-- The result and the profit of each legal entity and month. A regional login sees none.
CREATE OR REPLACE VIEW book.result AS
	SELECT to_char(month, 'YYYY-MM') AS period, state = 'closed' AS is_closed, entity, revenue, promotion_cost,
		breakage, losses, channel_fees, net, taxable, vat_percent, output_vat, other_fees, deferred_revenue,
		cost_of_goods, expenses, profit
	FROM trib.month_profits('-infinity', 'infinity')
	WHERE trib.sees_store(0);
SELECT trib.publish_view('result', 'tributary_report');

-- Returns the balances at the end of a month, other than 0. `amount` is the debit balance of an asset, and otherwise
-- the credit balance. `party` is the other entity of `settlement`, which is an asset if that entity owes.
--
-- It does not add up trib.vouchers(), which would read all postings again for each entity.
CREATE OR REPLACE FUNCTION trib.balances(month date)
RETURNS TABLE (entity text, side text, book_account text, party text, tender text, amount bigint)
LANGUAGE sql STABLE SET jit = off AS $$
	WITH posted AS (
		SELECT p.entity, p.store_entity, p.account,
			CASE p.account WHEN 1 THEN p.tender END AS tender, -- 1 tender_clearing
			sum(p.credit - p.debit) AS credit
		FROM trib.entity_postings('-infinity', trib.month_after($1)) p
		GROUP BY 1, 2, 3, 4
	),
	lines(entity, account, party, tender, credit) AS (
		SELECT entity, trib.ledger_account_name(account), NULL,
			CASE WHEN tender IS NOT NULL THEN trib.tender_name(tender) END, credit
		FROM posted
		WHERE account NOT IN (7, 8) -- 7 revenue and 8 promotion_cost have VAT here
		UNION ALL
		SELECT x.entity, 'settlement', x.other, NULL, x.credit
		FROM posted p,
			LATERAL (VALUES (p.store_entity, p.entity, p.credit), (p.entity, p.store_entity, -p.credit))
				x(entity, other, credit)
		WHERE p.entity <> p.store_entity
		UNION ALL
		SELECT r.entity, x.account, NULL, NULL, x.credit
		FROM trib.month_results('-infinity', trib.month_after($1)) r,
			LATERAL (
				VALUES ('revenue', r.revenue - r.deferred_revenue), ('output_vat', r.output_vat),
					('promotion_cost', -r.promotion_cost), ('deferred_revenue', r.deferred_revenue)
			) x(account, credit)
	),
	summed AS (
		SELECT entity, account, party, tender, sum(credit)::bigint AS credit,
			CASE
				WHEN account IN ('tender_clearing', 'receivable', 'opening_balance') THEN 'asset'
				WHEN account = 'settlement' AND sum(credit) < 0 THEN 'asset'
				WHEN account IN ('revenue', 'promotion_cost', 'breakage', 'rounding', 'chain_loss')
					THEN 'equity'
				ELSE 'liability'
			END AS side
		FROM lines
		GROUP BY 1, 2, 3, 4
	)
	SELECT entity, side, account, party, tender, CASE side WHEN 'asset' THEN -credit ELSE credit END
	FROM summed
	WHERE credit <> 0
$$;

-- Returns each text by which a file may name one store: its code, its names, or the code and a name. A spreadsheet
-- program drops a code's leading zeros, so the rest counts too. A whole code wins; any other text must be unambiguous.
CREATE OR REPLACE FUNCTION trib.store_labels() RETURNS TABLE (label text, store integer) LANGUAGE sql STABLE AS $$
	SELECT l.label, coalesce(min(s.store) FILTER (WHERE l.label = s.code), min(s.store))
	FROM trib.store s
	LEFT JOIN trib.store_name n USING (store),
		unnest(ARRAY[
			s.code, ltrim(s.code, '0'), n.zh, n.en, s.code || ' ' || n.zh, s.code || ' ' || n.en,
			CASE s.store WHEN 0 THEN '总部' END
		]) l(label)
	WHERE l.label IS NOT NULL
	GROUP BY l.label
	HAVING count(DISTINCT s.store) = 1 OR bool_or(l.label = s.code)
$$;

-- Returns all VAT rates that were set, as a JSON array. An entity that has none is listed once, without a month.
CREATE OR REPLACE FUNCTION trib.vat_rate_list() RETURNS jsonb LANGUAGE sql STABLE AS $$
	SELECT jsonb_agg(
		jsonb_build_object(
			'entity', entity, 'period', to_char(month, 'YYYY-MM'),
			'vat_percent', coalesce(trim_scale(percent), 0),
			'user', set_by, 'reason', reason, 'at', trib.rfc3339(at)
		) ORDER BY entity COLLATE "C", month
	)
	FROM (SELECT DISTINCT entity FROM trib.store) e
	LEFT JOIN trib.vat_rate USING (entity)
$$;

-- Returns the answer to `GET /v1/reports/result` for the months from `first` to `last`, of one entity or of all.
CREATE OR REPLACE FUNCTION trib.result_report(first date, last date, of_entity text)
RETURNS jsonb
LANGUAGE sql STABLE AS $$
	WITH previous(month) AS (
		SELECT ($1 - age(trib.month_after($2)::timestamp, $1::timestamp))::date
	),
	results AS MATERIALIZED (
		SELECT r.*
		FROM previous p, trib.month_profits(p.month, trib.month_after($2)) r
		WHERE r.entity = $3 OR $3 IS NULL
	),
	totals AS (
		SELECT name, jsonb_build_object(
			'revenue', coalesce(sum(revenue), 0), 'promotion_cost', coalesce(sum(promotion_cost), 0),
			'breakage', coalesce(sum(breakage), 0), 'losses', coalesce(sum(losses), 0),
			'channel_fees', coalesce(sum(channel_fees), 0), 'net', coalesce(sum(net), 0),
			'taxable', coalesce(sum(taxable), 0), 'output_vat', coalesce(sum(output_vat), 0),
			'other_fees', coalesce(sum(other_fees), 0),
			'deferred_revenue', coalesce(sum(deferred_revenue), 0),
			'cost_of_goods', coalesce(sum(cost_of_goods), 0), 'expenses', coalesce(sum(expenses), 0),
			'profit', coalesce(sum(profit), 0)
		) AS figures
		FROM (VALUES ('total', false), ('previous', true)) t(name, is_previous)
		LEFT JOIN results r ON (r.month < $1) = is_previous
		GROUP BY name
	)
	SELECT (SELECT jsonb_object_agg(name, figures) FROM totals) || jsonb_build_object(
		'from', to_char($1, 'YYYY-MM'), 'to', to_char($2, 'YYYY-MM'),
		'previous_from', to_char(p.month, 'YYYY-MM'), 'previous_to', to_char($1 - 1, 'YYYY-MM'),
		'groups', (
			SELECT coalesce(jsonb_agg(
				to_jsonb(r) - 'month' || jsonb_build_object('period', to_char(r.month, 'YYYY-MM'))
				ORDER BY r.month, r.entity COLLATE "C"
			), '[]')
			FROM results r
			WHERE r.month >= $1
		),
		'vat_rates', trib.vat_rate_list(),
		'first_open_period', to_char(trib.first_open_day(), 'YYYY-MM'),
		'unsummed_count', (SELECT coalesce(sum(to_seq - from_seq + 1), 0) FROM trib.report_backlog),
		'quarantined_count', (SELECT count(*) FROM trib.quarantine WHERE NOT is_void),
		'coverage', trib.coverage(),
		'as_of', trib.rfc3339(now())
	)
	FROM previous p
$$;
