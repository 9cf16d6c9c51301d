-- Finding an account after merges and card changes. An account's id is the hash of its first card.
--
-- Invariants
--   B80  account.merged_into names an account that is not merged itself.

-- Returns the id of an account that is written in base32, as account_parse() of common/core/ids.h does. Returns null
-- for any other text. The first 4 bytes of varbit_send() are a length.
CREATE OR REPLACE FUNCTION trib.parse_account(written text) RETURNS uuid LANGUAGE sql STABLE AS $$
	WITH digits AS (
		SELECT i, (strpos('abcdefghijklmnopqrstuvwxyz234567', substr(lower(written), i, 1)) - 1)::bit(5) AS bits
		FROM generate_series(1, 26) i
		WHERE lower(written) ~ '^[a-z2-7]{26}$'
	)
	SELECT encode(substr(varbit_send(string_agg(bits::text, '' ORDER BY i)::varbit::bit(128)), 5), 'hex')::uuid
	FROM digits
$$;

-- trib.parse_account() and trib.format_account() for the logins for reports, which cannot use the schema trib. The
-- views of `book` write an account as a uuid, because only that finds its rows by an index.
CREATE OR REPLACE FUNCTION book.parse_account(written text) RETURNS uuid LANGUAGE sql STABLE
	RETURN trib.parse_account(written);
CREATE OR REPLACE FUNCTION book.format_account(account uuid) RETURNS text LANGUAGE sql IMMUTABLE
	RETURN trib.format_account(account);

-- Returns the account into which `of` was merged, or `of` itself.
CREATE OR REPLACE FUNCTION trib.root(of uuid) RETURNS uuid LANGUAGE plpgsql STABLE AS $$
BEGIN
	RETURN coalesce((SELECT merged_into FROM trib.account WHERE account = of), of);
END
$$;

-- Returns all accounts that were merged together with `of`, including `of`. The surviving account comes first.
CREATE OR REPLACE FUNCTION trib.kin(of uuid) RETURNS uuid[] LANGUAGE plpgsql STABLE AS $$
DECLARE
	root uuid;
BEGIN
	SELECT merged_into INTO root FROM trib.account WHERE account = of;
	root := coalesce(root, of);
	RETURN root || ARRAY(SELECT account FROM trib.account WHERE merged_into = root);
END
$$;

-- Returns whether two accounts are the same, or have been merged together. A walk-in sale and its refunds have no
-- account, so two nulls are the same too.
CREATE OR REPLACE FUNCTION trib.are_kin(one uuid, other uuid) RETURNS boolean LANGUAGE sql STABLE
	RETURN one IS NOT DISTINCT FROM other OR trib.root(one) = trib.root(other);

-- Returns the account that a card pays from now, given the card's hash.
CREATE OR REPLACE FUNCTION trib.account_of(hash uuid) RETURNS uuid LANGUAGE plpgsql STABLE AS $$
BEGIN
	RETURN trib.root(coalesce((SELECT account FROM trib.card_state WHERE card = hash), hash));
END
$$;

-- Returns for each of two flags whether one of these accounts has it.
CREATE OR REPLACE FUNCTION trib.flags_of_any(accounts uuid[], OUT is_taken_over boolean, OUT has_member boolean)
LANGUAGE plpgsql STABLE AS $$
BEGIN
	SELECT bool_or(a.is_taken_over) IS TRUE, bool_or(a.has_member) IS TRUE
	INTO is_taken_over, has_member
	FROM trib.account a
	WHERE a.account = ANY (accounts);
END
$$;
