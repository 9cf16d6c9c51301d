-- Counted coupons. common/core/till/coupon.h has their invariants, EN6 and EN7.
--
-- A coupon is a lot of unit 3 with one use, so it is held and moved as schema/offers/packages.sql says. The tables here
-- add its key, and the sales that took it.
--
--   trib.coupon_cases() ──> trib-hq decides ──> trib.issue_coupons()      ingest ──> trib.note_coupon_uses()

-- Returns the hash of the phone number of a remaining account, or null.
CREATE OR REPLACE FUNCTION trib.phone_of(of uuid) RETURNS bytea LANGUAGE plpgsql STABLE STRICT AS $$
BEGIN
	RETURN (SELECT phone FROM trib.member_change WHERE account = of AND phone IS NOT NULL AND has_number LIMIT 1);
END
$$;

-- Returns the accounts that share a limit for each member with `of` (IC21): its kin, and the kin of the first 100
-- accounts with that phone number. An old system may have given one number to thousands of cards.
CREATE OR REPLACE FUNCTION trib.accounts_of_member(of uuid, its_phone bytea)
RETURNS uuid[]
LANGUAGE plpgsql STABLE AS $$
BEGIN
	RETURN ARRAY(
		SELECT DISTINCT unnest(trib.kin(a.account))
		FROM (
			SELECT of
			UNION
			(SELECT account FROM trib.member_change WHERE phone = its_phone ORDER BY at LIMIT 100)
		) a(account)
	);
END
$$;

-- Returns whether a remaining account has a phone number that another account has too. Few have, and this is quick.
CREATE OR REPLACE FUNCTION trib.shares_phone(of uuid) RETURNS boolean LANGUAGE plpgsql STABLE AS $$
DECLARE
	its_phone bytea := trib.phone_of(of);
BEGIN
	RETURN EXISTS (SELECT FROM trib.member_change WHERE phone = its_phone AND account <> of);
END
$$;

-- Returns whether the account shares its phone number, and an account with that number has bought. None of them has a
-- first purchase then (IC21).
CREATE OR REPLACE FUNCTION trib.has_phone_bought(of uuid) RETURNS boolean LANGUAGE plpgsql STABLE AS $$
BEGIN
	IF NOT trib.shares_phone(of) THEN
		RETURN false;
	END IF;
	RETURN EXISTS (
		SELECT
		FROM unnest(trib.accounts_of_member(of, trib.phone_of(of))) m(id), LATERAL (
			SELECT FROM trib.account WHERE account = m.id AND is_taken_over
			UNION ALL
			SELECT FROM trib.archived_account WHERE account = m.id AND has_sale
			UNION ALL
			SELECT FROM trib.account_entry e WHERE e.of = m.id AND e.kind = trib.kind_no('sale')
			OFFSET 0 -- keeps the lookups by index
		) bought
	);
END
$$;

-- If the account's phone number has bought, notifies the stores of each account with that number that may still have a
-- first purchase.
CREATE OR REPLACE FUNCTION trib.notify_same_phone(of uuid) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
	IF trib.has_phone_bought(of) THEN
		PERFORM trib.notify_holders(a.account)
		FROM trib.account a
		WHERE a.account = ANY (trib.accounts_of_member(of, trib.phone_of(of))) AND a.is_taken_over IS NOT TRUE
			AND NOT EXISTS (SELECT FROM trib.tier_status s WHERE s.account = a.account AND s.has_bought);
	END IF;
END
$$;

-- Returns whether an older account with the same phone number has a birthday. Only the oldest one's counts (IC21).
CREATE OR REPLACE FUNCTION trib.is_second_birthday(of uuid) RETURNS boolean LANGUAGE plpgsql STABLE STRICT AS $$
BEGIN
	RETURN trib.shares_phone(of) AND of <> (
		SELECT a.account
		FROM trib.account a
		WHERE a.account = ANY (trib.accounts_of_member(of, trib.phone_of(of))) AND a.status <> 'closed'
			AND EXISTS (
				SELECT FROM trib.member_change
				WHERE account = a.account AND birthday IS NOT NULL AND has_birthday
			)
		ORDER BY a.opened_at, a.account
		LIMIT 1
	);
END
$$;

-- Counts rewards or claimed coupons against the quota `rewards` of the stores that have opened their accounts in the
-- last 30 days (IC21). ONLINE has verified its members' numbers. Old items come from a recovery, and do not count.
-- Locks as trib.quota_take() does. OFFSET 0 keeps a lookup by index.
CREATE OR REPLACE FUNCTION trib.count_rewards(items trib.card_item[]) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
	PERFORM trib.quota_take('rewards', 'store', s.code, count(*))
	FROM unnest(items) i
	CROSS JOIN LATERAL (SELECT * FROM trib.account WHERE account = i.account OFFSET 0) a
	JOIN trib.store s ON s.store = a.home_store
	WHERE a.opened_at > now() - interval '30 days' AND NOT a.is_taken_over AND s.store > 0 AND s.code <> 'ONLINE'
		AND NOT a.is_home_chosen AND to_timestamp(i.at_ms / 1000.0) > now() - interval '1 day'
	GROUP BY s.code;
