# Sums over a range of business days.
paths:
  /v1/reports/sales:
    get:
      operationId: getSalesReport
      tags: [Reports]
      summary: Sales, discounts and refunds
      description: Needs the right `stores`. By `sku` or `category`, the right `rules` is enough.
      x-rights: []
      x-flags: [regional, costly, summed]
      x-handler: call_show_sales
      x-arguments: {report: sales, sees_accounts: false}
      parameters:
        - {$ref: '#/components/parameters/reportFrom'}
        - {$ref: '#/components/parameters/reportTo'}
        - {$ref: '#/components/parameters/reportStore'}
        - {$ref: '#/components/parameters/reportRegion'}
        - {$ref: '#/components/parameters/reportLimit'}
        - {$ref: '#/components/parameters/reportCompare'}
        - name: by
          in: query
          schema:
            type: string
            enum: [day, week, month, region, store, hour, tender, cashier, category, sku]
            default: day
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/SalesReport'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/reports/stored-value:
    get:
      operationId: getStoredValueReport
      tags: [Reports]
      summary: How stored value and points have changed, by issuing store
      x-rights: [stores]
      x-flags: [regional, costly, summed]
      x-statement: report
      x-connection: replica
      x-arguments: {report: stored-value, sees_accounts: false}
      parameters:
        - {$ref: '#/components/parameters/reportFrom'}
        - {$ref: '#/components/parameters/reportTo'}
        - {$ref: '#/components/parameters/reportStore'}
        - {$ref: '#/components/parameters/reportRegion'}
        - {$ref: '#/components/parameters/reportLimit'}
        - {$ref: '#/components/parameters/reportCompare'}
        - {name: by, in: query, schema: {type: string, enum: [day, week, month, region, store], default: day}}
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/StoredValueReport'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/reports/top-ups:
    get:
      operationId: getTopUpsReport
      tags: [Reports]
      summary: Top-ups and their refunds
      x-rights: [stores]
      x-flags: [regional, costly, summed]
      x-statement: report
      x-connection: replica
      x-arguments: {report: top-ups, sees_accounts: false}
      parameters:
        - {$ref: '#/components/parameters/reportFrom'}
        - {$ref: '#/components/parameters/reportTo'}
        - {$ref: '#/components/parameters/reportStore'}
        - {$ref: '#/components/parameters/reportRegion'}
        - {$ref: '#/components/parameters/reportLimit'}
        - {$ref: '#/components/parameters/reportCompare'}
        - {name: by, in: query, schema: {type: string, enum: [day, week, month, region, store, tender], default: day}}
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/TopUpsReport'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/reports/members:
    get:
      operationId: getMembersReport
      tags: [Reports]
      summary: New and active members
      x-rights: [stores]
      x-flags: [regional, costly, summed]
      x-statement: report
      x-connection: replica
      x-arguments: {report: members, sees_accounts: false}
      parameters:
        - {$ref: '#/components/parameters/reportFrom'}
        - {$ref: '#/components/parameters/reportTo'}
        - {$ref: '#/components/parameters/reportStore'}
        - {$ref: '#/components/parameters/reportRegion'}
        - {$ref: '#/components/parameters/reportLimit'}
        - {$ref: '#/components/parameters/reportCompare'}
        - {name: by, in: query, schema: {type: string, enum: [day, week, month, region, store], default: day}}
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/MembersReport'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/reports/loss-prevention:
    get:
      operationId: getLossPreventionReport
      tags: [Reports]
      summary: Cashiers, top-ups and accounts that are worth a look
      x-rights: [stores]
      x-flags: [regional, costly, summed]
      x-handler: call_show_loss_prevention
      x-arguments: {report: loss-prevention}
      parameters:
        - {$ref: '#/components/parameters/reportFrom'}
        - {$ref: '#/components/parameters/reportTo'}
        - {$ref: '#/components/parameters/reportStore'}
        - {$ref: '#/components/parameters/reportRegion'}
        - {$ref: '#/components/parameters/reportLimit'}
        - {$ref: '#/components/parameters/reportCompare'}
        - {name: by, in: query, schema: {type: string, enum: [day, week, month, region, store], default: day}}
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/LossPreventionReport'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/reports/staff:
    get:
      operationId: getStaffReport
      tags: [Reports]
      summary: What each employee is credited with
      x-rights: [stores]
      x-flags: [regional, costly, summed]
      x-statement: report
      x-connection: replica
      x-arguments: {report: staff, sees_accounts: false}
      parameters:
        - {$ref: '#/components/parameters/reportFrom'}
        - {$ref: '#/components/parameters/reportTo'}
        - {$ref: '#/components/parameters/reportStore'}
        - {$ref: '#/components/parameters/reportRegion'}
        - {$ref: '#/components/parameters/reportLimit'}
        - {$ref: '#/components/parameters/reportCompare'}
        - {name: by, in: query, schema: {type: string, enum: [staff, day, week, month, region, store], default: staff}}
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/StaffReport'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/reports/price-changes:
    get:
      operationId: getPriceChangesReport
      tags: [Reports]
      summary: Lines and packages that were sold for another amount than their usual one
      x-rights: [stores]
      x-flags: [regional, costly, summed]
      x-statement: report
      x-connection: replica
      x-arguments: {report: price-changes, sees_accounts: false}
      parameters:
        - {$ref: '#/components/parameters/reportFrom'}
        - {$ref: '#/components/parameters/reportTo'}
        - {$ref: '#/components/parameters/reportStore'}
        - {$ref: '#/components/parameters/reportRegion'}
        - {$ref: '#/components/parameters/reportLimit'}
        - {$ref: '#/components/parameters/reportCompare'}
        - {name: by, in: query, schema: {type: string, enum: [day, week, month, region, store], default: day}}
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/PriceChangesReport'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/reports/promotions:
    get:
      operationId: getPromotionsReport
      tags: [Reports]
      summary: The orders and the cost of each rule
      description: Needs the right `stores` or the right `rules`.
      x-rights: []
      x-flags: [regional, costly, summed]
      x-handler: call_show_promotions
      x-arguments: {report: promotions, sees_accounts: false}
      parameters:
        - {$ref: '#/components/parameters/reportFrom'}
        - {$ref: '#/components/parameters/reportTo'}
        - {$ref: '#/components/parameters/reportStore'}
        - {$ref: '#/components/parameters/reportRegion'}
        - {$ref: '#/components/parameters/reportLimit'}
        - {$ref: '#/components/parameters/reportCompare'}
        - {name: by, in: query, schema: {type: string, enum: [rule, day, week, month, region, store], default: rule}}
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/PromotionsReport'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

