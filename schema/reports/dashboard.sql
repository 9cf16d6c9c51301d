-- The figures on the console's pages for today and for the stores. Orders are summed in time slots of 5 and of 60
-- minutes, whose hours are those of UTC.
--
--   the journal ──trib.sum_slots(), from time to time──> trib.slot_total ──┐
--   the entries after trib.slot_cursor ────────────────────────────────────┴──> trib.slots()
--
-- Invariants
--   B150 trib.slot_total has the orders of the last nine days up to trib.slot_cursor, except those in
--        trib.slot_skipped. So ingest does no work for it, and a reader's snapshot has each booked entry exactly once.
--
-- The nine days count from current_date, which is cheap to compare with each entry. Two of them are a margin, so the
-- session's time zone does not matter.

-- Returns what one entry adds to its slot. Both kinds of refund count as `refund`. A cancellation subtracts from its
-- order's kind: it is a refund with `cancels`, or a reversal of a refund. A reversal without an amount undoes a
-- redemption.
CREATE OR REPLACE FUNCTION trib.slot_of(kind smallint, at timestamptz, amount bigint, cancels smallint)
RETURNS TABLE (slot timestamptz, kind smallint, count integer, amount numeric)
LANGUAGE sql IMMUTABLE AS $$
	SELECT date_bin('5 minutes', $2, '2000-01-01Z'),
		CASE
			WHEN $1 = ANY (trib.kind_nos('top_up', 'sale')) THEN $1
			WHEN $1 = trib.kind_no('refund') AND $4 IS NOT NULL THEN trib.kind_no('sale')
			WHEN $1 = trib.kind_no('refund_top_up') AND $4 IS NOT NULL THEN trib.kind_no('top_up')
			ELSE trib.kind_no('refund')
		END,
		sign, sign * $3::numeric
	FROM (
		SELECT CASE
			WHEN $1 = trib.kind_no('reversal') THEN -1
			WHEN $1 = ANY (trib.kind_nos('refund', 'refund_top_up')) AND $4 IS NOT NULL THEN -1
			ELSE 1
		END
	) s(sign)
	WHERE $1 = ANY (trib.kind_nos('top_up', 'sale', 'refund', 'refund_top_up'))
		OR $1 = trib.kind_no('reversal') AND $3 <> 0
$$;

-- Returns the store for which a refund or a reversal of the node `own` counts, as in the reports (RR1). That is the
-- seller of a service, whoever refunds it, and the issuer of a top-up that HQ refunds. Returns null if HQ pays nothing
-- out for a top-up (RR7).
CREATE OR REPLACE FUNCTION trib.refunding_store(own integer, kind integer, bytes bytea)
RETURNS integer
LANGUAGE plpgsql IMMUTABLE AS $$
DECLARE
	body bytea := trib.field_of(bytes, kind);
	-- A reversal has a refund in its field 3, or that of a top-up in its field 4.
	of_sale bytea := CASE kind
		WHEN trib.kind_no('refund') THEN body
		WHEN trib.kind_no('reversal') THEN trib.field_of(body, 3)
	END;
BEGIN
	IF trib.int_of(of_sale, 31) <> 0 THEN -- is_service, and of_node
		RETURN coalesce(trib.number_of(trib.field_of(of_sale, 3)), own);
	END IF;
	IF own <> 0 OR kind <> trib.kind_no('refund_top_up') THEN
		RETURN own;
	END IF;
	-- The type of paid_out, and of_node.
	RETURN CASE WHEN trib.field_of(trib.field_of(body, 5), 1) <> 'stored_value' THEN trib.int_of(body, 40) END;
END
$$;

-- Returns the range of each incarnation's entries after its cursor, with at most `most` entries.
CREATE OR REPLACE FUNCTION trib.unsummed(most bigint)
RETURNS TABLE (store integer, incarnation integer, from_seq bigint, to_seq bigint)
LANGUAGE sql STABLE AS $$
	SELECT store, incarnation, coalesce(c.seq, 0) + 1, least(i.booked_seq, coalesce(c.seq, 0) + most)
	FROM trib.incarnation i
	LEFT JOIN trib.slot_cursor c USING (store, incarnation)
	WHERE i.booked_seq > coalesce(c.seq, 0)
$$;

