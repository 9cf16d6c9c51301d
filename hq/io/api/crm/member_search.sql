-- name: search(who, phone_hash, last4, has_pin)
-- columns: account, is_proved, pin_sealed, refusal
SELECT account, is_proved, pin_sealed, refusal FROM trib.search_for_page(@who, @phone_hash, @last4, @has_pin)

-- name: uncount_guess(who, account)
-- A guess that was right does not count.
DELETE FROM trib.quota_use
WHERE ctid = (
	SELECT ctid
	FROM trib.quota_use
	WHERE quota = 'page_guesses' AND scope = 'user' AND subject = @who AND item = @account
	ORDER BY at DESC
	LIMIT 1
)
