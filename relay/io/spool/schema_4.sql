-- The principal and bonus of packages. They count in the liability, but not in the account's balance.
ALTER TABLE region_holding ADD COLUMN packages INTEGER NOT NULL DEFAULT 0;
