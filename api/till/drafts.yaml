# The counter's drafts of orders.
paths:
  /v1/drafts:
    get:
      operationId: listDrafts
      tags: [Counter]
      summary: The store's orders in progress
      description: Those of all lanes, the one saved last at the end.
      security: [{counter: []}]
      responses:
        '200':
          description: The drafts
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema:
                type: object
                required: [drafts]
                properties: {drafts: {type: array, items: {$ref: '#/components/schemas/Draft'}}}
              examples:
                example:
                  summary: The drafts
                  value:
                    drafts:
                      - order_no: C7K2M9QX
                        rev: 2
                        verb: sale
                        lane: 101
                        staff: '12'
                        sent: true
                        held: false
                        saved_at: '2026-11-22T10:15:00.000+08:00'
                        state: open
                        data: {lines: [{sku: latte, qty: 1000}]}
        '401': {$ref: '#/components/responses/NoEmployee'}
        '403': {$ref: '#/components/responses/NoRight'}
        '429': {$ref: '#/components/responses/RateLimited'}

  /v1/drafts/{order_no}:
    put:
      operationId: saveDraft
      tags: [Counter]
      summary: Create or save a draft
      description: >-
        Save it with `sent` before each attempt at its order. It then belongs to the caller's lane. If another employee
        saved the draft last, this needs the right `sell`, or that of its verb.
      security: [{counter: []}]
      parameters:
        - {name: order_no, in: path, required: true, schema: {$ref: '#/components/schemas/OrderNo'}, example: C7K2M9QX}
        - name: asked
          in: query
          description: The cashier has emptied an order that had asked for so many fen. The staff log gets that.
          schema: {type: integer, format: int64, minimum: 0, maximum: 9999999999, default: 0}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [rev, verb, data]
              properties:
                rev:
                  type: integer
                  minimum: 0
                  maximum: 2147483647
                  description: The one that was read last; 0 for a new draft.
                verb: {$ref: '#/components/schemas/Verb', description: It cannot change.}
                sent: {type: boolean, description: The order may have been submitted. It cannot be taken back.}
                held: {type: boolean, description: Any lane may resume it.}
                data:
                  type: object
                  description: >-
                    At most 48 KiB, without a member code, and without fields such as `card_no`, `pin` or `phone`.
              additionalProperties: false
            examples:
              example:
                summary: Create or save a draft
                value: {rev: 0, verb: sale, data: {lines: [{sku: latte, qty: 1000}]}}
      responses:
        '200':
          description: Saved
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Draft'}
              examples:
                example:
                  summary: Saved
                  value:
                    order_no: C7K2M9QX
                    rev: 2
                    verb: sale
                    lane: 101
                    staff: '12'
                    sent: true
                    held: false
                    saved_at: '2026-11-22T10:15:00.000+08:00'
                    state: open
                    data: {lines: [{sku: latte, qty: 1000}]}
        '201':
          description: Created
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Draft'}
              examples:
                example:
                  summary: Created
                  value:
                    order_no: C7K2M9QX
                    rev: 1
                    verb: sale
                    lane: 101
                    staff: '12'
                    sent: true
                    held: false
                    saved_at: '2026-11-22T10:15:00.000+08:00'
                    state: open
                    data: {lines: [{sku: latte, qty: 1000}]}
        '400': {$ref: '#/components/responses/BadBody'}
        '401': {$ref: '#/components/responses/NoEmployee'}
        '403': {$ref: '#/components/responses/NoRight'}
        '409':
          description: The `rev` is stale, or the store has 200 drafts.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema:
                oneOf:
                  - {$ref: '#/components/schemas/ErrorDraftChanged'}
                  - {$ref: '#/components/schemas/ErrorTooManyDrafts'}
              examples:
                draft_changed: {$ref: '#/components/examples/draft_changed'}
                too_many_drafts: {$ref: '#/components/examples/too_many_drafts'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '503': {$ref: '#/components/responses/DiskFull'}
    delete:
      operationId: deleteDraft
      tags: [Counter]
      summary: Discard a draft, or dismiss its result
      description: >-
        If the draft is `sent` and its order has not arrived, the agent cancels the order in the same step. An order
        that has succeeded is never reversed. If another employee saved the draft last, this needs the right `sell`, or
        that of its verb.
      security: [{counter: []}]
      parameters:
        - {name: order_no, in: path, required: true, schema: {$ref: '#/components/schemas/OrderNo'}, example: C7K2M9QX}
        - {name: rev, in: query, required: true, schema: {type: integer, minimum: 1, maximum: 2147483647}, example: 2}
        - name: paid
          in: query
          description: The cashier has seen that the order succeeded.
          schema: {type: boolean, default: false}
        - name: asked
          in: query
          description: The fen that the customer was asked for. The staff log gets them if no order has arrived.
          schema: {type: integer, format: int64, minimum: 0, maximum: 9999999999, default: 0}
      responses:
        '200':
          description: Deleted
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema:
                type: object
                required: [order_no, deleted]
                properties:
                  order_no: {$ref: '#/components/schemas/OrderNo'}
                  deleted: {const: true}
              examples: {example: {summary: Deleted, value: {order_no: C7K2M9QX, deleted: true}}}
        '400': {$ref: '#/components/responses/BadQuery'}
        '401': {$ref: '#/components/responses/NoEmployee'}
        '403': {$ref: '#/components/responses/NoRight'}
        '404':
          description: There is no such draft.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ErrorNotFound'}
              examples: {not_found: {$ref: '#/components/examples/not_found'}}
        '409':
          description: The `rev` is stale, or the order has succeeded or is being judged.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema:
                oneOf:
                  - {$ref: '#/components/schemas/ErrorDraftChanged'}
                  - {$ref: '#/components/schemas/ErrorDraftPaid'}
                  - {$ref: '#/components/schemas/ErrorOrderInProgress'}
              examples:
                draft_changed: {$ref: '#/components/examples/draft_changed'}
                draft_paid: {$ref: '#/components/examples/draft_paid'}
                order_in_progress: {$ref: '#/components/examples/order_in_progress'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '503': {$ref: '#/components/responses/Unavailable'}

components:
  schemas:
    ErrorDraftChanged:
      type: object
      description: This draft was changed or deleted elsewhere. Load it again.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, trace_id]
          properties:
            type: {const: conflict_error}
            code: {const: draft_changed}
            param: {type: string}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            draft: {oneOf: [{$ref: '#/components/schemas/Draft'}, {type: 'null'}]}
            trace_id: {$ref: '#/components/schemas/TraceId'}

    ErrorDraftPaid:
      type: object
      description: This order has succeeded, so it cannot be discarded. Look at its result.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, trace_id]
          properties:
            type: {const: conflict_error}
            code: {const: draft_paid}
            param: {type: string}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            draft: {$ref: '#/components/schemas/Draft'}
            trace_id: {$ref: '#/components/schemas/TraceId'}

    ErrorTooManyDrafts:
      type: object
      description: The store has 200 drafts. Finish or discard some held orders first.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, trace_id]
          properties:
            type: {const: conflict_error}
            code: {const: too_many_drafts}
            param: {type: string}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            trace_id: {$ref: '#/components/schemas/TraceId'}

    Draft:
      type: object
      required: [order_no, rev, verb, lane, staff, sent, held, saved_at, state, data]
      properties:
        order_no: {$ref: '#/components/schemas/OrderNo'}
        rev: {type: integer}
        verb: {$ref: '#/components/schemas/Verb'}
        lane: {$ref: '#/components/schemas/Lane', description: That saved it last.}
        staff: {$ref: '#/components/schemas/StaffNo'}
        sent: {type: boolean}
        held: {type: boolean}
        saved_at: {$ref: '#/components/schemas/Time'}
        state:
          enum: [open, queued, done, cancelled]
          description: 'Of its order. `open`: no attempt has succeeded so far.'
        txn: {$ref: '#/components/schemas/Txn'}
        payments:
          type: array
          items: {$ref: '#/components/schemas/Payment'}
          description: All store payments of its order.
        data: {type: object}

  examples:
    draft_changed:
      summary: This draft was changed or deleted elsewhere. Load it again.
      value:
        error:
          type: conflict_error
          code: draft_changed
          message: {zh: 这张单已在别处修改或删除，请重新载入。, en: This draft was changed or deleted elsewhere. Load it again.}
          retryable: false
          draft:
            order_no: C7K2M9QX
            rev: 2
            verb: sale
            lane: 101
            staff: '12'
            sent: true
            held: false
            saved_at: '2026-11-22T10:15:00.000+08:00'
            state: open
            data: {lines: [{sku: latte, qty: 1000}]}
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    draft_paid:
      summary: This order has succeeded, so it cannot be discarded. Look at its result.
      value:
        error:
          type: conflict_error
          code: draft_paid
          message:
            zh: 这张单已经成交，不能放弃。请查看结果。
            en: This order has succeeded, so it cannot be discarded. Look at its result.
          retryable: false
          draft:
            order_no: C7K2M9QX
            rev: 2
            verb: sale
            lane: 101
            staff: '12'
            sent: true
            held: false
            saved_at: '2026-11-22T10:15:00.000+08:00'
            state: done
            data: {lines: [{sku: latte, qty: 1000}]}
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    too_many_drafts:
      summary: The store has 200 drafts. Finish or discard some held orders first.
      value:
        error:
          type: conflict_error
          code: too_many_drafts
          message:
            zh: 本店未完成的单已达 200 张。请先结清或放弃一些挂单。
            en: The store has 200 drafts. Finish or discard some held orders first.
          retryable: false
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
