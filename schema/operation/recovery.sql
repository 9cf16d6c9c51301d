-- Recovery after this database was restored from an older backup. Relays and hosts then send back what HQ has signed
-- since the backup: see hq/core/recovery.h.
--
--   certificate, message ──take_back()──> region, store, incarnation, rule_set, tier_had
--                                          ├──> redo ──grant_again()──> the pool, transit
--                                          └──> incarnation.*_due ──fence_again()
--
-- Invariants
--   B60  Each grant in trib.down_log has its entry in HQ's journal, or a row in trib.redo.
--   B61  Only the pool is ever below zero, and only because a grant was booked again.
--   B62  Nothing leaves a slice of trib.pool_surplus, except by moving back or by an entry that is booked again.

-- Returns a text that stays the same while the same server process runs on the same tables. Every restore changes it.
CREATE OR REPLACE FUNCTION trib.witness() RETURNS text LANGUAGE sql STABLE AS $$
	SELECT concat_ws(' ', extract(epoch FROM pg_postmaster_start_time()), pg_relation_filepath('trib.chain'))
$$;

-- Returns the cluster's system identifier, its timeline and the file of one table, or null if the role may not read
-- them. Unlike the witness, this text survives a restart of the server. It changes when a dump or a backup with WAL
-- archive is restored, or a standby is promoted. It does not change when a copy of the cluster's files is put back.
-- The timeline is the first part of a WAL file's name; pg_control_checkpoint() shows a promotion only later.
CREATE OR REPLACE FUNCTION trib.database_id() RETURNS text LANGUAGE plpgsql AS $$
BEGIN
	RETURN concat_ws(
		' ',
		(pg_control_system()).system_identifier,
		left(pg_walfile_name(pg_current_wal_lsn()), 8),
		pg_relation_filepath('trib.chain')
	);
EXCEPTION WHEN insufficient_privilege THEN
	RETURN NULL;
END
$$;

-- Returns the node number for a new store, which has six digits and follows from its code (MD19). Each code of up to
-- five digits has a number of its own. Other codes, and those whose number was ever used, get one by a hash. So do all
-- codes once HQ has skipped decision numbers, because a restore may have lost a store with this very code. It locks
-- nothing, because only HQ's writer adds stores. It is volatile so that it sees the earlier rows of the calling INSERT.
CREATE OR REPLACE FUNCTION trib.node_for(store_code text) RETURNS integer LANGUAGE plpgsql AS $$
DECLARE
	node integer;
	hash text := concat_ws(' ', store_code, (SELECT nullif(skips + counted_decisions, 0) FROM trib.chain));
BEGIN
	IF hash ~ '^[0-9]{1,5}$' THEN
		node := 100000 + ('1' || store_code)::integer;
	END IF;
	WHILE node IS NULL
		OR EXISTS (SELECT FROM trib.store WHERE store = node)
		OR EXISTS (SELECT FROM trib.removed_store WHERE store = node)
	LOOP
		hash := encode(sha256(convert_to(hash, 'UTF8')), 'hex');
		node := 300000 + ('x' || hash)::bit(28)::integer % 700000;
	END LOOP;
	RETURN node;
END
$$;

-- Skips decision numbers `times` times, and cancels all unused enrollment codes. After a restore, decisions may have
-- been made, and codes used, that this database does not know. Returns how many codes it has cancelled.
CREATE OR REPLACE FUNCTION trib.skip_numbers(times integer) RETURNS bigint LANGUAGE sql AS $$
	UPDATE trib.chain SET skips = skips + times;

	WITH c AS (
		UPDATE trib.enroll_code
		SET expires_at = now()
		WHERE used_at IS NULL AND expires_at > now()
		RETURNING 1
	)
	SELECT count(*)
	FROM c
$$;

-- Makes sure that nobody acts twice on what users may have decided in a part of the database that is lost. It cancels
-- the waiting proposals, and holds what finance may have paid (SP11). HQ calls it when it finds entries or rows of the
-- audit log missing.
CREATE OR REPLACE FUNCTION trib.end_open_decisions() RETURNS void LANGUAGE sql AS $$
	UPDATE trib.proposal
	SET state = 'expired', decided_at = now(), outcome = '{"why": "books_restored"}'
	WHERE state = 'waiting';

	UPDATE trib.hq_payout SET is_held = true WHERE decided_by IS NULL
$$;

-- Saves the state of recovery. `allowed` is the operator's override, an enum recovery_override. `holders` are those
-- whose down logs may be longer than HQ's copy, and `pruned` has their `pruned_seq` (MD22). `is_early` is for MD25.
-- If `epoch` is new, it also skips numbers and opens the exception `books_restored`, once for each restore.
CREATE OR REPLACE FUNCTION trib.save_recovery(
	epoch integer, restored boolean, allowed integer, holders integer[], pruned bigint[],
	is_early boolean DEFAULT false
)
RETURNS void
LANGUAGE plpgsql AS $$
DECLARE
	was integer := (SELECT hq_epoch FROM trib.chain);
	-- A region that returns after `books resume --give-up` begins another recovery of the same restore.
	is_other_restore boolean := (
		SELECT NOT is_restored AND reported_witness IS DISTINCT FROM trib.witness() FROM trib.chain
	);
	codes bigint;
BEGIN
	UPDATE trib.chain
	SET witness = trib.witness(), database_id = trib.database_id(), is_restored = restored, override = allowed,
		unreported = holders, pruned_seqs = pruned, is_resumed_early = is_early,
		lost_hosts = CASE WHEN restored THEN lost_hosts ELSE '{}' END;
	PERFORM trib.report_lost_decisions() WHERE NOT restored;
	DELETE FROM trib.debt_sent WHERE NOT restored;

	IF epoch <= was THEN
		RETURN;
	END IF;
	UPDATE trib.chain
	SET hq_epoch = epoch, roster_version = (epoch - 1)::bigint << 32, reported_witness = trib.witness();
	codes := trib.skip_numbers(epoch - was);
	PERFORM trib.end_open_decisions();

	-- SP10 A gateway may have paid these since the backup, so finance decides only after a new query. That must not
	-- count a held one against the quota again.
	UPDATE crm.refund
	SET state = 'new', step = 'query', due_at = created_at,
		hold = CASE hold WHEN 'quota' THEN 'over_quota' ELSE hold END
	WHERE state IN ('held', 'refused');

	INSERT INTO trib.exception (kind, store, evidence)
	SELECT 'books_restored', 0,
		jsonb_build_object(
			'last_booking', (SELECT trib.rfc3339(at) FROM trib.booking ORDER BY no DESC LIMIT 1),
			'codes_ended', codes,
			'lost', (
				SELECT string_agg(DISTINCT subject, ' ' ORDER BY subject)
				FROM trib.table_class
				WHERE name NOT LIKE 'host.%'
			)
		)
	WHERE is_other_restore
		OR NOT EXISTS (SELECT FROM trib.exception WHERE kind = 'books_restored' AND state = 'open');
