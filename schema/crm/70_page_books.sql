-- What the member's page needs of the books: functions of `trib` for HQ, and functions of `book` for trib-crm. Each of
-- the latter is SECURITY DEFINER, and returns nothing unless the login sees the whole chain (B12).
-- docs/internals/crm/page.md has the design.

-- Returns the last four digits of a card's number, with zeros in front if it has fewer. Returns null if it has none, or
-- is the number of a member without a card. The masked number would not do: it shows less of a short number.
CREATE OR REPLACE FUNCTION trib.last_digits(c trib.card_state) RETURNS text LANGUAGE sql STABLE AS $$
	SELECT right('000' || nullif(regexp_replace(k.card_no, '[^0-9]', '', 'g'), ''), 4)
	FROM trib.card k
	WHERE k.account = ANY (trib.kin(c.account)) AND coalesce(k.hash, k.account) = c.card
		AND k.card_no NOT LIKE '%NONE'
$$;

-- Counts a guess at an account against `page_guesses`, before anything is compared. An account takes 10 wrong guesses a
-- day, whatever trib-crm does (CR1). They do not lock the PIN at the tills, because a number's new owner could
-- otherwise keep the member from paying. `refusal` names the quota if it is used up. `pin_sealed` is the verifier, if
-- the guess is counted and the PIN is not locked.
CREATE OR REPLACE FUNCTION trib.count_page_guess(
	who text, a trib.account, OUT is_counted boolean, OUT refusal text, OUT pin_sealed bytea
)
LANGUAGE plpgsql AS $$
DECLARE
	guesses bigint := trib.quota_taken('page_guesses', 'user', who, a.account::text);
BEGIN
	is_counted := false;
	IF guesses >= 10 THEN
		RETURN;
	END IF;
	is_counted := trib.quota_take('page_guesses', 'user', who, guesses + 1, a.account::text);
	IF NOT is_counted THEN
		refusal := 'page_guesses';
	ELSIF NOT EXISTS (
		SELECT FROM trib.pin_count p
		WHERE p.account = a.account AND trib.pin_lock_ms(p.failures, p.failed_at) > 0
	) THEN
		pin_sealed := a.pin_sealed;
	END IF;
END
$$;

-- Takes back the count of a guess that was right.
CREATE OR REPLACE FUNCTION trib.uncount_page_guess(who text, of uuid) RETURNS void LANGUAGE sql AS $$
	DELETE FROM trib.quota_use
	WHERE ctid = (
		SELECT ctid
		FROM trib.quota_use
		WHERE quota = 'page_guesses' AND scope = 'user' AND subject = who AND item = of::text
		ORDER BY at DESC
		LIMIT 1
	)
$$;

-- Counts a PIN that was typed for a pass. Returns the verifier and the stamp of one moment, so that an old PIN gets no
-- pass with a new stamp. If there is nothing to compare, `result` says why.
CREATE OR REPLACE FUNCTION trib.guess_for_pass(
	who text, of uuid, OUT result text, OUT refusal text, OUT pin_sealed bytea, OUT stamp text
)
LANGUAGE plpgsql AS $$
DECLARE
	x record;
BEGIN
	SELECT a, trib.credential_stamp(of) AS stamp
	INTO x
	FROM trib.account a
	WHERE a.account = of;

	stamp := encode(x.stamp, 'hex');
	IF stamp IS NULL THEN
		result := 'card_blocked';
	ELSIF coalesce((x.a).pin_sealed, '') = '' THEN
		result := 'pin_not_set';
	ELSE
		SELECT CASE WHEN g.pin_sealed IS NULL THEN 'pin_locked' END, g.refusal, g.pin_sealed
		INTO result, refusal, pin_sealed
		FROM trib.count_page_guess(who, x.a) g;
	END IF;
END
$$;

-- Returns the newest 20 remaining accounts whose member has a phone number, and counts them against the quota
-- `page_members`. A row with a `refusal` names the quota that is used up.
--
-- With `last4` or `has_pin`, the call is a guess at each of these accounts. `pin_sealed` is the verifier that HQ may
-- compare.
CREATE OR REPLACE FUNCTION trib.search_for_page(who text, phone_hash bytea, last4 text, has_pin boolean)
RETURNS TABLE (account uuid, is_proved boolean, pin_sealed bytea, refusal text)
LANGUAGE plpgsql AS $$
DECLARE
	a trib.account;
	guess record;
