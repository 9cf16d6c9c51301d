-- name: show_caller(caller_store, caller_staff, caller_regions)
SELECT json_build_object('store', @caller_store::text, 'staff', @caller_staff::text, 'scope', @caller_regions::text)
