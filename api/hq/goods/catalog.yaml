# Reading a catalog from a spreadsheet, and the articles' pictures and descriptions.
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
                columns:
                  type: array
                  description: What the user has chosen for some headings.
                  maxItems: 256
                  items: {$ref: '#/components/schemas/CatalogColumn'}
              additionalProperties: false
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/CatalogFile'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/article-details:
    post:
      operationId: setArticleDetails
      tags: [Rules]
      summary: Change an article's description or picture
      description: >-
        These are no part of the rules, so they need no approval, and the article need not exist yet. An absent field
        stays.
      x-title: [修改商品图片或简介, Change an article’s picture or description]
      x-rights: [rules, propose]
      x-handler: call_set_article_details
      parameters: [{$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [sku]
              properties:
                sku: {type: string, minLength: 1, maxLength: 64}
                description: {type: string, maxLength: 300, description: Plain text. An empty one removes it.}
                small:
                  type: string
                  maxLength: 20480
                  description: A JPEG of at most 240 pixels each way and 15 KiB, in base64. Empty removes the picture.
                large:
                  type: string
                  maxLength: 109228
                  description: The same picture with at most 750 pixels and 80 KiB. It goes with `small`.
              additionalProperties: false
      responses:
        '200':
          description: Done.
          content: {application/json: {schema: {$ref: '#/components/schemas/ArticleDetails'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/article-lookups:
    post:
      operationId: lookUpArticles
      tags: [Rules]
      summary: The descriptions and the pictures' hashes of some articles
      x-title: [查看商品图片和简介, Look up articles’ pictures and descriptions]
      x-rights: []
      x-flags: [regional, reads]
      x-counter: any
      x-statement: look_up_articles
      x-connection: quick_reader
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [skus]
              properties:
                skus: {type: array, minItems: 1, maxItems: 40, items: {type: string, minLength: 1, maxLength: 64}}
              additionalProperties: false
      responses:
        '200':
          description: Those that have either.
          content:
            application/json:
              schema:
                type: object
                required: [items]
                properties: {items: {type: array, items: {$ref: '#/components/schemas/ArticleDetails'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/article-pictures/{hash}:
    get:
      operationId: getArticlePicture
      tags: [Rules]
      summary: An article's picture
      x-rights: []
      x-flags: [regional]
      x-counter: any
      x-statement: article_picture
      x-connection: quick_reader
      parameters:
        - {name: hash, in: path, required: true, schema: {type: string, pattern: '^[A-Za-z0-9_.-]+$', maxLength: 64}}
        - name: size
          in: query
          description: A counter's answers are too short for most large ones.
          schema: {type: string, enum: [small, large], default: small}
      responses:
        '200':
          description: The answer.
          content:
            application/json:
              schema: {type: object, required: [jpeg], properties: {jpeg: {type: string, description: In base64.}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/article-numbers:
    post:
      operationId: reserveArticleNumbers
      tags: [Rules]
      summary: Reserve numbers as the SKUs of new articles
      description: They follow each other from `sku` on, and are above those that any article or proposal has had.
      x-title: [为新商品分配编码, Reserve SKUs for new articles]
      x-rights: [rules, propose]
      x-statement: reserve_article_numbers
      x-connection: decisions
      parameters: [{$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [count]
              properties: {count: {type: integer, minimum: 1, maximum: 1000}}
              additionalProperties: false
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {type: object, required: [sku], properties: {sku: {type: string}}}}}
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
        assumed_units:
          type: array
          items: {type: string}
          description: The SKUs of weighed articles that have got `kg` because the file says no unit.
        columns:
          type: array
          description: "Of the headings' row, or of the likeliest one. Absent if the file has the stores' format."
          items: {$ref: '#/components/schemas/CatalogColumn'}

    CatalogColumn:
      type: object
      required: [heading]
      properties:
        heading: {type: string, maxLength: 256}
        key: {type: string, maxLength: 64, description: 'What it means, such as `price_yuan`. Absent: it is ignored.'}
      additionalProperties: false

    ArticleDetails:
      type: object
      required: [sku]
      properties:
        sku: {type: string}
        description: {type: string}
        picture: {type: string, description: 'Its hash, which changes with it.'}
