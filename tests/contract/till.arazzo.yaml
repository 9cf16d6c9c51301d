# A till's day against a running agent: each answer is judged by the tills' contract.
arazzo: 1.0.1
info:
  title: A till's day
  version: 1.0.0
sourceDescriptions:
  - name: store
    type: openapi
    url: ../../build/api/openapi.json
workflows:
  - workflowId: till
    summary: From the pairing code to the refund
    inputs:
      type: object
      properties:
        admin: { type: string, format: password, description: "The administrator's token" }
        run: { type: string, description: "Makes this run's order and card numbers its own" }
        day: { type: string, description: "The store's business day" }
    steps:
      - stepId: code
        operationId: createPairingCode
        parameters:
          - { in: header, name: Authorization, value: "Bearer {$inputs.admin}" }
        requestBody:
          contentType: application/json
          payload: { lane: 31, label: contract, manager: true }
        successCriteria: [{ condition: $statusCode == 201 }]
        outputs: { code: $response.body#/code }
      - stepId: pair
        operationId: pair
        requestBody:
          contentType: application/json
          payload: { code: $steps.code.outputs.code }
        successCriteria: [{ condition: $statusCode == 201 }]
        outputs: { token: $response.body#/token }
      - stepId: card
        operationId: openCard
        parameters:
          - { in: header, name: Authorization, value: "Bearer {$steps.pair.outputs.token}" }
        requestBody:
          contentType: application/json
          payload: { card_no: "C{$inputs.run}" }
        successCriteria: [{ condition: $statusCode == 201 }]
        outputs: { account: $response.body#/account }
      - stepId: top-up
        operationId: topUp
        parameters:
          - { in: header, name: Authorization, value: "Bearer {$steps.pair.outputs.token}" }
        requestBody:
          contentType: application/json
          payload: { order_no: "T{$inputs.run}", card_no: "C{$inputs.run}", paid: 50000, tender: cash }
        successCriteria: [{ condition: $statusCode == 201 }]
      - stepId: quote
        operationId: quote
        parameters:
          - { in: header, name: Authorization, value: "Bearer {$steps.pair.outputs.token}" }
        requestBody:
          contentType: application/json
          payload: { card_no: "C{$inputs.run}", amount: 12345 }
        successCriteria:
          - condition: $statusCode == 200
          - condition: $response.body#/payable == 12345
          - condition: $response.body#/approvable == true
      - stepId: sale
        operationId: sell
        parameters:
          - { in: header, name: Authorization, value: "Bearer {$steps.pair.outputs.token}" }
          - { in: header, name: Idempotency-Key, value: "K{$inputs.run}" }
        requestBody:
          contentType: application/json
          payload: { order_no: "S{$inputs.run}", card_no: "C{$inputs.run}", amount: 12345 }
        successCriteria:
          - condition: $statusCode == 201
          - condition: $response.body#/payable == 12345
        outputs: { txn: $response.body#/txn, witness: $response.header.Trib-Witness }
      - stepId: sale-repeated
        operationId: sell
        parameters:
          - { in: header, name: Authorization, value: "Bearer {$steps.pair.outputs.token}" }
          - { in: header, name: Idempotency-Key, value: "K{$inputs.run}" }
          - { in: header, name: Trib-Witness, value: $steps.sale.outputs.witness }
        requestBody:
          contentType: application/json
          payload: { order_no: "S{$inputs.run}", card_no: "C{$inputs.run}", amount: 12345 }
        successCriteria:
          - condition: $statusCode == 201
          - condition: $response.body#/txn == $steps.sale.outputs.txn
          - condition: $response.header.Idempotent-Replayed == 'true'
      - stepId: order
        operationId: getOrder
        parameters:
          - { in: header, name: Authorization, value: "Bearer {$steps.pair.outputs.token}" }
          - { in: path, name: order_no, value: "S{$inputs.run}" }
        successCriteria:
          - condition: $statusCode == 200
          - condition: $response.body#/orders/0/txn == $steps.sale.outputs.txn
      - stepId: refund
        operationId: refund
        parameters:
          - { in: header, name: Authorization, value: "Bearer {$steps.pair.outputs.token}" }
        requestBody:
          contentType: application/json
          payload: { order_no: "R{$inputs.run}", of: { txn: $steps.sale.outputs.txn }, amount: 5000 }
        successCriteria:
          - condition: $statusCode == 201
          - condition: $response.body#/rest == 7345
      - stepId: refund-too-much
        operationId: refund
        parameters:
          - { in: header, name: Authorization, value: "Bearer {$steps.pair.outputs.token}" }
        requestBody:
          contentType: application/json
          payload: { order_no: "Q{$inputs.run}", of: { txn: $steps.sale.outputs.txn }, amount: 7346 }
        successCriteria:
          - condition: $statusCode == 422
          - condition: $response.body#/error/code == 'refund_exceeds_sale'
      - stepId: redemption
        operationId: redeemPoints
        parameters:
          - { in: header, name: Authorization, value: "Bearer {$steps.pair.outputs.token}" }
        requestBody:
          contentType: application/json
          payload: { order_no: "P{$inputs.run}", card_no: "C{$inputs.run}", points: 20, item: CUP-1 }
        successCriteria: [{ condition: $statusCode == 201 }]
      - stepId: redemption-cancelled
        operationId: cancelOrder
        parameters:
          - { in: header, name: Authorization, value: "Bearer {$steps.pair.outputs.token}" }
          - { in: path, name: order_no, value: "P{$inputs.run}" }
        requestBody:
          contentType: application/json
          payload: { verb: redemption }
        successCriteria:
          - condition: $statusCode == 200
          - condition: $response.body#/state == 'cancelled'
      - stepId: never-now
        operationId: cancelOrder
        parameters:
          - { in: header, name: Authorization, value: "Bearer {$steps.pair.outputs.token}" }
          - { in: path, name: order_no, value: "N{$inputs.run}" }
        requestBody:
          contentType: application/json
          payload: { verb: sale }
        successCriteria: [{ condition: $statusCode == 200 }]
      - stepId: too-late
        operationId: sell
        parameters:
          - { in: header, name: Authorization, value: "Bearer {$steps.pair.outputs.token}" }
        requestBody:
          contentType: application/json
          payload: { order_no: "N{$inputs.run}", card_no: "C{$inputs.run}", amount: 1 }
        successCriteria:
          - condition: $statusCode == 409
          - condition: $response.body#/error/code == 'order_cancelled'
      - stepId: search
        operationId: searchCards
        parameters:
          - { in: header, name: Authorization, value: "Bearer {$steps.pair.outputs.token}" }
        requestBody:
          contentType: application/json
          payload: { card_no: "C{$inputs.run}" }
        successCriteria:
          - condition: $statusCode == 200
          - condition: $response.body#/accounts/0/account == $steps.card.outputs.account
      - stepId: activities
        operationId: listActivities
        parameters:
          - { in: header, name: Authorization, value: "Bearer {$steps.pair.outputs.token}" }
          - { in: path, name: account, value: $steps.card.outputs.account }
        successCriteria:
          - condition: $statusCode == 200
          - condition: $response.body#/activities/0/kind == 'reversal'
      - stepId: account
        operationId: getAccount
        parameters:
          - { in: header, name: Authorization, value: "Bearer {$steps.pair.outputs.token}" }
          - { in: path, name: account, value: $steps.card.outputs.account }
        successCriteria:
          - condition: $statusCode == 200
          - condition: $response.body#/balance/principal == 42655
      - stepId: health
        operationId: getHealth
        parameters:
          - { in: header, name: Authorization, value: "Bearer {$steps.pair.outputs.token}" }
        successCriteria: [{ condition: $statusCode == 200 }]
      - stepId: close
        operationId: closeDay
        parameters:
          - { in: header, name: Authorization, value: "Bearer {$steps.pair.outputs.token}" }
          - { in: path, name: day, value: $inputs.day }
        requestBody:
          contentType: application/json
          payload: { operator: 小王, early: true }
        successCriteria:
          - condition: $statusCode == 201
          - condition: $response.body#/state == 'sealed'