END
$$;

-- Returns when a signed certificate was issued: field 9 of its payload, which is field 1.
CREATE OR REPLACE FUNCTION trib.issued_ms(certificate bytea) RETURNS bigint LANGUAGE sql AS $$
	SELECT trib.number_of(trib.field_of(trib.field_of(certificate, 1), 9))
$$;

-- Recovers a relay's certificate. Of two relays of one region, the later one has replaced the other.
CREATE OR REPLACE FUNCTION trib.take_relay(b trib.back) RETURNS void LANGUAGE sql AS $$
	INSERT INTO trib.replaced_relay (curve_key, sign_key, region)
	SELECT b.curve_key, b.sign_key, b.region
	UNION
	SELECT curve_key, sign_key, region
	FROM trib.region
	WHERE region = b.region AND state = 'enrolled'
	ON CONFLICT DO NOTHING;

	UPDATE trib.region
	SET state = 'enrolled', certificate = b.signed, sign_key = b.sign_key, curve_key = b.curve_key,
		listen_endpoint = NULL, enroll_endpoint = NULL
	WHERE region = b.region AND (state <> 'enrolled' OR trib.issued_ms(certificate) < trib.issued_ms(b.signed));

	DELETE FROM trib.replaced_relay WHERE curve_key IN (SELECT curve_key FROM trib.region)
$$;

-- Recovers a fence. It is carried out when the incarnation is booked up to `seq`.
CREATE OR REPLACE FUNCTION trib.take_fence(node integer, incarnation_no integer, seq bigint)
RETURNS void
LANGUAGE sql AS $$
	UPDATE trib.incarnation
	SET fence_due = least(fence_due, seq), is_end_due = is_end_due OR fence_due IS NULL
	WHERE store = node AND incarnation = incarnation_no AND state = 'active'
$$;

-- Marks the hosts that were lost with HQ's machine for fencing, each after the last entry that the backup has (MD8).
CREATE OR REPLACE FUNCTION trib.fence_lost_hosts() RETURNS void LANGUAGE sql AS $$
	SELECT trib.take_fence(i.store, i.incarnation, greatest(i.booked_seq, lost.seq::bigint))
	FROM trib.chain c
	CROSS JOIN LATERAL jsonb_each_text(c.lost_hosts) AS lost(certificate, seq)
	JOIN trib.incarnation i ON i.certificate = decode(lost.certificate, 'hex')
$$;

-- Prepares books that trib-backup has restored after the loss of HQ's machine, before trib-hq starts on them.
-- `certificates` are those of the stores' hosts that ran on that machine, and `spooled` says how far its restored
-- relay has each journal. The recovery books what that relay has of these hosts, and fences them. So it does not wait
-- for them, and takes from their value what it had granted to others (MD8). It waits for all other hosts, which may
-- know more than the relay. `restores` is 1 unless earlier restores have begun epochs that this backup lacks. Opens the
-- exception `machine_restored`.
CREATE OR REPLACE FUNCTION trib.restore_machine(
	saved_at timestamptz, restores integer, certificates bytea[], spooled jsonb DEFAULT '[]'
)
RETURNS void
LANGUAGE sql AS $$
	UPDATE trib.chain
	SET lost_hosts = lost_hosts || (
		SELECT coalesce(jsonb_object_agg(encode(certificate, 'hex'), coalesce(s.spooled_seq, 0)), '{}')
		FROM unnest(certificates) certificate
		CROSS JOIN LATERAL trib.field_of(certificate, 1) payload
		LEFT JOIN jsonb_to_recordset(spooled) AS s(node integer, incarnation integer, spooled_seq bigint)
			ON s.node = trib.number_of(trib.field_of(payload, 3))
				AND s.incarnation = trib.number_of(trib.field_of(payload, 4))
	);

	SELECT trib.fence_lost_hosts();

	-- SP13 Finance's decisions since the backup may be lost. A query still finds what a gateway has paid.
	UPDATE trib.chain SET machine_restored_at = now();
	UPDATE crm.refund
	SET hold = 'machine_restored', refusal = NULL, step = replace(step, 'request', 'query')
	WHERE state IN ('new', 'held', 'requested', 'refused');

	SELECT trib.save_recovery(hq_epoch + restores, true, 0, unreported, pruned_seqs) FROM trib.chain;

	INSERT INTO trib.exception (kind, store, evidence)
	SELECT 'machine_restored', 0,
		jsonb_build_object(
			'saved_at', trib.rfc3339(saved_at),
			'lost_hosts', string_agg(s.code, ', ' ORDER BY s.code)
		)
	FROM trib.incarnation i
	JOIN trib.store s USING (store)
	WHERE i.certificate = ANY (certificates) AND i.state = 'active';
$$;

-- Recovers a store's certificate, which adds the next incarnation and fences the one before. It changes nothing of an
-- incarnation that HQ knows, so a revocation always wins. The store's settings follow with the incarnation's first
-- message.
--
-- If another host has enrolled with the store's code since, the store comes back under a new code, and opens the
-- exception `code_taken`. Its hosts are fenced at once, because their receipts have the other host's names (MD24).
CREATE OR REPLACE FUNCTION trib.take_incarnation(b trib.back) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	rival text := (SELECT code FROM trib.store WHERE code = b.code AND store <> b.store AND state <> 'new');
BEGIN
	IF b.incarnation <> 1 + (SELECT coalesce(max(incarnation), 0) FROM trib.incarnation WHERE store = b.store) THEN
		RETURN;
	END IF;
	IF rival IS NOT NULL THEN
		b.code := left(rival, 8) || '_' || b.store; -- a code has at most 15 characters

		INSERT INTO trib.exception (kind, store, evidence)
		SELECT 'code_taken', b.store, jsonb_build_object('store', rival)
		WHERE b.incarnation = 1;
	END IF;

	-- A store that never had a host gives way if it has only this code, or only this number. It may have been
	-- removed since the backup, or added since the restore.
	WITH other AS (
		DELETE FROM trib.store WHERE state = 'new' AND (code = b.code) <> (store = b.store) RETURNING store
	)
	DELETE FROM trib.enroll_code WHERE store IN (TABLE other);

	INSERT INTO trib.store AS s (store, code, region, entity, time_zone, cutoff_min, state)
	VALUES (b.store, b.code, b.region, 'default', trib.chain_zone(), 0, 'enrolled')
	ON CONFLICT (store) DO UPDATE
	SET region = b.region, state = 'enrolled'
	WHERE s.state <> 'closed';

	PERFORM trib.take_fence(b.store, b.incarnation - 1, b.seq);

	INSERT INTO trib.incarnation (
		store, incarnation, state, certificate, sign_key, curve_key, booked_head, down_head
	)
	VALUES (b.store, b.incarnation, 'active', b.signed, b.sign_key, b.curve_key, b.head, b.down_head);

	PERFORM trib.take_fence(b.store, b.incarnation, 0) WHERE rival IS NOT NULL;
	PERFORM trib.fence_lost_hosts();
