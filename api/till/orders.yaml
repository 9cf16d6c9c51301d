# Finding and cancelling orders.
paths:
  /v1/orders/{order_no}:
    get:
      operationId: getOrder
      tags: [Orders]
      summary: The result of an order
      description: >-
        For a till that got no answer: the stored answers of all verbs that have this number, with today's `sync_state`.
      security: [{lane: []}, {admin: []}, {counter: []}]
      parameters:
        - {$ref: '#/components/parameters/OrderNo'}
        - name: lane
          in: query
          description: 'Of an order whose number starts anew each day: its till. Absent: this till.'
          schema: {type: integer, minimum: 1, maximum: 9999}
        - name: day
          in: query
          description: >-
            Of an order whose number starts anew each day: its day. Absent: today. Required if there is no such order
            today, but one of the business day before that was not cancelled.
          schema: {type: string, format: date}
      responses:
        '200':
          description: What is known of it.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema:
                type: object
                required: [orders]
                properties:
                  orders:
                    type: array
                    items:
                      oneOf:
                        - {$ref: '#/components/schemas/OrderSale'}
                        - {$ref: '#/components/schemas/OrderTopUp'}
                        - {$ref: '#/components/schemas/OrderRefund'}
                        - {$ref: '#/components/schemas/OrderRedemption'}
                        - {$ref: '#/components/schemas/OrderStock'}
                        - {$ref: '#/components/schemas/QueuedOrder'}
                        - {$ref: '#/components/schemas/OrderNever'}
                    minItems: 1
              examples:
                done:
                  summary: A sale that was done
                  value:
                    orders:
                      - verb: sale
                        state: done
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
                        sync_state: stored
                        uplink: {state: online, since: '2026-11-22T08:02:51.408+08:00'}
                never:
                  summary: Cancelled before it arrived
                  value:
                    orders:
                      - order_no: S20261122-0484
                        verb: sale
                        state: cancelled
                        at: '2026-11-22T18:30:05.120+08:00'
                        business_day: '2026-11-22'
                        sync_state: stored
                        uplink: {state: online, since: '2026-11-22T08:02:51.408+08:00'}
        '400': {$ref: '#/components/responses/BadQuery'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404':
          description: 'No order has this number: it never arrived.'
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema:
                oneOf: [{$ref: '#/components/schemas/ErrorUnknownOrder'}, {$ref: '#/components/schemas/ErrorNotFound'}]
              examples:
                unknown_order: {$ref: '#/components/examples/unknown_order'}
                not_found: {$ref: '#/components/examples/not_found'}
        '409':
          description: A new host cannot tell yet what the store's earlier host did under this number. Ask again.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ErrorOrderInProgress'}
              examples: {order_in_progress: {$ref: '#/components/examples/order_in_progress'}}
        '429': {$ref: '#/components/responses/RateLimited'}

  /v1/orders/{order_no}/cancel:
    post:
      operationId: cancelOrder
      tags: [Orders]
      summary: Undo an order, or make sure that it never happens
      description: >-
        Reverses what happened. If nothing happened, the order is refused for ever with `order_cancelled`. Repeating it
        is harmless. The cancel is refused for a top-up of which something was spent, and for a refund that is not the
        last of its receipt.


        **Payouts.** A top-up that succeeded can be cancelled by its own lane for ten minutes, and otherwise only by a
        manager's lane (`forbidden`), with `card_no` or `account` (`missing_field`) and the `pin` if there is one. At a
        counter it always needs the right `manage`. The cancel of a refund that gave store credit needs the card and PIN
        in the same cases, but no manager. A cancel that would take stored value from an account whose cards are all
        blocked gets `card_blocked`. After each of these refusals the order stands: do not repeat the same request.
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
            schema: {$ref: '#/components/schemas/CancelRequest'}
            examples: {sale: {summary: A sale, value: {verb: sale}}}
      responses:
        '200':
          description: It is cancelled.
          headers:
            Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}
            Idempotent-Replayed: {$ref: '#/components/headers/Idempotent-Replayed'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Cancelled'}
              examples:
                reversed:
                  summary: What had happened is undone
                  value:
                    state: cancelled
                    verb: sale
                    reversed: true
                    txn: '0107-1-385'
                    order_no: S20261122-0481
                    amount: 12345
                    restored: {principal: 12345, bonus: 0, points: 0}
                    paid_out: []
                    points_clawed_back: 123
                    rest: 0
                    balance: {principal: 50000, bonus: 0, points: 0, uses: 0}
                    available_here: {principal: 50000, bonus: 0, points: 0, uses: 0}
                    points_owed: 0
                    at: '2026-11-22T18:30:05.120+08:00'
                    business_day: '2026-11-22'
                    replayed: false
                    sync_state: stored
                    uplink: {state: online, since: '2026-11-22T08:02:51.408+08:00'}
                refund:
                  summary: 'A refund is undone: the till takes back the money it paid out'
                  value:
                    state: cancelled
                    verb: refund
                    reversed: true
                    txn: '0107-1-387'
                    order_no: R20261122-0011
                    amount: 7000
                    collect: [{tender: cash, amount: 5000}]
                    restored: {principal: -2000, bonus: 0, points: 70}
                    balance: {principal: 37655, bonus: 0, points: 123, uses: 0}
                    available_here: {principal: 37655, bonus: 0, points: 123, uses: 0}
                    points_owed: 0
                    at: '2026-11-22T18:30:05.120+08:00'
                    business_day: '2026-11-22'
                    replayed: false
                    sync_state: stored
                    uplink: {state: online, since: '2026-11-22T08:02:51.408+08:00'}
                never:
                  summary: It had never arrived, and never will
                  value:
                    state: cancelled
                    verb: sale
                    reversed: false
                    order_no: S20261122-0484
                    at: '2026-11-22T18:30:05.120+08:00'
                    business_day: '2026-11-22'
                    replayed: false
                    sync_state: stored
                    uplink: {state: online, since: '2026-11-22T08:02:51.408+08:00'}
        '400': {$ref: '#/components/responses/BadBody'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/NoManager'}
        '404':
          description: The order number in the path is malformed or too long.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ErrorNotFound'}
              examples: {not_found: {$ref: '#/components/examples/not_found'}}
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
              examples:
                order_in_progress: {$ref: '#/components/examples/order_in_progress'}
                key_reused: {$ref: '#/components/examples/key_reused'}
                order_conflict: {$ref: '#/components/examples/order_conflict'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '422':
          description: Refused by a rule of money; nothing was done.
          headers:
            Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}
            Idempotent-Replayed: {$ref: '#/components/headers/Idempotent-Replayed'}
          content:
            application/json:
              schema:
                oneOf:
                  - {$ref: '#/components/schemas/ErrorShiftRequired'}
                  - {$ref: '#/components/schemas/ErrorCouponUnavailable'}
                  - {$ref: '#/components/schemas/ErrorCardBlocked'}
                  - {$ref: '#/components/schemas/ErrorPinRequired'}
                  - {$ref: '#/components/schemas/ErrorPinWrong'}
                  - {$ref: '#/components/schemas/ErrorPinLocked'}
                  - {$ref: '#/components/schemas/ErrorPinUnavailable'}
                  - {$ref: '#/components/schemas/ErrorPinNotSet'}
                  - {$ref: '#/components/schemas/ErrorInsufficientBalance'}
                  - {$ref: '#/components/schemas/ErrorInsufficientHere'}
                  - {$ref: '#/components/schemas/ErrorStoreLimitReached'}
                  - {$ref: '#/components/schemas/ErrorNoRule'}
                  - {$ref: '#/components/schemas/ErrorPointsShort'}
              examples:
                shift_required: {$ref: '#/components/examples/shift_required'}
                coupon_unavailable: {$ref: '#/components/examples/coupon_unavailable'}
                card_blocked: {$ref: '#/components/examples/card_blocked'}
                pin_required: {$ref: '#/components/examples/pin_required'}
                pin_wrong: {$ref: '#/components/examples/pin_wrong'}
                pin_locked: {$ref: '#/components/examples/pin_locked'}
                pin_unavailable: {$ref: '#/components/examples/pin_unavailable'}
                pin_not_set: {$ref: '#/components/examples/pin_not_set'}
                insufficient_balance: {$ref: '#/components/examples/insufficient_balance'}
                insufficient_here: {$ref: '#/components/examples/insufficient_here'}
                store_limit_reached: {$ref: '#/components/examples/store_limit_reached'}
                no_rule: {$ref: '#/components/examples/no_rule'}
                points_short: {$ref: '#/components/examples/points_short'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/Internal'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/orders:
    get:
      operationId: listOrders
      tags: [Counter]
      summary: A business day's orders
      description: >-
        Those of all lanes, with the cancels that undid one, newest first. Pages neither repeat nor skip an order while
        new ones come. A page may be short and still have a `next_cursor`. On a counter's lane it needs one of the
        rights `sell`, `top_up`, `refund` and `manage`. A day that is over needs `manage`, except for the orders since
        the opening of the lane's open shift.
      security: [{lane: []}, {admin: []}, {counter: []}]
      parameters:
        - name: day
          in: query
          description: 'Absent or empty: the present business day.'
          schema: {type: string, maxLength: 10, default: ''}
        - name: verb
          in: query
          description: Only orders of this verb. `refund` includes cancels.
          schema: {type: string, enum: ['', sale, top_up, refund, redemption], default: ''}
        - name: cursor
          in: query
          description: '`next_cursor` of the previous page, unchanged; absent or empty: the newest.'
          schema: {type: string, maxLength: 64, default: ''}
        - name: limit
          in: query
          description: Most orders on a page.
          schema: {type: integer, minimum: 1, maximum: 200, default: 50}
      responses:
        '200':
          description: A page
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema:
                type: object
                required: [day, orders]
                properties:
                  day: {$ref: '#/components/schemas/Day'}
                  orders: {type: array, items: {$ref: '#/components/schemas/OrderSummary'}}
                  next_cursor: {type: string, description: Absent on the last page.}
              examples:
                example:
                  summary: A page
                  value:
                    day: '2026-11-22'
                    orders:
                      - txn: '0107-1-384'
                        verb: sale
                        order_no: S20261122-0481
                        at: '2026-11-22T13:40:13.918+08:00'
                        business_day: '2026-11-22'
                        lane: 101
                        operator: '12'
                        name: 李娜
                        amount: 5600
                        tenders: [{type: cash, amount: 5600}]
                        refunded: 0
                        state: done
                    next_cursor: '0107-1-384'
        '400': {$ref: '#/components/responses/BadQuery'}
        '401': {$ref: '#/components/responses/NoEmployee'}
        '403': {$ref: '#/components/responses/NoRight'}
        '429': {$ref: '#/components/responses/RateLimited'}

components:
  schemas:
    OrderTopUp:
      type: object
      required: [verb, state, txn, order_no, gives, balance, available_here, at, business_day, sync_state, uplink]
      properties:
        verb: {const: top_up}
        state: {enum: [done, cancelled]}
        cancel_txn: {$ref: '#/components/schemas/Txn', description: The entry that cancelled it.}
        txn: {$ref: '#/components/schemas/Txn'}
        order_no: {$ref: '#/components/schemas/OrderNo'}
        lane:
          $ref: '#/components/schemas/Lane'
          description: 'Only if order numbers start anew each day: the till to which this one belongs.'
        day:
          $ref: '#/components/schemas/Day'
          description: 'Only if order numbers start anew each day: the day to which this one belongs.'
        paid_from:
          $ref: '#/components/schemas/Tri'
          description: 'Only with `from_balance`: what was taken from the card.'
        gives:
          type: object
          description: What was put on the card.
          required: [principal, bonus, points, uses]
          properties:
            principal: {$ref: '#/components/schemas/Minor'}
            bonus: {$ref: '#/components/schemas/Minor'}
            points: {$ref: '#/components/schemas/Points'}
            uses: {type: integer}
            tier: {type: string, description: A tier that a rule gave.}
        balance: {$ref: '#/components/schemas/Balance'}
        available_here: {$ref: '#/components/schemas/Balance'}
        package:
          type: string
          description: Only if the order sells, uses or refunds a package; so are the next four.
        lot: {type: string}
        uses: {type: integer, description: Of this order.}
        uses_left: {type: integer, description: 'Of that lot, after the order.'}
        last_day: {type: [string, 'null'], format: date}
        points_owed: {$ref: '#/components/schemas/Points', description: Points that the member owes after this.}
        at: {$ref: '#/components/schemas/Time', description: When it was done.}
        business_day: {$ref: '#/components/schemas/Day'}
        sync_state: {$ref: '#/components/schemas/SyncState'}
        uplink: {$ref: '#/components/schemas/Uplink'}

    OrderSale:
      type: object
      required: [verb, state, txn, order_no, list_amount, discounts, payable, tenders, points_earned, rules_version,
        approvable, paid_from, balance, available_here, at, business_day, sync_state, uplink]
      properties:
        verb: {const: sale}
        state: {enum: [done, cancelled]}
        cancel_txn: {$ref: '#/components/schemas/Txn', description: The entry that cancelled it.}
        txn: {$ref: '#/components/schemas/Txn'}
        order_no: {$ref: '#/components/schemas/OrderNo'}
        lane:
          $ref: '#/components/schemas/Lane'
          description: 'Only if order numbers start anew each day: the till to which this one belongs.'
        day:
          $ref: '#/components/schemas/Day'
          description: 'Only if order numbers start anew each day: the day to which this one belongs.'
        list_amount: {$ref: '#/components/schemas/Minor', description: The receipt before discounts.}
        discounts: {type: array, items: {$ref: '#/components/schemas/Discount'}, description: By rule.}
        lines:
          type: array
          items: {$ref: '#/components/schemas/PricedLine'}
          description: One for each line of the request, if it has lines.
        other_tiers:
          type: array
          items: {type: string}
          description: The tiers that hold beside `tier`. Absent if there are none.
        tier: {type: string, description: 'The highest tier at which it was priced, if there is one.'}
        points_used: {$ref: '#/components/schemas/Points', description: 'Points that paid; absent: none.'}
        paid_by_points: {$ref: '#/components/schemas/Minor', description: What they paid.}
        check_in: {$ref: '#/components/schemas/CheckIn'}
        membership: {$ref: '#/components/schemas/SoldMembership'}
        rule_names:
          type: array
          items:
            type: object
            required: [rule]
            properties:
              rule: {type: string}
              name: {$ref: '#/components/schemas/SoldName'}
          description: "Only for a counter's sale: the names of the rules in `discounts`."
        payable: {$ref: '#/components/schemas/Minor', description: 'The amount to pay: the sum of the tenders.'}
        tenders: {type: array, items: {$ref: '#/components/schemas/PaidTender'}, description: In receipt order.}
        points_earned: {$ref: '#/components/schemas/Points'}
        rules_version: {type: integer, format: int64, description: 'The rule set that priced it; 0: none yet.'}
        approvable: {type: boolean, description: Whether the sale would succeed.}
        pickup_no:
          type: string
          description: 'Three digits by which the customer is called: the end of `txn`. An online order has W021.'
        paid_from: {$ref: '#/components/schemas/Tri', description: What was taken from the card.}
        remaining:
          $ref: '#/components/schemas/Minor'
          description: 'With `allow_partial`: what is left to pay by other means.'
        walk_in:
          const: true
          description: >-
            Only for a walk-in sale and its refunds. They have no account, so `balance` and `available_here` are 0.
        balance: {$ref: '#/components/schemas/Balance'}
        available_here: {$ref: '#/components/schemas/Balance'}
        package:
          type: string
          description: Only if the order sells, uses or refunds a package; so are the next four.
        lot: {type: string}
        uses: {type: integer, description: Of this order.}
        uses_left: {type: integer, description: 'Of that lot, after the order.'}
        last_day: {type: [string, 'null'], format: date}
        points_owed: {$ref: '#/components/schemas/Points', description: Points that the member owes after this.}
        at: {$ref: '#/components/schemas/Time', description: When it was done.}
        business_day: {$ref: '#/components/schemas/Day'}
        sync_state: {$ref: '#/components/schemas/SyncState'}
        uplink: {$ref: '#/components/schemas/Uplink'}

    OrderRefund:
      type: object
      required: [verb, state, txn, order_no, amount, restored, paid_out, points_clawed_back, rest, balance,
        available_here, at, business_day, sync_state, uplink]
      properties:
        verb: {const: refund}
        state: {enum: [done, cancelled]}
        cancel_txn: {$ref: '#/components/schemas/Txn', description: The entry that cancelled it.}
        txn: {$ref: '#/components/schemas/Txn'}
        order_no: {$ref: '#/components/schemas/OrderNo'}
        lane:
          $ref: '#/components/schemas/Lane'
          description: 'Only if order numbers start anew each day: the till to which this one belongs.'
        day:
          $ref: '#/components/schemas/Day'
          description: 'Only if order numbers start anew each day: the day to which this one belongs.'
        amount:
          $ref: '#/components/schemas/Minor'
          description: >-
            What is refunded of the receipt: `restored`, `paid_out`, `refunded_to_payer` and `expired_bonus` together.
            Of a top-up: what is paid out, and what returns to the balance if that paid for a package.
        restored: {$ref: '#/components/schemas/Tri', description: What was put back on the card.}
        taken:
          $ref: '#/components/schemas/Tri'
          description: 'Refund of a top-up: what left the card; the bonus expires. (Points: see `points_clawed_back`.)'
        cause: {$ref: '#/components/schemas/RefundCause'}
        used: {$ref: '#/components/schemas/RefundUsed'}
        paid_out:
          type: array
          items: {$ref: '#/components/schemas/PaidOut'}
          description: What to hand out, by tender.
        refunded_to_payer: {$ref: '#/components/schemas/RefundedToPayer'}
        expired_bonus:
          $ref: '#/components/schemas/Minor'
          description: >-
            Refund of a sale, or of a package that the balance paid for: the part of `amount` that does not come back,
            because it was a bonus that expired or went back with its top-up. Absent if there is none.
        points_clawed_back: {$ref: '#/components/schemas/Points'}
        saved: {$ref: '#/components/schemas/Minor', description: As in the answer to the refund.}
        coupons_returned:
          type: integer
          minimum: 1
          description: 'How many counted coupons the member gets back; absent: none.'
        rest:
          $ref: '#/components/schemas/Minor'
          description: What can still be refunded of the receipt; of a top-up nothing, because it is refunded whole.
        lines:
          type: array
          items: {$ref: '#/components/schemas/ReturnedLine'}
          description: What came back of each line, if the sale has lines.
        walk_in:
          const: true
          description: >-
            Only for a walk-in sale and its refunds. They have no account, so `balance` and `available_here` are 0.
        balance: {$ref: '#/components/schemas/Balance'}
        available_here: {$ref: '#/components/schemas/Balance'}
        package:
          type: string
          description: Only if the order sells, uses or refunds a package; so are the next four.
        lot: {type: string}
        uses: {type: integer, description: Of this order.}
        uses_left: {type: integer, description: 'Of that lot, after the order.'}
        last_day: {type: [string, 'null'], format: date}
        points_owed: {$ref: '#/components/schemas/Points', description: Points that the member owes after this.}
        at: {$ref: '#/components/schemas/Time', description: When it was done.}
        business_day: {$ref: '#/components/schemas/Day'}
        sync_state: {$ref: '#/components/schemas/SyncState'}
        uplink: {$ref: '#/components/schemas/Uplink'}

    OrderStock:
      type: object
      required: [verb, state, txn, order_no, action, lines, at, business_day, sync_state, uplink]
      properties:
        verb: {const: stock}
        state: {const: done}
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

    OrderRedemption:
      type: object
      required: [verb, state, txn, order_no, points, item, balance, available_here, at, business_day, sync_state,
        uplink]
      properties:
        verb: {const: redemption}
        state: {enum: [done, cancelled]}
        cancel_txn: {$ref: '#/components/schemas/Txn', description: The entry that cancelled it.}
        txn: {$ref: '#/components/schemas/Txn'}
        order_no: {$ref: '#/components/schemas/OrderNo'}
        lane:
          $ref: '#/components/schemas/Lane'
          description: 'Only if order numbers start anew each day: the till to which this one belongs.'
        day:
          $ref: '#/components/schemas/Day'
          description: 'Only if order numbers start anew each day: the day to which this one belongs.'
        points: {$ref: '#/components/schemas/Points'}
        item: {type: string}
        balance: {$ref: '#/components/schemas/Balance'}
        available_here: {$ref: '#/components/schemas/Balance'}
        points_owed: {$ref: '#/components/schemas/Points', description: Points that the member owes after this.}
        at: {$ref: '#/components/schemas/Time', description: When it was done.}
        business_day: {$ref: '#/components/schemas/Day'}
        sync_state: {$ref: '#/components/schemas/SyncState'}
        uplink: {$ref: '#/components/schemas/Uplink'}

    OrderNever:
      type: object
      description: An order that was cancelled before it arrived. Unlike any other cancelled order, it has no `txn`.
      required: [order_no, verb, state, at, business_day, sync_state, uplink]
      not: {properties: {txn: {}}, required: [txn]}
      properties:
        order_no: {$ref: '#/components/schemas/OrderNo'}
        lane:
          $ref: '#/components/schemas/Lane'
          description: 'Only if order numbers start anew each day: the till to which this one belongs.'
        day:
          $ref: '#/components/schemas/Day'
          description: 'Only if order numbers start anew each day: the day to which this one belongs.'
        verb: {$ref: '#/components/schemas/Verb'}
        state: {const: cancelled}
        at: {$ref: '#/components/schemas/Time', description: When it was done.}
        business_day: {$ref: '#/components/schemas/Day'}
        sync_state: {$ref: '#/components/schemas/SyncState'}
        uplink: {$ref: '#/components/schemas/Uplink'}

    CancelRequest:
      type: object
      required: [verb]
      properties:
        verb: {$ref: '#/components/schemas/Verb'}
        lane:
          $ref: '#/components/schemas/Lane'
          description: 'Of an order whose number starts anew each day: its till. Absent: this till.'
        day:
          $ref: '#/components/schemas/Day'
          description: >-
            Of an order whose number starts anew each day: its day. Absent: today. Required if there is no such order
            today, but one of the business day before that was not cancelled.
        card_no:
          $ref: '#/components/schemas/CardNoOrMemberCode'
          description: >-
            A card of the order's account. The cancel of a top-up or of store credit needs this or `account`, except in
            its own lane's first ten minutes. If it is sent, each cancel that takes stored value checks it. Other
            cancels ignore both. Like `pin`, they are not compared when a request is repeated.
        account:
          $ref: '#/components/schemas/AccountId'
          description: >-
            From a search, in place of `card_no`. It works only with the PIN; an account that has none gets
            `pin_not_set`.
        pin:
          $ref: '#/components/schemas/Pin'
          description: Needed with `card_no` or `account`, if the account has a PIN. A wrong one counts as in a sale.
        operator: {$ref: '#/components/schemas/Operator'}
        approval: {$ref: '#/components/schemas/Approval'}
      additionalProperties: false

    Cancelled:
      type: object
      required: [state, verb, reversed, order_no, at, business_day, replayed, sync_state, uplink]
      properties:
        state: {const: cancelled}
        verb: {$ref: '#/components/schemas/Verb'}
        reversed:
          type: boolean
          description: >-
            Whether something was undone. False: the order never arrived, or nothing of it was left to undo; check that
            the verb is right.
        txn:
          $ref: '#/components/schemas/Txn'
          description: The entry that reversed the order; absent, like the following members, if nothing had happened.
        order_no: {$ref: '#/components/schemas/OrderNo'}
        lane:
          $ref: '#/components/schemas/Lane'
          description: 'Only if order numbers start anew each day: the till to which this one belongs.'
        day:
          $ref: '#/components/schemas/Day'
          description: 'Only if order numbers start anew each day: the day to which this one belongs.'
        amount:
          $ref: '#/components/schemas/Minor'
          description: >-
            What this cancel refunded of the order; for a refund: what the refund had refunded of its receipt.
        restored:
          $ref: '#/components/schemas/Tri'
          description: What was put back on the card; for a refund, what was taken off it again, as a negative number.
        taken:
          $ref: '#/components/schemas/Tri'
          description: 'Refund of a top-up: what left the card; the bonus expires. (Points: see `points_clawed_back`.)'
        cause: {$ref: '#/components/schemas/RefundCause'}
        used: {$ref: '#/components/schemas/RefundUsed'}
        paid_out:
          type: array
          items: {$ref: '#/components/schemas/PaidOut'}
          description: What to hand out, by tender.
        refunded_to_payer: {$ref: '#/components/schemas/RefundedToPayer'}
        collect:
          type: array
          items: {$ref: '#/components/schemas/PaidOut'}
          description: 'Cancel of a refund: what the refund had paid out, by tender; the till takes it back.'
        expired_bonus:
          $ref: '#/components/schemas/Minor'
          description: >-
            Refund of a sale, or of a package that the balance paid for: the part of `amount` that does not come back,
            because it was a bonus that expired or went back with its top-up. Absent if there is none.
        points_clawed_back: {$ref: '#/components/schemas/Points'}
        saved: {$ref: '#/components/schemas/Minor', description: As in the answer to the refund.}
        coupons_returned:
          type: integer
          minimum: 1
          description: 'How many counted coupons the member gets back; absent: none.'
        rest:
          $ref: '#/components/schemas/Minor'
          description: What can still be refunded of the receipt; of a top-up nothing, because it is refunded whole.
        walk_in:
          const: true
          description: >-
            Only for a walk-in sale and its refunds. They have no account, so `balance` and `available_here` are 0.
        balance: {$ref: '#/components/schemas/Balance'}
        available_here: {$ref: '#/components/schemas/Balance'}
        package:
          type: string
          description: Only if the order sells, uses or refunds a package; so are the next four.
        lot: {type: string}
        uses: {type: integer, description: Of this order.}
        uses_left: {type: integer, description: 'Of that lot, after the order.'}
        last_day: {type: [string, 'null'], format: date}
        points_owed: {$ref: '#/components/schemas/Points', description: Points that the member owes after this.}
        at: {$ref: '#/components/schemas/Time', description: When it was done.}
        business_day: {$ref: '#/components/schemas/Day'}
        replayed:
          type: boolean
          description: >-
            Whether this is the stored answer of an earlier request. If you sent this order for the first time, its
            number was used before: see the guide.
        sync_state: {$ref: '#/components/schemas/SyncState'}
        uplink: {$ref: '#/components/schemas/Uplink'}
        lines:
          type: array
          items: {$ref: '#/components/schemas/ReturnedLine'}
          description: What came back of each line, if the sale has lines.

    OrderSummary:
      type: object
      required: [txn, verb, amount, tenders, refunded, state]
      properties:
        txn: {$ref: '#/components/schemas/Txn'}
        verb: {enum: [sale, top_up, refund, redemption, cancel]}
        cancels:
          $ref: '#/components/schemas/Verb'
          description: 'Of a cancel: the verb of the order that it has undone.'
        order_no:
          $ref: '#/components/schemas/OrderNo'
          description: Absent, like `at` and `business_day`, for value that HQ has issued.
        order_lane:
          $ref: '#/components/schemas/Lane'
          description: 'Only if order numbers start anew each day: the till to which this one belongs.'
        order_day:
          $ref: '#/components/schemas/Day'
          description: 'Only if order numbers start anew each day: the day to which this one belongs.'
        at: {$ref: '#/components/schemas/Time'}
        business_day: {$ref: '#/components/schemas/Day'}
        lane: {type: integer}
        pickup_no: {type: string, description: 'Only of an online order, such as W021.'}
        operator: {type: string}
        approved_by: {$ref: '#/components/schemas/StaffNo'}
        walk_in: {const: true}
        name: {type: string, description: "The member's, if this store has it."}
        card: {type: string, description: Masked.}
        package: {type: string}
        item_name:
          $ref: '#/components/schemas/SoldName'
          description: Of the package, the membership plan or the redeemed article.
        uses: {type: integer}
        is_check_in: {const: true}
        membership: {type: string}
        item: {type: string}
        points: {$ref: '#/components/schemas/Points', description: Of a redemption.}
        amount: {$ref: '#/components/schemas/Minor', description: 'Paid, payable or refunded; never negative.'}
        tenders:
          type: array
          items: {$ref: '#/components/schemas/PaidTender'}
          description: How the money came in, or went back.
        by_balance:
          type: integer
          description: The part of `amount` that the balance paid for a package, or got back for one.
        refunded: {$ref: '#/components/schemas/Minor', description: 'So far, as this host knows it.'}
        state: {enum: [done, cancelled]}
        cancel_txn: {$ref: '#/components/schemas/Txn', description: The entry that cancelled it.}
