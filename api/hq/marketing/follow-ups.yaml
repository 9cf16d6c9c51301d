# Follow-ups, and notes about members.
paths:
  /v1/crm/follow-ups:
    get:
      operationId: listFollowUps
      tags: [CRM]
      summary: List the open follow-ups
      description: '`only=notes` leaves out those that campaigns have opened.'
      x-title: [查看回访任务, List follow-ups]
      x-rights: [cards]
      x-flags: [logged]
      x-crm-handler: call_list_follow_ups
      parameters:
        - {name: store, in: query, schema: {type: string, format: store}}
        - {name: only, in: query, schema: {type: string, enum: [notes]}}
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
                  items: {type: array, items: {$ref: '#/components/schemas/FollowUp'}}
                  next: {type: [string, 'null']}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/follow-ups/{id}/close:
    post:
      operationId: closeFollowUp
      tags: [CRM]
      summary: Record that a follow-up is done
      x-title: [完成回访任务, Close a follow-up]
      x-rights: [change_cards]
      x-flags: [private]
      x-crm-statement: close_follow_up
      parameters: [{$ref: '#/components/parameters/idInPath'}]
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                required: [id, closed_by]
                properties:
                  id: {type: integer}
                  closed_by: {type: string}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/accounts/{account}/notes:
    get:
      operationId: listNotes
      tags: [CRM]
      summary: List a member's notes and follow-ups, the open ones first
      x-title: [查看回访记录, Read a member’s notes]
      x-rights: [cards]
      x-flags: [logged]
      x-crm-handler: call_list_notes
      parameters: [{$ref: '#/components/parameters/accountInPath'}]
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                required: [items]
                properties: {items: {type: array, items: {$ref: '#/components/schemas/FollowUp'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}
    post:
      operationId: addNote
      tags: [CRM]
      summary: Write a note about a member
      description: >-
        The text is one line of at most 1,500 bytes, and is stored encrypted. With `due_on`, which is today or later,
        the note is an open follow-up. 409 `too_many_notes`, `member_forgotten`.
      x-title: [添加回访记录, Write a note]
      x-rights: [change_cards]
      x-flags: [private]
      x-crm-handler: call_add_note
      parameters: [{$ref: '#/components/parameters/accountInPath'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [text]
              properties:
                text: {type: string, minLength: 1, maxLength: 1500, x-max-bytes: 1500}
                due_on: {type: string, format: date}
              additionalProperties: false
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/FollowUp'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}
