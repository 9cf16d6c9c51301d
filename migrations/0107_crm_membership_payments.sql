-- schema: 67141b5fe59f928925ff7c54069116ed927504aec71a53121a220488ce075c79
-- An online payment may buy a membership.

ALTER TABLE crm.payment
	ADD plan text CHECK (plan IS NULL OR package IS NULL),
	ADD order_no text;             -- the order's number at ONLINE; null: `number`

-- Both get a parameter for the plan.
DROP FUNCTION IF EXISTS crm.create_payment(text, text, uuid, bigint, text, timestamptz);
DROP FUNCTION IF EXISTS crm.note_callback(text, text, uuid, bigint, text, timestamptz);
