-- What campaigns and notices read of the books. Each function of `book` is SECURITY DEFINER,
-- returns no row unless the login sees the whole chain (B12), and returns nothing of a member's record (CR1).

-- Returns those of these remaining accounts that have a member's record.
CREATE OR REPLACE FUNCTION book.members_among(accounts uuid[])
RETURNS SETOF uuid
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = pg_catalog, pg_temp SET client_min_messages = error SET plan_cache_mode = force_custom_plan AS $$
BEGIN
	RETURN QUERY
	SELECT DISTINCT c.account
	FROM unnest(accounts) wanted(account)
	JOIN trib.member_change c ON c.account = wanted.account
	WHERE (SELECT trib.sees_chain());
END
$$;

-- Each slice with something left that has a last day, and what it is. Unit 1 is value, 2 points and 3 uses. A lot of
-- points is its last month, as -yyyymm; -999912 never expires.
CREATE OR REPLACE VIEW trib.ending_slice AS
	SELECT h.account,
		CASE WHEN h.unit = 2 THEN 'points' WHEN h.unit = 3 THEN 'coupon' WHEN t.lot IS NULL THEN 'bonus'
			ELSE 'package'
		END AS thing,
		CASE
			WHEN h.unit = 2
				THEN (make_date(-h.lot::integer / 100, -h.lot::integer % 100, 1)
					+ interval '1 month')::date - 1
			WHEN t.lot IS NOT NULL AND h.unit = 1 THEN trib.package_last_day(t.lot, t.last_day)
			WHEN t.lot IS NOT NULL THEN t.last_day
			WHEN h.bonus > 0 THEN h.expires
		END AS last_day
	FROM trib.holding h
	LEFT JOIN trib.lot_terms t ON t.lot = h.lot
	WHERE h.principal + h.bonus > 0 AND h.lot <> -999912 AND NOT (h.unit = 3 AND trib.is_void_coupon(t.item));

-- The same, and each paid tier's last period. A member whose period is refunded, transferred or renewed automatically
-- needs no reminder.
CREATE OR REPLACE VIEW trib.ending_benefit AS
	SELECT account, thing, last_day
	FROM trib.ending_slice
	UNION ALL
	SELECT m.account, 'membership', m.last_day
	FROM trib.membership_now m
	WHERE m.last_day >= m.first_day AND m.ended_on IS NULL AND NOT EXISTS (
		SELECT
		FROM unnest(trib.kin(m.account)) k
		WHERE EXISTS (
			SELECT
			FROM trib.membership_now n
			WHERE n.account = k AND n.tier = m.tier AND n.last_day >= greatest(n.first_day, m.last_day + 1)
		) OR EXISTS (SELECT FROM crm.subscription s WHERE (s.account, s.tier, s.state) = (k, m.tier, 'active'))
	);

-- Returns each remaining account and day in a range on which one of these things ends. It reads all holdings.
CREATE OR REPLACE FUNCTION book.endings(things text[], from_day date, to_day date)
RETURNS TABLE (account uuid, last_day date)
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error AS $$
	SELECT DISTINCT coalesce(a.merged_into, a.account), s.last_day
	FROM trib.ending_benefit s
	JOIN trib.account a ON a.account = s.account
	WHERE s.thing = ANY (things) AND s.last_day BETWEEN from_day AND to_day AND (SELECT trib.sees_chain())
$$;

-- Returns whether a member still has one of these things that ends on that day.
CREATE OR REPLACE FUNCTION book.has_ending(of uuid, things text[], on_day date)
RETURNS boolean
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = pg_catalog, pg_temp SET client_min_messages = error SET enable_seqscan = off SET jit = off AS $$
DECLARE
	kin uuid[] := trib.kin(of);
BEGIN
	RETURN trib.sees_chain() AND EXISTS (
		SELECT FROM trib.ending_benefit s
		WHERE s.account = ANY (kin) AND s.thing = ANY (things) AND s.last_day = on_day
	);
END
$$;

-- Returns the position of a store's entry, such as 0101-1-42.
CREATE OR REPLACE FUNCTION trib.position_of_txn(txn text)
RETURNS TABLE (store integer, incarnation integer, seq bigint)
LANGUAGE sql STABLE AS $$
	SELECT s.store, part[2]::integer, part[3]::bigint
	FROM regexp_match(txn, '^(.+)-([0-9]+)-([0-9]+)$') part
	JOIN trib.store s ON s.code = part[1]
$$;

-- Returns whether a sale or top-up is cancelled, refunded whole, or refunded to less than `min_amount`, which may be
-- null.
CREATE OR REPLACE FUNCTION book.is_undone(txn text, min_amount bigint)
RETURNS boolean
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = pg_catalog, pg_temp SET client_min_messages = error SET enable_seqscan = off SET jit = off AS $$
BEGIN
	RETURN EXISTS (
		SELECT
		FROM trib.position_of_txn(txn) p
		JOIN trib.receipt r USING (store, incarnation, seq)
		WHERE r.amount - r.refunded < coalesce(min_amount, 1)
	) AND trib.sees_chain();
END
$$;

