-- name: has_asked(account)
SELECT EXISTS (SELECT FROM crm.tickets_of(@account) WHERE kind = 'erasure' AND state <> 'closed')
