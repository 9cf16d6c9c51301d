-- Limits on what a host with valid keys can do, in case it is stolen: how much HQ grants to it, how much it puts back
-- into a lot, and how it dates its entries. "Away" is what a store gets from the pool or from other stores: value,
-- points and receipts.
--
-- Invariants
--   B41  A return counts only against a grant of the same lot. Otherwise a host could invent a top-up and return it.
--   B42  The refunds of a sale put no more into a lot than the sale took from it.
--   B43  Other stores refund at the seller's cost only what is left of the sale's services. They reverse no more
--        discounts than the sale has had.

-- The grants that count against a store's quotas. A new incarnation continues the count, because a host can request
-- one. Grants to a revoked incarnation do not count, so that a thief's grants do not stop the new host.
CREATE OR REPLACE VIEW trib.away_counted AS
	SELECT a.*
	FROM trib.away a
	WHERE a.incarnation NOT IN (
		SELECT i.incarnation
		FROM trib.incarnation i
		WHERE i.store = a.store AND i.state = 'revoked'
	);

-- Returns the quota against which the grant of a lot to a holder counts (IC6, IC7). Lots of points are below 0, and lot
-- 0 stands for a receipt of another store.
CREATE OR REPLACE FUNCTION trib.away_quota(lot bigint, holder integer) RETURNS text LANGUAGE sql IMMUTABLE
	RETURN CASE
		WHEN lot = 0 THEN 'receipts'
		WHEN lot < 0 THEN 'fetched_points'
		WHEN trib.lot_issuer(lot) = trib.store_of(holder) THEN 'fetched_own'
		ELSE 'fetched'
	END;

-- Returns what a store was granted in the last day and hour: of other issuers' lots, of its own lots, of points, and of
-- receipts. Counts are kept by the minute, so each window is one minute longer. Minutes that lie more than an hour
-- ahead were counted by a wrong clock, and are ignored.
CREATE OR REPLACE FUNCTION trib.away_now(
	node integer, OUT in_day bigint, OUT in_hour bigint, OUT own_in_day bigint, OUT own_in_hour bigint,
	OUT points_in_day bigint, OUT points_in_hour bigint, OUT receipts_in_hour bigint
)
LANGUAGE plpgsql STABLE STRICT AS $$
DECLARE
	hour_ago CONSTANT timestamptz := now() - interval '61 minutes';
BEGIN
	SELECT coalesce(sum(fen), 0), coalesce(sum(fen) FILTER (WHERE minute > hour_ago), 0),
		coalesce(sum(own_fen), 0), coalesce(sum(own_fen) FILTER (WHERE minute > hour_ago), 0),
		coalesce(sum(points), 0), coalesce(sum(points) FILTER (WHERE minute > hour_ago), 0),
		coalesce(sum(receipts) FILTER (WHERE minute > hour_ago), 0)
	INTO in_day, in_hour, own_in_day, own_in_hour, points_in_day, points_in_hour, receipts_in_hour
	FROM trib.away_counted
	WHERE store = node AND minute BETWEEN now() - interval '1441 minutes' AND now() + interval '1 hour';
END
$$;

-- Returns what is left of the quotas that apply to value (unit 1) or to points (unit 2). One hour may use half of a
-- quota. The result is null for a quota without a limit, and for those of the other unit.
CREATE OR REPLACE FUNCTION trib.away_left(
	node integer, unit integer, OUT fetched bigint, OUT fetched_own bigint, OUT fetched_points bigint
)
LANGUAGE plpgsql STABLE STRICT AS $$
DECLARE
	its_code text := (SELECT code FROM trib.store WHERE store = node);
	n record := trib.away_now(node);
	most bigint;
BEGIN
	IF unit = 2 THEN
		most := (trib.quota_in_force('fetched_points', 'store', its_code)).most;
		fetched_points := least(most - n.points_in_day, most / 2 - n.points_in_hour);
		RETURN;
	END IF;
	most := (trib.quota_in_force('fetched', 'store', its_code)).most;
	fetched := least(most - n.in_day, most / 2 - n.in_hour);
	most := (trib.quota_in_force('fetched_own', 'store', its_code)).most;
	fetched_own := least(most - n.own_in_day, most / 2 - n.own_in_hour);
END
$$;

