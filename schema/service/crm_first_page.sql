-- What the first page and "Me" show besides the member's holdings. The first page is most of the traffic, so its
-- functions are PL/pgSQL, which keeps its plans, and find their rows by keys.
-- docs/internals/service/page.md has the design.

-- Returns `home_store`, the names of an account's home as {"zh", "en"} unless that is ONLINE or closed, and
-- `record_version`, which changes with the member's record. `no + 0` keeps the planner from reading all later changes.
CREATE OR REPLACE FUNCTION book.card_face(of uuid)
RETURNS jsonb
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error
SET plan_cache_mode = force_generic_plan SET enable_seqscan = off SET jit = off AS $$
DECLARE
	home trib.store;
	version bigint;
BEGIN
	IF NOT trib.sees_chain() THEN
		RETURN NULL;
	END IF;
	SELECT * INTO home FROM trib.store WHERE store = (SELECT home_store FROM trib.account WHERE account = of);
	SELECT max(no + 0) INTO version FROM trib.member_change WHERE account = of;
	RETURN jsonb_build_object(
		'home_store', CASE
			WHEN home.store <> 0 AND home.code <> 'ONLINE' AND home.state <> 'closed'
				THEN trib.name_of(home)
		END,
		'record_version', version
	);
END
$$;

-- Returns up to 20 of a member's packages that have uses left, each as {"lot", "name"}. Unit 1 is value.
CREATE OR REPLACE FUNCTION book.packages_left(of uuid)
RETURNS jsonb[]
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error
SET plan_cache_mode = force_generic_plan SET enable_seqscan = off SET jit = off AS $$
DECLARE
	kin uuid[] := trib.kin(of);
BEGIN
	RETURN ARRAY(
		SELECT jsonb_build_object('lot', lot::text, 'name', trib.display_name_of('rule', item))
		FROM trib.item_slice
		WHERE account = ANY (kin) AND unit = 1 AND principal + bonus > 0 AND (SELECT trib.sees_chain())
		GROUP BY lot, item
		ORDER BY max(last_day) DESC, lot
		LIMIT 20
	);
END
$$;

-- Returns book.member_page(), book.card_face() and crm.waiting_for_member(), with
-- `is_welcome_coming` and `takes_bookings`.
CREATE OR REPLACE FUNCTION crm.first_page(of_account uuid, at timestamptz) RETURNS jsonb LANGUAGE plpgsql AS $$
DECLARE
	takes_bookings boolean := false;
BEGIN
	IF EXISTS (SELECT FROM crm.calendar) THEN
		takes_bookings := EXISTS (
			SELECT
			FROM crm.calendar c
			JOIN book.store_status s ON s.store = c.store
			WHERE c.terms->'services' <> '[]' AND s.state <> 'closed'
		);
	END IF;
	RETURN book.member_page(of_account, at::date) || (
		book.card_face(of_account) || crm.waiting_for_member(of_account, at) || jsonb_build_object(
			'is_welcome_coming', crm.is_welcome_coming(of_account), 'takes_bookings', takes_bookings
		)
	);
END
$$;

-- Returns whether any member has ever subscribed to a renewal.
CREATE OR REPLACE FUNCTION crm.has_subscriptions() RETURNS boolean LANGUAGE plpgsql STABLE AS $$
BEGIN
	RETURN EXISTS (SELECT FROM crm.subscription);
END
$$;

-- Returns whether the chain has the templates of renewals, and a plan that can be renewed.
CREATE OR REPLACE FUNCTION crm.offers_renewals() RETURNS boolean LANGUAGE plpgsql STABLE AS $$
BEGIN
	RETURN crm.missing_renewal_templates() = '{}' AND EXISTS (SELECT FROM book.membership_plans() WHERE price > 0);
END
$$;
