-- The rewards of campaigns (CR10). hq/io/cards/rewards.h has the overview. The campaigns themselves are not in the
-- database: see hq/io/approvals/campaigns.h.
--
--   trib.reward_cases() ──> trib-hq decides ──> trib.give_rewards()

-- Returns what reward_judge() must know about each of the page's items, in their order. The last six columns describe
-- the latest reward of the page's campaign that the account, or one merged with it, has had. Days count from 1970.
-- `phone_given_on` is the day of the latest one for the member's phone number. Each OFFSET 0 keeps a lookup by index.
CREATE OR REPLACE FUNCTION trib.reward_cases(page jsonb)
RETURNS TABLE (
	account uuid, is_blocked boolean, n_given bigint, phone_given_on integer, given_on integer, last_day integer,
	bonus bigint, points bigint, coupon text, key text
)
LANGUAGE plpgsql STABLE SET enable_seqscan = off SET jit = off SET plan_cache_mode = force_generic_plan AS $$
DECLARE
	of_campaign text := page->>'campaign';
	given bigint := (SELECT n.given FROM trib.reward_count n WHERE n.campaign = of_campaign);
BEGIN
	RETURN QUERY
	SELECT a.account, trib.status_of(a.account) <> 'active', given,
		(
			SELECT max(w.given_on) - date '1970-01-01'
			FROM unnest(trib.accounts_of_member(a.account, trib.phone_of(a.account))) m(id)
			CROSS JOIN LATERAL (
				SELECT * FROM trib.reward w WHERE w.account = m.id AND w.campaign = of_campaign OFFSET 0
			) w
		),
		had.given_on - date '1970-01-01',
		had.last_day - date '1970-01-01', had.bonus, had.points, had.coupon, had.key
	FROM ROWS FROM (jsonb_to_recordset(page->'items') AS (id uuid)) WITH ORDINALITY q(id, n)
	CROSS JOIN LATERAL (SELECT trib.account_of(q.id) AS root OFFSET 0) r
	LEFT JOIN LATERAL (
		SELECT x.account FROM trib.account x WHERE x.account = r.root AND x.is_sent_back IS NOT TRUE OFFSET 0
	) a ON true
	LEFT JOIN LATERAL (
		SELECT w.*
		FROM unnest(trib.kin(a.account)) kin(id), LATERAL (
			SELECT * FROM trib.reward w WHERE w.account = kin.id AND w.campaign = of_campaign OFFSET 0
		) w
		ORDER BY w.given_on DESC, w.no DESC
		LIMIT 1
	) had ON true
	ORDER BY q.n;
END
$$;

-- Returns whether all of a member's accounts were opened in the 30 days before `at` or later, and none by an import
-- (MC10). Returns null if the books do not have the account.
CREATE OR REPLACE FUNCTION trib.is_new_account(of uuid, at timestamptz) RETURNS boolean LANGUAGE plpgsql STABLE AS $$
DECLARE
	kin uuid[] := trib.kin(of);
BEGIN
	RETURN (
		SELECT bool_and(NOT is_taken_over AND opened_at >= at - interval '30 days')
		FROM trib.account
		WHERE account = ANY (kin)
	);
END
$$;

-- Records rewards, and books those of bonus or points into the pool; trib.issue_coupons() books the coupons. An item's
-- `expires` is the reward's last day. Unit 1 is value and 2 is points, and `hq_bears` counts hundredths of a fen.
CREATE OR REPLACE FUNCTION trib.give_rewards(items trib.card_item[])
RETURNS void
LANGUAGE plpgsql SET enable_seqscan = off SET jit = off AS $$
BEGIN
	INSERT INTO trib.reward (no, account, given_on, last_day, bonus, points, campaign, coupon, key, by)
	SELECT no, account, date '1970-01-01' + issued_on, date '1970-01-01' + expires, coalesce(bonus, 0),
		coalesce(points, 0), campaign, rule, call_key, "by"
	FROM unnest(items);

	INSERT INTO trib.reward_count AS n (campaign, given)
	SELECT campaign, count(*)
	FROM unnest(items)
	GROUP BY campaign
	ON CONFLICT (campaign) DO UPDATE
	SET given = n.given + excluded.given;

	INSERT INTO trib.holding (
		node, account, lot, unit, principal, bonus, issuer, expires, issued_at, issued_principal, issued_bonus,
		hq_bears
	)
	SELECT 0, account, lot, 1, 0, bonus, 0, date '1970-01-01' + expires, to_timestamp(at_ms / 1000.0), 0, bonus,
		100 * bonus
	FROM unnest(items)
	WHERE bonus > 0;

	INSERT INTO trib.pool_expiry (expires, account, lot)
	SELECT date '1970-01-01' + expires, account, lot
	FROM unnest(items)
	WHERE bonus > 0 AND expires IS NOT NULL;

	INSERT INTO trib.holding AS h (
		node, account, lot, unit, principal, bonus, issuer, issued_principal, issued_bonus
	)
	SELECT 0, account, lot, 2, sum(points), 0, 0, 0, 0
	FROM unnest(items)
	WHERE points > 0
	GROUP BY account, lot
	ON CONFLICT (account, lot, node, unit) DO UPDATE
	SET principal = h.principal + excluded.principal;

	-- A new member's coupon goes to their store at once, so it works there offline. Unit 3 is uses.
	INSERT INTO trib.refill_due (store, account, lot, unit, is_import)
	SELECT s.store, i.account, i.lot, 3, true
	FROM unnest(items) i
	CROSS JOIN LATERAL (SELECT * FROM trib.account WHERE account = i.account OFFSET 0) a -- a lookup by index
	JOIN trib.store s ON s.store = coalesce(a.usual_store, a.home_store)
	WHERE i.what = 'coupon' AND s.store > 0 AND s.state = 'enrolled' AND s.code <> 'ONLINE'
		AND trib.is_new_account(i.account, to_timestamp(i.at_ms / 1000.0))
	ON CONFLICT DO NOTHING;

	PERFORM trib.count_rewards(items);
	PERFORM trib.notify_receivers(ARRAY(SELECT x FROM unnest(items) x WHERE what = 'reward'));
END
$$;

-- Each reward that a campaign has given, under the account that remains after merges.
CREATE OR REPLACE VIEW book.reward AS
	SELECT w.campaign, r.account, r.card_no_masked, w.given_on, w.last_day, w.bonus, w.points, w.coupon,
		w.by AS users
	FROM trib.reward w
	JOIN trib.account a USING (account)
	JOIN trib.account r ON r.account = coalesce(a.merged_into, a.account)
	WHERE trib.sees_store(r.home_store);
SELECT trib.publish_view('reward', 'tributary_report');
