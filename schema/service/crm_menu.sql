-- The stores that take online orders, and what their menus need of the books.
-- docs/internals/service/ordering-menu.md has the design.

-- Returns what a store lacks for online orders. `merchant` comes last, because it is the only one that is optional.
CREATE OR REPLACE FUNCTION trib.ordering_needs(s trib.store) RETURNS text[] LANGUAGE sql STABLE AS $$
	SELECT array_remove(ARRAY[
		CASE WHEN s.state <> 'enrolled' THEN 'host' END,
		CASE WHEN s.hours IS NULL THEN 'hours' END,
		CASE WHEN NOT EXISTS (
			SELECT FROM trib.article a
			WHERE a.is_online AND a.store IN ('', s.code) AND NOT EXISTS (
				SELECT FROM trib.article own WHERE own.sku = a.sku AND own.store = s.code AND NOT own.is_online
			)
		) THEN 'articles' END,
		CASE WHEN NOT EXISTS (
			SELECT FROM trib.staff e WHERE e.store = s.store AND NOT e.is_disabled AND 'sell' = ANY (e.rights)
		) THEN 'staff' END,
		CASE WHEN trib.store_wallets(s.store) = 0 THEN 'merchant' END
	], NULL)
$$;

-- Returns the stores of book.premises(of) with their settings for online orders. `incarnation` is the active one, or
-- null. `is_on` says whether the store takes new orders. `wallets` is as in trib.store_wallets().
CREATE OR REPLACE FUNCTION book.ordering_stores(of text)
RETURNS TABLE (
	node integer, incarnation integer, code text, names jsonb, address text, phone text, city text, hours int2[],
	is_on boolean, prepare_min integer, orders_per_quarter integer, time_zone text, cutoff_min integer,
	wallets integer
)
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error AS $$
	SELECT s.store, i.incarnation, s.code, trib.name_of(s), s.address, s.phone, s.city, s.hours,
		s.takes_orders AND s.hours IS NOT NULL AND s.state <> 'closed', s.prepare_min, s.orders_per_quarter,
		s.time_zone, s.cutoff_min, trib.store_wallets(s.store)
	FROM trib.store s
	LEFT JOIN trib.incarnation i ON i.store = s.store AND i.state = 'active' AND i.fence_due IS NULL
	WHERE s.store > 0 AND s.state <> 'new' AND s.code <> 'ONLINE' AND s.code = coalesce(of, s.code)
		AND (SELECT trib.sees_chain())
$$;
