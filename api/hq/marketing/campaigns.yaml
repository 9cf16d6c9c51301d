# Campaigns and their rewards.
paths:
  /v1/campaigns:
    get:
      operationId: listCampaigns
      tags: [CRM]
      summary: List the approved campaigns
      x-rights: [rules]
      x-handler: call_list_campaigns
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
    post:
      operationId: proposeCampaign
      tags: [CRM]
      summary: Propose a campaign, or a change of it
      description: >-
        `trib-crm` must run. 409 `unknown_rule`, `coupon_needs_threshold`, `coupon_too_limited`; 404 `no_such_template`;
        400 `template_lacks_channel`, `campaign_needs_marketing`, `campaign_lacks_parameter`, `long_parameter`.
      x-title: [申请运行营销活动, Propose a campaign]
      x-rights: [rules, propose]
      x-handler: call_propose_campaign
      parameters: [{$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [campaign]
              properties:
                campaign: {$ref: '#/components/schemas/Campaign'}
                reason: {$ref: '#/components/schemas/Reason'}
                awaits_coupon:
                  type: boolean
                  description: "With the trigger `joined` or `referred`: the coupon's rule need not be in force yet."
                dry_run:
                  type: boolean
                  description: Only check the terms, and answer 200 with the preview. It needs no reason.
              additionalProperties: false
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                required: [campaign, preview, max_cost]
                properties:
                  campaign: {$ref: '#/components/schemas/Campaign'}
                  preview: {$ref: '#/components/schemas/CampaignPreview'}
                  max_cost: {$ref: '#/components/schemas/CampaignCost'}
        '202':
          description: The proposal.
          content: {application/json: {schema: {$ref: '#/components/schemas/Proposal'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/campaigns/{id}/pause:
    post:
      operationId: pauseCampaign
      tags: [CRM]
      summary: Pause a campaign
      description: It needs no approval.
      x-title: [暂停营销活动, Pause a campaign]
      x-rights: [rules, propose]
      x-flags: [unverified]
      x-handler: call_pause_campaign
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, minLength: 1, maxLength: 64}}
        - {$ref: '#/components/parameters/key'}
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
          content: {application/json: {schema: {$ref: '#/components/schemas/ApprovedCampaign'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/campaigns/{id}/resume:
    post:
      operationId: resumeCampaign
      tags: [CRM]
      summary: Propose a campaign again as it is
      x-title: [申请恢复营销活动, Propose to resume a campaign]
      x-rights: [rules, propose]
      x-handler: call_resume_campaign
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, minLength: 1, maxLength: 64}}
        - {$ref: '#/components/parameters/key'}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                reason: {$ref: '#/components/schemas/Reason'}
                dry_run:
                  type: boolean
                  description: Only check the terms, and answer 200 with the preview. It needs no reason.
              additionalProperties: false
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                required: [campaign, preview, max_cost]
                properties:
                  campaign: {$ref: '#/components/schemas/Campaign'}
                  preview: {$ref: '#/components/schemas/CampaignPreview'}
                  max_cost: {$ref: '#/components/schemas/CampaignCost'}
        '202':
          description: The proposal.
          content: {application/json: {schema: {$ref: '#/components/schemas/Proposal'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/campaigns/{id}/rewards:
    post:
      operationId: giveRewards
      tags: [CRM]
      summary: Give a campaign's approved reward
      description: >-
        The items are in the order of `accounts`. 409 `campaign_not_running`, `campaign_without_reward`,
        `clock_not_agreed`, `unknown_rule`, `coupon_needs_threshold`, `coupon_too_limited`.
      x-title: [发放活动奖励, Give a campaign’s rewards]
      x-rights: [crm]
      x-handler: call_give_rewards
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, minLength: 1, maxLength: 64}}
        - {$ref: '#/components/parameters/key'}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [accounts]
              properties:
                accounts: {type: array, items: {type: string, format: account}, minItems: 1, maxItems: 250}
                key:
                  type: string
                  minLength: 1
                  maxLength: 64
                  pattern: ^[!-~]+$
                  description: Each new reward keeps it.
              additionalProperties: false
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                required: [items, as_of]
                properties:
                  items: {type: array, items: {$ref: '#/components/schemas/CampaignReward'}}
                  as_of: {type: string, format: date-time}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/approved-campaigns:
    get:
      operationId: listApprovedCampaigns
      tags: [CRM]
      summary: The approved campaigns, for trib-crm
      x-rights: [crm]
      x-handler: call_list_approved_campaigns
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                required: [items, now, is_clock_agreed, are_books_verified]
                properties:
                  items: {type: array, items: {$ref: '#/components/schemas/ApprovedCampaign'}}
                  now: {type: string, format: date-time}
                  is_clock_agreed: {type: boolean}
                  are_books_verified: {type: boolean}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/birthdays:
    get:
      operationId: listBirthdays
      tags: [CRM]
      summary: The accounts whose birthday is today
      x-rights: [crm]
      x-handler: call_list_birthdays
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                required: [day, accounts]
                properties:
                  day: {type: string, format: date}
                  accounts: {type: array, items: {type: string}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/campaigns/{id}:
    get:
      operationId: getCampaignProgress
      tags: [CRM]
      summary: Show a campaign's progress and effect
      x-rights: [rules]
      x-crm-statement: show_campaign
      parameters: [{name: id, in: path, required: true, schema: {type: string, minLength: 1, maxLength: 64}}]
      responses:
        '200':
          description: Done.
          content: {application/json: {schema: {$ref: '#/components/schemas/CampaignProgress'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

x-crm-paths:
  /v1/crm/campaign-preview:
    post:
      summary: Count the members that a campaign would reach. Only HQ makes this call.
      x-rights: []
      x-crm-statement: preview_campaign
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/Campaign'}}}}
      responses: {'200': {description: The counts.}}

components:
  schemas:
    CampaignReward:
      type: object
      required: [account, result]
      properties:
        account: {type: string}
        result: {type: string, enum: [given, replayed, refused]}
        why:
          type: string
          enum: [unknown_account, blocked, same_phone, limit_reached, per_member_reached, rule_ended, key_reused]
        given_on: {type: string, format: date}
        last_day: {type: [string, 'null'], format: date}
        bonus: {type: integer, description: In fen.}
        points: {type: integer}
        coupon: {type: string}
        key: {type: string, description: Of the call that gave it.}

    CampaignProgress:
      type: object
      required: [id, state, reason, searched_on, candidate_count, waiting_count, unreachable_count, control_count,
        treated_count, due_count, reward_count, refusals, messages, effect, undone_count]
      properties:
        id: {type: string}
        state: {type: string, enum: [scheduled, running, paused, ended]}
        reason: {type: [string, 'null'], description: Why a running campaign does nothing.}
        searched_on: {type: [string, 'null'], format: date}
        candidate_count: {type: integer}
        waiting_count: {type: integer}
        unreachable_count: {type: integer}
        control_count: {type: integer}
        treated_count: {type: integer}
        due_count: {type: integer}
        reward_count: {type: integer}
        refusals:
          type: array
          items: {type: object, required: [reason, count], properties: {reason: {type: string}, count: {type: integer}}}
        messages:
          type: array
          items:
            type: object
            required: [state, reason, count]
            properties:
              state: {type: string}
              reason: {type: [string, 'null']}
              count: {type: integer}
        effect:
          type: [object, 'null']
          required: [treated_count, control_count, return_percent, spend]
          properties:
            treated_count: {type: integer}
            control_count: {type: integer}
            added_sales: {type: integer, description: 'The difference in spend, for all treated members. An estimate.'}
            return_percent:
              type: object
              required: [treated, control, difference, low, high, verdict]
              properties:
                treated: {type: number}
                control: {type: number}
                difference: {type: number}
                low: {type: number, description: Of the difference's 95 % interval.}
                high: {type: number}
                verdict: {type: string, enum: [no_effect_shown, higher, lower]}
            spend:
              type: object
              required: [treated, control, difference, low, high, verdict]
              properties:
                treated: {type: integer}
                control: {type: integer}
                difference: {type: integer}
                low: {type: integer, description: Of the difference's 95 % interval.}
                high: {type: integer}
                verdict: {type: string, enum: [no_effect_shown, higher, lower]}
              description: In fen for each member.
        open_referral_count:
          type: integer
          description: Friends who have joined, and for whom no reward was given yet.
        undone_count:
          type: integer
          description: Rewards whose order was later cancelled or refunded, and not yet replaced by another.
