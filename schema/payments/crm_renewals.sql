-- Subscriptions and their attempts. crm/core/renewal.h decides, and these functions read its state and carry its
-- decisions out. docs/internals/payments/renewals.md has the design.
--
--   pending ──the gateway confirms──> active ──> ended
--      └───────────────────────────────────────────^
--
-- Invariants
--   RN2  The numbers of an order come from the account, the tier and `paid_until`, and not from a sequence.
--   RN3  An attempt is a payment (CR18, CR19). crm.may_charge() holds just before its request leaves.
--   RN4  A payment's number changes only after the gateway has reported the last one as failed or closed.
--   RN5  A cancellation is an opt-out (CR5). A charge that succeeds after it is refunded.
--   RN7  Our own failures are no failed attempts.
--
-- trib-crm calls these functions on one connection, so they cannot deadlock. The page's own one updates a single row.
-- A callback that has to wait for a lock is rolled back, and repeated on that one connection (CR24).

-- Returns a day or a time as the core counts it; 0 for null.
CREATE OR REPLACE FUNCTION crm.day_number(day date) RETURNS integer LANGUAGE sql IMMUTABLE
	RETURN coalesce(day - date '1970-01-01', 0);
CREATE OR REPLACE FUNCTION crm.local_seconds(at timestamptz) RETURNS bigint LANGUAGE sql STABLE
	RETURN coalesce(floor(extract(epoch FROM at::timestamp)), 0);

-- Returns the first time from `at` on at which a member may be charged (RN1).
CREATE OR REPLACE FUNCTION crm.charging_time(at timestamptz) RETURNS timestamptz LANGUAGE sql STABLE
	RETURN greatest(at, ((at + interval '3 hours')::date + time '09:00')::timestamptz);

-- Returns whether the books are being recovered from a restore.
CREATE OR REPLACE FUNCTION book.is_recovering() RETURNS boolean LANGUAGE sql STABLE SECURITY DEFINER
SET search_path = pg_catalog, pg_temp AS 'SELECT coalesce(bool_or(is_restored), false) FROM trib.chain';

-- Returns why nothing may be decided or charged now, or null. `noted_bytes` is the length of the file opt-outs.
CREATE OR REPLACE FUNCTION crm.renewal_obstacle(at timestamptz, noted_bytes bigint) RETURNS text LANGUAGE sql STABLE
	RETURN CASE
		WHEN abs(extract(epoch FROM at - now())) > 3600 OR crm.has_clock_jumped() THEN 'clock'
		WHEN book.is_recovering() THEN 'recovery'
		WHEN (SELECT opt_out_bytes FROM crm.sender) < noted_bytes THEN 'opt_outs'
	END;

CREATE OR REPLACE FUNCTION crm.is_cancelled(its_id text) RETURNS boolean LANGUAGE plpgsql STABLE AS $$
BEGIN
	RETURN EXISTS (SELECT FROM crm.opt_out WHERE recipient = decode(its_id, 'hex') AND class = 'renewal');
END
$$;

-- Returns whether a subscription is active, also if its row has not learnt of a cancellation yet.
CREATE OR REPLACE FUNCTION crm.is_active(its_id text) RETURNS boolean LANGUAGE plpgsql STABLE AS $$
BEGIN
	RETURN EXISTS (SELECT FROM crm.subscription WHERE id = its_id AND state = 'active')
		AND NOT crm.is_cancelled(its_id);
END
$$;

-- Returns the number of a cycle's order (RN2).
CREATE OR REPLACE FUNCTION crm.renewal_order(s crm.subscription) RETURNS text LANGUAGE sql STABLE
	RETURN 'R' || left(crm.format_account(coalesce(s.order_key, s.account)), 20)
		|| to_char(s.paid_until, 'YYYYMMDD');

-- Returns what the member has agreed to get for the price, as ONLINE's quotes and sales take it.
CREATE OR REPLACE FUNCTION crm.expected_terms(s crm.subscription) RETURNS jsonb LANGUAGE sql STABLE
	RETURN jsonb_build_object('tier', s.tier, 'months', s.months);

-- Returns the ids of those templates for subscribers that the chain has not added.
CREATE OR REPLACE FUNCTION crm.missing_renewal_templates() RETURNS text[] LANGUAGE sql STABLE
	RETURN ARRAY(
		SELECT needed
		FROM unnest('{renewal-notice, renewal-paid, renewal-failed, renewal-ended}'::text[]) needed
		WHERE needed NOT IN (SELECT id FROM crm.template)
	);

-- Queues a required message about a subscription, once for each `occasion`. Returns its id.
CREATE OR REPLACE FUNCTION crm.notify_subscriber(
	s crm.subscription, its_template text, occasion text, amount bigint, day date, at timestamptz
)
RETURNS bigint
LANGUAGE plpgsql AS $$
DECLARE
	its_key text := concat_ws(':', its_template, s.id, occasion);
