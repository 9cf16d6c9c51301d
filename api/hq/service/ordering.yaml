# The stores' settings for online orders.
paths:
  /v1/ordering:
    get:
      operationId: listOrdering
      tags: [Stores]
      summary: Each open store's settings for online orders, and what it lacks for them
      x-rights: [stores]
      x-flags: [regional]
      x-statement: list_ordering
      x-answer: page
      parameters:
        - {$ref: '#/components/parameters/storeCursor'}
        - {$ref: '#/components/parameters/limit'}
      responses:
        '200':
          description: The answer.
          content:
            application/json:
              schema:
                type: object
                required: [items, next, as_of]
                properties:
                  items: {type: array, items: {$ref: '#/components/schemas/StoreOrdering'}}
                  next: {type: [string, 'null']}
                  as_of: {type: string}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/stores/{store}/ordering:
    post:
      operationId: setOrdering
      tags: [Stores]
      summary: Switch a store's online orders on or off, or change its pace
      description: >-
        An absent field stays. Switching on gives 409 `ordering_not_ready` while the store lacks a host, opening hours,
        an online article, or an employee who may sell. Switching off leaves the orders that are paid.
      x-title: [修改线上点单设置, Change online ordering]
      x-rights: [stores, approve]
      x-handler: call_set_ordering
      parameters: [{$ref: '#/components/parameters/storeInPath'}, {$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [reason]
              properties:
                reason: {$ref: '#/components/schemas/Reason'}
                is_on: {type: boolean}
                prepare_min: {type: integer, minimum: 1, maximum: 240, description: How long an order takes.}
                orders_per_quarter:
                  type: integer
                  minimum: 1
                  maximum: 500
                  description: The most orders that are picked up in a quarter of an hour.
              additionalProperties: false
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/StoreOrdering'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

components:
  schemas:
    StoreOrdering:
      type: object
      required: [store, is_on, prepare_min, orders_per_quarter, hours, daily_limit, missing]
      properties:
        store: {type: string}
        is_on: {type: boolean, description: 'The switch. Without `hours`, the store takes no orders all the same.'}
        prepare_min: {type: integer}
        orders_per_quarter: {type: integer}
        hours: {type: [array, 'null'], items: {type: integer}, description: As in `setStore`.}
        daily_limit: {type: [integer, 'null'], description: 'The quota `online_orders`, in fen. Null: no limit.'}
        missing:
          type: array
          items: {type: string, enum: [host, hours, articles, staff, merchant]}
          description: Only `merchant` is optional. Without one, customers can pay only with their balance.
