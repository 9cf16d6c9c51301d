-- Members' records. trib-hq seals them and computes their hashes with keys that are not in this database: see
-- hq/io/members/member_vault.h.
--
-- Invariants
--   B90  For each field the latest change of the highest priority counts, and only that change keeps its hashes.
--        For the consent, the latest change counts whatever its priority.
--   B91  HQ accepts a member's record only from a store that has opened the account's card, and only once.
--        A store that opens the card a second time cannot replace the account's member (IC11).
--   B92  Only an operator at HQ can give a forgotten account a member again, except by a merge.
--   B93  Merged accounts have one record. All its changes are stored under the remaining account.

-- Returns the search tag of a birthday or of a phone number's last four digits. Many members share these values, but
-- the tag also depends on the account, so a dump shows no groups.
CREATE OR REPLACE FUNCTION trib.member_tag(hash bytea, account uuid)
RETURNS bytea
LANGUAGE sql IMMUTABLE PARALLEL SAFE
	RETURN substr(sha256(hash || uuid_send(account)), 1, 8);

-- Returns a change in the form that member_vault_read() takes: "MICROSECONDS:", then its account and its sealed text
-- in hex.
CREATE OR REPLACE FUNCTION trib.change_text(c trib.member_change) RETURNS text LANGUAGE sql STABLE AS $$
	SELECT (extract(epoch FROM greatest(c.at, 'epoch')) * 1000000)::bigint
		|| ':' || encode(uuid_send(c.entered_for) || c.sealed, 'hex')
$$;

-- Returns the record of an account's member as its changes, in the order in which they apply; null if there are none.
-- A replaced change begins with "-".
CREATE OR REPLACE FUNCTION trib.member_of(of uuid) RETURNS text LANGUAGE sql STABLE AS $$
	SELECT string_agg(
		CASE WHEN is_replaced THEN '-' ELSE '' END || trib.change_text(c), ',' ORDER BY priority, at, no
	)
	FROM trib.member_change c
	WHERE account = (SELECT trib.root(of))
$$;

-- Returns whether an account gets the limits of an account with a member. As in a store, it does if that is unknown.
CREATE OR REPLACE FUNCTION trib.may_have_member(of uuid) RETURNS boolean LANGUAGE sql STABLE AS $$
	SELECT EXISTS (SELECT FROM trib.account WHERE account = ANY (trib.kin(of)) AND has_member IS NOT FALSE)
		OR trib.member_of(of) IS NOT NULL
$$;

-- Returns whether an account's member was erased, and the account has got no member since.
CREATE OR REPLACE FUNCTION trib.is_forgotten(of uuid) RETURNS boolean LANGUAGE sql STABLE AS $$
	SELECT EXISTS (SELECT FROM trib.member_forgotten WHERE account = ANY (trib.kin(of)))
		AND trib.member_of(of) IS NULL
$$;

-- Returns the stores that keep a copy of a remaining account's record, each with the account under which it does. The
-- home of a merged account that had a record is among them, unless it has only opened a linked card again (IC11).
CREATE OR REPLACE FUNCTION trib.member_homes(remaining uuid)
RETURNS TABLE (store integer, account uuid)
LANGUAGE sql STABLE AS $$
	SELECT a.home_store, a.account
	FROM trib.account a
	WHERE a.account = remaining
	UNION ALL
	SELECT a.home_store, a.account
	FROM trib.account a
	WHERE a.merged_into = remaining
		AND a.account IN (
			SELECT unnest(c.moved_from || c.entered_for)
			FROM trib.member_change c
			WHERE c.account = remaining
		)
		AND a.account = (SELECT s.account FROM trib.card_state s WHERE s.card = a.account)
$$;

-- Removes the search hashes from all changes of a remaining account but the one that counts (B90).
CREATE OR REPLACE FUNCTION trib.drop_older_hashes(of uuid) RETURNS void LANGUAGE sql AS $$
	UPDATE trib.member_change
	SET phone = NULL, last4 = NULL
	WHERE no IN (
		SELECT no
		FROM trib.member_change
		WHERE account = of AND phone IS NOT NULL
		ORDER BY priority DESC, at DESC, no DESC
		OFFSET 1
	);

	UPDATE trib.member_change
	SET birthday = NULL
	WHERE no IN (
		SELECT no
		FROM trib.member_change
		WHERE account = of AND birthday IS NOT NULL
		ORDER BY priority DESC, at DESC, no DESC
		OFFSET 1
	)
