# The console's first page.
paths:
  /v1/first-steps:
    get:
      operationId: getFirstSteps
      tags: [Stores]
      summary: Which of a new chain's first steps are done
      x-rights: [stores, rules]
      x-flags: [summed]
      x-handler: call_show_first_steps
      responses:
        '200':
          description: The answer.
          content:
            application/json:
              schema:
                type: object
                required: [is_new, done]
                properties:
                  is_new: {type: boolean, description: The chain has no sale that is more than 30 days old.}
                  done:
                    type: object
                    properties:
                      stores: {type: boolean}
                      articles: {type: boolean}
                      offers: {type: boolean}
                      staff: {type: boolean}
                      members: {type: boolean}
                      sale: {type: boolean}
                      users: {type: boolean}
                      alerts: {type: boolean}
                      backup: {type: boolean}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/inbox:
    get:
      operationId: countInbox
      tags: [Proposals]
      summary: Count what waits for the caller's decision or reply
      description: A count is 0 if the caller may not act on such things.
      x-rights: [propose]
      x-handler: call_count_inbox
      responses:
        '200':
          description: The answer.
          content:
            application/json:
              schema:
                type: object
                required: [proposals, exceptions, tickets]
                properties:
                  proposals: {type: integer, description: Those of other users that wait for approval.}
                  exceptions: {type: integer, description: The open ones.}
                  tickets: {type: integer, description: Those that wait for a reply.}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/today:
    get:
      operationId: getToday
      tags: [Stores]
      summary: What came in today in the caller's stores, and what needs their attention
      description: With `store`, the `tasks` are still those of all the caller's stores.
      x-rights: [stores]
      x-flags: [regional, summed]
      x-handler: call_show_today
      parameters:
        - {$ref: '#/components/parameters/reportStore'}
        - {$ref: '#/components/parameters/storeCursor'}
        - {$ref: '#/components/parameters/limit'}
      responses:
        '200': {description: The answer., content: {application/json: {schema: {$ref: '#/components/schemas/Today'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

components:
  schemas:
    Today:
      type: object
      required: [as_of, business_day, coverage, sales, top_ups, refunds, liability, by_hour, tasks, stores]
      properties:
        next:
          type: [string, 'null']
          description: The cursor of the next page of `stores`. All sums are over all stores.
        loss_prevention:
          type: object
          required: [hit_count, hits]
          properties:
            hit_count: {type: integer}
            hits: {type: array, items: {$ref: '#/components/schemas/LossHit'}}
          description: The hits of the last seven days; at most the newest 20.
        as_of: {type: string, format: date-time}
        business_day: {type: [string, 'null'], format: date}
        coverage: {$ref: '#/components/schemas/Coverage'}
        sales:
          type: object
          required: [amount, count, last_week]
          properties:
            amount: {type: integer}
            count: {type: integer}
            last_week: {type: integer, description: 'Up to the same time, in whole five minutes.'}
        top_ups:
          type: object
          required: [amount, count, last_week]
          properties:
            amount: {type: integer}
            count: {type: integer}
            last_week: {type: integer, description: 'Up to the same time, in whole five minutes.'}
        refunds:
          type: object
          required: [amount, count, last_week]
          properties:
            amount: {type: integer}
            count: {type: integer}
            last_week: {type: integer, description: 'Up to the same time, in whole five minutes.'}
        walk_in_sales:
          type: object
          description: The part of `sales` without a member. A relay does not have it.
          required: [amount, count, last_week]
          properties:
            amount: {type: integer}
            count: {type: integer}
            last_week: {type: integer}
        received:
          type: integer
          description: >-
            The money that came in for sales and top-ups, less refunds. This and the next three fields are as in the
            reports, and a relay does not have them.
        average_order: {type: [integer, 'null']}
        new_member_count: {type: integer}
        best_sellers:
          type: array
          description: The five articles with the largest sales, without options. Refunds are deducted.
          items:
            type: object
            required: [sku, sku_name, qty, net]
            properties:
              sku: {type: string}
              sku_name: {anyOf: [{$ref: '#/components/schemas/Text'}, {type: 'null'}]}
              qty: {type: integer, description: In thousandths.}
              qty_unit: {type: [string, 'null']}
              net: {type: integer}
        comparison: {$ref: '#/components/schemas/WeekComparison'}
        liability:
          type: object
          required: [amount, yesterday]
          properties:
            amount: {type: integer}
            yesterday: {type: integer}
        by_hour:
          type: array
          items:
            type: object
            required: [hour, sales, last_week]
            properties:
              hour: {type: integer}
              sales: {type: [integer, 'null'], description: 'Null: the hour is still to come.'}
              last_week: {type: integer}
        tasks:
          type: array
          items:
            type: object
            required: [kind, count, since, level, link, name]
            properties:
              kind: {type: string}
              count: {type: integer}
              since: {type: [string, 'null'], format: date-time}
              level: {type: string}
              link: {type: string}
              name:
                anyOf: [{$ref: '#/components/schemas/Text'}, {type: 'null'}]
                description: >-
                  Of the first store that it is about. For `relay_offline` of the region, whose stores `count` counts.
        stores:
          type: array
          items:
            type: object
            required: [store, name, state, last_seen, today]
            properties:
              store: {type: string}
              name: {$ref: '#/components/schemas/Text'}
              state: {type: string}
              last_seen: {type: [string, 'null'], format: date-time}
              today: {$ref: '#/components/schemas/StoreToday'}
