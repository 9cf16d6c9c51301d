-- Codes and sessions of the member's page. trib-crm passes its own time as `at`, and a keyed hash for each
-- number, address, code and cookie. docs/internals/service/page.md has the design.
--
--   ──the right code──> a session of the number ──the PIN or digits, or an earlier sign-in──> of an account
--
-- Invariants
--   CR16  A code has 6 digits, lasts 5 minutes, allows 5 tries and works once, in the browser that has asked for it. A
--         recipient gets 1 a minute, 5 an hour and 10 a day, an IP address 30 an hour, and a network 600 an hour. No
--         response depends on whether a number has an account.
--   CR17  A code alone gives no access to an account, unless its number has signed in to that account within 90 days.
--         Five wrong PINs or digits lock a number for a day. book.is_same_member() ends sessions and those 90 days.
--         SMS codes and each user of the mini-programme have their own 90 days (MP7).

-- Notes a new code, unless a limit forbids it. Returns null, or the limit: `minute`, `recipient` or `address`. One
-- connection makes all these calls, so they need no lock.
CREATE OR REPLACE FUNCTION crm.add_code(
	to_whom bytea, for_browser bytea, from_address bytea, from_network bytea, its_secret bytea, at timestamptz
)
RETURNS text
LANGUAGE plpgsql SET enable_seqscan = off AS $$
#variable_conflict use_variable
DECLARE
	newest_first timestamptz[] := ARRAY(
		SELECT c.at FROM crm.code c WHERE c.recipient = to_whom AND c.at <= at ORDER BY c.at DESC LIMIT 10
	);
BEGIN
	IF (
		SELECT count(*) >= 600 OR count(*) FILTER (WHERE c.address = from_address) >= 30
		FROM crm.code c
		WHERE c.network = from_network AND c.at BETWEEN at - interval '1 hour' AND at
	) THEN
		RETURN 'address';
	ELSIF newest_first[1] > at - interval '1 minute' THEN
		RETURN 'minute';
	ELSIF newest_first[5] > at - interval '1 hour' OR newest_first[10] > at - interval '1 day' THEN
		RETURN 'recipient';
	END IF;

	INSERT INTO crm.code (at, tries_left, recipient, browser, address, network, secret)
	VALUES (at, 5, to_whom, for_browser, from_address, from_network, its_secret);
	RETURN NULL;
END
$$;

-- Returns the newest code for which a browser has asked for a recipient, or null. `id + 0` keeps the planner from
-- reading all codes by their primary key.
CREATE OR REPLACE FUNCTION crm.newest_code(of_whom bytea, of_browser bytea) RETURNS bigint LANGUAGE sql STABLE AS $$
	SELECT max(id + 0) FROM crm.code WHERE recipient = of_whom AND browser = of_browser
$$;

-- Counts an SMS with a code, and returns whether it may be sent. Numbers without an account get a fifth of the day's
-- `most`, so a flood of random numbers leaves the rest to members. One network gets a tenth of both limits. No guess
-- matches a code that is not sent, so `most` also limits the guesses at all numbers together. That code keeps its
-- tries, or a response would reveal the limit.
CREATE OR REPLACE FUNCTION crm.count_code(
	to_whom bytea, for_browser bytea, is_member boolean, most integer, at timestamptz
)
RETURNS boolean
LANGUAGE plpgsql SET enable_seqscan = off AS $$
DECLARE
	code_id bigint := crm.newest_code(to_whom, for_browser);
	today date := at::date;
	may_send boolean;
BEGIN
	INSERT INTO crm.code_day (day) VALUES (today) ON CONFLICT DO NOTHING;

	UPDATE crm.code_day
	SET sent = sent + 1, to_others = to_others + (NOT is_member)::integer
	WHERE day = today AND sent < most AND (is_member OR to_others < most / 5) AND (
		SELECT count(c.is_to_member) * 10 < most
			AND (is_member OR count(*) FILTER (WHERE NOT c.is_to_member) * 10 < most / 5)
		FROM crm.code c
		WHERE c.network = (SELECT network FROM crm.code WHERE id = code_id)
			AND c.at >= today AND c.at < today + 1
	);
	may_send := FOUND;

	UPDATE crm.code
	SET is_to_member = CASE WHEN may_send THEN is_member END, secret = CASE WHEN may_send THEN secret ELSE '' END
	WHERE id = code_id;
	RETURN may_send;
END
$$;

