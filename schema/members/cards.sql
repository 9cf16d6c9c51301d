-- Cards: blocking, replacing and linking them, merging accounts, taking cards over from an old system, and adjusting
-- balances. HQ makes these decisions, and writes an entry for each.
--
--   a user, a lane ───────────────────────────────┐
--   entries of stores ──note_cards()──> card_due ─┼──> trib-hq's entries ──apply_cards()──> the tables
--   notes recovered after a restore ──> card_redo ┘            └──> a sealed note in two down logs
--
-- A card's state is an enum card_state: 0 active, 1 blocked, 2 replaced. A sweep moves the pool's slices out of an
-- account that was merged, or sent back to the old system. A row in trib.facts_due queues a notification: trib-hq then
-- sends the account's facts to that store. schema/stores/incarnations.sql explains the numbers of holders and lots.
--
-- Several functions turn off enable_seqscan or jit, or force generic plans. trib-hq calls them often for few rows, so
-- they should use indexes, and spend no time on planning or compiling.
--
-- Invariants
--   B81  If HQ has decided anything about an account's cards, trib.card_state has a row for the account's first card.
--        So ingest finds all entries that need a second look with one join.
--   B82  The pool has nothing of an account that is merged or sent back, or else a sweep of that account is due.
--   B83  Each account that ever had some of a lot has the row of trib.lot_holder() for that lot, with the same terms.
--   B84  A closed account has no value, or else a sweep of it is due, or `value_after_closing` was opened for it.

-- Returns the cards of an account and of the accounts merged with it. A block counts as soon as it is due: a store
-- forgets its block once that is booked, and a user's stored block must precede the next grant.
-- A caller that already has trib.kin(of) may give it.
CREATE OR REPLACE FUNCTION trib.cards_of(of uuid, kin uuid[] DEFAULT NULL)
RETURNS SETOF trib.card_state
LANGUAGE plpgsql STABLE SET enable_seqscan = off SET plan_cache_mode = force_generic_plan AS $$
BEGIN
	kin := coalesce(kin, trib.kin(of));
	PERFORM FROM trib.card_state WHERE account = ANY (kin);
	IF NOT FOUND THEN
		RETURN QUERY
		SELECT of, of,
			EXISTS (SELECT FROM trib.card_due WHERE account = of AND what = 'block')::integer::smallint,
			0::bigint, opened_at, card_no_masked
		FROM trib.account
		WHERE account = of;
		RETURN;
	END IF;

	RETURN QUERY
	SELECT c.card, c.account,
		greatest(
			c.state,
			(
				SELECT 1::smallint
				FROM trib.card_due d
				WHERE d.account = c.card AND d.what = 'block'
				LIMIT 1
			)
		),
		c.no, coalesce(c.since, a.opened_at),
		coalesce(c.masked, a.card_no_masked, '')
	FROM trib.card_state c
	-- Without OFFSET 0, a plan that was made for a small table reads all cards, in the order of the join.
	LEFT JOIN LATERAL (SELECT opened_at, card_no_masked FROM trib.account WHERE account = c.card OFFSET 0) a ON true
	WHERE c.account = ANY (kin);
END
$$;

-- Returns the status that users see, in the API and in the views. An account is `blocked` while all its cards are, and
-- `merged` once it is part of another. It is SECURITY DEFINER because report logins call it through a view.
CREATE OR REPLACE FUNCTION trib.status_of(of uuid)
RETURNS text
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error
SET enable_seqscan = off SET jit = off AS $$
BEGIN
	RETURN (
		SELECT CASE
			WHEN merged_into IS NOT NULL THEN 'merged'
			WHEN status = 'closed' OR EXISTS (SELECT FROM trib.cards_of(of) WHERE state = 0) THEN status
			ELSE 'blocked'
		END
		FROM trib.account
		WHERE account = of
	);
END
$$;

-- Returns an account's cards for its facts, one line each: hash, state, number of the last decision, masked card
-- number.
CREATE OR REPLACE FUNCTION trib.card_lines(of uuid) RETURNS text LANGUAGE plpgsql STABLE AS $$
BEGIN
	RETURN (
		SELECT string_agg(concat_ws(' ', replace(card::text, '-', ''), state, no, masked), E'\n')
		FROM trib.cards_of(of)
	);
END
$$;

-- Returns what each store holds of these accounts, including what is in transit to it, but without packages.
-- Store 0 is the pool.
CREATE OR REPLACE FUNCTION trib.held_by(accounts uuid[])
RETURNS TABLE (store integer, principal bigint, bonus bigint, points bigint)
LANGUAGE sql STABLE AS $$
	SELECT store,
		sum(principal * (unit = 1)::integer)::bigint, -- unit 1 value
		sum(bonus)::bigint,
		sum(principal * (unit = 2)::integer)::bigint -- unit 2 points
	FROM (
		SELECT trib.store_of(node) AS store, lot, unit, principal, bonus
		FROM trib.holding
		WHERE account = ANY ($1) AND NOT is_empty
		UNION ALL
		SELECT store, lot, unit, principal, bonus
		FROM trib.transit
		WHERE account = ANY ($1)
	) h
	WHERE principal + bonus > 0 AND NOT EXISTS (SELECT FROM trib.lot_terms i WHERE i.lot = h.lot)
	GROUP BY store
$$;

-- Returns the rows of trib.held_by() as a JSON array.
CREATE OR REPLACE FUNCTION trib.held_json(accounts uuid[]) RETURNS jsonb LANGUAGE sql STABLE AS $$
	SELECT coalesce(
		jsonb_agg(
			jsonb_build_object(
				'store', trib.party_name(store),
				'amount', principal + bonus,
				'principal', principal,
				'bonus', bonus,
				'points', points
			) ORDER BY store <> 0, trib.party_name(store)
		),
		'[]'
	)
	FROM trib.held_by($1)
$$;

-- Returns what has yet to go back to the old system from these accounts: the rows of trib.held_json(), and one for each
-- store and package. Unit 1 is value.
CREATE OR REPLACE FUNCTION trib.still_held(accounts uuid[]) RETURNS jsonb LANGUAGE sql STABLE AS $$
	SELECT trib.held_json(accounts) || coalesce(jsonb_agg(to_jsonb(p) ORDER BY p.store, p.package), '[]')
	FROM (
		SELECT trib.party_name(trib.store_of(s.holder)) AS store, s.item AS package,
			sum((s.principal + s.bonus) / s.per_use) AS uses, sum(s.principal + s.bonus) AS amount,
			sum(s.principal) AS principal, sum(s.bonus) AS bonus, 0 AS points
		FROM unnest(accounts) k(account),
			LATERAL (SELECT * FROM trib.item_slice WHERE account = k.account AND unit = 1 OFFSET 0) s
		GROUP BY 1, 2
	) p
$$;

-- Queues a notification of a store about an account.
CREATE OR REPLACE FUNCTION trib.notify_store(node integer, of uuid) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
	INSERT INTO trib.facts_due AS f
	SELECT node, account
	FROM trib.account
	WHERE account = of
	ON CONFLICT (store, account) DO UPDATE
	SET turn = f.turn + 1;
END
$$;

-- Queues a notification of the account's home and usual store, and of each store that holds or has used some of it.
-- The other stores have nothing to spend, and get the facts when they ask for value. The stores of merged accounts are
-- notified about the remaining account too, because they refund old receipts under it.
CREATE OR REPLACE FUNCTION trib.notify_holders(of uuid) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	accounts uuid[] := CASE trib.root(of) WHEN of THEN trib.kin(of) ELSE ARRAY[of] END;
BEGIN
	PERFORM trib.notify_store(s.store, of)
	FROM unnest(accounts) k(id), LATERAL (
		SELECT unnest(ARRAY[home_store, usual_store])
		FROM trib.account
		WHERE account = k.id
		UNION ALL
		SELECT trib.store_of(node)
		FROM trib.holding
		WHERE account = k.id
		UNION ALL
		SELECT trib.store_of(node)
		FROM trib.points_debt
		WHERE account = k.id
		UNION ALL
		SELECT trib.store_of(holder)
		FROM trib.card_notified
		WHERE account = k.id
		UNION ALL
		SELECT store
		FROM trib.transit
		WHERE account = k.id
	) s(store)
	WHERE s.store <> 0
	GROUP BY s.store;
END
$$;

-- The trigger `sweep` on trib.facts_due. Whenever HQ itself puts value into the pool, it notifies the account's home
-- store. So this is where a merged, sent-back or closed account gets its next sweep (B82, B84), and so does the
-- giver of a package.
CREATE OR REPLACE FUNCTION trib.sweep_if_leaving() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
	INSERT INTO trib.card_due (what, account)
	SELECT 'sweep', account
	FROM trib.account
	WHERE account = NEW.account AND CASE
		WHEN merged_into IS NOT NULL OR is_sent_back OR status = 'closed' THEN true
		WHEN EXISTS (SELECT FROM trib.card_state WHERE card = NEW.account) -- B81
			THEN EXISTS (SELECT FROM trib.given_slices(NEW.account))
	END;

	RETURN NULL;
END
$$;

CREATE OR REPLACE TRIGGER sweep AFTER INSERT OR UPDATE ON trib.facts_due
	FOR EACH ROW EXECUTE FUNCTION trib.sweep_if_leaving();

-- Returns how many blocks, or how many other changes of cards, a store has requested in the last day.
CREATE OR REPLACE FUNCTION trib.changes_in_a_day(node integer, are_blocks boolean)
RETURNS bigint
LANGUAGE sql STABLE AS $$
	SELECT count(*)
	FROM trib.card_decision
	WHERE store = node
		AND action NOT IN ('debt', 'receive')
		AND (action = 'block') = are_blocks
		AND at BETWEEN now() - interval '1 day' AND now() + interval '1 day'
$$;

-- Queues the decisions for entries in which stores have blocked a card (`points` is 0) or returned debt. The arrays
-- are the cards or accounts, holders, sequence numbers, points and operators. Returns a row for each queued decision.
-- One host must not block the whole chain's cards, so blocks beyond its quota `blocks` only open the exception
-- `too_many_blocks`.
CREATE OR REPLACE FUNCTION trib.note_card_entries(uuid[], integer[], bigint[], bigint[], text[])
RETURNS SETOF boolean
LANGUAGE plpgsql AS $$
DECLARE
	d record;
