-- name: export_cards(lang)
-- columns: sealed, account, status, home_store, is_first, principal, bonus, points
-- Each card, with the figures of its account. Only an account's first row may show these, or they would count twice.
-- That row is of an active card, if there is one. The states are those of enum card_state.
WITH card AS (
	SELECT k.sealed, k.account, n.state,
		row_number() OVER (
			PARTITION BY k.account
			ORDER BY n.state, k.masked LIKE '%NONE', s.no NULLS FIRST, k.card
		) AS nth
	FROM trib.card k
	LEFT JOIN trib.card_state s ON s.card = k.card
	CROSS JOIN LATERAL ( -- a block counts as soon as it is due, as in trib.cards_of()
		SELECT greatest(s.state, (k.card IN (SELECT account FROM trib.card_due WHERE what = 'block'))::integer)
	) n(state)
)
SELECT encode(c.sealed, 'hex'), c.account,
	CASE
		WHEN c.state = 1 THEN 'blocked'
		WHEN c.state = 2 THEN 'replaced'
		WHEN a.old_system IS NOT NULL OR a.is_sent_back THEN 'in_old_system'
		ELSE a.status
	END,
	trib.name_of(home) ->> @lang::text, c.nth = 1, x.principal, x.bonus, x.points - a.points_owed
FROM card c
JOIN trib.account a ON a.account = c.account
LEFT JOIN trib.store home ON home.store = a.home_store
CROSS JOIN LATERAL trib.member_figures(c.account) x
ORDER BY c.account, c.nth
