-- name: read(who, accounts, purpose)
-- columns: account, sealed_for, changes, today
-- Counts the accounts against the quota `contacts`, and returns their members in the same order. There is no row if
-- they do not fit.
SELECT a.account, r.account AS sealed_for, trib.member_of(r.account), (SELECT trib.chain_today())
FROM unnest(@accounts::uuid[]) WITH ORDINALITY a(account, no)
CROSS JOIN trib.record_account(a.account) r(account)
WHERE (SELECT trib.take_contacts(@who, cardinality(@accounts::uuid[]), @purpose))
ORDER BY a.no;
