-- name: has_asked(account)
SELECT EXISTS (SELECT FROM crm.follow_up WHERE account = @account AND request = 'erasure' AND closed_at IS NULL)
