-- Entries in quarantine, and the end of exceptions. Operators decide both by dual approval.
--
-- Invariants
--   B32  An entry leaves the quarantine once, and before all later entries of its incarnation and account.
--        A walk-in sale and its refunds have the key `walk_in` in place of an account.

-- The entries in quarantine that wait for an operator, each with its exception.
CREATE OR REPLACE VIEW trib.unbooked AS
	SELECT q.store, q.incarnation, q.seq, q.account, q.reason, e.id AS exception, e.opened_at, q.walk_in
	FROM trib.quarantine q
	LEFT JOIN trib.exception e
		ON e.kind = 'quarantined'
			AND e.store = q.store
			AND (e.evidence->>'seq')::bigint = q.seq
			AND (e.evidence->>'incarnation')::integer = q.incarnation
	WHERE NOT q.is_void;

-- Returns the first waiting entry that has the same incarnation and account as the exception's entry. That entry must
-- be repaired first (B32).
CREATE OR REPLACE FUNCTION trib.first_unbooked(e trib.exception) RETURNS SETOF trib.unbooked LANGUAGE sql STABLE AS $$
	SELECT u.*
	FROM trib.unbooked u
	WHERE e.kind = 'quarantined'
		AND u.store = e.store
		AND u.incarnation = (e.evidence->>'incarnation')::integer
		AND (u.account = e.account OR u.walk_in = e.walk_in OR u.seq = (e.evidence->>'seq')::bigint)
	ORDER BY u.seq
	LIMIT 1
$$;

-- Closes an open exception by a proposal. Other proposals that wait for this exception expire.
CREATE OR REPLACE FUNCTION trib.close_exception(id bigint, proposal bigint, written_off bigint)
RETURNS void
LANGUAGE sql AS $$
	UPDATE trib.exception e
	SET state = 'closed', closed_at = now(), closed_by = $2, written_off = $3,
		owner = (SELECT p.proposed_by FROM trib.proposal p WHERE p.id = $2)
	WHERE e.id = $1 AND e.state = 'open';

	UPDATE trib.proposal p
	SET state = 'expired', decided_at = now()
	WHERE p.kind = 'exception' AND p.subject = $1::text AND p.state = 'waiting';
$$;

-- Takes an exception's entry out of the quarantine; the caller books its sums in the same transaction. `booked` is the
-- entry's amount, or null to declare the entry void. `held` is what trib.held_of() returned when the caller decided,
-- or null. Returns false, and changes nothing, if an earlier entry still waits (B32) or `held` is out of date.
CREATE OR REPLACE FUNCTION trib.repair(
	of_exception bigint, proposal bigint, booked bigint, written_off bigint, held text
)
RETURNS boolean
LANGUAGE plpgsql AS $$
DECLARE
	u trib.unbooked;
BEGIN
	SELECT f.*
	INTO u
	FROM trib.exception e, trib.first_unbooked(e) f
	WHERE e.id = of_exception;

	IF u.exception IS DISTINCT FROM of_exception
		OR held IS NOT NULL AND held <> trib.held_of(u.store, u.incarnation, u.account)
	THEN
		RETURN false;
	END IF;
	PERFORM trib.close_exception(of_exception, proposal, written_off);
	IF booked IS NULL THEN
		UPDATE trib.quarantine
		SET is_void = true
		WHERE (store, incarnation, seq) = (u.store, u.incarnation, u.seq);
		RETURN true;
	END IF;
	DELETE FROM trib.quarantine WHERE (store, incarnation, seq) = (u.store, u.incarnation, u.seq);

	UPDATE trib.journal
	SET amount[u.seq - first_seq + 1] = booked
	WHERE store = u.store
		AND incarnation = u.incarnation
		AND first_seq BETWEEN u.seq - 511 AND u.seq
		AND last_seq >= u.seq;

	PERFORM trib.rebuild_tier_history(u.account);

	INSERT INTO trib.facts_due AS f
	SELECT DISTINCT unnest(ARRAY[a.home_store, coalesce(a.usual_store, u.store), u.store]), a.account
	FROM trib.account a
	WHERE a.account = u.account
	ON CONFLICT (store, account) DO UPDATE
	SET turn = f.turn + 1;

	RETURN true;
END
$$;

-- Returns what an exception is about, for its proposal. The amount of a quarantined entry is only in its bytes.
-- This function and the next are in PL/pgSQL, so that other proposals are spared their planning.
CREATE OR REPLACE FUNCTION trib.exception_subject(of_exception bigint)
RETURNS jsonb
LANGUAGE plpgsql STABLE STRICT AS $$
BEGIN
	RETURN (
		SELECT jsonb_build_object(
			'kind', x.kind,
			'reason', CASE x.kind WHEN 'quota_exceeded' THEN x.evidence->>'quota' END,
			'store', trib.party_name(x.store),
			'order_no', split_part(coalesce(stuck.order_no, x.evidence->>'order_no'), ' ', 1),
			'amount', coalesce(
				CASE jsonb_typeof(x.evidence->'amount') WHEN 'number' THEN x.evidence->'amount' END,
				CASE jsonb_typeof(x.evidence->'paid') WHEN 'number' THEN x.evidence->'paid' END
			)
		)
		FROM trib.exception x
		LEFT JOIN LATERAL (
			SELECT entry.order_no
			FROM trib.first_unbooked(x) q, trib.entry_at(q.store, q.incarnation, q.seq) entry
			WHERE q.exception = x.id
		) stuck ON true
		WHERE x.id = of_exception
	);
END
$$;

-- Returns the quarantined entry of an exception, as repair_preview() reads it.
CREATE OR REPLACE FUNCTION trib.unbooked_entry(of_exception bigint)
RETURNS jsonb
LANGUAGE plpgsql STABLE STRICT AS $$
BEGIN
	RETURN (
		SELECT jsonb_build_object(
			'store', q.store, 'incarnation', q.incarnation, 'seq', q.seq,
			'bytes', encode(entry.bytes, 'hex'),
			'held', trib.held_of(q.store, q.incarnation, q.account)
		)
		FROM trib.exception x, trib.first_unbooked(x) q, trib.entry_at(q.store, q.incarnation, q.seq) entry
		WHERE x.id = of_exception AND q.exception = x.id
	);
END
$$;
