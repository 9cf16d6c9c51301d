# Proposals that need dual approval.
paths:
  /v1/proposals:
    post:
      operationId: propose
      tags: [Proposals]
      summary: Propose something; it needs the right to the subject's field too
      x-title: [提交申请, Make a proposal]
      x-rights: [propose]
      x-handler: call_propose
      parameters: [{$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [subject, action, reason]
              properties:
                subject:
                  type: object
                  required: [kind, id]
                  properties:
                    kind: {type: string, enum: [exception, period]}
                    id:
                      type: [string, integer]
                      minLength: 1
                      maxLength: 64
                      pattern: ^[A-Za-z0-9_.-]+$
                      minimum: 1
                      maximum: 9007199254740991
                  additionalProperties: false
                action: {type: string, enum: [judge_anew, write_off, discard, refund, close, reopen]}
                reason: {$ref: '#/components/schemas/Reason'}
                ledger_account:
                  type: string
                  enum: [chain_loss, receivable, promotion_cost, rounding]
                  description: >-
                    Who bears a write-off. Other accounts cannot, because they are compared with holdings, or with cash.
                through:
                  type: integer
                  description: All of this host's entries up to that exception.
                  minimum: 1
                  format: int64
              additionalProperties: false
      responses:
        '201': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Proposal'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}
    get:
      operationId: listProposals
      tags: [Proposals]
      summary: List the proposals of the caller's fields
      x-rights: []
      x-handler: call_list_proposals
      parameters:
        - name: state
          in: query
          description: '`decided` lists the latest decision first, and the others the oldest proposal.'
          schema: {type: string, enum: [waiting, decided, all], default: waiting}
        - name: kind
          in: query
          description: Only those of this kind, such as rules.
          schema: {type: string, minLength: 1, maxLength: 64, pattern: '^[A-Za-z0-9_.-]+$'}
        - {$ref: '#/components/parameters/limit'}
        - {$ref: '#/components/parameters/cursor'}
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/ProposalList'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/proposals/{id}/source:
    get:
      operationId: getProposedSource
      tags: [Proposals]
      summary: The rule file and price lists of a proposal
      x-rights: [rules]
      x-handler: call_show_proposed_source
      parameters: [{$ref: '#/components/parameters/idInPath'}]
      responses:
        '200': {description: The answer., content: {application/json: {schema: {$ref: '#/components/schemas/Source'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/proposals/{id}:
    get:
      operationId: getProposal
      tags: [Proposals]
      summary: Show a proposal of the caller's fields
      x-rights: []
      x-handler: call_show_proposal
      parameters: [{$ref: '#/components/parameters/idInPath'}]
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/Proposal'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/proposals/{id}/approve:
    post:
      operationId: approve
      tags: [Proposals]
      summary: Approve another user's proposal
      x-title: [批准申请, Approve a proposal]
      x-rights: [approve]
      x-flags: [unverified]
      x-handler: call_decide_proposal
      x-arguments: {state: approved}
      parameters: [{$ref: '#/components/parameters/idInPath'}, {$ref: '#/components/parameters/key'}]
      requestBody:
        required: false
        content:
          application/json:
            schema:
              type: object
              properties: {reason: {$ref: '#/components/schemas/Reason'}}
              additionalProperties: false
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Proposal'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/proposals/{id}/reject:
    post:
      operationId: reject
      tags: [Proposals]
      summary: Take back one's own proposal or, with the right to approve, reject any
      x-title: [驳回或撤回申请, Reject a proposal]
      x-rights: [propose]
      x-flags: [admin, unverified]
      x-handler: call_decide_proposal
      x-arguments: {state: rejected}
      parameters: [{$ref: '#/components/parameters/idInPath'}, {$ref: '#/components/parameters/key'}]
      requestBody:
        required: false
        content:
          application/json:
            schema:
              type: object
              properties: {reason: {$ref: '#/components/schemas/Reason'}}
              additionalProperties: false
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Proposal'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

components:
  schemas:
    ProposalList:
      type: object
      required: [items, next, as_of]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/Proposal'}}
        next: {type: [string, 'null']}
        as_of: {type: string, format: date-time}
