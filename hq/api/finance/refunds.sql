-- include: hq/io/db/fragments.sql

-- name: list_refunds(only, store, number, cursor, limit)
SELECT trib.list_refunds(@only::text IS NOT NULL, @store::text, @number::text, @cursor::text, @limit::int4);

-- name: decide_refunds(ids, action, caller, reason, may_decide_alone)
-- columns: count, error, terms, decided, durably
SELECT cardinality(named.ids), d.error, d.terms,
	(
		SELECT json_agg(json_build_object('number', number, 'fen', amount::text))
		FROM trib.refund
		WHERE id = ANY (named.ids)
	) AS decided,
	durably
FROM (SELECT ARRAY(SELECT DISTINCT jsonb_array_elements_text(@ids::jsonb))) named(ids),
	trib.decide_refunds(named.ids, @action::text, @caller::text, @reason::text, @may_decide_alone::bool) d,
	{DURABLY} AS durably;