BEGIN
	FOR a IN
		SELECT r.*
		FROM trib.member_change c
		JOIN trib.account r ON r.account = c.account
		WHERE c.phone = phone_hash AND r.status <> 'closed'
		ORDER BY r.opened_at DESC, r.account
		LIMIT 20
	LOOP
		SELECT a.account, false, NULL INTO account, is_proved, pin_sealed;
		IF NOT trib.quota_take('page_members', 'user', who, 1, a.account::text) THEN
			refusal := 'page_members';
		ELSIF last4 IS NOT NULL OR has_pin THEN
			SELECT * INTO guess FROM trib.count_page_guess(who, a);
			IF NOT guess.is_counted THEN
				refusal := coalesce(guess.refusal, refusal);
			ELSIF has_pin THEN
				pin_sealed := guess.pin_sealed;
			ELSE
				is_proved := EXISTS ( -- state 0 is `active`: a thief can read a blocked card
					SELECT
					FROM trib.cards_of(a.account) c
					WHERE c.state = 0 AND trib.last_digits(c) = last4 AND NOT EXISTS (
						-- An earlier session has seen the digits of all cards. The PIN remains.
						SELECT
						FROM trib.card_decision d
						WHERE d.account = ANY (trib.kin(a.account)) AND a.pin_sealed <> ''
							AND d.action IN ('block', 'replace', 'pin')
							AND d.no + 0 > coalesce(c.no, 0)
					)
				);
			END IF;
		END IF;
		RETURN NEXT;
	END LOOP;
END
$$;

-- Returns trib.credential_stamp(). What was stored with a stamp holds only while this returns the same (MC5).
CREATE OR REPLACE FUNCTION book.credential_stamp(of uuid)
RETURNS bytea
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error AS $$
	SELECT trib.credential_stamp(of) WHERE trib.sees_chain()
$$;

-- Returns the number of HQ's last decision about any card, or 0.
CREATE OR REPLACE FUNCTION book.last_card_decision()
RETURNS bigint
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error AS $$
	SELECT coalesce((SELECT max(no) FROM trib.card_decision), 0) WHERE trib.sees_chain()
$$;

-- Returns whether a proof still gives access to an account (CR17). It does not if the member's number has changed or
-- the member was forgotten `since`, if a card was blocked or replaced or the PIN set after `last_decision`, or if the
-- account is closed. A block counts as soon as it is due. `no + 0` keeps the planner from reading all later decisions.
CREATE OR REPLACE FUNCTION book.is_same_member(of uuid, since timestamptz, last_decision bigint)
RETURNS boolean
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error AS $$
DECLARE
	kin uuid[] := trib.kin(of);
BEGIN
	RETURN trib.sees_chain()
		AND NOT EXISTS (SELECT FROM trib.account WHERE account = kin[1] AND status = 'closed')
		AND NOT EXISTS (
			SELECT
			FROM trib.card_decision
			WHERE account = ANY (kin) AND no + 0 > last_decision AND action IN ('block', 'replace', 'pin')
		)
		AND NOT EXISTS (
			SELECT
			FROM trib.card_due
			WHERE what = 'block' AND account = ANY (
				kin || ARRAY(SELECT card FROM trib.card_state WHERE account = ANY (kin))
			)
		)
		AND NOT EXISTS (SELECT FROM trib.phone_change WHERE account = ANY (kin) AND at >= since)
		AND NOT EXISTS (SELECT FROM trib.member_forgotten WHERE account = ANY (kin) AND at >= since);
END
$$;

-- Returns trib.display_name_of().
CREATE OR REPLACE FUNCTION book.display_name(kind text, id text)
RETURNS jsonb
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error AS $$
	SELECT trib.display_name_of(kind, id) WHERE (SELECT trib.sees_chain())
$$;

-- Returns what a member owns on a day, as JSON; null if the books do not know the account. It includes what is in
-- transit, and leaves out what has expired, also if the books do not show that yet. Unit 1 is value, 2 points and 3
-- uses. A lot of points is its last month, as -yyyymm; -999912 never expires.
CREATE OR REPLACE FUNCTION book.member_page(of uuid, today date)
RETURNS jsonb
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error
SET plan_cache_mode = force_generic_plan SET enable_seqscan = off SET jit = off AS $$
DECLARE
	kin uuid[] := trib.kin(of);
	memberships jsonb[];
