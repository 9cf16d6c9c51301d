-- Paid memberships: what trib-hq needs to queue them, and what is not earned of them yet. The queue itself is in
-- common/core/ledger/membership.c. SQL only reads its result (EN4).
--
--   trib.membership, _imported, _refund, _saving, _transfer, trib.pause
--      │      └──trib.memberships_of()──> tier review ──> trib.membership_period
--      ├──────────────────────────────────────────────────────────┘
--      ├──> trib.membership_held ──> trib.membership_now ──> renewals, the member's page, limits
--      └──> trib.membership_month ──> book.membership, trib.deferrals()

-- Returns the price of a period's days after `day`, rounded up, less its refunds. At least `saved` counts as earned,
-- unless that is null. The books pass the savings for which a cancellation has charged.
CREATE OR REPLACE FUNCTION trib.unearned(
	paid bigint, refunded bigint, days integer, paid_days datemultirange, day date, saved bigint
) RETURNS bigint
LANGUAGE sql IMMUTABLE
	RETURN greatest(
		paid - refunded - greatest(
			paid * (days - trib.count_all_days(paid_days * multirange(daterange(day + 1, NULL)))) / days,
			saved,
			0
		),
		0
	);

-- Returns the savings of the membership that this entry has sold, in fen (EN31). The bound is AMOUNT_MAX.
CREATE OR REPLACE FUNCTION trib.saved_by(of_store integer, of_incarnation integer, of_seq bigint) RETURNS bigint
LANGUAGE plpgsql STABLE SET enable_seqscan = off AS $$
BEGIN
	RETURN least(greatest((
		SELECT amount
		FROM trib.membership_saving
		WHERE (store, incarnation, seq) = (of_store, of_incarnation, of_seq)
	), 0), 1e12);
END
$$;

-- Makes the tier review of an account due, and notifies the stores of its new days.
CREATE OR REPLACE FUNCTION trib.queue_again(of uuid) RETURNS void LANGUAGE sql AS $$
	INSERT INTO trib.tier_top_up (account, store)
	SELECT account, home_store
	FROM trib.account
	WHERE account = trib.root(of);

	SELECT trib.notify_holders(trib.root(of))
$$;

-- Applies a pause, its early end, or an extension. The store that has asked must learn of the tiers that follow.
CREATE OR REPLACE FUNCTION trib.change_pause(i trib.card_item) RETURNS void LANGUAGE sql AS $$
	INSERT INTO trib.pause_change (
		no, account, action, first_day, last_day, periods, lots, ended, tier, lot, adds_to
	)
	SELECT i.no, i.account, i.what, date '1970-01-01' + first_day, date '1970-01-01' + last_day,
		periods, lots, ended, tier, lot, adds_to
	FROM jsonb_to_record(i.pause)
		AS x(first_day integer, last_day integer, periods bigint[], lots bigint[], ended bigint[],
			tier text, lot bigint, adds_to bigint);

	INSERT INTO trib.account_known (account, store, tier_no)
	SELECT i.account, i.asker, 0
	WHERE i.asker IS NOT NULL
	ON CONFLICT DO NOTHING;

	SELECT trib.queue_again(i.account)
$$;

-- Replaces the imported periods of cards that are taken over, and makes their tier reviews due. A period of the same
-- tier keeps its first day, and thus its place in the queue. After a restore, `items` may have several exports.
CREATE OR REPLACE FUNCTION trib.import_memberships(items trib.card_item[]) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
	WITH item AS (
		SELECT DISTINCT ON (card) card, account, no, paid_tier, paid_until,
			min(paid_from) OVER (PARTITION BY card, paid_tier) AS paid_from
		FROM unnest(items)
		ORDER BY card, no DESC
	), removed AS (
		DELETE FROM trib.membership_imported m
		USING item i
		WHERE m.card = i.card AND m.no < i.no AND i.paid_tier IS NULL
		RETURNING m.account
	), added AS (
		INSERT INTO trib.membership_imported AS m (card, account, no, tier, first_day, last_day)
		SELECT card, account, no, paid_tier, date '1970-01-01' + paid_from, date '1970-01-01' + paid_until
		FROM item
		WHERE paid_tier IS NOT NULL
		ON CONFLICT (card) DO UPDATE
		SET account = excluded.account, no = excluded.no, tier = excluded.tier, last_day = excluded.last_day,
			first_day = least(excluded.first_day, CASE m.tier WHEN excluded.tier THEN m.first_day END)
		WHERE m.no < excluded.no
		RETURNING m.account
	)
	UPDATE trib.tier_status
	SET holds_to = '-infinity'
	WHERE account = ANY (ARRAY(SELECT trib.root(account) FROM (TABLE removed UNION TABLE added) x));
END
$$;