BEGIN
	FOR d IN
		SELECT *, trib.store_of(holder) AS store, concat_ws(' ', 'entry', holder, seq) AS request
		FROM unnest($1, $2, $3, $4, $5) AS x(id, holder, seq, points, operator)
	LOOP
		IF d.points = 0
			AND trib.store_quota('blocks', d.store)
				<= trib.changes_in_a_day(d.store, true) + (
					SELECT count(*)
					FROM trib.card_due
					WHERE what = 'block' AND holder = d.holder
				)
		THEN
			INSERT INTO trib.exception (kind, store, evidence)
			SELECT 'too_many_blocks', d.store,
				jsonb_build_object('incarnation', (d.holder >> 20) + 1, 'from_seq', d.seq)
			WHERE NOT EXISTS (
				SELECT FROM trib.exception
				WHERE kind = 'too_many_blocks' AND store = d.store AND state = 'open'
			);
			CONTINUE;
		END IF;
		INSERT INTO trib.card_due (what, account, holder, points, request, by)
		VALUES (
			CASE d.points WHEN 0 THEN 'block' ELSE 'debt' END,
			d.id, d.holder, d.points, d.request, d.operator
		);
		RETURN NEXT true;
	END LOOP;
END
$$;

-- Takes the second look (B81) at an entry that is being booked. `first` is the row of the account's first card, and
-- `entry_holder` is the entry's holder. `paid_with` is the card, or all zeroes if the entry took no value or points.
-- Opens an exception if a blocked card was used, or if money came onto an account that was sent back. Returns true if a
-- notification or a decision has become due.
CREATE OR REPLACE FUNCTION trib.note_cards(first trib.card_state, entry_holder integer, at_seq bigint, paid_with uuid)
RETURNS boolean
LANGUAGE plpgsql AS $$
DECLARE
	c trib.card_state := (SELECT x FROM trib.card_state x WHERE card = paid_with);
	is_new boolean;
BEGIN
	-- If the entry names no card of its own, the account counts as blocked since its last card was blocked.
	IF paid_with <> '00000000-0000-0000-0000-000000000000' AND c.account IS DISTINCT FROM first.account THEN
		SELECT *
		INTO c
		FROM trib.cards_of(first.account)
		ORDER BY card <> paid_with, state <> 0, since DESC
		LIMIT 1;
	END IF;
	IF c.state <> 0 THEN
		INSERT INTO trib.exception (kind, store, account, evidence)
		SELECT 'blocked_card_used', e.store, first.card,
			jsonb_build_object(
				'incarnation', e.incarnation,
				'seq', e.seq,
				'order_no', e.order_no,
				'amount', e.amount,
				'at', e.at,
				'blocked_at', c.since
			)
		FROM trib.entry_at(trib.store_of(entry_holder), (entry_holder >> 20) + 1, at_seq) e
		WHERE e.at >= c.since;
	END IF;
	IF (SELECT is_sent_back FROM trib.account WHERE account = first.card) THEN
		INSERT INTO trib.exception (kind, store, account, evidence)
		SELECT 'paid_in_after_back', a.old_system, a.account,
			jsonb_build_object(
				'kind', trib.kind_name(e.kind),
				'txn', concat_ws('-', trib.party_name(e.store), e.incarnation, e.seq),
				'amount', e.amount
			)
		FROM trib.account a, trib.entry_at(trib.store_of(entry_holder), (entry_holder >> 20) + 1, at_seq) e
		WHERE a.account = first.card AND e.kind = ANY (trib.kind_nos('top_up', 'refund', 'reversal'));
	END IF;
	INSERT INTO trib.card_notified VALUES (first.card, entry_holder) ON CONFLICT DO NOTHING;
	is_new := FOUND;
	PERFORM trib.notify_store(trib.store_of(entry_holder), a)
	FROM (SELECT first.card UNION SELECT trib.root(first.card)) x(a)
	WHERE is_new;

	INSERT INTO trib.card_due (what, account)
	SELECT CASE WHEN merged_into IS NULL AND NOT is_sent_back AND status <> 'closed' THEN 'merge' ELSE 'sweep' END,
		account
	FROM trib.account
	WHERE account = first.card
		AND (merged_into IS NOT NULL OR is_sent_back OR status = 'closed' OR first.account <> first.card);
	is_new := is_new OR FOUND;

	-- The entry may have put a use back into a package that the account has given away, or paid too much.
	INSERT INTO trib.card_due (what, account, holder)
	SELECT 'sweep', first.card, entry_holder
	WHERE EXISTS (
		SELECT
		FROM (SELECT first.card UNION ALL SELECT account FROM trib.account WHERE merged_into = first.card) k(id)
		JOIN trib.transfer t ON t.giver = k.id
	);

	RETURN is_new OR FOUND;
END
$$;

-- Returns whether an account can be sent back to the old system. It must consist of just this one card from that
-- system, and the card must be active: a lost card would pay there again. It must not have a refundable membership,
-- which the old system would not get, or be a side of a transfer.
CREATE OR REPLACE FUNCTION trib.can_go_back(of uuid) RETURNS boolean LANGUAGE plpgsql STABLE AS $$
BEGIN
	RETURN EXISTS (
		SELECT FROM trib.taken t
		JOIN trib.account a USING (account)
		WHERE t.card = of AND t.account = of AND NOT t.is_waiting AND NOT a.is_sent_back
			AND a.status <> 'closed'
	)
		AND cardinality(trib.kin(of)) = 1
		AND NOT EXISTS (SELECT FROM trib.cards_of(of) WHERE card = of AND state <> 0)
		AND NOT EXISTS (SELECT FROM trib.taken WHERE account = of AND account <> card)
		AND NOT EXISTS (SELECT FROM trib.transfer WHERE of IN (giver, receiver))
		AND trib.refundable_memberships(of) = 0;
END
$$;

-- Returns whether no active host holds the receipt {store, incarnation, seq, rest}, and `rest` fen are left of it.
-- After a restore, a grant with the same rest came before HQ's refund, and could never be booked again after it.
CREATE OR REPLACE FUNCTION trib.is_receipt_at_hq(receipt bigint[]) RETURNS boolean LANGUAGE plpgsql STABLE AS $$
BEGIN
	RETURN EXISTS (
		SELECT FROM trib.entry_at($1[1]::integer, $1[2]::integer, $1[3]) m
		LEFT JOIN trib.receipt r USING (store, incarnation, seq)
		WHERE m.amount - coalesce(r.refunded, 0) = $1[4]
			AND trib.is_booked(m.store, m.incarnation, m.seq)
			AND NOT trib.is_active(coalesce(r.holder, trib.holder_of(m.store, m.incarnation)))
			AND NOT EXISTS (
				SELECT FROM trib.redo g
				WHERE (g.of_store, g.of_incarnation, g.of_seq) = (m.store, m.incarnation, m.seq)
					AND g.refunded = coalesce(r.refunded, 0)
					AND NOT g.is_void
			)
	);
END
$$;

-- Queues recovered entries, a JSON array of rows of trib.card_redo. Each has two notes, and is queued only once.
-- A move of points debt that HQ has made anew is left out.
CREATE OR REPLACE FUNCTION trib.take_notes(entries jsonb) RETURNS void LANGUAGE sql AS $$
	WITH entry AS (
		SELECT DISTINCT * FROM jsonb_populate_recordset(NULL::trib.card_redo, entries)
	), unseen AS (
		INSERT INTO trib.card_recovered SELECT sha256(bytes) FROM entry ON CONFLICT DO NOTHING RETURNING hash
	)
	INSERT INTO trib.card_redo SELECT * FROM entry WHERE sha256(bytes) IN (TABLE unseen)
		AND NOT EXISTS (SELECT FROM trib.card_decision WHERE request = entry.debt AND action = 'debt')
$$;

-- The recovered entries about cards for which the books have all that they build on.
CREATE OR REPLACE VIEW trib.card_redo_bookable AS
	SELECT r.*
	FROM trib.card_redo r
	WHERE cardinality(r.accounts) = (SELECT count(*) FROM trib.account a WHERE a.account = ANY (r.accounts))
		AND (r.receipt IS NULL OR trib.is_receipt_at_hq(r.receipt))
		-- The refund of a merged account's sale waits for that merge, or for the transfer of its membership.
		AND NOT EXISTS (
			SELECT
			FROM trib.entry_at(r.receipt[1]::integer, r.receipt[2]::integer, r.receipt[3]) e
			WHERE NOT trib.are_kin(
				coalesce(trib.membership_receiver(e.store, e.incarnation, e.seq), e.account), r.account
			)
		)
		-- What goes to the old system cannot be taken back, and HQ may have sent it anew.
		AND NOT EXISTS (
			SELECT FROM generate_subscripts(r.sent_back, 1) n, LATERAL (
				SELECT sum(h.principal) AS principal, sum(h.bonus) AS bonus
				FROM trib.account a
				JOIN trib.holding h USING (account)
				WHERE account = r.account AND h.lot = r.sent_back[n][1]
					-- A new import refills the lots of points.
					AND (h.lot > 0 OR a.is_sent_back AND NOT EXISTS (
						SELECT FROM trib.taken t WHERE t.card = r.account AND t.no > r.no
					))
					AND (h.node = 0 OR NOT trib.is_active(h.node))
			) s
			WHERE (s.principal >= r.sent_back[n][2] AND s.bonus >= r.sent_back[n][3]) IS NOT TRUE
		)
		-- A purchase that was written off is booked even if the lots that paid are not.
		AND NOT EXISTS (
			SELECT FROM unnest(r.refilled_lots) l
			WHERE NOT EXISTS (
				SELECT FROM unnest(trib.kin(r.account)) k
				JOIN trib.holding h ON h.account = k AND h.lot = l
			)
		)
		AND NOT EXISTS (
			SELECT FROM unnest(r.lots) l
			WHERE NOT EXISTS (
				SELECT FROM trib.holding h
				WHERE h.account = r.account AND h.lot = l & ~(1::bigint << 62)
			)
		);

-- Those that can be booked again now. The entries of one account keep their order. But an entry that still lacks
-- something holds back no urgent one, and none at all once it is reported as lost.
CREATE OR REPLACE VIEW trib.card_redo_ready AS
	SELECT r.no, r.bytes, r.old_key
	FROM trib.card_redo_bookable r
	WHERE (
		SELECT o.no = r.no OR r.is_urgent AND (SELECT no FROM trib.card_redo_bookable WHERE no = o.no) IS NULL
		FROM trib.card_redo o
		WHERE o.account = r.account
			AND (o.exception IS NULL OR (SELECT true FROM trib.card_redo_bookable WHERE no = o.no))
		ORDER BY o.no
		LIMIT 1
	);

-- If nothing else can be booked, opens `decision_lost` for the entries that lack something: one for each account, and
-- one for all unknown accounts. They are still booked if a lost machine returns. Returns whether it has opened any.
CREATE OR REPLACE FUNCTION trib.report_lost_decisions() RETURNS boolean LANGUAGE plpgsql SET jit = off AS $$
BEGIN
	IF (trib.card_work()).has_redo THEN
		RETURN false;
	END IF;
	WITH lost AS (
		SELECT r.no, a.account
		FROM trib.card_redo r
		LEFT JOIN trib.account a USING (account)
		WHERE r.exception IS NULL AND NOT EXISTS (SELECT FROM trib.card_redo_bookable b WHERE b.no = r.no)
	), opened AS (
		INSERT INTO trib.exception (kind, store, account, evidence)
		SELECT 'decision_lost', 0, account, jsonb_build_object('count', count(*))
		FROM lost
		GROUP BY account
		RETURNING id, account
	)
	UPDATE trib.card_redo r
	SET exception = e.id
	FROM lost
	JOIN opened e ON ARRAY[e.account] = ARRAY[lost.account] -- in arrays, nulls are equal
	WHERE r.no = lost.no;
	RETURN FOUND;
