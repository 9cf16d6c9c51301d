# The agent's health, its journal, and this contract.
paths:
  /v1/health:
    get:
      operationId: getHealth
      tags: [Store]
      summary: State of the store's agent
      description: For a till's status line and for monitoring.
      security: [{lane: []}, {admin: []}, {counter: []}]
      responses:
        '200':
          description: The agent's state.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Health'}
              examples:
                online:
                  summary: Everything is booked
                  value:
                    store: '0107'
                    uplink: {state: online, since: '2026-11-22T08:02:51.408+08:00'}
                    hq: online
                    mode: normal
                    incarnation: 1
                    seq: {stored: 384, relayed: 384, booked: 384}
                    unsent: 0
                    clock: {by: host, at: '2026-11-22T08:03:10.127+08:00'}
                    clock_offset_ms: 12
                    rules_version: 7
                    down_seq: 41
                    version: '1.0.0'
                offline:
                  summary: Offline; sales go on
                  value:
                    store: '0107'
                    uplink: {state: offline, since: '2026-11-20T19:11:40.006+08:00'}
                    hq: offline
                    mode: normal
                    incarnation: 1
                    seq: {stored: 912, relayed: 384, booked: 384}
                    unsent: 528
                    clock: {by: host, at: '2026-11-22T08:03:10.127+08:00'}
                    clock_offset_ms: 12
                    rules_version: 7
                    down_seq: 41
                    version: '1.0.0'
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/RateLimited'}

  /v1/doctor:
    get:
      operationId: examine
      tags: [Store]
      summary: What the agent finds when it examines itself
      description: For `tribctl doctor`, which says what each code means and what to do about it.
      security: [{admin: []}]
      responses:
        '200':
          description: All checks, with good results too.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema:
                type: object
                required: [service, name, version, findings]
                properties:
                  service: {type: string, enum: [store]}
                  name: {type: string, description: The store's code.}
                  version: {type: string}
                  findings:
                    type: array
                    items:
                      type: object
                      required: [check, state, code]
                      properties:
                        check: {type: string, description: What was checked.}
                        state: {type: string, enum: [ok, warning, problem]}
                        code: {type: string, description: What was found.}
                      additionalProperties: {description: What was measured; names end in their units.}
              examples:
                offline:
                  summary: A store that cannot reach its relay
                  value:
                    service: store
                    name: '0107'
                    version: '1.0.0'
                    findings:
                      - check: disk
                        state: ok
                        code: disk_ok
                        free_bytes: 81604378624
                        reserve_bytes: 67108864
                        stops: sales
                        dir: /var/lib/trib-store
                      - check: link
                        state: problem
                        code: link_unreachable
                        above: relay
                        endpoint: tcp://10.1.0.4:5611
                        since_at: '2026-01-31T04:30:00.000Z'
                        refused: ''
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/RateLimited'}

  /v1/openapi.json:
    get:
      operationId: getContract
      tags: [Store]
      summary: This description
      description: Needs no token.
      security: []
      responses:
        '200':
          description: An OpenAPI 3.1 document.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content: {application/json: {schema: {type: object}}}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/RateLimited'}

  /v1/journal:
    get:
      operationId: listJournal
      tags: [Store]
      summary: The store's journal, entry by entry
      description: For `tribctl journal show`.
      security: [{admin: []}]
      parameters:
        - name: from
          in: query
          description: The first seq.
          schema: {type: integer, format: int64, minimum: 0, maximum: 4294967295, default: 1}
        - name: limit
          in: query
          description: Most entries.
          schema: {type: integer, minimum: 1, maximum: 1000, default: 100}
      responses:
        '200':
          description: Entries, oldest first.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema:
                type: object
                required: [items]
                properties: {items: {type: array, items: {$ref: '#/components/schemas/JournalItem'}}}
              examples:
                page:
                  summary: One entry
                  value:
                    items:
                      - seq: 384
                        txn: '0107-1-384'
                        kind: sale
                        at: '2026-11-22T13:40:13.918+08:00'
                        business_day: '2026-11-22'
                        order_no: S20261122-0481
                        account: cfi7eoezmdvrj2hy7ja4enx63e
                        amount: 12345
                        operator: null
                        lane: 3
                        rules_version: 7
                        down_seq: 41
                        sync_state: booked
                        head: '9ff4fb45bd927a5df076496bb470a822cf64bb5ad68ee22e9b4bd5da2ea00f92'
        '400': {$ref: '#/components/responses/BadQuery'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/RateLimited'}

  /v1/journal/verify:
    post:
      operationId: verifyJournal
      tags: [Store]
      summary: Check the journal
      description: Recomputes the whole journal's hash chain and balances while tills keep working. Has no body.
      security: [{admin: []}]
      responses:
        '200':
          description: The result.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema:
                type: object
                required: [entries, ok, differences]
                properties:
                  entries: {type: integer}
                  ok: {type: boolean}
                  differences:
                    type: array
                    items:
                      type: object
                      required: [what, where]
                      properties:
                        what: {type: string}
                        where: {type: string}
              examples: {well: {summary: No difference, value: {entries: 384, ok: true, differences: []}}}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '429': {$ref: '#/components/responses/RateLimited'}

components:
  schemas:
    Health:
      type: object
      required: [store, uplink, hq, mode, incarnation, seq, unsent, clock, clock_offset_ms, rules_version, down_seq,
        version]
      properties:
        store: {$ref: '#/components/schemas/StoreCode'}
        uplink: {$ref: '#/components/schemas/Uplink'}
        for: {const: online, description: Only if the caller is a lane for `online`.}
        hq:
          enum: [online, offline, unknown]
          description: >-
            Whether the store reaches HQ: `offline` if its own link or its relay's link to HQ is down. The store can
            then fetch no value from other stores. `unknown`: the relay's program is too old to report it.
        unreachable:
          enum: [relay, hq]
          description: 'The nearest node that the store cannot reach. Absent: it reaches both.'
        unreachable_since: {$ref: '#/components/schemas/Time', description: When the agent first noticed that.}
        business_day:
          $ref: '#/components/schemas/Day'
          description: 'To which a sale would belong now: the next one after an early close.'
        queued:
          $ref: '#/components/schemas/QueueSums'
          description: Only if the store may queue orders, or has some.
        mode: {enum: [normal, degraded, fenced]}
        history:
          enum: [awaited, fetching, complete, disproved]
          description: >-
            Only at a host that has replaced another: how far it has the store's earlier journals. While they are
            `awaited`, every order gets `order_in_progress`. An earlier host's order is answered again with the balances
            that this host knows now; they are 0 if it is offline and has never seen the card.
        why:
          type: string
          description: >-
            The most serious reason for the mode; absent in normal mode: `journal_rolled_back`, `disk_low`,
            `clock_untrusted`, `down_fork`, `relay_disagrees`, `booking_stalled`.
        whys:
          type: array
          minItems: 1
          items: {type: string}
          description: All reasons for the mode, the most serious first; absent in normal mode.
        incarnation: {type: integer}
        seq:
          type: object
          description: The last entry in the journal, and the last ones that the relay and HQ have.
          required: [stored, relayed, booked]
          properties:
            stored: {type: integer}
            relayed: {type: integer}
            booked: {type: integer}
        unsent: {type: integer, description: Entries that the relay does not have.}
        clock:
          type: object
          description: The time by which the store sells.
          required: [by, at]
          properties:
            by:
              enum: [host, relay, none]
              description: >-
                Whose clock it is: the host's own; its relay's, because the host's is wrong; or none is believed, and
                sales stop.
            at: {$ref: '#/components/schemas/Time'}
            message:
              $ref: '#/components/schemas/Message'
              description: What is wrong, and what to do; absent while the host's own clock is right.
        clock_offset_ms:
          type: [integer, 'null']
          description: "The relay's clock minus the store's, as last heard; null: not heard yet."
        rules_version: {type: integer, format: int64}
        off_sale_rev:
          type: integer
          description: >-
            Rises when the store takes an article off or on sale, or sets a price, so read the catalog again. Absent: it
            never has.
        down_seq: {type: integer, format: int64, description: Messages of HQ applied here.}
        version: {type: string}

    JournalItem:
      type: object
      required: [seq, txn, kind, at, business_day, order_no, account, amount, operator, lane, rules_version, down_seq,
        sync_state, head]
      properties:
        seq: {type: integer, format: int64}
        txn: {$ref: '#/components/schemas/Txn'}
        kind: {type: string}
        at: {$ref: '#/components/schemas/Time'}
        business_day: {$ref: '#/components/schemas/Day'}
        order_no: {type: [string, 'null']}
        order_lane:
          $ref: '#/components/schemas/Lane'
          description: 'Only if order numbers start anew each day: the till to which this one belongs.'
        order_day:
          $ref: '#/components/schemas/Day'
          description: 'Only if order numbers start anew each day: the day to which this one belongs.'
        account: {type: [string, 'null']}
        amount: {$ref: '#/components/schemas/Minor'}
        operator: {type: [string, 'null']}
        approved_by: {$ref: '#/components/schemas/StaffNo', description: Who approved the request at a counter.}
        lane: {type: integer}
        rules_version: {type: integer}
        down_seq: {type: integer}
        sync_state: {$ref: '#/components/schemas/SyncState'}
        head: {type: string, pattern: '^[0-9a-f]{64}$'}
