# Rule sets: prices, promotions and their budgets.
paths:
  /v1/budgets:
    get:
      operationId: listBudgets
      tags: [Rules]
      summary: What each store has used of its promotions' budgets in the present period, as far as it is booked
      x-rights: [rules]
      x-flags: [summed]
      x-statement: list_budgets
      parameters:
        - {name: rule, in: query, description: Only the promotion with this id., schema: {type: string, maxLength: 64}}
        - {$ref: '#/components/parameters/reportStore'}
        - name: sort
          in: query
          description: With `use`, the budgets that are nearest to their end come first.
          schema: {enum: [use], type: string}
        - {$ref: '#/components/parameters/cursor'}
        - {$ref: '#/components/parameters/limit'}
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/BudgetList'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/rules:
    get:
      operationId: listRules
      tags: [Rules]
      summary: List the published rule sets
      x-rights: [rules]
      x-handler: call_list_rules
      x-arguments: {version: null}
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/RuleSetList'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}
    post:
      operationId: publishRules
      tags: [Rules]
      summary: Publish rules; a dry run is answered with 200
      description: Rules that name a store or a region that the chain does not have are refused with `bad_value`.
      x-title: [发布优惠规则, Publish offers]
      x-rights: [rules, propose]
      x-handler: call_publish_rules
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
                rules: {type: object, description: A rule file without price lists., x-checked-by: rule_file_read}
                parts:
                  type: string
                  description: 'In place of `rules`: the top of the parts that were sent, in base64.'
                  minLength: 1
                  maxLength: 43692
                at:
                  type: string
                  description: "When it begins, in each store's own time: 2026-12-01T09:00."
                  minLength: 1
                  maxLength: 64
                version:
                  type: integer
                  minimum: 1
                  format: int64
                  description: >-
                    Publish only as this version. It is required if the newest one came from changes or from a recovery.
                dry_run: {type: boolean, description: Change nothing.}
              additionalProperties: false
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Published'}}}}
        '201': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Published'}}}}
        '202':
          description: 'Nothing has changed yet: another user must approve.'
          content: {application/json: {schema: {$ref: '#/components/schemas/Proposal'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/rules/{version}:
    get:
      operationId: getRules
      tags: [Rules]
      summary: Show a rule set, and which stores run it
      x-rights: [rules]
      x-handler: call_show_rules
      parameters:
        - {$ref: '#/components/parameters/versionInPath'}
        - {$ref: '#/components/parameters/attention'}
        - name: cursor
          in: query
          description: '`next` of the page before. With a cursor, the answer has no `rules`.'
          schema: {type: integer, minimum: 0, format: int64}
        - {$ref: '#/components/parameters/limit'}
      responses:
        '200': {description: The answer., content: {application/json: {schema: {$ref: '#/components/schemas/RuleSet'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/rules/{version}/source:
    get:
      operationId: getRuleSource
      tags: [Rules]
      summary: The rule file and price lists of a version
      x-rights: [rules]
      x-statement: published_source
      x-connection: quick_reader
      parameters: [{$ref: '#/components/parameters/versionInPath'}]
      responses:
        '200': {description: The answer., content: {application/json: {schema: {$ref: '#/components/schemas/Source'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/offers:
    get:
      operationId: listStoreOffers
      tags: [Rules]
      summary: The rules in force at the caller's stores
      description: Each user may read them, because members ask support and the stores about them.
      x-rights: []
      x-flags: [regional, costly, summed]
      x-statement: store_offers
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/StoreOffers'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/rule-trials:
    post:
      operationId: tryRules
      tags: [Rules]
      summary: Check a rule file, and try it on a receipt or a day
      description: >-
        Without `receipt` and `day`, an unknown store or region is a `mistake`, and SKUs that were never sold are among
        the `findings`.
      x-title: [试算优惠规则, Try offers]
      x-rights: [rules]
      x-flags: [reads]
      x-handler: call_try_rules
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [file]
              properties:
                file:
                  type: string
                  description: The text of a rule file.
                  minLength: 1
                  maxLength: 1000000
                  x-multiline: true
                lists:
                  type: object
                  additionalProperties: {type: [string, array], maxLength: 8388608}
                  description: >-
                    The texts of price lists and of the catalog, by their names. An edited one may be a list of pieces
                    instead: texts, and ranges `[from, to]` of the bytes that it has in that version or proposal.
                  x-checked-by: rule_file_read
                lists_of_version:
                  type: integer
                  minimum: 1
                  description: Other price lists are taken from this version.
                  format: int64
                lists_of_proposal: {type: integer, minimum: 1, description: Or from this proposal., format: int64}
                receipt:
                  type: object
                  description: As `tribctl rules price` reads it; its returns are not priced.
                  x-checked-by: receipt_read
                day: {type: string, format: date, description: Price the booked receipts of this business day anew.}
                describe:
                  type: object
                  description: Put this rule into the words that members see.
                  required: [section, id]
                  properties:
                    section: {type: string, maxLength: 64, description: Its key in the file.}
                    id: {type: string, maxLength: 200, description: Or that key again for `points_pay`.}
                  additionalProperties: false
              additionalProperties: false
      responses:
        '200':
          description: The answer.
          content:
            application/json:
              schema:
                type: object
                properties:
                  mistake: {type: object, description: '{zh, en}: why the file or the receipt cannot be read.'}
                  findings:
                    type: array
                    items: {type: object}
                    description: 'The first 50: {position, is_problem, text {zh, en}}.'
                  top_up_overlaps:
                    type: array
                    items: {$ref: '#/components/schemas/TopUpOverlap'}
                    description: Not with `receipt`.
                  words:
                    type: object
                    description: For `describe`, if that is a price, a promotion, a rule for points or a top-up bonus.
                    required: [phrase, terms]
                    properties:
                      phrase: {$ref: '#/components/schemas/Text'}
                      terms: {$ref: '#/components/schemas/Text'}
                  quote: {type: object, description: As `tribctl rules price -o json` prints it.}
                  costs:
                    type: object
                    description: >-
                      As `tribctl rules try -o json` prints them, with left_out and asks_customer, and without
                      by_store_and_rule. ignores_budgets is true if a rule has a budget.
                  newest_version: {type: integer}
                  next_version: {type: integer}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/rule-drafts:
    post:
      operationId: storeRuleDraft
      tags: [Rules]
      summary: Store a rule file with its price lists as parts, before it is published
      x-title: [保存优惠规则草稿, Save a draft of the offers]
      x-rights: [rules, propose]
      x-handler: call_store_rule_draft
      parameters: [{$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [file]
              properties:
                file:
                  type: string
                  description: The text of a rule file.
                  minLength: 1
                  maxLength: 1000000
                  x-multiline: true
                lists:
                  type: object
                  additionalProperties: {type: [string, array], maxLength: 8388608}
                  description: >-
                    The texts of price lists and of the catalog, by their names. An edited one may be a list of pieces
                    instead: texts, and ranges `[from, to]` of the bytes that it has in that version or proposal.
                  x-checked-by: rule_file_read
                lists_of_version:
                  type: integer
                  minimum: 1
                  description: Other price lists are taken from this version.
                  format: int64
                lists_of_proposal: {type: integer, minimum: 1, description: Or from this proposal., format: int64}
              additionalProperties: false
      responses:
        '200':
          description: The answer.
          content:
            application/json:
              schema: {type: object, properties: {parts: {type: string, description: For POST /v1/rules.}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/rule-parts:
    post:
      operationId: storeRuleParts
      tags: [Rules]
      summary: Send parts of a large rule set or of a long list of changes
      x-title: [上传规则文件, Upload a rule file]
      x-rights: [rules, propose]
      x-handler: call_store_rule_parts
      parameters: [{$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [parts]
              properties:
                parts:
                  type: array
                  minItems: 1
                  maxItems: 1024
                  items: {type: string, description: Up to 16 KiB in base64., minLength: 1, maxLength: 21848}
              additionalProperties: false
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                required: [names]
                properties: {names: {type: string, description: 'The SHA-256 of each part, concatenated, in base64.'}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

components:
  parameters:
    versionInPath:
      name: version
      in: path
      required: true
      schema: {type: integer, minimum: 1, format: int64}

  schemas:
    Published:
      type: object
      required: [version, overtaken, too_old]
      properties:
        version: {type: integer}
        warnings: {$ref: '#/components/schemas/Warnings'}
        overtaken: {type: array, items: {type: integer}}
        too_old: {type: array, items: {$ref: '#/components/schemas/Rollout'}}

    Rollout:
      type: object
      required: [store, state, rules_version, software]
      properties:
        store: {type: string}
        state: {type: string, enum: [in_force, replaced, too_old, refused, waiting, on_its_way]}
        rules_version: {type: integer}
        software: {type: string}

    RuleSet:
      type: object
      required: [version, name, reason, published_at, starts_at, stores, stores_running, run_by]
      properties:
        next:
          type: [string, 'null']
          description: The cursor of the next page of `rollout`. Only the first page has `rules`.
        stores_received:
          type: integer
          description: The stores that have this version or a later one, in force or not.
        version: {type: integer}
        name: {type: string}
        reason: {type: string}
        published_at: {type: string, format: date-time}
        starts_at: {type: [string, 'null']}
        stores: {type: integer}
        stores_running: {type: integer}
        run_by: {type: string}
        proposal: {type: integer, description: 'The one that has made it, if any.'}
        proposed_by: {type: string}
        approved_by: {type: string}
        rules: {type: [object, 'null']}
        rollout: {type: array, items: {$ref: '#/components/schemas/Rollout'}}

    Budget:
      type: object
      required: [store, rule, every, first_day, rules_version, budget_amount, used_amount, budget_count, used_count,
        is_exceeded]
      properties:
        store: {type: string}
        rule: {type: string}
        rule_name: {$ref: '#/components/schemas/Text'}
        every: {type: [string, 'null'], enum: [day, month, null], description: 'null: for ever.'}
        first_day: {type: [string, 'null'], format: date}
        rules_version: {type: integer, description: The version that the store runs.}
        budget_amount: {type: [integer, 'null'], description: 'In fen; null: no limit.'}
        used_amount: {type: integer, description: In fen. Refunds are not taken off.}
        budget_count: {type: [integer, 'null'], description: 'Receipts; null: no limit.'}
        used_count: {type: integer}
        is_exceeded: {type: boolean}

    BudgetList:
      type: object
      required: [items, as_of]
      properties:
        next: {type: [string, 'null'], description: The cursor of the next page.}
        items: {type: array, items: {$ref: '#/components/schemas/Budget'}}
        as_of: {type: string, format: date-time}

    RuleSetList:
      type: object
      required: [items, as_of]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/RuleSet'}}
        in_force: {type: integer, description: The newest version whose time has come in all stores; or 0.}
        as_of: {type: string, format: date-time}

    TopUpOverlap:
      type: object
      description: What a top-up gets if it meets the conditions of a rule, and of all the rules that may apply with it.
      required: [rule, meets, steps]
      properties:
        rule: {type: string}
        meets: {type: array, items: {type: string}, description: Those other rules.}
        steps:
          type: array
          items:
            type: object
            required: [paid, bonus, bonus_without, points, rules]
            properties:
              paid: {type: integer, description: 'In fen, as the bonus.'}
              bonus: {type: integer}
              bonus_without: {type: integer, description: What the other rules alone would give.}
              points: {type: integer}
              rules: {type: array, items: {type: string}, description: Those that apply.}

    StoreOffers:
      type: object
      required: [as_of, rules, names]
      properties:
        as_of: {type: string}
        rules: {type: object, description: 'The lists of a rule file, without `budget`, `bearer` and `issue`.'}
        names:
          type: object
          description: Of the articles and categories in these rules, by `article:SKU` and `category:ID`.
          additionalProperties: {$ref: '#/components/schemas/Text'}
