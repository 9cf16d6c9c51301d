# Signing in, users and their roles.
paths:
  /v1/session:
    post:
      operationId: signIn
      tags: [Users]
      summary: Sign in, for twelve hours
      description: >-
        A user with TOTP needs `code` too: 401 `code_needed`, `wrong_code`. An approver without TOTP, or with
        `totp_for_all` any such user, gets a session that can only set it up; its other calls get 403 `totp_needed`. For
        ten minutes, the session may change the user's password, TOTP and token. In the console, that needs
        `for_change`, and allows one change.
      x-title: [登录, Sign in]
      x-rights: []
      x-flags: [open, reads]
      x-handler: call_sign_in
      security: []
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                admin_token:
                  type: string
                  format: password
                  description: Only in the console, instead of all other fields.
                  minLength: 1
                  maxLength: 256
                user: {type: string, description: A user's name., minLength: 1, maxLength: 64, x-max-bytes: 64}
                code:
                  type: string
                  description: Of TOTP, or a recovery code. Each counts once.
                  minLength: 1
                  maxLength: 64
                  x-max-bytes: 64
                for_change: {type: boolean, description: The console's user wants to change a credential.}
                password:
                  type: string
                  format: password
                  description: A new one has 10 to 256 bytes.
                  minLength: 1
                  maxLength: 256
                  x-max-bytes: 256
              additionalProperties: false
              description: Either `user` and `password`, or `admin_token`.
      responses:
        '201': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Session'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}
    get:
      operationId: getSession
      tags: [Users]
      summary: Who the caller is, and their rights
      x-rights: []
      x-flags: [regional, before_totp]
      x-handler: call_show_session
      responses:
        '200': {description: The answer., content: {application/json: {schema: {$ref: '#/components/schemas/Session'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}
    delete:
      operationId: signOut
      tags: [Users]
      summary: Sign out
      x-title: [退出, Sign out]
      x-rights: []
      x-flags: [regional, reads, before_totp]
      x-handler: call_sign_out
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/Nothing'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/sessions:
    delete:
      operationId: signOutEverywhere
      tags: [Users]
      summary: End all sessions of the caller
      x-title: [退出所有设备, Sign out everywhere]
      x-rights: []
      x-flags: [regional, reads, before_totp]
      x-handler: call_sign_out_everywhere
      responses:
        '200': {description: The answer., content: {application/json: {schema: {$ref: '#/components/schemas/Nothing'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/invitation:
    post:
      operationId: acceptInvitation
      tags: [Users]
      summary: Choose a password with an invitation
      description: >-
        An invitation works once, within 72 hours. 409 `invitation_invalid`, `weak_password`; 503 `no_dictionary`.
      x-title: [凭邀请码设置密码, Accept an invitation]
      x-rights: []
      x-flags: [open, reads]
      x-handler: call_accept_invitation
      security: []
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [invitation, password]
              properties:
                invitation: {type: string, minLength: 1, maxLength: 130, x-max-bytes: 130}
                password:
                  type: string
                  format: password
                  description: A new one has 10 to 256 bytes.
                  minLength: 1
                  maxLength: 256
                  x-max-bytes: 256
              additionalProperties: false
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/User'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/users:
    get:
      operationId: listUsers
      tags: [Users]
      summary: List the users
      x-rights: [books, stores, exceptions, cards, rules]
      x-flags: [admin]
      x-handler: call_list_users
      responses:
        '200':
          description: The answer.
          content: {application/json: {schema: {$ref: '#/components/schemas/UserList'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}
    post:
      operationId: addUser
      tags: [Users]
      summary: Add a user; the default role is operations
      description: >-
        An owner manages users only in a session with TOTP, and soon after its sign-in: 403 `totp_needed`, 401
        `sign_in_too_old`. With dual approval the answer has an `invitation`. With `dual_approval = no` it has a
        `token`, and only then the request may have `days`.
      x-title: [添加用户, Add a user]
      x-rights: [users]
      x-flags: [unverified]
      x-handler: call_add_user
      parameters: [{$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [name]
              properties:
                name:
                  type: string
                  minLength: 1
                  maxLength: 64
                  x-max-bytes: 64
                  pattern: ^[^ ()]+$
                  x-hint: [不能含有空格或括号, must not have spaces or brackets]
                role:
                  type: string
                  enum: [owner, finance, operations, rule_author, support, regional_manager, store_manager, franchisee,
                    auditor]
                  default: operations
                regions:
                  type: array
                  minItems: 1
                  maxItems: 32
                  description: Of a regional manager.
                  items: {type: integer, minimum: 1, format: int32}
                store_codes:
                  type: array
                  minItems: 1
                  maxItems: 32
                  description: The stores of a store manager.
                  items: {type: string, format: store-code}
                entity: {type: string, minLength: 1, maxLength: 64, x-max-bytes: 64, description: Of a franchisee.}
                days:
                  type: integer
                  minimum: 1
                  description: How long the token lasts. Without it, 90 days.
                  maximum: 366
                reason: {$ref: '#/components/schemas/Reason'}
              additionalProperties: false
      responses:
        '201': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/User'}}}}
        '202':
          description: It waits for approval. Repeat the call afterwards.
          content: {application/json: {schema: {$ref: '#/components/schemas/Proposal'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/users/{user}/role:
    post:
      operationId: setRole
      tags: [Users]
      summary: Give a user a role; this also enables the user
      description: >-
        With dual approval, the answer has an `invitation` if the user was disabled. A user who becomes an approver
        loses their token.
      x-title: [更改角色, Change a role]
      x-rights: [users]
      x-flags: [unverified]
      x-handler: call_set_role
      parameters: [{$ref: '#/components/parameters/userInPath'}, {$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [role]
              properties:
                role:
                  type: string
                  enum: [owner, finance, operations, rule_author, support, regional_manager, store_manager, franchisee,
                    auditor]
                regions:
                  type: array
                  minItems: 1
                  maxItems: 32
                  description: Of a regional manager.
                  items: {type: integer, minimum: 1, format: int32}
                store_codes:
                  type: array
                  minItems: 1
                  maxItems: 32
                  description: The stores of a store manager.
                  items: {type: string, format: store-code}
                entity: {type: string, minLength: 1, maxLength: 64, x-max-bytes: 64, description: Of a franchisee.}
                reason: {$ref: '#/components/schemas/Reason'}
              additionalProperties: false
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/User'}}}}
        '202':
          description: It waits for approval. Repeat the call afterwards.
          content: {application/json: {schema: {$ref: '#/components/schemas/Proposal'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/users/{user}/reset:
    post:
      operationId: resetUser
      tags: [Users]
      summary: End a user's password, TOTP, token and sessions, and make an invitation
      x-title: [重置登录, Reset a sign-in]
      x-rights: [users]
      x-flags: [unverified]
      x-handler: call_reset_user
      parameters: [{$ref: '#/components/parameters/userInPath'}, {$ref: '#/components/parameters/key'}]
      requestBody:
        required: false
        content:
          application/json:
            schema:
              type: object
              properties: {reason: {$ref: '#/components/schemas/Reason'}}
              additionalProperties: false
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/User'}}}}
        '202':
          description: It waits for approval. Repeat the call afterwards.
          content: {application/json: {schema: {$ref: '#/components/schemas/Proposal'}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/users/{user}/disable:
    post:
      operationId: disableUser
      tags: [Users]
      summary: End a user's token, password and sessions
      x-title: [停用用户, Disable a user]
      x-rights: [users]
      x-flags: [unverified]
      x-handler: call_disable_user
      parameters: [{$ref: '#/components/parameters/userInPath'}, {$ref: '#/components/parameters/key'}]
      requestBody:
        required: false
        content:
          application/json:
            schema:
              type: object
              properties: {reason: {$ref: '#/components/schemas/Reason'}}
              additionalProperties: false
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/User'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/users/{user}/token:
    post:
      operationId: renewToken
      tags: [Users]
      summary: A new token; by a user who has just signed in, or with `dual_approval = no` by the administrator
      x-title: [生成个人令牌, Create a token]
      x-rights: []
      x-flags: [unverified, regional]
      x-handler: call_renew_token
      parameters: [{$ref: '#/components/parameters/userInPath'}, {$ref: '#/components/parameters/key'}]
      requestBody:
        required: false
        content:
          application/json:
            schema:
              type: object
              properties:
                days:
                  type: integer
                  minimum: 1
                  description: How long the token lasts. Without it, 90 days.
                  maximum: 366
                reason: {$ref: '#/components/schemas/Reason'}
              additionalProperties: false
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/User'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/users/{user}/password:
    post:
      operationId: setPassword
      tags: [Users]
      summary: A new password; by a user who has just signed in, or with `dual_approval = no` by the administrator
      description: >-
        409 `weak_password`; 503 `no_dictionary`. It ends the user's sessions, and the token if there was a password
        before.
      x-title: [修改密码, Change a password]
      x-rights: []
      x-flags: [unverified, regional, private]
      x-handler: call_set_password
      parameters: [{$ref: '#/components/parameters/userInPath'}, {$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [password]
              properties:
                password:
                  type: string
                  format: password
                  description: A new one has 10 to 256 bytes.
                  minLength: 1
                  maxLength: 256
                  x-max-bytes: 256
                reason: {$ref: '#/components/schemas/Reason'}
              additionalProperties: false
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/User'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/users/{user}/totp:
    post:
      operationId: beginTotp
      tags: [Users]
      summary: A new secret for one's own authenticator app; by a user who has just signed in
      x-title: [开始设置动态码, Begin to set up two-step verification]
      x-rights: []
      x-flags: [unverified, regional, private, before_totp]
      x-handler: call_begin_totp
      parameters: [{$ref: '#/components/parameters/userInPath'}, {$ref: '#/components/parameters/key'}]
      requestBody:
        required: false
        content: {application/json: {schema: {type: object, properties: {}, additionalProperties: false}}}
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/TotpSecret'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

  /v1/users/{user}/totp/confirmation:
    post:
      operationId: confirmTotp
      tags: [Users]
      summary: Turn the session's new secret on, and get recovery codes
      description: >-
        It ends the earlier secret, its recovery codes, and the user's other sessions. 409 `totp_not_begun`,
        `totp_mismatch`.
      x-title: [启用动态码, Turn on two-step verification]
      x-rights: []
      x-flags: [unverified, regional, private, before_totp]
      x-handler: call_confirm_totp
      parameters: [{$ref: '#/components/parameters/userInPath'}, {$ref: '#/components/parameters/key'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [code]
              properties:
                code:
                  type: string
                  description: The present code of the new secret.
                  minLength: 1
                  maxLength: 64
                  x-max-bytes: 64
              additionalProperties: false
      responses:
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/components/schemas/User'}}}}
        4XX: {$ref: '#/components/responses/Refused'}
        5XX: {$ref: '#/components/responses/Failed'}

components:
  parameters:
    userInPath:
      name: user
      in: path
      required: true
      schema: {type: string, description: A user's name., minLength: 1, maxLength: 64}

  schemas:
    Session:
      type: object
      required: [name, role, region, regions, rights]
      properties:
        name: {type: string}
        role: {$ref: '#/components/schemas/Text'}
        region: {type: [integer, 'null']}
        regions: {type: [array, 'null'], items: {type: integer}}
        store_codes: {type: [array, 'null'], items: {type: string}}
        entity: {type: [string, 'null']}
        rights:
          type: array
          items:
            type: string
            enum: [books, stores, exceptions, cards, rules, propose, approve, users, change_cards, add_staff]
        has_approver:
          type: boolean
          description: 'False: nobody else may approve, so what the caller proposes is done at once.'
        rules_need_approval:
          type: boolean
          description: 'False: the rules that the caller proposes are published at once.'
        console_domain: {type: string, description: 'The public name of the console, if it has one.'}
        has_crm: {type: boolean, description: 'True: trib-crm is enrolled.'}
        users_need_approval:
          type: boolean
          description: 'True: the caller manages users, and needs a permit to add or reset a user, or to change a role.'
        has_totp: {type: boolean}
        needs_totp: {type: boolean, description: 'True: this session can do nothing but set up TOTP.'}
        recovery_codes_left: {type: integer}
        token_ends: {type: [string, 'null'], format: date-time, description: Of the user's token for scripts.}
        chain: {type: string}
        time_zone: {type: string, description: The chain's time zone.}
        token:
          type: string
          description: With the header Trib-Console it comes as a cookie, which counts only beside that header.

    TotpSecret:
      type: object
      required: [secret, uri]
      properties:
        secret: {type: string, description: 'In base32, for RFC 6238 with SHA-1, six digits and 30 seconds.'}
        uri: {type: string, description: 'The same as an otpauth URI, for a QR code.'}

    User:
      type: object
      required: [name, role, regions, state, has_password, token_ends]
      properties:
        name: {type: string}
        role: {type: string}
        regions: {type: [array, 'null'], items: {type: integer}}
        store_codes: {type: [array, 'null'], items: {type: string}}
        entity: {type: [string, 'null']}
        state: {type: string, enum: [enabled, disabled]}
        has_password: {type: boolean}
        has_totp: {type: boolean}
        invitation_ends: {type: [string, 'null'], format: date-time}
        invitation: {type: string, description: 'Only in the answer that has made it, as `token` and `recovery_codes`.'}
        recovery_codes: {type: array, items: {type: string}}
        token_ends: {type: [string, 'null'], format: date-time}
        token: {type: string}

    UserList:
      type: object
      required: [items, as_of]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/User'}}
        as_of: {type: string, format: date-time}
