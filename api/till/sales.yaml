# Sales and their quotes.
paths:
  /v1/quotes:
    post:
      operationId: quote
      tags: [Money]
      summary: What a sale would be
      description: >-
        Prices a receipt with the rules in force and says whether the sale would succeed. Changes nothing and stores
        nothing.
      security: [{lane: []}, {counter: []}]
      parameters: [{$ref: '#/components/parameters/Witness'}, {$ref: '#/components/parameters/Traceparent'}]
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/QuoteRequest'}
            examples:
              amount: {summary: By amount, value: {card_no: '62220001', amount: 12345}}
              lines:
                summary: By lines, paid in two ways
                value:
                  order_no: S20261122-0482
                  card_no: '62220001'
                  lines:
                    - {sku: BUN-3, category: bakery, qty: 2000, amount: 1600}
                    - {sku: TEA-1, qty: 1000, amount: 10400}
                  tenders: [{type: stored_value, amount: 5000}, {type: wechat, amount: 7000, payment_ref: '4200002049'}]
                  expected_payable: 12000
                  pin: '482913'
                  operator: 小王
                  staff: D17
      responses:
        '200':
          description: The price.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Quote'}
              examples:
                approvable:
                  summary: It would succeed
                  value:
                    list_amount: 12345
                    discounts: []
                    payable: 12345
                    tenders: [{type: stored_value, amount: 12345}]
                    points_earned: 123
                    rules_version: 7
                    approvable: true
                partial:
                  summary: It would take what is there (`allow_partial`)
                  value:
                    list_amount: 50000
                    discounts: []
                    payable: 37655
                    tenders: [{type: stored_value, amount: 37655}]
                    points_earned: 376
                    rules_version: 7
                    approvable: true
                    remaining: 12345
                short:
                  summary: It would be refused
                  value:
                    list_amount: 50000
                    discounts: []
                    payable: 50000
                    tenders: [{type: stored_value, amount: 50000}]
                    points_earned: 500
                    rules_version: 7
                    approvable: false
                    why: insufficient_balance
        '400': {$ref: '#/components/responses/BadBody'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404':
          description: The card is not known in this store.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ErrorUnknownCard'}
              examples: {unknown_card: {$ref: '#/components/examples/unknown_card'}}
        '413': {$ref: '#/components/responses/TooLarge'}
        '422':
          description: It cannot be priced.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema:
                oneOf:
                  - {$ref: '#/components/schemas/ErrorCheckInRefused'}
                  - {$ref: '#/components/schemas/ErrorUsesShort'}
                  - {$ref: '#/components/schemas/ErrorNoRule'}
                  - {$ref: '#/components/schemas/ErrorPayableChanged'}
              examples:
                check_in_refused: {$ref: '#/components/examples/check_in_refused'}
                uses_short: {$ref: '#/components/examples/uses_short'}
                no_rule: {$ref: '#/components/examples/no_rule'}
                payable_changed: {$ref: '#/components/examples/payable_changed'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/Internal'}
        '503': {$ref: '#/components/responses/NoHq'}

  /v1/sales:
    post:
      operationId: sell
      tags: [Money]
      summary: Pay a receipt
      description: >-
        By `amount` or by `lines`; without `tenders` all of it from stored value. A repeat with the same contents gets
        the same answer, from any till. If this store holds too little, HQ or another store sends the rest while the
        till waits, at most 1.5 s by default.
      security: [{lane: []}, {counter: []}]
      parameters:
        - {$ref: '#/components/parameters/IdempotencyKey'}
        - {$ref: '#/components/parameters/Witness'}
        - {$ref: '#/components/parameters/Traceparent'}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/SaleRequest'}
            examples:
              amount: {summary: By amount, value: {order_no: S20261122-0481, card_no: '62220001', amount: 12345}}
              lines:
                summary: By lines, paid in two ways
                value:
                  order_no: S20261122-0482
                  card_no: '62220001'
                  lines:
                    - {sku: BUN-3, category: bakery, qty: 2000, amount: 1600}
                    - {sku: TEA-1, qty: 1000, amount: 10400}
                  tenders: [{type: stored_value, amount: 5000}, {type: wechat, amount: 7000, payment_ref: '4200002049'}]
                  expected_payable: 12000
                  pin: '482913'
                  operator: 小王
                  staff: D17
      responses:
        '201':
          description: Done, and on disk.
          headers:
            Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}
            Idempotent-Replayed: {$ref: '#/components/headers/Idempotent-Replayed'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Sale'}
              examples:
                done:
                  summary: Done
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
                partial:
                  summary: Paid in part
                  value:
                    txn: '0107-1-385'
                    order_no: S20261122-0483
                    list_amount: 12000
                    discounts: []
                    payable: 5000
                    tenders: [{type: stored_value, amount: 5000}]
                    points_earned: 50
                    rules_version: 7
                    approvable: true
                    paid_from: {principal: 5000, bonus: 0, points: 0}
                    balance: {principal: 0, bonus: 0, points: 173, uses: 0}
                    available_here: {principal: 0, bonus: 0, points: 173, uses: 0}
                    points_owed: 0
                    at: '2026-11-22T18:30:05.120+08:00'
                    business_day: '2026-11-22'
                    replayed: false
                    sync_state: stored
                    uplink: {state: online, since: '2026-11-22T08:02:51.408+08:00'}
                    remaining: 7000
        '202':
          description: Queued, and on disk; not paid yet.
          headers:
            Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}
            Idempotent-Replayed: {$ref: '#/components/headers/Idempotent-Replayed'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/QueuedOrder'}
              examples:
                example:
                  summary: Queued, and on disk; not paid yet.
                  value:
                    order_no: S-481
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
        '400': {$ref: '#/components/responses/BadBody'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/NoManager'}
        '404':
          description: The card is not known in this store.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ErrorUnknownCard'}
              examples: {unknown_card: {$ref: '#/components/examples/unknown_card'}}
        '409':
          description: The request collides with an earlier one; nothing was done.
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
                  - {$ref: '#/components/schemas/ErrorCheckInRefused'}
                  - {$ref: '#/components/schemas/ErrorUsesShort'}
                  - {$ref: '#/components/schemas/ErrorPackageExpired'}
                  - {$ref: '#/components/schemas/ErrorPaused'}
                  - {$ref: '#/components/schemas/ErrorCardBlocked'}
                  - {$ref: '#/components/schemas/ErrorInsufficientBalance'}
                  - {$ref: '#/components/schemas/ErrorInsufficientHere'}
                  - {$ref: '#/components/schemas/ErrorStoreLimitReached'}
                  - {$ref: '#/components/schemas/ErrorNoRule'}
                  - {$ref: '#/components/schemas/ErrorPayableChanged'}
                  - {$ref: '#/components/schemas/ErrorPinRequired'}
                  - {$ref: '#/components/schemas/ErrorPinWrong'}
                  - {$ref: '#/components/schemas/ErrorPinLocked'}
                  - {$ref: '#/components/schemas/ErrorPinUnavailable'}
                  - {$ref: '#/components/schemas/ErrorPointsShort'}
                  - {$ref: '#/components/schemas/ErrorInOldSystem'}
                  - {$ref: '#/components/schemas/ErrorPinNotSet'}
                  - {$ref: '#/components/schemas/ErrorNotQueued'}
              examples:
                shift_required: {$ref: '#/components/examples/shift_required'}
                coupon_unavailable: {$ref: '#/components/examples/coupon_unavailable'}
                check_in_refused: {$ref: '#/components/examples/check_in_refused'}
                uses_short: {$ref: '#/components/examples/uses_short'}
                package_expired: {$ref: '#/components/examples/package_expired'}
                paused: {$ref: '#/components/examples/paused'}
                card_blocked: {$ref: '#/components/examples/card_blocked'}
                insufficient_balance: {$ref: '#/components/examples/insufficient_balance'}
                insufficient_here: {$ref: '#/components/examples/insufficient_here'}
                store_limit_reached: {$ref: '#/components/examples/store_limit_reached'}
                no_rule: {$ref: '#/components/examples/no_rule'}
                payable_changed: {$ref: '#/components/examples/payable_changed'}
                pin_required: {$ref: '#/components/examples/pin_required'}
                pin_wrong: {$ref: '#/components/examples/pin_wrong'}
                pin_locked: {$ref: '#/components/examples/pin_locked'}
                pin_unavailable: {$ref: '#/components/examples/pin_unavailable'}
                points_short: {$ref: '#/components/examples/points_short'}
                in_old_system: {$ref: '#/components/examples/in_old_system'}
                pin_not_set: {$ref: '#/components/examples/pin_not_set'}
                not_queued: {$ref: '#/components/examples/not_queued'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/Internal'}
        '503': {$ref: '#/components/responses/NoHq'}

components:
  schemas:
    ReceiptSum:
      type: integer
      format: int64
      minimum: 1
      maximum: 9999999999
      description: A receipt's money in minor units. A barcode that was scanned as the amount is above the maximum.

    PlanTerms:
      type: object
      description: >-
        Only with `membership`: what its price buys. Send a quote's `terms` as `expected_terms`, and the order is
        refused with `no_rule` if the rules have changed them.
      required: [tier]
      additionalProperties: false
      properties:
        tier: {type: string, minLength: 1, maxLength: 64}
        days: {type: integer, format: int64, minimum: 1, maximum: 1000000000000, description: In place of `months`.}
        months: {type: integer, format: int64, minimum: 1, maximum: 1000000000000}

    Quote:
      type: object
      required: [list_amount, discounts, payable, tenders, points_earned, rules_version, approvable]
      properties:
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
        payable: {$ref: '#/components/schemas/Minor', description: 'The amount to pay: the sum of the tenders.'}
        tenders: {type: array, items: {$ref: '#/components/schemas/PaidTender'}, description: In receipt order.}
        points_earned: {$ref: '#/components/schemas/Points'}
        rules_version: {type: integer, format: int64, description: 'The rule set that priced it; 0: none yet.'}
        approvable: {type: boolean, description: Whether the sale would succeed.}
        remaining:
          $ref: '#/components/schemas/Minor'
          description: 'With `allow_partial`: what is left to pay by other means.'
        package:
          type: string
          description: Only if the order sells, uses or refunds a package; so are the next four.
        lot: {type: string}
        uses: {type: integer, description: Of this order.}
        uses_left: {type: integer, description: 'Of that lot, after the order.'}
        last_day: {type: [string, 'null'], format: date}
        why: {type: string, description: The code that the sale would be refused with.}
        message:
          type: object
          description: 'Only at a counter: `why` in words.'
          properties:
            zh: {type: string}
            en: {type: string}
        pin_required:
          type: boolean
          description: >-
            The sale will need the PIN. A quote does not verify a member code, so a sale with one can get `pin_required`
            although this is absent.
        not_applied:
          type: array
          items: {$ref: '#/components/schemas/NotApplied'}
          description: Prices and promotions that did nothing. Of more than 200, those that came nearest.
        not_applied_more: {type: integer, description: How many more there are.}
        terms: {$ref: '#/components/schemas/PlanTerms'}
        is_tier_earned:
          type: boolean
          description: >-
            Only true, and only for a membership: the member has earned its tier or a higher one. Say so before the
            payment, because the membership may add nothing until that tier ends.

    SaleRequest:
      type: object
      description: It needs `amount`, `lines`, `package` or `membership`, else the answer is `missing_field`.
      required: [order_no]
      properties:
        order_no: {$ref: '#/components/schemas/OrderNo'}
        day:
          $ref: '#/components/schemas/Day'
          description: >-
            Only for a till whose order numbers start anew each day: the day for which it counts this number. A new
            order's day is the store's business day, or the one before or after it. Absent: the business day.
        walk_in:
          type: boolean
          description: >-
            True, in place of `card_no` and `account`: a sale to a customer without an account. It takes no stored
            value, points or coupons, and only rules with `walk_ins` apply. It needs `tenders`.
        card_no: {$ref: '#/components/schemas/CardNoOrMemberCode'}
        account:
          $ref: '#/components/schemas/AccountId'
          description: >-
            From a search. Exactly one of this and `card_no` is needed. Without the card, stored value and points are
            taken only with the PIN; an account that has none gets `pin_not_set`.
        amount:
          $ref: '#/components/schemas/ReceiptSum'
          description: >-
            The receipt's sum. Optional with `lines`; must then be their sum. Without `lines` no price or promotion
            applies, unless the lane was paired with `"prices": "chain"`.
        lines:
          type: array
          items: {$ref: '#/components/schemas/SaleLine'}
          minItems: 1
          maxItems: 500
          description: The receipt line by line; their sum is from 1 to 9999999999.
        package:
          type: string
          minLength: 1
          maxLength: 64
          description: >-
            Pay with uses of this package. Not with `amount`, `lines`, `membership`, `tenders`, `coupons`, `use_points`
            or `allow_partial`.
        uses:
          type: integer
          minimum: 1
          maximum: 10000
          description: Only with `package`; 1 if absent. They all come from one lot.
        lot:
          type: string
          minLength: 1
          maxLength: 19
          pattern: ^[0-9]+$
          description: 'Only with `package`. Default: the lot that ends first.'
        membership:
          type: string
          minLength: 1
          maxLength: 64
          description: >-
            The id of a plan of `GET /v1/catalog`, in place of `amount` and `lines`. Not with `use_points`. No coupon
            applies, and the sale is never partial. `no_rule` if it is not on sale.
        coupons:
          type: array
          items: {type: string, minLength: 1, maxLength: 64}
          maxItems: 32
          description: >-
            Ids of coupon rules. For a rule with `issue`, the member must have a coupon, which the sale takes if the
            rule gives a discount. For other rules the till vouches; `discounts` says which one applied.
        tenders:
          type: array
          items: {$ref: '#/components/schemas/SaleTender'}
          minItems: 1
          maxItems: 16
          description: >-
            How the payable is paid, in receipt order, `stored_value` once at most. Absent: all of it from stored value.
        manual_off:
          type: integer
          format: int64
          minimum: 0
          maximum: 1000000000000
          description: >-
            An order discount in fen, after promotions and before points. `discounts` lists it under the rule
            `manual_off`, and the store bears it. `bad_value` above the total, or with a membership or a package. At a
            counter, more than `counter.free_off` needs `change_price`.
        manual_total:
          type: integer
          format: int64
          minimum: 0
          maximum: 1000000000000
          description: 'In place of `manual_off`: the order costs at most this, before points. 0 makes it free.'
        manual_percent:
          type: integer
          minimum: 0
          maximum: 100
          description: 'In place of `manual_off`: the percent that come off.'
        priced:
          type: boolean
          description: >-
            True: the till has priced the order. No price, promotion or membership lowers it, and HQ bears no discount.
            Points are earned, and may pay. Not with `coupons`, and not at a counter.
        round_cash:
          type: boolean
          description: >-
            Round what the other tenders leave to cash down to the catalog's `cash_unit`, unless it is less than one
            unit. `discounts` lists the odd fen under the rule `rounding`. A membership is never rounded.
        use_points:
          type: integer
          format: int64
          minimum: 0
          maximum: 1000000000000
          description: 'Pay with at most so many points; absent: none. `no_rule` if the rules let no points pay.'
        allow_partial:
          type: boolean
          description: 'True: if the card has too little, take what it has; `remaining` says what is left to pay.'
        expected_payable:
          type: integer
          format: int64
          minimum: 0
          maximum: 1000000000000
          description: >-
            The price that was shown to the customer; with `allow_partial` too, the whole price. If the price differs,
            the sale is refused with `payable_changed`.
        pin: {$ref: '#/components/schemas/Pin'}
        queue:
          type: boolean
          description: >-
            If the card's value or PIN is out of reach, accept the order at the store's own risk, and answer 202.
        accept_pending:
          type: boolean
          description: >-
            A manager lets the sale use a store payment that is still `pending`, at the store's risk. A quote ignores
            it.
        operator: {$ref: '#/components/schemas/Operator'}
        staff: {$ref: '#/components/schemas/CreditedStaff'}
        second_staff: {$ref: '#/components/schemas/SecondStaff'}
        second_percent: {$ref: '#/components/schemas/SecondPercent'}
        approval: {$ref: '#/components/schemas/Approval'}
        price:
          type: integer
          format: int64
          minimum: 1
          maximum: 1000000000000
          description: "Only with `membership`: an agreed price, from the plan's `min_price` to its `price`."
        check_in:
          type: string
          minLength: 1
          maxLength: 64
          description: >-
            A SKU of the account's `included`, in place of `amount`, `lines` and `tenders`. Sells one piece for nothing,
            without a PIN, or is refused with `check_in_refused`.
        expected_terms: {$ref: '#/components/schemas/PlanTerms'}
      additionalProperties: false

    QuoteRequest:
      type: object
      description: >-
        A sale's body; the order number may be left out. If a counter sends one, and the card cannot pay here, the store
        counts a refused sale. It needs `amount`, `lines`, `package` or `membership`, else the answer is
        `missing_field`.
      properties:
        order_no: {$ref: '#/components/schemas/OrderNo'}
        day:
          $ref: '#/components/schemas/Day'
          description: >-
            Only for a till whose order numbers start anew each day: the day for which it counts this number. A new
            order's day is the store's business day, or the one before or after it. Absent: the business day.
        after:
          type: object
          description: >-
            The orders that the same customer will pay first. The sale is priced with the tiers that they give, and
            after a sale it is no first purchase. The balance stays as it is.
          properties:
            memberships:
              type: array
              maxItems: 20
              items: {type: string, minLength: 1, maxLength: 64}
              description: The ids of their plans.
            top_up: {$ref: '#/components/schemas/Minor', description: The largest payment for a top-up or a package.}
            sale: {type: boolean, description: 'Whether one of them is a sale, such as the use of a package.'}
          additionalProperties: false
        walk_in:
          type: boolean
          description: >-
            True, in place of `card_no` and `account`: a sale to a customer without an account. It takes no stored
            value, points or coupons, and only rules with `walk_ins` apply. Without `tenders` it is priced as paid in
            cash.
        card_no: {$ref: '#/components/schemas/CardNoOrMemberCode'}
        account:
          $ref: '#/components/schemas/AccountId'
          description: >-
            From a search. Exactly one of this and `card_no` is needed. Without the card, stored value and points are
            taken only with the PIN; an account that has none gets `pin_not_set`.
        amount:
          $ref: '#/components/schemas/ReceiptSum'
          description: >-
            The receipt's sum. Optional with `lines`; must then be their sum. Without `lines` no price or promotion
            applies, unless the lane was paired with `"prices": "chain"`.
        lines:
          type: array
          items: {$ref: '#/components/schemas/SaleLine'}
          minItems: 1
          maxItems: 500
          description: The receipt line by line; their sum is from 1 to 9999999999.
        package:
          type: string
          minLength: 1
          maxLength: 64
          description: >-
            Pay with uses of this package. Not with `amount`, `lines`, `membership`, `tenders`, `coupons`, `use_points`
            or `allow_partial`.
        uses:
          type: integer
          minimum: 1
          maximum: 10000
          description: Only with `package`; 1 if absent. They all come from one lot.
        lot:
          type: string
          minLength: 1
          maxLength: 19
          pattern: ^[0-9]+$
          description: 'Only with `package`. Default: the lot that ends first.'
        membership:
          type: string
          minLength: 1
          maxLength: 64
          description: >-
            The id of a plan of `GET /v1/catalog`, in place of `amount` and `lines`. Not with `use_points`. No coupon
            applies, and the sale is never partial. `no_rule` if it is not on sale.
        coupons:
          type: array
          items: {type: string, minLength: 1, maxLength: 64}
          maxItems: 32
          description: >-
            Ids of coupon rules. For a rule with `issue`, the member must have a coupon, which the sale takes if the
            rule gives a discount. For other rules the till vouches; `discounts` says which one applied.
        tenders:
          type: array
          items: {$ref: '#/components/schemas/QuoteTender'}
          minItems: 1
          maxItems: 16
          description: >-
            How the payable is paid, in receipt order, `stored_value` once at most. Absent: all of it from stored value.
        manual_off:
          type: integer
          format: int64
          minimum: 0
          maximum: 1000000000000
          description: >-
            An order discount in fen, after promotions and before points. `discounts` lists it under the rule
            `manual_off`, and the store bears it. `bad_value` above the total, or with a membership or a package. At a
            counter, more than `counter.free_off` needs `change_price`.
        manual_total:
          type: integer
          format: int64
          minimum: 0
          maximum: 1000000000000
          description: 'In place of `manual_off`: the order costs at most this, before points. 0 makes it free.'
        manual_percent:
          type: integer
          minimum: 0
          maximum: 100
          description: 'In place of `manual_off`: the percent that come off.'
        priced:
          type: boolean
          description: >-
            True: the till has priced the order. No price, promotion or membership lowers it, and HQ bears no discount.
            Points are earned, and may pay. Not with `coupons`, and not at a counter.
        round_cash:
          type: boolean
          description: >-
            Round what the other tenders leave to cash down to the catalog's `cash_unit`, unless it is less than one
            unit. `discounts` lists the odd fen under the rule `rounding`. A membership is never rounded.
        use_points:
          type: integer
          format: int64
          minimum: 0
          maximum: 1000000000000
          description: 'Pay with at most so many points; absent: none. `no_rule` if the rules let no points pay.'
        allow_partial:
          type: boolean
          description: 'True: if the card has too little, take what it has; `remaining` says what is left to pay.'
        expected_payable:
          type: integer
          format: int64
          minimum: 0
          maximum: 1000000000000
          description: >-
            The price that was shown to the customer; with `allow_partial` too, the whole price. If the price differs,
            the sale is refused with `payable_changed`.
        pin: {$ref: '#/components/schemas/Pin'}
        queue:
          type: boolean
          description: >-
            Price an unknown card as a member without a tier, if HQ is out of reach and the store may queue orders.
        accept_pending:
          type: boolean
          description: >-
            A manager lets the sale use a store payment that is still `pending`, at the store's risk. A quote ignores
            it.
        operator: {$ref: '#/components/schemas/Operator'}
        staff: {$ref: '#/components/schemas/CreditedStaff'}
        second_staff: {$ref: '#/components/schemas/SecondStaff'}
        second_percent: {$ref: '#/components/schemas/SecondPercent'}
        approval: {$ref: '#/components/schemas/Approval'}
        price:
          type: integer
          format: int64
          minimum: 1
          maximum: 1000000000000
          description: "Only with `membership`: an agreed price, from the plan's `min_price` to its `price`."
        check_in:
          type: string
          minLength: 1
          maxLength: 64
          description: >-
            A SKU of the account's `included`, in place of `amount`, `lines` and `tenders`. Sells one piece for nothing,
            without a PIN, or is refused with `check_in_refused`.
        expected_terms: {$ref: '#/components/schemas/PlanTerms'}
      additionalProperties: false

    SaleLine:
      type: object
      description: >-
        It has `sku` and `qty`, or else `label`. An option must follow an article that it is for, or gets `bad_value`.
      properties:
        label:
          type: string
          minLength: 1
          maxLength: 24
          description: >-
            The barcode of a scale's label, in place of `sku`, `qty` and `amount`. The agent reads it by the catalog's
            `scale_codes`. A wrong check digit, a weight of 0 and a weight of a piece article are `bad_value`. An
            unknown article is `no_rule`. If the label has only an amount, the quantity follows from the present price,
            unless the line has `qty`: that of an earlier quote, or the one that the scale has printed.
        for_sku:
          type: string
          minLength: 1
          maxLength: 64
          description: "For an option whose article is in another order, such as a package's use: that article."
        sku: {type: string, minLength: 1, maxLength: 64}
        category: {type: string, minLength: 1, maxLength: 64}
        qty:
          type: integer
          format: int64
          minimum: 1
          maximum: 1000000000
          description: >-
            In thousandths: 1000 is one piece, 250 a quarter. A quantity below 1000 is `bad_value` if a price per piece
            would take more than 90 % off the line. On a counter's lane, only a weighed article has parts.
        amount:
          type: integer
          format: int64
          minimum: 0
          maximum: 1000000000000
          description: >-
            The line's total, in minor units. A till must send it, or gets `missing_field`. Only a counter's lane may
            leave it out: there the catalog gives the amount and the category. Another amount then needs the right
            `change_price`, except in a quote, and an article that is unknown or off sale is `no_rule`.
        min_price:
          type: integer
          format: int64
          minimum: 0
          maximum: 1000000000000
          description: No rule sells one piece for less.
        staff: {$ref: '#/components/schemas/CreditedStaff'}
        second_staff: {$ref: '#/components/schemas/SecondStaff'}
        second_percent: {$ref: '#/components/schemas/SecondPercent'}
      additionalProperties: false

    SaleTender:
      type: object
      required: [type, amount]
      properties:
        type: {enum: [stored_value, cash, bank_card, alipay, wechat, unionpay, other]}
        amount:
          type: integer
          format: int64
          minimum: 0
          maximum: 1000000000000
          description: In minor units. Only a single tender may pay 0.
        payment_ref:
          type: string
          minLength: 1
          maxLength: 64
          pattern: ^[!-~]+$
          description: The payment's number at its provider.
      additionalProperties: false

    QuoteTender:
      type: object
      required: [type]
      properties:
        type: {enum: [stored_value, cash, bank_card, alipay, wechat, unionpay, other]}
        amount:
          type: integer
          format: int64
          minimum: 0
          maximum: 1000000000000
          description: 'In minor units. One tender may leave it out: that one pays the rest.'
        payment_ref:
          type: string
          minLength: 1
          maxLength: 64
          pattern: ^[!-~]+$
          description: The payment's number at its provider.
      additionalProperties: false

    ErrorCheckInRefused:
      type: object
      description: No membership includes this article now. Each reason has its own message.
      x-other-messages:
        - zh: 付费会员已于 2026-11-22 到期，不能签到。请续费，或按单次收费。
          en: The membership ended on 2026-11-22. Renew it, or charge for the visit.
        - {zh: 付费会员 2026-11-22 才生效，今天不能签到。请按单次收费。, en: The membership begins on 2026-11-22. Charge for this visit.}
        - zh: 付费会员暂停至 2026-11-22，不能签到。请先结束暂停，或按单次收费。
          en: The membership is paused until 2026-11-22. End the pause, or charge for the visit.
        - zh: 今天已经签到过，次数已用完。再次使用请按单次收费。
          en: The member has checked in today, and has none left. Charge for another visit.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, reason, replayed, trace_id]
          properties:
            type: {const: refused}
            code: {const: check_in_refused}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            reason: {enum: [used_up, paused, not_begun, ended, not_included]}
            at: {$ref: '#/components/schemas/Time'}
            business_day: {$ref: '#/components/schemas/Day'}
            replayed: {type: boolean}
            trace_id: {$ref: '#/components/schemas/TraceId'}

    ErrorUsesShort:
      type: object
      description: No lot of this package has so many uses left, as far as this store knows.
      x-other-messages:
        - zh: 该卡没有这个批次的次卡，或次数已用完。请去掉 lot，或查询该卡的次卡。
          en: The card has no uses of this package in that lot. Leave out lot, or look up the card's packages.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, package, uses_left, replayed, trace_id]
          properties:
            type: {const: refused}
            code: {const: uses_short}
            param: {const: lot, description: The card has no uses in the lot that was named.}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            package: {type: string}
            uses_left: {type: integer, description: Of the lot that came nearest.}
            at: {$ref: '#/components/schemas/Time', description: When it was refused.}
            business_day: {$ref: '#/components/schemas/Day'}
            replayed:
              type: boolean
              description: >-
                Whether this is the refusal of an earlier request with the same `Idempotency-Key`. To have the order
                judged again, use a new key.
            trace_id: {$ref: '#/components/schemas/TraceId'}

    ErrorPaused:
      type: object
      description: The membership or package is paused.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, replayed, trace_id]
          properties:
            type: {const: refused}
            code: {const: paused}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            at: {$ref: '#/components/schemas/Time', description: When it was refused.}
            business_day: {$ref: '#/components/schemas/Day'}
            replayed:
              type: boolean
              description: >-
                Whether this is the refusal of an earlier request with the same `Idempotency-Key`. To have the order
                judged again, use a new key.
            trace_id: {$ref: '#/components/schemas/TraceId'}

    ErrorPackageExpired:
      type: object
      description: The package's last day is over, and this lane is no manager's.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, package, uses_left, replayed, trace_id]
          properties:
            type: {const: refused}
            code: {const: package_expired}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            package: {type: string}
            uses_left: {type: integer, description: Of the lot that came nearest.}
            at: {$ref: '#/components/schemas/Time', description: When it was refused.}
            business_day: {$ref: '#/components/schemas/Day'}
            replayed:
              type: boolean
              description: >-
                Whether this is the refusal of an earlier request with the same `Idempotency-Key`. To have the order
                judged again, use a new key.
            trace_id: {$ref: '#/components/schemas/TraceId'}

    ErrorNotQueued:
      x-other-messages:
        - zh: 离线收单须全部用余额支付，不能含其他支付方式、积分、优惠券、次卡、付费会员或其包含的项目。
          en: >-
            The balance must pay all of a queued order. Remove other tenders, points, coupons, packages, memberships and
            included articles.
        - zh: 该卡最近的余额扣除待扣款订单后不足以支付，不能离线收单。请充值，或改用其他支付方式。
          en: The card's last known balance, less its queued orders, is too low. Top it up, or take another tender.
        - zh: 该卡在本店有扣款失败且未付清的订单，不能再离线收单。请改用其他支付方式。
          en: An earlier queued order of this card was refused, and has not been paid. Take another tender.
        - {zh: 超过每张卡的离线收单额度。请改用其他支付方式。, en: This is above the quota for one card's queued orders. Take another tender.}
        - {zh: 本店未付清的离线订单过多。请改用其他支付方式。, en: The store has too many queued orders. Take another tender.}
      type: object
      description: The card cannot pay now, and the order cannot be queued. The message says why.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, replayed, trace_id]
          properties:
            type: {const: refused}
            code: {const: not_queued}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            at: {$ref: '#/components/schemas/Time', description: When it was refused.}
            business_day: {$ref: '#/components/schemas/Day'}
            replayed:
              type: boolean
              description: >-
                Whether this is the refusal of an earlier request with the same `Idempotency-Key`. To have the order
                judged again, use a new key.
            trace_id: {$ref: '#/components/schemas/TraceId'}
            why: {enum: [not_by_balance, too_little, refused_before, card_quota, store_quota, too_many]}
            left: {$ref: '#/components/schemas/Minor', description: What that quota still allows.}

  examples:
    check_in_refused:
      summary: No membership includes the article.
      value:
        error:
          type: refused
          code: check_in_refused
          message:
            zh: 该会员没有包含此项目的付费会员，不能签到。请办卡，或按单次收费。
            en: No membership of this member includes this article. Sell a membership, or charge for the visit.
          retryable: false
          reason: not_included
          at: '2026-11-22T18:30:05.120+08:00'
          business_day: '2026-11-22'
          replayed: false
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    uses_short:
      summary: The package does not have so many uses left.
      value:
        error:
          type: refused
          code: uses_short
          message:
            zh: 次卡剩余次数不足。请减少次数、续购次卡，或改用其他方式付款。
            en: >-
              The package does not have so many uses left. Take fewer uses, sell another package, or take another
              payment.
          retryable: false
          package: massage-12
          uses_left: 0
          at: '2026-11-22T18:30:05.120+08:00'
          business_day: '2026-11-22'
          replayed: false
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    paused:
      summary: The membership or package is paused.
      value:
        error:
          type: refused
          code: paused
          message:
            zh: 该付费会员或次卡正在暂停。如顾客提前回来，请店长先结束暂停。
            en: The membership or package is paused. If the member is back early, a manager ends the pause first.
          retryable: false
          at: '2026-11-22T18:30:05.120+08:00'
          business_day: '2026-11-22'
          replayed: false
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    package_expired:
      summary: The package's last day is over.
      value:
        error:
          type: refused
          code: package_expired
          message:
            zh: 次卡已过有效期。可在店长收银机上继续使用，或办理退款。
            en: The package's last day is over. Use it at the manager's till, or refund it.
          retryable: false
          package: massage-12
          uses_left: 11
          at: '2026-11-22T18:30:05.120+08:00'
          business_day: '2026-11-22'
          replayed: false
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    not_queued:
      summary: This is above the store's quota for queued orders. Take another tender.
      value:
        error:
          type: refused
          code: not_queued
          message:
            zh: 超过本店的离线收单额度。请改用其他支付方式。
            en: This is above the store's quota for queued orders. Take another tender.
          retryable: false
          at: '2026-11-22T18:30:05.120+08:00'
          business_day: '2026-11-22'
          replayed: false
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
          why: store_quota
          left: 1500
