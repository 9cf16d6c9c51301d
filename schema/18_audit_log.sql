CREATE OR REPLACE FUNCTION trib.keep_log() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
	RAISE EXCEPTION 'the log only grows';
END $$;

-- Log a call, and return its number. If its key is known, return what became of that call instead.
CREATE OR REPLACE FUNCTION trib.begin_action(text, text, text, text, its_key text, its_fingerprint bytea,
	OUT action bigint, OUT is_same boolean, OUT status integer, OUT answer bytea) LANGUAGE plpgsql AS $$
BEGIN
	DELETE FROM trib.action_key WHERE at < now() - interval '7 days';
	SELECT k.fingerprint = its_fingerprint, e.status, k.answer INTO is_same, status, answer
		FROM trib.action_key k LEFT JOIN trib.action_end e USING (id) WHERE k.who = $1 AND k.key = its_key;
	IF NOT FOUND THEN
		INSERT INTO trib.action (who, address, call, reason) VALUES ($1, $2, $3, $4)
			RETURNING id INTO action;
		INSERT INTO trib.action_key (who, key, id, fingerprint)
			SELECT $1, its_key, action, its_fingerprint WHERE its_key IS NOT NULL;
	END IF;
END $$;

-- A call that was refused has changed nothing, so its key may be used again.
CREATE OR REPLACE FUNCTION trib.end_action(bigint, integer, bytea, json) RETURNS void LANGUAGE sql AS $$
	INSERT INTO trib.action_end VALUES ($1, $2, $4);
	DELETE FROM trib.action_key WHERE id = $1 AND $2 / 100 = 4;
	UPDATE trib.action_key SET answer = $3 WHERE id = $1;
$$;
