# What trib-crm asks HQ for the member's page.
paths:
  /v1/crm/member-searches:
    post:
      operationId: searchForPage
      tags: [CRM]
      summary: "For trib-crm: find a phone number's accounts, and check a PIN or a card's digits"
      description: >-
        Returns the newest 20 accounts. At most one is proved. Counts against the quotas `page_members` and
        `page_guesses`.
      x-title: [会员中心按手机号查找账户, Find a number’s accounts for the member’s page]
      x-rights: [crm]
      x-flags: [reads, private]
      x-handler: call_search_for_page
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [phone]
              properties:
                phone: {type: string, minLength: 5, maxLength: 60}
                pin: {type: string, minLength: 4, maxLength: 12, pattern: '^[0-9]+$'}
                card_last4: {type: string, minLength: 4, maxLength: 4, pattern: '^[0-9]+$'}
                without_accounts:
                  type: boolean
                  description: Only return `is_member`. This compares nothing, and counts against no quota.
              additionalProperties: false
      responses:
        '200':
          description: Done.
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
                      required: [account, is_proved]
                      properties:
                        account: {type: string}
                        is_proved: {type: boolean}
                  as_of: {type: string, format: date-time}
                  is_member:
                    type: boolean
                    description: "With `without_accounts`: whether a member's record has the number."
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/members/{account}:
    get:
      operationId: getMemberForPage
      tags: [CRM]
      summary: 'For trib-crm: read a member with whole contacts'
      description: Counts against the quota `page_members`.
      x-rights: [crm]
      x-handler: call_show_member
      parameters: [{$ref: '#/components/parameters/accountInPath'}]
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Member'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}
    post:
      operationId: editMemberForPage
      tags: [CRM]
      summary: 'For trib-crm: edit a member'
      description: The phone number can be neither changed nor cleared. Counts against the quota `page_members`.
      x-title: [会员自助修改资料, A member edits their profile]
      x-rights: [crm]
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
                birthday: {$ref: '#/components/schemas/MemberDay'}
                consent: {$ref: '#/components/schemas/NewConsent'}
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
                  items: {type: string, enum: [name, birthday, consent, email, wechat, address]}
                  minItems: 1
                  maxItems: 6
              additionalProperties: false
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Member'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/members/{account}/export:
    post:
      operationId: exportMemberForPage
      tags: [CRM]
      summary: "For trib-crm: export a member's data"
      description: Counts against the quota `page_members`.
      x-title: [会员自助下载个人信息, A member downloads their data]
      x-rights: [crm]
      x-flags: [private]
      x-handler: call_export_member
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
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Member'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/members/{account}/activities:
    get:
      operationId: listActivitiesForPage
      tags: [CRM]
      summary: "For trib-crm: list an account's history"
      description: The member's page shows it.
      x-rights: [crm]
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

  /v1/crm/members/{account}/entitlements:
    get:
      operationId: listEntitlementsForPage
      tags: [CRM]
      summary: "For trib-crm: list an account's packages and memberships"
      x-rights: [crm]
      x-handler: call_show_account
      parameters: [{$ref: '#/components/parameters/accountInPath'}]
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                required: [packages, memberships]
                properties:
                  packages: {type: array, items: {$ref: '#/components/schemas/Package'}}
                  memberships: {type: array, items: {$ref: '#/components/schemas/Membership'}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/members/{account}/block:
    post:
      operationId: blockCardForPage
      tags: [CRM]
      summary: "For trib-crm: block a member's card"
      description: >-
        Blocks each active card whose masked number ends in `card_last4`, or all of them. Counts against the quota
        `page_blocks`.
      x-title: [会员自助挂失, A member blocks their card]
      x-rights: [crm]
      x-flags: [private]
      x-handler: call_block_for_page
      parameters: [{$ref: '#/components/parameters/accountInPath'}, {$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [reason]
              properties:
                card_last4: {type: string, minLength: 1, maxLength: 4, pattern: '^[!-~]+$'}
                reason: {$ref: '#/components/schemas/Reason'}
              additionalProperties: false
      responses:
        '200':
          description: Done, now or before.
          content:
            application/json:
              schema:
                type: object
                required: [account]
                properties: {account: {type: string, format: account}}
                additionalProperties: false
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}
