-- A shop's block counts from its booking on, since the shop then forgets it.
CREATE OR REPLACE FUNCTION trib.cards_of(of uuid) RETURNS SETOF trib.card_state LANGUAGE plpgsql STABLE
SET enable_seqscan = off SET plan_cache_mode = force_generic_plan AS $$
DECLARE
	kin uuid[] := trib.kin(of);
BEGIN
	RETURN QUERY SELECT c.card, c.account, greatest(c.state, (SELECT 1::smallint FROM trib.card_due d
			WHERE d.account = c.card AND d.what = 'block' LIMIT 1)),
		c.no, coalesce(c.since, a.opened_at), coalesce(c.masked, a.card_no_masked, '')
		FROM trib.card_state c LEFT JOIN trib.account a ON a.account = c.card WHERE c.account = ANY (kin);
	IF NOT FOUND THEN
		RETURN QUERY SELECT of, of, 0::smallint, 0::bigint, opened_at, card_no_masked
			FROM trib.account WHERE account = of;
	END IF;
END $$;

-- What people are told of an account: it is blocked while all its cards are, and closed once it is merged.
CREATE OR REPLACE FUNCTION trib.status_of(of uuid) RETURNS text LANGUAGE sql STABLE AS $$
	SELECT CASE WHEN merged_into IS NOT NULL THEN 'closed'
		WHEN EXISTS (SELECT FROM trib.cards_of(of) WHERE state = 0) THEN status ELSE 'blocked' END
	FROM trib.account WHERE account = of
$$;

-- Its cards as lines for an account's facts.
CREATE OR REPLACE FUNCTION trib.card_lines(of uuid) RETURNS text LANGUAGE plpgsql STABLE AS $$
BEGIN
	RETURN (SELECT string_agg(concat_ws(' ', replace(card::text, '-', ''), state, no, masked), E'\n')
		FROM trib.cards_of(of));
END $$;

-- What each store holds of these accounts, or is about to get. Store 0 is the pool.
CREATE OR REPLACE FUNCTION trib.held_by(accounts uuid[])
RETURNS TABLE (store integer, principal bigint, bonus bigint, points bigint) LANGUAGE sql STABLE AS $$
	SELECT store, sum(principal * (unit = 1)::integer)::bigint, sum(bonus)::bigint,
		sum(principal * (unit = 2)::integer)::bigint
	FROM (SELECT trib.store_of(node) AS store, unit, principal, bonus FROM trib.holding WHERE account = ANY ($1)
		UNION ALL SELECT store, unit, principal, bonus FROM trib.transit WHERE account = ANY ($1)) h
	WHERE principal + bonus > 0 GROUP BY store
$$;

CREATE OR REPLACE FUNCTION trib.held_json(accounts uuid[]) RETURNS jsonb LANGUAGE sql STABLE AS $$
	SELECT coalesce(jsonb_agg(jsonb_build_object('store', trib.party_name(store), 'amount', principal + bonus,
		'principal', principal, 'bonus', bonus, 'points', points) ORDER BY store), '[]') FROM trib.held_by($1)
$$;

CREATE OR REPLACE FUNCTION trib.tell(node integer, of uuid) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
	INSERT INTO trib.facts_due AS f SELECT node, account FROM trib.account WHERE account = of
		ON CONFLICT (store, account) DO UPDATE SET turn = f.turn + 1;
END $$;

-- All other shops have nothing to spend, and hear of it when they ask for value.
CREATE OR REPLACE FUNCTION trib.tell_holders(of uuid) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
	PERFORM trib.tell(s.store, of) FROM (SELECT home_store FROM trib.account WHERE account = of
		UNION SELECT trib.store_of(node) FROM trib.holding WHERE account = of
		UNION SELECT trib.store_of(node) FROM trib.points_debt WHERE account = of
		UNION SELECT trib.store_of(holder) FROM trib.card_told WHERE account = of
		UNION SELECT store FROM trib.transit WHERE account = of) s(store) WHERE s.store <> 0;
