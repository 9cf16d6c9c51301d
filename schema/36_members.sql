-- Members' records. trib-hq seals them and computes their hashes with keys that are not in this database: see
-- hq/io/members/member_vault.h.
--
-- Invariants
--   B90  For each field the latest change counts, and only that change keeps its hashes.
--   B91  HQ accepts a member's record only from a store that has opened the account's card, and only once.
--        A store that opens the card a second time cannot replace the account's member (IC11).
--   B92  Only an operator at HQ can give a forgotten account a member again.

-- Returns the search tag of a birthday or of a phone number's last four digits. Many members share these values, but
-- the tag also depends on the account, so a dump shows no groups.
CREATE OR REPLACE FUNCTION trib.member_tag(hash bytea, account uuid)
RETURNS bytea
LANGUAGE sql IMMUTABLE PARALLEL SAFE
	RETURN substr(sha256(hash || uuid_send(account)), 1, 8);

-- Returns an account's sealed changes in order, in the form that member_vault_read() takes, or null if there are none.
CREATE OR REPLACE FUNCTION trib.member_of(of uuid) RETURNS text LANGUAGE sql STABLE AS $$
	SELECT string_agg(encode(sealed, 'hex'), ',' ORDER BY at, no)
	FROM trib.member_change
	WHERE account = of
$$;

-- Removes the search hashes from all changes of an account but the latest of each field (B90).
CREATE OR REPLACE FUNCTION trib.drop_older_hashes(of uuid) RETURNS void LANGUAGE sql AS $$
	UPDATE trib.member_change
	SET phone = NULL, last4 = NULL
	WHERE no IN (
		SELECT no
		FROM trib.member_change
		WHERE account = of AND phone IS NOT NULL
		ORDER BY at DESC, no DESC
		OFFSET 1
	);

	UPDATE trib.member_change
	SET birthday = NULL
	WHERE no IN (
		SELECT no
		FROM trib.member_change
		WHERE account = of AND birthday IS NOT NULL
		ORDER BY at DESC, no DESC
		OFFSET 1
	)
$$;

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
	SELECT of, node, has_member IS TRUE AND (home_store <> node OR is_taken_over)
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
	is_known boolean;
BEGIN
	FOR c IN
		SELECT x.*, (SELECT home_store FROM trib.account a WHERE a.account = x.account) AS home
		FROM jsonb_to_recordset(changes) AS x(
			account uuid, at_ms bigint, sealed bytea, phone bytea, last4 bytea, birthday bytea
		)
	LOOP
		CONTINUE WHEN c.home IS NULL;
		SELECT max(at), bool_or(source = sender)
		INTO latest, is_known
		FROM trib.member_change
		WHERE account = c.account;
		-- The home too must have opened the card, if the account has a record from somebody else.
		IF sender > 0 AND (sender <> c.home OR NOT is_known) THEN
			CONTINUE WHEN NOT EXISTS (
				SELECT FROM trib.account_entry e
				WHERE e.of = c.account
					AND e.kind = 32 -- 32 account_opened
					AND e.store = sender
					AND NOT EXISTS (
						SELECT FROM trib.unbooked q
						WHERE (q.store, q.incarnation, q.seq) = (e.store, e.incarnation, e.seq)
					)
			);
		END IF;
		RETURN NEXT c.account;
		IF sender <> 0 AND EXISTS (SELECT FROM trib.member_forgotten WHERE account = c.account) THEN
			INSERT INTO trib.member_due (store, forgotten)
			SELECT sender, c.account
			WHERE sender > 0
			ON CONFLICT DO NOTHING;
			INSERT INTO trib.member_locked
			SELECT account, c.sealed, keep_until
			FROM trib.member_forgotten
			WHERE account = c.account
				AND keep_until > trib.chain_today()
				AND NOT EXISTS (SELECT FROM trib.member_locked l WHERE l.account = c.account);
			CONTINUE;
		END IF;
		CONTINUE WHEN is_known AND sender <> 0;
		CONTINUE WHEN EXISTS (
			SELECT FROM trib.second_opening o
			WHERE o.account = c.account AND o.store = sender AND (o.had_member OR latest IS NOT NULL)
		);
		-- Only an operator can change a number that HQ has. Only the change that set it has its hash (B90).
		IF sender = 0 AND c.phone IS NOT NULL AND EXISTS (
			SELECT
			FROM trib.member_change
			WHERE account = (SELECT trib.record_account(c.account)) AND phone <> c.phone
		) THEN
			DELETE FROM trib.phone_change WHERE at < now() - interval '30 days';
			INSERT INTO trib.phone_change (account) VALUES (c.account);
		END IF;
		INSERT INTO trib.member_change (account, source, at, sealed, phone, last4, birthday)
		VALUES (
			c.account, sender,
			CASE sender
				WHEN 0 THEN greatest(now(), latest)
				WHEN -1 THEN '-infinity'
				ELSE to_timestamp(least(greatest(c.at_ms, 0) / 1000.0, extract(epoch FROM now())))
			END,
			c.sealed, c.phone, trib.member_tag(c.last4, c.account), trib.member_tag(c.birthday, c.account)
		);
		IF latest IS NOT NULL THEN
			PERFORM trib.drop_older_hashes(c.account);
		END IF;
		IF c.home <> 0 AND (c.home <> sender OR latest IS NOT NULL) THEN
			INSERT INTO trib.member_due (store) VALUES (c.home) ON CONFLICT DO NOTHING;
		END IF;
	END LOOP;