BEGIN
	-- Most members have none, and are spared the start of a large plan.
	IF EXISTS (SELECT FROM trib.membership WHERE account = ANY (kin))
		OR EXISTS (SELECT FROM trib.membership_imported WHERE account = ANY (kin))
	THEN
		memberships := ARRAY(
			SELECT jsonb_build_object(
				'kind', 'memberships', 'id', coalesce(nullif(m.plan, ''), m.tier),
				'name', coalesce(
					trib.display_name_of('rule', m.plan),
					trib.display_name_of('tier', m.tier)
				),
				'tier', m.tier, 'first_day', m.first_day, 'last_day', m.last_day
			)
			FROM unnest(kin) k
			CROSS JOIN LATERAL (SELECT * FROM trib.membership_now WHERE account = k OFFSET 0) m
			WHERE m.last_day >= greatest(today, m.first_day)
				OR trib.unearned(m.paid, m.refunded, m.first_day, m.days, m.pause, today) > 0
			ORDER BY m.first_day
			LIMIT 24
		);
	END IF;

	RETURN (
		WITH located AS (
			SELECT trib.store_of(node) AS store, lot, unit, principal, bonus, expires
			FROM trib.holding
			WHERE account = ANY (kin)
			UNION ALL
			SELECT t.store, t.lot, t.unit, t.principal, t.bonus, p.expires
			FROM trib.transit t
			JOIN trib.holding p ON (p.node, p.account, p.lot, p.unit) = (0, t.account, t.lot, t.unit)
			WHERE t.account = ANY (kin)
		), dated AS (
			SELECT p.*,
				CASE
					WHEN p.unit = 1 THEN p.expires
					WHEN p.lot <> -999912 THEN (
						make_date(-p.lot::integer / 100, -p.lot::integer % 100, 1)
							+ interval '1 month'
					)::date - 1
				END AS last_day
			FROM located p
			WHERE p.principal + p.bonus > 0
				AND NOT EXISTS (SELECT FROM trib.lot_terms WHERE lot = p.lot OFFSET 0)
		), slice AS (
			-- Principal never expires, and a package is owed after its last day too (EN3).
			SELECT store, unit, NULL AS item, last_day,
				CASE WHEN unit = 1 THEN principal ELSE 0 END AS principal,
				CASE WHEN unit = 1 AND is_valid THEN bonus ELSE 0 END AS bonus,
				CASE WHEN unit = 2 AND is_valid THEN principal ELSE 0 END AS points, 0 AS uses
			FROM dated, coalesce(last_day >= today, true) is_valid
			UNION ALL
			SELECT trib.store_of(holder), unit, item, last_day, 0, 0, 0, (principal + bonus) / per_use
			FROM trib.item_slice
			WHERE account = ANY (kin)
				AND (unit = 1 OR coalesce(last_day >= today, true) AND NOT trib.is_void_coupon(item))
		)
		SELECT jsonb_build_object(
			'is_blocked', trib.status_of(a.account) = 'blocked',
			'has_pin', coalesce(a.pin_sealed <> '', false),
			'cards', ARRAY(
				SELECT right(masked, 4) FROM trib.cards_of(a.account) WHERE state = 0 ORDER BY since
			),
			'tier', nullif(a.tier, ''),
			'tier_name', trib.display_name_of('tier', a.tier),
			'tier_until', (SELECT tier_until FROM trib.tier_status WHERE account = a.account),
			'balance', (SELECT coalesce(sum(principal + bonus), 0) FROM slice),
			'principal', (SELECT coalesce(sum(principal), 0) FROM slice),
			'bonus', (SELECT coalesce(sum(bonus), 0) FROM slice),
			'points', (SELECT coalesce(sum(points), 0) FROM slice),
			'points_owed', a.points_owed,
			'endings', ARRAY(
				SELECT jsonb_build_object(
					'last_day', last_day, 'amount', sum(bonus), 'points', sum(points)
				)
				FROM slice
				WHERE last_day IS NOT NULL AND bonus + points > 0
				GROUP BY last_day, unit
				ORDER BY last_day, unit
				LIMIT 24
			),
			'items', ARRAY(
				SELECT jsonb_build_object(
					'kind', CASE unit WHEN 1 THEN 'packages' ELSE 'coupons' END,
					'id', item, 'name', trib.display_name_of('rule', item), 'uses', sum(uses),
					'last_day', last_day, 'is_over', last_day < today
				)
				FROM slice
				WHERE uses > 0
				GROUP BY unit, item, last_day
				ORDER BY unit, last_day, item
				LIMIT 100
			) || memberships,
			'offline', ARRAY(
				SELECT jsonb_build_object(
					'name', trib.name_of(s), 'amount', h.amount, 'points', h.points, 'uses', h.uses
				)
				FROM (
					SELECT store, sum(principal + bonus) AS amount, sum(points) AS points,
						sum(uses) AS uses
					FROM slice
					WHERE store <> 0
					GROUP BY store
				) h
				JOIN trib.store s USING (store)
				WHERE h.amount + h.points + h.uses > 0 AND NOT EXISTS (
					SELECT FROM trib.incarnation i
					WHERE i.store = s.store AND i.state = 'active'
						AND i.last_seen > now() - interval '30 seconds'
				)
				ORDER BY s.code
				LIMIT 20
			)
		)
		FROM trib.account a
		WHERE a.account = kin[1] AND trib.sees_chain()
	);
END
$$;

-- Returns a store's names as {"zh", "en"}, or null.
CREATE OR REPLACE FUNCTION book.store_names(of text)
RETURNS jsonb
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error AS $$
	SELECT trib.name_of(s)::jsonb
	FROM trib.store s
	WHERE s.code = of AND s.store <> 0 AND (SELECT trib.sees_chain())
$$;

-- Returns the stores that have enrolled, each with its names as {"zh", "en"}.
CREATE OR REPLACE FUNCTION book.enrolled_stores()
RETURNS TABLE (code text, names jsonb)
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error AS $$
	SELECT s.code, trib.name_of(s)::jsonb
	FROM trib.store s
	WHERE s.store <> 0 AND s.state <> 'new' AND (SELECT trib.sees_chain())
$$;
