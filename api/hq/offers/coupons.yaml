# Giving coupons, and making single-use codes.
paths:
  /v1/coupons:
    get:
      operationId: listCoupons
      tags: [Cards]
      summary: How many coupons of each rule were issued and used
      description: Needs the right `cards` or the right `rules`.
      x-rights: []
      x-handler: call_list_coupons
      parameters:
        - name: rule
          in: query
          description: Only the rule with this id.
          schema: {type: string, maxLength: 64, x-max-bytes: 64}
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/CouponRuleList'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}
    post:
      operationId: giveCoupons
      tags: [Cards]
      summary: Give coupons, each once for its key
      description: >-
        New coupons count against the user's quota `coupons`. If they do not fit, the whole call needs approval. A rule
        that never counted coupons is `unknown_rule`. The call yields to tills.
      x-title: [发放优惠券, Give coupons]
      x-rights: [cards, propose]
      x-flags: [list]
      x-handler: call_give_coupons
      parameters: [{$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [rule, reason, items]
              properties:
                rule:
                  type: string
                  minLength: 1
                  maxLength: 64
                  x-max-bytes: 64
                  description: The id of a promotion with `issue`.
                reason: {$ref: '#/components/schemas/Reason'}
                items:
                  type: array
                  minItems: 1
                  maxItems: 500
                  items:
                    type: object
                    required: [account, key]
                    properties:
                      account: {type: string, format: account}
                      key:
                        type: string
                        minLength: 1
                        maxLength: 128
                        pattern: ^[!-~]+$
                        description: Printable ASCII without spaces. It is kept for ever, unless the item is refused.
                    additionalProperties: false
              additionalProperties: false
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/CouponGivenList'}}}
        '202':
          description: Another user must approve. Then make this call again within a day.
          content: {application/json: {schema: {$ref: '#/components/schemas/Proposal'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/coupons/codes:
    post:
      operationId: makeCouponCodes
      tags: [Cards]
      summary: Compute single-use codes
      description: A serial number always has the same code. The call needs a permit for exactly these numbers.
      x-title: [生成一次性券码, Make single-use codes]
      x-rights: [cards, propose]
      x-flags: [private]
      x-handler: call_make_coupon_codes
      parameters: [{$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [rule, from, count]
              properties:
                rule:
                  type: string
                  minLength: 1
                  maxLength: 64
                  x-max-bytes: 64
                  description: The id of a promotion with `issue`.
                from: {type: integer, minimum: 1, maximum: 16777215}
                count: {type: integer, minimum: 1, maximum: 100000}
                reason: {$ref: '#/components/schemas/Reason'}
              additionalProperties: false
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/CouponCodes'}}}
        '202':
          description: Another user must approve. Then make this call again within a day.
          content: {application/json: {schema: {$ref: '#/components/schemas/Proposal'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

components:
  schemas:
    CouponGiven:
      type: object
      required: [account, key, result]
      properties:
        account: {type: string}
        key: {type: string}
        result: {type: string, enum: [issued, replayed, refused]}
        rule: {type: string, description: The id that a sale names in `coupons`.}
        lot: {type: string}
        last_day: {type: [string, 'null'], format: date, description: 'Null: it lasts as long as its rule.'}
        why:
          type: string
          enum: [limit_reached, per_member_reached, rule_ended, unknown_account, key_reused]
          description: Only if it is refused.

    CouponGivenList:
      type: object
      required: [items]
      properties:
        as_of: {type: string}
        items: {type: array, items: {$ref: '#/components/schemas/CouponGiven'}}

    CouponRule:
      type: object
      required: [rule, rule_name, in_force, issued, used, limit]
      properties:
        rule: {type: string}
        rule_name: {$ref: '#/components/schemas/Text'}
        in_force: {type: boolean, description: 'False: the rules no longer count it, so its coupons are void.'}
        issued: {type: integer}
        used: {type: integer, description: By booked sales that are not refunded whole.}
        limit: {type: [integer, 'null'], description: 'Null: none.'}
        per_member: {type: [integer, 'null'], description: 'Null: no limit.'}
        every: {type: [string, 'null'], description: '`day` or `month`.'}
        days: {type: [integer, 'null'], description: 'Null: as long as the rule.'}
        code: {type: [string, 'null'], description: The public code.}

    CouponRuleList:
      type: object
      required: [items]
      properties: {items: {type: array, items: {$ref: '#/components/schemas/CouponRule'}}}

    CouponCodes:
      type: object
      required: [rule, from, codes]
      properties:
        rule: {type: string}
        from: {type: integer, description: The serial number of the first code.}
        codes: {type: array, items: {type: string}}
