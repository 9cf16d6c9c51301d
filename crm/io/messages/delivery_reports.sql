-- name: take_reports(reports, now)
-- columns: template_id, template_name, code, is_early
SELECT template_id, (SELECT definition->>'name' FROM crm.template WHERE id = template_id) AS template_name, code,
	is_early
FROM crm.take_delivery_reports(@reports, @now);
