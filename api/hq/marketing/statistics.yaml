# Members' figures, stages, risks, tags and segments.
paths:
  /v1/crm/statistics:
    get:
      operationId: getCrmStatistics
      tags: [CRM]
      summary: Show how far trib-crm has read the books, and its model of risk
      x-rights: [stores]
      x-crm-statement: show_statistics
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/CrmStatistics'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/rebuild:
    post:
      operationId: rebuildCrm
      tags: [CRM]
      summary: Begin to compute all members' figures again
      x-title: [重建会员统计, Rebuild the members’ statistics]
      x-rights: [stores, propose]
      x-crm-statement: rebuild
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema: {type: object, required: [is_loading], properties: {is_loading: {type: boolean}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/stages:
    get:
      operationId: listStages
      tags: [CRM]
      summary: Count the members of the user's regions by stage
      x-rights: [stores]
      x-flags: [regional]
      x-crm-statement: list_stages
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/StageList'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/predictions:
    get:
      operationId: listPredictions
      tags: [CRM]
      summary: List 24 months' risks by decile, beside what happened
      x-rights: [rules]
      x-crm-statement: list_predictions
      responses:
        '200':
          description: Done.
          content: {application/json: {schema: {$ref: '#/components/schemas/PredictionList'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/segment-counts:
    post:
      operationId: countSegment
      tags: [CRM]
      summary: Count the members who meet some conditions
      x-title: [统计分群人数, Count a segment]
      x-rights: [rules]
      x-flags: [reads]
      x-crm-handler: call_count_segment
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [conditions]
              properties: {conditions: {$ref: '#/components/schemas/SegmentConditions'}}
              additionalProperties: false
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/SegmentCount'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/segments:
    get:
      operationId: listSegments
      tags: [CRM]
      summary: List the saved segments, with their present counts
      x-rights: [rules]
      x-crm-statement: list_segments
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/SegmentList'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}
    post:
      operationId: saveSegment
      tags: [CRM]
      summary: Save a segment, or replace the one with this name; the 51st gets `too_many_segments`
      x-title: [保存分群, Save a segment]
      x-rights: [rules, propose]
      x-crm-handler: call_save_segment
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [name, conditions]
              properties:
                name: {type: string, minLength: 1, maxLength: 96}
                conditions: {$ref: '#/components/schemas/SegmentConditions'}
              additionalProperties: false
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Segment'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/segments/{segment}/remove:
    post:
      operationId: removeSegment
      tags: [CRM]
      summary: Remove a saved segment
      x-title: [删除分群, Remove a segment]
      x-rights: [rules, propose]
      x-crm-statement: remove_segment
      parameters: [{name: segment, in: path, required: true, schema: {type: string, minLength: 1, maxLength: 32}}]
      responses:
        '200':
          description: Done.
          content: {application/json: {schema: {type: object, required: [id], properties: {id: {type: string}}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/accounts/{account}:
    get:
      operationId: getMemberFigures
      tags: [CRM]
      summary: Show a member's stage, risk and tags
      x-title: [查看会员的阶段和标签, Look at a member’s stage and tags]
      x-rights: [cards]
      x-flags: [logged]
      x-crm-statement: show_figures
      parameters: [{$ref: '#/components/parameters/accountInPath'}]
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/MemberFigures'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/accounts/{account}/tags:
    post:
      operationId: changeTags
      tags: [CRM]
      summary: Add or remove a member's tags; the 21st gets `too_many_tags`
      x-title: [修改会员标签, Change a member’s tags]
      x-rights: [change_cards]
      x-flags: [private]
      x-crm-handler: call_change_tags
      parameters: [{$ref: '#/components/parameters/accountInPath'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                add:
                  type: array
                  items:
                    type: string
                    minLength: 1
                    maxLength: 48
                    x-max-bytes: 48
                    description: 'Up to 48 bytes: letters, `_`, `-` and at most six digits.'
                  minItems: 1
                  maxItems: 20
                remove:
                  type: array
                  items:
                    type: string
                    minLength: 1
                    maxLength: 48
                    x-max-bytes: 48
                    description: 'Up to 48 bytes: letters, `_`, `-` and at most six digits.'
                  minItems: 1
                  maxItems: 20
              additionalProperties: false
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/MemberFigures'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

components:
  schemas:
    Segment:
      type: object
      required: [id, name, conditions, member_count, saved_by, saved_at]
      properties:
        id: {type: string}
        name: {type: string}
        conditions: {$ref: '#/components/schemas/SegmentConditions'}
        member_count: {type: integer}
        saved_by: {type: string}
        saved_at: {type: string, format: date-time}

    SegmentList:
      type: object
      required: [is_loading, items]
      properties:
        is_loading:
          type: boolean
          description: The first load or a rebuild is running, so figures may be incomplete.
        items: {type: array, items: {$ref: '#/components/schemas/Segment'}}

    SegmentCount:
      type: object
      required: [member_count, is_loading]
      properties:
        member_count: {type: integer}
        is_loading:
          type: boolean
          description: The first load or a rebuild is running, so figures may be incomplete.

    StageList:
      type: object
      required: [is_loading, items]
      properties:
        is_loading:
          type: boolean
          description: The first load or a rebuild is running, so figures may be incomplete.
        items:
          type: array
          items:
            type: object
            required: [stage, member_count, big_count, dormant_count]
            properties:
              stage: {$ref: '#/components/schemas/Stage'}
              member_count: {type: integer}
              big_count: {type: integer}
              dormant_count: {type: integer}

    PredictionList:
      type: object
      required: [items]
      properties:
        items:
          type: array
          items:
            type: object
            required: [predicted_on, decile, member_count, predicted, happened]
            properties:
              predicted_on: {type: string, format: date}
              decile: {type: integer}
              member_count: {type: integer}
              predicted: {type: number, description: The mean risk.}
              happened:
                type: [number, 'null']
                description: The share without a visit in the next 90 days; null until that is known.

    MemberFigures:
      type: object
      required: [account, stage, risk, is_big, is_dormant, tags, visit_count, first_visit, last_visit, last_store,
        spend]
      properties:
        account: {type: string, description: The remaining account.}
        stage: {$ref: '#/components/schemas/Stage'}
        risk: {type: [number, 'null'], description: The probability of no visit in the next 90 days.}
        is_big: {type: boolean}
        is_dormant: {type: boolean}
        referral_count: {type: integer, description: The friends who have joined with the member's referral code.}
        no_show_count: {type: integer, description: In the last 180 days.}
        has_no_show_flag: {type: boolean, description: The member cannot book online.}
        tags: {type: array, items: {type: string}}
        visit_count: {type: integer}
        first_visit: {type: [string, 'null'], format: date}
        last_visit: {type: [string, 'null'], format: date}
        last_store: {type: [string, 'null']}
        spend: {type: integer, description: Sales less refunds in the last 365 days.}

    CrmStatistics:
      type: object
      required: [activity, is_loading, backlog_count, staged_on, big_from, model]
      properties:
        activity: {type: string, enum: [new, clearing, loading, counting, fitting, staging, following]}
        is_loading:
          type: boolean
          description: The first load or a rebuild is running, so figures may be incomplete.
        backlog_count: {type: integer, description: Booked entries that the figures lack.}
        staged_on: {type: [string, 'null'], format: date}
        big_from: {type: [integer, 'null'], description: The least spend of a big member.}
        model:
          type: [object, 'null']
          required: [fitted_on, member_count, r, alpha, a, b, log_likelihood]
          properties:
            fitted_on: {type: string, format: date}
            member_count: {type: integer}
            r: {type: number}
            alpha: {type: number}
            a: {type: number}
            b: {type: number}
            log_likelihood: {type: number}
