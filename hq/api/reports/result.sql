-- name: result(from, to, entity)
-- columns: answer, error
-- The answer to `GET /v1/reports/result`. The range ends with this month and has twelve months, unless it is given.
-- @from and @to are months, or days of them.
SELECT CASE WHEN error IS NULL THEN trib.result_report(first, last, @entity::text) END, error
FROM coalesce((left(@to, 7) || '-01')::date, trib.this_month()) last,
	coalesce((left(@from, 7) || '-01')::date, (last - interval '11 months')::date) first,
	LATERAL (
		SELECT CASE
			WHEN last - first NOT BETWEEN 0 AND 3630 THEN 'report_range'
			WHEN @entity NOT IN (SELECT entity FROM trib.store) THEN 'no_such_entity'
		END
	) x(error);

-- name: vat_rates()
-- Each legal entity's rates of output VAT.
SELECT jsonb_build_object('as_of', trib.rfc3339(now()), 'next', NULL, 'items', trib.vat_rate_list());

-- name: set_vat_rate(entity, period, vat_percent, caller, reason)
-- Sets an entity's rate from a month on. It changes no row, and returns an error's name, if there is no such entity, or
-- the month is not open (B141).
WITH refusal AS (
	SELECT CASE
		WHEN NOT EXISTS (SELECT FROM trib.store WHERE entity = @entity) THEN 'no_such_entity'
		WHEN trib.period_state(@period::date) <> 'open' THEN 'vat_month_closed'
	END AS error
), changed AS (
	INSERT INTO trib.vat_rate (entity, month, percent, set_by, reason)
	SELECT @entity, @period, round(@vat_percent::numeric, 2), @caller, @reason
	FROM refusal
	WHERE error IS NULL
	ON CONFLICT (entity, month) DO UPDATE
	SET percent = excluded.percent, set_by = excluded.set_by, reason = excluded.reason, at = now()
)
SELECT error
FROM refusal;