-- Uses one try of a browser's newest code. Returns `right`, `wrong`, or `ended` if there is no code to try.
CREATE OR REPLACE FUNCTION crm.try_code(of_whom bytea, of_browser bytea, guess bytea, at timestamptz)
RETURNS text
LANGUAGE plpgsql SET enable_seqscan = off AS $$
#variable_conflict use_variable
DECLARE
	outcome text;
BEGIN
	UPDATE crm.code c
	SET tries_left = CASE WHEN c.secret = guess THEN 0 ELSE c.tries_left - 1 END
	WHERE c.id = (SELECT crm.newest_code(of_whom, of_browser))
		AND c.tries_left > 0 AND c.at <= at AND c.at > at - interval '5 minutes'
	RETURNING CASE WHEN c.secret = guess THEN 'right' ELSE 'wrong' END
	INTO outcome;
	RETURN coalesce(outcome, 'ended');
END
$$;

-- Returns a cookie's session, if it is valid: its account or null, and whether it may send one more form today. Counts
-- that form if `is_post`. A merge into another account ends a session, because that account may have another number.
-- `has_link` says that WeChat signs in to the account. A session that it has opened ends with that link (MC9).
CREATE OR REPLACE FUNCTION crm.use_session(cookie bytea, is_post boolean, at timestamptz)
RETURNS TABLE (
	account uuid, may_post boolean, is_by_wechat boolean, shell_user bytea, has_link boolean, account_mac bytea
)
LANGUAGE plpgsql SET enable_seqscan = off AS $$
DECLARE
	s crm.session;
BEGIN
	SELECT * INTO s FROM crm.session x WHERE x.token = cookie AND x.ends_at > at;
	IF NOT FOUND OR s.account IS NOT NULL AND (
		book.remaining_account(s.account) <> s.account
		OR NOT book.is_same_member(s.account, s.opened_at, s.last_decision)
	) THEN
		RETURN;
	END IF;

	-- Only a member with a link pays for computing the stamp.
	SELECT coalesce(bool_or(i.stamp = book.credential_stamp(i.account)), false) INTO has_link
	FROM crm.sign_in i
	WHERE i.account = s.account AND i.stamp IS NOT NULL;
	IF s.is_by_wechat AND NOT has_link THEN
		RETURN;
	END IF;

	may_post := s.posts_on IS DISTINCT FROM at::date OR s.posts < 50;
	IF is_post AND may_post THEN
		UPDATE crm.session
		SET posts = CASE WHEN posts_on = at::date THEN posts + 1 ELSE 1 END, posts_on = at::date
		WHERE token = cookie;
	END IF;
	account := s.account;
	account_mac := s.account_mac;
	is_by_wechat := s.is_by_wechat;
	shell_user := s.shell_user;
	RETURN NEXT;
END
$$;

-- Appends a sign-in or a failed one to the log. Only 100 a day of each method are kept, so failures hide no success.
CREATE OR REPLACE FUNCTION crm.log_sign_in(of uuid, by_method text, from_address text, at_time timestamptz)
RETURNS void
LANGUAGE plpgsql SET enable_seqscan = off AS $$
BEGIN
	INSERT INTO crm.sign_in_log (at, account, method, address)
	SELECT at_time, of, by_method, from_address
	WHERE (
		SELECT count(*)
		FROM crm.sign_in_log
		WHERE account = of AND method = by_method AND at BETWEEN at_time - interval '1 day' AND at_time
	) < 100;
END
$$;

-- Returns the sign-ins that count for a session: those of its number, made in the same way (MP7).
CREATE OR REPLACE FUNCTION crm.earlier_sign_ins(cookie bytea) RETURNS SETOF crm.sign_in LANGUAGE sql STABLE AS $$
	SELECT i.*
	FROM crm.session s
	JOIN crm.sign_in i ON i.recipient = s.recipient AND i.shell_user IS NOT DISTINCT FROM s.shell_user
	WHERE s.token = cookie AND i.account IS NOT NULL
$$;

-- Gives a session an account, for 30 days from its code. `attempt` is the row of crm.begin_proof(), or null. The
-- sign-in has the time of the session's first one, because only then did the browser show that it has the number.
-- Only a proof moves `last_decision` forward, so a repeated registration does not get past a block.
CREATE OR REPLACE FUNCTION crm.sign_in(
	cookie bytea, to_account uuid, attempt bigint, at timestamptz, address text, mac bytea
)
RETURNS void
LANGUAGE plpgsql AS $$
#variable_conflict use_variable
DECLARE
	number bytea;
	its_user bytea;
	began timestamptz;
	decision bigint;
