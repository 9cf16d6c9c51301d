# Cancelling a member's package.
paths:
  /v1/accounts/{account}/packages/{lot}/cancel:
    post:
      operationId: cancelPackage
      tags: [Cards]
      summary: Cancel all uses that are left of a package
      description: >-
        Show the account's package to the customer first, and send its `refund` for the cause as `expected_amount`. HQ
        recalls the uses from the stores, which may take 8 seconds, and puts the amount onto the card. Points stay. A
        repeated call returns the first result.


        Under dual approval, the list price of the uses counts against the user's quota `cancelled_packages`. Beyond it,
        and if HQ is to pay, the answer is a proposal.


        Refusals (409), after which the package is as it was: `unknown_package`, `no_uses_left`, `amount_differs`,
        `package_offline`, `package_stranded`, `store_pays_out`.
      x-title: [退次卡, Cancel a package]
      x-rights: [cards, propose]
      x-handler: call_cancel_package
      parameters:
        - {$ref: '#/components/parameters/accountInPath'}
        - name: lot
          in: path
          required: true
          schema:
            type: string
            minLength: 1
            maxLength: 19
            pattern: ^[1-9][0-9]*$
            x-hint: [必须是次卡的批次号, must be the lot of a package]
          description: The package's `lot`.
        - {$ref: '#/components/parameters/key'}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [cause, expected_amount, reason]
              properties:
                cause:
                  type: string
                  enum: [customer, merchant]
                  description: >-
                    Uses that were taken count at their list price for the customer's cause, and at the price paid for
                    the merchant's.
                expected_amount: {type: integer, minimum: 0, maximum: 1000000000000, description: In fen.}
                to:
                  type: string
                  enum: [stored_value, cash, bank_card, alipay, wechat, unionpay, other]
                  default: stored_value
                  description: With another tender, HQ pays. That is allowed only if the package has no `payout_store`.
                reason: {$ref: '#/components/schemas/Reason'}
              additionalProperties: false
      responses:
        '200':
          description: Done, now or before.
          content: {application/json: {schema: {$ref: '#/components/schemas/PackageCancelled'}}}
        '202':
          description: The proposal.
          content: {application/json: {schema: {$ref: '#/components/schemas/Proposal'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/members/{account}/packages/{lot}/cancel:
    post:
      operationId: cancelPackageForPage
      tags: [CRM]
      summary: 'For trib-crm: cancel a package onto the card'
      description: >-
        As `cancelPackage`, but only for the cause `customer`, and without `to`. Counts against the quota
        `page_packages`.
      x-title: [会员自助退次卡, A member cancels a package]
      x-rights: [crm]
      x-handler: call_cancel_package
      parameters:
        - {$ref: '#/components/parameters/accountInPath'}
        - name: lot
          in: path
          required: true
          schema:
            type: string
            minLength: 1
            maxLength: 19
            pattern: ^[1-9][0-9]*$
            x-hint: [必须是次卡的批次号, must be the lot of a package]
          description: The package's `lot`.
        - {$ref: '#/components/parameters/key'}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [cause, expected_amount, reason]
              properties:
                cause: {type: string, enum: [customer]}
                expected_amount: {type: integer, minimum: 0, maximum: 1000000000000, description: In fen.}
                to: {type: string, enum: [stored_value], default: stored_value}
                reason: {$ref: '#/components/schemas/Reason'}
              additionalProperties: false
      responses:
        '200':
          description: Done, now or before.
          content: {application/json: {schema: {$ref: '#/components/schemas/PackageCancelled'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

components:
  schemas:
    PackageCancelled:
      type: object
      required: [account, package, lot, uses_cancelled, cause, amount, to]
      properties:
        account: {type: string, description: 'The remaining account, if the one in the path was merged.'}
        package: {type: string}
        lot: {type: string}
        uses_cancelled: {type: integer}
        to_balance:
          type: integer
          description: >-
            If the balance paid for the package: the part of `amount` that returns to it as principal and bonus, and is
            not paid out.
        cause: {type: string, enum: [customer, merchant]}
        amount: {type: integer, description: In fen.}
        to: {type: string, description: '`stored_value`, or the tender by which HQ pays.'}
        payout_store:
          type: string
          description: The store that can pay out what is left of the amount on the card, if there is one.
        payout_txn: {type: string, description: The top-up that this store refunds for that.}
