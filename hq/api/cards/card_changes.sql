-- name: card_changes(cursor, limit, user, days, account, store)
-- A page of the card changes of the last @days days, oldest first. @user, @account and @store are filters, and may be
-- null. @user is a till's operator, or one of the users at HQ. An account stands for all that were merged with it.
-- IC16 It has the changes at tills and at HQ.
SELECT decision, json_build_object(
	'at', trib.rfc3339(at),
	'store', store, 'lane', lane, 'operator', operator,
	'users', users, 'reason', reason,
	'action', action,
	'account', trib.format_account(account),
	'card_no_masked', card_no_masked
)
FROM book.card_change
WHERE decision > @cursor::int8
	AND (@user::text IS NULL OR operator = @user OR @user = ANY (string_to_array(users, ', ')))
	AND at > now() - @days::int4 * interval '1 day'
	AND (@account::uuid IS NULL OR account IN (SELECT unnest(trib.kin(@account))))
	AND (@store::text IS NULL OR store = @store)
ORDER BY decision
LIMIT @limit::int4;
