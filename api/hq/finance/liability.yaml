# What the chain owes to its members, and custody.
paths:
  /v1/liability:
    get:
      operationId: getLiability
      tags: [Finance]
      summary: What is owed to customers now, and its change since the start of a month
      description: >-
        If the report takes longer than `liability_wait_s`, HQ computes it in the background and answers with the last
        result, whose time is `as_of`. While there is none, the answer is 503 `report_computing`: ask again. `custody`
        is always current.
      x-rights: [books]
      x-flags: [costly, summed]
      x-handler: call_show_liability
      parameters: [{name: period, in: query, description: As 2026-12., schema: {type: string, format: month}}]
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/Liability'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/liability/months:
    get:
      operationId: listLiabilityMonths
      tags: [Finance]
      summary: Each legal entity's principal, month by month
      x-rights: [books]
      x-flags: [costly]
      x-statement: liability_months
      parameters: [{name: period, in: query, description: As 2026-12., schema: {type: string, format: month}}]
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/LiabilityMonths'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/liability/memberships:
    get:
      operationId: listUnearned
      tags: [Finance]
      summary: What each legal entity has not earned of memberships at a month's end
      x-rights: [books]
      x-flags: [costly]
      x-statement: unearned
      parameters:
        - name: period
          in: query
          description: 'As 2026-12. Default: this month.'
          schema: {type: string, format: month}
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/Unearned'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/custody/{quarter}:
    get:
      operationId: getCustody
      tags: [Finance]
      summary: The custody report of a quarter
      x-rights: [books]
      x-handler: call_show_custody
      parameters: [{$ref: '#/components/parameters/quarterInPath'}]
      responses:
        '200': {description: The answer., content: {application/json: {schema: {$ref: '#/components/schemas/Custody'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/custody/{quarter}/settings:
    get:
      operationId: listCustodySettings
      tags: [Finance]
      summary: Each legal entity's settings of custody for a quarter
      x-rights: [books]
      x-handler: call_list_custody_settings
      parameters: [{$ref: '#/components/parameters/quarterInPath'}]
      responses:
        '200':
          description: The answer.
          content:
            application/json:
              schema:
                type: object
                required: [items, next, as_of]
                properties:
                  items:
                    type: array
                    items:
                      type: object
                      required: [entity, percent, balance_cap, named_cap, anonymous_cap, report_days, deposited,
                        guaranteed, statement_day]
                      properties:
                        entity: {type: string}
                        percent: {type: [integer, 'null']}
                        balance_cap: {type: [integer, 'null']}
                        named_cap: {type: [integer, 'null']}
                        anonymous_cap: {type: [integer, 'null']}
                        report_days: {type: integer}
                        deposited: {type: integer}
                        guaranteed: {type: integer}
                        statement_day: {type: [string, 'null'], format: date}
                  next: {type: [string, 'null']}
                  as_of: {type: string, format: date-time}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}
    post:
      operationId: setCustody
      tags: [Finance]
      summary: Change a legal entity's settings from this quarter on
      x-title: [设置资金存管, Change the custody settings]
      x-rights: [books, propose]
      x-handler: call_set_custody
      parameters: [{$ref: '#/components/parameters/quarterInPath'}, {$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [entity, reason]
              properties:
                entity: {type: string, minLength: 1, maxLength: 256}
                reason: {$ref: '#/components/schemas/Reason'}
                percent: {type: integer, minimum: 0, maximum: 100}
                balance_cap:
                  type: integer
                  description: 'Fen; 0: no cap, as for the next two.'
                  minimum: 0
                  maximum: 2251799813685248
                named_cap: {type: integer, minimum: 0, maximum: 2251799813685248}
                anonymous_cap: {type: integer, minimum: 0, maximum: 2251799813685248}
                report_days: {type: integer, minimum: 1, maximum: 250}
                deposited: {type: integer, minimum: 0, maximum: 2251799813685248}
                guaranteed: {type: integer, minimum: 0, maximum: 2251799813685248}
                statement_day: {type: string, format: date}
              additionalProperties: false
      responses:
        '200': {description: The answer., content: {application/json: {schema: {$ref: '#/components/schemas/Custody'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/custody/{quarter}/trace:
    post:
      operationId: traceCustody
      tags: [Finance]
      summary: Compute the basis anew for each account; it may take minutes
      x-title: [追溯资金存管的依据, Trace the basis of custody]
      x-rights: [books]
      x-flags: [reads]
      x-handler: call_trace_custody
      parameters: [{$ref: '#/components/parameters/quarterInPath'}]
      responses:
        '200':
          description: The answer.
          content:
            application/json: {schema: {type: object, required: [accounts], properties: {accounts: {type: integer}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/custody/{quarter}/accounts:
    get:
      operationId: listCustodyAccounts
      tags: [Finance]
      summary: The accounts of the last trace
      x-title: [查看资金存管的账户明细, List the accounts of a custody report]
      x-rights: [books]
      x-flags: [logged]
      x-handler: call_list_custody_accounts
      parameters:
        - {$ref: '#/components/parameters/quarterInPath'}
        - {name: entity, in: query, description: Only this legal entity., schema: {type: string, maxLength: 256}}
        - {$ref: '#/components/parameters/limit'}
        - {$ref: '#/components/parameters/cursor'}
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/CustodyAccounts'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

components:
  parameters:
    quarterInPath:
      name: quarter
      in: path
      required: true
      schema:
        type: string
        maxLength: 7
        pattern: ^(19[7-9][0-9]|[2-8][0-9]{3})-Q[1-4]$
        x-hint: [须为季度，如 2026-Q4, must be a quarter such as 2026-Q4]
        examples: [2026-Q4]

  schemas:
    Liability:
      type: object
      description: Principal and bonus include what is in transit or stranded.
      required: [as_of, period, coverage, principal, bonus, points, in_transit, stranded, breakage, cards, movement,
        by_card_type, by_region, by_entity, by_age, expiring, custody]
      properties:
        as_of: {type: string, format: date-time}
        period: {type: string, description: The month with which `movement` begins.}
        coverage: {$ref: '#/components/schemas/Coverage'}
        principal: {type: integer}
        bonus: {type: integer}
        points: {type: integer}
        in_transit: {type: integer}
        stranded: {type: integer}
        packages: {type: integer, description: The part of `principal` and `bonus` that belongs to packages.}
        by_package:
          type: array
          items:
            type: object
            required: [package, cards, principal, bonus]
            properties:
              package: {type: string}
              name: {$ref: '#/components/schemas/Text'}
              cards: {type: integer}
              principal: {type: integer}
              bonus: {type: integer}
        unearned:
          type: integer
          description: What paid memberships have not earned yet. It is no stored value, so it is in no other figure.
        breakage: {type: integer}
        cards: {type: integer}
        movement:
          type: array
          items:
            type: object
            required: [kind, name, principal, bonus]
            properties:
              kind: {type: string}
              name: {type: object, required: [zh, en], properties: {zh: {type: string}, en: {type: string}}}
              principal: {type: integer}
              bonus: {type: integer}
        by_card_type:
          type: array
          items:
            type: object
            required: [type, name, cards, principal, bonus]
            properties:
              type: {type: string}
              name: {type: object, required: [zh, en], properties: {zh: {type: string}, en: {type: string}}}
              cards: {type: integer}
              principal: {type: integer}
              bonus: {type: integer}
        by_region:
          type: array
          items:
            type: object
            required: [region, name, principal, bonus]
            properties:
              region: {type: [integer, 'null']}
              name: {type: object, required: [zh, en], properties: {zh: {type: string}, en: {type: string}}}
              principal: {type: integer}
              bonus: {type: integer}
        by_entity:
          type: array
          items:
            type: object
            required: [entity, principal, bonus]
            properties:
              entity: {type: string}
              principal: {type: integer}
              bonus: {type: integer}
        by_age:
          type: array
          items:
            type: object
            required: [from_days, to_days, principal, bonus]
            properties:
              from_days: {type: [integer, 'null']}
              to_days: {type: [integer, 'null']}
              principal: {type: integer}
              bonus: {type: integer}
        expiring:
          type: array
          items:
            type: object
            required: [within_days, cards, principal, bonus]
            properties:
              within_days: {type: integer}
              cards: {type: integer}
              principal: {type: integer}
              bonus: {type: integer}
        custody:
          type: object
          description: Of the last quarter that is over, for all entities; `deposited` includes guarantees.
          required: [basis_day, basis, percent, required, short, deposited, statement_day]
          properties:
            basis_day: {type: string, format: date}
            basis: {type: integer}
            percent: {type: [integer, 'null']}
            required: {type: [integer, 'null']}
            short: {type: [integer, 'null']}
            deposited: {type: integer}
            statement_day: {type: [string, 'null'], format: date}

    LiabilityMonths:
      type: object
      required: [as_of, next, items]
      properties:
        as_of: {type: string, format: date-time}
        next: {type: [string, 'null']}
        items:
          type: array
          items:
            type: object
            required: [period, entity, opening, added, used, expired, principal, bonus, breakage]
            properties:
              period: {type: string}
              entity: {type: string}
              opening: {type: integer}
              added: {type: integer}
              used: {type: integer}
              expired: {type: integer}
              principal: {type: integer}
              bonus: {type: integer}
              breakage: {type: integer}

    Unearned:
      type: object
      required: [as_of, next, items]
      properties:
        as_of: {type: string, format: date-time}
        next: {type: [string, 'null']}
        items:
          type: array
          items:
            type: object
            required: [period, entity, membership_count, unearned]
            properties:
              period: {type: string}
              entity: {type: string}
              membership_count: {type: integer}
              unearned: {type: integer}

    Custody:
      type: object
      required: [as_of, next, coverage, is_final, items]
      properties:
        as_of: {type: string, format: date-time}
        next: {type: [string, 'null']}
        coverage: {$ref: '#/components/schemas/Coverage'}
        is_final: {type: boolean, description: The quarter's last month is closed.}
        items:
          type: array
          items:
            type: object
            required: [entity, basis_day, opening, principal, expired, basis, percent, required, deposited, guaranteed,
              statement_day, short, balance_cap, above_cap, due_day]
            properties:
              entity: {type: string}
              basis_day: {type: string, format: date}
              opening: {type: integer, description: The basis of the quarter before.}
              principal: {type: integer}
              expired: {type: integer}
              basis: {type: integer}
              percent: {type: [integer, 'null']}
              required: {type: [integer, 'null']}
              deposited: {type: integer}
              guaranteed: {type: integer}
              statement_day: {type: [string, 'null'], format: date}
              short: {type: [integer, 'null']}
              balance_cap: {type: [integer, 'null']}
              above_cap: {type: [integer, 'null']}
              due_day: {type: string, format: date}

    CustodyAccounts:
      type: object
      required: [as_of, next, items]
      properties:
        as_of: {type: string, format: date-time}
        next: {type: [string, 'null']}
        items:
          type: array
          items:
            type: object
            required: [entity, account, card_no_masked, principal, expired, basis, is_over_cap]
            properties:
              entity: {type: string}
              account: {type: string}
              card_no_masked: {type: [string, 'null']}
              principal: {type: integer}
              expired: {type: integer}
              basis: {type: integer}
              is_over_cap: {type: boolean}
