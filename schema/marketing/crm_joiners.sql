-- Welcome coupons and referrals: the campaigns whose reward the member's page promises.
-- docs/internals/marketing/campaigns.md has the design. `number` is the keyed hash of a phone number.
--
--   crm.note_referral_code() ──> crm.sign_in() ──> crm.joiner ──at once──> crm.enrol_joiners() ──> due enrolments
--                                                      └─────each day──> crm.enrol_referrers() ──────^
--
-- Invariants
--   MC10 `joined` fires at the first sign-in by SMS within 30 days of an opening. Imports do not count. A number counts
--        once, for MC11 too, even after an erasure.
--   MC11 `referred` rewards a referrer once the joiner's sales, 7 days old and less refunds and cancellations, reach
--        `min_amount`. A referrer gets at most `per_member` rewards; further friends within `repeat_days` wait.

-- Returns how old a friend's sale must be, in days.
CREATE OR REPLACE FUNCTION crm.referral_days() RETURNS integer LANGUAGE sql IMMUTABLE
	RETURN 7;

-- Returns the terms of the campaign with this trigger that the page promises now, or null. Of several, the one that
-- has started last counts.
CREATE OR REPLACE FUNCTION crm.promise(its_trigger text, at timestamptz) RETURNS jsonb LANGUAGE plpgsql STABLE AS $$
BEGIN
	RETURN (
		SELECT c.terms
		FROM crm.campaign c
		WHERE c.terms->>'trigger' = its_trigger AND crm.is_running(c, at)
			AND crm.room_of(c) > (SELECT count(*) FROM crm.joiner WHERE welcome_due = c.id)
			AND coalesce((c.terms->>'ends')::date >= at::date, true)
		ORDER BY crm.start_of(c) DESC, c.id
		LIMIT 1
	);
END
$$;

-- Returns what somebody who joins now is promised, by trigger. `number` is null until the visitor has proved it.
CREATE OR REPLACE FUNCTION crm.visitor_promises(number bytea, at timestamptz)
RETURNS jsonb
LANGUAGE plpgsql STABLE AS $$
BEGIN
	IF EXISTS (SELECT FROM crm.joiner WHERE recipient = number) THEN
		RETURN '{}';
	END IF;
	RETURN jsonb_build_object('joined', crm.promise('joined', at), 'referred', crm.promise('referred', at));
END
$$;

-- Returns the terms of the referral that a member is promised, with their figures; or null.
CREATE OR REPLACE FUNCTION crm.referral_promise(member uuid, at timestamptz)
RETURNS jsonb
LANGUAGE plpgsql STABLE AS $$
DECLARE
	terms jsonb := crm.promise('referred', at);
BEGIN
	RETURN terms || jsonb_build_object(
		'wait_days', crm.referral_days(),
		'referral_count', (SELECT count(*) FROM crm.joiner WHERE referrer = member),
		'reward_count', (SELECT count(*) FROM book.rewards_of(member, terms->>'id'))
	);
END
$$;

-- Returns whether a member's welcome coupon is on its way.
CREATE OR REPLACE FUNCTION crm.is_welcome_coming(member uuid) RETURNS boolean LANGUAGE plpgsql STABLE AS $$
BEGIN
	RETURN EXISTS (
		SELECT
		FROM (
			SELECT welcome_due FROM crm.joiner WHERE account = member
			UNION ALL
			SELECT campaign FROM crm.enrolments_of(member) WHERE state = 'due' AND occurrence = 'joined'
		) due(campaign)
		JOIN crm.campaign c ON c.id = due.campaign
		WHERE NOT c.is_paused AND NOT EXISTS (SELECT FROM book.rewards_of(member, c.id))
	);
END
$$;

-- Returns a member's referral code, which has 8 random digits. The first call makes it.
CREATE OR REPLACE FUNCTION crm.referral_code_of(member uuid, number bytea) RETURNS text LANGUAGE plpgsql AS $$
BEGIN
	WHILE NOT EXISTS (SELECT FROM crm.referral_code WHERE account = member) LOOP
		INSERT INTO crm.referral_code (code, account, recipient)
		VALUES ((10000000 + floor(random() * 90000000)::integer)::text, member, number)
		ON CONFLICT (code) DO NOTHING;
	END LOOP;
	RETURN (SELECT code FROM crm.referral_code WHERE account = member ORDER BY recipient <> number, code LIMIT 1);
END
$$;

