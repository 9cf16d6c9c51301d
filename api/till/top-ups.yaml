# Top-ups and their quotes.
paths:
  /v1/top-ups:
    post:
      operationId: topUp
      tags: [Money]
      summary: Put money on a card
      description: The till took the money; the agent adds what the rules give. Works offline too.
      security: [{lane: []}, {counter: []}]
      parameters:
        - {$ref: '#/components/parameters/IdempotencyKey'}
        - {$ref: '#/components/parameters/Witness'}
        - {$ref: '#/components/parameters/Traceparent'}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/TopUpRequest'}
            examples:
              cash: {summary: Cash, value: {order_no: T20261122-0107, card_no: '62220001', paid: 50000, tender: cash}}
              wechat:
                summary: WeChat Pay, with its payment number
                value:
                  order_no: T20261122-0108
                  card_no: '62220001'
                  paid: 20000
                  tender: wechat
                  payment_ref: '4200002048'
                  operator: 小王
              without_bonus:
                summary: Without a bonus
                value:
                  order_no: T20261122-0109
                  card_no: '62220001'
                  paid: 12000
                  tender: cash
                  with_bonus: false
                  reason: credit note 118
      responses:
        '201':
          description: Done, and on disk.
          headers:
            Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}
            Idempotent-Replayed: {$ref: '#/components/headers/Idempotent-Replayed'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/TopUp'}
              examples:
                done:
                  summary: Done
                  value:
                    txn: '0107-1-383'
                    order_no: T20261122-0107
                    gives: {principal: 50000, bonus: 0, points: 0, uses: 0}
                    balance: {principal: 50000, bonus: 0, points: 0, uses: 0}
                    available_here: {principal: 50000, bonus: 0, points: 0, uses: 0}
                    points_owed: 0
                    at: '2026-11-22T18:30:05.120+08:00'
                    business_day: '2026-11-22'
                    replayed: false
                    sync_state: stored
                    uplink: {state: online, since: '2026-11-22T08:02:51.408+08:00'}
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
                  - {$ref: '#/components/schemas/ErrorPaymentUnused'}
                  - {$ref: '#/components/schemas/ErrorPaymentPending'}
                  - {$ref: '#/components/schemas/ErrorPaymentVoided'}
              examples:
                order_in_progress: {$ref: '#/components/examples/order_in_progress'}
                key_reused: {$ref: '#/components/examples/key_reused'}
                order_conflict: {$ref: '#/components/examples/order_conflict'}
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
                  - {$ref: '#/components/schemas/ErrorNoRule'}
                  - {$ref: '#/components/schemas/ErrorCardBlocked'}
                  - {$ref: '#/components/schemas/ErrorLimitExceeded'}
                  - {$ref: '#/components/schemas/ErrorInOldSystem'}
                  - {$ref: '#/components/schemas/ErrorInsufficientBalance'}
                  - {$ref: '#/components/schemas/ErrorInsufficientHere'}
                  - {$ref: '#/components/schemas/ErrorStoreLimitReached'}
                  - {$ref: '#/components/schemas/ErrorPinRequired'}
                  - {$ref: '#/components/schemas/ErrorPinWrong'}
                  - {$ref: '#/components/schemas/ErrorPinLocked'}
                  - {$ref: '#/components/schemas/ErrorPinUnavailable'}
                  - {$ref: '#/components/schemas/ErrorPinNotSet'}
              examples:
                shift_required: {$ref: '#/components/examples/shift_required'}
                no_rule: {$ref: '#/components/examples/no_rule'}
                card_blocked: {$ref: '#/components/examples/card_blocked'}
                limit_exceeded: {$ref: '#/components/examples/limit_exceeded'}
                in_old_system: {$ref: '#/components/examples/in_old_system'}
                insufficient_balance: {$ref: '#/components/examples/insufficient_balance'}
                insufficient_here: {$ref: '#/components/examples/insufficient_here'}
                store_limit_reached: {$ref: '#/components/examples/store_limit_reached'}
                pin_required: {$ref: '#/components/examples/pin_required'}
                pin_wrong: {$ref: '#/components/examples/pin_wrong'}
                pin_locked: {$ref: '#/components/examples/pin_locked'}
                pin_unavailable: {$ref: '#/components/examples/pin_unavailable'}
                pin_not_set: {$ref: '#/components/examples/pin_not_set'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/Internal'}
        '503': {$ref: '#/components/responses/NoHq'}

  /v1/top-up-quotes:
    post:
      operationId: quoteTopUp
      tags: [Money]
      summary: What a top-up would give
      description: >-
        Returns the amounts at which the rules give this account something and, with `paid`, the outcome of that top-up.
        If the top-up would be refused, the quote gets the same refusal. Changes nothing and stores nothing. On a
        counter's lane it needs one of the rights `sell`, `top_up`, `refund` and `manage`.
      security: [{lane: []}, {admin: []}, {counter: []}]
      parameters: [{$ref: '#/components/parameters/Witness'}, {$ref: '#/components/parameters/Traceparent'}]
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/TopUpQuoteRequest'}
            examples:
              amount: {summary: An amount, value: {card_no: '62220001', paid: 60000, tender: cash}}
              steps: {summary: Only the steps, value: {card_no: '62220001'}}
      responses:
        '200':
          description: The outcome, and the steps.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/TopUpQuote'}
              examples:
                amount:
                  summary: An amount above the only step
                  value:
                    account: cfi7eoezmdvrj2hy7ja4enx63e
                    balance: {principal: 0, bonus: 0, points: 0, uses: 0}
                    paid: 60000
                    gives: {principal: 60000, bonus: 8000, points: 0, uses: 0}
                    bonus_expires: '2027-11-22'
                    balance_after: {principal: 60000, bonus: 8000, points: 0, uses: 0}
                    steps:
                      - paid: 50000
                        gives: {principal: 50000, bonus: 8000, points: 0, uses: 0}
                        bonus_expires: '2027-11-22'
                        balance_after: {principal: 50000, bonus: 8000, points: 0, uses: 0}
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
        '409':
          description: A new host does not take orders yet.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ErrorOrderInProgress'}
              examples: {order_in_progress: {$ref: '#/components/examples/order_in_progress'}}
        '413': {$ref: '#/components/responses/TooLarge'}
        '422':
          description: The top-up would be refused.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema:
                oneOf:
                  - {$ref: '#/components/schemas/ErrorNoRule'}
                  - {$ref: '#/components/schemas/ErrorCardBlocked'}
                  - {$ref: '#/components/schemas/ErrorLimitExceeded'}
                  - {$ref: '#/components/schemas/ErrorInOldSystem'}
              examples:
                no_rule: {$ref: '#/components/examples/no_rule'}
                card_blocked: {$ref: '#/components/examples/card_blocked'}
                limit_exceeded: {$ref: '#/components/examples/limit_exceeded'}
                in_old_system: {$ref: '#/components/examples/in_old_system'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/Internal'}
        '503': {$ref: '#/components/responses/NoHq'}

components:
  schemas:
    TopUpGives:
      type: object
      description: What was put on the card.
      required: [principal, bonus, points, uses]
      properties:
        principal: {$ref: '#/components/schemas/Minor'}
        bonus: {$ref: '#/components/schemas/Minor'}
        points: {$ref: '#/components/schemas/Points'}
        uses: {type: integer}
        tier: {type: string, description: A tier that a rule gave.}

    TopUpStep:
      type: object
      description: What a top-up of `paid` would do.
      required: [paid, gives, bonus_expires, balance_after]
      properties:
        paid: {$ref: '#/components/schemas/Amount'}
        gives: {$ref: '#/components/schemas/TopUpGives'}
        bonus_expires: {type: [string, 'null'], format: date, description: "The bonus's last day; null: it has none."}
        balance_after: {$ref: '#/components/schemas/Balance'}

    PackageTerms:
      type: object
      description: >-
        Only with `package`: what its price buys. Send a quote's `terms` as `expected_terms`, and the order is refused
        with `no_rule` if the rules have changed them.
      required: [uses, list]
      additionalProperties: false
      properties:
        uses: {type: integer, format: int64, minimum: 1, maximum: 1000000000000}
        list: {type: integer, format: int64, minimum: 1, maximum: 1000000000000}
        valid_days: {type: integer, format: int64, minimum: 1, maximum: 1000000000000}

    BonusTerms:
      type: object
      description: >-
        Only without `package`: what the top-up gives. Send a quote's `terms` as `expected_terms`, and the order is
        refused with `no_rule` if it would give less.
      required: [bonus, points]
      additionalProperties: false
      properties:
        bonus: {type: integer, format: int64, minimum: 0, maximum: 1000000000000}
        points: {type: integer, format: int64, minimum: 0, maximum: 1000000000000}

    TopUpTerms:
      oneOf: [{$ref: '#/components/schemas/BonusTerms'}, {$ref: '#/components/schemas/PackageTerms'}]

    TopUpQuote:
      type: object
      required: [account, balance, steps]
      properties:
        account: {$ref: '#/components/schemas/AccountId'}
        balance: {$ref: '#/components/schemas/Balance', description: Before the top-up.}
        paid: {$ref: '#/components/schemas/Amount', description: Only if the request has it; so are the next three.}
        gives: {$ref: '#/components/schemas/TopUpGives'}
        bonus_expires: {type: [string, 'null'], format: date, description: "The bonus's last day; null: it has none."}
        balance_after: {$ref: '#/components/schemas/Balance', description: Absent for a package.}
        steps:
          type: array
          maxItems: 12
          description: >-
            The amounts at which a rule that applies to this account, time and tender has a step, or which give a tier.
            They rise, and end below the account's limits.
          items: {$ref: '#/components/schemas/TopUpStep'}
        terms: {$ref: '#/components/schemas/TopUpTerms'}

    TopUp:
      type: object
      required: [txn, order_no, gives, balance, available_here, at, business_day, replayed, sync_state, uplink]
      properties:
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
        gives: {$ref: '#/components/schemas/TopUpGives'}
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

    TopUpRequest:
      type: object
      description: '`paid` and `tender` are needed, unless `from_balance` pays the whole price of a package.'
      required: [order_no]
      properties:
        from_balance:
          $ref: '#/components/schemas/Amount'
          description: >-
            Only with `package`: what the card's balance pays. The price is this plus `paid`. It needs the PIN or a
            member code, and is refused, as a sale is.
        pin: {$ref: '#/components/schemas/Pin', description: Only with `from_balance`.}
        order_no: {$ref: '#/components/schemas/OrderNo'}
        day:
          $ref: '#/components/schemas/Day'
          description: >-
            Only for a till whose order numbers start anew each day: the day for which it counts this number. A new
            order's day is the store's business day, or the one before or after it. Absent: the business day.
        card_no: {$ref: '#/components/schemas/CardNoOrMemberCode'}
        account:
          $ref: '#/components/schemas/AccountId'
          description: >-
            From a search. Exactly one of this and `card_no` is needed. Without the card, stored value and points are
            taken only with the PIN; an account that has none gets `pin_not_set`.
        paid:
          $ref: '#/components/schemas/Amount'
          description: What the customer paid; the rules' bonuses are added to it.
        tender: {$ref: '#/components/schemas/TenderType'}
        package:
          type: string
          minLength: 1
          maxLength: 64
          description: >-
            The id of a package of `GET /v1/catalog`. `paid` plus `from_balance` must be from its `min_price` to its
            `price`. `no_rule` if it is not on sale.
        payment_ref:
          type: string
          minLength: 1
          maxLength: 64
          pattern: ^[!-~]+$
          description: The payment's number at its provider.
        with_bonus:
          type: boolean
          description: >-
            Absent: true. False: the rules give nothing for it, for money that is no new business, such as a credit
            note. It then needs a `reason`, and has a day total of its own.
        reason: {type: string, minLength: 1, maxLength: 200, description: Required if `with_bonus` is false.}
        staff: {$ref: '#/components/schemas/CreditedStaff'}
        second_staff: {$ref: '#/components/schemas/SecondStaff'}
        second_percent: {$ref: '#/components/schemas/SecondPercent'}
        operator: {$ref: '#/components/schemas/Operator'}
        approval: {$ref: '#/components/schemas/Approval'}
        expected_terms: {$ref: '#/components/schemas/TopUpTerms'}
      additionalProperties: false

    TopUpQuoteRequest:
      type: object
      description: >-
        The body of a top-up, of which only `card_no` or `account` is needed. Without `tender`, it is `other`.
      properties:
        from_balance:
          $ref: '#/components/schemas/Amount'
          description: As in a top-up. The quote does not check that the card has so much.
        pin: {$ref: '#/components/schemas/Pin', description: Only with `from_balance`. It is not checked.}
        order_no: {$ref: '#/components/schemas/OrderNo'}
        day:
          $ref: '#/components/schemas/Day'
          description: >-
            Only for a till whose order numbers start anew each day: the day for which it counts this number. A new
            order's day is the store's business day, or the one before or after it. Absent: the business day.
        card_no: {$ref: '#/components/schemas/CardNoOrMemberCode'}
        account:
          $ref: '#/components/schemas/AccountId'
          description: >-
            From a search. Exactly one of this and `card_no` is needed. Without the card, stored value and points are
            taken only with the PIN; an account that has none gets `pin_not_set`.
        paid:
          $ref: '#/components/schemas/Amount'
          description: What the customer paid; the rules' bonuses are added to it.
        tender: {$ref: '#/components/schemas/TenderType'}
        package:
          type: string
          minLength: 1
          maxLength: 64
          description: >-
            The id of a package of `GET /v1/catalog`. `paid` must be from its `min_price` to its `price`. `no_rule` if
            it is not on sale.
        payment_ref:
          type: string
          minLength: 1
          maxLength: 64
          pattern: ^[!-~]+$
          description: The payment's number at its provider.
        with_bonus:
          type: boolean
          description: >-
            Absent: true. False: the rules give nothing for it, for money that is no new business, such as a credit
            note. It then needs a `reason`, and has a day total of its own.
        reason: {type: string, minLength: 1, maxLength: 200, description: Required if `with_bonus` is false.}
        staff: {$ref: '#/components/schemas/CreditedStaff'}
        second_staff: {$ref: '#/components/schemas/SecondStaff'}
        second_percent: {$ref: '#/components/schemas/SecondPercent'}
        operator: {$ref: '#/components/schemas/Operator'}
        approval: {$ref: '#/components/schemas/Approval'}
        expected_terms: {$ref: '#/components/schemas/TopUpTerms'}
      additionalProperties: false
