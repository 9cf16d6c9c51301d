# The counter's board of online orders. Times whose names end in `_ms` are milliseconds since 1970.
paths:
  /v1/bell:
    get:
      operationId: getBell
      tags: [Counter]
      summary: Whether online orders are due
      description: >-
        It needs no employee, so a locked counter rings too. It counts only the orders that HQ has booked. The host
        takes orders for now only while some counter has sent `can_ring=true` within 90 seconds.
      security: [{counter: []}]
      parameters:
        - name: can_ring
          in: query
          description: The device can play a sound now.
          schema: {type: boolean, default: false}
      responses:
        '200':
          description: The counts
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema:
                type: object
                required: [is_on, revision, open, due, last_sold_ms]
                properties:
                  is_on: {type: boolean, description: The store takes online orders.}
                  revision: {type: integer, description: It changes when the board does.}
                  open: {type: integer, description: Orders that are sold and have not ended.}
                  due: {type: integer, description: Orders that somebody must start now.}
                  last_sold_ms: {type: integer, description: Of the newest open order; or 0.}
              examples:
                example:
                  summary: One order is due
                  value: {is_on: true, revision: 7, open: 3, due: 1, last_sold_ms: 1795307520000}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/RateLimited'}

  /v1/board:
    get:
      operationId: getBoard
      tags: [Counter]
      summary: The open online orders, and those that have ended lately
      description: It needs the right `sell`.
      security: [{counter: []}]
      responses:
        '200':
          description: The board
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Board'}
              examples: {example: {$ref: '#/components/examples/board'}}
        '401': {$ref: '#/components/responses/NoEmployee'}
        '403': {$ref: '#/components/responses/NoRight'}
        '429': {$ref: '#/components/responses/RateLimited'}
    put:
      operationId: setBoard
      tags: [Counter]
      summary: Pause online orders, lengthen their wait, or start them automatically
      description: >-
        It needs the right `sell`, or `manage` to change `starts_automatically`. An absent field keeps its value.
        A pause and a longer wait end with the business day.
      security: [{counter: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                is_paused: {type: boolean, description: Refuse new orders for today.}
                extra_min: {type: integer, minimum: 0, maximum: 120, description: Added to the time to prepare.}
                starts_automatically: {type: boolean, description: The host starts each order when it is due.}
                approval: {$ref: '#/components/schemas/Approval'}
              additionalProperties: false
            examples: {example: {summary: Pause, value: {is_paused: true}}}
      responses:
        '200':
          description: The board
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Board'}
              examples: {example: {$ref: '#/components/examples/board'}}
        '400': {$ref: '#/components/responses/BadBody'}
        '401': {$ref: '#/components/responses/NoEmployee'}
        '403': {$ref: '#/components/responses/NoRight'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '503': {$ref: '#/components/responses/DiskFull'}

  /v1/online-orders/{order_no}/start:
    post:
      operationId: startOnlineOrder
      tags: [Counter]
      summary: Start to make an online order
      description: >-
        It needs the right `sell`, and `manage` until HQ has booked the sale. One lane wins: it may repeat the call, and
        the others get `order_conflict`. The customer cannot cancel afterwards.
      security: [{counter: []}]
      parameters: [{$ref: '#/components/parameters/OrderNo'}]
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/OnlineOrderAct'}
            examples: {example: {summary: Without approval, value: {}}}
      responses:
        '200':
          description: The order after the change, which is on disk.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/OnlineOrder'}
              examples: {example: {$ref: '#/components/examples/online_order'}}
        '400': {$ref: '#/components/responses/BadBody'}
        '401': {$ref: '#/components/responses/NoEmployee'}
        '403': {$ref: '#/components/responses/NoRight'}
        '404': {$ref: '#/components/responses/NoOnlineOrder'}
        '409': {$ref: '#/components/responses/OnlineOrderConflict'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/online-orders/{order_no}/ready:
    post:
      operationId: readyOnlineOrder
      tags: [Counter]
      summary: Report that an online order is ready
      description: >-
        It needs the right `sell`. The customer gets a message. A repeat changes nothing.
      security: [{counter: []}]
      parameters: [{$ref: '#/components/parameters/OrderNo'}]
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/OnlineOrderAct'}
            examples: {example: {summary: Without approval, value: {}}}
      responses:
        '200':
          description: The order after the change, which is on disk.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/OnlineOrder'}
              examples: {example: {$ref: '#/components/examples/online_order'}}
        '400': {$ref: '#/components/responses/BadBody'}
        '401': {$ref: '#/components/responses/NoEmployee'}
        '403': {$ref: '#/components/responses/NoRight'}
        '404': {$ref: '#/components/responses/NoOnlineOrder'}
        '409': {$ref: '#/components/responses/OnlineOrderConflict'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/online-orders/{order_no}/collect:
    post:
      operationId: collectOnlineOrder
      tags: [Counter]
      summary: Record that the customer has collected an online order
      description: >-
        It needs the right `sell`. A repeat changes nothing.
      security: [{counter: []}]
      parameters: [{$ref: '#/components/parameters/OrderNo'}]
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/OnlineOrderAct'}
            examples: {example: {summary: Without approval, value: {}}}
      responses:
        '200':
          description: The order after the change, which is on disk.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/OnlineOrder'}
              examples: {example: {$ref: '#/components/examples/online_order'}}
        '400': {$ref: '#/components/responses/BadBody'}
        '401': {$ref: '#/components/responses/NoEmployee'}
        '403': {$ref: '#/components/responses/NoRight'}
        '404': {$ref: '#/components/responses/NoOnlineOrder'}
        '409': {$ref: '#/components/responses/OnlineOrderConflict'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/online-orders/{order_no}/cancel:
    post:
      operationId: cancelOnlineOrder
      tags: [Counter]
      summary: Cancel an online order, and refund it
      description: >-
        It needs the right `sell`, and after the start also `refund`. The money returns to where it came from.
        To refund single lines, use `POST /v1/refunds` with the order's `txn`.
      security: [{counter: []}]
      parameters: [{$ref: '#/components/parameters/OrderNo'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [reason]
              properties:
                reason: {enum: [sold_out, too_busy, closing, asked, by_store], description: The customer sees it.}
                approval: {$ref: '#/components/schemas/Approval'}
              additionalProperties: false
            examples: {example: {summary: Sold out, value: {reason: sold_out}}}
      responses:
        '200':
          description: It is cancelled.
          headers:
            Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}
            Idempotent-Replayed: {$ref: '#/components/headers/Idempotent-Replayed'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Cancelled'}
              examples: {example: {$ref: '#/components/examples/online_order_cancelled'}}
        '400': {$ref: '#/components/responses/BadBody'}
        '401': {$ref: '#/components/responses/NoEmployee'}
        '403': {$ref: '#/components/responses/NoRight'}
        '404': {$ref: '#/components/responses/NoOnlineOrder'}
        '409': {$ref: '#/components/responses/OnlineOrderConflict'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '422': {$ref: '#/components/responses/OnlineOrderRefused'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/Internal'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/online-orders/{order_no}/serve:
    post:
      operationId: serveOnlineOrder
      tags: [Counter]
      summary: Sell an online order whose payment has no result
      description: >-
        It needs the right `manage`. If the payment then fails, the store bears the loss.
      security: [{counter: []}]
      parameters: [{$ref: '#/components/parameters/OrderNo'}]
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/OnlineOrderAct'}
            examples: {example: {summary: Without approval, value: {}}}
      responses:
        '201':
          description: Sold, and on disk.
          headers:
            Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}
            Idempotent-Replayed: {$ref: '#/components/headers/Idempotent-Replayed'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Sale'}
              examples: {example: {$ref: '#/components/examples/online_order_served'}}
        '400': {$ref: '#/components/responses/BadBody'}
        '401': {$ref: '#/components/responses/NoEmployee'}
        '403': {$ref: '#/components/responses/NoRight'}
        '404': {$ref: '#/components/responses/NoOnlineOrder'}
        '409': {$ref: '#/components/responses/OnlineOrderConflict'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '422': {$ref: '#/components/responses/OnlineOrderRefused'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/Internal'}
        '503': {$ref: '#/components/responses/Unavailable'}

components:
  responses:
    NoOnlineOrder:
      description: The host has no such online order.
      headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
      content:
        application/json:
          schema:
            oneOf:
              - {$ref: '#/components/schemas/ErrorUnknownOrder'}
              - {$ref: '#/components/schemas/ErrorNotFound'}
          examples:
            unknown_order: {$ref: '#/components/examples/unknown_order'}
            not_found: {$ref: '#/components/examples/not_found'}
    OnlineOrderConflict:
      description: The order's state does not allow this. Read the board again.
      headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
      content:
        application/json:
          schema:
            oneOf:
              - {$ref: '#/components/schemas/ErrorOrderConflict'}
              - {$ref: '#/components/schemas/ErrorOrderInProgress'}
              - {$ref: '#/components/schemas/ErrorPaymentVoided'}
          examples:
            order_conflict: {$ref: '#/components/examples/order_conflict'}
            order_in_progress: {$ref: '#/components/examples/order_in_progress'}
            payment_voided: {$ref: '#/components/examples/payment_voided'}
    OnlineOrderRefused:
      description: Refused by a rule of money; nothing was done.
      headers:
        Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}
        Idempotent-Replayed: {$ref: '#/components/headers/Idempotent-Replayed'}
      content:
        application/json:
          schema:
            oneOf:
              - {$ref: '#/components/schemas/ErrorNoRule'}
              - {$ref: '#/components/schemas/ErrorPayableChanged'}
              - {$ref: '#/components/schemas/ErrorCouponUnavailable'}
              - {$ref: '#/components/schemas/ErrorCardBlocked'}
              - {$ref: '#/components/schemas/ErrorInsufficientBalance'}
              - {$ref: '#/components/schemas/ErrorInsufficientHere'}
              - {$ref: '#/components/schemas/ErrorPointsShort'}
              - {$ref: '#/components/schemas/ErrorStoreLimitReached'}
          examples:
            no_rule: {$ref: '#/components/examples/no_rule'}
            payable_changed: {$ref: '#/components/examples/payable_changed'}
            coupon_unavailable: {$ref: '#/components/examples/coupon_unavailable'}
            card_blocked: {$ref: '#/components/examples/card_blocked'}
            insufficient_balance: {$ref: '#/components/examples/insufficient_balance'}
            insufficient_here: {$ref: '#/components/examples/insufficient_here'}
            points_short: {$ref: '#/components/examples/points_short'}
            store_limit_reached: {$ref: '#/components/examples/store_limit_reached'}

  schemas:
    OnlineOrderAct:
      type: object
      properties:
        approval: {$ref: '#/components/schemas/Approval'}
      additionalProperties: false

    Board:
      type: object
      required: [is_on, revision, now_ms, prepare_min, extra_min, is_paused, starts_automatically, orders]
      properties:
        is_on: {type: boolean}
        revision: {type: integer, description: As in `GET /v1/bell`.}
        now_ms: {type: integer, description: The host's clock.}
        prepare_min: {type: integer, description: 'The minutes to prepare an order, as HQ has set them.'}
        extra_min: {type: integer}
        is_paused: {type: boolean}
        starts_automatically: {type: boolean}
        orders: {type: array, items: {$ref: '#/components/schemas/OnlineOrder'}}

    OnlineOrder:
      type: object
      required: [number, state, payable, is_gift, is_later, is_inherited, is_booked, confirmed_ms]
      properties:
        number: {$ref: '#/components/schemas/OrderNo'}
        state: {enum: [unpaid, placed, preparing, ready, collected, uncollected, cancelled, closed]}
        reason: {type: string, description: Why it is cancelled or closed.}
        txn: {$ref: '#/components/schemas/Txn', description: Its sale or redemption.}
        payable: {$ref: '#/components/schemas/Minor'}
        refunded: {$ref: '#/components/schemas/Minor'}
        points_used: {type: integer}
        pickup_no: {type: integer, description: 'It starts anew for each day of pick-up. 21 is shown as W021.'}
        confirmed_ms: {type: integer, description: When the customer placed it.}
        sold_ms: {type: integer}
        due_ms: {type: integer, description: When it must be started.}
        pickup_ms: {type: integer, description: When the customer expects it.}
        started_ms: {type: integer}
        ready_ms: {type: integer}
        ended_ms: {type: integer}
        is_gift: {type: boolean, description: Points have bought it.}
        is_later: {type: boolean, description: The customer has chosen the time.}
        is_inherited: {type: boolean, description: 'An earlier host has sold it, so it may have been made already.'}
        is_booked: {type: boolean, description: HQ has booked its entries.}
        started_lane: {$ref: '#/components/schemas/Lane'}
        lines:
          type: array
          items:
            type: object
            required: [sku, qty]
            properties:
              sku: {type: string}
              qty: {type: integer, description: In pieces.}
              option: {const: true, description: It belongs to the article before it.}
              name: {$ref: '#/components/schemas/SoldName'}
              refunded: {type: integer, description: In pieces.}
        note: {type: string}
        digits: {type: string, description: Four digits that the customer's page shows too.}
        account: {$ref: '#/components/schemas/AccountId', description: Absent for a guest.}
        wallet: {enum: [wechat, alipay]}

  examples:
    board:
      summary: No orders
      value:
        is_on: true
        revision: 7
        now_ms: 1795307520000
        prepare_min: 10
        extra_min: 0
        is_paused: false
        starts_automatically: false
        orders: []
    online_order:
      summary: A guest's order
      value:
        number: OD5F3A9C0E7B2D4186A0C3E9F1
        state: preparing
        txn: '0107-1-384'
        payable: 2400
        pickup_no: 21
        confirmed_ms: 1795307520000
        pickup_ms: 1795308120000
        is_gift: false
        is_later: false
        is_inherited: false
        is_booked: true
        started_lane: 101
        lines: [{sku: LATTE, qty: 1, name: {zh: 拿铁, en: Latte}}]
        digits: '4172'
        wallet: wechat
    online_order_cancelled:
      summary: A guest's order
      value:
        state: cancelled
        verb: sale
        reversed: true
        txn: '0107-1-385'
        order_no: OD5F3A9C0E7B2D4186A0C3E9F1
        amount: 2400
        at: '2026-11-22T18:30:05.120+08:00'
        business_day: '2026-11-22'
        replayed: false
        sync_state: stored
        uplink: {state: online, since: '2026-11-22T08:02:51.408+08:00'}
    online_order_served:
      summary: Paid by a wallet
      value:
        txn: '0107-1-384'
        order_no: OD5F3A9C0E7B2D4186A0C3E9F1
        list_amount: 2400
        discounts: []
        payable: 2400
        tenders: [{type: wechat, amount: 2400}]
        points_earned: 0
        rules_version: 7
        approvable: true
        paid_from: {principal: 0, bonus: 0, points: 0}
        balance: {principal: 0, bonus: 0, points: 0, uses: 0}
        available_here: {principal: 0, bonus: 0, points: 0, uses: 0}
        at: '2026-11-22T18:30:05.120+08:00'
        business_day: '2026-11-22'
        replayed: false
        sync_state: stored
        uplink: {state: online, since: '2026-11-22T08:02:51.408+08:00'}
