-- name: list_templates()
SELECT json_build_object('items', coalesce(json_agg(json_build_object(
	'id', id, 'name', definition->'name', 'class', class,
	'channels', ARRAY(SELECT c FROM unnest('{sms, mail, wechat}'::text[]) c WHERE definition ? c),
	'sms_template', definition->'sms'->'template',
	'created_by', created_by, 'created_at', crm.rfc3339(created_at)
) ORDER BY id COLLATE "C"), '[]'))
FROM crm.template;

-- name: show_template(template)
SELECT definition FROM crm.template WHERE id = @template;

-- name: add_template(request_body, caller)
SELECT @request_body::jsonb, crm.save_template(@request_body::jsonb, @caller) AS error;

-- name: list_messages(account, campaign, state, cursor, limit, now, policy)
-- A page of messages, the newest first. A null filter matches all. A message that waits for its hours is not updated
-- for that, so its reason is computed here. A merge moves no message, so @account stands for its kin too.
WITH page AS (
	SELECT *, row_number() OVER (ORDER BY id DESC) > @limit::integer AS is_beyond
	FROM crm.outbox
	WHERE account IS NOT NULL AND id < coalesce(nullif(@cursor::int8, 0), 1e18::int8)
		AND (@account::uuid IS NULL OR account = ANY ((SELECT book.kin(@account))::uuid[]))
		AND (@campaign::text IS NULL OR campaign = @campaign)
		AND (@state::text IS NULL OR state = @state)
	ORDER BY id DESC
	LIMIT @limit::integer + 1
)
SELECT json_build_object(
	'items', coalesce(json_agg(json_build_object(
		'id', id, 'created_at', crm.rfc3339(created_at), 'account', crm.format_account(account),
		'class', class, 'campaign', campaign, 'campaign_name', crm.campaign_name(campaign),
		'template', template,
		'template_name', (SELECT t.definition->>'name' FROM crm.template t WHERE t.id = template),
		'channel', channel, 'state', state,
		'reason', CASE
			WHEN state = 'queued' AND due_at <= @now AND NOT at_any_hour
				AND NOT crm.is_in_hours(class, @now, @policy) THEN 'hours'
			WHEN state = 'queued' AND @policy::jsonb->'held'->coalesce(channel, channels[1]) ? template
				THEN 'template_held'
			ELSE reason
		END,
		'ended_at', crm.rfc3339(ended_at)
	) ORDER BY id DESC) FILTER (WHERE NOT is_beyond), '[]'),
	'next', CASE WHEN bool_or(is_beyond) THEN (min(id) FILTER (WHERE NOT is_beyond))::text END
)
FROM page;

-- name: queue_test(caller, account, template, channel, parameters, now)
SELECT json_build_object('id', message_id, 'state', 'queued'), error
FROM crm.queue_test(@caller, @account, @template, @channel, @parameters, @now);
