# The store's articles and offers.
paths:
  /v1/catalog:
    get:
      operationId: getCatalog
      tags: [Money]
      summary: What is on sale
      description: >-
        What the rules put on sale in this store now. It needs no link to HQ. The answer can have megabytes, so keep it,
        and send its `ETag` as `If-None-Match`.
      security: [{lane: []}, {admin: []}, {counter: []}]
      parameters:
        - name: If-None-Match
          in: header
          description: The `ETag` of an earlier answer.
          schema: {type: string, default: ''}
      responses:
        '304':
          description: The answer with that `ETag` still holds.
          headers:
            Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}
            ETag: {description: As in the request., schema: {type: string}}
        '200':
          description: The catalog.
          headers:
            Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}
            ETag: {description: It changes whenever the answer does., schema: {type: string}}
          content:
            application/json:
              schema:
                type: object
                required: [packages, memberships, account_types, articles, cash_unit, names]
                properties:
                  account_types:
                    type: array
                    minItems: 1
                    items: {type: string}
                    description: What `POST /v1/cards` takes as `account_type`. The first is `default`.
                  articles:
                    type: array
                    maxItems: 20200
                    items: {$ref: '#/components/schemas/Article'}
                    description: >-
                      This store's articles, in the order of the catalog's file, and then its local articles. Without a
                      catalog, the first is `item`, which has no price.
                  local_price_max: {type: integer, description: The highest price of a local article.}
                  cash_unit:
                    type: integer
                    enum: [1, 10, 100]
                    description: The fen to which `round_cash` rounds down.
                  footer: {type: string, description: The last line of a receipt.}
                  scale_codes:
                    type: array
                    items: {type: string}
                    description: The patterns of scale labels, such as `21IIIIIAAAAAC`. Each letter stands for a digit.
                  names:
                    type: object
                    additionalProperties:
                      type: object
                      additionalProperties:
                        type: object
                        required: [zh, en]
                        properties:
                          zh: {type: string}
                          en: {type: string}
                    description: >-
                      What to call things, by their kind and id. The kinds are `rule`, `tier`, `account_type` and
                      `category`. Packages and plans are rules. Without a name, show the id.
                  packages: {type: array, items: {$ref: '#/components/schemas/PackageOffer'}}
                  memberships: {type: array, items: {$ref: '#/components/schemas/MembershipPlan'}}
              examples:
                plans:
                  summary: One article, one package and one plan
                  value:
                    account_types: [default]
                    articles:
                      - sku: TEA-1
                        name: 乌龙茶
                        name_en: Oolong
                        category: tea
                        price: 1250
                        barcodes: ['6901234567892']
                    cash_unit: 10
                    names: {category: {tea: {zh: 茶饮, en: Tea}}}
                    packages:
                      - id: massage-12
                        name: 肩颈按摩 12 次卡
                        uses: 12
                        list: 8000
                        price: 79900
                        min_price: 79900
                        valid_days: 365
                    memberships: [{id: gold-month, name: 金卡月卡, tier: gold, months: 1, price: 2500}]
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/RateLimited'}

components:
  schemas:
    Article:
      type: object
      required: [sku, name]
      properties:
        sku: {type: string}
        name: {type: string}
        name_en: {type: string}
        category: {type: string}
        price: {$ref: '#/components/schemas/Minor', description: 'Of one piece. Absent: the cashier enters the amount.'}
        catalog_price: {$ref: '#/components/schemas/Minor', description: Only while `price` is the store's day price.}
        day_price_min: {$ref: '#/components/schemas/Minor', description: Only if the store may set a day price.}
        day_price_max: {$ref: '#/components/schemas/Minor'}
        local_until: {$ref: '#/components/schemas/Day', description: 'It is a local article, and this is its last day.'}
        barcodes: {type: array, items: {type: string}}
        unit: {type: string, description: What `price` is for.}
        weighed: {type: boolean, description: 'It is sold by weight, and its unit is `kg` or `斤`.'}
        option_for:
          type: array
          items: {type: string}
          description: It is an option. It is for the articles of these categories, unless they have `options`.
        online: {const: true, description: Customers can order it on the member's page.}
        option_group:
          type: string
          description: >-
            The name of its group, such as 杯型. A line takes at most one option of a group, and one portion of it.
            The counter presets the first one that is on sale. A till need not send any.
        options:
          type: array
          items: {type: string}
          description: The SKUs of all its options, in their order. This store may lack some of them.
        points: {type: integer, minimum: 1, description: 'What a redemption costs. Absent: it cannot be redeemed.'}
        stocked: {type: boolean, default: false}
        first_count:
          type: integer
          minimum: 0
          description: Its level in an earlier system, in thousandths. A store may record it as a count.
        off_sale_here: {const: true, description: '`on_sale` is false only because this store has taken it off sale.'}
        on_sale: {type: boolean, default: true}

    PackageOffer:
      type: object
      description: A package that is on sale.
      required: [id, name, uses, list, price, min_price]
      properties:
        id: {type: string, description: Send it as `package`.}
        name: {type: string}
        uses: {type: integer}
        list: {$ref: '#/components/schemas/Minor', description: The price of one use without the package.}
        price: {$ref: '#/components/schemas/Minor'}
        min_price: {$ref: '#/components/schemas/Minor', description: The least that the till may take.}
        valid_days: {type: integer, description: 'Absent: it has no last day.'}
        sku: {type: string, description: The till's article that it pays for.}

    MembershipPlan:
      type: object
      required: [id, name, tier, price]
      properties:
        id: {type: string, description: Send it as `membership`.}
        name: {type: string}
        tier: {type: string}
        months: {type: integer}
        days: {type: integer, description: In place of `months`.}
        min_price:
          $ref: '#/components/schemas/Minor'
          description: 'The least that the till may take. Absent: `price`.'
        includes:
          type: array
          items: {type: object, required: [sku, per_day], properties: {sku: {type: string}, per_day: {type: integer}}}
        price: {$ref: '#/components/schemas/Minor'}
