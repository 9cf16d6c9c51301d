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
				SELECT FROM trib.article own
				WHERE own.sku = a.sku AND own.store = s.code AND NOT own.is_online
			)
		) THEN 'articles' END,
		CASE WHEN NOT EXISTS (
			SELECT FROM trib.staff e
			WHERE e.store = s.store AND NOT e.is_disabled AND 'sell' = ANY (e.rights)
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

-- Returns whether any store takes online orders.
CREATE OR REPLACE FUNCTION book.has_ordering() RETURNS boolean
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error AS $$
BEGIN
	IF NOT EXISTS (SELECT FROM trib.store WHERE takes_orders AND hours IS NOT NULL AND state <> 'closed') THEN
		RETURN false;
	END IF;
	RETURN trib.sees_chain();
END
$$;

-- Returns what all menus share: the `stores` that take orders, `only` if that is just one, and the `details` of the
-- online articles by their SKUs.
CREATE OR REPLACE FUNCTION book.menus() RETURNS jsonb
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error AS $$
	SELECT jsonb_build_object(
		'stores', jsonb_object_agg(s.code, true),
		'only', CASE WHEN count(*) = 1 THEN min(s.code) END,
		'details', (
			SELECT jsonb_object_agg(
				d.sku, jsonb_build_object('description', d.description, 'picture', d.picture)
			)
			FROM trib.article_detail d
			WHERE d.sku IN (SELECT sku FROM trib.article WHERE is_online) AND (SELECT trib.sees_chain())
		)
	)
	FROM trib.store s
	WHERE s.takes_orders AND s.hours IS NOT NULL AND s.state <> 'closed' AND (SELECT trib.sees_chain())
$$;

-- Returns whether the minute of a local time is within these hours, which include the minute of their closing. The
-- hours of the day before may last beyond midnight.
CREATE OR REPLACE FUNCTION trib.is_within_hours(hours int2[], at timestamp) RETURNS boolean
LANGUAGE sql IMMUTABLE AS $$
	SELECT coalesce(bool_or(hours[i - 1] < hours[i] AND minute BETWEEN hours[i - 1] AND hours[i]), false)
	FROM (
		SELECT 2 * extract(isodow FROM at::date - days)::integer,
			1440 * days + floor(extract(epoch FROM at::time) / 60)
		FROM generate_series(0, 1) days
	) d(i, minute)
$$;

-- Returns a store's row of book.ordering_stores() as JSON, or null. It also has:
--   today       its calendar day, since 1970
--   is_open     whether an order of this minute would be placed and ready within its hours
--   off_sale    the SKUs that it has taken off sale, as keys
--   levels      the pieces of each SKU whose level is known, because it was counted and no entry may be lost since
--   best        the online articles that were in most of its sales of the last seven days, the best first
--   day_prices  the last price that it has set for each SKU on this business day, or 0 if it has ended that
CREATE OR REPLACE FUNCTION book.menu(of text, at timestamptz) RETURNS jsonb
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error
SET jit = off AS $$
BEGIN
	RETURN (
		SELECT to_jsonb(o) || jsonb_build_object(
			'today', t.here::date - date '1970-01-01',
			'is_open', trib.is_within_hours(o.hours, t.here)
				AND trib.is_within_hours(o.hours, t.here + o.prepare_min * interval '1 minute'),
			'off_sale', (
				SELECT jsonb_object_agg(l.sku, true)
				FROM trib.stock_level l
				WHERE l.store = o.node AND l.is_off_sale
			),
			'levels', (
				SELECT jsonb_object_agg(l.sku, greatest(l.level, 0) / 1000)
				FROM trib.stock_level l
				WHERE l.store = o.node AND l.count_position >= coalesce(
					(SELECT g.position FROM trib.stock_gap g WHERE g.store = o.node), 1
				)
			),
			'best', ARRAY(
				SELECT r.item
				FROM trib.report_sum r
				WHERE r.topic = 'sku' AND r.period = 'day' AND r.store = o.node
					AND r.day > t.here::date - 7
				GROUP BY r.item
				HAVING sum(r.n1) > 0
					AND r.item IN (SELECT sku COLLATE "C" FROM trib.article WHERE is_online)
				ORDER BY sum(r.n1) DESC, r.item
				LIMIT 10
			),
			-- Of equal keys, the last one stays. report_rows.h describes the item.
			'day_prices', (
				SELECT jsonb_object_agg(substr(r.item, 25), r.n2 ORDER BY r.n1)
				FROM trib.report_sum r
				WHERE r.topic = 'day_price_set' AND r.period = 'day' AND r.store = o.node
					AND r.day = (t.here - o.cutoff_min * interval '1 minute')::date
			)
		)
		FROM book.ordering_stores(of) o
		CROSS JOIN LATERAL (SELECT at AT TIME ZONE o.time_zone) t(here)
	);
END
$$;

-- Returns the small or the large JPEG with this hash, or null.
CREATE OR REPLACE FUNCTION book.article_picture(hash text, is_large boolean) RETURNS bytea
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error AS $$
	SELECT CASE WHEN is_large THEN large ELSE small END
	FROM trib.article_detail
	WHERE picture = hash AND (SELECT trib.sees_chain())
	LIMIT 1
$$;
