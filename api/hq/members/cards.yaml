# Changes that HQ decides: blocks, new cards, PINs, merges, transfers and closing.
paths:
  /v1/cards/search:
    post:
      operationId: searchMembers
      tags: [Cards]
      summary: Find accounts by exactly one of these; names and numbers are masked
      x-title: [查找会员, Search]
      x-rights: [cards]
      x-flags: [reads, logged, private]
      x-handler: call_search_members
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                card_no: {type: string, format: card-number}
                phone: {$ref: '#/components/schemas/MemberPhone'}
                phone_last4: {type: string, minLength: 4, maxLength: 4, pattern: '^[0-9]+$'}
                card_last4: {type: string, minLength: 4, maxLength: 4, pattern: '^[0-9]+$'}
              additionalProperties: false
      responses:
        '200':
          description: Done.
          content: {application/json: {schema: {$ref: '#/components/schemas/MemberFoundList'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/card-numbers/export:
    post:
      operationId: exportCardNumbers
      tags: [Cards]
      summary: Export all card numbers with their balances as XLSX
      description: >-
        A number is enough to pay, so each file needs a permit. An account's balance stands beside only one of its
        cards.
      x-title: [导出完整卡号及余额, Export whole card numbers with balances]
      x-rights: [books, cards, propose]
      x-flags: [private]
      x-handler: call_export_cards
      parameters: [{$ref: '#/components/parameters/key'}, {$ref: '#/components/parameters/lang'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [reason]
              properties: {reason: {$ref: '#/components/schemas/Reason'}}
              additionalProperties: false
      responses:
        '200': {$ref: '#/components/responses/Spreadsheet'}
        '202':
          description: Another user must approve. Then make this call again within a day.
          content: {application/json: {schema: {$ref: '#/components/schemas/Proposal'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/accounts/{account}/transfer:
    post:
      operationId: transfer
      tags: [Cards]
      summary: Give what is left of a package or membership to another account
      x-title: [转卡, Transfer]
      x-rights: [change_cards]
      x-handler: call_transfer
      parameters: [{$ref: '#/components/parameters/accountInPath'}, {$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [reason, into, of_txn]
              properties:
                reason: {$ref: '#/components/schemas/Reason'}
                into: {type: string, format: account}
                of_txn:
                  type: string
                  minLength: 1
                  maxLength: 47
                  x-max-bytes: 47
                  description: The `txn` or `import_txn` that the account lists for the package or membership.
              additionalProperties: false
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Account'}}}}
        '202':
          description: 'Nothing has changed yet: another user must approve.'
          content: {application/json: {schema: {$ref: '#/components/schemas/Proposal'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/accounts/{account}/merge:
    post:
      operationId: mergeAccount
      tags: [Cards]
      summary: Merge the account into another one
      x-title: [合并会员, Merge accounts]
      x-rights: [change_cards]
      x-handler: call_merge_account
      parameters: [{$ref: '#/components/parameters/accountInPath'}, {$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [reason, into]
              properties:
                reason: {$ref: '#/components/schemas/Reason'}
                into: {type: string, format: account}
              additionalProperties: false
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Account'}}}}
        '202':
          description: 'Nothing has changed yet: another user must approve.'
          content: {application/json: {schema: {$ref: '#/components/schemas/Proposal'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/card-changes:
    get:
      operationId: listCardChanges
      tags: [Cards]
      summary: List the changes of cards at tills and at HQ, oldest first
      x-title: [查看卡变更记录, List card changes]
      x-rights: [cards]
      x-flags: [logged]
      x-statement: card_changes
      x-answer: page
      parameters:
        - name: user
          in: query
          description: Only changes by this operator of a till, or by this user at HQ.
          schema: {type: string, minLength: 1, maxLength: 64}
        - name: account
          in: query
          description: Only changes of this account, or of one that was merged with it.
          schema: {type: string, format: account}
        - name: store
          in: query
          description: Only changes at this store's tills, or `HQ`.
          schema: {type: string, format: store}
        - {$ref: '#/components/parameters/days'}
        - {$ref: '#/components/parameters/limit'}
        - {$ref: '#/components/parameters/cursor'}
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/CardChangeList'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/cards/block:
    post:
      operationId: blockCard
      tags: [Cards]
      summary: Block a lost card
      x-title: [挂失, Block a card]
      x-rights: [change_cards]
      x-flags: [private, unverified]
      x-handler: call_change_card
      x-arguments: {action: block}
      parameters: [{$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [reason]
              properties:
                reason: {$ref: '#/components/schemas/Reason'}
                card_no: {type: string, format: card-number}
                account: {type: string, format: account, description: In place of `card_no`.}
                card_last4:
                  type: string
                  minLength: 1
                  maxLength: 4
                  pattern: ^[!-~]+$
                  description: 'With `account`: which of several cards.'
                card_id:
                  type: string
                  minLength: 32
                  maxLength: 32
                  pattern: ^[A-Za-z0-9_.-]+$
                  description: "The same, also for cards whose numbers end alike: as in the account's `cards`."
              additionalProperties: false
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Account'}}}}
        '202':
          description: The books are unverified, so HQ has only stored the command.
          content: {application/json: {schema: {$ref: '#/components/schemas/Stored'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/cards/unblock:
    post:
      operationId: unblockCard
      tags: [Cards]
      summary: Let a blocked card pay again
      x-title: [解除挂失, Unblock a card]
      x-rights: [change_cards]
      x-flags: [private]
      x-handler: call_change_card
      x-arguments: {action: unblock}
      parameters: [{$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [reason]
              properties:
                reason: {$ref: '#/components/schemas/Reason'}
                card_no: {type: string, format: card-number}
                account: {type: string, format: account, description: In place of `card_no`.}
                card_last4:
                  type: string
                  minLength: 1
                  maxLength: 4
                  pattern: ^[!-~]+$
                  description: 'With `account`: which of several cards.'
                card_id:
                  type: string
                  minLength: 32
                  maxLength: 32
                  pattern: ^[A-Za-z0-9_.-]+$
                  description: "The same, also for cards whose numbers end alike: as in the account's `cards`."
              additionalProperties: false
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Account'}}}}
        '202':
          description: 'Nothing has changed yet: another user must approve.'
          content: {application/json: {schema: {$ref: '#/components/schemas/Proposal'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/cards/replace:
    post:
      operationId: replaceCard
      tags: [Cards]
      summary: Give a new card for an old one
      x-title: [补卡, Replace a card]
      x-rights: [change_cards]
      x-flags: [private]
      x-handler: call_change_card
      x-arguments: {action: replace}
      parameters: [{$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [reason, new_card_no]
              properties:
                reason: {$ref: '#/components/schemas/Reason'}
                new_card_no: {type: string, format: card-number}
                card_no: {type: string, format: card-number}
                account: {type: string, format: account, description: In place of `card_no`.}
                card_last4:
                  type: string
                  minLength: 1
                  maxLength: 4
                  pattern: ^[!-~]+$
                  description: 'With `account`: which of several cards.'
                card_id:
                  type: string
                  minLength: 32
                  maxLength: 32
                  pattern: ^[A-Za-z0-9_.-]+$
                  description: "The same, also for cards whose numbers end alike: as in the account's `cards`."
              additionalProperties: false
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Account'}}}}
        '202':
          description: 'Nothing has changed yet: another user must approve.'
          content: {application/json: {schema: {$ref: '#/components/schemas/Proposal'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/cards/pause:
    post:
      operationId: pauseCard
      tags: [Cards]
      summary: Pause memberships and packages
      description: >-
        The days are not used up, so each last day moves by as many. Meanwhile the paid tier does not hold, and the
        packages serve nothing. A later start is a pause from the day of the sale, with `tier`. An account has at most
        12 pauses and extensions in 365 days. The same call with the same reason changes nothing for an hour.
      x-title: [请假暂停, Pause]
      x-rights: [change_cards]
      x-flags: [private]
      x-handler: call_change_card
      x-arguments: {action: pause}
      parameters: [{$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [reason]
              properties:
                reason: {$ref: '#/components/schemas/Reason'}
                card_no: {type: string, format: card-number}
                account: {type: string, format: account, description: In place of `card_no`.}
                first_day: {type: string, format: date, description: 'Today or later. Default: today.'}
                last_day: {type: string, format: date, description: Give this or `days`.}
                days: {type: integer, minimum: 1, maximum: 366}
                tier:
                  type: string
                  minLength: 1
                  maxLength: 31
                  description: >-
                    Only the memberships of this tier. Without `tier` and `lot`, all memberships and packages are meant.
                lot:
                  type: string
                  minLength: 1
                  maxLength: 19
                  pattern: ^[1-9][0-9]*$
                  x-hint: [必须是次卡的批次号, must be the lot of a package]
                  description: Only this package.
              additionalProperties: false
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Account'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/cards/resume:
    post:
      operationId: resumeCard
      tags: [Cards]
      summary: End a pause early
      description: >-
        Today is the first day that counts again. A pause that has not begun is withdrawn. The same call with the same
        reason changes nothing for an hour.
      x-title: [结束暂停, End a pause]
      x-rights: [change_cards]
      x-flags: [private]
      x-handler: call_change_card
      x-arguments: {action: resume}
      parameters: [{$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [reason]
              properties:
                reason: {$ref: '#/components/schemas/Reason'}
                card_no: {type: string, format: card-number}
                account: {type: string, format: account, description: In place of `card_no`.}
                days:
                  type: integer
                  minimum: 1
                  maximum: 366
                  description: >-
                    Takes back an extension of so many days instead. It keeps as many as have passed since it was given.
                last_day: {type: string, format: date, description: Which of several pauses.}
                first_day:
                  type: string
                  format: date
                  description: >-
                    That of the pause or extension to end. Default: the running pauses, or else the next ones.
              additionalProperties: false
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Account'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/cards/extend:
    post:
      operationId: extendCard
      tags: [Cards]
      summary: Extend memberships and packages
      description: >-
        The free days follow the paid ones, and a refund drops them. It counts against the quota `awards`. The same call
        with the same reason changes nothing for an hour.
      x-title: [延期, Extend]
      x-rights: [cards, propose]
      x-flags: [private]
      x-handler: call_change_card
      x-arguments: {action: extend}
      parameters: [{$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [reason, days]
              properties:
                reason: {$ref: '#/components/schemas/Reason'}
                card_no: {type: string, format: card-number}
                account: {type: string, format: account, description: In place of `card_no`.}
                days: {type: integer, minimum: 1, maximum: 366}
                tier:
                  type: string
                  minLength: 1
                  maxLength: 31
                  description: >-
                    Only the memberships of this tier. Without `tier` and `lot`, all memberships and packages are meant.
                lot:
                  type: string
                  minLength: 1
                  maxLength: 19
                  pattern: ^[1-9][0-9]*$
                  x-hint: [必须是次卡的批次号, must be the lot of a package]
                  description: Only this package.
              additionalProperties: false
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Account'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/cards/link:
    post:
      operationId: linkCard
      tags: [Cards]
      summary: Give the account one more card
      x-title: [绑定副卡, Link a card]
      x-rights: [change_cards]
      x-flags: [private]
      x-handler: call_change_card
      x-arguments: {action: link}
      parameters: [{$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [reason, new_card_no]
              properties:
                reason: {$ref: '#/components/schemas/Reason'}
                new_card_no: {type: string, format: card-number}
                card_no: {type: string, format: card-number}
                account: {type: string, format: account, description: In place of `card_no`.}
              additionalProperties: false
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Account'}}}}
        '202':
          description: 'Nothing has changed yet: another user must approve.'
          content: {application/json: {schema: {$ref: '#/components/schemas/Proposal'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/cards/pin:
    post:
      operationId: setPin
      tags: [Cards]
      summary: Give the account a new PIN
      x-title: [重设密码, Set a new PIN]
      x-rights: [change_cards]
      x-flags: [private]
      x-handler: call_change_card
      x-arguments: {action: pin}
      parameters: [{$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [reason, new_pin]
              properties:
                reason: {$ref: '#/components/schemas/Reason'}
                new_pin: {type: string, minLength: 4, maxLength: 12, pattern: '^[0-9]+$'}
                card_no: {type: string, format: card-number}
                account: {type: string, format: account, description: In place of `card_no`.}
              additionalProperties: false
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Account'}}}}
        '202':
          description: 'Nothing has changed yet: another user must approve.'
          content: {application/json: {schema: {$ref: '#/components/schemas/Proposal'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/accounts/{account}/closing:
    get:
      operationId: previewClosing
      tags: [Cards]
      summary: Show what closing an account would pay, and what would be voided
      description: >-
        Changes nothing. Refusals: `holder_offline`, `value_stranded`, `account_closed`, `in_old_system`,
        `too_many_lots`.
      x-title: [试算退卡销户, Preview the closing of the account]
      x-rights: [cards]
      x-flags: [logged]
      x-handler: call_close_account
      parameters:
        - {$ref: '#/components/parameters/accountInPath'}
        - {name: cause, in: query, schema: {type: string, enum: [customer, merchant], default: customer}}
      responses:
        '200': {description: The answer., content: {application/json: {schema: {$ref: '#/components/schemas/Closing'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/accounts/{account}/close:
    post:
      operationId: closeAccount
      tags: [Cards]
      summary: Propose to pay an account out and close it
      description: >-
        Send the `amount` of `previewClosing` as `expected_amount`. The refusals are those of that call, and
        `amount_differs`. After the approval, HQ recalls all value from the stores, which may take 15 seconds. Pay the
        customer only if the outcome has an `amount`. If value reaches a closed account, the same call pays it out.
      x-title: [退卡销户, Close the account]
      x-rights: [cards, propose]
      x-handler: call_close_account
      parameters: [{$ref: '#/components/parameters/accountInPath'}, {$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [cause, expected_amount, to, reason]
              properties:
                cause: {type: string, enum: [customer, merchant]}
                expected_amount: {type: integer, minimum: 0, maximum: 1000000000000, description: In fen.}
                to: {type: string, enum: [cash, bank_card, alipay, wechat, unionpay, other], description: How HQ pays.}
                reason: {$ref: '#/components/schemas/Reason'}
              additionalProperties: false
      responses:
        '202':
          description: The proposal. Where one user is enough, it has its outcome already.
          content: {application/json: {schema: {$ref: '#/components/schemas/Proposal'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

components:
  schemas:
    CardChangeList:
      type: object
      required: [items, next, as_of]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/CardChangeRow'}}
        next: {type: [string, 'null']}
        as_of: {type: string, format: date-time}

    CardChangeRow:
      type: object
      required: [at, store, lane, operator, users, reason, action, account, card_no_masked]
      properties:
        at: {type: string, format: date-time}
        store: {type: string, description: 'The store whose till asked, or `HQ`.'}
        lane: {type: [integer, 'null']}
        operator: {type: [string, 'null'], description: As named by the till.}
        users: {type: [string, 'null'], description: 'At HQ: the user, or the proposer and the approver.'}
        reason: {type: [string, 'null']}
        action:
          type: string
          enum: [block, unblock, replace, link, merge, transfer, receive, pin, phone, pause, resume, extend, send_back,
            close]
        account: {type: string}
        card_no_masked: {type: [string, 'null']}

    MemberFound:
      type: object
      required: [account, member, card_no_masked, status, home_store]
      properties:
        account: {type: string}
        member: {oneOf: [{$ref: '#/components/schemas/MemberRecord'}, {type: 'null'}]}
        card_no_masked: {type: string}
        status: {type: string, enum: [active, blocked, merged, closed]}
        home_store: {type: string}

    MemberFoundList:
      type: object
      required: [items, as_of]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/MemberFound'}}
        as_of: {type: string, format: date-time}

    Closing:
      type: object
      required: [account, cause, amount, day, for_balance, for_packages, for_memberships, voided_value, voided_points,
        voided_coupons, voided_days, expired_principal]
      properties:
        account: {type: string}
        cause: {type: string, enum: [customer, merchant]}
        amount: {type: integer, description: 'All that HQ pays, in fen.'}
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
