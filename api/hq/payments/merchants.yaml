# Merchants at the gateways, and their checks.
paths:
  /v1/merchants:
    get:
      operationId: listMerchants
      tags: [Finance]
      summary: List our numbers at payment channels
      x-rights: [books]
      x-statement: list_merchants
      x-answer: page
      parameters: [{$ref: '#/components/parameters/limit'}, {$ref: '#/components/parameters/cursor'}]
      responses:
        '200':
          description: The answer.
          content:
            application/json:
              schema:
                type: object
                required: [items, next, as_of]
                properties:
                  items: {type: array, items: {$ref: '#/components/schemas/Merchant'}}
                  next: {type: [string, 'null']}
                  as_of: {type: string, format: date-time}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}
    post:
      operationId: setMerchant
      tags: [Finance]
      summary: Say that a merchant's number is ours
      x-title: [设置商户, Set up a merchant]
      x-rights: [books, propose]
      x-handler: call_set_merchant
      parameters: [{$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [channel, merchant, reason]
              properties:
                channel: {$ref: '#/components/schemas/Name'}
                merchant: {type: string, minLength: 1, maxLength: 64, pattern: '^[!-~]+$'}
                tender:
                  type: string
                  pattern: ^(wechat|alipay|unionpay|bank_card|other)(,(wechat|alipay|unionpay|bank_card|other))*$
                  description: >-
                    The tenders as which tills book its payments, with commas between them. Absent: they stay; for a new
                    merchant, the channel's name.
                  maxLength: 64
                  examples: ['unionpay,bank_card']
                  x-hint:
                    - 请指明收银机把该渠道的收款记为哪种支付方式：unionpay、bank_card、wechat、alipay 或 other，多个用英文逗号分隔
                    - >-
                      say how tills book this channel's payments: one or more of unionpay, bank_card, wechat, alipay and
                      other, with commas between them
                entity:
                  type: string
                  description: "Only this legal entity's stores use it. Absent: it stays. Empty: all do."
                  maxLength: 200
                top_up_numbers:
                  type: string
                  description: 'The order numbers of top-ups, with * and ?. Absent: it stays. Empty: none.'
                  maxLength: 64
                  pattern: ^[!-~]*$
                until:
                  type: string
                  description: 'No bill is expected after this day. Absent: it stays. Empty: it is removed.'
                  maxLength: 10
                  examples: ['2027-01-31']
                reason: {$ref: '#/components/schemas/Reason'}
              additionalProperties: false
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Merchant'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/merchants/{gateway}/{merchant}/stop:
    post:
      operationId: stopMerchant
      tags: [CRM]
      summary: Stop a merchant's store payments at once
      description: Payments under way and refunds go on. Starting again needs approval.
      x-title: [停止门店扫码收款, Stop a merchant’s store payments]
      x-rights: [books, propose]
      x-flags: [unverified]
      x-handler: call_stop_merchant
      parameters:
        - {name: gateway, in: path, required: true, schema: {type: string, enum: [wechat, alipay]}}
        - name: merchant
          in: path
          required: true
          schema: {type: string, minLength: 1, maxLength: 32, pattern: '^[0-9]+$'}
        - {$ref: '#/components/parameters/key'}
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
        '200':
          description: Done.
          content:
            application/json: {schema: {type: object, required: [changed], properties: {changed: {type: integer}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/merchant-checks:
    post:
      operationId: checkMerchant
      tags: [CRM]
      summary: Charge one fen from a payment code, query it, and refund it
      description: >-
        Returns after the charge. A repeat with the same code finds the same check. 400 `no_payment_code`, 409
        `no_merchant_for_code`.
      x-title: [一分钱测试, Check a merchant]
      x-rights: [books, propose]
      x-flags: [private]
      x-crm-handler: call_check_merchant
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [code]
              properties:
                code:
                  type: string
                  minLength: 1
                  maxLength: 200
                  description: The payment code on the user's own phone.
                merchant:
                  type: string
                  minLength: 1
                  maxLength: 64
                  description: "Its number at the gateway. Default: the chain's."
              additionalProperties: false
      responses:
        '200':
          description: Done.
          content: {application/json: {schema: {$ref: '#/components/schemas/BegunMerchantCheck'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/merchant-checks/{number}:
    get:
      operationId: showMerchantCheck
      tags: [CRM]
      summary: Show the result of each step of a merchant check
      x-rights: [books, propose]
      x-crm-statement: show_merchant_check
      parameters: [{name: number, in: path, required: true, schema: {type: string, minLength: 1, maxLength: 64}}]
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/MerchantCheck'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

components:
  schemas:
    Merchant:
      type: object
      required: [channel, merchant, tender, entity, top_up_numbers, until]
      properties:
        channel: {type: string}
        merchant: {type: string}
        tender: {type: string, description: 'One or more, with commas between them.'}
        entity: {type: [string, 'null']}
        top_up_numbers: {type: [string, 'null']}
        until: {type: [string, 'null'], format: date}

    BegunMerchantCheck:
      type: object
      required: [number, message]
      properties:
        number: {type: string}
        message: {type: [string, 'null'], description: The gateway's own words about the charge.}

    MerchantCheck:
      type: object
      required: [number, gateway, merchant, steps]
      properties:
        number: {type: string}
        gateway: {enum: [wechat, alipay]}
        merchant: {type: string}
        steps:
          type: array
          items:
            type: object
            required: [step, result, code, reason]
            properties:
              step: {enum: [charge, query, refund]}
              result: {enum: [waiting, ok, failed, skipped]}
              code: {type: [string, 'null'], description: "The gateway's error code, or ours."}
              reason:
                type: [string, 'null']
                description: Why the charge waits or has failed, as a till would get it.
