# Finding orders and their receipts.
paths:
  /v1/transactions:
    get:
      operationId: listTransactions
      tags: [Reports]
      summary: List booked orders and their cancellations, newest first
      description: >-
        Needs the right `stores`. With `number` or `account`, the right `cards` is enough. A page has 100 items unless
        `limit` says otherwise, and at most 1000. With `tender` it may have fewer, or none, although `next` is not null.
        Each call is logged.
      x-title: [查看交易明细, View transactions]
      x-rights: []
      x-flags: [regional, logged]
      x-handler: call_list_transactions
      x-arguments: {lang: en}
      parameters:
        - {$ref: '#/components/parameters/reportStore'}
        - {$ref: '#/components/parameters/reportRegion'}
        - {$ref: '#/components/parameters/transactionFrom'}
        - {$ref: '#/components/parameters/transactionTo'}
        - {$ref: '#/components/parameters/transactionKind'}
        - {$ref: '#/components/parameters/transactionCashier'}
        - {$ref: '#/components/parameters/transactionTender'}
        - {$ref: '#/components/parameters/transactionMin'}
        - {$ref: '#/components/parameters/transactionMax'}
        - {$ref: '#/components/parameters/transactionNumber'}
        - {$ref: '#/components/parameters/transactionAccount'}
        - {$ref: '#/components/parameters/rowLimit'}
        - name: cursor
          in: query
          description: '`next` of the page before.'
          schema:
            type: string
            maxLength: 99
            pattern: ^(0|-?[0-9]{1,18}(_-?[0-9]{1,18}){4})$
            x-hint: [须为上一页的 next, must be `next` of the page before]
            default: '0'
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/Transactions'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/transactions/export:
    get:
      operationId: exportTransactions
      tags: [Reports]
      summary: Export the whole list as XLSX
      description: Needs the same rights as the list. The log has the filters and the number of rows.
      x-title: [导出交易明细, Export transactions]
      x-rights: []
      x-flags: [regional, logged]
      x-handler: call_export_transactions
      x-arguments: {cursor: '0', limit: null}
      parameters:
        - {$ref: '#/components/parameters/reportStore'}
        - {$ref: '#/components/parameters/reportRegion'}
        - {$ref: '#/components/parameters/transactionFrom'}
        - {$ref: '#/components/parameters/transactionTo'}
        - {$ref: '#/components/parameters/transactionKind'}
        - {$ref: '#/components/parameters/transactionCashier'}
        - {$ref: '#/components/parameters/transactionTender'}
        - {$ref: '#/components/parameters/transactionMin'}
        - {$ref: '#/components/parameters/transactionMax'}
        - {$ref: '#/components/parameters/transactionNumber'}
        - {$ref: '#/components/parameters/transactionAccount'}
        - {$ref: '#/components/parameters/lang'}
      responses:
        '200': {$ref: '#/components/responses/Spreadsheet'}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/transactions/{txn}:
    get:
      operationId: getReceipt
      tags: [Reports]
      summary: Show a transaction's receipt
      description: Needs the right `stores` or `cards`. Each call is logged.
      x-title: [查看小票, View a receipt]
      x-rights: []
      x-flags: [regional, logged]
      x-handler: call_show_transaction
      parameters: [{name: txn, in: path, required: true, schema: {type: string, maxLength: 64}}]
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/TransactionReceipt'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/receipts:
    get:
      operationId: listReceiptRuns
      tags: [Rules]
      summary: Where in the journals the receipts of some days are
      x-rights: [rules]
      x-statement: list_receipt_runs
      x-connection: quick_reader
      parameters: [{$ref: '#/components/parameters/sinceRequired'}, {$ref: '#/components/parameters/until'}]
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/ReceiptRunList'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/receipts/{store}:
    get:
      operationId: listReceipts
      tags: [Rules]
      summary: Read a store's sales and top-ups, to try rules on them
      x-rights: [rules]
      x-handler: call_list_receipts
      parameters:
        - {name: store, in: path, required: true, schema: {type: string, format: store}}
        - {$ref: '#/components/parameters/incarnationRequired'}
        - {$ref: '#/components/parameters/fromRequired'}
        - {$ref: '#/components/parameters/toRequired'}
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/Receipts'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