END $$;

-- B82: whatever headquarters itself puts into the pool, it has the account's home told.
CREATE OR REPLACE FUNCTION trib.sweep_if_leaving() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
	INSERT INTO trib.card_due (what, account) SELECT 'sweep', account FROM trib.account
		WHERE account = NEW.account AND (merged_into IS NOT NULL OR is_sent_back);
	RETURN NULL;
END $$;

CREATE OR REPLACE FUNCTION trib.changes_in_a_day(node integer, are_blocks boolean) RETURNS bigint LANGUAGE sql STABLE AS $$
	SELECT count(*) FROM trib.card_decision WHERE store = node AND action <> 'debt' AND (action = 'block') = are_blocks
		AND at BETWEEN now() - interval '1 day' AND now() + interval '1 day'
$$;

-- Shops have blocked cards (`points` is 0) or returned debt. One box must not block the whole chain's cards.
CREATE OR REPLACE FUNCTION trib.note_card_entries(uuid[], integer[], bigint[], bigint[], text[]) RETURNS SETOF boolean
LANGUAGE plpgsql AS $$
DECLARE
	d record;
BEGIN
	FOR d IN SELECT *, trib.store_of(holder) AS store, concat_ws(' ', 'entry', holder, seq) AS request
			FROM unnest($1, $2, $3, $4, $5) AS x(id, holder, seq, points, operator) LOOP
		IF d.points = 0 AND 200 <= trib.changes_in_a_day(d.store, true)
				+ (SELECT count(*) FROM trib.card_due WHERE what = 'block' AND holder = d.holder) THEN
			INSERT INTO trib.exception (kind, store, evidence) SELECT 'too_many_blocks', d.store,
				jsonb_build_object('incarnation', (d.holder >> 20) + 1, 'from_seq', d.seq) WHERE NOT EXISTS (
				SELECT FROM trib.exception WHERE kind = 'too_many_blocks' AND store = d.store AND state = 'open');
			CONTINUE;
		END IF;
		INSERT INTO trib.card_due (what, account, holder, points, request, by) VALUES (
			CASE d.points WHEN 0 THEN 'block' ELSE 'debt' END, d.id, d.holder, d.points, d.request, d.operator);
		RETURN NEXT true;
	END LOOP;
END $$;

-- An entry of an account of B81 is booked. `paid_with` is the card, or zeroes if it took no value or points.
-- True: something has become due.
CREATE OR REPLACE FUNCTION trib.note_cards(first trib.card_state, life integer, at_seq bigint, paid_with uuid) RETURNS boolean
LANGUAGE plpgsql AS $$
DECLARE
	c trib.card_state := (SELECT x FROM trib.card_state x WHERE card = paid_with);
	is_new boolean;
BEGIN
	-- Without a card of its own, the account counts as blocked since the last of them is.
	IF paid_with <> '00000000-0000-0000-0000-000000000000' AND c.account IS DISTINCT FROM first.account THEN
		SELECT * INTO c FROM trib.cards_of(first.account) ORDER BY card <> paid_with, state <> 0, since DESC LIMIT 1;
	END IF;
	IF c.state <> 0 THEN
		INSERT INTO trib.exception (kind, store, account, evidence)
		SELECT 'blocked_card_used', e.store, first.card, jsonb_build_object('incarnation', e.incarnation,
			'seq', e.seq, 'order_no', e.order_no, 'amount', e.amount, 'at', e.at, 'blocked_at', c.since)
		FROM trib.entry_at(trib.store_of(life), (life >> 20) + 1, at_seq) e WHERE e.at >= c.since;
	END IF;
	IF (SELECT is_sent_back FROM trib.account WHERE account = first.card) THEN
		INSERT INTO trib.exception (kind, store, account, evidence)
		SELECT 'paid_in_after_back', a.old_system, a.account, jsonb_build_object('kind', trib.kind_name(e.kind),
			'txn', concat_ws('-', trib.party_name(e.store), e.incarnation, e.seq), 'amount', e.amount)
		FROM trib.account a, trib.entry_at(trib.store_of(life), (life >> 20) + 1, at_seq) e
		WHERE a.account = first.card AND e.kind IN (35, 37, 51);
	END IF;
	INSERT INTO trib.card_told VALUES (first.card, life) ON CONFLICT DO NOTHING;
	is_new := FOUND;
	PERFORM trib.tell(trib.store_of(life), first.card) WHERE is_new;
	INSERT INTO trib.card_due (what, account)
		SELECT CASE WHEN merged_into IS NULL AND NOT is_sent_back THEN 'merge' ELSE 'sweep' END, account
		FROM trib.account WHERE account = first.card
		AND (merged_into IS NOT NULL OR is_sent_back OR first.account <> first.card);
	RETURN is_new OR FOUND;