BEGIN
	INSERT INTO crm.outbox (key, class, created_at, due_at, deadline, account, template, parameters, channels)
	VALUES (
		its_key, 'required', at, at, at + interval '3 days', s.account, its_template,
		crm.day_parameters(day) || jsonb_build_object('amount', crm.yuan(amount), 'method', CASE s.method
			WHEN 'stored_value' THEN '会员卡余额' WHEN 'wechat' THEN '微信支付' WHEN 'alipay' THEN '支付宝' ELSE '银行卡'
		END, 'method_en', CASE s.method
			WHEN 'stored_value' THEN 'your balance' WHEN 'wechat' THEN 'WeChat Pay'
			WHEN 'alipay' THEN 'Alipay'
			ELSE 'your bank card'
		END),
		'{sms, wechat, mail}'
	)
	ON CONFLICT (key) DO NOTHING;
	RETURN (SELECT id FROM crm.outbox WHERE key = its_key);
END
$$;

-- ---- beginning and ending ----

-- Ends a subscription, unless it has ended. Its agreement is then due to be terminated. `who` may be null.
CREATE OR REPLACE FUNCTION crm.end_subscription(its_id text, why text, who text, at timestamptz)
RETURNS void
LANGUAGE plpgsql AS $$
DECLARE
	s crm.subscription;
BEGIN
	SELECT * INTO s FROM crm.subscription WHERE id = its_id AND state <> 'ended' FOR UPDATE;
	IF NOT FOUND THEN
		RETURN;
	END IF;

	UPDATE crm.subscription
	SET state = 'ended', ended_at = at, ended_by = who, reason = why, due_on = NULL, step = NULL, failures = 0,
		due_at = CASE WHEN merchant IS NOT NULL THEN at END, version = version + 1
	WHERE id = its_id;
	UPDATE crm.outbox SET state = 'skipped', reason = 'renewal_dropped', ended_at = at
	WHERE id = s.notice AND state = 'queued';
	UPDATE crm.payment SET due_at = least(due_at, at)
	WHERE account = ANY (book.kin(s.account)) AND subscription = its_id
		AND gateway = 'stored_value' AND state = 'created';

	IF s.state = 'active' AND why NOT IN ('replaced', 'merged', 'forgotten') THEN
		PERFORM crm.notify_subscriber(s, 'renewal-ended', NULL, s.price, s.paid_until, at);
	END IF;
END
$$;

-- Returns the ids whose opt-outs cancel a subscription, as an array that ends with its own. The others are those of the
-- account's earlier subscriptions that have none yet, since a restore could bring these back.
CREATE OR REPLACE FUNCTION crm.ids_to_cancel(its_id text) RETURNS jsonb LANGUAGE sql STABLE AS $$
	SELECT jsonb_agg(o.id ORDER BY o.id = its_id)
	FROM crm.subscription s
	JOIN crm.subscription o ON o.account = ANY (book.kin(s.account) || s.account)
	WHERE s.id = its_id AND (o.id = its_id OR o.state = 'ended' AND NOT crm.is_cancelled(o.id))
$$;

-- Returns what an account could subscribe to, for each tier: `plan`, `tier`, `name`, `months`, `price`, `paid_until`,
-- and that day's number `last_day`. A membership that is over for 45 days might be over for 60 by its first attempt.
-- A plan by days does not renew: it may be shorter than the notice.
CREATE OR REPLACE FUNCTION crm.renewal_offers(of uuid, today date) RETURNS SETOF jsonb LANGUAGE sql STABLE AS $$
	SELECT jsonb_build_object(
		'plan', p.id, 'name', p.name, 'months', p.months, 'price', p.price, 'paid_until', m.paid_until,
		'last_day', crm.day_number(m.paid_until), 'tier', m.tier
	)
	FROM book.last_memberships(ARRAY[of]) m
	JOIN book.membership_plans() p ON (p.id, p.tier) = (m.plan, m.tier)
	WHERE NOT m.is_refunded AND m.paid_until >= today - 45 AND p.price > 0 AND p.months IS NOT NULL
	ORDER BY m.tier
$$;

-- Records a member's consent. It replaces the tier's subscription if that is not signed, or is for another plan,
-- another period or a lower price. Returns null, or the name of an error. Locks the account's subscription.
CREATE OR REPLACE FUNCTION crm.subscribe(
	its_id text, of uuid, its_plan text, its_method text, its_merchant text, its_price bigint, its_terms text,
	first_day date, its_notice_days integer, at timestamptz
)
RETURNS text
LANGUAGE plpgsql AS $$
DECLARE
	offer jsonb := (SELECT o FROM crm.renewal_offers(of, at::date) o WHERE o->>'plan' = its_plan);
	its_tier text := offer->>'tier';
	its_months integer := offer->>'months';
	s crm.subscription;
BEGIN
	IF (offer->>'plan', (offer->>'price')::bigint) IS DISTINCT FROM (its_plan, its_price) THEN
		RETURN 'offer_changed';
	END IF;
	FOR s IN SELECT * FROM crm.subscription WHERE account = ANY (book.kin(of)) AND state <> 'ended' LOOP
		CONTINUE WHEN s.tier <> its_tier;
		IF crm.is_active(s.id) AND (s.plan, s.months) = (its_plan, its_months) AND s.price >= its_price THEN
			RETURN 'already_subscribed';
		END IF;
		PERFORM crm.end_subscription(s.id, 'replaced', NULL, at);
	END LOOP;

	INSERT INTO crm.subscription (
		id, account, plan, method, merchant, price, months, terms, agreed_at, state, paid_until, due_at, due_on,
		notice_days, tier, order_key
	)
	VALUES (
		its_id, of, its_plan, its_method, its_merchant, its_price, its_months, its_terms, at,
		CASE WHEN its_merchant IS NULL THEN 'active' ELSE 'pending' END, (offer->>'paid_until')::date, at,
		CASE WHEN its_merchant IS NULL THEN first_day END,
		its_notice_days, its_tier, (
			-- Two tiers may be paid until the same day, and their orders need different numbers.
			SELECT md5(of || its_tier)::uuid
			FROM crm.subscription
			WHERE account = of AND tier <> its_tier AND order_key IS NULL
			LIMIT 1
		)
	)
	ON CONFLICT DO NOTHING;
	RETURN CASE WHEN NOT FOUND THEN 'already_subscribed' END;
