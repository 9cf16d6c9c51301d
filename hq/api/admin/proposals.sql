-- include: hq/io/approvals/proposal_mac.sql

-- fragment: MEMBER_CHANGES
-- IC15 If the proposal `p` waits and is about an account: when and where its member's record was changed in the last 30
-- days. A thief may first enter their own phone number, and then answer the approver's call. Only the change that set
-- the present number still has its hash. The list has no personal data.
CASE WHEN p.state = 'waiting' AND p.kind <> 'user' AND trib.parse_account(p.subject) IS NOT NULL THEN (
	SELECT coalesce(jsonb_agg(jsonb_build_object(
		'at', trib.rfc3339(c.at), 'store', s.code, 'sets_phone', c.phone IS NOT NULL
	) ORDER BY c.at DESC, c.no DESC), '[]')
	FROM unnest(ARRAY[p.subject, p.terms->>'into']) written
	JOIN trib.member_change c ON c.account = trib.root(trib.parse_account(written))
	JOIN trib.store s ON s.store = c.source
	WHERE c.at > now() - interval '30 days'
) END

-- fragment: ITS_EXCEPTION
-- The id of the exception that the proposal `p` is about. A forged subject must raise no error before HQ has
-- verified the row, so each cast of a subject here has a guard.
CASE WHEN p.kind = 'exception' AND p.subject ~ '^[0-9]{1,18}$' THEN p.subject::int8 END

-- fragment: ACCOUNTS
-- The accounts that the proposal `p` is about, as they are now. Of a merge, the remaining account is the second.
(
	SELECT jsonb_agg(jsonb_build_object(
		'id', encode(uuid_send(a.account), 'hex'),
		'type', a.account_type,
		'may_have_member', trib.may_have_member(a.account),
		'sealed_member', trib.member_of(a.account),
		'card', (SELECT masked FROM trib.cards_of(a.account) ORDER BY state, since DESC LIMIT 1),
		-- Whoever gets the card also gets its packages and memberships.
		'balance', CASE
			WHEN p.kind IN ('unblock', 'replace', 'link', 'pin') THEN trib.worth(a.account)
			ELSE held.balance
		END,
		'points', held.points,
		-- A merge also moves what is not in the balance. Unit 3 is uses.
		'items', CASE p.kind WHEN 'merge' THEN jsonb_build_object(
			'packages', trib.package_value(trib.kin(a.account)),
			'memberships', trib.membership_value(a.account),
			'coupons', (
				SELECT count(*)
				FROM trib.item_slice s
				WHERE s.account = ANY (trib.kin(a.account)) AND s.unit = 3
					AND coalesce(s.last_day >= trib.chain_today(), true)
					AND NOT trib.is_void_coupon(s.item)
			)
		) END
	) ORDER BY named.n)
	FROM unnest(CASE
		WHEN p.kind = 'exception'
			THEN ARRAY(SELECT x.account FROM trib.exception x WHERE x.id = {ITS_EXCEPTION})
		WHEN p.kind <> 'user' THEN ARRAY[trib.parse_account(p.subject), trib.parse_account(p.terms->>'into')]
	END) WITH ORDINALITY named(account, n)
	JOIN trib.account a ON a.account = trib.root(named.account)
	CROSS JOIN LATERAL (
		SELECT coalesce(sum(h.principal + h.bonus), 0) AS balance, coalesce(sum(h.points), 0) AS points
		FROM trib.held_by(trib.kin(a.account)) h
	) held
)

-- fragment: OPEN_ITEMS
-- If the proposal `p` closes a month: how many open items of each kind that month has now.
CASE WHEN p.kind = 'period' AND p.subject ~ '^[12][0-9]{3}-(0[1-9]|1[0-2])$' THEN (
	SELECT coalesce(jsonb_agg(to_jsonb(kinds) ORDER BY kinds.kind), '[]')
	FROM (
		SELECT b->>'kind' AS kind, b->'text' AS text, sum(coalesce((b->>'count')::int8, 1)) AS count
		FROM jsonb_array_elements(trib.period_blockers((p.subject || '-01')::date)) b
		GROUP BY 1, 2
	) kinds
) END

-- fragment: PROPOSAL
-- The row `p` of trib.proposal as JSON, without the source of proposed rules and without sealed secrets. Pass it to
-- proposal_preview_add(), which replaces `accounts` and `unbooked` by what the caller may see.
p.terms - 'source' - 'sealed' - 'accounts' || jsonb_strip_nulls(jsonb_build_object(
	'id', p.id,
	'subject', jsonb_build_object('kind', p.kind, 'id', p.subject),
	'action', p.action,
	'rule_name', trib.display_name_of(
		'rule', CASE WHEN p.kind LIKE 'coupon%' THEN p.subject ELSE p.terms#>>'{campaign,reward,coupon}' END
	),
	'item_name', CASE p.kind WHEN 'transfer' THEN
		coalesce(trib.display_name_of('rule', p.terms->>'rule'), trib.display_name_of('tier', p.terms->>'tier'))
	END,
	'names', CASE p.kind WHEN 'rule_changes' THEN trib.names_in(
		jsonb_build_array(p.terms->'rule_changes', p.terms->'kept', p.outcome),
		'{article, category, tier, account_type}'
	) END,
	'reason', p.reason, 'by', p.proposed_by, 'at', trib.rfc3339(p.proposed_at),
	'state', p.state,
	'decided_by', p.decided_by, 'decided_at', trib.rfc3339(p.decided_at),
	'from', p.proposed_from, 'decided_from', p.decided_from,
	'decided_reason', p.decided_reason,
	'outcome', p.outcome,
	'unit', (SELECT min(q.unit) FROM trib.quota q WHERE q.quota = p.terms->>'quota'),
	'accounts', CASE p.state WHEN 'waiting' THEN {ACCOUNTS} END,
	-- Pages name an account by its card, also after the decision.
	'account_card', CASE WHEN p.state <> 'waiting'
		AND p.kind IN (
			'account', 'closing', 'link', 'merge', 'package', 'pin', 'replace', 'transfer', 'unblock'
		)
	THEN (
		SELECT masked FROM trib.cards_of(trib.parse_account(p.subject)) ORDER BY state, since DESC LIMIT 1
	) END,
	'about', CASE p.state WHEN 'waiting' THEN trib.exception_subject({ITS_EXCEPTION}) END,
	'unbooked', CASE p.state WHEN 'waiting' THEN trib.unbooked_entry({ITS_EXCEPTION}) END,
	'open_items', CASE p.state WHEN 'waiting' THEN {OPEN_ITEMS} END,
	'member_changes', {MEMBER_CHANGES}
))

