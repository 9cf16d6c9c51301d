-- name: read(who, accounts, purpose)
-- columns: account, sealed_for, changes, today
-- Counts the accounts against the quota `contacts`, and returns their members in the same order. There is no row if
-- they do not fit.
SELECT a.account, r.account AS sealed_for, trib.member_of(r.account), (SELECT trib.chain_today())
FROM unnest(@accounts::uuid[]) WITH ORDINALITY a(account, no)
CROSS JOIN trib.record_account(a.account) r(account)
WHERE (SELECT trib.take_contacts(@who, cardinality(@accounts::uuid[]), @purpose))
ORDER BY a.no;

-- name: read_names(accounts)
-- The columns of `read` without `today`, and without counting.
SELECT a.account, r.account AS sealed_for, trib.member_of(r.account)
FROM unnest(@accounts::uuid[]) WITH ORDINALITY a(account, no)
CROSS JOIN trib.record_account(a.account) r(account)
ORDER BY a.no;

-- name: reveal(who, account, store)
-- columns: account, sealed_for, changes, refusal
-- Counts an account against the store's quota `revealed_phones`, and against `contacts`, because trib-crm could name
-- any store. `refusal` is the quota that is used up. There is no row for an unknown store.
SELECT @account::uuid, r.account AS sealed_for, trib.member_of(r.account), CASE
	WHEN NOT trib.quota_take('revealed_phones', 'store', s.code, 1, @account::uuid::text) THEN 'revealed_phones'
	WHEN NOT trib.take_contacts(@who, 1, 'service') THEN 'contacts'
END
FROM trib.store s, trib.record_account(@account::uuid) r(account)
WHERE s.code = @store AND s.store <> 0;
