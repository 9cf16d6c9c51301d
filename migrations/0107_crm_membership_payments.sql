-- schema: 71caf0dc74cbb3fa53e770130bc09feb0c1c96ebe9f702544852661853e3b6ff
-- An online payment may buy a membership.

ALTER TABLE crm.payment
	ADD plan text CHECK (plan IS NULL OR package IS NULL),
	ADD order_no text;             -- the order's number at ONLINE; null: `number`

-- Both get a parameter for the plan.
DROP FUNCTION IF EXISTS crm.create_payment(text, text, uuid, bigint, text, timestamptz);
DROP FUNCTION IF EXISTS crm.note_callback(text, text, uuid, bigint, text, timestamptz);