END
$$;

-- ---- decisions ----

-- Returns how many subscriptions of each plan would miss their next charge with these `memberships` of a rule file.
-- HQ reads for its users with a role that has no right on `crm`.
CREATE OR REPLACE FUNCTION trib.held_renewals(plans jsonb)
RETURNS TABLE (plan text, subscriptions bigint)
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
	WITH offered AS MATERIALIZED (SELECT * FROM trib.online_plans(plans))
	SELECT s.plan, count(*)
	FROM crm.subscription s
	LEFT JOIN offered p ON (p.id, p.tier, p.months) = (s.plan, s.tier, s.months)
		-- It must be on sale from the usual day of the notice until the charge.
		AND p.on_sale @> tsrange(
			greatest(now() AT TIME ZONE trib.chain_zone(), s.paid_until - 7 + time '09:00'),
			greatest(now() AT TIME ZONE trib.chain_zone(), s.paid_until + time '09:00'), '[]'
		)
	WHERE s.state = 'active' AND (p.price BETWEEN 1 AND s.price) IS NOT TRUE
	GROUP BY s.plan
$$;

-- Returns the subscriptions whose decision is due, each with the fields of struct renewal. One that is due much later
-- was decided by a wrong clock (RN8).
CREATE OR REPLACE FUNCTION crm.due_subscriptions(at timestamptz, noted_bytes bigint)
RETURNS SETOF jsonb
LANGUAGE plpgsql STABLE SET enable_seqscan = off AS $$
#variable_conflict use_variable
DECLARE
	most CONSTANT integer := 200;
	ids text[];
	accounts uuid[];
BEGIN
	SELECT array_agg(id), array_agg(account)
	INTO ids, accounts
	FROM (
		(
			SELECT id, account
			FROM crm.subscription
			WHERE step IS NULL AND due_at <= at
			ORDER BY due_at
			LIMIT most
		)
		UNION ALL
		(
			SELECT id, account
			FROM crm.subscription
			WHERE step IS NULL AND due_at > at + interval '2 days'
			ORDER BY due_at
			LIMIT most
		)
	) due;
	IF ids IS NULL OR crm.renewal_obstacle(at, noted_bytes) IS NOT NULL THEN
		RETURN;
	END IF;

	RETURN QUERY
	WITH plan AS MATERIALIZED (SELECT * FROM book.membership_plans()),
		bought AS MATERIALIZED (SELECT * FROM book.last_memberships(accounts))
	SELECT jsonb_build_object(
		'id', s.id, 'version', s.version, 'agreed_notice_days', s.notice_days,
		'method', array_position('{stored_value, wechat, alipay, external}', s.method) - 1,
		'is_unsigned', s.state = 'pending', 'is_ended', s.state = 'ended',
		'is_cancelled', crm.is_cancelled(s.id),
		'is_superseded', kin.has_newer, 'agreed_s', crm.local_seconds(s.agreed_at),
		'agreed_price', CASE WHEN s.months = p.months THEN s.price END,
		'checked_s', crm.local_seconds(s.checked_at), 'is_doubted', s.is_doubted,
		'next_day', crm.day_number(s.next_date), 'price', p.price,
		-- A store may still cancel the sale, or be offline with its cancel. No charge is due that soon.
		'has_other_plan', b.plan <> s.plan AND b.sold_on <= at::date - 7,
		'is_refunded', b.is_refunded IS NOT FALSE OR b.paid_until IS NULL,
		'paid_until', crm.day_number(b.paid_until),
		'is_pending', kin.is_pending, 'is_paid', kin.is_paid, 'n_failures', failed.n,
		'first_failure_day', crm.day_number(failed.first), 'last_failure_day', crm.day_number(failed.last)
	) || CASE WHEN s.paid_until = b.paid_until THEN jsonb_build_object(
		'queued_day', crm.day_number(o.created_at::date),
		'is_queued', o.state IN ('queued', 'sending') AND o.deadline > at AND o.created_at <= at,
		'notice_day', CASE WHEN o.state = 'sent' THEN crm.day_number(o.ended_at::date) END,
		'notice_price', s.notice_price, 'announced_day', crm.day_number(s.announced_on),
		'quoted_s', crm.local_seconds(s.quoted_at), 'quoted_price', s.quoted_price, 'is_warned', s.is_warned
	) ELSE '{}' END
	FROM crm.subscription s
	LEFT JOIN bought b ON (b.account, b.tier) = (s.account, s.tier)
	LEFT JOIN plan p ON (p.id, p.tier) = (s.plan, s.tier)
	LEFT JOIN LATERAL (SELECT * FROM crm.outbox WHERE id = s.notice OFFSET 0) o ON true
	CROSS JOIN LATERAL (
		SELECT count(*), min(a.at)::date, max(a.at)::date
		FROM crm.renewal_attempt a
		WHERE a.subscription = s.id AND a.paid_until = b.paid_until AND a.outcome IN ('failed', 'refunded')
	) failed(n, first, last)
	CROSS JOIN LATERAL (
		SELECT bool_or(k.state = 'active' AND k.plan = b.plan AND (k.agreed_at, k.id) > (s.agreed_at, s.id)),
			bool_or(a.outcome = 'pending'),
			bool_or(a.paid_until = b.paid_until AND k.plan = s.plan AND (
				a.outcome = 'paid'
				-- The member may have chosen another method because their bank has declined.
				OR a.outcome = 'handed_over' AND (k.id = s.id OR a.at::date > at::date - 3)
			))
		FROM unnest(book.kin(s.account)) x(account)
		CROSS JOIN LATERAL (
			SELECT * FROM crm.subscription WHERE account = x.account AND tier = s.tier OFFSET 0
		) k
		LEFT JOIN LATERAL (SELECT * FROM crm.renewal_attempt WHERE subscription = k.id OFFSET 0) a ON true
	) kin(has_newer, is_pending, is_paid)
	WHERE s.id = ANY (ids);
