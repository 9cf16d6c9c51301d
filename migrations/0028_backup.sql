-- What trib-backup tells of its work on the second machine, for the doctor. It has one row.
CREATE TABLE trib.backup (
	base_at timestamptz,           -- the newest base backup; null: there is none
	trial_at timestamptz,          -- the newest trial restore,
	trial_error text               -- and why it failed
);
INSERT INTO trib.backup DEFAULT VALUES;
