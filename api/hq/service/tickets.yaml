# Feedback, complaints and surveys.
paths:
  /v1/crm/tickets:
    get:
      operationId: listTickets
      tags: [CRM]
      summary: List tickets, the newest first
      description: Needs the right `cards`. A user with a scope gets the tickets about their stores, without `account`.
      x-title: [查看工单列表, List tickets]
      x-rights: []
      x-flags: [logged, regional]
      x-handler: call_forward_tickets
      x-crm-handler: call_list_tickets
      parameters:
        - {name: state, in: query, schema: {type: string, enum: [open, answered, closed]}}
        - {name: store, in: query, schema: {type: string, format: store}}
        - {name: account, in: query, schema: {type: string, format: account}}
        - {$ref: '#/components/parameters/cursor'}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 50}}
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                required: [items, next]
                properties:
                  items: {type: array, items: {$ref: '#/components/schemas/Ticket'}}
                  next: {type: [string, 'null']}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/tickets/{id}:
    get:
      operationId: getTicket
      tags: [CRM]
      summary: Show a ticket
      x-title: [查看工单, Read a ticket]
      x-rights: [cards]
      x-flags: [logged]
      x-crm-handler: call_show_ticket
      parameters: [{$ref: '#/components/parameters/idInPath'}]
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Ticket'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/tickets/{id}/replies:
    post:
      operationId: replyToTicket
      tags: [CRM]
      summary: Reply to a ticket
      description: >-
        The text is one line of at most 1,500 bytes, and is stored encrypted. A repeat of the user's last reply changes
        nothing. 409 `ticket_closed`, `ticket_full`.
      x-title: [回复工单, Reply to a ticket]
      x-rights: [change_cards]
      x-flags: [private]
      x-crm-handler: call_reply_to_ticket
      parameters: [{$ref: '#/components/parameters/idInPath'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [text]
              properties: {text: {type: string, minLength: 1, maxLength: 1500, x-max-bytes: 1500}}
              additionalProperties: false
      responses:
        '200':
          description: Done.
          content: {application/json: {schema: {type: object, required: [id], properties: {id: {type: integer}}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/tickets/{id}/take:
    post:
      operationId: takeTicket
      tags: [CRM]
      summary: Become a ticket's owner
      x-title: [认领工单, Take a ticket]
      x-rights: [change_cards]
      x-crm-statement: take_ticket
      parameters: [{$ref: '#/components/parameters/idInPath'}]
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                required: [id, owner]
                properties:
                  id: {type: integer}
                  owner: {type: [string, 'null']}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/tickets/{id}/close:
    post:
      operationId: closeTicket
      tags: [CRM]
      summary: Close a ticket for good
      x-title: [关闭工单, Close a ticket]
      x-rights: [change_cards]
      x-crm-statement: close_ticket
      parameters: [{$ref: '#/components/parameters/idInPath'}]
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                required: [id, owner]
                properties:
                  id: {type: integer}
                  owner: {type: [string, 'null']}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/survey-scores:
    get:
      operationId: listSurveyScores
      tags: [CRM]
      summary: Show each store's share of the scores 4 and 5
      description: About the sales of the last `days`, by default 30.
      x-rights: [stores]
      x-flags: [regional]
      x-crm-statement: list_scores
      parameters: [{name: days, in: query, schema: {type: integer, minimum: 1, maximum: 3660, default: 30}}]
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
                      required: [store, answer_count, satisfied_count, satisfied_percent]
                      properties:
                        store: {type: string}
                        answer_count: {type: integer}
                        satisfied_count: {type: integer}
                        satisfied_percent: {type: number}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}