-- Returns the 5-minute slots of a range of booked entries, from the business day `first_day` on. A walk-in sale counts
-- twice: as a sale, and as the kind -36. A refund may count for another store. Only refunds' bytes are read, and
-- OFFSET 0 keeps that to once for each.
CREATE OR REPLACE FUNCTION trib.slots_of(
	store integer, incarnation integer, from_seq bigint, to_seq bigint, first_day date
)
RETURNS SETOF trib.slot_total
LANGUAGE sql STABLE AS $$
	SELECT 5, e.business_day, o.store, x.slot, k.kind, sum(x.count), sum(x.amount)
	FROM trib.entry e, trib.slot_of(e.kind, e.at, e.amount, e.cancels) x,
		LATERAL (
			SELECT x.kind UNION ALL SELECT -x.kind WHERE x.kind = trib.kind_no('sale') AND e.account IS NULL
		) k(kind),
		LATERAL (
			SELECT CASE
				WHEN e.kind <> ALL (trib.kind_nos('refund', 'refund_top_up', 'reversal')) THEN $1
				WHEN trib.is_booked($1, $2, e.seq) -- other entries may be malformed
					THEN (
						SELECT trib.refunding_store($1, e.kind, j.bytes)
						FROM trib.entry_at($1, $2, e.seq) j
					)
			END
			OFFSET 0
		) o(store)
	WHERE o.store IS NOT NULL
		AND e.store = $1
		AND e.incarnation = $2
		AND e.first_seq BETWEEN $3 - 511 AND $4
		AND e.last_seq >= $3
		AND e.seq BETWEEN $3 AND $4
		AND e.business_day >= $5
		AND e.seq NOT IN (
			SELECT q.seq
			FROM trib.quarantine q
			WHERE q.store = $1 AND q.incarnation = $2 AND q.seq BETWEEN $3 AND $4
		)
	GROUP BY 2, 3, 4, 5
$$;

-- Sums a bounded number of entries into trib.slot_total, and deletes days older than nine. Returns whether there may
-- be more to do. Locks trib.slot_cursor against other writers, because two calls at once would count entries twice.
CREATE OR REPLACE FUNCTION trib.sum_slots() RETURNS boolean LANGUAGE sql AS $$
	LOCK TABLE trib.slot_cursor IN SHARE ROW EXCLUSIVE MODE;
	DELETE FROM trib.slot_total WHERE minutes IN (5, 60) AND business_day < current_date - 9;
	DELETE FROM trib.slot_skipped WHERE business_day < current_date - 9;

	WITH next AS MATERIALIZED (
		SELECT * FROM (
			SELECT *, sum(to_seq - from_seq) OVER (ORDER BY store, incarnation) AS n
			FROM trib.unsummed(50000)
		) u
		WHERE n <= 100000
	),
	summed AS (
		INSERT INTO trib.slot_total AS t
		SELECT m, s.business_day, s.store,
			date_bin(m * interval '1 minute', s.slot, '2000-01-01Z'),
			s.kind, sum(s.count), sum(s.amount)
		FROM next n,
			trib.slots_of(n.store, n.incarnation, n.from_seq, n.to_seq, current_date - 9) s,
			unnest('{5, 60}'::int[]) m
		GROUP BY 1, 2, 3, 4, 5
		ON CONFLICT (minutes, business_day, slot, store, kind) DO UPDATE
		SET count = t.count + excluded.count, amount = t.amount + excluded.amount
	),
	skipped AS (
		INSERT INTO trib.slot_skipped
		SELECT q.store, q.incarnation, q.seq, e.business_day
		FROM next n
		JOIN trib.quarantine q USING (store, incarnation), trib.entry_at(q.store, q.incarnation, q.seq) e
		WHERE q.seq BETWEEN n.from_seq AND n.to_seq AND e.business_day >= current_date - 9
	),
	moved AS (
		INSERT INTO trib.slot_cursor
		SELECT store, incarnation, to_seq
		FROM next
		ON CONFLICT (store, incarnation) DO UPDATE
		SET seq = excluded.seq
	)
	SELECT coalesce(max(n), 0) >= 49999
	FROM next
$$;