-- The refunds of memberships. `undone_on` is the posting day of a refund's reversal, or infinity. A refund may be of 0.
CREATE OR REPLACE VIEW trib.membership_end AS
	SELECT r.of_store, r.of_incarnation, r.of_seq, r.business_day, r.posting_day, r.amount, r.days_used, r.saved,
		r.store, r.incarnation, r.seq, coalesce(u.posting_day, 'infinity') AS undone_on
	FROM trib.membership_refund r
	LEFT JOIN trib.membership_refund u
		ON (u.of_store, u.of_incarnation, u.of_seq) = (r.of_store, r.of_incarnation, r.of_seq)
			AND (u.store, u.refund_incarnation, u.refund_seq) = (r.store, r.incarnation, r.seq)
			AND (u.incarnation, u.seq) <> (r.incarnation, r.seq)
	WHERE (r.refund_incarnation, r.refund_seq) = (r.incarnation, r.seq);

-- The trigger `award_changed` on trib.tier_status. Records in trib.award_cut that an award ends early, also if no sale
-- waits for it yet: an offline store may have one.
CREATE OR REPLACE FUNCTION trib.cut_award() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE
	kin uuid[] := trib.kin(trib.root(NEW.account));
	free_from date := greatest(
		trib.chain_today(),
		(SELECT max(given_until) + 1 FROM trib.tier_status WHERE account = ANY (kin) AND given = OLD.given)
	);
BEGIN
	UPDATE trib.award_cut
	SET given_again_at = least(given_again_at, now())
	WHERE account = ANY (kin) AND (tier, not_before) = (NEW.given, NEW.given_until + 1);

	-- A lengthened award gets a row too, so that a later cut reaches the sales that wait for its former end.
	IF OLD.given IS NOT NULL AND OLD.given_until >= trib.chain_today() THEN
		UPDATE trib.award_cut
		SET begins = free_from
		WHERE account = ANY (kin) AND tier = OLD.given AND begins > free_from;

		INSERT INTO trib.award_cut (account, tier, not_before, begins)
		VALUES (NEW.account, OLD.given, OLD.given_until + 1, least(free_from, OLD.given_until + 1));

		PERFORM trib.notify_holders(kin[1])
		WHERE EXISTS (SELECT FROM trib.membership WHERE account = ANY (kin) AND not_before > free_from);
	END IF;
	RETURN NULL;
END
$$;

CREATE OR REPLACE TRIGGER award_changed AFTER UPDATE OF given, given_until ON trib.tier_status
	FOR EACH ROW WHEN ((OLD.given, OLD.given_until) IS DISTINCT FROM (NEW.given, NEW.given_until))
	EXECUTE FUNCTION trib.cut_award();

-- Returns the day until which a sold period waits for an award: its `not_before`, unless that award has ended earlier.
CREATE OR REPLACE FUNCTION trib.waits_until(of uuid, its_tier text, sold_with date, booked_at timestamptz)
RETURNS date
LANGUAGE plpgsql STABLE STRICT AS $$
BEGIN
	RETURN least(sold_with, (
		SELECT min(c.begins)
		FROM trib.award_cut c
		WHERE c.account = ANY (trib.kin(trib.root(of))) AND (c.tier, c.not_before) = (its_tier, sold_with)
			AND booked_at < c.given_again_at
	));
END
$$;

-- Each sold or imported period, as it began.
CREATE OR REPLACE VIEW trib.membership_origin AS
	SELECT account, plan, tier, store, incarnation, seq, business_day, ordinal,
		trib.waits_until(account, tier, not_before, booked_at) AS not_before, first_day,
		last_day, gives_tier, paid, rate_num, rate_den, NULL::date AS ended_on
	FROM trib.membership
	UNION ALL
	SELECT account, '', tier, 0, 0, no, first_day, 0, NULL, first_day,
		last_day, true, 0::bigint, 0::bigint, 1::bigint, ended_on
	FROM trib.membership_imported;

