# Redeeming points.
paths:
  /v1/points/redemptions:
    post:
      operationId: redeemPoints
      tags: [Money]
      summary: Give an item for points
      description: Takes the points that expire first.
      security: [{lane: []}, {counter: []}]
      parameters:
        - {$ref: '#/components/parameters/IdempotencyKey'}
        - {$ref: '#/components/parameters/Witness'}
        - {$ref: '#/components/parameters/Traceparent'}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/RedemptionRequest'}
            examples:
              cup: {summary: A cup, value: {order_no: P20261122-0003, card_no: '62220001', points: 100, item: CUP-1}}
      responses:
        '201':
          description: Done, and on disk.
          headers:
            Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}
            Idempotent-Replayed: {$ref: '#/components/headers/Idempotent-Replayed'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Redemption'}
              examples:
                done:
                  summary: Done
                  value:
                    txn: '0107-1-388'
                    order_no: P20261122-0003
                    points: 100
                    item: CUP-1
                    balance: {principal: 37655, bonus: 0, points: 23, uses: 0}
                    available_here: {principal: 37655, bonus: 0, points: 23, uses: 0}
                    points_owed: 0
                    at: '2026-11-22T18:30:05.120+08:00'
                    business_day: '2026-11-22'
                    replayed: false
                    sync_state: stored
                    uplink: {state: online, since: '2026-11-22T08:02:51.408+08:00'}
        '400': {$ref: '#/components/responses/BadBody'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404':
          description: The card is not known in this store.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ErrorUnknownCard'}
              examples: {unknown_card: {$ref: '#/components/examples/unknown_card'}}
        '409':
          description: The request collides with an earlier one; nothing was done.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema:
                oneOf:
                  - {$ref: '#/components/schemas/ErrorOrderInProgress'}
                  - {$ref: '#/components/schemas/ErrorKeyReused'}
                  - {$ref: '#/components/schemas/ErrorOrderConflict'}
                  - {$ref: '#/components/schemas/ErrorOrderCancelled'}
              examples:
                order_in_progress: {$ref: '#/components/examples/order_in_progress'}
                key_reused: {$ref: '#/components/examples/key_reused'}
                order_conflict: {$ref: '#/components/examples/order_conflict'}
                order_cancelled: {$ref: '#/components/examples/order_cancelled'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '422':
          description: Refused by a rule of money; nothing was done.
          headers:
            Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}
            Idempotent-Replayed: {$ref: '#/components/headers/Idempotent-Replayed'}
          content:
            application/json:
              schema:
                oneOf:
                  - {$ref: '#/components/schemas/ErrorCardBlocked'}
                  - {$ref: '#/components/schemas/ErrorNoRule'}
                  - {$ref: '#/components/schemas/ErrorPinRequired'}
                  - {$ref: '#/components/schemas/ErrorPinWrong'}
                  - {$ref: '#/components/schemas/ErrorPinLocked'}
                  - {$ref: '#/components/schemas/ErrorPinUnavailable'}
                  - {$ref: '#/components/schemas/ErrorPointsShort'}
                  - {$ref: '#/components/schemas/ErrorStoreLimitReached'}
                  - {$ref: '#/components/schemas/ErrorInOldSystem'}
                  - {$ref: '#/components/schemas/ErrorPinNotSet'}
              examples:
                card_blocked: {$ref: '#/components/examples/card_blocked'}
                no_rule: {$ref: '#/components/examples/no_rule'}
                pin_required: {$ref: '#/components/examples/pin_required'}
                pin_wrong: {$ref: '#/components/examples/pin_wrong'}
                pin_locked: {$ref: '#/components/examples/pin_locked'}
                pin_unavailable: {$ref: '#/components/examples/pin_unavailable'}
                points_short: {$ref: '#/components/examples/points_short'}
                store_limit_reached: {$ref: '#/components/examples/store_limit_reached'}
                in_old_system: {$ref: '#/components/examples/in_old_system'}
                pin_not_set: {$ref: '#/components/examples/pin_not_set'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/Internal'}
        '503': {$ref: '#/components/responses/Unavailable'}

components:
  schemas:
    Redemption:
      type: object
      required: [txn, order_no, points, item, balance, available_here, at, business_day, replayed, sync_state, uplink]
      properties:
        txn: {$ref: '#/components/schemas/Txn'}
        order_no: {$ref: '#/components/schemas/OrderNo'}
        lane:
          $ref: '#/components/schemas/Lane'
          description: 'Only if order numbers start anew each day: the till to which this one belongs.'
        day:
          $ref: '#/components/schemas/Day'
          description: 'Only if order numbers start anew each day: the day to which this one belongs.'
        points: {$ref: '#/components/schemas/Points'}
        item: {type: string}
        balance: {$ref: '#/components/schemas/Balance'}
        available_here: {$ref: '#/components/schemas/Balance'}
        points_owed: {$ref: '#/components/schemas/Points', description: Points that the member owes after this.}
        at: {$ref: '#/components/schemas/Time', description: When it was done.}
        business_day: {$ref: '#/components/schemas/Day'}
        replayed:
          type: boolean
          description: >-
            Whether this is the stored answer of an earlier request. If you sent this order for the first time, its
            number was used before: see the guide.
        sync_state: {$ref: '#/components/schemas/SyncState'}
        uplink: {$ref: '#/components/schemas/Uplink'}

    RedemptionRequest:
      type: object
      required: [order_no, points, item]
      properties:
        order_no: {$ref: '#/components/schemas/OrderNo'}
        day:
          $ref: '#/components/schemas/Day'
          description: >-
            Only for a till whose order numbers start anew each day: the day for which it counts this number. A new
            order's day is the store's business day, or the one before or after it. Absent: the business day.
        card_no: {$ref: '#/components/schemas/CardNoOrMemberCode'}
        account:
          $ref: '#/components/schemas/AccountId'
          description: >-
            From a search. Exactly one of this and `card_no` is needed. Without the card, stored value and points are
            taken only with the PIN; an account that has none gets `pin_not_set`.
        points:
          type: integer
          format: int64
          minimum: 1
          maximum: 1000000000000
          description: >-
            Only a counter's lane may leave it out, if the rules have articles: there `item` is an SKU, and the catalog
            gives the points.
        item: {type: string, minLength: 1, maxLength: 64, description: The item that the points are exchanged for.}
        pin: {$ref: '#/components/schemas/Pin', description: Needed only with `account`.}
        operator: {$ref: '#/components/schemas/Operator'}
        approval: {$ref: '#/components/schemas/Approval'}
      additionalProperties: false
