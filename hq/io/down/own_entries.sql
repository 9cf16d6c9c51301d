-- These statements book HQ's own entries. HQ is store 0, and days are counted from 1970.

-- name: cursor(incarnation, from_seq, to_seq, head)
-- Advances HQ's journal, and records the booking. Inserts no row if the journal does not end at @from_seq.
WITH u AS (
	UPDATE trib.incarnation
	SET booked_seq = @to_seq::int8, booked_head = @head::bytea
	WHERE store = 0 AND incarnation = @incarnation::int4 AND booked_seq = @from_seq::int8
	RETURNING 1
)
INSERT INTO trib.booking (store, incarnation, from_seq, to_seq)
SELECT 0, @incarnation::int4, @from_seq::int8 + 1, @to_seq::int8
FROM u

-- name: posting(day, ledger_accounts, parties1, parties2, units, debits, credits)
INSERT INTO trib.posting AS p
SELECT 0, date '1970-01-01' + @day::int4, account, party1, party2, unit, sum(debit)::int8, sum(credit)::int8
FROM unnest(@ledger_accounts::int2[], @parties1::int4[], @parties2::int4[], @units::int2[], @debits::int8[],
	@credits::int8[]) AS d(account, party1, party2, unit, debit, credit)
GROUP BY account, party1, party2, unit
ON CONFLICT (store, business_day, ledger_account, party1, party2, unit)
DO UPDATE SET debit = p.debit + excluded.debit, credit = p.credit + excluded.credit

-- name: total(day, kinds, tenders, units, counts, amounts)
INSERT INTO trib.day_total AS t
SELECT 0, date '1970-01-01' + @day::int4, kind, tender, unit, sum(count)::int8, sum(amount)::int8
FROM unnest(@kinds::int2[], @tenders::int2[], @units::int2[], @counts::int8[], @amounts::int8[])
	AS d(kind, tender, unit, count, amount)
GROUP BY kind, tender, unit
ON CONFLICT (store, business_day, kind, tender, unit)
DO UPDATE SET count = t.count + excluded.count, amount = t.amount + excluded.amount
