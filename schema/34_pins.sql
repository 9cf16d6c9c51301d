-- How long the lock still lasts. A failure that lies ahead was dated by a wrong clock, and locks nothing.
CREATE OR REPLACE FUNCTION trib.pin_lock_ms(failures integer, failed_at timestamptz) RETURNS bigint LANGUAGE sql STABLE
	RETURN CASE WHEN failures >= 5 AND failed_at < now() + interval '5 minutes'
		THEN greatest(1800000 - extract(epoch FROM now() - failed_at) * 1000, 0) ELSE 0 END;

-- Count a wrong PIN, or a right one, and have the home told unless it has `counted` the same. True if so.
CREATE OR REPLACE FUNCTION trib.count_pin(of uuid, is_wrong boolean, at timestamptz, counted bigint) RETURNS boolean
LANGUAGE plpgsql AS $$
DECLARE
	n integer;
BEGIN
	IF is_wrong THEN
		INSERT INTO trib.pin_count AS c VALUES (of, 1, least(at, now())) ON CONFLICT (account) DO UPDATE
			SET failures = least(c.failures + 1, 1000), failed_at = least(greatest(c.failed_at, at), now())
			RETURNING failures INTO n;
	ELSE -- a lock outlasts a right PIN from before it, which a home that was cut off reports only now
		UPDATE trib.pin_count SET failures = CASE WHEN trib.pin_lock_ms(failures, failed_at) > 0 AND at < failed_at
			THEN failures ELSE 0 END WHERE account = of AND failures > 0 RETURNING failures INTO n;
	END IF;
	INSERT INTO trib.facts_due AS f SELECT home_store, of FROM trib.account WHERE account = of AND n <> counted
		ON CONFLICT (store, account) DO UPDATE SET turn = f.turn + 1;
	RETURN FOUND;
END $$;

-- trib-hq has compared a want's PIN. `verdict` is what the store is told, as enum pin_found. After 20 wrong
-- PINs in an hour a store is told nothing, or one box could lock every card. A home that has checked the PIN
-- itself reports that in its journal, in the order of its wrong ones.
CREATE OR REPLACE FUNCTION trib.try_pin(of uuid, node integer, life integer, asked bigint, is_right boolean,
	is_checked boolean, OUT verdict integer, OUT in_a_row integer, OUT lock_ms bigint) LANGUAGE plpgsql AS $$
DECLARE
	n_wrong bigint;
BEGIN
	DELETE FROM trib.pin_try WHERE store = node
		AND at NOT BETWEEN now() - interval '1 hour' AND now() + interval '1 hour';
	SELECT count(*) INTO n_wrong FROM trib.pin_try JOIN trib.incarnation i USING (store, incarnation)
		WHERE store = node AND is_wrong AND i.state <> 'revoked';
	SELECT trib.pin_lock_ms(failures, failed_at) INTO lock_ms FROM trib.pin_count WHERE account = of;
	verdict := CASE WHEN lock_ms > 0 THEN 3 ELSE 4 END;
	IF lock_ms > 0 OR n_wrong >= 20 THEN
		RETURN;
	END IF;
	INSERT INTO trib.pin_try VALUES (node, life, asked, NOT is_right) ON CONFLICT DO NOTHING;
	IF NOT FOUND THEN
		RETURN;
	END IF;
	PERFORM trib.count_pin(of, NOT is_right, now(), -1) WHERE NOT (is_right AND is_checked);
	verdict := CASE WHEN is_right THEN 1 ELSE 2 END;
	SELECT failures, trib.pin_lock_ms(failures, failed_at) INTO in_a_row, lock_ms FROM trib.pin_count WHERE account = of;
	INSERT INTO trib.exception (kind, store, evidence) SELECT 'pins_guessed', node, jsonb_build_object('incarnation', life)
		WHERE n_wrong = 19 AND NOT is_right
			AND NOT EXISTS (SELECT FROM trib.exception WHERE kind = 'pins_guessed' AND store = node AND state = 'open');
END $$;

-- Entries open accounts with a PIN (`counted` is null), or tell of their store's count, in their order. Only the
-- home is believed in that. There is a row for each entry of which the home must be told.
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

-- A shop may do so ten times a day, or one box could lock every card that has no PIN.
-- Its own date is believed only while the books are set back: then many days are booked at once.
CREATE OR REPLACE FUNCTION trib.count_added_pin(node integer, of uuid, dated timestamptz) RETURNS void LANGUAGE sql AS $$
	INSERT INTO trib.pin_added SELECT node, of, (SELECT max(incarnation) FROM trib.incarnation WHERE store = node),
		CASE WHEN is_set_back THEN least(dated, now()) ELSE now() END FROM trib.chain ON CONFLICT DO NOTHING;
	SELECT trib.refuse('its shop has given a PIN to ten existing cards within a day')
	FROM trib.pin_added JOIN trib.incarnation i USING (store, incarnation)
	WHERE store = node AND i.state <> 'revoked'
		AND at > (SELECT at FROM trib.pin_added WHERE store = node AND account = of) - interval '1 day'
	HAVING count(*) > 10
$$;