END
$$;

-- Recovers a limit that a store was sent, as a limit of that store; -1 means none. The message does not say whether a
-- limit was temporary, so one that is higher than the database's lasts for a week.
CREATE OR REPLACE FUNCTION trib.take_limit(node integer, quota text, most bigint) RETURNS void LANGUAGE sql AS $$
	SELECT trib.set_quota(
		quota, 'store', s.code, coalesce(sent::text, 'none'),
		CASE WHEN sent IS NULL OR sent > here THEN trib.chain_today() + 7 END, 'recovered after a restore'
	)
	FROM trib.store s, nullif(most, -1) sent, trib.store_quota(quota, node) here
	WHERE s.store = node AND sent IS DISTINCT FROM here
$$;

-- Recovers the limits of queued orders that a store was sent.
CREATE OR REPLACE FUNCTION trib.take_queue_limits(node integer, limits bigint[]) RETURNS void LANGUAGE sql AS $$
	SELECT trib.take_limit(node, 'queued', limits[1]);
	SELECT trib.take_limit(node, 'queued_per_card', limits[2]) WHERE limits[1] <> 0
$$;

-- Recovers what trib.ordering_settings() had returned for a store. Null switches its online orders off.
CREATE OR REPLACE FUNCTION trib.take_ordering(node integer, sent jsonb) RETURNS void LANGUAGE sql AS $$
	UPDATE trib.store s
	SET takes_orders = sent IS NOT NULL, hours = coalesce(o.hours, s.hours),
		prepare_min = coalesce(o.prepare_min, s.prepare_min),
		orders_per_quarter = coalesce(o.orders_per_quarter, s.orders_per_quarter)
	FROM jsonb_to_record(coalesce(sent, '{}')) o(hours int2[], prepare_min integer, orders_per_quarter integer)
	WHERE s.store = node;

	SELECT trib.take_limit(node, 'online_orders', (sent->'daily_limit')::bigint) WHERE sent IS NOT NULL
$$;

-- Recovers a store's settings and its move to another region. Only those of the newest incarnation change the store.
CREATE OR REPLACE FUNCTION trib.take_settings(b trib.back) RETURNS void LANGUAGE sql AS $$
	UPDATE trib.store
	SET entity = b.entity, time_zone = b.time_zone, cutoff_min = b.cutoff_min, region = coalesce(b.region, region),
		allows_top_ups = b.allows_top_ups
	WHERE store = b.store AND b.incarnation = (SELECT max(incarnation) FROM trib.incarnation WHERE store = b.store);

	SELECT trib.take_queue_limits(b.store, b.queue_limits), trib.take_ordering(b.store, b.ordering)
	WHERE b.queue_limits IS NOT NULL
		AND b.incarnation = (SELECT max(incarnation) FROM trib.incarnation WHERE store = b.store);

	UPDATE trib.incarnation
	SET announced_queue = b.queue_limits, announced_wallets = CASE WHEN announced_wallets = 0 THEN 0 END,
		announced_ordering = b.ordering
	WHERE store = b.store AND incarnation = b.incarnation AND b.queue_limits IS NOT NULL;

	UPDATE trib.incarnation
	SET moved_to = moved_to || b.region
	WHERE store = b.store AND incarnation = b.incarnation AND b.region IS NOT NULL AND b.region <> ALL (moved_to)
$$;

-- Recovers a rule set, and records that the incarnation was sent it.
CREATE OR REPLACE FUNCTION trib.take_rules(b trib.back) RETURNS void LANGUAGE sql AS $$
	INSERT INTO trib.rule_budget
	SELECT * FROM trib.budgets_of(b.version, b.parts)
	WHERE NOT EXISTS (SELECT FROM trib.rule_set WHERE version = b.version)
	ON CONFLICT DO NOTHING;

	INSERT INTO trib.rule_set (
		version, name, signed, source, reason, parts, coupon_rules, starts_at, effective_at, is_recovered
	)
	VALUES (
		b.version, coalesce(b.name, ''), b.signed,
		coalesce(convert_from(b.bytes, 'UTF8'), ''),
		'recovered after the database was restored',
		b.parts, trib.coupon_rules_of(b.parts),
		to_timestamp(nullif(b.starts_s, 0)) AT TIME ZONE 'UTC',
		to_timestamp(b.at_ms / 1000.0), true
	)
	ON CONFLICT DO NOTHING;

	UPDATE trib.incarnation
	SET rules_sent = greatest(rules_sent, b.version)
	WHERE store = b.store AND incarnation = b.incarnation
$$;

-- Recovers a tier that a store was sent, and queues a tier review. The new status gets a number above all that stores
-- have received, because they ignore a lower number.
CREATE OR REPLACE FUNCTION trib.take_tier(b trib.back) RETURNS void LANGUAGE sql AS $$
	INSERT INTO trib.tier_had
	SELECT b.account, b.tier
	WHERE b.tier <> ''
	ON CONFLICT DO NOTHING;

	INSERT INTO trib.tier_status AS s (account, tier_no, has_bought)
	VALUES (b.account, b.tier_no + 1, false)
	ON CONFLICT (account) DO UPDATE
	SET tier_no = greatest(s.tier_no, excluded.tier_no);

	INSERT INTO trib.account_known
	VALUES (b.account, b.store, b.tier_no)
	ON CONFLICT DO NOTHING;

	INSERT INTO trib.tier_review_due (account) VALUES (b.account) ON CONFLICT (account) DO NOTHING
$$;