BEGIN
	UPDATE crm.session s
	SET account = to_account, account_mac = mac,
		ends_at = CASE WHEN s.account IS NULL THEN at + interval '30 days' ELSE s.ends_at END,
		last_decision = coalesce(
			(SELECT i.last_decision FROM crm.sign_in i WHERE i.id = attempt),
			(
				SELECT least(s.last_decision, max(i.last_decision))
				FROM crm.earlier_sign_ins(cookie) i
				WHERE book.remaining_account(i.account) = to_account
			)
		)
	WHERE s.token = cookie
	RETURNING s.recipient, s.shell_user, s.ends_at - interval '30 days', s.last_decision
	INTO number, its_user, began, decision;

	DELETE FROM crm.sign_in i
	WHERE i.id = ANY (attempt || ARRAY(
		SELECT e.id FROM crm.earlier_sign_ins(cookie) e WHERE e.account = to_account
	));
	INSERT INTO crm.sign_in (at, account, recipient, shell_user, last_decision)
	SELECT began, to_account, number, its_user, decision
	WHERE number IS NOT NULL;
	PERFORM crm.log_sign_in(to_account, CASE WHEN attempt IS NULL THEN 'code' ELSE 'proof' END, address, at)
	WHERE number IS NOT NULL;
	PERFORM crm.note_joiner(cookie, at);
END
$$;

-- Lets an openid sign in to a session's account (MC9). Ends the earlier links of both, and
-- the sessions that those have opened. With a null openid, it only ends the account's link. It checks the session
-- after it has read the stamp, so a block that comes meanwhile ends the one or the other.
CREATE OR REPLACE FUNCTION crm.link_wechat(cookie bytea, openid bytea, at timestamptz)
RETURNS void
LANGUAGE plpgsql SET enable_seqscan = off AS $$
#variable_conflict use_variable
DECLARE
	its_stamp bytea := (SELECT book.credential_stamp(s.account) FROM crm.session s WHERE s.token = cookie);
	own uuid := (SELECT u.account FROM crm.use_session(cookie, false, at) u);
BEGIN
	IF own IS NULL THEN
		RETURN;
	END IF;

	WITH ended AS (
		DELETE FROM crm.sign_in i
		WHERE i.stamp IS NOT NULL AND (i.account = own OR i.recipient = openid)
		RETURNING i.account
	)
	DELETE FROM crm.session s
	WHERE s.account = ANY (own || ARRAY(SELECT e.account FROM ended e)) AND s.is_by_wechat;

	INSERT INTO crm.sign_in (at, account, last_decision, stamp, recipient)
	SELECT at, own, 0, its_stamp, openid
	WHERE openid IS NOT NULL AND its_stamp IS NOT NULL;
END
$$;

-- Ends a session, and its account's link to WeChat, which would open the next one at once.
CREATE OR REPLACE FUNCTION crm.sign_out(cookie bytea, at timestamptz) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
	PERFORM crm.link_wechat(cookie, NULL, at);
	DELETE FROM crm.session WHERE token = cookie;
END
$$;

-- Returns the accounts that HQ has found for a session's number, each with what the number has done about it. `found`
-- is [{"account", "pair"}]; `pair` is the recipient of the opt-out "not my account".
CREATE OR REPLACE FUNCTION crm.accounts_of(cookie bytea, found jsonb, at timestamptz)
RETURNS TABLE (account uuid, pair bytea, signed_in_at timestamptz, is_disowned boolean)
LANGUAGE sql STABLE AS $$
	SELECT f.account, f.pair,
		(
			SELECT max(i.at)
			FROM crm.earlier_sign_ins(cookie) i
			WHERE book.remaining_account(i.account) = f.account
				AND (i.shell_user IS NULL OR i.account = f.account) -- a merge needs a new proof (MP7)
				AND i.at BETWEEN accounts_of.at - interval '90 days' AND accounts_of.at
				AND book.is_same_member(f.account, now(), i.last_decision)
		),
		EXISTS (SELECT FROM crm.opt_out o WHERE o.recipient = f.pair AND o.class = 'account')
	FROM jsonb_to_recordset(found) f(account uuid, pair bytea)
$$;

