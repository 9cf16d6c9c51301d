# The answers that calls of several files return.
components:
  responses:
    BadBody:
      description: The request is not well formed; nothing was done.
      headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
      content:
        application/json:
          schema:
            oneOf:
              - {$ref: '#/components/schemas/ErrorBadJson'}
              - {$ref: '#/components/schemas/ErrorUnknownField'}
              - {$ref: '#/components/schemas/ErrorMissingField'}
              - {$ref: '#/components/schemas/ErrorBadValue'}
          examples:
            bad_json: {$ref: '#/components/examples/bad_json'}
            unknown_field: {$ref: '#/components/examples/unknown_field'}
            missing_field: {$ref: '#/components/examples/missing_field'}
            bad_value: {$ref: '#/components/examples/bad_value'}
    BadOptionalBody:
      description: The request is not well formed; nothing was done.
      headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
      content:
        application/json:
          schema:
            oneOf:
              - {$ref: '#/components/schemas/ErrorBadJson'}
              - {$ref: '#/components/schemas/ErrorUnknownField'}
              - {$ref: '#/components/schemas/ErrorBadValue'}
          examples:
            bad_json: {$ref: '#/components/examples/bad_json'}
            unknown_field: {$ref: '#/components/examples/unknown_field'}
            bad_value: {$ref: '#/components/examples/bad_value'}
    BadQuery:
      description: A query parameter is unknown or wrong.
      headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
      content:
        application/json:
          schema:
            oneOf: [{$ref: '#/components/schemas/ErrorUnknownField'}, {$ref: '#/components/schemas/ErrorBadValue'}]
          examples:
            unknown_field: {$ref: '#/components/examples/unknown_field'}
            bad_value: {$ref: '#/components/examples/bad_value'}
    Unauthorized:
      description: The token is missing, unknown or not allowed to make this call.
      headers:
        Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}
        WWW-Authenticate: {$ref: '#/components/headers/WWW-Authenticate'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/ErrorUnauthorized'}
          examples: {unauthorized: {$ref: '#/components/examples/unauthorized'}}
    Forbidden:
      description: The Host or Origin header is not one that the agent serves.
      content:
        application/json:
          schema: {$ref: '#/components/schemas/ErrorUnauthorized'}
          examples: {unauthorized: {$ref: '#/components/examples/unauthorized'}}
    TooLarge:
      description: The body is larger than 64 KiB.
      content:
        application/json:
          schema: {$ref: '#/components/schemas/ErrorTooLarge'}
          examples: {too_large: {$ref: '#/components/examples/too_large'}}
    RateLimited:
      description: >-
        Too many calls of this lane: the store's configuration sets how many it may make per second, 100 by default, and
        twice that in a burst. Or too many PINs, wrong pairing codes or journal checks are being processed. Or the lane
        has used up its quota `misses` (by default 100 unknown card numbers and vain searches by `phone_last4` in ten
        minutes), and the request is such a search, or names a card that the store does not know. Openings are never
        refused by that quota.
      headers:
        Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}
        Retry-After: {$ref: '#/components/headers/Retry-After'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/ErrorRateLimited'}
          examples: {rate_limited: {$ref: '#/components/examples/rate_limited'}}
    Internal:
      description: An internal error of the agent; nothing was done.
      headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/ErrorInternal'}
          examples: {internal: {$ref: '#/components/examples/internal'}}
    Unavailable:
      description: The store does not trade now; nothing was done.
      headers:
        Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}
        Retry-After: {$ref: '#/components/headers/Retry-After'}
      content:
        application/json:
          schema:
            oneOf:
              - {$ref: '#/components/schemas/ErrorDiskLow'}
              - {$ref: '#/components/schemas/ErrorClockUntrusted'}
              - {$ref: '#/components/schemas/ErrorJournalRolledBack'}
              - {$ref: '#/components/schemas/ErrorStoreFenced'}
          examples:
            disk_low: {$ref: '#/components/examples/disk_low'}
            clock_untrusted: {$ref: '#/components/examples/clock_untrusted'}
            journal_rolled_back: {$ref: '#/components/examples/journal_rolled_back'}
            store_fenced: {$ref: '#/components/examples/store_fenced'}
    DiskFull:
      description: The disk is full; nothing was done.
      headers:
        Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}
        Retry-After: {$ref: '#/components/headers/Retry-After'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/ErrorDiskLow'}
          examples: {disk_low: {$ref: '#/components/examples/disk_low'}}
    NoManager:
      description: The lane is no manager's, or the Host or Origin header is not one that the agent serves.
      headers:
        Trib-Witness: {description: "With `forbidden`: how far the store's journal is.", schema: {type: string}}
      content:
        application/json:
          schema:
            oneOf: [{$ref: '#/components/schemas/ErrorUnauthorized'}, {$ref: '#/components/schemas/ErrorForbidden'}]
          examples:
            unauthorized: {$ref: '#/components/examples/unauthorized'}
            forbidden: {$ref: '#/components/examples/forbidden'}
    NoEmployee:
      description: The browser is not paired, or nobody is signed in.
      headers:
        Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}
        WWW-Authenticate: {$ref: '#/components/headers/WWW-Authenticate'}
      content:
        application/json:
          schema:
            oneOf:
              - {$ref: '#/components/schemas/ErrorUnauthorized'}
              - {$ref: '#/components/schemas/ErrorSignInRequired'}
          examples:
            unauthorized: {$ref: '#/components/examples/unauthorized'}
            sign_in_required: {$ref: '#/components/examples/sign_in_required'}
    NoRight:
      description: >-
        A right is missing, or an employee or their PIN is refused. With `unauthorized`: the Host or Origin header is.
      headers: {Trib-Witness: {description: How far the store's journal is., schema: {type: string}}}
      content:
        application/json:
          schema:
            oneOf:
              - {$ref: '#/components/schemas/ErrorUnauthorized'}
              - {$ref: '#/components/schemas/ErrorApprovalRequired'}
              - {$ref: '#/components/schemas/ErrorStaffDisabled'}
              - {$ref: '#/components/schemas/ErrorStaffPinNotSet'}
              - {$ref: '#/components/schemas/ErrorStaffPinWrong'}
              - {$ref: '#/components/schemas/ErrorStaffPinLocked'}
          examples:
            unauthorized: {$ref: '#/components/examples/unauthorized'}
            approval_required: {$ref: '#/components/examples/approval_required'}
            staff_disabled: {$ref: '#/components/examples/staff_disabled'}
            staff_pin_not_set: {$ref: '#/components/examples/staff_pin_not_set'}
            staff_pin_wrong: {$ref: '#/components/examples/staff_pin_wrong'}
            staff_pin_locked: {$ref: '#/components/examples/staff_pin_locked'}
    NoHq:
      description: The store does not trade now, or HQ has not answered.
      headers:
        Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}
        Retry-After: {$ref: '#/components/headers/Retry-After'}
      content:
        application/json:
          schema:
            oneOf:
              - {$ref: '#/components/schemas/ErrorDiskLow'}
              - {$ref: '#/components/schemas/ErrorClockUntrusted'}
              - {$ref: '#/components/schemas/ErrorJournalRolledBack'}
              - {$ref: '#/components/schemas/ErrorStoreFenced'}
              - {$ref: '#/components/schemas/ErrorHqUnreachable'}
          examples:
            disk_low: {$ref: '#/components/examples/disk_low'}
            clock_untrusted: {$ref: '#/components/examples/clock_untrusted'}
            journal_rolled_back: {$ref: '#/components/examples/journal_rolled_back'}
            store_fenced: {$ref: '#/components/examples/store_fenced'}
            hq_unreachable: {$ref: '#/components/examples/hq_unreachable'}
    NoCard:
      description: There is no such card.
      headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/ErrorUnknownCard'}
          examples: {unknown_card: {$ref: '#/components/examples/unknown_card'}}
