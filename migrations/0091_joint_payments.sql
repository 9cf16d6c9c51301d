-- schema: 4b159c019ff46cdb0c04885713d16a42c495b77c7a2007f612b5f5817aa52a6e
-- Top-ups that were paid together are now found by their reference.
DROP FUNCTION IF EXISTS trib.join_payments(integer, date);

-- The highest id in trib.payment when the explanation was given. It explains no top-up that HQ reads later.
ALTER TABLE trib.bill_explanation ADD COLUMN last_payment bigint;
UPDATE trib.bill_explanation SET last_payment = (SELECT max(id) FROM trib.payment);
