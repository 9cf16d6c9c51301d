# Printing, the printers, and the slips that wait for them.
paths:
  /v1/print:
    post:
      operationId: print
      tags: [Counter]
      summary: Print an image on the host's printer, or open its cash drawer
      description: >-
        The agent sends an ESC/POS raster and a cut to the lane's printer, or else the store's, and answers when that
        has taken them, within a minute. The body may have up to 2 MiB. With eight jobs waiting, the answer
        is `rate_limited`. The call writes no entry, and printing twice gives two copies.
      security: [{counter: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                width:
                  type: integer
                  enum: [384, 576]
                  description: In dots, for paper of 58 or 80 mm. Required with `image`.
                image:
                  type: string
                  minLength: 1
                  maxLength: 1536000
                  description: >-
                    1 to 16,000 rows of `width` / 8 bytes, from the top, in Base64. A byte's highest bit is its left
                    dot, and 1 is black. Required unless the call is about the drawer.
                drawer_for:
                  type: array
                  maxItems: 16
                  items: {$ref: '#/components/schemas/Txn'}
                  description: >-
                    The receipt's entries. The drawer opens if one of them has moved cash at this lane in the last two
                    minutes, and the drawer has not opened for it yet.
                drawer: {type: boolean, description: Open the drawer in any case. It needs the right `manage`.}
                drawer_to_count:
                  type: boolean
                  description: >-
                    Open the drawer to count it. The right `sell` is enough once before the lane's shift opens, and once
                    during that shift. Otherwise it needs `manage`.
                approval: {$ref: '#/components/schemas/Approval'}
              additionalProperties: false
            examples:
              example:
                summary: One black row
                value:
                  width: 384
                  image: ////////////////////////////////////////////////////////////////
                  drawer_for: ['0101-1-16']
              drawer: {summary: Open the drawer, value: {drawer: true}}
      responses:
        '200':
          description: The printer has taken the job.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema: {type: object, required: [sent], properties: {sent: {const: true}}}
              examples: {example: {summary: Sent, value: {sent: true}}}
        '400': {$ref: '#/components/responses/BadBody'}
        '401': {$ref: '#/components/responses/NoEmployee'}
        '403': {$ref: '#/components/responses/NoRight'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '422':
          description: No printer is set.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ErrorNoPrinter'}
              examples: {no_printer: {$ref: '#/components/examples/no_printer'}}
        '429': {$ref: '#/components/responses/RateLimited'}
        '503':
          description: The printer is off, or takes no data. The job is dropped; a part of it may have been printed.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ErrorPrinterUnavailable'}
              examples: {printer_unavailable: {$ref: '#/components/examples/printer_unavailable'}}

  /v1/printer:
    get:
      operationId: getPrinter
      tags: [Counter]
      summary: The addresses of the host's printers
      description: The store's is the one that a manager has set, or else `printer` of the configuration.
      security: [{counter: []}]
      responses:
        '200':
          description: The printers that the host uses.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Printers'}
              examples:
                example:
                  summary: On the network
                  value: {address: '192.168.1.20:9100', lane_address: '', bar_address: '192.168.1.21:9100'}
        '401': {$ref: '#/components/responses/NoEmployee'}
        '429': {$ref: '#/components/responses/RateLimited'}
    put:
      operationId: setPrinter
      tags: [Counter]
      summary: Set the address of one of the host's printers
      description: It needs the right `manage`. Slips that wait go to the new address. A hosted store refuses it.
      security: [{counter: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [address]
              properties:
                address:
                  type: string
                  maxLength: 64
                  description: >-
                    An IP address with a port from 9100 to 9109. Empty: the bar uses each lane's printer, a lane the
                    store's, and the store `printer` of the configuration.
                for:
                  type: string
                  enum: [store, lane, bar]
                  description: Without it, the store's printer is set. The lane is the caller's.
                approval: {$ref: '#/components/schemas/Approval'}
              additionalProperties: false
            examples: {example: {summary: On the network, value: {address: '192.168.1.20:9100'}}}
      responses:
        '200':
          description: The printers that the host uses.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Printers'}
              examples:
                example:
                  summary: On the network
                  value: {address: '192.168.1.20:9100', lane_address: '', bar_address: '192.168.1.21:9100'}
        '400': {$ref: '#/components/responses/BadBody'}
        '401': {$ref: '#/components/responses/NoEmployee'}
        '403': {$ref: '#/components/responses/NoRight'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '503': {$ref: '#/components/responses/DiskFull'}

  /v1/slips/{name}:
    put:
      operationId: saveSlip
      tags: [Counter]
      summary: Have the host keep a slip until it is printed
      description: >-
        The answer does not wait for the printer. The host tries every three seconds, also after a restart, and
        `GET /v1/session` lists the slips whose printer has failed. A name that the host knows changes nothing, so the
        call can be repeated. The host keeps the names and `data` of up to 3,000 slips for seven days.
        It keeps them after `no_printer` and `printer_unavailable` too. No slip waits longer than that. With `bar`, the
        call needs one of the rights `sell`, `top_up`, `refund` and `manage`. The body may have up to 2 MiB.
      security: [{counter: []}]
      parameters:
        - {name: name, in: path, required: true, schema: {$ref: '#/components/schemas/OrderNo'}, example: C7K2M9QX}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [title]
              properties:
                title: {type: string, minLength: 1, maxLength: 100, description: What the cashier sees while it waits.}
                bar: {type: boolean, description: "It goes to the bar's printer, if there is one."}
                width: {type: integer, enum: [384, 576], description: Required with `image`.}
                image:
                  type: string
                  minLength: 1
                  maxLength: 1536000
                  description: As for `POST /v1/print`. Required without `data`.
                data: {type: object, description: "The page's own, with the limits of a draft's data."}
                approval: {$ref: '#/components/schemas/Approval'}
              additionalProperties: false
            examples:
              example:
                summary: One black row
                value:
                  title: Bar slip 016
                  bar: true
                  width: 384
                  image: ////////////////////////////////////////////////////////////////
                  data: {note: no peanuts}
      responses:
        '200':
          description: The slip is on disk.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Slip'}
              examples: {example: {summary: A bar's slip, value: {waiting: true, data: {note: no peanuts}}}}
        '400': {$ref: '#/components/responses/BadBody'}
        '401': {$ref: '#/components/responses/NoEmployee'}
        '403': {$ref: '#/components/responses/NoRight'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '422':
          description: No printer is set.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ErrorNoPrinter'}
              examples: {no_printer: {$ref: '#/components/examples/no_printer'}}
        '429': {$ref: '#/components/responses/RateLimited'}
        '503':
          description: 200 slips or 32 MiB wait already, or the disk is full.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema:
                oneOf:
                  - {$ref: '#/components/schemas/ErrorPrinterUnavailable'}
                  - {$ref: '#/components/schemas/ErrorDiskLow'}
              examples:
                printer_unavailable: {$ref: '#/components/examples/printer_unavailable'}
                disk_low: {$ref: '#/components/examples/disk_low'}
    get:
      operationId: getSlip
      tags: [Counter]
      summary: Read a slip's data, to print it again
      description: It needs a right to serve customers. An unknown name is no error, because most sales have no slip.
      security: [{counter: []}]
      parameters:
        - {name: name, in: path, required: true, schema: {$ref: '#/components/schemas/OrderNo'}, example: C7K2M9QX}
      responses:
        '200':
          description: What the host has of the slip.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Slip'}
              examples: {example: {summary: A bar's slip, value: {waiting: false, data: {note: no peanuts}}}}
        '401': {$ref: '#/components/responses/NoEmployee'}
        '403': {$ref: '#/components/responses/NoRight'}
        '429': {$ref: '#/components/responses/RateLimited'}
    delete:
      operationId: discardSlip
      tags: [Counter]
      summary: Stop a slip from waiting
      description: It needs a right to serve customers. The slip's data stays.
      security: [{counter: []}]
      parameters:
        - {name: name, in: path, required: true, schema: {$ref: '#/components/schemas/OrderNo'}, example: C7K2M9QX}
      responses:
        '200':
          description: The slip does not wait.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Slip'}
              examples: {example: {summary: A bar's slip, value: {waiting: false, data: {note: no peanuts}}}}
        '401': {$ref: '#/components/responses/NoEmployee'}
        '403': {$ref: '#/components/responses/NoRight'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '503': {$ref: '#/components/responses/DiskFull'}

components:
  schemas:
    Printers:
      type: object
      description: An address is empty if that place has no printer of its own.
      required: [address, lane_address, bar_address]
      properties:
        address: {type: string, description: The store's.}
        lane_address: {type: string, description: That of the caller's lane.}
        bar_address: {type: string}

    Slip:
      type: object
      required: [waiting]
      properties:
        waiting: {type: boolean, description: No printer has taken it yet.}
        data: {type: object}

    ErrorNoPrinter:
      type: object
      description: The host has no printer. A manager can set one under Settings.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, trace_id]
          properties:
            type: {const: refused}
            code: {const: no_printer}
            param: {type: string}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            trace_id: {$ref: '#/components/schemas/TraceId'}

    ErrorPrinterUnavailable:
      type: object
      description: The printer does not answer. No order is affected. Check its power, paper and cable, and print again.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, trace_id]
          properties:
            type: {const: unavailable_error}
            code: {const: printer_unavailable}
            param: {type: string}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: true}
            trace_id: {$ref: '#/components/schemas/TraceId'}

  examples:
    no_printer:
      summary: The host has no printer. A manager can set one under Settings.
      value:
        error:
          type: refused
          code: no_printer
          message: {zh: 主机没有设置打印机。请店长在“设置”中添加。, en: The host has no printer. A manager can set one under Settings.}
          retryable: false
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    printer_unavailable:
      summary: The printer does not answer. No order is affected. Check its power, paper and cable, and print again.
      value:
        error:
          type: unavailable_error
          code: printer_unavailable
          message:
            zh: 打印机没有响应，订单不受影响。请检查电源、纸卷和连线后补打。
            en: The printer does not answer. No order is affected. Check its power, paper and cable, and print again.
          retryable: true
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
