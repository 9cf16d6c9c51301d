-- Recoupment: what HQ has handed out twice after a restore is taken from the account's remaining value (MD23).
-- trib.settle() notes the amounts in the exception `granted_twice`, and hq/io/cards/recoupment.c takes them.
--
-- An entry has its time (field 4) and its effects (15), each with lot (1), principal (3) and bonus (4).

-- Returns how much the account has received twice of a slice, of which the pool lacks `short_p` and `short_b`. It
-- counts HQ's entries before `before_seq` that were decided after the slice's last lost grant or decision.
--
-- An expiry or adjustment may have been repeated, so what it has taken is not due. The other entries cannot have taken
-- more than the account has received by them, less what stores have returned since. If the pool lacks more, a store's
-- entry is lost. Nothing is due then, because that entry may explain all that is lacking.
--
-- An entry that was booked again was decided earlier: at the time (6) of its decision (27), or at field 9 of a grant. A
-- store's clock may be wrong, so its return has the time (4) of the last down message that it covers (12). If that
-- message is packed, the return's own time counts, less a minute, because a grant follows its return at once.
CREATE OR REPLACE FUNCTION trib.received_twice(
	of uuid, of_lot bigint, short_p bigint, short_b bigint, before_seq bigint,
	OUT principal bigint, OUT bonus bigint
)
LANGUAGE sql STABLE AS $$
	WITH effect AS MATERIALIZED (
		SELECT j.store, j.incarnation, j.kind, j.bytes, trib.sint_of(x, 3) AS p, trib.sint_of(x, 4) AS b
		FROM trib.account_entry j
		CROSS JOIN LATERAL trib.fields_of(j.bytes, 15) x
		WHERE j.of = $1 AND (j.store = 0 AND j.seq < before_seq OR j.kind = trib.kind_no('slices_returned'))
			AND trib.sint_of(x, 1) = of_lot
	),
	own AS (
		SELECT kind, p, b, trib.int_of(bytes, 4) AS booked_ms,
			trib.number_of(
				CASE kind
					WHEN trib.kind_no('granted') THEN trib.field_of(trib.field_of(bytes, kind), 9)
					ELSE trib.field_of(trib.field_of(bytes, 27), 6)
				END
			) AS decided_ms
		FROM effect
		WHERE store = 0
	),
	outflow AS (
		SELECT coalesce(decided_ms, booked_ms) AS at_ms, -p AS p, -b AS b,
			kind = ANY (trib.kind_nos('expired', 'adjusted')) AS is_void
		FROM own
		WHERE kind = ANY (trib.kind_nos(
			'granted', 'moved', 'booked_out', 'refund', 'refund_top_up', 'made_good', 'recouped'
		)) OR kind = ANY (trib.kind_nos('expired', 'adjusted')) AND p + b < 0
		UNION ALL
		SELECT coalesce(trib.number_of(trib.field_of(d.bytes, 4)), trib.int_of(e.bytes, 4) - 60000),
			e.p, e.b, false
		FROM effect e
		LEFT JOIN trib.down_log d
			ON (d.store, d.incarnation, d.seq) = (e.store, e.incarnation, trib.int_of(e.bytes, 12))
		WHERE e.store <> 0
	),
	sums AS (
		SELECT coalesce(sum(p) FILTER (WHERE NOT is_void), 0) AS got_p,
			coalesce(sum(b) FILTER (WHERE NOT is_void), 0) AS got_b,
			coalesce(sum(p) FILTER (WHERE is_void), 0) AS void_p,
			coalesce(sum(b) FILTER (WHERE is_void), 0) AS void_b
		FROM outflow
		WHERE at_ms > (SELECT max(decided_ms) FROM own WHERE decided_ms <> booked_ms AND p + b < 0)
	)
	SELECT CASE WHEN short_p - void_p BETWEEN 0 AND got_p THEN short_p - void_p ELSE 0 END::bigint,
		CASE WHEN short_b - void_b BETWEEN 0 AND got_b THEN short_b - void_b ELSE 0 END::bigint
	FROM sums
$$;

-- Returns what the exception for the entry `made_good` at `seq` says about its recoupment, or '{}' if nothing is due.
-- That entry has filled the slice with `p` and `b`. A coupon (unit 3) has only one use, so nothing is left to take.
CREATE OR REPLACE FUNCTION trib.recoupment_facts(of uuid, of_lot bigint, unit smallint, p bigint, b bigint, seq bigint)
RETURNS jsonb
LANGUAGE sql STABLE AS $$
	SELECT CASE
		WHEN unit = 3 OR due_p + due_b = 0 THEN '{}'
		WHEN unit = 2 THEN jsonb_build_object('seq', seq, 'points_due', due_p) -- unit 2 points
		ELSE jsonb_build_object('seq', seq, 'principal_due', due_p, 'bonus_due', due_b)
	END
	FROM trib.received_twice(of, of_lot, p, b, seq) due(due_p, due_b)
$$;

-- The recoupments that have not ended. Closing the exception changes no books, so it ends none.
CREATE OR REPLACE VIEW trib.recoupment AS
	SELECT id AS exception, account, (evidence->>'seq')::bigint AS seq,
		coalesce(evidence->>'principal_due', evidence->>'points_due')::bigint AS principal,
		coalesce((evidence->>'bonus_due')::bigint, 0) AS bonus
	FROM trib.exception
	WHERE kind = 'granted_twice' AND evidence ?| '{principal_due, points_due}';

