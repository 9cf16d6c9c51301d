-- name: plan_collecting(gateway, merchant, former_merchant, entities)
-- The terms about a merchant's legal entities: `entities`, which are by default those that it or the merchant that it
-- replaces has now; `former_entities`; and `taken_from`, the other merchants that lose one.
WITH present AS (
	SELECT ARRAY(
		SELECT unnest(collects_for)
		FROM trib.merchant
		WHERE channel = @gateway AND merchant IN (@merchant, @former_merchant)
	) AS entities
), wanted AS (
	SELECT CASE
		WHEN @merchant::text IS NULL THEN '{}'
		WHEN @entities::jsonb IS NULL THEN present.entities
		ELSE ARRAY(SELECT DISTINCT jsonb_array_elements_text(@entities::jsonb) ORDER BY 1)
	END AS entities
	FROM present
)
SELECT json_build_object(
		'entities', wanted.entities,
		'former_entities', present.entities,
		'taken_from', ARRAY(
			SELECT merchant
			FROM trib.merchant
			WHERE channel = @gateway AND merchant <> @merchant AND collects_for && wanted.entities
		)
	),
	CASE WHEN NOT wanted.entities <@ (present.entities || ARRAY(SELECT entity FROM trib.store)) THEN
		'no_such_entity'
	END AS error
FROM present, wanted;

-- name: find_merchant(gateway, merchant)
SELECT id
FROM trib.merchant
WHERE channel = @gateway AND merchant = @merchant;
