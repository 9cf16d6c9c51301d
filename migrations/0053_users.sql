-- schema: c8f6469fd4eb9a03fd2e1f031a41db31287356ab0e80c6a2400eef88b33d4bca
-- What HQ needs to verify a user's row (IC14). `trib-hq` signs the existing rows at its first start.
ALTER TABLE trib.person
	ADD version bigint NOT NULL DEFAULT 0,       -- rises with each change of the row
	ADD mac bytea,                               -- of all other columns, except created_at
	ALTER token_hash DROP NOT NULL,              -- null: the user has no token
	DROP CONSTRAINT person_token_hash_key;       -- HQ finds tokens in its memory

-- Invitations (IC13), and the second factor.
ALTER TABLE trib.person
	ADD invitation_hash bytea,
	ADD invitation_ends_ms bigint NOT NULL DEFAULT 0,
	ADD totp_secret bytea,                       -- sealed
	ADD totp_step bigint NOT NULL DEFAULT 0,     -- of the last code that was used
	ADD recovery_hashes bytea;                   -- of the recovery codes; zeros in place of a used one
