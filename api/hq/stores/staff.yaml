# Stores' employees, and the log of their acts.
paths:
  /v1/stores/{store}/staff:
    get:
      operationId: listStaff
      tags: [Stores]
      summary: List a store's employees
      x-rights: [stores]
      x-flags: [regional]
      x-statement: list_staff
      parameters: [{$ref: '#/components/parameters/storeInPath'}]
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/EmployeeList'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}
    post:
      operationId: addStaff
      tags: [Stores]
      summary: Add an employee, or enable a disabled one again
      description: >-
        The employee has no PIN yet. A user who may not approve makes a proposal, and only for a store that they see.
        Errors: `staff_exists`, `staff_full`, `staff_proposals_full`, `no_approver`.
      x-title: [添加员工, Add an employee]
      x-rights: [stores, add_staff]
      x-flags: [regional]
      x-handler: call_add_staff
      x-arguments: {action: add}
      parameters: [{$ref: '#/components/parameters/storeInPath'}, {$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [reason, staff, name, rights]
              properties:
                reason: {$ref: '#/components/schemas/Reason'}
                staff: {$ref: '#/components/schemas/EmployeeNumber'}
                name: {$ref: '#/components/schemas/EmployeeName'}
                rights: {$ref: '#/components/schemas/EmployeeRights'}
              additionalProperties: false
      responses:
        '201': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Employee'}}}}
        '202':
          description: 'Nothing has changed yet: another user must approve.'
          content: {application/json: {schema: {$ref: '#/components/schemas/Proposal'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/stores/{store}/staff/{staff}/settings:
    post:
      operationId: setStaff
      tags: [Stores]
      summary: Change an employee's name or rights
      description: >-
        An employee who gains `manage` loses their PIN, and needs a code. Errors: `no_such_staff`, `staff_disabled`.
      x-title: [修改员工, Change an employee]
      x-rights: [stores, approve]
      x-handler: call_change_staff
      x-arguments: {action: set}
      parameters:
        - {$ref: '#/components/parameters/storeInPath'}
        - {$ref: '#/components/parameters/staffInPath'}
        - {$ref: '#/components/parameters/key'}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [reason]
              properties:
                reason: {$ref: '#/components/schemas/Reason'}
                name: {$ref: '#/components/schemas/EmployeeName'}
                rights: {$ref: '#/components/schemas/EmployeeRights'}
              additionalProperties: false
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Employee'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/stores/{store}/staff/{staff}/disable:
    post:
      operationId: disableStaff
      tags: [Stores]
      summary: Disable an employee
      description: 'Their session ends when the store gets the change. Error: `no_such_staff`.'
      x-title: [停用员工, Disable an employee]
      x-rights: [stores, approve]
      x-flags: [unverified]
      x-handler: call_change_staff
      x-arguments: {action: disable}
      parameters:
        - {$ref: '#/components/parameters/storeInPath'}
        - {$ref: '#/components/parameters/staffInPath'}
        - {$ref: '#/components/parameters/key'}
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
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Employee'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/stores/{store}/staff/{staff}/code:
    post:
      operationId: issueStaffCode
      tags: [Stores]
      summary: Make a manager's code, which pairs a browser and sets the PIN
      description: >-
        It works once, for 7 days, and only on the store's present host. Errors: `no_such_staff`, `staff_disabled`,
        `not_a_manager`.
      x-title: [生成店长码, Make a manager’s code]
      x-rights: [stores, approve]
      x-flags: [restore]
      x-handler: call_issue_staff_code
      x-arguments: {action: code}
      parameters:
        - {$ref: '#/components/parameters/storeInPath'}
        - {$ref: '#/components/parameters/staffInPath'}
        - {$ref: '#/components/parameters/key'}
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
        '201': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Employee'}}}}
        '202':
          description: Another user must approve. Then make this call again within a day.
          content: {application/json: {schema: {$ref: '#/components/schemas/Proposal'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/manager-codes:
    post:
      operationId: issueManagerCodes
      tags: [Stores]
      summary: Make a code for the first manager of each hosted store
      description: >-
        After a restore of HQ's machine, their devices must pair again. A store without a manager gets one. Error:
        `no_hosted_stores`.
      x-title: [批量生成云端门店的店长码, Make the codes of the hosted stores’ managers]
      x-rights: [stores, approve]
      x-handler: call_issue_manager_codes
      parameters: [{$ref: '#/components/parameters/key'}]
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
        '201': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/ManagerCodes'}}}}
        '202':
          description: Another user must approve. Then make this call again within a day.
          content: {application/json: {schema: {$ref: '#/components/schemas/Proposal'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/stores/{store}/till-code:
    post:
      operationId: issueTillCode
      tags: [Stores]
      summary: Make a code that pairs a till
      description: >-
        The till sends it to `POST /v1/pair` of the store's agent. It works once, for an hour, and only on the store's
        present host. It ends the store's earlier code. Error: `store_takes_no_till`.
      x-title: [生成收银机配对码, Make a till’s pairing code]
      x-rights: [stores, approve]
      x-handler: call_issue_till_code
      parameters: [{$ref: '#/components/parameters/storeInPath'}, {$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [reason, lane]
              properties:
                reason: {$ref: '#/components/schemas/Reason'}
                lane: {type: integer, minimum: 1, maximum: 100, description: Pairing ends this lane's earlier token.}
                label: {type: string, minLength: 1, maxLength: 64, x-max-bytes: 64}
                manager: {type: boolean, default: false, description: This and the next two are as in the till API.}
                numbers: {type: string, enum: [unique, daily], default: unique}
                prices: {type: string, enum: [till, chain], default: till}
              additionalProperties: false
      responses:
        '201': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/TillCode'}}}}
        '202':
          description: Another user must approve. Then make this call again within a day.
          content: {application/json: {schema: {$ref: '#/components/schemas/Proposal'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/staff-events:
    get:
      operationId: listStaffEvents
      tags: [Reports]
      summary: List sign-ins and sensitive acts at counters and reception pages, newest first
      x-rights: [stores]
      x-flags: [regional]
      x-statement: list_staff_events
      x-answer: page
      parameters:
        - name: from
          in: query
          schema: {type: string, format: date, description: 'A business day. Default: two weeks before `to` or today.'}
        - {name: to, in: query, schema: {type: string, format: date}}
        - {$ref: '#/components/parameters/reportStore'}
        - {$ref: '#/components/parameters/reportRegion'}
        - name: staff
          in: query
          schema:
            type: string
            minLength: 1
            maxLength: 12
            description: The number of the actor, approver or colleague.
        - name: kind
          in: query
          schema:
            type: string
            enum: [signed_in, pin_wrong, pin_locked, pin_refused, pin_set, code_used, code_wrong, approved,
              pairing_begun, lane_paired, lane_revoked, drawer_opened, drawer_counted, draft_taken, draft_discarded,
              order_cleared, printer_set, slip_discarded, reception_paired, reception_used]
        - {$ref: '#/components/parameters/limit'}
        - {$ref: '#/components/parameters/cursor'}
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/StaffEventList'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

components:
  parameters:
    staffInPath:
      name: staff
      in: path
      required: true
      schema: {$ref: '#/components/schemas/EmployeeNumber'}

  schemas:
    Employee:
      type: object
      required: [store, staff, name, rights, state]
      properties:
        store: {type: string}
        staff: {type: string, pattern: '^[0-9]{1,12}$', description: The employee's number in the store.}
        name: {type: string}
        rights: {type: array, items: {enum: [sell, top_up, refund, change_price, stock, manage]}}
        state: {enum: [enabled, disabled]}
        code: {type: string, description: Only in the answer that issues it.}
        expires_at: {type: string, description: Of the code.}

    ManagerCodes:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/StoreManager'}}

    TillCode:
      type: object
      required: [store, lane, code, expires_at]
      properties:
        store: {type: string}
        lane: {type: integer}
        code: {type: string}
        expires_at: {type: string, format: date-time}
        counter_url: {type: string, description: Where a hosted store serves its API.}

    EmployeeList:
      type: object
      required: [items]
      properties:
        as_of: {type: string}
        next: {type: 'null'}
        items: {type: array, items: {$ref: '#/components/schemas/Employee'}}
        proposed:
          type: array
          description: New employees that wait for approval, or that were not added in the last seven days.
          items:
            type: object
            required: [id, staff, name, rights, state]
            properties:
              id: {type: integer, description: Of the proposal.}
              staff: {type: string}
              name: {type: string}
              rights: {$ref: '#/components/schemas/EmployeeRights'}
              state: {type: string, enum: [waiting, approved, rejected, expired]}
              decided_reason: {type: [string, 'null']}
              why: {type: [string, 'null'], description: Why an approved one was not added. See Outcome.}

    StaffEvent:
      type: object
      required: [at, store, kind, times, received_at]
      properties:
        at: {type: string, format: date-time, description: By the host's clock.}
        store: {type: string}
        lane: {type: [integer, 'null']}
        kind: {type: string, description: As the parameter `kind`. A newer host may send others.}
        times:
          type: integer
          description: 'Above 1 in a flood: it includes later events of this kind and these employees.'
        staff: {type: [string, 'null']}
        staff_name: {type: [string, 'null']}
        approved_by: {type: [string, 'null']}
        approved_by_name: {type: [string, 'null']}
        colleague: {type: [string, 'null'], description: "Whose PIN or draft it is, if not the actor's."}
        colleague_name: {type: [string, 'null']}
        detail:
          type: [string, 'null']
          description: The approved call, the draft's order number, the printer or the device.
        address: {type: [string, 'null'], description: The caller's IP address.}
        received_at: {type: string, format: date-time}

    StaffEventList:
      type: object
      required: [items, next, as_of]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/StaffEvent'}}
        next: {type: [string, 'null']}
        as_of: {type: string, format: date-time}

    EmployeeRights:
      type: array
      maxItems: 12
      items: {type: string, enum: [sell, top_up, refund, change_price, stock, manage]}