-- Returns the booked orders of the stores that the reader sees, for each store's current business day and for the day
-- a week before. `hour` counts from the midnight that begins the day's date, so it goes beyond 23 where stores close
-- late. `is_elapsed` is true for today, and for last week up to the same time. The 5-minute slots are read only for the
-- hour that was running a week ago. `stores` limits the result to these stores, unless it is null. As in the reports,
-- the chain has HQ's refunds of what no store has sold, on the day of its stores.
CREATE OR REPLACE FUNCTION trib.slots(stores integer[])
RETURNS TABLE (
	store integer, is_today boolean, is_elapsed boolean, hour integer, kind smallint, count bigint, amount numeric
)
LANGUAGE sql STABLE AS $$
	WITH compared_day AS MATERIALIZED (
		SELECT s.store, day, day = today AS is_today, day::timestamp AT TIME ZONE s.time_zone AS midnight
		FROM trib.store s,
			LATERAL (
				SELECT CASE
					WHEN s.store > 0 THEN trib.day_at(s, now())
					ELSE (SELECT max(trib.day_at(o, now())) FROM trib.store o WHERE o.store > 0)
				END
			) p(today),
			LATERAL (VALUES (today), (today - 7)) d(day)
		WHERE (s.store > 0 OR trib.sees_chain()) AND (stores IS NULL OR s.store IN (SELECT unnest(stores)))
	),
	week_ago AS MATERIALIZED (SELECT date_bin('1 hour', now() - interval '7 days', '2000-01-01Z')),
	unsummed AS MATERIALIZED (
		SELECT s.*
		FROM (
			SELECT * FROM trib.unsummed(1 << 30)
			UNION ALL
			SELECT k.store, k.incarnation, k.seq, k.seq
			FROM trib.slot_skipped k
			WHERE NOT EXISTS (
				SELECT FROM trib.quarantine q
				WHERE (q.store, q.incarnation, q.seq) = (k.store, k.incarnation, k.seq)
			)
		) u,
			trib.slots_of(u.store, u.incarnation, u.from_seq, u.to_seq, current_date - 9) s
	)
	SELECT s.store, s.is_today,
		s.is_today OR t.slot <= now() - interval '7 days 5 minutes',
		floor(date_part('epoch', t.slot - s.midnight) / 3600)::integer,
		t.kind, t.count, t.amount
	FROM compared_day s
	JOIN (
		SELECT * FROM trib.slot_total
		WHERE minutes = 60
			AND business_day = ANY (ARRAY(SELECT DISTINCT day FROM compared_day))
			AND slot <> (TABLE week_ago)
		UNION ALL
		SELECT * FROM trib.slot_total
		WHERE minutes = 5
			AND business_day = ANY (ARRAY(SELECT DISTINCT day FROM compared_day))
			AND slot >= (TABLE week_ago)
			AND slot < (TABLE week_ago) + interval '1 hour'
		UNION ALL
		TABLE unsummed
	) t ON t.store = s.store
		AND t.business_day = s.day
$$;

-- Returns trib.slots(), summed by hour, as an array that the caller can use more than once.
CREATE OR REPLACE FUNCTION trib.store_hours(stores integer[]) RETURNS trib.store_hour[]
LANGUAGE sql STABLE SET work_mem = '32MB' AS $$
	SELECT ARRAY(
		SELECT (store, is_today, is_elapsed, hour, kind, sum(count), sum(amount))::trib.store_hour
		FROM trib.slots(stores)
		GROUP BY store, is_today, is_elapsed, hour, kind
	)
$$;

-- Returns today's figures of each of these stores as JSON, from the result of trib.store_hours().
CREATE OR REPLACE FUNCTION trib.store_figures(hour_sums trib.store_hour[], stores integer[])
RETURNS TABLE (store integer, today jsonb)
LANGUAGE sql STABLE AS $$
	SELECT s.store,
		jsonb_build_object(
			'sales', coalesce(sum(amount) FILTER (WHERE is_today AND kind = trib.kind_no('sale')), 0),
			'top_ups', coalesce(sum(amount) FILTER (WHERE is_today AND kind = trib.kind_no('top_up')), 0),
			'refunds', coalesce(sum(amount) FILTER (WHERE is_today AND kind = trib.kind_no('refund')), 0),
			'sales_count', coalesce(sum(count) FILTER (WHERE is_today AND kind = trib.kind_no('sale')), 0),
			'sales_last_week',
				coalesce(sum(amount) FILTER (WHERE NOT is_today AND kind = trib.kind_no('sale')), 0),
			'new_member_count', (
				SELECT coalesce(sum(m.n1), 0)
				FROM trib.store o
				JOIN trib.report_sum m ON m.store = o.store AND m.day = trib.day_at(o, now())
				WHERE o.store = s.store AND m.topic = 'members' AND m.period = 'day'
			)
		)
	FROM unnest(stores) s(store)
	LEFT JOIN unnest(hour_sums) h ON h.store = s.store AND h.is_elapsed
	GROUP BY s.store