END
$$;

-- Takes entries that are booked again off the list. The last one of a `decision_lost` closes it. If a user has closed
-- it, it opens again, because the user may have repeated the decision.
CREATE OR REPLACE FUNCTION trib.drop_redone(numbers bigint[]) RETURNS void LANGUAGE sql AS $$
	WITH dropped AS (
		DELETE FROM trib.card_redo WHERE no = ANY (numbers) RETURNING exception
	), reopened AS (
		INSERT INTO trib.exception (kind, store, account, evidence)
		SELECT kind, store, account, evidence || '{"state": "booked"}'
		FROM trib.exception e
		WHERE id IN (TABLE dropped) AND state <> 'open' AND NOT EXISTS (
			SELECT FROM trib.exception o
			WHERE (o.kind, o.state, ARRAY[o.account]) = (e.kind, 'open', ARRAY[e.account])
		)
	)
	UPDATE trib.exception e
	SET state = 'closed', closed_at = now()
	WHERE id IN (TABLE dropped) AND state = 'open'
		AND NOT EXISTS (SELECT FROM trib.card_redo r WHERE r.exception = e.id AND r.no <> ALL (numbers))
$$;

-- No sale is added to a pause during a recovery: the period that has the days already may not be booked again yet.
-- No account is swept anew while a recovered entry, which may move the same slices, still waits.
CREATE OR REPLACE VIEW trib.card_due_ready AS
	SELECT *
	FROM trib.card_due d
	WHERE CASE what
		WHEN 'pause' THEN NOT (SELECT is_restored FROM trib.chain)
		WHEN 'sweep' THEN
			NOT EXISTS (SELECT FROM trib.card_redo WHERE account = d.account AND exception IS NULL)
		ELSE true
	END;

-- Returns which kinds of work on cards are waiting. trib-hq calls this often, and mostly there is none.
CREATE OR REPLACE FUNCTION trib.card_work(OUT has_redo boolean, OUT has_due boolean, OUT has_import boolean)
LANGUAGE plpgsql STABLE SET enable_seqscan = off SET jit = off AS $$
BEGIN
	has_redo := (SELECT min(no) FROM trib.card_redo) IS NOT NULL;
	IF has_redo THEN
		has_redo := EXISTS (SELECT FROM trib.card_redo_ready);
	END IF;
	has_due := (SELECT min(id) FROM trib.card_due_ready) IS NOT NULL;
	has_import := (SELECT min(store) FROM trib.refill_due WHERE is_import) IS NOT NULL;
END
$$;

-- Returns whether the account was imported again after this entry, which a recovery has brought back late.
CREATE OR REPLACE FUNCTION trib.is_imported_since(i trib.card_item) RETURNS boolean LANGUAGE sql STABLE
	RETURN EXISTS (SELECT FROM trib.taken t WHERE t.card = i.account AND t.no > i.no);

-- Returns the decision that last moved the lot out of the account, or 0.
CREATE OR REPLACE FUNCTION trib.last_sweep(of uuid, of_lot bigint) RETURNS bigint LANGUAGE sql STABLE
	RETURN (SELECT coalesce(max(no), 0) FROM trib.swept WHERE account = of AND lot = of_lot);

-- Returns whether an entry of HQ names a card under the account that trib.card_state has for it. A merge that is due
-- gives away all that the card's own account has, so that row alone is not enough. If the entry may be archived, its
-- decision stands for it, because a block must not wait for the archive.
CREATE OR REPLACE FUNCTION trib.has_link_entry(of_card uuid) RETURNS boolean LANGUAGE plpgsql STABLE AS $$
DECLARE
	c trib.card_state := (SELECT x FROM trib.card_state x WHERE card = of_card);
BEGIN
	RETURN EXISTS (
		SELECT FROM trib.account_entry j
		WHERE j.of = c.account AND j.store = 0 AND j.kind = trib.kind_no('card_changed')
			AND position(uuid_send(of_card) IN j.bytes) > 0
	) OR EXISTS (
		SELECT
		FROM trib.card_decision d
		JOIN trib.archived_account a USING (account)
		WHERE account = c.account AND d.action IN ('link', 'replace') AND d.at::date <= a.last_day + 1
	);
END
$$;

-- Returns up to `most` rows of trib.card_due, with what trib-hq needs to decide them. Blocks are taken first. `what`
-- is null if nothing is left to do for a row. A sweep gets at most 64 slices of at most 10^12 fen each. A package goes
-- back to the old system by an entry of its own, and the last five columns are then its terms.
-- The sweep of a giver moves one slice to the receiver, `root`, or is the `recall` of the lot `points` from `holder`.
-- Only one `pause` is returned, because its decision may make the next one needless. `id + 0` is as in the index.
CREATE OR REPLACE FUNCTION trib.next_card_dues(most integer)
RETURNS TABLE (
	id bigint, what text, account uuid, root uuid, holder integer, points bigint, request text, by text,
	reason text, pin bytea, slices text, pause text, item text, per_use bigint, last_day integer,
	issued_principal bigint, issued_bonus bigint
)
LANGUAGE sql STABLE AS $$
	SELECT d.id,
		CASE
			WHEN g.holder <> 0 THEN 'recall'
			WHEN g.holder = 0 THEN 'sweep'
			WHEN d.n = 1
				AND CASE d.what
					WHEN 'merge' THEN a.merged_into IS NULL AND r.account <> d.account
						AND trib.has_link_entry(d.account)
					WHEN 'send_back' THEN trib.can_go_back(d.account)
					WHEN 'sweep' THEN a.merged_into IS NOT NULL OR a.is_sent_back
					ELSE NOT EXISTS (SELECT FROM trib.card_decision x WHERE x.request = d.request)
				END
				THEN d.what
		END,
		d.account, coalesce(g.receiver, r.account, d.account),
		CASE d.what
			WHEN 'sweep' THEN coalesce(g.holder, a.old_system)
			WHEN 'debt' THEN trib.collector(trib.store_of(d.holder))
			ELSE d.holder
		END,
		CASE WHEN g.holder <> 0 THEN g.lot ELSE d.points END, d.request, d.by, d.reason,
		CASE
			-- A merge passes the PIN on only if the card is active. A finder could have set it otherwise.
			WHEN a.has_pin
				AND NOT r.has_pin
				AND (SELECT state FROM trib.card_state WHERE card = d.account) = 0
				THEN coalesce(a.pin_sealed, '')
		END,
		(
			SELECT string_agg(
				concat_ws(
					' ', lot, unit, least(principal, 1000000000000), least(bonus, 1000000000000),
					trib.last_sweep(account, lot)
				),
				' '
			)
			FROM (
				SELECT *, max(lot) OVER () > 0 AS has_value FROM trib.holding h
				WHERE d.what = 'sweep'
					AND h.account = d.account
					AND node = 0
					AND (principal | bonus) > 0
					AND CASE
						WHEN g.lot IS NOT NULL THEN h.lot = g.lot
						WHEN p.lot IS NOT NULL THEN h.lot = p.lot
						ELSE NOT a.is_sent_back
							OR NOT EXISTS (SELECT FROM trib.lot_terms i WHERE i.lot = h.lot)
					END
				ORDER BY lot DESC
				LIMIT 64
			) s
			-- Points go to the old system apart from value, because a recovery may book only one again.
			WHERE NOT (a.is_sent_back AND has_value AND lot < 0)
		),
		trib.missed_pause(d.pause_no, d.sold),
		p.item, p.per_use, p.last_day - date '1970-01-01', p.issued_principal, p.issued_bonus
	FROM (
		SELECT *, row_number() OVER (PARTITION BY what, account, request ORDER BY holder, id) AS n,
			id = min(id) OVER (PARTITION BY what) AS is_first
		FROM (SELECT * FROM trib.card_due_ready ORDER BY what <> 'block', what = 'pause', id + 0 LIMIT most) x
	) d
	LEFT JOIN trib.account a USING (account)
	LEFT JOIN trib.account r ON r.account = trib.account_of(d.account)
	LEFT JOIN LATERAL (
		SELECT h.lot, h.issued_principal, h.issued_bonus, i.item, i.per_use, i.last_day
		FROM trib.holding h
		JOIN trib.lot_terms i USING (lot)
		WHERE d.what = 'sweep' AND a.is_sent_back AND h.account = d.account
			AND h.node = 0 AND h.unit = 1 AND (h.principal | h.bonus) > 0 -- unit 1 value
		LIMIT 1
	) p ON true
	LEFT JOIN LATERAL (
		SELECT *
		FROM trib.given_slices(d.account) s
		WHERE d.what = 'sweep' AND d.n = 1 AND a.merged_into IS NULL
		ORDER BY s.holder <> 0, s.holder <> d.holder
		LIMIT 1
	) g ON true
	WHERE d.what <> 'pause' OR d.is_first
	ORDER BY d.id
$$;

