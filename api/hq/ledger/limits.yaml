# How much of other stores' value a store may spend.
paths:
  /v1/stores/{store}/limit:
    get:
      operationId: getLimit
      tags: [Stores]
      summary: How much a store may fetch in a day
      x-rights: [stores]
      x-flags: [regional]
      x-statement: show_store_limit
      parameters: [{$ref: '#/components/parameters/storeInPath'}]
      responses:
        '200': {description: The answer., content: {application/json: {schema: {$ref: '#/components/schemas/Limit'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}
    post:
      operationId: setLimit
      tags: [Stores]
      summary: Change a store's limit
      x-title: [修改门店的调取限额, Change a store’s limit]
      x-rights: [stores, propose]
      x-handler: call_set_limit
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
                away_limit:
                  type: integer
                  minimum: 0
                  description: Fen a day; required without `by_default`.
                  maximum: 2251799813685248
                by_default: {type: boolean}
              additionalProperties: false
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Limit'}}}}
        '202':
          description: 'Nothing has changed yet: another user must approve.'
          content: {application/json: {schema: {$ref: '#/components/schemas/Proposal'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/limits:
    get:
      operationId: listLimits
      tags: [Stores]
      summary: List the limits of all stores
      x-rights: [stores]
      x-flags: [regional]
      x-statement: list_store_limits
      x-answer: page
      parameters: [{$ref: '#/components/parameters/storeCursor'}, {$ref: '#/components/parameters/limit'}]
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/LimitList'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}
    post:
      operationId: setDefaultLimit
      tags: [Stores]
      summary: Change the chain's default limit
      x-title: [修改默认调取限额, Change the stores’ default limit]
      x-rights: [stores, propose]
      x-handler: call_set_limit
      parameters:
        - {$ref: '#/components/parameters/storeCursor'}
        - {$ref: '#/components/parameters/limit'}
        - {$ref: '#/components/parameters/key'}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [reason]
              properties:
                reason: {$ref: '#/components/schemas/Reason'}
                away_limit:
                  type: integer
                  minimum: 0
                  description: Fen a day; required without `by_default`.
                  maximum: 2251799813685248
                by_default: {type: boolean}
              additionalProperties: false
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/LimitList'}}}}
        '202':
          description: 'Nothing has changed yet: another user must approve.'
          content: {application/json: {schema: {$ref: '#/components/schemas/Proposal'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

components:
  schemas:
    Limit:
      type: object
      required: [store, away_limit, by_default, needed, last_day, last_hour, own_limit, own_last_day, points_limit,
        points_last_day]
      properties:
        store: {type: string}
        away_limit: {type: [integer, 'null'], description: 'The quota `fetched`, in fen; null: no limit.'}
        by_default: {type: boolean}
        needed: {type: integer, description: In fen.}
        last_day: {type: integer, description: In fen.}
        last_hour: {type: integer, description: In fen.}
        own_limit: {type: [integer, 'null'], description: 'The quota `fetched_own`, in fen; null: no limit.'}
        own_last_day: {type: integer, description: In fen.}
        points_limit: {type: [integer, 'null'], description: 'The quota `fetched_points`; null: no limit.'}
        points_last_day: {type: integer}

    LimitList:
      type: object
      required: [items, as_of]
      properties:
        next: {type: [string, 'null'], description: The cursor of the next page.}
        items: {type: array, items: {$ref: '#/components/schemas/Limit'}}
        as_of: {type: string, format: date-time}
