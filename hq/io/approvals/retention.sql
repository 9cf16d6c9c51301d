-- fragment: SINCE
(SELECT trib.retention_start(@years::int4, @until_ms::int8))

-- name: announce(years)
INSERT INTO trib.exception (kind, evidence)
VALUES ('retention_set', jsonb_build_object('years', @years::int4));

-- name: report_delay(years)
INSERT INTO trib.exception (kind, evidence)
SELECT 'retention_delayed', jsonb_build_object('years', @years::int4)
WHERE NOT EXISTS (SELECT FROM trib.exception WHERE kind = 'retention_delayed' AND closed_at IS NULL);

-- name: find(years, until_ms, after)
-- columns: idle, last
-- Looks at the next members. It stops at 10 idle ones, because grants wait while the writer erases them. `last` is
-- null at the end. There is no row while a lost host may have entries.
WITH page AS MATERIALIZED (
	SELECT DISTINCT account
	FROM trib.member_change
	WHERE account > @after::uuid
	ORDER BY account
	LIMIT 200
), idle AS (
	SELECT array_agg(account ORDER BY account) AS accounts
	FROM (SELECT account FROM page WHERE trib.is_idle(account, {SINCE}) LIMIT 10) found
)
SELECT accounts, coalesce(accounts[10], (SELECT account FROM page ORDER BY account DESC LIMIT 1))
FROM idle
WHERE NOT EXISTS (SELECT FROM trib.stores_with_lost_host());

-- name: erase(years, until_ms, accounts, locked_years)
-- The writer checks each member again, so nothing is booked between the check and the erasure.
SELECT trib.forget_member(account, @locked_years::int4)
FROM unnest(@accounts::uuid[]) account
WHERE trib.is_idle(account, {SINCE}) AND NOT EXISTS (SELECT FROM trib.stores_with_lost_host());

-- name: prune(years, until_ms)
-- Deletes messages, closed tickets and appointments from before the period, also of members who stay. Returns whether
-- more may be left. Required messages stay, because they prove that a renewal or a new PIN was announced.
-- Also reports value (unit 1) that has reached an erased member without a card. State 2 is `replaced`.
WITH period AS (
	SELECT {SINCE}::timestamp AT TIME ZONE trib.chain_zone() AS began
), unreachable AS (
	INSERT INTO trib.exception (kind, account, evidence)
	SELECT 'erased_with_value', f.account, jsonb_build_object()
	FROM trib.member_forgotten f
	WHERE CASE WHEN EXISTS (SELECT FROM trib.holding WHERE account = f.account AND unit = 1 AND principal > 0) THEN
		trib.is_forgotten(f.account)
		AND NOT EXISTS (SELECT FROM trib.cards_of(f.account) WHERE state <> 2 AND masked NOT LIKE '%NONE')
		AND NOT EXISTS (SELECT FROM trib.exception WHERE kind = 'erased_with_value' AND account = f.account)
	END
), messages AS (
	DELETE FROM crm.outbox
	WHERE id = ANY (ARRAY(
		SELECT id
		FROM crm.outbox, period
		WHERE class IN ('marketing', 'service') AND state NOT IN ('queued', 'sending') AND deadline < began
		LIMIT 5000
	))
	RETURNING 1
), tickets AS (
	DELETE FROM crm.ticket
	WHERE state = 'closed' AND id = ANY (ARRAY(
		SELECT t.id
		FROM crm.ticket t, period
		WHERE t.state = 'closed' AND t.opened_at < began
			AND NOT EXISTS (SELECT FROM crm.ticket_message m WHERE m.ticket = t.id AND m.at >= began)
		LIMIT 5000
	))
	RETURNING 1
), appointments AS (
	DELETE FROM crm.appointment
	WHERE id = ANY (ARRAY(
		SELECT id
		FROM crm.appointment, period
		WHERE ends_at < began AND flag IS DISTINCT FROM 'set'
		LIMIT 5000
	))
	RETURNING 1
)
SELECT 5000 IN ((SELECT count(*) FROM messages), (SELECT count(*) FROM tickets), (SELECT count(*) FROM appointments));
