-- name: read_customer(account, numbers, store, suggests, shows_gifts)
-- What the menu shows of its customer. @account may be null, and @numbers are the orders of a guest's cookie.
SELECT jsonb_build_object(
	'last', (
		SELECT jsonb_build_object('number', number, 'lines', lines)
		FROM crm.online_order
		WHERE (account = ANY ((SELECT book.kin(@account::uuid))::uuid[]) OR number = ANY (@numbers::text[]))
			AND store = @store::text AND txn IS NOT NULL AND NOT is_gift
		ORDER BY created_at + interval '0' DESC -- not by the index of all orders
		LIMIT 1
	),
	'usual', CASE WHEN @account IS NOT NULL AND @suggests::bool THEN book.usual_articles(@account) END,
	'is_off', @account IS NOT NULL AND NOT crm.wants_suggestions(book.kin(@account)),
	'points', CASE WHEN @account IS NOT NULL AND @shows_gifts::bool
		THEN book.member_page(@account, current_date)->'points'
	END
)
