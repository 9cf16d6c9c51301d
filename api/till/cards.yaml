# Opening and finding cards.
paths:
  /v1/cards:
    post:
      operationId: openCard
      tags: [Cards]
      summary: Issue a card
      description: >-
        Opens the account that the card number names: the same account in every store. A connected store first asks HQ,
        and answers `card_exists` if the chain knows the number. **A new card that gets `card_exists` must not be
        sold**: its money would go to somebody else's account. A store that is offline opens a card of another store the
        same way: it may then top up, earn, and spend what was topped up here.
      security: [{lane: []}, {counter: []}]
      parameters:
        - {$ref: '#/components/parameters/IdempotencyKey'}
        - {$ref: '#/components/parameters/Witness'}
        - {$ref: '#/components/parameters/Traceparent'}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/OpenCardRequest'}
            examples:
              plain: {summary: A card, value: {card_no: '62220001'}}
              without_card:
                summary: A member without a card
                value: {member: {name: 李静, phone: '13800135679'}, pin: '482913'}
              member:
                summary: A member's, with a PIN
                value:
                  card_no: '62220002'
                  account_type: default
                  member: {name: 王小明, phone: '13800135678', birthday: '1990-02-28'}
                  pin: '482913'
      responses:
        '201':
          description: The account.
          headers:
            Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}
            Idempotent-Replayed: {$ref: '#/components/headers/Idempotent-Replayed'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Account'}
              examples:
                opened:
                  summary: A new card
                  value:
                    account: cfi7eoezmdvrj2hy7ja4enx63e
                    cards: ['******01']
                    account_type: default
                    tier: null
                    status: active
                    balance: {principal: 0, bonus: 0, points: 0, uses: 0}
                    points_owed: 0
                    available_here: {principal: 0, bonus: 0, points: 0, uses: 0}
                    held_elsewhere: []
                    lots: []
                    as_of: '2026-11-22T13:40:13.918+08:00'
                    member: {name: 王小明, phone: 138****5678}
                    has_pin: true
                    uplink: {state: online, since: '2026-11-22T08:02:51.408+08:00'}
                    at: '2026-11-22T18:30:05.120+08:00'
                    business_day: '2026-11-22'
                    replayed: false
                    sync_state: stored
        '400': {$ref: '#/components/responses/BadBody'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/NoManager'}
        '409':
          description: The request collides with an earlier one; nothing was done.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema:
                oneOf:
                  - {$ref: '#/components/schemas/ErrorOrderInProgress'}
                  - {$ref: '#/components/schemas/ErrorCardExists'}
                  - {$ref: '#/components/schemas/ErrorKeyReused'}
              examples:
                order_in_progress: {$ref: '#/components/examples/order_in_progress'}
                card_exists: {$ref: '#/components/examples/card_exists'}
                key_reused: {$ref: '#/components/examples/key_reused'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '422':
          description: Refused by a rule of money; nothing was done.
          headers:
            Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}
            Idempotent-Replayed: {$ref: '#/components/headers/Idempotent-Replayed'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ErrorNoRule'}
              examples: {no_rule: {$ref: '#/components/examples/no_rule'}}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/Internal'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/cards/search:
    post:
      operationId: searchCards
      tags: [Cards]
      summary: Find accounts by card or phone number
      description: >-
        It is a POST, so that no number appears in a URL. Finds what this store knows, and by `card_no` or `phone` every
        account of the chain while the link is up. Names of other stores' members are masked, and shown only in a search
        by `phone` or `account`. A blocked card is found too. In a search by `card_no`, an online store first asks HQ
        what other holders have.
      security: [{lane: []}, {admin: []}, {counter: []}]
      parameters: [{$ref: '#/components/parameters/CacheControl'}]
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/SearchRequest'}
            examples:
              card: {summary: By card number, value: {card_no: '62220001'}}
              phone: {summary: By phone number, value: {phone: '13800135678'}}
              phone_last4: {summary: By its last four digits, value: {phone_last4: '5678'}}
      responses:
        '200':
          description: The accounts found, possibly none; the one used last comes first.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema:
                type: object
                required: [accounts]
                properties:
                  accounts: {type: array, maxItems: 20, items: {$ref: '#/components/schemas/Account'}}
                  more: {const: true, description: There are more than are shown.}
                  searched:
                    type: string
                    enum: [chain, store]
                    description: >-
                      Absent for `card_no`. `store`: only this store's own members were searched, and by `phone` the
                      regulars that it remembers, because it was by `phone_last4`, HQ is out of reach, or the store has
                      searched too often.
              examples:
                one:
                  summary: One account
                  value:
                    accounts:
                      - account: cfi7eoezmdvrj2hy7ja4enx63e
                        cards: ['******01']
                        account_type: default
                        tier: null
                        status: active
                        balance: {principal: 0, bonus: 0, points: 0, uses: 0}
                        points_owed: 0
                        available_here: {principal: 0, bonus: 0, points: 0, uses: 0}
                        held_elsewhere: []
                        lots: []
                        as_of: '2026-11-22T13:40:13.918+08:00'
                        member: {name: 王小明, phone: 138****5678}
                        has_pin: true
                        uplink: {state: online, since: '2026-11-22T08:02:51.408+08:00'}
                none: {summary: Nothing found, value: {accounts: []}}
        '400': {$ref: '#/components/responses/BadBody'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/Internal'}

  /v1/privacy-notice:
    get:
      operationId: getPrivacyNotice
      tags: [Cards]
      summary: The chain's privacy notice
      description: >-
        Show it to a new member, and send its `version` as `member.notice_version`. Each line is a paragraph, or a
        heading if it begins with `# `. It needs no link to HQ.
      security: [{lane: []}, {admin: []}, {counter: []}]
      responses:
        '200':
          description: The newest notice that the store has.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema:
                type: object
                required: [version, zh, en]
                properties:
                  version: {type: integer}
                  published_on: {type: string, format: date}
                  zh: {type: string}
                  en: {type: string}
              examples:
                notice:
                  summary: The chain's own notice
                  value: {version: 2, published_on: '2026-12-01', zh: "# 我们是谁\n…", en: "# Who we are\n…"}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/RateLimited'}

components:
  schemas:
    OpenCardRequest:
      type: object
      description: >-
        It needs `card_no`, or else `member.phone` and `pin`; otherwise the answer is `missing_field`. Without `card_no`
        the agent generates a number, which is never shown in full and ends in `NONE`. Such a member is found by phone
        number, and pays with `account` and `pin`.
      properties:
        card_no: {$ref: '#/components/schemas/CardNo'}
        account_type:
          type: string
          minLength: 1
          maxLength: 31
          pattern: ^[A-Za-z0-9_.-]+$
          description: "One of the rules' account types. Absent: `default`. Any other type needs a manager's lane."
        home_store:
          type: string
          minLength: 1
          maxLength: 15
          pattern: ^[A-Za-z0-9_]+$
          description: >-
            Only on a lane for `online`: the store that the new member has chosen. HQ ignores a store that has never had
            a host.
        member: {$ref: '#/components/schemas/NewMember'}
        pin: {$ref: '#/components/schemas/Pin'}
        approval: {$ref: '#/components/schemas/Approval'}
      additionalProperties: false

    NewMember:
      type: object
      description: Kept in this store and at HQ, encrypted; in no entry, log or stored answer.
      minProperties: 1
      properties:
        name:
          type: string
          minLength: 1
          maxLength: 64
          description: At most 64 bytes of UTF-8 without control characters.
        phone: {$ref: '#/components/schemas/Phone'}
        birthday: {type: string, format: date, description: From 1900 on.}
        guardian:
          type: string
          minLength: 1
          maxLength: 64
          description: >-
            The name of the guardian who consents; at most 64 bytes. A member under 14 needs it, and can have no
            `consent`.
        notice_version:
          type: integer
          minimum: 1
          maximum: 2147483647
          description: The privacy notice that the member has seen.
        consent:
          type: object
          description: To messages. Only HQ can read it.
          required: [text]
          properties:
            text:
              type: string
              minLength: 1
              maxLength: 900
              description: What the member agreed to; at most 900 bytes of UTF-8.
            given_on: {type: string, format: date, description: 'Absent: today.'}
            until: {type: string, format: date, description: 'Its last day. Absent: it has no end.'}
          additionalProperties: false
      additionalProperties: false

    SearchRequest:
      type: object
      description: Exactly one of `card_no`, `phone`, `phone_last4` and `account`.
      minProperties: 1
      maxProperties: 2
      properties:
        card_no: {$ref: '#/components/schemas/CardNoOrMemberCode'}
        phone: {$ref: '#/components/schemas/Phone'}
        phone_last4:
          type: string
          minLength: 4
          maxLength: 4
          pattern: ^[0-9]{4}$
          description: The last four digits of the phone number.
        account:
          type: string
          maxLength: 64
          description: Only at a counter, and for an account that the store knows. HQ adds the member's masked name.
        operator: {$ref: '#/components/schemas/Operator'}
      additionalProperties: false