END $$;

-- Only an account that is nothing but this one card of the old system can go back to it. A lost card would pay there.
CREATE OR REPLACE FUNCTION trib.can_go_back(of uuid) RETURNS boolean LANGUAGE sql STABLE AS $$
	SELECT EXISTS (SELECT FROM trib.taken t JOIN trib.account a USING (account)
		WHERE t.card = of AND t.account = of AND NOT t.is_waiting AND NOT a.is_sent_back)
		AND cardinality(trib.kin(of)) = 1
		AND NOT EXISTS (SELECT FROM trib.cards_of(of) WHERE card = of AND state <> 0)
		AND NOT EXISTS (SELECT FROM trib.taken WHERE account = of AND account <> card)
$$;

-- The entries of one account keep their order, and wait for the shops' entries that they build on.
CREATE OR REPLACE VIEW trib.card_redo_ready AS SELECT r.no, r.bytes, r.old_key FROM trib.card_redo r
	WHERE r.no = (SELECT min(o.no) FROM trib.card_redo o WHERE o.account = r.account)
	AND cardinality(r.accounts) = (SELECT count(*) FROM trib.account a WHERE a.account = ANY (r.accounts))
	AND NOT EXISTS (SELECT FROM unnest(r.lots) l WHERE NOT EXISTS (SELECT FROM trib.holding h
		WHERE h.account = r.account AND h.lot = l & ~(1::bigint << 62)));

-- trib-hq asks this often, and mostly there is nothing.
CREATE OR REPLACE FUNCTION trib.card_work(OUT has_redo boolean, OUT has_due boolean, OUT has_placing boolean)
LANGUAGE plpgsql STABLE SET enable_seqscan = off SET jit = off AS $$
BEGIN
	has_redo := (SELECT min(no) FROM trib.card_redo) IS NOT NULL;
	IF has_redo THEN
		has_redo := EXISTS (SELECT FROM trib.card_redo_ready);
	END IF;
	has_due := (SELECT min(id) FROM trib.card_due) IS NOT NULL;
	has_placing := (SELECT min(store) FROM trib.place_due) IS NOT NULL;
END $$;

-- The next rows of card_due. `what` is null where nothing is left to do.
CREATE OR REPLACE FUNCTION trib.next_card_dues(most integer) RETURNS TABLE (id bigint, what text, account uuid, root uuid,
	holder integer, points bigint, request text, by text, reason text, pin bytea, slices text)
