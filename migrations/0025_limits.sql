-- What a box with valid keys may do: how much it is granted, what it puts back, how it dates its entries.
--
-- Invariants
--   B40  only people change a limit: a box could invent the trade by which it would grow
--   B41  a return counts only against a grant of the same lot: a box could invent the top-up that it returns
--   B42  the refunds of a sale put at most into a lot what the sale took from it

-- ---- grants ----

-- In fen a day. Null: as in the row of headquarters, which is the chain's default.
ALTER TABLE trib.store ADD away_limit bigint CHECK (away_limit >= 0);

CREATE TABLE trib.limit_change (
	no bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	store integer NOT NULL,
	away_limit bigint,
	reason text NOT NULL,
	at timestamptz NOT NULL DEFAULT now()
);

-- Headquarters' entries `granted` of the last four weeks, summed in their own transactions.
CREATE TABLE trib.away (
	store integer NOT NULL,
	minute timestamptz NOT NULL,
	incarnation integer NOT NULL,
	fen bigint NOT NULL,                 -- less what came back of it
	receipts bigint NOT NULL,            -- of other shops
	PRIMARY KEY (store, minute, incarnation)
);

-- What a holder got of a lot in the last minute in which it got some.
CREATE TABLE trib.away_lot (
	account uuid NOT NULL,
	lot bigint NOT NULL,
	holder integer NOT NULL,
	minute timestamptz NOT NULL,
	fen bigint NOT NULL,
	PRIMARY KEY (account, lot, holder)
);

-- A new life goes on with the count, since a box can ask for one. But what a thief took stops no new box.
CREATE VIEW trib.away_counted AS SELECT a.* FROM trib.away a WHERE a.incarnation NOT IN (
	SELECT i.incarnation FROM trib.incarnation i WHERE i.store = a.store AND i.state = 'revoked');

-- A store's limit, and what it has taken. Minutes that lie far ahead were counted by a wrong clock.
CREATE FUNCTION trib.away_now(node integer, OUT most bigint, OUT in_day bigint, OUT in_hour bigint,
	OUT receipts_in_hour bigint) LANGUAGE plpgsql STABLE STRICT AS $$
BEGIN
	SELECT coalesce((SELECT away_limit FROM trib.store WHERE store = node),
			(SELECT away_limit FROM trib.store WHERE store = 0), 1000000),
		coalesce(sum(fen), 0), coalesce(sum(fen) FILTER (WHERE minute > now() - interval '61 minutes'), 0),
		coalesce(sum(receipts) FILTER (WHERE minute > now() - interval '61 minutes'), 0)
	INTO most, in_day, in_hour, receipts_in_hour FROM trib.away_counted
	WHERE store = node AND minute BETWEEN now() - interval '1441 minutes' AND now() + interval '1 hour';
END $$;

-- These slices are being granted; the lot 0 is a receipt of another shop.
CREATE FUNCTION trib.count_away(holders integer[], accounts uuid[], lots bigint[], fens bigint[]) RETURNS void
LANGUAGE plpgsql AS $$
DECLARE
	at timestamptz := date_trunc('minute', now());
	g record;
	n record;
BEGIN
	INSERT INTO trib.away_lot AS l SELECT account, lot, holder, at, fen
		FROM unnest(holders, accounts, lots, fens) AS d(holder, account, lot, fen) WHERE lot <> 0
	ON CONFLICT (account, lot, holder) DO UPDATE
		SET minute = at, fen = excluded.fen + CASE l.minute WHEN at THEN l.fen ELSE 0 END;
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

-- These are being returned.
CREATE FUNCTION trib.count_back(holders integer[], accounts uuid[], lots bigint[], fens bigint[]) RETURNS void
LANGUAGE plpgsql AS $$
DECLARE
	b record;
