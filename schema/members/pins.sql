-- PINs. HQ checks the PINs that are typed where no verifier is, and counts the wrong PINs of all stores. The tag of
-- a member code is a one-time PIN; docs/internals/members/member-codes.md has its design.
--
-- Invariants
--   B50  An account has a PIN as soon as any entry that opens it has one, and the first PIN stays.
--   B51  A store learns whether a PIN is right only from a try that has been committed.

-- Returns for how many milliseconds a card stays locked. Five wrong PINs in a row lock it for 30 minutes (1800000 ms).
-- A failure that lies in the future was dated by a wrong clock, and locks nothing.
CREATE OR REPLACE FUNCTION trib.pin_lock_ms(failures integer, failed_at timestamptz)
RETURNS bigint
LANGUAGE sql STABLE
	RETURN CASE
		WHEN failures >= 5 AND failed_at < now() + interval '5 minutes'
			THEN greatest(1800000 - extract(epoch FROM now() - failed_at) * 1000, 0)
		ELSE 0
	END;

-- Counts a wrong PIN, or resets the count after a right one. Queues a notification for the home and the usual
-- store, but not for the store `node` if its own count (`counted`) is the same. Returns whether it has queued one.
CREATE OR REPLACE FUNCTION trib.count_pin(of uuid, is_wrong boolean, at timestamptz, node integer, counted bigint)
RETURNS boolean
LANGUAGE plpgsql AS $$
DECLARE
	n integer;
BEGIN
	IF is_wrong THEN
		INSERT INTO trib.pin_count AS c
		VALUES (of, 1, least(at, now()))
		ON CONFLICT (account) DO UPDATE
		SET failures = least(c.failures + 1, 1000), failed_at = least(greatest(c.failed_at, at), now())
		RETURNING failures
		INTO n;
	ELSE
		-- A home store that was offline may report a right PIN from before the lock. The lock then stays.
		UPDATE trib.pin_count
		SET failures = CASE
			WHEN trib.pin_lock_ms(failures, failed_at) > 0 AND at < failed_at THEN failures
			ELSE 0
		END
		WHERE account = of AND failures > 0
		RETURNING failures
		INTO n;
	END IF;

	INSERT INTO trib.facts_due AS f
	SELECT DISTINCT s.store, of
	FROM trib.account, unnest(ARRAY[home_store, coalesce(usual_store, home_store)]) s(store)
	WHERE account = of AND n IS NOT NULL AND (s.store, n) <> (node, counted)
	ON CONFLICT (store, account) DO UPDATE
	SET turn = f.turn + 1;

	RETURN FOUND;
END
$$;

-- Returns how many wrong PINs a store has sent in the last hour. Those of a revoked host do not count.
CREATE OR REPLACE FUNCTION trib.wrong_pins(node integer) RETURNS bigint LANGUAGE sql STABLE AS $$
	SELECT count(*)
	FROM trib.pin_try t
	JOIN trib.incarnation i USING (store, incarnation)
	WHERE store = node AND t.is_wrong AND i.state <> 'revoked'
		AND t.at BETWEEN now() - interval '1 hour' AND now() + interval '1 hour'
$$;

-- Records that trib-hq has compared the PIN or tag of the want `asked`, and returns whether the store may learn the
-- result. It may not for a repeated want, nor beyond its quota `wrong_pins`: one host could otherwise lock every card.
CREATE OR REPLACE FUNCTION trib.note_try(node integer, incarnation_no integer, asked bigint, is_right boolean)
RETURNS boolean
LANGUAGE plpgsql AS $$
DECLARE
	most bigint := trib.store_quota('wrong_pins', node);
	n_wrong bigint := trib.wrong_pins(node);
BEGIN
	DELETE FROM trib.pin_try
	WHERE store = node AND at NOT BETWEEN now() - interval '1 hour' AND now() + interval '1 hour';

	IF n_wrong >= most THEN
		RETURN false;
	END IF;
	INSERT INTO trib.pin_try VALUES (node, incarnation_no, asked, NOT is_right) ON CONFLICT DO NOTHING;
	IF NOT FOUND THEN
		RETURN false;
	END IF;

	INSERT INTO trib.exception (kind, store, evidence)
	SELECT 'pins_guessed', node, jsonb_build_object('incarnation', incarnation_no)
	WHERE n_wrong = most - 1
		AND NOT is_right
		AND NOT EXISTS (
			SELECT FROM trib.exception WHERE kind = 'pins_guessed' AND store = node AND state = 'open'
		);
	RETURN true;