-- Returns the evidence of an exception about the quota `fetched`. `issuers` has the five stores of whose lots the store
-- was granted most in the last day: it may be the victim of a store that invents top-ups (IC6).
CREATE OR REPLACE FUNCTION trib.fetched_evidence(node integer) RETURNS jsonb LANGUAGE sql STABLE AS $$
	WITH largest AS (
		SELECT trib.lot_issuer(l.lot) AS store, sum(l.fen) AS fen
		FROM trib.incarnation i
		JOIN trib.away_lot l ON l.holder = trib.holder_of(i.store, i.incarnation)
		WHERE i.store = node AND i.state <> 'revoked'
			AND l.minute BETWEEN now() - interval '1441 minutes' AND now() + interval '1 hour'
			AND l.fen > 0 AND l.lot > 0
			AND trib.lot_issuer(l.lot) <> trib.store_of(l.holder) -- the condition of away_lot_fetched
		GROUP BY 1
		ORDER BY 2 DESC, 1
		LIMIT 5
	)
	SELECT jsonb_build_object(
		'granted', (trib.away_now(node)).in_day,
		'away_limit', trib.store_quota('fetched', node),
		'issuers', coalesce(
			jsonb_agg(jsonb_build_object('store', s.code, 'granted', x.fen) ORDER BY x.fen DESC, s.code),
			'[]'
		)
	)
	FROM largest x
	JOIN trib.store s USING (store)
$$;

-- Opens the exception about a store's use of a quota. For `fetched` and `receipts` it has the kind `of_kind`, and a
-- store has at most one of a kind open. The other quotas have the usual alert. `more` is added to the evidence.
CREATE OR REPLACE FUNCTION trib.away_alert(of_quota text, node integer, used bigint, of_kind text, more jsonb)
RETURNS void
LANGUAGE plpgsql AS $$
BEGIN
	IF of_quota NOT IN ('fetched', 'receipts') THEN
		PERFORM trib.quota_alert(of_quota, 'store', code, used, more) FROM trib.store WHERE store = node;
	ELSIF NOT EXISTS (SELECT FROM trib.exception WHERE kind = of_kind AND store = node AND state = 'open') THEN
		INSERT INTO trib.exception (kind, store, evidence)
		VALUES (of_kind, node, more || jsonb_build_object('quota', of_quota)
			|| CASE of_quota WHEN 'fetched' THEN trib.fetched_evidence(node) ELSE '{}' END);
	END IF;
END
$$;

-- Opens the exception for a want that HQ has refused, because `amount` more would exceed the quota.
CREATE OR REPLACE FUNCTION trib.note_away_refused(of_quota text, node integer, amount bigint, more jsonb)
RETURNS void
LANGUAGE sql AS $$
	SELECT trib.away_alert(
		of_quota, node, trib.quota_used(of_quota, 'store', NULL, node) + amount, 'store_limit_reached', more
	)
$$;

-- Opens an exception if the `amount` that was just counted has taken the store to half of its quota.
CREATE OR REPLACE FUNCTION trib.note_away_half(of_quota text, node integer, amount bigint)
RETURNS void
LANGUAGE plpgsql AS $$
DECLARE
	most bigint := trib.store_quota(of_quota, node);
	used bigint := CASE WHEN most IS NOT NULL THEN trib.quota_used(of_quota, 'store', NULL, node) END;
BEGIN
	IF used * 2 >= most AND (used - amount) * 2 < most THEN
		PERFORM trib.away_alert(of_quota, node, used, 'store_limit_half', '{}');
	END IF;
END
$$;

-- Counts slices and receipts that are being granted; trib.away_quota() explains the lots. Opens an exception when a
-- store reaches half of a daily quota.
CREATE OR REPLACE FUNCTION trib.count_away(
	holders integer[], accounts uuid[], lots bigint[], fens bigint[], granted_at timestamptz DEFAULT now()
)
RETURNS void
LANGUAGE plpgsql AS $$
DECLARE
	at timestamptz := date_trunc('minute', least(granted_at, now()));
	g record;
