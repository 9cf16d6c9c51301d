# Stores' stock and its movements.
paths:
  /v1/stock:
    get:
      operationId: listStock
      tags: [Reports]
      summary: List the stores' stock levels, by store and SKU
      x-rights: [stores]
      x-flags: [regional, costly, summed]
      x-handler: call_find_stock
      x-arguments: {from: null, to: null}
      parameters:
        - {$ref: '#/components/parameters/reportStore'}
        - {$ref: '#/components/parameters/reportRegion'}
        - {name: search, in: query, description: A part of the name or the SKU., schema: {type: string, maxLength: 200}}
        - name: show
          in: query
          description: '`low`: only what is running out.'
          schema: {type: string, enum: [all, low]}
        - {$ref: '#/components/parameters/rowLimit'}
        - {$ref: '#/components/parameters/cursor'}
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/StockLevels'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/stock/export:
    get:
      operationId: exportStock
      tags: [Reports]
      summary: Export all these levels as XLSX
      x-title: [导出库存, Export the stock]
      x-rights: [stores]
      x-flags: [regional, logged, summed]
      x-handler: call_find_stock
      x-arguments: {from: null, to: null, is_export: true}
      parameters:
        - {$ref: '#/components/parameters/reportStore'}
        - {$ref: '#/components/parameters/reportRegion'}
        - {name: search, in: query, description: A part of the name or the SKU., schema: {type: string, maxLength: 200}}
        - name: show
          in: query
          description: '`low`: only what is running out.'
          schema: {type: string, enum: [all, low]}
        - {$ref: '#/components/parameters/lang'}
      responses:
        '200': {$ref: '#/components/responses/Spreadsheet'}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/stock/movements:
    get:
      operationId: listStockMovements
      tags: [Reports]
      summary: List deliveries, counts, write-offs and what was taken off or on sale, newest first
      description: A counter cannot give `from`. It gets null for each `value`, and 0 for each sum of values.
      x-rights: [stores]
      x-flags: [regional, costly, summed]
      x-counter: stock
      x-handler: call_find_movements
      parameters:
        - {$ref: '#/components/parameters/reportFrom'}
        - {$ref: '#/components/parameters/reportTo'}
        - {$ref: '#/components/parameters/reportStore'}
        - {$ref: '#/components/parameters/reportRegion'}
        - name: sku
          in: query
          description: Only this article. The list then also has its sales, redemptions and returns.
          schema: {type: string, maxLength: 64}
        - name: action
          in: query
          description: Only this action. The last three need `sku`.
          schema: {enum: [delivery, count, write_off, off_sale, on_sale, sale, redemption, return], type: string}
        - {$ref: '#/components/parameters/rowLimit'}
        - {$ref: '#/components/parameters/cursor'}
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/StockMovements'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/stock/movements/export:
    get:
      operationId: exportStockMovements
      tags: [Reports]
      summary: Export all these movements as XLSX
      x-title: [导出库存变动, Export stock movements]
      x-rights: [stores]
      x-flags: [regional, logged, summed]
      x-handler: call_find_movements
      x-arguments: {is_export: true}
      parameters:
        - {$ref: '#/components/parameters/reportFrom'}
        - {$ref: '#/components/parameters/reportTo'}
        - {$ref: '#/components/parameters/reportStore'}
        - {$ref: '#/components/parameters/reportRegion'}
        - name: sku
          in: query
          description: Only this article. The list then also has its sales, redemptions and returns.
          schema: {type: string, maxLength: 64}
        - name: action
          in: query
          description: Only this action. The last three need `sku`.
          schema: {enum: [delivery, count, write_off, off_sale, on_sale, sale, redemption, return], type: string}
        - {$ref: '#/components/parameters/lang'}
      responses:
        '200': {$ref: '#/components/responses/Spreadsheet'}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/local-articles:
    get:
      operationId: listLocalArticles
      tags: [Reports]
      summary: List the local articles that stores have added in the last 30 days, the oldest first
      description: >-
        It leaves out those that their stores have removed, and those whose barcode is an SKU of the catalog. It has at
        most the newest 5,000.
      x-rights: [stores]
      x-flags: [regional, costly, summed]
      x-handler: call_find_local_articles
      x-arguments: {from: null, to: null}
      parameters:
        - {$ref: '#/components/parameters/reportStore'}
        - {$ref: '#/components/parameters/reportRegion'}
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/LocalArticles'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

