-- name: count_block(caller, account)
-- Without this quota, whoever breaks into trib-crm could block all cards of the chain (CR1).
SELECT trib.quota_take('page_blocks', 'user', @caller, 1, @account::uuid::text)
