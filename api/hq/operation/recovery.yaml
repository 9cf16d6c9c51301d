# Continuing after a restore of the database.
paths:
  /v1/books/resume:
    post:
      operationId: resumeBooks
      tags: [Books]
      summary: Go on without relays and stores that stay offline
      x-title: [确认恢复入账, Resume booking after a restore]
      x-rights: [books, approve]
      x-flags: [unverified, restore]
      x-handler: call_resume_books
      parameters: [{$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [reason]
              properties:
                reason: {$ref: '#/components/schemas/Reason'}
                give_up:
                  type: boolean
                  description: Also stop waiting for entries that only they have, and let HQ pay out again.
              additionalProperties: false
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Resumed'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/books/confirm-restart:
    post:
      operationId: confirmRestart
      tags: [Books]
      summary: Confirm that HQ's machine was only restarted
      description: >-
        Ends the wait that the doctor reports as `books_no_watermark` or `books_long_outage`. HQ refuses the call if it
        waits for another reason.
      x-title: [确认总部只是重启, Confirm a restart of HQ]
      x-rights: [books, approve]
      x-flags: [unverified]
      x-handler: call_confirm_restart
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
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Resumed'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/restored:
    post:
      operationId: pauseAllCampaigns
      tags: [CRM]
      summary: Pause all campaigns, after a restore
      x-title: [恢复数据库后暂停全部营销活动, Pause all campaigns after a restore]
      x-rights: [crm]
      x-flags: [unverified]
      x-handler: call_pause_all_campaigns
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                required: [items, as_of]
                properties:
                  items: {type: array, items: {$ref: '#/components/schemas/ApprovedCampaign'}}
                  as_of: {type: string, format: date-time}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

components:
  schemas:
    Resumed:
      type: object
      required: [state]
      properties: {state: {type: string, enum: [going_on, given_up]}}