-- Each period once for each of its holders, with its days in that queue and the refunds that stand now. A lost host may
-- have refunded it a second time. Until the tier review has seen a sale, it has the days on its receipt.
-- An imported period that HQ has ended counts as refunded in full; the queue lowers its `days_used` (EN5). A received
-- period is queued as the first sale of the day after its transfer.
CREATE OR REPLACE VIEW trib.membership_held AS
	SELECT m.holder AS account, m.plan, m.tier, store, incarnation, seq,
		coalesce(m.received_on + 1, m.business_day) AS business_day,
		CASE transfer_no WHEN 0 THEN m.ordinal ELSE -1 END AS ordinal,
		CASE transfer_no WHEN 0 THEN m.not_before END AS not_before,
		m.gives_tier AND transfer_no = 0 AS gives_tier,
		m.paid, m.rate_num, m.rate_den, m.first_day AS receipt_first_day, m.last_day - m.first_day + 1 AS days,
		coalesce(p.paid_days, multirange(daterange(m.begins, greatest(m.begins, m.ends + 1)))) AS paid_days,
		coalesce(p.first_day, m.begins) AS first_day, coalesce(p.last_day, m.ends) AS last_day,
		coalesce(p.is_last, store <> 0 AND transfer_no = 0 AND e.ended_on IS NULL) AS is_last,
		CASE WHEN p.is_last IS NULL THEN m.ends ELSE p.paid_until END AS paid_until,
		least(coalesce(e.refunded, 0), m.paid)::bigint AS refunded,
		coalesce(m.ended_on, e.ended_on) AS ended_on,
		CASE WHEN m.ended_on IS NULL THEN e.days_used ELSE m.last_day - m.first_day + 1 END AS days_used,
		e.saved AS saved_at_refund,
		transfer_no, m.days_when_received, given.day AS given_on, given.days_used AS days_when_given
	FROM (
		SELECT o.*, o.account AS holder, 0::bigint AS transfer_no, NULL::date AS received_on,
			0 AS days_when_received, o.first_day AS begins, o.last_day AS ends
		FROM trib.membership_origin o
		UNION ALL
		SELECT o.*, t.receiver, t.no, t.day,
			t.days_used, t.day + 1, t.day + (o.last_day - o.first_day + 1) - t.days_used
		FROM trib.membership_transfer t
		JOIN trib.membership_origin o USING (store, incarnation, seq)
	) m
	LEFT JOIN trib.membership_period p USING (store, incarnation, seq, transfer_no)
	LEFT JOIN LATERAL (
		SELECT t.day, t.days_used
		FROM trib.membership_transfer t
		WHERE (t.store, t.incarnation, t.seq) = (m.store, m.incarnation, m.seq) AND t.no > m.transfer_no
		ORDER BY t.no
		LIMIT 1
	) given ON true
	CROSS JOIN LATERAL (
		SELECT sum(amount) AS refunded, min(days_used) AS days_used,
			max(saved) FILTER (WHERE days_used IS NOT NULL) AS saved, coalesce(
			min(business_day) FILTER (WHERE days_used IS NOT NULL),
			CASE WHEN sum(amount) >= m.paid THEN max(business_day) END
		) AS ended_on
		FROM trib.membership_end
		WHERE (of_store, of_incarnation, of_seq) = (m.store, m.incarnation, m.seq) AND undone_on = 'infinity'
	) e;

-- Each period under the account that has it now.
CREATE OR REPLACE VIEW trib.membership_now AS
	SELECT * FROM trib.membership_held WHERE given_on IS NULL;

-- Ends the imported periods that an account and those merged with it have now: they keep their days before `day`.
-- Returns whether there were any.
CREATE OR REPLACE FUNCTION trib.end_imported_memberships(of uuid, day date) RETURNS boolean LANGUAGE plpgsql AS $$
BEGIN
	UPDATE trib.membership_imported
	SET ended_on = day
	WHERE ended_on IS NULL AND no = ANY (ARRAY(
		SELECT m.seq
		FROM unnest(trib.kin(of)) k, LATERAL (SELECT * FROM trib.membership_now WHERE account = k OFFSET 0) m
		WHERE m.store = 0
	));
	RETURN FOUND;
END
$$;

-- Keeps one exception of this kind open for a membership's sale, or none if `txn`, its refund, is null. Its evidence
-- has `fen` under the name `figure`. A larger amount opens another exception, so that no decision about the smaller one
-- can close it. If users have closed an exception, nothing else opens another one.
CREATE OR REPLACE FUNCTION trib.report_membership_refund(
	its_kind text, sale trib.membership, txn text, by_store integer, holder uuid, refunded bigint, figure text,
	fen bigint
) RETURNS void
LANGUAGE plpgsql AS $$
DECLARE
	sale_txn text := concat_ws('-', trib.party_name(sale.store), sale.incarnation, sale.seq);
	figures jsonb := jsonb_build_object('refunded', refunded, figure, fen);
BEGIN
	PERFORM trib.close_exception(id, NULL, 0)
	FROM trib.exception
	WHERE kind = its_kind AND closed_at IS NULL AND evidence->>'sale' = sale_txn
		AND (evidence->>'txn' IS DISTINCT FROM txn OR (evidence->>figure)::bigint < fen);

	UPDATE trib.exception
	SET evidence = evidence || figures
	WHERE kind = its_kind AND closed_at IS NULL AND evidence->>'txn' = txn AND NOT evidence @> figures;

	INSERT INTO trib.exception (kind, store, account, evidence)
	SELECT its_kind, by_store, holder, jsonb_build_object('txn', txn, 'sale', sale_txn) || figures
	WHERE txn IS NOT NULL AND NOT EXISTS (
		SELECT
		FROM trib.exception
		WHERE kind = its_kind AND evidence->>'txn' = txn
			AND (closed_at IS NULL OR closed_by IS NOT NULL AND (evidence->>figure)::bigint >= fen)
	);
