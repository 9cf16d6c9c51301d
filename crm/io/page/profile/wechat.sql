-- name: find_link(openid, at)
-- columns: id, account
SELECT id, account
FROM crm.sign_in
WHERE recipient = @openid AND stamp = book.credential_stamp(account) AND at > @at::timestamptz - interval '180 days'

-- name: open_linked_session(link, cookie, number, at, address, mac)
-- Does nothing if the link has ended meanwhile.
WITH used AS (
	UPDATE crm.sign_in
	SET at = @at::timestamptz
	WHERE id = @link::bigint AND stamp = book.credential_stamp(account)
	RETURNING account
)
INSERT INTO crm.session (token, recipient, account, ends_at, last_decision, is_by_wechat, account_mac)
SELECT @cookie::bytea, @number::bytea, account, @at::timestamptz + interval '30 days', book.last_card_decision(), true,
	@mac::bytea
FROM used
RETURNING crm.log_sign_in(account, 'wechat', @address::text, @at::timestamptz)