components:
  schemas:
    LocalArticles:
      type: object
      required: [items, unsummed_count, coverage, as_of]
      properties:
        items:
          type: array
          items:
            type: object
            required: [sku, name, price, stores, day]
            properties:
              sku: {type: string, description: Its barcode.}
              name: {type: string, description: 'As the last store has entered it, like the price.'}
              price: {type: integer}
              stores: {type: array, items: {type: string}}
              day: {type: string, format: date, description: On which the first of these stores last entered it.}
        unsummed_count: {type: integer, description: Booked entries that the list still lacks.}
        coverage: {$ref: '#/components/schemas/Coverage'}
        as_of: {type: string, format: date-time}

    StockLevel:
      type: object
      required: [store, sku, name, name_en, category, level, cost, value, counted_at, is_off_sale, needs_count]
      properties:
        store: {type: string}
        sku: {type: string}
        name: {type: string}
        name_en: {type: [string, 'null']}
        category: {type: [string, 'null']}
        category_name: {oneOf: [{$ref: '#/components/schemas/Text'}, {type: 'null'}]}
        qty_unit: {type: [string, 'null'], description: The catalog's unit.}
        min_level: {type: [integer, 'null'], description: "The catalog's `min_stock`, in thousandths."}
        is_low: {type: boolean, description: 'It is on sale here, and at or below that level.'}
        level: {type: [integer, 'null'], description: 'In thousandths. Null: the article is not stocked.'}
        cost: {type: [integer, 'null'], description: 'Of one piece, in fen.'}
        value: {type: [integer, 'null'], description: 'The level at that cost, in fen.'}
        counted_at: {type: [string, 'null'], format: date-time}
        is_off_sale: {type: boolean, description: The store has taken it off sale.}
        needs_count:
          type: boolean
          description: Entries since its last count may be lost with a host, or are in quarantine.

    StockLevels:
      type: object
      required: [items, next, item_count, value, negative_count, doubtful_count, unsummed_count, coverage, as_of]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/StockLevel'}}
        next: {type: [string, 'null']}
        item_count: {type: integer, description: 'Of all pages, as are the next four.'}
        value: {type: integer, description: In fen.}
        low_count: {type: integer}
        negative_count: {type: integer}
        doubtful_count: {type: integer, description: Levels that need a count.}
        unsummed_count: {type: integer, description: Booked entries that these figures lack so far.}
        coverage: {$ref: '#/components/schemas/Coverage'}
        as_of: {type: string, format: date-time}

    StockMovement:
      type: object
      required: [txn, store, at, business_day, sku, name, name_en, action, change, counted, value, operator,
        operator_name, approved_by, reason]
      properties:
        txn: {type: string}
        store: {type: string}
        at: {type: string, format: date-time}
        business_day: {type: string, format: date}
        sku: {type: string}
        name: {type: [string, 'null']}
        name_en: {type: [string, 'null']}
        action: {enum: [delivery, count, write_off, off_sale, on_sale, sale, redemption, return]}
        qty_unit: {type: [string, 'null'], description: The catalog's unit.}
        change: {type: integer, description: 'In thousandths. Of a count: the difference.'}
        counted: {type: [integer, 'null'], description: In thousandths.}
        value: {type: [integer, 'null'], description: 'The change at the present cost, in fen.'}
        operator: {type: [string, 'null']}
        operator_name: {type: [string, 'null']}
        approved_by: {type: [string, 'null']}
        reason: {type: [string, 'null']}

    StockMovements:
      type: object
      required: [items, next, from, to, delivered_value, written_off_value, missing_value, found_value, unsummed_count,
        coverage, as_of]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/StockMovement'}}
        next: {type: [string, 'null']}
        from: {type: string, format: date}
        to: {type: string, format: date}
        delivered_value: {type: integer, description: 'In fen, of all pages, as are the next three.'}
        written_off_value: {type: integer}
        missing_value: {type: integer, description: What counts have not found.}
        found_value: {type: integer, description: What counts have found above the level.}
        unsummed_count: {type: integer, description: Booked entries that these figures lack so far.}
        coverage: {$ref: '#/components/schemas/Coverage'}
        as_of: {type: string, format: date-time}