END
$$;

-- Deletes a member's record, or locks it away for `years` if that is above 0. Queues a notification for each store
-- that may have the record.
CREATE OR REPLACE FUNCTION trib.erase_member(of uuid, years integer) RETURNS void LANGUAGE sql AS $$
	WITH gone AS (DELETE FROM trib.member_change WHERE account = of RETURNING source, sealed),
	locked AS (
		INSERT INTO trib.member_locked
		SELECT of, sealed, trib.chain_today() + make_interval(years)
		FROM gone
		WHERE years > 0
	)
	INSERT INTO trib.member_due (store, forgotten)
	SELECT store, of
	FROM gone, trib.account a, unnest(ARRAY[source, a.home_store]) store
	WHERE a.account = of AND store > 0
	UNION
	SELECT store, of
	FROM trib.second_opening
	WHERE account = of
	ON CONFLICT DO NOTHING;

	INSERT INTO trib.member_forgotten
	VALUES (of, now(), trib.chain_today() + make_interval(years))
	ON CONFLICT DO NOTHING
$$;

-- Erases a member, and also notifies the home store and one store in each region. So any relay can send the message
-- back if this database is restored from an older backup.
CREATE OR REPLACE FUNCTION trib.forget_member(of uuid, years integer) RETURNS void LANGUAGE sql AS $$
	SELECT trib.erase_member(of, years);

	INSERT INTO trib.member_due (store, forgotten)
	SELECT home_store, of
	FROM trib.account
	WHERE account = of AND home_store > 0
	UNION
	SELECT min(store), of
	FROM trib.store
	WHERE state = 'enrolled' AND store > 0
	GROUP BY region
	ON CONFLICT DO NOTHING
$$;

-- Carries out the opt-outs that a restore has lost (IC18), and skips those that the database has. `no_consent` is a
-- sealed change that clears the consent. It gets the opt-out's time, so it overrides an older consent that a store
-- sends again later, but not a newer one. The account itself may not be recovered yet.
CREATE OR REPLACE FUNCTION trib.repeat_opt_outs(opt_outs jsonb, years integer) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	o record;
BEGIN
	FOR o IN
		SELECT x.*, timestamptz 'epoch' + x.at_us * interval '1 microsecond' AS at
		FROM jsonb_to_recordset(opt_outs) AS x(account uuid, is_erasure boolean, at_us bigint, no_consent bytea)
		ORDER BY x.at_us
	LOOP
		INSERT INTO trib.member_opt_out AS m (account, is_erasure, at)
		VALUES (o.account, o.is_erasure, o.at)
		ON CONFLICT (account, is_erasure) DO UPDATE
		SET at = excluded.at
		WHERE m.at < excluded.at;
		CONTINUE WHEN NOT FOUND;

		IF o.is_erasure THEN
			PERFORM trib.forget_member(o.account, years)
			WHERE NOT EXISTS (
				SELECT FROM trib.member_change WHERE account = o.account AND source = 0 AND at > o.at
			);
		ELSIF EXISTS (SELECT FROM trib.member_change WHERE account = o.account)
			OR NOT EXISTS (SELECT FROM trib.member_forgotten WHERE account = o.account)
		THEN
			INSERT INTO trib.member_change (account, source, at, sealed)
			VALUES (o.account, 0, o.at, o.no_consent);
		END IF;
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
				WHERE c.account = forgotten
				ORDER BY c.at DESC, c.no DESC
				LIMIT 1
			)
			FROM sent
		)
	)
