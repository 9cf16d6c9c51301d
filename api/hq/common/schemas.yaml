# The schemas that calls of several files use.
components:
  schemas:
    Event:
      type: object
      required: [id, 'no', type, timestamp, account, data]
      properties:
        id: {type: string, description: The same however often the event arrives.}
        'no': {type: integer, description: Its position in the feed.}
        type:
          type: string
          description: >-
            `entry.` and the kind of an entry, `member.stage_changed`, `member.forgotten`, `feedback.received`,
            `appointment.changed`, `order.changed` or `renewal.due`. Ignore types that you do not know.
        timestamp:
          type: string
          format: date-time
          description: When it happened. An offline store's events arrive later.
        account: {type: [string, 'null']}
        data:
          type: object
          additionalProperties: true
          description: >-
            Of an entry: `business_day`, and where they apply `store`, `txn`, `order_no`, `amount` and `cancels`. Of
            `renewal.due`: `plan`, `amount`, `order_no` and `expected_terms`. No event has a card number, a name or a
            contact.

    Account:
      type: object
      required: [account, card_no_masked, account_type, tier, status, home_store, principal, bonus, points, points_owed,
        in_transit, uses, opened_at, balance, holdings, holdings_left_out, cards, held]
      properties:
        account: {type: string}
        card_no_masked: {type: string}
        account_type: {type: string}
        account_type_name: {$ref: '#/components/schemas/Text'}
        packages:
          type: array
          items: {$ref: '#/components/schemas/Package'}
          description: At most 64, those that end first.
        coupons:
          type: array
          items: {$ref: '#/components/schemas/Coupon'}
          maxItems: 64
          description: Those that can still be used, the earliest end first.
        memberships:
          type: array
          items: {$ref: '#/components/schemas/Membership'}
          description: Those that are unfinished, and the last one of each tier.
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
          additionalProperties: {type: string, format: date}
          description: 'By tier: the last day of the unbroken time for which it is paid or given.'
        balance_max: {type: integer, description: 'The limit of the balance by the rules in force, in fen.'}
        tier: {type: string}
        tier_name: {$ref: '#/components/schemas/Text'}
        status: {type: string, enum: [active, blocked, merged, closed]}
        home_store: {type: [string, 'null']}
        usual_store:
          type: string
          description: 'The store that holds value for sales during an outage. Absent: there is none yet.'
        principal: {type: integer, description: In fen.}
        bonus: {type: integer, description: In fen.}
        points: {type: integer}
        points_owed: {type: integer}
        in_transit: {type: integer, description: In fen.}
        uses: {type: integer}
        opened_at: {type: string, format: date-time}
        balance: {$ref: '#/components/schemas/Balance'}
        holdings: {type: array, items: {$ref: '#/components/schemas/Holding'}}
        holdings_left_out: {type: integer}
        cards: {type: array, items: {$ref: '#/components/schemas/Card'}}
        held:
          type: array
          items: {$ref: '#/components/schemas/Held'}
          description: With what is under way, and what is still to come from merged accounts.
        changes: {type: array, items: {$ref: '#/components/schemas/CardChange'}, description: The last 100.}
        merged_into: {type: string}
        tier_until: {type: string, format: date, description: "The tier's last day, if it has one."}
        in_old_system: {type: string, description: The store whose old system has its money.}
        is_in_doubt:
          type: boolean
          description: The last books check lists a difference about it, or about its kin. Otherwise absent.
        other_tiers:
          type: array
          items: {type: string}
          description: The tiers that hold beside `tier`, which is the highest.

    Activity:
      type: object
      required: [at, store, kind, order_no, amount]
      properties:
        at: {type: string, format: date-time}
        store: {type: string}
        kind: {type: string}
        order_no: {type: [string, 'null']}
        amount: {type: [integer, 'null']}
        package: {type: [string, 'null'], description: The id of the package that it concerns.}
        membership: {type: [string, 'null'], description: The id of the plan that it sells or refunds.}
        coupon: {type: [string, 'null'], description: The rule of a coupon that it concerns.}

    Amounts:
      type: object
      required: [principal, bonus, points]
      properties:
        principal: {type: integer, description: In fen.}
        bonus: {type: integer, description: In fen.}
        points: {type: integer}

    Balance:
      type: object
      required: [principal, bonus, points, uses]
      properties:
        principal: {type: integer, description: In fen.}
        bonus: {type: integer, description: In fen.}
        points: {type: integer}
        uses: {type: integer}

    Card:
      type: object
      required: [card_no, status]
      properties:
        card_no: {type: string, description: Masked.}
        card_id:
          type: string
          description: Names this card when it is blocked, unblocked or replaced. It reveals nothing of the number.
        status: {type: string, enum: [active, blocked, replaced]}
        since: {type: string, format: date-time}

    CardChange:
      type: object
      required: [at, action]
      properties:
        at: {type: string, format: date-time}
        action:
          type: string
          enum: [block, unblock, replace, link, merge, transfer, receive, pin, phone, pause, resume, extend, send_back,
            close, adjust, cancel_package]
        store: {type: string}
        lane: {type: integer}
        item_name: {$ref: '#/components/schemas/Text', description: 'Of a transfer, as are the next three.'}
        uses: {type: integer}
        days: {type: integer}
        other_card: {type: string, description: 'The masked card of the receiver, or of the giver.'}
        by: {type: string, description: "The till's operator, or the users at HQ."}
        reason: {type: string}

    Consent:
      type: object
      required: [text]
      properties:
        text: {type: string}
        given_on: {type: string, format: date}
        until: {type: string, format: date}

    Activities:
      type: object
      required: [items, next, as_of]
      properties:
        as_of: {type: string}
        next: {type: [string, 'null']}
        items:
          type: array
          items:
            type: object
            required: [txn, at, kind, store, amount, change, quarantined]
            properties:
              txn: {type: string}
              at: {type: [string, 'null']}
              kind: {type: string}
              store: {type: string}
              order_no: {type: [string, 'null']}
              operator: {type: [string, 'null']}
              operator_name: {$ref: '#/components/schemas/Text'}
              amount: {type: integer, description: 'Of the whole order, also what other tenders paid.'}
              package: {type: string, description: The id of the package that it concerns.}
              package_name: {$ref: '#/components/schemas/Text'}
              uses: {type: integer, description: 'What it adds to that package; below 0, takes.'}
              sku: {type: string, description: 'Of a sale: its first line.'}
              sku_name: {$ref: '#/components/schemas/Text'}
              line_count: {type: integer}
              is_check_in: {type: boolean, description: Absent if false.}
              of:
                type: [string, 'null']
                description: 'Only for trib-crm: the transaction that it refunds or reverses.'
              cursor: {type: string, description: 'Only for trib-crm: of the page that begins with it.'}
              receipt:
                type: object
                description: >-
                  Only for trib-crm, of a booked order. The fields are those of a transaction, without employees and
                  payment references. Only a sale has discounts, and its first 100 lines.
                properties:
                  lines: {type: array}
                  discounts: {type: array}
                  tenders: {type: array}
              membership: {type: string, description: The plan that it sells.}
              membership_name: {$ref: '#/components/schemas/Text'}
              redeemed: {type: string, description: The article of a redemption.}
              redeemed_name: {$ref: '#/components/schemas/Text'}
              action: {type: string, enum: [transfer, receive], description: With the kind `card_changed`.}
              tier: {type: string, description: That the member has from then on.}
              tier_name: {$ref: '#/components/schemas/Text'}
              coupon: {type: string, description: That it issues.}
              coupon_name: {$ref: '#/components/schemas/Text'}
              cancelled_kind:
                type: [string, 'null']
                description: Of the order that it cancels, as in a transaction.
              balance: {$ref: '#/components/schemas/Amounts', description: 'After it, of all merged accounts together.'}
              quarantined:
                type: [string, 'null']
                description: Why it is not booked. Then the balance lacks its change.
              change:
                type: [object, 'null']
                description: What it adds to the account. Null if the entry contradicts itself.
                properties:
                  principal: {type: integer}
                  bonus: {type: integer}
                  points: {type: integer}

    Held:
      type: object
      required: [store, amount, principal, bonus, points]
      properties:
        store: {type: string, description: '`HQ` is the pool.'}
        package: {type: string, description: 'Only on the way back to an old system: the row is about this package.'}
        uses: {type: integer, description: With `package`.}
        amount: {type: integer, description: In fen.}
        principal: {type: integer, description: In fen.}
        bonus: {type: integer, description: In fen.}
        points: {type: integer}

    Holding:
      type: object
      required: [store, state, lot, unit, principal, bonus, issuer, expires]
      properties:
        store: {type: string}
        state: {type: string, enum: [held, in_transit]}
        lot: {type: string}
        unit: {type: string}
        principal: {type: integer}
        bonus: {type: integer, description: In fen.}
        issuer: {type: [string, 'null']}
        expires: {type: [string, 'null'], format: date}

    ImportPackageSums:
      type: object
      description: The most that may be imported of one package for one store.
      required: [store, package, count, uses, principal, largest]
      properties:
        store: {type: string, minLength: 1, maxLength: 15, pattern: '^[!-~]+$'}
        package: {type: string, minLength: 1, maxLength: 64, x-max-bytes: 64}
        count: {type: integer, minimum: 0, maximum: 2251799813685248}
        uses: {type: integer, minimum: 0, maximum: 2251799813685248}
        principal: {type: integer, description: In fen., minimum: 0, maximum: 2251799813685248}
        largest:
          type: integer
          description: The most principal of one package, in fen.
          minimum: 0
          maximum: 2251799813685248
      additionalProperties: false

    Ticket:
      type: object
      required: [id, kind, store, state, owner, score, opened_at, waits_since, messages]
      properties:
        id: {type: integer}
        account: {type: string}
        kind: {enum: [feedback, complaint, cancellation, access, survey, not_my_account, erasure]}
        store: {type: [string, 'null']}
        state: {enum: [open, answered, closed]}
        owner: {type: [string, 'null']}
        score: {type: [integer, 'null']}
        payment: {type: [string, 'null'], description: The number of the online payment that the member wants back.}
        opened_at: {type: string}
        waits_since:
          type: [string, 'null']
          description: "While it is open: the time of the member's first message without a reply."
        messages:
          type: array
          items:
            type: object
            required: [at, author, text]
            properties:
              at: {type: string}
              author: {type: [string, 'null'], description: 'A user. Null: the member.'}
              text: {type: [string, 'null'], description: "Null: trib-crm's key has not encrypted it."}

    Member:
      type: object
      required: [account, member, forgotten, locked_until]
      properties:
        account: {type: string}
        member: {oneOf: [{$ref: '#/components/schemas/MemberRecord'}, {type: 'null'}]}
        needs_guardian: {type: boolean, description: Only if a member under 14 has no `guardian`.}
        forgotten: {type: boolean}
        locked_until: {type: [string, 'null'], format: date}
        profile:
          type: [object, 'null']
          description: 'Only in an export: what trib-crm has derived, and the tags.'
          properties:
            stage: {$ref: '#/components/schemas/Stage'}
            risk: {type: [number, 'null']}
            tags: {type: array, items: {type: string}}
        subscriptions: {type: array, items: {type: object, additionalProperties: true}}
        referrals:
          type: object
          description: Only in an export. It names no other member.
          properties:
            codes: {type: array, items: {type: string}}
            referral_count: {type: integer}
            is_referred: {type: boolean}
        online_orders: {type: array, items: {$ref: '#/components/schemas/OnlineOrder'}}
        sign_ins: {type: array, items: {$ref: '#/components/schemas/MemberSignIn'}}
        survey_answers:
          type: array
          items:
            type: object
            required: [store, sold_at, answered_at, score]
            properties:
              store: {type: string}
              sold_at: {type: string}
              answered_at: {type: string}
              score: {type: integer}
        tickets:
          type: [array, 'null']
          items: {$ref: '#/components/schemas/Ticket'}
          description: Needs trib-crm, as `follow_ups` does.
        appointments: {type: array, items: {$ref: '#/components/schemas/Appointment'}, description: Of an export.}
        online_payments: {type: array, items: {$ref: '#/components/schemas/OnlinePayment'}}
        follow_ups:
          type: [array, 'null']
          items: {$ref: '#/components/schemas/FollowUp'}
          description: >-
            If there are any, the export needs trib-crm: 503 `crm_unavailable`. Null: there are some, but trib-crm was
            revoked.
        messages:
          type: array
          items:
            type: object
            properties:
              created_at: {type: string, format: date-time}
              class: {type: string}
              campaign: {type: [string, 'null']}
              template: {type: [string, 'null']}
              parameters: {type: [object, 'null']}
              channel: {type: [string, 'null']}
              state: {type: string}
              reason: {type: [string, 'null']}
          description: 'Of an export: each message that trib-crm has queued for the member.'
        changes: {type: array, items: {$ref: '#/components/schemas/MemberChange'}}
        balance: {oneOf: [{$ref: '#/components/schemas/MemberBalance'}, {type: 'null'}]}
        activities: {type: array, items: {$ref: '#/components/schemas/Activity'}}
        packages:
          type: array
          description: 'Of an export: each package, also if it is used up. `paid` is in fen.'
          items:
            type: object
            properties:
              package: {type: string}
              issued_on: {type: string, format: date}
              paid: {type: integer}
              uses: {type: integer}
              uses_left: {type: integer}
              last_day: {type: [string, 'null'], format: date}
        memberships:
          type: array
          description: 'Of an export: each paid membership, with the days for which it was sold. Amounts are in fen.'
          items:
            type: object
            properties:
              membership: {type: string}
              tier: {type: string}
              first_day: {type: string, format: date}
              last_day: {type: string, format: date}
              paid: {type: integer}
              refunded: {type: integer}
              ended_on: {type: [string, 'null'], format: date}
        coupons:
          type: array
          description: 'Of an export: each coupon, also if it is used or has expired.'
          items:
            type: object
            properties:
              rule: {type: string}
              issued_on: {type: string, format: date}
              last_day: {type: [string, 'null'], format: date}
              used_on: {type: [string, 'null'], format: date}
        former_contacts:
          type: array
          items: {type: string}
          description: >-
            Only for trib-crm: the member's earlier phone numbers and mail addresses, whose opt-outs still hold.

    Package:
      type: object
      description: A package that has uses left. It is no part of the balance. Amounts are in fen.
      required: [package, name, lot, txn, uses, uses_left, available_here, list, last_day, refund]
      properties:
        package: {type: string, description: Its id in the rules.}
        package_name: {$ref: '#/components/schemas/Text'}
        name: {type: string, description: The id if the rules no longer have it.}
        lot: {type: string, description: The number of its lot.}
        txn: {type: [string, 'null'], description: The top-up that sold it; null while this store does not know that.}
        sku: {type: string, description: 'The article that a use pays for, if the rules name one.'}
        uses: {type: integer, description: As sold.}
        uses_left: {type: integer, description: 'In the whole chain, as far as is known.'}
        available_here: {type: integer, description: The uses that this store can serve offline; 0 at HQ.}
        list: {type: integer, description: The list price of one use.}
        last_day:
          type: [string, 'null']
          format: date
          description: "After it, only a manager's lane may use it. Null: never."
        holder:
          type: string
          description: >-
            Who has most of the uses that are not here: a store, `HQ`, or `stranded`. One that is out of reach comes
            first.
        payout_store:
          type: [string, 'null']
          description: >-
            The store that sold it, and can pay its refund out. Null: that store is closed, or the import named none.
        paused_until: {type: string, format: date, description: Only while it is paused.}
        refund:
          type: object
          description: What a refund of the top-up pays now, by its `cause`.
          required: [customer, merchant]
          properties:
            customer: {type: integer}
            merchant: {type: integer}

    Membership:
      type: object
      description: >-
        A paid membership. Its days are those in the queue of its tier, up to a refund. An imported one has no `txn`, an
        empty `membership`, and its tier as its `name`.
      required: [membership, tier, first_day, last_day, refund, points_clawed_back]
      properties:
        membership: {type: string, description: The id of its plan.}
        membership_name: {$ref: '#/components/schemas/Text'}
        name: {type: string, description: "The plan's name, or its id if the rules no longer have it."}
        tier: {type: string}
        tier_name: {type: string}
        first_day: {type: string, format: date}
        last_day: {type: string, format: date}
        txn: {type: string, description: Its sale.}
        paused_until: {type: string, format: date, description: Only while it is paused.}
        transferred: {type: boolean, description: Only if it came by a transfer.}
        import_txn: {type: string, description: What a transfer calls an imported one.}
        refund: {type: integer, description: 'What a refund without an amount pays today, in fen.'}
        points_clawed_back: {type: integer}
        saved: {type: integer, description: 'Its savings, if it has any. `refund` is at most the price less these.'}

    MemberBalance:
      type: object
      required: [principal, bonus, in_transit, points]
      properties:
        principal: {type: integer, description: In fen.}
        bonus: {type: integer, description: In fen.}
        in_transit: {type: integer, description: In fen.}
        points: {type: integer}

    MemberChange:
      type: object
      required: [at, source, member]
      properties:
        at: {type: [string, 'null'], format: date-time}
        source: {type: string}
        member: {$ref: '#/components/schemas/MemberRecord'}

    MemberRecord:
      type: object
      properties:
        name: {type: [string, 'null']}
        phone: {type: [string, 'null']}
        birthday: {type: [string, 'null'], format: date}
        email: {type: [string, 'null']}
        wechat: {type: [string, 'null']}
        address: {type: [string, 'null']}
        guardian: {type: [string, 'null'], description: Who has consented for a member under 14.}
        notice_version: {type: integer, description: The privacy notice that the member has seen.}
        consent: {oneOf: [{$ref: '#/components/schemas/Consent'}, {type: 'null'}]}

    Nothing:
      type: object
      properties: {}

    Outcome:
      type: object
      properties:
        why:
          type: string
          description: >-
            Why it was not done: a code of the kind `failure` in `api/words.json`, or a technical message for the
            sysadmin.
        detail: {type: string, description: 'With `rules_refused` and `changed_meanwhile`, in English.'}
        detail_zh: {type: string, description: '`detail` in Chinese.'}
        conflict: {$ref: '#/components/schemas/RuleChange', description: 'With `changed_meanwhile`.'}
        closed: {type: integer}
        written_off: {type: integer, description: In fen.}
        refunded_to_payer:
          type: integer
          description: 'The fen that a gateway returns to the payer of a store payment. Absent: none.'
        stopped_at: {type: integer}
        ring: {type: integer}
        target: {type: string}
        hosts: {type: integer}
        amount: {type: integer, description: In fen.}
        version: {type: integer}
        changed: {type: integer}
        released: {type: boolean}
        account: {type: string}
        adjusted: {type: boolean}
        campaign: {type: string}
        is_paused: {type: boolean, description: 'The campaign was paused after the proposal was made, and stays so.'}
        permitted: {type: boolean}
        period: {type: string}
        store: {type: string, description: The holder that has prevented a closing or a refund.}

    Problem:
      type: object
      required: [type, code, message, retryable, trace_id]
      properties:
        type: {type: string}
        code: {type: string}
        message: {$ref: '#/components/schemas/Text'}
        retryable: {type: boolean}
        trace_id: {type: string}
        param: {type: string}
        detail: {type: string}
        detail_zh: {type: string}
        conflict: {$ref: '#/components/schemas/RuleChange', description: 'With `changed_meanwhile`.'}

    Coverage:
      type: object
      description: The stores whose latest entries a total may lack.
      required: [stores, complete, behind]
      properties:
        stores: {type: integer}
        complete: {type: integer}
        behind:
          type: array
          items:
            type: object
            required: [store, name, since]
            properties:
              store: {type: string}
              name: {type: object, required: [zh, en], properties: {zh: {type: string}, en: {type: string}}}
              state: {type: string}
              since: {type: [string, 'null'], format: date-time}
              offline_relay: {$ref: '#/components/schemas/OfflineRelay'}

    OfflineRelay:
      type: object
      description: The store's relay, if HQ cannot reach it. The store itself may be in order.
      required: [region, name, since]
      properties:
        region: {type: integer}
        name: {type: string, description: Of the region.}
        since: {type: string, format: date-time}

    ProposalMember:
      type: object
      description: The account's member, masked. Absent if it has none, and while the books are unverified.
      properties:
        name: {type: [string, 'null']}
        phone: {type: [string, 'null']}

    RuleChange:
      type: object
      description: >-
        A change of one thing. It names a rule by `section` and `id`, a `setting`, a row of the catalog by `sku` and
        `stores`, or a cell by these two and its `column`. With only `after`, it moves a rule or a row.
      properties:
        section:
          type: string
          enum: [prices, promotions, points, top_ups, memberships, packages, tiers, account_types]
        id: {type: string}
        setting: {type: string, description: 'Another key of the rule file, such as `points_pay` or `counter.footer`.'}
        sku: {type: string}
        stores: {type: string, description: As the catalog has this cell. Absent for the general row.}
        column: {type: string, description: 'Any but `sku` and `stores`, such as `price_yuan`.'}
        old:
          description: >-
            A whole rule, a setting's value, a row as an object of its other cells, or a cell's text. Null means that
            there is none. A next price that has begun counts as the row's `price_yuan`.
        new: {description: As `old`.}
        after:
          type: [object, 'null']
          description: >-
            Place it after the rule `{id}` or the row `{sku, stores}`, or with null first. Without this field, it keeps
            its place, and a new one comes last.
        now: {description: 'Only in answers: the value that HQ has found in place of `old`.'}
        version: {type: integer, description: 'Only in `kept`, as is `starts_at`: the version that waits.'}
        starts_at: {type: string}

    Warnings:
      type: array
      description: What the user should check. A warning refuses nothing. Absent if there is none.
      items:
        type: object
        required: [code, text]
        properties:
          code:
            type: string
            enum: [above_balance_max, irreversible, never_sold, voids_coupons, holds_renewals, odd_price, odd_offer]
          text: {$ref: '#/components/schemas/Text'}

    Campaign:
      type: object
      required: [id, trigger]
      properties:
        id:
          type: string
          minLength: 1
          maxLength: 32
          pattern: ^[A-Za-z0-9_-]+$
          x-hint: [只能是英文字母、数字、“-”或“_”, 'may have only letters, digits, - and _']
          description: It stands in paths, so it has no dot.
        name:
          type: string
          minLength: 1
          maxLength: 60
          x-max-bytes: 200
          description: 'In any script. Default: the id.'
        trigger:
          type: string
          enum: [once, daily, birthday, anniversary, expiry, sale, top_up, package_use, no_show, joined, referred]
        segment: {$ref: '#/components/schemas/SegmentConditions'}
        repeat_days: {type: integer, minimum: 1, maximum: 36500}
        reward:
          type: object
          properties:
            bonus: {type: integer, minimum: 1, maximum: 1000000, description: In fen.}
            points: {type: integer, minimum: 1, maximum: 1000000}
            coupon: {type: string, minLength: 1, maxLength: 64, x-max-bytes: 64}
            days: {type: integer, minimum: 1, maximum: 36500}
          additionalProperties: false
        limit: {type: integer, minimum: 1, maximum: 10000000}
        per_member:
          type: integer
          minimum: 1
          maximum: 1000
          description: 'With the trigger `referred`: the most rewards of one referrer. Default: 10.'
        control_percent: {type: integer, minimum: 0, maximum: 50}
        template: {type: string, minLength: 1, maxLength: 64, pattern: '^[A-Za-z0-9_.-]+$'}
        channels: {type: array, items: {type: string, enum: [sms, mail, wechat]}, minItems: 1, maxItems: 3}
        survey: {type: boolean, description: 'With the trigger `sale`: the member can rate the sale for 7 days.'}
        follow_up: {type: boolean}
        days_before: {type: integer, minimum: 1, maximum: 90}
        expiring:
          type: array
          items: {type: string, enum: [bonus, points, coupon, package, membership]}
          minItems: 1
          maxItems: 5
        at:
          type: string
          minLength: 1
          maxLength: 5
          pattern: ^([01][0-9]|2[0-3]):[0-5][0-9]$
          x-hint: ['须为时刻，如 10:00', 'must be a time of day, such as 10:00']
          examples: ['10:00']
        starts: {type: string, format: date}
        ends: {type: string, format: date}
        min_amount:
          type: integer
          minimum: 1
          maximum: 100000000
          description: >-
            With the trigger `sale` or `top_up`: the least amount of the order, in fen. With `referred`: what the friend
            must spend.
      additionalProperties: false
      description: docs/guides/owner/campaigns.md describes each field.

    CampaignPreview:
      type: object
      required: [audience_count, treated_count, control_count, return_percent, detectable_percent, template]
      properties:
        audience_count: {type: integer}
        treated_count: {type: integer, description: Of those whom the campaign may still enrol.}
        control_count: {type: integer}
        return_percent: {type: number, description: Who would buy in 30 days without the campaign.}
        detectable_percent:
          type: [number, 'null']
          description: >-
            In percentage points; null if the groups are too small for any effect, or without a control group.
        template: {type: [object, 'null'], description: The template as the approver saw it.}

    CampaignCost:
      type: object
      required: [bonus, points, coupon_count]
      properties:
        bonus: {type: integer, description: In fen.}
        points: {type: integer}
        coupon_count: {type: integer}

    ApprovedCampaign:
      type: object
      required: [campaign, template, state, proposal, by, started_at, reward_count, paused_by, paused_at]
      properties:
        campaign: {$ref: '#/components/schemas/Campaign'}
        template: {type: [object, 'null'], description: The template as the approver saw it.}
        state: {type: string, enum: [scheduled, running, paused, ended]}
        proposal: {type: integer}
        by: {type: string, description: Who proposed and approved it.}
        started_at: {type: string, format: date-time}
        reward_count: {type: integer}
        lacks_coupon:
          type: boolean
          description: >-
            Only if true: the rules in force do not allow the coupon of `joined` or `referred`, so the campaign waits.
        paused_by: {type: [string, 'null']}
        paused_at: {type: [string, 'null'], format: date-time}

    OnlinePayment:
      type: object
      required: [number, at, gateway, amount, package, state, transaction, paid_out]
      properties:
        number: {type: string}
        at: {type: string}
        gateway: {enum: [wechat, alipay, stored_value], description: The balance pays only renewals.}
        amount: {type: integer}
        package: {type: [string, 'null']}
        package_name: {anyOf: [{$ref: '#/components/schemas/Text'}, {type: 'null'}]}
        plan: {type: [string, 'null'], description: The membership that it buys.}
        plan_name: {anyOf: [{$ref: '#/components/schemas/Text'}, {type: 'null'}]}
        state: {enum: [created, paid, credited, unused, used, refunding, refunded, reversing, closed]}
        store:
          type: [string, 'null']
          description: Of a store payment. A merchant check has neither store nor account.
        order_no: {type: [string, 'null'], description: Of a store payment.}
        txn: {type: [string, 'null'], description: The receipt that uses a store payment.}
        refusal: {type: [string, 'null'], description: 'Why a store payment waits or has failed, as its till gets it.'}
        may_void: {type: boolean, description: 'It is unused, and its host is fenced.'}
        transaction: {type: [string, 'null'], description: The gateway's number.}
        paid_out:
          type: [integer, 'null']
          description: 'What is refunded. Of a used store payment: what its payer has got back so far.'
        account: {type: [string, 'null']}
        reason: {type: [string, 'null'], description: The code of the last failure or refusal.}
        is_overdue: {type: boolean}
        refunded_by: {type: [string, 'null']}
        is_refunded_by_member: {type: boolean, description: 'On the member''s page, so `refunded_by` is null.'}
        membership:
          type: [object, 'null']
          description: Of a booked and credited payment for a plan.
          required: [store_credit, merchant_refund]
          properties:
            store_credit:
              type: integer
              description: What is left of the money that its cancellation has put onto the card. A refund pays it too.
            merchant_refund: {type: integer, description: All that a refund with the cause `merchant` pays.}

    FollowUp:
      type: object
      required: [id, account, store, campaign, opened_on, closed_by]
      properties:
        id: {type: integer}
        account: {type: string}
        store: {type: string}
        campaign: {type: [string, 'null'], description: Null for a user's note.}
        campaign_name: {type: [string, 'null']}
        note:
          type: [string, 'null']
          description: Null for a campaign's follow-up, and if the key `note.key` was lost.
        written_by: {type: [string, 'null']}
        due_on: {type: [string, 'null'], format: date, description: 'Null: the note is no task.'}
        opened_on: {type: string, format: date}
        closed_by: {type: [string, 'null']}

    NoticeVersion:
      type: integer
      minimum: 1
      format: int32
      description: A version of the privacy notice.

    RefundedLines:
      type: array
      description: The lines of the sale whose pieces are refunded.
      items:
        type: object
        required: [line, sku, qty, net]
        properties:
          line: {type: integer}
          sku: {type: string}
          sku_name: {$ref: '#/components/schemas/Text'}
          category: {type: [string, 'null']}
          category_name: {$ref: '#/components/schemas/Text'}
          qty: {type: integer, description: In thousandths.}
          qty_unit: {type: string, description: Of a weighed line.}
          net: {type: integer, description: 'What is refunded for them, in fen.'}
          staff: {type: string}
          second_staff: {type: string}
          second_percent: {type: integer}

    Proposal:
      type: object
      required: [id, subject, action, reason, by, at, state]
      properties:
        id: {type: integer}
        subject: {$ref: '#/components/schemas/Subject'}
        action: {type: string}
        reason: {type: string}
        by: {type: string}
        at: {type: string, format: date-time}
        from: {type: string}
        state: {type: string, enum: [waiting, approved, rejected, expired]}
        years: {type: integer, description: 'Of `set_retention`, with the preview that was made at `counted_ms`.'}
        counted_ms: {type: integer}
        idle_since: {type: string, format: date}
        members: {type: integer}
        idle_members: {type: integer}
        is_estimate: {type: boolean}
        decided_by: {type: string}
        decided_at: {type: string, format: date-time}
        decided_from: {type: string}
        decided_reason: {type: string}
        outcome: {$ref: '#/components/schemas/Outcome'}
        count: {type: integer, description: 'Of coupons, or of their codes.'}
        rule_name: {$ref: '#/components/schemas/Text', description: "Of those coupons, or of a campaign's."}
        first: {type: integer, description: The serial number of the first code.}
        ids: {type: array, items: {type: string}, description: Of the refunds that are to be decided.}
        rule_changes:
          type: array
          items: {$ref: '#/components/schemas/RuleChange'}
          description: Of a list of changes, as are the next three. See ChangePreview.
        change_count: {type: integer}
        kept: {type: array, items: {$ref: '#/components/schemas/RuleChange'}}
        base_version: {type: integer}
        names:
          type: object
          description: 'Of what those changes name, by `article:SKU`, `category:ID`, `tier:ID` and `account_type:ID`.'
          additionalProperties: {$ref: '#/components/schemas/Text'}
        former_name: {type: string, description: 'Of a new employee: the disabled one who has the number.'}
        rights: {type: array, items: {type: string}, description: Of a new employee.}
        ring: {type: integer}
        version: {type: string, description: That the ring's hosts are to install.}
        hosts:
          type: integer
          description: How many hosts the ring had when this was proposed, or how many are moved into it.
        relays: {type: array, items: {type: integer}}
        via: {type: string, enum: [wecom, dingtalk, feishu, webhook, mail, heartbeat]}
        destination: {type: string, description: A recipient's address without its secret.}
        changes:
          type: array
          items:
            type: object
            required: [setting]
            properties:
              setting: {type: string}
              from: {type: string}
              to: {type: string}
              secret: {type: string, enum: [changed, removed]}
        gateway: {type: string, enum: [wechat, alipay]}
        merchant: {type: string}
        former_merchant: {type: string}
        entities: {type: array, items: {type: string}, description: Whose stores will collect with the merchant.}
        former_entities: {type: array, items: {type: string}}
        taken_from: {type: array, items: {type: string}, description: The merchants that lose one of these entities.}
        replaces: {type: string, description: The recipient's former `destination`.}
        language: {type: string, enum: [zh, en]}
        campaign: {$ref: '#/components/schemas/Campaign'}
        preview: {$ref: '#/components/schemas/CampaignPreview'}
        max_cost: {$ref: '#/components/schemas/CampaignCost'}
        stores:
          type: array
          items: {oneOf: [{$ref: '#/components/schemas/ListedStore'}, {type: string}]}
          description: "Of a list of stores: its rows. Of a move into a ring: the stores' codes."
        days:
          type: integer
          description: 'Of a list of stores: how long its tokens are valid. Of a transfer: the days left.'
        hosted: {type: boolean, description: The new host is on HQ's machine.}
        same_machine: {type: boolean, description: The new relay is on HQ's machine.}
        managers: {type: array, items: {$ref: '#/components/schemas/StoreManager'}, description: Who get codes.}
        lane: {type: integer, description: 'Of a till''s code, as are the next four.'}
        label: {type: string}
        manager: {type: boolean}
        numbers: {type: string}
        prices: {type: string}
        uses: {type: integer, description: 'Of a transfer: the uses left.'}
        rule: {type: string, description: 'Of a transfer: the package or plan.'}
        tier: {type: string, description: 'In its place, for an imported membership.'}
        item_name: {$ref: '#/components/schemas/Text', description: Of either.}
        pause_count:
          type: integer
          description: How often the campaign had been paused. A later pause outlasts the approval.
        is_permit: {type: boolean, description: 'After the approval, the proposer repeats the call within a day.'}
        permit_ends: {type: string, format: date-time, description: Only while the permit can still be used.}
        cards: {type: integer, description: 'Of an import: at most so many cards.'}
        blocked: {type: integer, description: 'Of an import: at most so many cards are blocked.'}
        unblocked: {type: integer, description: 'Of an import: at most so many cards are unblocked.'}
        new_phones: {type: integer, description: 'Of an import: at most so many of its cards get another phone number.'}
        packages: {type: array, items: {$ref: '#/components/schemas/ImportPackageSums'}, description: Of an import.}
        largest: {type: integer, description: 'Of an import: the most on one card, in fen.'}
        role: {type: string, description: Of a user.}
        regions: {type: array, items: {type: integer}, description: Of a regional manager.}
        store_codes: {type: array, items: {type: string}, description: Of a store manager.}
        enables: {type: boolean, description: 'The user is disabled, and gets an invitation with the role.'}
        package:
          type: string
          description: >-
            Of a package's cancellation, as are `lot`, `uses_cancelled`, `cause`, `amount` and `to`: see
            PackageCancelled.
        lot: {type: string}
        uses_cancelled: {type: integer}
        txn: {type: string, description: The sale that is refunded.}
        refundable: {type: integer, description: 'What is left of its receipt before the refund, in fen.'}
        to_balance:
          type: integer
          description: What the balance gains, in fen. Bonus that has expired is not part of it.
        credited: {type: integer, description: The part of that which other tenders had paid. It is new stored value.}
        lines: {$ref: '#/components/schemas/RefundedLines'}
        uses_returned: {type: integer, description: Of a package.}
        coupons_returned: {type: integer}
        points_change: {type: integer}
        refunded_to_payer:
          type: integer
          description: 'The fen that a gateway returns to the payer of a store payment. Absent: none.'
        points_waived: {type: integer, description: 'Points that the sale has earned, and that HQ cannot take back.'}
        saved: {type: integer, description: 'The savings of a membership, in fen. Absent: none.'}
        cause: {type: string}
        to: {type: string}
        ledger_account: {type: string}
        through: {type: integer}
        into: {type: string}
        card_no_masked: {type: string}
        member: {$ref: '#/components/schemas/ProposalMember'}
        account_card:
          type: string
          description: >-
            The masked number of the account's newest card in use. It is present when `account_balance` is, and for an
            approved closing.
        account_balance:
          type: integer
          description: >-
            The value of the account that the proposal or its exception is about, before the change, in fen. Only a user
            with the right `cards` gets it, and only while the proposal waits, or in the answer to the call that carries
            out an adjustment.
        into_member: {$ref: '#/components/schemas/ProposalMember'}
        into_card: {type: string, description: 'Of a waiting merge: a masked card number of the remaining account.'}
        into_balance:
          type: integer
          description: 'Of a waiting merge: the value of the remaining account now, in fen.'
        account_packages:
          type: integer
          description: >-
            Of a waiting merge: the list price of the uses that the ending account has left, in fen. This and the next
            five are absent if they are 0.
        account_memberships:
          type: integer
          description: What refunds of its paid memberships would pay today, in fen.
        account_coupons: {type: integer, description: How many usable coupons it has.}
        into_packages: {type: integer, description: 'As `account_packages`, of the remaining account.'}
        into_memberships: {type: integer, description: 'As `account_memberships`, of the remaining account.'}
        into_coupons: {type: integer, description: 'As `account_coupons`, of the remaining account.'}
        balance_after:
          type: integer
          description: The account's value after an adjustment, or the remaining account's after a merge, in fen.
        points_before: {type: integer, description: Of an adjustment of points.}
        points_after: {type: integer}
        about:
          type: object
          description: 'Of a waiting proposal about an exception: what the exception is about.'
          required: [kind]
          properties:
            kind: {type: string}
            reason: {type: string, description: 'Of `quota_exceeded`: the quota.'}
            store: {type: string}
            order_no: {type: string}
            amount: {type: integer, description: In fen.}
        lacks:
          $ref: '#/components/schemas/Amounts'
          description: 'Of a waiting write-off: what the books lack for its entry now, and what it would post.'
        open_items:
          type: array
          description: 'Of a waiting month close: how many open items of each kind the month has now.'
          items:
            type: object
            required: [kind, count, text]
            properties:
              kind: {type: string}
              count: {type: integer}
              text: {$ref: '#/components/schemas/Text'}
        warnings: {$ref: '#/components/schemas/Warnings'}
        member_changes:
          type: array
          description: >-
            Of a waiting proposal about an account: the changes of its member's record in the last 30 days, newest
            first.
          items:
            type: object
            required: [at, store, sets_phone]
            properties:
              at: {type: string, format: date-time}
              store: {type: string, description: 'The store that made the change, or `HQ`.'}
              sets_phone:
                type: boolean
                description: This change entered or removed the phone number that the record has now.
        card_id: {type: string, description: "The card that is unblocked or replaced, as in the account's `cards`."}
        quota: {type: string, description: Absent if all quotas change.}
        limit: {$ref: '#/components/schemas/QuotaLimit'}
        unit: {type: string, enum: [fen, points, count], description: What the quota counts.}
        scope: {type: string}
        store: {type: string}
        user: {type: string}
        until: {type: string, format: date}
        starts_at: {type: [string, 'null']}
        incarnation: {type: integer}
        last_incarnation: {type: integer}
        region: {type: integer}
        entity: {type: string}
        time_zone: {type: string}
        cutoff_min: {type: integer}
        name_en: {type: string}
        phone: {type: string, description: Of a new store.}
        name: {type: string}
        host: {type: string, description: The name of the host that is to be accepted.}
        staff: {type: string, description: The number of the manager who is to get a code.}
        sign_key: {type: string, description: "That host's public key, in hex."}
        stranded: {type: integer, description: In fen.}
        principal: {type: integer, description: 'Fen to add; below 0, to take.'}
        bonus: {type: integer, description: The same for bonuses.}
        points: {type: integer, description: The same for points.}
        amount: {type: integer, description: 'Principal and bonus, in fen.'}
        url: {type: string, description: Of a webhook.}
        types: {type: array, items: {type: string}, description: 'Of a webhook: its types of events.'}
        day:
          type: string
          format: date
          description: 'Of a closing: memberships are refunded for the days after this one.'
        for_balance:
          type: integer
          description: What a closing pays for the balance, in fen. It includes memberships that stored value has paid.
        for_packages: {type: integer, description: 'What it pays for packages, in fen.'}
        for_memberships: {type: integer, description: 'What it pays for the unused days of other memberships, in fen.'}
        voided_value: {type: integer, description: "Bonus and packages' discounts that it does not pay, in fen."}
        voided_points: {type: integer}
        voided_coupons: {type: integer}
        voided_days: {type: integer, description: 'The days left of imported memberships, for which it pays nothing.'}
        expired_principal:
          type: integer
          description: Principal that it pays only if a user revives it first, in fen.

    QuotaLimit:
      description: A number in the quota's unit; `none` for no limit; or `default`, which removes the earlier setting.
      type: [integer, string]
      minimum: 0
      maximum: 2251799813685248
      maxLength: 16
      pattern: ^(none|default)$
      x-hint: [须为整数、none 或 default, 'must be a whole number, none or default']

    Reason:
      type: string
      format: not-blank
      minLength: 1
      maxLength: 200
      description: Why this is done. The audit log keeps it.

    LossHit:
      type: object
      required: [kind, day, store, name, count]
      properties:
        kind:
          type: string
          enum: [cashier_refunds, top_up_cancelled, account_sales, queued_cancelled, queued_written_off, free_days]
        day: {type: string, format: date}
        store: {type: string}
        name: {$ref: '#/components/schemas/Text'}
        cashier: {type: string}
        cashier_name: {type: string}
        order_no: {type: string}
        count: {type: integer, description: 'Of `free_days`, the days.'}
        amount: {type: integer, description: 'What was refunded or cancelled, or the price of the free days.'}
        approved_by: {type: string, description: Who has cancelled or written off the order that `cashier` had queued.}
        approver_name: {type: string}
        sales: {type: integer, description: The cashier's sales on that day.}
        minutes: {type: integer}
        account: {type: string, description: Only with the right `cards`.}
        card_no_masked: {type: string}

    WeekComparison:
      type: object
      description: Today beside last week, both without the stores that are offline or fenced.
      required: [stores_left_out, sales, top_ups]
      properties:
        stores_left_out: {type: integer}
        sales: {type: object, properties: {amount: {type: integer}, last_week: {type: integer}}}
        top_ups: {type: object, properties: {amount: {type: integer}, last_week: {type: integer}}}

    Coupon:
      type: object
      required: [rule, lot, last_day]
      properties:
        rule: {type: string, description: The id that a sale names in `coupons`.}
        rule_name: {$ref: '#/components/schemas/Text'}
        lot: {type: string}
        last_day: {type: [string, 'null'], format: date, description: 'Null: it lasts as long as its rule.'}

    MemberSignIn:
      type: object
      required: [at, method, address]
      properties:
        at: {type: string, format: date-time}
        method: {type: string, enum: [code, proof, wechat, wrong_code, wrong_proof]}
        address: {type: string, description: The browser's IP address.}

    Stage:
      type: string
      enum: [none, new, returning, loyal, at_risk, lost]

    SegmentRange:
      type: object
      description: At least one bound; both are included. Only those of `risk` may have decimals.
      properties:
        min: {type: number}
        max: {type: number}
      additionalProperties: false

    SegmentConditions:
      type: object
      description: >-
        A member must meet all conditions. A list means any of its items. Counting, saving and proposing refuse an
        unknown name with 400 `no_such_tier` or `no_such_store`.
      properties:
        stage: {type: array, items: {$ref: '#/components/schemas/Stage'}, maxItems: 200}
        big: {type: boolean}
        dormant: {type: boolean}
        risk: {$ref: '#/components/schemas/SegmentRange', description: From 0 to 1.}
        visits: {$ref: '#/components/schemas/SegmentRange'}
        days_since_visit: {$ref: '#/components/schemas/SegmentRange'}
        no_shows: {$ref: '#/components/schemas/SegmentRange', description: In the last 180 days.}
        spend: {$ref: '#/components/schemas/SegmentRange', description: 'Fen, in the last 365 days.'}
        balance: {$ref: '#/components/schemas/SegmentRange', description: Fen.}
        points: {$ref: '#/components/schemas/SegmentRange'}
        tier: {type: array, items: {type: string, maxLength: 48}, maxItems: 200}
        home_store: {type: array, items: {type: string, maxLength: 48}, maxItems: 200}
        status: {type: array, items: {type: string, enum: [active, blocked, closed]}, maxItems: 200}
        category:
          type: array
          items: {type: string, maxLength: 259}
          maxItems: 200
          description: The member has bought one of these, and has not returned all of it.
        opened:
          type: object
          description: The day of the first card.
          properties:
            min: {type: string, format: date}
            max: {type: string, format: date}
        last_sale:
          type: object
          description: Without `min`, members who have never bought match too.
          properties:
            min: {type: string, format: date}
            max: {type: string, format: date}
        store: {type: array, items: {type: string, maxLength: 48}, maxItems: 200}
        region: {type: array, items: {type: integer}, maxItems: 200}
        tags:
          type: array
          items: {type: string, maxLength: 48, description: 'Up to 48 bytes: letters, `_`, `-` and at most six digits.'}
          minItems: 1
          maxItems: 20
      additionalProperties: false
      x-checked-by: segment_read

    Appointment:
      type: object
      required: [id, store, service, resource, state, starts_at, ends_at]
      properties:
        id: {type: integer}
        store: {type: string}
        service: {type: [string, 'null'], description: Null for time off.}
        resource: {type: string}
        state: {type: string, enum: [booked, arrived, cancelled, no_show]}
        starts_at: {type: string, format: date-time}
        ends_at: {type: string, format: date-time}
        account: {type: [string, 'null'], description: 'Null for a walk-in, and for time off.'}
        note: {type: [string, 'null'], description: Only in the list of a day.}
        changed_by: {type: string}

    Source:
      type: object
      required: [source]
      properties: {source: {type: [string, 'null'], contentEncoding: base64}}

    StoreToday:
      type: object
      description: Sales are those to members and walk-in sales, by all tenders.
      required: [sales, top_ups, refunds, sales_count, sales_last_week]
      properties:
        sales: {type: integer}
        top_ups: {type: integer}
        refunds: {type: integer}
        sales_count: {type: integer}
        sales_last_week: {type: integer}
        new_member_count: {type: integer, description: A relay does not have it.}

    Hosted:
      type: boolean
      description: >-
        Run the store's agent on HQ's machine. The answer then has the counter's address and a manager's code, and no
        enrolment code. Errors: `hosting_off`, `hosting_unresolved`, `hosting_full`, `hosted_code_invalid`,
        `hosted_region`, `hosted_not_saved`.

    StoreManager:
      type: object
      required: [store, manager_staff, manager]
      properties:
        store: {type: string}
        name: {type: string, description: The store's.}
        manager_staff: {type: string}
        manager: {type: string}
        manager_code: {type: string, description: 'This and the next two come only with the code.'}
        manager_code_ends: {type: string, format: date-time}
        counter_url: {type: string}

    ListedStore:
      type: object
      required: [store, region]
      properties:
        store: {$ref: '#/components/schemas/NewStoreCode'}
        region: {type: integer, minimum: 1, format: int32}
        entity: {$ref: '#/components/schemas/StoreEntity'}
        name: {$ref: '#/components/schemas/StoreName'}
        name_en: {$ref: '#/components/schemas/StoreEnglishName'}
        phone: {$ref: '#/components/schemas/StorePhone'}
        time_zone: {$ref: '#/components/schemas/StoreTimeZone'}
        cutoff_min: {type: integer, minimum: 0, maximum: 1439}
        manager:
          $ref: '#/components/schemas/EmployeeName'
          description: The manager's name. A new manager gets all rights.
        manager_staff: {$ref: '#/components/schemas/EmployeeNumber', default: '1'}
      additionalProperties: false

    Stored:
      type: object
      description: >-
        A block or revocation that is not yet in force. HQ carries it out as soon as it may decide. No code is issued
        and no value is released.
      required: [state, message]
      properties:
        state: {type: string, enum: [stored]}
        message: {$ref: '#/components/schemas/Text'}
        account: {type: [string, 'null'], description: Of a block. Null if the books do not know the card at present.}
        store: {type: string}
        incarnation:
          type: integer
          description: If the request named none, a recovery may bring back a newer one, which HQ then revokes.

    Subject:
      type: object
      required: [kind, id]
      properties:
        kind: {type: string}
        id: {type: string}

    Text:
      type: object
      required: [zh, en]
      properties:
        zh: {type: string}
        en: {type: string}

    Name:
      type: string
      description: What a user calls a device, a recipient or the like, in any script. It also identifies that.
      minLength: 1
      maxLength: 40
      x-max-bytes: 60
      pattern: ^([A-Za-z0-9_-]|[^ -~])([A-Za-z0-9_.-]|[^ -~])*$
      x-hint:
        - 可以使用汉字、字母、数字、“_”、“-”和“.”，不能有空格，也不能以“.”开头
        - must be letters of any script, digits, '_', '-' or '.', without spaces, and must not begin with a dot

    NewStoreCode:
      type: string
      minLength: 1
      maxLength: 15
      pattern: ^[A-Za-z0-9_]+$
      x-hint: [门店编号为 1 至 15 位字母、数字或“_”, "a store code is 1 to 15 letters, digits or '_'"]

    StoreName:
      type: string
      minLength: 1
      maxLength: 160
      x-max-bytes: 160
      description: At most 160 bytes, because one signed message has the names of a whole region.

    StoreEnglishName:
      type: string
      maxLength: 160
      x-max-bytes: 160
      description: 'Empty: the store has its `name` in English too.'

    StoreEntity:
      type: string
      minLength: 1
      maxLength: 64
      x-max-bytes: 64
      description: 'Legal entity, in at most 64 bytes. It cannot be changed later. Default: `default`.'

    StorePhone:
      type: string
      maxLength: 32
      pattern: ^(([+() -]*[0-9]){3}[0-9+() -]*)?$
      x-hint: [电话请写成 021-6321 0000 的形式, write a phone number as 021-6321 0000]
      description: 'Digits, spaces and +-(). Empty: none.'

    StoreTimeZone:
      type: string
      minLength: 1
      maxLength: 64
      pattern: ^[!-~]+$
      description: Such as Asia/Shanghai. A new store has the chain's by default.

    EmployeeNumber:
      type: string
      minLength: 1
      maxLength: 12
      pattern: ^[0-9]+$
      description: The employee's number in the store.

    EmployeeName:
      type: string
      minLength: 1
      maxLength: 160
      x-max-bytes: 160
      description: At most 160 bytes, as in the store's signed settings.

    MemberName:
      type: string
      minLength: 1
      maxLength: 64
      x-max-bytes: 64

    MemberPhone:
      type: string
      minLength: 5
      maxLength: 60
      x-max-bytes: 60
      description: 5 to 20 digits, with an optional `+` in front. Blanks and dashes do not count.
      examples: ['13800135678']

    MemberDay:
      type: string
      description: A date from 1900 on.
      maxLength: 10
      pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}$
      x-hint: [须为日期，如 1990-02-28, must be a date such as 1990-02-28]
      examples: ['1990-02-28']

    NewConsent:
      type: object
      required: [text]
      properties:
        text: {type: string, minLength: 1, maxLength: 900, x-max-bytes: 900}
        given_on: {$ref: '#/components/schemas/MemberDay'}
        until: {$ref: '#/components/schemas/MemberDay'}
      additionalProperties: false
