-- What HQ needs to verify a user's row (IC14). `trib-hq` signs the existing rows at its first start.
ALTER TABLE trib.person
	ADD version bigint NOT NULL DEFAULT 0,       -- rises with each change of the row
	ADD mac bytea,                               -- of all other columns, except created_at
	ALTER token_hash DROP NOT NULL,              -- null: the user has no token
	DROP CONSTRAINT person_token_hash_key;       -- HQ finds tokens in its memory
