# Upgrades of stores and relays, by rings.
paths:
  /v1/fleet:
    get:
      operationId: showFleet
      tags: [Stores]
      summary: Show the rings with their targets
      description: Only rings that have hosts are listed.
      x-rights: [stores]
      x-handler: call_show_fleet
      responses:
        '200': {description: The answer., content: {application/json: {schema: {$ref: '#/components/schemas/Fleet'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/fleet/hosts:
    get:
      operationId: listHosts
      tags: [Stores]
      summary: List the stores and relays with their versions
      description: Relays come first, and then the stores by their codes.
      x-rights: [stores]
      x-statement: list_hosts
      x-answer: page
      parameters:
        - {name: ring, in: query, required: false, schema: {type: integer, minimum: 0, maximum: 9}}
        - {name: state, in: query, required: false, schema: {$ref: '#/components/schemas/FleetState'}}
        - {$ref: '#/components/parameters/cursor'}
        - {$ref: '#/components/parameters/limit'}
      responses:
        '200':
          description: The answer.
          content:
            application/json:
              schema:
                type: object
                required: [items, next, as_of]
                properties:
                  items: {type: array, items: {$ref: '#/components/schemas/FleetHost'}}
                  next: {type: [string, 'null']}
                  as_of: {type: string, format: date-time}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/fleet/move:
    post:
      operationId: moveHosts
      tags: [Stores]
      summary: Move stores and relays into a ring
      description: Needs approval if the ring has a target, or if one is proposed. Its own error is 409 `no_such_host`.
      x-title: [调整升级批次, Move hosts into a ring]
      x-rights: [stores, propose]
      x-handler: call_move_hosts
      parameters: [{$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [ring, reason]
              properties:
                ring: {type: integer, minimum: 0, maximum: 9}
                stores:
                  type: array
                  items: {type: string, minLength: 1, maxLength: 16, pattern: '^[A-Za-z0-9_.-]+$'}
                  maxItems: 5000
                relays:
                  type: array
                  items: {type: integer, minimum: 1, format: int32}
                  description: The numbers of their regions.
                  maxItems: 256
                reason: {$ref: '#/components/schemas/Reason'}
              additionalProperties: false
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                required: [ring, hosts]
                properties:
                  ring: {type: integer, minimum: 0, maximum: 9}
                  hosts: {type: integer}
        '202':
          description: 'Nothing has changed yet: another user must approve.'
          content: {application/json: {schema: {$ref: '#/components/schemas/Proposal'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/fleet/upgrade:
    post:
      operationId: startUpgrade
      tags: [Stores]
      summary: Upgrade the hosts of a ring
      description: Its own errors are 409 `version_malformed`, `version_above_hq` and `ring_empty`.
      x-title: [升级门店和中继, Upgrade a ring]
      x-rights: [stores, propose]
      x-handler: call_start_upgrade
      parameters: [{$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [ring, version, reason]
              properties:
                ring: {type: integer, minimum: 0, maximum: 9}
                version: {type: string, description: MAJOR.MINOR.PATCH, minLength: 1, maxLength: 64}
                reason: {$ref: '#/components/schemas/Reason'}
              additionalProperties: false
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                required: [ring, target]
                properties:
                  ring: {type: integer, minimum: 0, maximum: 9}
                  target: {type: string}
        '202':
          description: 'Nothing has changed yet: another user must approve.'
          content: {application/json: {schema: {$ref: '#/components/schemas/Proposal'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/fleet/stop:
    post:
      operationId: stopUpgrade
      tags: [Stores]
      summary: Stop the upgrade in all rings
      description: Needs no approval. Waiting proposals of upgrades end.
      x-title: [停止升级, Stop the upgrade]
      x-rights: [stores, propose]
      x-flags: [unverified]
      x-handler: call_stop_upgrade
      parameters: [{$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties: {reason: {$ref: '#/components/schemas/Reason'}}
              additionalProperties: false
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema: {type: object, required: [stopped_rings], properties: {stopped_rings: {type: integer}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

components:
  schemas:
    Fleet:
      type: object
      required: [hq_version, stop, rings]
      properties:
        hq_version: {type: string}
        stop:
          description: Why the last upgrade was stopped; null if it was not.
          type: [object, 'null']
          required: [at, cause]
          properties:
            at: {type: string, format: date-time}
            cause: {type: string, enum: [failure, user, restore]}
            host: {type: string}
            version: {type: string}
            failure: {type: string}
            user: {type: string}
            reason: {type: string}
        rings:
          type: array
          items:
            type: object
            required: [ring, target, hosts, upgraded, failed]
            properties:
              ring: {type: integer, minimum: 0, maximum: 9}
              target: {type: [string, 'null']}
              hosts: {type: integer}
              upgraded: {type: integer}
              failed: {type: integer, description: Hosts in the states `failed` and `retrying`.}

    FleetHost:
      type: object
      required: [host, ring, version, target, state, failure, failed_version, last_seen]
      properties:
        host: {type: string, description: "A store's code, or `relay-` and a region's number."}
        ring: {type: integer, minimum: 0, maximum: 9}
        version: {type: [string, 'null']}
        target: {type: [string, 'null']}
        state: {$ref: '#/components/schemas/FleetState'}
        failure: {type: [string, 'null'], description: Such as `crashed` or `not_in_repository`.}
        failed_version: {type: [string, 'null']}
        last_seen: {type: [string, 'null'], format: date-time}

    FleetState:
      type: string
      enum: [unknown, idle, manual, pending, scheduled, requested, trial, upgraded, retrying, failed]