-- name: show_proposal(id, is_just_decided)
-- columns: kind, item, id, mac, contents
-- One proposal. Its kind determines which rights the caller needs. A user who has just adjusted a balance gets its
-- account too, because without a second approver the proposal has never waited.
SELECT kind,
	{PROPOSAL} || CASE
		WHEN @is_just_decided::bool AND p.kind = 'account' AND p.outcome->>'adjusted' = 'true'
			THEN jsonb_strip_nulls(jsonb_build_object('accounts', {ACCOUNTS}))
		ELSE '{}'
	END,
	{SIGNED}
FROM trib.proposal p
WHERE id = @id::int8;

-- name: list_proposals(cursor, limit, visible_kinds, kind, state)
-- columns: cursor_id, item, id, mac, contents
-- A page of the proposals in a state, oldest first. @visible_kinds has names with spaces between them.
SELECT id, {PROPOSAL}, {SIGNED}
FROM trib.proposal p
WHERE id > @cursor::int8
	AND kind = ANY (string_to_array(@visible_kinds, ' '))
	AND @state::text IN ('all', state)
	AND kind = coalesce(@kind, kind)
ORDER BY id
LIMIT @limit::int4;

-- name: list_decided(cursor, limit, visible_kinds, kind)
-- A page of the decided proposals. The latest decision comes first. The cursor is a proposal's id here too.
SELECT id, {PROPOSAL}, {SIGNED}
FROM (
	SELECT *
	FROM trib.proposal
	WHERE state <> 'waiting'
		AND kind = ANY (string_to_array(@visible_kinds, ' '))
		AND kind = coalesce(@kind, kind)
		AND (
			@cursor::int8 = 0
			OR (decided_at, id) < (SELECT decided_at, id FROM trib.proposal WHERE id = @cursor::int8)
		)
	ORDER BY decided_at DESC, id DESC
	LIMIT @limit::int4
) p
ORDER BY decided_at DESC, id DESC;

-- name: number_proposal(last_id)
-- columns: id, at, epoch
-- The id and the time of a new proposal, which its MAC must cover. The id is above @last_id, also after a restore.
SELECT setval(s, greatest(nextval(s), @last_id::int8 + 1)), now()::text, extract(epoch FROM now())::text
FROM CAST(pg_get_serial_sequence('trib.proposal', 'id') AS regclass) s;

-- name: propose(subject, action, kind, terms, reason, caller, address, is_alone, id, at, mac)
-- Makes a proposal, and returns its id. With @is_alone it is approved at once. A repeated request gets the proposal
-- that it has made. There is no row if the subject has another proposal.
WITH made AS (
	INSERT INTO trib.proposal (
		id, proposed_at, mac, subject, action, kind, terms, reason, proposed_by, proposed_from, is_alone,
		state, decided_by, decided_at
	)
	OVERRIDING SYSTEM VALUE
	SELECT @id::int8, @at::timestamptz, @mac::text, @subject::text, @action::text, @kind::text, @terms::jsonb,
		@reason::text, @caller::text, @address::text, @is_alone::bool,
		CASE WHEN @is_alone THEN 'approved' ELSE 'waiting' END,
		CASE WHEN @is_alone THEN @caller END,
		CASE WHEN @is_alone THEN now() END
	FROM {DURABLY}
	ON CONFLICT DO NOTHING
	RETURNING id
)
SELECT id
FROM made
UNION ALL
SELECT id
FROM trib.proposal
WHERE (subject, action, kind, terms, reason, proposed_by, state)
	= (@subject, @action, @kind, @terms::jsonb, @reason, @caller, 'waiting');

-- name: other_proposal(kind, subject)
-- The id of the proposal that has prevented another one about its subject. It may have been decided since then.
SELECT id
FROM trib.proposal
WHERE kind = @kind::text AND subject = @subject::text
ORDER BY (state IN ('waiting', 'approved') AND outcome IS NULL) DESC, id DESC
LIMIT 1;

-- name: waiting(id)
-- columns: error, id, mac, contents
SELECT CASE WHEN state <> 'waiting' OR outcome IS NOT NULL THEN 'proposal_decided' END AS error, {SIGNED}
FROM trib.proposal p
WHERE id = @id::int8;

-- name: decide(id, state, caller, reason, address, mac)
-- Approves or rejects a proposal. There is no row if it does not wait any more.
UPDATE trib.proposal
SET state = @state, decided_by = @caller, decided_at = now(), decided_reason = @reason, decided_from = @address,
	mac = @mac
FROM {DURABLY}
WHERE id = @id::int8 AND state = 'waiting'
RETURNING id;
