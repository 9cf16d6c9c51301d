-- What the member's page needs to say what each thing gives. Each function is SECURITY DEFINER, and returns nothing
-- unless the login sees the whole chain (B12). docs/internals/service/benefits.md has the design.

-- Returns the source of a rule set, or null. It has coupons' public codes, so it is not in `book`, which reports read.
CREATE OR REPLACE FUNCTION crm.rule_source(of_version bigint)
RETURNS bytea
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error AS $$
	SELECT CASE WHEN parts IS NULL THEN convert_to(source, 'UTF8') ELSE trib.rule_source(parts) END
	FROM trib.rule_set
	WHERE version = of_version AND (SELECT trib.sees_chain())
$$;

-- Returns the stores that have not closed, as `stores` of struct offer_reader.
-- A coupon may be for a store that has yet to enrol.
CREATE OR REPLACE FUNCTION book.offer_stores()
RETURNS jsonb
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error AS $$
	SELECT jsonb_object_agg(
		s.code,
		trib.name_of(s) || jsonb_build_object('region', s.region::text, 'allows_top_ups', s.allows_top_ups)
	)
	FROM trib.store s
	WHERE s.store <> 0 AND s.state <> 'closed' AND (SELECT trib.sees_chain())
$$;

-- Returns the version of the rules in force, the local time, and what rules can ask of an account. A null or unknown
-- account counts as a new one.
CREATE OR REPLACE FUNCTION book.offer_reader(of uuid, at timestamptz)
RETURNS jsonb
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error
SET plan_cache_mode = force_generic_plan SET enable_seqscan = off SET jit = off AS $$
DECLARE
	remaining uuid := (SELECT coalesce(merged_into, account) FROM trib.account WHERE account = of);
BEGIN
	RETURN (
		SELECT jsonb_build_object(
			'version', (SELECT max(version) FROM trib.rule_set WHERE coalesce(effective_at <= at, true)),
			'now_s', floor(extract(epoch FROM at::timestamp))::bigint,
			'account_type', coalesce(a.account_type, 'default'),
			'tiers', CASE
				WHEN a.tier <> '' THEN a.tier || trib.tiers_beside(a.tier, t.paid_tiers, t.earned_tier)
			END,
			'has_bought', t.has_bought,
			'store', (
				SELECT code FROM trib.store
				WHERE store = coalesce(nullif(a.usual_store, 0), a.home_store) AND code <> 'ONLINE'
			)
		)
		FROM (SELECT WHERE trib.sees_chain()) one
		LEFT JOIN trib.account a ON a.account = remaining
		LEFT JOIN trib.tier_status t ON t.account = remaining
	);
END
$$;

-- Returns what counts for a member's tiers from a business day on, under the keys of a tier's `reach`.
-- tiers_sum_days() of hq/core/tiers.h describes the bits of a receipt.
CREATE OR REPLACE FUNCTION book.tier_progress(of uuid, first_day date)
RETURNS jsonb
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error
SET jit = off AS $$
	WITH history AS MATERIALIZED (
		SELECT h.older || h.recent AS bytes
		FROM trib.tier_history h
		WHERE h.account = ANY ((SELECT trib.kin(of))::uuid[])
			AND h.generation = (SELECT generation FROM trib.tier_review)
	), packed AS (
		SELECT ('x' || encode(substr(bytes, i, 8), 'hex'))::bit(64)::bigint AS bits
		FROM history, generate_series(1, length(bytes), 8) i
	), receipt AS (
		SELECT bits >> 43 AS day, (bits >> 41) & 3 AS kind, (bits >> 1) & 1099511627775 AS amount,
			sum(1 - 2 * (bits & 1)) AS n
		FROM packed
		GROUP BY 1, 2, 3
	)
	SELECT jsonb_build_object(
		'spent', sum(amount * n) FILTER (WHERE kind = 0),
		'top_up', sum(amount * n) FILTER (WHERE kind = 1),
		'points', sum(amount * n) FILTER (WHERE kind = 2),
		'purchase_days', count(DISTINCT day) FILTER (WHERE kind = 0)
	)
	FROM receipt
	WHERE n > 0 AND day >= first_day - date '1970-01-01'
	HAVING (SELECT trib.sees_chain())
$$;

-- Returns what book.member_page() leaves out: the newest coupons that are used, expired or void, and with how many uses
-- the member's packages were sold, under "ID LAST_DAY". Unit 1 is value.
CREATE OR REPLACE FUNCTION book.used_items(of uuid, today date)
RETURNS jsonb
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error
SET jit = off AS $$
	WITH coupon AS (
		SELECT c.*, (SELECT max(u.day) FROM trib.coupon_use u WHERE u.lot = c.lot AND NOT u.is_back) AS used_on
		FROM trib.coupon c
		WHERE c.account = ANY ((SELECT trib.kin(of))::uuid[])
			-- The index begins with the rule.
			AND c.rule = ANY (ARRAY(SELECT DISTINCT unnest(coupon_rules) FROM trib.rule_set))
	), lot AS (
		SELECT concat(item, ' ', last_day) AS key, max((issued_principal + issued_bonus) / per_use) AS uses
		FROM trib.item_slice
		WHERE account = ANY ((SELECT trib.kin(of))::uuid[]) AND unit = 1
		GROUP BY lot, 1
	)
	SELECT jsonb_build_object(
		'ended_coupons', ARRAY(
			SELECT jsonb_build_object(
				'id', rule, 'name', trib.display_name_of('rule', rule), 'used_on', used_on,
				'expired_on', CASE WHEN last_day < today THEN last_day END
			)
			FROM coupon
			WHERE used_on IS NOT NULL OR last_day < today OR trib.is_void_coupon(rule)
			ORDER BY issued_on DESC, lot DESC
			LIMIT 30
		),
		'sold_uses', (
			SELECT jsonb_object_agg(key, uses) FROM (SELECT key, sum(uses) AS uses FROM lot GROUP BY key) p
		)
	)
	WHERE (SELECT trib.sees_chain())
$$;
