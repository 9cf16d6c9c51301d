# Passes and the codes on members' phones.
paths:
  /v1/crm/passes:
    post:
      operationId: makePass
      tags: [CRM]
      summary: "For trib-crm: exchange a member's PIN for a pass"
      description: A wrong PIN counts against the quota `page_guesses`.
      x-title: [会员开通免密支付, A member turns on paying without the PIN]
      x-rights: [crm]
      x-flags: [reads, private]
      x-handler: call_make_pass
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [account, pin]
              properties:
                account: {type: string, format: account}
                pin: {type: string, minLength: 4, maxLength: 12, pattern: '^[0-9]+$'}
              additionalProperties: false
      responses:
        '200':
          description: Done. Only the result `ok` has the other fields.
          content:
            application/json:
              schema:
                type: object
                required: [result]
                properties:
                  result: {type: string, enum: [ok, pin_wrong, pin_locked, pin_not_set, card_blocked]}
                  pass: {type: string}
                  max_age_s: {type: integer}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/member-codes:
    post:
      operationId: makeMemberCode
      tags: [CRM]
      summary: 'For trib-crm: make a member code with tags'
      description: It writes nothing, and counts against no quota.
      x-title: [生成会员码, Make a member code]
      x-rights: [crm]
      x-flags: [reads, private]
      x-handler: call_make_member_code
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [account, pass]
              properties:
                account: {type: string, format: account}
                pass: {type: string, minLength: 1, maxLength: 80}
                purpose: {type: string, enum: [pay, new_pin], default: pay}
              additionalProperties: false
      responses:
        '200':
          description: Done. Only the result `ok` has the other fields.
          content:
            application/json:
              schema:
                type: object
                required: [result]
                properties:
                  result: {type: string, enum: [ok, pass_ended]}
                  code: {type: string}
                  code_limit: {type: integer, description: "Of the account's type, in fen. With 0, no code pays."}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}
