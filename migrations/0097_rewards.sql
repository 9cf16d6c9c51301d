-- The rewards of campaigns: see schema/53_rewards.sql.
INSERT INTO trib.kind VALUES (125, 'rewarded');
INSERT INTO trib.total_kind VALUES (23, 'rewarded');

ALTER TYPE trib.card_item ADD ATTRIBUTE campaign text, ADD ATTRIBUTE call_key text;

-- Each reward that HQ has given. `account` is the one that got it; a merge does not change it.
CREATE TABLE trib.reward (
	no bigint PRIMARY KEY,  -- of its decision
	account uuid NOT NULL,
	given_on date NOT NULL, -- in the chain's time zone
	last_day date,
	bonus bigint NOT NULL,
	points bigint NOT NULL,
	campaign text NOT NULL,
	coupon text,            -- the id of its rule
	key text,               -- of the call that asked for it
	by text                 -- who proposed and approved the campaign
);
CREATE INDEX ON trib.reward (account, campaign);

-- For each campaign, its rows of trib.reward.
CREATE TABLE trib.reward_count (
	campaign text PRIMARY KEY,
	given bigint NOT NULL
);
