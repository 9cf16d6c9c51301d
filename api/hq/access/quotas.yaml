# Quotas and their use.
paths:
  /v1/quotas:
    get:
      operationId: listQuotas
      tags: [Stores]
      summary: List the quotas, with today's use
      description: >-
        Without parameters: the chain's limit of each quota, with the highest use under that limit, and the limits that
        are set for single stores and users. With `quota`: also each store, or each user who has used a quota. With
        `store` or `user`: all quotas of that one.
      x-rights: [stores]
      x-flags: [regional, costly]
      x-handler: call_list_quotas
      parameters:
        - name: quota
          in: query
          required: false
          schema: {type: string, description: A quota's name., minLength: 1, maxLength: 40}
        - {$ref: '#/components/parameters/reportStore'}
        - {name: user, in: query, schema: {type: string, minLength: 1, maxLength: 64, description: A user's name.}}
        - {$ref: '#/components/parameters/cursor'}
        - {$ref: '#/components/parameters/limit'}
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/QuotaList'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}
    post:
      operationId: setQuota
      tags: [Stores]
      summary: Change a quota's limit for the chain, a store or a user
      description: >-
        Give `quota` or `all`, and at most one of `store`, `user` and `scope`. Its own errors are 409 `no_such_quota`,
        `quota_needs_scope` and `day_passed`.
      x-title: [修改限额, Change a quota]
      x-rights: [stores, propose]
      x-handler: call_set_quota
      parameters: [{$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [limit, reason]
              properties:
                reason: {$ref: '#/components/schemas/Reason'}
                quota: {type: string, minLength: 1, maxLength: 40}
                all: {type: boolean, description: All quotas; `limit` must not be a number.}
                limit: {$ref: '#/components/schemas/QuotaLimit'}
                store: {type: string, format: store-code}
                user: {type: string, minLength: 1, maxLength: 64, x-max-bytes: 64}
                scope:
                  type: string
                  enum: [store, user]
                  description: Only the chain's limit for each store, or for each user.
                until:
                  type: string
                  format: date
                  description: The last day. Afterwards the permanent limit applies again.
              additionalProperties: false
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/QuotaChange'}}}}
        '202':
          description: 'Nothing has changed yet: another user must approve.'
          content: {application/json: {schema: {$ref: '#/components/schemas/Proposal'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

components:
  schemas:
    QuotaChange:
      type: object
      required: [limit]
      properties:
        quota: {type: string, description: Absent if all quotas have changed.}
        limit: {$ref: '#/components/schemas/QuotaLimit'}
        scope: {type: string}
        store: {type: string}
        user: {type: string}
        until: {type: string, format: date}

    QuotaList:
      type: object
      required: [items, as_of]
      properties:
        next: {type: [string, 'null'], description: The cursor of the next page.}
        items:
          type: array
          items:
            type: object
            required: [quota, scope, limit, used, unit, period, beyond, set_for]
            properties:
              quota: {type: string}
              scope: {type: string, enum: [store, user]}
              store: {type: string, description: "Without `store` and `user`, this is the chain's limit."}
              user: {type: string}
              limit: {type: [integer, 'null'], description: 'Null: no limit.'}
              used: {type: [integer, 'null'], description: 'In the present period. Null: only the store knows it.'}
              used_by: {type: string, description: "For the chain's limit: the store or user with the highest use."}
              unit: {type: string, enum: [fen, points, count, percent, minutes]}
              period: {type: string, enum: [day, hour, ten_minutes, order, unpaid]}
              beyond: {type: string, enum: [refused, approval, alert, report]}
              set_for: {type: string, enum: [default, chain, store, user], description: Where the limit comes from.}
              until: {type: string, format: date, description: The last day of a temporary limit.}
        as_of: {type: string, format: date-time}