-- Keeps the referrer of a registration form with its session, where a sign-in finds it also after a crash. `typed` may
-- be empty. Returns null, or why the code is refused: `own`, `unknown` or `not_promised`.
CREATE OR REPLACE FUNCTION crm.note_referral_code(cookie bytea, typed text, at timestamptz)
RETURNS text
LANGUAGE plpgsql AS $$
#variable_conflict use_variable
DECLARE
	number bytea := (SELECT recipient FROM crm.session WHERE token = cookie);
	known crm.referral_code := (SELECT r FROM crm.referral_code r WHERE code = typed);
	refusal text;
BEGIN
	refusal := CASE
		WHEN typed = '' THEN NULL
		WHEN known.recipient = number OR EXISTS (
			SELECT
			FROM crm.sign_in
			WHERE recipient = number AND book.remaining_account(account) = known.account
		) THEN 'own'
		WHEN crm.visitor_promises(number, at)->>'referred' IS NULL THEN 'not_promised'
		WHEN known.account IS NULL OR book.is_closed(known.account) THEN 'unknown'
	END;
	UPDATE crm.session SET referrer = CASE WHEN refusal IS NULL THEN known.account END WHERE token = cookie;
	RETURN refusal;
END
$$;

-- Called when a session has signed in by SMS. If that is a joiner's first time, records what the page has promised.
-- An account that the books do not have yet has just been registered.
CREATE OR REPLACE FUNCTION crm.note_joiner(cookie bytea, at timestamptz) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	s crm.session := (SELECT x FROM crm.session x WHERE token = cookie);
	welcome text;
	referral text;
BEGIN
	IF s.account IS NULL OR NOT book.is_new_account(s.account, at)
		OR EXISTS (SELECT FROM crm.joiner WHERE account = s.account)
	THEN
		RETURN;
	END IF;
	welcome := crm.promise('joined', at)->>'id';
	referral := CASE WHEN s.referrer IS NOT NULL THEN crm.promise('referred', at)->>'id' END;

	INSERT INTO crm.joiner (
		recipient, account, joined_at, has_counted, welcome_due, referrer, referral_due, referral_key
	)
	VALUES (
		s.recipient, s.account, at, coalesce(welcome, referral) IS NOT NULL, welcome,
		book.remaining_account(s.referrer), referral, CASE WHEN referral IS NOT NULL THEN gen_random_uuid() END
	)
	ON CONFLICT (recipient) DO NOTHING;
END
$$;

-- Enrols the next joiners of a campaign (MC10). Each waits until HQ has their account and record.
CREATE OR REPLACE FUNCTION crm.enrol_joiners(c crm.campaign, today date)
RETURNS void
LANGUAGE plpgsql SET enable_seqscan = off SET jit = off AS $$
DECLARE
	call_key text := gen_random_uuid();
	n bigint;
BEGIN
	WITH taken AS (
		UPDATE crm.joiner
		SET welcome_due = NULL
		WHERE welcome_due = c.id AND recipient = ANY (ARRAY(
			SELECT recipient
			FROM crm.joiner
			WHERE welcome_due = c.id AND book.is_active_member(account)
			ORDER BY joined_at
			LIMIT least(greatest(crm.room_of(c), 0), 250)
		))
		RETURNING account
	)
	INSERT INTO crm.enrolment (campaign, account, occurrence, parameters, day, hash, state, key)
	SELECT DISTINCT c.id, account, 'joined', '{}'::jsonb, today, crm.enrolment_hash(c.id, account), 'due', call_key
	FROM taken;

	GET DIAGNOSTICS n = ROW_COUNT;
	UPDATE crm.campaign SET treated = greatest(treated, rewards) + n WHERE id = c.id AND n > 0;
END
$$;

-- Returns whether a joiner has earned their referrer a reward (MC11). Of the last days, only refunds count, and a
-- late store may have one that HQ lacks. Merged joiners share their sales, so only one of them counts.
CREATE OR REPLACE FUNCTION crm.has_earned_referral(n crm.joiner, terms jsonb, today date)
RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
DECLARE
	last_day date := today - crm.referral_days();
	ends date := coalesce(terms->>'ends', 'infinity');
	min_amount bigint := terms->>'min_amount';
BEGIN
	RETURN (
			SELECT sum(CASE WHEN day <= last_day THEN spend ELSE -taken_back END) >= min_amount
				AND sum(spend) FILTER (WHERE day <= ends) >= min_amount
				AND NOT bool_or(store IN (SELECT l.store FROM crm.late_store l))
			FROM crm.visit
			WHERE account = n.account AND store <> 'ONLINE' -- the joiner may yet refund it alone (CR28)
		) IS TRUE
		AND book.remaining_account(n.account) <> book.remaining_account(n.referrer)
		AND book.is_new_account(n.account, n.joined_at)
		AND NOT EXISTS (
			SELECT
			FROM crm.joiner o
			WHERE o.account = n.account AND (
				(o.joined_at, o.recipient) < (n.joined_at, n.recipient)
				OR o.referral_key IS NOT NULL AND o.referral_due IS NULL
			)
		);