BEGIN
	WITH old AS (
		DELETE FROM trib.away_lot WHERE account = ANY (accounts) AND minute < at - interval '1 day'
	)
	INSERT INTO trib.away_lot AS l
	SELECT account, lot, holder, at, fen
	FROM unnest(holders, accounts, lots, fens) AS d(holder, account, lot, fen)
	WHERE lot <> 0
	ON CONFLICT (account, lot, holder, minute) DO UPDATE
	SET fen = l.fen + excluded.fen;

	FOR g IN
		SELECT trib.store_of(holder) AS store, (holder >> 20) + 1 AS incarnation_no,
			coalesce(sum(fen) FILTER (WHERE quota = 'fetched'), 0)::bigint AS fen,
			coalesce(sum(fen) FILTER (WHERE quota = 'fetched_own'), 0)::bigint AS own_fen,
			coalesce(sum(fen) FILTER (WHERE quota = 'fetched_points'), 0)::bigint AS points,
			count(*) FILTER (WHERE quota = 'receipts') AS receipts
		FROM unnest(holders, lots, fens) AS d(holder, lot, fen),
			LATERAL (SELECT trib.away_quota(lot, holder)) q(quota)
		GROUP BY holder
	LOOP
		UPDATE trib.away
		SET fen = fen + g.fen, own_fen = own_fen + g.own_fen, points = points + g.points,
			receipts = receipts + g.receipts
		WHERE (store, minute, incarnation) = (g.store, at, g.incarnation_no);
		IF NOT FOUND THEN
			DELETE FROM trib.away WHERE store = g.store AND minute < at - interval '29 days';
			INSERT INTO trib.away (store, minute, incarnation, fen, own_fen, points, receipts)
			VALUES (g.store, at, g.incarnation_no, g.fen, g.own_fen, g.points, g.receipts);
		END IF;
		IF g.fen > 0 THEN
			PERFORM trib.note_away_half('fetched', g.store, g.fen);
		END IF;
		IF g.own_fen > 0 THEN
			PERFORM trib.note_away_half('fetched_own', g.store, g.own_fen);
		END IF;
		IF g.points > 0 THEN
			PERFORM trib.note_away_half('fetched_points', g.store, g.points);
		END IF;
	END LOOP;
END
$$;

-- Subtracts slices that are being returned from the count of grants, beginning with the newest grants (B41).
CREATE OR REPLACE FUNCTION trib.count_back(holders integer[], accounts uuid[], lots bigint[], fens bigint[])
RETURNS void
LANGUAGE plpgsql AS $$
DECLARE
	b record;
BEGIN
	FOR b IN
		SELECT account, lot, holder, l.minute, trib.away_quota(lot, holder) AS quota,
			least(
				l.fen,
				d.fen + l.fen
					- sum(l.fen) OVER (PARTITION BY account, lot, holder ORDER BY l.minute DESC)
			) AS fen
		FROM unnest(holders, accounts, lots, fens) AS d(holder, account, lot, fen)
		CROSS JOIN LATERAL (
			SELECT minute, fen
			FROM trib.away_lot
			WHERE (account, lot, holder) = (d.account, d.lot, d.holder) AND fen > 0
			OFFSET 0 -- a join that was planned for the empty table would read all of it
		) l
	LOOP
		CONTINUE WHEN b.fen <= 0;
		UPDATE trib.away_lot
		SET fen = fen - b.fen
		WHERE (account, lot, holder, minute) = (b.account, b.lot, b.holder, b.minute);
		UPDATE trib.away
		SET fen = fen - CASE b.quota WHEN 'fetched' THEN b.fen ELSE 0 END,
			own_fen = own_fen - CASE b.quota WHEN 'fetched_own' THEN b.fen ELSE 0 END,
			points = points - CASE b.quota WHEN 'fetched_points' THEN b.fen ELSE 0 END
		WHERE (store, minute, incarnation) = (trib.store_of(b.holder), b.minute, (b.holder >> 20) + 1);
	END LOOP;
END
$$;

-- Returns how much an entry took from a lot and its credit lot: in all (`fen`), and as principal. Ingest calls it for
-- each refund (B42), so it parses the bytes itself, and skips varints outside the effects without decoding them.
CREATE OR REPLACE FUNCTION trib.taken_by(entry bytea, lot bigint, OUT fen bigint, OUT principal bigint)
LANGUAGE plpgsql IMMUTABLE STRICT AS $$
DECLARE
	size CONSTANT integer := length(entry);
	at integer := 0;
	effect_end integer := 0;
	key integer;
	n bigint;
	shift integer;
	effect bigint[];
