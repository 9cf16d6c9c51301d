# Contacts, templates and messages to members.
paths:
  /v1/contacts:
    post:
      operationId: readContacts
      tags: [CRM]
      summary: Members' contacts, for trib-crm
      description: >-
        The items are in the order of `accounts`. For marketing, a member without a consent has no contacts. Each
        account counts against the quota `contacts`, whose last quarter marketing may not use, and whose last tenth is
        for `required`: `quota_exceeded`.
      x-title: [为发送消息读取联系方式, Read contacts for messages]
      x-rights: [crm]
      x-flags: [reads, private]
      x-handler: call_read_contacts
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [purpose, accounts]
              properties:
                purpose: {type: string, enum: [marketing, service, required]}
                accounts: {type: array, items: {type: string, format: account}, minItems: 1, maxItems: 500}
              additionalProperties: false
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                required: [items]
                properties:
                  items:
                    type: array
                    items:
                      type: object
                      required: [account, has_consent]
                      properties:
                        account: {type: string, description: The remaining account.}
                        has_consent: {type: boolean}
                        name: {type: string}
                        phone: {type: string}
                        email: {type: string}
                        wechat: {type: string}
                        previous_phone: {type: string, description: Only for `required`.}
                        former_contacts:
                          type: array
                          items: {type: string}
                          description: >-
                            Only for trib-crm: the member's earlier phone numbers and mail addresses, whose opt-outs
                            still hold.
                  as_of: {type: string, format: date-time}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/contacts/key:
    get:
      operationId: getContactKey
      tags: [CRM]
      summary: The key with which trib-crm hashes contacts
      x-rights: [crm]
      x-flags: [private]
      x-handler: call_show_contact_key
      responses:
        '200':
          description: Done.
          content: {application/json: {schema: {type: object, required: [key], properties: {key: {type: string}}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/channels:
    get:
      operationId: listMessageChannels
      tags: [CRM]
      summary: The channels for messages
      x-rights: [rules]
      x-crm-handler: call_list_channels
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                required: [items, replies_url]
                properties:
                  items:
                    type: array
                    items:
                      type: object
                      required: [channel, state, reason]
                      properties:
                        channel: {type: string, enum: [sms, mail, wechat]}
                        state: {type: string, enum: ['off', open, paused]}
                        reason: {type: [string, 'null']}
                  page_url:
                    type: [string, 'null']
                    description: "The address of the member's page. Null: it is not set up."
                  replies_url:
                    type: [string, 'null']
                    description: >-
                      The secret address to which the SMS provider posts replies. Only a caller with the right `approve`
                      gets it.
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/templates:
    get:
      operationId: listTemplates
      tags: [CRM]
      summary: List the templates of messages
      x-rights: [rules]
      x-crm-statement: list_templates
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                required: [items]
                properties:
                  items:
                    type: array
                    items:
                      type: object
                      required: [id, class, channels, created_by, created_at]
                      properties:
                        id: {type: string}
                        name: {type: [string, 'null']}
                        class: {type: string, enum: [marketing, service, required]}
                        channels: {type: array, items: {type: string, enum: [sms, mail, wechat]}}
                        sms_template: {type: [string, 'null'], description: The SMS provider's code.}
                        created_by: {type: string}
                        created_at: {type: string, format: date-time}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}
    post:
      operationId: addTemplate
      tags: [CRM]
      summary: Add a template
      description: >-
        It replaces a template with this id. 409 `template_exists`: the class differs, or a required notice has other
        parameters or loses a channel, or an approved campaign that has not ended uses the template, and more differs
        than its name and what the providers assign.
      x-title: [添加消息模板, Add a message template]
      x-rights: [rules, propose]
      x-crm-handler: call_add_template
      parameters: [{$ref: '#/components/parameters/key'}]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/Template'}}}}
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Template'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/templates/{template}:
    get:
      operationId: getTemplate
      tags: [CRM]
      summary: Show a template
      x-rights: [rules]
      x-crm-statement: show_template
      parameters: [{name: template, in: path, required: true, schema: {type: string, minLength: 1, maxLength: 64}}]
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Template'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/messages:
    get:
      operationId: listMessages
      tags: [CRM]
      summary: List messages, the newest first
      x-title: [查看消息记录, List messages]
      x-rights: [cards]
      x-flags: [logged]
      x-crm-handler: call_list_messages
      parameters:
        - {name: account, in: query, required: false, schema: {type: string, format: account}}
        - {name: campaign, in: query, required: false, schema: {type: string, minLength: 1, maxLength: 64}}
        - name: state
          in: query
          required: false
          schema: {type: string, enum: [queued, sending, sent, failed, unknown, skipped]}
        - {$ref: '#/components/parameters/cursor'}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 100}}
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                required: [items, next]
                properties:
                  items:
                    type: array
                    items:
                      type: object
                      required: [id, created_at, account, class, campaign, template, channel, state, reason, ended_at]
                      properties:
                        id: {type: integer}
                        created_at: {type: string, format: date-time}
                        account: {type: string}
                        class: {type: string}
                        campaign: {type: [string, 'null']}
                        campaign_name: {type: [string, 'null']}
                        template: {type: [string, 'null']}
                        template_name: {type: [string, 'null'], description: Null if it has none.}
                        channel: {type: [string, 'null']}
                        state: {type: string, enum: [queued, sending, sent, failed, unknown, skipped]}
                        reason: {type: [string, 'null'], description: "One of the guide's words, or a provider's code."}
                        ended_at: {type: [string, 'null'], format: date-time}
                  next: {type: [string, 'null']}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/test-messages:
    post:
      operationId: sendTestMessage
      tags: [CRM]
      summary: Queue a test message to a member
      description: >-
        It ignores hours and caps, but not consent and opt-outs. 404 `no_such_template`, `no_such_account`; 400
        `template_lacks_channel`, `missing_parameter`, `long_parameter`, `link_parameter`, `bad_parameter`; 409
        `too_many_tests` after 20 in 24 hours.
      x-title: [发送测试消息, Send a test message]
      x-rights: [rules, propose]
      x-crm-statement: queue_test
      parameters: [{$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [template, account, channel]
              properties:
                template: {type: string, minLength: 1, maxLength: 64, pattern: '^[A-Za-z0-9_.-]+$'}
                account: {type: string, format: account}
                channel: {type: string, enum: [sms, mail, wechat]}
                parameters:
                  type: object
                  x-checked-by: crm.queue_test
                  default: {}
              additionalProperties: false
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema: {type: object, required: [id, state], properties: {id: {type: integer}, state: {const: queued}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/opt-outs:
    post:
      operationId: recordOptOut
      tags: [CRM]
      summary: Record that a number or a mail address wants no marketing
      description: >-
        Give exactly one of `phone` and `email`. A number is a mobile number of 11 digits, or has its area code or
        country code. No user can undo it.
      x-title: [登记退订, Record an opt-out]
      x-rights: [change_cards]
      x-flags: [private, unverified]
      x-crm-handler: call_record_opt_out
      parameters: [{$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                phone: {type: string, minLength: 5, maxLength: 60}
                email: {type: string, minLength: 1, maxLength: 254, pattern: '^[!-~]+$'}
                service: {type: boolean, description: Stop service messages too.}
              additionalProperties: false
      responses:
        '200':
          description: Done.
          content:
            application/json: {schema: {type: object, required: [state], properties: {state: {const: opted_out}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

components:
  schemas:
    Template:
      type: object
      required: [id, class]
      properties:
        id: {type: string, minLength: 1, maxLength: 64, pattern: '^[A-Za-z0-9_.-]+$'}
        name:
          type: string
          minLength: 1
          maxLength: 60
          x-max-bytes: 200
          description: 'In any script. Default: the id.'
        class: {type: string, enum: [marketing, service, required]}
        parameters:
          type: object
          description: The most characters of each parameter. A text uses one as `{name}`.
          additionalProperties: {type: integer, minimum: 1, maximum: 200}
          x-checked-by: template_check
        sms:
          type: object
          required: [template, text]
          properties:
            template: {type: string, minLength: 1, maxLength: 128, pattern: '^[A-Za-z0-9_.-]+$'}
            text: {type: string, minLength: 1, maxLength: 1500, x-max-bytes: 1500}
          additionalProperties: false
        mail:
          type: object
          required: [subject, text]
          properties:
            subject: {type: string, minLength: 1, maxLength: 300, x-max-bytes: 300}
            text: {type: string, minLength: 1, maxLength: 16384, x-max-bytes: 16384, x-multiline: true}
          additionalProperties: false
        wechat:
          type: object
          required: [template, data]
          properties:
            template: {type: string, minLength: 1, maxLength: 128, pattern: '^[A-Za-z0-9_.-]+$'}
            data:
              type: object
              additionalProperties: {type: string, minLength: 1, maxLength: 600}
              x-checked-by: template_check
            subscription: {type: boolean}
          additionalProperties: false
      additionalProperties: false
      description: It needs at least one channel. Marketing has no `wechat`, and its SMS ends with 拒收请回复R.
