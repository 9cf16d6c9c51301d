-- Counts that a restore must not set back, and one more that bounds a stolen box.

-- Lower versions may be those of rule sets that only a silent region knows.
ALTER TABLE trib.chain ADD first_rules bigint NOT NULL DEFAULT 1;

CREATE FUNCTION trib.resume(allowed integer, why text, rules bigint) RETURNS void LANGUAGE sql AS $$
	INSERT INTO trib.resumed (leave, reason) SELECT allowed, why FROM trib.skip_numbers(1);
	UPDATE trib.chain SET leave = allowed, first_rules = greatest(first_rules, rules)
$$;

-- ---- grants ----

-- It has each minute of the last day, since grants that are booked again run ahead of their returns.
ALTER TABLE trib.away_lot DROP CONSTRAINT away_lot_pkey, ADD PRIMARY KEY (account, lot, holder, minute);

-- These are being returned. They count against the newest grants first.
CREATE OR REPLACE FUNCTION trib.count_back(holders integer[], accounts uuid[], lots bigint[], fens bigint[]) RETURNS void
LANGUAGE plpgsql AS $$
DECLARE
	b record;
BEGIN
	FOR b IN SELECT account, lot, holder, l.minute, least(l.fen, d.fen + l.fen
				- sum(l.fen) OVER (PARTITION BY account, lot, holder ORDER BY l.minute DESC)) AS fen
			FROM unnest(holders, accounts, lots, fens) AS d(holder, account, lot, fen)
			JOIN trib.away_lot l USING (account, lot, holder) WHERE l.fen > 0 LOOP
		CONTINUE WHEN b.fen <= 0;
		UPDATE trib.away_lot SET fen = fen - b.fen
			WHERE (account, lot, holder, minute) = (b.account, b.lot, b.holder, b.minute);
		UPDATE trib.away SET fen = fen - b.fen
			WHERE (store, minute, incarnation) = (trib.store_of(b.holder), b.minute, (b.holder >> 20) + 1);
	END LOOP;
END $$;

DROP FUNCTION trib.count_away;

-- These slices are being granted; the lot 0 is a receipt of another shop.
CREATE FUNCTION trib.count_away(holders integer[], accounts uuid[], lots bigint[], fens bigint[],
	granted_at timestamptz DEFAULT now()) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	at timestamptz := date_trunc('minute', least(granted_at, now()));
	g record;
	n record;
BEGIN
	WITH old AS (DELETE FROM trib.away_lot WHERE account = ANY (accounts) AND minute < at - interval '1 day')
	INSERT INTO trib.away_lot AS l SELECT account, lot, holder, at, fen
		FROM unnest(holders, accounts, lots, fens) AS d(holder, account, lot, fen) WHERE lot <> 0
	ON CONFLICT (account, lot, holder, minute) DO UPDATE SET fen = l.fen + excluded.fen;
	FOR g IN SELECT trib.store_of(holder) AS store, (holder >> 20) + 1 AS life, sum(fen)::bigint AS fen,
			count(*) FILTER (WHERE lot = 0) AS receipts
			FROM unnest(holders, lots, fens) AS d(holder, lot, fen) GROUP BY holder LOOP
		UPDATE trib.away SET fen = fen + g.fen, receipts = receipts + g.receipts
			WHERE (store, minute, incarnation) = (g.store, at, g.life);
		IF NOT FOUND THEN
			DELETE FROM trib.away WHERE store = g.store AND minute < at - interval '29 days';
			INSERT INTO trib.away VALUES (g.store, at, g.life, g.fen, g.receipts);
		END IF;
		n := trib.away_now(g.store);
		IF n.in_day * 2 >= n.most AND (n.in_day - g.fen) * 2 < n.most THEN
			INSERT INTO trib.exception (kind, store, evidence)
				SELECT 'shop_limit_half', g.store, jsonb_build_object('granted', n.in_day, 'away_limit', n.most)
				WHERE NOT EXISTS (SELECT FROM trib.exception
					WHERE kind = 'shop_limit_half' AND store = g.store AND state = 'open');
		END IF;
	END LOOP;
END $$;

-- A grant that is booked again counts in the minute of its message.
CREATE FUNCTION trib.count_again(r trib.redo) RETURNS void LANGUAGE sql AS $$
	SELECT trib.count_away(array_agg(trib.holder_of(r.store, r.incarnation)), array_agg(r.account), array_agg(lot),
		array_agg(fen), to_timestamp(r.at_ms / 1000.0))
	FROM (SELECT r.slices[i][1], r.slices[i][2] + r.slices[i][3] FROM generate_subscripts(r.slices, 1) i
			WHERE r.slices[i][1] > 0
		UNION ALL SELECT 0, 0 FROM trib.store s WHERE s.code = r.of_store AND s.store <> r.store) AS d(lot, fen)
$$;

-- ---- PINs ----

-- Accounts that had no PIN until a shop opened them a second time.
CREATE TABLE trib.pin_added (
	store integer NOT NULL,
	account uuid NOT NULL,
	incarnation integer NOT NULL,  -- the shop's newest one then
	at timestamptz NOT NULL,
	PRIMARY KEY (store, account)
);

-- A shop may do so ten times a day, or one box could lock every card that has no PIN.
-- Its own date is believed only while the books are set back: then many days are booked at once.
CREATE FUNCTION trib.count_added_pin(node integer, of uuid, dated timestamptz) RETURNS void LANGUAGE sql AS $$
	INSERT INTO trib.pin_added SELECT node, of, (SELECT max(incarnation) FROM trib.incarnation WHERE store = node),
		CASE WHEN is_set_back THEN least(dated, now()) ELSE now() END FROM trib.chain ON CONFLICT DO NOTHING;
	SELECT trib.refuse('its shop has given a PIN to ten existing cards within a day')
	FROM trib.pin_added JOIN trib.incarnation i USING (store, incarnation)
	WHERE store = node AND i.state <> 'revoked'
		AND at > (SELECT at FROM trib.pin_added WHERE store = node AND account = of) - interval '1 day'
	HAVING count(*) > 10
$$;

CREATE OR REPLACE FUNCTION trib.note_pins(uuid[], integer[], bigint[], timestamptz[], bytea[]) RETURNS SETOF boolean
LANGUAGE plpgsql AS $$
DECLARE
	d record;
BEGIN
	FOR d IN SELECT x.*, a.home_store FROM unnest($1, $2, $3, $4, $5) WITH ORDINALITY
			AS x(account, store, counted, at, sealed, n) JOIN trib.account a USING (account)
			WHERE CASE WHEN counted IS NULL THEN NOT a.has_pin ELSE a.home_store = store END ORDER BY n LOOP
		IF d.counted IS NULL THEN
			PERFORM trib.count_added_pin(d.store, d.account, d.at);
			UPDATE trib.account SET has_pin = true, pin_sealed = d.sealed WHERE account = d.account AND NOT has_pin;
			INSERT INTO trib.facts_due AS f VALUES (d.home_store, d.account)
				ON CONFLICT (store, account) DO UPDATE SET turn = f.turn + 1;
			RETURN NEXT true;
		ELSIF trib.count_pin(d.account, d.counted > 0, d.at, d.counted) THEN
			RETURN NEXT true;
		END IF;
	END LOOP;
END $$;
