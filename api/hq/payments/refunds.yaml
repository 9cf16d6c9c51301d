# The list of what HQ owes to customers, and HQ's refund of a sale.
paths:
  /v1/transactions/{txn}/refund:
    get:
      operationId: previewRefund
      tags: [Cards]
      summary: Show what the refund of a sale would put onto its card
      description: >-
        Changes nothing. Without `amount`, it shows all that is left, or a membership's unused days. Refusals:
        `no_sale`, `walk_in_sale`, `refund_exceeds_sale`, `holder_offline`, `account_closed`, `in_old_system`,
        `seller_takes_no_top_ups`, `online_orders_open`.
      x-title: [试算消费退款, Preview the refund of a sale]
      x-rights: [cards]
      x-flags: [logged]
      x-handler: call_refund_sale
      parameters:
        - {name: txn, in: path, required: true, schema: {type: string, maxLength: 64}}
        - {name: amount, in: query, schema: {type: integer, minimum: 1, maximum: 1000000000000, description: In fen.}}
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/SaleRefund'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}
    post:
      operationId: refundSale
      tags: [Cards]
      summary: Propose to refund a sale onto its own account, and its store payments to their payers
      description: >-
        The refusals are those of `previewRefund`. After the approval, HQ recalls the receipt from its holder, which may
        take 15 seconds. It refunds nothing if the receipt has had another refund since the proposal.
      x-title: [消费退款, Refund a sale]
      x-rights: [change_cards, propose]
      x-handler: call_refund_sale
      parameters:
        - {name: txn, in: path, required: true, schema: {type: string, maxLength: 64}}
        - {$ref: '#/components/parameters/key'}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [reason]
              properties:
                amount: {type: integer, minimum: 1, maximum: 1000000000000, description: In fen.}
                lines:
                  type: array
                  description: In place of `amount`. No goods come back, so the seller keeps their cost.
                  minItems: 1
                  maxItems: 20
                  items:
                    type: object
                    required: [line, qty]
                    properties:
                      line: {type: integer, minimum: 1, maximum: 500}
                      qty: {type: integer, minimum: 1, maximum: 1000000000, description: In thousandths.}
                    additionalProperties: false
                reason: {$ref: '#/components/schemas/Reason'}
              additionalProperties: false
      responses:
        '202':
          description: The proposal. Where one user is enough, it has its outcome already.
          content: {application/json: {schema: {$ref: '#/components/schemas/Proposal'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/transactions/{txn}/refundable:
    get:
      operationId: previewTopUpRefund
      tags: [Cards]
      summary: Show what the refund of a top-up would pay now, for each cause
      x-title: [试算充值退款, Preview the refund of a top-up]
      x-rights: [cards]
      x-flags: [logged]
      x-handler: call_preview_top_up_refund
      parameters: [{name: txn, in: path, required: true, schema: {type: string, maxLength: 64}}]
      responses:
        '200':
          description: The answer.
          content:
            application/json:
              schema:
                type: object
                required: [customer, merchant]
                properties:
                  customer: {type: integer, description: In fen.}
                  merchant: {type: integer, description: In fen.}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/refund-claims:
    post:
      operationId: claimRefund
      tags: [Proposals]
      summary: >-
        Note a top-up or store credit of a closed store or of ONLINE, or a transferred package, that HQ is to refund
      x-title: [登记由总部办理的充值退款, Claim a top-up’s refund from HQ]
      x-rights: [cards, propose]
      x-handler: call_claim_refund
      parameters: [{$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [reason, txn]
              properties:
                reason: {$ref: '#/components/schemas/Reason'}
                txn: {type: string, minLength: 1, maxLength: 48, pattern: '^[A-Za-z0-9_.-]+$'}
                cause:
                  type: string
                  enum: [customer, merchant]
                  description: By default `merchant` for a closed store, and `customer` for ONLINE.
                confirmed:
                  type: boolean
                  description: >-
                    The user has compared the transaction with the customer's receipt. Without that, an `ambiguous`
                    one is refused with 409 `txn_ambiguous`.
              additionalProperties: false
      responses:
        '201': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Claim'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/accounts/{account}/payments/{number}/refund:
    post:
      operationId: refundOnlinePayment
      tags: [CRM]
      summary: Refund what is left of an online payment
      description: >-
        Returns at once with the state `refunding`. trib-crm refunds the top-up at ONLINE, and then its `paid_out` at
        the gateway. If ONLINE refuses, the payment is `credited` again, with a `reason`. A repeat changes nothing. Each
        payment counts once against the user's quota `online_refunds`: 409 `quota_exceeded`. 409 `payment_not_credited`:
        there is nothing to refund.
      x-title: [退回在线支付, Refund an online payment]
      x-rights: [change_cards]
      x-handler: call_refund_online_payment
      x-crm-handler: call_refund_payment
      parameters:
        - {$ref: '#/components/parameters/accountInPath'}
        - {name: number, in: path, required: true, schema: {type: string, minLength: 1, maxLength: 64}}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [cause, reason]
              properties:
                cause: {type: string, enum: [customer, merchant]}
                reason: {$ref: '#/components/schemas/Reason'}
              additionalProperties: false
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/OnlinePayment'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/refunds:
    get:
      operationId: listRefunds
      tags: [Finance]
      summary: List the refunds that gateways or finance pay to customers, the newest first
      x-rights: [books]
      x-statement: list_refunds
      parameters:
        - {name: only, in: query, description: Only those that need finance., schema: {type: string, enum: [waiting]}}
        - name: store
          in: query
          description: Only those that this store has made.
          schema: {type: string, format: store}
        - name: number
          in: query
          description: Of the payment, the refund or the receipt.
          schema: {type: string, minLength: 1, maxLength: 64}
        - name: cursor
          in: query
          schema:
            type: string
            minLength: 1
            maxLength: 40
            pattern: ^(0|RF[0-9A-Za-z]*)$
            x-hint: [须为上一页的 next, must be `next` of the page before]
            default: '0'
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
                  items: {type: array, items: {$ref: '#/components/schemas/ListedRefund'}}
                  next: {type: [string, 'null']}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/payer-refunds:
    get:
      operationId: showPayerRefunds
      tags: [Finance]
      summary: Show a counter the receipt and the refunds of a store payment
      description: >-
        Of another store's payment, a counter gets only the refunds that its own store has made. A user gets nothing,
        and calls `listRefunds` instead.
      x-rights: [stores]
      x-flags: [regional]
      x-counter: any
      x-crm-statement: show_payer_refunds
      parameters:
        - {name: payment_ref, in: query, required: true, schema: {type: string, minLength: 1, maxLength: 64}}
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                required: [txn, refunds]
                properties:
                  txn: {type: [string, 'null'], description: Of the order that uses the payment.}
                  refunds:
                    type: array
                    items:
                      type: object
                      description: The members are those of `ListedRefund`; `gateway` is its `tender`.
                      required: [txn, gateway, amount, state, reason]
                      properties:
                        txn: {type: [string, 'null']}
                        gateway: {type: string}
                        amount: {type: integer}
                        state: {type: string}
                        reason: {type: [string, 'null']}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/refunds/decide:
    post:
      operationId: decideRefunds
      tags: [Finance]
      summary: 'Release refunds, mark them as paid by hand, or decline them: all, or none'
      description: >-
        Under dual approval, `pay_by_hand` counts against the user's quota `paid_by_hand`. Beyond it the call makes a
        proposal, and the user repeats the call after the approval. So does a user who has explained the refund's item
        on a bill, also for `decline`. 409 `refund_not_waiting`: the action is not among a refund's `actions`. 409
        `no_such_refund`. 409 `refund_differs`: the row was altered in the database. 503 `crm_unavailable`: a gateway's
        refund needs trib-crm to run.
      x-title: [处理顾客退款, Decide about refunds]
      x-rights: [books, propose]
      x-handler: call_decide_refunds
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [ids, action, reason]
              properties:
                ids: {type: array, minItems: 1, maxItems: 100, items: {type: string, minLength: 1, maxLength: 40}}
                action: {type: string, enum: [release, pay_by_hand, decline]}
                reason: {$ref: '#/components/schemas/Reason'}
              additionalProperties: false
      responses:
        '200':
          description: Done.
          content: {application/json: {schema: {type: object, required: [count], properties: {count: {type: integer}}}}}
        '202':
          description: The proposal. Nothing is decided yet, so do not pay.
          content: {application/json: {schema: {$ref: '#/components/schemas/Proposal'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

components:
  schemas:
    Claim:
      type: object
      required: [exception]
      properties: {exception: {type: integer}}

    SaleRefund:
      type: object
      required: [account, store, amount, txn, refundable, to_balance, credited, uses_returned, coupons_returned,
        points_change, points_waived]
      properties:
        account: {type: string}
        store: {type: string, description: The store that sold.}
        amount: {type: integer, description: In fen.}
        txn: {type: string, description: The sale that is refunded.}
        refundable: {type: integer, description: 'What is left of its receipt before the refund, in fen.'}
        to_balance:
          type: integer
          description: What the balance gains, in fen. Bonus that has expired is not part of it.
        credited: {type: integer, description: The part of that which other tenders had paid. It is new stored value.}
        lines: {$ref: '#/components/schemas/RefundedLines'}
        uses_returned: {type: integer, description: Of a package.}
        coupons_returned: {type: integer}
        points_change: {type: integer}
        refunded_to_payer:
          type: integer
          description: 'The fen that a gateway returns to the payer of a store payment. Absent: none.'
        points_waived: {type: integer, description: 'Points that the sale has earned, and that HQ cannot take back.'}
        saved: {type: integer, description: 'The savings of a membership, in fen. Absent: none.'}

    ListedRefund:
      type: object
      required: [id, at, kind, store, account, tender, amount, state, reason, payment_ref, number, txn, decided_by,
        note, actions]
      properties:
        id: {type: string}
        at: {type: string, format: date-time}
        kind:
          type: string
          enum: [payout, void, check, online, closing, claim, package]
          description: Finance pays the last three by hand, and a gateway the others.
        store: {type: [string, 'null'], description: 'That has refunded or voided; null: HQ.'}
        account: {type: [string, 'null'], description: Of the member whom finance pays.}
        tender: {type: string}
        amount: {type: integer, description: In fen.}
        state:
          type: string
          enum: [owed, new, invalid, held, requested, refused, accepted, abnormal, refunded, paid_by_hand, declined]
        reason:
          type: [string, 'null']
          description: "Why it has not ended: a code of the kind `refund_reason` in `api/words.json`, or the gateway's."
        payment_ref: {type: [string, 'null'], description: The payment's number at its channel.}
        number:
          type: string
          description: The refund's number at its channel. It changes if the gateway closes the refund.
        txn: {type: [string, 'null'], description: Of the payout.}
        decided_by: {type: [string, 'null']}
        note: {type: [string, 'null'], description: That user's reason.}
        actions:
          type: array
          items: {type: string, enum: [release, pay_by_hand, decline]}
          description: What finance may do now.
        bill_refunds:
          type: array
          description: "Only while a gateway's refund needs finance: the refunds of its payment that the bills have."
          items:
            type: object
            required: [at, amount, is_listed]
            properties:
              at: {type: string, format: date-time}
              amount: {type: integer, description: In fen.}
              is_listed:
                type: boolean
                description: 'False: a restore has lost it, or it was made on the merchant platform.'
        bills_until:
          type: [string, 'null']
          format: date
          description: With `bill_refunds`, the day of the merchant's newest bill.
