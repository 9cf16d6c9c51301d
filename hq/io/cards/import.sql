-- name: use_permit(user, store, amount, points)
-- Takes a page's amounts from the user's permit to import. Changes no row if the permit has ended or is too small.
-- @store is null for all stores.
UPDATE trib.import_permit
SET fen = fen - @amount::int8, points = points - @points::int8
WHERE (person, store, action) = (@user, coalesce(@store, ''), 'take_over')
	AND ends > now() AND fen >= @amount::int8 AND points >= @points::int8
