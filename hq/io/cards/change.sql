-- name: read(sides)
-- columns: account, is_blocked, transfer,
--   is_known, card, state, n_fitting, n_cards, is_due, is_in_old_system, pin, has_pin, home_store,
--   value, points, changes_left, is_same_order, is_closed, has_settled_phone, is_pin_new, unproven_ms, small_changes,
--   pause_facts, today, pauses_in_year, is_pause_repeated, entries_today, anonymous_type, principal
-- What card_change_decide() must know: one row for the request's own card or account (n = 1), and one for the other
-- (n = 2). Where a side names an account, it means the card that fits `last4` and `card_id`; if `last4` is null, it
-- means no card. `is_due` says that a block of one of the account's cards is due.
SELECT a.account,
	trib.status_of(a.account) = 'blocked',
	(
		SELECT coalesce(
			trib.package_to_transfer(a.account, s.store, q.of_incarnation, q.of_seq),
			trib.membership_to_transfer(a.account, s.store, q.of_incarnation, q.of_seq)
		) || jsonb_build_object(
			'is_recovering',
			EXISTS (SELECT FROM trib.card_redo_open WHERE account = ANY (trib.kin(a.account)))
		)
		FROM trib.store s
		WHERE s.code = q.of_store OR s.store = 0 AND q.of_store = 'HQ'
	),
	a.account IS NOT NULL OR q.n = 2 AND EXISTS (SELECT FROM trib.card_state WHERE card = q.id),
	coalesce(c.card, a.account), c.state, c.n_fitting, c.n, c.is_due, a.old_system IS NOT NULL,
	CASE WHEN a.has_pin THEN coalesce(a.pin_sealed, '') END,
	a.has_pin AND a.pin_sealed IS DISTINCT FROM '',
	a.home_store,
	trib.worth(a.account),
	(SELECT sum(points) FROM trib.held_by(trib.kin(a.account))),
	coalesce(trib.store_quota('card_changes', q.store) - trib.changes_in_a_day(q.store, false), 1), -- 1: no limit
	(
		SELECT bool_or(d.fingerprint = q.fingerprint AND (
			q.phone IS NULL -- no fingerprint has the number
			OR EXISTS (SELECT FROM trib.member_change m WHERE m.account = a.account AND m.phone = q.phone)
		))
		FROM trib.card_decision d
		WHERE d.request = q.request AND d.store = q.store
	),
	a.status = 'closed',
	EXISTS (SELECT FROM trib.member_change m WHERE m.account = a.account AND m.phone <> q.no_phone)
		AND NOT EXISTS (
			SELECT FROM trib.phone_change p
			WHERE p.account = ANY (trib.kin(a.account)) AND p.at > now() - interval '30 days'
		),
	q.phone IS NOT NULL AND EXISTS (
		SELECT FROM trib.card_decision d
		WHERE d.account = ANY (trib.kin(a.account)) AND d.action IN ('pin', 'merge') AND d.store IS NOT NULL
			AND d.at > now() - interval '7 days'
	),
	(extract(epoch FROM a.unproven_at) * 1000)::int8,
	trib.store_quota('small_changes', q.store), -- null: no limit
	pause.facts, pause.today, pause.n_in_year AS pauses_in_year, pause.is_repeated AS is_pause_repeated,
	pause.entries AS entries_today,
	CASE WHEN NOT trib.may_have_member(a.account) THEN a.account_type END AS anonymous_type,
	(SELECT coalesce(sum(principal), 0) FROM trib.held_by(trib.kin(a.account)))
		+ trib.package_principal(trib.kin(a.account)) AS principal
FROM jsonb_to_recordset(@sides::jsonb)
	AS q(n int4, id uuid, is_card bool, last4 text, card_id text, other uuid, store int4, request text,
		of_store text, of_incarnation int8, of_seq int8,
		fingerprint bytea, phone bytea, no_phone bytea, pause jsonb)
LEFT JOIN trib.account a ON a.account = trib.account_of(q.id),
LATERAL (
	SELECT (array_agg(card) FILTER (WHERE fits))[1] AS card,
		max(state) FILTER (WHERE fits) AS state,
		CASE WHEN q.is_card OR q.last4 IS NOT NULL THEN count(*) FILTER (WHERE fits) ELSE 1 END AS n_fitting,
		count(*) AS n,
		bool_or(EXISTS (SELECT FROM trib.card_due d WHERE d.account = x.card AND d.what = 'block')) AS is_due
	FROM (
		SELECT *, CASE
			WHEN q.is_card THEN card = q.id
			-- The mask of a short number shows fewer than four characters.
			ELSE q.last4 LIKE translate(right(masked, length(q.last4)), '*', '_')
				AND state <> 2 -- CARD_REPLACED
				AND card <> q.other AND q.card_id IN ('', replace(card::text, '-', ''))
		END AS fits
		FROM trib.cards_of(a.account)
	) x
) c
LEFT JOIN LATERAL (
	SELECT * FROM trib.pause_case(a.account, q.store, q.pause) WHERE q.pause IS NOT NULL OFFSET 0
) pause ON true
ORDER BY q.n

-- name: count_extension(scope, subject, periods, days)
SELECT trib.count_award(@scope, @subject, trib.price_of_extension(@periods::int8[], @days::int8))

-- name: keep_phone(source, changes, account)
-- Returns no row if the member was erased since `read`, because no store may attach a member again.
SELECT trib.keep_members(@source, @changes) WHERE trib.member_of(@account::uuid) IS NOT NULL

-- name: phone_opt_outs(account)
-- The member's last change of the number, for member_opt_outs_note().
SELECT account, kind, (extract(epoch FROM at) * 1000000)::int8
FROM trib.member_opt_out
WHERE account = ANY (trib.kin(@account::uuid)) AND kind = 'phone'

-- name: store_block(card, user, reason)
-- Queues a user's block of a card, in place of one that is queued already. Only a store's block has a holder. A backup
-- may bring the row back after HQ has carried it out. HQ then finds `request` among the recovered decisions.
WITH replaced AS (
	DELETE FROM trib.card_due WHERE what = 'block' AND account = @card::uuid AND holder IS NULL
)
INSERT INTO trib.card_due (what, account, request, by, reason)
VALUES ('block', @card::uuid, 'stored ' || gen_random_uuid(), @user::text, @reason::text)