$$;

-- The trigger `recovered` on trib.chain. When recovery from a restore ends, it asks the stores to send their members
-- again.
CREATE OR REPLACE FUNCTION trib.ask_for_members() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
	INSERT INTO trib.member_due (store)
	SELECT store
	FROM trib.store
	WHERE store > 0
		AND state <> 'closed'
		AND (EXISTS (SELECT FROM trib.account WHERE has_member) OR EXISTS (SELECT FROM trib.member_change))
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
			AND birthday IN (trib.member_tag(day, account), trib.member_tag(leap_day, account));
		INSERT INTO pg_temp.born_seen
		VALUES (day, top)
		ON CONFLICT (hash) DO UPDATE
		SET upto = top;
	END IF;
	RETURN QUERY SELECT change FROM pg_temp.born WHERE hash = day;
END
$$;

-- Returns the account whose birthday counts for `of` and all accounts merged with it, or null if none has one. That is
-- the remaining account, if it has a birthday.
CREATE OR REPLACE FUNCTION trib.birthday_account(of uuid) RETURNS uuid LANGUAGE plpgsql STABLE AS $$
BEGIN
	RETURN (
		SELECT k.id
		FROM unnest(trib.kin(of)) WITH ORDINALITY AS k(id, n)
		WHERE EXISTS (SELECT FROM trib.member_change WHERE account = k.id AND birthday IS NOT NULL OFFSET 0)
		ORDER BY k.n > 1, k.id
		LIMIT 1
	);
END
$$;

-- Call this after a merge into `stays`, when its facts are due. Stores fetch today's birthdays by the numbers of the
-- changes. So if `stays` now has another account's birthday, that account's changes get new numbers in their old order.
CREATE OR REPLACE FUNCTION trib.announce_birthday(stays uuid) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	other uuid := nullif(trib.birthday_account(stays), stays);
	old_no bigint;
BEGIN
	FOR old_no IN SELECT no FROM trib.member_change WHERE account = other ORDER BY no LOOP
		UPDATE trib.member_change SET no = DEFAULT WHERE no = old_no;
	END LOOP;

	INSERT INTO trib.member_due (store)
	SELECT store
	FROM trib.facts_due
	WHERE other IS NOT NULL AND account = stays
	ON CONFLICT DO NOTHING;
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
CREATE OR REPLACE FUNCTION trib.search_phone(node integer, asked bigint, at_lane bigint, who text, hash bytea)
RETURNS uuid[]
LANGUAGE plpgsql SET enable_seqscan = off AS $$
DECLARE
	accounts uuid[] := ARRAY(
		SELECT account
		FROM trib.member_change
		WHERE phone = hash
		ORDER BY no + 0 DESC
		LIMIT 21
	);
	counts boolean := (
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

	INSERT INTO trib.exception (kind, store, evidence)
	SELECT 'phones_searched', node, jsonb_build_object('last_hour', in_hour + 1, 'last_day', in_day + 1)
	WHERE counts
		AND ((in_hour + 1) * 2 >= most_in_hour OR (in_day + 1) * 2 >= most_in_day)
		AND NOT EXISTS (
			SELECT FROM trib.exception WHERE kind = 'phones_searched' AND store = node AND state = 'open'
		);

	RETURN accounts;
END
$$;