-- Returns what the books know of each row of the old system's export, in the order of the rows. OFFSET 0 makes the
-- planner resolve each row's card once, and keeps each subquery a lookup by index. `tier` is the earned or given one.
--
-- The last five columns are null unless an earlier export had the card, and its money is in the old system. They say
-- what the row would replace: that export's block, tier and member, and the account's phone number and type. An edit
-- made here, or a store's opening, wins over all exports.
CREATE OR REPLACE FUNCTION trib.find_taken(rows jsonb)
RETURNS TABLE (
	store integer, card uuid, account uuid, has_pin boolean, tier text, is_waiting boolean, is_sent_back boolean,
	taken_store integer, principal bigint, bonus bigint, points bigint, back_principal bigint, back_bonus bigint,
	back_points bigint, held_by jsonb, is_unsettled boolean, is_forgotten boolean, is_stopped boolean,
	is_blocked_by_export boolean, tier_given_by text, has_old_member boolean, has_new_phone boolean,
	has_new_type boolean
)
LANGUAGE sql STABLE AS $$
	SELECT x.store, x.card, a.account, a.has_pin, earned.tier, t.is_waiting, a.is_sent_back, t.store, t.principal,
		t.bonus, t.points, t.back_principal, t.back_bonus, t.back_points,
		CASE WHEN a.is_sent_back THEN trib.still_held(ARRAY[a.account]) END,
		CASE
			WHEN a.is_sent_back
				THEN a.account IN (
					SELECT account
					FROM trib.exception
					WHERE kind = 'paid_in_after_back' AND state = 'open'
				)
		END,
		(SELECT true FROM trib.member_forgotten g WHERE g.account = a.account),
		c.state <> 0,
		CASE
			WHEN e.was_exported AND c.state = 1
				THEN (SELECT d.request = 'export' FROM trib.card_decision d WHERE d.no = c.no)
		END,
		CASE
			-- An award that has run out no longer counts.
			WHEN e.was_exported AND (st.given_by = 'export' OR st.given IS NULL OR st.given = earned.tier)
				THEN st.given_by
		END,
		CASE
			WHEN e.was_exported
				THEN EXISTS (
					SELECT FROM trib.member_change m
					WHERE m.account = a.account AND m.source = -1 -- -1 an export
					OFFSET 0
				)
		END,
		CASE
			WHEN e.was_exported
				THEN (
					-- Only the change that set the present number has its hash (B90).
					SELECT coalesce(
						bool_and(m.source = -1 AND m.phone IS DISTINCT FROM x.phone),
						x.phone IS NOT NULL
					)
					FROM trib.member_change m
					WHERE m.account = a.account AND m.phone IS NOT NULL
				)
		END,
		CASE
			WHEN e.was_exported AND a.account_type <> x.account_type
				THEN NOT EXISTS (
					SELECT FROM trib.account_entry o
					WHERE o.of = a.account AND o.kind = trib.kind_no('account_opened')
					OFFSET 0
				)
		END
	FROM (
		SELECT r.n, s.store, r.phone, r.account_type,
			coalesce((SELECT k.card FROM trib.taken k WHERE k.old_key = r.key LIMIT 1), r.card) AS card
		FROM jsonb_to_recordset(rows)
			AS r(n integer, card uuid, key uuid, code text, phone bytea, account_type text)
		-- Only a certificate brings a store back after a restore, and its lots need their issuer.
		LEFT JOIN trib.store s ON s.code = r.code AND s.state <> 'new'
		OFFSET 0
	) x
	LEFT JOIN trib.taken t ON t.card = x.card
	LEFT JOIN trib.card_state c ON c.card = x.card
	LEFT JOIN trib.account f ON f.account = coalesce(c.account, x.card)
	LEFT JOIN trib.account a ON a.account = coalesce(f.merged_into, f.account)
	LEFT JOIN LATERAL (SELECT * FROM trib.tier_status s WHERE s.account = a.account OFFSET 0) st ON true
	CROSS JOIN LATERAL (SELECT trib.earned_tier(a.tier, st.paid_tiers, st.earned_tier) AS tier) earned
	CROSS JOIN LATERAL (SELECT (t.is_waiting OR a.is_sent_back) AND a.account = x.card AS was_exported) e
	ORDER BY x.n
$$;

-- Returns what the books know of each row of the old system's packages, in the order of the rows. `store` is that of
-- the card, or the one that the row's `code` names. The last four columns are null unless the package was imported.
CREATE OR REPLACE FUNCTION trib.find_taken_packages(rows jsonb)
RETURNS TABLE (
	store integer, code text, card uuid, account uuid, is_waiting boolean, is_sent_back boolean,
	item text, uses bigint, principal bigint, last_day integer
)
LANGUAGE sql STABLE AS $$
	SELECT s.store, s.code, t.card, a.account, t.is_waiting, a.is_sent_back,
		p.item, p.uses, p.principal, p.last_day
	FROM (
		SELECT r.n, r.ref, r.code,
			coalesce((SELECT k.card FROM trib.taken k WHERE k.old_key = r.key LIMIT 1), r.card) AS card
		FROM jsonb_to_recordset(rows) AS r(n integer, card uuid, key uuid, ref text, code text)
		OFFSET 0
	) x
	LEFT JOIN LATERAL (SELECT * FROM trib.taken WHERE card = x.card OFFSET 0) t ON true
	LEFT JOIN LATERAL (SELECT * FROM trib.account WHERE account = trib.root(t.account) OFFSET 0) a ON true
	LEFT JOIN trib.store s ON CASE WHEN x.code IS NULL THEN s.store = t.store ELSE s.code = x.code END
	LEFT JOIN LATERAL (
		SELECT i.item, (h.issued_principal + h.issued_bonus) / i.per_use AS uses,
			h.issued_principal AS principal, i.last_day - date '1970-01-01' AS last_day
		FROM trib.taken_package k
		JOIN trib.lot_terms i USING (lot)
		JOIN trib.holding h ON (h.account, h.lot, h.node, h.unit) = (i.account, i.lot, 0, 1)
		WHERE k.card = x.card AND k.ref = x.ref AND x.code IS NULL
		OFFSET 0 -- a lookup by index for each row, as above
	) p ON true
	ORDER BY x.n
$$;

-- Returns the packages of an account that was sent back, as a JSON array: those that were taken over, and those that
-- were sold here and had uses left. Unit 1 is value.
CREATE OR REPLACE FUNCTION trib.packages_back(of uuid) RETURNS jsonb LANGUAGE sql STABLE AS $$
	SELECT coalesce(
		jsonb_agg(
			jsonb_build_object(
				'ref', k.ref,
				'package', i.item,
				'uses', (k.ref IS NOT NULL)::integer * (h.issued_principal + h.issued_bonus)
					/ i.per_use,
				'uses_left', coalesce(b.principal + b.bonus, 0) / i.per_use,
				'principal', coalesce(b.principal, 0),
				'last_day', i.last_day,
				'uses_held', coalesce(s.held, 0) / i.per_use
			) ORDER BY h.issued_at, i.lot
		),
		'[]'
	)
	FROM trib.lot_terms i
	JOIN trib.holding h ON (h.account, h.lot, h.node, h.unit) = (of, i.lot, trib.lot_holder(i.lot), 1)
	LEFT JOIN trib.taken_package k ON k.card = of AND k.lot = i.lot
	LEFT JOIN trib.package_back b ON b.account = of AND b.lot = i.lot
	CROSS JOIN LATERAL (
		SELECT sum(principal + bonus)::bigint AS held FROM trib.item_slice WHERE account = of AND lot = i.lot
	) s
	WHERE i.account = of AND num_nonnulls(k.lot, b.lot, s.held) > 0
$$;

-- Sets a card's state by the decision `i`. A decision with a lower number does not override a later one, and a
-- replaced card (2) stays replaced.
CREATE OR REPLACE FUNCTION trib.set_card(i trib.card_item, hash uuid, to_state integer) RETURNS void LANGUAGE sql AS $$
	INSERT INTO trib.card_state AS c
	VALUES (hash, i.account, to_state, i.no, to_timestamp(i.at_ms / 1000.0))
	ON CONFLICT (card) DO UPDATE
	SET no = greatest(c.no, i.no),
		state = CASE WHEN to_state = 2 OR c.state <> 2 AND c.no < i.no THEN to_state ELSE c.state END,
		since = CASE WHEN (c.state = 0) = (to_state = 0) OR c.no > i.no THEN c.since ELSE excluded.since END
$$;

-- Links a new card to the decision's account. If that card has an account of its own, a merge is queued.
CREATE OR REPLACE FUNCTION trib.link_card(i trib.card_item) RETURNS void LANGUAGE sql AS $$
	SELECT trib.set_card(i, i.new_card, 0);
	UPDATE trib.card_state SET account = i.account, masked = i.masked WHERE card = i.new_card;
	INSERT INTO trib.card (card, account, sealed, masked, linked_at)
	VALUES (i.new_card, trib.root(i.account), i.sealed, i.masked, to_timestamp(i.at_ms / 1000.0))
	ON CONFLICT (card) DO UPDATE SET linked_at = coalesce(card.linked_at, excluded.linked_at);

	INSERT INTO trib.card_due (what, account)
	SELECT 'merge', account
	FROM trib.account
	WHERE account = i.new_card
$$;

-- Merges the account `gone` into `stays`, and queues the sweep and the notifications. The tier review finds the merge
-- by its entry.
CREATE OR REPLACE FUNCTION trib.merge_accounts(gone uuid, stays uuid, day date) RETURNS void LANGUAGE sql AS $$
	INSERT INTO trib.account_merge (gone, stays, merged_on) VALUES (gone, stays, day) ON CONFLICT DO NOTHING;
	UPDATE trib.account SET merged_into = stays WHERE account = ANY (trib.kin(gone));
	UPDATE trib.card SET account = stays WHERE account = gone;
	INSERT INTO trib.card_state VALUES (stays, stays) ON CONFLICT DO NOTHING;
	INSERT INTO trib.card_due (what, account) VALUES ('sweep', gone);

	SELECT trib.notify_holders(gone);
	SELECT trib.notify_holders(stays);
	SELECT trib.merge_records(gone, stays)
$$;

-- Opens the exception `linked_card_opened` (IC11): the store `node` has opened a card whose account has other cards.
-- `linked_in` lists who has given that account its cards. A merge that HQ has made by itself names nobody.
CREATE OR REPLACE FUNCTION trib.note_linked_opening(hash uuid, node integer) RETURNS void LANGUAGE sql AS $$
	INSERT INTO trib.exception (kind, store, account, evidence)
	SELECT 'linked_card_opened', node, stays.account,
		jsonb_build_object(
			'opened_in', trib.party_name(node),
			'linked_in', (
				SELECT string_agg(DISTINCT trib.party_name(coalesce(d.store, 0)), ', ')
				FROM trib.card_decision d
				WHERE d.account = ANY (trib.kin(stays.account))
					AND d.action IN ('link', 'replace', 'merge')
					AND (d.store IS NOT NULL OR d.by IS NOT NULL)
			),
			'home_store', trib.party_name(stays.home_store),
			'card_no_masked', opened.card_no_masked
		)
	FROM trib.account opened
	JOIN trib.account stays ON stays.account = trib.account_of(hash)
	WHERE opened.account = hash
$$;