END
$$;

-- Compares a period's refunds with its days and savings, and opens or closes two exceptions. The period's queue must be
-- up to date.
--
--   used_days_refunded  A refund has paid back days that were over, or savings, of which its store did not know.
--   refund_underpaid    The period has ended, and money is due for it: goods have come back since, a queued order was
--                       cancelled, or a modified host has recorded savings that never were (EN32).
CREATE OR REPLACE FUNCTION trib.compare_membership_refund(sale trib.membership) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	x record;
BEGIN
	SELECT m.account, r.store, concat_ws('-', trib.party_name(r.store), r.incarnation, r.seq) AS txn, m.refunded,
		as_unused - trib.unearned(m.paid, 0, m.days, m.paid_days, used.until, used.saved) AS overpaid
	INTO x
	FROM trib.membership_now m
	JOIN trib.membership_end r
		ON (r.of_store, r.of_incarnation, r.of_seq) = (m.store, m.incarnation, m.seq)
			AND r.undone_on = 'infinity' AND coalesce(r.days_used = m.days_used, r.saved IS NOT NULL)
	-- The cancel of an order counts no days, and the merchant's cause no savings.
	CROSS JOIN LATERAL (
		SELECT CASE WHEN m.days_used IS NULL THEN sale.business_day - 1 ELSE m.ended_on END,
			CASE WHEN r.saved IS NOT NULL THEN trib.saved_by(m.store, m.incarnation, m.seq) END
	) used(until, saved)
	CROSS JOIN least(
		m.refunded, m.paid - greatest(m.paid * least(coalesce(m.days_used, 0), m.days) / m.days, r.saved)
	) as_unused
	WHERE (m.store, m.incarnation, m.seq) = (sale.store, sale.incarnation, sale.seq)
		AND as_unused > trib.unearned(m.paid, 0, m.days, m.paid_days, used.until - 1, used.saved)
	ORDER BY r.business_day DESC, r.seq DESC, r.store
	LIMIT 1;

	PERFORM trib.report_membership_refund(
		'used_days_refunded', sale, x.txn, x.store, x.account, x.refunded, 'overpaid', x.overpaid
	);

	SELECT m.account, r.store, concat_ws('-', trib.party_name(r.store), r.incarnation, r.seq) AS txn, m.refunded,
		underpaid
	INTO x
	FROM trib.membership_now m
	JOIN trib.membership_end r
		ON (r.of_store, r.of_incarnation, r.of_seq) = (m.store, m.incarnation, m.seq)
			AND r.undone_on = 'infinity' AND r.days_used IS NOT NULL AND r.saved > 0
	CROSS JOIN trib.unearned(
		m.paid, m.refunded, m.days, m.paid_days, greatest(m.last_day, m.ended_on),
		trib.saved_by(m.store, m.incarnation, m.seq) -- not r.saved
	) underpaid
	WHERE (m.store, m.incarnation, m.seq) = (sale.store, sale.incarnation, sale.seq) AND underpaid > 0
	ORDER BY r.saved DESC, r.seq, r.store
	LIMIT 1;

	PERFORM trib.report_membership_refund(
		'refund_underpaid', sale, x.txn, x.store, x.account, x.refunded, 'underpaid', x.underpaid
	);
END
$$;

-- Adds entries' savings to their memberships (EN31). `numbers` has five for each: the sale's store, incarnation and
-- seq, the amount, and the node that has written the entry. Facts become due for the other stores that know the
-- member. Returns whether there are any. A membership that is refunded already gets a tier review, which compares its
-- refund again.
CREATE OR REPLACE FUNCTION trib.note_savings(numbers bigint[]) RETURNS boolean
LANGUAGE plpgsql SET plan_cache_mode = force_generic_plan SET enable_seqscan = off SET jit = off AS $$
BEGIN
	WITH given AS (
		SELECT numbers[i]::integer AS store, numbers[i + 1]::integer AS incarnation, numbers[i + 2] AS seq,
			sum(numbers[i + 3]) AS amount, array_agg(DISTINCT numbers[i + 4]) AS writers
		FROM generate_series(1, cardinality(numbers), 5) i
		GROUP BY 1, 2, 3
	), added AS (
		INSERT INTO trib.membership_saving AS s (store, incarnation, seq, amount)
		SELECT store, incarnation, seq, amount
		FROM given
		ORDER BY 1, 2, 3
		ON CONFLICT (store, incarnation, seq) DO UPDATE
		SET amount = s.amount + excluded.amount
	), periods AS MATERIALIZED (
		SELECT store, incarnation, seq, writers,
			coalesce(trib.membership_receiver(store, incarnation, seq), trib.root(m.account)) AS holder
		FROM given
		JOIN trib.membership m USING (store, incarnation, seq)
	), reviews AS (
		INSERT INTO trib.tier_top_up (account, store)
		SELECT DISTINCT p.holder, p.store
		FROM periods p
		JOIN trib.membership_refund r
			ON (r.of_store, r.of_incarnation, r.of_seq) = (p.store, p.incarnation, p.seq)
	)
	INSERT INTO trib.facts_due AS f (store, account)
	SELECT DISTINCT k.store, k.account
	FROM periods p
	JOIN trib.account_known k ON k.account = p.holder
	WHERE k.store <> ANY (p.writers)
	ORDER BY 1, 2
	ON CONFLICT (store, account) DO UPDATE
	SET turn = f.turn + 1;
	RETURN FOUND;
