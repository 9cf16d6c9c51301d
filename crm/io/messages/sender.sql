-- name: prepare(now, noted_send_us, is_idle)
-- columns: was_restored, opt_out_bytes, is_year_wrong
SELECT crm.prepare_sending(at, @noted_send_us, @is_idle) AS was_restored, opt_out_bytes, crm.is_year_wrong(at)
FROM crm.sender, CAST(@now AS timestamptz) at;

-- name: due(now, policy, capacity, classes)
-- columns: id, account, class, to_previous
SELECT id, account, class, to_previous
FROM crm.due_messages(@now, @policy, @capacity, @classes)
ORDER BY id
LIMIT 500;

-- name: claim(now, policy, capacity, contacts, noted_send_us, noted_bytes)
-- columns: message_id, its_channel, reference, form, given, name_max, send_us, template_id, template_name, is_retry
SELECT message_id, its_channel, reference, form, given, name_max, send_us, template_id, template_name, is_retry
FROM crm.claim_messages(@now, @policy, @capacity, @contacts, @noted_send_us, @noted_bytes);
