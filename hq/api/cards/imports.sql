-- include: hq/io/db/fragments.sql

-- name: show_import(store)
-- How many of a store's cards have been taken over from the old system, still wait, or were sent back. Also the
-- standing limits, which no temporary limit hides, of the quotas that first PINs use.
SELECT jsonb_build_object(
	'store', s.code,
	'cards', t.n, 'waiting', t.waiting, 'back', t.back,
	'taken', t.n - t.waiting - t.back,
	'held_by', trib.still_held(t.gone),
	'packages', (
		SELECT count(*)
		FROM trib.taken x
		JOIN trib.account a USING (account)
		JOIN trib.taken_package p ON p.card = x.card
		WHERE x.store = s.store AND a.is_sent_back IS NOT TRUE
	),
	'to_prefund', (SELECT count(*) FROM trib.refill_due p WHERE p.store = s.store AND p.is_import AND p.unit = 1),
	'small_changes', (trib.quota_in_force('small_changes', 'store', s.code, 'infinity')).most,
	'card_changes', (trib.quota_in_force('card_changes', 'store', s.code, 'infinity')).most,
	'pending', (
		SELECT count(*)
		FROM trib.card_due d
		-- With old statistics, a join would read all of the store's cards for each row.
		WHERE (SELECT x.store FROM trib.taken x WHERE x.card = d.account) = s.store
	)
)
FROM trib.store s, LATERAL (
	SELECT count(*) AS n,
		count(*) FILTER (WHERE is_waiting) AS waiting,
		count(*) FILTER (WHERE is_sent_back) AS back,
		array_agg(account) FILTER (WHERE is_sent_back) AS gone
	FROM trib.taken x
	JOIN trib.account USING (account)
	WHERE x.store = s.store
) t
WHERE s.code = @store;

-- name: send_back(store, caller, reason)
-- Queues each card that was taken over for this store, to be sent back to the old system.
INSERT INTO trib.card_due (what, account, by, reason)
SELECT 'send_back', t.card, @caller, @reason
FROM trib.taken t
JOIN trib.store s USING (store)
JOIN trib.account a USING (account), {DURABLY}
WHERE s.code = @store AND NOT t.is_waiting AND NOT a.is_sent_back;

-- name: stores_of_import()
-- The stores that an export may name, as export_set_stores() takes them.
SELECT coalesce(json_agg(json_build_object('store', s.code, 'name', trib.name_of(s))), '[]')
FROM trib.store s
WHERE s.store > 0;
