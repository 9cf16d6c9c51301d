-- fragment: LIMIT_CHANGE
-- Sets the away limit of @subject, which is a store's code or '' for the chain, to @away_limit. Records @reason.
WITH u AS (
	UPDATE trib.store
	SET away_limit = @away_limit::int8
	WHERE CASE store WHEN 0 THEN '' ELSE code END = @subject
	RETURNING store
), i AS (
	INSERT INTO trib.limit_change (store, away_limit, reason)
	SELECT store, @away_limit::int8, @reason
	FROM u
)
SELECT jsonb_build_object('changed', count(*))
FROM u
