-- name: read(caller, uuids, purpose)
-- columns: account, changes, today
-- Counts the accounts against the quota `contacts`, and returns their members in the same order. There is no row if
-- they do not fit.
SELECT trib.root(a.account), trib.member_of(a.account), (SELECT trib.chain_today())
FROM unnest(@uuids::uuid[]) WITH ORDINALITY a(account, no)
WHERE (SELECT trib.take_contacts(@caller, cardinality(@uuids::uuid[]), @purpose))
ORDER BY a.no;

-- name: read_names(uuids)
-- The columns of `read` without `today`, and without counting.
SELECT trib.root(a.account), trib.member_of(a.account)
FROM unnest(@uuids::uuid[]) WITH ORDINALITY a(account, no)
ORDER BY a.no;

-- name: reveal(caller, account, store)
-- columns: account, changes, refusal
-- Counts an account against the store's quota `revealed_phones`, and against `contacts`, because trib-crm could name
-- any store. `refusal` is the quota that is used up. There is no row for an unknown store.
SELECT @account::uuid, trib.member_of(@account::uuid), CASE
	WHEN NOT trib.quota_take('revealed_phones', 'store', s.code, 1, @account::uuid::text) THEN 'revealed_phones'
	WHEN NOT trib.take_contacts(@caller, 1, 'service') THEN 'contacts'
END
FROM trib.store s
WHERE s.code = @store AND s.store <> 0;
