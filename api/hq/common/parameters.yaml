# The parameters and headers that calls of several files use.
components:
  parameters:
    reportFrom:
      name: from
      in: query
      description: >-
        The first business day; by default 29 days before the last. 409 `bad_range`: it is after the last, or ten years
        before.
      schema: {type: string, format: date}
    reportTo:
      name: to
      in: query
      description: The last business day; by default today.
      schema: {type: string, format: date}
    reportStore:
      name: store
      in: query
      description: Only this store.
      schema: {type: string, format: store}
    reportRegion:
      name: region
      in: query
      description: Only this region.
      schema: {type: integer, minimum: 1, format: int32}
    storeInPath:
      name: store
      in: path
      required: true
      schema: {type: string, description: A store's code., format: store-code}
    accountInPath:
      name: account
      in: path
      required: true
      schema: {type: string, format: account}
    lang:
      name: lang
      in: query
      schema: {type: string, enum: [en, zh], default: en}
    limit:
      name: limit
      in: query
      required: false
      schema: {type: integer, minimum: 1, maximum: 1000, default: 1000}
    days:
      name: days
      in: query
      required: false
      schema:
        type: integer
        minimum: 1
        description: How many days the list goes back.
        maximum: 36500
        default: 36500
    storeSearch:
      name: search
      in: query
      description: Only stores whose code or name contains this text, in either case.
      schema: {type: string, maxLength: 256}
    attention:
      name: attention
      in: query
      description: >-
        Only stores that need attention: of stores, those that are offline, report a trouble or have a late day; of
        days, those with a day that is late, incomplete or differs; of a roll-out, those that lack the version.
      schema: {enum: ['true'], type: string}
    cursor:
      name: cursor
      in: query
      required: false
      schema:
        type: string
        description: '`next` of the page before.'
        pattern: ^[0-9]+$
        maxLength: 18
        default: '0'
    idInPath:
      name: id
      in: path
      required: true
      schema: {type: integer, minimum: 1, format: int64}
    key:
      name: Idempotency-Key
      in: header
      description: >-
        For a week, the same call by the same user with this key gets the first answer again, marked by
        `Idempotent-Replayed: true`. Another call gets `key_reused`. If the first one still runs, was broken off or
        failed with 5xx: `outcome_unknown`. After a 4xx the key is free again. Where a call has a card number, a PIN, a
        password or personal data, no answer is kept: a repeat gets `already_done`.
      schema: {type: string, maxLength: 64}
    storeCursor:
      name: cursor
      in: query
      description: '`next` of the page before.'
      schema: {type: string, format: store-code}
    monthInPath:
      name: month
      in: path
      required: true
      description: As 2026-12.
      schema: {type: string, format: month}
    billInPath:
      name: bill
      in: path
      required: true
      schema: {type: integer, minimum: 0, format: int64}
    rowLimit:
      name: limit
      in: query
      schema: {type: integer, minimum: 1, maximum: 1000, default: 100}
    activityLimit:
      name: limit
      in: query
      schema: {type: integer, minimum: 1, maximum: 100, default: 100}
    activityCursor:
      name: cursor
      in: query
      schema:
        type: string
        description: '`next` of the page before.'
        maxLength: 78
        pattern: ^(0|[1-9][0-9]{0,17}(_-?[0-9]{1,18}){3})$
        x-hint: [须为上一页返回的 next, must be `next` of the page before]
        default: '0'
