-- name: opt_outs(number, mail)
-- columns: marketing, service
-- Whether the number or the mail address has opted out of each class.
SELECT coalesce(bool_or(class = 'marketing'), false), coalesce(bool_or(class = 'service'), false)
FROM crm.opt_out
WHERE recipient IN (@number, @mail)