-- Recovers a JSON array of items of the type trib.back, in order. trib-hq has verified their signatures. Raises an
-- error for an unknown `what`.
CREATE OR REPLACE FUNCTION trib.take_back(items jsonb) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	b trib.back;
BEGIN
	FOR b IN SELECT * FROM jsonb_populate_recordset(NULL::trib.back, items) LOOP
		IF b.region IS NOT NULL THEN
			INSERT INTO trib.region (region, name, state)
			VALUES (b.region, 'region ' || b.region, 'new')
			ON CONFLICT DO NOTHING;
		END IF;
		CASE b.what
		WHEN 'relay' THEN
			PERFORM trib.take_relay(b);
		WHEN 'incarnation' THEN
			PERFORM trib.take_incarnation(b);
		WHEN 'fence' THEN
			PERFORM trib.take_fence(b.store, b.incarnation, b.seq);
		WHEN 'repaired' THEN
			UPDATE trib.incarnation
			SET is_repaired = true
			WHERE store = b.store AND incarnation = b.incarnation;

			-- The fence may have come back first, and then counted as a replacement.
			UPDATE trib.exception
			SET state = 'closed', closed_at = now()
			WHERE kind = 'left_on_host' AND state = 'open' AND store = b.store
				AND evidence->'incarnation' = to_jsonb(b.incarnation);
		WHEN 'settings' THEN
			PERFORM trib.take_settings(b);
			IF b.staff IS NOT NULL THEN
				PERFORM trib.take_staff(b.store, b.incarnation, b.staff);
			END IF;
		WHEN 'rules' THEN
			PERFORM trib.take_rules(b);
		WHEN 'tier' THEN
			PERFORM trib.take_tier(b);
		WHEN 'debt' THEN -- the recovered books may pass on less
			INSERT INTO trib.debt_sent AS d
			VALUES (b.account, trib.holder_of(b.store, b.incarnation), b.points)
			ON CONFLICT (account, node) DO UPDATE SET passed = greatest(d.passed, b.points);
			PERFORM trib.notify_store(b.store, b.account);
		WHEN 'forgotten' THEN
			PERFORM trib.erase_record(b.account, b.years)
			WHERE NOT trib.has_joined_since(b.account, to_timestamp(b.at_ms / 1000.0));
		WHEN 'part' THEN
			INSERT INTO trib.rule_part VALUES (sha256(b.bytes), b.bytes) ON CONFLICT DO NOTHING;
		WHEN 'grant' THEN
			INSERT INTO trib.redo
			VALUES (
				b.store, b.incarnation, b.seq, b.at_ms, b.account, b.slices, b.of_store,
				b.of_incarnation, b.of_seq, b.refunded, b.is_refill
			);
		WHEN 'ended' THEN
			UPDATE trib.incarnation
			SET is_end_due = false
			WHERE store = b.store AND incarnation = b.incarnation;
		WHEN 'closed' THEN
			UPDATE trib.incarnation
			SET successor_store_due = b.successor_store
			WHERE store = b.store AND incarnation = b.incarnation;
		WHEN 'revoked' THEN
			UPDATE trib.incarnation
			SET revocation_due = greatest(revocation_due, b.seq),
				revocation_head = coalesce(b.head, revocation_head)
			WHERE store = b.store AND incarnation = b.incarnation;
		END CASE;
	END LOOP;
END
$$;

-- The stored revocations, each with the incarnation that it means now. A backup may bring a row back after HQ has
-- carried it out, so a row never means a host that was enrolled after the user's command.
CREATE OR REPLACE VIEW trib.revocation_target AS
	SELECT r.store, r.incarnation, r.means_newest, r.booked_seq, r.reason,
		greatest(
			r.incarnation,
			(
				SELECT max(i.incarnation)
				FROM trib.incarnation i
				WHERE r.means_newest
					AND i.store = r.store
					AND trib.issued_ms(i.certificate) <= r.stored_ms
			)
		) AS target
	FROM trib.stored_revocation r;

-- Deletes the stored revocations of an incarnation, in the transaction that is about to revoke it. Opens the exception
-- `revoked_too_late` if a recovery has booked entries of it since the user's command. Raises TB001 if none is stored.
CREATE OR REPLACE FUNCTION trib.end_stored_revocation(node integer, incarnation_no integer)
RETURNS void
LANGUAGE plpgsql AS $$
DECLARE
	due bigint := (
		SELECT min(CASE WHEN t.incarnation = incarnation_no THEN t.booked_seq ELSE 0 END)
		FROM trib.revocation_target t
		WHERE t.store = node AND t.target = incarnation_no
	);
BEGIN
	DELETE FROM trib.stored_revocation r
	USING trib.revocation_target t
	WHERE (t.store, t.incarnation, t.means_newest) = (r.store, r.incarnation, r.means_newest)
		AND t.store = node
		AND t.target = incarnation_no;

	PERFORM trib.expect('TB001', FOUND::integer, 1);

	INSERT INTO trib.exception (kind, store, evidence)
	SELECT 'revoked_too_late', node,
		jsonb_build_object('incarnation', incarnation_no, 'fenced_at', due, 'booked', i.booked_seq)
	FROM trib.incarnation i
	WHERE i.store = node AND i.incarnation = incarnation_no AND i.state IN ('active', 'ending')
		AND i.booked_seq > due;
END
$$;

-- What recovery still has to do for each incarnation, as in struct recovery_incarnation.
CREATE OR REPLACE VIEW trib.recovery_incarnation AS
	SELECT i.store, i.incarnation,
		(
			SELECT min(r.seq)
			FROM trib.redo r
			WHERE r.store = i.store AND r.incarnation = i.incarnation AND NOT r.is_void
		) AS redo_seq,
		CASE WHEN i.state = 'active' THEN i.fence_due + 1 END AS late_seq,
		CASE WHEN i.state IN ('active', 'ending') THEN i.revocation_due + 1 END AS revoked_seq,
		(
			SELECT coalesce(h.successor_store, h.store)
			FROM trib.store h
			WHERE h.store = i.successor_store_due AND s.state = 'fenced'
		) AS successor_store,
		i.is_end_due AND i.state IN ('active', 'ending') AS is_end_due,
		trib.holder_of(i.store, i.incarnation) = ANY (c.unreported) AS is_unreported,
		coalesce(c.pruned_seqs[array_position(c.unreported, trib.holder_of(i.store, i.incarnation))], 0)
			AS pruned_seq,
		EXISTS (
			SELECT FROM trib.revocation_target t WHERE t.store = i.store AND t.target = i.incarnation
		) AS is_revocation_stored
	FROM trib.incarnation i
	JOIN trib.store s USING (store), trib.chain c
	WHERE i.store <> 0;

-- Fences or revokes an incarnation at its booked position. That differs from the original position if entries are
-- lost, or if a thief's entries were booked before the revocation came back; both open an exception. Raises TB001 as
-- trib.fence() and trib.revoke() do.
CREATE OR REPLACE FUNCTION trib.fence_again(node integer, incarnation_no integer, is_revoked boolean)
RETURNS void
LANGUAGE plpgsql AS $$
DECLARE
	i trib.incarnation := (SELECT x FROM trib.incarnation x WHERE store = node AND incarnation = incarnation_no);
	due bigint := CASE WHEN is_revoked THEN i.revocation_due ELSE i.fence_due END;