$$;

-- The trigger `phone_ended` on trib.member_change. When a number is changed or erased, it notifies the stores that
-- have found the account by that number (M7). It always notifies the usual store, because a restore may have lost
-- its search.
CREATE OR REPLACE FUNCTION trib.outdate_searches() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
	WITH ended AS (DELETE FROM trib.member_found WHERE account = OLD.entered_for RETURNING store, found_as)
	INSERT INTO trib.member_due (store, outdated)
	SELECT store, found_as
	FROM ended
	UNION
	SELECT usual_store, account
	FROM trib.account
	WHERE account = OLD.entered_for AND usual_store > 0
	ON CONFLICT DO NOTHING;

	RETURN NULL;
END
$$;

CREATE OR REPLACE TRIGGER phone_ended AFTER UPDATE OF phone OR DELETE ON trib.member_change
	FOR EACH ROW WHEN (OLD.phone IS NOT NULL) EXECUTE FUNCTION trib.outdate_searches();

-- Records that the store `node` has opened an existing account (IC11). Opens the exception `card_opened_twice` if the
-- opening has a member or a PIN, or else `linked_card_opened` if the account has another card. Ingest calls it before
-- it sets the account's `has_member`. Returns false.
CREATE OR REPLACE FUNCTION trib.note_second_opening(of uuid, node integer, with_member boolean, with_pin boolean)
RETURNS boolean
LANGUAGE plpgsql AS $$
BEGIN
	IF NOT (with_member OR with_pin) THEN
		IF EXISTS (SELECT FROM trib.card_state WHERE card = of) THEN -- B81
			PERFORM trib.note_linked_opening(of, node)
			WHERE EXISTS (SELECT FROM trib.cards_of(of) WHERE card <> of);
		END IF;
		RETURN false;
	END IF;

	-- If the home itself has named the first member, that record may still be on its way from there.
	INSERT INTO trib.second_opening (account, store, had_member)
	SELECT of, node, has_member IS TRUE AND (home_store <> node OR is_taken_over OR is_home_chosen)
	FROM trib.account
	WHERE account = of AND with_member
	ON CONFLICT DO NOTHING;

	INSERT INTO trib.exception (kind, store, account, evidence)
	SELECT 'card_opened_twice', node, of,
		jsonb_build_object(
			'opened_in', trib.party_name(node),
			'home_store', trib.party_name(home_store),
			'with_member', with_member,
			'with_pin', with_pin
		)
	FROM trib.account
	WHERE account = of;

	RETURN false;
END
$$;

-- Stores changes of members' records. `sender` is a store, 0 for an operator at HQ, or -1 for the old system. Returns
-- the accounts whose changes are dealt with. The sender may retry the others when their opening is booked.
-- enable_seqscan is off so that each lookup uses its index.
CREATE OR REPLACE FUNCTION trib.keep_members(sender integer, changes jsonb)
RETURNS SETOF uuid
LANGUAGE plpgsql SET enable_seqscan = off AS $$
DECLARE
	c record;
	latest timestamptz;
	lowest integer;
	is_known boolean;
	locked_until date;
