# Stores: enrolling, moving and configuring them.
paths:
  /v1/stores:
    get:
      operationId: listStores
      tags: [Stores]
      summary: List the stores
      x-rights: [stores]
      x-flags: [regional]
      x-handler: call_list_stores
      parameters:
        - name: with
          in: query
          description: Adds the fields that the console shows.
          schema: {type: string, enum: [today]}
        - {$ref: '#/components/parameters/storeSearch'}
        - {$ref: '#/components/parameters/attention'}
        - name: region
          in: query
          description: Only the stores of this region.
          schema: {type: integer, minimum: 1, format: int32}
        - {$ref: '#/components/parameters/reportStore'}
        - {$ref: '#/components/parameters/storeCursor'}
        - {$ref: '#/components/parameters/limit'}
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/StoreList'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/store-names:
    get:
      operationId: listStoreNames
      tags: [Cards]
      summary: List what the stores are called, and which of them are not heard
      x-rights: []
      x-flags: [regional]
      x-statement: list_store_names
      parameters:
        - {name: with, in: query, schema: {type: string, enum: [entities]}}
        - {$ref: '#/components/parameters/storeSearch'}
        - name: stores
          in: query
          description: Only these codes, with commas.
          schema: {type: array, maxItems: 1000, items: {type: string, format: store-code}}
          explode: false
        - {$ref: '#/components/parameters/storeCursor'}
        - {$ref: '#/components/parameters/limit'}
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/StoreNames'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/stores/{store}:
    get:
      operationId: getStore
      tags: [Stores]
      summary: Show a store
      x-rights: [stores]
      x-flags: [regional]
      x-handler: call_show_store
      parameters: [{$ref: '#/components/parameters/storeInPath'}]
      responses:
        '200': {description: The answer., content: {application/json: {schema: {$ref: '#/components/schemas/Store'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/stores/{store}/enroll:
    post:
      operationId: enrollStore
      tags: [Stores]
      summary: Make a code with which a store joins
      x-title: [生成门店入网码, Issue a store’s enrolment code]
      x-rights: [stores, approve]
      x-flags: [setup]
      x-handler: call_enroll_store
      parameters:
        - {name: store, in: path, required: true, schema: {$ref: '#/components/schemas/NewStoreCode'}}
        - {$ref: '#/components/parameters/key'}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [reason, region]
              properties:
                reason: {$ref: '#/components/schemas/Reason'}
                region: {type: integer, minimum: 1, format: int32}
                entity: {$ref: '#/components/schemas/StoreEntity'}
                name: {$ref: '#/components/schemas/StoreName'}
                name_en: {$ref: '#/components/schemas/StoreEnglishName'}
                phone: {$ref: '#/components/schemas/StorePhone'}
                time_zone: {$ref: '#/components/schemas/StoreTimeZone'}
                cutoff_min:
                  type: integer
                  minimum: 0
                  maximum: 1439
                  description: Minutes after midnight at which the business day begins.
                hosted: {$ref: '#/components/schemas/Hosted'}
              additionalProperties: false
      responses:
        '201': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/StoreCode'}}}}
        '202':
          description: Another user must approve. Then make this call again within a day.
          content: {application/json: {schema: {$ref: '#/components/schemas/Proposal'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/enrollments:
    post:
      operationId: enrollStores
      tags: [Stores]
      summary: Make the tokens and managers' codes for a list of stores
      description: >-
        Stores that have enrolled stay as they are. The others get a new token and manager's code, and their earlier
        ones end. One approval covers exactly this list and these `days`. Errors: `store_listed_twice`,
        `unknown_time_zone`, `entity_is_fixed`, `staff_is_no_manager`, `relay_not_enrolled`, `relay_not_advertised`,
        `region_full`, `chain_full`, `list_outdated`.
      x-title: [批量生成门店入网令牌, Issue the tokens of a list of stores]
      x-rights: [stores, approve]
      x-flags: [list]
      x-handler: call_enroll_stores
      parameters: [{$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [reason, stores]
              properties:
                reason: {$ref: '#/components/schemas/Reason'}
                days: {type: integer, minimum: 1, maximum: 30, default: 7}
                hosted: {$ref: '#/components/schemas/Hosted'}
                stores: {type: array, minItems: 1, maxItems: 1000, items: {$ref: '#/components/schemas/ListedStore'}}
              additionalProperties: false
      responses:
        '200':
          description: All stores have enrolled already.
          content: {application/json: {schema: {$ref: '#/components/schemas/StoreTokens'}}}
        '201': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/StoreTokens'}}}}
        '202':
          description: Another user must approve. Then make this call again within a day.
          content: {application/json: {schema: {$ref: '#/components/schemas/Proposal'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/stores/{store}/settings:
    post:
      operationId: setStore
      tags: [Stores]
      summary: Change a store's name, address or hours, when its business day begins, or whether it takes top-ups
      x-title: [修改门店设置, Edit a store]
      x-rights: [stores, approve]
      x-handler: call_set_store
      parameters: [{$ref: '#/components/parameters/storeInPath'}, {$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [reason]
              properties:
                reason: {$ref: '#/components/schemas/Reason'}
                name: {$ref: '#/components/schemas/StoreName'}
                name_en: {$ref: '#/components/schemas/StoreEnglishName'}
                phone: {$ref: '#/components/schemas/StorePhone'}
                address: {type: string, maxLength: 100, description: 'For members. Empty: none.'}
                city: {type: string, maxLength: 30, description: 'For members, and for the link to a map. Empty: none.'}
                hours:
                  type: array
                  maxItems: 14
                  items: {type: integer, minimum: 0, maximum: 2879}
                  description: >-
                    14 numbers: the opening and the closing minute after local midnight, for each day from Monday to
                    Sunday. An opening is below 1440, and its closing is at most 1440 minutes later. If they are equal,
                    the store is closed on that day. Empty: unknown.
                time_zone: {$ref: '#/components/schemas/StoreTimeZone'}
                cutoff_min:
                  type: integer
                  minimum: 0
                  maximum: 1439
                  description: Minutes after midnight at which the business day begins.
                allows_top_ups:
                  type: boolean
                  description: 'False: no lane of the store takes top-ups or sells packages.'
                entity: {type: string, minLength: 1, maxLength: 64, description: Always refused with `entity_is_fixed`.}
              additionalProperties: false
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Store'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/stores/{store}/move:
    post:
      operationId: moveStore
      tags: [Stores]
      summary: Move a store to another region
      x-title: [调整门店的区域, Move a store]
      x-rights: [stores, approve]
      x-handler: call_move_store
      parameters: [{$ref: '#/components/parameters/storeInPath'}, {$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [reason, region]
              properties:
                reason: {$ref: '#/components/schemas/Reason'}
                region: {type: integer, minimum: 1, format: int32}
              additionalProperties: false
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Store'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/stores/{store}/remove:
    post:
      operationId: removeStore
      tags: [Stores]
      summary: Remove a store that never had a host
      x-title: [删除门店, Remove a store]
      x-rights: [stores, approve]
      x-handler: call_remove_store
      parameters: [{$ref: '#/components/parameters/storeInPath'}, {$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [reason]
              properties: {reason: {$ref: '#/components/schemas/Reason'}}
              additionalProperties: false
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Removed'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

components:
  schemas:
    StoreNames:
      type: object
      required: [items, next, as_of]
      properties:
        entities:
          type: array
          items: {type: string}
          description: Those of the stores, except HQ. Empty without `with`.
        as_of: {type: string}
        next: {type: [string, 'null']}
        regions:
          type: array
          items: {type: object, required: [region, name], properties: {region: {type: integer}, name: {type: string}}}
        items:
          type: array
          items:
            type: object
            required: [store, name, offline_since]
            properties:
              store: {type: string}
              name: {type: object, properties: {zh: {type: string}, en: {type: string}}}
              offline_since: {type: [string, 'null']}

    Removed:
      type: object
      required: [store, state]
      properties:
        store: {type: string}
        state: {type: string}

    Store:
      type: object
      required: [store, node, region, entity, state, incarnation, stored_seq, relayed_seq, booked_seq, lag, down_seq,
        down_applied, rules_version, software, last_seen, time_zone, cutoff_min, allows_top_ups, mode, trouble,
        mode_since, disk_free_mib, clock_offset_ms, commit_ms, health_at, refused_for_value, refused_for_pin,
        offline_min, off_min]
      properties:
        store: {type: string}
        name: {$ref: '#/components/schemas/Text'}
        region_name: {type: string, description: This and the next five come only with `with=today`.}
        offline_relay: {anyOf: [{$ref: '#/components/schemas/OfflineRelay'}, {type: 'null'}]}
        today: {$ref: '#/components/schemas/StoreToday'}
        liability: {type: integer, description: What customers still have of the value that it sold.}
        days_late: {type: integer}
        last_day_closed: {type: [string, 'null'], format: date}
        node: {type: integer}
        region: {type: integer}
        entity: {type: string}
        state: {type: string}
        incarnation: {type: [integer, 'null']}
        stored_seq: {type: integer}
        relayed_seq: {type: integer}
        booked_seq: {type: integer}
        lag: {type: integer}
        down_seq: {type: integer}
        down_applied: {type: integer}
        rules_version: {type: integer}
        software: {type: string}
        last_seen: {type: [string, 'null'], format: date-time}
        time_zone: {type: string}
        cutoff_min: {type: integer}
        allows_top_ups: {type: boolean}
        phone: {type: [string, 'null']}
        address: {type: [string, 'null']}
        city: {type: [string, 'null']}
        hours: {type: [array, 'null'], items: {type: integer}, description: As in `setStore`.}
        hosted_state:
          type: string
          enum: [starting, ready, stopped, failed]
          description: 'Only a hosted store has this and the next two. `stopped`: its host was revoked.'
        hosted_cause: {type: string, enum: [enrolment, service, certificate, not_running], description: Of `failed`.}
        counter_url: {type: string}
        mode: {type: [string, 'null']}
        trouble: {type: [string, 'null']}
        mode_since: {type: [string, 'null'], format: date-time}
        disk_free_mib: {type: [integer, 'null']}
        clock_offset_ms: {type: [integer, 'null']}
        commit_ms: {type: [integer, 'null']}
        refused_for_value:
          type: [integer, 'null']
          description: >-
            Sales refused as `insufficient_here`. This and the next three cover the seven days before `health_at`.
        refused_for_pin: {type: [integer, 'null'], description: Sales refused as `pin_unavailable`.}
        queued_count:
          type: [integer, 'null']
          description: Unpaid queued orders, as the host has last reported them.
        queued_amount: {type: [integer, 'null'], description: 'Their sum, in fen.'}
        queued_refused_count: {type: [integer, 'null'], description: How many of them wait for a manager.}
        offline_min: {type: [integer, 'null'], description: How long the agent ran without reaching HQ.}
        off_min: {type: [integer, 'null'], description: How long the agent did not run.}
        health_at: {type: [string, 'null'], format: date-time}

    StoreTokens:
      type: object
      required: [items]
      properties:
        install_command:
          type: string
          description: Installs the package on a new machine. Only if HQ serves the repository.
        items:
          type: array
          items:
            type: object
            required: [store, state]
            properties:
              store: {type: string}
              name: {type: string}
              state: {type: string, description: Only a store that is `new` has the further fields.}
              token: {type: string}
              expires_at: {type: string, format: date-time}
              relay_endpoint: {type: string}
              counter_url: {type: string, description: 'Of a hosted store, in place of `token`.'}
              manager: {type: string}
              manager_staff: {type: string}
              manager_code: {type: string}

    StoreCode:
      type: object
      required: [store]
      properties:
        store: {type: string}
        counter_url: {type: string, description: 'Of a hosted store, which gets no enrolment code.'}
        name: {type: string, description: The store's.}
        manager: {type: string, description: 'The name of the first manager, if that gets a code.'}
        manager_staff: {type: string}
        manager_code: {type: string}
        manager_code_ends: {type: string, format: date-time}
        code: {type: string}
        expires_at: {type: string, format: date-time}
        command: {type: string}
        relay_endpoint: {type: string}
        relay_key: {type: string}
        install_command:
          type: string
          description: Installs the package on a new machine. Only if HQ serves the repository.
        token:
          type: string
          description: The code, the endpoint and its key in one text, for `trib-store enroll TOKEN`.

    StoreList:
      type: object
      required: [items, as_of]
      properties:
        next: {type: [string, 'null'], description: The cursor of the next page.}
        total:
          type: integer
          description: The stores on all pages. Only the first page has this field and the following five.
        hosting:
          type: object
          description: Whether stores can be hosted.
          required: [state, store_count, max_count]
          properties:
            state: {type: string, enum: ['on', 'off', unresolved]}
            region: {type: integer, description: Of the relay on HQ's machine.}
            store_count: {type: integer}
            max_count: {type: integer}
        entities:
          type: array
          items: {type: string}
          description: 'The legal entities of all stores, whatever the filters.'
        total_sales: {type: integer, description: "With `with=today`: today's sales of the stores on all pages."}
        total_offline: {type: integer, description: 'With `with=today`: how many of them are offline or fenced.'}
        offline_relays:
          type: array
          items: {$ref: '#/components/schemas/OfflineRelay'}
          description: With `with=today`; whatever the filters.
        items: {type: array, items: {$ref: '#/components/schemas/Store'}}
        as_of: {type: string, format: date-time}
