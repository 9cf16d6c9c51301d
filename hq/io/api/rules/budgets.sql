-- name: budgets(rule, store)
-- The answer to `GET /v1/budgets`. Each filter may be null. There is no row if there is no such store.
SELECT jsonb_build_object('as_of', trib.rfc3339(now()), 'items', coalesce((
	SELECT jsonb_agg(to_jsonb(b) - 'is_current' ORDER BY b.rule, b.store)
	FROM book.budget b
	WHERE b.is_current AND b.rule = coalesce(@rule::text, b.rule) AND b.store = coalesce(@store::text, b.store)
), '[]'))
WHERE @store::text IS NULL OR EXISTS (SELECT FROM trib.store WHERE code = @store::text)
