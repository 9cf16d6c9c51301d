# The store's stock.
paths:
  /v1/stock:
    get:
      operationId: listStock
      tags: [Counter]
      summary: The store's stock levels
      description: >-
        Each `stocked` article of the catalog, and each that this store has taken off sale. A level is the last count,
        plus deliveries and returns, less write-offs, sales and redemptions since. The first call after many sales may
        take seconds. On a counter's lane it needs the right `stock`.
      security: [{lane: []}, {counter: []}]
      responses:
        '200':
          description: The levels
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/StockLevels'}
              examples:
                levels:
                  summary: The levels
                  value:
                    complete: true
                    items:
                      - {sku: TEA-1, level: 22000, counted_at: '2026-11-21T21:40:00.000+08:00'}
                      - {sku: latte, off_sale: true}
        '400': {$ref: '#/components/responses/BadQuery'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '503': {$ref: '#/components/responses/DiskFull'}
    post:
      operationId: recordStock
      tags: [Counter]
      summary: Record a delivery, count or write-off, take articles off or on sale, or set their prices
      description: >-
        It needs an `Idempotency-Key` or an `order_no`; without `order_no`, the key is the number. A number is recorded
        at most once, also on a replacement host. A record cannot be cancelled: correct a level by a count. On a
        counter's lane it needs the right `stock`. What is off sale is refused only on counters' lanes.


        `price` sets day prices and local articles. It needs a manager's lane, and at a counter also `manage`.
      security: [{lane: []}, {counter: []}]
      parameters:
        - {$ref: '#/components/parameters/IdempotencyKey'}
        - {$ref: '#/components/parameters/Witness'}
        - {$ref: '#/components/parameters/Traceparent'}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/StockRequest'}
            examples:
              delivery:
                summary: A delivery
                value:
                  order_no: K20261122-0001
                  action: delivery
                  lines: [{sku: TEA-1, qty: 24000}]
                  reason: Delivery note 8812
      responses:
        '201':
          description: Done, and on disk.
          headers:
            Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}
            Idempotent-Replayed: {$ref: '#/components/headers/Idempotent-Replayed'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/StockRecord'}
              examples:
                done:
                  summary: Done
                  value:
                    txn: '0107-1-389'
                    order_no: K20261122-0001
                    action: delivery
                    lines: [{sku: TEA-1, qty: 24000}]
                    reason: Delivery note 8812
                    at: '2026-11-22T18:30:05.120+08:00'
                    business_day: '2026-11-22'
                    replayed: false
                    sync_state: stored
                    uplink: {state: online, since: '2026-11-22T08:02:51.408+08:00'}
        '400': {$ref: '#/components/responses/BadBody'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403':
          description: Only a manager's lane sets prices. Or the Host or Origin header is not one that the agent serves.
          headers:
            Trib-Witness: {description: "With `forbidden`: how far the store's journal is.", schema: {type: string}}
          content:
            application/json:
              schema:
                oneOf: [{$ref: '#/components/schemas/ErrorUnauthorized'}, {$ref: '#/components/schemas/ErrorForbidden'}]
              examples:
                unauthorized: {$ref: '#/components/examples/unauthorized'}
                forbidden: {$ref: '#/components/examples/forbidden'}
        '409':
          description: The request collides with an earlier one; nothing was done.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema:
                oneOf:
                  - {$ref: '#/components/schemas/ErrorOrderInProgress'}
                  - {$ref: '#/components/schemas/ErrorKeyReused'}
                  - {$ref: '#/components/schemas/ErrorOrderConflict'}
                  - {$ref: '#/components/schemas/ErrorOrderCancelled'}
              examples:
                order_in_progress: {$ref: '#/components/examples/order_in_progress'}
                key_reused: {$ref: '#/components/examples/key_reused'}
                order_conflict: {$ref: '#/components/examples/order_conflict'}
                order_cancelled: {$ref: '#/components/examples/order_cancelled'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '422':
          description: An article is unknown or not stocked, or the rules forbid the action; nothing was done.
          headers:
            Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}
            Idempotent-Replayed: {$ref: '#/components/headers/Idempotent-Replayed'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ErrorNoRule'}
              examples: {no_rule: {$ref: '#/components/examples/no_rule'}}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/Internal'}
        '503': {$ref: '#/components/responses/Unavailable'}

components:
  schemas:
    StockRequest:
      type: object
      required: [action, lines]
      additionalProperties: false
      properties:
        order_no: {$ref: '#/components/schemas/OrderNo'}
        day:
          $ref: '#/components/schemas/Day'
          description: >-
            Only with `order_no`, for a till whose order numbers start anew each day: the day for which it counts this
            number. Absent: the business day.
        action: {$ref: '#/components/schemas/StockAction'}
        lines: {type: array, minItems: 1, maxItems: 500, items: {$ref: '#/components/schemas/StockLine'}}
        reason:
          type: string
          minLength: 1
          maxLength: 200
          description: Required for a write-off; otherwise a note. At most 200 bytes.
        operator: {$ref: '#/components/schemas/Operator'}
        approval: {$ref: '#/components/schemas/Approval'}

    StockRecord:
      type: object
      required: [txn, order_no, action, lines, at, business_day, sync_state, uplink, replayed]
      properties:
        txn: {$ref: '#/components/schemas/Txn'}
        order_no: {$ref: '#/components/schemas/OrderNo'}
        lane:
          $ref: '#/components/schemas/Lane'
          description: 'Only if order numbers start anew each day: the till to which this one belongs.'
        day:
          $ref: '#/components/schemas/Day'
          description: 'Only if order numbers start anew each day: the day to which this one belongs.'
        action: {$ref: '#/components/schemas/StockAction'}
        lines: {type: array, minItems: 1, maxItems: 500, items: {$ref: '#/components/schemas/StockLine'}}
        reason: {type: string}
        at: {$ref: '#/components/schemas/Time'}
        business_day: {$ref: '#/components/schemas/Day'}
        sync_state: {$ref: '#/components/schemas/SyncState'}
        uplink: {$ref: '#/components/schemas/Uplink'}
        replayed: {type: boolean}

    StockLevels:
      type: object
      required: [complete, items]
      properties:
        complete:
          type: boolean
          description: >-
            False while a replacement host is fetching its history. Some levels are null then, and an article that is
            off sale may not be known as such yet.
        items:
          type: array
          items:
            type: object
            required: [sku]
            properties:
              sku: {type: string}
              level:
                type: [integer, 'null']
                description: >-
                  In thousandths; it may be negative. Absent: the article is not stocked. Null: the host does not know
                  it yet.
              counted_at: {$ref: '#/components/schemas/Time', description: Of the last count.}
              level_at_import:
                type: [integer, 'null']
                description: >-
                  Of an article that was never counted: its level when its present `first_count` reached the store.
                  That number includes these movements already. Absent: 0. Null: only an earlier host knew it, so
                  `first_count` is of no use, and the article must be counted.
              awaiting_pickup:
                type: integer
                description: >-
                  In thousandths: what online orders have bought, but not collected. The level lacks it already, so a
                  count must leave it out.
              needs_count:
                const: true
                description: >-
                  A replaced host may have had entries that HQ never received, and the article was not counted since.
              off_sale: {const: true, description: This store has taken it off sale.}