END
$$;

-- Returns `packages` and `pauses` for trib.memberships_of(). A transferred package keeps the giver's pauses.
CREATE OR REPLACE FUNCTION trib.pauses_of(kin uuid[], with_all_packages boolean, OUT packages json, OUT pauses json)
LANGUAGE plpgsql STABLE AS $$
DECLARE
	epoch date := '1970-01-01';
	held bigint[];
BEGIN
	SELECT array_agg(lot), json_agg(json_build_array(lot, last_day - epoch))
	INTO held, packages
	FROM (
		SELECT DISTINCT s.lot, trib.package_last_day(s.lot, s.last_day) AS last_day
		FROM unnest(kin) k, LATERAL (SELECT * FROM trib.item_slice WHERE account = k AND unit = 1 OFFSET 0) s
		WHERE s.last_day IS NOT NULL
			AND (with_all_packages OR EXISTS (SELECT FROM trib.pause_change WHERE lots @> ARRAY[s.lot]))
		ORDER BY 2 DESC, 1
		LIMIT 64
	) x;

	SELECT json_agg(
		json_build_array(no, first_day - epoch, last_day - epoch, is_free, periods, lots) ORDER BY first_day, no
	)
	INTO pauses
	FROM trib.pause
	WHERE account = ANY (kin) OR lots && held;
END
$$;

-- Returns the newest 1024 memberships, the awards, merges, pauses and paused packages of an account and of those merged
-- with it, as JSON for hq/io/down/membership_rows.c. Days count from 1970-01-01, and an account is its position among
-- the kin. Returns null if there is no membership, award or package. `with_all_packages` adds those that could be
-- paused.
CREATE OR REPLACE FUNCTION trib.memberships_of(of uuid, with_all_packages boolean DEFAULT false)
RETURNS json
LANGUAGE plpgsql STABLE SET plan_cache_mode = force_generic_plan SET jit = off AS $$
DECLARE
	kin uuid[] := trib.kin(of);
	epoch date := '1970-01-01';
	sold json := (
		SELECT json_agg(
			json_build_array(
				store, trib.party_name(store), incarnation, seq, plan, tier, receipt_first_day - epoch,
				receipt_first_day + days - 1 - epoch, gives_tier, paid, rate_num, rate_den, refunded,
				coalesce(ended_on - epoch, 0), business_day - epoch, coalesce(days_used, -1),
				coalesce(not_before - epoch, 0), ordinal,
				(SELECT NOT s.allows_top_ups FROM trib.store s WHERE s.store = m.store),
				array_position(kin, account), transfer_no, days_when_received,
				coalesce(given_on - epoch, 0), coalesce(days_when_given, 0),
				trib.saved_by(store, incarnation, seq), coalesce(saved_at_refund, 0)
			) ORDER BY business_day, ordinal
		)
		FROM (
			SELECT m.*
			FROM unnest(kin) k, LATERAL (SELECT * FROM trib.membership_held WHERE account = k OFFSET 0) m
			ORDER BY business_day DESC, ordinal DESC, store, incarnation, seq
			LIMIT 1024
		) m
	);
	awards json := (
		SELECT json_agg(json_build_array(g.given, g.given_until - epoch) ORDER BY g.given_until DESC)
		FROM unnest(kin) k, LATERAL (SELECT * FROM trib.tier_status WHERE account = k OFFSET 0) g
		WHERE g.given IS NOT NULL
	);
	merges json;
	packages json;
	pauses json;
