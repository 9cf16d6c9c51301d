# Automatic renewal of memberships.
paths:
  /v1/crm/renewals:
    get:
      operationId: listRenewals
      tags: [CRM]
      summary: List subscriptions, in the order of their ids
      x-title: [查看自动续费, List renewals]
      x-rights: [cards]
      x-flags: [logged]
      x-crm-statement: list_renewals
      parameters:
        - {name: account, in: query, description: Only this member's., schema: {type: string, format: account}}
        - name: view
          in: query
          description: Due within 7 days; by the last attempt's outcome; or ended, for any reason.
          schema: {type: string, enum: [due, paid, failed, pending, cancelled]}
        - name: cursor
          in: query
          schema:
            type: string
            minLength: 1
            maxLength: 32
            pattern: ^(0|[0-9a-f]{32})$
            x-hint: [须为上一页的 next, must be `next` of the page before]
            default: '0'
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 100}}
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                required: [items, next]
                properties:
                  items: {type: array, items: {$ref: '#/components/schemas/Subscription'}}
                  next: {type: [string, 'null']}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/renewals/{id}:
    get:
      operationId: showRenewal
      tags: [CRM]
      summary: Show a subscription with its notices and attempts
      x-title: [查看自动续费详情, See a subscription]
      x-rights: [cards]
      x-flags: [logged]
      x-crm-statement: show_renewal
      parameters: [{name: id, in: path, required: true, schema: {type: string, minLength: 1, maxLength: 64}}]
      responses:
        '200':
          description: Done.
          content: {application/json: {schema: {$ref: '#/components/schemas/SubscriptionDetails'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/accounts/{account}/renewals/{id}/cancel:
    post:
      operationId: cancelRenewal
      tags: [CRM]
      summary: Cancel a member's automatic renewal
      description: The paid period stays. A subscription that has ended does not change.
      x-title: [取消自动续费, Cancel a renewal]
      x-rights: [change_cards]
      x-flags: [unverified]
      x-crm-handler: call_cancel_renewal
      parameters:
        - {$ref: '#/components/parameters/accountInPath'}
        - {name: id, in: path, required: true, schema: {type: string, minLength: 1, maxLength: 64}}
      requestBody:
        required: true
        content: {application/json: {schema: {type: object, properties: {}, additionalProperties: false}}}
      responses:
        '200':
          description: Done.
          content: {application/json: {schema: {$ref: '#/components/schemas/SubscriptionDetails'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/renewal-setup:
    get:
      operationId: getRenewalSetup
      tags: [CRM]
      summary: Show the settings of renewals, and what they still need
      description: '`POST /v1/crm/settings/renewals` changes these settings.'
      x-rights: [cards]
      x-crm-handler: call_show_renewal_setup
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                required: [is_on, plans, renewal_plans, methods, notice_days, wechat_pay_templates, missing]
                properties:
                  is_on: {type: boolean, description: Members can subscribe to at least one plan.}
                  plans:
                    type: array
                    description: Those that `ONLINE` sells now.
                    items:
                      type: object
                      required: [id, name, price, is_chosen]
                      properties:
                        id: {type: string}
                        name: {type: string}
                        price: {type: integer}
                        is_chosen: {type: boolean}
                  renewal_plans: {type: [string, 'null'], description: "The chosen plans' ids, with commas. Null: all."}
                  methods: {type: array, items: {type: string, enum: [stored_value, wechat, alipay, external]}}
                  notice_days: {type: integer}
                  wechat_pay_templates:
                    type: [string, 'null']
                    description: Such as `gold-month=12535, gold-year=12536`.
                  missing:
                    type: array
                    items:
                      type: object
                      required: [need]
                      properties:
                        need:
                          type: string
                          enum: [plan, online, member_page, template, choice, balance, wechat_pay, alipay,
                            wechat_template, wechat_limit, alipay_limit, webhook]
                        plan: {type: string}
                        template: {type: string}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/renewal-check:
    get:
      operationId: checkRenewals
      tags: [CRM]
      summary: Compare subscriptions, notices, attempts, payments and the books
      x-title: [核对自动续费, Check the renewals]
      x-rights: [cards]
      x-flags: [logged]
      x-crm-handler: call_check_renewals
      parameters:
        - name: days
          in: query
          description: Compare the charges and sales of so many days; 35 by default.
          schema: {type: integer, minimum: 1, maximum: 3660, default: 35}
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/RenewalCheck'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

webhooks:
  renewal.due:
    post:
      operationId: deliverRenewalDue
      tags: [CRM]
      summary: trib-crm asks your system to renew a membership
      description: >-
        This is an `event`, with its headers and retries. Charge `amount` once for each `order_no`, and then sell `plan`
        to `account` under that number, with the tills' `POST /v1/sales`.
      security: []
      requestBody:
        required: true
        content:
          application/json:
            schema:
              allOf:
                - {$ref: '#/components/schemas/Event'}
                - type: object
                  properties:
                    type: {const: renewal.due}
                    data:
                      type: object
                      required: [plan, amount, order_no, expected_terms]
                      properties:
                        plan: {type: string}
                        amount: {type: integer, description: In fen.}
                        order_no: {type: string, description: The same for each event about this period.}
                        expected_terms:
                          type: object
                          description: What the member has agreed to. Send it with the sale.
                          required: [tier, months]
                          properties:
                            tier: {type: string}
                            months: {type: integer}
      responses:
        2XX: {description: 'The event is delivered, also if the bank has declined the charge.'}
        default: {description: The delivery is retried for 3 days.}

components:
  schemas:
    Subscription:
      type: object
      required: [id, account, plan, method, amount, state, agreed_at, ended_at, ended_by, paid_until, due_on, outcome,
        attempted_at, reason]
      properties:
        id: {type: string}
        account: {type: string}
        plan: {type: string}
        plan_name: {anyOf: [{$ref: '#/components/schemas/Text'}, {type: 'null'}]}
        method: {enum: [stored_value, wechat, alipay, external]}
        amount: {type: integer, description: The price to which the member has agreed.}
        state: {enum: [pending, active, ended], description: '`pending`: it is not signed yet.'}
        agreed_at: {type: string}
        ended_at: {type: [string, 'null']}
        ended_by: {type: [string, 'null'], description: The user who has cancelled it.}
        paid_until: {type: [string, 'null'], description: As of the last decision.}
        due_on: {type: [string, 'null'], description: The day of the next attempt.}
        outcome: {enum: [pending, paid, failed, refunded, handed_over, null], description: Of the last attempt.}
        attempted_at: {type: [string, 'null']}
        reason: {type: [string, 'null'], description: 'Why it has ended, waits or has failed.'}

    SubscriptionDetails:
      type: object
      required: [id, account, plan, method, amount, state, agreed_at, ended_at, ended_by, paid_until, due_on, outcome,
        attempted_at, reason, terms, notices, attempts]
      properties:
        id: {type: string}
        account: {type: string}
        plan: {type: string}
        plan_name: {anyOf: [{$ref: '#/components/schemas/Text'}, {type: 'null'}]}
        method: {enum: [stored_value, wechat, alipay, external]}
        amount: {type: integer, description: The price to which the member has agreed.}
        state: {enum: [pending, active, ended], description: '`pending`: it is not signed yet.'}
        agreed_at: {type: string}
        ended_at: {type: [string, 'null']}
        ended_by: {type: [string, 'null'], description: The user who has cancelled it.}
        paid_until: {type: [string, 'null'], description: As of the last decision.}
        due_on: {type: [string, 'null'], description: The day of the next attempt.}
        outcome: {enum: [pending, paid, failed, refunded, handed_over, null], description: Of the last attempt.}
        attempted_at: {type: [string, 'null']}
        reason: {type: [string, 'null'], description: 'Why it has ended, waits or has failed.'}
        terms: {type: string}
        notices:
          type: array
          items:
            type: object
            required: [created_at, template, channel, state, reason, ended_at]
            properties:
              created_at: {type: string}
              template: {type: string}
              channel: {type: [string, 'null']}
              state: {type: string}
              reason: {type: [string, 'null']}
              ended_at: {type: [string, 'null']}
        attempts:
          type: array
          items:
            type: object
            required: [at, paid_until, amount, number, outcome, reason]
            properties:
              at: {type: string}
              paid_until: {type: string}
              amount: {type: integer}
              number: {type: [string, 'null']}
              outcome: {enum: [pending, paid, failed, refunded, handed_over]}
              reason: {type: [string, 'null']}

    RenewalCheck:
      type: object
      required: [subscription_count, attempt_count, difference_count, differences]
      properties:
        subscription_count: {type: integer, description: The active ones.}
        attempt_count: {type: integer}
        difference_count: {type: integer}
        differences:
          type: array
          items:
            type: object
            required: [kind, account, subscription, number, txn]
            properties:
              kind:
                enum: [payment_without_sale, sale_without_payment, amount_differs, paid_twice, charge_before_notice,
                  charge_without_notice, attempt_without_payment, payment_without_attempt, due_without_cycle]
              account: {type: string}
              subscription: {type: [string, 'null']}
              number: {type: [string, 'null']}
              txn: {type: [string, 'null']}
          description: The first 1,000.
