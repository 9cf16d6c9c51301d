-- name: insert_rule_set(version, name, signed, source, reason, parts, starts_s, effective_ms, closed_holders, proposal)
-- Publishes a rule set. A set without @parts goes out in the same transaction, so it is marked as sent to every active
-- store whose down log is verified.
WITH sent AS (
	UPDATE trib.incarnation
	SET rules_sent = @version::bigint
	WHERE @parts::bytea IS NULL AND state = 'active' AND store <> 0
		AND trib.holder_of(store, incarnation) <> ALL (@closed_holders::int4[])
), budgets AS (
	INSERT INTO trib.rule_budget
	SELECT * FROM trib.budgets_of(@version::bigint, @parts::bytea)
	ON CONFLICT DO NOTHING
)
INSERT INTO trib.rule_set (
	version, name, signed, source, reason, parts, coupon_rules, starts_at, effective_at, proposal
)
SELECT @version::bigint, @name::text, @signed::bytea, @source::text, @reason::text, @parts::bytea,
	trib.coupon_rules_of(@parts::bytea),
	to_timestamp(@starts_s::bigint) AT TIME ZONE 'UTC', to_timestamp(@effective_ms::bigint / 1000.0),
	@proposal::bigint
-- This holds unless PostgreSQL has crashed since it stored the parts.
WHERE @parts::bytea IS NULL OR trib.has_parts(@parts::bytea)

-- name: upload(parts, starts_s)
-- columns: source, effective_ms
-- The source that these parts make, and when the local time @starts_s has come in every store. While there is no store,
-- the last time zone of the world counts, which is 12 hours behind UTC.
SELECT trib.rule_source(@parts::bytea),
	1000 * coalesce((
		SELECT extract(epoch FROM
			max(to_timestamp(@starts_s::bigint) AT TIME ZONE 'UTC' AT TIME ZONE time_zone))::bigint
		FROM trib.store
		WHERE store <> 0 AND @starts_s::bigint > 0
	), @starts_s::bigint + 12 * 3600)