END
$$;

-- Inserts a pending attempt with its payment.
CREATE OR REPLACE FUNCTION crm.add_attempt(
	s crm.subscription, its_number text, its_order text, its_amount bigint, at timestamptz
)
RETURNS void
LANGUAGE plpgsql AS $$
BEGIN
	INSERT INTO crm.payment (
		number, order_no, subscription, account, gateway, merchant, amount, plan, created_at, due_at, step,
		expected_terms
	)
	VALUES (
		its_number, its_order, s.id, s.account, s.method, s.merchant, its_amount, s.plan, at, at,
		CASE s.method WHEN 'stored_value' THEN 'credit' ELSE 'charge' END, crm.expected_terms(s)
	);
	INSERT INTO crm.renewal_attempt (subscription, paid_until, at, amount, notice, number, outcome)
	VALUES (s.id, s.paid_until, at, its_amount, s.notice, its_number, 'pending');
END
$$;

-- Begins an attempt, and creates or reopens its payment. A number that the gateway has never seen is repeated (RN4).
-- The order's number gets a digit only after a refund has cancelled the order at ONLINE.
CREATE OR REPLACE FUNCTION crm.begin_attempt(s crm.subscription, its_amount bigint, at timestamptz)
RETURNS void
LANGUAGE plpgsql SET enable_seqscan = off AS $$
DECLARE
	stem text := crm.renewal_order(s);
	p crm.payment;
	digit integer := 0;
	n_cancelled integer := 0;
BEGIN
	LOOP
		SELECT * INTO p FROM crm.payment WHERE number = stem || digit;
		EXIT WHEN NOT FOUND OR (
			p.state = 'closed' AND p.is_unused
			AND (p.gateway, p.merchant, p.amount) IS NOT DISTINCT FROM (s.method, s.merchant, its_amount)
		);
		n_cancelled := n_cancelled + (
			p.state IN ('refunding', 'refunded') OR p.reason IS NOT DISTINCT FROM 'order_cancelled'
		)::integer;
		digit := digit + 1;
	END LOOP;

	DELETE FROM crm.payment WHERE number = stem || digit;
	PERFORM crm.add_attempt(s, stem || digit, concat(stem, nullif(n_cancelled, 0)), its_amount, at);
END
$$;

-- Carries out decisions: [{"id", "version", "paid_until", "action", "reason", "amount", "day", "wake_s"}]. It skips one
-- whose subscription has changed meanwhile; that one is still due. Locks the subscriptions.
CREATE OR REPLACE FUNCTION crm.apply_renewals(decisions jsonb, at timestamptz)
RETURNS void
LANGUAGE plpgsql SET enable_seqscan = off AS $$
DECLARE
	d record;
	s crm.subscription;
	day date;
	events crm.new_event[];
