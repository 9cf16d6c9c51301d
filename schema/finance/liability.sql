-- What the chain owes its customers, and how much of that each legal entity must keep in custody.
--
--   trib.holding, trib.transit ──> book.liability ──> trib.liability()    now, lot by lot
--   trib.posting ──> trib.liability_by_month, trib.custody()              on a past day, by issuer
--   the journals ──trib-hq's trace──> trib.custody_account           on that day, by account
--
-- Invariants
--   B140 The basis of custody is all principal that an entity's stores took and that was neither spent nor paid back,
--        whoever holds it. Expired principal counts too, because it can be revived. Bonus does not count.

-- One row for each slice of value that customers still have, in a holding or in transit.
CREATE OR REPLACE VIEW book.liability AS
	SELECT h.account, a.account_type, s.code AS issuer, s.entity, s.region, h.lot, h.location, h.principal, h.bonus,
		(h.issued_at AT TIME ZONE s.time_zone)::date AS issued_on,
		h.expires, h.principal_expires, terms.item AS package
	FROM (
		SELECT h.account, h.lot, h.issuer, h.principal, h.bonus, h.issued_at, h.expires, h.principal_expires,
			CASE
				WHEN h.node = 0 THEN 'pool'
				WHEN i.state = 'active' THEN 'store'
				ELSE 'stranded'
			END AS location
		FROM trib.holding h
		LEFT JOIN trib.incarnation i ON i.store = h.node & 1048575 AND i.incarnation = (h.node >> 20) + 1
		WHERE h.unit = 1 AND (h.principal <> 0 OR h.bonus <> 0) -- unit 1 value
		UNION ALL
		-- The pool's row has the terms of a slice in transit.
		SELECT t.account, t.lot, p.issuer, t.principal, t.bonus, p.issued_at, p.expires, p.principal_expires,
			CASE i.state WHEN 'active' THEN 'in_transit' ELSE 'stranded' END
		FROM trib.transit t
		JOIN trib.incarnation i USING (store, incarnation)
		JOIN trib.holding p ON (p.account, p.lot, p.node, p.unit) = (t.account, t.lot, 0, 1)
		WHERE t.unit = 1
	) h
	JOIN trib.account a USING (account)
	JOIN trib.store s ON s.store = h.issuer
	LEFT JOIN trib.lot_terms terms ON terms.lot = h.lot
	WHERE trib.sees_store(h.issuer);
SELECT trib.publish_view('liability', 'tributary_report');

-- One row for each package that was sold, under its account after transfers and merges. `holder` has most of its uses.
CREATE OR REPLACE VIEW book.package AS
	SELECT r.account, r.card_no_masked, t.item AS package, t.lot, s.code AS issuer, s.entity, s.region,
		(i.issued_at AT TIME ZONE s.time_zone)::date AS issued_on,
		i.issued_principal AS paid, t.per_use AS list,
		(i.issued_principal + i.issued_bonus) / t.per_use AS uses_sold,
		(h.principal + h.bonus) / t.per_use AS uses_left,
		h.principal, h.bonus, (SELECT last_day FROM trib.lot_last_day WHERE lot = t.lot) AS last_day,
		trib.party_name(h.holder & 1048575) AS holder
	FROM trib.lot_terms t
	JOIN trib.holding i ON (i.account, i.lot, i.node, i.unit) = (t.account, t.lot, trib.lot_holder(t.lot), 1)
	JOIN trib.store s ON s.store = i.issuer
	JOIN trib.account a ON a.account = coalesce(
		(SELECT receiver FROM trib.transfer WHERE lot = t.lot ORDER BY no DESC LIMIT 1), t.account
	)
	JOIN trib.account r ON r.account = coalesce(a.merged_into, a.account)
	CROSS JOIN LATERAL (
		SELECT coalesce(sum(x.principal), 0)::bigint AS principal, coalesce(sum(x.bonus), 0)::bigint AS bonus,
			(array_agg(x.holder ORDER BY x.principal + x.bonus DESC, x.holder))[1] AS holder
		FROM (
			SELECT r.account UNION ALL SELECT m.account FROM trib.account m WHERE m.merged_into = r.account
		) k,
			LATERAL (SELECT * FROM trib.item_slice WHERE account = k.account AND lot = t.lot OFFSET 0) x
	) h
	WHERE trib.sees_store(i.issuer);
SELECT trib.publish_view('package', 'tributary_report');

