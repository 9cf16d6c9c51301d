-- The follower, which reads the journals into events, visits and members' figures. trib-crm calls crm.follow() again
-- and again; each call is one transaction of bounded size. docs/internals/marketing/statistics.md has the design.
--
--   new ──> loading ──> counting ──> fitting ──> staging ──> following
--              ^                        ^                        │
--           clearing                    └─────── a new day ──────┘
--              ^
--       crm.rebuild(), in any state but `new`
--
--   clearing   deletes the visits                  fitting    waits for trib-crm's crm.save_model(), if a fit is due
--   loading    reads the journals into visits      staging    writes each member's risk, stage and flags
--   counting   writes each member's figures        following  has nothing to do but new entries
--
-- New entries become events in each state. From `counting` on, they also change their members at once.
--
-- Invariants
--   CR2  A reader has taken each entry up to its cursor exactly once, except those in crm.skipped. The cursor commits
--        with all that is derived from these entries, and the follower keeps nothing in memory. So a restore of the
--        database takes the books and the follower back together.
--   CR3  The first load and a rebuild emit no events: the reader `events` begins at the journals' heads, and a rebuild
--        leaves its cursor alone.

-- Returns at most `most` new entries and `most` repaired ones, and moves the reader's cursor past them. Short backlogs
-- come first, so that one long journal delays no other store. `has_more` says that the call has left entries. `ranges`
-- names all that it has taken, also the entries without an account.
--
-- The reader `visits` takes only what the reader `events` has taken. HQ may commit between the two calls of one step,
-- and a member's new stage would then appear in the feed before the sale that caused it.
CREATE OR REPLACE FUNCTION crm.take_entries(
	of_reader text, most integer, OUT entries crm.entry[], OUT has_more boolean, OUT ranges crm.range[]
)
LANGUAGE plpgsql SET plan_cache_mode = force_generic_plan AS $$
DECLARE
	repaired crm.range[];
BEGIN
	SELECT array_agg((node, incarnation, after + 1, after + least(n, most - before))::crm.range)
			FILTER (WHERE before < most),
		coalesce(sum(n) > most, false)
	INTO ranges, has_more
	FROM (
		SELECT *, (sum(n) OVER (ORDER BY n, node, incarnation) - n)::bigint AS before
		FROM (
			-- Without a join, one plan suits any number of stores.
			SELECT node, incarnation, max(taken) AS after, max(head) - max(taken) AS n
			FROM (
				SELECT node, incarnation, seq, 0 FROM book.journal_heads() WHERE of_reader = 'events'
				UNION ALL
				SELECT node, incarnation, seq, 0 FROM crm.cursor
				WHERE reader = 'events' AND of_reader <> 'events'
				UNION ALL
				SELECT node, incarnation, 0, seq FROM crm.cursor WHERE reader = of_reader
			) h(node, incarnation, head, taken)
			GROUP BY node, incarnation
			HAVING max(head) > max(taken)
		) backlog
	) ordered;

	WITH gone AS (
		DELETE FROM crm.skipped
		WHERE reader = of_reader AND (node, incarnation, seq) IN (
			SELECT node, incarnation, seq FROM crm.skipped WHERE reader = of_reader
			EXCEPT
			SELECT * FROM book.quarantined_entries()
			EXCEPT
			SELECT node, incarnation, seq FROM crm.skipped WHERE reader = 'events' AND of_reader <> 'events'
			ORDER BY 1, 2, 3
			LIMIT most
		)
		RETURNING node, incarnation, seq
	)
	SELECT array_agg((node, incarnation, seq, seq)::crm.range), has_more OR count(*) = most
	INTO repaired, has_more
	FROM gone;

	IF ranges IS NULL AND repaired IS NULL THEN
		RETURN;
	END IF;
	entries := ARRAY(SELECT e FROM book.entries(repaired || ranges, of_reader = 'events') e);

	INSERT INTO crm.cursor (reader, node, incarnation, seq)
	SELECT of_reader, node, incarnation, to_seq
	FROM unnest(ranges)
	ON CONFLICT (reader, node, incarnation) DO UPDATE
	SET seq = excluded.seq;

	INSERT INTO crm.skipped (reader, node, incarnation, seq)
	SELECT of_reader, node, incarnation, seq
	FROM unnest(entries)
	WHERE is_quarantined;

	ranges := repaired || ranges;
