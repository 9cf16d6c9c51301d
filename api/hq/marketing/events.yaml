# The event feed and webhooks.
paths:
  /v1/events:
    get:
      operationId: readEvents
      tags: [CRM]
      summary: Read the chain's events of the last 30 days, in order
      description: >-
        After a restore of HQ's database, an event may come again with a higher `no`; its `id` stays the same. 401
        `reader_unknown`; 410 `cursor_expired` if `after` is older than 30 days.
      x-rights: []
      x-flags: [open]
      x-crm-handler: call_read_events
      security: [{reader: []}]
      parameters:
        - name: after
          in: query
          description: The `next` of the previous page. Without it, the page begins at the oldest event.
          schema: {type: integer, minimum: 0, format: int64}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 1000}}
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                required: [items, has_more, next]
                properties:
                  items: {type: array, items: {$ref: '#/components/schemas/Event'}}
                  has_more: {type: boolean}
                  next: {type: integer, description: 'Pass it as `after` next time, also if `items` is empty.'}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/readers:
    get:
      operationId: listReaders
      tags: [CRM]
      summary: List the readers of the event feed
      x-rights: [books]
      x-crm-handler: call_list_readers
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                required: [items]
                properties: {items: {type: array, items: {$ref: '#/components/schemas/Reader'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}
    post:
      operationId: addReader
      tags: [CRM]
      summary: Add a reader, and get its token
      description: 409 `name_taken`.
      x-title: [添加事件订阅方, Add a reader of the event feed]
      x-rights: [books, approve]
      x-handler: call_permit_reader
      x-crm-handler: call_add_reader
      parameters: [{$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [name]
              properties:
                name: {$ref: '#/components/schemas/Name'}
                reason: {$ref: '#/components/schemas/Reason'}
              additionalProperties: false
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Reader'}}}}
        '202':
          description: Another user must approve. Then make this call again within a day.
          content: {application/json: {schema: {$ref: '#/components/schemas/Proposal'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/readers/{name}/remove:
    post:
      operationId: removeReader
      tags: [CRM]
      summary: Revoke a reader's token
      x-title: [删除事件订阅方, Remove a reader of the event feed]
      x-rights: [books, approve]
      x-flags: [unverified]
      x-crm-handler: call_remove_reader
      parameters:
        - {name: name, in: path, required: true, schema: {type: string, minLength: 1, maxLength: 40}}
        - {$ref: '#/components/parameters/key'}
      requestBody:
        required: true
        content: {application/json: {schema: {type: object, properties: {}, additionalProperties: false}}}
      responses:
        '200':
          description: Done.
          content:
            application/json: {schema: {type: object, required: [state], properties: {state: {const: removed}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/webhooks:
    get:
      operationId: listWebhooks
      tags: [CRM]
      summary: List the webhook endpoints
      x-rights: [books]
      x-crm-handler: call_list_webhooks
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                required: [items]
                properties: {items: {type: array, items: {$ref: '#/components/schemas/Webhook'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}
    post:
      operationId: addWebhook
      tags: [CRM]
      summary: Add a webhook endpoint, and get its secret
      description: It gets the events from now on. 409 `name_taken`, `too_many_webhooks`.
      x-title: [添加 Webhook 地址, Add a webhook endpoint]
      x-rights: [books, approve]
      x-handler: call_permit_webhook
      x-crm-handler: call_add_webhook
      parameters: [{$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [name, url, types]
              properties:
                name: {$ref: '#/components/schemas/Name'}
                url:
                  type: string
                  minLength: 1
                  maxLength: 500
                  pattern: ^[!-~]+$
                  description: '`https://`, at a public address, unless `crm.conf` has `private_webhooks = yes`.'
                types:
                  type: array
                  items: {type: string, minLength: 1, maxLength: 64, pattern: '^[!-~]+$'}
                  minItems: 1
                  maxItems: 64
                  description: Types of events, or `entry.*`, `member.*` or `*`.
                reason: {$ref: '#/components/schemas/Reason'}
              additionalProperties: false
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Webhook'}}}}
        '202':
          description: Another user must approve. Then make this call again within a day.
          content: {application/json: {schema: {$ref: '#/components/schemas/Proposal'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/webhooks/{name}/remove:
    post:
      operationId: removeWebhook
      tags: [CRM]
      summary: Remove an endpoint with its deliveries
      x-title: [删除 Webhook 地址, Remove a webhook endpoint]
      x-rights: [books, approve]
      x-flags: [unverified]
      x-crm-handler: call_remove_webhook
      parameters:
        - {name: name, in: path, required: true, schema: {type: string, minLength: 1, maxLength: 40}}
        - {$ref: '#/components/parameters/key'}
      requestBody:
        required: true
        content: {application/json: {schema: {type: object, properties: {}, additionalProperties: false}}}
      responses:
        '200':
          description: Done.
          content:
            application/json: {schema: {type: object, required: [state], properties: {state: {const: removed}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/webhooks/{name}/rotate:
    post:
      operationId: rotateWebhookSecret
      tags: [CRM]
      summary: Give an endpoint a new secret
      x-title: [更换 Webhook 的签名密钥, Rotate a webhook’s secret]
      x-rights: [books, approve]
      x-flags: [unverified]
      x-crm-handler: call_rotate_secret
      parameters:
        - {name: name, in: path, required: true, schema: {type: string, minLength: 1, maxLength: 40}}
        - {$ref: '#/components/parameters/key'}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                overlap_hours:
                  type: integer
                  minimum: 0
                  maximum: 168
                  default: 24
                  description: For so long, deliveries have a signature with each secret.
              additionalProperties: false
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Webhook'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/webhooks/{name}/replay:
    post:
      operationId: replayWebhook
      tags: [CRM]
      summary: Send the events since a time again, and enable the endpoint
      description: 409 `replay_out_of_range`.
      x-title: [重发 Webhook 事件, Replay a webhook’s events]
      x-rights: [books, approve]
      x-crm-handler: call_replay_webhook
      parameters:
        - {name: name, in: path, required: true, schema: {type: string, minLength: 1, maxLength: 40}}
        - {$ref: '#/components/parameters/key'}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [from]
              properties:
                from:
                  type: string
                  minLength: 1
                  maxLength: 32
                  description: >-
                    `2026-12-01` or `2026-12-01T09:00`, in the chain's time zone. It is compared with the time at which
                    an event entered the feed.
              additionalProperties: false
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Webhook'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/webhooks/{name}/deliveries:
    get:
      operationId: listDeliveries
      tags: [CRM]
      summary: List an endpoint's latest deliveries
      description: One that has succeeded is kept for a day, and one that has failed for 30 days.
      x-rights: [books]
      x-crm-statement: list_deliveries
      parameters:
        - {name: name, in: path, required: true, schema: {type: string, minLength: 1, maxLength: 40}}
        - {name: state, in: query, schema: {type: string, enum: [queued, sending, sent, failed]}}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 50}}
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                required: [items]
                properties: {items: {type: array, items: {$ref: '#/components/schemas/Delivery'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

webhooks:
  event:
    post:
      operationId: deliverEvent
      tags: [CRM]
      summary: trib-crm sends an event to an endpoint
      description: Deliveries follow Standard Webhooks 1.0. An event arrives at least once, and in any order.
      security: []
      parameters:
        - {name: webhook-id, in: header, required: true, description: The event's `id`., schema: {type: string}}
        - name: webhook-timestamp
          in: header
          required: true
          description: The time of this attempt, in seconds since 1970.
          schema: {type: string}
        - name: webhook-signature
          in: header
          required: true
          description: >-
            `v1,` and the Base64 of the HMAC-SHA-256 of `ID.TIMESTAMP.BODY`. After a rotation, two of these with a space
            between them.
          schema: {type: string}
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/Event'}}}}
      responses:
        2XX: {description: The event is delivered. The status must arrive within 15 seconds.}
        '410': {description: Disables the endpoint.}
        default: {description: The delivery is retried for 3 days. A redirect is not followed.}

components:
  schemas:
    Reader:
      type: object
      required: [name, added_by, added_at]
      properties:
        name: {type: string}
        added_by: {type: string}
        added_at: {type: string, format: date-time}
        token: {type: string, description: Only when it is made.}

    Webhook:
      type: object
      required: [name, url, types, state, queued, failed, last_error, old_secret_ends, added_by, added_at]
      properties:
        name: {type: string}
        url: {type: string}
        types: {type: array, items: {type: string}}
        state:
          type: string
          enum: [enabled, failing, disabled]
          description: >-
            `failing`: ten attempts in a row have failed. `disabled`: it has answered 410, or has failed for 3 days.
        queued: {type: integer}
        failed: {type: integer}
        last_error: {type: [string, 'null']}
        old_secret_ends: {type: [string, 'null'], format: date-time}
        added_by: {type: string}
        added_at: {type: string, format: date-time}
        secret: {type: string, description: Only when it is made.}

    Delivery:
      type: object
      required: [event, type, state, attempts, last_error, next_attempt_at, ended_at]
      properties:
        event: {type: [string, 'null'], description: The event's `id`.}
        type: {type: [string, 'null']}
        state: {type: string, enum: [queued, sending, sent, failed]}
        attempts: {type: integer}
        last_error: {type: [string, 'null']}
        next_attempt_at: {type: [string, 'null'], format: date-time}
        ended_at: {type: [string, 'null'], format: date-time}
