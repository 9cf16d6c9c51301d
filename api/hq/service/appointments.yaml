# Calendars and appointments.
paths:
  /v1/crm/calendars/{store}:
    get:
      operationId: showCalendar
      tags: [CRM]
      summary: A store's services, resources and hours
      description: 400 `no_such_store`.
      x-rights: [rules]
      x-crm-statement: show_calendar
      parameters: [{name: store, in: path, required: true, schema: {type: string, format: store-code}}]
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                required: [calendar, conflicts]
                properties:
                  calendar: {$ref: '#/components/schemas/Calendar'}
                  conflicts:
                    type: array
                    items: {$ref: '#/components/schemas/Appointment'}
                    description: The future appointments that do not fit. They stay booked, and name no account.
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}
    post:
      operationId: saveCalendar
      tags: [CRM]
      summary: Replace a store's calendar
      description: >-
        No appointment is cancelled. 400 `no_such_store`, `no_such_tier`. 409 `resource_replaced`, `resource_overlaps`.
      x-title: [修改预约设置, Change a store’s calendar]
      x-rights: [rules, propose]
      x-crm-handler: call_save_calendar
      parameters:
        - {name: store, in: path, required: true, schema: {type: string, format: store-code}}
        - {$ref: '#/components/parameters/key'}
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/Calendar'}}}}
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                required: [calendar, conflicts]
                properties:
                  calendar: {$ref: '#/components/schemas/Calendar'}
                  conflicts:
                    type: array
                    items: {$ref: '#/components/schemas/Appointment'}
                    description: The future appointments that do not fit. They stay booked, and name no account.
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/appointments:
    get:
      operationId: listAppointments
      tags: [CRM]
      summary: The appointments of a store's day, or of a member
      description: Give `store`, with `day` unless that is today; or `account`, for the member's latest 1,000.
      x-title: [查看预约, List appointments]
      x-rights: [cards]
      x-flags: [logged]
      x-crm-handler: call_list_appointments
      parameters:
        - {name: store, in: query, schema: {type: string, format: store}}
        - {name: day, in: query, schema: {type: string, format: date}}
        - {name: account, in: query, schema: {type: string, format: account}}
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                required: [items]
                properties:
                  items: {type: array, items: {$ref: '#/components/schemas/Appointment'}}
                  resources:
                    type: array
                    items: {type: string}
                    description: 'With `store`: the names in its calendar.'
                  services:
                    type: array
                    items: {type: string}
                    description: 'With `store`: the names in its calendar.'
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/accounts/{account}/bookings:
    post:
      operationId: bookAppointment
      tags: [CRM]
      summary: Book an appointment for a member
      description: >-
        The limits of online booking do not apply. 404 `no_such_member`. 400 `no_such_service`, `bad_time`,
        `time_passed`, `too_far_ahead`. 409 `time_not_free`, `already_booked`.
      x-title: [为会员预约, Book an appointment]
      x-rights: [change_cards]
      x-flags: [private]
      x-crm-statement: book_appointment
      parameters: [{$ref: '#/components/parameters/accountInPath'}, {$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [store, service, day, time]
              properties:
                store: {type: string, format: store-code}
                service: {type: string, minLength: 1, maxLength: 60}
                day: {type: string, format: date}
                time:
                  type: string
                  minLength: 1
                  maxLength: 60
                  description: Such as `10:00`, in the chain's time zone.
                resource: {type: string, minLength: 1, maxLength: 60}
              additionalProperties: false
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Appointment'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/walk-in-bookings:
    post:
      operationId: bookWalkIn
      tags: [CRM]
      summary: Book an appointment for a customer who is no member
      description: >-
        400 `no_such_service`, `bad_time`, `time_passed`, `too_far_ahead`. 409 `time_not_free`, `walk_in_booked`.
      x-title: [为散客预约, Book for a walk-in]
      x-rights: [change_cards]
      x-flags: [private]
      x-crm-handler: call_book_walk_in
      parameters: [{$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [store, service, day, time, note]
              properties:
                store: {type: string, format: store-code}
                service: {type: string, minLength: 1, maxLength: 60}
                day: {type: string, format: date}
                time:
                  type: string
                  minLength: 1
                  maxLength: 60
                  description: Such as `10:00`, in the chain's time zone.
                resource: {type: string, minLength: 1, maxLength: 60}
                note:
                  type: string
                  minLength: 1
                  maxLength: 60
                  description: The name, and then the phone number. It is stored encrypted, until 30 days after the end.
              additionalProperties: false
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Appointment'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/time-off:
    post:
      operationId: addTimeOff
      tags: [CRM]
      summary: Keep an employee or room from being booked
      description: >-
        It lasts from `time` (00:00) of `day` to `until` (24:00) of `last_day` (`day`). Mark it `cancelled` to take it
        back. 400 `no_such_resource`, `bad_time`, `ends_before_start`, `time_passed`, `too_far_ahead`. 409
        `time_off_overlaps`, whose message lists the first 20 appointments in the way.
      x-title: [登记休假, Enter time off]
      x-rights: [change_cards]
      x-flags: [private]
      x-crm-handler: call_add_time_off
      parameters: [{$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [store, resource, day]
              properties:
                store: {type: string, format: store-code}
                day: {type: string, format: date}
                time:
                  type: string
                  minLength: 1
                  maxLength: 60
                  description: Such as `10:00`, in the chain's time zone.
                last_day: {type: string, format: date}
                until: {type: string, minLength: 1, maxLength: 60}
                resource: {type: string, minLength: 1, maxLength: 60}
                note:
                  type: string
                  minLength: 1
                  maxLength: 60
                  description: The reason. It is stored encrypted, until 30 days after the end.
              additionalProperties: false
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Appointment'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/appointments/{id}/mark:
    post:
      operationId: markAppointment
      tags: [CRM]
      summary: Mark an appointment, correct its mark, or cancel it
      description: 409 `appointment_cancelled`, `too_early_to_mark`, `is_time_off`.
      x-title: [登记预约状态, Mark an appointment]
      x-rights: [change_cards]
      x-flags: [private]
      x-crm-handler: call_mark_appointment
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, minLength: 1, maxLength: 64}}
        - {$ref: '#/components/parameters/key'}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [state]
              properties: {state: {type: string, enum: [booked, arrived, cancelled, no_show]}}
              additionalProperties: false
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Appointment'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/crm/accounts/{account}/lift-flag:
    post:
      operationId: liftNoShowFlag
      tags: [CRM]
      summary: Let a member book online again
      description: It closes the flag's follow-up. Without a flag it changes nothing.
      x-title: [解除爽约标记, Lift a no-show flag]
      x-rights: [change_cards]
      x-crm-statement: lift_flag
      parameters: [{$ref: '#/components/parameters/accountInPath'}, {$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content: {application/json: {schema: {type: object, properties: {}, additionalProperties: false}}}
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                required: [account, has_no_show_flag]
                properties:
                  account: {type: string}
                  has_no_show_flag: {type: boolean}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

components:
  schemas:
    Calendar:
      type: object
      required: [services, resources, hours]
      properties:
        services:
          type: array
          items:
            type: object
            required: [name, minutes]
            properties:
              name: {$ref: '#/components/schemas/CalendarName'}
              minutes: {type: integer, minimum: 5, maximum: 720}
              name_en: {type: string, minLength: 1, maxLength: 60, x-max-bytes: 60}
              sku: {type: string, minLength: 1, maxLength: 64, x-max-bytes: 64}
              resources: {type: array, items: {$ref: '#/components/schemas/CalendarName'}, minItems: 1, maxItems: 50}
            additionalProperties: false
          maxItems: 50
        resources: {type: array, items: {$ref: '#/components/schemas/CalendarName'}, maxItems: 50}
        hours: {$ref: '#/components/schemas/CalendarWeek'}
        resource_details:
          type: array
          items:
            type: object
            required: [name]
            properties:
              name: {$ref: '#/components/schemas/CalendarName'}
              seats: {type: integer, minimum: 1, maximum: 100}
              hours: {$ref: '#/components/schemas/CalendarWeek'}
            additionalProperties: false
          maxItems: 50
        closed: {type: array, items: {type: string, format: date}, maxItems: 365}
        days_ahead: {type: integer, minimum: 1, maximum: 365}
        tier_days_ahead:
          type: object
          additionalProperties: {type: integer, minimum: 1, maximum: 365}
          x-checked-by: check_calendar
        renamed:
          type: object
          required: [from, to]
          properties:
            from: {$ref: '#/components/schemas/CalendarName'}
            to: {$ref: '#/components/schemas/CalendarName'}
          additionalProperties: false
          description: 'Only in a request: this resource keeps its appointments under its new name.'
      additionalProperties: false
      description: docs/guides/cashier/appointments.md describes each field.

    CalendarName:
      type: string
      minLength: 1
      maxLength: 60
      x-max-bytes: 60
      pattern: ^[^ ](.*[^ ])?$
      x-hint: [首尾不能有空格, must not have blanks around it]
      description: Of a service or a resource. The pages' forms drop the blanks around a value.
      examples: [Haircut]

    CalendarWeek:
      type: object
      properties:
        mon: {$ref: '#/components/schemas/CalendarHours'}
        tue: {$ref: '#/components/schemas/CalendarHours'}
        wed: {$ref: '#/components/schemas/CalendarHours'}
        thu: {$ref: '#/components/schemas/CalendarHours'}
        fri: {$ref: '#/components/schemas/CalendarHours'}
        sat: {$ref: '#/components/schemas/CalendarHours'}
        sun: {$ref: '#/components/schemas/CalendarHours'}
      additionalProperties: false

    CalendarHours:
      type: array
      items:
        type: string
        minLength: 1
        maxLength: 11
        pattern: ^([01][0-9]|2[0-3]):[0-5][0-9]-(([01][0-9]|2[0-3]):[0-5][0-9]|24:00)$
        x-hint: ['须为时段，如 09:00-18:00', 'must be like 09:00-18:00']
        examples: ['09:00-18:00']
      maxItems: 6
