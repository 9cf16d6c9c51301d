# Shifts and cash movements.
paths:
  /v1/shifts:
    post:
      operationId: changeShift
      tags: [Counter]
      summary: Open or close a shift, or put cash in or take it out
      description: >-
        It needs an `Idempotency-Key`, with a new value for each new request. It needs the right `sell`; taking cash out
        and closing another lane's shift need `manage` instead. A difference never prevents a close. With
        `recount`, a manager corrects the count of a closed shift, and both counts stay. It gets `shift_open` for an
        open shift, and `shift_required` if the lane has no such shift.
      security: [{counter: []}]
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [action, amount]
              properties:
                action: {enum: [open, cash_in, cash_out, close, recount]}
                amount:
                  type: integer
                  minimum: 0
                  maximum: 99999999
                  description: 'In fen: the float, the cash that is moved (at least 1), or the count.'
                reason:
                  type: string
                  minLength: 1
                  maxLength: 200
                  description: At most 200 bytes. Moving cash needs one.
                within_drawer:
                  type: boolean
                  description: Only with `cash_out`. More than the expected cash then gets `bad_value` for this field.
                shift:
                  $ref: '#/components/schemas/Txn'
                  description: The shift that is meant. If another one is open, the answer is `shift_closed`.
                lane:
                  type: integer
                  minimum: 1
                  maximum: 9999
                  description: Only to close or recount another lane's shift.
                approval: {$ref: '#/components/schemas/Approval'}
              additionalProperties: false
            examples:
              open: {summary: Open, value: {action: open, amount: 50000}}
              close: {summary: Close, value: {action: close, amount: 108900, shift: '0101-1-57'}}
      responses:
        '201':
          description: The shift after the change
          headers:
            Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}
            Idempotent-Replayed: {$ref: '#/components/headers/Idempotent-Replayed'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Shift'}
              examples:
                example:
                  summary: The shift after the change
                  value:
                    shift: '0101-1-57'
                    lane: 101
                    state: open
                    opened_at: '2026-11-22T09:00:00.000+08:00'
                    opened_by: '12'
                    float: 50000
                    cash_in: 0
                    cash_out: 0
                    movements: []
                    txn: '0101-1-57'
        '400': {$ref: '#/components/responses/BadBody'}
        '401': {$ref: '#/components/responses/NoEmployee'}
        '403': {$ref: '#/components/responses/NoRight'}
        '409':
          description: The key was used for another request, or a new host is not ready yet.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema:
                oneOf:
                  - {$ref: '#/components/schemas/ErrorKeyReused'}
                  - {$ref: '#/components/schemas/ErrorOrderInProgress'}
              examples:
                key_reused: {$ref: '#/components/examples/key_reused'}
                order_in_progress: {$ref: '#/components/examples/order_in_progress'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '422':
          description: Refused; nothing was done.
          headers:
            Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}
            Idempotent-Replayed: {$ref: '#/components/headers/Idempotent-Replayed'}
          content:
            application/json:
              schema:
                oneOf:
                  - {$ref: '#/components/schemas/ErrorShiftRequired'}
                  - {$ref: '#/components/schemas/ErrorShiftOpen'}
                  - {$ref: '#/components/schemas/ErrorShiftClosed'}
                  - {$ref: '#/components/schemas/ErrorNoRule'}
              examples:
                shift_required: {$ref: '#/components/examples/shift_required'}
                shift_open: {$ref: '#/components/examples/shift_open'}
                shift_closed: {$ref: '#/components/examples/shift_closed'}
                no_rule: {$ref: '#/components/examples/no_rule'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/Internal'}
        '503': {$ref: '#/components/responses/Unavailable'}

components:
  schemas:
    ErrorShiftOpen:
      type: object
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, replayed, trace_id]
          properties:
            type: {const: refused}
            code: {const: shift_open}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            at: {$ref: '#/components/schemas/Time', description: When it was refused.}
            business_day: {$ref: '#/components/schemas/Day'}
            replayed:
              type: boolean
              description: >-
                Whether this is the refusal of an earlier request with the same `Idempotency-Key`. To have the order
                judged again, use a new key.
            trace_id: {$ref: '#/components/schemas/TraceId'}

    ErrorShiftClosed:
      type: object
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, replayed, trace_id]
          properties:
            type: {const: refused}
            code: {const: shift_closed}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            at: {$ref: '#/components/schemas/Time', description: When it was refused.}
            business_day: {$ref: '#/components/schemas/Day'}
            replayed:
              type: boolean
              description: >-
                Whether this is the refusal of an earlier request with the same `Idempotency-Key`. To have the order
                judged again, use a new key.
            trace_id: {$ref: '#/components/schemas/TraceId'}

  examples:
    shift_open:
      summary: This lane has an open shift already. Go on with it, or close it first.
      value:
        error:
          type: refused
          code: shift_open
          message:
            zh: 本收银台已经开班。请继续使用，或先交班。
            en: This lane has an open shift already. Go on with it, or close it first.
          retryable: false
          at: '2026-11-22T18:30:05.120+08:00'
          business_day: '2026-11-22'
          replayed: false
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    shift_closed:
      summary: This shift is closed already, and only a manager can count again. Open the next one to take cash.
      value:
        error:
          type: refused
          code: shift_closed
          message:
            zh: 这个班次已经交班，只有店长可以重新清点。如需收现金，请开始下一班。
            en: This shift is closed already, and only a manager can count again. Open the next one to take cash.
          retryable: false
          at: '2026-11-22T18:30:05.120+08:00'
          business_day: '2026-11-22'
          replayed: false
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