END
$$;

-- Adds entries to the visits, and carries out their merges. A merge is an entry card_changed. The order by key keeps
-- the first load's writes to the index close together.
--
-- Erasures come before merges, which would mix the rows of an erased member with those of another. Returns their
-- events.
CREATE OR REPLACE FUNCTION crm.add_visits(entries crm.entry[]) RETURNS crm.new_event[] LANGUAGE plpgsql AS $$
DECLARE
	changed uuid[] := ARRAY(
		SELECT DISTINCT account FROM unnest(entries) WHERE kind = 'card_changed' AND NOT is_quarantined
	);
	events crm.new_event[];
BEGIN
	INSERT INTO crm.visit AS v (account, day, store, orders, spend, taken_back)
	SELECT account, day, store, sum(orders), sum(spend), -sum(least(spend, 0))
	FROM unnest(entries)
	WHERE day IS NOT NULL
	GROUP BY account, day, store
	ORDER BY account, day, store
	ON CONFLICT (account, day, store) DO UPDATE
	SET orders = v.orders + excluded.orders, spend = v.spend + excluded.spend,
		taken_back = v.taken_back + excluded.taken_back;

	IF EXISTS (SELECT FROM book.merges(changed)) THEN
		events := crm.follow_erasures();
		PERFORM crm.merge_members(changed);
	END IF;
	RETURN events;
END
$$;

-- Ends what runs for a closed account. An unpaid payment stays: if it is paid, ONLINE refuses it, and it is refunded.
CREATE OR REPLACE FUNCTION crm.close_account(of uuid, at timestamptz) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	kin uuid[] := book.kin(of);
BEGIN
	PERFORM crm.mark(id::text, 'cancelled', NULL, NULL, NULL, '(member)', at)
	FROM crm.appointment
	WHERE account = ANY (kin) AND state = 'booked' AND starts_at > at;

	PERFORM crm.end_subscription(id, 'account_closed', NULL, at) FROM crm.subscription WHERE account = ANY (kin);
	DELETE FROM crm.session WHERE account = ANY (kin);
END
$$;

-- Begins `staging`, and finds the top tenth once a day. The caller has locked crm.follower.
CREATE OR REPLACE FUNCTION crm.begin_staging(today date) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
	UPDATE crm.follower
	SET state = 'staging', after = NULL, day = today, big_from = CASE
		WHEN day = today THEN big_from
		ELSE (SELECT percentile_disc(0.1) WITHIN GROUP (ORDER BY spend DESC) FROM crm.member WHERE spend > 0)
	END;
END
$$;

-- Goes to `fitting` if a fit is due, and otherwise on to `staging`. The caller has locked crm.follower.
CREATE OR REPLACE FUNCTION crm.begin_day(today date) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
	IF EXISTS (SELECT FROM crm.model WHERE fitted_on BETWEEN today - 6 AND today) THEN
		PERFORM crm.begin_staging(today);
	ELSIF crm.has_history(today) THEN
		UPDATE crm.follower SET state = 'fitting';
	ELSE
		DELETE FROM crm.model;
		PERFORM crm.begin_staging(today);
	END IF;
END
$$;

-- Ends `fitting` with a new model, or with the old one if `fitted.r` is null. Does nothing in another state, as after a
-- restore. Locks crm.follower.
CREATE OR REPLACE FUNCTION crm.save_model(fitted crm.model) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
	LOCK TABLE crm.follower IN SHARE ROW EXCLUSIVE MODE;
	IF (SELECT state FROM crm.follower) <> 'fitting' THEN
		RETURN;
	END IF;
	IF fitted.r IS NOT NULL THEN
		DELETE FROM crm.model;
		INSERT INTO crm.model SELECT fitted.*;
	END IF;
	PERFORM crm.begin_staging(fitted.fitted_on);
END
$$;

-- Does a step of `counting`. A member that the books do not have loses its row.
CREATE OR REPLACE FUNCTION crm.count_next(after uuid, today date) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	accounts uuid[] := ARRAY(SELECT book.next_accounts(after, 5000));
	last uuid := accounts[5000];
