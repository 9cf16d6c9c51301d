# Pairing tills and browsers.
paths:
  /v1/pair:
    post:
      operationId: pair
      tags: [Tills]
      summary: Turn a pairing code into a token
      description: The token is shown only once. It replaces the lane's old token.
      security: []
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/PairRequest'}
            examples: {code: {summary: A code, value: {code: JIXLRZG4}}}
      responses:
        '201':
          description: The lane's token.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema:
                type: object
                required: [lane]
                properties:
                  lane: {$ref: '#/components/schemas/Lane'}
                  token:
                    type: string
                    description: "For `Authorization: Bearer`. A counter's lane gets a cookie instead."
              examples:
                paired: {summary: Paired, value: {lane: 3, token: asXBzSRtP-yHc1LBjwjxOFCD-S_SORLZRPM-jPPzm9Y}}
        '400': {$ref: '#/components/responses/BadBody'}
        '401':
          description: The code is unknown, used or expired.
          headers:
            Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}
            WWW-Authenticate: {$ref: '#/components/headers/WWW-Authenticate'}
          content:
            application/json:
              schema:
                oneOf:
                  - {$ref: '#/components/schemas/ErrorUnauthorized'}
                  - {$ref: '#/components/schemas/ErrorCodeUsed'}
                  - {$ref: '#/components/schemas/ErrorCodeExpired'}
              examples:
                unauthorized: {$ref: '#/components/examples/unauthorized'}
                code_used: {$ref: '#/components/examples/code_used'}
                code_expired: {$ref: '#/components/examples/code_expired'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '503': {$ref: '#/components/responses/DiskFull'}

  /v1/lanes/pair:
    post:
      operationId: createPairingCode
      tags: [Tills]
      summary: A pairing code for a lane
      description: >-
        Valid for one pairing within ten minutes, which makes the lane's old token invalid. If the store listens on its
        network, the answer has its address there and the fingerprint of its certificate: a till must compare the
        fingerprint, or pin the key, before it sends anything.
      security: [{admin: []}, {counter: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/PairingCodeRequest'}
            examples: {lane: {summary: For lane 3, value: {lane: 3, label: left till, manager: true}}}
      responses:
        '201':
          description: The code.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema:
                type: object
                required: [code, lane, numbers, manager, expires_at]
                properties:
                  code: {type: string}
                  lane: {$ref: '#/components/schemas/Lane'}
                  for: {enum: [counter, online], description: "Absent: the lane is a till's."}
                  numbers:
                    enum: [unique, daily]
                    description: "`daily`: the till's order numbers start anew each business day."
                  manager: {type: boolean, description: Whether the till is a manager's.}
                  prices: {enum: [till, chain]}
                  expires_at: {$ref: '#/components/schemas/Time'}
                  https:
                    type: string
                    pattern: ^https://
                    description: >-
                      The address for tills on the store's network; absent if the agent does not listen there.
                  tls_fingerprint:
                    type: string
                    pattern: ^[0-9a-f]{2}(:[0-9a-f]{2}){31}$
                    description: SHA-256 of the certificate there.
                  tls_pin:
                    type: string
                    pattern: ^sha256//[A-Za-z0-9+/]{43}=$
                    description: SHA-256 of its public key, as curl's --pinnedpubkey takes it.
              examples:
                code:
                  summary: A code
                  value:
                    code: JIXLRZG4
                    lane: 3
                    numbers: unique
                    manager: false
                    expires_at: '2026-11-22T13:50:13.924+08:00'
                network:
                  summary: A code of a store that listens on its network
                  value:
                    code: JIXLRZG4
                    lane: 3
                    numbers: unique
                    manager: false
                    expires_at: '2026-11-22T13:50:13.924+08:00'
                    https: https://192.168.1.5:7312
                    tls_fingerprint:
                      8c:3b:ff:13:58:76:c6:0f:a7:1e:d7:b8:92:34:b8:02:f0:cd:a9:f4:81:1a:b9:1d:99:60:c1:d7:95:0c:2e:00
                    tls_pin: sha256//0fyeWuxzTsVyn0lpyKxQPFv1ykpWBqpZVNRN0aB5uYY=
        '400': {$ref: '#/components/responses/BadBody'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '503': {$ref: '#/components/responses/DiskFull'}

  /v1/lanes:
    get:
      operationId: listLanes
      tags: [Tills]
      summary: The lanes that have a token
      security: [{admin: []}, {counter: []}]
      responses:
        '200':
          description: By number.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema:
                type: object
                required: [lanes]
                properties:
                  lanes:
                    type: array
                    items:
                      type: object
                      required: [lane, label, numbers, manager]
                      properties:
                        lane: {$ref: '#/components/schemas/Lane'}
                        label: {type: string, description: The label given with the pairing code; may be empty.}
                        numbers:
                          enum: [unique, daily]
                          description: '`daily`: its order numbers start anew each business day.'
                        manager:
                          type: boolean
                          description: >-
                            Whether it may close a business day before it ends, and refund more onto a card than a
                            top-up may bring.
                        prices: {enum: [till, chain]}
                        last_address:
                          type: string
                          description: The IP address of its last call. Absent if the agent has started since.
                        last_seen: {$ref: '#/components/schemas/Time'}
                        for: {enum: [counter, online], description: "Absent: the lane is a till's."}
              examples:
                lanes:
                  summary: Two tills
                  value:
                    lanes:
                      - {lane: 1, label: '', numbers: unique, manager: true}
                      - {lane: 3, label: left till, numbers: unique, manager: false}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/RateLimited'}

  /v1/lanes/{lane}:
    delete:
      operationId: revokeLane
      tags: [Tills]
      summary: Revoke a lane's token and its pairing code
      description: >-
        Takes effect at once, on every connection, and for ever: the till must be paired again. The reason goes to the
        agent's log.
      security: [{admin: []}, {counter: []}]
      parameters:
        - name: lane
          in: path
          required: true
          description: The lane's number.
          schema: {type: integer, minimum: 1, maximum: 9999}
          example: 3
      requestBody:
        required: false
        content:
          application/json:
            schema: {$ref: '#/components/schemas/RevokeRequest'}
            examples: {stolen: {summary: A stolen till, value: {reason: stolen}}}
      responses:
        '200':
          description: It is revoked.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema:
                type: object
                required: [lane, state]
                properties:
                  lane: {$ref: '#/components/schemas/Lane'}
                  state: {const: revoked}
              examples: {revoked: {summary: Lane 3, value: {lane: 3, state: revoked}}}
        '400': {$ref: '#/components/responses/BadOptionalBody'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404':
          description: The lane has neither a token nor a pairing code.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ErrorNotFound'}
              examples: {not_found: {$ref: '#/components/examples/not_found'}}
        '413': {$ref: '#/components/responses/TooLarge'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '503': {$ref: '#/components/responses/DiskFull'}

components:
  schemas:
    PairRequest:
      type: object
      required: [code]
      properties:
        code:
          type: string
          minLength: 1
          maxLength: 12
          pattern: ^[!-~]+$
          description: A host's code of 8 characters, or HQ's code of 12 for a manager or a till; upper or lower case.
        pin:
          $ref: '#/components/schemas/StaffPin'
          description: "With a manager's code: the manager's new PIN. The manager is then signed in."
        label:
          type: string
          minLength: 1
          maxLength: 64
          description: "With a manager's code: a name for the new lane."
      additionalProperties: false

    RevokeRequest:
      type: object
      properties:
        reason: {type: string, minLength: 1, maxLength: 200, description: For the log; no control characters.}
        approval: {$ref: '#/components/schemas/Approval'}
      additionalProperties: false

    PairingCodeRequest:
      type: object
      required: [lane]
      properties:
        lane: {type: integer, minimum: 1, maximum: 9999}
        label:
          type: string
          minLength: 1
          maxLength: 64
          description: 'For display: "left till". Absent: a lane that is paired already keeps what it has.'
        numbers:
          enum: [unique, daily]
          description: >-
            `daily`: the till's order numbers start anew each business day. Absent: a lane that is paired already keeps
            what it has, and a new one is `unique`.
        manager:
          type: boolean
          description: >-
            Whether the lane may pay back top-ups and other stores' sales, change cards, close a business day before it
            ends, and refund more onto a card than a top-up may bring. Absent: a lane that is paired already keeps what
            it has, and a new one may not.
        prices:
          enum: [till, chain]
          description: >-
            Who prices a sale that has only an `amount`. `chain`: the rules do, as one line without an article. Absent:
            a lane that is paired already keeps what it has, and a new one is `till`.
        for:
          enum: [till, counter, online]
          description: >-
            `counter`: a browser. A manager at a counter pairs only these, and may leave `lane` out. `online`:
            `trib-crm`, only in the store `ONLINE`; see the security scheme `lane`.
        approval: {$ref: '#/components/schemas/Approval'}
      additionalProperties: false

    ErrorCodeUsed:
      type: object
      description: This manager's code has been used. Ask HQ for a new one.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, trace_id]
          properties:
            type: {const: authentication_error}
            code: {const: code_used}
            param: {type: string}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            trace_id: {$ref: '#/components/schemas/TraceId'}

    ErrorCodeExpired:
      type: object
      description: This manager's code has expired. Ask HQ for a new one.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, trace_id]
          properties:
            type: {const: authentication_error}
            code: {const: code_expired}
            param: {type: string}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            trace_id: {$ref: '#/components/schemas/TraceId'}

  examples:
    code_used:
      summary: This manager's code has been used. Ask HQ for a new one.
      value:
        error:
          type: authentication_error
          code: code_used
          message: {zh: 这个店长码已经用过。请总部重新生成。, en: This manager's code has been used. Ask HQ for a new one.}
          retryable: false
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    code_expired:
      summary: This manager's code has expired. Ask HQ for a new one.
      value:
        error:
          type: authentication_error
          code: code_expired
          message: {zh: 这个店长码已过期。请总部重新生成。, en: This manager's code has expired. Ask HQ for a new one.}
          retryable: false
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
