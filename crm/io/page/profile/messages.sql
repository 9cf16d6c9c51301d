-- name: opt_outs(account, number, mail, former)
-- columns: marketing, service
-- Whether the member has opted out of each class. @former is a JSON array. @account and @mail may be null.
SELECT crm.has_opted_out(@account, hashes, former, 'marketing'), crm.has_opted_out(@account, hashes, former, 'service')
FROM (
	SELECT ARRAY[@number::bytea, @mail::bytea] AS hashes,
		ARRAY(SELECT jsonb_array_elements_text(@former::jsonb)::bytea) AS former
) contacts