-- Returns the `package` whose `uses` a member's sale has taken, and the `uses_left` of that lot now; null for any other
-- sale. An entry's effects (15) have a lot (1) and a unit (2), of which 1 is value.
CREATE OR REPLACE FUNCTION book.package_use(of uuid, txn text)
RETURNS jsonb
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = pg_catalog, pg_temp SET client_min_messages = error SET enable_seqscan = off SET jit = off AS $$
DECLARE
	kin uuid[] := trib.kin(of);
BEGIN
	-- Most members never had a package, and reading an entry is slow.
	IF NOT EXISTS (SELECT FROM trib.item_lot WHERE account = ANY (kin)) OR NOT trib.sees_chain() THEN
		RETURN NULL;
	END IF;
	RETURN (
		SELECT jsonb_build_object('package', t.item, 'uses', e.amount / t.per_use, 'uses_left', (
			SELECT coalesce(sum(s.principal + s.bonus), 0)::bigint / t.per_use
			FROM trib.item_slice s
			WHERE s.account = ANY (kin) AND s.lot = t.lot
		))
		FROM trib.position_of_txn(txn) p
		CROSS JOIN trib.entry_at(p.store, p.incarnation, p.seq) e
		CROSS JOIN trib.fields_of(e.bytes, 15) effect
		JOIN trib.lot_terms t ON t.lot = trib.sint_of(effect, 1) AND e.account = ANY (kin)
		WHERE trib.int_of(effect, 2) = 1
		LIMIT 1
	);
END
$$;

-- Returns the fen that the balance has paid for a member's package, and 0 for any other top-up.
CREATE OR REPLACE FUNCTION book.paid_from_balance(of uuid, txn text)
RETURNS bigint
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = pg_catalog, pg_temp SET client_min_messages = error SET enable_seqscan = off SET jit = off AS $$
BEGIN
	RETURN coalesce((
		SELECT trib.by_balance(e.bytes, e.kind)
		FROM trib.position_of_txn(txn) p
		CROSS JOIN trib.entry_at(p.store, p.incarnation, p.seq) e
		WHERE e.account = ANY (trib.kin(of)) AND trib.sees_chain()
	), 0);
END
$$;

-- Returns each store that is in service: whether it has been offline for a day, and where its journal ends.
CREATE OR REPLACE FUNCTION book.store_journals()
RETURNS TABLE (store text, is_late boolean, node integer, incarnation integer, stored_seq bigint)
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error AS $$
	SELECT s.code, coalesce(i.last_seen < now() - interval '1 day', i.store IS NULL), s.store, i.incarnation,
		greatest(i.stored_seq, i.booked_seq)
	FROM trib.store s
	LEFT JOIN trib.incarnation_status i ON i.store = s.store AND i.state = 'active'
	WHERE s.store <> 0 AND s.state NOT IN ('new', 'closed') AND (SELECT trib.sees_chain())
$$;

-- Returns each closed store, with the store that has taken its members.
CREATE OR REPLACE FUNCTION book.closed_stores()
RETURNS TABLE (store text, successor_store text)
LANGUAGE plpgsql STABLE ROWS 10
SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error SET jit = off AS $$
BEGIN
	RETURN QUERY
	SELECT s.code, successor.code
	FROM trib.store s
	LEFT JOIN trib.store successor ON successor.store = s.successor_store
	WHERE s.state = 'closed' AND (SELECT trib.sees_chain());
END
$$;

-- Returns the changes of phone numbers since a time, which is at most 30 days ago.
CREATE OR REPLACE FUNCTION book.phone_changes(since timestamptz)
RETURNS TABLE (account uuid, at timestamptz)
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error AS $$
BEGIN
	RETURN QUERY SELECT p.account, p.at FROM trib.phone_change p WHERE p.at > since AND (SELECT trib.sees_chain());
END
$$;

-- Returns a store's name for members: the Chinese one, if it has two.
CREATE OR REPLACE FUNCTION book.store_name(code text)
RETURNS text
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error AS $$
	SELECT trib.name_of(s)->>'zh' FROM trib.store s WHERE s.code = $1 AND trib.sees_chain()
$$;

-- Returns trib.is_new_account().
CREATE OR REPLACE FUNCTION book.is_new_account(of uuid, at timestamptz)
RETURNS boolean
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error AS $$
	SELECT trib.is_new_account(of, at) WHERE trib.sees_chain()
$$;

-- Returns whether an account has a member's record, and is neither blocked nor closed.
CREATE OR REPLACE FUNCTION book.is_active_member(of uuid)
RETURNS boolean
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error AS $$
	SELECT trib.status_of(root) = 'active' AND EXISTS (SELECT FROM book.members_among(ARRAY[root]))
	FROM trib.root(of) root
	WHERE trib.sees_chain()
$$;

-- Returns the rewards that a campaign has given to a member, across merged accounts.
CREATE OR REPLACE FUNCTION book.rewards_of(of uuid, of_campaign text)
RETURNS TABLE (given_on date, key text)
LANGUAGE plpgsql STABLE ROWS 5
SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error SET enable_seqscan = off AS $$
DECLARE
	kin uuid[] := trib.kin(of);
BEGIN
	RETURN QUERY
	SELECT w.given_on, w.key
	FROM trib.reward w
	WHERE w.account = ANY (kin) AND w.campaign = of_campaign AND (SELECT trib.sees_chain());
END
$$;
