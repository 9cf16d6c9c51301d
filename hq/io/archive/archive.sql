-- name: look
-- columns: waiting_days
-- Returns a row if there is an archive.
SELECT coalesce((
	SELECT greatest(extract(day FROM now() - copied_at), 0)::int8
	FROM trib.archive_copy
	WHERE NOT is_archived
	ORDER BY no
	LIMIT 1
), 0)
FROM trib.archive

-- name: probe
-- columns: n_lacking
SELECT trib.probe_archive()

-- name: requeue_reviews
-- columns: n
-- Tries some of the postponed tier reviews again.
WITH taken AS (
	DELETE FROM trib.tier_review_postponed
	WHERE account = ANY (ARRAY(SELECT account FROM trib.tier_review_postponed LIMIT 1000))
	RETURNING account
),
queued AS (
	INSERT INTO trib.tier_review_due (account)
	SELECT account FROM taken
	ON CONFLICT (account) DO NOTHING
)
SELECT count(*) FROM taken

-- name: step
-- columns: has_more
SELECT trib.archive_step()

-- name: fetch(entry)
SELECT trib.fetch_entry(@entry::int8[])
