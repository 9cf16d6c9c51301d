-- Computes tables again that follow from others. docs/internals/ledger/books-check.md has the design.

-- Lets the dashboard's worker sum the last nine days again. Readers add what it has not summed (B150). Locks
-- trib.slot_cursor against other writers.
CREATE OR REPLACE FUNCTION trib.clear_slots() RETURNS void LANGUAGE sql AS $$
	LOCK TABLE trib.slot_cursor IN SHARE ROW EXCLUSIVE MODE;
	DELETE FROM trib.slot_total;
	DELETE FROM trib.slot_skipped;

	UPDATE trib.slot_cursor c
	SET seq = least(
		(SELECT i.booked_seq FROM trib.incarnation i WHERE (i.store, i.incarnation) = (c.store, c.incarnation)),
		(
			SELECT min(j.first_seq) - 1
			FROM trib.journal j
			WHERE (j.store, j.incarnation) = (c.store, c.incarnation) AND j.business_day >= current_date - 9
		),
		c.seq
	)
$$;

-- Runs after each nightly proof, with its differences. The workers then fill the small tables again that no proof
-- compares, and those in which the proof has found a difference. Returns whether there are any of the latter.
--
-- If any other table differs, all rows stay as they are. They are evidence, and what they follow from may be wrong.
CREATE OR REPLACE FUNCTION trib.rebuild(differences jsonb) RETURNS boolean LANGUAGE plpgsql AS $$
DECLARE
	of_reports constant text[] := '{report_sum, account_sum, account_busy_day, account_category, saved_member,
		saved_charge, budget_use, shift, shift_cash, stock_note, stock_movement, stock_level}';
	of_others constant text[] := '{slot_total, tier_history, membership_period, bill_sum, day_difference}';
	checks text[] := ARRAY(SELECT d->>'check' FROM jsonb_array_elements(differences) d);
BEGIN
	IF NOT checks <@ (of_reports || of_others) THEN
		RETURN false;
	END IF;

	UPDATE trib.article_version SET version = 0;
	DELETE FROM trib.saved_liability;
	DELETE FROM trib.open_bill_cache;

	PERFORM trib.clear_reports() WHERE checks && of_reports;
	DELETE FROM trib.saved_member m
	WHERE 'saved_member' = ANY (checks) AND NOT EXISTS (SELECT FROM trib.account a WHERE a.account = m.account);
	PERFORM trib.clear_slots() WHERE 'slot_total' = ANY (checks);
	-- Both make the tier review read all accounts. The first also makes their histories invalid.
	UPDATE trib.tier_review SET asked = '' WHERE 'tier_history' = ANY (checks);
	UPDATE trib.tier_review
	SET swept = '00000000-0000-0000-0000-000000000000'
	WHERE 'membership_period' = ANY (checks);
	DELETE FROM trib.membership_period p
	WHERE 'membership_period' = ANY (checks) AND NOT EXISTS (
		SELECT FROM trib.membership_held m
		WHERE (m.store, m.incarnation, m.seq, m.transfer_no) = (p.store, p.incarnation, p.seq, p.transfer_no)
	);
	UPDATE trib.bill SET basis = NULL WHERE 'bill_sum' = ANY (checks);
	UPDATE trib.day_list SET booked = -1 WHERE 'day_difference' = ANY (checks);
	RETURN checks <> '{}';
END
$$;
