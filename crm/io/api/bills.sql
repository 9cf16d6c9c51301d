-- name: ask_for_bills(merchants, day)
SELECT json_build_object('count', crm.ask_for_bills(@merchants::jsonb, @day::date))
