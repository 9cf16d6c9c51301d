-- The names of entry kinds, day totals and ledger accounts become tables: a new one is one INSERT.

CREATE TABLE trib.kind (kind smallint PRIMARY KEY, name text NOT NULL UNIQUE);
INSERT INTO trib.kind SELECT n, name FROM generate_series(1, 255) n, trib.kind_name(n::smallint) name
	WHERE name <> 'unknown';

-- Reports call it for each entry, and their logins cannot read the table. So the function is written anew
-- from the table whenever that changes.
CREATE FUNCTION trib.write_names() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE
	cases text;
BEGIN
	EXECUTE format('SELECT string_agg(format(''WHEN %%s THEN %%L'', n, name), '' '' ORDER BY n)'
		' FROM trib.%I AS t(n, name)', TG_TABLE_NAME) INTO cases;
	EXECUTE format('CREATE OR REPLACE FUNCTION trib.%I(%I smallint) RETURNS text LANGUAGE sql IMMUTABLE AS %L',
		TG_TABLE_NAME || '_name', TG_ARGV[0], format('SELECT CASE $1 %s ELSE ''unknown'' END', cases));
	RETURN NULL;
END $$;
CREATE TRIGGER names AFTER INSERT ON trib.kind EXECUTE FUNCTION trib.write_names('kind');

CREATE TABLE trib.total_kind (LIKE trib.kind INCLUDING ALL);
INSERT INTO trib.total_kind SELECT n, name FROM generate_series(1, 255) n, trib.total_kind_name(n::smallint) name
	WHERE name <> 'unknown';
CREATE TRIGGER names AFTER INSERT ON trib.total_kind EXECUTE FUNCTION trib.write_names('kind');

CREATE TABLE trib.ledger_account (LIKE trib.kind INCLUDING ALL);
INSERT INTO trib.ledger_account SELECT n, name
	FROM generate_series(1, 255) n, trib.ledger_account_name(n::smallint) name WHERE name IS NOT NULL;
CREATE TRIGGER names AFTER INSERT ON trib.ledger_account EXECUTE FUNCTION trib.write_names('a');