$$;

-- Returns today's sales and top-ups beside last week's, as JSON, from the result of trib.store_hours(). Stores that are
-- offline or fenced are left out on both sides, because their figures of today are incomplete. `stores` is what
-- that function was given.
CREATE OR REPLACE FUNCTION trib.week_comparison(hour_sums trib.store_hour[], stores integer[])
RETURNS jsonb
LANGUAGE sql STABLE AS $$
	WITH offline AS MATERIALIZED (
		SELECT s.store
		FROM book.store_status b
		JOIN trib.store s ON s.code = b.store
		WHERE b.state IN ('offline', 'fenced') AND (stores IS NULL OR s.store IN (SELECT unnest(stores)))
	),
	sums AS (
		SELECT k.name,
			coalesce(sum(h.amount) FILTER (WHERE h.is_today), 0) AS amount,
			coalesce(sum(h.amount) FILTER (WHERE NOT h.is_today), 0) AS last_week
		FROM (VALUES (35, 'top_ups'), (36, 'sales')) k(kind, name)
		LEFT JOIN unnest(hour_sums) h ON h.kind = k.kind AND h.is_elapsed AND h.store NOT IN (TABLE offline)
		GROUP BY k.name
	)
	SELECT jsonb_object_agg(name, jsonb_build_object('amount', amount, 'last_week', last_week))
		|| jsonb_build_object('stores_left_out', (SELECT count(*) FROM offline))
	FROM sums
$$;

-- Returns what `GET /v1/stores?with=today` adds to each of these stores, from the result of trib.store_hours().
-- `liability` is what customers still have of the value that the store sold. Late days are counted over two weeks.
CREATE OR REPLACE FUNCTION trib.stores_today(hour_sums trib.store_hour[], stores integer[])
RETURNS TABLE (store integer, more jsonb)
LANGUAGE sql STABLE AS $$
	SELECT s.store,
		jsonb_build_object(
			'name', trib.name_of(s),
			'region_name', r.name,
			'offline_relay', (SELECT x.relay FROM trib.offline_relays() x WHERE x.region = s.region),
			'today', t.today,
			'liability', coalesce(o.liability, 0),
			'days_late', d.late,
			'last_day_closed', (SELECT max(z.business_day) FROM trib.day_seal z WHERE z.store = s.store)
		)
	FROM trib.store s
	JOIN trib.region r USING (region)
	JOIN trib.store_figures(hour_sums, stores) t USING (store)
	LEFT JOIN (
		SELECT party1 AS store, sum(credit - debit) AS liability
		FROM trib.posting
		WHERE ledger_account IN (2, 3) AND party1 IN (SELECT unnest(stores)) -- 2 principal, 3 bonus
		GROUP BY party1
	) o USING (store)
	CROSS JOIN LATERAL (
		SELECT count(*) AS late
		FROM trib.day_states(trib.chain_today() - 14, trib.chain_today() + 1) x
		WHERE x.store = s.store AND x.state = 'late'
	) d
$$;

-- Returns the tickets that wait for a reply. `store` is a code, or null. HQ reads for its users with a role that has no
-- right on `crm`.
CREATE OR REPLACE FUNCTION trib.open_tickets()
RETURNS TABLE (is_complaint boolean, store text, since timestamptz)
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
	SELECT kind = 'complaint', store, waits_since FROM crm.ticket WHERE state = 'open'
$$;

-- Returns when each refund that needs finance was made. See trib.open_tickets() for the role.
CREATE OR REPLACE FUNCTION trib.waiting_refunds()
RETURNS SETOF timestamptz
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
	RETURN QUERY SELECT created_at FROM trib.refund WHERE is_waiting;
END
$$;

