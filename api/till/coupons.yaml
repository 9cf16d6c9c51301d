# Claiming a coupon's code.
paths:
  /v1/coupons/claim:
    post:
      operationId: claimCoupon
      tags: [Cards]
      summary: Claim a coupon by its code
      description: >-
        Any lane may. HQ issues the coupon, so the store must be online. After `hq_unreachable`, repeat the call with
        the same `order_no`. An unknown code counts against the lane's quota `misses`.
      security: [{lane: []}, {counter: []}]
      parameters: [{$ref: '#/components/parameters/Witness'}, {$ref: '#/components/parameters/Traceparent'}]
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/ClaimCouponRequest'}
            examples:
              public: {summary: A public code, value: {order_no: Q20261122-0001, card_no: '62220077', code: MAY27}}
      responses:
        '200':
          description: The member has the coupon.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/CouponClaimed'}
              examples:
                done:
                  summary: Done
                  value:
                    account:
                      account: cfi7eoezmdvrj2hy7ja4enx63e
                      cards: ['******01']
                      account_type: default
                      tier: null
                      status: active
                      balance: {principal: 37655, bonus: 0, points: 123, uses: 0}
                      points_owed: 0
                      available_here: {principal: 37655, bonus: 0, points: 123, uses: 0}
                      held_elsewhere: []
                      lots:
                        - lot: '470588838445058'
                          unit: value
                          principal: 37655
                          bonus: 0
                          expires: null
                          principal_expires: null
                        - lot: '-202712'
                          unit: points
                          principal: 123
                          bonus: 0
                          expires: '2027-12-31'
                          principal_expires: null
                      expired: [{amount: 5000, 'on': '2026-10-31'}]
                      as_of: '2026-11-22T13:40:13.918+08:00'
                      member: {name: 王小明, phone: 138****5678}
                      has_pin: false
                      uplink: {state: online, since: '2026-11-22T08:02:51.408+08:00'}
                      coupons: [{rule: ten, lot: '88213', last_day: '2026-12-22'}]
                    replayed: false
                    uplink: {state: online, since: '2026-11-22T08:02:51.408+08:00'}
                    coupon: {rule: ten, lot: '88213', last_day: '2026-12-22'}
        '400': {$ref: '#/components/responses/BadBody'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NoCard'}
        '409':
          description: The request collides with an earlier one; nothing was done.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema:
                oneOf:
                  - {$ref: '#/components/schemas/ErrorOrderInProgress'}
                  - {$ref: '#/components/schemas/ErrorOrderConflict'}
              examples:
                order_in_progress: {$ref: '#/components/examples/order_in_progress'}
                order_conflict: {$ref: '#/components/examples/order_conflict'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '422':
          description: Refused; nothing was done.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema:
                oneOf:
                  - {$ref: '#/components/schemas/ErrorCouponUnknown'}
                  - {$ref: '#/components/schemas/ErrorCouponClaimed'}
                  - {$ref: '#/components/schemas/ErrorCouponLimitReached'}
                  - {$ref: '#/components/schemas/ErrorCardBlocked'}
                  - {$ref: '#/components/schemas/ErrorNoRule'}
              examples:
                coupon_unknown: {$ref: '#/components/examples/coupon_unknown'}
                coupon_claimed: {$ref: '#/components/examples/coupon_claimed'}
                coupon_limit_reached: {$ref: '#/components/examples/coupon_limit_reached'}
                card_blocked: {$ref: '#/components/examples/card_blocked'}
                no_rule: {$ref: '#/components/examples/no_rule'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/Internal'}
        '503': {$ref: '#/components/responses/NoHq'}

components:
  schemas:
    CouponClaimed:
      type: object
      required: [account, coupon, replayed, uplink]
      properties:
        account:
          oneOf: [{$ref: '#/components/schemas/Account'}, {type: 'null'}]
          description: "The card's account now; null: this store does not know it."
        replayed: {type: boolean, description: Whether it had been done before.}
        uplink: {$ref: '#/components/schemas/Uplink'}
        coupon: {$ref: '#/components/schemas/Coupon'}

    ClaimCouponRequest:
      type: object
      required: [order_no, code]
      properties:
        order_no:
          $ref: '#/components/schemas/OrderNo'
          description: With a public code, never used twice for this call in the store. A repeat gives no second coupon.
        card_no: {$ref: '#/components/schemas/CardNoOrMemberCode'}
        account: {$ref: '#/components/schemas/AccountId', description: In place of `card_no`.}
        code:
          type: string
          minLength: 1
          maxLength: 64
          description: A public or single-use code. Case, hyphens and spaces do not matter.
        operator: {$ref: '#/components/schemas/Operator'}
        approval: {$ref: '#/components/schemas/Approval'}
      additionalProperties: false

    ErrorCouponUnknown:
      type: object
      description: No rule in force has this code.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, replayed, trace_id]
          properties:
            type: {const: refused}
            code: {const: coupon_unknown}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            detail: {type: string}
            detail_zh: {type: string, description: '`detail` in Chinese.'}
            at: {$ref: '#/components/schemas/Time', description: When it was refused.}
            business_day: {$ref: '#/components/schemas/Day'}
            replayed:
              type: boolean
              description: >-
                Whether this is the refusal of an earlier request with the same `Idempotency-Key`. To have the order
                judged again, use a new key.
            trace_id: {$ref: '#/components/schemas/TraceId'}
            param: {const: code}

    ErrorCouponClaimed:
      type: object
      description: Another member has used the single-use code, or this member has reached `per_member`.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, replayed, trace_id]
          properties:
            type: {const: refused}
            code: {const: coupon_claimed}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            detail: {type: string}
            detail_zh: {type: string, description: '`detail` in Chinese.'}
            at: {$ref: '#/components/schemas/Time', description: When it was refused.}
            business_day: {$ref: '#/components/schemas/Day'}
            replayed:
              type: boolean
              description: >-
                Whether this is the refusal of an earlier request with the same `Idempotency-Key`. To have the order
                judged again, use a new key.
            trace_id: {$ref: '#/components/schemas/TraceId'}
            param: {const: code}

    ErrorCouponLimitReached:
      type: object
      description: The rule's `limit` is reached.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, replayed, trace_id]
          properties:
            type: {const: refused}
            code: {const: coupon_limit_reached}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            detail: {type: string}
            detail_zh: {type: string, description: '`detail` in Chinese.'}
            at: {$ref: '#/components/schemas/Time', description: When it was refused.}
            business_day: {$ref: '#/components/schemas/Day'}
            replayed:
              type: boolean
              description: >-
                Whether this is the refusal of an earlier request with the same `Idempotency-Key`. To have the order
                judged again, use a new key.
            trace_id: {$ref: '#/components/schemas/TraceId'}

  examples:
    coupon_unknown:
      summary: No rule in force has this code.
      value:
        error:
          type: refused
          code: coupon_unknown
          message:
            zh: 券码不存在，或活动已结束。请核对券码后重新输入。
            en: There is no such code, or its offer has ended. Check the code, and enter it again.
          retryable: false
          at: '2026-11-22T18:30:05.120+08:00'
          business_day: '2026-11-22'
          replayed: false
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    coupon_claimed:
      summary: Another member has used the single-use code, or this member has reached `per_member`.
      value:
        error:
          type: refused
          code: coupon_claimed
          message:
            zh: 该券码已被他人使用，或该会员已经领过这张券。请查询该卡已有的优惠券。
            en: Somebody else has used this code, or the member has had this coupon already. Look up the card's coupons.
          retryable: false
          at: '2026-11-22T18:30:05.120+08:00'
          business_day: '2026-11-22'
          replayed: false
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    coupon_limit_reached:
      summary: The rule's `limit` is reached.
      value:
        error:
          type: refused
          code: coupon_limit_reached
          message:
            zh: 这张券已经领完，请告知顾客，按原价结账。
            en: All coupons of this offer are gone. Tell the customer, and sell without it.
          retryable: false
          at: '2026-11-22T18:30:05.120+08:00'
          business_day: '2026-11-22'
          replayed: false
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