BEGIN
	FOR c IN
		SELECT x.*, trib.root(x.account) AS remaining,
			(SELECT home_store FROM trib.account a WHERE a.account = x.account) AS home,
			(SELECT is_home_chosen FROM trib.account a WHERE a.account = x.account) AS is_home_chosen,
			(SELECT nullif(s.account, s.card) FROM trib.card_state s WHERE s.card = x.account) AS linked_to
		FROM jsonb_to_recordset(changes) AS x(
			account uuid, at_ms bigint, sealed bytea, phone bytea, last4 bytea, birthday bytea,
			has_number boolean, has_birthday boolean
		)
	LOOP
		CONTINUE WHEN c.home IS NULL;
		SELECT max(at), coalesce(min(priority), 0),
			bool_or(source = sender) FILTER (WHERE entered_for = c.account)
		INTO latest, lowest, is_known
		FROM trib.member_change
		WHERE account = c.remaining AND NOT is_replaced;
		-- The home too must have opened the card, if the account has or awaits a record from somebody else.
		IF sender > 0 AND (sender <> c.home OR NOT is_known OR c.is_home_chosen) THEN
			CONTINUE WHEN NOT EXISTS (
				SELECT FROM trib.account_entry e
				WHERE e.of = c.account
					AND e.kind = trib.kind_no('account_opened')
					AND e.store = sender
					AND NOT EXISTS (
						SELECT FROM trib.unbooked q
						WHERE (q.store, q.incarnation, q.seq) = (e.store, e.incarnation, e.seq)
					)
			);
		END IF;
		RETURN NEXT c.account;
		-- An offline store may have opened a card that is linked to a forgotten account.
		SELECT keep_until
		INTO locked_until
		FROM trib.member_forgotten
		WHERE account IN (c.account, c.linked_to);
		IF FOUND AND sender <> 0 THEN
			INSERT INTO trib.member_due (store, forgotten)
			SELECT sender, c.account
			WHERE sender > 0
			ON CONFLICT DO NOTHING;
			INSERT INTO trib.member_locked
			SELECT c.account, c.sealed, locked_until
			WHERE locked_until > trib.chain_today()
				AND NOT EXISTS (SELECT FROM trib.member_locked l WHERE l.account = c.account);
			CONTINUE;
		END IF;
		CONTINUE WHEN is_known AND sender <> 0;
		CONTINUE WHEN EXISTS (
			SELECT FROM trib.second_opening o
			WHERE o.account = c.account AND o.store = sender AND (o.had_member OR latest IS NOT NULL)
		);
		-- A store that has opened a card without a member must not overwrite one who came later, as by a merge.
		IF sender > 0 AND latest IS NOT NULL THEN
			CONTINUE WHEN (SELECT NOT has_member FROM trib.account WHERE account = c.account);
		END IF;
		-- Opening a linked card is a second opening too, and HQ merges it without the owner's proof.
		IF sender > 0 AND c.linked_to IS NOT NULL THEN
			CONTINUE WHEN trib.member_of(c.linked_to) IS NOT NULL OR EXISTS (
				SELECT FROM trib.account
				WHERE account = ANY (array_remove(trib.kin(c.linked_to), c.account)) AND has_member
			);
		END IF;
		-- Only HQ itself changes a number that it has. Only the change that set it has its hash (B90).
		IF sender = 0 AND c.phone IS NOT NULL AND EXISTS (
			SELECT FROM trib.member_change WHERE account = c.remaining AND phone <> c.phone
		) THEN
			DELETE FROM trib.phone_change WHERE at < now() - interval '30 days';
			INSERT INTO trib.phone_change (account) VALUES (c.remaining);
		END IF;
		INSERT INTO trib.member_change (
			account, entered_for, priority, source, at, sealed, phone, last4, birthday,
			has_number, has_birthday
		)
		VALUES (
			c.remaining, c.account,
			CASE
				WHEN sender <> 0 AND c.account <> c.remaining THEN lowest - 1
				-- An export's row for a merged card names the remaining account.
				WHEN sender = -1 AND lowest < 0
					AND NOT EXISTS (SELECT FROM trib.taken WHERE card = c.account) THEN lowest - 1
				ELSE 0
			END,
			sender,
			CASE sender
				WHEN 0 THEN greatest(now(), latest)
				WHEN -1 THEN '-infinity'
				ELSE to_timestamp(least(greatest(c.at_ms, 0) / 1000.0, extract(epoch FROM now())))
			END,
			c.sealed, c.phone, trib.member_tag(c.last4, c.account), trib.member_tag(c.birthday, c.account),
			c.has_number IS TRUE, c.has_birthday IS TRUE
		);
		IF latest IS NOT NULL THEN
			PERFORM trib.drop_older_hashes(c.remaining);
		END IF;
		IF c.has_number THEN
			PERFORM trib.notify_same_phone(c.remaining);
		END IF;
		INSERT INTO trib.member_due (store)
		SELECT h.store
		FROM trib.member_homes(c.remaining) h
		WHERE h.store <> 0 AND ((h.store, h.account) <> (sender, c.account) OR latest IS NOT NULL)
		ON CONFLICT DO NOTHING;
	END LOOP;
END
$$;

-- Makes one record of those of two accounts (B93). Call it after the merge, when the facts of `stays` are due. Stores
-- fetch records and today's birthdays by the numbers of the changes, so these get new numbers in their old order.
CREATE OR REPLACE FUNCTION trib.merge_records(gone uuid, stays uuid) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	lowest integer := (SELECT coalesce(min(priority), 0) FROM trib.member_change WHERE account = stays);
	old_no bigint;