END
$$;

-- Counts the PIN of the want `asked`, and returns the answer for the store. `verdict` is an enum pin_found: 1 right,
-- 2 wrong, 3 locked, 4 refused by trib.note_try().
--
-- `is_checked` means that the store has checked the PIN itself. It reports a right PIN in its journal, in order
-- with its wrong ones, so the count is not reset here.
CREATE OR REPLACE FUNCTION trib.try_pin(
	of uuid, node integer, incarnation_no integer, asked bigint, is_right boolean, is_checked boolean,
	OUT verdict integer, OUT in_a_row integer, OUT lock_ms bigint
)
LANGUAGE plpgsql AS $$
BEGIN
	SELECT trib.pin_lock_ms(failures, failed_at)
	INTO lock_ms
	FROM trib.pin_count
	WHERE account = of;

	IF lock_ms > 0 THEN
		verdict := 3;
		RETURN;
	ELSIF NOT trib.note_try(node, incarnation_no, asked, is_right) THEN
		verdict := 4;
		RETURN;
	END IF;
	PERFORM trib.count_pin(of, NOT is_right, now(), node, -1) WHERE NOT (is_right AND is_checked);
	verdict := CASE WHEN is_right THEN 1 ELSE 2 END;

	SELECT failures, trib.pin_lock_ms(failures, failed_at)
	INTO in_a_row, lock_ms
	FROM trib.pin_count
	WHERE account = of;
END
$$;

-- Notes the account's PIN, which is about to change, and deletes such notes after 30 days (SF7).
CREATE OR REPLACE FUNCTION trib.keep_earlier_pin(of uuid, changed_at timestamptz) RETURNS void LANGUAGE sql AS $$
	DELETE FROM trib.earlier_pin WHERE until < now() - interval '30 days';

	INSERT INTO trib.earlier_pin (account, until, has_pin, pin_sealed)
	SELECT account, changed_at, has_pin, pin_sealed
	FROM trib.account
	WHERE account = of
	ON CONFLICT DO NOTHING
$$;

-- Returns whether a customer had this card, or else the account `named`, at a time. A card may be opened long before it
-- is sold, so it must also have had value (unit 1). A later merge brings older value, and only its own entries count.
CREATE OR REPLACE FUNCTION trib.was_in_use(kin uuid[], named uuid, is_shown boolean, then_at timestamptz)
RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
DECLARE
	linked timestamptz := (SELECT linked_at FROM trib.card WHERE card = named AND is_shown);
BEGIN
	IF linked IS NOT NULL THEN
		RETURN linked <= then_at;
	END IF;
	IF EXISTS (SELECT FROM trib.card_decision WHERE account = ANY (kin) AND action = 'merge' AND at > then_at) THEN
		RETURN EXISTS (SELECT FROM trib.archived_account WHERE account = named AND has_sale) OR EXISTS (
			SELECT FROM trib.account_entry
			WHERE of = named AND kind = ANY (trib.kind_nos('top_up', 'sale', 'issued')) AND at <= then_at
		);
	END IF;
	RETURN EXISTS (SELECT FROM trib.account WHERE account = named AND opened_at <= then_at)
		AND EXISTS (SELECT FROM trib.holding WHERE account = ANY (kin) AND unit = 1 AND issued_at <= then_at);
END
$$;