BEGIN
	fen := 0;
	principal := 0;
	WHILE at < size LOOP
		key := get_byte(entry, at);
		-- Stop after field 15, or at a wire type that no honest entry has: 133 is binary 10000101.
		EXIT WHEN key & 133 <> 0;
		at := at + 2;
		IF key & 2 = 0 AND at > effect_end THEN
			WHILE get_byte(entry, at - 1) > 127 LOOP
				at := at + 1;
			END LOOP;
			CONTINUE;
		END IF;
		n := get_byte(entry, at - 1);
		shift := 7;
		WHILE get_byte(entry, at - 1) > 127 LOOP
			n := n # ((get_byte(entry, at)::bigint # 1) << shift);
			at := at + 1;
			shift := shift + 7;
		END LOOP;
		-- The key 122 is field 15, `effects`. An effect has the fields lot, unit, principal and bonus.
		IF key = 122 AND at > effect_end THEN
			effect_end := at + n;
			effect := '{0, 0, 0, 0}';
		ELSIF key & 2 = 2 THEN
			at := at + n;
		ELSIF at <= effect_end THEN
			effect[key >> 3] := ((n >> 1) & 9223372036854775807) # -(n & 1);
		END IF;
		IF at = effect_end AND effect[1] & ~(1::bigint << 62) = lot THEN
			fen := fen - effect[3] - effect[4];
			principal := principal - effect[3];
		END IF;
	END LOOP;
END
$$;

-- Returns what was paid for a sale's services (`fen`), and all that was taken off its price (`off`); both are 0 if it
-- has no service (B43). A sale (36) is all service if it has a membership (20), or an effect (15) whose unit (2) is
-- value (1) and whose terms (5) have an item (9). Otherwise its lines (3) with is_service (48) count, with their
-- options (46). Of a partial sale, each counts with its share, rounded up.
--
-- A sale has `list_amount` (1), `payable` (2), `paid_by_points` (16), and discounts (4) with an `amount` (2). A line
-- has a `net` (5), or else an `amount` (4).
CREATE OR REPLACE FUNCTION trib.services_of(entry bytea, OUT fen bigint, OUT off bigint)
LANGUAGE plpgsql IMMUTABLE AS $$
DECLARE
	sale bytea := trib.field_of(entry, 36);
	payable numeric := trib.int_of(sale, 2);
	due bigint;
	net bigint;
	line bytea;
	is_of_service boolean := false;
BEGIN
	off := trib.int_of(sale, 16) + (SELECT coalesce(sum(trib.int_of(d, 2)), 0) FROM trib.fields_of(sale, 4) d);
	due := greatest(trib.int_of(sale, 1) - off, 1);
	FOR line IN SELECT trib.fields_of(sale, 3) LOOP
		IF trib.int_of(line, 46) = 0 THEN
			is_of_service := trib.int_of(line, 48) <> 0;
		END IF;
		IF is_of_service OR trib.int_of(line, 48) <> 0 THEN
			net := trib.number_of(coalesce(trib.field_of(line, 5), trib.field_of(line, 4)));
			fen := coalesce(fen, 0) + div(net * payable + due - 1, due);
		END IF;
	END LOOP;
	IF trib.field_of(sale, 20) IS NOT NULL OR EXISTS (
		SELECT
		FROM trib.fields_of(entry, 15) x
		WHERE trib.int_of(x, 2) = 1 AND trib.field_of(trib.field_of(x, 5), 9) IS NOT NULL
	) THEN
		fen := payable;
	ELSIF fen IS NULL THEN
		SELECT 0, 0 INTO fen, off;
	END IF;
END
$$;

-- Returns the fen that HQ bears of a sale's discounts (4). Each has an `amount` (2) and an `hq_percent` (6).
CREATE OR REPLACE FUNCTION trib.borne_by_hq(entry bytea) RETURNS bigint LANGUAGE plpgsql IMMUTABLE STRICT AS $$
BEGIN
	RETURN (
		SELECT coalesce(sum(trib.int_of(d, 2) * trib.int_of(d, 6) / 100), 0)
		FROM trib.fields_of(trib.field_of(entry, 36), 4) d
	);
END
$$;