BEGIN
	FOR old_no IN SELECT no FROM trib.member_change WHERE account = gone ORDER BY no LOOP
		UPDATE trib.member_change
		SET no = DEFAULT, account = stays, priority = priority + lowest - 1, moved_from = moved_from || gone
		WHERE no = old_no;
	END LOOP;
	IF NOT FOUND THEN
		RETURN;
	END IF;
	PERFORM trib.drop_older_hashes(stays);

	INSERT INTO trib.member_due (store)
	SELECT store
	FROM trib.facts_due
	WHERE account = stays
	UNION
	SELECT store
	FROM trib.member_homes(stays)
	WHERE store > 0
	ON CONFLICT DO NOTHING;
END
$$;

-- Returns the online orders of an account and its kin. HQ has no right on `crm`.
CREATE OR REPLACE FUNCTION trib.online_orders_of(of uuid) RETURNS TABLE (store integer, is_open boolean)
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
	SELECT node, ask_at IS NOT NULL FROM crm.online_order WHERE account = ANY ((SELECT trib.kin(of))::uuid[])
$$;

-- Does one account's part of an erasure: deletes what was entered for it, or locks that away for `years` if these are
-- above 0. Queues a notification for each store that may have the record, a search for it, or an order's note.
--
-- Recovery repeats an erasure by these parts, because the restored books may have fewer or more merges than there were.
CREATE OR REPLACE FUNCTION trib.erase_record(of uuid, years integer) RETURNS void LANGUAGE sql AS $$
	WITH gone AS (
		DELETE FROM trib.member_change
		WHERE account = (SELECT trib.root(of)) AND entered_for = of
		RETURNING source, sealed
	),
	locked AS (
		INSERT INTO trib.member_locked
		SELECT of, sealed, trib.chain_today() + make_interval(years)
		FROM gone
		WHERE years > 0
	)
	INSERT INTO trib.member_due (store, forgotten)
	SELECT store, of
	FROM (
		SELECT source FROM gone
		UNION
		SELECT unnest(ARRAY[home_store, usual_store]) FROM trib.account WHERE account = of
		UNION
		SELECT store FROM trib.second_opening WHERE account = of
		UNION
		SELECT store FROM trib.online_orders_of(of)
	) s(store)
	WHERE store > 0
	ON CONFLICT DO NOTHING;

	INSERT INTO trib.member_forgotten
	VALUES (of, now(), trib.chain_today() + make_interval(years))
	ON CONFLICT (account) DO UPDATE
	SET at = excluded.at
$$;

-- Calls trib.erase_record(), and also notifies one store in each region. So any relay can send the message back if this
-- database is restored from an older backup.
CREATE OR REPLACE FUNCTION trib.forget_account(of uuid, years integer) RETURNS void LANGUAGE sql AS $$
	SELECT trib.erase_record(of, years);

	INSERT INTO trib.member_due (store, forgotten)
	SELECT min(store), of
	FROM trib.store
	WHERE state = 'enrolled' AND store > 0
	GROUP BY region
	ON CONFLICT DO NOTHING
$$;

-- Erases the member of an account and of all accounts that were merged with it.
CREATE OR REPLACE FUNCTION trib.forget_member(of uuid, years integer) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
	PERFORM trib.forget_account(account, years) FROM unnest(trib.kin(of)) account;
END
$$;

-- Returns whether a user at HQ has entered a record for the account since an erasure. Nobody else can (B92).
CREATE OR REPLACE FUNCTION trib.has_joined_since(of uuid, erased_at timestamptz)
RETURNS boolean
LANGUAGE sql STABLE AS $$
	SELECT EXISTS (
		SELECT FROM trib.member_change
		WHERE account = (SELECT trib.root(of)) AND entered_for = of AND source = 0 AND at > erased_at
	)
$$;