END
$$;

-- Returns what coupon_judge() must know about each of the page's items, in their order. `since` is the first day on
-- which a member's coupons count, or null if they need no counting. Only a claim looks at blocks. `quota_left` is null
-- if the page has no `quota_of`, or that user has no limit. Items of one member have the same `member_no`.
CREATE OR REPLACE FUNCTION trib.coupon_cases(page jsonb)
RETURNS TABLE (
	account uuid, is_blocked boolean, lot bigint, last_day integer, is_same boolean, n_of_member bigint,
	n_issued bigint, quota_left bigint, member_no bigint
)
LANGUAGE plpgsql STABLE SET enable_seqscan = off SET jit = off SET plan_cache_mode = force_generic_plan AS $$
DECLARE
	of_rule text := page->>'rule';
	since date := date '1970-01-01' + (page->>'since')::integer;
	is_claim boolean := page->>'is_claim';
	issued bigint := (SELECT n.issued FROM trib.coupon_count n WHERE n.rule = of_rule);
	is_by_phone boolean := since IS NOT NULL OR page ? 'campaign';
	room bigint;
BEGIN
	IF page->>'quota_of' IS NOT NULL THEN
		room := trib.quota_limit('coupons', 'user', page->>'quota_of')
			- trib.quota_taken('coupons', 'user', page->>'quota_of');
	END IF;

	RETURN QUERY
	SELECT a.account,
		CASE
			WHEN NOT is_claim OR a.account IS NULL THEN false
			WHEN (page->>'is_card')::boolean
				THEN EXISTS (SELECT FROM trib.cards_of(a.account) WHERE card = q.id AND state <> 0)
			ELSE trib.status_of(a.account) <> 'active'
		END,
		k.lot, k.last_day - date '1970-01-01', k.rule = of_rule AND trib.root(k.account) = r.root,
		CASE WHEN since IS NOT NULL AND a.account IS NOT NULL THEN (
			SELECT count(*)
			FROM unnest(trib.accounts_of_member(a.account, p.phone)) kin(id), LATERAL (
				SELECT FROM trib.coupon c
				WHERE c.rule = of_rule AND c.account = kin.id AND c.issued_on >= since
				OFFSET 0
			) c
		) END,
		issued, room, min(q.n) OVER (PARTITION BY coalesce(p.phone, uuid_send(a.account)))
	FROM ROWS FROM (jsonb_to_recordset(page->'items') AS (id uuid, key text)) WITH ORDINALITY q(id, key, n)
	CROSS JOIN LATERAL (SELECT trib.account_of(q.id) AS root OFFSET 0) r
	LEFT JOIN LATERAL (
		SELECT x.account FROM trib.account x WHERE x.account = r.root AND x.is_sent_back IS NOT TRUE OFFSET 0
	) a ON true
	CROSS JOIN LATERAL (SELECT CASE WHEN is_by_phone THEN trib.phone_of(a.account) END AS phone OFFSET 0) p
	LEFT JOIN LATERAL (
		SELECT * FROM (SELECT * FROM trib.coupon c WHERE c.key = q.key OFFSET 0) c ORDER BY c.lot LIMIT 1
	) k ON true
	ORDER BY q.n;
END
$$;

-- Queues a notification of the stores that know the items' accounts. For an account without a row of trib.card_state
-- (B81), one statement does what trib.notify_holders() would.
CREATE OR REPLACE FUNCTION trib.notify_receivers(items trib.card_item[])
RETURNS void
LANGUAGE plpgsql SET enable_seqscan = off SET jit = off AS $$
BEGIN
	INSERT INTO trib.facts_due AS f
	SELECT DISTINCT s.store, i.account
	FROM unnest(items) i, LATERAL (
		SELECT home_store FROM trib.account WHERE account = i.account
		UNION ALL
		SELECT trib.store_of(node) FROM trib.holding WHERE account = i.account
		UNION ALL
		SELECT store FROM trib.transit WHERE account = i.account
		OFFSET 0
	) s(store)
	WHERE s.store <> 0
	ON CONFLICT (store, account) DO UPDATE
	SET turn = f.turn + 1;

	PERFORM trib.notify_holders(i.account)
	FROM unnest(items) i
	WHERE EXISTS (SELECT FROM trib.card_state WHERE card = i.account OFFSET 0);
END
$$;

