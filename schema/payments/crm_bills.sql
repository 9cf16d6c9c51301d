-- Which bills trib-crm fetches from the gateways. docs/internals/payments/bills.md has the design.
--
-- The work follows from the bills that HQ lacks, so an outage, a restore and a withdrawal need no code of their own.
-- These functions use the database's clock, as HQ does when it accepts or misses a bill. `merchants` is a JSON array of
-- those whose keys trib-crm has, each as "gateway number".

-- Returns the bills that the gateways should have by now, and that HQ lacks.
CREATE OR REPLACE FUNCTION book.due_bills(merchants jsonb)
RETURNS TABLE (gateway text, merchant text, day date)
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error AS $$
	SELECT channel, merchant, day
	FROM trib.missing_bills(
		greatest(trib.bill_day(now()) - 89, trib.first_open_day()),
		trib.bill_day(now() - interval '10 hours') - 1,
		ARRAY(SELECT jsonb_array_elements_text(merchants))
	)
	WHERE merchants ? (channel || ' ' || merchant) AND trib.sees_chain()
$$;

-- Returns whether HQ lacks this bill, and would take it. An empty fetched bill of the last four days may be a delayed
-- one, so HQ still wants that.
CREATE OR REPLACE FUNCTION book.wants_bill(gateway text, merchant text, day date) RETURNS boolean
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error AS $$
	SELECT trib.sees_chain() AND EXISTS (
		SELECT FROM trib.merchant m
		WHERE m.channel = $1 AND m.merchant = $2
			AND $3 >= greatest(trib.bill_day(now()) - 89, trib.first_open_day())
			AND $3 <= least(trib.bill_day(now()), trib.last_bill_day(m))
			AND NOT EXISTS (
				SELECT FROM trib.bill b
				WHERE b.merchant = m.id AND b.day = $3 AND b.is_whole
					AND NOT (b.is_fetched AND b.n_lines = 0 AND b.day >= trib.bill_day(now()) - 4)
			)
	)
$$;

-- Returns the numbers of those merchants that finance has not added, or ''.
CREATE OR REPLACE FUNCTION book.unknown_merchants(merchants jsonb) RETURNS text
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error AS $$
	SELECT coalesce(string_agg(split_part(name, ' ', 2), ', '), '')
	FROM jsonb_array_elements_text(merchants) name
	WHERE name NOT IN (SELECT channel || ' ' || merchant FROM trib.merchant) AND trib.sees_chain()
$$;

-- Brings crm.bill_fetch up to date, and returns the next bill to fetch, if one is due. Its next attempt is set now, so
-- a file that kills the process is not fetched again at once. Locks the table.
CREATE OR REPLACE FUNCTION crm.take_bill(merchants jsonb)
RETURNS TABLE (gateway text, merchant text, day date)
LANGUAGE plpgsql AS $$
#variable_conflict use_column
BEGIN
	LOCK crm.bill_fetch IN EXCLUSIVE MODE;
	DELETE FROM crm.bill_fetch WHERE NOT book.wants_bill(gateway, merchant, day);

	INSERT INTO crm.bill_fetch (gateway, merchant, day)
	SELECT * FROM book.due_bills(merchants)
	ON CONFLICT DO NOTHING;

	RETURN QUERY
	UPDATE crm.bill_fetch
	SET attempts = attempts + 1, due_at = now() + least(attempts + 1, 12) * interval '5 minutes'
	WHERE (gateway, merchant, day) = (
		SELECT gateway, merchant, day
		FROM crm.bill_fetch
		WHERE due_at <= now() AND merchants ? (gateway || ' ' || merchant)
		ORDER BY due_at, day, gateway, merchant
		LIMIT 1
	)
	RETURNING gateway, merchant, day;
END
$$;

-- Makes all missing bills due now, and those of `its_day` unless that is null. Returns how many they are. Locks the
-- table, because it could otherwise deadlock with crm.take_bill().
CREATE OR REPLACE FUNCTION crm.ask_for_bills(merchants jsonb, its_day date) RETURNS bigint LANGUAGE plpgsql AS $$
DECLARE
	n bigint;
BEGIN
	LOCK crm.bill_fetch IN EXCLUSIVE MODE;
	INSERT INTO crm.bill_fetch (gateway, merchant, day)
	SELECT *
	FROM (
		SELECT * FROM book.due_bills(merchants)
		UNION
		SELECT gateway, merchant, day FROM crm.bill_fetch
		UNION
		SELECT split_part(m, ' ', 1), split_part(m, ' ', 2), its_day FROM jsonb_array_elements_text(merchants) m
	) x
	WHERE book.wants_bill(gateway, merchant, day)
	ON CONFLICT (gateway, merchant, day) DO UPDATE
	SET due_at = now();
	GET DIAGNOSTICS n = ROW_COUNT;
	RETURN n;
END
$$;

-- Returns whether a gateway's answer "no such bill" shows a day without trade. A bill that is delayed gets that answer
-- too. So it counts only from 11:00 on the next day, and never if we know of a payment. A payment that began after
-- 23:30 may be in the next bill, and a renewal's in any.
CREATE OR REPLACE FUNCTION crm.may_lack_trade(its_gateway text, its_merchant text, day date)
RETURNS boolean
LANGUAGE sql STABLE AS $$
	SELECT now() >= begins + interval '35 hours' AND NOT EXISTS (
		SELECT FROM crm.payment
		WHERE gateway = its_gateway AND merchant = its_merchant
			AND created_at BETWEEN begins AND begins + interval '23.5 hours'
			AND transaction IS NOT NULL AND subscription IS NULL
	)
	FROM (SELECT day::timestamp AT TIME ZONE interval '8 hours') x(begins)
$$;

-- Opens the exception `parser_killed` about a fetched bill or a logo, unless one is open about such a file. Of
-- `trib`, it writes nothing else (CR1).
CREATE OR REPLACE FUNCTION crm.report_killed_parser(file text, who text, day date)
RETURNS void
LANGUAGE sql SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error AS $$
	INSERT INTO trib.exception (kind, store, evidence)
	SELECT 'parser_killed', 0, jsonb_strip_nulls(jsonb_build_object('parsed_file', file, 'user', who, 'day', day))
	WHERE file IN ('logo', 'fetched_bill') AND NOT EXISTS (
		SELECT FROM trib.exception
		WHERE kind = 'parser_killed' AND state = 'open' AND evidence->>'parsed_file' = file
	)
$$;