BEGIN
	PERFORM crm.count_members(accounts, today, NULL);

	-- An account that was merged a moment ago keeps its row and tags until the entry of the merge is taken.
	DELETE FROM crm.member m
	WHERE m.account BETWEEN coalesce(count_next.after, '00000000-0000-0000-0000-000000000000')
			AND coalesce(last, 'ffffffff-ffff-ffff-ffff-ffffffffffff')
		AND CASE
			WHEN m.account IN (SELECT unnest(accounts)) OR m.account = count_next.after THEN false
			ELSE NOT EXISTS (SELECT FROM book.member_figures(ARRAY[book.remaining_account(m.account)]))
		END;

	UPDATE crm.follower SET after = last;
	IF last IS NULL THEN
		PERFORM crm.begin_day(today);
	END IF;
END
$$;

-- Does a step of `staging`, and returns its events. Only members with a sale that is now a year old are counted again.
CREATE OR REPLACE FUNCTION crm.stage_next(after uuid, today date) RETURNS crm.new_event[] LANGUAGE plpgsql AS $$
DECLARE
	accounts uuid[];
	aged uuid[];
	events crm.new_event[];
BEGIN
	SELECT array_agg(account ORDER BY account), array_agg(account) FILTER (WHERE spend_until < today)
	INTO accounts, aged
	FROM (
		SELECT account, spend_until
		FROM crm.member
		WHERE account >= coalesce(after, '00000000-0000-0000-0000-000000000000')
			AND account IS DISTINCT FROM after
		ORDER BY account
		LIMIT 5000
	) m;

	PERFORM crm.count_members(aged, today, '{}');
	events := crm.stage_members(accounts, today);

	UPDATE crm.follower SET after = accounts[5000];
	IF accounts[5000] IS NULL THEN
		PERFORM crm.save_predictions(today);
		UPDATE crm.follower SET state = 'following', is_loading = false;
	END IF;
	RETURN events;
END
$$;

-- Does one step at the time `now`. Returns the state after it, whether more is to be done at once, and how many events
-- it has emitted. `with_chores` also follows erasures and closed stores, and deletes old events. Locks crm.follower
-- against other writers, because the last statement of a killed trib-crm may still be running. A step that finds
-- nothing writes nothing.
--
-- The planner knows nothing about the arrays and little about the growing tables, so the settings keep it to indexes.
CREATE OR REPLACE FUNCTION crm.follow(
	now timestamptz, with_chores boolean, OUT state text, OUT has_more boolean, OUT n_events integer
)
LANGUAGE plpgsql SET jit = off SET work_mem = '64MB' SET enable_seqscan = off AS $$
DECLARE
	today date := book.day_of(now);
	f crm.follower;
	taken record;
	ranges crm.range[];
	accounts uuid[];
	events crm.new_event[];
