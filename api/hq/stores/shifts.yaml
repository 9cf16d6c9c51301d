# Cashiers' shifts and their cash movements.
paths:
  /v1/shifts:
    get:
      operationId: listShifts
      tags: [Finance]
      summary: List the counters' shifts, newest first
      x-rights: [stores]
      x-flags: [regional, summed]
      x-statement: list_shifts
      x-answer: page
      parameters:
        - name: from
          in: query
          required: false
          schema: {type: string, format: date, description: 'A business day. Default: two weeks before `to` or today.'}
        - {name: to, in: query, required: false, schema: {type: string, format: date}}
        - {$ref: '#/components/parameters/reportStore'}
        - {$ref: '#/components/parameters/limit'}
        - {$ref: '#/components/parameters/cursor'}
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/ShiftList'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/cash-movements:
    get:
      operationId: listCashMovements
      tags: [Finance]
      summary: List the cash that was put into or taken out of drawers, newest first
      x-rights: [stores]
      x-flags: [regional, summed]
      x-statement: list_cash_movements
      x-answer: page
      parameters:
        - name: from
          in: query
          required: false
          schema: {type: string, format: date, description: 'A business day. Default: two weeks before `to` or today.'}
        - {name: to, in: query, required: false, schema: {type: string, format: date}}
        - {$ref: '#/components/parameters/reportStore'}
        - {$ref: '#/components/parameters/limit'}
        - {$ref: '#/components/parameters/cursor'}
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/CashMovementList'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

components:
  schemas:
    Shift:
      type: object
      description: A row of book.shift; amounts are in fen.
      required: [shift, store, lane, day, state, opened_at, opened_by, opened_by_name, closed_at, closed_by,
        closed_by_name, float, cash_in, cash_out, sales, top_ups, refunds, expected, counted, difference, host_expected,
        reason, first_counted, recounted_at, recounted_by, recounted_by_name]
      properties:
        shift: {type: string}
        store: {type: string}
        lane: {type: integer}
        day: {type: string, format: date}
        state: {enum: [open, closed, abandoned], description: '`abandoned`: its host was replaced before the count.'}
        opened_at: {type: string, format: date-time}
        opened_by: {type: [string, 'null']}
        opened_by_name: {type: [string, 'null']}
        closed_at: {type: [string, 'null'], format: date-time}
        closed_by: {type: [string, 'null']}
        closed_by_name: {type: [string, 'null']}
        float: {type: integer}
        cash_in: {type: integer}
        cash_out: {type: integer}
        sales: {type: integer}
        top_ups: {type: integer}
        refunds: {type: integer}
        expected: {type: integer, description: Computed by HQ from the booked entries.}
        counted: {type: [integer, 'null']}
        difference: {type: [integer, 'null']}
        host_expected: {type: [integer, 'null'], description: What the host showed at the close.}
        reason: {type: [string, 'null']}
        first_counted: {type: [integer, 'null'], description: Null unless the drawer was counted again.}
        recounted_at: {type: [string, 'null'], format: date-time}
        recounted_by: {type: [string, 'null'], description: The manager who made or approved the last count.}
        recounted_by_name: {type: [string, 'null']}

    ShiftList:
      type: object
      required: [items, next, as_of]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/Shift'}}
        next: {type: [string, 'null']}
        as_of: {type: string, format: date-time}

    CashMovement:
      type: object
      required: [txn, shift, store, lane, day, at, action, amount, reason, staff, staff_name, approved_by,
        approved_by_name]
      properties:
        txn: {type: string}
        shift: {type: string}
        store: {type: string}
        lane: {type: integer}
        day: {type: string, format: date}
        at: {type: string, format: date-time}
        action: {enum: [cash_in, cash_out]}
        amount: {type: integer}
        reason: {type: [string, 'null']}
        staff: {type: [string, 'null']}
        staff_name: {type: [string, 'null']}
        approved_by: {type: [string, 'null']}
        approved_by_name: {type: [string, 'null']}

    CashMovementList:
      type: object
      required: [items, next, as_of]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/CashMovement'}}
        next: {type: [string, 'null']}
        as_of: {type: string, format: date-time}