LANGUAGE sql STABLE AS $$
	SELECT d.id, CASE WHEN d.n = 1 AND CASE d.what
			WHEN 'merge' THEN a.merged_into IS NULL AND r.account <> d.account
			WHEN 'send_back' THEN trib.can_go_back(d.account)
			WHEN 'sweep' THEN a.merged_into IS NOT NULL OR a.is_sent_back
			ELSE NOT EXISTS (SELECT FROM trib.card_decision x WHERE x.request = d.request) END THEN d.what END,
		d.account, coalesce(r.account, d.account), CASE d.what WHEN 'sweep' THEN a.old_system
			WHEN 'debt' THEN trib.collector(trib.store_of(d.holder)) ELSE d.holder END,
		d.points, d.request, d.by, d.reason, CASE WHEN a.has_pin AND NOT r.has_pin -- but no PIN of a finder's
			AND (SELECT state FROM trib.card_state WHERE card = d.account) = 0 THEN coalesce(a.pin_sealed, '') END,
		(SELECT string_agg(concat_ws(' ', lot, unit, least(principal, 1000000000000), least(bonus, 1000000000000)), ' ')
			FROM (SELECT * FROM trib.holding h WHERE d.what = 'sweep' AND h.account = d.account AND node = 0
				AND (principal | bonus) > 0 LIMIT 64) s)
	FROM (SELECT *, row_number() OVER (PARTITION BY what, account, request) AS n
		FROM (SELECT * FROM trib.card_due ORDER BY what <> 'block', id LIMIT most) x) d
	LEFT JOIN trib.account a USING (account) LEFT JOIN trib.account r ON r.account = trib.account_of(d.account)
	ORDER BY d.id
$$;

-- What the books know of rows of the old system.
CREATE OR REPLACE FUNCTION trib.find_taken(rows jsonb) RETURNS TABLE (store integer, card uuid, account uuid, has_pin boolean,
	tier text, is_waiting boolean, is_sent_back boolean, taken_store integer, principal bigint, bonus bigint,
	points bigint, back_principal bigint, back_bonus bigint, back_points bigint, held_by jsonb,
	is_unsettled boolean, is_forgotten boolean)
LANGUAGE sql STABLE AS $$
	SELECT x.store, x.card, a.account, a.has_pin, a.tier, t.is_waiting, a.is_sent_back, t.store, t.principal,
		t.bonus, t.points, t.back_principal, t.back_bonus, t.back_points,
		CASE WHEN a.is_sent_back THEN trib.held_json(ARRAY[a.account]) END,
		CASE WHEN a.is_sent_back THEN a.account IN (SELECT account FROM trib.exception
			WHERE kind = 'paid_in_after_back' AND state = 'open') END,
		(SELECT true FROM trib.member_forgotten g WHERE g.account = a.account)
	FROM (SELECT r.n, s.store, coalesce((SELECT k.card FROM trib.taken k WHERE k.old_key = r.key LIMIT 1), r.card) AS card
		FROM jsonb_to_recordset(rows) AS r(n integer, card uuid, key uuid, code text)
		LEFT JOIN trib.store s USING (code) OFFSET 0) x
	LEFT JOIN trib.taken t ON t.card = x.card LEFT JOIN trib.card_state c ON c.card = x.card
	LEFT JOIN trib.account f ON f.account = coalesce(c.account, x.card)
	LEFT JOIN trib.account a ON a.account = coalesce(f.merged_into, f.account) ORDER BY x.n
$$;

CREATE OR REPLACE FUNCTION trib.set_card(i trib.card_item, hash uuid, to_state integer) RETURNS void LANGUAGE sql AS $$
	INSERT INTO trib.card_state AS c VALUES (hash, i.account, to_state, i.no, to_timestamp(i.at_ms / 1000.0))
	ON CONFLICT (card) DO UPDATE SET no = greatest(c.no, i.no),
		state = CASE WHEN to_state = 2 OR c.state <> 2 AND c.no < i.no THEN to_state ELSE c.state END,
		since = CASE WHEN (c.state = 0) = (to_state = 0) OR c.no > i.no THEN c.since ELSE excluded.since END
$$;

