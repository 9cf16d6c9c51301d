-- name: queued_card(account, card, is_shown, queued_ms)
-- columns: refusal, has_pin, pin_sealed, pin_account, is_earlier_pin
SELECT refusal, has_pin, pin_sealed, pin_account, is_earlier_pin
FROM trib.queued_card(@account, @card, @is_shown, to_timestamp(@queued_ms::int8 / 1000.0))
