-- schema: d2d9588473fab51aee25fe9af417a7499c237b7d4c34783c5757ad51727da885
-- Stock: see schema/89_stock.sql. A `position` is an entry's incarnation * 2^32 + its seq. Quantities are thousandths.
INSERT INTO trib.kind VALUES (49, 'stock');

-- The catalog of the rules in force. `store` is a store's code, or '' in the general row.
CREATE TABLE trib.article (
	sku text,
	store text,
	name text NOT NULL,
	name_en text,
	category text,
	cost bigint, -- of one piece
	is_stocked boolean NOT NULL,
	PRIMARY KEY (sku, store)
);

-- The only row has the version of those rules.
CREATE TABLE trib.article_version (version bigint NOT NULL);
INSERT INTO trib.article_version VALUES (0);

-- What each entry does to each article. A count's `change` is its difference from the level before it.
CREATE TABLE trib.stock_movement (
	store integer,
	business_day date NOT NULL,
	position bigint,
	at timestamptz NOT NULL,
	change bigint NOT NULL,
	counted bigint,
	sku text,
	action text NOT NULL,
	PRIMARY KEY (store, sku, position)
);
CREATE INDEX ON trib.stock_movement (store, sku, position) WHERE action = 'count';
CREATE INDEX ON trib.stock_movement (store, business_day) WHERE action NOT IN ('sale', 'redemption', 'return');

-- The texts of each entry of the kind `stock` that has any.
CREATE TABLE trib.stock_note (
	store integer,
	position bigint,
	operator text,
	approved_by text,
	reason text,
	PRIMARY KEY (store, position)
);

-- The sum of an article's changes, its last count, and the last entry that took it off sale or put it on sale. These
-- positions are 0 if there is no such entry.
CREATE TABLE trib.stock_level (
	store integer,
	level bigint NOT NULL,
	count_position bigint NOT NULL,
	counted_at timestamptz,
	off_sale_position bigint NOT NULL,
	is_off_sale boolean NOT NULL,
	sku text,
	PRIMARY KEY (store, sku)
) WITH (fillfactor = 80);
