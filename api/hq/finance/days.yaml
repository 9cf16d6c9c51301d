# Checking each store's business day.
paths:
  /v1/days:
    get:
      operationId: listDays
      tags: [Finance]
      summary: List the days of each store
      x-rights: [stores]
      x-flags: [regional]
      x-statement: list_days
      parameters:
        - name: from
          in: query
          required: false
          schema: {type: string, format: date, description: 'Default: two weeks before `to`; with state=open a year.'}
        - {name: to, in: query, required: false, schema: {type: string, format: date}}
        - {$ref: '#/components/parameters/reportStore'}
        - name: state
          in: query
          required: false
          schema: {type: string, enum: [open, all], default: all, description: '`open`: late, incomplete or differs.'}
        - {$ref: '#/components/parameters/limit'}
        - {$ref: '#/components/parameters/storeCursor'}
        - {$ref: '#/components/parameters/storeSearch'}
        - {$ref: '#/components/parameters/attention'}
      responses:
        '200': {description: The answer., content: {application/json: {schema: {$ref: '#/components/schemas/DayList'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/days/{store}/{day}:
    get:
      operationId: showDay
      tags: [Finance]
      summary: Show a day, and the orders that differ
      x-rights: [stores]
      x-flags: [regional]
      x-statement: show_day
      parameters:
        - {$ref: '#/components/parameters/storeInPath'}
        - {name: day, in: path, required: true, schema: {type: string, format: date}}
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/DayInFull'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/days/{store}/{day}/explanation:
    post:
      operationId: explainDay
      tags: [Finance]
      summary: Say why a day differs
      x-title: [说明日结差异, Explain a day’s difference]
      x-rights: [books, propose]
      x-handler: call_explain_day
      parameters:
        - {$ref: '#/components/parameters/storeInPath'}
        - {name: day, in: path, required: true, schema: {type: string, format: date}}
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
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/DayInFull'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/days/{store}/{day}/comparison:
    post:
      operationId: compareDay
      tags: [Finance]
      summary: Compare a day with the till system's list of orders
      description: The body may have 4 MiB, if the request has a `Content-Length`.
      x-title: [核对收银机订单, Compare a day with the tills’ orders]
      x-rights: [books, propose]
      x-flags: [list]
      x-handler: call_compare_day
      parameters:
        - {$ref: '#/components/parameters/storeInPath'}
        - {name: day, in: path, required: true, schema: {type: string, format: date}}
        - {$ref: '#/components/parameters/key'}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [orders]
              properties:
                orders:
                  type: array
                  items:
                    type: object
                    required: [verb, order_no, amount]
                    properties:
                      verb: {enum: [sale, top_up, refund, redemption], type: string}
                      order_no: {type: string, minLength: 1, maxLength: 64, pattern: '^[!-~]+$'}
                      lane: {type: integer, minimum: 1, description: Where numbers start anew each day., maximum: 9999}
                      day:
                        type: string
                        format: date
                        description: 'For which that lane counted the number; default: this day.'
                      amount: {type: integer, minimum: 0, maximum: 1000000000000}
                    additionalProperties: false
                  maxItems: 20000
              additionalProperties: false
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/DayInFull'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/till-lists:
    post:
      operationId: readTillList
      tags: [Finance]
      summary: Read a till system's list of orders
      description: >-
        It changes nothing, and HQ keeps no copy. The body may have 24 MiB. Errors: `file_refused` (400) says what is
        wrong with the file; `file_too_large`, `file_unsafe`, `no_sandbox` (409); `rate_limited` (429) while two other
        conversions run.
      x-title: [读取收银机订单文件, Read a file of the tills’ orders]
      x-rights: [books, propose]
      x-flags: [reads, upload]
      x-handler: call_convert_file
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [file]
              properties:
                file:
                  type: string
                  contentEncoding: base64
                  description: The file, which may be packed with gzip or ZIP.
                  maxLength: 25000000
              additionalProperties: false
      responses:
        '200':
          description: The answer.
          content:
            application/json:
              schema:
                type: object
                required: [orders]
                properties:
                  orders:
                    type: array
                    items: {type: object}
                    description: As `POST /v1/days/{store}/{day}/comparison` takes them.
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

components:
  schemas:
    DayList:
      type: object
      required: [as_of, from, to, items, next]
      properties:
        as_of: {type: string, format: date-time}
        from: {type: string, format: date}
        to: {type: string, format: date}
        items:
          type: array
          items:
            type: object
            required: [store, days]
            properties:
              store: {type: string}
              days:
                type: array
                items:
                  type: object
                  required: [day, state, books, tills, difference, sales, top_ups, refunds, closed_by, closed_at,
                    operator, offline_since, till]
                  properties:
                    day: {type: string, format: date}
                    state: {enum: [open, late, incomplete, differs, explained, matched]}
                    books: {type: integer, description: 'Stored value spent, less refunds.'}
                    tills: {type: [integer, 'null'], description: 'The same by the tills, if they gave it.'}
                    difference: {type: [integer, 'null'], description: Books less tills.}
                    sales: {type: integer}
                    top_ups: {type: integer}
                    refunds: {type: integer, description: What this store's tills have refunded.}
                    closed_by: {enum: [store, hq, null]}
                    closed_at: {type: [string, 'null'], format: date-time}
                    operator: {type: [string, 'null']}
                    operator_name: {type: [string, 'null']}
                    offline_since:
                      type: [string, 'null']
                      format: date-time
                      description: The day is not closed, and the store was last heard then.
                    till: {enum: [list, totals, nothing], description: What the till gave to compare.}
        next: {type: [string, 'null']}

    DayInFull:
      type: object
      required: [as_of, store, day, state, books, tills, difference, sales, top_ups, refunds, closed_by, closed_at,
        operator, offline_since, till, quarantined, lacks_host, left_out, explanation, orders]
      properties:
        as_of: {type: string, format: date-time}
        store: {type: string}
        day: {type: string, format: date}
        state: {enum: [open, late, incomplete, differs, explained, matched]}
        books: {type: integer, description: 'Stored value spent, less refunds.'}
        tills: {type: [integer, 'null'], description: 'The same by the tills, if they gave it.'}
        difference: {type: [integer, 'null'], description: Books less tills.}
        sales: {type: integer}
        top_ups: {type: integer}
        refunds: {type: integer, description: What this store's tills have refunded.}
        closed_by: {enum: [store, hq, null]}
        closed_at: {type: [string, 'null'], format: date-time}
        operator: {type: [string, 'null']}
        operator_name: {type: [string, 'null']}
        offline_since:
          type: [string, 'null']
          format: date-time
          description: The day is not closed, and the store was last heard then.
        till: {enum: [list, totals, nothing], description: What the till gave to compare.}
        quarantined: {type: integer, description: Entries of the day that wait in quarantine.}
        lacks_host: {type: boolean, description: A replaced host may have entries of the day.}
        left_out: {type: integer, description: 'Orders that differ too, but had no room in the seal.'}
        explanation:
          type: [object, 'null']
          required: [text, by, at]
          properties:
            text: {type: string}
            by: {type: string}
            at: {type: string, format: date-time}
        orders:
          type: array
          items:
            type: object
            required: [verb, order_no, lane, at, books, tills, difference, finding, why]
            properties:
              verb: {enum: [sale, top_up, refund, redemption]}
              order_no: {type: string}
              lane: {type: [integer, 'null']}
              at: {type: [string, 'null'], format: date-time}
              books: {type: [integer, 'null']}
              tills: {type: [integer, 'null']}
              difference: {type: [integer, 'null']}
              finding:
                enum: [not_in_tills, not_in_books, other_amount, cancelled, other_day, booked_later, unanswered,
                  other_host, same_amount]
                description: The last two are only suspects.
              why: {type: object, required: [zh, en], properties: {zh: {type: string}, en: {type: string}}}