BEGIN
	IF with_all_packages OR EXISTS (
		SELECT FROM trib.card_decision WHERE account = ANY (kin) AND action IN ('pause', 'extend', 'receive')
	) THEN
		SELECT * INTO packages, pauses FROM trib.pauses_of(kin, with_all_packages);
	END IF;
	IF coalesce(sold, awards, packages) IS NULL THEN
		RETURN NULL;
	END IF;
	IF cardinality(kin) > 1 THEN
		SELECT json_agg(
			json_build_array(array_position(kin, gone), array_position(kin, stays), merged_on - epoch)
			ORDER BY position
		)
		INTO merges
		FROM trib.account_merge
		WHERE gone = ANY (kin);
	END IF;
	RETURN json_build_object(
		'sold', sold, 'awards', awards, 'merges', merges, 'packages', packages, 'pauses', pauses
	);
END
$$;

-- Returns whether trib.memberships_of() may find something for a remaining account that has no sold membership and
-- no award of its own. It is much quicker than that function.
CREATE OR REPLACE FUNCTION trib.may_have_periods(of uuid) RETURNS boolean LANGUAGE plpgsql STABLE AS $$
BEGIN
	RETURN EXISTS (SELECT FROM trib.account WHERE merged_into = of)
		OR EXISTS (
			SELECT FROM trib.card_decision WHERE account = of AND action IN ('pause', 'extend', 'receive')
		)
		OR EXISTS (SELECT FROM trib.membership_imported WHERE account = of);
END
$$;

-- Returns what pause_change_decide() must know. `today` is the business day of the store `node`, or else the chain's
-- day. A call at HQ has no order number: it is repeated if its user has given the same `request` and `reason` in the
-- last hour, and that is still the account's last change of a pause. `entries` are in hex, with spaces between them.
CREATE OR REPLACE FUNCTION trib.pause_case(
	of uuid, node integer, asked jsonb, OUT facts json, OUT today integer, OUT n_in_year bigint,
	OUT is_repeated boolean, OUT entries text
)
LANGUAGE plpgsql STABLE AS $$
DECLARE
	kin uuid[] := trib.kin(of);
	asked_at timestamptz := to_timestamp((asked->>'at_ms')::bigint / 1000.0);
BEGIN
	facts := trib.memberships_of(of, true);
	today := coalesce(
		(SELECT trib.day_at(s, asked_at) FROM trib.store s WHERE store = node), trib.chain_day(asked_at)
	) - date '1970-01-01';

	SELECT string_agg(encode(e.bytes, 'hex'), ' ' ORDER BY e.incarnation DESC, e.seq DESC)
	INTO entries
	FROM unnest(kin) k, LATERAL (
		SELECT j.incarnation, j.seq, j.bytes
		FROM trib.account_entry j
		WHERE j.of = k AND j.business_day - date '1970-01-01' = today -- so written, it uses the account's index
			AND j.kind = ANY (trib.kind_nos('sale', 'refund', 'reversal'))
			AND trib.is_booked(j.store, j.incarnation, j.seq)
		LIMIT 256
	) e;

	SELECT count(DISTINCT no)
	INTO n_in_year
	FROM trib.pause p
	JOIN trib.card_decision d USING (no)
	WHERE p.account = ANY (kin) AND d.at > asked_at - interval '365 days';

	SELECT node IS NULL AND d.at > asked_at - interval '1 hour'
		AND (d.request, d.by, d.reason) = (asked->>'request', asked->>'by', asked->>'reason')
	INTO is_repeated
	FROM trib.card_decision d
	WHERE d.no = (
		SELECT max(no + 0) -- + 0: by account's index
		FROM trib.pause_change
		WHERE account = ANY (kin) AND adds_to IS NULL
	);
END
$$;

-- Returns the price of the days that are left of the memberships of an account, and of those merged with it. Savings
-- lower it only after a cancellation, because these days can still be used, or transferred.
CREATE OR REPLACE FUNCTION trib.refundable_memberships(of uuid)
RETURNS numeric
LANGUAGE plpgsql STABLE SET enable_seqscan = off SET jit = off SET plan_cache_mode = force_generic_plan AS $$
BEGIN
	RETURN (
		SELECT coalesce(sum(trib.unearned(paid, refunded, days, paid_days, today, saved_at_refund)), 0)
		FROM trib.chain_today() today, unnest(trib.kin(of)) k,
			LATERAL (SELECT * FROM trib.membership_now WHERE account = k OFFSET 0) m
	);
END
$$;

