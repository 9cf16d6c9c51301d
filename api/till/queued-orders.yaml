# Orders that were accepted offline, and are charged later.
paths:
  /v1/queued-orders:
    get:
      operationId: listQueuedOrders
      tags: [Orders]
      summary: The queued orders that are not paid
      description: 'At most 200: first the refused ones, then the others, each oldest first.'
      security: [{lane: []}, {admin: []}, {counter: []}]
      responses:
        '200':
          description: The orders
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema:
                type: object
                required: [orders, queued]
                properties:
                  orders: {type: array, items: {$ref: '#/components/schemas/QueuedOrder'}}
                  queued: {$ref: '#/components/schemas/QueueSums'}
              examples:
                example:
                  summary: The orders
                  value:
                    orders:
                      - order_no: S-481
                        verb: sale
                        state: queued
                        queued_at: '2026-11-22T18:30:05.120+08:00'
                        queued_lane: 1
                        card: '********0042'
                        pickup_no: Q01
                        items: []
                        list_amount: 3000
                        discounts: []
                        payable: 3000
                        tenders: [{type: stored_value, amount: 3000}]
                        points_earned: 30
                        rules_version: 4
                    queued: {count: 1, amount: 3000, refused: 0, enabled: true, left: 197000, per_card: 20000}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/RateLimited'}

  /v1/queued-orders/{order_no}/settle:
    post:
      operationId: settleQueuedOrder
      tags: [Orders]
      summary: Have a queued order paid now, or write it off
      description: >-
        Needs a manager's lane and an `Idempotency-Key`. `stored_value` tries the order's card again. Any other tender,
        and a write-off, make a walk-in sale. A refusal leaves the order as it is.
      security: [{lane: []}, {counter: []}]
      parameters:
        - {$ref: '#/components/parameters/OrderNo'}
        - {$ref: '#/components/parameters/IdempotencyKey'}
        - {$ref: '#/components/parameters/Witness'}
        - {$ref: '#/components/parameters/Traceparent'}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/SettleRequest'}
            examples:
              cash: {summary: The customer pays cash, value: {tender: cash, amount: 3000}}
              write_off: {summary: Nobody pays, value: {write_off: true}}
      responses:
        '201':
          description: Sold, and on disk.
          headers:
            Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}
            Idempotent-Replayed: {$ref: '#/components/headers/Idempotent-Replayed'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Sale'}
              examples:
                example:
                  summary: Sold, and on disk.
                  value:
                    txn: '0107-1-384'
                    order_no: S20261122-0481
                    list_amount: 12345
                    discounts: []
                    payable: 12345
                    tenders: [{type: stored_value, amount: 12345}]
                    points_earned: 123
                    rules_version: 7
                    approvable: true
                    paid_from: {principal: 12345, bonus: 0, points: 0}
                    balance: {principal: 37655, bonus: 0, points: 123, uses: 0}
                    available_here: {principal: 37655, bonus: 0, points: 123, uses: 0}
                    points_owed: 0
                    at: '2026-11-22T18:30:05.120+08:00'
                    business_day: '2026-11-22'
                    replayed: false
                    sync_state: stored
                    uplink: {state: online, since: '2026-11-22T08:02:51.408+08:00'}
        '400': {$ref: '#/components/responses/BadBody'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/NoManager'}
        '404':
          description: No such order is queued, or its card is not known.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema:
                oneOf:
                  - {$ref: '#/components/schemas/ErrorUnknownOrder'}
                  - {$ref: '#/components/schemas/ErrorUnknownCard'}
              examples:
                unknown_order: {$ref: '#/components/examples/unknown_order'}
                unknown_card: {$ref: '#/components/examples/unknown_card'}
        '409':
          description: 'With `order_conflict`, the order was paid meanwhile: collect nothing.'
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema:
                oneOf:
                  - {$ref: '#/components/schemas/ErrorKeyReused'}
                  - {$ref: '#/components/schemas/ErrorOrderConflict'}
                  - {$ref: '#/components/schemas/ErrorOrderInProgress'}
                  - {$ref: '#/components/schemas/ErrorOrderCancelled'}
                  - {$ref: '#/components/schemas/ErrorPaymentUnused'}
                  - {$ref: '#/components/schemas/ErrorPaymentPending'}
                  - {$ref: '#/components/schemas/ErrorPaymentVoided'}
              examples:
                key_reused: {$ref: '#/components/examples/key_reused'}
                order_conflict: {$ref: '#/components/examples/order_conflict'}
                order_in_progress: {$ref: '#/components/examples/order_in_progress'}
                order_cancelled: {$ref: '#/components/examples/order_cancelled'}
                payment_unused: {$ref: '#/components/examples/payment_unused'}
                payment_pending: {$ref: '#/components/examples/payment_pending'}
                payment_voided: {$ref: '#/components/examples/payment_voided'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '422':
          description: Refused; nothing was changed.
          headers:
            Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}
            Idempotent-Replayed: {$ref: '#/components/headers/Idempotent-Replayed'}
          content:
            application/json:
              schema:
                oneOf:
                  - {$ref: '#/components/schemas/ErrorShiftRequired'}
                  - {$ref: '#/components/schemas/ErrorPayableChanged'}
                  - {$ref: '#/components/schemas/ErrorCardBlocked'}
                  - {$ref: '#/components/schemas/ErrorInsufficientBalance'}
                  - {$ref: '#/components/schemas/ErrorInsufficientHere'}
                  - {$ref: '#/components/schemas/ErrorStoreLimitReached'}
                  - {$ref: '#/components/schemas/ErrorPinRequired'}
                  - {$ref: '#/components/schemas/ErrorPinWrong'}
                  - {$ref: '#/components/schemas/ErrorPinLocked'}
                  - {$ref: '#/components/schemas/ErrorPinUnavailable'}
                  - {$ref: '#/components/schemas/ErrorPinNotSet'}
                  - {$ref: '#/components/schemas/ErrorInOldSystem'}
              examples:
                shift_required: {$ref: '#/components/examples/shift_required'}
                payable_changed: {$ref: '#/components/examples/payable_changed'}
                card_blocked: {$ref: '#/components/examples/card_blocked'}
                insufficient_balance: {$ref: '#/components/examples/insufficient_balance'}
                insufficient_here: {$ref: '#/components/examples/insufficient_here'}
                store_limit_reached: {$ref: '#/components/examples/store_limit_reached'}
                pin_required: {$ref: '#/components/examples/pin_required'}
                pin_wrong: {$ref: '#/components/examples/pin_wrong'}
                pin_locked: {$ref: '#/components/examples/pin_locked'}
                pin_unavailable: {$ref: '#/components/examples/pin_unavailable'}
                pin_not_set: {$ref: '#/components/examples/pin_not_set'}
                in_old_system: {$ref: '#/components/examples/in_old_system'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/Internal'}
        '503': {$ref: '#/components/responses/Unavailable'}

components:
  schemas:
    SettleRequest:
      type: object
      description: Either `tender` or `write_off`.
      properties:
        tender: {enum: [stored_value, cash, bank_card, alipay, wechat, unionpay, other]}
        amount:
          $ref: '#/components/schemas/Minor'
          description: What another tender than `stored_value` has paid; required with it.
        payment_ref:
          type: string
          minLength: 1
          maxLength: 64
          pattern: ^[!-~]+$
          description: The payment's number at its provider.
        round_cash: {type: boolean, description: As in a sale.}
        pin:
          $ref: '#/components/schemas/Pin'
          description: With `stored_value`, in place of the PIN that was typed before.
        write_off: {type: boolean, description: Book the order as a free sale.}
        lane:
          $ref: '#/components/schemas/Lane'
          description: 'Of an order whose number starts anew each day: its till. Absent: this till.'
        day:
          $ref: '#/components/schemas/Day'
          description: >-
            Of an order whose number starts anew each day: its day. Absent: today. Required if there is no such order
            today, but one of the business day before that was not cancelled.
        operator: {$ref: '#/components/schemas/Operator'}
        approval: {$ref: '#/components/schemas/Approval'}
      additionalProperties: false
