# Enrolling trib-crm, and its state.
paths:
  /v1/crm/enroll:
    post:
      operationId: enrollCrm
      tags: [CRM]
      summary: Make the code with which trib-crm gets its token
      description: The code works once, within 72 hours. An earlier token works until the code is used.
      x-title: [为客户关系服务生成入网码, Issue an enrolment code for trib-crm]
      x-rights: [stores, approve]
      x-flags: [setup]
      x-handler: call_enroll_crm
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
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                required: [code, expires_at, command]
                properties:
                  code: {type: string}
                  expires_at: {type: string, format: date-time}
                  command: {type: string}
        '202':
          description: Another user must approve. Then make this call again within a day.
          content: {application/json: {schema: {$ref: '#/components/schemas/Proposal'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/token:
    post:
      operationId: giveCrmToken
      tags: [CRM]
      summary: Exchange that code for the token
      description: >-
        `trib-crm enroll` makes this call, on HQ's machine. The token does not expire, and works only for calls whose
        right is `crm`. 401 `invalid_code`.
      x-title: [客户关系服务入网, Enrol trib-crm]
      x-rights: []
      x-flags: [open, reads]
      x-handler: call_give_crm_token
      security: []
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [code]
              properties: {code: {type: string, minLength: 1, maxLength: 130}}
              additionalProperties: false
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                required: [token, key]
                properties:
                  token: {type: string}
                  key: {type: string, description: HQ sends it with its calls to trib-crm.}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/revoke:
    post:
      operationId: revokeCrm
      tags: [CRM]
      summary: End trib-crm's token
      x-title: [吊销客户关系服务的令牌, Revoke trib-crm’s token]
      x-rights: [stores, approve]
      x-flags: [unverified]
      x-handler: call_revoke_crm
      parameters: [{$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties: {reason: {$ref: '#/components/schemas/Reason'}}
              additionalProperties: false
      responses:
        '200':
          description: Done.
          content:
            application/json: {schema: {type: object, required: [state], properties: {state: {const: revoked}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/chain:
    get:
      operationId: getCrmChain
      tags: [CRM]
      summary: The chain's name and time zone, for trib-crm
      x-rights: [crm]
      x-handler: call_show_chain
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                required: [chain, time_zone]
                properties:
                  chain: {type: string}
                  time_zone: {type: string}
                  agreed_time: {type: [string, 'null'], description: "HQ's time, if most relays agree with its clock."}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/status:
    get:
      operationId: getCrmStatus
      tags: [CRM]
      summary: How much work waits in trib-crm
      x-rights: [stores]
      x-crm-handler: call_show_status
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                required: [version, queued, sending]
                properties:
                  version: {type: string}
                  queued: {type: integer, description: Messages and webhook deliveries.}
                  sending: {type: integer}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}
