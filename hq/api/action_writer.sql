-- include: hq/io/action_chain.sql
-- include: hq/io/db/fragments.sql

-- fragment: ADD_MAC(is_end)
-- Adds the MAC of row @seq, if the log still ends with the MAC @mac_before. Otherwise it returns no row.
INSERT INTO trib.action_mac (seq, id, is_end, mac)
SELECT @seq::int8, @id::int8, {is_end}, decode(@mac, 'hex')
FROM trib.action_mac, {ON_DISK}
WHERE seq = @seq::int8 - 1 AND mac = decode(@mac_before, 'hex')
ON CONFLICT (seq) DO NOTHING
RETURNING id

-- fragment: KEY_LIFETIME
interval '7 days'

-- name: log_end(noted_seq, noted_mac, last_id, named, who, key, fingerprint)
-- columns: last_seq, last_mac, has_noted, next_seq, next_id, at_us, store_code, accounts, is_same, status, answer
-- Where the log ends, and what the database contributes to the next row. `last_seq` is null if the chain is empty.
-- `is_same` is null unless the user has sent this Idempotency-Key lately; the last three columns then describe the
-- earlier call. `next_id` is above @last_id even if that row is lost. Otherwise the end of a call that is still running
-- could be attached to the beginning of another call.
SELECT newest.seq, encode(newest.mac, 'hex'),
	@noted_seq::int8 < 0 OR EXISTS (
		SELECT FROM trib.action_mac WHERE seq = @noted_seq::int8 AND encode(mac, 'hex') = @noted_mac
	),
	newest.seq + 1,
	1 + greatest(
		@last_id::int8,
		(SELECT max(id) FROM trib.action),
		(SELECT max(id) FROM trib.action_mac),
		(SELECT max(id) FROM trib.action_key)
	),
	{MICROSECONDS(statement_time)}, t.store_code, t.accounts,
	k.fingerprint = @fingerprint::bytea, e.status, encode(k.answer, 'hex')
FROM now() statement_time
CROSS JOIN trib.touched_by(@named::jsonb) t
LEFT JOIN (SELECT seq, mac FROM trib.action_mac ORDER BY seq DESC LIMIT 1) newest ON true
LEFT JOIN trib.action_key k ON k.who = @who AND k.key = @key AND k.at >= now() - {KEY_LIFETIME}
LEFT JOIN trib.action_end e ON e.id = k.id;

-- name: older_rows
-- columns: n, digest
{OLDER_ROWS};

-- name: add_first(n_older, mac)
-- Adds row 0.
INSERT INTO trib.action_mac (seq, n_older, mac)
SELECT 0, @n_older::int8, decode(@mac, 'hex')
FROM {ON_DISK}
ON CONFLICT DO NOTHING;

-- name: add_beginning(mac, mac_before, seq, id, at_us, who, address, call, reason, store, accounts, key, fingerprint,
--   lost_seq)
-- Adds the beginning of a call, with its Idempotency-Key if it has one. With @lost_seq, the row is about a cut, and an
-- exception opens too (AL3). Returns no row if the log's end has moved.
WITH added AS (
	{ADD_MAC(false)}
), keyed AS (
	INSERT INTO trib.action_key (who, key, id, fingerprint)
	SELECT @who::text, @key::text, id, @fingerprint::bytea
	FROM added
	WHERE @key::text IS NOT NULL
	ON CONFLICT (who, key) DO UPDATE
	SET id = excluded.id, at = now(), fingerprint = excluded.fingerprint, answer = NULL
), reported AS (
	INSERT INTO trib.exception (kind, store, evidence)
	SELECT 'audit_log_cut', 0, jsonb_build_object(
		'rows_written', @lost_seq::int8,
		'rows_found', @seq::int8 - 1,
		'last_call_at', (SELECT trib.rfc3339(at) FROM trib.action ORDER BY id DESC LIMIT 1)
	)
	FROM added
	-- If HQ died before it could note the row about a cut, it finds the same cut again.
	WHERE @lost_seq::int8 IS NOT NULL AND NOT EXISTS (
		SELECT FROM trib.exception
		WHERE kind = 'audit_log_cut' AND state = 'open' AND evidence->'rows_written' = to_jsonb(@lost_seq::int8)
	)
	RETURNING trib.end_open_decisions()
)
INSERT INTO trib.action (id, at, who, address, call, reason, store, accounts)
SELECT id, timestamptz 'epoch' + @at_us::int8 * interval '1 microsecond', @who::text, @address::text, @call::text,
	@reason::text, @store::text, @accounts::uuid[]
FROM added
RETURNING id;

-- name: add_end(mac, mac_before, seq, id, accounts, status, request, answer)
-- Adds the end of a call, keeps its answer, and deletes expired keys. A call that was refused (4xx) has changed
-- nothing, so its key may be used again. Returns no row if the log's end has moved.
WITH added AS (
	{ADD_MAC(true)}
), dropped AS (
	DELETE FROM trib.action_key
	WHERE at < now() - {KEY_LIFETIME} OR id = (SELECT id FROM added WHERE @status::int4 / 100 = 4)
), kept AS (
	UPDATE trib.action_key
	SET answer = @answer::bytea
	WHERE id = (SELECT id FROM added WHERE @answer::bytea IS NOT NULL) AND at >= now() - {KEY_LIFETIME}
)
INSERT INTO trib.action_end (id, status, request, accounts)
SELECT id, @status::int4, @request::json, @accounts::uuid[]
FROM added
RETURNING id;