CREATE OR REPLACE FUNCTION trib.link_card(i trib.card_item) RETURNS void LANGUAGE sql AS $$
	SELECT trib.set_card(i, i.new_card, 0);
	UPDATE trib.card_state SET account = i.account, masked = i.masked WHERE card = i.new_card;
	INSERT INTO trib.card VALUES (i.card_no, trib.root(i.account)) ON CONFLICT DO NOTHING;
	INSERT INTO trib.card_due (what, account) SELECT 'merge', account FROM trib.account WHERE account = i.new_card
$$;

CREATE OR REPLACE FUNCTION trib.merge_accounts(gone uuid, stays uuid) RETURNS void LANGUAGE sql AS $$
	UPDATE trib.account SET merged_into = stays WHERE account = ANY (trib.kin(gone));
	UPDATE trib.card SET account = stays WHERE account = gone;
	INSERT INTO trib.card_state VALUES (stays, stays) ON CONFLICT DO NOTHING;
	INSERT INTO trib.card_due (what, account) VALUES ('sweep', gone);
	INSERT INTO trib.review_due (account) VALUES (stays) ON CONFLICT (account) DO NOTHING;
	SELECT trib.tell_holders(gone)
$$;

CREATE OR REPLACE FUNCTION trib.change_card(i trib.card_item) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	stays uuid := coalesce(i.into_account, i.account);
BEGIN
	INSERT INTO trib.card_state VALUES (i.account, i.account) ON CONFLICT DO NOTHING;
	PERFORM trib.set_card(i, i.card, n - 1) FROM array_position('{unblock, block, replace}', i.what) n WHERE n > 0;
	PERFORM trib.link_card(i) WHERE i.new_card IS NOT NULL;
	PERFORM trib.merge_accounts(trib.root(i.account), trib.root(stays)) WHERE trib.root(i.account) <> trib.root(stays);
	IF i.pin IS NOT NULL THEN
		UPDATE trib.account SET has_pin = true, pin_sealed = i.pin, pin_no = i.no
			WHERE account = stays AND coalesce(pin_no, 0) < i.no;
		UPDATE trib.pin_count SET failures = 0 WHERE account = stays;
	END IF;
	IF i.what = 'send_back' THEN
		UPDATE trib.account SET is_sent_back = true, old_system = (SELECT store FROM trib.taken WHERE card = i.card)
			WHERE account = i.account;
		INSERT INTO trib.card_due (what, account) VALUES ('sweep', i.account);
	END IF;
	IF i.asker IS NOT NULL THEN
		INSERT INTO trib.card_told SELECT i.account, h FROM trib.collector(i.asker) h WHERE h > 0 ON CONFLICT DO NOTHING;
	END IF;
	PERFORM trib.tell_holders(trib.root(stays));
END $$;

-- Add to the pool of an account, which gets the lot's terms from `like_account` (B83). A credit lot has its lot's
-- terms, but for gift and last days. Returns whether the pool is not below zero.
CREATE OR REPLACE FUNCTION trib.add_to_pool(of uuid, like_account uuid, of_lot bigint, p bigint, b bigint) RETURNS boolean
LANGUAGE plpgsql AS $$
DECLARE
	t trib.holding := (SELECT h FROM trib.holding h WHERE of_lot > 0 AND account = like_account
		AND lot = of_lot & ~(1::bigint << 62) AND node = trib.lot_holder(of_lot));
BEGIN
	SELECT of, 0, 0, 0 INTO t.account, t.principal, t.bonus, t.moved;
	INSERT INTO trib.holding SELECT t.* WHERE of_lot > 0 ON CONFLICT DO NOTHING;
	IF t.lot <> of_lot THEN
		SELECT t.issued_principal + t.issued_bonus, 0, NULL, NULL
			INTO t.issued_principal, t.issued_bonus, t.expires, t.principal_expires;
	END IF;
	INSERT INTO trib.holding AS h (node, account, lot, unit, principal, bonus, issuer, expires, issued_at,
		issued_principal, issued_bonus, principal_expires, excess)
	VALUES (0, of, of_lot, coalesce(t.unit, 2), p, b, coalesce(t.issuer, 0), t.expires, t.issued_at,
		coalesce(t.issued_principal, 0), coalesce(t.issued_bonus, 0), t.principal_expires, t.excess)
	ON CONFLICT (account, lot, node, unit) DO UPDATE SET principal = h.principal + p, bonus = h.bonus + b
	RETURNING * INTO t;
	INSERT INTO trib.pool_expiry SELECT next, of, of_lot FROM least(CASE WHEN b > 0 THEN t.expires END,
		CASE WHEN p > 0 THEN t.principal_expires END) next WHERE next IS NOT NULL ON CONFLICT DO NOTHING;
	RETURN (t.principal | t.bonus) >= 0;
