-- schema: 1105f11df23e8f629e6a98f8e0fb4843726e992b96ee4845a5fb8cef386e88fc
-- Users' notes about members. A note is a follow-up that a user has written; one without a due date is never open.

ALTER TABLE crm.follow_up
	ALTER COLUMN campaign DROP NOT NULL,
	ADD COLUMN note bytea,         -- encrypted by trib-crm (CR6)
	ADD COLUMN written_by text,
	ADD COLUMN due_on date,        -- of a note; a campaign's follow-up is due on `opened_on`
	ADD CHECK ((campaign IS NULL) <> (note IS NULL));
