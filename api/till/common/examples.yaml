# The examples that calls of several files show.
components:
  examples:
    bad_json:
      summary: The request body is not a valid JSON object.
      value:
        error:
          type: invalid_request_error
          code: bad_json
          message: {zh: 请求内容不是有效的 JSON 对象。, en: The request body is not a valid JSON object.}
          retryable: false
          detail: 'line 1, column 14: duplicate object key near ''"order_no"'''
          detail_zh: 第 1 行第 14 列：字段重复 '"order_no"'
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    unknown_field:
      summary: The request has a field that is not known here.
      value:
        error:
          type: invalid_request_error
          code: unknown_field
          param: card_number
          message: {zh: 请求中有未知的字段。, en: The request has a field that is not known here.}
          retryable: false
          detail: is not known here; did you mean 'card_no'?
          detail_zh: 没有这个字段，是否应为“card_no”？
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    missing_field:
      summary: The request lacks a required field.
      value:
        error:
          type: invalid_request_error
          code: missing_field
          param: card_no
          message: {zh: 请求缺少必填字段。, en: The request lacks a required field.}
          retryable: false
          detail: is required
          detail_zh: 必须填写
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    bad_value:
      summary: A field has the wrong type or is out of range.
      value:
        error:
          type: invalid_request_error
          code: bad_value
          param: amount
          message: {zh: 字段的类型或取值不正确。, en: A field has the wrong type or is out of range.}
          retryable: false
          detail: must be from 1 to 1000000000000
          detail_zh: 须在 1 至 1000000000000 之间
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    unauthorized:
      summary: 'Not authorized: the token is missing, not valid or not allowed to do this.'
      value:
        error:
          type: authentication_error
          code: unauthorized
          message:
            zh: 未授权：访问令牌缺失、无效或权限不足。
            en: 'Not authorized: the token is missing, not valid or not allowed to do this.'
          retryable: false
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    forbidden:
      summary: This token may not do this.
      value:
        error:
          type: authentication_error
          code: forbidden
          param: early
          message: {zh: 当前令牌无权执行此操作。, en: This token may not do this.}
          retryable: false
          detail: only a manager's lane may close a business day before it ends
          detail_zh: 只有店长收银台可以提前日结
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    sign_in_required:
      summary: Sign in with your staff number and PIN.
      value:
        error:
          type: authentication_error
          code: sign_in_required
          message: {zh: 请先用工号和密码登录。, en: Sign in with your staff number and PIN.}
          retryable: false
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    approval_required:
      summary: This needs approval. Ask a colleague who has the right to enter their number and PIN.
      value:
        error:
          type: authentication_error
          code: approval_required
          message:
            zh: 此操作须经授权。请有权限的同事输入工号和密码。
            en: This needs approval. Ask a colleague who has the right to enter their number and PIN.
          retryable: false
          right: refund
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    staff_disabled:
      summary: This employee is disabled, or not on the staff of this store. Check the number, or ask HQ.
      value:
        error:
          type: authentication_error
          code: staff_disabled
          message:
            zh: 本店没有这个工号，或该员工已停用。请核对工号，或联系总部。
            en: This employee is disabled, or not on the staff of this store. Check the number, or ask HQ.
          retryable: false
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    staff_pin_not_set:
      summary: This employee has no PIN yet. A manager lets them choose one; a manager needs a code from HQ.
      value:
        error:
          type: authentication_error
          code: staff_pin_not_set
          message:
            zh: 该员工还没有密码。请店长协助设置；店长本人请向总部索取店长码。
            en: This employee has no PIN yet. A manager lets them choose one; a manager needs a code from HQ.
          retryable: false
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    staff_pin_wrong:
      summary: The employee's PIN is wrong. Enter it again.
      value:
        error:
          type: authentication_error
          code: staff_pin_wrong
          message: {zh: 员工密码不正确，请重新输入。, en: The employee's PIN is wrong. Enter it again.}
          retryable: false
          tries_left: 4
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    staff_pin_locked:
      summary: The employee's PIN is locked after too many wrong tries. Wait 30 minutes, or have a new PIN set.
      value:
        error:
          type: authentication_error
          code: staff_pin_locked
          message:
            zh: 员工密码输错次数过多，已锁定。请 30 分钟后再试，或重设密码。
            en: The employee's PIN is locked after too many wrong tries. Wait 30 minutes, or have a new PIN set.
          retryable: false
          tries_left: 0
          locked_until: '2026-11-22T10:15:00.000+08:00'
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    shift_required:
      summary: Cash needs an open shift at this lane. Open one first.
      value:
        error:
          type: refused
          code: shift_required
          message: {zh: 本收银台尚未开班，不能收付现金。请先开班。, en: Cash needs an open shift at this lane. Open one first.}
          retryable: false
          at: '2026-11-22T18:30:05.120+08:00'
          business_day: '2026-11-22'
          replayed: false
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    payment_unused:
      summary: This order already has a payment. Use it or void it first, so that the customer does not pay twice.
      value:
        error:
          type: conflict_error
          code: payment_unused
          message:
            zh: 这张单已有一笔扫码收款。请先使用或撤销那一笔，以免重复收款。
            en: This order already has a payment. Use it or void it first, so that the customer does not pay twice.
          retryable: false
          payments:
            - payment_ref: SP00000073F9A0C41D27B8E65A1C4
              order_no: S-481
              verb: sale
              amount: 10000
              tender: wechat
              state: paid
              reason: null
              ended: false
              lane: 1
              operator: null
              created_at: '2026-11-22T18:30:05.120+08:00'
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    payment_pending:
      summary: This payment has no result yet. Wait, or void it and take another tender.
      value:
        error:
          type: conflict_error
          code: payment_pending
          message:
            zh: 这笔扫码收款还没有结果。请稍候，或撤销后改用其他方式。
            en: This payment has no result yet. Wait, or void it and take another tender.
          retryable: true
          payments:
            - payment_ref: SP00000073F9A0C41D27B8E65A1C4
              order_no: S-481
              verb: sale
              amount: 10000
              tender: wechat
              state: pending
              reason: null
              ended: false
              lane: 1
              operator: null
              created_at: '2026-11-22T18:30:05.120+08:00'
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    payment_voided:
      summary: This payment was voided. Collect the amount again.
      value:
        error:
          type: conflict_error
          code: payment_voided
          message: {zh: 这笔扫码收款已撤销，请重新收款。, en: This payment was voided. Collect the amount again.}
          retryable: false
          payments:
            - payment_ref: SP00000073F9A0C41D27B8E65A1C4
              order_no: S-481
              verb: sale
              amount: 10000
              tender: wechat
              state: voided
              reason: voided
              ended: false
              lane: 1
              operator: null
              created_at: '2026-11-22T18:30:05.120+08:00'
              message:
                zh: 收款已撤销。如已扣款，将原路退回。
                en: The payment was voided. If the customer was charged, the money goes back.
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    unknown_card:
      summary: There is no such card.
      value:
        error:
          type: not_found_error
          code: unknown_card
          message: {zh: 没有找到这张卡。, en: There is no such card.}
          retryable: false
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    unknown_order:
      summary: There is no such order.
      value:
        error:
          type: not_found_error
          code: unknown_order
          message: {zh: 没有找到这张订单。, en: There is no such order.}
          retryable: false
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    not_found:
      summary: What was asked for does not exist.
      value:
        error:
          type: not_found_error
          code: not_found
          message: {zh: 没有找到请求的内容。, en: What was asked for does not exist.}
          retryable: false
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    card_exists:
      summary: 'This card has been issued already. Do not sell it as new: take another one.'
      value:
        error:
          type: conflict_error
          code: card_exists
          message:
            zh: 这张卡已经开过户，不能作为新卡出售，请换一张。
            en: 'This card has been issued already. Do not sell it as new: take another one.'
          retryable: false
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    key_reused:
      summary: This Idempotency-Key was used for another request.
      value:
        error:
          type: conflict_error
          code: key_reused
          message: {zh: 该 Idempotency-Key 已用于另一个请求。, en: This Idempotency-Key was used for another request.}
          retryable: false
          txn: '0107-1-384'
          at: '2026-11-22T18:30:05.120+08:00'
          business_day: '2026-11-22'
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    order_conflict:
      summary: This order number was used with other contents.
      value:
        error:
          type: conflict_error
          code: order_conflict
          message: {zh: 同一订单号已用于内容不同的请求。, en: This order number was used with other contents.}
          retryable: false
          txn: '0107-1-384'
          at: '2026-11-22T18:30:05.120+08:00'
          business_day: '2026-11-22'
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    order_in_progress:
      summary: This order is being processed; try again in a moment.
      value:
        error:
          type: conflict_error
          code: order_in_progress
          message: {zh: 该订单正在处理，请稍后重试。, en: This order is being processed; try again in a moment.}
          retryable: true
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    order_cancelled:
      summary: This order was cancelled.
      value:
        error:
          type: conflict_error
          code: order_cancelled
          message: {zh: 该订单已取消。, en: This order was cancelled.}
          retryable: false
          txn: '0107-1-385'
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    too_large:
      summary: The request is too large.
      value:
        error:
          type: invalid_request_error
          code: too_large
          message: {zh: 请求内容过大。, en: The request is too large.}
          retryable: false
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    card_blocked:
      summary: This card is blocked.
      value:
        error:
          type: refused
          code: card_blocked
          message: {zh: 这张卡已停用。, en: This card is blocked.}
          retryable: false
          at: '2026-11-22T18:30:05.120+08:00'
          business_day: '2026-11-22'
          replayed: false
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    pin_not_set:
      summary: A manager must first set a new PIN for this card.
      value:
        error:
          type: refused
          code: pin_not_set
          message: {zh: 此卡须先请店长设置新密码。, en: A manager must first set a new PIN for this card.}
          retryable: false
          at: '2026-11-22T18:30:05.120+08:00'
          business_day: '2026-11-22'
          replayed: false
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    in_old_system:
      summary: This card's money is in the old system.
      value:
        error:
          type: refused
          code: in_old_system
          message: {zh: 此卡的余额在旧系统中。, en: This card's money is in the old system.}
          retryable: false
          at: '2026-11-22T18:30:05.120+08:00'
          business_day: '2026-11-22'
          replayed: false
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    insufficient_balance:
      summary: The balance is too small.
      value:
        error:
          type: refused
          code: insufficient_balance
          message: {zh: 余额不足。, en: The balance is too small.}
          retryable: false
          total: 37655
          available_here: 37655
          payable: 50000
          held_elsewhere: []
          at: '2026-11-22T18:30:05.120+08:00'
          business_day: '2026-11-22'
          replayed: false
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    insufficient_here:
      summary: The balance available in this store is too small; the rest is held by HQ or other stores.
      value:
        error:
          type: refused
          code: insufficient_here
          message:
            zh: 本店可用余额不足，其余金额在总部或其他门店。
            en: The balance available in this store is too small; the rest is held by HQ or other stores.
          retryable: false
          total: 10000
          available_here: 0
          payable: 5000
          held_elsewhere: [{store: '0102', amount: 10000, offline_since: '2026-11-21T22:04:11.038+08:00'}]
          at: '2026-11-22T18:30:05.120+08:00'
          business_day: '2026-11-22'
          replayed: false
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    no_rule:
      summary: The rules in force do not allow this.
      value:
        error:
          type: refused
          code: no_rule
          message: {zh: 现行规则不允许此操作。, en: The rules in force do not allow this.}
          retryable: false
          at: '2026-11-22T18:30:05.120+08:00'
          business_day: '2026-11-22'
          replayed: false
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    payable_changed:
      summary: The amount to pay has changed; please confirm it again.
      value:
        error:
          type: refused
          code: payable_changed
          message: {zh: 应付金额已变化，请重新确认。, en: The amount to pay has changed; please confirm it again.}
          retryable: false
          payable: 11500
          at: '2026-11-22T18:30:05.120+08:00'
          business_day: '2026-11-22'
          replayed: false
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    limit_exceeded:
      summary: The top-up is above the limit.
      value:
        error:
          type: refused
          code: limit_exceeded
          message:
            zh: 一次最多充值 5,000.00 元，本次为 6,901,234,567.89 元。
            en: At most 5,000.00 can be topped up at once, and this is 6,901,234,567.89.
          retryable: false
          paid: 690123456789
          principal: 0
          top_up_max: 500000
          balance_max: 500000
          at: '2026-11-22T18:30:05.120+08:00'
          business_day: '2026-11-22'
          replayed: false
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    points_short:
      summary: There are not enough points.
      value:
        error:
          type: refused
          code: points_short
          message: {zh: 积分不足。, en: There are not enough points.}
          retryable: false
          points_held: 123
          points_wanted: 500
          at: '2026-11-22T18:30:05.120+08:00'
          business_day: '2026-11-22'
          replayed: false
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    coupon_unavailable:
      summary: The member has no usable coupon of a rule that is named, or it cannot be fetched now.
      value:
        error:
          type: refused
          code: coupon_unavailable
          message:
            zh: 该会员没有这张券，或券已使用、已过期。请去掉这张券，重新结账。
            en: The member does not have this coupon, or it is used or has expired. Ring up the sale without it.
          retryable: false
          at: '2026-11-22T18:30:05.120+08:00'
          business_day: '2026-11-22'
          replayed: false
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
          coupon: ten
    pin_required:
      summary: This card needs its PIN.
      value:
        error:
          type: refused
          code: pin_required
          message: {zh: 此卡须输入密码。, en: This card needs its PIN.}
          retryable: false
          at: '2026-11-22T18:30:05.120+08:00'
          business_day: '2026-11-22'
          replayed: false
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    pin_wrong:
      summary: The PIN is wrong.
      value:
        error:
          type: refused
          code: pin_wrong
          message: {zh: 密码错误。, en: The PIN is wrong.}
          retryable: false
          tries_left: 3
          at: '2026-11-22T18:30:05.120+08:00'
          business_day: '2026-11-22'
          replayed: false
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    pin_locked:
      summary: 'Too many wrong PINs: the PIN is locked for a while.'
      value:
        error:
          type: refused
          code: pin_locked
          message: {zh: 密码错误次数过多，已暂时锁定。, en: 'Too many wrong PINs: the PIN is locked for a while.'}
          retryable: false
          locked_until: '2026-11-22T13:25:13.918+08:00'
          at: '2026-11-22T18:30:05.120+08:00'
          business_day: '2026-11-22'
          replayed: false
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    pin_unavailable:
      summary: HQ must check this card's PIN, and cannot do so now.
      value:
        error:
          type: refused
          code: pin_unavailable
          message: {zh: 此卡的密码须由总部验证，目前无法验证。, en: "HQ must check this card's PIN, and cannot do so now."}
          retryable: false
          at: '2026-11-22T18:30:05.120+08:00'
          business_day: '2026-11-22'
          replayed: false
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    store_limit_reached:
      summary: >-
        This store has reached its limit for fetching value or points. Take other payment, and ask HQ to raise the
        limit.
      value:
        error:
          type: refused
          code: store_limit_reached
          message:
            zh: 本店调取余额或积分的额度已用完。请改用其他方式收款，并致电总部提高限额。
            en: >-
              This store has reached its limit for fetching value or points. Take other payment, and ask HQ to raise the
              limit.
          retryable: false
          at: '2026-11-22T18:30:05.120+08:00'
          business_day: '2026-11-22'
          replayed: false
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    rate_limited:
      summary: Too many requests; try again in a moment.
      value:
        error:
          type: rate_limit_error
          code: rate_limited
          message: {zh: 请求过于频繁，请稍后重试。, en: Too many requests; try again in a moment.}
          retryable: true
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    internal:
      summary: An internal error occurred; try again.
      value:
        error:
          type: api_error
          code: internal
          message: {zh: 系统内部错误，请稍后重试。, en: An internal error occurred; try again.}
          retryable: true
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    disk_low:
      summary: The disk is almost full; trading is paused.
      value:
        error:
          type: unavailable_error
          code: disk_low
          message: {zh: 磁盘空间不足，暂停交易。, en: The disk is almost full; trading is paused.}
          retryable: true
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    clock_untrusted:
      summary: The host's clock is wrong; sales are paused.
      value:
        error:
          type: unavailable_error
          code: clock_untrusted
          message: {zh: 本机时钟不可信，暂停交易。, en: This machine's clock cannot be trusted; trading is paused.}
          retryable: true
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    journal_rolled_back:
      summary: This store's journal is damaged or was rolled back; HQ must clear it first.
      value:
        error:
          type: unavailable_error
          code: journal_rolled_back
          message:
            zh: 本店流水已损坏或曾被回退，须由总部处理后才能交易。
            en: This store's journal is damaged or was rolled back; HQ must clear it first.
          retryable: true
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    store_fenced:
      summary: HQ has stopped this store from trading.
      value:
        error:
          type: unavailable_error
          code: store_fenced
          message: {zh: 本店已被总部停止交易。, en: HQ has stopped this store from trading.}
          retryable: false
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    hq_unreachable:
      summary: HQ has not answered. Try again with the same order number.
      value:
        error:
          type: unavailable_error
          code: hq_unreachable
          message: {zh: 总部没有应答，请用同一单号重试。, en: HQ has not answered. Try again with the same order number.}
          retryable: true
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