-- Applies a decision about a card: block, unblock, replace, link, merge, a new PIN, sending it back to the old
-- system, closing its account, or a pause.
CREATE OR REPLACE FUNCTION trib.change_card(i trib.card_item) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	stays uuid := coalesce(i.into_account, i.account);
BEGIN
	INSERT INTO trib.card_state VALUES (i.account, i.account) ON CONFLICT DO NOTHING;

	PERFORM trib.set_card(i, i.card, n - 1)
	FROM array_position('{unblock, block, replace}', i.what) n
	WHERE n > 0;

	PERFORM trib.link_card(i) WHERE i.new_card IS NOT NULL;

	-- This merge is due because the card was linked to another account before a store opened it.
	PERFORM trib.note_linked_opening(a.account, a.home_store)
	FROM trib.account a
	JOIN trib.card_state c ON c.card = a.account
	WHERE i.what = 'merge' AND a.account = i.account AND c.account <> c.card AND a.merged_into IS NULL;

	PERFORM trib.keep_earlier_pin(trib.root(i.account), to_timestamp(i.at_ms / 1000.0))
	WHERE trib.root(i.account) <> trib.root(stays);
	PERFORM trib.merge_accounts(
		trib.root(i.account), trib.root(stays), trib.chain_day(to_timestamp(i.at_ms / 1000.0))
	)
	WHERE trib.root(i.account) <> trib.root(stays);

	IF i.pin IS NOT NULL THEN
		PERFORM trib.keep_earlier_pin(stays, to_timestamp(i.at_ms / 1000.0));
		UPDATE trib.account
		SET has_pin = true, pin_sealed = i.pin, pin_no = i.no
		WHERE account = stays AND coalesce(pin_no, 0) < i.no;
		UPDATE trib.pin_count SET failures = 0 WHERE account = stays;
	END IF;
	IF i.is_unproven THEN
		UPDATE trib.account
		SET unproven_at = greatest(unproven_at, to_timestamp(i.at_ms / 1000.0))
		WHERE account = trib.root(stays);
	END IF;
	IF i.what = 'send_back' AND NOT trib.is_imported_since(i) THEN
		UPDATE trib.account
		SET is_sent_back = true, old_system = (SELECT store FROM trib.taken WHERE card = i.card)
		WHERE account = i.account;
		INSERT INTO trib.card_due (what, account) VALUES ('sweep', i.account);
	END IF;
	PERFORM trib.close_account(i) WHERE i.what = 'close';
	PERFORM trib.change_pause(i) WHERE i.pause IS NOT NULL;
	PERFORM trib.queue_missed_pauses(i.account, to_timestamp(i.at_ms / 1000.0))
	WHERE i.is_again AND i.what IN ('pause', 'extend', 'merge');
	IF i.asker IS NOT NULL THEN
		INSERT INTO trib.card_notified
		SELECT i.account, h
		FROM trib.collector(i.asker) h
		WHERE h > 0
		ON CONFLICT DO NOTHING;
	END IF;
	PERFORM trib.notify_holders(trib.root(stays));
END
$$;

-- Gives an account an empty row with the holder and the terms of `t`, unless it has that row.
CREATE OR REPLACE FUNCTION trib.add_terms(of uuid, t trib.holding) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
	INSERT INTO trib.holding (
		node, account, lot, unit, principal, bonus, issuer, expires, issued_at, issued_principal, issued_bonus,
		principal_expires, hq_bears, issuer_bears, excess
	)
	VALUES (
		t.node, of, t.lot, t.unit, 0, 0, t.issuer, t.expires, t.issued_at, t.issued_principal, t.issued_bonus,
		t.principal_expires, t.hq_bears, t.issuer_bears, t.excess
	)
	ON CONFLICT DO NOTHING;
END
$$;

-- Gives an account the terms of a lot that only an account merged with it had so far (B83). A lot that was used up
-- before the merge never moves, but a refund can still put value into it. Does nothing in all other cases.
CREATE OR REPLACE FUNCTION trib.copy_terms(of uuid, of_lot bigint)
RETURNS void
LANGUAGE plpgsql SET enable_seqscan = off AS $$
DECLARE
	kin uuid[] := trib.kin(of);
	t trib.holding;
BEGIN
	SELECT *
	INTO t
	FROM trib.holding
	WHERE account = ANY (kin) AND lot = of_lot & ~(1::bigint << 62) AND node = trib.lot_holder(of_lot)
	LIMIT 1;

	IF FOUND THEN
		PERFORM trib.add_terms(of, t);
	END IF;
END
$$;

-- Adds `p` and `b` to an account's slice in the pool. The account gets the lot's terms from `like_account` (B83). A
-- credit lot has the terms of its lot, but no bonus and no expiry. Returns false if the slice is now below zero,
-- or if the call has taken from a surplus (B62).
CREATE OR REPLACE FUNCTION trib.add_to_pool(of uuid, like_account uuid, of_lot bigint, p bigint, b bigint)
RETURNS boolean
LANGUAGE plpgsql AS $$
DECLARE
	t trib.holding := (
		SELECT h
		FROM trib.holding h
		WHERE of_lot > 0
			AND account = like_account
			AND lot = of_lot & ~(1::bigint << 62)
			AND node = trib.lot_holder(of_lot)
	);
	takes_surplus boolean := p + b < 0 AND trib.has_surplus(of, of_lot);
BEGIN
	PERFORM trib.add_terms(of, t) WHERE of_lot > 0;
	IF t.lot <> of_lot THEN
		SELECT t.issued_principal + t.issued_bonus, 0, NULL, NULL
		INTO t.issued_principal, t.issued_bonus, t.expires, t.principal_expires;
	END IF;

	INSERT INTO trib.holding AS h (
		node, account, lot, unit, principal, bonus, issuer, expires, issued_at, issued_principal, issued_bonus,
		principal_expires, excess
	)
	VALUES (
		0, of, of_lot, coalesce(t.unit, 2), p, b, coalesce(t.issuer, 0), t.expires, t.issued_at,
		coalesce(t.issued_principal, 0), coalesce(t.issued_bonus, 0), t.principal_expires, t.excess
	)
	ON CONFLICT (account, lot, node, unit) DO UPDATE
	SET principal = h.principal + p, bonus = h.bonus + b
	RETURNING *
	INTO t;

	INSERT INTO trib.pool_expiry
	SELECT next, of, of_lot
	FROM least(CASE WHEN b > 0 THEN t.expires END, CASE WHEN p > 0 THEN t.principal_expires END) next
	WHERE next IS NOT NULL
	ON CONFLICT DO NOTHING;

	RETURN (t.principal | t.bonus) >= 0 AND NOT takes_surplus;
END
$$;

-- Moves the slices {lot, principal, bonus} out of an account, to another account or to the old system. Raises TB002 if
-- the pool has less than was read. An entry that is booked again after a restore may take the pool below zero, as a
-- grant may (B61). A slice for another account has Moved.follows as its fourth number.
CREATE OR REPLACE FUNCTION trib.sweep(i trib.card_item) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	s bigint[];
BEGIN
	FOREACH s SLICE 1 IN ARRAY i.slices LOOP
		IF NOT trib.add_to_pool(i.account, i.account, s[1], -s[2], -s[3]) AND i.is_again IS NOT TRUE THEN
			PERFORM trib.refuse('the pool has less than was read');
		END IF;
		-- HQ has swept anew, after an operator gave this entry up. trib.settle() moves the difference back.
		PERFORM trib.raise_lot(trib.root(h.account), h.lot, fen - coalesce(h.excess, 0))
		FROM trib.holding h,
			greatest(h.principal + s[2] - h.issued_principal, h.bonus + s[3] - h.issued_bonus) fen
		WHERE i.is_again AND (h.account, h.lot, h.node) = (i.into_account, s[1], 0)
			AND h.unit <> 2 AND fen > coalesce(h.excess, 0); -- unit 2 points
		INSERT INTO trib.swept SELECT i.account, s[1], i.no, s[4], i.into_account WHERE s[4] IS NOT NULL
		ON CONFLICT DO NOTHING; -- two restores of one backup can repeat a number
		UPDATE trib.swept lost
		SET is_repeated = true
		FROM trib.swept later
		WHERE i.is_again AND (lost.account, lost.lot) = (i.account, s[1])
			AND (later.account, later.lot) = (i.account, s[1])
			AND later.follows < lost.no AND lost.no < later.no;
		PERFORM trib.add_to_pool(i.into_account, i.account, s[1], s[2], s[3]) WHERE i.into_account IS NOT NULL;
		CONTINUE WHEN i.into_account IS NOT NULL OR trib.is_imported_since(i);

		INSERT INTO trib.package_back AS b (account, lot, principal, bonus)
		SELECT i.account, lot, s[2], s[3]
		FROM trib.lot_terms
		WHERE lot = s[1]
		ON CONFLICT (account, lot) DO UPDATE
		SET principal = b.principal + s[2], bonus = b.bonus + s[3];
		CONTINUE WHEN FOUND;

		UPDATE trib.taken
		SET back_principal = back_principal + s[2] * (s[1] > 0)::integer,
			back_bonus = back_bonus + s[3],
			back_points = back_points + s[2] * (s[1] < 0)::integer
		WHERE card = i.account;
	END LOOP;

	-- There may be more to sweep, or the other account may have been merged too.
	INSERT INTO trib.card_due (what, account)
	SELECT 'sweep', a
	FROM unnest(ARRAY[i.account, i.into_account]) a
	WHERE a IS NOT NULL;

	PERFORM trib.notify_holders(coalesce(i.into_account, i.account));
END
$$;

-- Adds points debt that a store has returned to the account `into_account`, and notifies the store that collects it.
-- Drops recovered entries that would move the same debt.
CREATE OR REPLACE FUNCTION trib.move_debt(i trib.card_item) RETURNS void LANGUAGE sql AS $$
	UPDATE trib.account
	SET points_owed = points_owed + i.points
	WHERE account = i.into_account;

	INSERT INTO trib.points_debt AS d
	VALUES (i.into_account, i.holder, i.points, i.points)
	ON CONFLICT (account, node) DO UPDATE
	SET owed = d.owed + i.points, passed = d.passed + i.points;

	SELECT trib.drop_redone(ARRAY(SELECT no FROM trib.card_redo WHERE account = i.account AND debt = i.request));

	SELECT trib.notify_store(trib.store_of(i.holder), i.into_account)
$$;

