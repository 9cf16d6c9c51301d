-- People, what two of them decide, and the end of exceptions.
--
--   waiting ──another person──> approved ──trib-hq has carried it out──> approved, with its outcome
--      ├──anybody──> rejected
--      └──its subject has ended otherwise──> lapsed
--
-- Invariants
--   B30 nobody approves a proposal of their own
--   B31 a subject has at most one proposal that waits or is being carried out
--   B32 an entry leaves the quarantine once, and before all later ones of its life and account

CREATE TABLE trib.person (
	name text PRIMARY KEY,
	token_hash bytea NOT NULL UNIQUE CHECK (length(token_hash) = 32),
	created_at timestamptz NOT NULL DEFAULT now()
);
CREATE UNIQUE INDEX ON trib.person (lower(name));

CREATE TABLE trib.proposal (
	id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	kind text NOT NULL,
	subject text NOT NULL,
	action text NOT NULL,
	terms jsonb NOT NULL,          -- what else the action needs
	reason text NOT NULL,
	proposed_by text NOT NULL REFERENCES trib.person,
	proposed_at timestamptz NOT NULL DEFAULT now(),
	state text NOT NULL DEFAULT 'waiting' CHECK (state IN ('waiting', 'approved', 'rejected', 'lapsed')),
	decided_by text REFERENCES trib.person,
	decided_at timestamptz,
	decided_reason text,
	outcome jsonb,
	CHECK (state <> 'approved' OR coalesce(decided_by <> proposed_by, false))
);
CREATE INDEX ON trib.proposal (kind, subject);
CREATE UNIQUE INDEX ON trib.proposal (kind, subject)
	WHERE state IN ('waiting', 'approved') AND outcome IS NULL;

ALTER TABLE trib.exception
	ADD closed_at timestamptz,
	ADD closed_by bigint REFERENCES trib.proposal,
	ADD written_off bigint NOT NULL DEFAULT 0; -- fen
CREATE INDEX ON trib.exception (closed_by) WHERE closed_by IS NOT NULL;
CREATE INDEX ON trib.exception (store, ((evidence->>'seq')::bigint)) WHERE kind = 'quarantined';
-- Whoever closed one of these by hand has not booked its entry.
UPDATE trib.exception SET state = 'open' WHERE kind = 'quarantined' AND state <> 'open';

-- A repair deletes the entry's row. A void entry keeps it, so that no report counts the entry.
ALTER TABLE trib.quarantine ADD is_void boolean NOT NULL DEFAULT false;
CREATE INDEX ON trib.quarantine (account, store, incarnation, seq);

-- The entries that wait for people.
CREATE VIEW trib.unbooked AS
	SELECT q.store, q.incarnation, q.seq, q.account, q.reason, e.id AS exception, e.opened_at
	FROM trib.quarantine q LEFT JOIN trib.exception e ON e.kind = 'quarantined' AND e.store = q.store
		AND (e.evidence->>'seq')::bigint = q.seq AND (e.evidence->>'incarnation')::integer = q.incarnation
	WHERE NOT q.is_void;

-- The first of them that has the life and the account of an exception's entry.
CREATE FUNCTION trib.first_unbooked(e trib.exception) RETURNS SETOF trib.unbooked LANGUAGE sql STABLE AS $$
	SELECT u.* FROM trib.unbooked u WHERE e.kind = 'quarantined' AND u.store = e.store
		AND u.incarnation = (e.evidence->>'incarnation')::integer
		AND (u.account = e.account OR u.seq = (e.evidence->>'seq')::bigint)
	ORDER BY u.seq LIMIT 1
	$$;

CREATE FUNCTION trib.close_exception(id bigint, proposal bigint, written_off bigint) RETURNS void
	LANGUAGE sql AS $$
	UPDATE trib.exception e SET state = 'closed', closed_at = now(), closed_by = $2, written_off = $3,
		owner = (SELECT p.proposed_by FROM trib.proposal p WHERE p.id = $2)
		WHERE e.id = $1 AND e.state = 'open';
	UPDATE trib.proposal p SET state = 'lapsed', decided_at = now()
		WHERE p.kind = 'exception' AND p.subject = $1::text AND p.state = 'waiting';
	$$;

-- Take an exception's entry out of the quarantine; its sums follow in the same transaction. `booked` is its
-- amount, or null if it is void. False: it is not the first one, or what `held` says is no longer true.
CREATE FUNCTION trib.repair(of_exception bigint, proposal bigint, booked bigint, written_off bigint, held text)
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

-- As before, but people who read an exception learn what is wrong.
CREATE OR REPLACE FUNCTION trib.expect(code text, got bigint, want bigint) RETURNS void
	LANGUAGE plpgsql AS $$
BEGIN
	IF got <> want THEN
		RAISE EXCEPTION USING ERRCODE = code, MESSAGE = CASE code
			WHEN 'TB002' THEN 'it takes more than the shop holds, or does not fit the terms of its lot'
			WHEN 'TB003' THEN 'its account is unknown, or does not have these points'
			WHEN 'TB004' THEN 'what it refunds or undoes is unknown, elsewhere or used up'
			ELSE format('expected %s rows, found %s', want, got) END;
	END IF;
	IF code = 'TB005' AND trib.writers(false) > 0 THEN
		RAISE EXCEPTION 'another trib-hq has these books open' USING ERRCODE = code;
	END IF;
END
$$;

CREATE OR REPLACE FUNCTION trib.kind_name(kind smallint) RETURNS text LANGUAGE sql IMMUTABLE AS $$
	SELECT CASE kind WHEN 32 THEN 'account_opened' WHEN 33 THEN 'card_linked'
		WHEN 35 THEN 'top_up' WHEN 36 THEN 'sale' WHEN 37 THEN 'refund'
		WHEN 38 THEN 'refund_top_up' WHEN 39 THEN 'points_redeemed' WHEN 41 THEN 'expired'
		WHEN 42 THEN 'slices_returned' WHEN 43 THEN 'receipt_handed_over'
		WHEN 44 THEN 'recall_refused'
		WHEN 45 THEN 'order_cancelled' WHEN 47 THEN 'day_sealed' WHEN 50 THEN 'pin_event'
		WHEN 51 THEN 'reversal'
		WHEN 100 THEN 'certificate_issued' WHEN 101 THEN 'quarantined'
		WHEN 102 THEN 'rule_set_published' WHEN 103 THEN 'granted' WHEN 110 THEN 'revived'
		WHEN 107 THEN 'tier_changed' WHEN 109 THEN 'repaired' ELSE 'unknown' END
	$$;
