# Regions and their relays.
paths:
  /v1/regions:
    get:
      operationId: listRegions
      tags: [Stores]
      summary: List the regions
      x-rights: [stores]
      x-flags: [regional]
      x-handler: call_list_regions
      x-arguments: {region: null}
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/RegionList'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/regions/{region}:
    get:
      operationId: getRegion
      tags: [Stores]
      summary: Show a region
      x-rights: [stores]
      x-flags: [regional]
      x-handler: call_show_region
      parameters: [{$ref: '#/components/parameters/regionInPath'}]
      responses:
        '200': {description: The answer., content: {application/json: {schema: {$ref: '#/components/schemas/Region'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/regions/{region}/settings:
    post:
      operationId: setRegion
      tags: [Stores]
      summary: Change a region's name
      x-title: [重命名区域, Rename a region]
      x-rights: [stores, approve]
      x-handler: call_set_region
      parameters: [{$ref: '#/components/parameters/regionInPath'}, {$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [reason, name]
              properties:
                reason: {$ref: '#/components/schemas/Reason'}
                name: {type: string, minLength: 1, maxLength: 64}
              additionalProperties: false
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Region'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/regions/{region}/enroll:
    post:
      operationId: enrollRegion
      tags: [Stores]
      summary: Make a code with which a relay joins
      x-title: [生成中继入网码, Issue a relay’s enrolment code]
      x-rights: [stores, approve]
      x-flags: [setup]
      x-handler: call_enroll_region
      parameters: [{$ref: '#/components/parameters/regionInPath'}, {$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [reason]
              properties:
                reason: {$ref: '#/components/schemas/Reason'}
                name: {type: string, minLength: 1, maxLength: 64}
              additionalProperties: false
      responses:
        '201': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/RelayCode'}}}}
        '202':
          description: Another user must approve. Then make this call again within a day.
          content: {application/json: {schema: {$ref: '#/components/schemas/Proposal'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/regions/{region}/replace:
    post:
      operationId: replaceRelay
      tags: [Stores]
      summary: Make a code for a relay in place of a lost one
      x-title: [更换中继, Replace a relay]
      x-rights: [stores, approve]
      x-handler: call_replace_region
      parameters: [{$ref: '#/components/parameters/regionInPath'}, {$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [reason]
              properties:
                same_machine:
                  type: boolean
                  description: The new relay is on HQ's machine too. Needed if the region has hosted stores.
                stolen:
                  type: boolean
                  description: >-
                    At once and without approval, refuse each relay that the region has had so far, and end the
                    credentials of the region's managers who have a password.
                reason: {$ref: '#/components/schemas/Reason'}
              additionalProperties: false
      responses:
        '201': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/RelayCode'}}}}
        '202':
          description: Another user must approve. Then make this call again within a day.
          content: {application/json: {schema: {$ref: '#/components/schemas/Proposal'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

components:
  parameters:
    regionInPath:
      name: region
      in: path
      required: true
      schema: {type: integer, minimum: 1, maximum: 999999}

  schemas:
    Region:
      type: object
      required: [region, name, state, stores, listen_endpoint, enroll_endpoint, software, last_seen]
      properties:
        region: {type: integer}
        name: {type: string}
        state: {type: string}
        stores: {type: integer}
        listen_endpoint: {type: string}
        enroll_endpoint: {type: string}
        software: {type: string}
        last_seen: {type: [string, 'null'], format: date-time}

    RegionList:
      type: object
      required: [items, as_of]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/Region'}}
        as_of: {type: string, format: date-time}

    RelayCode:
      type: object
      required: [region, code, expires_at, command, hq_endpoint, hq_key, token]
      properties:
        region: {type: integer}
        code: {type: string}
        expires_at: {type: string, format: date-time}
        command: {type: string}
        hq_endpoint: {type: string}
        hq_key: {type: string}
        install_command:
          type: string
          description: Installs the package on a new machine. Only if HQ serves the repository.
        token:
          type: string
          description: The code, the endpoint and its key in one text, for `trib-relay enroll TOKEN`.
