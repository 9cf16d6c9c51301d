-- schema: 95011cf565697ebe53986d9d474ba5e2b5e5b97754f92b7b6c00b67a31254443
-- Top-ups that were paid together are now found by their reference.
DROP FUNCTION IF EXISTS trib.join_payments(integer, date);

-- The highest id in trib.payment when the explanation was given. It explains no top-up that HQ reads later.
ALTER TABLE trib.bill_explanation ADD COLUMN last_payment bigint;
UPDATE trib.bill_explanation SET last_payment = (SELECT max(id) FROM trib.payment);

-- The bills are matched again, so that unbooked refunds of payments without a reference open their items.
UPDATE trib.bill SET basis = NULL WHERE basis <> '';