-- Returns how the card of a queued order stood at `queued_at` (SF7). `of` is its account now. Unless `is_shown`,
-- `named` is no card, but the account that the order named. `refusal` is null, or an enum pin_found: 7 if nobody had
-- the card yet, 8 if it was blocked, 6 if its PIN had yet to be set. The other columns describe the PIN of that time,
-- and the account for which its verifier is sealed.
CREATE OR REPLACE FUNCTION trib.queued_card(
	of uuid, named uuid, is_shown boolean, queued_at timestamptz,
	OUT refusal integer, OUT has_pin boolean, OUT pin_sealed bytea, OUT pin_account uuid, OUT is_earlier_pin boolean
)
LANGUAGE plpgsql STABLE AS $$
DECLARE
	kin uuid[] := trib.kin(of);
	owner uuid := coalesce((SELECT account FROM trib.card_state WHERE card = named AND is_shown), named);
	last_action text := (
		SELECT action
		FROM trib.card_decision d
		LEFT JOIN LATERAL ( -- HQ may learn of a store's block much later; see trib.lane_of()
			SELECT e.at
			FROM regexp_match(d.request, '^entry ([0-9]+) ([0-9]+)$') AS m,
				trib.entry_at(trib.store_of(m[1]::integer), (m[1]::integer >> 20) + 1, m[2]::bigint) e
		) in_store ON true
		WHERE account = ANY (kin) AND card = named AND is_shown AND least(d.at, in_store.at) <= queued_at
			AND action IN ('block', 'unblock', 'replace')
		ORDER BY no + 0 DESC -- keeps the planner from reading the decisions of all accounts
		LIMIT 1
	);
BEGIN
	refusal := CASE
		WHEN owner <> ALL (kin) OR NOT trib.was_in_use(kin, named, is_shown, queued_at) THEN 7
		WHEN last_action <> 'unblock' THEN 8
	END;

	SELECT e.has_pin, e.pin_sealed, e.account
	INTO has_pin, pin_sealed, pin_account
	FROM trib.earlier_pin e
	WHERE e.account IN (owner, of) AND e.until > greatest(queued_at, now() - interval '30 days')
	ORDER BY e.account <> owner, e.until
	LIMIT 1;

	is_earlier_pin := FOUND;
	IF NOT FOUND THEN
		SELECT a.has_pin, a.pin_sealed, a.account
		INTO has_pin, pin_sealed, pin_account
		FROM trib.account a
		WHERE a.account = of;
	END IF;
	refusal := coalesce(refusal, CASE WHEN pin_sealed = '' THEN 6 END);
END
$$;

-- Returns whether an earlier PIN may allow one more queued order of a store. A stolen host can claim any time for an
-- order. So within 30 days, all such orders together must fit the quotas by which the store queues them.
CREATE OR REPLACE FUNCTION trib.has_room_for_earlier_pin(of uuid, node integer, queued_order text, queued_amount bigint)
RETURNS boolean
LANGUAGE sql STABLE AS $$
	SELECT (
		coalesce(sum(amount), 0) + queued_amount > trib.store_quota('queued', node)
		OR coalesce(sum(amount) FILTER (WHERE earlier_of = of), 0) + queued_amount
			> trib.store_quota('queued_per_card', node)
	) IS NOT TRUE
	FROM trib.queued_pin
	WHERE store = node AND order_no <> queued_order AND earlier_at > now() - interval '30 days'
$$;

-- The same for the member code of a queued order, within 24 hours. A stolen host could otherwise present the codes of
-- 30 days at once, each within the limit of its own day.
CREATE OR REPLACE FUNCTION trib.has_room_for_queued_code(of uuid, code_s bigint, node integer, queued_amount bigint)
RETURNS boolean
LANGUAGE sql STABLE AS $$
	SELECT (
		coalesce(sum(amount), 0) + queued_amount > trib.store_quota('queued', node)
		OR coalesce(sum(amount) FILTER (WHERE account = of), 0) + queued_amount
			> trib.store_quota('queued_per_card', node)
	) IS NOT TRUE
	FROM trib.code_use
	WHERE queued_at > now() - interval '1 day' AND trib.store_of(holder) = node
		AND (account, made_s) <> (of, code_s)
$$;