END $$;

-- Slices {lot, principal, bonus} leave an account, for another one or for the old system. What is booked again
-- may take the pool below zero, as a grant does (B61).
CREATE OR REPLACE FUNCTION trib.sweep(i trib.card_item) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	s bigint[];
BEGIN
	FOREACH s SLICE 1 IN ARRAY i.slices LOOP
		IF NOT trib.add_to_pool(i.account, i.account, s[1], -s[2], -s[3]) AND i.is_again IS NOT TRUE THEN
			PERFORM trib.refuse('the pool has less than was read');
		END IF;
		PERFORM trib.add_to_pool(i.into_account, i.account, s[1], s[2], s[3]) WHERE i.into_account IS NOT NULL;
		UPDATE trib.taken SET back_principal = back_principal + s[2] * (s[1] > 0)::integer,
			back_bonus = back_bonus + s[3], back_points = back_points + s[2] * (s[1] < 0)::integer
			WHERE card = i.account AND i.into_account IS NULL;
	END LOOP;
	INSERT INTO trib.card_due (what, account) SELECT 'sweep', a FROM unnest(ARRAY[i.account, i.into_account]) a
		WHERE a IS NOT NULL; -- there may be more, or the other one was merged too
	PERFORM trib.tell_holders(coalesce(i.into_account, i.account));
END $$;

CREATE OR REPLACE FUNCTION trib.move_debt(i trib.card_item) RETURNS void LANGUAGE sql AS $$
	UPDATE trib.account SET points_owed = points_owed + i.points WHERE account = i.into_account;
	INSERT INTO trib.points_debt AS d VALUES (i.into_account, i.holder, i.points, i.points)
		ON CONFLICT (account, node) DO UPDATE SET owed = d.owed + i.points, passed = d.passed + i.points;
	SELECT trib.tell(trib.store_of(i.holder), i.into_account)
$$;

-- The accounts of cards that are taken over. Shops may know those that are there already.
CREATE OR REPLACE FUNCTION trib.issue_accounts(items trib.card_item[]) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	k trib.card_item;
BEGIN
	FOR k IN SELECT i.* FROM unnest(items) i JOIN trib.account a USING (account) ORDER BY i.no LOOP
		UPDATE trib.account SET is_taken_over = true, is_sent_back = false, tier = coalesce(k.tier, tier),
			old_system = CASE WHEN k.is_waiting THEN k.store END, has_member = has_member OR k.has_member
			WHERE account = k.account;
		UPDATE trib.account SET has_pin = true, pin_sealed = k.pin, pin_no = k.no
			WHERE account = k.account AND k.pin IS NOT NULL AND coalesce(pin_no, 0) < k.no;
		PERFORM trib.tell_holders(k.account);
	END LOOP;
	INSERT INTO trib.account (account, account_type, tier, home_store, card_no_masked, opened_at, has_pin, pin_sealed,
		pin_no, has_member, is_taken_over, old_system)
	SELECT i.account, i.account_type, coalesce(i.tier, ''), coalesce(s.heir, i.store), i.masked,
		to_timestamp(i.at_ms / 1000.0), i.pin IS NOT NULL, i.pin, CASE WHEN i.pin IS NOT NULL THEN i.no END,
		i.has_member, true, CASE WHEN i.is_waiting THEN i.store END
	FROM unnest(items) i LEFT JOIN trib.store s USING (store) WHERE i.card_no IS NOT NULL ON CONFLICT DO NOTHING;
	INSERT INTO trib.card SELECT card_no, account FROM unnest(items) WHERE card_no IS NOT NULL ON CONFLICT DO NOTHING;
	INSERT INTO trib.tier_had SELECT account, tier FROM unnest(items) WHERE tier IS NOT NULL ON CONFLICT DO NOTHING;
	INSERT INTO trib.standing AS s (account, tier_no, tier_until, has_bought, holds_to, given, given_until, given_reason)
	SELECT DISTINCT ON (account) account, 1, d.day, true, d.day, tier, d.day, reason
	FROM unnest(items), LATERAL (SELECT date '1970-01-01' + tier_until AS day) d WHERE tier IS NOT NULL
	ORDER BY account, no DESC
	ON CONFLICT (account) DO UPDATE SET tier_no = s.tier_no + 1, holds_to = '-infinity', given = excluded.given,
		given_until = excluded.given_until, given_reason = excluded.given_reason;
