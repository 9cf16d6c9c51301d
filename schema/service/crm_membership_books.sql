-- What trib-crm reads of paid memberships. Each function of `book` is SECURITY DEFINER, and returns nothing unless the
-- login sees the whole chain (B12).

-- Returns those of a rule file's `memberships` that are for the store ONLINE, and when they are on sale there, in the
-- chain's time zone.
CREATE OR REPLACE FUNCTION trib.online_plans(plans jsonb)
RETURNS TABLE (id text, name text, tier text, months integer, price bigint, on_sale tsrange)
LANGUAGE sql STABLE AS $$
	SELECT p->>'id', coalesce(p->>'name', p->>'id'), p->>'tier', (p->>'months')::integer, (p->>'price')::bigint,
		tsrange(
			(p->>'starts_at')::timestamp,
			-- An end without a time includes its day.
			(p->>'ends_at')::timestamp + (length(p->>'ends_at') = 10)::integer * interval '1 day'
		)
	FROM jsonb_path_query(plans, '$[*]') p
	JOIN trib.store s ON s.code = 'ONLINE'
	WHERE coalesce(nullif(p->'stores', 'null') ? s.code, true)
		AND coalesce(nullif(p->'regions', 'null') @> to_jsonb(s.region), true)
$$;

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
	SELECT p.id, p.name, p.tier, p.months, p.price
	FROM in_force
	CROSS JOIN trib.online_plans(trib.rule_file(parts)->'memberships') p
	WHERE p.on_sale @> (now() AT TIME ZONE trib.chain_zone())
$$;

-- Returns a row for each of these accounts and each tier that it has bought: the sale that a renewal would repeat,
-- whether a refund has ended it, and the tier's `paid_until`, which is null if it has no days. Accounts that were
-- merged together count as one. Between a sale or a merge and its tier review, two periods are marked as the last.
CREATE OR REPLACE FUNCTION book.last_memberships(accounts uuid[])
RETURNS TABLE (account uuid, tier text, plan text, sold_on date, is_refunded boolean, paid_until date)
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error
SET jit = off AS $$
	SELECT DISTINCT ON (a, m.tier) a, m.tier, m.plan, m.business_day, m.days_used IS NOT NULL, m.paid_until
	FROM unnest(accounts) a
	CROSS JOIN unnest(trib.kin(a)) k
	CROSS JOIN LATERAL (SELECT * FROM trib.membership_now WHERE account = k AND is_last OFFSET 0) m
	WHERE (SELECT trib.sees_chain())
	ORDER BY a, m.tier, m.business_day DESC, m.ordinal DESC, m.paid_until DESC
$$;

-- Returns {"pauses": [...]} for the member's page: each pause and extension that is not over, once for each plan or
-- package of the account that it moves.
CREATE OR REPLACE FUNCTION book.pauses(of uuid, today date)
RETURNS jsonb
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error
SET plan_cache_mode = force_generic_plan SET jit = off AS $$
DECLARE
	kin uuid[] := trib.kin(of);
BEGIN
	IF NOT EXISTS (SELECT FROM trib.pause_change WHERE account = ANY (kin)) OR NOT trib.sees_chain() THEN
		RETURN '{}';
	END IF;
	RETURN jsonb_build_object('pauses', ARRAY(
		SELECT jsonb_build_object(
			'id', moved.id, 'ends_on', moved.last_day, 'days', (p.last_day - p.first_day + 1)::text,
			'first_day', p.first_day, 'last_day', p.last_day, 'is_free', p.is_free
		)
		FROM trib.pause p
		CROSS JOIN LATERAL (
			SELECT coalesce(nullif(m.plan, ''), m.tier), m.last_day
			FROM unnest(kin) k
			CROSS JOIN LATERAL (SELECT * FROM trib.membership_now WHERE account = k OFFSET 0) m
			JOIN generate_series(1, cardinality(p.periods), 4) i
				ON p.periods[i : i + 3] = ARRAY[m.store, m.incarnation, m.seq, m.transfer_no]
			WHERE p.is_free OR m.first_day <= p.last_day + 1
			UNION
			SELECT item, trib.package_last_day(lot, last_day) FROM trib.lot_terms WHERE lot = ANY (p.lots)
		) moved(id, last_day)
		WHERE p.account = ANY (kin) AND p.last_day >= today AND p.first_day <= moved.last_day
		ORDER BY p.first_day
		LIMIT 24
	));
END
$$;
