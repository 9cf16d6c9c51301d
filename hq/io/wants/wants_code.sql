-- name: stamp(account)
-- columns: stamp, account_type
SELECT stamp, account_type FROM trib.code_facts(@account)

-- name: try_code(holder, want, is_right, is_to_pay, account, made_s, order_no, amount, shortfall, needs_grant, most,
--   is_queued)
-- Returns an enum pin_found: 1 right, 2 wrong, 4 refused, 5 used up. Above its low 20 bits, a holder's number has the
-- incarnation less one.
SELECT CASE
	WHEN NOT trib.note_try(trib.store_of(@holder::int4), (@holder >> 20) + 1, @want::int8, @is_right::bool) THEN 4
	WHEN NOT @is_right THEN 2
	WHEN NOT @is_to_pay::bool THEN 1
	WHEN @is_queued::bool AND NOT trib.has_room_for_queued_code(@account, @made_s, trib.store_of(@holder), @amount)
		THEN 4
	WHEN trib.use_code(@account, @made_s, @holder, @order_no, @amount, @shortfall, @needs_grant, @most, @is_queued)
		THEN 1
	ELSE 5
END

-- name: try_authorization(account, key, holder, order_no, amount, shortfall, needs_grant)
-- Returns an enum pin_found, as above.
SELECT CASE
	WHEN trib.use_authorization(@account, @key, @holder, @order_no, @amount, @shortfall, @needs_grant) THEN 1
	ELSE 5
END
