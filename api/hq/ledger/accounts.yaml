# Accounts: their balances, activities and adjustments.
paths:
  /v1/accounts/search:
    post:
      operationId: searchAccounts
      tags: [Cards]
      summary: Find the account of a card
      x-title: [查找账户, Search]
      x-rights: [cards]
      x-flags: [reads, logged, private]
      x-handler: call_search_accounts
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [card_no]
              properties: {card_no: {type: string, format: card-number}}
              additionalProperties: false
      responses:
        '200':
          description: Done.
          content: {application/json: {schema: {$ref: '#/components/schemas/AccountFoundList'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/accounts:
    get:
      operationId: listExpiring
      tags: [Cards]
      summary: List the accounts of which value expires soon
      x-title: [列出账户, List accounts]
      x-rights: [cards]
      x-flags: [logged]
      x-statement: list_expiring
      x-connection: quick_reader
      parameters:
        - name: expiring
          in: query
          required: true
          schema: {type: integer, minimum: 0, description: Within so many days., maximum: 3650}
        - name: after
          in: query
          schema:
            type: string
            description: '`next` of the page before.'
            maxLength: 34
            pattern: ^[0-9]{1,7}[.][a-z2-7]{26}$
            x-hint: [须为上一页返回的 next, must be `next` of the page before]
            examples: ['20819.aaaaaaaaaaaaaaaaaaaaaaaaaa']
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/Expiring'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/accounts/{account}:
    get:
      operationId: getAccount
      tags: [Cards]
      summary: Show an account
      x-title: [查看账户, View the account]
      x-rights: [cards]
      x-flags: [logged]
      x-handler: call_show_account
      parameters: [{$ref: '#/components/parameters/accountInPath'}]
      responses:
        '200': {description: The answer., content: {application/json: {schema: {$ref: '#/components/schemas/Account'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/accounts/{account}/activities:
    get:
      operationId: listActivities
      tags: [Cards]
      summary: List what happened on an account and on those merged with it, newest first
      description: A page has at most 100 items. Each call stands in the log.
      x-title: [查看交易明细, View transactions]
      x-rights: [cards]
      x-flags: [logged]
      x-handler: call_list_activities
      parameters:
        - {$ref: '#/components/parameters/accountInPath'}
        - {$ref: '#/components/parameters/activityLimit'}
        - {$ref: '#/components/parameters/activityCursor'}
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/Activities'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/accounts/{account}/revive:
    post:
      operationId: reviveAccount
      tags: [Cards]
      summary: Bring back principal that has expired
      description: >-
        The amount counts against the user's quota `revived`. Beyond it the answer is `quota_exceeded`, and nothing is
        revived.
      x-title: [恢复过期余额, Revive expired value]
      x-rights: [cards, propose]
      x-handler: call_revive_account
      parameters: [{$ref: '#/components/parameters/accountInPath'}, {$ref: '#/components/parameters/key'}]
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
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Revived'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/accounts/{account}/adjust:
    post:
      operationId: adjustBalance
      tags: [Cards]
      summary: Propose to adjust a balance; the amounts have one sign
      x-title: [调整余额, Adjust the balance]
      x-rights: [cards, propose]
      x-handler: call_adjust_account
      parameters: [{$ref: '#/components/parameters/accountInPath'}, {$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [reason]
              properties:
                reason: {$ref: '#/components/schemas/Reason'}
                principal:
                  type: integer
                  minimum: -500000000000
                  maximum: 500000000000
                  default: 0
                  description: Fen to add; below 0, to take.
                bonus:
                  type: integer
                  minimum: -500000000000
                  maximum: 500000000000
                  default: 0
                  description: The same for bonuses.
                points:
                  type: integer
                  minimum: -500000000000
                  maximum: 500000000000
                  default: 0
                  description: The same for points.
                ledger_account: {type: string, enum: [chain_loss, opening_balance], default: chain_loss}
              additionalProperties: false
      responses:
        '202':
          description: The proposal. Where one user is enough, it has its outcome already.
          content: {application/json: {schema: {$ref: '#/components/schemas/Proposal'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

components:
  schemas:
    AccountFound:
      type: object
      required: [account, card_no_masked, account_type, tier, status, home_store, principal, bonus, points, points_owed,
        in_transit]
      properties:
        account: {type: string}
        card_no_masked: {type: string}
        account_type: {type: string}
        tier: {type: string}
        status: {type: string, enum: [active, blocked, merged, closed]}
        home_store: {type: [string, 'null']}
        principal: {type: integer, description: In fen.}
        bonus: {type: integer, description: In fen.}
        points: {type: integer}
        points_owed: {type: integer}
        in_transit: {type: integer, description: In fen.}

    AccountFoundList:
      type: object
      required: [items, as_of]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/AccountFound'}}
        as_of: {type: string, format: date-time}

    Expiring:
      type: object
      required: [items, next]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/ExpiringValue'}}
        next: {type: [string, 'null']}

    ExpiringValue:
      type: object
      required: [expires, account, card_no_masked, account_type, home_store, bonus, principal]
      properties:
        expires: {type: string, format: date}
        account: {type: string}
        card_no_masked: {type: string}
        account_type: {type: string}
        home_store: {type: string}
        bonus: {type: integer, description: In fen.}
        principal: {type: integer, description: In fen.}

    Revived:
      type: object
      required: [account, principal]
      properties:
        account: {type: string}
        principal: {type: integer, description: In fen.}
