# Members' rights over their data: the notice, export, erasure and retention.
paths:
  /v1/privacy-notice:
    get:
      operationId: showPrivacyNotice
      tags: [Cards]
      summary: The newest privacy notice, or an earlier version
      x-rights: [cards]
      x-handler: call_show_privacy_notice
      parameters: [{name: version, in: query, schema: {$ref: '#/components/schemas/NoticeVersion'}}]
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/PrivacyNotice'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}
    post:
      operationId: publishPrivacyNotice
      tags: [Cards]
      summary: Publish a new version of the privacy notice
      description: Each line is a paragraph, or a heading if it begins with `# `.
      x-title: [发布隐私政策, Publish the privacy notice]
      x-rights: [cards, approve]
      x-handler: call_publish_privacy_notice
      parameters: [{$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [zh, en, reason]
              properties:
                zh: {type: string, minLength: 1, maxLength: 8000, x-multiline: true}
                en: {type: string, minLength: 1, maxLength: 20000, x-multiline: true}
                reason: {$ref: '#/components/schemas/Reason'}
              additionalProperties: false
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/PrivacyNotice'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/retention:
    get:
      operationId: showRetention
      tags: [Cards]
      summary: After how many years HQ erases idle members
      x-rights: [cards]
      x-handler: call_show_retention
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Retention'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}
    post:
      operationId: setRetention
      tags: [Cards]
      summary: Set the retention period
      description: HQ opens the exception `retention_set`, and waits `retention_wait_s` before it erases anybody.
      x-title: [设置会员资料保存期限, Set the retention period]
      x-rights: [change_cards, approve]
      x-handler: call_set_retention
      parameters: [{$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [years, reason]
              properties:
                years: {type: integer, minimum: 1, maximum: 30}
                reason: {$ref: '#/components/schemas/Reason'}
              additionalProperties: false
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Retention'}}}}
        '202':
          description: 'Nothing has changed yet: another user must approve.'
          content: {application/json: {schema: {$ref: '#/components/schemas/Proposal'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/retention/preview:
    get:
      operationId: previewRetention
      tags: [Cards]
      summary: How many members a retention period would erase now
      x-rights: [cards]
      x-handler: call_preview_retention
      parameters: [{name: years, in: query, required: true, schema: {type: integer, minimum: 1, maximum: 30}}]
      responses:
        '200':
          description: Done.
          content: {application/json: {schema: {$ref: '#/components/schemas/RetentionPreview'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/retention/stop:
    post:
      operationId: stopRetention
      tags: [Cards]
      summary: Stop erasing idle members
      x-title: [停止自动删除会员资料, Stop erasing idle members]
      x-rights: [change_cards]
      x-flags: [unverified]
      x-handler: call_set_retention
      parameters: [{$ref: '#/components/parameters/key'}]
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
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Retention'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/accounts/{account}/member/export:
    post:
      operationId: exportMember
      tags: [Cards]
      summary: All that the chain knows of a member
      x-title: [导出会员资料, Export the member]
      x-rights: [change_cards]
      x-flags: [private]
      x-handler: call_export_member
      parameters: [{$ref: '#/components/parameters/accountInPath'}, {$ref: '#/components/parameters/key'}]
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
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Member'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/accounts/{account}/member/forget:
    post:
      operationId: forgetMember
      tags: [Cards]
      summary: Forget a member in the whole chain, with all merged accounts; money and cards stay
      description: >-
        Refused as `value_without_card` while an account is closed or has no card, and has value or waits for
        finance to pay it, and as `online_orders_open` while the member has an open online order.
      x-title: [删除会员资料, Erase the member]
      x-rights: [change_cards]
      x-handler: call_forget_member
      parameters: [{$ref: '#/components/parameters/accountInPath'}, {$ref: '#/components/parameters/key'}]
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
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Member'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

components:
  schemas:
    PrivacyNotice:
      type: object
      required: [version, zh, en]
      properties:
        version: {type: integer}
        published_on: {type: string, format: date}
        zh: {type: string}
        en: {type: string}

    Retention:
      type: object
      required: [years, retention_state, starts_on, awaited_stores]
      properties:
        years: {type: integer, description: '0: off.'}
        retention_state:
          type: string
          enum: ['off', announced, due, done]
          description: '`due` and `done` are about the daily pass.'
        starts_on: {type: [string, 'null'], format: date}
        awaited_stores:
          type: array
          items: {type: string}
          description: Nobody is erased while these stores may have entries that the books lack.

    RetentionPreview:
      type: object
      required: [years, idle_since, members, idle_members, is_estimate]
      properties:
        years: {type: integer}
        idle_since: {type: string, format: date}
        members: {type: integer}
        idle_members: {type: integer}
        is_estimate: {type: boolean}