BEGIN
	LOCK TABLE crm.follower IN SHARE ROW EXCLUSIVE MODE;
	SELECT * INTO f FROM crm.follower;
	IF crm.has_clock_jumped() THEN
		SELECT f.state, false, 0 INTO state, has_more, n_events;
		RETURN;
	END IF;

	-- Cancelling locks the calendars and the feed, so it is a step of its own.
	n_events := CASE WHEN with_chores THEN crm.follow_closed_stores(now) END;
	IF n_events > 0 THEN
		SELECT f.state, true INTO state, has_more;
		RETURN;
	END IF;

	IF f.state = 'new' THEN
		-- One statement, so that the heads and the quarantine are of the same moment.
		WITH heads AS (INSERT INTO crm.cursor SELECT 'events', * FROM book.journal_heads())
		INSERT INTO crm.skipped SELECT 'events', * FROM book.quarantined_entries();
		PERFORM crm.follow_erasures();
		UPDATE crm.follower SET state = 'loading';
	END IF;

	-- The visits are taken after the events, so an event's member is normally up to date when the event appears.
	taken := crm.take_entries('events', 2000);
	has_more := taken.has_more;
	ranges := taken.ranges;
	events := ARRAY(
		SELECT (event_id, 'entry.' || kind, at, account, data)::crm.new_event
		FROM unnest(taken.entries)
		WHERE event_id IS NOT NULL
		ORDER BY node, incarnation, seq
	);
	PERFORM crm.close_account(account, now)
	FROM unnest(taken.entries)
	WHERE kind = 'card_changed' AND data->>'action' = 'close';
	PERFORM crm.mark_undone_rewards(array_agg(account))
	FROM unnest(taken.entries)
	WHERE kind IN ('refund', 'refund_top_up', 'reversal')
	HAVING count(*) > 0;

	IF f.state = 'clearing' THEN
		DELETE FROM crm.visit WHERE ctid = ANY (ARRAY(SELECT ctid FROM crm.visit LIMIT 200000));
		IF NOT FOUND THEN
			UPDATE crm.follower SET state = 'loading';
		END IF;
	ELSIF f.state IN ('new', 'loading') THEN
		taken := crm.take_entries('visits', 25000);
		events := events || crm.add_visits(taken.entries);
		UPDATE crm.follower SET state = 'counting', after = NULL WHERE NOT taken.has_more;
	ELSE
		taken := crm.take_entries('visits', 2000);
		has_more := has_more OR taken.has_more;
		IF taken.entries IS NOT NULL THEN
			accounts := ARRAY(SELECT DISTINCT account FROM unnest(taken.entries) WHERE NOT is_quarantined);
			events := events || crm.add_visits(taken.entries);
			-- While `counting`, a member's row may still be from before the rebuild.
			PERFORM crm.count_members(
				accounts, today, CASE WHEN f.state <> 'counting' THEN taken.entries END
			);
			events := events || crm.stage_members(accounts, today);
		END IF;
	END IF;

	IF f.state = 'counting' THEN
		PERFORM crm.count_next(f.after, today);
	ELSIF f.state = 'staging' THEN
		events := events || crm.stage_next(f.after, today);
	ELSIF f.state = 'following' AND today < f.day THEN
		-- The clock was ahead, so sales may have left the spend too early.
		UPDATE crm.follower SET state = 'counting';
	ELSIF f.state = 'following' AND today > f.day THEN
		PERFORM crm.begin_day(today);
	ELSIF f.state = 'following' THEN
		has_more := crm.check_prediction(today) OR has_more;
	END IF;

	IF with_chores THEN
		events := events || crm.follow_erasures();
		DELETE FROM crm.event
		WHERE no = ANY (ARRAY(
			SELECT no FROM crm.event WHERE no < crm.oldest_event_no() ORDER BY no LIMIT 10000
		));
	END IF;

	PERFORM crm.emit_events(events);
	-- This comes last, because a cashier's question may wait for the payments that it locks.
	PERFORM crm.follow_store_payments(ranges, now);
	PERFORM crm.report_left_payments() WHERE with_chores;
	PERFORM crm.follow_payouts(ranges, now), crm.follow_orders(ranges, now) WHERE ranges IS NOT NULL;
	PERFORM crm.tend_orders(now) WHERE with_chores;
	n_events := coalesce(cardinality(events), 0) + crm.announce_orders(now);
	state := (SELECT x.state FROM crm.follower x);
	has_more := has_more OR state NOT IN ('following', 'fitting');
END
$$;

-- Makes the follower derive all visits and figures again. The members keep their rows meanwhile. Locks crm.follower.
CREATE OR REPLACE FUNCTION crm.rebuild() RETURNS void LANGUAGE plpgsql AS $$
BEGIN
	LOCK TABLE crm.follower IN SHARE ROW EXCLUSIVE MODE;
	UPDATE crm.follower SET state = 'clearing', is_loading = true WHERE state <> 'new';
	DELETE FROM crm.cursor WHERE reader = 'visits';
	DELETE FROM crm.skipped WHERE reader = 'visits';
END
$$;

-- Returns how many booked entries the visits still lack.
CREATE OR REPLACE FUNCTION crm.backlog() RETURNS bigint LANGUAGE sql STABLE AS $$
	SELECT coalesce(sum(h.seq - coalesce(c.seq, 0)), 0)::bigint
	FROM book.journal_heads() h
	LEFT JOIN crm.cursor c ON c.reader = 'visits' AND c.node = h.node AND c.incarnation = h.incarnation
$$;