-- Notes an attempt at a PIN or at digits as failed, before HQ compares them, so parallel attempts count too. Returns
-- its row, or null if the number is locked. For a sign-in by the shell, 3 failures lock it for 90 days (MP7).
CREATE OR REPLACE FUNCTION crm.begin_proof(number bytea, at timestamptz, is_by_shell boolean DEFAULT false)
RETURNS bigint
LANGUAGE sql AS $$
	INSERT INTO crm.sign_in (at, recipient, last_decision)
	SELECT begin_proof.at, number, book.last_card_decision()
	WHERE (
		SELECT count(*) FILTER (WHERE i.at >= begin_proof.at - interval '1 day') < 5
			AND (NOT is_by_shell OR count(*) < 3)
		FROM crm.sign_in i
		WHERE i.recipient = number AND i.account IS NULL
			AND i.at BETWEEN begin_proof.at - interval '90 days' AND begin_proof.at
	)
	RETURNING id
$$;

-- Returns whether a member may enter this birthday. A birthday gives discounts, so it may change once a year. The same
-- one may be entered again, because HQ may not have got it.
CREATE OR REPLACE FUNCTION crm.change_birthday(of_account uuid, hash bytea, at timestamptz)
RETURNS boolean
LANGUAGE plpgsql AS $$
BEGIN
	INSERT INTO crm.birthday_change AS b (account, at, birthday)
	VALUES (of_account, change_birthday.at, hash)
	ON CONFLICT (account) DO UPDATE
	SET at = excluded.at, birthday = excluded.birthday
	WHERE b.birthday = hash OR b.at < excluded.at - interval '1 year';
	RETURN FOUND;
END
$$;

-- Deletes up to 10,000 rows of each table that have expired. Returns whether more may be left.
CREATE OR REPLACE FUNCTION crm.prune_page() RETURNS boolean LANGUAGE sql AS $$
	WITH codes AS (
		DELETE FROM crm.code
		WHERE id = ANY (ARRAY(SELECT id FROM crm.code WHERE at < now() - interval '2 days' LIMIT 10000))
			AND NOT crm.has_clock_jumped()
		RETURNING 1
	), sessions AS (
		DELETE FROM crm.session
		WHERE token = ANY (ARRAY(SELECT token FROM crm.session WHERE ends_at < now() LIMIT 10000))
			AND NOT crm.has_clock_jumped()
		RETURNING 1
	), sign_ins AS (
		DELETE FROM crm.sign_in
		WHERE id = ANY (ARRAY(
			SELECT id
			FROM crm.sign_in
			WHERE at < now() - interval '90 days' AND (stamp IS NULL OR at < now() - interval '180 days')
			LIMIT 10000
		)) AND NOT crm.has_clock_jumped()
		RETURNING 1
	), registrations AS (
		DELETE FROM crm.registration WHERE day < current_date - 2 AND NOT crm.has_clock_jumped()
	), logged AS (
		DELETE FROM crm.sign_in_log
		WHERE id = ANY (ARRAY(
			SELECT id FROM crm.sign_in_log WHERE at < now() - interval '6 months' LIMIT 10000
		)) AND NOT crm.has_clock_jumped()
		RETURNING 1
	), notes AS ( -- a walk-in has no account that could be forgotten
		UPDATE crm.appointment
		SET note = NULL, digest = NULL
		WHERE id = ANY (ARRAY(
			SELECT id
			FROM crm.appointment
			WHERE note IS NOT NULL AND ends_at < now() - interval '30 days'
			LIMIT 10000
		)) AND NOT crm.has_clock_jumped()
	), surveys AS (
		DELETE FROM crm.survey
		WHERE sale = ANY (ARRAY(
			SELECT sale
			FROM crm.survey
			WHERE sold_at < now() - interval '30 days' AND score IS NULL
			LIMIT 10000
		)) AND NOT crm.has_clock_jumped()
		RETURNING 1
	)
	SELECT 10000 IN (
		(SELECT count(*) FROM codes), (SELECT count(*) FROM sessions), (SELECT count(*) FROM sign_ins),
		(SELECT count(*) FROM logged), (SELECT count(*) FROM surveys)
	)
$$;

-- Returns a member's sign-ins, newest first. HQ reads for its users with a role that has no right on `crm`.
CREATE OR REPLACE FUNCTION trib.sign_ins_of(of uuid)
RETURNS json
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
	SELECT coalesce(json_agg(
		json_build_object('at', trib.rfc3339(at), 'method', method, 'address', address) ORDER BY id DESC
	), '[]')
	FROM crm.sign_in_log
	WHERE account = ANY (trib.kin(of))
$$;