components:
  parameters:
    reportCompare:
      name: compare
      in: query
      description: 'What the range is compared with: the period before, or a year ago.'
      schema: {type: string, enum: [previous, year], default: previous}
    reportLimit:
      name: limit
      in: query
      description: The most groups, and the most hits.
      schema: {type: integer, minimum: 1, maximum: 100000, default: 1000}

  schemas:
    ValueChange:
      type: object
      required: [opening, top_ups, spent, refunds, top_up_refunds, expired, adjustments, imports, rewards, closing]
      properties:
        opening: {type: integer}
        top_ups: {type: integer}
        spent: {type: integer}
        refunds: {type: integer, description: Refunds to cards.}
        top_up_refunds: {type: integer}
        package_cancels:
          type: integer
          description: What HQ has put onto cards for cancelled packages; `refunds` has it too.
        converted:
          type: integer
          description: >-
            The net change by packages that the balance has paid for, and by their refunds to it. The lots that pay lose
            principal and bonus, and the package gains both as principal.
        kept: {type: integer, description: Principal that refunds took and did not pay; below 0 if they paid more.}
        expired: {type: integer}
        adjustments: {type: integer, description: Signed; also revivals and losses.}
        imports: {type: integer, description: Signed.}
        rewards: {type: integer, description: Of campaigns.}
        closing: {type: integer}

    PointsChange:
      type: object
      required: [opening, top_ups, spent, refunds, top_up_refunds, expired, adjustments, imports, rewards, closing,
        earned, debt]
      properties:
        opening: {type: integer}
        top_ups: {type: integer}
        spent: {type: integer}
        refunds: {type: integer, description: 'Signed: points given back, less points taken back.'}
        top_up_refunds: {type: integer}
        package_cancels: {type: integer}
        expired: {type: integer}
        adjustments: {type: integer, description: Signed; also revivals and losses.}
        imports: {type: integer, description: Signed.}
        rewards: {type: integer, description: Of campaigns.}
        closing: {type: integer}
        earned: {type: integer}
        debt: {type: integer, description: 'Signed: the change of what members owe.'}

    SalesFigures:
      type: object
      required: [orders, sales, refunds, net, average_order]
      properties:
        orders: {type: integer}
        gross: {type: integer, description: 'Not by tender, and neither is `discounts`.'}
        discounts: {type: integer}
        sales: {type: integer, description: 'After discounts and before refunds, as on Today.'}
        refunds: {type: integer}
        net: {type: integer}
        received:
          type: integer
          description: Money taken for sales and top-ups, less money paid back. Not by hour, cashier or article.
        margin:
          type: integer
          description: '`costed_net` less the cost of these articles. Not by hour, tender or cashier.'
        costed_net: {type: integer, description: 'The part of `net` whose articles have a cost, without VAT.'}
        costed_vat: {type: integer, description: 'The VAT of that part. Absent: none.'}
        average_order: {type: [integer, 'null']}
        check_ins:
          type: integer
          description: >-
            Those of `orders` that are check-ins, which `average_order` leaves out. Absent if 0, and in groups by
            tender, cashier, category or SKU.
        walk_in_orders:
          type: integer
          description: >-
            The part of `orders` without a member. Only once the chain has walk-in sales, and not by tender, cashier,
            category or SKU.
        walk_in_net: {type: integer, description: Likewise of `net`.}
        online_orders: {type: integer, description: 'As `walk_in_orders`, but the part that was ordered online.'}
        online_net: {type: integer, description: Likewise of `net`.}
        qty_unit: {type: string, description: 'By SKU, if the article has a unit.'}
        qty: {type: integer, description: 'By category or SKU: thousandths, less returns.'}

    SalesReport:
      type: object
      required: [from, to, by, previous_from, previous_to, total, previous, groups, group_count, unsummed_count,
        quarantined_count, coverage, as_of]
      properties:
        from: {type: string, format: date}
        to: {type: string, format: date}
        by: {type: string}
        previous_from: {type: string, format: date}
        is_unfinished: {type: boolean, description: The range ends today.}
        previous_until:
          type: [string, 'null']
          description: 'The time up to which `previous` has the last compared day; null: all of it.'
        previous_to: {type: string, format: date}
        total: {$ref: '#/components/schemas/SalesFigures'}
        previous: {$ref: '#/components/schemas/SalesFigures'}
        groups:
          type: array
          items:
            type: object
            required: [orders, sales, refunds, net, average_order, previous]
            properties:
              from: {type: string, format: date}
              to: {type: string, format: date}
              region: {type: [integer, 'null']}
              region_name: {type: [string, 'null']}
              store: {type: string}
              name: {$ref: '#/components/schemas/Text'}
              hour: {type: integer, description: "From 0 to 23, in the store's time."}
              tender: {type: [string, 'null']}
              cashier: {type: [string, 'null']}
              category: {type: [string, 'null']}
              sku: {type: [string, 'null']}
              cashier_name: {type: [string, 'null']}
              category_name: {oneOf: [{$ref: '#/components/schemas/Text'}, {type: 'null'}]}
              sku_name: {oneOf: [{$ref: '#/components/schemas/Text'}, {type: 'null'}]}
              orders: {type: integer}
              gross: {type: integer, description: 'Not by tender, and neither is `discounts`.'}
              discounts: {type: integer}
              sales: {type: integer, description: 'After discounts and before refunds, as on Today.'}
              refunds: {type: integer}
              net: {type: integer}
              received:
                type: integer
                description: Money taken for sales and top-ups, less money paid back. Not by hour, cashier or article.
              margin:
                type: integer
                description: '`costed_net` less the cost of these articles. Not by hour, tender or cashier.'
              costed_net: {type: integer, description: 'The part of `net` whose articles have a cost, without VAT.'}
              costed_vat: {type: integer, description: 'The VAT of that part. Absent: none.'}
              average_order: {type: [integer, 'null']}
              check_ins:
                type: integer
                description: >-
                  Those of `orders` that are check-ins, which `average_order` leaves out. Absent if 0, and in groups by
                  tender, cashier, category or SKU.
              walk_in_orders:
                type: integer
                description: >-
                  The part of `orders` without a member. Only once the chain has walk-in sales, and not by tender,
                  cashier, category or SKU.
              walk_in_net: {type: integer, description: Likewise of `net`.}
              online_orders: {type: integer, description: 'As `walk_in_orders`, but the part that was ordered online.'}
              online_net: {type: integer, description: Likewise of `net`.}
              qty_unit: {type: string, description: 'By SKU, if the article has a unit.'}
              qty: {type: integer, description: 'By category or SKU: thousandths, less returns.'}
              previous: {oneOf: [{$ref: '#/components/schemas/SalesFigures'}, {type: 'null'}]}
        comparison:
          $ref: '#/components/schemas/WeekComparison'
          description: As on Today. Only if the range is today alone.
        group_count: {type: integer, description: Also those beyond `limit`.}
        unsummed_count: {type: integer, description: Booked entries that the figures still lack.}
        quarantined_count: {type: integer}
        coverage: {$ref: '#/components/schemas/Coverage'}
        as_of: {type: string, format: date-time}

    StoredValueFigures:
      type: object
      required: [principal, bonus, points]
      properties:
        principal: {$ref: '#/components/schemas/ValueChange'}
        bonus: {$ref: '#/components/schemas/ValueChange'}
        package_principal:
          $ref: '#/components/schemas/ValueChange'
          description: The packages' part of `principal`. Absent if the chain has never sold one.
        package_bonus: {$ref: '#/components/schemas/ValueChange', description: The same of `bonus`.}
        points: {$ref: '#/components/schemas/PointsChange'}

    StoredValueReport:
      type: object
      required: [from, to, by, previous_from, previous_to, total, previous, groups, group_count, unsummed_count,
        quarantined_count, coverage, as_of]
      properties:
        from: {type: string, format: date}
        to: {type: string, format: date}
        by: {type: string}
        previous_from: {type: string, format: date}
        is_unfinished: {type: boolean, description: The range ends today.}
        previous_until:
          type: [string, 'null']
          description: 'The time up to which `previous` has the last compared day; null: all of it.'
        previous_to: {type: string, format: date}
        total: {$ref: '#/components/schemas/StoredValueFigures'}
        previous: {$ref: '#/components/schemas/StoredValueFigures'}
        groups:
          type: array
          items:
            type: object
            required: [principal, bonus, points, previous]
            properties:
              from: {type: string, format: date}
              to: {type: string, format: date}
              region: {type: [integer, 'null']}
              region_name: {type: [string, 'null']}
              store: {type: string}
              name: {$ref: '#/components/schemas/Text'}
              principal: {$ref: '#/components/schemas/ValueChange'}
              bonus: {$ref: '#/components/schemas/ValueChange'}
              package_principal: {$ref: '#/components/schemas/ValueChange'}
              package_bonus: {$ref: '#/components/schemas/ValueChange'}
              points: {$ref: '#/components/schemas/PointsChange'}
              previous: {oneOf: [{$ref: '#/components/schemas/StoredValueFigures'}, {type: 'null'}]}
        group_count: {type: integer, description: Also those beyond `limit`.}
        unsummed_count: {type: integer, description: Booked entries that the figures still lack.}
        quarantined_count: {type: integer}
        coverage: {$ref: '#/components/schemas/Coverage'}
        as_of: {type: string, format: date-time}

    StaffFigures:
      type: object
      required: [sales, uses, uses_paid, memberships, top_ups, packages, from_balance]
      properties:
        sales:
          type: integer
          description: Goods and services, after discounts. Each figure is in fen, less refunds and cancellations.
        uses: {type: integer, description: 'Uses of packages, at their list price.'}
        uses_paid: {type: integer, description: 'The same uses, at their share of what the package cost.'}
        memberships: {type: integer}
        top_ups: {type: integer, description: Without bonus and packages.}
        packages: {type: integer}
        from_balance: {type: integer, description: The part of `packages` that the balance has paid.}

    StaffReport:
      type: object
      required: [from, to, by, previous_from, previous_to, total, previous, groups, group_count, unsummed_count,
        quarantined_count, coverage, as_of]
      properties:
        from: {type: string, format: date}
        to: {type: string, format: date}
        by: {type: string}
        previous_from: {type: string, format: date}
        is_unfinished: {type: boolean, description: The range ends today.}
        previous_until:
          type: [string, 'null']
          description: 'The time up to which `previous` has the last compared day; null: all of it.'
        previous_to: {type: string, format: date}
        total: {$ref: '#/components/schemas/StaffFigures'}
        previous: {$ref: '#/components/schemas/StaffFigures'}
        groups:
          type: array
          items:
            type: object
            required: [sales, uses, uses_paid, memberships, top_ups, packages, from_balance, previous]
            properties:
              from: {type: string, format: date}
              to: {type: string, format: date}
              region: {type: [integer, 'null']}
              region_name: {type: [string, 'null']}
              store: {type: string}
              name: {$ref: '#/components/schemas/Text'}
              staff: {type: string}
              staff_name: {type: [string, 'null'], description: Null if the store has no employee with that number.}
              sales: {type: integer}
              uses: {type: integer}
              uses_paid: {type: integer, description: 'The same uses, at their share of what the package cost.'}
              memberships: {type: integer}
              top_ups: {type: integer}
              packages: {type: integer}
              from_balance: {type: integer, description: The part of `packages` that the balance has paid.}
              previous: {oneOf: [{$ref: '#/components/schemas/StaffFigures'}, {type: 'null'}]}
        group_count: {type: integer, description: Also those beyond `limit`.}
        unsummed_count: {type: integer, description: Booked entries that the figures still lack.}
        quarantined_count: {type: integer}
        coverage: {$ref: '#/components/schemas/Coverage'}
        as_of: {type: string, format: date-time}

    PriceChange:
      type: object
      required: [business_day, at, store, txn, order_no, sku, qty, catalog_amount, amount, difference, cashier,
        cashier_name, approved_by, approver_name]
      properties:
        business_day: {type: string, format: date}
        at: {type: string, format: date-time}
        store: {type: string}
        txn: {type: string}
        order_no: {type: string}
        sku: {type: [string, 'null'], description: "Of the article, or the package's id."}
        sku_name: {oneOf: [{$ref: '#/components/schemas/Text'}, {type: 'null'}]}
        qty: {type: integer, description: In thousandths.}
        catalog_amount: {type: integer}
        amount: {type: integer, description: Before discounts.}
        difference: {type: integer, description: Below 0 if it was sold for less.}
        cashier: {type: [string, 'null']}
        cashier_name: {type: [string, 'null']}
        approved_by: {type: [string, 'null'], description: Null if the cashier needed no approval.}
        approver_name: {type: [string, 'null']}

    PriceChangesFigures:
      type: object
      required: [count, catalog_amount, amount, difference]
      properties:
        count: {type: integer}
        catalog_amount: {type: integer}
        amount: {type: integer}
        difference: {type: integer}

    PriceChangesReport:
      type: object
      required: [from, to, by, previous_from, previous_to, total, previous, groups, group_count, price_changes,
        unsummed_count, quarantined_count, coverage, as_of]
      properties:
        from: {type: string, format: date}
        to: {type: string, format: date}
        by: {type: string}
        previous_from: {type: string, format: date}
        is_unfinished: {type: boolean, description: The range ends today.}
        previous_until:
          type: [string, 'null']
          description: 'The time up to which `previous` has the last compared day; null: all of it.'
        previous_to: {type: string, format: date}
        total: {$ref: '#/components/schemas/PriceChangesFigures'}
        previous: {$ref: '#/components/schemas/PriceChangesFigures'}
        groups:
          type: array
          items:
            type: object
            required: [count, catalog_amount, amount, difference, previous]
            properties:
              from: {type: string, format: date}
              to: {type: string, format: date}
              region: {type: [integer, 'null']}
              region_name: {type: [string, 'null']}
              store: {type: string}
              name: {$ref: '#/components/schemas/Text'}
              count: {type: integer}
              catalog_amount: {type: integer}
              amount: {type: integer}
              difference: {type: integer}
              previous: {oneOf: [{$ref: '#/components/schemas/PriceChangesFigures'}, {type: 'null'}]}
        group_count: {type: integer, description: Also those beyond `limit`.}
        price_changes:
          type: array
          items: {$ref: '#/components/schemas/PriceChange'}
          description: The newest, at most `limit`.
        unsummed_count: {type: integer, description: Booked entries that the figures still lack.}
        quarantined_count: {type: integer}
        coverage: {$ref: '#/components/schemas/Coverage'}
        as_of: {type: string, format: date-time}

    TopUpsFigures:
      type: object
      required: [orders, amount, bonus, refunds, net]
      properties:
        orders: {type: integer}
        amount: {type: integer}
        bonus: {type: integer}
        refunds: {type: integer}
        online:
          type: integer
          description: >-
            Online top-ups less their refunds, of the accounts whose home is here. In `net`, they are ONLINE's.
        net: {type: integer}

    TopUpsReport:
      type: object
      required: [from, to, by, previous_from, previous_to, total, previous, groups, group_count, unsummed_count,
        quarantined_count, coverage, as_of]
      properties:
        from: {type: string, format: date}
        to: {type: string, format: date}
        by: {type: string}
        previous_from: {type: string, format: date}
        is_unfinished: {type: boolean, description: The range ends today.}
        previous_until:
          type: [string, 'null']
          description: 'The time up to which `previous` has the last compared day; null: all of it.'
        previous_to: {type: string, format: date}
        total: {$ref: '#/components/schemas/TopUpsFigures'}
        previous: {$ref: '#/components/schemas/TopUpsFigures'}
        groups:
          type: array
          items:
            type: object
            required: [orders, amount, bonus, refunds, net, previous]
            properties:
              from: {type: string, format: date}
              to: {type: string, format: date}
              region: {type: [integer, 'null']}
              region_name: {type: [string, 'null']}
              store: {type: string}
              name: {$ref: '#/components/schemas/Text'}
              tender: {type: [string, 'null']}
              orders: {type: integer}
              amount: {type: integer}
              bonus: {type: integer}
              refunds: {type: integer}
              online: {type: integer, description: As in `total`.}
              net: {type: integer}
              previous: {oneOf: [{$ref: '#/components/schemas/TopUpsFigures'}, {type: 'null'}]}
        comparison:
          $ref: '#/components/schemas/WeekComparison'
          description: As on Today. Only if the range is today alone.
        group_count: {type: integer, description: Also those beyond `limit`.}
        unsummed_count: {type: integer, description: Booked entries that the figures still lack.}
        quarantined_count: {type: integer}
        coverage: {$ref: '#/components/schemas/Coverage'}
        as_of: {type: string, format: date-time}

    MembersFigures:
      type: object
      required: [new, imported, total, active, repeating, repeat_rate]
      properties:
        new: {type: integer}
        imported: {type: integer}
        total: {type: integer}
        active: {type: integer}
        repeating: {type: integer}
        repeat_rate: {type: [number, 'null']}
        by_tier:
          type: array
          description: Only in `total`.
          items:
            type: object
            required: [tier, active]
            properties:
              tier: {type: [string, 'null']}
              tier_name: {oneOf: [{$ref: '#/components/schemas/Text'}, {type: 'null'}]}
              active: {type: integer}
        by_spend:
          type: array
          description: Only in `total`.
          items:
            type: object
            required: [at_least, below, active]
            properties:
              at_least: {type: [integer, 'null']}
              below: {type: [integer, 'null']}
              active: {type: integer}

    MembersReport:
      type: object
      required: [from, to, by, previous_from, previous_to, total, previous, groups, group_count, unsummed_count,
        quarantined_count, coverage, as_of]
      properties:
        from: {type: string, format: date}
        to: {type: string, format: date}
        by: {type: string}
        previous_from: {type: string, format: date}
        is_unfinished: {type: boolean, description: The range ends today.}
        previous_until:
          type: [string, 'null']
          description: 'The time up to which `previous` has the last compared day; null: all of it.'
        previous_to: {type: string, format: date}
        total: {$ref: '#/components/schemas/MembersFigures'}
        previous: {$ref: '#/components/schemas/MembersFigures'}
        groups:
          type: array
          items:
            type: object
            required: [new, imported, total, active, repeating, repeat_rate, previous]
            properties:
              from: {type: string, format: date}
              to: {type: string, format: date}
              region: {type: [integer, 'null']}
              region_name: {type: [string, 'null']}
              store: {type: string}
              name: {$ref: '#/components/schemas/Text'}
              new: {type: integer}
              imported: {type: integer}
              total: {type: integer}
              active: {type: integer}
              repeating: {type: integer}
              repeat_rate: {type: [number, 'null']}
              previous: {oneOf: [{$ref: '#/components/schemas/MembersFigures'}, {type: 'null'}]}
        group_count: {type: integer, description: Also those beyond `limit`.}
        unsummed_count: {type: integer, description: Booked entries that the figures still lack.}
        quarantined_count: {type: integer}
        coverage: {$ref: '#/components/schemas/Coverage'}
        as_of: {type: string, format: date-time}

    PromotionsFigures:
      type: object
      required: [cost, cost_hq, cost_store, cost_where_spent]
      properties:
        cost: {type: integer}
        cost_hq: {type: integer}
        cost_store: {type: integer}
        cost_where_spent: {type: integer}
        orders: {type: integer, description: Not in totals.}
        accounts: {type: integer, description: Not in totals.}
        amount: {type: integer, description: Not in totals.}

    CampaignRewards:
      type: object
      required: [campaign, campaign_name, reward_count, bonus_given, points_given, bonus_spent]
      properties:
        campaign: {type: string}
        campaign_name: {type: string}
        reward_count: {type: integer}
        bonus_given: {type: integer}
        points_given: {type: integer}
        bonus_spent: {type: integer, description: 'In the range, whenever it was given; less refunds.'}

    PromotionsReport:
      type: object
      required: [from, to, by, previous_from, previous_to, total, previous, groups, group_count, unsummed_count,
        quarantined_count, coverage, as_of]
      properties:
        from: {type: string, format: date}
        to: {type: string, format: date}
        by: {type: string}
        previous_from: {type: string, format: date}
        is_unfinished: {type: boolean, description: The range ends today.}
        previous_until:
          type: [string, 'null']
          description: 'The time up to which `previous` has the last compared day; null: all of it.'
        previous_to: {type: string, format: date}
        total: {$ref: '#/components/schemas/PromotionsFigures'}
        previous: {$ref: '#/components/schemas/PromotionsFigures'}
        groups:
          type: array
          items:
            type: object
            required: [cost, cost_hq, cost_store, cost_where_spent, previous]
            properties:
              from: {type: string, format: date}
              to: {type: string, format: date}
              region: {type: [integer, 'null']}
              region_name: {type: [string, 'null']}
              store: {type: string}
              name: {$ref: '#/components/schemas/Text'}
              rule: {type: [string, 'null']}
              rule_name: {oneOf: [{$ref: '#/components/schemas/Text'}, {type: 'null'}]}
              cost: {type: integer}
              cost_hq: {type: integer}
              cost_store: {type: integer}
              cost_where_spent: {type: integer}
              orders: {type: integer, description: Not in totals.}
              accounts: {type: integer, description: Not in totals.}
              amount: {type: integer, description: Not in totals.}
              previous: {oneOf: [{$ref: '#/components/schemas/PromotionsFigures'}, {type: 'null'}]}
        campaigns: {type: array, items: {$ref: '#/components/schemas/CampaignRewards'}}
        group_count: {type: integer, description: Also those beyond `limit`.}
        unsummed_count: {type: integer, description: Booked entries that the figures still lack.}
        quarantined_count: {type: integer}
        coverage: {$ref: '#/components/schemas/Coverage'}
        as_of: {type: string, format: date-time}

    LossPreventionFigures:
      type: object
      required: [hit_count, cashier_refunds, top_up_cancelled, account_sales]
      properties:
        hit_count: {type: integer}
        cashier_refunds: {type: integer}
        top_up_cancelled: {type: integer}
        queued_cancelled: {type: integer}
        queued_written_off: {type: integer}
        free_days: {type: integer}
        account_sales: {type: integer}

    LossPreventionReport:
      type: object
      required: [from, to, by, previous_from, previous_to, total, previous, groups, group_count, hits, unsummed_count,
        order_discounts, day_prices, quarantined_count, coverage, as_of]
      properties:
        from: {type: string, format: date}
        to: {type: string, format: date}
        by: {type: string}
        previous_from: {type: string, format: date}
        is_unfinished: {type: boolean, description: The range ends today.}
        previous_until:
          type: [string, 'null']
          description: 'The time up to which `previous` has the last compared day; null: all of it.'
        previous_to: {type: string, format: date}
        total: {$ref: '#/components/schemas/LossPreventionFigures'}
        previous: {$ref: '#/components/schemas/LossPreventionFigures'}
        groups:
          type: array
          items:
            type: object
            required: [hit_count, cashier_refunds, top_up_cancelled, account_sales, previous]
            properties:
              from: {type: string, format: date}
              to: {type: string, format: date}
              region: {type: [integer, 'null']}
              region_name: {type: [string, 'null']}
              store: {type: string}
              name: {$ref: '#/components/schemas/Text'}
              hit_count: {type: integer}
              cashier_refunds: {type: integer}
              top_up_cancelled: {type: integer}
              queued_cancelled: {type: integer}
              queued_written_off: {type: integer}
              free_days: {type: integer}
              account_sales: {type: integer}
              previous: {oneOf: [{$ref: '#/components/schemas/LossPreventionFigures'}, {type: 'null'}]}
        group_count: {type: integer, description: Also those beyond `limit`.}
        hits: {type: array, items: {$ref: '#/components/schemas/LossHit'}}
        order_discounts:
          type: array
          description: By cashier, the largest first, up to `limit`. Refunds and cancels subtract nothing.
          items:
            type: object
            required: [store, name, count, manual_off, approved_off, rounding]
            properties:
              store: {type: string}
              name: {$ref: '#/components/schemas/Text'}
              cashier: {type: string}
              cashier_name: {type: string}
              count: {type: integer, description: Sales with an order discount.}
              manual_off: {type: integer}
              approved_off: {type: integer, description: The part of `manual_off` in sales that a colleague approved.}
              rounding: {type: integer}
        day_prices:
          type: object
          description: >-
            What was sold at stores' day prices or as local articles, before discounts. Refunds and cancels subtract
            nothing.
          required: [items, item_count, catalog_amount, amount, difference]
          properties:
            items:
              type: array
              description: One for each price of a day, the largest markdown first, up to `limit`.
              items:
                type: object
                required: [day, store, sku, sku_name, price, qty, catalog_amount, amount, difference, set_by,
                  setter_name]
                properties:
                  day: {type: string, format: date}
                  store: {type: string}
                  sku: {type: string}
                  sku_name: {oneOf: [{$ref: '#/components/schemas/Text'}, {type: 'null'}]}
                  price: {type: integer, description: Of one piece or unit.}
                  qty: {type: integer, description: In thousandths.}
                  catalog_amount: {type: integer}
                  amount: {type: integer}
                  difference: {type: integer, description: Below 0 if it was sold for less.}
                  set_by: {type: [string, 'null'], description: 'The employee, or the colleague who approved.'}
                  setter_name: {type: [string, 'null']}
            item_count: {type: integer, description: 'Also those beyond `limit`, as in the sums.'}
            catalog_amount: {type: integer}
            amount: {type: integer}
            difference: {type: integer}
        unsummed_count: {type: integer, description: Booked entries that the figures still lack.}
        quarantined_count: {type: integer}
        coverage: {$ref: '#/components/schemas/Coverage'}
        as_of: {type: string, format: date-time}
