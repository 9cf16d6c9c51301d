-- name: open_session(cookie, number, shell_user, at)
-- A session that does not get an account ends after an hour. `shell_user` is null after an SMS code.
INSERT INTO crm.session (token, recipient, shell_user, ends_at, last_decision)
VALUES (@cookie, @number, @shell_user, @at::timestamptz + interval '1 hour', book.last_card_decision())

-- name: accounts(cookie, found, at)
-- columns: known, unproved, pairs
-- Sorts the accounts that HQ has found for a number. `known` is the one to which the number has last signed in, in hex,
-- or null; it may also be one that the number has opened, and that the books do not have yet. `unproved` are those that
-- it has neither signed in to nor disowned, as a uuid[] or null. `pairs` has their pairs in hex, without separators.
SELECT encode(uuid_send(coalesce(
		(array_agg(account ORDER BY signed_in_at DESC) FILTER (WHERE signed_in_at IS NOT NULL))[1],
		(
			SELECT i.account
			FROM crm.earlier_sign_ins(@cookie) i
			WHERE NOT EXISTS (SELECT FROM book.member_figures(ARRAY[book.remaining_account(i.account)]))
			LIMIT 1
		)
	)), 'hex'),
	array_agg(account) FILTER (WHERE signed_in_at IS NULL AND NOT is_disowned),
	string_agg(encode(pair, 'hex'), '') FILTER (WHERE signed_in_at IS NULL AND NOT is_disowned)
FROM crm.accounts_of(@cookie, @found, @at)

-- name: claim_registration(number, day, shell_user)
-- Returns whether the number's first registration of this day has come in the same way. `shell_user` is empty after an
-- SMS code.
INSERT INTO crm.registration AS r (day, recipient, shell_user)
VALUES (@day, @number, @shell_user)
ON CONFLICT (day, recipient) DO UPDATE SET shell_user = r.shell_user
RETURNING r.shell_user = @shell_user

-- name: log_wrong_code(number, address, at)
-- The page asks HQ for accounts only after the right code. So this logs for those to which the number has signed in.
SELECT crm.log_sign_in(known.account, 'wrong_code', @address::text, @at::timestamptz)
FROM (
	SELECT DISTINCT book.remaining_account(i.account)
	FROM crm.sign_in i
	WHERE i.recipient = @number AND i.account IS NOT NULL
) known(account)

-- name: log_wrong_proof(accounts, address, at)
-- `accounts` is a JSON array.
SELECT crm.log_sign_in(account::uuid, 'wrong_proof', @address::text, @at::timestamptz)
FROM jsonb_array_elements_text(@accounts::jsonb) account