-- How the principal that each legal entity owes has moved, month by month. The postings name the lot's issuer in
-- `party1`.
CREATE OR REPLACE VIEW trib.liability_by_month AS
	SELECT month, entity,
		sum(principal) OVER w - principal AS opening,
		added, added - principal - expired AS used, expired, sum(principal) OVER w AS principal,
		sum(bonus) OVER w AS bonus, sum(expired) OVER w AS breakage
	FROM (
		SELECT trib.month_of(p.business_day) AS month, s.entity,
			sum((credit - debit) * (ledger_account = 2)::integer) AS principal, -- 2 principal
			-- 2 principal, 10 breakage
			sum(credit * (ledger_account = 2)::integer - debit * (ledger_account = 10)::integer) AS added,
			sum((credit - debit) * (ledger_account = 10)::integer) AS expired,
			sum((credit - debit) * (ledger_account = 3)::integer) AS bonus -- 3 bonus
		FROM trib.posting p
		JOIN trib.store s ON s.store = p.party1
		WHERE ledger_account IN (2, 3, 10)
		GROUP BY 1, 2
	) m
	WINDOW w AS (PARTITION BY entity ORDER BY month);

-- Returns a store's name in both languages, as JSON. A store with one name has it in both, and a store without a name
-- has its code.
-- Each member's page calls it, so it is in PL/pgSQL, which keeps its plan.
CREATE OR REPLACE FUNCTION trib.name_of(s trib.store) RETURNS jsonb LANGUAGE plpgsql STABLE AS $$
DECLARE
	n record;
BEGIN
	SELECT zh, en INTO n FROM trib.store_name WHERE store = s.store;
	RETURN jsonb_build_object('zh', coalesce(n.zh, n.en, s.code), 'en', coalesce(n.en, n.zh, s.code));
END
$$;

-- Returns the regions whose relay is offline, each also as JSON. A linked relay sends a message every 5 seconds, and HQ
-- writes its time every 10. The limit is below the 30 seconds of a store, so that the cause shows before the effect.
CREATE OR REPLACE FUNCTION trib.offline_relays()
RETURNS TABLE (region integer, name text, since timestamptz, relay jsonb)
LANGUAGE sql STABLE AS $$
	SELECT r.region, r.name, r.last_seen,
		jsonb_build_object('region', r.region, 'name', r.name, 'since', trib.rfc3339(r.last_seen))
	FROM trib.region r
	WHERE r.last_seen < trib.as_of() - interval '20 seconds'
$$;