END $$;

CREATE OR REPLACE FUNCTION trib.issue(items trib.card_item[]) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
	-- People have given up on the relay with the first entry's note, and it has come back after all.
	INSERT INTO trib.exception (kind, store, account, evidence)
	SELECT 'taken_over_twice', i.store, i.account,
		jsonb_build_object('principal', i.principal, 'bonus', i.bonus, 'points', i.points)
	FROM unnest(items) i WHERE i.is_again AND NOT i.is_waiting AND EXISTS (SELECT FROM trib.taken t
		WHERE (t.card = i.card OR t.old_key = i.old_key) AND t.no > i.no AND NOT t.is_waiting OFFSET 0);
	PERFORM trib.issue_accounts(items);
	INSERT INTO trib.holding AS h (node, account, lot, unit, principal, bonus, issuer, expires, issued_at,
		issued_principal, issued_bonus)
	SELECT 0, account, lot, 1, principal, bonus, store, date '1970-01-01' + expires, to_timestamp(at_ms / 1000.0),
		principal, bonus FROM unnest(items) WHERE lot IS NOT NULL;
	INSERT INTO trib.holding AS h SELECT 0, account, -999912, 2, sum(points), 0, 0, NULL, NULL, 0, 0
		FROM unnest(items) WHERE points > 0 GROUP BY account
		ON CONFLICT (account, lot, node, unit) DO UPDATE SET principal = h.principal + excluded.principal;
	INSERT INTO trib.pool_expiry SELECT date '1970-01-01' + expires, account, lot FROM unnest(items)
		WHERE expires IS NOT NULL;
	INSERT INTO trib.taken SELECT card, account, store, no, is_waiting, coalesce(principal, 0), coalesce(bonus, 0),
		coalesce(points, 0), old_key FROM unnest(items)
	ON CONFLICT (card) DO UPDATE SET (account, store, no, is_waiting, principal, bonus, points, back_principal,
		back_bonus, back_points) = (excluded.account, excluded.store, excluded.no, excluded.is_waiting,
		excluded.principal, excluded.bonus, excluded.points, 0, 0, 0);
	INSERT INTO trib.place_due SELECT store, account FROM unnest(items) WHERE is_placed ON CONFLICT DO NOTHING;
END $$;

-- A card may have been blocked since the facts of its grant were read.
CREATE OR REPLACE FUNCTION trib.placed(node integer, accounts uuid[]) RETURNS void LANGUAGE sql AS $$
	DELETE FROM trib.place_due WHERE store = node AND account = ANY (accounts);
	SELECT trib.tell(node, card) FROM trib.card_state WHERE card = ANY (accounts)
$$;