-- Books issued coupons into the pool; an item's `expires` is the coupon's last day. The stores that know the accounts
-- are notified, because their tills list a member's coupons.
CREATE OR REPLACE FUNCTION trib.issue_coupons(items trib.card_item[])
RETURNS void
LANGUAGE plpgsql SET enable_seqscan = off SET jit = off AS $$
BEGIN
	INSERT INTO trib.coupon (lot, account, issued_on, last_day, store, rule, key, by, reason)
	SELECT lot, account, date '1970-01-01' + issued_on, date '1970-01-01' + expires,
		asker, rule, request, "by", reason
	FROM unnest(items);

	INSERT INTO trib.lot_terms (lot, account, item, per_use, last_day)
	SELECT lot, account, rule, 1, date '1970-01-01' + expires
	FROM unnest(items);

	INSERT INTO trib.holding (
		node, account, lot, unit, principal, bonus, issuer, issued_at, issued_principal, issued_bonus
	)
	SELECT 0, account, lot, 3, 1, 0, 0, to_timestamp(at_ms / 1000.0), 1, 0
	FROM unnest(items);

	INSERT INTO trib.coupon_count AS n (rule, issued)
	SELECT rule, count(*)
	FROM unnest(items)
	GROUP BY rule
	ON CONFLICT (rule) DO UPDATE
	SET issued = n.issued + excluded.issued;

	PERFORM trib.count_rewards(ARRAY(SELECT x FROM unnest(items) x WHERE asker > 0));
	PERFORM trib.notify_receivers(items);
END
$$;

-- Records what a group of ingest does with coupons. `changes` has seven numbers for each change, in the order of the
-- entries: the sale's store, incarnation and seq, the lot, the entry's kind, 1 if it is to be checked, and its day.
-- The kinds are 36 sale, 37 refund and 51 reversal; a reversal without a coupon has lot 0. Late entries and write-offs
-- are not checked. Raises TB002 if a coupon comes back that its sale does not have, or while the sale is not refunded
-- whole (EN7).
CREATE OR REPLACE FUNCTION trib.note_coupon_uses(changes bigint[])
RETURNS void
LANGUAGE plpgsql SET enable_seqscan = off SET jit = off AS $$
DECLARE
	c bigint[];
BEGIN
	FOR i IN 1..cardinality(changes) BY 7 LOOP
		c := changes[i:i + 6];
		IF c[5] = 36 THEN
			INSERT INTO trib.coupon_use (store, incarnation, seq, lot, day)
			VALUES (c[1], c[2], c[3], c[4], date '1970-01-01' + c[7]::integer)
			ON CONFLICT DO NOTHING;
		ELSE
			UPDATE trib.coupon_use
			SET is_back = (c[5] = 37)
			WHERE (store, incarnation, seq, lot) = (c[1], c[2], c[3], c[4]) AND is_back <> (c[5] = 37);
		END IF;
		IF FOUND THEN
			UPDATE trib.coupon_count
			SET used = used + CASE c[5] WHEN 37 THEN -1 ELSE 1 END
			WHERE rule = (SELECT rule FROM trib.coupon WHERE lot = c[4]);
		ELSIF c[5] = 37 AND c[6] = 1 THEN
			PERFORM trib.refuse('a coupon comes back that the sale does not have');
		END IF;
	END LOOP;

	-- trib.receipt has the sums at the end of the group.
	FOR i IN 1..cardinality(changes) BY 7 LOOP
		c := changes[i:i + 6];
		CONTINUE WHEN c[5] = 36 OR c[6] = 0;
		PERFORM trib.refuse('a coupon is back, but its sale is not refunded whole')
		FROM trib.coupon_use u, LATERAL trib.entry_at(u.store, u.incarnation, u.seq) e
		WHERE (u.store, u.incarnation, u.seq) = (c[1], c[2], c[3]) AND u.is_back
			AND e.amount > coalesce((
				SELECT r.refunded
				FROM trib.receipt r
				WHERE (r.store, r.incarnation, r.seq) = (u.store, u.incarnation, u.seq)
			), 0);
	END LOOP;
END
$$;

-- Each coupon that HQ has issued, with the sale that has used it. If a lost host has used it too, this
-- shows the later sale.
CREATE OR REPLACE VIEW book.coupon AS
	SELECT c.rule, c.key, r.account, r.card_no_masked, c.lot, c.issued_on, c.last_day,
		trib.party_name(coalesce(c.store, 0)) AS issued_by, c.by AS operator, c.reason,
		trib.party_name(u.store) || '-' || u.incarnation || '-' || u.seq AS txn,
		trib.party_name(u.store) AS used_in, u.day AS used_on
	FROM trib.coupon c
	JOIN trib.account a USING (account)
	JOIN trib.account r ON r.account = coalesce(a.merged_into, a.account)
	LEFT JOIN LATERAL (
		SELECT *
		FROM trib.coupon_use x
		WHERE x.lot = c.lot AND NOT x.is_back
		ORDER BY x.day DESC, x.store, x.incarnation DESC
		LIMIT 1
	) u ON true
	WHERE trib.sees_store(r.home_store);
SELECT trib.publish_view('coupon', 'tributary_report');