BEGIN
	IF i.state = 'active' THEN
		PERFORM trib.fence(node, incarnation_no, i.booked_seq, i.is_repaired);
	END IF;
	IF is_revoked THEN
		PERFORM trib.revoke(node, incarnation_no);
	END IF;

	UPDATE trib.store
	SET state = 'enrolled'
	WHERE store = node AND EXISTS (SELECT FROM trib.incarnation WHERE store = node AND state = 'active');

	IF i.booked_seq < due OR is_revoked AND i.booked_head <> i.revocation_head THEN
		INSERT INTO trib.exception (kind, store, evidence)
		VALUES (
			CASE WHEN i.booked_seq < due THEN 'entries_lost' ELSE 'revoked_too_late' END,
			node,
			jsonb_build_object('incarnation', incarnation_no, 'fenced_at', due, 'booked', i.booked_seq)
		);
	END IF;
END
$$;

-- Returns whether the lot is known, and the incarnation has room for all grants of that lot up to `r`. If the
-- incarnation got the same value twice, the entry that gave it away in between must be booked first.
CREATE OR REPLACE FUNCTION trib.has_room(r trib.redo, of_lot bigint) RETURNS boolean LANGUAGE plpgsql STABLE AS $$
BEGIN
	RETURN EXISTS (
		SELECT FROM trib.holding l,
			(
				SELECT sum(principal) AS p, sum(bonus) AS b
				FROM (
					SELECT principal, bonus
					FROM trib.holding
					WHERE account = r.account
						AND lot = of_lot
						AND node = trib.holder_of(r.store, r.incarnation)
					UNION ALL
					SELECT principal, bonus
					FROM trib.transit
					WHERE (account, lot, store, incarnation) = (
						r.account, of_lot, r.store, r.incarnation
					)
					UNION ALL
					SELECT slices[i][2], slices[i][3]
					FROM trib.redo, generate_subscripts(slices, 1) i
					WHERE (store, incarnation) = (r.store, r.incarnation)
						AND seq <= r.seq
						AND NOT is_void
						AND slices[i][1] = of_lot
				) x
			) s
		WHERE l.account = r.account
			AND l.lot = of_lot & ~(1::bigint << 62)
			AND s.p
				<= l.issued_principal + l.issued_bonus * (l.lot <> of_lot)::integer
					+ coalesce(l.excess, 0)
			AND s.b <= l.issued_bonus + coalesce(l.excess, 0)
	);
END
$$;

-- Raises the lots that are in transit to a host whose entry goes into quarantine, so that they can still arrive. Only
-- a recovered grant can need that: it may bring back what the entry in quarantine has given away.
CREATE OR REPLACE FUNCTION trib.make_room(q trib.quarantine) RETURNS void LANGUAGE sql AS $$
	SELECT trib.raise_lot(q.account, t.lot, fen - coalesce(h.excess, 0))
	FROM (
		SELECT lot, sum(principal)::bigint AS p, sum(bonus)::bigint AS b
		FROM trib.transit
		WHERE (account, store, incarnation) = (q.account, q.store, q.incarnation) AND lot > 0
		GROUP BY lot
	) t
	JOIN trib.holding h ON (h.account, h.lot, h.node) = (q.account, t.lot, trib.holder_of(q.store, q.incarnation)),
		greatest(h.principal + t.p - h.issued_principal, h.bonus + t.b - h.issued_bonus) fen
	WHERE fen > coalesce(h.excess, 0)
$$;

-- Returns whether a recovered grant can be booked now. A receipt passes from holder to holder, so its grants keep
-- their order.
CREATE OR REPLACE FUNCTION trib.is_ready(r trib.redo) RETURNS boolean LANGUAGE plpgsql STABLE AS $$
BEGIN
	IF r.slices IS NOT NULL THEN
		RETURN EXISTS (SELECT FROM trib.account WHERE account = r.account)
			AND NOT EXISTS (
				SELECT FROM unnest(r.slices[:][1:1]) lot WHERE lot > 0 AND NOT trib.has_room(r, lot)
			);
	END IF;
	RETURN EXISTS (
		SELECT FROM trib.entry_at(r.of_store, r.of_incarnation, r.of_seq) e
		LEFT JOIN trib.receipt x USING (store, incarnation, seq)
		WHERE coalesce(x.refunded, 0) = r.refunded
			AND NOT trib.is_active(coalesce(x.holder, trib.holder_of(r.of_store, r.of_incarnation)))
	)
		AND NOT EXISTS (
			SELECT FROM trib.redo o
			WHERE NOT o.is_void
				AND (o.of_store, o.of_incarnation, o.of_seq) = (r.of_store, r.of_incarnation, r.of_seq)
				AND (o.at_ms, o.store, o.seq) < (r.at_ms, r.store, r.seq)
		);
END
$$;

-- Returns the first grants of these holders that can be booked now: at most `most` in all, and 64 for each holder.
-- `next_seq` is the holder's following grant, and `sold_by` is the store of a granted receipt.
CREATE OR REPLACE FUNCTION trib.ready_grants(holders integer[], with_receipts boolean, most integer)
RETURNS TABLE (bytes bytea, sold_by integer, next_seq bigint)
LANGUAGE plpgsql STABLE AS $$
DECLARE
	holder integer;
	r trib.redo;
BEGIN
	FOREACH holder IN ARRAY holders LOOP
		FOR r IN
			SELECT * FROM trib.redo
			WHERE store = trib.store_of(holder) AND incarnation = (holder >> 20) + 1 AND NOT is_void
			ORDER BY seq
			LIMIT least(most, 64)
		LOOP
			EXIT WHEN r.slices IS NULL AND NOT with_receipts OR NOT trib.is_ready(r);
			most := most - 1;
			RETURN QUERY
			SELECT d.bytes, r.of_store,
				(
					SELECT min(n.seq)
					FROM trib.redo n
					WHERE (n.store, n.incarnation) = (r.store, r.incarnation)
						AND n.seq > r.seq
						AND NOT n.is_void
				)
			FROM trib.down_log d
			WHERE (d.store, d.incarnation, d.seq) = (r.store, r.incarnation, r.seq);
		END LOOP;
	END LOOP;
END
$$;

-- Books a recovered grant of a slice. It takes the slice from the pool, even below zero (B61). A credit lot has the
-- terms of its lot, but no bonus and no expiry.
CREATE OR REPLACE FUNCTION trib.grant_again(t trib.transit) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	holder integer := trib.holder_of(t.store, t.incarnation);
	l trib.holding := (
		SELECT h
		FROM trib.holding h
		WHERE account = t.account AND t.lot > 0 AND lot = t.lot & ~(1::bigint << 62)
		LIMIT 1
	);
