-- What HQ's exports read of the schema `crm`. HQ reads for its users with a role that has no right on that schema.

-- Returns whether an account or its kin have any follow-up.
CREATE OR REPLACE FUNCTION trib.has_follow_ups(of uuid) RETURNS boolean
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
	SELECT EXISTS (SELECT FROM crm.follow_up WHERE account = ANY (trib.kin(of)))
$$;

-- Returns whether trib-crm's first load or a rebuild is running.
CREATE OR REPLACE FUNCTION trib.is_crm_loading() RETURNS boolean
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
	SELECT EXISTS (SELECT FROM crm.follower WHERE is_loading)
$$;

-- Returns the accounts that meet these conditions today, or null for null. A regional user gets none.
CREATE OR REPLACE FUNCTION trib.segment_accounts(conditions jsonb) RETURNS uuid[]
LANGUAGE sql STABLE STRICT SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
	SELECT ARRAY(
		SELECT * FROM crm.segment_accounts(conditions, book.day_of(now())) WHERE (SELECT trib.sees_chain())
	)
$$;

-- Returns a member's stage, visits, spend and tags, or no row.
CREATE OR REPLACE FUNCTION trib.figures_of(of uuid)
RETURNS TABLE (stage text, visits integer, spend bigint, tags text)
LANGUAGE plpgsql STABLE STRICT ROWS 1 SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
	RETURN QUERY
	SELECT m.stage, m.visits, m.spend, array_to_string(m.tags, ', ')
	FROM crm.member m
	WHERE m.account = of AND trib.sees_chain();
END
$$;
