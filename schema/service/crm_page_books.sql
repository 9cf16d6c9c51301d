-- What the member's page needs of the books: functions of `trib` for HQ, and functions of `book` for trib-crm. Each of
-- the latter is SECURITY DEFINER, and returns nothing unless the login sees the whole chain (B12).
-- docs/internals/service/page.md has the design.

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
-- With `has_last4` or `has_pin`, the call is a guess at each of these accounts. `pin_sealed` is the verifier that HQ
-- may compare, and `cards` has the encrypted numbers whose digits it may compare, in hex.
CREATE OR REPLACE FUNCTION trib.search_for_page(who text, phone_hash bytea, has_last4 boolean, has_pin boolean)
RETURNS TABLE (account uuid, cards text, pin_sealed bytea, refusal text)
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
		SELECT a.account, NULL, NULL INTO account, cards, pin_sealed;
		IF NOT trib.quota_take('page_members', 'user', who, 1, a.account::text) THEN
			refusal := 'page_members';
		ELSIF has_last4 OR has_pin THEN
			SELECT * INTO guess FROM trib.count_page_guess(who, a);
			IF NOT guess.is_counted THEN
				refusal := coalesce(guess.refusal, refusal);
			ELSIF has_pin THEN
				pin_sealed := guess.pin_sealed;
			ELSE
				cards := ( -- state 0 is `active`: a thief can read a blocked card
					SELECT string_agg(encode(k.sealed, 'hex'), ' ')
					FROM trib.cards_of(a.account) c
					JOIN trib.card k ON k.card = c.card
					WHERE c.state = 0 AND NOT EXISTS (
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
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error AS $$
BEGIN
	RETURN CASE WHEN trib.sees_chain() THEN trib.credential_stamp(of) END;
END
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
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error
SET plan_cache_mode = force_generic_plan SET enable_seqscan = off SET jit = off AS $$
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

-- Returns the slices of these accounts, also those in transit. It leaves out what has expired, also if the books do not
-- show that yet. Principal never expires, and a package is owed after its last day too (EN3). Unit 1 is value, 2 points
-- and 3 uses. A lot of points is its last month, as -yyyymm; -999912 never expires.
CREATE OR REPLACE FUNCTION trib.shown_slices(kin uuid[], today date)
RETURNS trib.shown_slice[]
LANGUAGE plpgsql STABLE AS $$
DECLARE
	p record;
	s trib.shown_slice;
	slices trib.shown_slice[] := '{}';
BEGIN
	FOR p IN
		SELECT x.*, t.item, t.per_use, t.last_day
		FROM (
			SELECT trib.store_of(node) AS store, lot, unit, principal, bonus, expires
			FROM trib.holding
			WHERE account = ANY (kin)
			UNION ALL
			SELECT w.store, w.lot, w.unit, w.principal, w.bonus, h.expires
			FROM trib.transit w
			JOIN trib.holding h ON (h.node, h.account, h.lot, h.unit) = (0, w.account, w.lot, w.unit)
			WHERE w.account = ANY (kin)
		) x
		LEFT JOIN LATERAL (
			SELECT item, per_use, last_day FROM trib.lot_terms WHERE lot = x.lot OFFSET 0
		) t ON true
		WHERE x.principal + x.bonus > 0
	LOOP
		s := ROW(p.store, p.unit, p.item, p.last_day, 0, 0, 0, 0)::trib.shown_slice;
		IF p.item IS NOT NULL THEN
			CONTINUE WHEN p.principal < 0 OR p.bonus < 0
				OR p.unit <> 1 AND (p.last_day < today OR trib.is_void_coupon(p.item));
			s.uses := (p.principal + p.bonus) / p.per_use;
			IF p.unit = 1 THEN
				s.last_day := trib.package_last_day(p.lot, p.last_day);
			END IF;
		ELSIF p.unit = 1 THEN
			s.last_day := p.expires;
			s.principal := p.principal;
			s.bonus := CASE WHEN p.expires < today THEN 0 ELSE p.bonus END;
		ELSIF p.unit = 2 THEN
			IF p.lot <> -999912 THEN
				s.last_day := (
					make_date(-p.lot::integer / 100, -p.lot::integer % 100, 1) + interval '1 month'
				)::date - 1;
			END IF;
			s.points := CASE WHEN s.last_day < today THEN 0 ELSE p.principal END;
		END IF;
		slices := array_append(slices, s);
	END LOOP;
	RETURN slices;
END
$$;

-- Returns what up to 20 of these stores hold of the slices, if they are offline.
CREATE OR REPLACE FUNCTION trib.offline_holdings(stores integer[], slices trib.shown_slice[])
RETURNS jsonb[]
LANGUAGE plpgsql STABLE AS $$
DECLARE
	holder trib.store;
	s trib.shown_slice;
	amount numeric;
	points numeric;
	uses numeric;
	holdings jsonb[] := '{}';
BEGIN
	FOR holder IN SELECT * FROM trib.store WHERE store = ANY (stores) ORDER BY code || '' LOOP -- not by its index
		PERFORM FROM trib.incarnation_status
		WHERE store = holder.store AND state = 'active' AND last_seen > now() - interval '30 seconds';
		CONTINUE WHEN FOUND;

		amount := 0;
		points := 0;
		uses := 0;
		FOREACH s IN ARRAY slices LOOP
			CONTINUE WHEN s.store <> holder.store;
			amount := amount + s.principal + s.bonus;
			points := points + s.points;
			uses := uses + s.uses;
		END LOOP;
		CONTINUE WHEN amount + points + uses <= 0;
		holdings := holdings || jsonb_build_object(
			'name', trib.name_of(holder), 'amount', amount, 'points', points, 'uses', uses
		);
		EXIT WHEN cardinality(holdings) = 20;
	END LOOP;
	RETURN holdings;
END
$$;

-- Returns the last day of the unbroken pauses that stop a period today, or null. `period` is its key, as in a pause.
CREATE OR REPLACE FUNCTION trib.paused_until(kin uuid[], period bigint[], starts_on date, today date)
RETURNS date
LANGUAGE plpgsql STABLE AS $$
BEGIN
	RETURN (
		SELECT upper(days) - 1
		FROM unnest((
			SELECT range_agg(daterange(p.first_day, p.last_day, '[]'))
			FROM trib.pause p
			JOIN generate_series(1, cardinality(p.periods), 4) i ON p.periods[i : i + 3] = period
			WHERE p.account = ANY (kin) AND NOT p.is_free
		)) days
		WHERE days @> today AND starts_on <= upper(days)
	);
END
$$;

-- Returns what a member owns on a day, as JSON; null if the books do not know the account. Starting a plan costs more
-- than a member's few rows do. So loops do the sums, and a list's statement runs only if it will find something.
CREATE OR REPLACE FUNCTION book.member_page(of uuid, today date)
RETURNS jsonb
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error
SET plan_cache_mode = force_generic_plan SET enable_seqscan = off SET jit = off AS $$
DECLARE
	kin uuid[] := trib.kin(of);
	a record;
	slices trib.shown_slice[];
	s trib.shown_slice;
	all_principal numeric := 0;
	all_bonus numeric := 0;
	all_points numeric := 0;
	stores integer[];
	has_endings boolean;
	has_items boolean;
	cards text[];
	endings jsonb[] := '{}';
	items jsonb[] := '{}';
	memberships jsonb[];
BEGIN
	SELECT status, pin_sealed, tier, points_owed, (SELECT tier_until FROM trib.tier_status WHERE account = kin[1])
	INTO a
	FROM trib.account
	WHERE account = kin[1];
	IF NOT FOUND OR NOT trib.sees_chain() THEN
		RETURN NULL;
	END IF;

	-- Most members have none, and are spared the start of a large plan.
	IF EXISTS (SELECT FROM trib.membership WHERE account = ANY (kin))
		OR EXISTS (SELECT FROM trib.membership_imported WHERE account = ANY (kin))
		OR EXISTS (SELECT FROM trib.membership_transfer WHERE receiver = ANY (kin))
	THEN
		memberships := ARRAY(
			SELECT jsonb_build_object(
				'kind', 'memberships', 'id', coalesce(nullif(m.plan, ''), m.tier),
				'name', coalesce(
					trib.display_name_of('rule', m.plan),
					trib.display_name_of('tier', m.tier)
				),
				'tier', m.tier, 'first_day', m.first_day, 'last_day', m.last_day,
				'paused_until', CASE WHEN m.last_day > today AND NOT m.paid_days @> today THEN
					trib.paused_until(
						kin, ARRAY[m.store, m.incarnation, m.seq, m.transfer_no],
						m.first_day, today
					)
				END
			)
			FROM unnest(kin) k
			CROSS JOIN LATERAL (SELECT * FROM trib.membership_now WHERE account = k OFFSET 0) m
			WHERE m.last_day >= greatest(today, m.first_day)
				OR trib.unearned(m.paid, m.refunded, m.days, m.paid_days, today, m.saved_at_refund) > 0
			ORDER BY m.first_day
			LIMIT 24
		);
	END IF;

	slices := trib.shown_slices(kin, today);
	FOREACH s IN ARRAY slices LOOP
		all_principal := all_principal + s.principal;
		all_bonus := all_bonus + s.bonus;
		all_points := all_points + s.points;
		stores := array_append(stores, nullif(s.store, 0));
		has_endings := has_endings OR s.last_day IS NOT NULL AND s.item IS NULL;
		has_items := has_items OR s.uses > 0;
	END LOOP;
	IF has_endings THEN
		endings := ARRAY(
			SELECT jsonb_build_object('last_day', last_day, 'amount', sum(bonus), 'points', sum(points))
			FROM unnest(slices)
			WHERE last_day IS NOT NULL AND bonus + points > 0
			GROUP BY last_day, unit
			ORDER BY last_day, unit
			LIMIT 24
		);
	END IF;
	IF has_items THEN
		items := ARRAY(
			SELECT jsonb_build_object(
				'kind', CASE unit WHEN 1 THEN 'packages' ELSE 'coupons' END,
				'id', item, 'name', trib.display_name_of('rule', item), 'uses', sum(uses),
				'last_day', last_day, 'is_over', last_day < today
			)
			FROM unnest(slices)
			WHERE uses > 0
			GROUP BY unit, item, last_day
			ORDER BY unit, last_day, item
			LIMIT 100
		);
	END IF;

	cards := ARRAY(SELECT right(masked, 4) FROM trib.cards_of(kin[1], kin) WHERE state = 0 ORDER BY since);
	RETURN jsonb_build_object(
		'is_blocked', (cards = '{}' OR a.status <> 'active') AND trib.status_of(kin[1]) = 'blocked',
		'has_pin', coalesce(a.pin_sealed <> '', false),
		'cards', cards,
		'tier', nullif(a.tier, ''),
		'tier_name', trib.display_name_of('tier', a.tier),
		'tier_until', a.tier_until,
		'balance', all_principal + all_bonus,
		'principal', all_principal,
		'bonus', all_bonus,
		'points', all_points,
		'points_owed', a.points_owed,
		'endings', endings,
		'items', items || memberships,
		'offline', trib.offline_holdings(stores, slices)
	);
END
$$;

-- Returns whose balance has paid for the package of a top-up: 'member', or 'giver' if it came by a transfer. Returns
-- null if no balance has.
CREATE OR REPLACE FUNCTION book.balance_payer(of uuid, txn text)
RETURNS text
LANGUAGE sql STABLE SECURITY DEFINER
SET search_path = pg_catalog, pg_temp SET client_min_messages = error SET enable_seqscan = off SET jit = off AS $$
	SELECT CASE WHEN e.account = ANY (trib.kin(of)) THEN 'member' ELSE 'giver' END
	FROM trib.position_of_txn(txn) p
	CROSS JOIN trib.entry_at(p.store, p.incarnation, p.seq) e
	WHERE trib.by_balance(e.bytes, e.kind) > 0 AND trib.sees_chain()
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
