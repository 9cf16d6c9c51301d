-- schema: 13e8cea41414855d91fdb4aa8387be5f3e126a3aac8b9e3658642ec295820f9f
-- Users' notes about members. A note is a follow-up that a user has written; one without a due date is never open.

ALTER TABLE crm.follow_up
	ALTER COLUMN campaign DROP NOT NULL,
	ADD COLUMN note bytea,         -- encrypted by trib-crm (CR6)
	ADD COLUMN written_by text,
	ADD COLUMN due_on date,        -- of a note; a campaign's follow-up is due on `opened_on`
	ADD CHECK ((campaign IS NULL) <> (note IS NULL));