-- Returns what trib.try_pin() returns, for the sealed PIN of a queued order, which a store may send with many wants
-- (SF3). Once it was wrong, it stays so, and is not counted again. The verdict is 5 if `shortfall` exceeds what is left
-- of the order's amount. A right PIN resets no count, because a stolen host could send it between its guesses. With
-- `is_earlier`, the PIN is one of trib.earlier_pin, and the verdict is 6 beyond its bounds.
CREATE OR REPLACE FUNCTION trib.try_queued_pin(
	of uuid, node integer, incarnation_no integer, asked bigint, is_right boolean,
	queued_order text, queued_amount bigint, shortfall bigint, is_earlier boolean,
	OUT verdict integer, OUT in_a_row integer, OUT lock_ms bigint
)
LANGUAGE plpgsql AS $$
BEGIN
	IF EXISTS (SELECT FROM trib.queued_pin WHERE store = node AND order_no = queued_order AND is_wrong) THEN
		verdict := 2;
		in_a_row := (SELECT failures FROM trib.pin_count WHERE account = of);
		RETURN;
	ELSIF is_earlier AND (
		NOT trib.has_room_for_earlier_pin(of, node, queued_order, queued_amount)
		OR EXISTS ( -- the order would count for that other account
			SELECT FROM trib.queued_pin
			WHERE (store, order_no) = (node, queued_order) AND earlier_of <> ALL (trib.kin(of))
		)
	) THEN
		verdict := 6;
		RETURN;
	END IF;

	SELECT t.verdict, t.in_a_row, t.lock_ms
	INTO verdict, in_a_row, lock_ms
	FROM trib.try_pin(of, node, incarnation_no, asked, is_right, true) t;

	IF verdict IN (1, 2) THEN -- right, wrong
		INSERT INTO trib.queued_pin AS q (store, order_no, amount, is_wrong, earlier_of, earlier_at)
		VALUES (
			node, queued_order, queued_amount, NOT is_right,
			CASE WHEN is_earlier AND is_right THEN of END, CASE WHEN is_earlier AND is_right THEN now() END
		)
		ON CONFLICT (store, order_no) DO UPDATE
		SET amount = greatest(q.granted, least(q.amount, excluded.amount)), is_wrong = excluded.is_wrong,
			earlier_of = coalesce(q.earlier_of, excluded.earlier_of),
			earlier_at = coalesce(q.earlier_at, excluded.earlier_at)
		RETURNING CASE WHEN is_right AND q.granted + shortfall > q.amount THEN 5 ELSE verdict END
		INTO verdict;
	END IF;
END
$$;

-- Lets a damaged or restored host fetch value again for the queued orders that are not booked. The incarnation that
-- ends may have got their grants without using them. HQ cannot verify that, so it does this only once for an order
-- (SF3), and only if trib.order_key has all of the store's booked orders.
CREATE OR REPLACE FUNCTION trib.renew_queued_pins(node integer) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
	UPDATE trib.queued_pin q
	SET granted = 0, is_renewed = true
	WHERE store = node AND granted > 0 AND NOT is_renewed
		AND NOT EXISTS (SELECT FROM trib.report_backlog b WHERE b.store = node)
		AND NOT EXISTS (SELECT FROM trib.order_key k WHERE k.key = trib.key_of(q.order_no) AND k.store = node);
END
$$;

-- Adds granted slices to their queued orders. The arrays are the stores, the orders and the fen. Raises TB002 if an
-- order would get more than its amount.
CREATE OR REPLACE FUNCTION trib.count_queued_grants(integer[], bytea[], bigint[]) RETURNS void LANGUAGE sql AS $$
	WITH grants AS (
		SELECT store, order_no, sum(fen) AS fen
		FROM unnest($1, $2, $3) AS x(store, order_no, fen)
		GROUP BY store, order_no
	), counted AS (
		UPDATE trib.queued_pin q
		SET granted = q.granted + g.fen
		FROM grants g
		WHERE (q.store, q.order_no) = (g.store, convert_from(g.order_no, 'UTF8'))
		RETURNING q.granted, q.amount
	)
	SELECT trib.refuse('queued_pin_used_up')
	FROM counted
	WHERE granted > amount
$$;

-- Books what entries say about PINs, in their order. The arrays are the accounts, stores, counts, times and sealed
-- PINs. An entry whose count is null opens an account with a PIN (B50). Any other entry reports its store's count of
-- wrong PINs, which is accepted only from the home and the usual store. Returns a row for each entry that queues a
-- notification. Raises what trib.count_added_pin() raises.
CREATE OR REPLACE FUNCTION trib.note_pins(uuid[], integer[], bigint[], timestamptz[], bytea[])
RETURNS SETOF boolean
LANGUAGE plpgsql AS $$
DECLARE
	d record;