-- Carries out the opt-outs that a restore has lost (IC18), and skips those that the database has. `clearing` is a
-- sealed change that clears the consent or the phone number, and `no_phone` is the hash of "". The change gets the
-- opt-out's time, so it overrides an older value that a store sends again later, but not a newer one. The account
-- itself may not be recovered yet. A member who loses their number in this way gets the exception `phone_removed`.
CREATE OR REPLACE FUNCTION trib.repeat_opt_outs(opt_outs jsonb, years integer) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	o record;
BEGIN
	FOR o IN
		SELECT x.*, trib.root(x.account) AS remaining,
			timestamptz 'epoch' + x.at_us * interval '1 microsecond' AS at
		FROM jsonb_to_recordset(opt_outs) AS x(
			account uuid, kind text, at_us bigint, clearing bytea, no_phone bytea
		)
		ORDER BY x.at_us
	LOOP
		INSERT INTO trib.member_opt_out AS m (account, kind, at)
		VALUES (o.account, o.kind, o.at)
		ON CONFLICT (account, kind) DO UPDATE
		SET at = excluded.at
		WHERE m.at < excluded.at;
		CONTINUE WHEN NOT FOUND;

		IF o.kind = 'erasure' THEN
			PERFORM trib.forget_account(o.account, years)
			WHERE NOT trib.has_joined_since(o.account, o.at);
			CONTINUE;
		END IF;
		CONTINUE WHEN trib.is_forgotten(o.account);
		INSERT INTO trib.member_change (account, entered_for, source, at, sealed, phone, last4)
		VALUES (
			o.remaining, o.account, 0, o.at, o.clearing, o.no_phone, trib.member_tag(o.no_phone, o.account)
		);
		CONTINUE WHEN o.kind <> 'phone';

		-- The old number's sessions end, and the stores' copies lose it.
		PERFORM trib.drop_older_hashes(o.remaining);
		INSERT INTO trib.phone_change (account, at) VALUES (o.remaining, o.at);
		INSERT INTO trib.member_due (store)
		SELECT store
		FROM trib.member_homes(o.remaining)
		WHERE store > 0
		ON CONFLICT DO NOTHING;

		INSERT INTO trib.exception (kind, store, account, evidence)
		SELECT 'phone_removed', 0, o.remaining, jsonb_build_object('at', trib.rfc3339(o.at))
		WHERE NOT opt_outs @> jsonb_build_array(jsonb_build_object('account', o.account, 'kind', 'erasure'));
	END LOOP;
END
$$;

-- Removes notifications that have been sent. A forgotten member who has joined again gets a new change number, so that
-- a home store that deletes the member only now fetches the record again.
CREATE OR REPLACE FUNCTION trib.news_sent(numbers bigint[]) RETURNS void LANGUAGE sql AS $$
	WITH sent AS (DELETE FROM trib.member_due WHERE no = ANY (numbers) RETURNING forgotten)
	UPDATE trib.member_change
	SET no = DEFAULT
	WHERE no = ANY (
		ARRAY(
			SELECT (
				SELECT c.no
				FROM trib.member_change c
				WHERE c.account = trib.root(forgotten)
				ORDER BY c.at DESC, c.no DESC
				LIMIT 1
			)
			FROM sent
		)
	)
$$;

-- The trigger `recovered` on trib.chain. When recovery from a restore ends, it asks the stores to send their members
-- and their staff logs again.
CREATE OR REPLACE FUNCTION trib.ask_for_members() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
	INSERT INTO trib.member_due (store)
	SELECT store
	FROM trib.store
	WHERE store > 0
		AND state <> 'closed'
		AND (
			EXISTS (SELECT FROM trib.account WHERE has_member) OR EXISTS (SELECT FROM trib.member_change)
			OR store IN (SELECT e.store FROM trib.staff e)
		)
	ON CONFLICT DO NOTHING;

	RETURN NULL;
END
$$;

CREATE OR REPLACE TRIGGER recovered AFTER UPDATE OF is_restored ON trib.chain
	FOR EACH ROW WHEN (OLD.is_restored AND NOT NEW.is_restored) EXECUTE FUNCTION trib.ask_for_members();

-- Returns the numbers of the changes that have one of these two birthday hashes. All stores ask at midnight, and the
-- answer needs a hash for each member. So the connection caches the answer in temporary tables, which are in no dump.
CREATE OR REPLACE FUNCTION trib.born_on(day bytea, leap_day bytea) RETURNS SETOF bigint LANGUAGE plpgsql AS $$
DECLARE
	top bigint := (SELECT max(no) FROM trib.member_change);
	seen bigint;
