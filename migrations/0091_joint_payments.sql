-- schema: 635d23edce0b6e0e584e022207a9240f4639644fc641ca931c0b0437cb97abfb
-- Top-ups that were paid together are now found by their reference.
DROP FUNCTION IF EXISTS trib.join_payments(integer, date);

-- The highest id in trib.payment when the explanation was given. It explains no top-up that HQ reads later.
ALTER TABLE trib.bill_explanation ADD COLUMN last_payment bigint;
UPDATE trib.bill_explanation SET last_payment = (SELECT max(id) FROM trib.payment);

-- The bills are matched again, so that unbooked refunds of payments without a reference open their items.
UPDATE trib.bill SET basis = NULL WHERE basis <> '';
