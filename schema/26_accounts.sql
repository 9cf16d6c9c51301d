CREATE OR REPLACE FUNCTION trib.root(of uuid) RETURNS uuid LANGUAGE plpgsql STABLE AS $$
BEGIN
	RETURN coalesce((SELECT merged_into FROM trib.account WHERE account = of), of);
END $$;

-- All accounts that have become one with it, and itself.
CREATE OR REPLACE FUNCTION trib.kin(of uuid) RETURNS uuid[] LANGUAGE plpgsql STABLE AS $$
DECLARE
	root uuid := trib.root(of);
BEGIN
	RETURN root || ARRAY(SELECT account FROM trib.account WHERE merged_into = root);
END $$;

CREATE OR REPLACE FUNCTION trib.account_of(hash uuid) RETURNS uuid LANGUAGE plpgsql STABLE AS $$
BEGIN
	RETURN trib.root(coalesce((SELECT account FROM trib.card_state WHERE card = hash), hash));
END $$;