BEGIN
	FOR d IN
		SELECT *
		FROM jsonb_to_recordset(decisions) x(
			id text, version bigint, paid_until integer, action text, reason text, amount bigint,
			day integer, wake_s bigint
		)
	LOOP
		SELECT * INTO s FROM crm.subscription WHERE id = d.id AND version = d.version FOR UPDATE;
		CONTINUE WHEN NOT FOUND;
		day := date '1970-01-01' + nullif(d.day, 0);

		IF s.state <> 'ended' AND d.paid_until NOT IN (0, crm.day_number(s.paid_until)) THEN
			-- The cycle is dropped.
			UPDATE crm.outbox SET state = 'skipped', reason = 'renewal_dropped', ended_at = at
			WHERE id = s.notice AND state = 'queued';
			UPDATE crm.subscription
			SET paid_until = date '1970-01-01' + d.paid_until, notice = NULL, notice_price = NULL,
				announced_on = NULL, quoted_at = NULL, is_warned = false, reason = NULL
			WHERE id = s.id
			RETURNING * INTO s;
		END IF;

		CASE d.action
		WHEN 'end' THEN
			PERFORM crm.end_subscription(s.id, d.reason, NULL, at);
			CONTINUE;
		WHEN 'wait' THEN
			s.reason := d.reason;
		WHEN 'notify' THEN
			s.notice := crm.notify_subscriber(s, 'renewal-notice', s.version::text, d.amount, day, at);
			s.notice_price := d.amount;
		WHEN 'warn' THEN
			-- A cycle has one warning of a hold, which has no day, and one of failed attempts.
			PERFORM crm.notify_subscriber(
				s, 'renewal-failed', s.paid_until || CASE WHEN day IS NULL THEN ' held' ELSE '' END,
				d.amount, s.paid_until, at
			);
			s.is_warned := true;
		WHEN 'charge' THEN
			PERFORM crm.begin_attempt(s, d.amount, at);
			SELECT NULL, false INTO s.quoted_at, s.is_warned;
		WHEN 'quote' THEN
			SELECT d.action, false INTO s.step, s.is_warned;
		WHEN 'hand_over' THEN
			INSERT INTO crm.renewal_attempt (subscription, paid_until, at, amount, notice, number, outcome)
			VALUES (s.id, s.paid_until, at, d.amount, s.notice, crm.renewal_order(s), 'handed_over');
			events := events || (
				crm.event_id(concat('renewal ', s.id, crm.renewal_order(s))),
				'renewal.due', at, s.account,
				jsonb_build_object(
					'plan', s.plan, 'amount', d.amount, 'order_no', crm.renewal_order(s),
					'expected_terms', crm.expected_terms(s)
				)
			)::crm.new_event;
		ELSE
			s.step := d.action;
		END CASE;

		UPDATE crm.subscription
		SET notice = s.notice, notice_price = s.notice_price, is_warned = s.is_warned, quoted_at = s.quoted_at,
			reason = s.reason, step = s.step, version = version + 1,
			next_date = CASE d.action WHEN 'move' THEN day ELSE next_date END,
			checked_at = CASE WHEN d.action <> 'move' THEN checked_at END,
			due_on = CASE WHEN d.action IN ('check', 'move') THEN due_on ELSE day END,
			due_at = CASE d.action
				WHEN 'wait' THEN (timestamp '1970-01-01' + d.wake_s * interval '1 second')::timestamptz
				ELSE at
			END
		WHERE id = s.id;
	END LOOP;
	PERFORM crm.emit_events(events);
END
$$;

-- ---- calls ----

-- Records the outcome of a subscription's call, with the arguments of crm.end_payment_step(). `number` is a quote's
-- price, or the next date of a check. The next decision is then due. Locks the subscription.
CREATE OR REPLACE FUNCTION crm.end_subscription_step(
	seen jsonb, outcome text, value text, number bigint, at timestamptz
)
RETURNS void
LANGUAGE plpgsql SET enable_seqscan = off AS $$
DECLARE
	s crm.subscription;
BEGIN
	SELECT * INTO s FROM crm.subscription WHERE id = seen->>'id' AND version = (seen->>'version')::bigint
	FOR UPDATE;
	IF NOT FOUND THEN
		RETURN;
	END IF;
	s.due_at := at;

	CASE (CASE WHEN outcome = 'failed' THEN outcome ELSE s.step || ' ' || outcome END)
	WHEN 'check done' THEN
		SELECT 'active', value, date '1970-01-01' + nullif(number, 0)::integer, at
		INTO s.state, s.agreement_id, s.next_date, s.checked_at;
	WHEN 'check unknown' THEN
		s.checked_at := at;
	WHEN 'check refused', 'announce refused', 'move refused' THEN
		PERFORM crm.end_subscription(s.id, 'terminated', NULL, at);
		RETURN;
	WHEN 'announce done' THEN
		s.announced_on := at::date;
	WHEN 'move done' THEN
		NULL; -- a check follows
	WHEN 'quote done' THEN
		SELECT at, number INTO s.quoted_at, s.quoted_price;
	WHEN 'quote refused' THEN
		INSERT INTO crm.renewal_attempt (subscription, paid_until, at, amount, notice, outcome, reason)
		VALUES (s.id, s.paid_until, at, s.notice_price, s.notice, 'failed', value);
	WHEN 'terminate done' THEN
		s.due_at := NULL;
		DELETE FROM crm.subscription WHERE id = s.id AND reason = 'forgotten';
	ELSE
		outcome := 'failed';
		s.due_at := at + least(60 * 2 ^ least(s.failures, 6), 3600) * interval '1 second';
	END CASE;

	UPDATE crm.subscription
	SET state = s.state, agreement_id = s.agreement_id, next_date = s.next_date, checked_at = s.checked_at,
		announced_on = s.announced_on, quoted_at = s.quoted_at, quoted_price = s.quoted_price,
		step = NULL, due_at = s.due_at, version = version + 1,
		is_doubted = is_doubted AND (step <> 'check' OR outcome = 'failed'),
		failures = CASE
			WHEN outcome = 'failed' THEN failures + 1
			WHEN (step, outcome) = ('check', 'done') THEN failures -- the call that follows may fail again
			ELSE 0
		END,
		reason = CASE WHEN state = 'ended' THEN reason WHEN outcome = 'failed' THEN value END
	WHERE id = s.id;
END
$$;

