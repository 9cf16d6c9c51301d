-- Journals that were copied or rolled back, and their boxes' requests for the next life.
--
-- Invariants
--   B35 while a store has a successor, nothing is released unless a person says so: the sales of the
--       successor's wrong branch are still to come

-- The signing key that is promised the next life. It stays while that life only carries a branch.
ALTER TABLE trib.store ADD successor bytea;

-- A Signed Health with the life's newest run. It is no column of trib.incarnation, whose rows ingest locks.
CREATE TABLE trib.claim (
	store integer NOT NULL,
	incarnation integer NOT NULL,
	health bytea NOT NULL,
	PRIMARY KEY (store, incarnation)
);

CREATE TABLE trib.life_request (
	store integer NOT NULL,
	incarnation integer NOT NULL,
	sign_key bytea NOT NULL,       -- for the next life
	box text NOT NULL,
	asked_at timestamptz NOT NULL DEFAULT now(), -- for the first time
	has_twin boolean NOT NULL DEFAULT false,
	PRIMARY KEY (store, incarnation, sign_key)
);

-- Open one exception for each box that was stopped. A liar can invent names, so their number is bounded.
CREATE FUNCTION trib.note_twin(node integer, life integer, stopped text, other text, unbooked bigint)
	RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	which jsonb := jsonb_build_object('incarnation', life, 'stopped_box', stopped);
	more jsonb := jsonb_strip_nulls(jsonb_build_object('other_box', nullif(other, ''), 'unbooked', unbooked));
BEGIN
	UPDATE trib.exception SET evidence = evidence || more
		WHERE kind = 'journal_copied' AND store = node AND evidence @> which;
	IF NOT FOUND THEN
		INSERT INTO trib.exception (kind, store, evidence) SELECT 'journal_copied', node, which || more
			FROM trib.exception WHERE kind = 'journal_copied' AND store = node AND state = 'open'
			HAVING count(*) < 16;
	END IF;
END
$$;

-- Note a request, and return whether its box has a twin. `alive` is a time at which another box surely ran.
CREATE FUNCTION trib.note_life_request(node integer, life integer, key bytea, stopped text, other text,
	unbooked bigint, alive timestamptz) RETURNS boolean LANGUAGE plpgsql AS $$
BEGIN
	INSERT INTO trib.life_request (store, incarnation, sign_key, box) SELECT node, life, key, stopped
		FROM trib.life_request WHERE store = node AND incarnation = life HAVING count(*) < 64
		ON CONFLICT DO NOTHING;
	IF FOUND THEN
		PERFORM trib.note_twin(node, life, stopped, other, unbooked);
	END IF;
	UPDATE trib.life_request SET has_twin = true
		WHERE (store, incarnation, sign_key) = (node, life, key) AND NOT has_twin AND asked_at <= alive;
	RETURN NOT EXISTS (SELECT FROM trib.life_request
		WHERE (store, incarnation, sign_key) = (node, life, key) AND NOT has_twin);
END
$$;