-- Raises TB002 with the given message.
CREATE OR REPLACE FUNCTION trib.refuse(why text) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
	RAISE EXCEPTION USING ERRCODE = 'TB002', MESSAGE = why;
END
$$;

-- Raises TB002 if entries are dated more than a day (86400000 ms) before a message that their host had already
-- received. The entries cover the down log up to `covered`, and are dated `ms` or later. The message's time is the
-- earlier of the database's and of trib-hq's (field 4). A message that lies in the future proves nothing.
--
-- It takes the newest message whose time was verified, however many others follow it: a host can cause any number.
CREATE OR REPLACE FUNCTION trib.check_date(node bigint, incarnation_no bigint, covered bigint, ms bigint)
RETURNS void
LANGUAGE plpgsql AS $$
DECLARE
	newest record;
BEGIN
	SELECT greatest(covered, i.covered_seq) AS covered, coalesce(m.seq, 0) AS seq, m.at, m.bytes
	INTO newest
	FROM trib.incarnation i
	LEFT JOIN LATERAL (
		SELECT l.seq, l.at, l.bytes
		FROM trib.down_log l
		WHERE l.store = i.store AND l.incarnation = i.incarnation AND l.is_time_verified
			AND l.seq <= greatest(covered, i.covered_seq)
		ORDER BY l.seq DESC
		LIMIT 1
	) m ON true
	WHERE i.store = node AND i.incarnation = incarnation_no;

	-- A packed message may be newer than that one. A packed row has at most 200 messages.
	IF newest.seq < newest.covered THEN
		SELECT coalesce(m.at, newest.at), coalesce(m.bytes, newest.bytes)
		INTO newest.at, newest.bytes
		FROM (SELECT) one
		LEFT JOIN (
			SELECT v.at, v.bytes
			FROM trib.packed_down_log p
			CROSS JOIN LATERAL (
				SELECT t.at, p.messages[t.n] AS bytes
				FROM unnest(p.verified_at) WITH ORDINALITY AS t(at, n)
				WHERE t.at IS NOT NULL
					AND p.last_seq - cardinality(p.verified_at) + t.n <= newest.covered
				ORDER BY t.n DESC
				LIMIT 1
			) v
			WHERE p.store = node AND p.incarnation = incarnation_no
				AND p.last_seq > newest.seq AND p.last_seq < newest.covered + 200
			ORDER BY p.last_seq DESC
			LIMIT 1
		) m ON true;
	END IF;

	IF newest.at <= now() AND ms + 86400000
		< least(extract(epoch FROM newest.at) * 1000, trib.number_of(trib.field_of(newest.bytes, 4)))
	THEN
		PERFORM trib.refuse('it is dated more than a day before a message that its host had received');
	END IF;
END
$$;

-- Opens the exception `dated_ahead` for runs of entries that are dated after HQ's tomorrow. The arrays are the store,
-- incarnation and first sequence number of each run. A store has at most one such exception open.
CREATE OR REPLACE FUNCTION trib.note_redated(bigint[], bigint[], bigint[]) RETURNS void LANGUAGE sql AS $$
	INSERT INTO trib.exception (kind, store, evidence)
	SELECT DISTINCT ON (node) 'dated_ahead', node, jsonb_build_object('incarnation', incarnation_no, 'seq', seq)
	FROM unnest($1, $2, $3) AS d(node, incarnation_no, seq)
	WHERE NOT EXISTS (SELECT FROM trib.exception WHERE kind = 'dated_ahead' AND store = node AND state = 'open')
	ORDER BY node, incarnation_no, seq
$$;

-- Counts a grant that is booked again after a restore, in the minute of its message.
CREATE OR REPLACE FUNCTION trib.count_again(r trib.redo) RETURNS void LANGUAGE sql AS $$
	SELECT trib.count_away(
		array_agg(trib.holder_of(r.store, r.incarnation)),
		array_agg(r.account), array_agg(lot), array_agg(fen), to_timestamp(r.at_ms / 1000.0)
	)
	FROM (
		SELECT r.slices[i][1], r.slices[i][2] + r.slices[i][3]
		FROM generate_subscripts(r.slices, 1) i
		WHERE r.is_refill IS NOT TRUE -- AV7
		UNION ALL
		SELECT 0, 0
		WHERE r.of_store <> r.store
	) AS d(lot, fen)
$$;
