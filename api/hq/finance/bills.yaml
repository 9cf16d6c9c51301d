# Matching channels' bills.
paths:
  /v1/bills:
    get:
      operationId: listBills
      tags: [Finance]
      summary: List the channels' bills
      x-rights: [books]
      x-statement: list_bills
      x-answer: page
      parameters:
        - {name: from, in: query, required: false, schema: {type: string, format: date, default: '1970-01-01'}}
        - {name: to, in: query, required: false, schema: {type: string, format: date, default: '9999-12-31'}}
        - {$ref: '#/components/parameters/limit'}
        - {$ref: '#/components/parameters/cursor'}
      responses:
        '200':
          description: The answer.
          content:
            application/json:
              schema:
                type: object
                required: [items, next, as_of]
                properties:
                  items: {type: array, items: {$ref: '#/components/schemas/Bill'}}
                  next: {type: [string, 'null']}
                  as_of: {type: string, format: date-time}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}
    post:
      operationId: beginBill
      tags: [Finance]
      summary: Announce a bill; then send its lines, and have it matched
      x-title: [开始上传账单, Begin to upload a bill]
      x-rights: [books, propose]
      x-statement: begin_bill
      x-arguments: {is_fetched: false}
      x-connection: finance
      parameters: [{$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [channel, merchant, day, digest, count, amount]
              properties:
                channel: {$ref: '#/components/schemas/Name'}
                merchant: {type: string, minLength: 1, maxLength: 64, pattern: '^[!-~]+$'}
                day: {type: string, format: date}
                day_ends:
                  type: string
                  pattern: ^(00:(0[1-9]|[1-5][0-9])|(0[1-9]|1[0-9]|2[0-3]):[0-5][0-9]|24:00)$
                  description: >-
                    From 00:01 to 24:00, the default. A line with this time or a later one is of the calendar day
                    before.
                  maxLength: 5
                  x-hint: ['须为 00:01 至 24:00 之间的时刻', 'must be a time from 00:01 to 24:00']
                  default: '24:00'
                has_total:
                  type: boolean
                  description: The file states a total that its lines add up to. Only then may two lines be equal.
                  default: false
                digest:
                  type: string
                  minLength: 1
                  maxLength: 64
                  pattern: ^[!-~]+$
                  description: The same for the same lines.
                count: {type: integer, minimum: 0, format: int32}
                amount: {type: integer, minimum: -4000000000000000000, maximum: 4000000000000000000}
              additionalProperties: false
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                required: [id, known]
                properties:
                  id: {type: integer}
                  known: {type: boolean, description: Its lines are here already.}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/bill-files:
    post:
      operationId: readBillFile
      tags: [Finance]
      summary: Split a channel's file into bills, for the calls that take them in
      description: >-
        It changes nothing, and HQ keeps no copy. The body may have 24 MiB. Errors: `file_refused` (400) says what is
        wrong with the file; `file_too_large`, `file_unsafe`, `no_sandbox` (409); `rate_limited` (429) while two other
        conversions run.
      x-title: [读取账单文件, Read a file of bills]
      x-rights: [books, propose]
      x-flags: [reads, upload]
      x-handler: call_convert_file
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [channel, file]
              properties:
                channel: {type: string, minLength: 1, maxLength: 64, pattern: '^[!-~]+$'}
                file:
                  type: string
                  contentEncoding: base64
                  description: The file, which may be packed with gzip or ZIP.
                  maxLength: 25000000
                mapping:
                  type: string
                  maxLength: 65536
                  x-max-bytes: 65536
                  x-multiline: true
                  description: The text of a mapping. Channels other than wechat and alipay need one.
                merchant:
                  type: string
                  minLength: 1
                  maxLength: 64
                  pattern: ^[!-~]+$
                  description: Refuse a file with any other merchant.
                day: {type: string, format: date, description: Refuse a file with any other day.}
              additionalProperties: false
      responses:
        '200':
          description: The answer.
          content:
            application/json:
              schema:
                type: object
                required: [bills]
                properties:
                  bills:
                    type: array
                    items:
                      type: object
                      required: [bill, pages]
                      properties:
                        bill: {type: object, description: The body of `POST /v1/bills`.}
                        pages:
                          type: array
                          items: {type: string}
                          description: The `lines` of each `POST /v1/bills/{bill}/lines`.
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/bills/{bill}/lines:
    post:
      operationId: addBillLines
      tags: [Finance]
      summary: Send some lines of a bill
      x-title: [上传账单明细, Upload a bill’s lines]
      x-rights: [books, propose]
      x-flags: [private]
      x-handler: call_add_bill_lines
      x-arguments: {is_fetched: false}
      parameters: [{$ref: '#/components/parameters/billInPath'}, {$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [lines]
              properties:
                lines:
                  type: string
                  description: >-
                    Each line ends with a newline, and has tabs between: its number in the file, HH:MM:SS in China's
                    time, amount, discount, fee, store, the channel's number, the merchant's, the refund's. A refund's
                    amounts are below 0. The last four are printable ASCII, or empty.
                  maxLength: 1000000
                  x-multiline: true
              additionalProperties: false
      responses:
        '200':
          description: Done.
          content: {application/json: {schema: {type: object, required: [id], properties: {id: {type: integer}}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/bills/{bill}/match:
    post:
      operationId: matchBill
      tags: [Finance]
      summary: Match a bill, or all bills of a file, with the books
      description: >-
        HQ takes all of these bills or none. The answer has their sums. It has `id`, `merchant` and `day` if all bills
        agree in them.
      x-title: [核对账单, Match a bill]
      x-rights: [books, propose]
      x-handler: call_match_bill
      x-arguments: {is_fetched: false}
      parameters: [{$ref: '#/components/parameters/billInPath'}, {$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                with:
                  type: array
                  maxItems: 9999
                  items: {type: integer, minimum: 1, format: int64}
                  description: The ids of the file's other bills.
              additionalProperties: false
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                required: [channel, count, amount, discount, fee, paid, open, results]
                properties:
                  id: {type: integer}
                  channel: {type: string}
                  merchant: {type: string}
                  day: {type: string, format: date}
                  count: {type: integer}
                  amount: {type: integer, description: 'Of the orders, less refunds.'}
                  discount: {type: integer}
                  fee: {type: integer}
                  paid: {type: integer, description: What is left for the merchant.}
                  open: {type: integer, description: Items of these bills that need an explanation.}
                  bills:
                    type: array
                    items: {$ref: '#/components/schemas/Bill'}
                    description: Only if there are several.
                  results:
                    type: array
                    items:
                      type: object
                      required: [result, count, amount]
                      properties:
                        result: {enum: [matched, refund, without_card, paid_not_booked, booked_not_paid, other_amount]}
                        count: {type: integer}
                        amount: {type: integer}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/bills/{bill}/withdrawal:
    post:
      operationId: withdrawBill
      tags: [Finance]
      summary: Forget a bill that should not have been taken, while its month is open
      x-title: [撤回账单, Withdraw a bill]
      x-rights: [books, propose]
      x-statement: withdraw_bill
      x-connection: finance
      parameters: [{$ref: '#/components/parameters/billInPath'}, {$ref: '#/components/parameters/key'}]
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
          description: The answer.
          content:
            application/json:
              schema:
                type: object
                required: [id, channel, merchant, day]
                properties:
                  id: {type: integer}
                  channel: {type: string}
                  merchant: {type: string}
                  day: {type: string, format: date}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/bill-fees:
    get:
      operationId: listBillFees
      tags: [Finance]
      summary: Sum the bills' amounts, discounts and fees for each merchant and store
      x-rights: [books]
      x-statement: list_bill_fees
      x-answer: page
      parameters:
        - {name: from, in: query, required: false, schema: {type: string, format: date, default: '1970-01-01'}}
        - {name: to, in: query, required: false, schema: {type: string, format: date, default: '9999-12-31'}}
        - {$ref: '#/components/parameters/limit'}
        - {$ref: '#/components/parameters/cursor'}
      responses:
        '200':
          description: The answer.
          content:
            application/json:
              schema:
                type: object
                required: [items, next, as_of]
                properties:
                  items:
                    type: array
                    items:
                      type: object
                      required: [channel, merchant, store, count, amount, discount, fee, paid]
                      properties:
                        channel: {type: string}
                        merchant: {type: string}
                        store: {type: [string, 'null'], description: 'Null: the lines name none of our stores.'}
                        count: {type: integer}
                        amount: {type: integer}
                        discount: {type: integer}
                        fee: {type: integer}
                        paid: {type: integer}
                  next: {type: [string, 'null']}
                  as_of: {type: string, format: date-time}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/bill-items:
    get:
      operationId: listBillItems
      tags: [Finance]
      summary: List what differs between bills and books
      x-rights: [books]
      x-statement: list_bill_items
      x-answer: page
      parameters:
        - {name: state, in: query, required: false, schema: {type: string, enum: [open, all], default: open}}
        - {name: from, in: query, required: false, schema: {type: string, format: date, default: '1970-01-01'}}
        - {name: to, in: query, required: false, schema: {type: string, format: date, default: '9999-12-31'}}
        - {$ref: '#/components/parameters/limit'}
        - {$ref: '#/components/parameters/cursor'}
      responses:
        '200':
          description: The answer.
          content:
            application/json:
              schema:
                type: object
                required: [items, next, as_of]
                properties:
                  items: {type: array, items: {$ref: '#/components/schemas/BillItem'}}
                  next: {type: [string, 'null']}
                  as_of: {type: string, format: date-time}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/bill-items/{item}/explanation:
    post:
      operationId: explainBillItem
      tags: [Finance]
      summary: Say why an item is as it is
      description: >-
        403 `own_refund_item`: under dual approval, the user who has marked a refund as paid by hand, or declined it,
        cannot explain its item.
      x-title: [说明账单差异, Explain a bill’s difference]
      x-rights: [books, propose]
      x-handler: call_explain_bill_item
      parameters:
        - {name: item, in: path, required: true, schema: {type: string, maxLength: 64}}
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
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/BillItem'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

components:
  schemas:
    Bill:
      type: object
      required: [id, channel, merchant, day, count, amount, discount, fee, paid]
      properties:
        id: {type: integer}
        channel: {type: string}
        merchant: {type: string}
        day: {type: string, format: date}
        is_fetched: {type: boolean, description: 'trib-crm has fetched it, and no upload has replaced it.'}
        count: {type: integer}
        amount: {type: integer, description: 'Of the orders, less refunds.'}
        discount: {type: integer}
        fee: {type: integer}
        paid: {type: integer, description: What is left for the merchant.}

    BillItem:
      type: object
      required: [item, day, channel, merchant, result, because, store, at, order_no, channel_no, billed, books, perhaps,
        reason, by]
      properties:
        item: {type: string}
        day: {type: string, format: date}
        channel: {type: string}
        merchant: {type: string}
        result: {enum: [paid_not_booked, booked_not_paid, other_amount, no_bill, fetched_differs]}
        because:
          enum: [paid_twice, other_tender, in_till_list, order_in_books, top_up_number, renewal_number, store_payment,
            refund_not_booked, not_fetched, not_ready, gateway_refuses, gateway_unreachable, file_damaged, null]
        detail:
          type: [string, 'null']
          description: >-
            `no_bill`: the gateway's own answer. `fetched_differs`: how many lines only one of the two bills has; the
            item names the first, and `billed` is the upload's surplus.
        store: {type: [string, 'null']}
        at: {type: [string, 'null'], format: date-time}
        order_no: {type: [string, 'null']}
        channel_no: {type: [string, 'null']}
        billed: {type: [integer, 'null']}
        books: {type: [integer, 'null']}
        perhaps: {type: [string, 'null'], description: A line of the same amount and time.}
        reason: {type: [string, 'null'], description: Its explanation.}
        by: {type: [string, 'null']}
