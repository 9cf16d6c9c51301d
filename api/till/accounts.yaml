# An account and its activities.
paths:
  /v1/accounts/{account}:
    get:
      operationId: getAccount
      tags: [Cards]
      summary: An account as this store knows it
      description: >-
        `balance` is the whole account as far as it is known here, `available_here` what can be spent at once. An online
        store first asks HQ what other holders have.
      security: [{lane: []}, {admin: []}, {counter: []}]
      parameters: [{$ref: '#/components/parameters/Account'}, {$ref: '#/components/parameters/CacheControl'}]
      responses:
        '200':
          description: The account.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Account'}
              examples:
                account:
                  summary: Held here
                  value:
                    account: cfi7eoezmdvrj2hy7ja4enx63e
                    cards: ['******01']
                    account_type: default
                    tier: null
                    status: active
                    balance: {principal: 37655, bonus: 0, points: 123, uses: 0}
                    points_owed: 0
                    available_here: {principal: 37655, bonus: 0, points: 123, uses: 0}
                    held_elsewhere: []
                    lots:
                      - lot: '470588838445058'
                        unit: value
                        principal: 37655
                        bonus: 0
                        expires: null
                        principal_expires: null
                      - lot: '-202712'
                        unit: points
                        principal: 123
                        bonus: 0
                        expires: '2027-12-31'
                        principal_expires: null
                    expired: [{amount: 5000, 'on': '2026-10-31'}]
                    as_of: '2026-11-22T13:40:13.918+08:00'
                    member: {name: 王小明, phone: 138****5678}
                    has_pin: false
                    uplink: {state: online, since: '2026-11-22T08:02:51.408+08:00'}
                away:
                  summary: Held elsewhere too
                  value:
                    account: cfi7eoezmdvrj2hy7ja4enx63e
                    cards: ['******01']
                    account_type: default
                    tier: null
                    status: active
                    balance: {principal: 47655, bonus: 0, points: 123, uses: 0}
                    points_owed: 0
                    available_here: {principal: 37655, bonus: 0, points: 123, uses: 0}
                    held_elsewhere: [{store: '0102', amount: 10000, offline_since: '2026-11-21T22:04:11.038+08:00'}]
                    lots:
                      - lot: '470588838445058'
                        unit: value
                        principal: 37655
                        bonus: 0
                        expires: null
                        principal_expires: null
                      - lot: '-202712'
                        unit: points
                        principal: 123
                        bonus: 0
                        expires: '2027-12-31'
                        principal_expires: null
                    expired: [{amount: 5000, 'on': '2026-10-31'}]
                    as_of: '2026-11-22T13:40:13.918+08:00'
                    member: null
                    has_pin: false
                    uplink: {state: online, since: '2026-11-22T08:02:51.408+08:00'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404':
          description: No such account.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema:
                oneOf:
                  - {$ref: '#/components/schemas/ErrorUnknownAccount'}
                  - {$ref: '#/components/schemas/ErrorNotFound'}
              examples:
                unknown_account: {$ref: '#/components/examples/unknown_account'}
                not_found: {$ref: '#/components/examples/not_found'}
        '429': {$ref: '#/components/responses/RateLimited'}

  /v1/accounts/{account}/activities:
    get:
      operationId: listActivities
      tags: [Cards]
      summary: What happened to an account in this store
      description: >-
        Newest first. Pages neither repeat nor skip an entry while new ones come. The list includes the value that HQ
        has imported or added, for which an online store asks HQ before the first page.
      security: [{lane: []}, {admin: []}, {counter: []}]
      parameters:
        - {$ref: '#/components/parameters/Account'}
        - name: cursor
          in: query
          description: '`next_cursor` of the previous page, unchanged; absent or empty: the newest.'
          schema: {type: string, maxLength: 64, default: ''}
        - name: limit
          in: query
          description: Most activities on a page.
          schema: {type: integer, minimum: 1, maximum: 200, default: 50}
      responses:
        '200':
          description: A page.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema:
                type: object
                required: [activities]
                properties:
                  activities: {type: array, maxItems: 200, items: {$ref: '#/components/schemas/Activity'}}
                  next_cursor: {type: string, description: For the next page; absent on the last one.}
              examples:
                page:
                  summary: A sale and what came before it
                  value:
                    activities:
                      - txn: '0107-1-384'
                        kind: sale
                        at: '2026-11-22T13:40:13.918+08:00'
                        business_day: '2026-11-22'
                        order_no: S20261122-0481
                        amount: 12345
                        principal: -12345
                        bonus: 0
                        points: 123
                        operator: 小王
                        lane: 3
                        sync_state: booked
                    next_cursor: '384'
        '400': {$ref: '#/components/responses/BadQuery'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404':
          description: No such account.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema:
                oneOf:
                  - {$ref: '#/components/schemas/ErrorUnknownAccount'}
                  - {$ref: '#/components/schemas/ErrorNotFound'}
              examples:
                unknown_account: {$ref: '#/components/examples/unknown_account'}
                not_found: {$ref: '#/components/examples/not_found'}
        '429': {$ref: '#/components/responses/RateLimited'}

components:
  parameters:
    Account:
      name: account
      in: path
      required: true
      description: The account's id, from an earlier answer.
      schema: {$ref: '#/components/schemas/AccountId'}
      example: cfi7eoezmdvrj2hy7ja4enx63e

  schemas:
    Activity:
      type: object
      required: [txn, kind, at, business_day, amount, principal, bonus, points, sync_state]
      properties:
        txn: {$ref: '#/components/schemas/Txn'}
        kind:
          type: string
          description: >-
            As in the journal: `account_opened`, `top_up`, `sale`, `refund`, `refund_top_up`, `points_redeemed`,
            `reversal`, `order_cancelled`, `pin_event`. `issued` is value that HQ put onto the account, by an import or
            an adjustment. Its `txn` can be refunded like a top-up, and its `points` are always 0.
        at: {$ref: '#/components/schemas/Time'}
        business_day: {$ref: '#/components/schemas/Day'}
        order_no: {$ref: '#/components/schemas/OrderNo'}
        order_lane:
          $ref: '#/components/schemas/Lane'
          description: 'Only if order numbers start anew each day: the till to which this one belongs.'
        order_day:
          $ref: '#/components/schemas/Day'
          description: 'Only if order numbers start anew each day: the day to which this one belongs.'
        amount: {$ref: '#/components/schemas/Minor', description: 'The amount paid, payable or refunded.'}
        principal:
          $ref: '#/components/schemas/Minor'
          description: 'What was added to the account here; negative: taken from it.'
        bonus: {$ref: '#/components/schemas/Minor'}
        package: {type: string, description: 'Then `principal` and `bonus` are of this package, not of the balance.'}
        balance_change:
          type: integer
          description: >-
            With `package`: what its refund returned to the balance; negative: what the balance paid for it.
        item_name:
          $ref: '#/components/schemas/SoldName'
          description: Of the package, the membership plan, or the article of a redemption or a check-in.
        is_check_in: {const: true}
        uses: {type: integer, description: The change of its uses.}
        points: {$ref: '#/components/schemas/Points'}
        operator: {type: string}
        lane: {type: integer}
        cancels: {enum: [sale, top_up, refund, redemption], description: It cancels `order_no` of this verb.}
        sync_state: {$ref: '#/components/schemas/SyncState'}

    ErrorUnknownAccount:
      type: object
      description: This store knows no account with this id.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, trace_id]
          properties:
            type: {const: not_found_error}
            code: {const: unknown_account}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            trace_id: {$ref: '#/components/schemas/TraceId'}

  examples:
    unknown_account:
      summary: There is no such account.
      value:
        error:
          type: not_found_error
          code: unknown_account
          message: {zh: 没有找到这个账户。, en: There is no such account.}
          retryable: false
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
