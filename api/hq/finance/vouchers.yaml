# Vouchers for an accounting system.
paths:
  /v1/periods/{month}/vouchers:
    get:
      operationId: listVouchers
      tags: [Finance]
      summary: The lines of a legal entity's vouchers
      x-rights: [books]
      x-flags: [costly]
      x-statement: vouchers
      parameters:
        - {$ref: '#/components/parameters/monthInPath'}
        - {name: entity, in: query, required: true, description: HQ is HQ., schema: {type: string, maxLength: 256}}
        - name: per
          in: query
          description: One voucher for each store and month, or day.
          schema: {type: string, enum: [month, day], default: month}
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/Vouchers'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/voucher-codes:
    get:
      operationId: listVoucherCodes
      tags: [Finance]
      summary: The codes that legal entities have in their accounting programs
      x-rights: [books]
      x-statement: list_voucher_codes
      responses:
        '200':
          description: The answer.
          content:
            application/json:
              schema:
                type: object
                required: [items]
                properties:
                  items:
                    type: array
                    items:
                      type: object
                      required: [entity, format, accounts, parties]
                      properties:
                        entity: {type: string}
                        format: {type: string}
                        accounts: {type: object, description: As in a voucher mapping.}
                        parties: {type: object, description: The same.}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}
    post:
      operationId: setVoucherCodes
      tags: [Finance]
      summary: Replace all codes of a legal entity
      x-title: [设置科目代码, Set account codes]
      x-rights: [books, propose]
      x-handler: call_set_voucher_codes
      parameters: [{$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [entity, format, accounts, reason]
              properties:
                entity: {type: string, minLength: 1, maxLength: 256}
                format: {type: string, enum: [yonyou-u8, kingdee-jdy]}
                accounts: {type: array, maxItems: 100, items: {$ref: '#/components/schemas/VoucherCode'}}
                parties: {type: array, maxItems: 5000, items: {$ref: '#/components/schemas/VoucherCode'}}
                reason: {$ref: '#/components/schemas/Reason'}
              additionalProperties: false
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Nothing'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/periods/{month}/voucher-file:
    post:
      operationId: writeVoucherFile
      tags: [Finance]
      summary: A legal entity's vouchers as a file for an accounting program
      description: It changes nothing. The errors are those of `POST /v1/bill-files`.
      x-title: [导出凭证, Export vouchers]
      x-rights: [books]
      x-flags: [reads, costly]
      x-handler: call_write_voucher_file
      parameters:
        - {$ref: '#/components/parameters/monthInPath'}
        - {name: entity, in: query, required: true, description: HQ is HQ., schema: {type: string, maxLength: 256}}
        - name: per
          in: query
          description: One voucher for each store and month, or day.
          schema: {type: string, enum: [month, day], default: month}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [mapping]
              properties:
                mapping:
                  type: string
                  description: The text of a voucher mapping.
                  maxLength: 1000000
                  x-multiline: true
                first:
                  type: integer
                  minimum: 1
                  maximum: 1000000
                  description: The number of the first voucher.
                  default: 1
              additionalProperties: false
      responses:
        '200':
          description: The answer.
          content:
            application/json:
              schema:
                type: object
                required: [extension, file]
                properties:
                  extension: {type: string, enum: [txt, xlsx]}
                  file: {type: string, contentEncoding: base64}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

components:
  schemas:
    VoucherCode:
      type: object
      required: [name, code]
      properties:
        name: {type: string, minLength: 1, maxLength: 256, description: "An account, a store's code or a legal entity."}
        code: {type: string, minLength: 1, maxLength: 100, x-max-bytes: 100}
      additionalProperties: false

    Vouchers:
      type: object
      required: [as_of, next, state, items]
      properties:
        as_of: {type: string, format: date-time}
        next: {type: [string, 'null']}
        state: {type: string}
        items:
          type: array
          items:
            type: object
            required: [voucher, voucher_line, posting_day, origin, book_account, party, tender, debit, credit]
            properties:
              voucher: {type: integer}
              voucher_line: {type: integer}
              posting_day: {type: string, format: date}
              origin: {type: string, description: 'The own store, or the other entity, where it happened.'}
              book_account: {type: string}
              party: {type: string, description: 'The store whose account it is; for `settlement`, the other entity.'}
              tender: {type: [string, 'null']}
              debit: {type: integer}
              credit: {type: integer}
