-- include: hq/io/down/settings.sql

-- name: check_zone(time_zone)
-- Fails if the time zone is unknown.
{SETTINGS_CHECK_ZONE};

-- name: set_settings(store, time_zone, cutoff_min, allows_top_ups, address, city, hours)
-- Changes when a store's business day ends, whether it takes top-ups, and where and when it is open. A null changes
-- nothing. @hours is a JSON array.
UPDATE trib.store
SET time_zone = coalesce(@time_zone, time_zone), cutoff_min = coalesce(@cutoff_min::int, cutoff_min),
	allows_top_ups = coalesce(@allows_top_ups::bool, allows_top_ups),
	address = nullif(coalesce(@address, address), ''), city = nullif(coalesce(@city, city), ''),
	hours = nullif(coalesce(translate(@hours, '[]', '{}')::int2[], hours), '{}')
WHERE code = @store AND store > 0;

-- name: make_settings_due(store)
-- settings.c then sends them to the store.
UPDATE trib.incarnation
SET announced_kinds = NULL
WHERE state = 'active' AND store = (SELECT store FROM trib.store WHERE code = @store);

-- name: set_contact(store, name, name_en, phone)
{SETTINGS_SET_CONTACT};
