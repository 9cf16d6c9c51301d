-- The members' records that have changed since a dump. No journal and no down log has a record, so trib-backup saves
-- them each minute, as they are stored: encrypted. See docs/internals/operation/backup.md.

-- Returns one object for each member with a change whose number is above `after_no`. It has all rows of that member's
-- accounts. The opt-outs are among them, or HQ would repeat those and clear a new phone number.
CREATE OR REPLACE FUNCTION trib.copy_members(after_no bigint) RETURNS SETOF jsonb LANGUAGE sql STABLE AS $$
	SELECT jsonb_build_object(
		'accounts', kin,
		'last_no', changed.last_no,
		'changes', ARRAY(SELECT to_jsonb(x) FROM trib.member_change x WHERE account = changed.account),
		'opt_outs', ARRAY(SELECT to_jsonb(x) FROM trib.member_opt_out x WHERE account = ANY (kin)),
		'phone_changes', ARRAY(SELECT to_jsonb(x) FROM trib.phone_change x WHERE account = ANY (kin)),
		'forgotten', ARRAY(SELECT to_jsonb(x) FROM trib.member_forgotten x WHERE account = ANY (kin)),
		'locked', ARRAY(SELECT to_jsonb(x) FROM trib.member_locked x WHERE account = ANY (kin))
	)
	FROM (
		SELECT account, max(no) AS last_no FROM trib.member_change WHERE no > after_no GROUP BY account
	) changed
	CROSS JOIN LATERAL (SELECT trib.kin(changed.account) AS kin) k
$$;

-- Puts back an object of trib.copy_members(), while trib-hq does not run. The account may not be recovered yet. It
-- changes nothing if the database has this state of the record, a later one, or a later erasure.
CREATE OR REPLACE FUNCTION trib.restore_member(saved jsonb) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	kin uuid[] := ARRAY(SELECT jsonb_array_elements_text(saved->'accounts')::uuid);
	last_no bigint := saved->>'last_no';
	numbers regclass := pg_get_serial_sequence('trib.member_change', 'no');
BEGIN
	IF EXISTS (SELECT FROM trib.member_change WHERE account = ANY (kin || trib.root(kin[1])) AND no >= last_no)
		OR EXISTS (
			SELECT
			FROM trib.member_forgotten here
			LEFT JOIN jsonb_populate_recordset(NULL::trib.member_forgotten, saved->'forgotten') s
				USING (account)
			WHERE account = ANY (kin) AND here.at > coalesce(s.at, '-infinity')
		)
	THEN
		RETURN;
	END IF;
	DELETE FROM trib.member_change WHERE account = ANY (kin);
	DELETE FROM trib.member_opt_out WHERE account = ANY (kin);
	DELETE FROM trib.member_forgotten WHERE account = ANY (kin);
	DELETE FROM trib.member_locked WHERE account = ANY (kin);

	INSERT INTO trib.member_change OVERRIDING SYSTEM VALUE
	SELECT * FROM jsonb_populate_recordset(NULL::trib.member_change, saved->'changes');
	PERFORM setval(numbers, greatest(last_no, pg_sequence_last_value(numbers)));
	-- The recovery repeats the merges that the database lacks, and these move the changes again (B93).
	UPDATE trib.member_change
	SET account = trib.root(entered_for)
	WHERE account = kin[1] AND moved_from IS NOT NULL;

	INSERT INTO trib.member_opt_out
	SELECT * FROM jsonb_populate_recordset(NULL::trib.member_opt_out, saved->'opt_outs');
	INSERT INTO trib.member_forgotten
	SELECT * FROM jsonb_populate_recordset(NULL::trib.member_forgotten, saved->'forgotten');
	INSERT INTO trib.member_locked
	SELECT * FROM jsonb_populate_recordset(NULL::trib.member_locked, saved->'locked');

	INSERT INTO trib.phone_change (account, at)
	SELECT account, at FROM jsonb_populate_recordset(NULL::trib.phone_change, saved->'phone_changes')
	EXCEPT
	SELECT account, at FROM trib.phone_change WHERE account = ANY (kin);
END
$$;

-- Returns one object for each online order that may have changed since a time, with its payment. A hosted store loses
-- its host with the database, so nobody else would know its notes, its states and its unused payments.
CREATE OR REPLACE FUNCTION trib.copy_orders(since timestamptz) RETURNS SETOF jsonb LANGUAGE sql STABLE AS $$
	SELECT jsonb_build_object(
		'order', o,
		'payment', (SELECT p FROM crm.payment p WHERE order_no = o.number AND is_link AND node = o.node LIMIT 1)
	)
	FROM crm.online_order o
	WHERE ask_at IS NOT NULL
		OR created_at > since - interval '40 days'
			AND greatest(created_at, ended_at) > since - interval '1 hour'
$$;

-- Puts back an object of trib.copy_orders(), while trib-crm does not run. A payment that the database lacks begins
-- again, so that the gateway and the books decide its state, as after any restore.
CREATE OR REPLACE FUNCTION trib.restore_order(saved jsonb) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	o crm.online_order := jsonb_populate_record(NULL::crm.online_order, saved->'order');
	p crm.payment := jsonb_populate_record(NULL::crm.payment, nullif(saved->'payment', 'null'));
BEGIN
	DELETE FROM crm.online_order WHERE number = o.number AND (incarnation, version) < (o.incarnation, o.version);
	INSERT INTO crm.online_order SELECT o.* ON CONFLICT (number) DO NOTHING;
	INSERT INTO crm.payment (
		number, node, incarnation, store, order_no, gateway, merchant, amount, created_at, pay_by, due_at,
		is_link
	)
	SELECT p.number, p.node, p.incarnation, p.store, p.order_no, p.gateway, p.merchant, p.amount, p.created_at,
		p.pay_by, now(), true
	WHERE p.number IS NOT NULL AND p.state <> 'closed'
	ON CONFLICT (number) DO NOTHING;
END
$$;
