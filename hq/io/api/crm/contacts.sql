-- name: read(who, accounts, purpose)
-- columns: account, sealed_for, changes, today
-- Counts the accounts against the quota `contacts`, and returns their members in the same order. There is no row if
-- they do not fit. An account without a record has that of an account that was merged with it, unless it is forgotten.
SELECT a.account, r.account AS sealed_for, trib.member_of(r.account), (SELECT trib.chain_today())
FROM unnest(@accounts::uuid[]) WITH ORDINALITY a(account, no)
CROSS JOIN LATERAL (
	SELECT CASE
		WHEN EXISTS (SELECT FROM trib.member_change c WHERE c.account = a.account)
			OR EXISTS (SELECT FROM trib.member_forgotten f WHERE f.account = a.account) THEN a.account
		ELSE (
			SELECT c.account
			FROM trib.member_change c
			WHERE c.account = ANY (trib.kin(a.account))
			ORDER BY c.at DESC
			LIMIT 1
		)
	END
) r(account)
WHERE (SELECT trib.take_contacts(@who, cardinality(@accounts::uuid[]), @purpose))
ORDER BY a.no;
