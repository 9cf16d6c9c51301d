-- name: pair(code, token, revoked, at, address)
-- No row: there is no such code, or another browser has used it, or it has expired.
UPDATE crm.reception
SET code = NULL, token = @token, address = @address
WHERE (code = @code OR token = @token) AND code_ends_at > @at::timestamptz AND id <> ALL (@revoked::uuid[])
RETURNING id

-- name: use(token, revoked, is_post, at, address)
-- columns: device, may_post
SELECT device, may_post FROM crm.use_reception(@token, @revoked::uuid[], @is_post, @at::timestamptz, @address)
