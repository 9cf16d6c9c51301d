# The audit log.
paths:
  /v1/log:
    get:
      operationId: listActions
      tags: [Users]
      summary: List what users have done
      x-title: [查看操作日志, Read the audit log]
      x-rights: [books, stores, exceptions, cards, rules]
      x-flags: [admin, logged]
      x-handler: call_list_actions
      parameters:
        - {$ref: '#/components/parameters/user'}
        - name: account
          in: query
          description: Only calls that touched this account, or one that was merged with it.
          schema: {type: string, format: account}
        - name: store
          in: query
          description: Only calls that touched the store with this code. It must exist, or the log must name it.
          schema: {type: string, format: store-code}
        - name: order
          in: query
          description: Which row comes first.
          schema: {type: string, enum: [oldest, newest], default: oldest}
        - {$ref: '#/components/parameters/days'}
        - {$ref: '#/components/parameters/limit'}
        - {$ref: '#/components/parameters/cursor'}
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/ActionList'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

components:
  parameters:
    user:
      name: user
      in: query
      required: false
      schema: {type: string, description: 'A user''s name, or another value of `by`.', minLength: 1, maxLength: 64}

  schemas:
    Action:
      type: object
      required: [id, at, by, staff_name, from, call, status, store, accounts, reason, request]
      properties:
        id: {type: integer}
        at: {type: string, format: date-time}
        by: {type: string, description: 'A user, or `(STORE/STAFF)` for an employee at a counter.'}
        staff_name: {type: [string, 'null'], description: The present name of that employee.}
        from: {type: string, description: The caller's address. It is empty for a counter.}
        call: {type: string, description: Method and path. A row `audit_log_cut` by `(hq)` marks where rows were lost.}
        status: {type: [integer, 'null']}
        store: {type: [string, 'null'], description: The store that the call touched.}
        accounts:
          type: array
          items: {type: string}
          description: The accounts that the call named, or that a search found.
        reason: {type: [string, 'null']}
        request: {type: [object, 'null']}

    ActionList:
      type: object
      required: [items, next, as_of]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/Action'}}
        next: {type: [string, 'null']}
        as_of: {type: string, format: date-time}
