-- name: package(request)
-- columns: account, is_recovering, item, per_use, last_day, issued_ms, issued_principal, issued_bonus, hq_bears,
--   issuer_bears, payout_store, held_under, holder, principal, bonus, bytes, top_up, buyer, receivers
-- What package_cancel_judge() must know. @request is [account, lot], and there is no row unless that lot is a package
-- of the account or of one that was merged with it. Each row has the lot's terms and its top-up. It also has one of
-- its slices, or the `bytes` of an entry that may have changed a lot's record, or neither. Unit 1 is value.
-- Only the first row has `buyer` and `receivers`.
SELECT a.root,
	EXISTS (SELECT FROM trib.card_redo_open r WHERE r.account = ANY (a.kin)),
	t.item, t.per_use, t.last_day - date '1970-01-01',
	(extract(epoch FROM i.issued_at) * 1000)::int8, i.issued_principal, i.issued_bonus, i.hq_bears, i.issuer_bears,
	trib.payout_store(t.lot), x.held_under, x.holder, x.principal, x.bonus, x.bytes, p.bytes AS top_up,
	CASE WHEN row_number() OVER () = 1 THEN trib.other_buyer(p.account, p.bytes, a.kin) END,
	CASE WHEN row_number() OVER () = 1 THEN trib.receivers_records(a.kin) END
FROM (
	SELECT root, trib.kin(root) AS kin
	FROM trib.root((@request::jsonb->>0)::uuid) root
	OFFSET 0 -- computes both once
) a
JOIN trib.lot_terms t ON t.lot = (@request::jsonb->>1)::int8
	AND coalesce(trib.lot_receiver(t.lot), t.account) = ANY (a.kin)
JOIN trib.holding i ON (i.account, i.lot, i.node, i.unit) = (t.account, t.lot, trib.lot_holder(t.lot), 1)
LEFT JOIN trib.package_top_up(t.lot) p ON true
LEFT JOIN LATERAL (
	SELECT y.*
	FROM unnest(a.kin) k(account), LATERAL (
		SELECT s.account AS held_under, s.holder, s.principal, s.bonus, NULL::bytea AS bytes
		FROM trib.item_slice s
		WHERE s.account = k.account AND s.lot = t.lot
		UNION ALL
		SELECT NULL, NULL, NULL, NULL, e.bytes
		FROM trib.account_entry e
		WHERE e.of = k.account
			AND e.kind = ANY (trib.kind_nos('refund', 'refund_top_up', 'expired', 'reversal', 'revived',
				'booked_late', 'adjusted', 'booked_out'))
			AND trib.is_booked(e.store, e.incarnation, e.seq)
		UNION ALL
		SELECT NULL, NULL, NULL, NULL, g.bytes FROM trib.givers_refunds(k.account) g
		OFFSET 0 -- keeps the lookups by index, for one account at a time
	) y
) x ON true
