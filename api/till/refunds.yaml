# Refunds, their quotes, and the receipts that they refer to.
paths:
  /v1/refunds:
    post:
      operationId: refund
      tags: [Money]
      summary: Refund a receipt, wholly or in part
      description: >-
        A sale's money goes back to the other tenders first, in receipt order, then onto the card; with `to`, all of it
        goes onto the card, and with `tender` to that tender alone.
        What a refund of a top-up pays out depends on how much of it was used, and on the `cause`.
        Any store can refund a sale: it gets the receipt from the other store while the till waits. Only the store that
        took the money can refund a top-up.


        **Payouts.** The refund of a top-up or of store credit needs a manager's lane, `card_no` or `account`, and the
        `pin` if there is one. The refund of a sale needs a manager's lane if it pays money out, and either another
        store made the sale or store credit for it was cancelled.
      security: [{lane: []}, {counter: []}]
      parameters:
        - {$ref: '#/components/parameters/IdempotencyKey'}
        - {$ref: '#/components/parameters/Witness'}
        - {$ref: '#/components/parameters/Traceparent'}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/RefundRequest'}
            examples:
              part:
                summary: A part of a sale, by order number
                value:
                  order_no: R20261122-0012
                  of: {store: '0107', order_no: S20261122-0481}
                  amount: 5000
                  reason: cold
              whole: {summary: 'All that is left, by txn', value: {order_no: R20261122-0013, of: {txn: '0107-1-383'}}}
              top_up:
                summary: A top-up, at a manager's lane
                value: {order_no: R20261122-0015, of: {txn: '0107-1-382'}, card_no: '62220001', pin: '482913'}
              to_card:
                summary: All of it onto the card, however it was paid
                value: {order_no: R20261122-0014, of: {txn: '0107-1-384'}, to: stored_value}
      responses:
        '201':
          description: Done, and on disk.
          headers:
            Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}
            Idempotent-Replayed: {$ref: '#/components/headers/Idempotent-Replayed'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Refund'}
              examples:
                sale:
                  summary: A part of a sale
                  value:
                    txn: '0107-1-386'
                    order_no: R20261122-0012
                    amount: 5000
                    restored: {principal: 5000, bonus: 0, points: 0}
                    paid_out: []
                    points_clawed_back: 50
                    rest: 7345
                    balance: {principal: 42655, bonus: 0, points: 73, uses: 0}
                    available_here: {principal: 42655, bonus: 0, points: 73, uses: 0}
                    points_owed: 0
                    at: '2026-11-22T18:30:05.120+08:00'
                    business_day: '2026-11-22'
                    replayed: false
                    sync_state: stored
                    uplink: {state: online, since: '2026-11-22T08:02:51.408+08:00'}
                top_up:
                  summary: A top-up
                  value:
                    txn: '0107-1-387'
                    order_no: R20261122-0013
                    amount: 37655
                    cause: customer
                    used: 12345
                    restored: {principal: 0, bonus: 0, points: 0}
                    paid_out: [{tender: cash, amount: 37655}]
                    points_clawed_back: 0
                    rest: 12345
                    balance: {principal: 0, bonus: 0, points: 73, uses: 0}
                    available_here: {principal: 0, bonus: 0, points: 73, uses: 0}
                    points_owed: 0
                    at: '2026-11-22T18:30:05.120+08:00'
                    business_day: '2026-11-22'
                    replayed: false
                    sync_state: stored
                    uplink: {state: online, since: '2026-11-22T08:02:51.408+08:00'}
                    taken: {principal: 39712, bonus: 7943, points: 0}
        '400': {$ref: '#/components/responses/BadBody'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403':
          description: >-
            Only a manager's lane may pay this out, or refund so much onto a card. Or the Host or Origin header is not
            one that the agent serves.
          headers:
            Trib-Witness: {description: "With `forbidden`: how far the store's journal is.", schema: {type: string}}
          content:
            application/json:
              schema:
                oneOf: [{$ref: '#/components/schemas/ErrorUnauthorized'}, {$ref: '#/components/schemas/ErrorForbidden'}]
              examples:
                unauthorized: {$ref: '#/components/examples/unauthorized'}
                forbidden: {$ref: '#/components/examples/forbidden_refund'}
        '404':
          description: No such receipt here.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ErrorUnknownOrder'}
              examples: {unknown_order: {$ref: '#/components/examples/unknown_order'}}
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
          description: Refused by a rule of money; nothing was done.
          headers:
            Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}
            Idempotent-Replayed: {$ref: '#/components/headers/Idempotent-Replayed'}
          content:
            application/json:
              schema:
                oneOf:
                  - {$ref: '#/components/schemas/ErrorShiftRequired'}
                  - {$ref: '#/components/schemas/ErrorCardBlocked'}
                  - {$ref: '#/components/schemas/ErrorPinRequired'}
                  - {$ref: '#/components/schemas/ErrorPinWrong'}
                  - {$ref: '#/components/schemas/ErrorPinLocked'}
                  - {$ref: '#/components/schemas/ErrorPinUnavailable'}
                  - {$ref: '#/components/schemas/ErrorPinNotSet'}
                  - {$ref: '#/components/schemas/ErrorInsufficientHere'}
                  - {$ref: '#/components/schemas/ErrorStoreLimitReached'}
                  - {$ref: '#/components/schemas/ErrorNoRule'}
                  - {$ref: '#/components/schemas/ErrorLimitExceeded'}
                  - {$ref: '#/components/schemas/ErrorRefundExceedsSale'}
                  - {$ref: '#/components/schemas/ErrorPointsShort'}
              examples:
                shift_required: {$ref: '#/components/examples/shift_required'}
                card_blocked: {$ref: '#/components/examples/card_blocked'}
                pin_required: {$ref: '#/components/examples/pin_required'}
                pin_wrong: {$ref: '#/components/examples/pin_wrong'}
                pin_locked: {$ref: '#/components/examples/pin_locked'}
                pin_unavailable: {$ref: '#/components/examples/pin_unavailable'}
                pin_not_set: {$ref: '#/components/examples/pin_not_set'}
                insufficient_here: {$ref: '#/components/examples/insufficient_here'}
                store_limit_reached: {$ref: '#/components/examples/store_limit_reached'}
                no_rule: {$ref: '#/components/examples/no_rule'}
                limit_exceeded: {$ref: '#/components/examples/limit_exceeded'}
                refund_exceeds_sale: {$ref: '#/components/examples/refund_exceeds_sale'}
                points_short: {$ref: '#/components/examples/points_short'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/Internal'}
        '503': {$ref: '#/components/responses/NoHq'}

  /v1/receipts/{txn}:
    get:
      operationId: getReceipt
      tags: [Counter]
      summary: An order with its lines, and what was returned
      description: >-
        It never asks HQ. Another store's sale is here only after a refund, or the quote of one, has fetched it. On a
        counter's lane it needs one of the rights `sell`, `top_up`, `refund` and `manage`.
      security: [{lane: []}, {admin: []}, {counter: []}]
      parameters:
        - name: txn
          in: path
          required: true
          description: As printed on the receipt.
          schema: {$ref: '#/components/schemas/Txn'}
          example: '0107-1-384'
      responses:
        '200':
          description: The receipt
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Receipt'}
              examples:
                example:
                  summary: The receipt
                  value:
                    txn: '0107-1-384'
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
                    lines:
                      - {line: 1, sku: latte, qty: 2000, amount: 5600, net: 5600, returned_qty: 0, returned_amount: 0}
        '400': {$ref: '#/components/responses/BadQuery'}
        '401': {$ref: '#/components/responses/NoEmployee'}
        '403': {$ref: '#/components/responses/NoRight'}
        '404':
          description: This host has no such order.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ErrorUnknownOrder'}
              examples: {unknown_order: {$ref: '#/components/examples/unknown_order'}}
        '429': {$ref: '#/components/responses/RateLimited'}

  /v1/refund-quotes:
    post:
      operationId: quoteRefund
      tags: [Counter]
      summary: What a refund would do
      description: >-
        It refunds nothing, and needs neither a manager nor the card. On a counter's lane it needs one of the rights
        `sell`, `top_up`, `refund` and `manage`.


        Like the refund, it fetches another store's receipt, and what is elsewhere of a top-up. On a counter's lane, the
        first needs the right `refund`, and the second `manage`. At a till, the second needs a manager's lane. Imported
        value may get `pin_required`: send the card and its PIN from a manager's lane.
      security: [{lane: []}, {counter: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/RefundQuoteRequest'}
            examples:
              lines:
                summary: One piece of the first line
                value: {of: {txn: '0107-1-384'}, lines: [{line: 1, qty: 1000}]}
      responses:
        '200':
          description: The quote
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/RefundQuote'}
              examples:
                example:
                  summary: The quote
                  value:
                    amount: 2800
                    restored: {principal: 0, bonus: 0, points: 0}
                    paid_out: [{tender: cash, amount: 2800}]
                    points_clawed_back: 28
                    rest: 2800
                    lines: [{line: 1, qty: 1000, amount: 2800}]
        '400': {$ref: '#/components/responses/BadBody'}
        '401': {$ref: '#/components/responses/NoEmployee'}
        '403':
          description: A right is missing; or the lane is no manager's, and has sent a PIN or would fetch value.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema:
                oneOf:
                  - {$ref: '#/components/schemas/ErrorApprovalRequired'}
                  - {$ref: '#/components/schemas/ErrorForbidden'}
              examples:
                approval_required: {$ref: '#/components/examples/approval_required'}
                forbidden: {$ref: '#/components/examples/forbidden'}
        '404':
          description: No such receipt.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ErrorUnknownOrder'}
              examples: {unknown_order: {$ref: '#/components/examples/unknown_order'}}
        '409':
          description: A new host is still fetching its history.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ErrorOrderInProgress'}
              examples: {order_in_progress: {$ref: '#/components/examples/order_in_progress'}}
        '422':
          description: The refund would be refused.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema:
                oneOf:
                  - {$ref: '#/components/schemas/ErrorCardBlocked'}
                  - {$ref: '#/components/schemas/ErrorPinRequired'}
                  - {$ref: '#/components/schemas/ErrorPinWrong'}
                  - {$ref: '#/components/schemas/ErrorPinLocked'}
                  - {$ref: '#/components/schemas/ErrorPinUnavailable'}
                  - {$ref: '#/components/schemas/ErrorPinNotSet'}
                  - {$ref: '#/components/schemas/ErrorInsufficientHere'}
                  - {$ref: '#/components/schemas/ErrorStoreLimitReached'}
                  - {$ref: '#/components/schemas/ErrorNoRule'}
                  - {$ref: '#/components/schemas/ErrorLimitExceeded'}
                  - {$ref: '#/components/schemas/ErrorRefundExceedsSale'}
                  - {$ref: '#/components/schemas/ErrorPointsShort'}
              examples:
                card_blocked: {$ref: '#/components/examples/card_blocked'}
                pin_required: {$ref: '#/components/examples/pin_required'}
                pin_wrong: {$ref: '#/components/examples/pin_wrong'}
                pin_locked: {$ref: '#/components/examples/pin_locked'}
                pin_unavailable: {$ref: '#/components/examples/pin_unavailable'}
                pin_not_set: {$ref: '#/components/examples/pin_not_set'}
                insufficient_here: {$ref: '#/components/examples/insufficient_here'}
                store_limit_reached: {$ref: '#/components/examples/store_limit_reached'}
                no_rule: {$ref: '#/components/examples/no_rule'}
                limit_exceeded: {$ref: '#/components/examples/limit_exceeded'}
                refund_exceeds_sale: {$ref: '#/components/examples/refund_exceeds_sale'}
                points_short: {$ref: '#/components/examples/points_short'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '503': {$ref: '#/components/responses/NoHq'}

components:
  schemas:
    Refund:
      type: object
      required: [txn, order_no, amount, restored, paid_out, points_clawed_back, rest, balance, available_here, at,
        business_day, replayed, sync_state, uplink]
      properties:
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
          description: What to hand out, by tender. It may be nothing.
        refunded_to_payer: {$ref: '#/components/schemas/RefundedToPayer'}
        expired_bonus:
          $ref: '#/components/schemas/Minor'
          description: >-
            Refund of a sale, or of a package that the balance paid for: the part of `amount` that does not come back,
            because it was a bonus that expired or went back with its top-up. Absent if there is none.
        points_clawed_back: {$ref: '#/components/schemas/Points'}
        saved:
          $ref: '#/components/schemas/Minor'
          description: >-
            The customer ends a membership: what it has saved them, as far as this store knows. Absent if it has saved
            nothing.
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
        replayed:
          type: boolean
          description: >-
            Whether this is the stored answer of an earlier request. If you sent this order for the first time, its
            number was used before: see the guide.
        sync_state: {$ref: '#/components/schemas/SyncState'}
        uplink: {$ref: '#/components/schemas/Uplink'}

    RefundLine:
      type: object
      required: [line, qty]
      properties:
        line: {type: integer, minimum: 1, maximum: 500, description: 'Of the sale, counted from 1.'}
        qty:
          type: integer
          format: int64
          minimum: 1
          maximum: 1000000000
          description: >-
            In thousandths: 1000 is one piece. A part of a piece is `bad_value` if the line was sold in whole pieces,
            and not by weight. The line's options come back with it.
      additionalProperties: false

    RefundRequest:
      type: object
      required: [order_no, of]
      properties:
        order_no: {$ref: '#/components/schemas/OrderNo', description: The refund's own number.}
        day:
          $ref: '#/components/schemas/Day'
          description: >-
            Only for a till whose order numbers start anew each day: the day for which it counts this number. A new
            order's day is the store's business day, or the one before or after it. Absent: the business day.
        of:
          description: >-
            The receipt: a sale, a top-up of this store, or a refund of this store that put money onto the card.
          oneOf: [{$ref: '#/components/schemas/OfTxn'}, {$ref: '#/components/schemas/OfOrder'}]
        card_no:
          $ref: '#/components/schemas/CardNoOrMemberCode'
          description: >-
            A card of the receipt's account. The refund of a top-up or of store credit needs this or `account`; the
            refund of a sale ignores both. Like `pin`, they are not compared when a request is repeated.
        account:
          $ref: '#/components/schemas/AccountId'
          description: >-
            From a search, in place of `card_no`. It works only with the PIN; an account that has none gets
            `pin_not_set`.
        pin:
          $ref: '#/components/schemas/Pin'
          description: >-
            Needed for the refund of a top-up or of store credit, if the account has a PIN. A wrong one counts as in a
            sale.
        amount:
          $ref: '#/components/schemas/Amount'
          description: 'How much of it. Without it and without `lines`: all that is left.'
        lines:
          type: array
          items: {$ref: '#/components/schemas/RefundLine'}
          minItems: 1
          maxItems: 500
          description: The goods that come back, in place of `amount`.
        restock:
          type: boolean
          description: >-
            false: the goods are spoiled, or the customer keeps them, so no stock level changes. Absent: true, except
            with `amount`, which never returns goods to stock.
        cause:
          type: string
          enum: [customer, merchant]
          description: >-
            Why a top-up is paid back. `customer`, also if it is absent: the customer wants it, so goods come off what
            they paid, at their price. `merchant`: the store cannot serve the customer any more, so they get back the
            part that they did not use, bonuses included, at the ratio of what they paid to what they got. The refund of
            a sale only records it.
        tender:
          enum: [stored_value, cash, bank_card, alipay, wechat, unionpay, other]
          description: >-
            Of a sale: only this tender gets money back, and at most what is left of its payment. Without `amount` and
            `lines`, it gets all of that.
        to:
          enum: [stored_value]
          description: >-
            Of a sale: the money of the other tenders goes onto the card, too. It becomes principal without a bonus and
            without a last day. If that is more than one top-up of the card may be, only a manager's lane may do it.
        reason: {type: string, minLength: 1, maxLength: 200}
        operator: {$ref: '#/components/schemas/Operator'}
        approval: {$ref: '#/components/schemas/Approval'}
      additionalProperties: false

    OfTxn:
      type: object
      required: [txn]
      properties:
        txn: {$ref: '#/components/schemas/Txn'}
        confirmed:
          type: boolean
          description: >-
            The cashier has compared the order that this `txn` finds with the customer's receipt. Without that, the
            refund of an `ambiguous` order is refused with `missing_field`. A quote does not need it.
      additionalProperties: false

    OfOrder:
      type: object
      required: [store, order_no]
      properties:
        store: {$ref: '#/components/schemas/StoreCode'}
        order_no:
          $ref: '#/components/schemas/OrderNo'
          description: >-
            A sale's number, or if there is no such sale, a top-up's. A refund that put money onto the card is named by
            its `txn` only.
        lane:
          $ref: '#/components/schemas/Lane'
          description: 'Of an order whose number starts anew each day: its till.'
        day: {$ref: '#/components/schemas/Day', description: 'Of an order whose number starts anew each day: its day.'}
      additionalProperties: false

    ReceiptLine:
      type: object
      required: [line, qty, amount, net, returned_qty, returned_amount]
      properties:
        line: {type: integer, description: Counted from 1.}
        sku: {type: string, description: Absent on another store's receipt.}
        sku_name: {$ref: '#/components/schemas/SoldName'}
        stocked: {const: true, description: The sale has taken it from the stock.}
        service:
          const: true
          description: The catalog called it a service. Another store refunds such lines apart from the goods.
        staff: {type: string, description: The employee who is credited with it. Absent on another store's receipt.}
        second_staff: {$ref: '#/components/schemas/SecondStaff'}
        second_percent: {$ref: '#/components/schemas/SecondPercent'}
        qty: {type: integer, description: In thousandths.}
        unit:
          type: string
          description: '`kg` or `斤`, if the line is sold by weight. Its `qty` is in thousandths of that.'
        included: {$ref: '#/components/schemas/IncludedPieces'}
        option:
          type: boolean
          description: It is an option of the last line before it that is none, and is refunded with that line.
        amount: {$ref: '#/components/schemas/Minor', description: At the shelf price.}
        catalog_amount:
          $ref: '#/components/schemas/Minor'
          description: It differs from `amount` after a price change, and at a day price.
        is_day_price: {const: true, description: '`amount` follows from the store''s day price.'}
        net: {$ref: '#/components/schemas/Minor', description: What was paid for the line.}
        returned_qty: {type: integer}
        returned_amount: {$ref: '#/components/schemas/Minor'}

    Receipt:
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
        account: {$ref: '#/components/schemas/AccountId'}
        of: {$ref: '#/components/schemas/Txn', description: What a refund or a cancel refers to.}
        staff: {type: string, description: The employee who is credited with the sale or top-up.}
        second_staff: {$ref: '#/components/schemas/SecondStaff'}
        second_percent: {$ref: '#/components/schemas/SecondPercent'}
        restock: {const: false, description: 'Of a refund: its stocked goods have not returned to stock.'}
        cause: {$ref: '#/components/schemas/RefundCause'}
        elsewhere:
          const: true
          description: >-
            Another store or HQ has the receipt, so some refunds may be missing here. A quote of a refund fetches it.
        ambiguous:
          const: true
          description: >-
            Another order may have been printed with this `txn`, after a restore of a host or of HQ. A refund by this
            `txn` needs `of.confirmed`.
        other_txn: {$ref: '#/components/schemas/Txn', description: 'The `txn` that finds that order, if it is known.'}
        credited:
          $ref: '#/components/schemas/Minor'
          description: 'Of a refund: the store credit that it gave, which is paid back like a top-up.'
        lines: {type: array, items: {$ref: '#/components/schemas/ReceiptLine'}}

    RefundQuoteRequest:
      type: object
      description: >-
        The fields of `RefundRequest`. `order_no` and `day` are ignored, and so are `card_no` and `account` without a
        `pin`.
      required: [of]
      properties:
        order_no: {$ref: '#/components/schemas/OrderNo'}
        day: {$ref: '#/components/schemas/Day'}
        of: {oneOf: [{$ref: '#/components/schemas/OfTxn'}, {$ref: '#/components/schemas/OfOrder'}]}
        card_no: {$ref: '#/components/schemas/CardNoOrMemberCode'}
        account: {$ref: '#/components/schemas/AccountId'}
        pin: {$ref: '#/components/schemas/Pin'}
        amount: {$ref: '#/components/schemas/Amount'}
        lines: {type: array, items: {$ref: '#/components/schemas/RefundLine'}, minItems: 1, maxItems: 500}
        restock: {type: boolean}
        cause: {type: string, enum: [customer, merchant]}
        tender: {enum: [stored_value, cash, bank_card, alipay, wechat, unionpay, other]}
        to: {enum: [stored_value]}
        reason: {type: string, minLength: 1, maxLength: 200}
        operator: {$ref: '#/components/schemas/Operator'}
        approval: {$ref: '#/components/schemas/Approval'}
      additionalProperties: false

    RefundQuote:
      type: object
      required: [amount, restored, paid_out, points_clawed_back, rest]
      properties:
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
          description: What to hand out, by tender. It may be nothing.
        refunded_to_payer: {$ref: '#/components/schemas/RefundedToPayer'}
        expired_bonus:
          $ref: '#/components/schemas/Minor'
          description: >-
            Refund of a sale, or of a package that the balance paid for: the part of `amount` that does not come back,
            because it was a bonus that expired or went back with its top-up. Absent if there is none.
        points_clawed_back: {$ref: '#/components/schemas/Points'}
        saved:
          $ref: '#/components/schemas/Minor'
          description: >-
            The customer ends a membership: what it has saved them, as far as this store knows. Absent if it has saved
            nothing.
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
        membership_goes_on:
          type: boolean
          description: >-
            True if the amount is a gesture: it does not end the membership, and needs a manager's lane. Otherwise
            absent.
        by_cause:
          type: object
          description: 'Of a top-up: `amount` for each cause.'
          required: [customer, merchant]
          properties:
            customer: {$ref: '#/components/schemas/Minor'}
            merchant: {$ref: '#/components/schemas/Minor'}
        package: {type: string}
        uses: {type: integer, description: 'That come back to the package, or that end with it.'}
        uses_taken: {type: integer, description: Of a package that is paid back.}

    ErrorRefundExceedsSale:
      type: object
      description: More than what is left of the receipt.
      x-other-messages:
        - zh: 该付费会员已没有可退的天数。如仍需退款，请输入金额。
          en: No day of this membership is left. To refund it anyway, enter an amount.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, rest, replayed, trace_id]
          properties:
            type: {const: refused}
            code: {const: refund_exceeds_sale}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            rest: {$ref: '#/components/schemas/Minor'}
            param: {const: lines}
            detail: {type: string}
            detail_zh: {type: string, description: '`detail` in Chinese.'}
            at: {$ref: '#/components/schemas/Time', description: When it was refused.}
            business_day: {$ref: '#/components/schemas/Day'}
            replayed:
              type: boolean
              description: >-
                Whether this is the refusal of an earlier request with the same `Idempotency-Key`. To have the order
                judged again, use a new key.
            trace_id: {$ref: '#/components/schemas/TraceId'}

  examples:
    forbidden_refund:
      summary: A manager's till may do it.
      value:
        error:
          type: authentication_error
          code: forbidden
          param: to
          message:
            zh: 现金等其他方式支付的款项，本机一次最多可退 5,000.00 元到卡上，本次为 6,000.00 元。请在店长收银机上操作。
            en: >-
              This till may put at most 5,000.00 that was not paid by card onto a card, and this is 6,000.00. Refund it
              at the manager's till.
          retryable: false
          detail: only a manager's lane may put more onto a card than a top-up may
          detail_zh: 入卡金额超过单笔充值上限时，只能由店长收银台办理
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    refund_exceeds_sale:
      summary: The refund is more than what is left to refund.
      value:
        error:
          type: refused
          code: refund_exceeds_sale
          message: {zh: 退款金额超过可退金额。, en: The refund is more than what is left to refund.}
          retryable: false
          rest: 7345
          at: '2026-11-22T18:30:05.120+08:00'
          business_day: '2026-11-22'
          replayed: false
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
