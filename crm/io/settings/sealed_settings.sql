-- name: read_copies()
-- columns: name, sealed
-- A further merchant comes before the chain's, which would otherwise write an older record of it (PV3).
SELECT name, sealed
FROM crm.settings_copy
ORDER BY length(name) DESC;

-- name: write_copies(copies)
INSERT INTO crm.settings_copy (name, sealed)
SELECT key, value
FROM jsonb_each_text(@copies::jsonb)
ON CONFLICT (name) DO UPDATE
SET sealed = excluded.sealed;
