-- The audit log of calls to HQ's API, and the idempotency keys of those calls.
--
-- Invariants
--   B70  The log only grows, and a call is in the log before it changes anything.

-- The trigger `only_grows` on trib.action and trib.action_end. Raises an error for each UPDATE, DELETE or TRUNCATE
-- (B70).
CREATE OR REPLACE FUNCTION trib.keep_log() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
	RAISE EXCEPTION 'the log only grows';
END
$$;

-- Logs a call, and returns its number in `action`. The first four parameters are the user, the address, the call and
-- the reason. If the user has sent this Idempotency-Key in the last 7 days, it logs nothing. It then returns whether
-- the request is the same, and the status and the sealed answer of the earlier call.
CREATE OR REPLACE FUNCTION trib.begin_action(
	text, text, text, text, its_key text, its_fingerprint bytea, OUT action bigint, OUT is_same boolean,
	OUT status integer, OUT answer bytea
)
LANGUAGE plpgsql AS $$
BEGIN
	DELETE FROM trib.action_key WHERE at < now() - interval '7 days';

	SELECT k.fingerprint = its_fingerprint, e.status, k.answer
	INTO is_same, status, answer
	FROM trib.action_key k
	LEFT JOIN trib.action_end e USING (id)
	WHERE k.who = $1 AND k.key = its_key;

	IF NOT FOUND THEN
		INSERT INTO trib.action (who, address, call, reason)
		VALUES ($1, $2, $3, $4)
		RETURNING id
		INTO action;
		INSERT INTO trib.action_key (who, key, id, fingerprint)
		SELECT $1, its_key, action, its_fingerprint
		WHERE its_key IS NOT NULL;
	END IF;
END
$$;

-- Records the end of a call. The parameters are its number, the HTTP status, the sealed answer and the request's
-- fields. A call that was refused (4xx) has changed nothing, so its key may be used again.
CREATE OR REPLACE FUNCTION trib.end_action(bigint, integer, bytea, json) RETURNS void LANGUAGE sql AS $$
	INSERT INTO trib.action_end VALUES ($1, $2, $4);
	DELETE FROM trib.action_key WHERE id = $1 AND $2 / 100 = 4;
	UPDATE trib.action_key SET answer = $3 WHERE id = $1;
$$;