BEGIN
	FOR d IN
		SELECT x.*
		FROM unnest($1, $2, $3, $4, $5) WITH ORDINALITY AS x(account, store, counted, at, sealed, n)
		JOIN trib.account a USING (account)
		WHERE CASE WHEN counted IS NULL THEN NOT a.has_pin ELSE store IN (a.home_store, a.usual_store) END
		ORDER BY n
	LOOP
		IF d.counted IS NULL THEN
			PERFORM trib.count_added_pin(d.store, d.account, d.at);
			PERFORM trib.keep_earlier_pin(d.account, least(d.at, now()));
			UPDATE trib.account
			SET has_pin = true, pin_sealed = d.sealed
			WHERE account = d.account AND NOT has_pin;
			PERFORM trib.notify_holders(d.account);
			RETURN NEXT true;
		ELSIF trib.count_pin(d.account, d.counted > 0, d.at, d.store, d.counted) THEN
			RETURN NEXT true;
		END IF;
	END LOOP;
END
$$;

-- Returns how many existing cards a store has given a PIN by opening them again, from a day before `moment` on. Those
-- of a revoked host do not count.
CREATE OR REPLACE FUNCTION trib.added_pins(node integer, moment timestamptz) RETURNS bigint LANGUAGE sql STABLE AS $$
	SELECT count(*)
	FROM trib.pin_added p
	JOIN trib.incarnation i USING (store, incarnation)
	WHERE store = node AND i.state <> 'revoked' AND p.at > moment - interval '1 day'
$$;

-- Counts that a store has given a PIN to an existing card. Raises TB002 beyond the quota `added_pins`, because one host
-- could otherwise lock every card that has no PIN. The store's own date is used only during recovery from a restore,
-- when many days are booked at once.
CREATE OR REPLACE FUNCTION trib.count_added_pin(node integer, of uuid, dated timestamptz)
RETURNS void
LANGUAGE sql AS $$
	INSERT INTO trib.pin_added
	SELECT node, of,
		(SELECT max(incarnation) FROM trib.incarnation WHERE store = node),
		CASE WHEN is_restored THEN least(dated, now()) ELSE now() END
	FROM trib.chain
	ON CONFLICT DO NOTHING;

	SELECT trib.refuse('added_pins_used_up')
	FROM trib.pin_added
	WHERE store = node AND account = of AND trib.added_pins(node, at) > trib.store_quota('added_pins', node)
$$;

-- Returns an account's credential stamp: a hash of all that ends its passes (MC5). No part returns to an earlier value,
-- except by a restore, and that raises `hq_epoch`. Returns null if the account is unknown, merged, closed, blocked or
-- forgotten, and while a block is due. `no + 0` keeps the planner from reading the decisions of all accounts.
CREATE OR REPLACE FUNCTION trib.credential_stamp(of uuid)
RETURNS bytea
LANGUAGE plpgsql STABLE SET enable_seqscan = off SET jit = off SET plan_cache_mode = force_generic_plan AS $$
DECLARE
	kin uuid[] := trib.kin(of);
	pin bytea;
	k record;
	has_active_card boolean := false;
	n_decisions bigint := 0;
	last_decision bigint;
	last_opt_out timestamptz;
	hq_epoch bigint;
	token bytea;
BEGIN
	SELECT pin_sealed INTO pin FROM trib.account WHERE account = of AND merged_into IS NULL AND status = 'active';
	IF NOT FOUND THEN
		RETURN NULL;
	END IF;

	FOR k IN SELECT card, state FROM trib.cards_of(of, kin) LOOP
		IF k.state = 0 THEN -- `active`, so no block is due
			has_active_card := true;
		ELSIF EXISTS (SELECT FROM trib.card_due WHERE account = k.card AND what = 'block') THEN
			RETURN NULL;
		END IF;
	END LOOP;
	PERFORM FROM trib.member_forgotten WHERE account = ANY (kin);
	IF NOT has_active_card OR (CASE WHEN FOUND THEN trib.is_forgotten(of) IS NOT FALSE END) THEN
		RETURN NULL;
	END IF;

	SELECT count(*), max(no + 0)
	INTO n_decisions, last_decision
	FROM trib.card_decision
	WHERE account = ANY (kin) AND action IN ('block', 'replace', 'link', 'merge', 'pin');
	SELECT max(at) FILTER (WHERE kind IN ('erasure', 'phone'))
	INTO last_opt_out
	FROM trib.member_opt_out
	WHERE account = ANY (kin);
	SELECT c.hq_epoch INTO hq_epoch FROM trib.chain c;
	SELECT token_hash INTO token FROM trib.hq_user WHERE name = '(crm)';
	RETURN sha256(convert_to(format(
		'%s %s %s %s %s %s %s', of, hq_epoch, encode(token, 'hex'), encode(pin, 'hex'), n_decisions,
		last_decision, extract(epoch FROM last_opt_out)
	), 'UTF8'));
