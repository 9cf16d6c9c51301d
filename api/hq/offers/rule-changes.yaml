# Changes of single offers, settings and articles.
paths:
  /v1/rule-changes:
    post:
      operationId: changeRules
      tags: [Rules]
      summary: Change offers, settings or articles, and nothing else
      description: >-
        The list becomes one proposal, and any number of these can wait. Without dual approval, it is carried out at
        once. HQ applies the list to the rules in force, now and again after the approval. If a thing then has neither
        its old nor its new value, nothing changes: 409 `changed_meanwhile`, or that outcome. Versions that wait for
        their time get the changes too.
      x-title: [修改商品或优惠, Change articles or offers]
      x-rights: [rules, propose]
      x-handler: call_change_rules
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
                changes:
                  type: array
                  description: 'Items of the form RuleChange, in the order in which they apply.'
                  x-checked-by: rule_changes_check
                parts:
                  type: string
                  description: >-
                    In place of `changes`, for a list of more than 1 MB. Send its JSON in pieces with
                    `POST /v1/rule-parts`, and give the `names` of all of them here.
                  minLength: 1
                  maxLength: 43692
                dry_run: {type: boolean, description: Change nothing.}
              additionalProperties: false
      responses:
        '200':
          description: A dry run, or the rules have all new values already.
          content: {application/json: {schema: {$ref: '#/components/schemas/ChangePreview'}}}
        '202':
          description: The proposal. If it needs no approval, it usually has its `outcome` already.
          content: {application/json: {schema: {$ref: '#/components/schemas/Proposal'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}
    get:
      operationId: listRuleChanges
      tags: [Rules]
      summary: The history of an article, a rule or a setting
      description: >-
        The proposals that have changes of it, newest first. The `rule_changes` of each are only those. Name an `sku`,
        a `section` with an `id`, or a `setting`. What a rule file has changed is not listed.
      x-rights: [rules]
      x-statement: list_rule_changes
      x-answer: page
      parameters:
        - {name: sku, in: query, schema: {type: string, minLength: 1, maxLength: 64}}
        - {name: section, in: query, schema: {type: string, minLength: 1, maxLength: 64}}
        - {name: id, in: query, schema: {type: string, minLength: 1, maxLength: 64}}
        - {name: setting, in: query, schema: {type: string, minLength: 1, maxLength: 64}}
        - {$ref: '#/components/parameters/cursor'}
        - {$ref: '#/components/parameters/limit'}
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/ProposalList'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

components:
  schemas:
    ChangePreview:
      type: object
      required: [change_count, rule_changes, base_version]
      properties:
        change_count: {type: integer, description: Of the changes that have an effect. HQ drops the others.}
        rule_changes: {type: array, items: {$ref: '#/components/schemas/RuleChange'}, description: The first 20.}
        kept:
          type: array
          items: {$ref: '#/components/schemas/RuleChange'}
          description: The first 20 that a waiting version does not get, because it has its own value, `now`.
        base_version: {type: integer, description: 'The version in force, or 0.'}
        warnings: {$ref: '#/components/schemas/Warnings'}
