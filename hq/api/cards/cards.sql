-- name: next_block(caller, account, card_last4)
-- columns: card_id, fits
-- One of the account's active cards (state 0) whose masked number ends so, or any if @card_last4 is null. Without the
-- quota, whoever breaks into trib-crm could block all cards of the chain (CR1).
SELECT replace(card::text, '-', ''), trib.quota_take('page_blocks', 'user', @caller, 1, @account::uuid::text)
FROM trib.cards_of(@account::uuid)
WHERE state = 0 AND (@card_last4::text IS NULL OR right(masked, 4) = @card_last4)
LIMIT 1