END
$$;

-- Returns what trib-hq needs to make or check a member code; all null for an unknown account. `tagged_holder` is the
-- host that gets a tag. There is none on a day when another host may have counted the limit already (MC3).
CREATE OR REPLACE FUNCTION trib.code_facts(of uuid, OUT stamp text, OUT account_type text, OUT tagged_holder integer)
LANGUAGE plpgsql STABLE SET enable_seqscan = off SET jit = off SET plan_cache_mode = force_generic_plan AS $$
BEGIN
	SELECT encode(trib.credential_stamp(of), 'hex'), a.account_type, (
		SELECT trib.holder_of(store, i.incarnation)
		FROM trib.incarnation i
		JOIN trib.store s USING (store)
		WHERE store = coalesce(a.usual_store, a.home_store) AND store > 0 AND s.code <> 'ONLINE'
			AND i.state = 'active' AND i.fence_due IS NULL
			AND (i.incarnation = 1 OR trib.chain_day(i.created_at) <> trib.chain_today())
			AND (a.usual_moved_on IS NULL OR a.usual_moved_on <> trib.chain_today())
	)
	INTO stamp, account_type, tagged_holder
	FROM trib.account a
	WHERE a.account = of;
END
$$;

-- Returns the fen that an account's codes of a day have counted, except the code that was made at `but_s`. Online
-- orders count with them, except those `by_pin`, which have their own sum.
CREATE OR REPLACE FUNCTION trib.counted_by_codes(of uuid, of_day date, but_s bigint, by_pin boolean DEFAULT false)
RETURNS bigint
LANGUAGE plpgsql STABLE AS $$
DECLARE
	kin uuid[] := trib.kin(of);
BEGIN
	RETURN (
		SELECT coalesce(sum(counted) FILTER (WHERE day = of_day AND (account, made_s) <> (of, but_s)), 0)
		FROM trib.code_use
		WHERE account = ANY (kin) AND is_by_pin = by_pin
	);
END
$$;

-- Binds a code with a right tag to its order (MC3). Returns false if the code has another order, or if the order with
-- `shortfall` more fen of grants would exceed the day's limit `most`. With `needs_grant`, the store can sell only after
-- a grant, so only that counts the order. It locks nothing, because only the writer of the books calls it.
CREATE OR REPLACE FUNCTION trib.use_code(
	of uuid, code_s bigint, asker integer, code_order text, order_amount bigint, shortfall bigint,
	needs_grant boolean, most bigint, is_queued boolean
)
RETURNS boolean
LANGUAGE plpgsql AS $$
DECLARE
	-- The code of a queued order counts on its own day. Any other is at most five minutes old.
	today date := least(trib.chain_today(), trib.chain_day(to_timestamp(code_s + 300)));
	used trib.code_use := (SELECT u FROM trib.code_use u WHERE account = of AND made_s = code_s);
	room bigint := most - trib.counted_by_codes(of, coalesce(used.day, today), code_s);
