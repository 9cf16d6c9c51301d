# Reading a catalog from a spreadsheet.
paths:
  /v1/catalog-files:
    post:
      operationId: readCatalogFile
      tags: [Rules]
      summary: Convert a CSV or XLSX file of articles to the stores' format
      description: >-
        It changes nothing, and HQ keeps no copy. The body may have 24 MiB. Errors: `file_refused` (400) says what is
        wrong with the file; `file_too_large`, `file_unsafe`, `no_sandbox` (409); `rate_limited` (429) while two other
        conversions run.
      x-title: [读取商品文件, Read a file of articles]
      x-rights: [rules, propose]
      x-flags: [reads, upload]
      x-handler: call_convert_file
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [file]
              properties:
                file:
                  type: string
                  contentEncoding: base64
                  description: The file, which may be packed with gzip or ZIP.
                  maxLength: 25000000
                language: {type: string, enum: [zh, en], description: 'Of the mistakes and notes. Without it, English.'}
              additionalProperties: false
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/CatalogFile'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

components:
  schemas:
    CatalogFile:
      type: object
      required: [mistakes, notes]
      properties:
        catalog: {type: string, description: For `lists` of a draft. Absent if there is a mistake.}
        mistakes:
          type: array
          items: {type: string}
          description: The first 1,000, and a sentence that counts the rest.
        notes: {type: array, items: {type: string}, description: Such as the columns that are ignored.}
