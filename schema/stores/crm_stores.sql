-- The stores as members see them. docs/internals/service/posters.md has the design.

-- Returns the stores that have had a host, except ONLINE; or only the one with the code `of`, unless that is null. A
-- store that waits for its next host is open. Returns nothing unless the login sees the whole chain (B12).
CREATE OR REPLACE FUNCTION book.premises(of text)
RETURNS TABLE (code text, names jsonb, address text, phone text, is_open boolean, city text, hours int2[])
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error AS $$
	SELECT s.code, trib.name_of(s)::jsonb, s.address, s.phone, s.state <> 'closed', s.city, s.hours
	FROM trib.store s
	WHERE s.store > 0 AND s.state <> 'new' AND s.code <> 'ONLINE' AND s.code = coalesce(of, s.code)
		AND (SELECT trib.sees_chain())
$$;