BEGIN
	IF (used.holder, used.order_no) <> (asker, code_order)
		OR most = 0 OR order_amount NOT BETWEEN 0 AND room OR shortfall > room - coalesce(used.granted, 0)
	THEN
		RETURN false;
	END IF;

	-- A call deletes more old rows than it adds, but few, because a till waits. A queued order's code is
	-- accepted for 30 days.
	DELETE FROM trib.code_use
	WHERE ctid = ANY (ARRAY(SELECT ctid FROM trib.code_use WHERE day < today - 32 ORDER BY day LIMIT 10));

	INSERT INTO trib.code_use AS u (account, made_s, holder, order_no, day, code_limit, amount, counted, queued_at)
	VALUES (
		of, code_s, asker, code_order, today, most, order_amount, order_amount * (NOT needs_grant)::integer,
		CASE WHEN is_queued THEN now() END
	)
	ON CONFLICT (account, made_s) DO UPDATE
	SET code_limit = most, amount = order_amount, counted = greatest(u.counted, excluded.counted);
	RETURN true;
END
$$;

-- OD8 Lets the host `asker` take `fen` of the account for one online order, within ten minutes. `key` is from
-- online_order_key(), and `pass_limit` is null if the member has entered the PIN. Returns 'ok' or 'over_limit'. The
-- order counts only when the host uses this, so one that is never paid costs none of the limit.
CREATE OR REPLACE FUNCTION trib.authorize_order(
	of uuid, key bigint, asker integer, its_order text, fen bigint, pass_limit bigint, its_stamp bytea
)
RETURNS text
LANGUAGE plpgsql AS $$
DECLARE
	by_pin boolean := pass_limit IS NULL;
	today date := trib.chain_today();
	most bigint := coalesce(pass_limit, trib.store_quota('ordered_per_account', trib.store_of(asker)), 1e15);
BEGIN
	-- The second bound keeps a compromised trib-crm from filling the table.
	IF most = 0 OR fen > most - trib.counted_by_codes(of, today, key, by_pin)
		OR (SELECT count(*) FROM trib.code_use WHERE account = of AND made_s < 0 AND day = today) >= 100
	THEN
		RETURN 'over_limit';
	END IF;
	DELETE FROM trib.code_use
	WHERE ctid = ANY (ARRAY(
		SELECT ctid FROM trib.code_use WHERE day < today - 32 ORDER BY day LIMIT 10 FOR UPDATE SKIP LOCKED
	));

	INSERT INTO trib.code_use (
		account, made_s, holder, order_no, day, code_limit, amount, counted, until, stamp, is_by_pin
	)
	VALUES (of, key, asker, its_order, today, most, fen, 0, now() + interval '10 minutes', its_stamp, by_pin)
	ON CONFLICT (account, made_s) DO NOTHING;
	RETURN 'ok';
END
$$;

-- As trib.use_code(), for an order of trib.authorize_order(). What ends a pass ends its authorisations too (MC5).
CREATE OR REPLACE FUNCTION trib.use_authorization(
	of uuid, key bigint, asker integer, its_order text, fen bigint, shortfall bigint, needs_grant boolean
)
RETURNS boolean
LANGUAGE plpgsql AS $$
BEGIN
	UPDATE trib.code_use u
	SET counted = CASE WHEN needs_grant THEN counted ELSE amount END
	WHERE (account, made_s, holder, order_no) = (of, key, asker, its_order) AND now() < until
		AND stamp = trib.credential_stamp(of) AND fen <= amount AND shortfall <= amount - granted
		AND amount <= code_limit - trib.counted_by_codes(of, day, key, is_by_pin);
	RETURN FOUND;
END
$$;

-- Counts grants against their codes. The arrays are the accounts, the codes' times and the fen. Raises TB002 if an
-- account would exceed the day's limit, or if trib.use_code() has not accepted a code. trib-hq reads the message.
CREATE OR REPLACE FUNCTION trib.count_code_grants(uuid[], bigint[], bigint[]) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	g record;
	u trib.code_use;
BEGIN
	FOR g IN SELECT * FROM unnest($1, $2, $3) AS x(account, made_s, fen) LOOP
		UPDATE trib.code_use
		SET granted = granted + g.fen, counted = greatest(counted, amount, granted + g.fen)
		WHERE account = g.account AND made_s = g.made_s
		RETURNING *
		INTO u;

		IF NOT FOUND OR u.until IS NOT NULL AND u.granted > u.amount
			OR u.counted + trib.counted_by_codes(u.account, u.day, u.made_s, u.is_by_pin) > u.code_limit
		THEN
			PERFORM trib.refuse('code_limit_used_up');
		END IF;
	END LOOP;
END
$$;
