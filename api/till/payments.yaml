# Payments by a scanned payment code.
paths:
  /v1/payments:
    post:
      operationId: chargePayment
      tags: [Money]
      summary: Charge a customer's payment code for an order
      description: >-
        Pay first, then send the order with this `payment_ref`. The answer comes within about a second. While it is
        `pending`, read the order's payments each second. A repeat with the same order and code finds the same payment,
        so the call needs no `Idempotency-Key`. An error makes no payment.
      security: [{lane: []}, {counter: []}]
      parameters: [{$ref: '#/components/parameters/Witness'}]
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/PaymentRequest'}
            examples:
              sale:
                summary: A sale of 100.00
                value: {order_no: S-481, verb: sale, amount: 10000, code: '130000000000000000'}
      responses:
        '200':
          description: The payment, in any state
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Payment'}
              examples:
                example:
                  summary: The payment, in any state
                  value:
                    payment_ref: SP00000073F9A0C41D27B8E65A1C4
                    order_no: S-481
                    verb: sale
                    amount: 10000
                    tender: wechat
                    state: paid
                    reason: null
                    ended: false
                    lane: 1
                    operator: null
                    created_at: '2026-11-22T18:30:05.120+08:00'
        '400': {$ref: '#/components/responses/BadBody'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '409':
          description: The order has another payment, or has ended.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema:
                oneOf:
                  - {$ref: '#/components/schemas/ErrorPaymentUnused'}
                  - {$ref: '#/components/schemas/ErrorOrderConflict'}
                  - {$ref: '#/components/schemas/ErrorOrderCancelled'}
                  - {$ref: '#/components/schemas/ErrorOrderInProgress'}
              examples:
                payment_unused: {$ref: '#/components/examples/payment_unused'}
                order_conflict: {$ref: '#/components/examples/order_conflict'}
                order_cancelled: {$ref: '#/components/examples/order_cancelled'}
                order_in_progress: {$ref: '#/components/examples/order_in_progress'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '422':
          description: The store cannot collect by this wallet.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ErrorNoMerchant'}
              examples: {no_merchant: {$ref: '#/components/examples/no_merchant'}}
        '429': {$ref: '#/components/responses/RateLimited'}
        '503':
          description: The store does not trade now; nothing was done.
          headers:
            Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}
            Retry-After: {$ref: '#/components/headers/Retry-After'}
          content:
            application/json:
              schema:
                oneOf:
                  - {$ref: '#/components/schemas/ErrorDiskLow'}
                  - {$ref: '#/components/schemas/ErrorClockUntrusted'}
                  - {$ref: '#/components/schemas/ErrorJournalRolledBack'}
                  - {$ref: '#/components/schemas/ErrorStoreFenced'}
                  - {$ref: '#/components/schemas/ErrorPaymentsUnavailable'}
              examples:
                disk_low: {$ref: '#/components/examples/disk_low'}
                clock_untrusted: {$ref: '#/components/examples/clock_untrusted'}
                journal_rolled_back: {$ref: '#/components/examples/journal_rolled_back'}
                store_fenced: {$ref: '#/components/examples/store_fenced'}
                payments_unavailable: {$ref: '#/components/examples/payments_unavailable'}
    get:
      operationId: listPayments
      tags: [Money]
      summary: The store's unused payments, or all of an order
      description: At most 500, the oldest first. The agent answers from its own disk.
      security: [{lane: []}, {admin: []}, {counter: []}]
      parameters:
        - name: order_no
          in: query
          description: 'Absent: all payments that are `pending` or `paid`.'
          schema: {type: string, maxLength: 64}
        - name: lane
          in: query
          description: 'Of an order whose number starts anew each day: its till. Absent: this till.'
          schema: {type: integer, minimum: 1, maximum: 9999}
        - name: day
          in: query
          description: >-
            Of an order whose number starts anew each day: its day. Absent: today. Required if there is no such order
            today, but one of the business day before that was not cancelled.
          schema: {type: string, format: date}
      responses:
        '200':
          description: The payments
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema:
                type: object
                required: [wallets, online, payments]
                properties:
                  wallets:
                    type: array
                    items: {$ref: '#/components/schemas/Wallet'}
                    description: For which the store has a merchant.
                  online: {type: boolean, description: Whether the store reaches HQ now.}
                  payments: {type: array, items: {$ref: '#/components/schemas/Payment'}}
              examples:
                example:
                  summary: The payments
                  value:
                    wallets: [wechat, alipay]
                    online: true
                    payments:
                      - payment_ref: SP00000073F9A0C41D27B8E65A1C4
                        order_no: S-481
                        verb: sale
                        amount: 10000
                        tender: wechat
                        state: paid
                        reason: null
                        ended: false
                        lane: 1
                        operator: null
                        created_at: '2026-11-22T18:30:05.120+08:00'
        '400': {$ref: '#/components/responses/BadQuery'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/RateLimited'}

  /v1/payments/{payment_ref}:
    get:
      operationId: getPayment
      tags: [Money]
      summary: A payment by its number
      description: The customer's wallet shows this number as 商户单号. A used payment has its order's `txn`.
      security: [{lane: []}, {admin: []}, {counter: []}]
      parameters:
        - name: payment_ref
          in: path
          required: true
          description: The payment's number.
          schema: {type: string, maxLength: 64}
          example: SP00000073F9A0C41D27B8E65A1C4
      responses:
        '200':
          description: The payment
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Payment'}
              examples:
                example:
                  summary: The payment
                  value:
                    payment_ref: SP00000073F9A0C41D27B8E65A1C4
                    order_no: S-481
                    verb: sale
                    amount: 10000
                    tender: wechat
                    state: used
                    reason: null
                    ended: false
                    lane: 1
                    operator: null
                    created_at: '2026-11-22T18:30:05.120+08:00'
                    txn: '0101-1-57'
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404':
          description: This host has no such payment.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ErrorNotFound'}
              examples: {not_found: {$ref: '#/components/examples/not_found'}}
        '429': {$ref: '#/components/responses/RateLimited'}

  /v1/payments/{payment_ref}/void:
    post:
      operationId: voidPayment
      tags: [Money]
      summary: Give an unused payment back
      description: >-
        Works offline too: the money goes back when the store is online again. A repeat changes nothing. At a counter it
        needs the right `refund`, unless the employee has scanned the code at this lane within ten minutes.
      security: [{lane: []}, {counter: []}]
      parameters:
        - name: payment_ref
          in: path
          required: true
          description: The payment's number.
          schema: {type: string, maxLength: 64}
          example: SP00000073F9A0C41D27B8E65A1C4
      responses:
        '200':
          description: Voided, and on disk
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Payment'}
              examples:
                example:
                  summary: Voided, and on disk
                  value:
                    payment_ref: SP00000073F9A0C41D27B8E65A1C4
                    order_no: S-481
                    verb: sale
                    amount: 10000
                    tender: wechat
                    state: voided
                    reason: voided
                    ended: false
                    lane: 1
                    operator: null
                    created_at: '2026-11-22T18:30:05.120+08:00'
                    message:
                      zh: 收款已撤销。如已扣款，将原路退回。
                      en: The payment was voided. If the customer was charged, the money goes back.
        '400': {$ref: '#/components/responses/BadOptionalBody'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404':
          description: This host has no such payment.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ErrorNotFound'}
              examples: {not_found: {$ref: '#/components/examples/not_found'}}
        '409':
          description: Refund the order instead.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ErrorPaymentUsed'}
              examples: {payment_used: {$ref: '#/components/examples/payment_used'}}
        '429': {$ref: '#/components/responses/RateLimited'}
        '503':
          description: Nothing was voided.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema:
                oneOf: [{$ref: '#/components/schemas/ErrorDiskLow'}, {$ref: '#/components/schemas/ErrorStoreFenced'}]
              examples:
                disk_low: {$ref: '#/components/examples/disk_low'}
                store_fenced: {$ref: '#/components/examples/store_fenced'}

components:
  schemas:
    PaymentRequest:
      type: object
      additionalProperties: false
      required: [order_no, verb, amount, code]
      properties:
        order_no: {$ref: '#/components/schemas/OrderNo'}
        day:
          $ref: '#/components/schemas/Day'
          description: >-
            Only for a till whose order numbers start anew each day: the day for which it counts this number. A new
            order's day is the store's business day, or the one before or after it. Absent: the business day.
        verb:
          type: string
          enum: [sale, top_up]
          description: Of the order. A package is a `top_up`, and a membership a `sale`.
        amount: {$ref: '#/components/schemas/Amount'}
        code:
          type: string
          pattern: ^(1[0-5][0-9]{16}|(2[5-9]|30)[0-9]{14,22})$
          description: The customer's payment code. Never store or log it.
        after:
          type: array
          maxItems: 15
          items: {type: string, minLength: 1, maxLength: 64}
          description: 'To pay a sale with several codes: the `payment_ref` of each of its paid payments.'
        operator: {$ref: '#/components/schemas/Operator'}
        approval: {$ref: '#/components/schemas/Approval'}

    ErrorPaymentUsed:
      type: object
      description: An order has used this payment, so it cannot be voided. Refund the order.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, trace_id]
          properties:
            type: {const: conflict_error}
            code: {const: payment_used}
            param: {type: string}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            trace_id: {$ref: '#/components/schemas/TraceId'}

    ErrorNoMerchant:
      type: object
      description: This store has no merchant for this wallet. Use the QR stand, and record the tender.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, trace_id]
          properties:
            type: {const: refused}
            code: {const: no_merchant}
            param: {type: string}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            at: {$ref: '#/components/schemas/Time'}
            business_day: {$ref: '#/components/schemas/Day'}
            trace_id: {$ref: '#/components/schemas/TraceId'}

    ErrorPaymentsUnavailable:
      type: object
      description: HQ is out of reach, so no payment code can be charged. Use the QR stand, and record the tender.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, trace_id]
          properties:
            type: {const: unavailable_error}
            code: {const: payments_unavailable}
            param: {type: string}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: true}
            trace_id: {$ref: '#/components/schemas/TraceId'}

  examples:
    payment_used:
      summary: An order has used this payment, so it cannot be voided. Refund the order.
      value:
        error:
          type: conflict_error
          code: payment_used
          message:
            zh: 这笔扫码收款已用于订单，不能撤销。请办理退款。
            en: An order has used this payment, so it cannot be voided. Refund the order.
          retryable: false
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    no_merchant:
      summary: This store has no merchant for this wallet. Use the QR stand, and record the tender.
      value:
        error:
          type: refused
          code: no_merchant
          message:
            zh: 本店尚未开通这种付款码的收款。请用收款码牌收款，再登记支付方式。
            en: This store has no merchant for this wallet. Use the QR stand, and record the tender.
          retryable: false
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    payments_unavailable:
      summary: HQ is out of reach, so no payment code can be charged. Use the QR stand, and record the tender.
      value:
        error:
          type: unavailable_error
          code: payments_unavailable
          message:
            zh: 暂时连不上总部，无法扫码收款。请用收款码牌收款，再登记支付方式。
            en: HQ is out of reach, so no payment code can be charged. Use the QR stand, and record the tender.
          retryable: true
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
