-- schema: bcf9fd2f61ef929d720200ea28c1604bdcf63928b6d1bdceb4e97288aa71e883
-- Staff credit and price changes are new topics of trib.report_sum.

-- Top-ups of several accounts may be paid together, and a payment without a `payment_ref` is paired by its time.
ALTER TABLE trib.payment DROP COLUMN account;
DROP FUNCTION IF EXISTS trib.pair_lines(trib.bill, trib.merchant);

-- The bills are matched again, so that such payments close their items.
UPDATE trib.bill SET basis = NULL WHERE basis <> '';
