-- name: me(account, at)
-- Returns crm.first_page(), with what decides the rows of "Me". A member keeps the row of what they already have, even
-- if the chain no longer offers it.
SELECT crm.first_page(@account::uuid, @at::timestamptz) || jsonb_build_object(
	'packages', book.packages_left(@account::uuid),
	'has_appointments', EXISTS (SELECT FROM crm.appointment WHERE account = ANY (kin)),
	'has_renewal', EXISTS (
		SELECT FROM crm.subscription WHERE account = ANY (kin) AND state = 'active' AND NOT crm.is_cancelled(id)
	),
	'offers_renewals', crm.offers_renewals()
)
FROM book.kin(@account::uuid) kin