-- Returns the fen that so many days of a tier would cost, by the newest rules that sell it, or else 0. That is the rate
-- of its longest plan that is no longer, or else of its shortest one. A cheap trial does not lower it below the rate
-- of the longest plan of all.
CREATE OR REPLACE FUNCTION trib.price_of_days(of_tier text, n bigint) RETURNS bigint LANGUAGE plpgsql STABLE AS $$
BEGIN
	RETURN coalesce((
		SELECT n * greatest(
			(array_agg(rate ORDER BY days > n, abs(days - n), rate DESC))[1],
			(array_agg(rate ORDER BY days DESC, rate DESC))[1]
		)
		FROM (
			SELECT plans
			FROM trib.rule_set
			WHERE n > 0 AND plans @> jsonb_build_array(jsonb_build_object('tier', of_tier))
			ORDER BY version DESC
			LIMIT 1
		) newest,
			jsonb_array_elements(plans) p,
			coalesce(nullif((p->>'days')::integer, 0), (p->>'months')::integer * 365 / 12) days,
			LATERAL (SELECT (p->>'price')::numeric / days) x(rate)
		WHERE p->>'tier' = of_tier
	), 0);
END
$$;

-- Keeps a rule set's plans beside it. Each changed price is a version, so no query can read the files of all of them.
CREATE OR REPLACE FUNCTION trib.copy_plans() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
	NEW.plans := trib.rule_file(NEW.parts)->'memberships';
	RETURN NEW;
END
$$;

CREATE OR REPLACE TRIGGER plans BEFORE INSERT ON trib.rule_set FOR EACH ROW EXECUTE FUNCTION trib.copy_plans();

-- Returns the fen that an extension by `n` days gives to the `periods` of a row of trib.pause_change.
CREATE OR REPLACE FUNCTION trib.price_of_extension(periods bigint[], n bigint) RETURNS bigint LANGUAGE sql STABLE AS $$
	SELECT coalesce(sum(trib.price_of_days(m.tier, n)), 0)::bigint
	FROM generate_series(1, cardinality(periods), 4) i, LATERAL (
		SELECT tier
		FROM trib.membership_origin
		WHERE (store, incarnation, seq) = (periods[i], periods[i + 1], periods[i + 2])
		OFFSET 0 -- keeps the lookup by index
	) m
$$;

-- Counts free days that are worth `fen` against the quota `awards`, and returns whether they fit. Each act counts as at
-- least 200 yuan, because a tier without a plan, or more time for a package, has no price.
CREATE OR REPLACE FUNCTION trib.count_award(of_scope text, of_subject text, fen bigint, of_item text DEFAULT NULL)
RETURNS boolean
LANGUAGE sql AS $$
	SELECT trib.quota_take('awards', of_scope, of_subject, greatest(fen, 20000), of_item)
$$;

-- Returns the fen that the memberships of an account, and of those merged with it, are worth after today. Sold days
-- count as their refund. Imported days and those of extensions have no refund, and count at the price of their plan,
-- but at least as 1 fen each. Without a price, each 30 days or part of them count as 200 yuan, as an act does in
-- trib.count_award(). Otherwise years of a tier without a plan would be a small account. With `is_closed`, an
-- extension's days do not count, because no closing pays or ends them.
CREATE OR REPLACE FUNCTION trib.membership_value(of uuid, is_closed boolean DEFAULT false)
RETURNS bigint
LANGUAGE plpgsql STABLE SET enable_seqscan = off SET jit = off SET plan_cache_mode = force_generic_plan AS $$
DECLARE
	today date := trib.chain_today();
BEGIN
	RETURN trib.refundable_memberships(of) + (
		SELECT coalesce(sum(CASE fen WHEN 0 THEN ceil(unsold / 30.0) * 20000 ELSE greatest(fen, unsold) END), 0)
		FROM unnest(trib.kin(of)) k,
			LATERAL (SELECT * FROM trib.membership_now WHERE account = k OFFSET 0) m,
			greatest(last_day - greatest(upper(paid_days) - 1, today), 0) free_days,
			daterange(today, greatest(today, last_day), '(]') ahead,
			trib.count_all_days(CASE store WHEN 0 THEN paid_days * multirange(ahead) ELSE '{}' END)
				imported,
			LATERAL (SELECT imported + CASE WHEN is_closed THEN 0 ELSE free_days END) x(unsold),
			trib.price_of_days(tier, unsold) fen
		WHERE last_day > today AND last_day >= first_day
	);
END
$$;

-- Returns what is not earned yet of all memberships, at the end of today.
CREATE OR REPLACE FUNCTION trib.unearned_now() RETURNS numeric LANGUAGE sql STABLE AS $$
	SELECT coalesce(sum(trib.unearned(paid, refunded, days, paid_days, today, saved_at_refund)), 0)
	FROM trib.chain_today() today
	JOIN trib.membership_now ON last_day > today
$$;

