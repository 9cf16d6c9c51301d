-- The recoupment: what HQ has handed out twice after a restore is taken from the account's remaining value.
-- hq/io/cards/recoupment.c carries it out, and MD23 is in hq/core/recovery.h.
--
-- An open exception `granted_twice` only names a lot. All amounts follow from HQ's signed entries.

-- Returns sums of HQ's entries about one lot of an account's pool, in fen or points:
--
--   made_good     what trib.settle() has booked as the chain's loss
--   came_back     what recoupments have taken for it, also from other lots and from the account that it was merged into
--   due           what may still be taken, and the same for principal and bonus alone
--
-- Only so much is due as HQ has handed out *blindly*: while a lost entry, which had taken from the same slice, was not
-- booked again yet. The pool may also lack value because a store's entry is lost, and that is not the member's debt.
-- Nor is a repeated expiry or adjustment, from which the member got nothing.
--
-- An entry has its time (4) and its effects (15), each with lot (1), principal (3) and bonus (4). One that is booked
-- again was decided earlier: at the time (6) of its decision (27), or at field 9 of a grant.
CREATE OR REPLACE FUNCTION trib.recoupment_sums(
	of uuid, of_lot bigint, OUT made_good bigint, OUT came_back bigint, OUT due bigint,
	OUT due_principal bigint, OUT due_bonus bigint
)
LANGUAGE sql STABLE AS $$
	WITH effect AS (
		SELECT j.seq, trib.kind_name(j.kind) AS kind, trib.sint_of(x, 3) AS p, trib.sint_of(x, 4) AS b,
			trib.int_of(j.bytes, 4) AS wall_ms,
			trib.number_of(
				CASE j.kind
					WHEN trib.kind_no('granted') THEN trib.field_of(body, 9)
					ELSE trib.field_of(trib.field_of(j.bytes, 27), 6)
				END
			) AS decided_ms
		FROM unnest(trib.kin($1)) k
		CROSS JOIN LATERAL (
			SELECT seq, kind, bytes
			FROM trib.account_entry e
			WHERE e.of = k AND e.store = 0
			OFFSET 0 -- keeps it one lookup by index for each account
		) j
		CROSS JOIN LATERAL trib.field_of(j.bytes, j.kind) body
		CROSS JOIN LATERAL trib.fields_of(j.bytes, 15) x
		WHERE CASE j.kind
			WHEN trib.kind_no('recouped')
				THEN (trib.field_of(body, 1), trib.sint_of(body, 2)) = (uuid_send($1), of_lot)
			ELSE k = $1 AND trib.sint_of(x, 1) = of_lot
		END
	),
	judged AS (
		SELECT kind, p, b,
			p + b < 0
				AND kind NOT IN ('expired', 'adjusted', 'recouped')
				AND coalesce(decided_ms, wall_ms) = wall_ms
				AND wall_ms > min(decided_ms) FILTER (WHERE decided_ms <> wall_ms AND p + b < 0)
					OVER (ORDER BY seq DESC) AS is_blind
		FROM effect
	),
	sums AS (
		SELECT coalesce(sum(p) FILTER (WHERE kind = 'made_good'), 0) AS lost_p,
			coalesce(sum(b) FILTER (WHERE kind = 'made_good'), 0) AS lost_b,
			coalesce(-sum(p) FILTER (WHERE kind = 'recouped'), 0) AS back_p,
			coalesce(-sum(b) FILTER (WHERE kind = 'recouped'), 0) AS back_b,
			coalesce(-sum(p) FILTER (WHERE is_blind), 0) AS blind_p,
			coalesce(-sum(b) FILTER (WHERE is_blind), 0) AS blind_b
		FROM judged
	)
	SELECT (lost_p + lost_b)::bigint, (back_p + back_b)::bigint,
		greatest(least(lost_p + lost_b, blind_p + blind_b) - back_p - back_b, 0)::bigint,
		greatest(least(lost_p, blind_p) - back_p, 0)::bigint,
		greatest(least(lost_b, blind_b) - back_b, 0)::bigint
	FROM sums
$$;