CREATE OR REPLACE FUNCTION trib.apply_cards(written jsonb) RETURNS void LANGUAGE plpgsql
SET plan_cache_mode = force_generic_plan AS $$
DECLARE
	items trib.card_item[] := ARRAY(SELECT x FROM jsonb_populate_recordset(NULL::trib.card_item, written) x);
	issued trib.card_item[] := ARRAY(SELECT x FROM unnest(items) x WHERE what = 'issued');
	i trib.card_item;
BEGIN
	DELETE FROM trib.card_redo WHERE no = ANY (ARRAY(SELECT x.no FROM unnest(items) x WHERE is_again));
	PERFORM trib.issue(issued) WHERE cardinality(issued) > 0;
	FOR i IN SELECT * FROM unnest(items) WHERE what <> 'issued' LOOP
		CASE i.what
		WHEN 'done' THEN DELETE FROM trib.card_due WHERE id = i.no;
		WHEN 'sweep' THEN PERFORM trib.sweep(i);
		ELSE
			INSERT INTO trib.card_decision VALUES (i.no, i.account, i.card, i.what, to_timestamp(i.at_ms / 1000.0),
				i.asker, i.request, i.fingerprint, i."by", i.reason);
			PERFORM CASE i.what WHEN 'debt' THEN trib.move_debt(i) WHEN 'adjust' THEN trib.adjust(i)
				ELSE trib.change_card(i) END;
		END CASE;
	END LOOP;
END $$;

-- What a proposal's account has: a row for each slice, the newest lot first; at least one row. `request`
-- names the proposal, whose number alone is given again after a restore.
CREATE OR REPLACE FUNCTION trib.to_adjust(proposal bigint, of uuid) RETURNS TABLE (request text, is_done boolean,
	why_not text, account uuid, holder integer, lot bigint, principal bigint, bonus bigint) LANGUAGE sql STABLE AS $$
	SELECT p.request, EXISTS (SELECT FROM trib.card_decision d WHERE d.request = p.request AND d.store IS NULL),
		CASE WHEN a.account IS NULL THEN 'there is no such account'
			WHEN a.is_sent_back THEN 'its money has gone back to the old system'
			WHEN EXISTS (SELECT FROM trib.card_redo r WHERE r.account = a.account)
				THEN 'the books of this account are being mended' END,
		a.account, h.node, h.lot, h.principal, h.bonus
	FROM (SELECT concat_ws(' ', 'proposal', id, extract(epoch FROM proposed_at)) AS request
		FROM trib.proposal WHERE id = $1) p
	LEFT JOIN trib.account a ON a.account = trib.root(of)
	LEFT JOIN LATERAL (SELECT node, lot, principal, bonus, issued_at FROM trib.holding WHERE account = a.account
		UNION ALL SELECT trib.holder_of(store, incarnation), lot, principal, bonus, NULL
		FROM trib.transit WHERE account = a.account) h ON (h.principal | h.bonus) > 0
	ORDER BY h.issued_at DESC, h.lot
$$;

-- `slices` are what leaves the pool, so they are below zero where it gets a new lot.
CREATE OR REPLACE FUNCTION trib.adjust(i trib.card_item) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	s bigint[];
BEGIN
	FOREACH s SLICE 1 IN ARRAY i.slices LOOP
		IF s[1] > 0 AND s[2] + s[3] < 0 THEN
			INSERT INTO trib.holding (node, account, lot, unit, principal, bonus, issuer, issued_at, issued_principal,
				issued_bonus) VALUES (0, i.account, s[1], 1, -s[2], -s[3], 0, to_timestamp(i.at_ms / 1000.0), -s[2], -s[3]);
		ELSIF NOT trib.add_to_pool(i.account, i.account, s[1], -s[2], -s[3]) AND s[2] >= 0
				AND i.is_again IS NOT TRUE THEN
			PERFORM trib.refuse('the pool has less than was read');
		END IF;
	END LOOP;
	PERFORM trib.tell_holders(i.account);
END $$;
