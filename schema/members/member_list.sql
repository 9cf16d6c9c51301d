-- The list of members. Its usual order reads the books. To sort or filter by the balance or the last sale, it reads
-- trib.saved_member, which the worker of the reports' sums keeps. docs/internals/members/members.md has the design.
--
-- A member is an account that is not merged into another one, together with the accounts that are merged into it.
-- PostgreSQL inlines the SQL functions of this file. The others force custom plans, so the planner drops the conditions
-- that a filter does not have, and the table that it does not need.

-- Returns the filter for those of a segment's conditions that the books answer. `accounts` meet the others.
CREATE OR REPLACE FUNCTION trib.member_filter_of(c jsonb, accounts uuid[])
RETURNS trib.member_filter
LANGUAGE sql STABLE AS $$
	SELECT l.home_store, l.tier, l.status, l.category, accounts,
		(c#>>'{balance,min}')::bigint, (c#>>'{balance,max}')::bigint,
		(c#>>'{opened,min}')::date, (c#>>'{opened,max}')::date,
		(c#>>'{last_sale,min}')::date, (c#>>'{last_sale,max}')::date
	FROM jsonb_to_record(c) AS l(home_store text[], tier text[], status text[], category text[])
$$;

-- Returns the other conditions, or null if there are none.
CREATE OR REPLACE FUNCTION trib.crm_conditions(c jsonb) RETURNS jsonb LANGUAGE sql IMMUTABLE
	RETURN nullif(
		jsonb_strip_nulls(c) - '{home_store, tier, status, category, balance, opened, last_sale}'::text[], '{}'
	);

-- Each slice that is held or in transit, except those of packages. Unit 1 is value, and unit 2 is points.
CREATE OR REPLACE VIEW trib.any_slice AS
	SELECT account, unit, principal, bonus
	FROM trib.holding h
	WHERE NOT is_empty AND NOT EXISTS (SELECT FROM trib.lot_terms i WHERE i.lot = h.lot)
	UNION ALL
	SELECT account, unit, principal, bonus
	FROM trib.transit t
	WHERE NOT EXISTS (SELECT FROM trib.lot_terms i WHERE i.lot = t.lot);

-- Returns one member's figures, as the card's page has them. The sums of the reports have the sales of merged accounts
-- under the remaining one (B172). OFFSET 0 makes the planner look up each account by index.
CREATE OR REPLACE FUNCTION trib.member_figures(root uuid)
RETURNS TABLE (principal bigint, bonus bigint, points bigint, last_sale date)
LANGUAGE sql STABLE AS $$
	-- The bound is that of trib.bounded(), for the same reason.
	SELECT least(coalesce(sum(x.principal) FILTER (WHERE x.unit = 1), 0), 4e18)::bigint,
		least(coalesce(sum(x.bonus) FILTER (WHERE x.unit = 1), 0), 4e18)::bigint,
		least(coalesce(sum(x.principal) FILTER (WHERE x.unit = 2), 0), 4e18)::bigint,
		(
			-- Only rows that end after some sale can have a later one.
			SELECT max(s.last_order)
			FROM trib.account_sum s
			WHERE s.account = root AND s.rule = '' AND s.until >= (
				SELECT n.last_order
				FROM trib.account_sum n
				WHERE n.account = root AND n.rule = '' AND n.last_order IS NOT NULL
				ORDER BY n.until DESC
				LIMIT 1
			)
		)
	FROM (SELECT root UNION ALL SELECT m.account FROM trib.account m WHERE m.merged_into = root) k(account),
		LATERAL (SELECT * FROM trib.any_slice s WHERE s.account = k.account OFFSET 0) x
$$;

-- The remaining accounts whose cards are all out of use, or due to be blocked. State 0 is in use. For a million
-- members, trib.status_of() would need many seconds to find them.
CREATE OR REPLACE VIEW trib.blocked_member AS
	SELECT coalesce(m.merged_into, c.account, d.account) AS account
	FROM trib.card_state c
	FULL JOIN (SELECT account FROM trib.card_due WHERE what = 'block') d ON d.account = c.card
	LEFT JOIN trib.account m ON m.account = c.account AND m.merged_into IS NOT NULL
	GROUP BY 1
	HAVING bool_and(d.account IS NOT NULL OR c.state <> 0);

-- Returns the members that meet the filter. Their figures may be null, unless `with_figures`. With `is_exact`, the
-- figures are looked up in the books, which is slow, but complete even while the worker has a backlog.
CREATE OR REPLACE FUNCTION trib.members_meeting(f trib.member_filter, with_figures boolean, is_exact boolean)
RETURNS TABLE (account uuid, opened_at timestamptz, balance bigint, last_sale date)
LANGUAGE sql STABLE AS $$
	SELECT a.account, a.opened_at, a.balance, a.last_sale
	FROM (
		SELECT text 'copy' AS source, account, opened_at, balance, last_sale, home_store, status, tier,
			NULL::uuid AS merged_into
		FROM trib.saved_member
		UNION ALL
		SELECT text 'accounts', account, opened_at, NULL::bigint, NULL::date, home_store, status, tier,
			merged_into
		FROM trib.account
		UNION ALL
		SELECT text 'books', b.account, b.opened_at, x.principal + x.bonus, coalesce(x.last_sale, '-infinity'),
			b.home_store, b.status, b.tier, b.merged_into
		FROM trib.account b, trib.member_figures(b.account) x
	) a
	WHERE a.source = CASE
			WHEN NOT with_figures
				AND num_nonnulls(f.min_balance, f.max_balance, f.last_sale_from, f.last_sale_to) = 0
				THEN 'accounts'
			WHEN is_exact THEN 'books'
			ELSE 'copy'
		END
		AND a.merged_into IS NULL
		AND (f.min_balance IS NULL OR a.balance >= f.min_balance)
		AND (f.max_balance IS NULL OR a.balance <= f.max_balance)
		AND (f.last_sale_from IS NULL OR a.last_sale >= f.last_sale_from)
		AND (f.last_sale_to IS NULL OR a.last_sale <= f.last_sale_to)
		AND (f.accounts IS NULL OR CASE
			WHEN cardinality(f.accounts) <= 10000 THEN a.account = ANY (f.accounts)
			-- The planner would estimate each element. The inner SELECT makes it hash them unseen.
			ELSE a.account IN (SELECT unnest((SELECT f.accounts)))
		END)
		AND (f.stores IS NULL OR a.home_store IN (
			SELECT s.store
			FROM trib.store s
			JOIN trib.store home ON home.store = coalesce(s.successor_store, s.store)
			WHERE home.code = ANY (f.stores)
		))
		AND (f.categories IS NULL OR EXISTS (
			SELECT FROM trib.account_category c
			WHERE c.account = a.account AND c.category = ANY (f.categories) AND c.quantity > 0
		))
		AND (
			f.tiers IS NULL OR a.tier = ANY (f.tiers)
			-- With IN, a list that is too long for a hash table would be read once for each account.
			OR EXISTS (
				SELECT FROM trib.tier_status s
				WHERE s.account = a.account AND s.paid_tiers <> '{}'
					AND trib.tiers_beside('', s.paid_tiers, s.earned_tier) && f.tiers
			)
		)
		AND (
			f.opened_from IS NULL
			OR a.opened_at >= (SELECT f.opened_from::timestamp AT TIME ZONE trib.chain_zone())
		)
		AND (
			f.opened_to IS NULL
			OR a.opened_at < (SELECT (f.opened_to + 1)::timestamp AT TIME ZONE trib.chain_zone())
		)
		AND (f.statuses IS NULL OR CASE
			WHEN a.account IN (TABLE trib.blocked_member) AND a.status <> 'closed' THEN 'blocked'
			ELSE a.status
		END = ANY (f.statuses))
$$;

-- Copies the members of these accounts from the books into trib.saved_member. Each OFFSET 0 keeps a lookup by index.
CREATE OR REPLACE FUNCTION trib.save_members(accounts uuid[]) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
	WITH roots AS (
		SELECT DISTINCT coalesce(a.merged_into, a.account) AS root
		FROM unnest(accounts) id, LATERAL (SELECT * FROM trib.account WHERE account = id OFFSET 0) a
	),
	merged AS (
		DELETE FROM trib.saved_member
		WHERE account = ANY (ARRAY(
			SELECT m.account
			FROM roots, LATERAL (SELECT account FROM trib.account WHERE merged_into = root OFFSET 0) m
		))
	)
	INSERT INTO trib.saved_member AS m (account, opened_at, balance, last_sale, home_store, status, tier)
	SELECT root, a.opened_at, x.principal + x.bonus, coalesce(x.last_sale, '-infinity'), a.home_store, a.status,
		a.tier
	FROM roots, LATERAL (SELECT * FROM trib.account WHERE account = root OFFSET 0) a, trib.member_figures(root) x
	ON CONFLICT (account) DO UPDATE
	SET (opened_at, balance, last_sale, home_store, status, tier) = (
		excluded.opened_at, excluded.balance, excluded.last_sale, excluded.home_store, excluded.status,
		excluded.tier
	)
	WHERE m IS DISTINCT FROM excluded;
END
$$;

-- Returns the accounts of the entries at these positions, which are as for trib.pass_entries(). Each change of what
-- trib.saved_member has comes with such an entry, except that a store is closed.
CREATE OR REPLACE FUNCTION trib.accounts_at(positions jsonb) RETURNS uuid[] LANGUAGE plpgsql STABLE AS $$
BEGIN
	RETURN ARRAY(
		SELECT DISTINCT e.account
		FROM trib.ranges_of(positions) r, LATERAL (
			SELECT account
			FROM trib.entries_of(r.store, r.incarnation, r.from_seq, r.to_seq)
			WHERE seq >= r.from_seq
			OFFSET 0
		) e
	);
END
$$;

-- Returns how many members meet the filter. It uses one process, so that ingest keeps the other cores.
CREATE OR REPLACE FUNCTION trib.count_members(f trib.member_filter)
RETURNS bigint
LANGUAGE plpgsql STABLE SET jit = off
SET plan_cache_mode = force_custom_plan SET work_mem = '128MB' SET max_parallel_workers_per_gather = 0 AS $$
BEGIN
	RETURN (SELECT count(*) FROM trib.members_meeting(f, false, false));
END
$$;

-- Returns the next `most` members in falling order of (key, account), after the given pair, or from the start if that
-- is null. If `most` is null, it returns all, by the books. The key is microseconds since 1970, fen, or days since 1970
-- with -1 for no sale.
CREATE OR REPLACE FUNCTION trib.next_members(
	f trib.member_filter, sort text, after_key bigint, after_account uuid, most integer
)
RETURNS TABLE (key bigint, account uuid)
LANGUAGE plpgsql STABLE SET jit = off
SET plan_cache_mode = force_custom_plan SET work_mem = '128MB' SET max_parallel_workers_per_gather = 0 AS $$
DECLARE
	wider trib.member_filter := f;
	probe trib.member_filter := f;
BEGIN
	-- Half of the members may have bought a category. The next few then fill the page, and the others are not read.
	IF f.categories IS NOT NULL AND f.accounts IS NULL AND most IS NOT NULL THEN
		wider.categories := NULL;
		probe.accounts := ARRAY(
			SELECT n.account FROM trib.next_members(wider, sort, after_key, after_account, 9 * most) n
		);
		IF trib.count_members(probe) >= most THEN
			f := probe;
		END IF;
	END IF;

	IF sort = 'opened' THEN
		RETURN QUERY
		SELECT (extract(epoch FROM m.opened_at) * 1000000)::bigint, m.account
		FROM (
			SELECT m.opened_at, m.account
			FROM trib.members_meeting(f, false, most IS NULL) m
			WHERE after_key IS NULL OR (m.opened_at, m.account) < (
				(timestamp 'epoch' + after_key * interval '1 microsecond') AT TIME ZONE 'UTC',
				after_account
			)
			ORDER BY m.opened_at DESC, m.account DESC
			LIMIT most
		) m;
		RETURN;
	END IF;

	RETURN QUERY
	SELECT k.key, m.account
	FROM trib.members_meeting(f, true, most IS NULL) m, LATERAL (
		SELECT CASE sort
			WHEN 'balance' THEN m.balance
			ELSE greatest(m.last_sale, '1969-12-31') - date '1970-01-01'
		END
	) k(key)
	WHERE after_key IS NULL OR (k.key, m.account) < (after_key, after_account)
	ORDER BY k.key DESC, m.account DESC
	LIMIT most;
END
$$;