-- Returns, as JSON, the stores whose latest entries a total may lack: those that are not online, or not fully booked.
-- `behind` names at most 1,000 of them, and prefers those that are offline. `stores` and `complete` count all.
-- `of_store` is the code of the only store that the total has, if any.
CREATE OR REPLACE FUNCTION trib.coverage(of_store text DEFAULT NULL) RETURNS jsonb LANGUAGE sql STABLE AS $$
	WITH status AS MATERIALIZED (
		SELECT store, state, last_seen, state <> 'online' OR stored_seq > booked_seq AS is_behind
		FROM book.store_status
		WHERE state NOT IN ('new', 'closed') AND (of_store IS NULL OR store = of_store)
	), named AS (
		SELECT * FROM status WHERE is_behind ORDER BY state = 'online', store LIMIT 1000
	)
	SELECT jsonb_build_object(
		'stores', (SELECT count(*) FROM status),
		'complete', (SELECT count(*) FROM status WHERE NOT is_behind),
		'behind', coalesce(
			jsonb_agg(
				jsonb_build_object(
					'store', b.store,
					'name', trib.name_of(s),
					'state', b.state,
					'since', to_char(last_seen AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.MS"Z"')
				) || jsonb_strip_nulls(jsonb_build_object('offline_relay', o.relay)) ORDER BY b.store
			),
			'[]'
		)
	)
	FROM named b
	JOIN trib.store s ON s.code = b.store
	LEFT JOIN trib.offline_relays() o ON o.region = s.region AND b.state = 'offline'
$$;

-- Returns the steps from the balance before `since`, a month's first day, to the balance now, as a JSON array. The
-- steps are those of the report on stored value, from the chain's monthly sums (store -1), so both agree. They are by
-- business day, but the two balances are by posting day. So the step `other` has the entries that post in another
-- month than their own, and those that are not summed yet.
--
-- The ledger accounts are principal (2) and bonus (3).
CREATE OR REPLACE FUNCTION trib.liability_movement(since date) RETURNS jsonb LANGUAGE sql STABLE AS $$
	WITH step AS (
		SELECT k.step, sum(s.n1) AS principal, sum(s.n2) AS bonus
		FROM trib.report_sum s
		JOIN (
			VALUES ('top_ups', 'top_up'), ('spent', 'sale'), ('refunds', 'refund'),
				('top_up_refunds', 'refund_top_up'), ('expired', 'expired'), ('imports', 'issued'),
				('adjustments', 'adjusted'), ('rewards', 'rewarded'), ('kept', 'kept'),
				('package_cancels', 'package_cancel'), ('converted', 'converted')
		) k(item, step) USING (item)
		WHERE s.topic = 'value' AND s.period = 'month' AND s.store = -1 AND s.day >= since
		GROUP BY k.step
	),
	balance AS (
		SELECT step,
			coalesce(sum(credit - debit) FILTER (WHERE ledger_account = 2), 0) AS principal,
			coalesce(sum(credit - debit) FILTER (WHERE ledger_account = 3), 0) AS bonus
		FROM (VALUES ('opening', since), ('closing', 'infinity')) b(step, before)
		LEFT JOIN trib.posting ON ledger_account IN (2, 3) AND business_day < before
		GROUP BY step
	),
	known AS (TABLE step UNION ALL TABLE balance),
	line AS (
		TABLE known
		UNION ALL
		SELECT 'other', sum(sign * principal), sum(sign * bonus)
		FROM known, LATERAL (SELECT CASE step WHEN 'closing' THEN 1 ELSE -1 END) s(sign)
	)
	SELECT jsonb_agg(
		jsonb_build_object(
			'kind', step,
			'name', jsonb_build_object('zh', zh, 'en', en),
			'principal', coalesce(principal, 0),
			'bonus', coalesce(bonus, 0)
		) ORDER BY n
	)
	FROM (
		VALUES (1, 'opening', '期初余额', 'Opening balance'),
			(2, 'top_up', '充值', 'Top-ups'), (3, 'sale', '消费', 'Sales'),
			(4, 'refund', '退款回卡', 'Refunds to cards'),
			(5, 'refund_top_up', '充值退款', 'Top-ups refunded'),
			(6, 'package_cancel', '退卡转余额', 'Packages cancelled onto cards'),
			(7, 'kept', '退款时扣回', 'Kept at refunds'),
			(8, 'expired', '到期作废', 'Expired'),
			(9, 'rewarded', '活动奖励', 'Campaign rewards'),
			(10, 'issued', '旧系统转入', 'From the old system'),
			(11, 'adjusted', '人工调整及恢复余额', 'Adjusted or revived'),
			(12, 'converted', '余额购次卡', 'Balance into packages'),
			(13, 'other', '跨期补记及其他', 'Late entries and other'),
			(14, 'closing', '当前余额', 'Balance now')
	) w(n, step, zh, en)
	LEFT JOIN line USING (step)
	WHERE n IN (1, 2, 3, 4, 8, 14) OR principal <> 0 OR bonus <> 0
$$;

-- Returns the first day of the current month in the chain's time zone.
CREATE OR REPLACE FUNCTION trib.this_month() RETURNS date LANGUAGE sql STABLE AS $$
	SELECT trib.month_of(trib.chain_today())
$$;

-- Returns all that `tribctl liability show` prints, as JSON. A card counts once in each list that has some of its
-- value.
CREATE OR REPLACE FUNCTION trib.liability(since date) RETURNS jsonb LANGUAGE sql STABLE SET work_mem = '64MB' AS $$
	WITH now(today) AS MATERIALIZED (SELECT trib.chain_today()),
	o AS MATERIALIZED (
		SELECT account, account_type, entity, region, location,
			width_bucket(today - issued_on, '{31, 91, 181, 366, 1096}') AS age,
			greatest(expires - today, 0) * (expires IS NOT NULL OR NULL)::integer AS bonus_days,
			greatest(principal_expires - today, 0)
				* (principal_expires IS NOT NULL OR NULL)::integer AS principal_days,
			principal, bonus, package
		FROM book.liability, now
	),
	g AS MATERIALIZED (
		SELECT
			-- grouping() has a 0 bit for the column that the row is grouped by: 7 is binary 0111.
			CASE grouping(entity, region, location, age)
				WHEN 7 THEN 'entity'
				WHEN 11 THEN 'region'
				WHEN 13 THEN 'location'
				WHEN 14 THEN 'age'
			END AS list,
			entity, region, location, age,
			jsonb_build_object('principal', sum(principal), 'bonus', sum(bonus)) AS sums,
			sum(principal + bonus) AS value
		FROM o
		GROUP BY GROUPING SETS (entity, region, location, age)
	),
	t AS MATERIALIZED (
		SELECT account_type, count(*) AS cards, sum(principal) AS principal, sum(bonus) AS bonus
		FROM (
			SELECT account_type, sum(principal) AS principal, sum(bonus) AS bonus
			FROM o
			GROUP BY account, account_type
		) a
		GROUP BY account_type
	)
	SELECT jsonb_build_object(
		'period', to_char(since, 'YYYY-MM'),
		'principal', coalesce(sum(principal), 0),
		'bonus', coalesce(sum(bonus), 0),
		'cards', coalesce(sum(cards), 0),
		'points', (
			SELECT coalesce(sum(principal), 0)
			FROM (
				SELECT principal
				FROM trib.holding
				WHERE unit = 2 -- unit 2 points
				UNION ALL
				SELECT principal
				FROM trib.transit
				WHERE unit = 2
			) p
		),
		'in_transit', (SELECT coalesce(sum(value), 0) FROM g WHERE location = 'in_transit'),
		'stranded', (SELECT coalesce(sum(value), 0) FROM g WHERE location = 'stranded'),
		'breakage', (
			SELECT coalesce(sum(credit - debit), 0)
			FROM trib.posting
			WHERE ledger_account = 10 -- 10 breakage
		),
		'packages', (SELECT coalesce(sum(principal + bonus), 0) FROM o WHERE package IS NOT NULL),
		'by_package', (
			SELECT coalesce(jsonb_agg(to_jsonb(p) ORDER BY package), '[]')
			FROM (
				SELECT package, count(DISTINCT account) AS cards, sum(principal) AS principal,
					sum(bonus) AS bonus
				FROM o
				WHERE package IS NOT NULL
				GROUP BY package
			) p
		),
		'movement', trib.liability_movement(since),
		'by_card_type', coalesce(
			jsonb_agg(
				jsonb_build_object(
					'type', account_type,
					'cards', cards,
					'principal', principal,
					'bonus', bonus,
					'name', coalesce(
						nullif(
							trib.display_name_of('account_type', account_type),
							'{"zh": "default", "en": "default"}'
						),
						'{"zh": "默认卡种", "en": "default"}'
					)
				) ORDER BY account_type
			),
			'[]'
		),
		'by_entity', (
			SELECT coalesce(jsonb_agg(sums || jsonb_build_object('entity', entity) ORDER BY entity), '[]')
			FROM g
			WHERE list = 'entity'
		),
		'by_region', (
			SELECT coalesce(
				jsonb_agg(
					sums || jsonb_build_object(
						'region', region,
						'name', jsonb_build_object(
							'zh', coalesce(r.name, '总部'), 'en', coalesce(r.name, 'HQ')
						)
					) ORDER BY region
				),
				'[]'
			)
			FROM g
			LEFT JOIN trib.region r USING (region)
			WHERE list = 'region'
		),
		'by_age', (
			SELECT coalesce(
				jsonb_agg(
					sums || jsonb_build_object(
						'from_days', ('{0, 31, 91, 181, 366, 1096}'::int[])[age + 1],
						'to_days', ('{30, 90, 180, 365, 1095}'::int[])[age + 1]
					) ORDER BY age
				),
				'[]'
			)
			FROM g
			WHERE list = 'age'
		),
		'expiring', (
			SELECT jsonb_agg(to_jsonb(e) ORDER BY within_days)
			FROM (
				SELECT within_days,
					coalesce(
						sum(principal) FILTER (WHERE principal_days <= within_days), 0
					) AS principal,
					coalesce(sum(bonus) FILTER (WHERE bonus_days <= within_days), 0) AS bonus,
					count(DISTINCT account) AS cards
				FROM unnest('{30, 60, 90, 365}'::int[]) within_days
				LEFT JOIN (SELECT * FROM o WHERE least(bonus_days, principal_days) <= 365) x
					ON bonus > 0 AND bonus_days <= within_days
						OR principal > 0 AND principal_days <= within_days
				GROUP BY within_days
			) e
		)
	)
	FROM t
$$;

-- Returns each legal entity's custody settings for the quarter that ends on `basis_day`. The default caps
-- of a card, in fen, are those of article 18 of 单用途商业预付卡管理办法, and the default days are those of article
-- 31. The percentage depends on the kind of issuer, so it has no default.
CREATE OR REPLACE FUNCTION trib.custody_settings(basis_day date)
RETURNS TABLE (
	entity text, percent integer, balance_cap bigint, named_cap bigint, anonymous_cap bigint, report_days integer,
	deposited bigint, guaranteed bigint, statement_day date
)
LANGUAGE sql STABLE AS $$
	SELECT e.entity, percent, nullif(balance_cap, 0), nullif(named_cap, 0), nullif(anonymous_cap, 0), report_days,
		deposited, guaranteed, statement_day
	FROM (SELECT DISTINCT entity FROM trib.store) e,
		jsonb_to_record(
		'{"named_cap": 500000, "anonymous_cap": 100000, "report_days": 20, "deposited": 0, "guaranteed": 0}'
				|| (
					SELECT coalesce(jsonb_object_agg(key, value ORDER BY s.basis_day, s.no), '{}')
					FROM trib.custody_setting s, jsonb_each(s.settings)
					WHERE s.entity = e.entity AND s.basis_day <= $1
				)
		) AS x(
			percent integer, balance_cap bigint, named_cap bigint, anonymous_cap bigint,
			report_days integer, deposited bigint, guaranteed bigint, statement_day date
		)
$$;

-- The basis of custody by account, for each traced quarter, and whether the account is above its cap.
CREATE OR REPLACE VIEW trib.custody_line AS
	SELECT t.basis_day, c.no, s.entity, c.account, a.card_no_masked, c.principal, c.expired,
		c.principal + c.expired AS basis,
		(c.principal > CASE
			WHEN a.has_member
				OR a.account IN (
					SELECT merged_into
					FROM trib.account
					WHERE merged_into IS NOT NULL AND has_member
				)
				THEN x.named_cap
			ELSE x.anonymous_cap
		END) IS TRUE AS is_over_cap
	FROM trib.custody_trace t
	CROSS JOIN trib.custody_settings(t.basis_day) x
	JOIN trib.custody_account c USING (basis_day)
	JOIN trib.store s ON s.store = c.issuer AND s.entity = x.entity
	LEFT JOIN trib.account a USING (account);

-- The basis of custody by account, as `tribctl custody accounts` last traced it. A regional login sees none.
CREATE OR REPLACE VIEW book.custody_account AS
	SELECT to_char(basis_day, 'YYYY-"Q"Q') AS quarter, entity, account, principal, expired, basis
	FROM (
		SELECT c.*, c.principal + c.expired AS basis, s.entity
		FROM trib.custody_account c
		JOIN trib.store s ON s.store = c.issuer
	) c
	WHERE trib.sees_store(0);
SELECT trib.publish_view('custody_account', 'tributary_report');

-- Returns the custody report for the quarter that ends on `basis_day`, as a JSON array with an element for each legal
-- entity (B140). The required amount is rounded up. The due day skips weekends, but no holidays.
CREATE OR REPLACE FUNCTION trib.custody(basis_day date) RETURNS jsonb LANGUAGE sql STABLE AS $$
	WITH b AS (
		SELECT s.entity,
			sum(
				(credit - debit) * (business_day <= ($1 + 1 - interval '3 months')::date - 1)::integer
			) AS opening,
			sum((credit - debit) * (ledger_account = 2)::integer) AS principal, -- 2 principal
			sum((credit - debit) * (ledger_account = 10)::integer) AS expired, -- 10 breakage
			sum(credit - debit) AS basis
		FROM trib.posting p
		JOIN trib.store s ON s.store = p.party1
		WHERE ledger_account IN (2, 10) AND business_day <= $1
		GROUP BY s.entity
	)
	SELECT coalesce(
		jsonb_agg(to_jsonb(r) - 'report_days' - 'named_cap' - 'anonymous_cap' ORDER BY entity COLLATE "C"), '[]'
	)
	FROM (
		SELECT *, $1 AS basis_day,
			CASE WHEN required IS NOT NULL THEN greatest(required - deposited - guaranteed, 0) END AS short,
			CASE WHEN balance_cap IS NOT NULL THEN greatest(basis - balance_cap, 0) END AS above_cap,
			(
				SELECT $1 + n
				FROM generate_series(1, 2 * report_days + 2) n
				WHERE extract(isodow FROM $1 + n) < 6
				ORDER BY n
				OFFSET report_days - 1
				LIMIT 1
			) AS due_day
		FROM b
		JOIN trib.custody_settings($1) USING (entity),
			LATERAL (SELECT div(greatest(basis, 0) * percent + 99, 100) AS required) x
	) r
$$;