BEGIN
	IF l.lot <> t.lot THEN
		SELECT l.issued_principal + l.issued_bonus, 0, NULL, NULL
		INTO l.issued_principal, l.issued_bonus, l.expires, l.principal_expires;
	END IF;

	INSERT INTO trib.holding AS h (
		node, account, lot, unit, principal, bonus, moved, issuer, expires, issued_at, issued_principal,
		issued_bonus, principal_expires, excess
	)
	VALUES (
		0, t.account, t.lot, t.unit, -t.principal, -t.bonus, t.principal + t.bonus, coalesce(l.issuer, 0),
		l.expires, l.issued_at, coalesce(l.issued_principal, 0), coalesce(l.issued_bonus, 0),
		l.principal_expires, l.excess
	)
	ON CONFLICT (account, lot, node, unit) DO UPDATE
	SET principal = h.principal - t.principal, bonus = h.bonus - t.bonus, moved = h.moved + excluded.moved;

	IF trib.is_active(holder) THEN
		INSERT INTO trib.transit SELECT t.*;
		RETURN;
	END IF;

	-- Nothing is in transit to an incarnation that is not active (B21).
	PERFORM trib.add_slice(holder, 0, t.account, t.lot, t.unit, t.principal, t.bonus);

	UPDATE trib.incarnation
	SET is_stranded = true, stranded_no = stranded_no + 1
	WHERE store = t.store AND incarnation = t.incarnation;
END
$$;

-- The recovered entries about cards that keep HQ from paying out or changing their accounts' value. A lost one may
-- have paid already, so it counts until a user closes its exception.
CREATE OR REPLACE VIEW trib.card_redo_open AS
	SELECT r.account, r.lots
	FROM trib.card_redo r
	WHERE r.exception IS NULL OR (SELECT state = 'open' FROM trib.exception WHERE id = r.exception);

-- Gives up the oldest recovered grant that blocks an incarnation's queue, and opens the exception `grant_lost`.
-- But it first only reports lost decisions about cards: one that waits behind them may issue the grant's lot.
CREATE OR REPLACE FUNCTION trib.void_oldest_grant() RETURNS void LANGUAGE plpgsql AS $$
BEGIN
	IF trib.report_lost_decisions() THEN
		RETURN;
	END IF;
	WITH v AS (
		UPDATE trib.redo
		SET is_void = true
		WHERE (store, incarnation, seq) = (
			SELECT store, incarnation, seq
			FROM (
				SELECT DISTINCT ON (store, incarnation) *
				FROM trib.redo
				WHERE NOT is_void
				ORDER BY store, incarnation, seq
			) f
			ORDER BY at_ms
			LIMIT 1
		)
		RETURNING *
	)
	INSERT INTO trib.exception (kind, store, account, evidence)
	SELECT 'grant_lost', store, account, jsonb_build_object('incarnation', incarnation, 'message', seq)
	FROM v;
END
$$;

-- What the pool has twice, because HQ has repeated a lost sweep or transfer: `account` lacks it, and `kin` has it. It
-- leaves out what the account has at a fenced incarnation, even if that fence is not booked again yet. A lost release
-- may have put that value into the pool. A row has at most 10^12 fen.
CREATE OR REPLACE VIEW trib.pool_surplus AS
	SELECT p.account, p.lot, p.unit, s.account AS kin, moved.principal, moved.bonus
	FROM trib.swept lost
	JOIN trib.holding p ON (p.account, p.lot, p.node) = (lost.account, lost.lot, 0)
	JOIN trib.holding s ON s.account = ANY (trib.kin(lost.receiver)) AND (s.lot, s.node) = (lost.lot, 0)
	CROSS JOIN LATERAL (
		SELECT coalesce(sum(h.principal), 0)::bigint AS principal, coalesce(sum(h.bonus), 0)::bigint AS bonus
		FROM trib.holding h
		JOIN trib.incarnation i ON (i.store, i.incarnation) = (trib.store_of(h.node), (h.node >> 20) + 1)
		WHERE (h.account, h.lot) = (p.account, p.lot) AND h.node <> 0
			AND (i.state <> 'active' OR i.fence_due IS NOT NULL OR i.revocation_due IS NOT NULL)
	) stranded
	CROSS JOIN LATERAL (
		SELECT greatest(least(-p.principal - stranded.principal, s.principal, 1000000000000), 0) AS principal,
			greatest(least(-p.bonus - stranded.bonus, s.bonus, 1000000000000), 0) AS bonus
	) moved
	WHERE lost.is_repeated AND moved.principal + moved.bonus > 0;

-- Returns whether a part of the account's slice in the pool must move back first (B62). Each grant calls it, and
-- almost always no sweep is repeated.
CREATE OR REPLACE FUNCTION trib.has_surplus(of uuid, of_lot bigint)
RETURNS boolean
LANGUAGE plpgsql STABLE SET enable_seqscan = off SET jit = off SET plan_cache_mode = force_generic_plan AS $$
BEGIN
	IF NOT EXISTS (SELECT FROM trib.swept WHERE lot = of_lot AND is_repeated) THEN
		RETURN false;
	END IF;
	RETURN EXISTS (SELECT FROM trib.pool_surplus WHERE kin = of AND lot = of_lot);
END
$$;

-- The slices that the pool lacks after recovery, each with the place to take it from. The first is a surplus under
-- `kin`. If a fenced incarnation holds some of that lot, the value had been released, or returned by an entry that is
-- lost. Holder 0 without kin means that it was spent twice. These two wait while a return in quarantine may still
-- bring the value. A row has at most 10^12 fen.
CREATE OR REPLACE VIEW trib.pool_short AS
	(
		-- Each slice gives or gets in one row only, so that the rows can be settled together.
		SELECT DISTINCT ON (kin, lot) 0 AS holder, 0 AS collector, account, lot, unit, principal, bonus, kin
		FROM (SELECT DISTINCT ON (account, lot) * FROM trib.pool_surplus ORDER BY account, lot, kin) x
		ORDER BY kin, lot, account
	)
	UNION ALL
	SELECT coalesce(s.node, 0), 0, p.account, p.lot, p.unit,
		least(greatest(-p.principal, 0), s.principal, 1000000000000),
		least(greatest(-p.bonus, 0), s.bonus, 1000000000000),
		NULL
	FROM trib.holding p
	LEFT JOIN LATERAL (
		SELECT node, principal, bonus
		FROM trib.holding s
		WHERE (s.account, s.lot) = (p.account, p.lot)
			AND (p.principal < 0 AND s.principal > 0 OR p.bonus < 0 AND s.bonus > 0)
			AND s.node <> 0
			AND NOT trib.is_active(s.node)
		ORDER BY s.node
		LIMIT 1
	) s ON true
	WHERE p.node = 0
		AND (p.principal < 0 OR p.bonus < 0)
		AND NOT EXISTS (SELECT FROM trib.pool_surplus x WHERE (x.account, x.lot) = (p.account, p.lot))
		AND NOT EXISTS (
			SELECT FROM trib.unbooked q, trib.entry_at(q.store, q.incarnation, q.seq) e
			WHERE q.account = p.account AND e.kind = trib.kind_no('slices_returned')
		);

