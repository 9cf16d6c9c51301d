-- schema: e4a0e4b17e9ebf7eb8b01c151acefd81359f2970959fe71b92cfb566d05d9fce
-- Users' notes about members. A note is a follow-up that a user has written; one without a due date is never open.

ALTER TABLE crm.follow_up
	ALTER COLUMN campaign DROP NOT NULL,
	ADD COLUMN note bytea,         -- encrypted by trib-crm (CR6)
	ADD COLUMN written_by text,
	ADD COLUMN due_on date,        -- of a note; a campaign's follow-up is due on `opened_on`
	ADD CHECK ((campaign IS NULL) <> (note IS NULL));
