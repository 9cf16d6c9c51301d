-- name: in_tier(tier, after, limit)
-- columns: account, card_no_masked, tier, home_code, tier_until, given_reason
-- A page of the accounts in a tier. `reason` is set if a user assigned the tier by hand.
SELECT a.account, a.card_no_masked, a.tier, home.code, s.tier_until,
	(
		SELECT min(g.given_reason)
		FROM trib.tier_status g
		WHERE g.account = ANY (
			a.account || ARRAY(SELECT account FROM trib.account WHERE merged_into = a.account)
		)
			AND (g.given, g.given_until) = (a.tier, s.tier_until)
	)
FROM trib.account a
JOIN trib.store home ON home.store = a.home_store
LEFT JOIN trib.tier_status s USING (account)
WHERE a.tier = @tier AND a.account > @after::uuid
ORDER BY a.account
LIMIT @limit::int4;
