# Stores' journals, and the proofs of the books.
paths:
  /v1/journal/{store}:
    get:
      operationId: listEntries
      tags: [Books]
      summary: Show a store's journal
      x-rights: [books]
      x-handler: call_list_journal
      parameters:
        - {$ref: '#/components/parameters/storeInPath'}
        - {$ref: '#/components/parameters/from'}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 100}}
        - {$ref: '#/components/parameters/incarnation'}
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/EntryList'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/journal/{store}/verify:
    post:
      operationId: verifyJournal
      tags: [Books]
      summary: Verify a journal's hashes and signatures
      x-title: [校验流水账, Verify a journal]
      x-rights: [books]
      x-flags: [reads]
      x-handler: call_verify_journal
      parameters:
        - {name: store, in: path, required: true, schema: {type: string, description: A store's code., format: store}}
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Verified'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/books/check:
    post:
      operationId: checkBooks
      tags: [Books]
      summary: Recompute the books from the journals
      x-title: [账目核对, Check the books]
      x-rights: [books]
      x-flags: [without_books, reads]
      x-handler: call_check_books
      requestBody:
        required: false
        content:
          application/json:
            schema:
              type: object
              properties:
                full: {type: boolean, description: 'Begin at the first entry, and not at the last proof.'}
                wait_s: {type: integer, minimum: 0, maximum: 3600, description: Answer 202 if it takes longer.}
              additionalProperties: false
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Proof'}}}}
        '202':
          description: It still runs.
          content: {application/json: {schema: {$ref: '#/components/schemas/Progress'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/books/checks:
    get:
      operationId: getChecks
      tags: [Books]
      summary: The last result of the books check, and the check that is running
      x-rights: [books]
      x-flags: [without_books]
      x-handler: call_show_checks
      responses:
        '200':
          description: The answer.
          content:
            application/json:
              schema:
                type: object
                required: [as_of, last, running, has_failed]
                properties:
                  as_of: {type: string, format: date-time}
                  last:
                    type: [object, 'null']
                    required: [at, result]
                    properties:
                      at: {type: string, format: date-time}
                      result: {$ref: '#/components/schemas/Proof'}
                  running: {oneOf: [{$ref: '#/components/schemas/Progress'}, {type: 'null'}]}
                  has_failed:
                    type: boolean
                    description: The newest check since HQ started did not finish; HQ's log says why.
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/books/checks/{id}:
    get:
      operationId: getCheck
      tags: [Books]
      summary: Show the progress or the result of the newest check
      x-rights: [books]
      x-flags: [without_books]
      x-handler: call_show_check
      parameters: [{$ref: '#/components/parameters/idInPath'}]
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Proof'}}}}
        '202':
          description: It still runs.
          content: {application/json: {schema: {$ref: '#/components/schemas/Progress'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

components:
  parameters:
    from:
      name: from
      in: query
      required: false
      schema: {type: integer, minimum: 1, description: The first seq., maximum: 9007199254740991, default: 1}
    incarnation:
      name: incarnation
      in: query
      required: false
      schema: {type: integer, minimum: 1, description: An incarnation of the store., maximum: 1023}

  schemas:
    Difference:
      type: object
      required: [check, cell, expected, found]
      properties:
        check: {type: string}
        cell: {type: string}
        expected: {type: string}
        found: {type: string}

    Entry:
      type: object
      required: [incarnation, seq, kind, at, business_day, account, order_no, operator, amount, head, quarantined]
      properties:
        incarnation: {type: integer}
        seq: {type: integer}
        kind: {type: string}
        at: {type: [string, 'null'], format: date-time}
        business_day: {type: [string, 'null'], format: date}
        account: {type: [string, 'null']}
        order_no: {type: [string, 'null']}
        order_lane: {type: integer}
        order_day: {type: string, format: date}
        operator: {type: [string, 'null']}
        amount: {type: [integer, 'null']}
        head: {type: string}
        quarantined: {type: [string, 'null']}

    EntryList:
      type: object
      required: [items, as_of]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/Entry'}}
        as_of: {type: string, format: date-time}

    Progress:
      type: object
      required: [check, entries_read, entries_to_read]
      properties:
        check: {type: integer}
        entries_read: {type: integer}
        entries_to_read: {type: integer}

    Proof:
      type: object
      required: [difference, stores, entries, accounts, unsigned, seconds, differences]
      properties:
        difference: {type: integer}
        stores: {type: integer}
        entries: {type: integer}
        accounts: {type: integer}
        unsigned:
          type: integer
          description: >-
            Booked entries that no signature of their store covers yet, because their batch is booked only in part.
        seconds: {type: number}
        entries_read: {type: integer, description: By this proof; the others were proven before.}
        rules_read: {type: integer, description: How many versions of the rules it has read and compiled.}
        as_of: {type: string, format: date-time, description: The check covers all that was booked before this time.}
        server: {type: string, enum: [replica], description: Absent if the check has read the primary.}
        full_because:
          type: string
          enum: [asked, no_proof, restored, store_closed, pin_changed, logs_differ, rows_changed]
          description: Why it began at the first entry; absent if it did not.
        differences: {type: array, items: {$ref: '#/components/schemas/Difference'}}

    Verified:
      type: object
      required: [store, entries, ok, differences]
      properties:
        store: {type: string}
        entries: {type: integer}
        ok: {type: boolean}
        differences: {type: array, items: {$ref: '#/components/schemas/Difference'}}