-- Returns a row for each online order that should have been started five minutes ago, and for each open store in which
-- no device has been able to ring for as long. See trib.open_tickets() for the role.
CREATE OR REPLACE FUNCTION trib.order_troubles()
RETURNS TABLE (kind text, store integer, since timestamptz)
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
	RETURN QUERY
	SELECT 'order_overdue', o.node, o.due_at
	FROM crm.online_order o
	WHERE o.ask_at IS NOT NULL AND o.state IN ('placed', 'preparing') AND o.started_at IS NULL
		AND o.due_at < now() - interval '5 minutes'
	UNION ALL
	SELECT 'board_silent', s.store, NULL
	FROM trib.store s
	JOIN crm.board b ON b.node = s.store
	WHERE s.takes_orders AND s.state = 'enrolled' AND NOT b.can_ring AND NOT b.is_paused
		AND b.changed_at < now() - interval '5 minutes'
		AND trib.is_within_hours(s.hours, now() AT TIME ZONE s.time_zone)
		AND trib.is_within_hours(s.hours, (now() - interval '5 minutes') AT TIME ZONE s.time_zone);
END
$$;

-- Returns the stores whose hosts were switched off, each with the number of sales that other stores refused because it
-- held the value. Both sides must report it, so no store can put another one on the list alone.
CREATE OR REPLACE FUNCTION trib.hosts_off() RETURNS TABLE (store integer, refused bigint) LANGUAGE sql STABLE AS $$
	WITH recent AS (SELECT * FROM trib.availability WHERE reported_at > now() - interval '3 days')
	SELECT s.store, sum(holder.value::bigint)::bigint
	FROM recent refusing
	CROSS JOIN jsonb_each_text(refusing.holders) holder
	JOIN trib.store s ON s.code = holder.key AND s.state = 'enrolled'
	JOIN recent own ON own.store = s.store AND own.was_off
	GROUP BY s.store
$$;

-- Returns the tasks that wait for a decision or a reply of the user `who`, who has these rights. The console's header
-- counts them on each page, so they are cheap to find. A ticket is late after 48 hours.
CREATE OR REPLACE FUNCTION trib.inbox(who text, rights text[])
RETURNS TABLE (sort_key integer, kind text, n bigint, since timestamptz, level text, link text, name jsonb)
LANGUAGE sql STABLE AS $$
	SELECT 0, 'proposal', count(*), min(proposed_at), 'info', '/approvals', NULL::jsonb
	FROM trib.proposal
	WHERE state = 'waiting' AND proposed_by <> who AND rights @> '{approve}'
	UNION ALL
	SELECT 1, CASE WHEN is_complaint THEN 'complaint' ELSE 'ticket' END, count(*), min(since),
		CASE WHEN min(since) < now() - interval '48 hours' THEN 'danger' ELSE 'warning' END, '/complaints',
		(array_agg(CASE WHEN s.store > 0 THEN trib.name_of(s) END ORDER BY since))[1]
	FROM trib.open_tickets() t
	LEFT JOIN trib.store s ON s.code = t.store
	WHERE rights @> '{change_cards}'
	GROUP BY is_complaint
	UNION ALL
	SELECT 1, 'exception', count(*), min(opened_at), 'danger', '/exceptions', NULL
	FROM trib.exception
	WHERE state = 'open' AND rights @> '{exceptions, propose}'
$$;

