-- schema: 1b6bd6c831d7aaff399bf4f22a9f5637c86b3fd1355d7a0d2413328012153345
-- Users' notes about members. A note is a follow-up that a user has written; one without a due date is never open.

ALTER TABLE crm.follow_up
	ALTER COLUMN campaign DROP NOT NULL,
	ADD COLUMN note bytea,         -- encrypted by trib-crm (CR6)
	ADD COLUMN written_by text,
	ADD COLUMN due_on date,        -- of a note; a campaign's follow-up is due on `opened_on`
	ADD CHECK ((campaign IS NULL) <> (note IS NULL));