-- Returns the first exception after the id `after` whose recoupment has not ended, and no row if there is none.
-- Each row has the same first columns. `due_principal` and `due_bonus` are what the account has of the amounts due.
-- Each row also has one slice of the pool, the lot `of_lot` first, or all that another holder has, or neither. Holder
-- -1 is an account that was merged into `root`, and whose value has not moved yet.
--
-- Principal is taken only for principal, bonus for bonus, and points for points. A package's uses are taken only from
-- that package, and whole: its two parts may make up for each other's rounding (EN1).
CREATE OR REPLACE FUNCTION trib.next_recoupment(after bigint)
RETURNS TABLE (
	exception bigint, account uuid, of_lot bigint, root uuid, is_recovering boolean, due_principal bigint,
	due_bonus bigint, holder integer, lot bigint, principal bigint, bonus bigint, item text, per_use bigint,
	last_day integer, issued_principal bigint, issued_bonus bigint
)
LANGUAGE sql STABLE SET jit = off AS $$
	WITH claim AS MATERIALIZED (
		SELECT e.id, e.account, e.lot, trib.root(e.account) AS root, trib.kin(e.account) AS kin, t.item,
			t.per_use, t.last_day, s.due, s.due_principal AS p, s.due_bonus AS b
		FROM (
			SELECT id, account, (evidence->>'lot')::bigint AS lot
			FROM trib.exception
			WHERE kind = 'granted_twice' AND state = 'open' AND id > after
				AND evidence ?| '{value, points}' AND NOT evidence ?| '{came_back, points_came_back}'
			ORDER BY id
			LIMIT 1
		) e
		CROSS JOIN LATERAL trib.recoupment_sums(e.account, e.lot) s
		LEFT JOIN trib.lot_terms t ON t.lot = e.lot
	),
	held AS (
		SELECT h.holder, CASE h.holder WHEN 0 THEN h.lot END AS lot, max(h.issued_at) AS issued_at,
			sum(h.principal)::bigint AS p, sum(h.bonus)::bigint AS b
		FROM claim c
		CROSS JOIN LATERAL unnest(c.kin) k
		CROSS JOIN LATERAL (
			SELECT CASE k WHEN c.root THEN node ELSE -1 END AS holder, lot, unit, principal, bonus,
				issued_at
			FROM trib.holding
			WHERE account = k
			UNION ALL
			SELECT CASE k WHEN c.root THEN trib.holder_of(store, incarnation) ELSE -1 END, lot, unit,
				principal, bonus, NULL
			FROM trib.transit
			WHERE account = k
		) h
		WHERE (h.principal | h.bonus) > 0
			AND CASE
				WHEN c.item IS NOT NULL THEN h.lot = c.lot
				WHEN c.lot < 0 THEN h.unit = 2 -- unit 2 points
				ELSE NOT EXISTS (SELECT FROM trib.lot_terms i WHERE i.lot = h.lot) AND h.unit = 1
			END
		GROUP BY 1, 2
	),
	due AS (
		SELECT part.p::bigint, coalesce(uses.fen - part.p, least(c.b, has.b))::bigint AS b
		FROM claim c
		CROSS JOIN (SELECT coalesce(sum(p), 0) AS p, coalesce(sum(b), 0) AS b FROM held) has
		-- `uses.fen` is null for a lot that is no package, and least() and greatest() ignore a null.
		CROSS JOIN LATERAL (SELECT div(least(c.due, has.p + has.b), c.per_use) * c.per_use) uses(fen)
		CROSS JOIN LATERAL (SELECT greatest(least(c.p, has.p, uses.fen), uses.fen - has.b)) part(p)
	)
	SELECT c.id, c.account, c.lot, c.root, EXISTS (SELECT FROM trib.card_redo_open r WHERE r.account = ANY (c.kin)),
		d.p, d.b, h.holder, h.lot, h.p, h.b, c.item, c.per_use, c.last_day - date '1970-01-01',
		t.issued_principal, t.issued_bonus
	FROM claim c
	CROSS JOIN due d
	LEFT JOIN trib.holding t ON (t.account, t.lot, t.node) = (c.account, c.lot, 0)
	LEFT JOIN held h ON true
	ORDER BY h.lot IS DISTINCT FROM c.lot, h.issued_at DESC, h.lot
$$;

-- Ends the recoupment of an exception, so that a later top-up is not taken for it. It records what has come back, and
-- closes the exception if the chain has lost nothing.
CREATE OR REPLACE FUNCTION trib.end_recoupment(exception bigint) RETURNS void LANGUAGE sql AS $$
	UPDATE trib.exception e
	SET (evidence, state, closed_at) = (
		SELECT e.evidence || jsonb_build_object(fact, s.came_back),
			CASE WHEN s.came_back < s.made_good THEN 'open' ELSE 'closed' END,
			CASE WHEN s.came_back >= s.made_good THEN now() END
		FROM trib.recoupment_sums(e.account, (e.evidence->>'lot')::bigint) s,
			(SELECT CASE WHEN e.evidence ? 'points' THEN 'points_came_back' ELSE 'came_back' END) f(fact)
	)
	WHERE e.id = exception AND e.state = 'open'
$$;