-- Returns whether the request of a renewal's payment may leave (RN1, RN3). A gateway's charge is sent only on the day
-- of its attempt, and only if nobody has paid the period meanwhile. For stored value, ONLINE checks the latter (RN6).
CREATE OR REPLACE FUNCTION crm.may_charge(p crm.payment, at timestamptz)
RETURNS boolean
LANGUAGE plpgsql STABLE SET enable_seqscan = off AS $$
BEGIN
	RETURN crm.is_active(p.subscription) AND EXISTS (
		SELECT
		FROM crm.renewal_attempt a
		JOIN crm.outbox o ON o.id = a.notice
		WHERE a.number = p.number AND a.outcome = 'pending' AND may_charge.at::date <= o.ended_at::date + 14
			AND o.state = 'sent' AND o.ended_at <= a.at -- a delivery report may have come since
			AND (p.gateway = 'stored_value' OR (
				crm.charging_time(may_charge.at)::date = a.at::date
				AND EXISTS (
					SELECT FROM book.last_memberships(ARRAY[p.account]) m
					WHERE (m.plan, m.paid_until, m.is_refunded) = (p.plan, a.paid_until, false)
				)
			))
	);
END
$$;

-- Returns the calls that are due: first those of one-off payments, then of renewals' payments, then of subscriptions.
-- `room` says how many each peer can take, and whether they may be for renewals: {"online": [8, true]}.
-- A renewal's first request is held back if it may no longer leave. It may have left before, so a query or a
-- cancellation of the order takes its place. `busy` has the numbers whose calls are under way.
-- Renewals wait until the database has had `needed_bytes` of the file payments, which has their order numbers.
CREATE OR REPLACE FUNCTION crm.due_calls(
	at timestamptz, room jsonb, busy jsonb, noted_bytes bigint, needed_bytes bigint
)
RETURNS SETOF jsonb
LANGUAGE plpgsql SET enable_seqscan = off SET plan_cache_mode = force_generic_plan AS $$
#variable_conflict use_variable
DECLARE
	its_peer text;
	most integer;
	n integer;
	p crm.payment;
	s crm.subscription;
	may_renew boolean := crm.renewal_obstacle(at, noted_bytes) IS NULL
		AND (SELECT bytes FROM crm.payment_file) >= needed_bytes;
BEGIN
	FOR its_peer, most IN SELECT key, value->>0 FROM jsonb_each(room) LOOP
		RETURN QUERY
		SELECT to_jsonb(x) || jsonb_build_object('account', crm.format_account(x.account))
		FROM crm.payment x
		WHERE x.peer = its_peer AND (x.subscription IS NULL) = true AND x.due_at <= at AND NOT busy ? x.number
		ORDER BY x.due_at
		LIMIT most;
		GET DIAGNOSTICS n = ROW_COUNT;
		most := most - n;
		CONTINUE WHEN NOT (may_renew AND (room->its_peer->1)::boolean);

		FOR p IN
			SELECT *
			FROM crm.payment x
			WHERE x.peer = its_peer AND (x.subscription IS NULL) = false AND x.due_at <= at
				AND NOT busy ? x.number
			ORDER BY x.due_at
			LIMIT most
		LOOP
			IF p.state <> 'created' OR p.step NOT IN ('charge', 'credit') THEN
				NULL;
			ELSIF NOT crm.may_charge(p, at) THEN
				UPDATE crm.renewal_attempt SET reason = 'withheld'
				WHERE number = p.number AND outcome = 'pending';
				UPDATE crm.payment -- a callback may have changed the row's step since it was read
				SET step = CASE p.step WHEN 'charge' THEN 'query' ELSE 'cancel' END
				WHERE number = p.number
				RETURNING * INTO p;
			ELSIF crm.charging_time(at) > at THEN
				UPDATE crm.payment SET due_at = crm.charging_time(at) WHERE number = p.number;
				CONTINUE;
			END IF;
			most := most - 1;
			RETURN NEXT to_jsonb(p) || jsonb_build_object(
				'account', crm.format_account(p.account),
				'agreement_id', (SELECT agreement_id FROM crm.subscription WHERE id = p.subscription)
			);
		END LOOP;

		FOR s IN
			SELECT *
			FROM crm.subscription x
			WHERE x.peer = its_peer AND x.step IS NOT NULL AND x.due_at <= at AND NOT busy ? x.id
			ORDER BY x.due_at
			LIMIT most
		LOOP
			IF s.step IN ('announce', 'move') AND crm.charging_time(at)::date <> s.due_at::date THEN
				UPDATE crm.subscription SET step = NULL, version = version + 1 WHERE id = s.id;
				CONTINUE;
			END IF;
			RETURN NEXT jsonb_build_object(
				'id', s.id, 'number', s.id, 'subscription', s.id, 'version', s.version, 'step', s.step,
				'peer', s.peer, 'gateway', s.method, 'merchant', s.merchant, 'plan', s.plan,
				'account', crm.format_account(s.account), 'agreement_id', s.agreement_id,
				'amount', s.notice_price, 'day', crm.day_number(s.next_date), 'reason', s.reason,
				'expected_terms', crm.expected_terms(s)
			);
		END LOOP;
	END LOOP;
END
$$;

-- Returns a renewal's payment after an outcome that a one-off payment does not have, or takes differently; otherwise
-- null. The arguments are those of crm.end_payment_step().
CREATE OR REPLACE FUNCTION crm.after_renewal_step(p crm.payment, outcome text, value text, at timestamptz)
RETURNS crm.payment
LANGUAGE plpgsql STABLE AS $$
DECLARE
	next_hour timestamptz := at + interval '1 hour';
