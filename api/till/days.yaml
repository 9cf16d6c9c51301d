# The store's business days.
paths:
  /v1/days/{day}/close:
    post:
      operationId: closeDay
      tags: [Day]
      summary: Close a business day
      description: >-
        Seals the totals of a business day and compares them with the till system's own figures. A day that has ended
        can be closed by any till; the present one with `early`, by a manager's lane. A day can be closed only once;
        entries after that belong to the next day, however early it is. A repeat of the same request gets the same
        answer.
      security: [{lane: []}, {counter: []}]
      parameters:
        - {$ref: '#/components/parameters/Day'}
        - {$ref: '#/components/parameters/IdempotencyKey'}
        - {$ref: '#/components/parameters/Witness'}
        - {$ref: '#/components/parameters/Traceparent'}
      requestBody:
        required: false
        content:
          application/json:
            schema: {$ref: '#/components/schemas/CloseDayRequest'}
            examples:
              compare:
                summary: With the till system's figures
                value: {pos: {stored_value: 7345, count: 3}, early: true, operator: 小王}
              plain: {summary: Without, value: {}}
      responses:
        '201':
          description: Closed, and on disk.
          headers:
            Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}
            Idempotent-Replayed: {$ref: '#/components/headers/Idempotent-Replayed'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/DayClosed'}
              examples:
                sealed:
                  summary: It agrees
                  value:
                    state: sealed
                    business_day: '2026-11-22'
                    txn: '0107-1-390'
                    totals:
                      - {kind: top_up, tender: cash, unit: money, operator: 小王, count: 1, amount: 50000}
                      - {kind: sale, tender: none, unit: points, operator: 小王, count: 1, amount: 123}
                      - {kind: sale, tender: stored_value, unit: money, operator: 小王, count: 1, amount: 12345}
                      - {kind: refund, tender: stored_value, unit: money, operator: 小王, count: 1, amount: 5000}
                    at: '2026-11-22T18:30:05.120+08:00'
                    replayed: false
                    sync_state: stored
                    uplink: {state: online, since: '2026-11-22T08:02:51.408+08:00'}
                mismatch:
                  summary: It does not
                  value:
                    state: mismatch
                    business_day: '2026-11-22'
                    txn: '0107-1-390'
                    totals:
                      - {kind: top_up, tender: cash, unit: money, operator: 小王, count: 1, amount: 50000}
                      - {kind: sale, tender: none, unit: points, operator: 小王, count: 1, amount: 123}
                      - {kind: sale, tender: stored_value, unit: money, operator: 小王, count: 1, amount: 12345}
                      - {kind: refund, tender: stored_value, unit: money, operator: 小王, count: 1, amount: 5000}
                    diff: {stored_value: {pos: 12345, journal: 7345}, count: {pos: 2, journal: 3}}
                    rows:
                      - order_no: T20261122-0107
                        verb: top_up
                        kind: top_up
                        txn: '0107-1-383'
                        amount: 50000
                        stored_value: 0
                        operator: 小王
                      - order_no: S20261122-0481
                        verb: sale
                        kind: sale
                        txn: '0107-1-384'
                        amount: 12345
                        stored_value: 12345
                        operator: 小王
                      - order_no: R20261122-0012
                        verb: refund
                        kind: refund
                        txn: '0107-1-386'
                        amount: 5000
                        stored_value: -5000
                        operator: 小王
                    at: '2026-11-22T18:30:05.120+08:00'
                    replayed: false
                    sync_state: stored
                    uplink: {state: online, since: '2026-11-22T08:02:51.408+08:00'}
        '400': {$ref: '#/components/responses/BadOptionalBody'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403':
          description: >-
            The lane may not close the day before it ends, or the Host or Origin header is not one that the agent
            serves.
          headers:
            Trib-Witness: {description: "With `forbidden`: how far the store's journal is.", schema: {type: string}}
          content:
            application/json:
              schema:
                oneOf: [{$ref: '#/components/schemas/ErrorUnauthorized'}, {$ref: '#/components/schemas/ErrorForbidden'}]
              examples:
                unauthorized: {$ref: '#/components/examples/unauthorized'}
                forbidden: {$ref: '#/components/examples/forbidden'}
        '404':
          description: The day in the path is malformed.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ErrorNotFound'}
              examples: {not_found: {$ref: '#/components/examples/not_found'}}
        '409':
          description: The key was used for another request, or another request is closing this day now.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema:
                oneOf:
                  - {$ref: '#/components/schemas/ErrorKeyReused'}
                  - {$ref: '#/components/schemas/ErrorOrderInProgress'}
              examples:
                key_reused: {$ref: '#/components/examples/key_reused'}
                order_in_progress: {$ref: '#/components/examples/order_in_progress'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '422':
          description: Refused; nothing was done.
          headers:
            Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}
            Idempotent-Replayed: {$ref: '#/components/headers/Idempotent-Replayed'}
          content:
            application/json:
              schema:
                oneOf: [{$ref: '#/components/schemas/ErrorDayClosed'}, {$ref: '#/components/schemas/ErrorNoRule'}]
              examples:
                day_closed: {$ref: '#/components/examples/day_closed'}
                no_rule: {$ref: '#/components/examples/no_rule'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/Internal'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/days/{day}:
    get:
      operationId: getDay
      tags: [Counter]
      summary: A business day's running totals, by tender and by employee
      description: It needs the right `manage`, and covers all lanes. Amounts are in fen.
      security: [{counter: []}]
      parameters: [{$ref: '#/components/parameters/Day'}]
      responses:
        '200':
          description: The totals
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/DayTotals'}
              examples:
                example:
                  summary: The totals
                  value:
                    business_day: '2026-11-22'
                    state: open
                    complete: true
                    sales: {count: 1, amount: 2800}
                    top_ups: {count: 0, amount: 0}
                    refunds: {count: 0, amount: 0}
                    received: 2800
                    tenders: [{tender: cash, sales: 2800, top_ups: 0, refunds: 0, net: 2800}]
                    staff: [{staff: '12', sales: 2800, top_ups: 0}]
                    totals: [{kind: sale, tender: cash, unit: money, operator: '12', count: 1, amount: 2800}]
                    open_shifts:
                      - shift: '0101-1-57'
                        lane: 101
                        state: open
                        opened_at: '2026-11-22T09:00:00.000+08:00'
                        opened_by: '12'
                        float: 50000
                        cash_in: 0
                        cash_out: 0
                        movements: []
        '400': {$ref: '#/components/responses/BadOptionalBody'}
        '401': {$ref: '#/components/responses/NoEmployee'}
        '403': {$ref: '#/components/responses/NoRight'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/Internal'}

components:
  parameters:
    Day:
      name: day
      in: path
      required: true
      description: The business day.
      schema: {$ref: '#/components/schemas/Day'}
      example: '2026-11-22'

  schemas:
    DayTotals:
      type: object
      required: [business_day, state, complete, sales, top_ups, refunds, received, tenders, staff, totals, open_shifts]
      properties:
        business_day: {$ref: '#/components/schemas/Day'}
        queued:
          $ref: '#/components/schemas/QueueSums'
          description: Only if the store may queue orders, or has some.
        state: {enum: [open, closed]}
        complete:
          type: boolean
          description: "false: a replacement host has not yet fetched all of the earlier hosts' entries."
        sales: {$ref: '#/components/schemas/DaySum'}
        top_ups: {$ref: '#/components/schemas/DaySum'}
        refunds:
          $ref: '#/components/schemas/DaySum'
          description: Of sales and top-ups, cancels included, less reversals.
        online_orders:
          type: object
          description: Their part of `sales` and `refunds`, if they have one. Their sales are in no shift.
          required: [count, amount, refunded]
          properties:
            count: {type: integer, format: int64}
            amount: {type: integer, format: int64}
            refunded: {type: integer, format: int64}
        received: {type: integer, format: int64, description: The `net` of all tenders except stored value.}
        tenders:
          type: array
          items: {$ref: '#/components/schemas/TenderSums'}
          description: What a refund puts onto a card counts as `stored_value`. Cash is not rounded.
        staff:
          type: array
          items:
            type: object
            required: [staff, sales, top_ups]
            properties:
              staff: {type: string}
              sales:
                type: integer
                format: int64
                description: Lines, uses and memberships, less their refunds on this day.
              top_ups:
                type: integer
                format: int64
                description: Top-ups and packages, less their refunds on this day.
          description: What each employee is credited with.
        totals: {type: array, items: {$ref: '#/components/schemas/DayTotal'}, description: As in a seal.}
        unclosed_day:
          $ref: '#/components/schemas/Day'
          description: The last of the 31 days before this one that has entries but is not closed.
        open_shifts:
          type: array
          items: {$ref: '#/components/schemas/Shift'}
          description: Those that are open now, also at revoked lanes.

    DaySum:
      type: object
      required: [count, amount]
      properties:
        count: {type: integer, format: int64}
        amount: {type: integer, format: int64}

    CloseDayRequest:
      type: object
      properties:
        pos: {$ref: '#/components/schemas/PosTotals'}
        early:
          type: boolean
          description: >-
            True: close the day even if it has not ended. Only a lane that was paired as a manager's may do that.
        operator: {$ref: '#/components/schemas/Operator'}
        approval: {$ref: '#/components/schemas/Approval'}
      additionalProperties: false

    PosOrder:
      type: object
      required: [verb, order_no, amount]
      properties:
        verb: {enum: [sale, top_up, refund, redemption]}
        order_no: {$ref: '#/components/schemas/OrderNo'}
        lane:
          $ref: '#/components/schemas/Lane'
          description: >-
            Only if order numbers start anew each day: the till to which this one belongs. Default: this till, if its
            numbers do.
        day:
          $ref: '#/components/schemas/Day'
          description: 'The day for which that till counted the number. Default: the day that is closed.'
        amount:
          type: integer
          format: int64
          minimum: 0
          maximum: 1000000000000
          description: What was payable, paid in or refunded, by all tenders together; 0 for a redemption.
      additionalProperties: false

    OrderDifference:
      type: object
      required: [verb, order_no]
      properties:
        verb: {enum: [sale, top_up, refund, redemption]}
        order_no: {$ref: '#/components/schemas/OrderNo'}
        lane: {$ref: '#/components/schemas/Lane', description: Only if order numbers start anew each day.}
        day: {$ref: '#/components/schemas/Day', description: Only if order numbers start anew each day.}
        pos: {$ref: '#/components/schemas/Minor', description: 'Its amount in the list; absent: the list lacks it.'}
        journal:
          $ref: '#/components/schemas/Minor'
          description: 'Its amount in the journal; absent: the day has no such order, or it was cancelled.'

    PosTotals:
      type: object
      description: The till system's own figures of the day, to be compared with the journal's.
      properties:
        orders:
          type: array
          maxItems: 20000
          items: {$ref: '#/components/schemas/PosOrder'}
          description: >-
            All orders of the day that had a card and were not cancelled on that day, of all tills, each once. The body
            may have up to 2 MiB.
        stored_value:
          type: integer
          format: int64
          minimum: -1000000000000000
          maximum: 1000000000000000
          description: >-
            Stored value taken by sales, minus `amount` less `paid_out` and `refunded_to_payer` of each refund of a
            sale, plus the same of cancelled refunds; in minor units.
        count:
          type: integer
          format: int64
          minimum: 0
          maximum: 1000000000000000
          description: >-
            Top-ups, sales, refunds and redemptions that succeeded, minus those that were cancelled on the same day.
      additionalProperties: false

    DayTotal:
      type: object
      required: [kind, tender, unit, count, amount]
      properties:
        kind:
          enum: [account_opened, top_up, sale, refund, refund_top_up, redemption, reversal_refund,
            reversal_refund_top_up, reversal_redemption, refund_to_card, reversal_refund_to_card, top_up_without_bonus]
          description: >-
            `reversal_…`: a cancel undid an operation of that kind. `refund_to_card` is money of other tenders that
            refunds put onto cards, and not in `refund`.
        tender: {type: string, description: '`stored_value`, `cash` and so on; `none` where no money moved.'}
        unit: {enum: [money, bonus, points, uses]}
        operator:
          type: string
          description: 'The operator; absent: none was named; empty: all operators who did not fit the list, together.'
        count: {type: integer, format: int64}
        amount: {type: integer, format: int64}

    DayRow:
      type: object
      required: [order_no, verb, kind, txn, amount, stored_value]
      properties:
        order_no: {$ref: '#/components/schemas/OrderNo'}
        lane:
          $ref: '#/components/schemas/Lane'
          description: 'Only if order numbers start anew each day: the till to which this one belongs.'
        day:
          $ref: '#/components/schemas/Day'
          description: 'Only if order numbers start anew each day: the day to which this one belongs.'
        verb: {enum: [sale, top_up, refund, redemption, cancel]}
        kind: {type: string, description: The entry's kind.}
        txn: {$ref: '#/components/schemas/Txn'}
        amount: {$ref: '#/components/schemas/Minor'}
        stored_value:
          type: integer
          format: int64
          description: What it adds to the day's stored value; may be negative.
        operator: {type: string}

    DayClosed:
      type: object
      required: [state, business_day, txn, totals, at, replayed, sync_state, uplink]
      properties:
        state:
          enum: [sealed, mismatch]
          description: "`mismatch`: the day is closed too, but a figure of the till system differs from the journal's."
        business_day: {$ref: '#/components/schemas/Day', description: The day that was closed.}
        queued:
          $ref: '#/components/schemas/QueueSums'
          description: Only if the store may queue orders, or has some.
        txn: {$ref: '#/components/schemas/Txn'}
        totals: {type: array, items: {$ref: '#/components/schemas/DayTotal'}}
        diff:
          type: object
          description: 'With `mismatch`: the figures that differ.'
          properties:
            stored_value:
              type: object
              required: [pos, journal]
              properties:
                pos: {type: integer, format: int64, description: As the request said.}
                journal: {type: integer, format: int64, description: As the journal has it.}
            count:
              type: object
              required: [pos, journal]
              properties:
                pos: {type: integer, format: int64, description: As the request said.}
                journal: {type: integer, format: int64, description: As the journal has it.}
        rows:
          type: array
          maxItems: 1000
          items: {$ref: '#/components/schemas/DayRow'}
          description: "With `mismatch`: the day's entries, to help find the difference."
        different: {type: integer, description: 'With `mismatch`, if orders were listed: how many orders differ.'}
        differences:
          type: array
          items: {$ref: '#/components/schemas/OrderDifference'}
          description: 'As many of these as the seal has room for: about 2,000.'
        more: {const: true, description: There are more entries than rows.}
        at: {$ref: '#/components/schemas/Time', description: When it was closed.}
        replayed:
          type: boolean
          description: >-
            Whether this is the stored answer of an earlier request. If you sent this order for the first time, its
            number was used before: see the guide.
        sync_state: {$ref: '#/components/schemas/SyncState'}
        uplink: {$ref: '#/components/schemas/Uplink'}

    ErrorDayClosed:
      type: object
      description: This business day was closed by another request.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, txn, replayed, trace_id]
          properties:
            type: {const: refused}
            code: {const: day_closed}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            txn: {$ref: '#/components/schemas/Txn', description: Its seal.}
            at: {$ref: '#/components/schemas/Time', description: When it was refused.}
            business_day: {$ref: '#/components/schemas/Day'}
            replayed:
              type: boolean
              description: >-
                Whether this is the refusal of an earlier request with the same `Idempotency-Key`. To have the order
                judged again, use a new key.
            trace_id: {$ref: '#/components/schemas/TraceId'}

  examples:
    day_closed:
      summary: This business day is closed already.
      value:
        error:
          type: refused
          code: day_closed
          message: {zh: 该营业日已日结。, en: This business day is closed already.}
          retryable: false
          txn: '0107-1-390'
          at: '2026-11-22T18:30:05.120+08:00'
          business_day: '2026-11-22'
          replayed: false
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
