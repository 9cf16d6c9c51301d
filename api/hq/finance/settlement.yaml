# Closed months, and who owes whom.
paths:
  /v1/periods:
    get:
      operationId: listPeriods
      tags: [Books]
      summary: List the months
      x-rights: [books]
      x-statement: list_periods
      responses:
        '200': {description: The answer., content: {application/json: {schema: {$ref: '#/components/schemas/Periods'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/periods/{month}:
    get:
      operationId: getPeriod
      tags: [Books]
      summary: Show what is missing in a month, and what came into it from closed ones
      x-rights: [books]
      x-statement: period
      parameters: [{$ref: '#/components/parameters/monthInPath'}]
      responses:
        '200': {description: The answer., content: {application/json: {schema: {$ref: '#/components/schemas/Period'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/settlements:
    get:
      operationId: listSettlements
      tags: [Books]
      summary: List the months of the settlement
      description: Needs the right `books`, or the role `franchisee`.
      x-rights: []
      x-flags: [regional]
      x-handler: call_list_settlements
      responses:
        '200': {description: The answer., content: {application/json: {schema: {$ref: '#/components/schemas/Periods'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/settlements/{month}:
    get:
      operationId: getSettlement
      tags: [Books]
      summary: Show who owes whom for a month
      x-rights: [books]
      x-statement: settlement
      parameters: [{$ref: '#/components/parameters/monthInPath'}]
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/Settlement'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/settlements/{month}/debts:
    get:
      operationId: listDebts
      tags: [Books]
      summary: List the payments that settle a month
      x-rights: [books]
      x-statement: list_debts
      parameters:
        - {$ref: '#/components/parameters/monthInPath'}
        - name: by
          in: query
          description: Between whom; legal entities by default.
          schema: {type: string, enum: [entity, store], default: entity}
        - name: method
          in: query
          description: Netted for each pair by default.
          schema: {type: string, enum: [netted, pool], default: netted}
      responses:
        '200': {description: The answer., content: {application/json: {schema: {$ref: '#/components/schemas/Debts'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/settlements/{month}/lines:
    get:
      operationId: listStatementLines
      tags: [Books]
      summary: List one party's part of the settlement, entry by entry
      description: >-
        Needs the right `books`. A franchisee gets their own party, with an empty `other_store` and `txn` for the stores
        of others.
      x-rights: []
      x-flags: [costly, regional]
      x-handler: call_list_statement
      parameters:
        - {$ref: '#/components/parameters/monthInPath'}
        - name: entity
          in: query
          description: The party, if it is a legal entity.
          schema: {type: string, maxLength: 256}
        - {name: store, in: query, description: 'The party, if it is one store.', schema: {type: string, format: store}}
        - name: cursor
          in: query
          description: '`next` of the page before. A page may be empty although more follow.'
          schema:
            type: string
            maxLength: 28
            pattern: ^(0|[0-9]{1,7}[.][0-9]{1,4}[.][0-9]{1,15})$
            x-hint: [须为上一页的 next, must be `next` of the page before]
            default: '0'
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/StatementLines'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

components:
  schemas:
    Blocker:
      type: object
      required: [kind, text]
      properties:
        kind: {type: string}
        store: {type: [string, 'null']}
        business_day: {type: [string, 'null'], format: date}
        count: {type: [integer, 'null']}
        text: {type: object, required: [zh, en], properties: {zh: {type: string}, en: {type: string}}}

    Debts:
      type: object
      required: [period, state, next, items]
      properties:
        period: {type: string}
        state: {type: string, enum: [open, closing, closed]}
        next: {type: 'null'}
        items:
          type: array
          items:
            type: object
            required: [owes, is_owed, amount, bonus]
            properties:
              debtor: {type: string}
              creditor: {type: string}
              party: {type: string}
              owes: {type: integer, description: Fen before netting.}
              is_owed: {type: integer, description: The same in the other direction.}
              amount: {type: integer, description: 'Fen that the debtor pays, or that the party pays into the pool.'}
              bonus: {type: integer, description: The part of that which is for bonuses and discounts.}

    MonthCoverage:
      type: [object, 'null']
      required: [stores, complete, behind]
      properties:
        stores: {type: integer}
        complete: {type: integer}
        behind:
          type: array
          description: At most 1,000 of them; offline stores are preferred.
          items:
            type: object
            required: [store, name, since]
            properties:
              store: {type: string}
              name: {type: object, required: [zh, en], properties: {zh: {type: string}, en: {type: string}}}
              state: {type: string}
              since: {type: [string, 'null'], format: date-time}
              offline_relay: {$ref: '#/components/schemas/OfflineRelay'}

    Period:
      type: object
      required: [period, state, as_of, closed, blockers, carried]
      properties:
        period: {type: string}
        state: {type: string, enum: [open, closing, closed]}
        as_of: {type: string, format: date-time, description: 'Of a closed month: when it was closed.'}
        closed:
          type: [object, 'null']
          required: [at, by, approved_by, reason, hash]
          properties:
            at: {type: string, format: date-time}
            by: {type: string}
            approved_by: {type: string}
            reason: {type: string}
            hash: {type: [string, 'null']}
        blockers: {type: array, items: {$ref: '#/components/schemas/Blocker'}}
        coverage: {$ref: '#/components/schemas/MonthCoverage'}
        carried:
          type: array
          items:
            type: object
            required: [store, business_day, kind, count, amount]
            properties:
              store: {type: string}
              business_day: {type: string, format: date}
              kind: {type: string}
              count: {type: integer}
              amount: {type: integer}

    Periods:
      type: object
      required: [as_of, next, items]
      properties:
        as_of: {type: string, format: date-time}
        next: {type: 'null'}
        items:
          type: array
          items:
            type: object
            required: [period, state, closed_at, by, approved_by, reason]
            properties:
              period: {type: string}
              state: {type: string, enum: [open, closing, closed]}
              closed_at: {type: [string, 'null'], format: date-time}
              by: {type: [string, 'null']}
              approved_by: {type: [string, 'null']}
              reason: {type: [string, 'null']}

    Settlement:
      type: object
      required: [period, state, as_of, closed, blockers, coverage, stores, entities, cells, prepaid]
      properties:
        prepaid:
          type: array
          description: Each store's online orders that were paid by the month's end, but are due after it, less refunds.
          items:
            type: object
            required: [store, amount]
            properties: {store: {type: string}, amount: {type: integer}}
        period: {type: string}
        state: {type: string, enum: [open, closing, closed]}
        as_of: {type: string, format: date-time, description: 'Of a closed month: when it was closed.'}
        closed:
          type: [object, 'null']
          required: [at, by, approved_by, reason, hash]
          properties:
            at: {type: string, format: date-time}
            by: {type: string}
            approved_by: {type: string}
            reason: {type: string}
            hash: {type: [string, 'null']}
        blockers: {type: array, items: {$ref: '#/components/schemas/Blocker'}}
        coverage: {$ref: '#/components/schemas/MonthCoverage'}
        stores:
          type: array
          items:
            type: object
            required: [store, name, entity]
            properties:
              store: {type: string}
              name: {type: object, required: [zh, en], properties: {zh: {type: string}, en: {type: string}}}
              entity: {type: object, required: [zh, en], properties: {zh: {type: string}, en: {type: string}}}
        entities:
          type: array
          items:
            type: object
            required: [debtor, creditor, owes, is_owed, net, bonus]
            properties:
              debtor:
                type: object
                required: [id, name]
                properties:
                  id: {type: string}
                  name: {type: object, required: [zh, en], properties: {zh: {type: string}, en: {type: string}}}
              creditor:
                type: object
                required: [id, name]
                properties:
                  id: {type: string}
                  name: {type: object, required: [zh, en], properties: {zh: {type: string}, en: {type: string}}}
              owes: {type: integer, description: Fen before netting.}
              is_owed: {type: integer, description: The same in the other direction.}
              net: {type: integer, description: Fen that the debtor pays.}
              bonus: {type: integer, description: The part of that which is for bonuses and discounts.}
        cells:
          type: array
          items:
            type: object
            required: [debtor, creditor, principal, bonus]
            properties:
              debtor: {type: string}
              creditor: {type: string}
              principal: {type: integer}
              bonus: {type: integer}

    StatementLines:
      type: object
      required: [next, items]
      properties:
        next: {type: [string, 'null']}
        items:
          type: array
          items:
            type: object
            required: [store, other_store, other_entity, business_day, posting_day, carried, at, kind, order_no, txn,
              principal, bonus, amount]
            properties:
              store: {type: string}
              other_store: {type: string}
              other_entity: {type: string}
              business_day: {type: string, format: date}
              posting_day: {type: string, format: date}
              carried: {type: boolean, description: Its own month was closed.}
              at: {type: string, format: date-time}
              kind: {type: string}
              order_no: {type: string, description: Empty if the order is another party's.}
              txn: {type: string}
              principal: {type: integer}
              bonus: {type: integer}
              amount: {type: integer, description: 'Fen that the party pays; below 0, that it gets.'}