END
$$;

-- Enrols each referrer who can be rewarded today, for their first friend who has earned that. A referral stays due
-- until the books have a reward with its key. So a refused one is tried again, and a restore repeats none.
CREATE OR REPLACE FUNCTION crm.enrol_referrers(c crm.campaign, today date) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	n_enrolled bigint;
BEGIN
	UPDATE crm.joiner
	SET referral_due = NULL
	WHERE referral_due IS NOT NULL AND referral_key IN (SELECT key FROM book.rewards_of(referrer, referral_due));
	DELETE FROM crm.enrolment WHERE campaign = c.id AND state = 'done' AND reason IS NOT NULL;

	WITH earned AS MATERIALIZED (
		SELECT DISTINCT ON (referrer) referrer, referral_key, joined_at
		FROM crm.joiner n
		WHERE referral_due = c.id AND crm.has_earned_referral(n, c.terms, today)
		ORDER BY referrer, joined_at
	)
	INSERT INTO crm.enrolment (campaign, account, occurrence, parameters, day, hash, state, key)
	SELECT c.id, referrer, referral_key, '{}', today, crm.enrolment_hash(c.id, referrer), 'due', referral_key
	FROM earned
	WHERE book.is_active_member(referrer) AND (
		SELECT count(*) < (c.terms->>'per_member')::integer
			AND coalesce(today - max(given_on) >= crm.repeat_days(c.terms), true)
		FROM book.rewards_of(referrer, c.id)
	)
	ORDER BY joined_at
	LIMIT crm.room_of(c);

	GET DIAGNOSTICS n_enrolled = ROW_COUNT;
	UPDATE crm.campaign SET treated = greatest(treated, rewards) + n_enrolled WHERE id = c.id;
END
$$;

-- Ends the due enrolments whose reward was given on an earlier day, before a crash or a restore. HQ would give it
-- again once `repeat_days` are over.
CREATE OR REPLACE FUNCTION crm.end_recovered_referrals(c crm.campaign, today date) RETURNS void LANGUAGE sql AS $$
	UPDATE crm.enrolment e
	SET state = 'done', parameters = NULL, key = NULL
	WHERE e.campaign = c.id AND e.state = 'due' AND e.day < today
		AND e.key IN (SELECT key FROM book.rewards_of(e.account, c.id))
$$;

-- Moves the rows of an account that was merged. Nobody is their own referrer.
CREATE OR REPLACE FUNCTION crm.merge_joiners(gone uuid, stays uuid) RETURNS void LANGUAGE sql AS $$
	UPDATE crm.referral_code SET account = stays WHERE account = gone;
	UPDATE crm.joiner SET account = stays WHERE account = gone;
	UPDATE crm.joiner SET referrer = stays WHERE referrer = gone;
	UPDATE crm.joiner SET referrer = NULL, referral_due = NULL WHERE account = stays AND referrer = stays
$$;

-- Of these members, keeps only the hashes of the numbers that have counted. Nothing links them to an account.
CREATE OR REPLACE FUNCTION crm.forget_joiners(accounts uuid[]) RETURNS void LANGUAGE sql AS $$
	DELETE FROM crm.referral_code WHERE account = ANY (accounts);
	DELETE FROM crm.joiner WHERE account = ANY (accounts) AND NOT has_counted;
	UPDATE crm.joiner SET referrer = NULL, referral_due = NULL WHERE referrer = ANY (accounts);

	UPDATE crm.joiner
	SET account = NULL, joined_at = '-infinity', welcome_due = NULL, referrer = NULL, referral_due = NULL,
		referral_key = NULL
	WHERE account = ANY (accounts)
$$;

-- Returns a member's part in referrals, for their export. HQ reads for its users with a role that has no right on
-- `crm`.
CREATE OR REPLACE FUNCTION trib.referrals_of(of uuid)
RETURNS json
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
	SELECT json_build_object(
		'codes', ARRAY(SELECT code FROM crm.referral_code WHERE account = ANY (kin) ORDER BY code),
		'referral_count', (SELECT count(*) FROM crm.joiner WHERE referrer = ANY (kin)),
		'is_referred', EXISTS (SELECT FROM crm.joiner WHERE account = ANY (kin) AND referrer IS NOT NULL)
	)
	FROM trib.kin(of) kin
$$;