-- The same columns for points debt that a lost release may have passed on. The debt moves from incarnation to
-- incarnation, as each one is fenced.
CREATE OR REPLACE VIEW trib.stranded_debt AS
	SELECT d.node AS holder,
		trib.holder_of(n.store, n.incarnation) AS collector,
		d.account, 0 AS lot, 0 AS unit,
		least(d.owed, 1000000000000) AS principal,
		0 AS bonus, NULL::uuid AS kin
	FROM trib.points_debt d
	JOIN trib.store s ON s.store = trib.store_of(d.node)
	JOIN trib.incarnation n
		ON n.store = coalesce(s.successor_store, s.store)
			AND n.incarnation = (
				SELECT min(incarnation)
				FROM trib.incarnation
				WHERE store = n.store AND state = 'active'
			)
	JOIN trib.incarnation o ON o.store = s.store AND o.incarnation = (d.node >> 20) + 1 AND o.state <> 'active'
	WHERE d.owed > 0;

-- Settles a row of trib.pool_short or trib.stranded_debt by a release, or by a move from `kin`. Otherwise it writes
-- the value off, and opens the exception `granted_twice`. Raises TB002 if the pool no longer lacks that much, or what
-- trib.release() raises. `collected` is the part of a debt that `holder` has already collected (MD16). `seq` is that
-- of HQ's entry for this row.
CREATE OR REPLACE FUNCTION trib.settle(
	holder integer, collector integer, of uuid, of_lot bigint, of_unit smallint, p bigint, b bigint, kin uuid,
	collected bigint DEFAULT 0, seq bigint DEFAULT NULL
)
RETURNS void
LANGUAGE plpgsql AS $$
BEGIN
	IF kin IS NOT NULL THEN
		PERFORM
		FROM trib.pool_surplus s
		WHERE (s.account, s.lot, s.kin) = (of, of_lot, settle.kin) AND s.principal >= p AND s.bonus >= b;
		PERFORM trib.expect('TB002', FOUND::integer, 1);

		PERFORM trib.add_to_pool(kin, kin, of_lot, -p, -b), trib.add_to_pool(of, kin, of_lot, p, b);
		PERFORM trib.notify_holders(kin), trib.notify_holders(of);

		INSERT INTO trib.exception (kind, store, account, evidence)
		SELECT 'transferred_twice', 0, kin, jsonb_build_object('lot', of_lot::text, 'value', p + b)
		WHERE NOT trib.are_kin(kin, of) AND NOT trib.are_kin(kin, trib.lot_receiver(of_lot));
		RETURN;
	END IF;
	IF collected > 0 THEN
		UPDATE trib.account SET points_owed = points_owed + collected WHERE account = of;
		UPDATE trib.points_debt SET owed = owed + collected WHERE account = of AND node = holder;

		INSERT INTO trib.exception (kind, store, account, evidence)
		VALUES ('collected_twice', trib.store_of(holder), of, jsonb_build_object('points', collected));
	END IF;
	IF of_lot = 0 THEN -- unlike in a release, the collector need not be its store's newest host
		PERFORM trib.note_lacked(of, of_lot, holder, collected - p, -b, 0);
		PERFORM trib.pass_debt(holder, collector, of, p);
		PERFORM trib.notify_store(home_store, of) FROM trib.account WHERE account = of;
		RETURN;
	END IF;
	IF holder <> 0 THEN
		PERFORM trib.release(holder, collector, of, of_lot, of_unit, p, b);
		RETURN;
	END IF;
	PERFORM trib.raise_lot(of, of_lot, p + b) WHERE of_unit <> 2; -- unit 2 points

	UPDATE trib.holding
	SET principal = principal + p, bonus = bonus + b
	WHERE account = of
		AND lot = of_lot
		AND node = 0
		AND unit = of_unit
		AND (p = 0 OR principal <= -p)
		AND (b = 0 OR bonus <= -b);

	PERFORM trib.expect('TB002', FOUND::integer, 1);

	INSERT INTO trib.exception (kind, store, account, evidence)
	SELECT 'granted_twice', 0, of,
		jsonb_build_object('lot', of_lot::text, trib.unit_name(of_unit), p + b)
			|| trib.recoupment_facts(of, of_lot, of_unit, p, b, seq);
END
$$;

-- Skips ten decision numbers for each second since HQ's last tick, for at most a week (MD21). It counts no second
-- twice.
CREATE OR REPLACE FUNCTION trib.skip_for_outage() RETURNS void LANGUAGE sql AS $$
	WITH due AS (
		SELECT (10 * extract(epoch FROM least(now() - at, interval '7 days')))::bigint - skipped AS n
		FROM trib.watermark
	), noted AS (
		UPDATE trib.watermark SET skipped = skipped + n FROM due WHERE n > 0
	)
	UPDATE trib.chain SET counted_decisions = counted_decisions + n FROM due WHERE n > 0
$$;

-- Records an operator's `books resume`, with the override `allowed` and its reason. It skips decision numbers, and
-- rule versions below `rules`, because an offline region may know them.
CREATE OR REPLACE FUNCTION trib.resume(allowed integer, why text, rules bigint) RETURNS void LANGUAGE sql AS $$
	INSERT INTO trib.resumed (override, reason) SELECT allowed, why FROM trib.skip_numbers(1);

	SELECT trib.skip_for_outage();

	UPDATE trib.chain
	SET override = allowed, first_rules = greatest(first_rules, rules),
		is_resumed_early = allowed = 1 -- RECOVERY_OVERRIDE_GO_ON
$$;

-- Prepares HQ to continue without the reports of these regions after a plain restart (MD6). Like trib.resume(), it
-- skips decision numbers, and rule versions below `rules`, but enrollment codes stay valid. It skips only once for each
-- outage of a region. Otherwise a machine that restarts again and again would use up the decision numbers.
-- It always skips if a snapshot `may_lack_stores` (MD17), and always skips the numbers for HQ's own outage.
CREATE OR REPLACE FUNCTION trib.skip_for_regions(regions integer[], rules bigint, may_lack_stores boolean)
RETURNS void
LANGUAGE plpgsql AS $$
BEGIN
	PERFORM trib.skip_for_outage();
	UPDATE trib.region SET is_skipped = true WHERE region = ANY (regions) AND NOT is_skipped;
	IF FOUND OR may_lack_stores THEN
		UPDATE trib.chain SET skips = skips + 1, first_rules = greatest(first_rules, rules);
	END IF;
