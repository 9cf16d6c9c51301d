# The schemas that calls of several files use.
components:
  schemas:
    Amount:
      type: integer
      format: int64
      minimum: 1
      maximum: 1000000000000
      description: "Money in minor units of the chain's currency: fen for CNY, so 12345 is ¥123.45."

    Minor:
      type: integer
      format: int64
      description: Money in minor units (fen) in an answer.

    Points:
      type: integer
      format: int64
      description: Points, a whole number.

    OrderNo:
      type: string
      minLength: 1
      maxLength: 64
      pattern: ^[!-~]+$
      description: >-
        The till's own number of the order: unique in the store for its verb, for ever. If the till was paired with
        daily numbers, it is unique on that till and day, and has at most 47 characters. Printable ASCII without spaces.

    CardNo:
      type: string
      minLength: 1
      maxLength: 64
      pattern: ^[!-~]+$
      description: >-
        The number on the card, in its QR code or assigned to it. It is a credential: it appears in no URL, and in
        answers only masked. It has at most 40 digits; more are `bad_value`.

    CardNoOrMemberCode:
      type: string
      minLength: 1
      maxLength: 64
      pattern: ^[!-~]+$
      description: >-
        A card's number, or the 64 digits of the member code on the customer's phone. A code counts as `account`, also
        for a retry, and never as a shown card. In a sale without `pin`, a fresh code can replace the PIN once, up to
        the account type's `code_limit` in a day. If it does not, the answer is `pin_required`. Do not store or log a
        code.

    Operator:
      type: string
      minLength: 1
      maxLength: 64
      description: Who works at the till; 1 to 64 bytes of UTF-8, no control characters. Kept in the journal.

    CreditedStaff:
      type: string
      minLength: 1
      maxLength: 64
      description: >-
        The employee who is credited with the order or the line; 1 to 64 bytes of UTF-8. A line without it has the
        order's. A counter's lane must send the number of an employee of the store who is not disabled, else
        `bad_value`.

    SecondStaff:
      type: string
      minLength: 1
      maxLength: 64
      description: >-
        Another employee, who shares the credit. It needs `staff` in the same object, and is checked like that.

    SecondPercent:
      type: integer
      minimum: 1
      maximum: 99
      description: >-
        The share of `second_staff`, rounded down to the fen; without it, 50. `staff` gets the rest. It needs
        `second_staff`.

    Verb:
      enum: [sale, top_up, refund, redemption, stock]
      description: 'The kind of order. Order numbers are unique per verb: a sale and a refund may have the same number.'

    TenderType:
      enum: [cash, bank_card, alipay, wechat, unionpay, other]
      description: How money came in or goes back.

    StoreCode:
      type: string
      minLength: 1
      maxLength: 15
      pattern: ^[A-Za-z0-9_.-]+$
      description: A store's code, such as `0107`.

    Txn:
      type: string
      maxLength: 47
      pattern: ^[0-9A-Za-z_]{1,15}-[0-9]+-[0-9]+$
      description: "One entry of a store's journal: STORE-INCARNATION-SEQ."

    AccountId:
      type: string
      pattern: ^[a-z2-7]{26}$
      description: "An account's id: no secret, for URLs and reports."

    Time:
      type: string
      format: date-time
      description: RFC 3339 with the store's offset.

    Day:
      type: string
      format: date
      description: A business day of the store.

    Lane:
      type: integer
      minimum: 1
      maximum: 10000
      description: A till's number in its store, up to 9999. The built-in lane of online orders is 10000.

    Pin:
      type: string
      minLength: 4
      maxLength: 12
      pattern: ^[0-9]+$
      description: 4 to 12 digits; a new one is no run or repeat. It is in no journal, no stored answer and no log.

    TraceId:
      type: string
      pattern: ^[0-9a-f]{32}$
      description: The trace id of the request's traceparent, or a new one. It also appears in the agent's log.

    Message:
      type: object
      description: A sentence for the cashier.
      required: [zh, en]
      properties:
        zh: {type: string}
        en: {type: string}

    SoldName:
      type: object
      description: The name at the time of the order, if the rules had one.
      required: [zh, en]
      properties:
        zh: {type: string}
        en: {type: string}

    SyncState:
      enum: [stored, relayed, booked]
      description: >-
        How far the entry is: fsynced in the store, at the region's relay, in the books of HQ. A till need not wait for
        more than `stored`.

    Uplink:
      type: object
      description: The store's link to its relay.
      required: [state, since]
      properties:
        state:
          enum: [online, offline]
          description: >-
            `online`: the link is open, and HQ books what the store sends. If entries wait for a minute and none is
            booked, the state is `offline`.
        since: {$ref: '#/components/schemas/Time'}

    Balance:
      type: object
      description: What an account holds. `principal` + `bonus` is what can be spent as stored value.
      required: [principal, bonus, points, uses]
      properties:
        principal: {$ref: '#/components/schemas/Minor', description: Money that was paid.}
        bonus: {$ref: '#/components/schemas/Minor', description: Money that was given.}
        points: {$ref: '#/components/schemas/Points'}
        uses:
          type: integer
          format: int64
          description: "Counts neither packages nor coupons: see the account's `packages` and `coupons`."

    HeldElsewhere:
      type: array
      items:
        type: object
        required: [store]
        properties:
          store: {$ref: '#/components/schemas/StoreCode'}
          amount:
            $ref: '#/components/schemas/Minor'
            description: Principal and bonus held there; absent if this is about a receipt.
          offline_since:
            $ref: '#/components/schemas/Time'
            description: HQ last heard from that store at this time; absent while the store is online.
      description: >-
        Who holds the rest, as HQ last said: stores, and `HQ` for HQ itself. While the card's home store is offline, it
        is in the list with amount 0: it may have received more since.

    Lot:
      type: object
      required: [lot, unit, principal, bonus, expires]
      properties:
        lot: {type: string, pattern: '^-?[0-9]+$', description: "The issue's id, a 64-bit number in decimal."}
        unit: {enum: [value, points, uses]}
        principal: {type: integer, format: int64, description: 'Fen, points or uses held here.'}
        bonus: {$ref: '#/components/schemas/Minor'}
        expires:
          type: [string, 'null']
          format: date
          description: 'The last day on which the bonus, or points and uses, may be spent; null: there is none.'
        principal_expires:
          type: [string, 'null']
          format: date
          description: 'The last day on which the principal of value may be spent; null: never.'

    Package:
      type: object
      description: A package that has uses left. It is no part of the balance.
      required: [package, name, lot, txn, uses, uses_left, available_here, list, last_day, refund]
      properties:
        package: {type: string, description: Its id in the rules.}
        name: {type: string, description: The id if the rules no longer have it.}
        lot: {type: string, description: The number of its lot.}
        txn: {type: [string, 'null'], description: The top-up that sold it; null while this store does not know that.}
        sku: {type: string, description: 'The article that a use pays for, if the rules name one.'}
        uses: {type: integer, description: As sold.}
        uses_left: {type: integer, description: 'In the whole chain, as far as is known.'}
        available_here: {type: integer, description: The uses that this store can serve offline; 0 at HQ.}
        list: {$ref: '#/components/schemas/Minor', description: The list price of one use.}
        last_day:
          type: [string, 'null']
          format: date
          description: "After it, only a manager's lane may use it. Null: never."
        holder:
          type: string
          description: >-
            Who has most of the uses that are not here: a store, `HQ`, or `stranded`. One that is out of reach comes
            first.
        paused_until: {type: string, format: date, description: Only while it is paused.}
        refund:
          type: object
          description: What a refund of the top-up pays now, by its `cause`.
          required: [customer, merchant]
          properties:
            customer: {$ref: '#/components/schemas/Minor'}
            merchant: {$ref: '#/components/schemas/Minor'}

    SoldMembership:
      type: object
      description: The period that a sale has bought.
      required: [membership, tier, first_day, last_day]
      properties:
        membership: {type: string, description: The id of its plan.}
        tier: {type: string}
        first_day: {$ref: '#/components/schemas/Day'}
        last_day: {$ref: '#/components/schemas/Day'}

    Membership:
      type: object
      description: >-
        A paid membership. Its days are those in the queue of its tier, up to a refund. An imported one has no `txn`, an
        empty `membership`, and its tier as its `name`.
      required: [membership, tier, first_day, last_day, refund, points_clawed_back]
      properties:
        membership: {type: string, description: The id of its plan.}
        name: {type: string, description: "The plan's name, or its id if the rules no longer have it."}
        tier: {type: string}
        tier_name: {type: string}
        first_day: {$ref: '#/components/schemas/Day'}
        last_day: {$ref: '#/components/schemas/Day'}
        txn: {$ref: '#/components/schemas/Txn', description: Its sale.}
        paused_until: {type: string, format: date, description: Only while it is paused.}
        transferred: {type: boolean, description: Only if it came by a transfer.}
        import_txn: {type: string, description: What a transfer calls an imported one.}
        refund: {$ref: '#/components/schemas/Minor', description: What a refund without `amount` pays today.}
        points_clawed_back: {$ref: '#/components/schemas/Points', description: The points that this refund takes back.}
        saved:
          $ref: '#/components/schemas/Minor'
          description: Its savings, if it has any. `refund` is at most the price less these.

    IncludedArticle:
      type: object
      description: An article that a membership of the account includes.
      required: [sku, membership, name, per_day, left, state, day]
      properties:
        sku: {type: string}
        membership: {type: string, description: The plan's id.}
        name: {type: string, description: The plan's name.}
        per_day: {type: integer}
        left: {type: integer, description: 'Today, in this store.'}
        state: {enum: [valid, used_up, paused, not_begun, ended]}
        day:
          $ref: '#/components/schemas/Day'
          description: The last day of the membership, or of its pause. With `not_begun`, its first day.

    IncludedPieces:
      type: object
      description: The pieces of a line that a membership includes. They are in none of the sale's other amounts.
      required: [membership, pieces, amount]
      properties:
        membership: {type: string, description: The plan's id.}
        pieces: {type: integer}
        amount: {$ref: '#/components/schemas/Minor', description: Their shelf price; 0 in a check-in.}

    CheckIn:
      type: object
      description: What to show after a check-in.
      required: [sku, membership, name, last_day]
      properties:
        sku: {type: string}
        membership: {type: string, description: The plan's id.}
        name: {type: string, description: The plan's name.}
        last_day: {$ref: '#/components/schemas/Day'}

    Expired:
      type: object
      required: [amount, 'on']
      properties:
        amount: {$ref: '#/components/schemas/Minor'}
        'on': {type: string, format: date, description: The business day on which it was taken off the account.}

    Discount:
      type: object
      required: [rule, amount]
      properties:
        rule: {type: string, description: The rule's id.}
        amount: {$ref: '#/components/schemas/Minor'}

    PricedLine:
      type: object
      required: [selling, net, discounts]
      properties:
        sku: {type: string, description: Only for a `label`.}
        qty: {type: integer, description: Only for a `label`; in thousandths.}
        unit:
          type: string
          description: '`kg` or `斤`, if the line is sold by weight. Its `qty` is in thousandths of that.'
        included: {$ref: '#/components/schemas/IncludedPieces'}
        option:
          type: boolean
          description: It is an option of the last line before it that is none, and is refunded with that line.
        amount:
          $ref: '#/components/schemas/Minor'
          description: 'Only with `catalog_amount`, or for a `label`: the line at the shelf price.'
        catalog_amount:
          $ref: '#/components/schemas/Minor'
          description: >-
            On a counter's lane, if the article has a price: the line at that price. It differs from `amount` after a
            price change, and at a day price.
        is_day_price: {const: true, description: '`amount` follows from the store''s day price.'}
        selling: {$ref: '#/components/schemas/Minor', description: The line at the member's price.}
        net:
          $ref: '#/components/schemas/Minor'
          description: 'What money pays for it: its amount less its discounts and what points paid.'
        discounts: {type: array, items: {$ref: '#/components/schemas/Discount'}, description: Member prices too.}

    NotApplied:
      type: object
      required: [rule, why]
      properties:
        rule: {type: string, description: The rule's id.}
        why:
          enum: [time, location, customer, tender, coupon, no_line, below_min, below_qty, no_gain, beaten,
            budget_used_up]
          description: The first of these that holds; but `budget_used_up` goes before `beaten`.
        lacks: {type: integer, format: int64, description: 'Minor units with `below_min`, pieces with `below_qty`.'}

    ReturnedLine:
      type: object
      required: [line, qty, amount]
      properties:
        line: {type: integer, minimum: 1, maximum: 500, description: 'Of the sale, counted from 1.'}
        qty: {type: integer, format: int64, description: In thousandths; 0 if only money came back.}
        amount: {$ref: '#/components/schemas/Minor'}

    PaidTender:
      type: object
      required: [type, amount]
      properties:
        refunded_to_payer: {const: true, description: 'Only in a refund: Tributary returns this to the payer.'}
        type: {enum: [stored_value, cash, bank_card, alipay, wechat, unionpay, other]}
        amount: {$ref: '#/components/schemas/Minor'}
        payment_ref: {type: string}

    RefundedToPayer:
      type: array
      items: {$ref: '#/components/schemas/PaidOut'}
      description: >-
        What Tributary returns to the payers of store payments, as soon as HQ has booked the entry. Do not hand it out,
        and do not set it off against a new order. Such a refund cannot be cancelled. Absent if there is none, as for a
        payment that is more than 360 days old.

    PaidOut:
      type: object
      required: [tender, amount]
      properties:
        tender: {$ref: '#/components/schemas/TenderType'}
        amount: {$ref: '#/components/schemas/Minor'}
        payment_ref: {type: string, description: The reference of the payment that is refunded here.}

    Tri:
      type: object
      required: [principal, bonus, points]
      properties:
        principal: {$ref: '#/components/schemas/Minor'}
        bonus: {$ref: '#/components/schemas/Minor'}
        points: {$ref: '#/components/schemas/Points'}

    Account:
      type: object
      required: [account, cards, account_type, tier, status, balance, points_owed, available_here, held_elsewhere, lots,
        as_of, member, has_pin]
      properties:
        account: {$ref: '#/components/schemas/AccountId'}
        cards: {type: array, items: {type: string}, description: 'Its card numbers, masked except for the last digits.'}
        blocked_cards:
          type: array
          items: {type: string}
          description: 'Those of them that are blocked; absent: none is.'
        in_old_system:
          $ref: '#/components/schemas/StoreCode'
          description: The card's money is in this store's old system.
        account_type: {type: string}
        other_tiers:
          type: array
          items: {type: string}
          description: The tiers that hold beside `tier`. Absent if there are none.
        tier: {type: [string, 'null'], description: "The member's highest tier; null: none."}
        status: {enum: [active, blocked, closed]}
        balance: {$ref: '#/components/schemas/Balance', description: 'The whole account, as far as it is known here.'}
        points_owed:
          $ref: '#/components/schemas/Points'
          description: Points that refunds took back although they were already spent; new points pay this debt first.
        available_here:
          $ref: '#/components/schemas/Balance'
          description: What can be spent in this store at once, online or offline.
        held_elsewhere: {$ref: '#/components/schemas/HeldElsewhere'}
        lots: {type: array, items: {$ref: '#/components/schemas/Lot'}, description: 'What is held here, one by one.'}
        packages:
          type: array
          items: {$ref: '#/components/schemas/Package'}
          maxItems: 64
          description: Those that end first come first.
        coupons:
          type: array
          items: {$ref: '#/components/schemas/Coupon'}
          maxItems: 64
          description: Those that can still be used, the earliest end first.
        expired:
          type: array
          items: {$ref: '#/components/schemas/Expired'}
          description: >-
            Value that expired before it was spent, by top-up, the newest first, without what HQ brought back later.
        memberships:
          type: array
          items: {$ref: '#/components/schemas/Membership'}
          maxItems: 64
          description: Those that are unfinished, and the last one of each tier.
        included:
          type: array
          items: {$ref: '#/components/schemas/IncludedArticle'}
          maxItems: 64
          description: The articles of the member's plans. Absent if no plan of the rules includes one.
        pauses:
          type: array
          description: 'The pauses and extensions that are not over. Absent: none.'
          items:
            type: object
            required: [first_day, last_day, days, free, tiers, lots]
            properties:
              first_day: {type: string, format: date}
              last_day: {type: string, format: date}
              days: {type: integer}
              tiers: {type: array, items: {type: string}, description: Of the memberships that it moves.}
              lots: {type: array, items: {type: string}, description: Of the packages that it moves.}
              free:
                type: boolean
                description: It is an extension. It was given on `first_day`, and can be taken back until `last_day`.
        paid_until:
          type: object
          additionalProperties: {$ref: '#/components/schemas/Day'}
          description: >-
            By tier: the last day of the current, or else the latest, unbroken time for which it is paid or given.
        as_of: {$ref: '#/components/schemas/Time', description: How old `balance` and `held_elsewhere` are.}
        member:
          oneOf: [{$ref: '#/components/schemas/Member'}, {type: 'null'}]
          description: "The account's member; null: this store has no member's data for it, or cannot read them."
        has_pin: {type: boolean, description: Whether this store requires a PIN when stored value is spent.}
        at:
          $ref: '#/components/schemas/Time'
          description: When it was opened; only in the answer to `POST /v1/cards`.
        business_day:
          $ref: '#/components/schemas/Day'
          description: The business day of that; only in the answer to `POST /v1/cards`.
        replayed:
          type: boolean
          description: Whether this is the stored answer of an earlier request; only in the answer to `POST /v1/cards`.
        sync_state:
          $ref: '#/components/schemas/SyncState'
          description: For the entry that opened the account; only in the answer to that request.
        uplink: {$ref: '#/components/schemas/Uplink'}

    Coupon:
      type: object
      required: [rule, lot, last_day]
      properties:
        rule: {type: string, description: The id that a sale names in `coupons`.}
        lot: {type: string}
        last_day: {type: [string, 'null'], format: date, description: 'Null: it lasts as long as its rule.'}

    Member:
      type: object
      required: [name, phone]
      properties:
        name: {type: [string, 'null']}
        phone:
          type: [string, 'null']
          description: Masked except for at most the first three and the last four digits.

    Sale:
      type: object
      required: [txn, order_no, list_amount, discounts, payable, tenders, points_earned, rules_version, approvable,
        paid_from, balance, available_here, at, business_day, replayed, sync_state, uplink]
      properties:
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
        not_applied:
          type: array
          items: {$ref: '#/components/schemas/NotApplied'}
          description: >-
            Only the promotions that were left out with `budget_used_up`, and the counted coupons that the member keeps,
            if there are any.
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
        replayed:
          type: boolean
          description: >-
            Whether this is the stored answer of an earlier request. If you sent this order for the first time, its
            number was used before: see the guide.
        sync_state: {$ref: '#/components/schemas/SyncState'}
        uplink: {$ref: '#/components/schemas/Uplink'}

    RefundCause:
      type: string
      enum: [customer, merchant]
      description: 'Refund of a top-up: as in the request.'

    RefundUsed:
      type: integer
      format: int64
      description: >-
        Refund of a top-up: what was bought with it and did not come back, at its price. While a part of it may be out
        of reach, the refund gets `insufficient_here`.

    StockAction:
      enum: [delivery, count, write_off, off_sale, on_sale, price]

    StockLine:
      type: object
      required: [sku]
      additionalProperties: false
      properties:
        sku: {type: string, minLength: 1, maxLength: 64, description: Once in a record.}
        qty:
          type: integer
          minimum: 0
          maximum: 999999999
          description: 'In thousandths: one piece is 1000. Only a count may have 0. The last three actions have none.'
        price:
          type: integer
          minimum: 1
          maximum: 999999999
          description: 'Only for the action `price`: of one piece or unit. Absent: the store''s own price ends.'
        name:
          type: string
          minLength: 1
          maxLength: 120
          description: With a `price`, it makes a local article, whose `sku` is its barcode. At most 120 bytes.

    QueuedOrder:
      description: A sale that the store has accepted at its own risk. It is not paid, and has no `txn`.
      type: object
      required: [order_no, verb, state, queued_at, queued_lane, card, items, list_amount, payable]
      properties:
        order_no: {$ref: '#/components/schemas/OrderNo'}
        lane: {$ref: '#/components/schemas/Lane', description: Only if numbers start anew each day.}
        day: {$ref: '#/components/schemas/Day', description: The same.}
        verb: {const: sale}
        state: {enum: [queued, refused], description: '`refused`: it waits for a manager.'}
        why: {type: string, description: The error code of the last attempt.}
        message: {$ref: '#/components/schemas/Message', description: Of that code.}
        queued_at: {$ref: '#/components/schemas/Time'}
        queued_lane: {$ref: '#/components/schemas/Lane'}
        operator: {$ref: '#/components/schemas/Operator'}
        approved_by: {$ref: '#/components/schemas/StaffNo'}
        card: {type: [string, 'null'], description: 'Its number, masked; null if no card was shown.'}
        account: {$ref: '#/components/schemas/AccountId', description: Only without `card`.}
        member:
          oneOf: [{$ref: '#/components/schemas/Member'}, {type: 'null'}]
          description: "Only without `card`; null: this store has no member's data for the account."
        pickup_no: {type: string, description: Q and two digits.}
        items:
          type: array
          description: The articles of `lines`.
          items:
            type: object
            required: [sku, qty, amount]
            properties:
              sku: {type: string}
              unit: {type: string}
              option: {type: boolean}
              sku_name: {$ref: '#/components/schemas/SoldName'}
              qty: {type: integer}
              amount: {$ref: '#/components/schemas/Minor'}
        list_amount: {$ref: '#/components/schemas/Minor', description: The receipt before discounts.}
        discounts: {type: array, items: {$ref: '#/components/schemas/Discount'}, description: By rule.}
        lines:
          type: array
          items: {$ref: '#/components/schemas/PricedLine'}
          description: One for each line of the request, if it has lines.
        tier: {type: string, description: 'The highest tier at which it was priced, if there is one.'}
        other_tiers:
          type: array
          items: {type: string}
          description: The tiers that hold beside `tier`. Absent if there are none.
        tenders: {type: array, items: {$ref: '#/components/schemas/PaidTender'}, description: In receipt order.}
        points_earned: {$ref: '#/components/schemas/Points'}
        rules_version: {type: integer, format: int64, description: 'The rule set that priced it; 0: none yet.'}
        payable: {$ref: '#/components/schemas/Minor', description: The most that the card will pay.}

    QueueSums:
      description: The store's unpaid queued orders, of all days.
      type: object
      required: [count, amount, refused, enabled]
      properties:
        count: {type: integer}
        amount: {$ref: '#/components/schemas/Minor'}
        refused: {type: integer, description: How many of them wait for a manager.}
        enabled: {type: boolean, description: Whether the store may queue orders.}
        left: {$ref: '#/components/schemas/Minor', description: 'Of the quota `queued`; absent: no limit.'}
        per_card: {$ref: '#/components/schemas/Minor', description: 'The quota `queued_per_card`; absent: no limit.'}

    Wallet:
      enum: [wechat, alipay]

    Payment:
      type: object
      description: "A store payment: money that Tributary collects by the customer's payment code."
      required: [payment_ref, order_no, verb, amount, tender, state, reason, ended, lane, operator, created_at]
      properties:
        payment_ref:
          type: string
          pattern: ^SP[0-9]{7}[0-9A-F]{20}$
          description: Name it in the order's tender. It is also the number at the gateway.
        order_no: {$ref: '#/components/schemas/OrderNo'}
        day: {$ref: '#/components/schemas/Day', description: Of an order whose number starts anew each day.}
        verb:
          type: string
          enum: [sale, top_up]
          description: Of the order. A package is a `top_up`, and a membership a `sale`.
        amount: {$ref: '#/components/schemas/Amount'}
        tender: {$ref: '#/components/schemas/Wallet'}
        state: {enum: [pending, paid, used, voided]}
        reason:
          type: [string, 'null']
          description: >-
            Why it is pending or voided, such as `confirming`, `declined`, `insufficient_funds`, `code_invalid` or
            `not_confirmed`. Show `message`, because more reasons may be added.
        message: {$ref: '#/components/schemas/Message'}
        voided_lane: {$ref: '#/components/schemas/Lane', description: Absent if it has failed by itself.}
        voided_by: {type: string, description: The employee who has voided it.}
        ended: {type: boolean, description: 'It is voided, and the gateway holds none of its money.'}
        lane: {$ref: '#/components/schemas/Lane'}
        operator: {type: [string, 'null']}
        created_at: {$ref: '#/components/schemas/Time'}
        txn: {$ref: '#/components/schemas/Txn', description: The entry that has used it.}

    Phone:
      type: string
      minLength: 5
      maxLength: 20
      pattern: ^[+(＋（]*[0-9０-９][0-9０-９ ().（）．－-]*$
      description: >-
        As users type it: digits, with an optional `+` in front; blanks, dashes, dots and parentheses don't count, and
        full-width characters are as good. `138…`, `+86 138…` and `0086138…` are the same number.

    Right:
      enum: [sell, top_up, refund, change_price, stock, manage]

    StaffNo:
      type: string
      minLength: 1
      maxLength: 12
      pattern: ^[0-9]+$
      description: An employee's number.

    StaffPin:
      type: string
      minLength: 6
      maxLength: 6
      pattern: ^[0-9]+$
      description: A new PIN that is a run or a repeat, such as 123456 or 121212, gets `bad_value`.

    Approval:
      type: object
      required: [staff, pin]
      properties:
        staff: {$ref: '#/components/schemas/StaffNo'}
        pin: {$ref: '#/components/schemas/StaffPin'}
      additionalProperties: false
      description: >-
        Only on a counter's lane: a colleague whose rights count for this request too. It is no part of what identifies
        a retry.

    CashMovement:
      type: object
      required: [action, amount, reason, at, staff]
      properties:
        action: {enum: [cash_in, cash_out]}
        amount: {type: integer, format: int64}
        reason: {type: string}
        at: {$ref: '#/components/schemas/Time'}
        staff: {$ref: '#/components/schemas/StaffNo'}
        approved_by: {$ref: '#/components/schemas/StaffNo'}

    Shift:
      type: object
      description: >-
        One lane's drawer; amounts are in fen. Only a closed shift has the fields from `closed_at` to `difference`.
      required: [shift, lane, state, opened_at, opened_by, float, cash_in, cash_out, movements]
      properties:
        shift: {$ref: '#/components/schemas/Txn', description: The entry that opened it.}
        lane: {$ref: '#/components/schemas/Lane'}
        state: {enum: [open, closed]}
        opened_at: {$ref: '#/components/schemas/Time'}
        opened_day: {$ref: '#/components/schemas/Day'}
        opened_by: {$ref: '#/components/schemas/StaffNo'}
        float: {type: integer, format: int64}
        cash_in: {type: integer, format: int64}
        cash_out: {type: integer, format: int64}
        movements: {type: array, items: {$ref: '#/components/schemas/CashMovement'}, description: The first 100.}
        voided_payments:
          type: array
          items: {$ref: '#/components/schemas/Payment'}
          description: 'Only in the answer to a close: what the lane has voided since its previous close.'
        unused_payments:
          type: array
          items: {$ref: '#/components/schemas/Payment'}
          description: "Only in the answer to `POST /v1/shifts`: the store's pending and paid payments."
        closed_at: {$ref: '#/components/schemas/Time'}
        tenders:
          type: array
          items: {$ref: '#/components/schemas/TenderSums'}
          description: What the lane has taken and paid out since its previous close, also before this shift's opening.
        closed_by: {$ref: '#/components/schemas/StaffNo'}
        sales: {type: integer, format: int64, description: The cash tenders of sales.}
        top_ups: {type: integer, format: int64}
        refunds:
          type: integer
          format: int64
          description: Cash that refunds and cancels paid out, less what reversals took back.
        expected: {type: integer, format: int64, description: float + cash_in - cash_out + sales + top_ups - refunds}
        counts:
          type: array
          description: That of the close, and then the recounts; the first 100.
          items:
            type: object
            required: [amount, at, staff]
            properties:
              amount: {type: integer, format: int64}
              reason: {type: string}
              at: {$ref: '#/components/schemas/Time'}
              staff: {$ref: '#/components/schemas/StaffNo'}
              approved_by: {$ref: '#/components/schemas/StaffNo'}
        counted: {type: integer, format: int64, description: At the last count.}
        difference: {type: integer, format: int64, description: counted - expected}
        txn:
          $ref: '#/components/schemas/Txn'
          description: This and the rest are only in the answer to a change, and describe its entry.
        at: {$ref: '#/components/schemas/Time'}
        business_day: {$ref: '#/components/schemas/Day'}
        replayed: {type: boolean}
        sync_state: {$ref: '#/components/schemas/SyncState'}
        uplink: {$ref: '#/components/schemas/Uplink'}

    TenderSums:
      type: object
      required: [tender, sales, top_ups, refunds, net]
      properties:
        tender:
          type: string
          description: >-
            `package` has the uses of packages, at list price. The `top_ups` of `stored_value` are what the balance has
            paid for packages. A day's own `top_ups` and `refunds` leave that out, because no money has come or gone.
        sales: {type: integer, format: int64}
        top_ups: {type: integer, format: int64}
        refunds: {type: integer, format: int64}
        net: {type: integer, format: int64}
        collected:
          type: object
          description: The part that store payments and refunds to payers have moved. The rest was only recorded.
          required: [sales, top_ups, refunds, net]
          properties:
            sales: {type: integer, format: int64}
            top_ups: {type: integer, format: int64}
            refunds: {type: integer, format: int64}
            net: {type: integer, format: int64}
