# Members' records, and the list of members.
paths:
  /v1/members:
    get:
      operationId: listMembers
      tags: [Cards]
      summary: List members, with masked names and numbers
      description: >-
        Merged accounts are one item. A page has 100 items unless `limit` says otherwise, and at most 1,000. An unknown
        store is `not_found`, and an unknown tier `unknown_tier`. The audit log gets the filters and the number of
        items.
      x-title: [查看会员列表, List members]
      x-rights: [cards]
      x-flags: [logged, summed]
      x-handler: call_list_members
      parameters:
        - {$ref: '#/components/parameters/memberConditions'}
        - name: sort
          in: query
          description: The newest, highest or latest come first. The default is `opened`.
          schema: {type: string, enum: [opened, balance, last_sale]}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 100}}
        - name: cursor
          in: query
          schema:
            type: string
            description: '`next` of the page before.'
            maxLength: 46
            pattern: ^-?1?[0-9]{1,17}[.][a-z2-7]{26}$
            x-hint: [须为上一页返回的 next, must be `next` of the page before]
            examples: ['0.aaaaaaaaaaaaaaaaaaaaaaaaaa']
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/MemberList'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/members/count:
    get:
      operationId: countMembers
      tags: [Cards]
      summary: Count the members that meet the filters
      description: With a filter on the balance or the last sale, this reads all accounts.
      x-rights: [cards]
      x-flags: [costly, summed]
      x-handler: call_count_members
      parameters: [{$ref: '#/components/parameters/memberConditions'}]
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/MemberCount'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/members/export:
    get:
      operationId: exportMembers
      tags: [Cards]
      summary: Export the list of members as XLSX
      description: >-
        All members that meet the filters, masked as in the list. The audit log gets the filters and the number of rows.
        It counts against no quota, and is refused while the books are unverified.
      x-title: [导出会员列表, Export the list of members]
      x-rights: [cards]
      x-flags: [logged, summed]
      x-handler: call_export_members
      x-arguments: {cursor: null, limit: null}
      parameters:
        - {$ref: '#/components/parameters/memberConditions'}
        - name: sort
          in: query
          description: The newest, highest or latest come first. The default is `opened`.
          schema: {type: string, enum: [opened, balance, last_sale]}
        - {$ref: '#/components/parameters/lang'}
      responses:
        '200': {$ref: '#/components/responses/Spreadsheet'}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/members/names:
    post:
      operationId: readMemberNames
      tags: [Cards]
      summary: Read the masked names and numbers of some members
      description: Unknown accounts are left out. The audit log gets the number of items.
      x-title: [查看列表中的会员姓名, Read the names of listed members]
      x-rights: [cards]
      x-flags: [reads, logged]
      x-handler: call_read_member_names
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [accounts]
              properties: {accounts: {type: array, items: {type: string, format: account}, minItems: 1, maxItems: 200}}
              additionalProperties: false
      responses:
        '200':
          description: The answer.
          content:
            application/json:
              schema:
                type: object
                required: [items]
                properties:
                  items:
                    type: array
                    items:
                      type: object
                      required: [account, member, card_no_masked]
                      properties:
                        account: {type: string}
                        member:
                          type: object
                          description: Masked. Both are null without a record, and while the books are unverified.
                          required: [name, phone]
                          properties:
                            name: {type: [string, 'null']}
                            phone: {type: [string, 'null']}
                        card_no_masked: {type: string}
                  as_of: {type: string, format: date-time}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/members/conditions:
    get:
      operationId: listConditionChoices
      tags: [Cards]
      summary: List the tiers and categories that conditions can name
      x-rights: []
      x-statement: list_condition_choices
      responses:
        '200':
          description: The answer.
          content:
            application/json:
              schema:
                type: object
                required: [tiers, categories]
                properties:
                  tiers: {type: array, items: {$ref: '#/components/schemas/Choice'}}
                  categories: {type: array, items: {$ref: '#/components/schemas/Choice'}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/accounts/{account}/member:
    get:
      operationId: getMember
      tags: [Cards]
      summary: Show an account's member, with the phone number masked
      x-title: [查看会员资料, View the member]
      x-rights: [cards]
      x-flags: [logged]
      x-handler: call_show_member
      parameters: [{$ref: '#/components/parameters/accountInPath'}]
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Member'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}
    post:
      operationId: editMember
      tags: [Cards]
      summary: Change the fields that are given
      x-title: [修改会员资料, Edit the member]
      x-rights: [change_cards]
      x-flags: [private]
      x-handler: call_edit_member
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
                name: {$ref: '#/components/schemas/MemberName'}
                phone: {$ref: '#/components/schemas/MemberPhone'}
                birthday: {$ref: '#/components/schemas/MemberDay'}
                consent: {$ref: '#/components/schemas/NewConsent'}
                guardian: {$ref: '#/components/schemas/MemberName'}
                notice_version: {$ref: '#/components/schemas/NoticeVersion'}
                email: {type: string, minLength: 1, maxLength: 254, pattern: '^[!-~]+$', examples: [wang@example.com]}
                wechat:
                  type: string
                  minLength: 1
                  maxLength: 64
                  pattern: ^[A-Za-z0-9_.-]+$
                  description: The member's openid in the chain's official account.
                address:
                  type: string
                  minLength: 1
                  maxLength: 300
                  x-max-bytes: 300
                  description: The postal address; at most 300 bytes.
                clear:
                  type: array
                  items: {type: string, enum: [name, phone, birthday, consent, email, wechat, address, guardian]}
                  minItems: 1
                  maxItems: 8
              additionalProperties: false
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Member'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/accounts/{account}/member/sign-ins:
    get:
      operationId: listMemberSignIns
      tags: [Cards]
      summary: List a member's sign-ins to the member's page in the last six months, newest first
      x-title: [查看会员登录记录, View the member’s sign-ins]
      x-rights: [cards]
      x-flags: [logged]
      x-handler: call_list_member_sign_ins
      parameters: [{$ref: '#/components/parameters/accountInPath'}]
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/MemberSignInList'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/accounts/{account}/member/phone:
    post:
      operationId: showPhone
      tags: [Cards]
      summary: Show a member's whole phone number
      description: >-
        The call is logged. Each member counts once a day against the user's quota `revealed_phones`: `quota_exceeded`.
      x-title: [查看完整手机号, Reveal a phone number]
      x-rights: [change_cards]
      x-flags: [private]
      x-handler: call_show_phone
      parameters: [{$ref: '#/components/parameters/accountInPath'}]
      requestBody:
        required: true
        content: {application/json: {schema: {type: object, properties: {}, additionalProperties: false}}}
      responses:
        '200':
          description: The answer.
          content:
            application/json: {schema: {type: object, required: [phone], properties: {phone: {type: [string, 'null']}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

components:
  parameters:
    memberConditions:
      name: conditions
      in: query
      description: >-
        SegmentConditions as JSON. Without trib-crm, only `home_store`, `tier`, `status`, `category`, `balance`,
        `opened` and `last_sale` are allowed. The others get 409 `crm_loading` during its first load or a rebuild.
      schema: {type: string, minLength: 1, maxLength: 16384, x-multiline: true, default: '{}', examples: ['{}']}

  schemas:
    MemberCount:
      type: object
      required: [count, as_of]
      properties:
        count: {type: integer}
        as_of: {type: string, format: date-time}

    MemberList:
      type: object
      required: [items, next, unsummed_count, as_of]
      properties:
        unsummed_count:
          type: integer
          description: Booked entries that sorting and filtering by balance, last sale or category still lack.
        items: {type: array, items: {$ref: '#/components/schemas/MemberListed'}}
        next: {type: [string, 'null']}
        as_of: {type: string, format: date-time}

    MemberListed:
      type: object
      required: [account, member, card_no_masked, home_store, tier, status, account_balance, principal, bonus, points,
        opened_at, last_sale]
      properties:
        account: {type: string}
        member:
          type: object
          description: Masked. Both are null without a record, and while the books are unverified.
          required: [name, phone]
          properties:
            name: {type: [string, 'null']}
            phone: {type: [string, 'null']}
        card_no_masked: {type: string, description: 'The oldest card that is in use, or else a blocked one.'}
        home_store: {type: string}
        tier: {type: string}
        tier_name: {$ref: '#/components/schemas/Text'}
        status: {type: string}
        account_balance:
          type: integer
          description: 'In fen: principal and bonus, with what is in transit or still to come from merged accounts.'
        principal: {type: integer, description: In fen.}
        bonus: {type: integer, description: In fen.}
        points: {type: integer}
        opened_at: {type: string, format: date-time}
        last_sale:
          type: [string, 'null']
          format: date
          description: The last business day with more sales than cancellations in a store.

    Choice:
      type: object
      required: [id, name]
      properties:
        id: {type: string}
        name: {$ref: '#/components/schemas/Text'}

    MemberSignInList:
      type: object
      required: [items]
      properties: {items: {type: array, items: {$ref: '#/components/schemas/MemberSignIn'}}}
