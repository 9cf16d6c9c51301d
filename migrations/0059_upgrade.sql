-- The stores' totals from before the upgrade count as seen, and not as used. Otherwise a store's first new entry would
-- count all of its day, and a large store would get an alert before anybody could raise its quotas. New entries belong
-- to a store's newest day or to later ones, so a week before that day is enough. The totals are those of
-- trib.quota_totals(), which does not exist yet.
WITH recent AS (
	SELECT store, least(max(day), current_date) - 7 AS first_day
	FROM trib.quota_cursor
	GROUP BY store
)
INSERT INTO trib.quota_day (day, store, quota, seen, used)
SELECT t.business_day, t.store, q.quota, sum(t.amount), 0
FROM recent r
JOIN trib.day_total t ON t.store = r.store AND t.business_day >= r.first_day
JOIN (
	-- The kinds are 2 top_up, 3 sale, 5 refund_top_up, 20 refund_to_card, 21 reversal_refund_to_card and
	-- 22 top_up_without_gift. The units are 1 money and 3 points.
	VALUES ('issued', 2, 1), ('issued', 20, 1), ('issued', 22, 1),
		('paid_out', 5, 1), ('paid_out', 21, 1),
		('points_earned', 2, 3), ('points_earned', 3, 3)
) q(quota, kind, unit) ON q.kind = t.kind AND q.unit = t.unit
GROUP BY t.business_day, t.store, q.quota
UNION ALL
SELECT p.business_day, p.store, 'subsidies', sum(p.debit), 0
FROM recent r
JOIN trib.posting p ON p.store = r.store AND p.business_day >= r.first_day
WHERE p.unit = 1 AND p.party1 <> p.store AND p.ledger_account = 8 -- 8 promotion_cost; party1 is the bearer
GROUP BY p.business_day, p.store
ON CONFLICT (day, store, quota) DO NOTHING;

-- An older proposal for an import names neither `cards` nor `largest`, so its permit would allow no card.
UPDATE trib.proposal
SET state = 'lapsed', decided_at = now(), outcome = '{"why": "it is from before the upgrade; propose it again"}'
WHERE kind = 'import' AND action = 'take_over' AND state = 'waiting' AND NOT terms ? 'cards';
