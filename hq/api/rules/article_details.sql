-- include: hq/io/db/fragments.sql

-- fragment: DETAILS
-- The row `d` of trib.article_detail as JSON.
jsonb_strip_nulls(jsonb_build_object('sku', d.sku, 'description', d.description, 'picture', d.picture))

-- name: set_article_details(sku, description, small, large)
-- A null argument leaves its column, and an empty one clears it.
WITH given AS (
	SELECT nullif(decode(@small::text, 'base64'), '') AS small, nullif(decode(@large::text, 'base64'), '') AS large
)
INSERT INTO trib.article_detail AS d (sku, description, picture, small, large)
SELECT @sku::text, nullif(@description::text, ''), left(encode(sha256(small || large), 'hex'), 32), small, large
FROM given, {DURABLY}
ON CONFLICT (sku) DO UPDATE
SET description = CASE WHEN @description IS NULL THEN d.description ELSE excluded.description END,
	picture = CASE WHEN @small IS NULL THEN d.picture ELSE excluded.picture END,
	small = CASE WHEN @small IS NULL THEN d.small ELSE excluded.small END,
	large = CASE WHEN @small IS NULL THEN d.large ELSE excluded.large END
RETURNING {DETAILS};

-- name: look_up_articles(skus)
SELECT jsonb_build_object('items', coalesce(jsonb_agg({DETAILS}), '[]'))
FROM trib.article_detail d
WHERE d.sku IN (SELECT jsonb_array_elements_text(@skus::jsonb)) AND (description IS NOT NULL OR picture IS NOT NULL);

-- name: article_picture(hash, size)
SELECT jsonb_build_object(
	'jpeg', replace(encode(CASE @size::text WHEN 'large' THEN large ELSE small END, 'base64'), chr(10), '')
)
FROM trib.article_detail
WHERE picture = @hash::text
LIMIT 1;

-- name: reserve_article_numbers(count)
-- They begin at 100001. Numbers from 9000000 on are probably barcodes, or mistyped. An empty row reserves the last one.
INSERT INTO trib.article_detail (sku)
SELECT (greatest(max(sku::int), 100000) + @count::int)::text
FROM (
	SELECT id FROM trib.display_name WHERE kind = 'article'
	UNION ALL
	SELECT substr(object, length('article:') + 1) FROM trib.rule_change WHERE starts_with(object, 'article:')
	UNION ALL
	SELECT sku FROM trib.article_detail
) used (sku)
WHERE sku ~ '^[0-8]?[0-9]{1,6}$'
RETURNING jsonb_build_object('sku', (sku::int - @count::int + 1)::text);