END
$$;

-- Failover between two trib-hq: terms, and the standby's report. hq/io/term.h has the invariants.
--
-- Each connection of a trib-hq with failover holds an advisory lock with a 64-bit key. Its upper half is the random
-- number of the process, and its lower half is any that was free. Nobody waits for such a lock, because any login could
-- hold it (B14).

-- Returns whether these are the keys with which the books are kept. Any keys fit books that have not begun.
CREATE OR REPLACE FUNCTION trib.has_same_keys(sign_key bytea, mac bytea) RETURNS boolean LANGUAGE sql STABLE AS $$
	SELECT NOT EXISTS (SELECT FROM trib.chain WHERE hq_sign_key <> sign_key)
		AND NOT EXISTS (SELECT FROM trib.failover WHERE keys_mac <> mac)
$$;

-- Makes the server end this session within 8 seconds if its client's machine is gone. Until then the session's locks
-- would keep the standby out.
CREATE OR REPLACE FUNCTION trib.shorten_timeouts() RETURNS void LANGUAGE sql AS $$
	SELECT set_config('tcp_user_timeout', '8s', false),
		set_config('tcp_keepalives_idle', '2', false),
		set_config('tcp_keepalives_interval', '2', false),
		set_config('tcp_keepalives_count', '3', false),
		set_config('client_connection_check_interval', '1s', false)
$$;

-- The first statement of each connection: marks it as one of this process. If the process has had the term and has
-- lost it, the session can only read (FO2). Waits while another connection begins a term.
CREATE OR REPLACE FUNCTION trib.join_process(number integer, has_had_term boolean) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
	PERFORM trib.shorten_timeouts(), set_config('trib.failover', 'on', false);
	LOCK TABLE trib.writer IN ROW SHARE MODE;
	LOOP
		EXIT WHEN pg_try_advisory_lock((number::bigint << 32) + (random() * 2147483647)::bigint);
	END LOOP;
	IF has_had_term AND NOT EXISTS (SELECT FROM trib.failover WHERE process = number) THEN
		PERFORM set_config('default_transaction_read_only', 'on', false);
	END IF;
END
$$;

-- Returns the server processes of this login that serve that trib-hq.
CREATE OR REPLACE FUNCTION trib.sessions_of(number integer) RETURNS SETOF integer LANGUAGE sql AS $$
	SELECT l.pid
	FROM pg_locks l
	JOIN pg_stat_activity a ON a.pid = l.pid
	WHERE l.locktype = 'advisory'
		AND (l.classid, l.objsubid) = (number::oid, 1)
		AND a.datname = current_database()
		AND a.usename = session_user
$$;

-- Raises TB010 if the process has had the term and has lost it.
CREATE OR REPLACE FUNCTION trib.check_term(number integer, has_had_term boolean) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
	IF has_had_term AND NOT EXISTS (SELECT FROM trib.failover WHERE process = number) THEN
		RAISE EXCEPTION 'another trib-hq has opened these books since' USING ERRCODE = 'TB010';
	END IF;
END
$$;

-- Opens the books as trib.open_books(0) does, and begins or continues this process's term. It ends all sessions of the
-- process before (FO2). It always writes, so that its commit waits for the synchronous replica (FO3). Raises TB005,
-- TB010, and TB011 if the keys are not those of the books (FO4).
CREATE OR REPLACE FUNCTION trib.begin_term(number integer, has_had_term boolean, sign_key bytea, mac bytea)
RETURNS void
LANGUAGE plpgsql
SET client_min_messages = error -- a session may end by itself before we end it
AS $$
DECLARE
	previous integer;
BEGIN
	PERFORM trib.check_term(number, has_had_term); -- also while the other process has the books open
	PERFORM trib.open_books(0);
	PERFORM trib.check_term(number, has_had_term); -- now under the lock
	IF NOT trib.has_same_keys(sign_key, mac) THEN
		RAISE EXCEPTION 'these books are kept with other keys' USING ERRCODE = 'TB011';
	END IF;

	previous := (SELECT process FROM trib.failover WHERE process <> number);
	PERFORM pg_terminate_backend(pid) FROM trib.sessions_of(previous) pid;
	PERFORM pg_terminate_backend(pid, 5000) FROM trib.sessions_of(previous) pid;
	IF EXISTS (SELECT FROM trib.sessions_of(previous)) THEN
		RAISE EXCEPTION 'a session of the previous trib-hq has not ended' USING ERRCODE = 'TB005';
	END IF;

	UPDATE trib.failover
	SET term = term + (process IS DISTINCT FROM number)::int, process = number, keys_mac = mac;
	-- The process before may have been a standby less than a minute ago, but it can take over no more.
	DELETE FROM trib.standby WHERE process = previous OR seen_at < now() - interval '30 days';
END
$$;

-- Records that a standby waits, with a commit that waits for the synchronous replica. Returns the time of this report
-- in microseconds, which the standby passes as `last_us` the next time. Returns null, and records nothing, if the
-- database lacks that report and no trib-hq has verified the books since (FO5).
CREATE OR REPLACE FUNCTION trib.note_standby(who text, number integer, software text, is_fit boolean, last_us bigint)
RETURNS bigint
LANGUAGE plpgsql AS $$
DECLARE
	seen timestamptz := (SELECT seen_at FROM trib.standby WHERE name = who);
BEGIN
	IF coalesce(extract(epoch FROM seen) * 1000000, 0) < last_us
		AND EXISTS (SELECT FROM trib.chain WHERE witness IS DISTINCT FROM trib.witness())
	THEN
		RETURN NULL;
	END IF;
	seen := greatest(now(), seen + interval '1 microsecond');
	PERFORM set_config('synchronous_commit', 'on', true);
	INSERT INTO trib.standby (name, process, version, has_same_keys, seen_at)
	VALUES (who, number, software, is_fit, seen)
	ON CONFLICT (name) DO UPDATE
	SET process = number, version = software, has_same_keys = is_fit, seen_at = seen;
	RETURN extract(epoch FROM seen) * 1000000;
END
$$;

-- Returns whether this server was a running replica of the database with that id, and was then promoted. Such a server
-- has replayed commits that were made after its own start. A server that recovers a backup has not.
CREATE OR REPLACE FUNCTION trib.is_promoted_from(id text) RETURNS boolean LANGUAGE sql AS $$
	SELECT (
		pg_postmaster_start_time() < pg_last_xact_replay_timestamp()
		AND (was[1], was[3]) = (is_now[1], is_now[3]) -- only the timeline differs: see trib.database_id()
		AND was[2] COLLATE "C" < is_now[2]
	) IS TRUE
	FROM string_to_array(id, ' ') was, string_to_array(trib.database_id(), ' ') is_now
$$;
