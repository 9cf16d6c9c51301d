-- schema: 0135837c8c8d55d8e712768d945dae71becb890c8b1e473332965a4d7d1227e1
-- Users' notes about members. A note is a follow-up that a user has written; one without a due date is never open.

ALTER TABLE crm.follow_up
	ALTER COLUMN campaign DROP NOT NULL,
	ADD COLUMN note bytea,         -- encrypted by trib-crm (CR6)
	ADD COLUMN written_by text,
	ADD COLUMN due_on date,        -- of a note; a campaign's follow-up is due on `opened_on`
	ADD CHECK ((campaign IS NULL) <> (note IS NULL));
