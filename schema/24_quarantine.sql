-- The entries that wait for people.
CREATE OR REPLACE VIEW trib.unbooked AS
	SELECT q.store, q.incarnation, q.seq, q.account, q.reason, e.id AS exception, e.opened_at
	FROM trib.quarantine q LEFT JOIN trib.exception e ON e.kind = 'quarantined' AND e.store = q.store
		AND (e.evidence->>'seq')::bigint = q.seq AND (e.evidence->>'incarnation')::integer = q.incarnation
	WHERE NOT q.is_void;

-- The first of them that has the life and the account of an exception's entry.
CREATE OR REPLACE FUNCTION trib.first_unbooked(e trib.exception) RETURNS SETOF trib.unbooked LANGUAGE sql STABLE AS $$
	SELECT u.* FROM trib.unbooked u WHERE e.kind = 'quarantined' AND u.store = e.store
		AND u.incarnation = (e.evidence->>'incarnation')::integer
		AND (u.account = e.account OR u.seq = (e.evidence->>'seq')::bigint)
	ORDER BY u.seq LIMIT 1
	$$;

CREATE OR REPLACE FUNCTION trib.close_exception(id bigint, proposal bigint, written_off bigint) RETURNS void
	LANGUAGE sql AS $$
	UPDATE trib.exception e SET state = 'closed', closed_at = now(), closed_by = $2, written_off = $3,
		owner = (SELECT p.proposed_by FROM trib.proposal p WHERE p.id = $2)
		WHERE e.id = $1 AND e.state = 'open';
	UPDATE trib.proposal p SET state = 'lapsed', decided_at = now()
		WHERE p.kind = 'exception' AND p.subject = $1::text AND p.state = 'waiting';
	$$;

-- Take an exception's entry out of the quarantine; its sums follow in the same transaction. `booked` is its
-- amount, or null if it is void. False: it is not the first one, or what `held` says is no longer true.
CREATE OR REPLACE FUNCTION trib.repair(of_exception bigint, proposal bigint, booked bigint, written_off bigint, held text)
	RETURNS boolean LANGUAGE plpgsql AS $$
DECLARE
	u trib.unbooked;
BEGIN
	SELECT f.* INTO u FROM trib.exception e, trib.first_unbooked(e) f WHERE e.id = of_exception;
	IF u.exception IS DISTINCT FROM of_exception
		OR held IS NOT NULL AND held <> trib.held_of(u.store, u.incarnation, u.account) THEN
		RETURN false;
	END IF;
	PERFORM trib.close_exception(of_exception, proposal, written_off);
	IF booked IS NULL THEN
		UPDATE trib.quarantine SET is_void = true
			WHERE (store, incarnation, seq) = (u.store, u.incarnation, u.seq);
		RETURN true;
	END IF;
	DELETE FROM trib.quarantine WHERE (store, incarnation, seq) = (u.store, u.incarnation, u.seq);
	UPDATE trib.journal SET amount[u.seq - first_seq + 1] = booked WHERE store = u.store
		AND incarnation = u.incarnation AND first_seq BETWEEN u.seq - 511 AND u.seq AND last_seq >= u.seq;
	INSERT INTO trib.review_due (account) SELECT u.account FROM trib.review
		WHERE asked <> '' AND u.account IS NOT NULL ON CONFLICT (account) DO NOTHING;
	INSERT INTO trib.facts_due AS f SELECT DISTINCT unnest(ARRAY[a.home_store, u.store]), a.account
		FROM trib.account a WHERE a.account = u.account
		ON CONFLICT (store, account) DO UPDATE SET turn = f.turn + 1;
	RETURN true;
END
$$;
