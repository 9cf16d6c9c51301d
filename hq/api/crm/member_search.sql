-- name: search(caller, phone_hash, has_last4, has_pin)
-- columns: account, cards, pin_sealed, refusal
SELECT account, cards, pin_sealed, refusal FROM trib.search_for_page(@caller, @phone_hash, @has_last4, @has_pin)

-- name: is_member(phone_hash)
-- Anybody can cause this search, so it must not use up a quota that members need.
SELECT json_build_object(
	'items', '[]'::json, 'is_member', EXISTS (SELECT FROM trib.member_change WHERE phone = @phone_hash::bytea)
)

-- name: uncount_guess(caller, account)
SELECT trib.uncount_page_guess(@caller, @account)
