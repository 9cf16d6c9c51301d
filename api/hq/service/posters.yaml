# The brand and stores' posters.
paths:
  /v1/crm/brand:
    get:
      operationId: showBrand
      tags: [CRM]
      summary: The colour, the logo and the card's terms on the member's page
      x-rights: []
      x-flags: [regional]
      x-crm-handler: call_show_brand
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Brand'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}
    post:
      operationId: setBrand
      tags: [CRM]
      summary: Change the colour, the logo or the card's terms
      description: >-
        An absent field stays, and an empty logo or text is removed. 400 `logo_too_large`, `logo_not_image`,
        `logo_has_script`; 409 `no_sandbox`; 429 `sandbox_busy`.
      x-title: [修改品牌与章程, Change the brand or the terms]
      x-rights: [rules, propose]
      x-flags: [private]
      x-crm-handler: call_set_brand
      parameters: [{$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                color:
                  type: string
                  maxLength: 32
                  pattern: ^#[0-9A-Fa-f]{6}$
                  examples: ['#1f6b4f']
                  x-hint: ['颜色请写成 #1f6b4f 的形式', 'write a colour as #1f6b4f']
                  description: Its contrast with white must be at least 4.5.
                logo:
                  type: string
                  maxLength: 1000000
                  description: A PNG, JPEG, WebP or SVG of up to 16,384 bytes, in base64.
                terms:
                  type: string
                  maxLength: 5000
                  x-multiline: true
                  description: Plain text. Each line is a paragraph.
                terms_en: {type: string, maxLength: 15000, x-max-bytes: 15000, x-multiline: true}
              additionalProperties: false
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Brand'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/posters:
    get:
      operationId: listPosters
      tags: [CRM]
      summary: What each open store's poster shows
      description: 409 `poster_store_closed`, `poster_store_not_open`, `page_not_served`.
      x-rights: [rules]
      x-crm-handler: call_list_posters
      parameters:
        - {name: store, in: query, schema: {type: string, format: store}}
        - {name: cursor, in: query, schema: {type: string, format: store-code}}
        - {$ref: '#/components/parameters/limit'}
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Posters'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

components:
  schemas:
    Brand:
      type: object
      required: [color, logo, logo_type, terms, terms_en]
      properties:
        color: {type: string}
        logo: {type: string, description: 'In base64. Empty: none.'}
        logo_type: {type: string, description: Such as `image/png`.}
        terms: {type: string}
        terms_en: {type: string}

    Posters:
      type: object
      required: [items, can_register, gift, next]
      properties:
        items:
          type: array
          items:
            type: object
            required: [store, name, address, phone, url]
            properties:
              store: {type: string}
              name: {$ref: '#/components/schemas/Text'}
              address: {type: [string, 'null']}
              phone: {type: [string, 'null']}
              url: {type: string, description: The text of its QR code.}
              order_url: {type: [string, 'null'], description: 'Of its menu, if it takes online orders.'}
        can_register: {type: boolean, description: False without the store ONLINE.}
        gift:
          description: The welcome coupon in words, while the member's page promises it to whoever joins.
          anyOf: [{$ref: '#/components/schemas/Text'}, {type: 'null'}]
        next: {type: [string, 'null']}
