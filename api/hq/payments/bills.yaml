# How trib-crm delivers the gateways' bills.
paths:
  /v1/crm/bill-fetches:
    post:
      operationId: fetchBills
      tags: [CRM]
      summary: Fetch the missing bills from the gateways now
      x-title: [立即获取账单, Fetch bills now]
      x-rights: [books, propose]
      description: >-
        Returns at once, with the number of bills that trib-crm will fetch. `day` adds that day and the later ones, if
        it is within the last 89 days and its month is open.
      x-crm-handler: call_fetch_bills
      requestBody:
        required: true
        content:
          application/json:
            schema: {type: object, properties: {day: {type: string, format: date}}, additionalProperties: false}
      responses:
        '200':
          description: Done.
          content: {application/json: {schema: {type: object, required: [count], properties: {count: {type: integer}}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/bills:
    post:
      operationId: beginFetchedBill
      tags: [CRM]
      summary: 'For trib-crm: announce a fetched bill, as `POST /v1/bills` does'
      x-title: [开始导入自动获取的账单, Begin to take in a fetched bill]
      x-rights: [crm]
      x-statement: begin_bill
      x-connection: finance
      x-arguments: {is_fetched: true, day_ends: '24:00'}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [channel, merchant, day, digest, count, amount]
              properties:
                channel: {type: string, enum: [wechat, alipay]}
                merchant: {type: string, minLength: 1, maxLength: 64, pattern: '^[!-~]+$'}
                day: {type: string, format: date}
                has_total: {type: boolean, default: false}
                digest: {type: string, minLength: 1, maxLength: 64, pattern: '^[!-~]+$'}
                count: {type: integer, minimum: 0, format: int32}
                amount: {type: integer, minimum: -4000000000000000000, maximum: 4000000000000000000}
              additionalProperties: false
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema: {type: object, required: [id, known], properties: {id: {type: integer}, known: {type: boolean}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/bills/{bill}/lines:
    post:
      operationId: addFetchedBillLines
      tags: [CRM]
      summary: 'For trib-crm: send some lines of a fetched bill'
      x-title: [导入自动获取的账单明细, Take in a fetched bill’s lines]
      x-rights: [crm]
      x-flags: [private]
      x-handler: call_add_bill_lines
      x-arguments: {is_fetched: true}
      parameters: [{$ref: '#/components/parameters/billInPath'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [lines]
              properties: {lines: {type: string, maxLength: 1000000, x-multiline: true}}
              additionalProperties: false
      responses:
        '200':
          description: Done.
          content: {application/json: {schema: {type: object, required: [id], properties: {id: {type: integer}}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/bills/{bill}/match:
    post:
      operationId: matchFetchedBill
      tags: [CRM]
      summary: 'For trib-crm: match a fetched bill with the books'
      x-title: [核对自动获取的账单, Match a fetched bill]
      x-rights: [crm]
      x-handler: call_match_fetched_bill
      x-arguments: {is_fetched: true}
      parameters: [{$ref: '#/components/parameters/billInPath'}]
      responses:
        '200': {description: Done., content: {application/json: {schema: {type: object, properties: {}}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}
