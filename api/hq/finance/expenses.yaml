# Expenses, VAT rates, assets and liabilities, and the profit that they leave.
paths:
  /v1/reports/result:
    get:
      operationId: getResultReport
      tags: [Reports]
      summary: Each legal entity's result, profit and output VAT, month by month
      x-rights: [books]
      x-flags: [costly, summed]
      x-statement: result
      parameters:
        - name: from
          in: query
          description: The first month, as 2026-01, or a day of it. By default the range has 12 months.
          schema:
            type: string
            maxLength: 10
            pattern: ^(19[7-9][0-9]|[2-8][0-9]{3})-(0[1-9]|1[0-2])(-(0[1-9]|[12][0-9]|3[01]))?$
            x-hint: [须为月份，如 2026-12, must be a month such as 2026-12]
            examples: ['2026-12']
        - name: to
          in: query
          description: The last month, or a day of it. By default this month.
          schema:
            type: string
            maxLength: 10
            pattern: ^(19[7-9][0-9]|[2-8][0-9]{3})-(0[1-9]|1[0-2])(-(0[1-9]|[12][0-9]|3[01]))?$
            x-hint: [须为月份，如 2026-12, must be a month such as 2026-12]
            examples: ['2026-12']
        - {name: entity, in: query, description: Only this legal entity., schema: {type: string, maxLength: 256}}
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/ResultReport'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/vat-rates:
    get:
      operationId: listVatRates
      tags: [Finance]
      summary: Each legal entity's rates of output VAT
      x-rights: [books]
      x-statement: vat_rates
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/VatRates'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}
    post:
      operationId: setVatRate
      tags: [Finance]
      summary: Set a legal entity's rate from an open month on, until its next rate
      x-title: [设置增值税税率, Set a VAT rate]
      x-rights: [books, propose]
      x-handler: call_set_vat_rate
      parameters: [{$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [entity, period, vat_percent, reason]
              properties:
                entity: {type: string, minLength: 1, maxLength: 256}
                period: {type: string, description: As 2026-12. A closed month gets `period_closed`., format: month}
                vat_percent:
                  type: number
                  minimum: 0
                  maximum: 100
                  description: 'From 1 to 99.99, with at most two decimals; 0: none.'
                reason: {$ref: '#/components/schemas/Reason'}
              additionalProperties: false
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/VatRates'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/expenses:
    post:
      operationId: setExpenses
      tags: [Finance]
      summary: 'Set expenses and their budgets: all rows, or none'
      description: >-
        A wrong row with a `line` gets `file_refused` (400). Without one, a change of a closed month gets
        `period_closed`.
      x-title: [录入费用与预算, Set expenses and budgets]
      x-rights: [books, propose]
      x-flags: [list]
      x-handler: call_set_expenses
      parameters: [{$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [rows, reason]
              properties:
                rows: {type: array, minItems: 1, maxItems: 10000, items: {$ref: '#/components/schemas/ExpenseRow'}}
                reason: {$ref: '#/components/schemas/Reason'}
              additionalProperties: false
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/ExpensesSet'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/expenses/{month}:
    get:
      operationId: listExpenses
      tags: [Finance]
      summary: A month's expenses and budgets, by store and category
      x-rights: [books]
      x-statement: list_expenses
      parameters:
        - {$ref: '#/components/parameters/monthInPath'}
        - {$ref: '#/components/parameters/reportStore'}
        - {name: cursor, in: query, description: '`next` of the page before.', schema: {type: string, maxLength: 64}}
        - {$ref: '#/components/parameters/limit'}
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/Expenses'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/expenses/{month}/changes:
    get:
      operationId: listExpenseChanges
      tags: [Finance]
      summary: Who has set a month's expenses and budgets to what, newest first
      x-rights: [books]
      x-statement: list_expense_changes
      x-answer: page
      parameters:
        - {$ref: '#/components/parameters/monthInPath'}
        - {$ref: '#/components/parameters/reportStore'}
        - {$ref: '#/components/parameters/cursor'}
        - {$ref: '#/components/parameters/limit'}
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/Expenses'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/expense-files:
    post:
      operationId: readExpenseFile
      tags: [Finance]
      summary: Read a CSV or XLSX file of expenses and budgets
      description: >-
        It changes nothing, and HQ keeps no copy. The body may have 24 MiB. Errors: `file_refused` (400) says what is
        wrong with the file; `file_too_large`, `file_unsafe`, `no_sandbox` (409); `rate_limited` (429) while two other
        conversions run.
      x-title: [读取费用文件, Read a file of expenses]
      x-rights: [books, propose]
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
              additionalProperties: false
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/ExpenseRows'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/periods/{month}/balances:
    get:
      operationId: getBalances
      tags: [Finance]
      summary: Each legal entity's assets and liabilities at the end of a month
      x-rights: [books]
      x-flags: [costly]
      x-statement: balances
      parameters:
        - {$ref: '#/components/parameters/monthInPath'}
        - {name: entity, in: query, description: Only this legal entity., schema: {type: string, maxLength: 256}}
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/Balances'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

components:
  schemas:
    ResultFigures:
      type: object
      required: [revenue, promotion_cost, breakage, losses, channel_fees, net, taxable, output_vat, other_fees]
      properties:
        revenue: {type: integer, description: 'At list prices, less refunds, without VAT. All figures are fen.'}
        promotion_cost: {type: integer, description: The discounts and spent bonus that the entity bears.}
        breakage: {type: integer}
        losses: {type: integer}
        channel_fees: {type: integer, description: Of the payments in the books.}
        net: {type: integer, description: revenue - promotion_cost + breakage - losses - channel_fees}
        cost_of_goods:
          type: integer
          description: At the catalog's present costs; in a closed month, at those of its close.
        expenses: {type: integer}
        profit: {type: integer, description: net - cost_of_goods - expenses}
        taxable: {type: integer, description: 'The taxable sales, with their VAT.'}
        output_vat: {type: integer}
        deferred_revenue:
          type: integer
          description: By how much the unearned part of memberships has grown. It lowers `net`.
        other_fees: {type: integer, description: The rest of the bills' fees. They are not in `net`.}

    ResultReport:
      type: object
      required: [from, to, previous_from, previous_to, total, previous, groups, vat_rates, first_open_period,
        quarantined_count, coverage, as_of]
      properties:
        from: {type: string, description: 'A month, as are the next three.'}
        to: {type: string}
        previous_from: {type: string}
        previous_to: {type: string}
        total: {$ref: '#/components/schemas/ResultFigures'}
        previous: {$ref: '#/components/schemas/ResultFigures'}
        groups:
          type: array
          items:
            type: object
            required: [period, entity, state, vat_percent, revenue, promotion_cost, breakage, losses, channel_fees, net,
              taxable, output_vat, other_fees]
            properties:
              period: {type: string}
              entity: {type: string}
              state: {type: string, enum: [open, closing, closed]}
              vat_percent: {type: number}
              revenue: {type: integer}
              promotion_cost: {type: integer}
              breakage: {type: integer}
              losses: {type: integer}
              channel_fees: {type: integer}
              net: {type: integer}
              cost_of_goods: {type: integer}
              expenses: {type: integer}
              profit: {type: integer}
              taxable: {type: integer}
              output_vat: {type: integer}
              deferred_revenue: {type: integer}
              other_fees: {type: integer}
        vat_rates: {type: array, items: {$ref: '#/components/schemas/VatRate'}}
        first_open_period: {type: [string, 'null'], description: Null if no month is closed.}
        unsummed_count: {type: integer, description: Booked entries that the cost of goods still lacks.}
        quarantined_count: {type: integer}
        coverage: {$ref: '#/components/schemas/Coverage'}
        as_of: {type: string, format: date-time}

    ExpenseCategory:
      type: string
      enum: [rent, wages, social_insurance, utilities, supplies, advertising, delivery, repairs, depreciation, taxes,
        other]

    ExpenseRow:
      type: object
      required: [period, store, expense_category]
      properties:
        line: {type: integer, minimum: 1, format: int32, description: In the user's file. An error names it.}
        period: {type: string, format: month}
        store: {type: string, minLength: 1, maxLength: 256, description: "A store's code or name, or HQ."}
        expense_category: {$ref: '#/components/schemas/ExpenseCategory'}
        amount:
          type: integer
          minimum: -100000000000
          maximum: 100000000000
          description: "The month's whole amount. Absent: it stays."
        budget_amount: {type: integer, minimum: 0, maximum: 100000000000, description: '0: none. Absent: it stays.'}
      additionalProperties: false

    ExpenseRows:
      type: object
      required: [rows]
      properties: {rows: {type: array, items: {$ref: '#/components/schemas/ExpenseRow'}}}

    ExpensesSet:
      type: object
      required: [changed_count, periods]
      properties:
        changed_count: {type: integer, description: Of the rows that differed from what HQ had.}
        periods: {type: array, items: {type: string}, description: Their months.}

    Expenses:
      type: object
      required: [as_of, next, items]
      properties:
        as_of: {type: string, format: date-time}
        next: {type: [string, 'null']}
        state: {type: string, enum: [open, closing, closed], description: Of the month. Not in the list of changes.}
        items:
          type: array
          items:
            type: object
            required: [store, expense_category, amount, budget_amount, user, at]
            properties:
              store: {type: string}
              expense_category: {$ref: '#/components/schemas/ExpenseCategory'}
              amount: {type: integer}
              budget_amount: {type: integer, description: '0: none.'}
              excess:
                type: integer
                description: By how much the amount exceeds a budget, or 0. Not in the list of changes.
              user: {type: string}
              reason: {type: string, description: Only in the list of changes.}
              at: {type: string, format: date-time}

    Balances:
      type: object
      required: [as_of, state, coverage, totals, items]
      properties:
        as_of: {type: string, format: date-time}
        state: {type: string, enum: [open, closing, closed]}
        coverage: {$ref: '#/components/schemas/Coverage'}
        totals:
          type: array
          items:
            type: object
            required: [entity, assets, liabilities, equity]
            properties:
              entity: {type: string}
              assets: {type: integer, description: liabilities + equity}
              liabilities: {type: integer}
              equity: {type: integer}
        items:
          type: array
          items:
            type: object
            required: [entity, side, book_account, party, tender, amount]
            properties:
              entity: {type: string}
              side: {type: string, enum: [asset, liability, equity]}
              book_account: {type: string, description: As in the vouchers.}
              party: {type: [string, 'null'], description: 'Of `settlement`: the other legal entity.'}
              tender: {type: [string, 'null'], description: Of `tender_clearing`.}
              amount: {type: integer, description: 'The debit balance of an asset, and otherwise the credit balance.'}

    VatRate:
      type: object
      required: [entity, period, vat_percent, user, reason, at]
      properties:
        entity: {type: string}
        period: {type: [string, 'null'], description: Its first month. Null if the entity never had a rate.}
        vat_percent: {type: number, description: '0: none.'}
        user: {type: [string, 'null']}
        reason: {type: [string, 'null']}
        at: {type: [string, 'null'], format: date-time}

    VatRates:
      type: object
      required: [as_of, next, items]
      properties:
        as_of: {type: string, format: date-time}
        next: {type: [string, 'null']}
        items: {type: array, items: {$ref: '#/components/schemas/VatRate'}}