BEGIN
	IF p.step = 'charge' THEN
		SELECT 'query', at + interval '1 minute', outcome = 'refused' INTO p.step, p.due_at, p.is_unused;
		p.reason := CASE
			WHEN outcome = 'refused' OR value = 'gateway_unreachable' THEN value
			WHEN outcome = 'failed' THEN 'rejected: ' || value -- perhaps an error of the merchant (RN7)
			WHEN value IN ('ORDERCLOSED', 'ACQ.TRADE_HAS_CLOSE') THEN 'rejected: ORDERCLOSED'
		END;
	ELSIF (p.step, outcome, p.reason) = ('query', 'unknown', 'rejected: ORDERCLOSED') THEN
		SELECT 'closed', NULL, false INTO p.state, p.step, p.is_unused; -- the number is used up (RN4)
	ELSIF p.step IN ('query', 'close') AND outcome = 'unknown' AND p.created_at < at - interval '28 days' THEN
		SELECT 'query', next_hour, 'too_old' INTO p.step, p.due_at, p.reason; -- WeChat Pay has forgotten it
	ELSIF (p.step, outcome, p.is_unused) = ('query', 'unknown', false)
		AND at < p.created_at + interval '1 hour'
	THEN
		p.due_at := p.created_at + interval '1 hour'; -- the request may still be on its way
	ELSIF p.step IN ('query', 'close') AND outcome = 'unknown' THEN
		SELECT 'closed', NULL, coalesce(p.reason, value), true INTO p.state, p.step, p.reason, p.is_unused;
	ELSIF (p.step, outcome) IN (('query', 'refused'), ('close', 'done')) THEN
		SELECT 'closed', NULL, value, false INTO p.state, p.step, p.reason, p.is_unused;
	ELSIF (p.step, outcome) = ('query', 'open') THEN
		p.reason := NULL;
		p.step := CASE WHEN at >= p.created_at + interval '3 days' THEN 'close' ELSE 'query' END;
		p.due_at := CASE
			WHEN p.step = 'close' THEN at
			WHEN at < p.created_at + interval '5 minutes' THEN p.created_at + interval '5 minutes'
			WHEN at < p.created_at + interval '1 hour' THEN p.created_at + interval '1 hour'
			ELSE least(next_hour, p.created_at + interval '3 days')
		END;
	ELSIF (p.step, outcome) = ('query', 'done') AND NOT crm.is_active(p.subscription) THEN
		-- RN5. Cancelling the order would reverse a sale that another payment has made.
		SELECT 'refunding', 'cancel', value, 'subscription_ended' INTO p.state, p.step, p.transaction, p.reason;
		IF EXISTS (
			SELECT FROM crm.payment o
			WHERE o.account = p.account AND o.order_no = p.order_no AND o.number <> p.number
				AND o.state NOT IN ('closed', 'refunded')
		) THEN
			SELECT 'pay_out', p.amount INTO p.step, p.paid_out;
		END IF;
	ELSIF p.gateway <> 'stored_value' THEN
		RETURN NULL;
	ELSIF (p.step, outcome) = ('cancel', 'done') THEN
		SELECT 'closed', NULL, 'order_cancelled' INTO p.state, p.step, p.reason;
	ELSIF p.step = 'credit' AND (
		outcome = 'refused' OR value = 'insufficient_here' AND crm.charging_time(next_hour) > next_hour
	) THEN
		SELECT 'closed', NULL, value, value <> 'order_cancelled' INTO p.state, p.step, p.reason, p.is_unused;
	ELSIF p.step = 'credit' AND value IN ('insufficient_here', 'store_limit_reached') THEN
		SELECT next_hour, value INTO p.due_at, p.reason;
	ELSE
		RETURN NULL;
	END IF;
	RETURN p;
END
$$;

-- Returns whether a charge's error is known to be ours, the merchant's or the gateway's. Our own codes and those of
-- Alipay's platform begin in lower case.
CREATE OR REPLACE FUNCTION crm.is_merchant_error(code text) RETURNS boolean LANGUAGE sql IMMUTABLE
	RETURN code ~ '^[a-z]|SELLER|MERCHANT|PARTNER|MCH_?ID|APPID|NO_?AUTH|ACCESS_FORBIDDEN|SIGN_?ERROR|PARAM'
		OR code ~ 'SYSTEM_?ERROR|FREQUENCY';

-- Records the end of a renewal's payment in its attempt. An attempt that has failed through our own fault is deleted,
-- and made again after ten minutes (RN7). An unknown code may be the payer's, so its third time counts, and the member
-- gets the notice. Locks the subscription.
CREATE OR REPLACE FUNCTION crm.end_attempt(p crm.payment, at timestamptz)
RETURNS void
LANGUAGE plpgsql SET enable_seqscan = off AS $$
#variable_conflict use_variable
DECLARE
	a crm.renewal_attempt;
	s crm.subscription;
	is_void boolean;
	is_unknown boolean := coalesce(NOT crm.is_merchant_error(substring(p.reason FROM '^rejected: (.*)')), false);
