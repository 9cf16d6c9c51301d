-- The names that reports show for stored numbers.
--
-- trib.write_names() generates trib.kind_name(), trib.total_kind_name() and trib.ledger_account_name() from the tables
-- trib.kind, trib.total_kind and trib.ledger_account. To add such a name, insert a row in a migration.

-- The trigger `names` on those three tables. After an insert, it generates the function TABLE_name() again, with the
-- names as constants. Reports call that function for each entry, and their logins cannot read the table.
CREATE OR REPLACE FUNCTION trib.write_names() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE
	cases text;
BEGIN
	EXECUTE format('SELECT string_agg(format(''WHEN %%s THEN %%L'', n, name), '' '' ORDER BY n)'
		' FROM trib.%I AS t(n, name)', TG_TABLE_NAME) INTO cases;
	EXECUTE format(
		'CREATE OR REPLACE FUNCTION trib.%I(%I smallint) RETURNS text LANGUAGE sql IMMUTABLE AS %L',
		TG_TABLE_NAME || '_name', TG_ARGV[0], format('SELECT CASE $1 %s ELSE ''unknown'' END', cases));
	RETURN NULL;
END
$$;

-- Returns the name of a till's verb, or null for an unknown number.
CREATE OR REPLACE FUNCTION trib.verb_name(verb smallint) RETURNS text LANGUAGE sql IMMUTABLE AS $$
	SELECT CASE verb
		WHEN 2 THEN 'top_up' WHEN 3 THEN 'sale' WHEN 4 THEN 'refund' WHEN 5 THEN 'redemption'
		WHEN 14 THEN 'stock'
	END
$$;

-- Returns the name of a tender, or '' for none.
CREATE OR REPLACE FUNCTION trib.tender_name(tender integer) RETURNS text LANGUAGE sql IMMUTABLE AS $$
	SELECT CASE tender
		WHEN 1 THEN 'stored_value'
		WHEN 2 THEN 'cash'
		WHEN 3 THEN 'bank_card'
		WHEN 4 THEN 'alipay'
		WHEN 5 THEN 'wechat'
		WHEN 6 THEN 'unionpay'
		WHEN 7 THEN 'other'
		ELSE ''
	END
$$;

-- Returns the name of the unit of a posting or a day total, or '' for none.
CREATE OR REPLACE FUNCTION trib.ledger_unit_name(unit smallint) RETURNS text LANGUAGE sql IMMUTABLE AS $$
	SELECT CASE unit WHEN 1 THEN 'money' WHEN 2 THEN 'bonus' WHEN 3 THEN 'points' WHEN 4 THEN 'uses' ELSE '' END
$$;

-- Returns the name of the unit of a lot, or '' for none. The unit `value` covers both principal and bonus.
CREATE OR REPLACE FUNCTION trib.unit_name(unit smallint) RETURNS text LANGUAGE sql IMMUTABLE AS $$
	SELECT CASE unit WHEN 1 THEN 'value' WHEN 2 THEN 'points' WHEN 3 THEN 'uses' ELSE '' END
$$;

-- Returns a store's code, 'HQ' for node 0, or the number as text if the store is unknown. It is SECURITY DEFINER
-- because report logins call it through views, and may not read trib.store.
CREATE OR REPLACE FUNCTION trib.party_name(node integer)
RETURNS text
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog AS $$
	SELECT CASE
		WHEN node = 0 THEN 'HQ'
		ELSE coalesce((SELECT code FROM trib.store s WHERE s.store = node), node::text)
	END
$$;
