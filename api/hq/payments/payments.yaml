# Online payments and store payments.
paths:
  /v1/crm/payments:
    get:
      operationId: listOnlinePayments
      tags: [CRM]
      summary: List online payments and store payments, the newest first
      x-title: [查看在线支付, List online payments]
      x-rights: [cards]
      x-flags: [logged]
      x-crm-statement: list_payments
      parameters:
        - {name: account, in: query, description: Only this member's., schema: {type: string, format: account}}
        - name: number
          in: query
          description: Only the one with this number of ours or of the gateway.
          schema: {type: string, minLength: 1, maxLength: 64}
        - name: only
          in: query
          description: >-
            `waiting`: neither credited nor refunded yet. `unused`: paid in a store, but in no booked order.
          schema: {type: string, enum: [waiting, online, store, unused]}
        - name: cursor
          in: query
          schema:
            type: string
            minLength: 1
            maxLength: 32
            pattern: ^(OL[0-9a-f]{24}|SP[0-9A-F]{27}|R[a-z0-9]*)$
            x-hint: [须为上一页的 next, must be `next` of the page before]
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 100}}
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                required: [items, next]
                properties:
                  items: {type: array, items: {$ref: '#/components/schemas/OnlinePayment'}}
                  next: {type: [string, 'null']}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/payments/{number}/void:
    post:
      operationId: voidStorePayment
      tags: [CRM]
      summary: Void an unused store payment of a fenced host
      description: >-
        The money returns to the payer, within the store's quota `gateway_refunds`. A repeat changes nothing. 409
        `host_not_fenced`: only the store can void it. 409 `payment_not_unused`: it is unpaid, used or refunded.
      x-title: [撤销扫码收款, Void a store payment]
      x-rights: [books, propose]
      x-crm-handler: call_void_payment
      parameters: [{name: number, in: path, required: true, schema: {type: string, minLength: 1, maxLength: 64}}]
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
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/OnlinePayment'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

x-crm-paths:
  /v1/store-payments:
    post:
      summary: Charge, look up or void a store payment. Only HQ makes this call, for a host.
      x-rights: []
      x-crm-handler: call_ask_store_payment
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [number, node, incarnation, store, order_no, amount, gateway]
              properties:
                number:
                  type: string
                  minLength: 29
                  maxLength: 29
                  pattern: ^SP[0-9A-F]*$
                  x-hint: [须为扫码收款的单号, must be the number of a store payment]
                node: {type: integer, minimum: 1, format: int32}
                incarnation: {type: integer, minimum: 1, format: int32}
                store: {type: string, minLength: 1, maxLength: 32}
                order_no: {type: string, minLength: 1, maxLength: 200}
                amount: {type: integer, minimum: 1, format: int64}
                gateway: {type: string, enum: [wechat, alipay]}
                merchant: {type: string, minLength: 1, maxLength: 64}
                code: {type: string, minLength: 1, maxLength: 24}
                void_seq: {type: integer, minimum: 0, format: int64}
              additionalProperties: false
      responses: {'200': {description: '`state` and `reason`.'}}