BEGIN
	SELECT * INTO s FROM crm.subscription WHERE id = p.subscription FOR UPDATE;
	SELECT * INTO a FROM (SELECT * FROM crm.renewal_attempt WHERE number = p.number OFFSET 0) x
	ORDER BY x.id DESC LIMIT 1;
	IF NOT FOUND OR a.outcome = 'paid' OR (p.state = 'closed' AND a.outcome <> 'pending') THEN
		RETURN;
	END IF;
	is_void := p.state = 'closed' AND (
		a.reason IS NOT DISTINCT FROM 'withheld' AND p.is_unused
		OR p.reason LIKE 'rejected: %' AND NOT (is_unknown AND s.rejections >= 2)
		OR p.reason IN ('payable_changed', 'pin_required', 'no_rule', 'order_conflict', 'order_cancelled')
	);

	DELETE FROM crm.renewal_attempt WHERE id = a.id AND is_void;
	UPDATE crm.renewal_attempt
	SET outcome = CASE p.state WHEN 'credited' THEN 'paid' WHEN 'closed' THEN 'failed' ELSE 'refunded' END,
		reason = p.reason
	WHERE id = a.id;
	UPDATE crm.subscription
	SET version = version + 1, step = NULL, failures = 0, reason = CASE WHEN is_void THEN p.reason END,
		rejections = CASE WHEN is_void THEN s.rejections + is_unknown::integer ELSE 0 END,
		due_at = at + CASE
			WHEN is_void THEN interval '10 minutes'
			WHEN p.state = 'credited' THEN '1 minute'
			ELSE '0'
		END
	WHERE id = s.id AND state <> 'ended';

	IF p.state = 'credited' THEN
		PERFORM crm.notify_subscriber(s, 'renewal-paid', p.order_no, p.amount, at::date, at);
	END IF;
END
$$;

-- Makes the check of an agreement or the query of a charge due, after a verified callback. One of `code` and
-- `its_number` is ''. Returns false if the payment has another gateway or amount. An attempt that a restore has lost
-- is created again from its number (RN2).
CREATE OR REPLACE FUNCTION crm.note_renewal_callback(
	its_gateway text, code text, its_number text, its_amount bigint, at timestamptz
)
RETURNS boolean
LANGUAGE plpgsql SET enable_seqscan = off AS $$
DECLARE
	s crm.subscription;
BEGIN
	-- An agreement that is signed after the subscription's end must be terminated again.
	UPDATE crm.subscription
	SET is_doubted = true, due_at = at, step = NULL, version = version + 1
	WHERE id = code AND method = its_gateway;

	IF EXISTS (
		SELECT FROM crm.payment WHERE number = its_number
			AND (gateway <> its_gateway OR its_amount NOT IN (0, amount))
	) THEN
		RETURN false;
	END IF;

	IF its_number ~ '^R[a-z2-7]{20}20[0-9]{7}$' AND its_amount > 0
		AND NOT EXISTS (SELECT FROM crm.payment WHERE number = its_number)
	THEN
		SELECT * INTO s
		FROM crm.subscription
		WHERE method = its_gateway
			AND starts_with(crm.format_account(coalesce(order_key, account)), substr(its_number, 2, 20))
		ORDER BY agreed_at DESC
		LIMIT 1;
	END IF;
	IF s.id IS NOT NULL THEN
		s.paid_until := to_date(substr(its_number, 22, 8), 'YYYYMMDD');
		PERFORM crm.add_attempt(s, its_number, crm.renewal_order(s), its_amount, at);
		UPDATE crm.subscription SET version = version + 1 WHERE id = s.id;
	END IF;

	UPDATE crm.payment
	SET state = 'created', step = 'query', due_at = at, callbacks = callbacks + 1
	WHERE number = its_number AND state IN ('created', 'closed');
	WITH reopened AS (
		UPDATE crm.renewal_attempt
		SET outcome = 'pending'
		WHERE id = (SELECT max(id + 0) FROM crm.renewal_attempt WHERE number = its_number)
			AND outcome = 'failed'
		RETURNING subscription
	)
	UPDATE crm.subscription SET version = version + 1 WHERE id = (SELECT subscription FROM reopened);
	RETURN true;
END
$$;

-- ---- a member's data ----

-- Deletes these accounts' subscriptions. One with an agreement ends now, and is deleted once that is terminated.
CREATE OR REPLACE FUNCTION crm.forget_subscriptions(accounts uuid[]) RETURNS void LANGUAGE sql AS $$
	SELECT crm.end_subscription(id, 'forgotten', NULL, now()) FROM crm.subscription WHERE account = ANY (accounts);
	DELETE FROM crm.subscription WHERE account = ANY (accounts) AND due_at IS NULL;
	UPDATE crm.subscription SET reason = 'forgotten' WHERE account = ANY (accounts);
$$;

-- Returns a member's subscriptions, for their export, as trib.online_payments_of() does.
CREATE OR REPLACE FUNCTION trib.subscriptions_of(of uuid)
RETURNS json
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
	SELECT coalesce(json_agg(json_build_object(
		'plan', plan, 'method', method, 'price', price, 'terms', terms, 'agreed_at', trib.rfc3339(agreed_at),
		'state', state, 'ended_at', trib.rfc3339(ended_at), 'reason', reason
	) ORDER BY agreed_at), '[]')
	FROM crm.subscription
	WHERE account = ANY (trib.kin(of))
$$;
