# Replacing, revoking and releasing a store's host.
paths:
  /v1/stores/{store}/incarnations:
    get:
      operationId: listIncarnations
      tags: [Stores]
      summary: List the hosts that a store has had
      x-rights: [stores]
      x-flags: [regional]
      x-handler: call_list_incarnations
      parameters: [{$ref: '#/components/parameters/storeInPath'}]
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/IncarnationList'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/stores/{store}/replace:
    post:
      operationId: replaceHost
      tags: [Stores]
      summary: Stop a store's host, and make a code for a new one
      x-title: [更换主机, Replace a host]
      x-rights: [stores, approve]
      x-flags: [unverified, restore]
      x-handler: call_replace_store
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
                'yes': {type: boolean, description: Even if the host was online a minute ago.}
                release:
                  type: boolean
                  description: Release its value at once. Refused with `needs_approval` where that needs dual approval.
                give_up_queued: {type: boolean, description: Even if that host has unpaid queued orders.}
                stolen: {type: boolean, description: Also revoke the old host.}
                hosted: {$ref: '#/components/schemas/Hosted'}
              additionalProperties: false
      responses:
        '201': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Replaced'}}}}
        '202':
          description: >-
            A proposal: another user must approve. Then make this call again within a day. With `stolen`, the old host
            is revoked already. Or, with `stolen` while the books are unverified: HQ has only stored the revocation.
          content:
            application/json:
              schema: {oneOf: [{$ref: '#/components/schemas/Proposal'}, {$ref: '#/components/schemas/Stored'}]}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/stores/{store}/revoke:
    post:
      operationId: revokeHost
      tags: [Stores]
      summary: Shut a host out for ever
      x-title: [吊销主机, Revoke a host]
      x-rights: [stores, approve]
      x-flags: [unverified]
      x-handler: call_revoke_store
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
                'yes': {type: boolean, description: Even if the host was online a minute ago.}
                release:
                  type: boolean
                  description: Release its value at once. Refused with `needs_approval` where that needs dual approval.
                incarnation: {type: integer, minimum: 1, description: An incarnation of the store., maximum: 1023}
              additionalProperties: false
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Stranded'}}}}
        '202':
          description: The books are unverified, so HQ has only stored the command.
          content: {application/json: {schema: {$ref: '#/components/schemas/Stored'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/stores/{store}/accept:
    post:
      operationId: acceptHost
      tags: [Stores]
      summary: Let a host that was stopped as a clone go on
      x-title: [认可克隆主机, Accept a cloned host]
      x-rights: [stores, approve]
      x-handler: call_accept_host
      parameters: [{$ref: '#/components/parameters/storeInPath'}, {$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [reason, host]
              properties:
                reason: {$ref: '#/components/schemas/Reason'}
                host:
                  type: string
                  description: As `tribctl doctor` names it on that host.
                  minLength: 1
                  maxLength: 48
                  pattern: ^[!-~]+$
              additionalProperties: false
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Stranded'}}}}
        '202':
          description: Another user must approve. Then make this call again within a day.
          content: {application/json: {schema: {$ref: '#/components/schemas/Proposal'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/stores/{store}/release:
    post:
      operationId: releaseValue
      tags: [Stores]
      summary: Release what old hosts held
      x-title: [释放余额, Release frozen value]
      x-rights: [stores, propose]
      x-handler: call_release_store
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
                incarnation: {type: integer, minimum: 1, description: An incarnation of the store., maximum: 1023}
              additionalProperties: false
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Stranded'}}}}
        '202':
          description: 'Nothing has changed yet: another user must approve.'
          content: {application/json: {schema: {$ref: '#/components/schemas/Proposal'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/stores/{store}/close:
    post:
      operationId: closeStore
      tags: [Stores]
      summary: Close a store permanently
      x-title: [闭店, Close a store]
      x-rights: [stores, approve]
      x-handler: call_close_store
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
                'yes': {type: boolean, description: Even if the host was online a minute ago.}
                release:
                  type: boolean
                  description: Release its value at once. Refused with `needs_approval` where that needs dual approval.
                give_up_queued: {type: boolean, description: Even if that host has unpaid queued orders.}
                home: {type: string, description: The new home store of its cards., format: store-code}
              additionalProperties: false
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Stranded'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

components:
  schemas:
    Incarnation:
      type: object
      required: [store, incarnation, state, booked_seq, last_seen, fenced_at, held, points, accounts]
      properties:
        store: {type: string}
        incarnation: {type: integer}
        state: {type: string, enum: [active, ending, ended, revoked]}
        booked_seq: {type: integer}
        last_seen: {type: [string, 'null'], format: date-time}
        fenced_at: {type: [string, 'null'], format: date-time}
        held: {type: integer, description: In fen.}
        points: {type: integer}
        accounts: {type: integer}

    IncarnationList:
      type: object
      required: [items, as_of]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/Incarnation'}}
        as_of: {type: string, format: date-time}

    Replaced:
      type: object
      required: [store, last_seen, stranded, points, accounts, released]
      properties:
        store: {type: string}
        counter_url: {type: string, description: 'Of a hosted store, which gets no enrolment code.'}
        name: {type: string, description: The store's.}
        manager: {type: string, description: 'The name of the first manager, if that gets a code.'}
        manager_staff: {type: string}
        manager_code: {type: string}
        manager_code_ends: {type: string, format: date-time}
        last_seen: {type: [string, 'null'], format: date-time}
        stranded: {type: integer, description: In fen.}
        points: {type: integer}
        accounts: {type: integer}
        queued_count:
          type: integer
          description: The queued orders that are lost with the host, if it has reported any.
        queued_amount: {type: integer}
        released: {type: boolean}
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

    Stranded:
      type: object
      required: [store, last_seen, stranded, points, accounts, released]
      properties:
        store: {type: string}
        last_seen: {type: [string, 'null'], format: date-time}
        stranded: {type: integer, description: In fen.}
        points: {type: integer}
        accounts: {type: integer}
        queued_count:
          type: integer
          description: The queued orders that are lost with the host, if it has reported any.
        queued_amount: {type: integer}
        released: {type: boolean}
        home_store: {type: string}
