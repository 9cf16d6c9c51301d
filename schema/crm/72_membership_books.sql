-- What trib-crm reads of paid memberships. Each function is SECURITY DEFINER, and returns nothing unless the login sees
-- the whole chain (B12).

-- Returns the plans that the rule set in force has on sale at the store ONLINE, by the database's clock. It parses the
-- whole rule file, so call it once in a statement. ONLINE's quote decides whether a plan is sold, and at which price.
CREATE OR REPLACE FUNCTION book.membership_plans()
RETURNS TABLE (id text, name text, tier text, months integer, price bigint)
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error AS $$
	WITH in_force AS MATERIALIZED (
		SELECT parts
		FROM trib.rule_set
		WHERE coalesce(effective_at <= now(), true) AND (SELECT trib.sees_chain())
		ORDER BY version DESC
		LIMIT 1
	)
	SELECT p->>'id', coalesce(p->>'name', p->>'id'), p->>'tier', (p->>'months')::integer, (p->>'price')::bigint
	FROM in_force
	CROSS JOIN jsonb_path_query(trib.rule_file(parts), '$.memberships[*]') p
	JOIN trib.store s ON s.code = 'ONLINE'
	WHERE coalesce(nullif(p->'stores', 'null') ? s.code, true)
		AND coalesce(nullif(p->'regions', 'null') @> to_jsonb(s.region), true)
		AND tsrange(
			(p->>'starts_at')::timestamp,
			-- An end without a time includes its day.
			(p->>'ends_at')::timestamp + (length(p->>'ends_at') = 10)::integer * interval '1 day'
		) @> (now() AT TIME ZONE trib.chain_zone())
$$;

-- Returns, for each of these accounts that has ever bought a membership, the plan that it bought last, whether that
-- sale is refunded, and the `paid_until` of its tier, which is null if no day is left. Accounts that were merged
-- together count as one. It computes what memberships_last() and memberships_paid_until() do in
-- common/core/ledger/membership.c. A period depends on the one before it (EN4), so one pass follows the sorted rows.
CREATE OR REPLACE FUNCTION book.last_memberships(accounts uuid[])
RETURNS TABLE (account uuid, plan text, is_refunded boolean, paid_until date)
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error
SET plan_cache_mode = force_custom_plan SET jit = off AS $$
#variable_conflict use_column
DECLARE
	today date := trib.chain_today();
	r record;
	queue_end date;
	begins date;
	ends date;
	run_from date;
	is_found boolean;
BEGIN
	FOR r IN
		WITH wanted AS (
			SELECT DISTINCT a.account, coalesce(a.merged_into, a.account) AS root
			FROM unnest(accounts) w(account)
			JOIN trib.account a USING (account)
			WHERE (SELECT trib.sees_chain())
		), kin AS (
			SELECT account, root AS member FROM wanted
			UNION ALL
			SELECT w.account, a.account FROM wanted w JOIN trib.account a ON a.merged_into = w.root
		), refund AS (
			SELECT of_store AS store, of_incarnation AS incarnation, of_seq AS seq, sum(amount) AS refunded,
				min(business_day) AS ended_on
			FROM trib.membership_end
			WHERE undone_on = 'infinity'
			GROUP BY of_store, of_incarnation, of_seq
		), sold AS (
			SELECT k.account, m.tier, m.first_day, m.last_day, store, incarnation, seq, e.ended_on,
				e.refunded >= m.paid AS is_void,
				first_value(m.plan) OVER latest AS plan, first_value(m.tier) OVER latest AS last_tier,
				first_value(e.refunded IS NOT NULL) OVER latest AS is_refunded
			FROM kin k
			JOIN trib.membership m ON m.account = k.member
			LEFT JOIN refund e USING (store, incarnation, seq)
			WINDOW latest AS (
				PARTITION BY k.account
				ORDER BY m.business_day DESC, e.refunded IS NOT NULL, m.first_day DESC, store DESC,
					incarnation DESC, seq DESC
			)
		), award AS (
			SELECT k.account, g.given AS tier, max(g.given_until) AS given_until
			FROM kin k
			JOIN trib.tier_status g ON g.account = k.member AND g.given IS NOT NULL
			GROUP BY k.account, g.given
		)
		SELECT *
		FROM sold
		LEFT JOIN award USING (account, tier)
		WHERE tier = last_tier
		ORDER BY account, first_day, store, incarnation, seq
	LOOP
		IF r.account IS DISTINCT FROM account THEN
			IF account IS NOT NULL THEN
				RETURN NEXT;
			END IF;
			account := r.account;
			plan := r.plan;
			is_refunded := r.is_refunded;
			paid_until := r.given_until;
			queue_end := NULL;
			run_from := '-infinity';
			is_found := false;
		END IF;
		begins := greatest(r.first_day, queue_end + 1);
		ends := least(begins + (r.last_day - r.first_day), r.ended_on);
		CONTINUE WHEN is_found OR r.is_void OR ends < begins;
		queue_end := ends;
		IF coalesce(begins - 1 > paid_until, true) THEN -- a gap
			is_found := today BETWEEN run_from AND paid_until;
			CONTINUE WHEN is_found;
			run_from := begins;
		END IF;
		paid_until := greatest(paid_until, ends);
	END LOOP;
	IF account IS NOT NULL THEN
		RETURN NEXT;
	END IF;
END
$$;