BEGIN
	IF to_regclass('pg_temp.born') IS NULL THEN
		CREATE TEMP TABLE born_seen (hash bytea PRIMARY KEY, upto bigint);
		CREATE TEMP TABLE born (hash bytea, change bigint, PRIMARY KEY (hash, change));
	END IF;
	seen := (SELECT upto FROM pg_temp.born_seen WHERE hash = day);
	IF seen IS NULL AND (SELECT count(*) FROM pg_temp.born_seen) > 3 THEN
		TRUNCATE pg_temp.born, pg_temp.born_seen;
	END IF;
	IF coalesce(seen, 0) < top THEN
		INSERT INTO pg_temp.born
		SELECT day, no
		FROM trib.member_change
		WHERE no > coalesce(seen, 0)
			AND no <= top
			AND birthday IN (trib.member_tag(day, entered_for), trib.member_tag(leap_day, entered_for));
		INSERT INTO pg_temp.born_seen
		VALUES (day, top)
		ON CONFLICT (hash) DO UPDATE
		SET upto = top;
	END IF;
	RETURN QUERY SELECT change FROM pg_temp.born WHERE hash = day;
END
$$;

-- Who has searched for a phone number at a till in the last 180 days. The number is not stored.
CREATE OR REPLACE VIEW book.phone_search AS
	SELECT s.code AS store, p.at, p.lane, p.operator, p.found
	FROM trib.phone_search p
	JOIN trib.store s USING (store)
	WHERE trib.sees_store(p.store);
SELECT trib.publish_view('phone_search', 'tributary_report');

-- Returns how many phone numbers a store has searched for in the last hour and day. A search that is not counted still
-- weighs a hundredth, so that a host cannot fill the log.
CREATE OR REPLACE FUNCTION trib.phone_searches(node integer, OUT in_hour bigint, OUT in_day bigint)
LANGUAGE sql STABLE AS $$
	SELECT coalesce(sum(weight) FILTER (WHERE at > now() - interval '1 hour'), 0) / 100,
		coalesce(sum(weight), 0) / 100
	FROM (
		SELECT at, CASE WHEN is_counted THEN 100 ELSE 1 END AS weight
		FROM trib.phone_search
		WHERE store = node AND at BETWEEN now() - interval '1 day' AND now() + interval '1 hour'
	) s
$$;

-- Logs a search, and returns up to 21 accounts with this phone number, newest first. Returns null if the store has
-- searched too often, or if the want `asked` was answered before. Opens the exception `phones_searched` at half of
-- either quota. A search that finds only the store's own members is not counted in full. enable_seqscan and `no + 0`
-- make the planner use the index on `phone`.
--
-- With `named` in place of `hash`, it returns that account. This reveals no number, so it is not counted in full.
CREATE OR REPLACE FUNCTION trib.search_phone(
	node integer, asked bigint, at_lane bigint, who text, hash bytea, named uuid
)
RETURNS uuid[]
LANGUAGE plpgsql SET enable_seqscan = off AS $$
DECLARE
	accounts uuid[] := ARRAY(
		SELECT account
		FROM trib.member_change
		WHERE phone = hash
		ORDER BY no + 0 DESC
		LIMIT 21
	) || ARRAY(SELECT account FROM trib.account WHERE account = named);
	counts boolean := named IS NULL AND (
		SELECT coalesce(bool_or(home_store <> node), true)
		FROM trib.account
		WHERE account = ANY (accounts)
	);
	most_in_hour bigint := trib.store_quota('phone_searches_hour', node);
	most_in_day bigint := trib.store_quota('phone_searches', node);
	in_hour bigint;
	in_day bigint;
BEGIN
	DELETE FROM trib.phone_search WHERE store = node AND at < now() - interval '180 days';

	SELECT * INTO in_hour, in_day FROM trib.phone_searches(node);

	INSERT INTO trib.phone_search
	SELECT node, asked, now(), at_lane, who, cardinality(accounts), counts
	WHERE (in_hour >= most_in_hour OR in_day >= most_in_day) IS NOT TRUE
	ON CONFLICT DO NOTHING;

	IF NOT FOUND THEN
		RETURN NULL;
	END IF;

	INSERT INTO trib.member_found (account, store, found_as)
	SELECT entered_for, node, account
	FROM trib.member_change
	WHERE account = ANY (accounts) AND phone = hash
	ON CONFLICT DO NOTHING;

	INSERT INTO trib.exception (kind, store, evidence)
	SELECT 'phones_searched', node, jsonb_build_object('last_hour', in_hour + 1, 'last_day', in_day + 1)
	WHERE (counts OR named IS NOT NULL)
		AND ((in_hour + 1) * 2 >= most_in_hour OR (in_day + 1) * 2 >= most_in_day)
		AND NOT EXISTS (
			SELECT FROM trib.exception WHERE kind = 'phones_searched' AND store = node AND state = 'open'
		);

	RETURN accounts;
END
$$;
