-- name: remaining_account(account)
-- The account into which this one was merged, or else this one. An unknown account gives no row.
SELECT trib.format_account(coalesce(merged_into, account))
FROM trib.account
WHERE account = @account::uuid;
