-- name: export_segment(conditions)
-- The columns are those of `columns` in segment_export.c.
SELECT trib.format_account(account), stage, round(100 * risk), is_big, is_dormant, visits, last_visit,
	coalesce(last_store, home_store), tier, array_to_string(tags, ', '), spend, balance, points
FROM trib.segment_members(@conditions::jsonb)
ORDER BY spend DESC, account

-- name: is_crm_loading()
SELECT trib.is_crm_loading()
