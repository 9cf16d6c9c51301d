# Members' tiers.
paths:
  /v1/accounts/{account}/tier:
    post:
      operationId: setTier
      tags: [Cards]
      summary: Give a tier by hand; an empty one takes it back
      description: The days' price counts against the user's quota `awards`. Beyond it the answer is `quota_exceeded`.
      x-title: [人工授予等级, Award a tier]
      x-rights: [cards, propose]
      x-handler: call_set_tier
      parameters: [{$ref: '#/components/parameters/accountInPath'}, {$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [reason, tier]
              properties:
                reason: {$ref: '#/components/schemas/Reason'}
                tier: {type: string, maxLength: 31, x-max-bytes: 31}
                until: {type: string, format: date, description: The last day. Required unless `tier` is empty.}
                ends_imported: {type: boolean, description: "Also end the account's imported memberships, at once."}
              additionalProperties: false
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/TierGiven'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/tiers:
    get:
      operationId: listTiers
      tags: [Cards]
      summary: List the tiers
      x-rights: [cards]
      x-handler: call_list_tiers
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/TierList'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/tiers/accounts:
    get:
      operationId: listTierAccounts
      tags: [Cards]
      summary: List the accounts that have a tier
      x-title: [按等级列出账户, List the accounts of a tier]
      x-rights: [cards]
      x-flags: [logged]
      x-handler: call_list_tier_accounts
      parameters:
        - {name: tier, in: query, required: true, schema: {type: string, maxLength: 31}}
        - {name: after, in: query, schema: {type: string, description: '`next` of the page before.', format: account}}
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/TierAccounts'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

components:
  schemas:
    Tier:
      type: object
      required: [tier, tier_name, accounts, days]
      properties:
        tier: {type: string}
        tier_name: {$ref: '#/components/schemas/Text'}
        accounts: {type: integer}
        days: {type: [integer, 'null']}
        reach: {$ref: '#/components/schemas/TierBound'}
        keep: {$ref: '#/components/schemas/TierBound'}

    TierAccount:
      type: object
      required: [account, card_no_masked, tier, home_store, until, reason]
      properties:
        account: {type: string}
        card_no_masked: {type: string}
        tier: {type: string}
        home_store: {type: string}
        until: {type: [string, 'null'], format: date}
        reason: {type: [string, 'null']}

    TierAccounts:
      type: object
      required: [items, next]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/TierAccount'}}
        next: {type: [string, 'null']}

    TierBound:
      type: object
      properties:
        top_up: {type: integer, description: In fen.}
        spent: {type: integer, description: In fen.}
        points: {type: integer, description: That sales and top-ups have earned.}
        purchase_days: {type: integer, description: Business days with a sale that is not fully refunded.}
        days: {type: integer}

    TierGiven:
      type: object
      required: [account, tier, until]
      properties:
        account: {type: string}
        tier: {type: string}
        until: {type: [string, 'null'], format: date}

    TierList:
      type: object
      required: [items, as_of]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/Tier'}}
        as_of: {type: string, format: date-time}
