# The answers that calls of several files return.
components:
  responses:
    Spreadsheet:
      description: >-
        The whole result, with money in yuan. Besides the usual errors, an export has 409 `export_too_large`, and 503
        `export_busy` and `export_no_space`.
      content: {application/vnd.openxmlformats-officedocument.spreadsheetml.sheet: {}}
    Refused:
      description: >-
        Nothing was done. 400 `bad_json`, `bad_value`, `missing_field`, `unknown_field`; 401 `unauthorized`,
        `token_ended`, `wrong_password`; 403 `forbidden`, `own_proposal`, `totp_needed`; 404 `not_found`,
        `unknown_account`; 409 `already_decided`, `already_proposed`, `books_unverified`, `key_reused`,
        `outcome_unknown`, `proposal_forged`, or a code of the call's own, whose message says what to do; 429
        `rate_limited`, with `Retry-After`.
      content: {application/json: {schema: {$ref: '#/components/schemas/Error'}}}
    Failed:
      description: >-
        A change may have been made or not. 500 `internal`; 503 `archive_unavailable`, `database_busy`,
        `database_unavailable`, `opt_out_not_noted`, `standby`.
      content: {application/json: {schema: {$ref: '#/components/schemas/Error'}}}
