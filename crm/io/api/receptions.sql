-- name: list(store, revoked)
-- @store may be null.
SELECT jsonb_build_object('items', coalesce(jsonb_agg(crm.reception_json(r) ORDER BY store, name), '[]'))
FROM crm.reception r
WHERE store = coalesce(@store, store) AND id <> ALL (@revoked::uuid[])

-- name: add(store, name, hash, revoked, caller, url, now)
SELECT answer || jsonb_build_object('url', @url || '/reception'), error
FROM crm.add_reception(@store, @name, decode(@hash, 'hex'), @revoked::uuid[], @caller, @now::timestamptz)

-- name: find(store, name)
SELECT id FROM crm.reception WHERE store = @store AND name = @name

-- name: remove(id)
DELETE FROM crm.reception WHERE id = @id::uuid