-- Returns the plans of the newest rules that are not among the ids `kept`, although they have members. Left out are
-- those that include the same as the first kept plan of their tier, since nothing changes for their members.
CREATE OR REPLACE FUNCTION trib.needed_plans(kept jsonb) RETURNS TABLE (plan text, members bigint)
LANGUAGE sql STABLE AS $$
	WITH offered AS MATERIALIZED (
		SELECT p->>'id' AS id, p->>'tier' AS tier, coalesce(nullif(p->'includes', 'null'), '[]') AS includes, n
		FROM (SELECT parts FROM trib.rule_set ORDER BY version DESC LIMIT 1) newest
		CROSS JOIN jsonb_path_query(trib.rule_file(parts), '$.memberships[*]') WITH ORDINALITY x(p, n)
	)
	SELECT m.plan, count(DISTINCT m.account)
	FROM offered o
	JOIN trib.membership_now m ON m.plan = o.id
	WHERE NOT kept ? o.id AND m.last_day >= greatest(m.first_day, (SELECT trib.chain_today()))
		AND o.includes <> coalesce(
			(SELECT k.includes FROM offered k WHERE k.tier = o.tier AND kept ? k.id ORDER BY n LIMIT 1),
			'[]'
		)
	GROUP BY m.plan
$$;

-- Returns each tier with the number of accounts that have paid for it for today or later.
CREATE OR REPLACE FUNCTION trib.paid_tiers() RETURNS TABLE (tier text, members bigint) LANGUAGE sql STABLE AS $$
	SELECT m.tier, count(DISTINCT coalesce(a.merged_into, a.account))
	FROM trib.membership_now m
	JOIN trib.account a USING (account)
	WHERE m.last_day >= greatest(m.first_day, (SELECT trib.chain_today()))
	GROUP BY m.tier
$$;

-- Each sold membership at the end of each month, from the month in which it posts to that of its last day. Only entries
-- that were posted until then count, and a closed month has its saved days, so its rows never change. No row of a
-- membership has a last day after `latest_day`; a condition on that column skips old memberships early.
CREATE OR REPLACE VIEW trib.membership_month AS
	SELECT m.account, m.plan, m.tier, m.store, m.incarnation, m.seq, m.business_day, m.posting_day, m.paid,
		s.code, s.entity, t.month::date AS month, lower(x.paid_days) AS first_day, z.last_day,
		n.latest_day, e.refunded, e.ended_on,
		trib.unearned(m.paid, e.refunded, n.days, x.paid_days, x.day, e.saved) AS unearned
	FROM trib.membership m
	LEFT JOIN trib.membership_days p USING (store, incarnation, seq)
	LEFT JOIN (
		SELECT store, incarnation, seq, max(upper(paid_days)) - 1 AS last_day
		FROM trib.membership_closed
		GROUP BY 1, 2, 3
	) latest USING (store, incarnation, seq)
	JOIN trib.store s USING (store)
	CROSS JOIN LATERAL (
		SELECT m.last_day - m.first_day + 1, greatest(m.last_day, upper(p.paid_days) - 1, latest.last_day)
	) n(days, latest_day)
	CROSS JOIN generate_series(
		date_trunc('month', m.posting_day::timestamp),
		greatest(m.posting_day, n.latest_day)::timestamp, '1 month'
	) t(month)
	LEFT JOIN trib.membership_closed c
		ON (c.store, c.incarnation, c.seq, c.month) = (m.store, m.incarnation, m.seq, t.month::date)
	CROSS JOIN (SELECT max(month) FROM trib.period WHERE hash IS NOT NULL) closed(month)
	CROSS JOIN LATERAL (
		SELECT (t.month + interval '1 month')::date - 1,
			coalesce(
				CASE WHEN t.month <= closed.month THEN c.paid_days ELSE p.paid_days END,
				multirange(daterange(m.first_day, m.last_day, '[]'))
			)
	) x(day, paid_days)
	CROSS JOIN LATERAL (SELECT upper(x.paid_days) - 1) z(last_day)
	CROSS JOIN LATERAL (
		SELECT least(coalesce(sum(amount), 0), m.paid)::bigint AS refunded,
			max(saved) FILTER (WHERE days_used IS NOT NULL) AS saved, coalesce(
			min(business_day) FILTER (WHERE days_used IS NOT NULL),
			CASE WHEN sum(amount) >= m.paid THEN max(business_day) END
		) AS ended_on
		FROM trib.membership_end
		WHERE (of_store, of_incarnation, of_seq) = (m.store, m.incarnation, m.seq)
			AND posting_day <= x.day AND undone_on > x.day
	) e
	WHERE t.month <= greatest(m.posting_day, z.last_day);

CREATE OR REPLACE VIEW book.membership AS
	SELECT to_char(month, 'YYYY-MM') AS period, entity, code AS store,
		code || '-' || incarnation || '-' || seq AS txn,
		account, business_day, plan AS membership, tier, first_day, last_day, paid, refunded, ended_on, unearned
	FROM trib.membership_month m
	WHERE trib.sees_store(m.store);
SELECT trib.publish_view('membership', 'tributary_report');
