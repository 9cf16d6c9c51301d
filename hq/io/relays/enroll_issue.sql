-- include: hq/io/down/settings.sql

-- name: check_zone(time_zone)
{SETTINGS_CHECK_ZONE}

-- name: add_store(code, region, entity, time_zone, cutoff_min)
-- Adds a store, or changes a store that is still new. A null parameter means the default, or no change.
INSERT INTO trib.store AS t (store, code, region, entity, time_zone, cutoff_min, state)
VALUES (trib.node_for(@code), @code, @region::int, coalesce(@entity, 'default'),
	coalesce(@time_zone, trib.chain_zone()), coalesce(@cutoff_min::int, 0), 'new')
ON CONFLICT (code) DO UPDATE
SET region = excluded.region, entity = coalesce(@entity, t.entity), time_zone = coalesce(@time_zone, t.time_zone),
	cutoff_min = coalesce(@cutoff_min::int, t.cutoff_min)
WHERE t.state = 'new' AND (
	-- A store's legal entity cannot change once it has postings.
	coalesce(@entity, t.entity) = t.entity
	OR NOT EXISTS (SELECT FROM trib.posting p WHERE p.store = 0 AND p.party1 = t.store)
)

-- name: end_manager_codes(store)
-- They may have been lost together with the store's earlier code.
UPDATE trib.staff
SET code_hash = NULL
WHERE store = (SELECT store FROM trib.store WHERE code = @store)

-- name: set_contact(store, name, name_en, phone)
{SETTINGS_SET_CONTACT}

-- name: add_region(region, name)
-- Adds a region, or renames a region that is still new.
INSERT INTO trib.region AS r (region, name, state)
VALUES (@region::int, coalesce(@name, 'region ' || @region), 'new')
ON CONFLICT (region) DO UPDATE
SET name = coalesce(@name, r.name)
WHERE r.state = 'new'

-- name: expire_codes(region, store)
-- Ends the unused codes of a store, or those of the region's relay if @store is null.
UPDATE trib.enroll_code c
SET expires_at = now()
WHERE used_at IS NULL AND expires_at > now() AND CASE
	WHEN @store::text IS NULL THEN c.store IS NULL AND c.region = @region::int
	ELSE c.store = (SELECT store FROM trib.store WHERE code = @store)
END

-- name: add_code(code_id, secret, region, store, reason, valid_ms)
-- The database's clock sets the end, because that clock will also judge it.
INSERT INTO trib.enroll_code (code_id, secret, region, store, reason, expires_at)
VALUES (@code_id::bytea, @secret::bytea, @region::int, (SELECT store FROM trib.store WHERE code = @store), @reason,
	now() + @valid_ms::bigint * interval '1 millisecond')
