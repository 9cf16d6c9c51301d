# Exceptions that a user must look at.
paths:
  /v1/exceptions:
    get:
      operationId: listExceptions
      tags: [Proposals]
      summary: List what a user has to decide
      x-rights: [exceptions]
      x-statement: list_exceptions
      x-connection: quick_reader
      x-answer: page
      parameters:
        - {$ref: '#/components/parameters/state'}
        - name: order
          in: query
          description: Which come first.
          schema: {type: string, enum: [oldest, newest], default: oldest}
        - {$ref: '#/components/parameters/limit'}
        - {$ref: '#/components/parameters/cursor'}
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/ExceptionList'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/exceptions/{id}:
    get:
      operationId: getException
      tags: [Proposals]
      summary: Show an exception
      x-rights: [exceptions]
      x-handler: call_show_exception
      parameters: [{$ref: '#/components/parameters/idInPath'}]
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/Exception'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

components:
  parameters:
    state:
      name: state
      in: query
      required: false
      schema: {type: string, description: 'With `all`, also what is decided.', enum: [open, all], default: open}

  schemas:
    Evidence:
      type: object
      required: [name]
      properties:
        name: {type: string}
        value: {type: string}

    Exception:
      type: object
      required: [id, kind, state, store, behind, reason, opened_at, account]
      properties:
        id: {type: integer}
        kind: {type: string}
        state: {type: string, enum: [open, proposed, closed]}
        store: {type: [string, 'null']}
        behind: {type: [integer, 'null']}
        reason: {type: [string, 'null']}
        opened_at: {type: string, format: date-time}
        account: {type: [string, 'null']}
        owner: {type: string}
        choices: {type: array, items: {type: string}}
        evidence: {type: array, items: {$ref: '#/components/schemas/Evidence'}}
        proposals: {type: array, items: {$ref: '#/components/schemas/Proposal'}}
        entry: {$ref: '#/components/schemas/UnbookedEntry'}
        lacks: {$ref: '#/components/schemas/Amounts'}

    ExceptionList:
      type: object
      required: [items, next, as_of]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/Exception'}}
        next: {type: [string, 'null']}
        as_of: {type: string, format: date-time}

    UnbookedEntry:
      type: object
      properties:
        kind: {type: string}
        order_no: {type: string}
        business_day: {type: string, format: date}
