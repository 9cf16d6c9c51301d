# A counter's calls of HQ's API.
paths:
  /v1/hq-calls:
    post:
      operationId: callHq
      tags: [Counter]
      summary: Make a call of HQ's API as the employee who is signed in
      description: >-
        HQ admits the calls that have `x-counter` in its contract, if the employee has the right that is named there. An
        approval adds no right at HQ. The call sees only this store.

        Besides the answers below, each status and body of HQ's contract can come, such as 403 `forbidden`. An answer of
        more than 64 KiB becomes `too_large`. A host may have 4 calls open, and start 120 a minute; a further one gets
        `rate_limited`. The agent waits 10 seconds for HQ. After `hq_unreachable` a write may have been done, so repeat
        it with the same `key`. If that returns 409 `outcome_unknown`, the first try is still under way, or HQ has
        broken it off. Use a new `key` only if the write is still missing a minute later.
      security: [{counter: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [method, path]
              properties:
                method: {type: string, enum: [GET, POST, DELETE]}
                path: {type: string, maxLength: 512, pattern: '^/v1/[!-~]*$', description: With its query.}
                body: {type: object, description: 'At most 3,000 bytes, as JSON without white space.'}
                key:
                  type: string
                  minLength: 1
                  maxLength: 64
                  pattern: '^[!-~]+$'
                  description: The `Idempotency-Key` at HQ, which a write needs. Each employee has their own keys.
              additionalProperties: false
            examples:
              example: {summary: Stock movements, value: {method: GET, path: '/v1/stock/movements?limit=50'}}
      responses:
        '200':
          description: HQ's answer.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema: {type: object}
              examples: {example: {summary: An empty list, value: {items: [], next: null}}}
        '400': {$ref: '#/components/responses/BadBody'}
        '401': {$ref: '#/components/responses/NoEmployee'}
        '403': {$ref: '#/components/responses/NoRight'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '503': {$ref: '#/components/responses/NoHq'}
