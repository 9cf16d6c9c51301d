-- The first two columns of each statement here are an account and the sealed changes of its member.

-- fragment: SEARCH
-- What the searches select.
SELECT a.account, trib.member_of(a.account), a.card_no_masked, trib.status_of(a.account), s.code
FROM trib.account a
JOIN trib.store s ON s.store = a.home_store

-- name: by_phone(hash)
-- columns: account, changes, card_no_masked, status, home_code
-- The newest accounts whose member has this phone number.
{SEARCH}
WHERE a.account IN (SELECT account FROM trib.member_change WHERE phone = @hash)
ORDER BY a.opened_at DESC
LIMIT 200;

-- name: by_last4(hash)
-- The same columns, by the last four digits of the phone number.
{SEARCH}
WHERE a.account IN (SELECT account FROM trib.member_change WHERE last4 = trib.member_tag(@hash, entered_for))
ORDER BY a.opened_at DESC
LIMIT 200;

-- name: cards_like(card_last4)
-- columns: card, sealed
-- The cards whose numbers may end in these digits. The mask of a short number shows only one or two of them.
SELECT card, encode(sealed, 'hex')
FROM trib.card
WHERE right(masked, 4) IN (@card_last4::text, '**' || right(@card_last4, 2), '***' || right(@card_last4, 1));

-- name: by_cards(card)
-- The columns of by_phone, by the hash of a card's number, or by several with commas between them.
{SEARCH}
WHERE a.account IN (SELECT account FROM trib.card WHERE card = ANY (string_to_array(@card, ',')::uuid[]))
ORDER BY a.opened_at DESC
LIMIT 200;

-- name: count_for_user(quota, caller, account)
-- Counts an account against a user's quota, or one search if @account is null. Returns whether that fits.
SELECT trib.quota_take(@quota, 'user', @caller, 1, @account);

-- name: count_for_page(caller, account)
-- Counts an account against the quota `page_members`, and returns whether that fits. There is no row without a record,
-- so trib-crm cannot give a forgotten account a member again (B92).
SELECT trib.quota_take('page_members', 'user', @caller, 1, @account::uuid::text)
WHERE trib.member_of(@account::uuid) IS NOT NULL;

-- fragment: MEMBER_COLUMNS
-- The member of the account `a`.
a.account,
trib.member_of(a.account),
trib.is_forgotten(a.account),
(SELECT max(until) FROM trib.member_locked l WHERE l.account = ANY (trib.kin(a.account)))

-- name: member(account)
-- columns: account, changes, is_forgotten, locked_until
-- An account's member.
SELECT {MEMBER_COLUMNS}
FROM trib.account a
WHERE a.account = @account;

-- name: sign_ins(account)
-- The member's sign-ins to the page. Unlike the others, it has only the answer.
SELECT json_build_object('items', trib.sign_ins_of(account))
FROM trib.account
WHERE account = @account;

-- name: before_edit(account, notice_version)
-- columns: account, changes, is_notice_known
SELECT @account::uuid, trib.member_of(@account::uuid),
	coalesce(@notice_version::int4, 1) IN (SELECT 1 UNION ALL SELECT version FROM trib.privacy_notice);

