# Whether HQ works: its version, its health and the doctor's findings.
paths:
  /v1/version:
    get:
      operationId: getVersion
      tags: [Service]
      summary: The version of HQ
      x-rights: []
      x-flags: [open, without_books]
      x-handler: call_show_version
      security: []
      responses:
        '200': {description: The answer., content: {application/json: {schema: {$ref: '#/components/schemas/Version'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/health:
    get:
      operationId: getHealth
      tags: [Service]
      summary: Whether HQ works
      x-rights: []
      x-flags: [open, without_books]
      x-handler: call_show_health
      security: []
      responses:
        '200': {description: The answer., content: {application/json: {schema: {$ref: '#/components/schemas/Health'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/doctor:
    get:
      operationId: examine
      tags: [Service]
      summary: What is wrong, as findings
      x-rights: [stores]
      x-flags: [admin, without_books]
      x-handler: call_examine
      x-crm-handler: call_examine
      parameters:
        - name: with
          in: query
          description: >-
            `texts` adds `texts` to each finding, and what `trib-alerts` has found in the other services of HQ's
            machine. `exceptions` adds findings for the exceptions of the last day.
          schema: {type: string, enum: [texts, exceptions]}
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/Examination'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

components:
  schemas:
    Examination:
      type: object
      required: [service, name, version, findings]
      properties:
        service: {type: string}
        name: {type: string}
        version: {type: string}
        findings: {type: array, items: {$ref: '#/components/schemas/Finding'}}

    Finding:
      type: object
      required: [check, state, code]
      properties:
        check: {type: string}
        state: {type: string, enum: [ok, warning, problem]}
        code: {type: string}
        texts:
          type: object
          properties:
            check: {$ref: '#/components/schemas/Text'}
            found: {$ref: '#/components/schemas/Text'}
            cause: {$ref: '#/components/schemas/Text'}
            fix: {$ref: '#/components/schemas/Text'}
      additionalProperties: true
      description: Further members say what was measured.

    Health:
      type: object
      required: [mode, ready, books, regions, regions_up, stores, backlog, rules_version, tier_rules_pending, hq_epoch,
        version]
      properties:
        mode: {type: string, enum: [normal, degraded, standby]}
        ready: {type: boolean}
        books: {type: string, enum: [verified, asking, recovering, going_on]}
        regions: {type: integer}
        regions_up: {type: integer}
        stores: {type: integer}
        backlog: {type: integer}
        rules_version: {type: integer}
        tier_rules_pending: {type: boolean, description: The tier review has not yet begun to apply the rules in force.}
        hq_epoch: {type: integer}
        version: {type: string}

    Version:
      type: object
      required: [version, chain]
      properties:
        version: {type: string}
        chain: {type: string}
