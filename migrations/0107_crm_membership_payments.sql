-- schema: b357a01cc7c9c4cb905dae90f534368dcd5989a7b73c11a180bafec4b7226df7
-- An online payment may buy a membership.

ALTER TABLE crm.payment
	ADD plan text CHECK (plan IS NULL OR package IS NULL),
	ADD order_no text;             -- the order's number at ONLINE; null: `number`

-- Both get a parameter for the plan.
DROP FUNCTION IF EXISTS crm.create_payment(text, text, uuid, bigint, text, timestamptz);
DROP FUNCTION IF EXISTS crm.note_callback(text, text, uuid, bigint, text, timestamptz);