-- Creates or updates the accounts of cards that are taken over. Stores may know the accounts that exist already, so
-- they are notified. Opens the exception `opened_before_import` if a store has opened the number, and somebody may have
-- gained control of the account by that: it has a member, a PIN or another card.
--
-- The export that brings a card's money replaces the member's record of an earlier export. trib.keep_members() adds the
-- new record in the same transaction. The tier '' ends the tier of an earlier export.
CREATE OR REPLACE FUNCTION trib.issue_accounts(items trib.card_item[]) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	k trib.card_item;
BEGIN
	FOR k IN SELECT i.* FROM unnest(items) i JOIN trib.account a USING (account) ORDER BY i.no LOOP
		INSERT INTO trib.exception (kind, store, account, evidence)
		SELECT 'opened_before_import', home_store, account,
			jsonb_build_object(
				'card_no_masked', card_no_masked,
				'with_member', has_member IS TRUE,
				'with_pin', has_pin,
				'cards', n_cards
			)
		FROM trib.account, (SELECT count(*) AS n_cards FROM trib.cards_of(k.account)) c
		WHERE account = k.account AND is_taken_over IS NOT TRUE AND (has_member OR has_pin OR n_cards > 1);

		UPDATE trib.account
		SET is_taken_over = true, is_sent_back = false, tier = coalesce(k.tier, tier),
			old_system = CASE WHEN k.is_waiting THEN k.store END,
			has_member = has_member OR k.has_member,
			account_type = coalesce(CASE WHEN k.sealed IS NULL THEN k.account_type END, account_type)
		WHERE account = k.account;
		IF NOT k.is_waiting AND k.card = k.account THEN
			UPDATE trib.member_change
			SET is_replaced = true, phone = NULL, last4 = NULL, birthday = NULL
			WHERE account = k.account AND entered_for = k.account AND source = -1;
			-- The old system may have erased the member.
			DELETE FROM trib.member_change
			WHERE account = k.account AND entered_for = k.account AND is_replaced
				AND k.has_member IS NOT TRUE;
		END IF;
		UPDATE trib.account
		SET has_pin = true, pin_sealed = k.pin, pin_no = k.no
		WHERE account = k.account AND k.pin IS NOT NULL AND coalesce(pin_no, 0) < k.no;
		-- A card that comes again brings its packages anew. A lot's last 32 bits are its decision's number.
		DELETE FROM trib.taken_package WHERE card = k.card AND (lot & 4294967295) < k.no;
		DELETE FROM trib.package_back WHERE account = k.account;
		PERFORM trib.notify_holders(k.account);
		-- A store that has only opened the number must get no refills of the old card's money (AV6).
		UPDATE trib.account a
		SET usual_store = s.store
		FROM (SELECT coalesce(successor_store, store) AS store FROM trib.store WHERE store = k.store) s
		WHERE a.account = k.account AND NOT k.is_waiting AND coalesce(a.usual_store, a.home_store) <> s.store;
	END LOOP;

	INSERT INTO trib.account (
		account, account_type, tier, home_store, card_no_masked, opened_at, has_pin, pin_sealed, pin_no,
		has_member, is_taken_over, old_system
	)
	SELECT i.account, i.account_type, coalesce(i.tier, ''), coalesce(s.successor_store, i.store), i.masked,
		to_timestamp(i.at_ms / 1000.0), i.pin IS NOT NULL, i.pin,
		CASE WHEN i.pin IS NOT NULL THEN i.no END,
		i.has_member, true,
		CASE WHEN i.is_waiting THEN i.store END
	FROM unnest(items) i
	LEFT JOIN trib.store s USING (store)
	WHERE i.sealed IS NOT NULL
	ON CONFLICT DO NOTHING;

	INSERT INTO trib.card (card, account, sealed, masked)
	SELECT account, account, sealed, masked
	FROM unnest(items)
	WHERE sealed IS NOT NULL
	ON CONFLICT DO NOTHING;

	INSERT INTO trib.tier_had
	SELECT account, tier
	FROM unnest(items)
	WHERE tier <> ''
	ON CONFLICT DO NOTHING;

	INSERT INTO trib.tier_status AS s (
		account, tier_no, tier_until, has_bought, holds_to, given, given_until, given_reason, given_by
	)
	SELECT DISTINCT ON (account) account, 1, d.day, true, d.day,
		CASE WHEN paid_tier IS NULL THEN nullif(tier, '') END, d.day, reason, 'export'
	FROM unnest(items), LATERAL (SELECT CASE WHEN tier <> '' THEN date '1970-01-01' + tier_until END AS day) d
	WHERE tier IS NOT NULL
	ORDER BY account, no DESC
	ON CONFLICT (account) DO UPDATE
	SET tier_no = s.tier_no + 1, holds_to = '-infinity', given = excluded.given, given_until = excluded.given_until,
		given_reason = excluded.given_reason, given_by = excluded.given_by, tier_until = excluded.tier_until;
END
$$;

-- Books cards that are taken over from the old system: their accounts, and their value and points in the pool. Lot
-- -999912 is POINTS_LOT_NEVER, the points that do not expire.
CREATE OR REPLACE FUNCTION trib.issue(items trib.card_item[]) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
	-- After a restore, operators gave up on the relay that had the first takeover's note, and took the card over
	-- again. Now that note has come back after all. OFFSET 0 keeps the EXISTS a lookup for each item.
	INSERT INTO trib.exception (kind, store, account, evidence)
	SELECT 'taken_over_twice', i.store, i.account,
		jsonb_build_object('principal', i.principal, 'bonus', i.bonus, 'points', i.points)
	FROM unnest(items) i
	WHERE i.is_again
		AND NOT i.is_waiting
		AND EXISTS (
			SELECT FROM trib.taken t
			WHERE (t.card = i.card OR t.old_key = i.old_key) AND t.no > i.no AND NOT t.is_waiting
			OFFSET 0
		);

	PERFORM trib.issue_accounts(items);
	PERFORM trib.import_memberships(items);

	INSERT INTO trib.holding AS h (
		node, account, lot, unit, principal, bonus, issuer, expires, issued_at, issued_principal, issued_bonus
	)
	SELECT 0, account, lot, 1, principal, bonus, store, date '1970-01-01' + expires, to_timestamp(at_ms / 1000.0),
		principal, bonus
	FROM unnest(items)
	WHERE lot IS NOT NULL;

	INSERT INTO trib.holding AS h
	SELECT 0, account, -999912, 2, sum(points), 0, 0, NULL, NULL, 0, 0
	FROM unnest(items)
	WHERE points > 0
	GROUP BY account
	ON CONFLICT (account, lot, node, unit) DO UPDATE
	SET principal = h.principal + excluded.principal;

	INSERT INTO trib.pool_expiry
	SELECT date '1970-01-01' + expires, account, lot
	FROM unnest(items)
	WHERE expires IS NOT NULL;

	INSERT INTO trib.taken
	SELECT card, account, store, no, is_waiting, coalesce(principal, 0), coalesce(bonus, 0), coalesce(points, 0),
		old_key
	FROM unnest(items)
	ON CONFLICT (card) DO UPDATE
	SET (account, store, no, is_waiting, principal, bonus, points, back_principal, back_bonus, back_points) = (
		excluded.account, excluded.store, excluded.no, excluded.is_waiting, excluded.principal, excluded.bonus,
		excluded.points, 0, 0, 0
	);

	INSERT INTO trib.refill_due AS d (store, account, is_import)
	SELECT DISTINCT coalesce(s.successor_store, s.store), i.account, true
	FROM unnest(items) i
	JOIN trib.store s USING (store)
	WHERE is_prefunded
	ON CONFLICT (store, account, lot) DO UPDATE
	SET is_import = true, turn = d.turn + 1;
END
$$;

-- Books packages that are taken over from the old system, and queues their grants to their cards' stores. `written` is
-- as for trib.apply_cards(). The items' `request` is the old system's id, and their `taken_terms` has the lot's item.
CREATE OR REPLACE FUNCTION trib.issue_packages(written jsonb)
RETURNS void
LANGUAGE plpgsql SET enable_seqscan = off SET jit = off AS $$
DECLARE
	i record;
BEGIN
	FOR i IN
		SELECT x.*, t.*, coalesce(s.successor_store, s.store) AS home
		FROM jsonb_to_recordset(written) AS x(
			what text, at_ms bigint, account uuid, card uuid, request text, store integer, lot bigint,
			principal bigint, bonus bigint, taken_terms jsonb
		)
		CROSS JOIN jsonb_to_record(x.taken_terms) AS t(item text, per_use bigint, last_day integer)
		JOIN trib.store s USING (store)
		WHERE x.what = 'taken_package'
	LOOP
		INSERT INTO trib.holding (
			node, account, lot, unit, principal, bonus, issuer, issued_at, issued_principal, issued_bonus
		)
		VALUES (
			0, i.account, i.lot, 1, i.principal, i.bonus, i.store, to_timestamp(i.at_ms / 1000.0),
			i.principal, i.bonus
		);
		INSERT INTO trib.lot_terms (lot, account, item, per_use, last_day)
		VALUES (i.lot, i.account, i.item, i.per_use, date '1970-01-01' + i.last_day);

		-- A second one can only be a note that came back late after a restore, as in trib.issue().
		INSERT INTO trib.taken_package (card, ref, lot)
		VALUES (i.card, i.request, i.lot)
		ON CONFLICT DO NOTHING;
		IF NOT FOUND THEN
			INSERT INTO trib.exception (kind, store, account, evidence)
			VALUES (
				'taken_over_twice', i.store, i.account,
				jsonb_build_object('package', i.item, 'principal', i.principal, 'bonus', i.bonus)
			);
		END IF;

		INSERT INTO trib.refill_due (store, account, lot, is_import)
		SELECT i.home, i.account, i.lot, true
		WHERE i.home <> 0;
		-- The grant has the facts, so mostly no store needs a message of its own.
		PERFORM trib.notify_holders(i.account)
		FROM trib.account a
		WHERE a.account = i.account
			AND (
				a.home_store <> i.home OR EXISTS (
					SELECT FROM trib.holding h
					WHERE h.account = i.account AND trib.store_of(h.node) NOT IN (0, i.home)
				)
			);
	END LOOP;
END
$$;

-- Applies trib-hq's entries about cards, a JSON array of items of the type trib.card_item. Raises what trib.sweep()
-- and trib.adjust() raise.
CREATE OR REPLACE FUNCTION trib.apply_cards(written jsonb)
RETURNS void
LANGUAGE plpgsql SET plan_cache_mode = force_generic_plan AS $$
DECLARE
	items trib.card_item[] := ARRAY(SELECT x FROM jsonb_populate_recordset(NULL::trib.card_item, written) x);
	issued trib.card_item[] := ARRAY(SELECT x FROM unnest(items) x WHERE what = 'issued');
	coupons trib.card_item[] := ARRAY(SELECT x FROM unnest(items) x WHERE what = 'coupon');
	rewards trib.card_item[] := ARRAY(SELECT x FROM unnest(items) x WHERE campaign IS NOT NULL);
	done bigint[] := ARRAY(SELECT x.no FROM unnest(items) x WHERE what = 'done');
	due trib.card_due;
	i trib.card_item;
