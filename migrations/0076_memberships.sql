-- schema: 27af43cefffb41884bab85813e62d187e983bdef370d3554dc74f98f3ae67969
-- Paid memberships. Ingest writes both tables; schema/75_memberships.sql reads them.

-- Each booked sale of a membership, with the days that its entry records.
CREATE TABLE trib.membership (
	account uuid NOT NULL,
	plan text NOT NULL,
	tier text NOT NULL,
	store integer NOT NULL,
	incarnation integer NOT NULL,
	seq bigint NOT NULL,
	business_day date NOT NULL,
	posting_day date NOT NULL,
	first_day date NOT NULL,
	last_day date NOT NULL CHECK (last_day >= first_day),
	gives_tier boolean NOT NULL,
	paid bigint NOT NULL CHECK (paid > 0),
	rate_num bigint NOT NULL,      -- the sale's points rate
	rate_den bigint NOT NULL,
	PRIMARY KEY (store, incarnation, seq)
);
CREATE INDEX ON trib.membership (account);

-- Each booked refund of such a sale, and each reversal of a refund.
CREATE TABLE trib.membership_refund (
	store integer NOT NULL,
	incarnation integer NOT NULL,
	seq bigint NOT NULL,
	business_day date NOT NULL,
	posting_day date NOT NULL,
	of_store integer NOT NULL,
	of_incarnation integer NOT NULL,
	of_seq bigint NOT NULL,
	amount bigint NOT NULL,        -- below 0: a reversal
	refund_incarnation integer NOT NULL, -- the refund that this entry is, or undoes
	refund_seq bigint NOT NULL,
	PRIMARY KEY (of_store, of_incarnation, of_seq, store, incarnation, seq)
);
