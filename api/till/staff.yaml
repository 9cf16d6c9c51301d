# Employees' sign-in and PINs.
paths:
  /v1/session:
    get:
      operationId: getSession
      tags: [Counter]
      summary: The store, its staff, and who is signed in
      description: It needs no sign-in.
      security: [{counter: []}]
      responses:
        '200':
          description: The session
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Session'}
              examples:
                example:
                  summary: The session
                  value:
                    store: '0101'
                    name: {zh: 西湖店, en: West Lake}
                    phone: null
                    allows_top_ups: true
                    lane: 101
                    idle_s: 900
                    employee: {staff: '12', name: 王芳, rights: [sell, top_up], has_pin: true}
                    staff: [{staff: '12', name: 王芳, rights: [sell, top_up], has_pin: true}]
        '401': {$ref: '#/components/responses/NoEmployee'}
        '403': {$ref: '#/components/responses/NoRight'}
        '429': {$ref: '#/components/responses/RateLimited'}
    post:
      operationId: signIn
      tags: [Counter]
      summary: Sign an employee in
      description: >-
        They replace whoever was signed in at this lane. Five wrong PINs in a row lock the PIN for 30 minutes.
      security: [{counter: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [staff, pin]
              properties:
                staff: {$ref: '#/components/schemas/StaffNo'}
                pin: {$ref: '#/components/schemas/StaffPin'}
              additionalProperties: false
            examples: {example: {summary: Sign an employee in, value: {staff: '12', pin: '480913'}}}
      responses:
        '201':
          description: The session
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Session'}
              examples:
                example:
                  summary: The session
                  value:
                    store: '0101'
                    name: {zh: 西湖店, en: West Lake}
                    phone: null
                    allows_top_ups: true
                    lane: 101
                    idle_s: 900
                    employee: {staff: '12', name: 王芳, rights: [sell, top_up], has_pin: true}
                    staff: [{staff: '12', name: 王芳, rights: [sell, top_up], has_pin: true}]
        '400': {$ref: '#/components/responses/BadBody'}
        '401': {$ref: '#/components/responses/NoEmployee'}
        '403': {$ref: '#/components/responses/NoRight'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '503': {$ref: '#/components/responses/DiskFull'}
    delete:
      operationId: signOut
      tags: [Counter]
      summary: Sign out
      description: The browser stays paired.
      security: [{counter: []}]
      responses:
        '200':
          description: The session
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Session'}
              examples:
                example:
                  summary: The session
                  value:
                    store: '0101'
                    name: {zh: 西湖店, en: West Lake}
                    phone: null
                    allows_top_ups: true
                    lane: 101
                    idle_s: 900
                    employee: null
                    staff: [{staff: '12', name: 王芳, rights: [sell, top_up], has_pin: true}]
        '401': {$ref: '#/components/responses/NoEmployee'}
        '403': {$ref: '#/components/responses/NoRight'}
        '429': {$ref: '#/components/responses/RateLimited'}

  /v1/staff/{no}/pin:
    put:
      operationId: setStaffPin
      tags: [Counter]
      summary: Set an employee's PIN
      description: >-
        It needs `old_pin`, or else the right `manage`. The PIN of an employee who has `manage` always needs `old_pin`.
      security: [{counter: []}]
      parameters:
        - {name: 'no', in: path, required: true, schema: {$ref: '#/components/schemas/StaffNo'}, example: '12'}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [pin]
              properties:
                pin: {$ref: '#/components/schemas/StaffPin'}
                old_pin: {$ref: '#/components/schemas/StaffPin'}
                approval: {$ref: '#/components/schemas/Approval'}
              additionalProperties: false
            examples: {example: {summary: Set an employee's PIN, value: {pin: '480913'}}}
      responses:
        '200':
          description: The session
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Session'}
              examples:
                example:
                  summary: The session
                  value:
                    store: '0101'
                    name: {zh: 西湖店, en: West Lake}
                    phone: null
                    allows_top_ups: true
                    lane: 101
                    idle_s: 900
                    employee: {staff: '12', name: 王芳, rights: [sell, top_up], has_pin: true}
                    staff: [{staff: '12', name: 王芳, rights: [sell, top_up], has_pin: true}]
        '400': {$ref: '#/components/responses/BadBody'}
        '401': {$ref: '#/components/responses/NoEmployee'}
        '403': {$ref: '#/components/responses/NoRight'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '503': {$ref: '#/components/responses/DiskFull'}

components:
  schemas:
    Employee:
      type: object
      required: [staff, name, rights, has_pin]
      properties:
        staff: {$ref: '#/components/schemas/StaffNo'}
        name: {type: string}
        rights: {type: array, items: {$ref: '#/components/schemas/Right'}}
        has_pin: {type: boolean}

    Session:
      type: object
      required: [store, name, phone, allows_top_ups, lane, idle_s, employee, staff]
      properties:
        store: {$ref: '#/components/schemas/StoreCode'}
        name: {$ref: '#/components/schemas/Message'}
        phone: {type: [string, 'null']}
        allows_top_ups:
          type: boolean
          description: 'False: HQ has forbidden top-ups and the sale of packages in this store.'
        is_hosted:
          type: boolean
          description: The browser reaches the agent through the Internet, so it cannot sell without that.
        lane: {$ref: '#/components/schemas/Lane'}
        idle_s:
          type: integer
          description: >-
            The employee is signed out after so many seconds without a request. A request with `Trib-Console: refresh`
            does not count.
        shift:
          oneOf: [{$ref: '#/components/schemas/Shift'}, {type: 'null'}]
          description: The lane's open shift; null if it has none, or nobody is signed in.
        last_shift:
          $ref: '#/components/schemas/Shift'
          description: The lane's last closed shift, if somebody is signed in.
        closed_day:
          $ref: '#/components/schemas/Day'
          description: Today, if it was closed early. Entries then belong to the next day.
        has_bar_printer: {type: boolean, description: 'Whether the bar has its own printer, if somebody is signed in.'}
        waiting_slips:
          type: array
          description: The store's slips whose printer has failed, oldest first, if somebody is signed in.
          items:
            type: object
            required: [name, title, printer]
            properties:
              name: {type: string}
              title: {type: string}
              printer: {type: string, description: 'Its address. Empty: none is set.'}
        employee: {oneOf: [{$ref: '#/components/schemas/Employee'}, {type: 'null'}], description: Who is signed in.}
        staff: {type: array, items: {$ref: '#/components/schemas/Employee'}}