BEGIN
	PERFORM trib.drop_redone(ARRAY(SELECT x.no FROM unnest(items) x)) WHERE (items[1]).is_again;
	PERFORM trib.issue(issued) WHERE cardinality(issued) > 0;
	PERFORM trib.issue_packages(written) WHERE EXISTS (SELECT FROM unnest(items) WHERE what = 'taken_package');
	PERFORM trib.issue_coupons(coupons) WHERE cardinality(coupons) > 0;
	PERFORM trib.give_rewards(rewards) WHERE cardinality(rewards) > 0;

	FOR i IN SELECT * FROM unnest(items) WHERE what NOT IN ('issued', 'taken_package', 'coupon', 'reward') LOOP
		IF i.savings IS NOT NULL THEN
			PERFORM trib.note_savings(i.savings);
		END IF;
		IF i.what IN ('pay_out', 'cancel_package', 'refund') THEN
			PERFORM trib.note_hq_payout(i);
		END IF;
		CASE i.what
		WHEN 'done' THEN
			DELETE FROM trib.card_due WHERE id = i.no RETURNING * INTO due;
			-- A payout queues a sweep for each of its entries. Only the last one checks the account.
			-- Statistics often say that the queue is empty. A join, or `= ANY`, may then read all of it.
			CONTINUE WHEN NOT FOUND OR EXISTS (
				SELECT FROM trib.card_due
				WHERE account = due.account AND what = 'sweep' AND array_position(done, id) > 0
			);

			PERFORM trib.sweep_closed(a)
			FROM trib.account a
			WHERE a.account = trib.root(due.account) AND a.status = 'closed';
			PERFORM trib.sweep_giver(due.account) WHERE due.what = 'sweep';
		WHEN 'pay_out', 'recoup' THEN
			PERFORM trib.adjust(i) WHERE cardinality(i.slices) > 0;
		WHEN 'sweep' THEN
			PERFORM trib.sweep(i);
		ELSE
			INSERT INTO trib.card_decision (
				no, account, card, action, at, store, request, fingerprint, by, reason, lane
			)
			VALUES (
				i.no, i.account, i.card, i.what, to_timestamp(i.at_ms / 1000.0), i.asker, i.request,
				i.fingerprint, i."by", i.reason, i.lane
			);
			PERFORM CASE i.what
				WHEN 'debt' THEN trib.move_debt(i)
				WHEN 'transfer' THEN trib.apply_transfer(i)
				WHEN 'adjust' THEN trib.adjust(i)
				WHEN 'cancel_package' THEN trib.adjust(i)
				WHEN 'refund' THEN trib.refund_sale(i)
				ELSE trib.change_card(i)
			END;
		END CASE;
	END LOOP;
	PERFORM trib.report_lost_decisions() FROM trib.chain WHERE (items[1]).is_again AND NOT is_restored;
END
$$;

-- Returns the lane of the store's entry that a decision's `request` names, or null. A store blocks a card by an entry
-- of its own, whose field 7 is the lane. It is SECURITY DEFINER because report logins call it through a view.
CREATE OR REPLACE FUNCTION trib.lane_of(request text)
RETURNS bigint
LANGUAGE sql STABLE STRICT SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error AS $$
	SELECT trib.number_of(trib.field_of(e.bytes, 7))
	FROM regexp_match(request, '^entry ([0-9]+) ([0-9]+)$') AS m, -- the holder and the seq
		trib.entry_at(trib.store_of(m[1]::integer), (m[1]::integer >> 20) + 1, m[2]::bigint) e
	WHERE trib.sees_store(e.store)
$$;

-- Each change of a card that HQ has decided, with who asked for it (IC16).
CREATE OR REPLACE VIEW book.card_change AS
	SELECT trib.party_name(coalesce(d.store, 0)) AS store, d.at, d.account, d.action,
		coalesce(c.masked, a.card_no_masked) AS card_no_masked,
		coalesce(d.lane, trib.lane_of(d.request)) AS lane,
		CASE WHEN d.store IS NOT NULL THEN d.by END AS operator,
		CASE WHEN d.store IS NULL THEN d.by END AS users,
		d.reason, d.no AS decision
	FROM trib.card_decision d
	LEFT JOIN trib.card_state c ON c.card = d.card
	LEFT JOIN trib.account a ON a.account = d.card
	WHERE d.action NOT IN ('debt', 'adjust', 'cancel_package', 'refund') AND trib.sees_store(coalesce(d.store, 0));
SELECT trib.publish_view('card_change', 'tributary_report');

-- Returns the `request` by which HQ's entries name a proposal. It has the time too, because a number is used again
-- if HQ's files are restored with the database.
CREATE OR REPLACE FUNCTION trib.request_of(p trib.proposal) RETURNS text LANGUAGE sql STABLE AS $$
	SELECT concat_ws(' ', 'proposal', p.id, extract(epoch FROM p.proposed_at))
$$;

-- Returns what the account of a proposal to adjust a balance has: a row for each slice, the newest lot first, and at
-- least one row. `why_not` says why the account cannot be adjusted, or is null. `anonymous_type` is the account's
-- type if it has no member, and `in_packages` the principal of its packages.
CREATE OR REPLACE FUNCTION trib.to_adjust(proposal bigint, of uuid)
RETURNS TABLE (
	request text, is_done boolean, why_not text, account uuid, holder integer, lot bigint, principal bigint,
	bonus bigint, anonymous_type text, in_packages bigint
)
LANGUAGE sql STABLE AS $$
	SELECT p.request,
		EXISTS (SELECT FROM trib.card_decision d WHERE d.request = p.request AND d.store IS NULL),
		CASE
			WHEN a.account IS NULL THEN 'unknown_account'
			WHEN a.is_sent_back THEN 'in_old_system'
			WHEN EXISTS (SELECT FROM trib.card_redo_open r WHERE r.account = a.account)
				OR EXISTS (SELECT FROM trib.recoupment r WHERE r.account = ANY (trib.kin(a.account)))
				THEN 'account_recovering'
		END,
		a.account, h.node, h.lot, h.principal, h.bonus,
		CASE WHEN NOT trib.may_have_member(a.account) THEN a.account_type END,
		trib.package_principal(trib.kin(a.account))
	FROM (SELECT trib.request_of(x) AS request FROM trib.proposal x WHERE id = $1) p
	LEFT JOIN trib.account a ON a.account = trib.root(of)
	LEFT JOIN LATERAL (
		SELECT node, lot, principal, bonus, issued_at
		FROM trib.holding
		WHERE account = a.account
		UNION ALL
		SELECT trib.holder_of(store, incarnation), lot, principal, bonus, NULL
		FROM trib.transit
		WHERE account = a.account
	) h ON (h.principal | h.bonus) > 0 AND NOT EXISTS (SELECT FROM trib.lot_terms i WHERE i.lot = h.lot) -- EN1
	ORDER BY h.issued_at DESC, h.lot
$$;

-- Records what HQ puts back into the lots that paid for a purchase: lot, fen and principal of each. These rows bound
-- what a store's later refund may put back (B42).
CREATE OR REPLACE FUNCTION trib.note_put_back(store bigint, incarnation bigint, seq bigint, slices bigint[])
RETURNS void LANGUAGE sql AS $$
	INSERT INTO trib.put_back AS b (store, incarnation, seq, lot, holder, fen, principal)
	SELECT $1, $2, $3, slices[n][1], 0, sum(slices[n][2]), sum(slices[n][3])
	FROM generate_subscripts(slices, 1) n
	GROUP BY 4
	ON CONFLICT (store, incarnation, seq, lot, holder) DO UPDATE
	SET fen = b.fen + excluded.fen, principal = b.principal + excluded.principal
$$;

-- Applies the slices of an adjustment, a payout, a recoupment, a refund, or the cancellation of a package. They are
-- what leaves the pool, so they are negative where the pool gets something. An adjustment makes a new lot of that, and
-- a refund makes the one that `lot` names, whose issuer bears its bonus.
-- Raises TB002 if the pool has less than was read.
CREATE OR REPLACE FUNCTION trib.adjust(i trib.card_item) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	s bigint[];
BEGIN
	-- A package returns value to the balance. Its slice is the first, and has the position of its top-up.
	IF i.put_back IS NOT NULL AND i.receipt IS NULL THEN
		PERFORM trib.note_put_back(trib.lot_issuer(lot), (lot >> 32) & 1023, lot & 4294967295, i.put_back)
		FROM (SELECT i.slices[1][1] & ~(1::bigint << 62)) package(lot);
	END IF;
	FOREACH s SLICE 1 IN ARRAY i.slices LOOP
		PERFORM trib.copy_terms(i.account, s[1]) WHERE i.put_back IS NOT NULL;
		IF s[1] = i.lot OR i.what = 'adjust' AND s[1] > 0 AND s[2] + s[3] < 0 THEN
			INSERT INTO trib.holding (
				node, account, lot, unit, principal, bonus, issuer, issued_at, issued_principal,
				issued_bonus, issuer_bears
			)
			VALUES (
				0, i.account, s[1], 1, -s[2], -s[3], s[1] >> 42, to_timestamp(i.at_ms / 1000.0),
				-s[2], -s[3], CASE s[1] WHEN i.lot THEN nullif(-100 * s[3], 0) END
			);
		ELSIF NOT trib.add_to_pool(i.account, i.account, s[1], -s[2], -s[3])
			AND s[2] >= 0
			AND i.is_again IS NOT TRUE
		THEN
			PERFORM trib.refuse('the pool has less than was read');
		END IF;
		-- A purchase that was written off has not taken all that its refund puts back.
		IF i.put_back IS NOT NULL AND s[1] > 0 AND s[2] + s[3] < 0 THEN
			PERFORM trib.raise_overfull_lot(i.account, s[1]);
		END IF;
	END LOOP;
	PERFORM trib.notify_holders(i.account);
END
$$;

-- Returns the package that a txn names as JSON for hq/io/cards/transfers.c, or null unless the account has had it. Its
-- `lot` is the position of its top-up. HQ-0-N names the lot that HQ has issued by its decision N.
CREATE OR REPLACE FUNCTION trib.package_to_transfer(of uuid, node integer, incarnation_no bigint, entry bigint)
RETURNS jsonb
LANGUAGE plpgsql STABLE AS $$
DECLARE
	kin uuid[] := trib.kin(of);
BEGIN
	RETURN (
		SELECT jsonb_build_object(
			'lot', t.lot, 'item', t.item, 'per_use', t.per_use,
			'receiver', trib.format_account(trib.lot_receiver(t.lot)),
			'is_paused', trib.is_package_paused(t.lot),
			'follows', trib.last_sweep(kin[1], t.lot),
			'held', (
				SELECT jsonb_agg(jsonb_build_object(
					'account', trib.format_account(s.account), 'holder', s.holder,
					'principal', s.principal, 'bonus', s.bonus
				))
				FROM trib.item_slice s
				WHERE s.account = ANY (kin) AND s.lot = t.lot AND s.unit = 1 -- unit 1 value
			),
			'entries', (
				SELECT jsonb_agg(encode(e.bytes, 'hex'))
				FROM unnest(kin) k, LATERAL (
					SELECT bytes
					FROM trib.account_entry j
					WHERE j.of = k AND j.kind = ANY (trib.kind_nos('refund_top_up', 'reversal'))
						AND trib.is_booked(j.store, j.incarnation, j.seq)
					OFFSET 0 -- keeps the lookups by index, for one account at a time
				) e
			)
		)
		FROM trib.item_lot had
		JOIN trib.lot_terms t USING (lot)
		WHERE had.account = ANY (kin)
			AND (t.lot >> 32 & 1023, t.lot & 4294967295) = (incarnation_no, entry)
			AND node = CASE incarnation_no WHEN 0 THEN 0 ELSE trib.lot_issuer(t.lot) END
		LIMIT 1
	);
