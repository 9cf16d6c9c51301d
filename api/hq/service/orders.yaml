# Online orders: their lists, and what trib-crm and the hosts exchange through HQ.
paths:
  /v1/crm/orders:
    get:
      operationId: listOnlineOrders
      tags: [CRM]
      summary: List the online orders that were paid, the newest first
      description: They lack `account` and `note`. A user with a scope gets those of their stores.
      x-title: [查看线上订单, List online orders]
      x-rights: [stores]
      x-flags: [regional]
      x-crm-statement: list_orders
      parameters:
        - name: state
          in: query
          schema: {type: string, enum: [unpaid, placed, preparing, ready, collected, uncollected, cancelled, closed]}
        - {name: store, in: query, schema: {type: string, format: store}}
        - {name: cursor, in: query, schema: {type: string, minLength: 1, maxLength: 26}}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 200, default: 50}}
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                required: [items, next, as_of, counts]
                properties:
                  items: {type: array, items: {$ref: '#/components/schemas/OnlineOrder'}}
                  next: {type: [string, 'null']}
                  as_of: {type: string, format: date-time}
                  counts:
                    type: object
                    description: For each state, the orders that are open, or at most 24 hours old.
                    additionalProperties: {type: integer}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/accounts/{account}/orders:
    get:
      operationId: listAccountOrders
      tags: [CRM]
      summary: List a member's online orders, and the articles that they buy most often
      x-title: [查看会员的线上订单和偏好, Read a member’s orders and preferences]
      x-rights: [cards]
      x-flags: [logged]
      x-crm-handler: call_list_account_orders
      parameters:
        - {$ref: '#/components/parameters/accountInPath'}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 5000, default: 20}}
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                required: [items, usual, wants_suggestions]
                properties:
                  items: {type: array, items: {$ref: '#/components/schemas/OnlineOrder'}}
                  wants_suggestions: {type: boolean, description: Otherwise `usual` is empty.}
                  usual:
                    type: array
                    description: The articles that are in most of the member's last 20 sales, in any store.
                    items:
                      type: object
                      required: [sku, times, name]
                      properties:
                        sku: {type: string}
                        times: {type: integer}
                        name: {type: object, additionalProperties: {type: string}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/order-notices:
    post:
      operationId: sendOrderNotices
      tags: [CRM]
      summary: 'For trib-crm: have these stores'' hosts fetch its requests about online orders'
      description: It writes nothing. A host that is offline gets no notice.
      x-title: [通知门店主机领取线上订单, Notify hosts of online orders]
      x-rights: [crm]
      x-flags: [reads, private]
      x-handler: call_send_order_notices
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [nodes]
              properties:
                nodes: {type: array, maxItems: 10000, items: {type: integer, minimum: 1, maximum: 1048575}}
              additionalProperties: false
      responses:
        '200':
          description: Sent
          content: {application/json: {schema: {type: object}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/order-authorizations:
    post:
      operationId: authorizeOrder
      tags: [CRM]
      summary: "For trib-crm: let one online order take a member's value and points"
      description: >-
        It needs `pin` or `pass`. The authorisation lasts ten minutes, and holds for this host, order and amount. When
        the host uses it, it counts against the account type's `code_limit` with a pass, and against the quota
        `ordered_per_account` with the PIN. A wrong PIN counts against the quota `page_guesses`.
      x-title: [会员确认线上订单, A member authorises an online order]
      x-rights: [crm]
      x-flags: [reads, private]
      x-handler: call_authorize_order
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [account, node, incarnation, order_no, amount]
              properties:
                account: {type: string, format: account}
                node: {type: integer, minimum: 1, maximum: 1048575}
                incarnation: {type: integer, minimum: 1, maximum: 2047}
                order_no: {$ref: '#/components/schemas/OnlineOrderNumber'}
                amount: {type: integer, minimum: 0, maximum: 200000, description: 'Fen that value and points pay.'}
                pin: {type: string, minLength: 4, maxLength: 12, pattern: '^[0-9]+$'}
                pass: {type: string, minLength: 1, maxLength: 80}
              additionalProperties: false
      responses:
        '200':
          description: Done
          content:
            application/json:
              schema:
                type: object
                required: [result]
                properties:
                  result:
                    type: string
                    enum: [ok, over_limit, pass_ended, pin_wrong, pin_locked, pin_not_set, card_blocked]
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

x-crm-paths:
  /v1/order-questions:
    post:
      summary: Take a host's reports about online orders, and return its requests. Only HQ makes this call, for a host.
      x-rights: []
      x-crm-handler: call_exchange_orders
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [node, incarnation, status, quotes, orders]
              properties:
                node: {type: integer, minimum: 1, format: int32}
                incarnation: {type: integer, minimum: 1, format: int32}
                status:
                  type: object
                  required: [is_paused, extra_min, can_ring]
                  properties:
                    is_paused: {type: boolean}
                    extra_min: {type: integer, minimum: 0, maximum: 120}
                    can_ring: {type: boolean}
                  additionalProperties: false
                quotes:
                  type: array
                  maxItems: 200
                  items:
                    type: object
                    required: [quote]
                    properties:
                      quote: {type: integer, minimum: 0, format: int64}
                      why: {type: string, minLength: 1, maxLength: 31}
                      sku: {type: string, minLength: 1, maxLength: 64}
                      pickup_ms: {type: integer, minimum: 0, maximum: 4102444800000}
                      list_amount: {type: integer, minimum: 0, maximum: 9999999999}
                      payable: {type: integer, minimum: 0, maximum: 9999999999}
                      points_used: {type: integer, minimum: 0, maximum: 9999999999}
                      paid_by_points: {type: integer, minimum: 0, maximum: 9999999999}
                      points_earned: {type: integer, minimum: 0, maximum: 9999999999}
                      discounts:
                        type: array
                        maxItems: 8
                        items:
                          type: object
                          required: [rule, amount]
                          properties:
                            rule: {type: string, minLength: 1, maxLength: 64}
                            amount: {type: integer, minimum: 0, maximum: 9999999999}
                          additionalProperties: false
                    additionalProperties: false
                orders:
                  type: array
                  maxItems: 100
                  items:
                    type: object
                    required: [number, state, version, payable]
                    properties:
                      number: {$ref: '#/components/schemas/OnlineOrderNumber'}
                      state:
                        type: string
                        enum: [unpaid, placed, preparing, ready, collected, uncollected, cancelled, closed]
                      version: {type: integer, minimum: 1, format: int32}
                      reason: {type: string, minLength: 1, maxLength: 31}
                      txn: {type: string, minLength: 1, maxLength: 64}
                      pickup_no: {type: integer, minimum: 1, format: int32}
                      shelf: {type: integer, minimum: 0, maximum: 9999999999}
                      payable: {type: integer, minimum: 0, maximum: 9999999999}
                      refunded: {type: integer, minimum: 0, maximum: 9999999999}
                      points_used: {type: integer, minimum: 0, maximum: 9999999999}
                      points_earned: {type: integer, minimum: 0, maximum: 9999999999}
                      pickup_ms: {type: integer, minimum: 0, format: int64}
                      due_ms: {type: integer, minimum: 0, format: int64}
                      sold_ms: {type: integer, minimum: 0, format: int64}
                      started_ms: {type: integer, minimum: 0, format: int64}
                      ready_ms: {type: integer, minimum: 0, format: int64}
                      ended_ms: {type: integer, minimum: 0, format: int64}
                    additionalProperties: false
              additionalProperties: false
      responses: {'200': {description: '`requests` and `has_more`.'}}

components:
  schemas:
    OnlineOrder:
      type: object
      required: [number, store, state, lines, payable, refunded, created_at]
      properties:
        number: {type: string, description: Its `order_no` in the books.}
        store: {type: string}
        account: {type: [string, 'null']}
        state: {enum: [sending, unpaid, placed, preparing, ready, collected, uncollected, cancelled, closed]}
        reason: {type: [string, 'null'], description: Why it is cancelled or closed.}
        txn: {type: [string, 'null']}
        pickup_no: {type: [integer, 'null'], description: 18 shows as W018.}
        lines:
          type: array
          description: '`sku`, `qty` in pieces, `amount` at shelf prices, and `name`. An `option` follows its drink.'
          items: {type: object, additionalProperties: true}
        note: {type: [string, 'null']}
        wallet: {type: [string, 'null']}
        is_gift: {type: boolean, description: Points pay for it.}
        is_later: {type: boolean, description: The customer has chosen its time.}
        payable: {type: integer}
        refunded: {type: integer}
        points_used: {type: integer}
        created_at: {type: string, format: date-time}
        pickup_at: {type: [string, 'null'], format: date-time}
        due_at: {type: [string, 'null'], format: date-time, description: When the store must start it.}
        started_at: {type: [string, 'null'], format: date-time}
        ready_at: {type: [string, 'null'], format: date-time}
        ended_at: {type: [string, 'null'], format: date-time}
    OnlineOrderNumber:
      type: string
      minLength: 26
      maxLength: 26
      pattern: ^OD[0-9A-F]*$
      examples: [OD78FDF054892E99DBA4DDFE1E]
      x-hint: [须为线上订单的单号, must be the number of an online order]
