-- schema: 738971a1f292dd8dcb744e0d97cc2dae69d90fecdef066deb7f17c9a98b21ed0
-- The stores that have opened an existing account with a member (IC11). Each keeps that record, whether or not HQ has
-- accepted it.
CREATE TABLE trib.second_opening (
	account uuid NOT NULL,
	store integer NOT NULL,
	had_member boolean NOT NULL,   -- the account had a member then, whose record HQ may not have received yet
	PRIMARY KEY (account, store)
);