END
$$;

-- The same for a membership. `held` names the active host that has its receipt, if there is one.
CREATE OR REPLACE FUNCTION trib.membership_to_transfer(of uuid, node integer, incarnation_no bigint, entry bigint)
RETURNS jsonb
LANGUAGE plpgsql STABLE AS $$
DECLARE
	kin uuid[] := trib.kin(of);
BEGIN
	RETURN (
		SELECT jsonb_build_object(
			'node', node, 'rest', m.paid - coalesce(r.refunded, 0),
			'memberships', trib.memberships_of(of)::text,
			'receiver', trib.format_account(trib.membership_receiver(store, incarnation, seq)),
			'held', CASE WHEN node <> 0 AND trib.is_active(h.holder) THEN jsonb_build_array(
				jsonb_build_object('account', trib.format_account(of), 'holder', h.holder)
			) END
		)
		FROM trib.membership_held m
		LEFT JOIN trib.receipt r USING (store, incarnation, seq)
		CROSS JOIN LATERAL (SELECT coalesce(r.holder, trib.holder_of(store, incarnation))) h(holder)
		WHERE m.account = ANY (kin) AND (store, incarnation, seq) = (node, incarnation_no, entry)
		LIMIT 1
	);
END
$$;

-- Applies the giver's entry of a transfer. The store that has asked gets the package, as if it had sold it, or else the
-- receiver's usual store does. Raises TB002 if a membership's receipt is not as it was read.
CREATE OR REPLACE FUNCTION trib.apply_transfer(i trib.card_item) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	t trib.transfer := jsonb_populate_record(NULL::trib.transfer, i.transfer);
BEGIN
	IF i.receipt IS NOT NULL AND NOT trib.is_receipt_at_hq(i.receipt) THEN
		PERFORM trib.refuse('the receipt has changed since it was read');
	END IF;
	SELECT i.no, i.account INTO t.no, t.giver;
	INSERT INTO trib.transfer SELECT t.*;
	PERFORM trib.queue_again(t.giver), trib.queue_again(t.receiver) WHERE t.lot IS NULL;

	INSERT INTO trib.refill_due AS d (store, account, lot)
	SELECT coalesce(i.asker, usual_store, home_store), account, t.lot
	FROM trib.account
	WHERE account = t.receiver AND t.lot IS NOT NULL AND i.is_again IS NOT TRUE
		AND trib.party_name(coalesce(i.asker, usual_store, home_store)) NOT IN ('HQ', 'ONLINE')
	ON CONFLICT (store, account, lot) DO UPDATE
	SET turn = d.turn + 1;

	PERFORM trib.change_card(i);
END
$$;

-- Each transfer, with both sides.
CREATE OR REPLACE VIEW book.transfer AS
	SELECT trib.party_name(coalesce(d.store, 0)) AS store, d.at, t.giver, t.receiver,
		CASE WHEN t.lot IS NULL THEN 'membership' ELSE 'package' END AS kind,
		t.item, t.quantity, t.amount, no AS decision
	FROM trib.transfer t
	JOIN trib.card_decision d USING (no)
	WHERE trib.sees_store(coalesce(d.store, 0));
SELECT trib.publish_view('transfer', 'tributary_report');

-- Returns what a decision has transferred, and the other side's card, as the API shows them; else an empty object. The
-- receiver's decision is the one after the giver's.
CREATE OR REPLACE FUNCTION trib.transfer_json(decision bigint, action text) RETURNS jsonb LANGUAGE sql STABLE AS $$
	SELECT coalesce((
		SELECT jsonb_build_object(
			'item_name', trib.display_name_of(CASE t.store WHEN 0 THEN 'tier' ELSE 'rule' END, t.item),
			CASE WHEN t.lot IS NULL THEN 'days' ELSE 'uses' END, t.quantity,
			'other_card', (
				SELECT masked
				FROM trib.cards_of(CASE action WHEN 'receive' THEN t.giver ELSE t.receiver END)
				ORDER BY state, since DESC
				LIMIT 1
			)
		)
		FROM trib.transfer t
		WHERE t.no = CASE action WHEN 'transfer' THEN decision WHEN 'receive' THEN decision - 1 END
	), '{}')
$$;

-- Applies the closing of an account. No refund ends an imported membership, so it ends here.
CREATE OR REPLACE FUNCTION trib.close_account(i trib.card_item) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	day date := to_timestamp(i.at_ms / 1000.0) AT TIME ZONE trib.chain_zone();
BEGIN
	UPDATE trib.account SET status = 'closed' WHERE account = i.account;
	INSERT INTO trib.card_due (what, account) VALUES ('sweep', i.account);

	IF trib.end_imported_memberships(i.account, day) THEN
		PERFORM trib.queue_again(i.account);
	END IF;
END
$$;

-- Applies HQ's refund of a sale. Raises TB002 if the receipt or the pool is not as it was read.
CREATE OR REPLACE FUNCTION trib.refund_sale(i trib.card_item) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	day date := date '1970-01-01' + i.business_day;
	m record;
BEGIN
	IF NOT trib.is_receipt_at_hq(i.receipt) THEN
		PERFORM trib.refuse('the receipt has changed since it was read');
	END IF;
	SELECT store, incarnation, seq, amount, order_no
	INTO m
	FROM trib.entry_at(i.receipt[1]::integer, i.receipt[2]::integer, i.receipt[3]);

	-- HQ takes the receipt from a host that is not active, as a grant does. A late refund is then seen as a loss.
	INSERT INTO trib.receipt_left
	SELECT m.store, m.incarnation, m.seq, coalesce(r.holder, sold_by), coalesce(r.refunded, 0), 0
	FROM trib.holder_of(m.store, m.incarnation) sold_by
	LEFT JOIN trib.receipt r ON (r.store, r.incarnation, r.seq) = (m.store, m.incarnation, m.seq)
	WHERE r.holder IS DISTINCT FROM 0
	ON CONFLICT DO NOTHING;

	INSERT INTO trib.receipt AS r (
		store, incarnation, seq, amount, refunded, holder, order_no, returned, points_returned
	)
	VALUES (m.store, m.incarnation, m.seq, m.amount, i.amount, 0, m.order_no, i.returned, i.points)
	ON CONFLICT (store, incarnation, seq) DO UPDATE
	SET refunded = r.refunded + i.amount, holder = 0, order_no = m.order_no, returned = i.returned,
		points_returned = r.points_returned + i.points;

	PERFORM trib.note_put_back(m.store, m.incarnation, m.seq, i.put_back);
	PERFORM trib.note_coupon_uses(ARRAY[m.store, m.incarnation, m.seq, lot, 37, 0, i.business_day]) -- 37 refund
	FROM trib.coupon
	WHERE lot IN (SELECT unnest(i.slices[:][1:1]));

	INSERT INTO trib.membership_refund (
		store, incarnation, seq, business_day, posting_day, of_store, of_incarnation, of_seq, amount,
		refund_incarnation, refund_seq, days_used, saved
	)
	SELECT 0, 1, i.seq, day, day, store, incarnation, seq, i.amount, 1, i.seq, i.days_used, i.saved -- 0, 1: HQ
	FROM trib.membership
	WHERE (store, incarnation, seq) = (m.store, m.incarnation, m.seq);
	IF FOUND THEN
		INSERT INTO trib.tier_top_up (account, store) VALUES (i.account, m.store);
	END IF;
	PERFORM trib.adjust(i) WHERE cardinality(i.slices) > 0;
END
$$;

-- Returns the expired principal that a user could revive for these accounts, as hq/core/revival.h computes it. It is
-- in the effects (15) whose unit (2) is value (1). A late booking counts if what it lacked (5) has expired (3).
CREATE OR REPLACE FUNCTION trib.expired_principal(kin uuid[]) RETURNS bigint LANGUAGE plpgsql STABLE AS $$
BEGIN
	RETURN (
		SELECT greatest(-sum(trib.sint_of(effect, 3)), 0)
		FROM unnest(kin) k, LATERAL (
			SELECT store, incarnation, seq, kind, bytes
			FROM trib.account_entry
			WHERE of = k AND kind = ANY (trib.kind_nos('expired', 'revived', 'booked_late'))
			OFFSET 0 -- keeps it one lookup by index for each account
		) j, trib.fields_of(j.bytes, 15) effect
		WHERE trib.int_of(effect, 2) = 1 AND trib.is_booked(j.store, j.incarnation, j.seq)
			AND (j.kind <> trib.kind_no('booked_late') OR trib.int_of(trib.field_of(bytes, j.kind), 5) = 3)
	);
END
$$;

-- Returns the fen that an account and those merged with it can use: balance, packages, and days of memberships.
-- trib.membership_value() explains `is_closed`.
CREATE OR REPLACE FUNCTION trib.value_left(of uuid, is_closed boolean DEFAULT false) RETURNS bigint
LANGUAGE plpgsql STABLE AS $$
BEGIN
	RETURN (SELECT coalesce(sum(principal + bonus), 0) FROM trib.held_by(trib.kin(of)))
		+ trib.package_value(trib.kin(of)) + trib.membership_value(of, is_closed);
END
$$;

-- Returns the fen that a customer would lose with the account, without points (IC8). Each control that depends on an
-- account's value calls this.
CREATE OR REPLACE FUNCTION trib.worth(of uuid) RETURNS bigint LANGUAGE plpgsql STABLE STRICT AS $$
BEGIN
	RETURN trib.value_left(of) + trib.expired_principal(trib.kin(of));
END
$$;

-- The sweep of a closed account (B84). It opens the exception `value_after_closing` if the account has value, and
-- closes it if not. More value opens another exception, so that no decision about the smaller amount can close it.
-- After a restore, it does nothing until the payout and the stores' returns are booked again.
CREATE OR REPLACE FUNCTION trib.sweep_closed(a trib.account) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	fen bigint := trib.value_left(a.account, is_closed => true);
BEGIN
	IF EXISTS (SELECT FROM trib.card_redo_open WHERE account = a.account)
		OR EXISTS (SELECT FROM trib.holding WHERE account = a.account AND (principal | bonus) < 0)
	THEN
		RETURN;
	END IF;
	PERFORM trib.close_exception(id, NULL, 0)
	FROM trib.exception
	WHERE kind = 'value_after_closing' AND account = a.account AND state = 'open'
		AND (fen = 0 OR (evidence->>'value')::bigint < fen);

	UPDATE trib.exception
	SET evidence = evidence || jsonb_build_object('value', fen)
	WHERE kind = 'value_after_closing' AND account = a.account AND state = 'open';

	IF NOT FOUND AND fen <> 0 THEN
		INSERT INTO trib.exception (kind, store, account, evidence)
		VALUES (
			'value_after_closing', a.home_store, a.account,
			jsonb_build_object('card_no_masked', a.card_no_masked, 'value', fen)
		);
	END IF;
END
$$;
