# Stores' reception pages.
paths:
  /v1/crm/receptions:
    get:
      operationId: listReceptions
      tags: [CRM]
      summary: The devices of the stores' reception pages
      x-rights: [stores]
      x-crm-handler: call_list_receptions
      parameters: [{name: store, in: query, schema: {type: string, format: store}}]
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                required: [items]
                properties: {items: {type: array, items: {$ref: '#/components/schemas/Reception'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/receptions/{store}:
    post:
      operationId: pairReception
      tags: [CRM]
      summary: Make the code that pairs a device with a store's reception page
      description: The code works once, within an hour. 400 `no_such_store`. 409 `name_taken`, `page_not_served`.
      x-title: [为前台设备生成配对码, Issue a code for a reception’s device]
      x-rights: [stores, approve]
      x-flags: [private]
      x-handler: call_permit_reception
      x-crm-handler: call_add_reception
      parameters:
        - {name: store, in: path, required: true, schema: {type: string, format: store-code}}
        - {$ref: '#/components/parameters/key'}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [name, reason]
              properties:
                name: {$ref: '#/components/schemas/Name'}
                reason: {$ref: '#/components/schemas/Reason'}
              additionalProperties: false
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Reception'}}}}
        '202':
          description: Another user must approve. Then make this call again within a day.
          content: {application/json: {schema: {$ref: '#/components/schemas/Proposal'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/receptions/{store}/{name}/revoke:
    post:
      operationId: revokeReception
      tags: [CRM]
      summary: End a device's access at once
      x-title: [吊销前台设备, Revoke a reception’s device]
      x-rights: [stores, propose]
      x-flags: [unverified]
      x-crm-handler: call_revoke_reception
      parameters:
        - {name: store, in: path, required: true, schema: {type: string, format: store-code}}
        - {name: name, in: path, required: true, schema: {type: string, minLength: 1, maxLength: 40}}
        - {$ref: '#/components/parameters/key'}
      requestBody:
        required: true
        content: {application/json: {schema: {type: object, properties: {}, additionalProperties: false}}}
      responses:
        '200':
          description: Done.
          content:
            application/json: {schema: {type: object, required: [state], properties: {state: {enum: [revoked]}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/masked-names:
    post:
      operationId: readMaskedNames
      tags: [CRM]
      summary: Members' masked names, for trib-crm
      description: The items are in the order of `accounts`.
      x-title: [读取脱敏的会员姓名, Read members’ masked names]
      x-rights: [crm]
      x-flags: [reads, private]
      x-handler: call_read_masked_names
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [accounts]
              properties: {accounts: {type: array, items: {type: string, format: account}, minItems: 1, maxItems: 500}}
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
                    items: {type: object, required: [name], properties: {name: {type: [string, 'null']}}}
                  as_of: {type: string, format: date-time}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/members/{account}/reveal:
    post:
      operationId: revealPhone
      tags: [CRM]
      summary: A member's phone number, for a store's reception page
      description: >-
        The call is logged. It counts against the store's quota `revealed_phones`, and against `contacts`:
        `quota_exceeded`.
      x-title: [门店前台查看手机号, Reveal a phone number at a reception]
      x-rights: [crm]
      x-flags: [private]
      x-handler: call_reveal_phone
      parameters: [{$ref: '#/components/parameters/accountInPath'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [store, reason]
              properties:
                store: {type: string, format: store-code}
                reason: {$ref: '#/components/schemas/Reason'}
              additionalProperties: false
      responses:
        '200':
          description: Done.
          content:
            application/json: {schema: {type: object, required: [phone], properties: {phone: {type: [string, 'null']}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

components:
  schemas:
    Reception:
      type: object
      required: [store, name, state, added_by, used_on]
      properties:
        store: {type: string}
        name: {type: string}
        state: {enum: [unpaired, paired]}
        added_by: {type: string}
        used_on: {type: [string, 'null']}
        code: {type: string, description: 'Only in the answer that makes it, as are `url` and `expires_at`.'}
        url: {type: string}
        expires_at: {type: string, format: date-time}