components:
  parameters:
    transactionFrom:
      name: from
      in: query
      description: The first business day. By default the range has 30 days; with `number` or `account` it is open.
      schema: {type: string, format: date}
    transactionTo:
      name: to
      in: query
      description: The last business day; by default today, or open as `from` is.
      schema: {type: string, format: date}
    transactionKind:
      name: kind
      in: query
      description: Only these kinds, with commas. A kind includes its cancellations.
      schema:
        type: array
        maxItems: 7
        items: {type: string, enum: [sale, refund, top_up, refund_top_up, points_redeemed, cancellation, walk_in]}
      explode: false
    transactionCashier:
      name: cashier
      in: query
      description: The operator that the till has named.
      schema: {type: string, minLength: 1, maxLength: 64}
    transactionTender:
      name: tender
      in: query
      description: One of the tenders.
      schema: {type: string, enum: [stored_value, cash, bank_card, alipay, wechat, unionpay, other]}
    transactionMin:
      name: min_amount
      in: query
      description: In fen, without the sign.
      schema: {type: integer, minimum: 0, format: int64}
    transactionMax:
      name: max_amount
      in: query
      description: In fen, without the sign.
      schema: {type: integer, minimum: 0, format: int64}
    transactionNumber:
      name: number
      in: query
      description: A whole order number or payment reference.
      schema: {type: string, minLength: 1, maxLength: 127, x-max-bytes: 127}
    transactionAccount:
      name: account
      in: query
      description: This account, and those merged with it. Needs the right `cards`.
      schema: {type: string, format: account}
    sinceRequired:
      name: since
      in: query
      required: true
      schema: {type: string, format: date, description: The first business day.}
    until:
      name: until
      in: query
      required: false
      schema: {type: string, format: date, description: The last day.}
    incarnationRequired:
      name: incarnation
      in: query
      required: true
      schema: {type: integer, minimum: 1, description: An incarnation of the store., maximum: 1023}
    fromRequired:
      name: from
      in: query
      required: true
      schema: {type: integer, minimum: 1, description: The first seq., maximum: 4294967295}
    toRequired:
      name: to
      in: query
      required: true
      schema: {type: integer, minimum: 1, description: 'The last seq, at most 511 after `from`.', format: int64}

  schemas:
    Transaction:
      type: object
      required: [txn, at, business_day, store, kind, is_cancellation, order_no, cashier, lane, amount, discount_amount,
        tenders]
      properties:
        txn: {type: string}
        at: {type: string, format: date-time}
        business_day: {type: string, format: date}
        store: {type: string}
        kind:
          type: string
          enum: [sale, refund, top_up, refund_top_up, points_redeemed]
          description: Of the order, also in its cancellation.
        is_cancellation: {type: boolean}
        walk_in: {const: true, description: 'Only in a walk-in sale, its refunds and their cancellations.'}
        pickup_no: {type: integer, description: Only in the sale or redemption of an online order.}
        pickup_at: {type: [string, 'null'], format: date-time, description: Likewise.}
        order_no: {type: string}
        cashier: {type: [string, 'null']}
        cashier_name: {$ref: '#/components/schemas/Text'}
        lane: {type: [integer, 'null']}
        approved_by: {type: string, description: The number of the employee who approved it at a counter.}
        approved_by_name: {$ref: '#/components/schemas/Text'}
        amount:
          type: integer
          description: >-
            Below 0 in a refund. A cancellation has the opposite sign of its order. All other amounts follow this sign.
        package: {type: string, description: 'The package that it sells, uses or refunds.'}
        package_name: {$ref: '#/components/schemas/Text'}
        uses: {type: integer, description: The change of that package's uses.}
        discount_amount: {type: integer, description: Including what points paid.}
        tenders:
          type: array
          items:
            type: object
            properties:
              tender: {type: string}
              amount: {type: integer}
              payment_ref: {type: [string, 'null']}
        account: {type: string, description: Only for a caller with the right `cards`.}
        card_no_masked: {type: string, description: Likewise.}

    Transactions:
      type: object
      required: [items, next, as_of, from, to]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/Transaction'}}
        next: {type: [string, 'null']}
        as_of: {type: string}
        from: {type: [string, 'null']}
        to: {type: [string, 'null']}
        coverage: {$ref: '#/components/schemas/Coverage'}

    TransactionReceipt:
      type: object
      required: [txn, at, business_day, store, kind, is_cancellation, order_no, cashier, lane, amount, discount_amount,
        tenders, lines, discounts, gives, change, related, unseen_count]
      properties:
        txn: {type: string}
        at: {type: string, format: date-time}
        business_day: {type: string, format: date}
        store: {type: string}
        kind:
          type: string
          enum: [sale, refund, top_up, refund_top_up, points_redeemed]
          description: Of the order, also in its cancellation.
        is_cancellation: {type: boolean}
        walk_in: {const: true, description: 'Only in a walk-in sale, its refunds and their cancellations.'}
        pickup_no: {type: integer, description: Only in the sale or redemption of an online order.}
        pickup_at: {type: [string, 'null'], format: date-time, description: Likewise.}
        order_no: {type: string}
        cashier: {type: [string, 'null']}
        cashier_name: {$ref: '#/components/schemas/Text'}
        lane: {type: [integer, 'null']}
        approved_by: {type: string, description: The number of the employee who approved it at a counter.}
        approved_by_name: {$ref: '#/components/schemas/Text'}
        amount:
          type: integer
          description: >-
            Below 0 in a refund. A cancellation has the opposite sign of its order. All other amounts follow this sign.
        package: {type: string, description: 'The package that it sells, uses or refunds.'}
        package_name: {$ref: '#/components/schemas/Text'}
        uses: {type: integer, description: The change of that package's uses.}
        discount_amount: {type: integer, description: Including what points paid.}
        tenders:
          type: array
          items:
            type: object
            properties:
              tender: {type: string}
              amount: {type: integer}
              payment_ref: {type: [string, 'null']}
        lines:
          type: array
          items:
            type: object
            properties:
              line: {type: integer}
              sku: {type: string}
              sku_name: {$ref: '#/components/schemas/Text'}
              category: {type: [string, 'null']}
              category_name: {$ref: '#/components/schemas/Text'}
              qty: {type: integer, description: In thousandths.}
              qty_unit: {type: string, description: Of a weighed line.}
              shelf: {type: integer, description: Only in a sale.}
              included:
                type: integer
                description: 'Only in a sale: the pieces that a membership includes. They are in no amount.'
              is_day_price: {const: true, description: '`shelf` follows from the store''s day price.'}
              catalog_amount:
                type: integer
                description: Only in a counter's sale. It differs from `shelf` after a price change.
              net: {type: integer}
              staff: {type: string, description: The employee of the selling store who is credited with it.}
              second_staff: {type: string, description: The employee who shares that credit.}
              second_staff_name: {$ref: '#/components/schemas/Text'}
              second_percent: {type: integer, description: The share of `second_staff`.}
              staff_name: {$ref: '#/components/schemas/Text'}
        staff: {type: string, description: The employee who is credited with the order.}
        second_staff: {type: string, description: The employee who shares that credit.}
        second_staff_name: {$ref: '#/components/schemas/Text'}
        second_percent: {type: integer, description: The share of `second_staff`.}
        staff_name: {$ref: '#/components/schemas/Text'}
        discounts:
          type: array
          items:
            type: object
            properties:
              rule: {type: string}
              rule_name: {$ref: '#/components/schemas/Text'}
              amount: {type: integer}
        gives:
          type: array
          items:
            type: object
            properties:
              rule: {type: string}
              rule_name: {$ref: '#/components/schemas/Text'}
              bonus: {type: integer}
              points: {type: integer}
        change: {$ref: '#/components/schemas/Amounts', description: What it adds to the account.}
        related:
          type: array
          items: {$ref: '#/components/schemas/Transaction'}
          description: 'The other transactions of the receipt: its order, refunds and cancellations.'
        unseen_count: {type: integer, description: How many of these are in regions that the caller does not see.}
        ambiguous:
          const: true
          description: Another order may have been printed with this `txn`, after a restore of a host or of HQ.
        other_txn: {type: string, description: 'The `txn` that finds that order, if it is known.'}
        account: {type: string, description: Only for a caller with the right `cards`.}
        card_no_masked: {type: string, description: Likewise.}
        reason: {type: string, description: Only for a caller with the right `cards`.}
        membership:
          type: object
          description: What the sale has bought, with the days that it records.
          required: [membership, tier, first_day, last_day]
          properties:
            membership: {type: string, description: The id of its plan.}
            membership_name: {$ref: '#/components/schemas/Text'}
            tier: {type: string}
            tier_name: {$ref: '#/components/schemas/Text'}
            first_day: {type: string, format: date}
            last_day: {type: string, format: date}
        restock: {type: boolean, description: "Only as false: the refund's goods have not returned to stock."}
        redeemed: {type: string, description: The item of a redemption.}
        redeemed_name: {$ref: '#/components/schemas/Text'}

    ReceiptRun:
      type: object
      required: [store, region, incarnation, from, to]
      properties:
        store: {type: string}
        region: {type: [integer, 'null']}
        incarnation: {type: integer}
        from: {type: integer}
        to: {type: integer}

    ReceiptRunList:
      type: object
      required: [items, as_of]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/ReceiptRun'}}
        as_of: {type: string, format: date-time}

    Receipts:
      type: object
      required: [items, as_of]
      properties:
        items: {type: array, items: {type: string, contentEncoding: base64}}
        as_of: {type: string, format: date-time}
