-- name: staff_rights(node, staff)
-- A row for each right of an employee, and one with 'any'. No row: there is no such employee, or they are disabled.
SELECT unnest(rights || 'any'::text)
FROM trib.staff
WHERE store = @node::int4 AND staff = @staff::text AND NOT is_disabled
