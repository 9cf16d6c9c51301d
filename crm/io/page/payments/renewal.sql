-- name: own(account, others, number, now)
-- `offers` are what @account can subscribe to, with `today`. `items` are the subscriptions of @account and of @others
-- that have not ended, or else the last one. Each account may be null. Offers need the four templates.
-- `items` also has a subscription whose next charge was announced to @number, which may be null. A merge or an edit may
-- have replaced that number since (RN5).
SELECT jsonb_build_object(
	'today', crm.day_number(@now::timestamptz::date),
	'is_set_up', crm.offers_renewals(),
	'offers', CASE WHEN crm.missing_renewal_templates() = '{}'
		THEN ARRAY(SELECT crm.renewal_offers(@account::uuid, @now::timestamptz::date))
	END,
	'notice', (SELECT definition FROM crm.template WHERE id = 'renewal-notice'),
	'items', ARRAY(
		SELECT jsonb_build_object(
			'id', s.id, 'plan', s.plan, 'method', s.method, 'price', s.price, 'months', s.months,
			'due_on', s.due_on, 'ids_to_cancel', crm.ids_to_cancel(s.id),
			'is_on_sale', (s.plan, s.tier)
				IN (SELECT id, tier FROM book.membership_plans() WHERE price > 0),
			'state', CASE WHEN crm.is_cancelled(s.id) THEN 'ended' ELSE s.state END, 'reason', s.reason,
			'name', coalesce((SELECT name FROM book.membership_plans() WHERE id = s.plan), s.plan),
			'failure', (
				SELECT CASE WHEN outcome IN ('failed', 'refunded') THEN coalesce(reason, '') END
				FROM crm.renewal_attempt
				WHERE subscription = s.id AND paid_until = s.paid_until
				ORDER BY at DESC
				LIMIT 1
			)
		)
		FROM (
			SELECT *, row_number() OVER (ORDER BY agreed_at DESC) AS no
			FROM crm.subscription
			WHERE account = ANY (ARRAY(
				SELECT unnest(book.kin(a))
				FROM unnest(@others::uuid[] || @account::uuid) a WHERE a IS NOT NULL
			)) OR id = ANY (ARRAY(
				SELECT n.id
				FROM crm.outbox o
				JOIN crm.subscription n ON n.account = o.account AND n.notice = o.id
				WHERE o.recipient = @number::bytea
			))
		) s
		WHERE s.state <> 'ended' OR no = 1
		ORDER BY no
	)
)

-- name: ask_again(account, now)
-- The member has come back from the gateway's page.
UPDATE crm.subscription
SET is_doubted = true, due_at = @now::timestamptz, version = version + 1
WHERE account = @account::uuid AND state = 'pending' AND step IS NULL
	AND coalesce(checked_at, agreed_at) < @now::timestamptz - interval '3 seconds'