-- name: export(account)
-- columns: account, changes, is_forgotten, locked_until, history, balance, activities, items
-- All that HQ keeps about a member: the columns of `member`, then as JSON each change, the balance, the activities, and
-- an object with all packages, memberships, coupons and messages. After a merge, all these are of both accounts.
-- An entry has effects (field 15) with a unit (2) and terms (5), which may name an item (9). Unit 1 is value, and 3 is
-- uses. Quarantined entries may be malformed, so they are not parsed. Each OFFSET 0 keeps a lookup by index.
WITH lots AS (
	SELECT ARRAY(SELECT lot FROM trib.item_lot WHERE account = ANY (trib.kin(@account::uuid))) AS lots
), periods AS (
	SELECT m.*
	FROM unnest(trib.kin(@account::uuid)) k,
		LATERAL (SELECT * FROM trib.membership_held WHERE account = k OFFSET 0) m
), of_plan AS (
	SELECT store, incarnation, seq, plan
	FROM periods
	WHERE store <> 0 -- not imported
	UNION
	SELECT r.store, r.incarnation, r.seq, m.plan
	FROM periods m
	JOIN trib.membership_refund r ON (r.of_store, r.of_incarnation, r.of_seq) = (m.store, m.incarnation, m.seq)
), of_item AS (
	SELECT j.store, j.incarnation, j.seq,
		min(x.item) FILTER (WHERE x.unit = 1) AS package, min(x.item) FILTER (WHERE x.unit = 3) AS coupon
	FROM unnest(trib.kin(@account::uuid)) k
	CROSS JOIN LATERAL (
		SELECT *
		FROM trib.entries_of_account(k) j
		WHERE (SELECT cardinality(lots) > 0 FROM lots) AND NOT EXISTS (
			SELECT FROM trib.quarantine q
			WHERE (q.store, q.incarnation, q.seq) = (j.store, j.incarnation, j.seq)
		)
		OFFSET 0
	) j
	CROSS JOIN LATERAL (
		SELECT trib.int_of(effect, 2), convert_from(trib.field_of(trib.field_of(effect, 5), 9), 'UTF8')
		FROM trib.fields_of(j.bytes, 15) effect
	) x(unit, item)
	GROUP BY 1, 2, 3
)
SELECT {MEMBER_COLUMNS},
	(
		SELECT coalesce(json_agg(json_build_object(
			'at', trib.rfc3339(nullif(greatest(c.at, 'epoch'), 'epoch')),
			'source', coalesce(s.code, 'import'),
			'member', trib.change_text(c)
		) ORDER BY c.at, c.no), '[]')
		FROM trib.member_change c
		LEFT JOIN trib.store s ON s.store = c.source
		WHERE c.account = trib.root(a.account)
	), (
		SELECT json_build_object(
			'principal', principal, 'bonus', bonus, 'in_transit', in_transit,
			'points', points
		)
		FROM book.account_balance
		WHERE account = (SELECT trib.root(@account))
	), (
		SELECT coalesce(json_agg(json_build_object(
			'at', h.at, 'store', h.store,
			'kind', h.kind, 'order_no', h.order_no, 'amount', h.amount,
			'package', i.package, 'membership', p.plan, 'coupon', i.coupon
		) ORDER BY h.at), '[]')
		FROM book.account_history h
		JOIN trib.store s ON s.code = h.store
		LEFT JOIN of_item i ON (i.store, i.incarnation, i.seq) = (s.store, h.incarnation, h.seq)
		LEFT JOIN of_plan p ON (p.store, p.incarnation, p.seq) = (s.store, h.incarnation, h.seq)
		WHERE h.account = (SELECT trib.root(@account))
	), json_build_object(
		'packages', (
			SELECT coalesce(json_agg(json_build_object(
				'package', p.package, 'issued_on', p.issued_on, 'paid', p.paid,
				'uses', p.uses_sold, 'uses_left', p.uses_left, 'last_day', p.last_day
			) ORDER BY p.issued_on, p.lot), '[]')
			FROM lots, unnest(lots) l, LATERAL (SELECT * FROM book.package WHERE lot = l OFFSET 0) p
		),
		'memberships', (
			SELECT coalesce(json_agg(json_build_object(
				'membership', plan, 'tier', tier, 'first_day', first_day, 'last_day', last_day,
				'paid', paid, 'refunded', refunded, 'ended_on', ended_on
			) ORDER BY first_day, store, incarnation, seq), '[]')
			FROM periods
		),
		'coupons', (
			SELECT coalesce(json_agg(json_build_object(
				'rule', c.rule, 'issued_on', c.issued_on, 'last_day', c.last_day, 'used_on', c.used_on
			) ORDER BY c.lot), '[]')
			FROM lots, unnest(lots) l, LATERAL (SELECT * FROM book.coupon WHERE lot = l OFFSET 0) c
		),
		'appointments', trib.appointments_of(@account),
		'profile', trib.profile_of(@account),
		'online_payments', trib.online_payments_of(@account),
		'subscriptions', trib.subscriptions_of(@account),
		'referrals', trib.referrals_of(@account),
		'sign_ins', trib.sign_ins_of(@account),
		'messages', (
			SELECT coalesce(json_agg(json_build_object(
				'created_at', trib.rfc3339(created_at), 'class', class, 'campaign', campaign,
				'template', template, 'parameters', parameters, 'channel', channel,
				'state', state, 'reason', reason
			) ORDER BY id), '[]')
			FROM trib.messages_of(@account)
		),
		-- Null means that there are some, which only trib-crm can decrypt.
		'survey_answers', trib.survey_answers_of(@account),
		'online_orders', CASE WHEN NOT EXISTS (SELECT FROM trib.online_orders_of(@account)) THEN '[]'::json END,
		'tickets', CASE WHEN NOT trib.has_tickets(@account) THEN '[]'::json END,
		'follow_ups', CASE WHEN NOT trib.has_follow_ups(@account) THEN '[]'::json END
	)
FROM trib.account a
WHERE a.account = @account;

-- name: erasure_obstacle(account)
-- Only the record leads to an account that is closed, or has no card: its number ends in NONE. State 2 is `replaced`.
-- An open order must keep its note, which may name an allergy.
SELECT 'online_orders_open' AS error
FROM trib.online_orders_of(@account::uuid)
WHERE is_open
UNION
SELECT 'value_without_card'
WHERE (
		NOT EXISTS (SELECT FROM trib.cards_of(@account::uuid) WHERE state <> 2 AND masked NOT LIKE '%NONE')
		OR (SELECT status = 'closed' FROM trib.account WHERE account = trib.root(@account::uuid))
	)
	AND EXISTS (SELECT FROM trib.member_change WHERE account = trib.root(@account::uuid))
	AND (
		trib.worth(@account::uuid) > 0
		OR EXISTS (
			SELECT FROM trib.hq_payout WHERE account = ANY (trib.kin(@account::uuid)) AND decided_by IS NULL
		)
	);
