# Importing an old system's cards.
paths:
  /v1/import-files:
    post:
      operationId: readImportFile
      tags: [Cards]
      summary: Read an old system's export of cards, for the calls that import them
      description: >-
        It changes nothing, and HQ keeps no copy. With any problem, nothing may be imported. The limits and errors are
        those of `POST /v1/bill-files`.
      x-title: [读取旧系统的导出文件, Read an old system’s export]
      x-rights: [books, cards, approve]
      x-flags: [reads, upload]
      x-handler: call_read_import_file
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
                  description: CSV or XLSX, which may be packed.
                  maxLength: 25000000
                mapping:
                  type: string
                  maxLength: 1000000
                  x-multiline: true
                  description: The text of a mapping. Without it, HQ proposes one.
                language:
                  type: string
                  enum: [zh, en]
                  description: Of the problems and warnings. Without it, English.
              additionalProperties: false
      responses:
        '200':
          description: The answer.
          content:
            application/json:
              schema:
                type: object
                required: [mapping, headings, notes, problems, warnings, duplicates, cards]
                properties:
                  mapping: {type: object, description: 'As it was applied, with each name that the file has.'}
                  headings: {type: array, items: {type: string}}
                  notes: {type: array, items: {type: string}, description: About columns that are ignored.}
                  is_ambiguous:
                    type: boolean
                    description: HQ has guessed a column, so the user must check the mapping.
                  null_count:
                    type: integer
                    description: Cells of money that have a word such as `null`. They are read as 0.
                  problems:
                    type: array
                    items: {type: object}
                    description: The first 10,000, with `line`, `column` and `problem`.
                  warnings: {type: array, items: {type: object}, description: 'The same, with `warning`.'}
                  duplicates:
                    type: array
                    items: {type: object}
                    description: Each `line` that has the `same_phone_as` another.
                  cards:
                    type: array
                    items:
                      type: object
                      required: [line, is_marked, row]
                      properties:
                        line: {type: integer}
                        is_marked:
                          type: boolean
                          description: The card is not active, and the mapping does not say what to do.
                        row: {type: object, description: One of the `rows` of `POST /v1/imports`.}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/import-permits:
    post:
      operationId: permitImport
      tags: [Cards]
      summary: Ask whether one may take over so much; pages beyond it get `needs_approval`
      x-title: [申请导入, Ask for an import permit]
      x-rights: [books, cards, approve]
      x-handler: call_permit_import
      parameters: [{$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [reason, amount, points, cards, largest]
              properties:
                reason: {$ref: '#/components/schemas/Reason'}
                store: {type: string, minLength: 1, maxLength: 15, pattern: '^[!-~]+$'}
                amount:
                  type: integer
                  description: Principal and bonus, in fen.
                  minimum: 0
                  maximum: 2251799813685248
                points: {type: integer, minimum: 0, maximum: 2251799813685248}
                cards:
                  type: integer
                  description: How many cards are taken over with their money.
                  minimum: 0
                  maximum: 2251799813685248
                blocked:
                  type: integer
                  description: >-
                    How many cards are blocked, including those whose money stays in the old system. Default: 0.
                  minimum: 0
                  maximum: 2251799813685248
                unblocked:
                  type: integer
                  description: 'How many cards that an earlier export has blocked are unblocked. Default: 0.'
                  minimum: 0
                  maximum: 2251799813685248
                new_phones:
                  type: integer
                  description: >-
                    How many of these cards get another phone number than an earlier export gave them, or none. Default:
                    0.
                  minimum: 0
                  maximum: 2251799813685248
                packages: {type: array, items: {$ref: '#/components/schemas/ImportPackageSums'}, maxItems: 5000}
                largest:
                  type: integer
                  description: The most principal and bonus on one card, in fen.
                  minimum: 0
                  maximum: 2251799813685248
              additionalProperties: false
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Nothing'}}}}
        '202':
          description: Another user must approve. Then make this call again within a day.
          content: {application/json: {schema: {$ref: '#/components/schemas/Proposal'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/imports:
    post:
      operationId: importCards
      tags: [Cards]
      summary: Take over a page of the old system's cards or packages, each once
      description: >-
        A call has either `rows` or `packages`. A package comes once for each card and `ref`, and only after its card's
        money. The row that brings a card's money replaces the member, tier and account type of earlier rows, except
        what was edited here since.
      x-title: [导入旧系统的卡, Import cards]
      x-rights: [books, cards, approve]
      x-flags: [private]
      x-handler: call_import
      parameters: [{$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [reason]
              properties:
                reason: {$ref: '#/components/schemas/Reason'}
                rows: {type: array, items: {$ref: '#/components/schemas/ImportRow'}, minItems: 1, maxItems: 250}
                packages: {type: array, items: {$ref: '#/components/schemas/ImportPackage'}, minItems: 1, maxItems: 250}
                store:
                  type: string
                  minLength: 1
                  maxLength: 15
                  x-max-bytes: 15
                  description: 'Whose money moves now; absent: that of all.'
                dry_run: {type: boolean}
                again: {type: boolean, description: 'Also take cards that went back: the export is newer than that.'}
              additionalProperties: false
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/ImportedList'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/imports/{store}:
    get:
      operationId: showImport
      tags: [Cards]
      summary: How far a store's cards are
      x-rights: [cards]
      x-statement: show_import
      parameters: [{$ref: '#/components/parameters/storeInPath'}]
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/ImportState'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/imports/{store}/back:
    post:
      operationId: sendBack
      tags: [Cards]
      summary: Send the money and the packages of a store's cards back to the old system
      x-title: [把卡转回旧系统, Send cards back to the old system]
      x-rights: [books, cards, approve]
      x-handler: call_send_back
      parameters: [{$ref: '#/components/parameters/storeInPath'}, {$ref: '#/components/parameters/key'}]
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
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/ImportState'}}}}
        '202':
          description: Another user must approve. Then make this call again within a day.
          content: {application/json: {schema: {$ref: '#/components/schemas/Proposal'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

components:
  schemas:
    ImportPackage:
      type: object
      description: >-
        HQ issues only the remainder. Its principal is `paid` × `uses_left` / `uses`, rounded up. A use is worth the
        package's `list`, or more if the principal is more.
      required: [card_no, package, uses, uses_left, paid]
      properties:
        card_no: {type: string, minLength: 1, maxLength: 64, pattern: '^[!-~]+$', description: As in the card's row.}
        package:
          type: string
          minLength: 1
          maxLength: 128
          x-max-bytes: 128
          description: Its id in the rules in force, or a name that only it has.
        ref:
          type: string
          minLength: 1
          maxLength: 128
          x-max-bytes: 128
          description: "The old system's id of this package, up to 128 bytes. Default: `package`."
        uses: {type: integer, minimum: 0, maximum: 10000}
        uses_left: {type: integer, minimum: 0, maximum: 10000}
        paid: {type: integer, minimum: 0, maximum: 500000000000, description: 'For all uses, in fen.'}
        last_day: {type: string, format: date, description: 'Absent: it has none.'}
        store:
          type: string
          minLength: 1
          maxLength: 15
          x-max-bytes: 15
          description: 'Only in a dry run: assume that the card is taken over for this store first.'
      additionalProperties: false

    ImportRemainder:
      type: object
      required: [uses, principal]
      properties:
        uses: {type: integer}
        principal: {type: integer, description: In fen.}
        bonus: {type: integer, description: In fen.}

    ImportRow:
      type: object
      required: [card_no]
      properties:
        card_no:
          type: string
          minLength: 1
          maxLength: 64
          pattern: ^[!-~]+$
          description: One that is a phone number is replaced by a random one.
        store:
          type: string
          minLength: 1
          maxLength: 15
          x-max-bytes: 15
          description: 'That took the money; absent: HQ.'
        principal: {type: integer, minimum: 0, maximum: 500000000000, description: In fen.}
        bonus: {type: integer, minimum: 0, maximum: 500000000000, description: In fen.}
        points: {type: integer, minimum: 0, maximum: 1000000000000}
        bonus_expires: {type: string, format: date}
        account_type: {type: string, minLength: 1, maxLength: 31, x-max-bytes: 31}
        tier: {type: string, minLength: 1, maxLength: 31, x-max-bytes: 31}
        tier_until: {type: string, format: date, description: 'Absent: in a year.'}
        last_used: {type: string, format: date}
        had_password: {type: boolean}
        blocked:
          type: boolean
          description: >-
            Block the card, unless its money has moved before. False, in the row that brings the money, ends an earlier
            row's block. Absent: that block stays.
        member:
          type: object
          properties:
            name: {$ref: '#/components/schemas/MemberName'}
            phone: {$ref: '#/components/schemas/MemberPhone'}
            birthday: {$ref: '#/components/schemas/MemberDay'}
            guardian: {$ref: '#/components/schemas/MemberName'}
            consent: {$ref: '#/components/schemas/NewConsent'}
          additionalProperties: false
      additionalProperties: false

    ImportState:
      type: object
      required: [store, cards, waiting, taken, back, to_prefund, pending, held_by]
      properties:
        store: {type: string}
        cards: {type: integer}
        waiting: {type: integer}
        taken: {type: integer}
        back: {type: integer}
        to_prefund: {type: integer, description: Cards and packages that have yet to be granted to the store.}
        packages: {type: integer, description: 'How many were taken over, and did not go back.'}
        small_changes: {type: [integer, 'null'], description: "The store's standing quota, in fen. Null: no limit."}
        card_changes: {type: [integer, 'null'], description: "The store's standing quota. Null: no limit."}
        pending: {type: integer, description: Steps that HQ has yet to take.}
        held_by: {type: array, items: {$ref: '#/components/schemas/Held'}, description: What has yet to go back.}

    Imported:
      type: object
      required: [state]
      properties:
        state:
          type: string
          enum: [taken, known, same, changed, back, skipped, refused]
          description: >-
            `known`: its money is still in the old system. `same`, `changed`: it was taken over before. `skipped`: a
            package without uses left.
        why:
          type: string
          enum: [unknown_store, unknown_tier, unknown_account_type, twice, mistyped, still_held, linked, unsettled,
            unknown_card, unknown_package, uses_left_above_uses]
        store: {type: string, description: "Of a package: its card's store."}
        package: {type: string, description: 'Of a package: its id.'}
        remainder: {$ref: '#/components/schemas/ImportRemainder', description: 'Of a package: by this row.'}
        imported:
          $ref: '#/components/schemas/ImportRemainder'
          description: 'Of a package that was taken over before: as it was then.'
        packages:
          type: array
          description: Of a card that went back.
          items:
            type: object
            required: [ref, package, uses, uses_left, principal, last_day, uses_held]
            properties:
              ref:
                type: [string, 'null']
                description: "Null: it was sold here. `{card}` stands for the card's number."
              package: {type: string}
              uses: {type: integer, description: That were taken over.}
              uses_left: {type: integer, description: That went back.}
              principal: {type: integer, description: 'That went back, in fen.'}
              last_day: {type: [string, 'null'], format: date}
              uses_held: {type: integer, description: That have yet to go back.}
        account: {type: string}
        gets_blocked: {type: boolean, description: The row blocks a card that was active.}
        gets_unblocked:
          type: boolean
          description: The row brings the card's money, and ends the block of an earlier export.
        has_new_phone:
          type: boolean
          description: The row brings the card's money, and changes or removes the phone number of an earlier export.
        first_pin:
          type: string
          enum: [till, support]
          description: >-
            In a dry run: the card will need a first PIN. A till can set it if the balance is at most `replace_limit`.
        small_changes:
          type: integer
          description: "With `first_pin` `till`: what that PIN counts against the store's quota, in fen."
        taken: {$ref: '#/components/schemas/Amounts'}
        returned: {$ref: '#/components/schemas/Amounts'}
        held_by: {type: array, items: {$ref: '#/components/schemas/Held'}}

    ImportedList:
      type: object
      required: [items, as_of]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/Imported'}}
        as_of: {type: string, format: date-time}