BEGIN
	FOR b IN SELECT account, lot, holder, l.minute, least(l.fen, d.fen) AS fen
			FROM unnest(holders, accounts, lots, fens) AS d(holder, account, lot, fen)
			JOIN trib.away_lot l USING (account, lot, holder) WHERE l.fen > 0 LOOP
		UPDATE trib.away_lot SET fen = fen - b.fen WHERE (account, lot, holder) = (b.account, b.lot, b.holder);
		UPDATE trib.away SET fen = fen - b.fen
			WHERE (store, minute, incarnation) = (trib.store_of(b.holder), b.minute, (b.holder >> 20) + 1);
	END LOOP;
END $$;

-- ---- refunds ----

-- What refunds have put into a lot and its credit lot, and of it as principal into the lot itself. An old box
-- that believes that it still has the receipt is counted apart: then `holder` is not 0.
CREATE TABLE trib.put_back (
	store integer NOT NULL,
	incarnation integer NOT NULL,
	seq bigint NOT NULL,
	lot bigint NOT NULL,
	holder integer NOT NULL,
	fen bigint NOT NULL,
	principal bigint NOT NULL,
	PRIMARY KEY (store, incarnation, seq, lot, holder)
);

-- What a sale's entry took from a lot and its credit lot, and of it as principal. The effects are field 15; their
-- fields 1, 3 and 4 are lot, principal and bonus, in zigzag form. See trib.field_of() for the format.
CREATE FUNCTION trib.taken_by(entry bytea, lot bigint, OUT fen bigint, OUT principal bigint)
LANGUAGE plpgsql IMMUTABLE STRICT AS $$
DECLARE
	at integer := 0;
	effect_end integer := 0;
	key integer;
	n bigint;
	shift integer;
	effect bigint[];
BEGIN
	fen := 0;
	principal := 0;
	WHILE at < length(entry) LOOP
		key := get_byte(entry, at);
		EXIT WHEN key & 133 <> 0; -- behind field 15, or of a type that no honest entry has
		n := get_byte(entry, at + 1);
		at := at + 2;
		shift := 7;
		WHILE get_byte(entry, at - 1) > 127 LOOP
			n := n # ((get_byte(entry, at)::bigint # 1) << shift);
			at := at + 1;
			shift := shift + 7;
		END LOOP;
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
END $$;

CREATE FUNCTION trib.refuse(why text) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
	RAISE EXCEPTION USING ERRCODE = 'TB002', MESSAGE = why;
END $$;

-- ---- dates ----

-- The newest message of its down log that an entry has covered.
ALTER TABLE trib.incarnation ADD covered_seq bigint NOT NULL DEFAULT 0;

-- Entries that cover the down log up to `covered` are dated `ms` or later. A message was surely written by the
-- earlier of our two clocks; one that lies ahead of us proves nothing.
CREATE FUNCTION trib.check_date(node bigint, life bigint, covered bigint, ms bigint) RETURNS void
LANGUAGE plpgsql AS $$
BEGIN
	PERFORM trib.refuse('it is dated more than a day before a message that its box had got')
	FROM trib.incarnation i JOIN trib.down_log m USING (store, incarnation)
	WHERE store = node AND incarnation = life AND m.seq = greatest(covered, i.covered_seq) AND m.at <= now()
		AND ms + 86400000 < least(extract(epoch FROM m.at) * 1000, trib.number_of(trib.field_of(m.bytes, 4)));
END $$;

-- Runs of entries begin here that are dated after our tomorrow. A store has one open exception for them.
CREATE FUNCTION trib.note_redated(bigint[], bigint[], bigint[]) RETURNS void LANGUAGE sql AS $$
	INSERT INTO trib.exception (kind, store, evidence)
	SELECT DISTINCT ON (node) 'dated_ahead', node, jsonb_build_object('incarnation', life, 'seq', seq)
	FROM unnest($1, $2, $3) AS d(node, life, seq)
	WHERE NOT EXISTS (SELECT FROM trib.exception WHERE kind = 'dated_ahead' AND store = node AND state = 'open')
	ORDER BY node, life, seq
$$;
