# The errors that calls of several files return.
components:
  schemas:
    ErrorSignInRequired:
      type: object
      description: Sign in with your staff number and PIN.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, trace_id]
          properties:
            type: {const: authentication_error}
            code: {const: sign_in_required}
            param: {type: string}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            trace_id: {$ref: '#/components/schemas/TraceId'}

    ErrorApprovalRequired:
      type: object
      description: This needs approval. Ask a colleague who has the right to enter their number and PIN.
      x-other-messages:
        - zh: 整单优惠超过了免授权额度，需要有改价权限的员工授权。
          en: An order discount of this size needs the approval of an employee who may change prices.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, trace_id]
          properties:
            type: {const: authentication_error}
            code: {const: approval_required}
            param: {type: string}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            right: {$ref: '#/components/schemas/Right', description: The right that is missing.}
            trace_id: {$ref: '#/components/schemas/TraceId'}

    ErrorStaffDisabled:
      type: object
      description: This employee is disabled, or not on the staff of this store. Check the number, or ask HQ.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, trace_id]
          properties:
            type: {const: authentication_error}
            code: {const: staff_disabled}
            param: {type: string}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            trace_id: {$ref: '#/components/schemas/TraceId'}

    ErrorStaffPinNotSet:
      type: object
      description: This employee has no PIN yet. A manager lets them choose one; a manager needs a code from HQ.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, trace_id]
          properties:
            type: {const: authentication_error}
            code: {const: staff_pin_not_set}
            param: {type: string}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            trace_id: {$ref: '#/components/schemas/TraceId'}

    ErrorStaffPinWrong:
      type: object
      description: The employee's PIN is wrong. Enter it again.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, trace_id]
          properties:
            type: {const: authentication_error}
            code: {const: staff_pin_wrong}
            param: {type: string}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            tries_left: {type: integer, minimum: 0}
            locked_until: {$ref: '#/components/schemas/Time'}
            trace_id: {$ref: '#/components/schemas/TraceId'}

    ErrorStaffPinLocked:
      type: object
      description: The employee's PIN is locked after too many wrong tries. Wait 30 minutes, or have a new PIN set.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, trace_id]
          properties:
            type: {const: authentication_error}
            code: {const: staff_pin_locked}
            param: {type: string}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            tries_left: {type: integer, minimum: 0}
            locked_until: {$ref: '#/components/schemas/Time'}
            trace_id: {$ref: '#/components/schemas/TraceId'}

    ErrorPaymentUnused:
      type: object
      description: This order already has a payment. Use it or void it first, so that the customer does not pay twice.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, trace_id]
          properties:
            type: {const: conflict_error}
            code: {const: payment_unused}
            param: {type: string}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            payments:
              type: array
              items: {$ref: '#/components/schemas/Payment'}
              description: All payments of the order.
            trace_id: {$ref: '#/components/schemas/TraceId'}

    ErrorPaymentPending:
      type: object
      description: This payment has no result yet. Wait, or void it and take another tender.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, trace_id]
          properties:
            type: {const: conflict_error}
            code: {const: payment_pending}
            param: {type: string}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: true}
            payments:
              type: array
              items: {$ref: '#/components/schemas/Payment'}
              description: All payments of the order.
            trace_id: {$ref: '#/components/schemas/TraceId'}

    ErrorPaymentVoided:
      type: object
      description: This payment was voided. Collect the amount again.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, trace_id]
          properties:
            type: {const: conflict_error}
            code: {const: payment_voided}
            param: {type: string}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            payments:
              type: array
              items: {$ref: '#/components/schemas/Payment'}
              description: All payments of the order.
            trace_id: {$ref: '#/components/schemas/TraceId'}

    ErrorShiftRequired:
      type: object
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, replayed, trace_id]
          properties:
            type: {const: refused}
            code: {const: shift_required}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            at: {$ref: '#/components/schemas/Time', description: When it was refused.}
            business_day: {$ref: '#/components/schemas/Day'}
            replayed:
              type: boolean
              description: >-
                Whether this is the refusal of an earlier request with the same `Idempotency-Key`. To have the order
                judged again, use a new key.
            trace_id: {$ref: '#/components/schemas/TraceId'}

    ErrorBadJson:
      type: object
      description: >-
        The body is not a JSON object: a syntax error, a member that appears twice, bytes that are not UTF-8, nesting
        deeper than 16.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, detail, detail_zh, trace_id]
          properties:
            type: {const: invalid_request_error}
            code: {const: bad_json}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            detail:
              type: string
              description: What exactly is wrong, in English, for the till's programmers and administrators.
            detail_zh: {type: string, description: '`detail` in Chinese.'}
            trace_id: {$ref: '#/components/schemas/TraceId'}

    ErrorUnknownField:
      type: object
      description: The request has a member or a query parameter that this call does not have.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, param, message, retryable, trace_id]
          properties:
            type: {const: invalid_request_error}
            code: {const: unknown_field}
            param:
              type: string
              description: 'The field, header or parameter that is wrong, as a path: `lines[3].sku`.'
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            detail:
              type: string
              description: What exactly is wrong, in English, for the till's programmers and administrators.
            detail_zh: {type: string, description: '`detail` in Chinese.'}
            trace_id: {$ref: '#/components/schemas/TraceId'}

    ErrorMissingField:
      type: object
      description: A required member is missing.
      x-other-messages:
        - zh: 退还充值款或退到卡上的钱须出示卡片。请读卡；卡有密码的，请顾客输入密码。
          en: Paying back a top-up or store credit needs the card. Read the card, and ask for its PIN if it has one.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, param, message, retryable, detail, detail_zh, trace_id]
          properties:
            type: {const: invalid_request_error}
            code: {const: missing_field}
            param:
              type: string
              description: 'The field, header or parameter that is wrong, as a path: `lines[3].sku`.'
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            detail:
              type: string
              description: What exactly is wrong, in English, for the till's programmers and administrators.
            detail_zh: {type: string, description: '`detail` in Chinese.'}
            trace_id: {$ref: '#/components/schemas/TraceId'}

    ErrorBadValue:
      type: object
      description: A member, header or parameter has the wrong type, or its value is out of range.
      x-other-messages:
        - {zh: 成交价须在该会员方案的最低售价与售价之间。, en: The agreed price must be from the plan's lowest price to its price.}
        - {zh: 秤码的校验位不对。请重新扫码，或重新称重。, en: "The label's check digit is wrong. Scan it again, or weigh the goods again."}
        - {zh: 这不是本店的秤码。请总部核对秤码格式。, en: This is no label of this store's scales. Ask HQ to check the label patterns.}
        - {zh: 做法或加料不能单独销售，须跟在适用的商品后面。, en: An option is not sold alone. It must follow an article that it is for.}
        - {zh: 秤码上没有重量，或重量为 0。请重新称重。, en: 'The label has no weight, or a weight of 0. Weigh the goods again.'}
        - {zh: 这件商品按件销售，不能称重。请输入整数件数。, en: 'This article is sold by the piece, not by weight. Enter whole pieces.'}
        - {zh: 整单优惠超过了应收金额，请减少优惠。, en: The order discount is more than the total. Lower it.}
        - {zh: 付费会员和次卡扣次不能使用整单优惠。, en: A membership or a package's use gets no order discount.}
        - zh: 散客消费不能用储值支付。请先扫会员卡，或改用其他支付方式。
          en: Stored value cannot pay for a walk-in sale. Scan the member's card, or choose another tender.
        - zh: 散客消费不能用积分抵扣。请先扫会员卡，或不使用积分。
          en: Points cannot pay for a walk-in sale. Scan the member's card, or use no points.
        - zh: 散客消费不能使用优惠券。请先扫会员卡，或去掉优惠券。
          en: A walk-in sale takes no coupons. Scan the member's card, or remove the coupon.
        - {zh: 次卡只能由会员核销，请先扫会员卡。, en: Only a member can use a package. Scan the member's card.}
        - {zh: 购买付费会员须有会员卡，请先扫卡或开卡。, en: "A membership needs a card. Scan the member's card, or open a new one."}
        - zh: 散客消费没有会员卡，不能退到卡上。请按原支付方式退款。
          en: A walk-in sale has no card to refund onto. Refund it by its own tenders.
        - zh: 实付金额不在该次卡的最低价与售价之间，请按在售目录中的价格收款。
          en: This is not what the package costs. Take an amount from its min_price to its price in the catalog.
        - zh: 核销次数 uses 须为不小于 1 的整数，且不能超过次卡的次数。请改正后重试。
          en: The number of uses must be a whole number from 1 to the uses of the package. Correct it, and try again.
        - zh: 次卡核销须单独开单，不能同时带商品、金额、支付方式、优惠券或积分。商品请另开一单。
          en: >-
            An order that uses a package has no goods, amount, tenders, coupons or points. Sell goods in another order.
        - zh: 业绩所属的员工不在本店名单中，或已停用。请改选其他员工。
          en: The employee to be credited is not on this store's staff, or is disabled. Choose another one.
        - zh: 次卡消费只能按整次退，退款金额须为单次原价的整数倍。
          en: Uses of a package come back only whole. Refund a multiple of the list price of one use.
        - {zh: 这笔钱不在这张卡上。请顾客出示当时入账的那张卡。, en: This money was not put onto this card. Ask for the card that received it.}
        - zh: 数量 qty 以千分之一为单位：两件应传 2000，四分之一件传 250。按现在的数量，这行商品几乎不收钱，请改正数量后重试。
          en: >-
            The quantity qty is in thousandths: send 2000 for two pieces, and 250 for a quarter. This line would cost
            almost nothing, so correct its quantity.
        - zh: 数量 qty 以千分之一为单位：退一件应传 1000。整件售出的商品只能整件退；只退部分货款时，请按金额（amount）退款。
          en: >-
            The quantity qty is in thousandths: send 1000 to return one piece. These goods come back only in whole
            pieces. To give back a part of their price, refund an amount.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, trace_id]
          properties:
            type: {const: invalid_request_error}
            code: {const: bad_value}
            param:
              type: string
              description: 'The field, header or parameter that is wrong, as a path: `lines[3].sku`.'
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            payable:
              $ref: '#/components/schemas/Minor'
              description: 'If the tenders do not add up: what their sum should be.'
            tendered: {$ref: '#/components/schemas/Minor', description: 'If the tenders do not add up: their sum.'}
            detail:
              type: string
              description: What exactly is wrong, in English, for the till's programmers and administrators.
            detail_zh: {type: string, description: '`detail` in Chinese.'}
            trace_id: {$ref: '#/components/schemas/TraceId'}

    ErrorUnauthorized:
      type: object
      description: >-
        The token (of a pairing: the code) is missing, unknown, revoked or not allowed to make this call. With status
        403: the Host or Origin header is not one that the agent serves.
      x-other-messages: [{zh: 不允许通过该地址或页面访问本服务。, en: 'This server may not be called by this name, or from this page.'}]
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, trace_id]
          properties:
            type: {const: authentication_error}
            code: {const: unauthorized}
            param:
              type: string
              description: 'The field, header or parameter that is wrong, as a path: `lines[3].sku`.'
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            detail:
              type: string
              description: What exactly is wrong, in English, for the till's programmers and administrators.
            detail_zh: {type: string, description: '`detail` in Chinese.'}
            trace_id: {$ref: '#/components/schemas/TraceId'}

    ErrorForbidden:
      type: object
      description: >-
        The lane's token is right, but this lane may not do this. After a lost host has spent a top-up a second time,
        also: the refund does not fit onto the card in this store.
      x-other-messages:
        - zh: 只有店长收银台可以设置门店价格。
          en: Only a manager's lane may set the store's prices.
        - zh: 本店不知道该卡的余额，只有店长收银台可以离线收单。
          en: This store does not know the card's balance. Only a manager's lane may queue the order.
        - zh: 离线订单只能由原收银机在十分钟内撤销。请到店长收银台办理。
          en: A till cancels only its own queued order, for ten minutes. Cancel it at a manager's lane.
        - zh: 退回后，本店卡内这笔充值的余额将超过充值金额。请到其他门店退款，或在该卡消费后再试。
          en: >-
            The card would have more of a top-up here than was paid in. Refund it in another store, or after the card
            has been used.
        - zh: 充值款和退到卡上的钱只能在店长收银机上退还。请顾客带卡到店长收银机办理。
          en: Only a manager's till pays back a top-up or store credit. Refund it there, with the customer's card.
        - zh: 按此金额退款不会终止付费会员，属于补偿，须在店长收银机上办理。如需终止，请不填金额，按应退金额退款。
          en: >-
            The membership would go on after this amount, so only a manager's till may refund it. To end the membership,
            refund what is due.
        - zh: 该金额包含付费会员已经过去的天数或已享受的优惠，须在店长收银机上办理。本机可以不填金额，按应退金额退款。
          en: >-
            This would pay back days of the membership that are over, or what it has saved the member, so it needs a
            manager's till. This till may refund what is due.
        - zh: 这是其他门店的小票，本机不能退出款项。请在店长收银机上退款，或退到卡上。
          en: >-
            This till may not pay out money for another store's sale. Refund it at the manager's till, or onto the card.
        - zh: 此账户近 7 天内未经核验就重设过密码或补过卡，此后入账的钱须由总部客服退还。
          en: >-
            This account got a new PIN or card without proof in the last 7 days. Only support at HQ can pay back what it
            has received since.
        - zh: 这笔消费曾退到卡上，后来又取消了，本机不能退出款项。请在店长收银机上办理，或重新退到卡上。
          en: >-
            This sale was refunded onto the card before, so this till may not pay out money for it. Use the manager's
            till, or refund it onto the card again.
        - zh: 这笔充值已成功，仍然有效。本机只能取消自己十分钟内的充值，请在店长收银机上取消。
          en: >-
            This top-up succeeded, and stands. A till can cancel only its own top-ups of the last ten minutes. Cancel it
            at the manager's till.
        - zh: 本店不办理充值，其他方式支付的款项不能退到卡上。请按原支付方式退款。
          en: >-
            This store takes no top-ups, so it cannot put other tenders onto a card. Refund the sale by its own tenders.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, trace_id]
          properties:
            type: {const: authentication_error}
            code: {const: forbidden}
            param: {type: string, description: The field that asks for it.}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            detail:
              type: string
              description: What exactly is wrong, in English, for the till's programmers and administrators.
            detail_zh: {type: string, description: '`detail` in Chinese.'}
            trace_id: {$ref: '#/components/schemas/TraceId'}

    ErrorUnknownCard:
      type: object
      description: >-
        No card with this number was issued in this store. If another store issued it, open it here, see `POST
        /v1/cards`.
      x-other-messages: [{zh: 本店没有这张卡的记录，暂时无法向总部核实。, en: This store does not know the card; HQ cannot be asked now.}]
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, trace_id]
          properties:
            type: {const: not_found_error}
            code: {const: unknown_card}
            param: {type: string, description: 'The field of the second card, if it is about that one.'}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            trace_id: {$ref: '#/components/schemas/TraceId'}

    ErrorUnknownOrder:
      type: object
      description: This store does not know this order, or the receipt that should be refunded.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, trace_id]
          properties:
            type: {const: not_found_error}
            code: {const: unknown_order}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            other_txn:
              $ref: '#/components/schemas/Txn'
              description: 'Of a receipt: an earlier host may have printed this number, and that order has this `txn`.'
            trace_id: {$ref: '#/components/schemas/TraceId'}

    ErrorNotFound:
      type: object
      description: There is no such address; a parameter in the path is malformed or too long.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, trace_id]
          properties:
            type: {const: not_found_error}
            code: {const: not_found}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            trace_id: {$ref: '#/components/schemas/TraceId'}

    ErrorCardExists:
      type: object
      description: The card is known in this store already.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, trace_id]
          properties:
            type: {const: conflict_error}
            code: {const: card_exists}
            param: {type: string, description: 'The field of the second card, if it is about that one.'}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            trace_id: {$ref: '#/components/schemas/TraceId'}

    ErrorKeyReused:
      type: object
      description: This Idempotency-Key was used for another request.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, trace_id]
          properties:
            type: {const: conflict_error}
            code: {const: key_reused}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            txn:
              $ref: '#/components/schemas/Txn'
              description: The entry of the request that is in the way; absent if it was refused.
            at: {$ref: '#/components/schemas/Time', description: When that request was carried out.}
            business_day: {$ref: '#/components/schemas/Day'}
            trace_id: {$ref: '#/components/schemas/TraceId'}

    ErrorOrderConflict:
      type: object
      description: >-
        An order with this verb and number exists with other contents: `txn`, `at` and `business_day` say which. For a
        cancel: the same receipt has a later refund. At a lane for `online`, with the `param` `payment_ref`: another
        order has used the gateway's payment.
      x-other-messages:
        - zh: 这笔退款仍然有效，不能取消：其中扫付款码收的款会原路退回，请勿另付；现金等其余部分照常退给顾客。
          en: >-
            This refund stands. What a payment code has paid goes back to the payer: do not pay that too. Hand over any
            other tenders as usual.
        - {zh: 库存记录不能撤销。如有错误，请盘点更正。, en: A record of stock cannot be cancelled. Correct the level by a count.}
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, trace_id]
          properties:
            type: {const: conflict_error}
            code: {const: order_conflict}
            param:
              type: string
              description: 'The field, header or parameter that is wrong, as a path: `lines[3].sku`.'
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            txn: {$ref: '#/components/schemas/Txn', description: The entry of the order that is in the way.}
            at: {$ref: '#/components/schemas/Time', description: When that order was carried out.}
            business_day: {$ref: '#/components/schemas/Day'}
            detail:
              type: string
              description: What exactly is wrong, in English, for the till's programmers and administrators.
            detail_zh: {type: string, description: '`detail` in Chinese.'}
            trace_id: {$ref: '#/components/schemas/TraceId'}

    ErrorOrderInProgress:
      type: object
      x-other-messages:
        - zh: 新主机还在从总部取回本店以前的订单，请确认网络正常后重试。
          en: >-
            The new host is still getting this store's earlier orders from HQ. Make sure that it is online, and try
            again.
      description: >-
        Another request of this order is being processed: its PIN is being checked, or it waits for money from other
        stores. Send the request again.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, trace_id]
          properties:
            type: {const: conflict_error}
            code: {const: order_in_progress}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: true}
            trace_id: {$ref: '#/components/schemas/TraceId'}

    ErrorOrderCancelled:
      type: object
      description: The order was cancelled. This is final for this verb and number, whatever the key or the contents.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, trace_id]
          properties:
            type: {const: conflict_error}
            code: {const: order_cancelled}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            txn:
              $ref: '#/components/schemas/Txn'
              description: The entry that reversed the order; absent if nothing had happened.
            trace_id: {$ref: '#/components/schemas/TraceId'}

    ErrorTooLarge:
      type: object
      description: The body has more than 64 KiB.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, trace_id]
          properties:
            type: {const: invalid_request_error}
            code: {const: too_large}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            trace_id: {$ref: '#/components/schemas/TraceId'}

    ErrorCardBlocked:
      type: object
      description: The card is blocked, or was replaced.
      x-other-messages:
        - zh: 这张卡已停用，不能退还卡内的钱。请先在店长收银机上解除挂失或补卡。
          en: This card is blocked, so its money is not paid out. First unblock or replace it at the manager's till.
        - zh: 这张卡已停用，不能取消，原订单仍然有效。请先在店长收银机上解除挂失或补卡。
          en: >-
            This card is blocked, so the order cannot be cancelled, and stands. First unblock or replace the card at the
            manager's till.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, replayed, trace_id]
          properties:
            type: {const: refused}
            code: {const: card_blocked}
            param: {type: string, description: 'The field of the second card, if it is about that one.'}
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

    ErrorPinNotSet:
      type: object
      description: >-
        The card had a password in the old system. Or the order names an `account` that has no PIN: then the card itself
        can pay.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, replayed, trace_id]
          properties:
            type: {const: refused}
            code: {const: pin_not_set}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            at: {$ref: '#/components/schemas/Time', description: When it was refused.}
            business_day: {$ref: '#/components/schemas/Day'}
            replayed:
              type: boolean
              description: >-
                Whether this is the refusal of an earlier request with the same `Idempotency-Key`. To have the order
                judged again, use a new key.
            trace_id: {$ref: '#/components/schemas/TraceId'}

    ErrorInOldSystem:
      type: object
      description: The card's store has not changed over yet, or has gone back.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, replayed, trace_id]
          properties:
            type: {const: refused}
            code: {const: in_old_system}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            store: {$ref: '#/components/schemas/StoreCode', description: Whose old system has the money.}
            at: {$ref: '#/components/schemas/Time', description: When it was refused.}
            business_day: {$ref: '#/components/schemas/Day'}
            replayed:
              type: boolean
              description: >-
                Whether this is the refusal of an earlier request with the same `Idempotency-Key`. To have the order
                judged again, use a new key.
            trace_id: {$ref: '#/components/schemas/TraceId'}

    ErrorInsufficientBalance:
      type: object
      description: >-
        The whole account has too little, according to HQ or, offline, to what this store last knew. For a cancel: what
        it would take back is already spent.
      x-other-messages:
        - zh: 这笔充值已用掉一部分，不能取消，请改为退款。
          en: A part of this top-up was spent, so it cannot be cancelled. Refund it instead.
        - {zh: 这笔充值已没有可退的金额，不能取消。, en: 'Nothing of this top-up is left to pay back, so it cannot be cancelled.'}
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, replayed, trace_id]
          properties:
            type: {const: refused}
            code: {const: insufficient_balance}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            total: {$ref: '#/components/schemas/Minor'}
            available_here: {$ref: '#/components/schemas/Minor'}
            payable: {$ref: '#/components/schemas/Minor'}
            held_elsewhere: {$ref: '#/components/schemas/HeldElsewhere'}
            at: {$ref: '#/components/schemas/Time', description: When it was refused.}
            business_day: {$ref: '#/components/schemas/Day'}
            replayed:
              type: boolean
              description: >-
                Whether this is the refusal of an earlier request with the same `Idempotency-Key`. To have the order
                judged again, use a new key.
            trace_id: {$ref: '#/components/schemas/TraceId'}
            detail: {type: string}
            detail_zh: {type: string, description: '`detail` in Chinese.'}

    ErrorInsufficientHere:
      type: object
      description: >-
        The account may hold enough, but this store does not, and the rest could not be sent in time; for a refund: the
        receipt is at the store in held_elsewhere, which cannot be reached, or keeps it because it is a top-up's. The
        message says which of these it is. If nobody is known to hold more, held_elsewhere is empty. Nothing was done,
        and nothing is reserved.
      x-other-messages:
        - zh: 次卡的剩余次数在其他门店，目前联系不上。请等网络恢复后再试，或到该门店使用。
          en: >-
            The package's uses are in another store, which cannot be reached now. Try again when the connection is back,
            or use them there.
        - {zh: 本机所知余额不足，暂时无法向总部核实。, en: The balance known here is too small; HQ cannot be asked now.}
        - zh: 这是旧主机的小票，需要向总部调取，请等网络恢复后再试。
          en: This receipt is from the earlier host, and HQ has to hand it over. Try again when the connection is back.
        - zh: 请到门店 0101 退款：充值和散客消费只能由收款的门店退。
          en: 'Refund this in store 0101: only the store that took the money can refund a top-up or a walk-in sale.'
        - zh: 小票在门店 0101，目前联系不上，请等网络恢复后再试。
          en: The receipt is in store 0101, which cannot be reached now. Try again when the connection is back.
        - zh: 这笔充值有一部分已用掉或在其他门店，现在不能取消。请改为退款，或等网络恢复后再试。
          en: >-
            A part of this top-up was spent or is in another store, so it cannot be cancelled now. Refund it instead, or
            try again when the connection is back.
        - zh: 这笔充值或次卡可能有一部分在别处，暂时无法调取，未办理退款。请等网络恢复后再试。
          en: >-
            A part of this top-up or package may be elsewhere, and cannot be fetched now. Nothing was refunded. Try
            again when the connection is back.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, held_elsewhere, replayed, trace_id]
          properties:
            type: {const: refused}
            code: {const: insufficient_here}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            total: {$ref: '#/components/schemas/Minor'}
            available_here: {$ref: '#/components/schemas/Minor'}
            payable: {$ref: '#/components/schemas/Minor'}
            detail: {type: string, description: 'For a refund: why the receipt is not here.'}
            detail_zh: {type: string, description: '`detail` in Chinese.'}
            held_elsewhere: {$ref: '#/components/schemas/HeldElsewhere'}
            at: {$ref: '#/components/schemas/Time', description: When it was refused.}
            business_day: {$ref: '#/components/schemas/Day'}
            replayed:
              type: boolean
              description: >-
                Whether this is the refusal of an earlier request with the same `Idempotency-Key`. To have the order
                judged again, use a new key.
            trace_id: {$ref: '#/components/schemas/TraceId'}

    ErrorNoRule:
      type: object
      description: The rules in force do not allow this, or HQ runs an older version that cannot book it.
      x-other-messages:
        - {zh: 商品目录中没有秤码上的货号。请核对秤上的商品。, en: The catalog has no article with this label's number. Check the scale.}
        - zh: 本店不办理充值，也不销售次卡。请顾客到其他门店办理。
          en: This store takes no top-ups, and sells no packages. Ask the customer to go to another store.
        - zh: 本店的商品目录中没有这件商品。请刷新目录，或请总部添加。
          en: This store's catalog has no such article. Reload the catalog, or ask HQ to add it.
        - {zh: 这件商品已下架，请从单中删除。, en: This article is off sale. Remove it from the order.}
        - zh: 本店已将这件商品下架。请从单中删除，或在“库存”中重新上架。
          en: This store has taken the article off sale. Remove it from the order, or put it on sale under Stock.
        - zh: 这件商品不管理库存。请删除这一行，或请总部在商品目录中开启。
          en: No stock is kept of this article. Remove its line, or ask HQ to mark it as stocked in the catalog.
        - zh: 这件商品是总部下架的，门店不能上架。请联系总部。
          en: HQ has taken this article off sale, so the store cannot put it on sale. Ask HQ.
        - zh: 总部未允许门店为这件商品设今日价。
          en: HQ allows no day price for this article.
        - zh: 今日价超出了总部允许的范围。请改为范围内的价格。
          en: This day price is outside HQ's bounds. Enter a price within them.
        - zh: 总部未允许门店添加临时商品。请总部添加这件商品。
          en: HQ allows no local articles. Ask HQ to add this article.
        - zh: 售价超过了临时商品的上限。请核对价格，或请总部添加这件商品。
          en: A local article cannot cost so much. Check the price, or ask HQ to add it.
        - zh: 这不是商品条码。请扫包装上的条码。
          en: This is no article's barcode. Scan the one on its package.
        - zh: 这是秤码，不能用作临时商品。请核对秤上的商品。
          en: A scale's label cannot be a local article. Check the scale.
        - zh: 商品目录中已有这个条码。如果它已下架或本店不售，请联系总部。
          en: The catalog has this barcode. If it is off sale, or not for this store, ask HQ.
        - zh: 本店最多可有 200 个临时商品和 1000 个今日价。请先删除不用的，或请总部建档。
          en: A store has at most 200 local articles and 1,000 day prices. Remove some, or ask HQ to add the articles.
        - {zh: 总部的程序还不支持库存。请在总部升级后再试。, en: HQ's program does not know stock yet. Try again after HQ's upgrade.}
        - {zh: 本店目前不销售该会员方案，请选择其他方案。, en: This membership is not on sale here now. Choose another.}
        - {zh: 该等级已付费至十年以后，暂时不能再购买。, en: This tier is paid for ten more years. Buy it later.}
        - {zh: 该会员已长期享有此等级，无须购买。, en: 'The member has this tier for ever, and need not buy it.'}
        - {zh: 本店目前不销售这种次卡，请从在售目录中选择。, en: This package is not on sale here now. Choose one from the catalog.}
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, replayed, trace_id]
          properties:
            type: {const: refused}
            code: {const: no_rule}
            param: {type: string, description: 'If the catalog refuses: the field, such as `lines[0].sku`.'}
            is_tier_earned:
              const: true
              description: 'The membership would give nothing: the member has its tier for ever.'
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            detail:
              type: string
              description: What exactly is wrong, in English, for the till's programmers and administrators.
            detail_zh: {type: string, description: '`detail` in Chinese.'}
            at: {$ref: '#/components/schemas/Time', description: When it was refused.}
            business_day: {$ref: '#/components/schemas/Day'}
            replayed:
              type: boolean
              description: >-
                Whether this is the refusal of an earlier request with the same `Idempotency-Key`. To have the order
                judged again, use a new key.
            trace_id: {$ref: '#/components/schemas/TraceId'}

    ErrorPayableChanged:
      type: object
      description: The receipt's price is not `expected_payable`. Show the new one and send it again.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, payable, replayed, trace_id]
          properties:
            type: {const: refused}
            code: {const: payable_changed}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            payable: {$ref: '#/components/schemas/Minor'}
            discounts:
              type: array
              items: {$ref: '#/components/schemas/Discount'}
              description: What the rules take off now.
            changed:
              type: array
              items:
                type: object
                required: [rule, was, now]
                properties:
                  rule: {type: string, description: The rule's id.}
                  was: {$ref: '#/components/schemas/Minor'}
                  now: {$ref: '#/components/schemas/Minor'}
              description: >-
                If the agent still knows the quote that had the expected payable: each rule that takes off another
                amount now.
            at: {$ref: '#/components/schemas/Time', description: When it was refused.}
            business_day: {$ref: '#/components/schemas/Day'}
            replayed:
              type: boolean
              description: >-
                Whether this is the refusal of an earlier request with the same `Idempotency-Key`. To have the order
                judged again, use a new key.
            trace_id: {$ref: '#/components/schemas/TraceId'}

    ErrorLimitExceeded:
      type: object
      description: >-
        The top-up is more than the rules allow: at once, or with the money that the card has. Bonuses do not count. The
        message says which limit it is, with the figures.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, paid, principal, top_up_max, balance_max, replayed, trace_id]
          properties:
            type: {const: refused}
            code: {const: limit_exceeded}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            paid: {$ref: '#/components/schemas/Minor'}
            principal:
              $ref: '#/components/schemas/Minor'
              description: >-
                The paid money that the card has, as far as this store knows. For `anonymous_max`, that includes the
                uses that its packages have left.
            top_up_max:
              $ref: '#/components/schemas/Minor'
              description: The most that one top-up may pay onto this card.
            balance_max:
              $ref: '#/components/schemas/Minor'
              description: The most paid money that this card may have after a top-up.
            at: {$ref: '#/components/schemas/Time', description: When it was refused.}
            business_day: {$ref: '#/components/schemas/Day'}
            replayed:
              type: boolean
              description: >-
                Whether this is the refusal of an earlier request with the same `Idempotency-Key`. To have the order
                judged again, use a new key.
            trace_id: {$ref: '#/components/schemas/TraceId'}

    ErrorPointsShort:
      type: object
      description: The account has too few points for this.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, points_held, points_wanted, replayed, trace_id]
          properties:
            type: {const: refused}
            code: {const: points_short}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            points_held: {$ref: '#/components/schemas/Points'}
            points_wanted: {$ref: '#/components/schemas/Points'}
            at: {$ref: '#/components/schemas/Time', description: When it was refused.}
            business_day: {$ref: '#/components/schemas/Day'}
            replayed:
              type: boolean
              description: >-
                Whether this is the refusal of an earlier request with the same `Idempotency-Key`. To have the order
                judged again, use a new key.
            trace_id: {$ref: '#/components/schemas/TraceId'}

    ErrorCouponUnavailable:
      type: object
      description: The member has no usable coupon of a rule that is named, or it cannot be fetched now.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, coupon, replayed, trace_id]
          properties:
            type: {const: refused}
            code: {const: coupon_unavailable}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            at: {$ref: '#/components/schemas/Time', description: When it was refused.}
            business_day: {$ref: '#/components/schemas/Day'}
            replayed:
              type: boolean
              description: >-
                Whether this is the refusal of an earlier request with the same `Idempotency-Key`. To have the order
                judged again, use a new key.
            trace_id: {$ref: '#/components/schemas/TraceId'}
            coupon: {type: string, description: The rule's id.}
            holder:
              type: string
              description: 'The store that has the coupon, `HQ`, or `stranded`. Absent: the member has none.'
            offline_since: {$ref: '#/components/schemas/Time', description: When the holder went offline.}
      x-other-messages:
        - zh: 这笔退款退回的优惠券已再次使用，或目前不在本店，因此不能撤销退款。请重新收款。
          en: >-
            The coupon that this refund returned has been used again, or cannot be fetched now. So the refund stands:
            ring up a new sale instead.
        - zh: 这张券在总部或其他门店，目前取不到。请稍后再试，或去掉这张券结账。
          en: >-
            The coupon is at HQ or in another store, and cannot be fetched now. Try again later, or ring up the sale
            without it.

    ErrorPinRequired:
      type: object
      description: The card has a PIN, and the request has none.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, replayed, trace_id]
          properties:
            type: {const: refused}
            code: {const: pin_required}
            param: {type: string, description: '`into_pin`, if a merge lacks that one.'}
            detail:
              type: string
              description: 'Only for a member code, or on a lane for `online`: the reason, in English.'
            detail_zh: {type: string, description: '`detail` in Chinese.'}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            at: {$ref: '#/components/schemas/Time', description: When it was refused.}
            business_day: {$ref: '#/components/schemas/Day'}
            replayed:
              type: boolean
              description: >-
                Whether this is the refusal of an earlier request with the same `Idempotency-Key`. To have the order
                judged again, use a new key.
            trace_id: {$ref: '#/components/schemas/TraceId'}

    ErrorPinWrong:
      type: object
      description: The PIN is wrong. Wrong PINs are counted.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, tries_left, replayed, trace_id]
          properties:
            type: {const: refused}
            code: {const: pin_wrong}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            tries_left: {type: integer, minimum: 0, description: How many more wrong PINs lock it.}
            locked_until: {$ref: '#/components/schemas/Time', description: Present if this try locked the PIN.}
            at: {$ref: '#/components/schemas/Time', description: When it was refused.}
            business_day: {$ref: '#/components/schemas/Day'}
            replayed:
              type: boolean
              description: >-
                Whether this is the refusal of an earlier request with the same `Idempotency-Key`. To have the order
                judged again, use a new key.
            trace_id: {$ref: '#/components/schemas/TraceId'}

    ErrorPinLocked:
      type: object
      description: Too many wrong PINs. No PIN is accepted until `locked_until`.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, locked_until, replayed, trace_id]
          properties:
            type: {const: refused}
            code: {const: pin_locked}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            locked_until: {$ref: '#/components/schemas/Time'}
            at: {$ref: '#/components/schemas/Time', description: When it was refused.}
            business_day: {$ref: '#/components/schemas/Day'}
            replayed:
              type: boolean
              description: >-
                Whether this is the refusal of an earlier request with the same `Idempotency-Key`. To have the order
                judged again, use a new key.
            trace_id: {$ref: '#/components/schemas/TraceId'}

    ErrorPinUnavailable:
      x-other-messages:
        - zh: 暂时无法验证支付密码。会员可在会员页开启“免密支付”，再出示会员码付款。
          en: >-
            The PIN cannot be checked now. The member can turn on "Pay without PIN" on the member's page, and pay by the
            member code.
      type: object
      description: >-
        This host has no verifier of the PIN, and HQ is out of reach or checks no more PINs for this store in this hour.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, replayed, trace_id]
          properties:
            type: {const: refused}
            code: {const: pin_unavailable}
            could_code_pay: {const: true, description: A member code could replace the PIN in this store.}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            at: {$ref: '#/components/schemas/Time', description: When it was refused.}
            business_day: {$ref: '#/components/schemas/Day'}
            replayed:
              type: boolean
              description: >-
                Whether this is the refusal of an earlier request with the same `Idempotency-Key`. To have the order
                judged again, use a new key.
            trace_id: {$ref: '#/components/schemas/TraceId'}

    ErrorStoreLimitReached:
      type: object
      description: The card has the money, or the receipt exists, but HQ gives this store no more for now.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, replayed, trace_id]
          properties:
            type: {const: refused}
            code: {const: store_limit_reached}
            detail: {type: string, description: 'Only on a lane for `online`: the reason, in English.'}
            detail_zh: {type: string, description: '`detail` in Chinese.'}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            contact: {type: string, description: 'Whom to call, if HQ names somebody.'}
            at: {$ref: '#/components/schemas/Time', description: When it was refused.}
            business_day: {$ref: '#/components/schemas/Day'}
            replayed:
              type: boolean
              description: >-
                Whether this is the refusal of an earlier request with the same `Idempotency-Key`. To have the order
                judged again, use a new key.
            trace_id: {$ref: '#/components/schemas/TraceId'}

    ErrorRateLimited:
      type: object
      description: Too many of these calls at once. Wait for the time in Retry-After.
      x-other-messages:
        - zh: 本机查不到的卡号或手机尾号过多。请稍后再试，或用完整的手机号查找；本店已有的卡不受影响。
          en: >-
            This till has tried too many unknown card numbers or phone digits. Try again later, or search by the whole
            phone number. Cards that this store knows still work.
        - zh: 本机输错的券码或卡号过多。请稍后再领券，或换一台收银机；会员已有的券不受影响。
          en: >-
            This till has tried too many unknown coupon codes or card numbers. Claim the coupon later, or at another
            till. Coupons that members have still work.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, trace_id]
          properties:
            type: {const: rate_limit_error}
            code: {const: rate_limited}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: true}
            trace_id: {$ref: '#/components/schemas/TraceId'}

    ErrorInternal:
      type: object
      description: An internal error of the agent; nothing was done. The same request may be sent again.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, trace_id]
          properties:
            type: {const: api_error}
            code: {const: internal}
            param:
              type: string
              description: >-
                The field that cannot be processed: `member`, if the key that encrypts members' data is lost.
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: true}
            detail: {type: string, description: 'In English, for the administrator.'}
            detail_zh: {type: string, description: '`detail` in Chinese.'}
            trace_id: {$ref: '#/components/schemas/TraceId'}

    ErrorDiskLow:
      type: object
      description: >-
        The disk of the store's host is nearly full. Sales stop before top-ups, and day closes last. Trade resumes
        automatically when there is space.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, trace_id]
          properties:
            type: {const: unavailable_error}
            code: {const: disk_low}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: true}
            trace_id: {$ref: '#/components/schemas/TraceId'}

    ErrorClockUntrusted:
      type: object
      description: >-
        Nobody can tell the store the time: its relay was not heard since the host was switched on, and the host's own
        clock is before the last entry, before the store joined the chain, or more than 7 days after the last entry.
        Sales and redemptions stop; more than 12 hours off, top-ups, refunds and new cards too; cancels and day closes
        still work. The message says what to do. Trade resumes automatically when the clock is right, or when the relay
        is heard.
      x-other-messages:
        - zh: 本机时钟不可信，暂停交易。时间早于最后一笔交易。请恢复网络，哪怕片刻；或校准时间。
          en: >-
            This machine's clock cannot be trusted; trading is paused. It is earlier than the last sale. Connect the
            store, if only for a moment, or set the clock.
        - zh: 本机时钟不可信，暂停交易。时间早于门店入网之日，可能是主板电池没电。请恢复网络，或校准时间。
          en: >-
            This machine's clock cannot be trusted; trading is paused. It is earlier than the day on which the store was
            set up: the battery may be empty. Connect the store, or set the clock.
        - zh: 本机时钟不可信，暂停交易。距最后一笔交易已超过七天，或时间超前。请恢复网络，哪怕片刻；或校准时间。
          en: >-
            This machine's clock cannot be trusted; trading is paused. The last sale was more than seven days ago, or
            the clock is ahead. Connect the store, if only for a moment, or set the clock.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, trace_id]
          properties:
            type: {const: unavailable_error}
            code: {const: clock_untrusted}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: true}
            trace_id: {$ref: '#/components/schemas/TraceId'}

    ErrorJournalRolledBack:
      type: object
      description: The journal is older than what HQ or the request's Trib-Witness knows of it. Only HQ can clear this.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, trace_id]
          properties:
            type: {const: unavailable_error}
            code: {const: journal_rolled_back}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: true}
            detail:
              type: string
              description: >-
                If the journal is damaged, or the request's Trib-Witness is ahead of it: an explanation in English, for
                the till's programmers and administrators.
            detail_zh: {type: string, description: '`detail` in Chinese.'}
            trace_id: {$ref: '#/components/schemas/TraceId'}

    ErrorStoreFenced:
      type: object
      description: >-
        HQ has replaced this host, or the Trib-Witness is from its replacement. This host must not trade any more.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, trace_id]
          properties:
            type: {const: unavailable_error}
            code: {const: store_fenced}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            trace_id: {$ref: '#/components/schemas/TraceId'}

    ErrorHqUnreachable:
      type: object
      description: The change may have been made or not. A repeat shows which, and makes it at most once.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, trace_id]
          properties:
            type: {const: unavailable_error}
            code: {const: hq_unreachable}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: true}
            trace_id: {$ref: '#/components/schemas/TraceId'}
