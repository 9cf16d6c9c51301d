-- Version 7 of a store's journal: a box may follow another one.
-- account.points_passed: the part of all that the member ever owed which came from earlier boxes.
ALTER TABLE account ADD COLUMN points_passed INTEGER NOT NULL DEFAULT 0;
