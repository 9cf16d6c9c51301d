# The recipients of alerts.
paths:
  /v1/alert-recipients:
    get:
      operationId: listRecipients
      tags: [Service]
      summary: List the recipients of alerts
      x-rights: [stores]
      x-flags: [admin]
      x-handler: call_list_recipients
      responses:
        '200':
          description: The answer.
          content:
            application/json:
              schema:
                type: object
                required: [items, is_running, as_of]
                properties:
                  items: {type: array, items: {$ref: '#/components/schemas/Recipient'}}
                  is_running: {type: boolean, description: '`trib-alerts` has run in the last 10 minutes.'}
                  as_of: {type: string, format: date-time}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}
    post:
      operationId: setRecipient
      tags: [Service]
      summary: Add a recipient of alerts, or replace the one of that name
      description: >-
        The former address gets a message about the change, unless it is a heartbeat monitor's. No answer contains `url`
        or `secret`.
      x-title: [设置告警接收方, Set a recipient of alerts]
      x-rights: [stores, propose]
      x-flags: [private]
      x-handler: call_set_recipient
      parameters: [{$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [name, via, url, reason]
              properties:
                name: {$ref: '#/components/schemas/Name'}
                via:
                  type: string
                  enum: [wecom, dingtalk, feishu, webhook, mail, heartbeat]
                  description: >-
                    `heartbeat` is an outside monitor. It gets no messages, but a `GET` each minute while HQ and its
                    database answer. It has no `secret` and no `region`.
                url:
                  type: string
                  minLength: 1
                  maxLength: 500
                  pattern: ^[!-~]+$
                  description: >-
                    `https://`; for mail `smtps://HOST` or `smtp://HOST:587`. It must be public, unless `hq.conf` has
                    `private_alerts = yes`.
                secret:
                  type: string
                  minLength: 1
                  maxLength: 200
                  pattern: ^[ -~]+$
                  x-hint: [只能是英文字母、数字、空格和英文标点, 'must be ASCII letters, digits, blanks and punctuation']
                  description: The signing secret of a DingTalk or Feishu robot, or the mail password.
                mail_to:
                  type: string
                  minLength: 3
                  maxLength: 200
                  pattern: ^[A-Za-z0-9_.+-]+@[A-Za-z0-9.-]+$
                  x-hint: [须为邮箱地址，如 it@example.cn, must be a mail address such as it@example.cn]
                  examples: [it@example.cn]
                  description: Mail needs it.
                mail_from:
                  type: string
                  minLength: 3
                  maxLength: 200
                  pattern: ^[A-Za-z0-9_.+-]+@[A-Za-z0-9.-]+$
                  x-hint: [须为邮箱地址，如 it@example.cn, must be a mail address such as it@example.cn]
                  examples: [it@example.cn]
                  description: Mail needs it.
                mail_user:
                  type: string
                  minLength: 1
                  maxLength: 200
                  pattern: ^[!-~]+$
                  description: The login; by default `mail_from`.
                language: {type: string, enum: [zh, en], default: zh}
                region: {type: integer, minimum: 1, format: int32, description: Only this region's alerts.}
                reason: {$ref: '#/components/schemas/Reason'}
              additionalProperties: false
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Recipient'}}}}
        '202':
          description: 'Nothing has changed yet: another user must approve.'
          content: {application/json: {schema: {$ref: '#/components/schemas/Proposal'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/alert-recipients/{name}/remove:
    post:
      operationId: removeRecipient
      tags: [Service]
      summary: Remove a recipient of alerts
      description: Its address gets a last message, unless it is a heartbeat monitor's.
      x-title: [删除告警接收方, Remove a recipient of alerts]
      x-rights: [stores, propose]
      x-handler: call_remove_recipient
      parameters:
        - {name: name, in: path, required: true, schema: {type: string, minLength: 1, maxLength: 40}}
        - {$ref: '#/components/parameters/key'}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [reason]
              properties: {reason: {$ref: '#/components/schemas/Reason'}}
              additionalProperties: false
      responses:
        '200':
          description: Done.
          content:
            application/json: {schema: {type: object, required: [state], properties: {state: {const: removed}}}}
        '202':
          description: 'Nothing has changed yet: another user must approve.'
          content: {application/json: {schema: {$ref: '#/components/schemas/Proposal'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/alert-recipients/{name}/test:
    post:
      operationId: testRecipient
      tags: [Service]
      summary: Have a test message sent to a recipient
      description: >-
        `trib-alerts` sends it in its next run, within a minute. Until then `delivery` is `testing`. A heartbeat monitor
        gets only its usual call.
      x-title: [测试告警接收方, Test a recipient of alerts]
      x-rights: [stores, propose]
      x-flags: [admin, unverified]
      x-handler: call_test_recipient
      parameters:
        - {name: name, in: path, required: true, schema: {type: string, minLength: 1, maxLength: 40}}
        - {$ref: '#/components/parameters/key'}
      requestBody:
        required: true
        content: {application/json: {schema: {type: object, properties: {}, additionalProperties: false}}}
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Recipient'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

components:
  schemas:
    Recipient:
      type: object
      required: [name, via, destination, language, delivery, last_sent_at, failure]
      properties:
        name: {type: string}
        via: {type: string, enum: [wecom, dingtalk, feishu, webhook, mail, heartbeat]}
        destination: {type: string, description: A recipient's address without its secret.}
        language: {type: string, enum: [zh, en]}
        region: {type: integer}
        delivery: {type: string, enum: [untried, testing, sent, failed]}
        last_sent_at: {type: [string, 'null'], format: date-time}
        failure:
          type: [string, 'null']
          description: Why the last attempt failed, as the other side or the system says it.