-- Returns what needs the attention of the user `who`, who has these rights, as a JSON array. The console has the text
-- for each kind. A relay that is offline is one task, which counts its stores; they get no task of their own.
CREATE OR REPLACE FUNCTION trib.tasks(who text, rights text[]) RETURNS jsonb LANGUAGE sql STABLE AS $$
	SELECT coalesce(
		jsonb_agg(
			jsonb_build_object(
				'kind', kind,
				'count', n,
				'level', level,
				'link', link,
				'name', name,
				'since', to_char(since AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS"Z"')
			) ORDER BY sort_key,
			kind, link
		),
		'[]'
	)
	FROM (
		SELECT * FROM trib.inbox(who, rights)
		UNION ALL
		SELECT 2, 'relay_offline', count(*), o.since, 'danger', '/stores?region=' || o.region,
			jsonb_build_object('zh', o.name, 'en', o.name)
		FROM trib.offline_relays() o
		JOIN book.store_status b ON b.region = o.region AND b.state = 'offline'
		GROUP BY o.region, o.name, o.since
		UNION ALL
		SELECT 2, 'store_offline', count(*), min(b.last_seen), 'warning', '/stores?store=' || min(s.code),
			(array_agg(trib.name_of(s) ORDER BY s.code))[1]
		FROM book.store_status b
		JOIN trib.store s ON s.code = b.store
		WHERE b.state = 'fenced'
			OR b.state = 'offline' AND b.region NOT IN (SELECT region FROM trib.offline_relays())
		UNION ALL
		(
			SELECT 3, 'host_off', o.refused, NULL::timestamptz, 'warning', '/stores?store=' || s.code,
				trib.name_of(s)
			FROM trib.hosts_off() o
			JOIN trib.store s USING (store)
			ORDER BY o.refused DESC, s.code
			LIMIT 5 -- more would hide the other tasks
		)
		UNION ALL
		SELECT 2, o.kind, count(*), min(o.since),
			CASE o.kind WHEN 'order_overdue' THEN 'danger' ELSE 'warning' END,
			'/ordering?store=' || (array_agg(s.code ORDER BY o.since, s.code))[1],
			(array_agg(trib.name_of(s) ORDER BY o.since, s.code))[1]
		FROM trib.order_troubles() o
		JOIN trib.store s USING (store)
		WHERE trib.sees_store(s.store)
		GROUP BY o.kind
		UNION ALL
		SELECT 3, 'queued_refused', sum(i.queued_refused)::bigint, NULL, 'warning',
			'/stores?store=' || min(s.code), (array_agg(trib.name_of(s) ORDER BY s.code))[1]
		FROM trib.incarnation_status i
		JOIN trib.store s USING (store)
		WHERE i.state = 'active' AND i.queued_refused > 0
		UNION ALL
		SELECT 3, 'day_' || d.state, count(*),
			min((d.business_day + 1)::timestamp AT TIME ZONE s.time_zone),
			'warning',
			(
				array_agg(
					'/days?store=' || s.code || '&day=' || d.business_day || CASE
						WHEN d.business_day < trib.day_at(s, now()) - 13
							THEN to_char(d.business_day, '"&month="YYYY-MM')
						ELSE ''
					END ORDER BY d.business_day, s.code
				)
			)[1],
			trib.name_of((array_agg(s ORDER BY d.business_day, s.code))[1])
		FROM trib.open_days(15) d
		JOIN trib.store s USING (store)
		WHERE rights @> '{books, propose}'
		GROUP BY d.state
		UNION ALL
		SELECT 3, 'bill_open', count(*), (min(day) + 1)::timestamp AT TIME ZONE interval '8 hours', 'warning',
			'/days?show=bills', NULL
		FROM trib.open_bill_days() day
		WHERE rights @> '{books, propose}'
		UNION ALL
		SELECT 3, 'bill_missing', count(*), trib.bill_end(min(day), '24:00'), 'warning',
			'/bills?channel=' || channel || '&because=' || because,
			jsonb_build_object('zh', min(merchant), 'en', min(merchant))
		FROM trib.unfetched_bills()
		WHERE is_late AND rights @> '{books, propose}'
		GROUP BY channel, because
		UNION ALL
		SELECT 3, 'refund_waiting', count(*), min(since), 'warning', '/refunds?only=waiting', NULL
		FROM trib.waiting_refunds() since
		WHERE rights @> '{books, propose}'
		UNION ALL
		SELECT 3, 'stock_low', count(*), NULL, 'warning', '/stock?show=low',
			trib.display_name_of('article', (array_agg(sku ORDER BY level - min_level, sku))[1])
		FROM book.stock
		WHERE is_low
		UNION ALL
		(
			-- Last month's expenses are mostly entered after its end.
			SELECT 3, 'expense_exceeded', count(*) OVER (), NULL::timestamptz, 'warning',
				'/expenses?month=' || to_char(e.month, 'YYYY-MM') || '&most=' || e.category,
				CASE s.store WHEN 0 THEN '{"zh": "总部", "en": "HQ"}' ELSE trib.name_of(s) END
			FROM trib.expense e
			JOIN trib.store s USING (store)
			WHERE e.excess > 0 AND rights @> '{books}' AND e.month <= trib.this_month()
				AND e.month >= greatest(trib.month_of(trib.this_month() - 1), trib.first_open_day())
			ORDER BY e.excess DESC, e.month, s.code, e.category
			LIMIT 1
		)
	) t(sort_key, kind, n, since, level, link, name)
	WHERE n > 0
$$;

-- Returns the answer to `GET /v1/today`. `liability` is what customers still have of the value that was sold by the
-- stores which the reader sees. `stores` has at most `most` stores whose codes come after `after_code`; all sums are
-- over all. With the code `of_store`, everything but the tasks is about that store alone.
CREATE OR REPLACE FUNCTION trib.today(who text, rights text[], of_store text, after_code text, most integer)
RETURNS jsonb
LANGUAGE sql STABLE AS $$
	WITH chosen(stores) AS MATERIALIZED (
		SELECT CASE WHEN of_store IS NOT NULL THEN ARRAY(SELECT store FROM trib.store WHERE code = of_store) END
	),
	hours AS MATERIALIZED (SELECT trib.store_hours((TABLE chosen))),
	t AS MATERIALIZED (SELECT * FROM unnest((TABLE hours))),
	page AS MATERIALIZED (
		SELECT s.store, s.code
		FROM trib.store s
		WHERE s.store > 0 AND s.code > after_code AND s.code = coalesce(of_store, s.code)
			AND (s.state NOT IN ('new', 'closed') OR s.store IN (SELECT store FROM t))
		ORDER BY s.code
		LIMIT most
	),
	now AS (
		SELECT max(trib.day_at(s, now())) AS day,
			max(
				floor(
					date_part(
						'epoch',
						(now() AT TIME ZONE time_zone) - trib.day_at(s, now())::timestamp
					) / 3600
				)
			) AS hour
		FROM trib.store s
		WHERE store > 0 AND code = coalesce(nullif(of_store, 'HQ'), code)
	),
	by_hour AS (
		SELECT hour,
			sum(amount) FILTER (WHERE is_today) AS sales,
			sum(amount) FILTER (WHERE NOT is_today) AS before
		FROM t
		WHERE kind = trib.kind_no('sale') AND hour BETWEEN 0 AND 47
		GROUP BY hour
	)
	SELECT (
		SELECT jsonb_object_agg(
			name,
			(
				SELECT jsonb_build_object(
					'amount', coalesce(sum(amount) FILTER (WHERE is_today), 0),
					'count', coalesce(sum(count) FILTER (WHERE is_today), 0),
					'last_week', coalesce(sum(amount) FILTER (WHERE NOT is_today), 0)
				)
				FROM t
				WHERE t.kind = k.kind AND is_elapsed
			)
		)
		FROM (VALUES (35, 'top_ups'), (36, 'sales'), (-36, 'walk_in_sales'), (37, 'refunds')) k(kind, name)
	) || jsonb_build_object(
		'business_day', now.day,
		'coverage', trib.coverage(of_store),
		'comparison', trib.week_comparison((TABLE hours), (TABLE chosen)),
		'tasks', trib.tasks(who, rights),
		'liability', (
			SELECT jsonb_build_object(
				'amount', coalesce(sum(credit - debit), 0),
				'yesterday', coalesce(sum(credit - debit) FILTER (WHERE business_day < now.day), 0)
			)
			FROM trib.posting
			WHERE ledger_account IN (2, 3) -- 2 principal, 3 bonus
				AND party1 IN (
					SELECT store
					FROM trib.store
					WHERE (store > 0 OR trib.sees_chain()) AND code = coalesce(of_store, code)
				)
		),
		'by_hour', (
			SELECT coalesce(
				jsonb_agg(
					jsonb_build_object(
						'hour', hour % 24,
						'last_week', coalesce(before, 0),
						'sales', CASE
							WHEN hour <= now.hour THEN coalesce(sales, 0)
							ELSE sales
						END
					) ORDER BY hour
				),
				'[]'
			)
			FROM generate_series((SELECT min(hour) FROM by_hour), (SELECT max(hour) FROM by_hour)) hour
			LEFT JOIN by_hour USING (hour)
		),
		'stores', (
			SELECT coalesce(
				jsonb_agg(
					jsonb_build_object(
						'store', s.code,
						'name', trib.name_of(s),
						'state', b.state,
						'last_seen', to_char(
							b.last_seen AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS"Z"'
						),
						'today', x.today
					) ORDER BY s.code
				),
				'[]'
			)
			FROM trib.store s
			JOIN book.store_status b ON b.store = s.code
			JOIN trib.store_figures((TABLE hours), ARRAY(SELECT store FROM page)) x ON x.store = s.store
		),
		'next', (SELECT max(code) FROM page HAVING count(*) = most)
	)
	FROM now
$$;