-- Returns what the entries `recouped` have taken for the entry `made_good` at `of_seq`, which is their field 1.
CREATE OR REPLACE FUNCTION trib.recouped(of uuid, of_seq bigint, OUT principal bigint, OUT bonus bigint)
LANGUAGE sql STABLE AS $$
	SELECT coalesce(-sum(trib.sint_of(x, 3)), 0)::bigint, coalesce(-sum(trib.sint_of(x, 4)), 0)::bigint
	FROM unnest(trib.kin($1)) k
	CROSS JOIN LATERAL (
		SELECT kind, bytes
		FROM trib.account_entry e
		WHERE e.of = k AND e.kind = trib.kind_no('recouped')
		OFFSET 0 -- keeps it one lookup by index for each account
	) j
	CROSS JOIN LATERAL trib.fields_of(j.bytes, 15) x
	WHERE trib.int_of(trib.field_of(j.bytes, j.kind), 1) = of_seq
$$;

-- Returns the first recoupment whose exception follows the id `after`, and no row if there is none. Each row has the
-- same first columns. `due_principal` and `due_bonus` are as much of the remaining amounts as the account has.
-- Each row also has one slice of the pool, the lot `of_lot` first, or all that another holder has, or neither. Holder
-- -1 is an account that was merged into `root`, and whose value has not moved yet.
--
-- The lot and the upper bound are those of the signed entry. Nothing is due for a part of the lot that has expired,
-- because the member may not have spent it. Principal is taken only for principal, bonus for bonus, and points for
-- points. A package's uses are taken only from that package, and whole: its two parts may make up for each other's
-- rounding (EN1).
CREATE OR REPLACE FUNCTION trib.next_recoupment(after bigint)
RETURNS TABLE (
	exception bigint, of_seq bigint, of_lot bigint, root uuid, due_principal bigint, due_bonus bigint,
	holder integer, lot bigint, principal bigint, bonus bigint, item text, per_use bigint, last_day integer,
	issued_principal bigint, issued_bonus bigint
)
LANGUAGE sql STABLE SET jit = off AS $$
	WITH claim AS MATERIALIZED (
		SELECT r.exception, r.seq, s.lot, trib.root(r.account) AS root, trib.kin(r.account) AS kin, t.item,
			t.per_use, t.last_day, s.issued_principal, s.issued_bonus,
			greatest(live.p - taken.principal, 0) AS p, greatest(live.b - taken.bonus, 0) AS b,
			greatest(live.p + live.b - taken.principal - taken.bonus, 0) AS due
		FROM (SELECT * FROM trib.recoupment WHERE exception > after ORDER BY exception LIMIT 1) r
		LEFT JOIN LATERAL (
			SELECT trib.field_of(e.bytes, 15) AS effect
			FROM trib.entry_at(0, 1, r.seq) e
			WHERE e.kind = trib.kind_no('made_good') AND e.account = r.account
		) m ON true
		LEFT JOIN trib.holding s ON (s.account, s.lot, s.node) = (r.account, trib.sint_of(m.effect, 1), 0)
		LEFT JOIN trib.lot_terms t ON t.lot = s.lot
		CROSS JOIN LATERAL (
			SELECT
				CASE
					WHEN s.principal_expires < trib.chain_today() THEN 0
					-- A lot of points is its last month, as -yyyymm.
					WHEN s.lot < 0 AND -s.lot < to_char(trib.chain_today(), 'YYYYMM')::int THEN 0
					ELSE least(r.principal, trib.sint_of(m.effect, 3))
				END AS p,
				CASE
					WHEN s.expires < trib.chain_today() THEN 0
					ELSE least(r.bonus, trib.sint_of(m.effect, 4))
				END AS b
		) live
		CROSS JOIN LATERAL trib.recouped(r.account, r.seq) taken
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
	SELECT c.exception, c.seq, c.lot, c.root, d.p, d.b, h.holder, h.lot, h.p, h.b, c.item, c.per_use,
		c.last_day - date '1970-01-01', c.issued_principal, c.issued_bonus
	FROM claim c
	CROSS JOIN due d
	LEFT JOIN held h ON true
	ORDER BY h.lot IS DISTINCT FROM c.lot, h.issued_at DESC, h.lot
$$;

-- Ends a recoupment, so that no later top-up pays for it. It records what has come back, and closes the exception if
-- the chain has lost nothing.
CREATE OR REPLACE FUNCTION trib.end_recoupment(exception bigint) RETURNS void LANGUAGE sql AS $$
	UPDATE trib.exception e
	SET (evidence, state, closed_at) = (
		SELECT e.evidence - '{principal_due, bonus_due, points_due}'::text[] || jsonb_build_object(fact, back),
			CASE WHEN back >= lost THEN 'closed' ELSE e.state END,
			coalesce(e.closed_at, CASE WHEN back >= lost THEN now() END)
		FROM (
			SELECT principal + bonus AS back,
				coalesce(e.evidence->>'value', e.evidence->>'points')::bigint AS lost,
				CASE WHEN e.evidence ? 'points' THEN 'points_came_back' ELSE 'came_back' END AS fact
			FROM trib.recouped(e.account, (e.evidence->>'seq')::bigint)
		) x
	)
	WHERE e.id = exception
$$;
