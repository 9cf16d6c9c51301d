# Changes of a card that HQ decides.
paths:
  /v1/cards/block:
    post:
      operationId: blockCard
      tags: [Cards]
      summary: Block a lost card
      description: >-
        **Only for a manager's lane.** Also works while the store is offline: other stores learn of it when the link is
        back.
      x-manager: true
      security: [{lane: []}, {counter: []}]
      parameters: [{$ref: '#/components/parameters/Witness'}, {$ref: '#/components/parameters/Traceparent'}]
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/BlockCardRequest'}
            examples: {card: {summary: By its number, value: {card_no: '62220077'}}}
      responses:
        '200': {$ref: '#/components/responses/CardChanged'}
        '400': {$ref: '#/components/responses/BadBody'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/NoManager'}
        '404': {$ref: '#/components/responses/NoCard'}
        '409':
          description: The request collides with an earlier one; nothing was done.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ErrorOrderInProgress'}
              examples: {order_in_progress: {$ref: '#/components/examples/order_in_progress'}}
        '413': {$ref: '#/components/responses/TooLarge'}
        '422':
          description: Refused; nothing was done.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema:
                oneOf: [{$ref: '#/components/schemas/ErrorCardBlocked'}, {$ref: '#/components/schemas/ErrorNoRule'}]
              examples:
                card_blocked: {$ref: '#/components/examples/card_blocked'}
                no_rule: {$ref: '#/components/examples/no_rule'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/Internal'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/cards/unblock:
    post:
      operationId: unblockCard
      tags: [Cards]
      summary: Let a blocked card pay again
      description: >-
        **Only for a manager's lane.** Needs the card and its PIN. If there is no PIN, it needs the card and a balance
        of at most `replace_limit`. A change that relies on the balance counts against the store's quota
        `small_changes`.
      x-manager: true
      security: [{lane: []}, {counter: []}]
      parameters: [{$ref: '#/components/parameters/Witness'}, {$ref: '#/components/parameters/Traceparent'}]
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/UnblockCardRequest'}
            examples: {card: {summary: By its number, value: {order_no: K20261122-0001, card_no: '62220077'}}}
      responses:
        '200': {$ref: '#/components/responses/CardChanged'}
        '400': {$ref: '#/components/responses/BadBody'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/NoManager'}
        '404': {$ref: '#/components/responses/NoCard'}
        '409':
          description: The request collides with an earlier one; nothing was done.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema:
                oneOf:
                  - {$ref: '#/components/schemas/ErrorOrderInProgress'}
                  - {$ref: '#/components/schemas/ErrorOrderConflict'}
              examples:
                order_in_progress: {$ref: '#/components/examples/order_in_progress'}
                order_conflict: {$ref: '#/components/examples/order_conflict'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '422':
          description: Refused; nothing was done.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema:
                oneOf:
                  - {$ref: '#/components/schemas/ErrorCardBlocked'}
                  - {$ref: '#/components/schemas/ErrorNoRule'}
                  - {$ref: '#/components/schemas/ErrorPinRequired'}
                  - {$ref: '#/components/schemas/ErrorPinWrong'}
                  - {$ref: '#/components/schemas/ErrorPinLocked'}
                  - {$ref: '#/components/schemas/ErrorPinUnavailable'}
                  - {$ref: '#/components/schemas/ErrorSupportNeeded'}
              examples:
                card_blocked: {$ref: '#/components/examples/card_blocked'}
                no_rule: {$ref: '#/components/examples/no_rule'}
                pin_required: {$ref: '#/components/examples/pin_required'}
                pin_wrong: {$ref: '#/components/examples/pin_wrong'}
                pin_locked: {$ref: '#/components/examples/pin_locked'}
                pin_unavailable: {$ref: '#/components/examples/pin_unavailable'}
                support_needed: {$ref: '#/components/examples/support_needed'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/Internal'}
        '503': {$ref: '#/components/responses/NoHq'}

  /v1/cards/replace:
    post:
      operationId: replaceCard
      tags: [Cards]
      summary: Give a new card for an old one
      description: >-
        **Only for a manager's lane.** Needs the PIN, or the old card, or a balance of at most `replace_limit`. A change
        that relies on the balance counts against the store's quota `small_changes`. No value moves.
      x-manager: true
      security: [{lane: []}, {counter: []}]
      parameters: [{$ref: '#/components/parameters/Witness'}, {$ref: '#/components/parameters/Traceparent'}]
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/ReplaceCardRequest'}
            examples:
              card:
                summary: By its number
                value: {order_no: K20261122-0001, card_no: '62220077', new_card_no: '62220078'}
      responses:
        '200': {$ref: '#/components/responses/CardChanged'}
        '400': {$ref: '#/components/responses/BadBody'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/NoManager'}
        '404': {$ref: '#/components/responses/NoCard'}
        '409':
          description: The request collides with an earlier one; nothing was done.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema:
                oneOf:
                  - {$ref: '#/components/schemas/ErrorOrderInProgress'}
                  - {$ref: '#/components/schemas/ErrorOrderConflict'}
                  - {$ref: '#/components/schemas/ErrorCardExists'}
              examples:
                order_in_progress: {$ref: '#/components/examples/order_in_progress'}
                order_conflict: {$ref: '#/components/examples/order_conflict'}
                card_exists: {$ref: '#/components/examples/card_exists'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '422':
          description: Refused; nothing was done.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema:
                oneOf:
                  - {$ref: '#/components/schemas/ErrorCardBlocked'}
                  - {$ref: '#/components/schemas/ErrorNoRule'}
                  - {$ref: '#/components/schemas/ErrorPinWrong'}
                  - {$ref: '#/components/schemas/ErrorPinLocked'}
                  - {$ref: '#/components/schemas/ErrorPinUnavailable'}
                  - {$ref: '#/components/schemas/ErrorSupportNeeded'}
              examples:
                card_blocked: {$ref: '#/components/examples/card_blocked'}
                no_rule: {$ref: '#/components/examples/no_rule'}
                pin_wrong: {$ref: '#/components/examples/pin_wrong'}
                pin_locked: {$ref: '#/components/examples/pin_locked'}
                pin_unavailable: {$ref: '#/components/examples/pin_unavailable'}
                support_needed: {$ref: '#/components/examples/support_needed'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/Internal'}
        '503': {$ref: '#/components/responses/NoHq'}

  /v1/cards/pause:
    post:
      operationId: pauseCard
      tags: [Cards]
      summary: Pause memberships and packages
      description: >-
        **Only for a manager's lane.** The days are not used up, so each last day moves by as many. Meanwhile the paid
        tier does not hold, and the packages serve nothing. A later start is a pause from the day of the sale, with
        `tier`. An account has at most 12 pauses and extensions in 365 days.
      x-manager: true
      security: [{lane: []}, {counter: []}]
      parameters: [{$ref: '#/components/parameters/Witness'}, {$ref: '#/components/parameters/Traceparent'}]
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/PauseRequest'}
            examples: {card: {summary: By its number, value: {order_no: K20261122-0001, card_no: '62220077', days: 30}}}
      responses:
        '200': {$ref: '#/components/responses/CardChanged'}
        '400': {$ref: '#/components/responses/BadBody'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/NoManager'}
        '404': {$ref: '#/components/responses/NoCard'}
        '409':
          description: The request collides with an earlier one; nothing was done.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema:
                oneOf:
                  - {$ref: '#/components/schemas/ErrorOrderInProgress'}
                  - {$ref: '#/components/schemas/ErrorOrderConflict'}
                  - {$ref: '#/components/schemas/ErrorPauseOverlaps'}
              examples:
                order_in_progress: {$ref: '#/components/examples/order_in_progress'}
                order_conflict: {$ref: '#/components/examples/order_conflict'}
                pause_overlaps: {$ref: '#/components/examples/pause_overlaps'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '422':
          description: Refused; nothing was done.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema:
                oneOf:
                  - {$ref: '#/components/schemas/ErrorCardBlocked'}
                  - {$ref: '#/components/schemas/ErrorNoRule'}
                  - {$ref: '#/components/schemas/ErrorInOldSystem'}
                  - {$ref: '#/components/schemas/ErrorSupportNeeded'}
                  - {$ref: '#/components/schemas/ErrorPauseBackdated'}
                  - {$ref: '#/components/schemas/ErrorNothingToPause'}
              examples:
                card_blocked: {$ref: '#/components/examples/card_blocked'}
                no_rule: {$ref: '#/components/examples/no_rule'}
                in_old_system: {$ref: '#/components/examples/in_old_system'}
                support_needed: {$ref: '#/components/examples/support_needed'}
                pause_backdated: {$ref: '#/components/examples/pause_backdated'}
                nothing_to_pause: {$ref: '#/components/examples/nothing_to_pause'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/Internal'}
        '503': {$ref: '#/components/responses/NoHq'}

  /v1/cards/resume:
    post:
      operationId: resumeCard
      tags: [Cards]
      summary: End a pause early
      description: >-
        **Only for a manager's lane.** Today is the first day that counts again. A pause that has not begun is
        withdrawn.
      x-manager: true
      security: [{lane: []}, {counter: []}]
      parameters: [{$ref: '#/components/parameters/Witness'}, {$ref: '#/components/parameters/Traceparent'}]
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/ResumeRequest'}
            examples: {card: {summary: By its number, value: {order_no: K20261122-0001, card_no: '62220077'}}}
      responses:
        '200': {$ref: '#/components/responses/CardChanged'}
        '400': {$ref: '#/components/responses/BadBody'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/NoManager'}
        '404': {$ref: '#/components/responses/NoCard'}
        '409':
          description: The request collides with an earlier one; nothing was done.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema:
                oneOf:
                  - {$ref: '#/components/schemas/ErrorOrderInProgress'}
                  - {$ref: '#/components/schemas/ErrorOrderConflict'}
              examples:
                order_in_progress: {$ref: '#/components/examples/order_in_progress'}
                order_conflict: {$ref: '#/components/examples/order_conflict'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '422':
          description: Refused; nothing was done.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema:
                oneOf:
                  - {$ref: '#/components/schemas/ErrorCardBlocked'}
                  - {$ref: '#/components/schemas/ErrorNoRule'}
                  - {$ref: '#/components/schemas/ErrorInOldSystem'}
                  - {$ref: '#/components/schemas/ErrorSupportNeeded'}
                  - {$ref: '#/components/schemas/ErrorNotPaused'}
              examples:
                card_blocked: {$ref: '#/components/examples/card_blocked'}
                no_rule: {$ref: '#/components/examples/no_rule'}
                in_old_system: {$ref: '#/components/examples/in_old_system'}
                support_needed: {$ref: '#/components/examples/support_needed'}
                not_paused: {$ref: '#/components/examples/not_paused'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/Internal'}
        '503': {$ref: '#/components/responses/NoHq'}

  /v1/cards/extend:
    post:
      operationId: extendCard
      tags: [Cards]
      summary: Extend memberships and packages
      description: >-
        **Only for a manager's lane.** The free days follow the paid ones, and a refund drops them. It counts against
        the quota `awards`.
      x-manager: true
      security: [{lane: []}, {counter: []}]
      parameters: [{$ref: '#/components/parameters/Witness'}, {$ref: '#/components/parameters/Traceparent'}]
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/ExtendRequest'}
            examples: {card: {summary: By its number, value: {order_no: K20261122-0001, card_no: '62220077', days: 7}}}
      responses:
        '200': {$ref: '#/components/responses/CardChanged'}
        '400': {$ref: '#/components/responses/BadBody'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/NoManager'}
        '404': {$ref: '#/components/responses/NoCard'}
        '409':
          description: The request collides with an earlier one; nothing was done.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema:
                oneOf:
                  - {$ref: '#/components/schemas/ErrorOrderInProgress'}
                  - {$ref: '#/components/schemas/ErrorOrderConflict'}
              examples:
                order_in_progress: {$ref: '#/components/examples/order_in_progress'}
                order_conflict: {$ref: '#/components/examples/order_conflict'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '422':
          description: Refused; nothing was done.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema:
                oneOf:
                  - {$ref: '#/components/schemas/ErrorCardBlocked'}
                  - {$ref: '#/components/schemas/ErrorNoRule'}
                  - {$ref: '#/components/schemas/ErrorInOldSystem'}
                  - {$ref: '#/components/schemas/ErrorSupportNeeded'}
                  - {$ref: '#/components/schemas/ErrorNothingToPause'}
              examples:
                card_blocked: {$ref: '#/components/examples/card_blocked'}
                no_rule: {$ref: '#/components/examples/no_rule'}
                in_old_system: {$ref: '#/components/examples/in_old_system'}
                support_needed: {$ref: '#/components/examples/support_needed'}
                nothing_to_pause: {$ref: '#/components/examples/nothing_to_pause'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/Internal'}
        '503': {$ref: '#/components/responses/NoHq'}

  /v1/cards/link:
    post:
      operationId: linkCard
      tags: [Cards]
      summary: Give the account one more card
      description: "**Only for a manager's lane.** Needs a card of the account, and its PIN if it has one."
      x-manager: true
      security: [{lane: []}, {counter: []}]
      parameters: [{$ref: '#/components/parameters/Witness'}, {$ref: '#/components/parameters/Traceparent'}]
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/LinkCardRequest'}
            examples:
              card:
                summary: By its number
                value: {order_no: K20261122-0001, card_no: '62220077', new_card_no: '62220078'}
      responses:
        '200': {$ref: '#/components/responses/CardChanged'}
        '400': {$ref: '#/components/responses/BadBody'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/NoManager'}
        '404': {$ref: '#/components/responses/NoCard'}
        '409':
          description: The request collides with an earlier one; nothing was done.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema:
                oneOf:
                  - {$ref: '#/components/schemas/ErrorOrderInProgress'}
                  - {$ref: '#/components/schemas/ErrorOrderConflict'}
                  - {$ref: '#/components/schemas/ErrorCardExists'}
              examples:
                order_in_progress: {$ref: '#/components/examples/order_in_progress'}
                order_conflict: {$ref: '#/components/examples/order_conflict'}
                card_exists: {$ref: '#/components/examples/card_exists'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '422':
          description: Refused; nothing was done.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema:
                oneOf:
                  - {$ref: '#/components/schemas/ErrorCardBlocked'}
                  - {$ref: '#/components/schemas/ErrorNoRule'}
                  - {$ref: '#/components/schemas/ErrorPinRequired'}
                  - {$ref: '#/components/schemas/ErrorPinWrong'}
                  - {$ref: '#/components/schemas/ErrorPinLocked'}
                  - {$ref: '#/components/schemas/ErrorPinUnavailable'}
                  - {$ref: '#/components/schemas/ErrorSupportNeeded'}
                  - {$ref: '#/components/schemas/ErrorPinNotSet'}
              examples:
                card_blocked: {$ref: '#/components/examples/card_blocked'}
                no_rule: {$ref: '#/components/examples/no_rule'}
                pin_required: {$ref: '#/components/examples/pin_required'}
                pin_wrong: {$ref: '#/components/examples/pin_wrong'}
                pin_locked: {$ref: '#/components/examples/pin_locked'}
                pin_unavailable: {$ref: '#/components/examples/pin_unavailable'}
                support_needed: {$ref: '#/components/examples/support_needed'}
                pin_not_set: {$ref: '#/components/examples/pin_not_set'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/Internal'}
        '503': {$ref: '#/components/responses/NoHq'}

  /v1/cards/transfer:
    post:
      operationId: transfer
      tags: [Cards]
      summary: Give what is left of a package or membership to another member
      description: >-
        **Only for a manager's lane.** Needs the giver's PIN, or the card if there is no PIN. The answer is the giver's
        account. From then on only HQ refunds it, to the receiver.
      x-manager: true
      security: [{lane: []}, {counter: []}]
      parameters: [{$ref: '#/components/parameters/Witness'}, {$ref: '#/components/parameters/Traceparent'}]
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/TransferRequest'}
            examples:
              card:
                summary: By its number
                value: {order_no: K20261122-0001, card_no: '62220077', into_card_no: '62220078', of_txn: '0101-1-42'}
      responses:
        '200': {$ref: '#/components/responses/CardChanged'}
        '400': {$ref: '#/components/responses/BadBody'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/NoManager'}
        '404': {$ref: '#/components/responses/NoCard'}
        '409':
          description: The request collides with an earlier one; nothing was done.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema:
                oneOf:
                  - {$ref: '#/components/schemas/ErrorOrderInProgress'}
                  - {$ref: '#/components/schemas/ErrorOrderConflict'}
              examples:
                order_in_progress: {$ref: '#/components/examples/order_in_progress'}
                order_conflict: {$ref: '#/components/examples/order_conflict'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '422':
          description: Refused; nothing was done.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema:
                oneOf:
                  - {$ref: '#/components/schemas/ErrorCardBlocked'}
                  - {$ref: '#/components/schemas/ErrorNoRule'}
                  - {$ref: '#/components/schemas/ErrorTransferRefused'}
                  - {$ref: '#/components/schemas/ErrorPinRequired'}
                  - {$ref: '#/components/schemas/ErrorPinWrong'}
                  - {$ref: '#/components/schemas/ErrorPinLocked'}
                  - {$ref: '#/components/schemas/ErrorPinUnavailable'}
                  - {$ref: '#/components/schemas/ErrorSupportNeeded'}
                  - {$ref: '#/components/schemas/ErrorInOldSystem'}
                  - {$ref: '#/components/schemas/ErrorPinNotSet'}
              examples:
                card_blocked: {$ref: '#/components/examples/card_blocked'}
                no_rule: {$ref: '#/components/examples/no_rule'}
                transfer_refused: {$ref: '#/components/examples/transfer_refused'}
                pin_required: {$ref: '#/components/examples/pin_required'}
                pin_wrong: {$ref: '#/components/examples/pin_wrong'}
                pin_locked: {$ref: '#/components/examples/pin_locked'}
                pin_unavailable: {$ref: '#/components/examples/pin_unavailable'}
                support_needed: {$ref: '#/components/examples/support_needed'}
                in_old_system: {$ref: '#/components/examples/in_old_system'}
                pin_not_set: {$ref: '#/components/examples/pin_not_set'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/Internal'}
        '503': {$ref: '#/components/responses/NoHq'}

  /v1/cards/merge:
    post:
      operationId: mergeCards
      tags: [Cards]
      summary: Merge a card's account into another one
      description: >-
        **Only for a manager's lane.** Needs both cards, and the PINs that they have. It cannot be undone. The balance
        follows a moment after the answer. If neither account has a member, together they may have at most
        `anonymous_max` of paid money; more is `bad_value`.
      x-manager: true
      security: [{lane: []}, {counter: []}]
      parameters: [{$ref: '#/components/parameters/Witness'}, {$ref: '#/components/parameters/Traceparent'}]
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/MergeCardsRequest'}
            examples:
              card:
                summary: By its number
                value: {order_no: K20261122-0001, card_no: '62220077', into_card_no: '62220078'}
      responses:
        '200': {$ref: '#/components/responses/CardChanged'}
        '400': {$ref: '#/components/responses/BadBody'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/NoManager'}
        '404': {$ref: '#/components/responses/NoCard'}
        '409':
          description: The request collides with an earlier one; nothing was done.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema:
                oneOf:
                  - {$ref: '#/components/schemas/ErrorOrderInProgress'}
                  - {$ref: '#/components/schemas/ErrorOrderConflict'}
              examples:
                order_in_progress: {$ref: '#/components/examples/order_in_progress'}
                order_conflict: {$ref: '#/components/examples/order_conflict'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '422':
          description: Refused; nothing was done.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema:
                oneOf:
                  - {$ref: '#/components/schemas/ErrorCardBlocked'}
                  - {$ref: '#/components/schemas/ErrorNoRule'}
                  - {$ref: '#/components/schemas/ErrorPinRequired'}
                  - {$ref: '#/components/schemas/ErrorPinWrong'}
                  - {$ref: '#/components/schemas/ErrorPinLocked'}
                  - {$ref: '#/components/schemas/ErrorPinUnavailable'}
                  - {$ref: '#/components/schemas/ErrorSupportNeeded'}
                  - {$ref: '#/components/schemas/ErrorInOldSystem'}
                  - {$ref: '#/components/schemas/ErrorPinNotSet'}
              examples:
                card_blocked: {$ref: '#/components/examples/card_blocked'}
                no_rule: {$ref: '#/components/examples/no_rule'}
                pin_required: {$ref: '#/components/examples/pin_required'}
                pin_wrong: {$ref: '#/components/examples/pin_wrong'}
                pin_locked: {$ref: '#/components/examples/pin_locked'}
                pin_unavailable: {$ref: '#/components/examples/pin_unavailable'}
                support_needed: {$ref: '#/components/examples/support_needed'}
                in_old_system: {$ref: '#/components/examples/in_old_system'}
                pin_not_set: {$ref: '#/components/examples/pin_not_set'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/Internal'}
        '503': {$ref: '#/components/responses/NoHq'}

  /v1/cards/pin:
    post:
      operationId: setPin
      tags: [Cards]
      summary: Give the account a new PIN
      description: >-
        **Only for a manager's lane.** Needs the old PIN, or the card if there is none, or a balance of at most
        `replace_limit`. The member code of *Forgot my PIN*, which begins with 98, lifts that limit once. A change that
        relies on the balance or on that code counts against the store's quota `small_changes`.
      x-manager: true
      security: [{lane: []}, {counter: []}]
      parameters: [{$ref: '#/components/parameters/Witness'}, {$ref: '#/components/parameters/Traceparent'}]
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/SetPinRequest'}
            examples:
              card: {summary: By its number, value: {order_no: K20261122-0001, card_no: '62220077', new_pin: '2580'}}
      responses:
        '200': {$ref: '#/components/responses/CardChanged'}
        '400': {$ref: '#/components/responses/BadBody'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/NoManager'}
        '404': {$ref: '#/components/responses/NoCard'}
        '409':
          description: The request collides with an earlier one; nothing was done.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema:
                oneOf:
                  - {$ref: '#/components/schemas/ErrorOrderInProgress'}
                  - {$ref: '#/components/schemas/ErrorOrderConflict'}
              examples:
                order_in_progress: {$ref: '#/components/examples/order_in_progress'}
                order_conflict: {$ref: '#/components/examples/order_conflict'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '422':
          description: Refused; nothing was done.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema:
                oneOf:
                  - {$ref: '#/components/schemas/ErrorCardBlocked'}
                  - {$ref: '#/components/schemas/ErrorNoRule'}
                  - {$ref: '#/components/schemas/ErrorPinWrong'}
                  - {$ref: '#/components/schemas/ErrorPinLocked'}
                  - {$ref: '#/components/schemas/ErrorPinUnavailable'}
                  - {$ref: '#/components/schemas/ErrorSupportNeeded'}
              examples:
                card_blocked: {$ref: '#/components/examples/card_blocked'}
                no_rule: {$ref: '#/components/examples/no_rule'}
                pin_wrong: {$ref: '#/components/examples/pin_wrong'}
                pin_locked: {$ref: '#/components/examples/pin_locked'}
                pin_unavailable: {$ref: '#/components/examples/pin_unavailable'}
                support_needed: {$ref: '#/components/examples/support_needed'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/Internal'}
        '503': {$ref: '#/components/responses/NoHq'}

  /v1/cards/phone:
    post:
      operationId: setPhone
      tags: [Cards]
      summary: Give the member a new phone number
      description: >-
        **Only for a manager's lane.** Replaces an existing number, once in 30 days. Needs the PIN. An account without
        one needs `card_no`, and a balance of at most `replace_limit`. That limit also holds for 7 days after a store
        has set the PIN or merged the account. A change that relies on the balance counts against the store's quota
        `small_changes`.
      x-manager: true
      security: [{lane: []}, {counter: []}]
      parameters: [{$ref: '#/components/parameters/Witness'}, {$ref: '#/components/parameters/Traceparent'}]
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/SetPhoneRequest'}
            examples:
              card:
                summary: By its number
                value: {order_no: K20261122-0001, card_no: '62220077', pin: '2580', phone: '13900135678'}
      responses:
        '200': {$ref: '#/components/responses/CardChanged'}
        '400': {$ref: '#/components/responses/BadBody'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/NoManager'}
        '404': {$ref: '#/components/responses/NoCard'}
        '409':
          description: The request collides with an earlier one; nothing was done.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema:
                oneOf:
                  - {$ref: '#/components/schemas/ErrorOrderInProgress'}
                  - {$ref: '#/components/schemas/ErrorOrderConflict'}
              examples:
                order_in_progress: {$ref: '#/components/examples/order_in_progress'}
                order_conflict: {$ref: '#/components/examples/order_conflict'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '422':
          description: Refused; nothing was done.
          headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
          content:
            application/json:
              schema:
                oneOf:
                  - {$ref: '#/components/schemas/ErrorCardBlocked'}
                  - {$ref: '#/components/schemas/ErrorNoRule'}
                  - {$ref: '#/components/schemas/ErrorPinRequired'}
                  - {$ref: '#/components/schemas/ErrorPinNotSet'}
                  - {$ref: '#/components/schemas/ErrorPinWrong'}
                  - {$ref: '#/components/schemas/ErrorPinLocked'}
                  - {$ref: '#/components/schemas/ErrorPinUnavailable'}
                  - {$ref: '#/components/schemas/ErrorSupportNeeded'}
              examples:
                card_blocked: {$ref: '#/components/examples/card_blocked'}
                no_rule: {$ref: '#/components/examples/no_rule'}
                pin_required: {$ref: '#/components/examples/pin_required'}
                pin_not_set: {$ref: '#/components/examples/pin_not_set'}
                pin_wrong: {$ref: '#/components/examples/pin_wrong'}
                pin_locked: {$ref: '#/components/examples/pin_locked'}
                pin_unavailable: {$ref: '#/components/examples/pin_unavailable'}
                support_needed: {$ref: '#/components/examples/support_needed'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/Internal'}
        '503': {$ref: '#/components/responses/NoHq'}

components:
  responses:
    CardChanged:
      description: Done.
      headers: {Trib-Witness: {$ref: '#/components/headers/Trib-Witness'}}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/CardChanged'}
          examples:
            done:
              summary: Done
              value:
                account:
                  account: cfi7eoezmdvrj2hy7ja4enx63e
                  cards: ['******01']
                  account_type: default
                  tier: null
                  status: active
                  balance: {principal: 37655, bonus: 0, points: 123, uses: 0}
                  points_owed: 0
                  available_here: {principal: 37655, bonus: 0, points: 123, uses: 0}
                  held_elsewhere: []
                  lots:
                    - lot: '470588838445058'
                      unit: value
                      principal: 37655
                      bonus: 0
                      expires: null
                      principal_expires: null
                    - lot: '-202712'
                      unit: points
                      principal: 123
                      bonus: 0
                      expires: '2027-12-31'
                      principal_expires: null
                  expired: [{amount: 5000, 'on': '2026-10-31'}]
                  as_of: '2026-11-22T13:40:13.918+08:00'
                  member: {name: 王小明, phone: 138****5678}
                  has_pin: false
                  uplink: {state: online, since: '2026-11-22T08:02:51.408+08:00'}
                replayed: false
                uplink: {state: online, since: '2026-11-22T08:02:51.408+08:00'}

  schemas:
    CardChanged:
      type: object
      required: [account, replayed, uplink]
      properties:
        account:
          oneOf: [{$ref: '#/components/schemas/Account'}, {type: 'null'}]
          description: "The card's account now; null: this store does not know it."
        replayed: {type: boolean, description: Whether it had been done before.}
        uplink: {$ref: '#/components/schemas/Uplink'}

    SetPinRequest:
      type: object
      required: [order_no, new_pin]
      properties:
        order_no:
          $ref: '#/components/schemas/OrderNo'
          description: Never used twice for this call in the store. A repeat changes nothing, whatever PINs it has.
        new_pin: {$ref: '#/components/schemas/Pin'}
        card_no: {$ref: '#/components/schemas/CardNoOrMemberCode'}
        account: {$ref: '#/components/schemas/AccountId', description: In place of `card_no`.}
        card_last4: {type: string, minLength: 1, maxLength: 4, description: 'With `account`: which of several cards.'}
        pin: {$ref: '#/components/schemas/Pin'}
        operator: {$ref: '#/components/schemas/Operator'}
        approval: {$ref: '#/components/schemas/Approval'}
      additionalProperties: false

    PauseRequest:
      type: object
      required: [order_no]
      properties:
        order_no:
          $ref: '#/components/schemas/OrderNo'
          description: Never used twice for this call in the store. A repeat changes nothing.
        card_no: {$ref: '#/components/schemas/CardNoOrMemberCode'}
        account: {$ref: '#/components/schemas/AccountId', description: In place of `card_no`.}
        first_day: {type: string, format: date, description: 'Today or later. Default: today.'}
        last_day: {type: string, format: date, description: Give this or `days`.}
        days: {type: integer, minimum: 1, maximum: 366}
        tier:
          type: string
          minLength: 1
          maxLength: 31
          description: >-
            Only the memberships of this tier. Without `tier` and `lot`, all memberships and packages are meant.
        lot: {type: string, minLength: 1, maxLength: 19, pattern: '^[1-9][0-9]*$', description: Only this package.}
        operator: {$ref: '#/components/schemas/Operator'}
        approval: {$ref: '#/components/schemas/Approval'}
      additionalProperties: false

    ResumeRequest:
      type: object
      required: [order_no]
      properties:
        order_no:
          $ref: '#/components/schemas/OrderNo'
          description: Never used twice for this call in the store. A repeat changes nothing.
        card_no: {$ref: '#/components/schemas/CardNoOrMemberCode'}
        account: {$ref: '#/components/schemas/AccountId', description: In place of `card_no`.}
        days:
          type: integer
          minimum: 1
          maximum: 366
          description: >-
            Takes back an extension of so many days instead. It keeps as many as have passed since it was given.
        last_day: {type: string, format: date, description: Which of several pauses.}
        first_day:
          type: string
          format: date
          description: 'That of the pause or extension to end. Default: the running pauses, or else the next ones.'
        operator: {$ref: '#/components/schemas/Operator'}
        approval: {$ref: '#/components/schemas/Approval'}
      additionalProperties: false

    ExtendRequest:
      type: object
      required: [order_no, days]
      properties:
        order_no:
          $ref: '#/components/schemas/OrderNo'
          description: Never used twice for this call in the store. A repeat changes nothing.
        card_no: {$ref: '#/components/schemas/CardNoOrMemberCode'}
        account: {$ref: '#/components/schemas/AccountId', description: In place of `card_no`.}
        days: {type: integer, minimum: 1, maximum: 366}
        tier:
          type: string
          minLength: 1
          maxLength: 31
          description: >-
            Only the memberships of this tier. Without `tier` and `lot`, all memberships and packages are meant.
        lot: {type: string, minLength: 1, maxLength: 19, pattern: '^[1-9][0-9]*$', description: Only this package.}
        operator: {$ref: '#/components/schemas/Operator'}
        approval: {$ref: '#/components/schemas/Approval'}
      additionalProperties: false

    SetPhoneRequest:
      type: object
      required: [order_no, phone]
      properties:
        order_no:
          $ref: '#/components/schemas/OrderNo'
          description: >-
            Never used twice for this call in the store. A repeat changes nothing, and gets `order_conflict` unless its
            `phone` is the member's present one.
        phone: {$ref: '#/components/schemas/Phone'}
        card_no: {$ref: '#/components/schemas/CardNoOrMemberCode'}
        account: {$ref: '#/components/schemas/AccountId', description: In place of `card_no`.}
        card_last4: {type: string, minLength: 1, maxLength: 4, description: 'With `account`: which of several cards.'}
        pin: {$ref: '#/components/schemas/Pin'}
        operator: {$ref: '#/components/schemas/Operator'}
        approval: {$ref: '#/components/schemas/Approval'}
      additionalProperties: false

    TransferRequest:
      type: object
      required: [order_no, of_txn]
      properties:
        order_no:
          $ref: '#/components/schemas/OrderNo'
          description: Never used twice for this call in the store. A repeat changes nothing, whatever PINs it has.
        card_no: {$ref: '#/components/schemas/CardNoOrMemberCode'}
        account: {$ref: '#/components/schemas/AccountId', description: In place of `card_no`.}
        card_last4: {type: string, minLength: 1, maxLength: 4, description: 'With `account`: which of several cards.'}
        into_account: {$ref: '#/components/schemas/AccountId', description: In place of `into_card_no`.}
        into_card_no: {$ref: '#/components/schemas/CardNo'}
        pin: {$ref: '#/components/schemas/Pin'}
        of_txn:
          type: string
          minLength: 1
          maxLength: 47
          description: The `txn` or `import_txn` that the account lists for the package or membership.
        operator: {$ref: '#/components/schemas/Operator'}
        approval: {$ref: '#/components/schemas/Approval'}
      additionalProperties: false

    MergeCardsRequest:
      type: object
      required: [order_no, card_no, into_card_no]
      properties:
        order_no:
          $ref: '#/components/schemas/OrderNo'
          description: Never used twice for this call in the store. A repeat changes nothing, whatever PINs it has.
        card_no: {$ref: '#/components/schemas/CardNo'}
        into_card_no: {$ref: '#/components/schemas/CardNo'}
        pin: {$ref: '#/components/schemas/Pin'}
        into_pin: {$ref: '#/components/schemas/Pin', description: Of `into_card_no`.}
        operator: {$ref: '#/components/schemas/Operator'}
        approval: {$ref: '#/components/schemas/Approval'}
      additionalProperties: false

    LinkCardRequest:
      type: object
      required: [order_no, card_no, new_card_no]
      properties:
        order_no:
          $ref: '#/components/schemas/OrderNo'
          description: Never used twice for this call in the store. A repeat changes nothing, whatever PINs it has.
        card_no: {$ref: '#/components/schemas/CardNo'}
        new_card_no: {$ref: '#/components/schemas/CardNo'}
        pin: {$ref: '#/components/schemas/Pin'}
        operator: {$ref: '#/components/schemas/Operator'}
        approval: {$ref: '#/components/schemas/Approval'}
      additionalProperties: false

    ReplaceCardRequest:
      type: object
      required: [order_no, new_card_no]
      properties:
        order_no:
          $ref: '#/components/schemas/OrderNo'
          description: Never used twice for this call in the store. A repeat changes nothing, whatever PINs it has.
        new_card_no: {$ref: '#/components/schemas/CardNo'}
        card_no: {$ref: '#/components/schemas/CardNoOrMemberCode'}
        account: {$ref: '#/components/schemas/AccountId', description: In place of `card_no`.}
        card_last4: {type: string, minLength: 1, maxLength: 4, description: 'With `account`: which of several cards.'}
        old_card_shown:
          type: boolean
          description: The customer has handed in `card_no`. A blocked card does not count.
        pin: {$ref: '#/components/schemas/Pin'}
        operator: {$ref: '#/components/schemas/Operator'}
        approval: {$ref: '#/components/schemas/Approval'}
      additionalProperties: false

    UnblockCardRequest:
      type: object
      required: [order_no, card_no]
      properties:
        order_no:
          $ref: '#/components/schemas/OrderNo'
          description: Never used twice for this call in the store. A repeat changes nothing, whatever PINs it has.
        card_no: {$ref: '#/components/schemas/CardNo'}
        pin: {$ref: '#/components/schemas/Pin'}
        operator: {$ref: '#/components/schemas/Operator'}
        approval: {$ref: '#/components/schemas/Approval'}
      additionalProperties: false

    BlockCardRequest:
      type: object
      properties:
        card_no: {$ref: '#/components/schemas/CardNoOrMemberCode'}
        account: {$ref: '#/components/schemas/AccountId', description: In place of `card_no`.}
        card_last4: {type: string, minLength: 1, maxLength: 4, description: 'With `account`: which of several cards.'}
        operator: {$ref: '#/components/schemas/Operator'}
        approval: {$ref: '#/components/schemas/Approval'}
      additionalProperties: false

    ErrorSupportNeeded:
      type: object
      description: A store may not do this by itself.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, replayed, trace_id]
          properties:
            type: {const: refused}
            code: {const: support_needed}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            detail: {type: string}
            detail_zh: {type: string, description: '`detail` in Chinese.'}
            at: {$ref: '#/components/schemas/Time', description: When it was refused.}
            business_day: {$ref: '#/components/schemas/Day'}
            replayed:
              type: boolean
              description: >-
                Whether this is the refusal of an earlier request with the same `Idempotency-Key`. To have the order
                judged again, use a new key.
            trace_id: {$ref: '#/components/schemas/TraceId'}

    ErrorTransferRefused:
      type: object
      description: The receiver, or the package or membership, does not allow the transfer. Show `detail`.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, replayed, trace_id]
          properties:
            type: {const: refused}
            code: {const: transfer_refused}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            detail: {type: string}
            detail_zh: {type: string, description: '`detail` in Chinese.'}
            at: {$ref: '#/components/schemas/Time', description: When it was refused.}
            business_day: {$ref: '#/components/schemas/Day'}
            replayed:
              type: boolean
              description: >-
                Whether this is the refusal of an earlier request with the same `Idempotency-Key`. To have the order
                judged again, use a new key.
            trace_id: {$ref: '#/components/schemas/TraceId'}

    ErrorPauseOverlaps:
      type: object
      description: These days overlap with another pause.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, trace_id]
          properties:
            type: {const: refused}
            code: {const: pause_overlaps}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            trace_id: {$ref: '#/components/schemas/TraceId'}

    ErrorPauseBackdated:
      type: object
      description: A pause cannot begin in the past, or on the day of a check-in.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, replayed, trace_id]
          properties:
            type: {const: refused}
            code: {const: pause_backdated}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            at: {$ref: '#/components/schemas/Time', description: When it was refused.}
            business_day: {$ref: '#/components/schemas/Day'}
            replayed:
              type: boolean
              description: >-
                Whether this is the refusal of an earlier request with the same `Idempotency-Key`. To have the order
                judged again, use a new key.
            trace_id: {$ref: '#/components/schemas/TraceId'}
            param: {type: string}

    ErrorNothingToPause:
      type: object
      description: On the first day, the member has no membership and no package with a last day.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, replayed, trace_id]
          properties:
            type: {const: refused}
            code: {const: nothing_to_pause}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            at: {$ref: '#/components/schemas/Time', description: When it was refused.}
            business_day: {$ref: '#/components/schemas/Day'}
            replayed:
              type: boolean
              description: >-
                Whether this is the refusal of an earlier request with the same `Idempotency-Key`. To have the order
                judged again, use a new key.
            trace_id: {$ref: '#/components/schemas/TraceId'}

    ErrorNotPaused:
      type: object
      description: There is no such pause to end.
      required: [error]
      properties:
        error:
          type: object
          required: [type, code, message, retryable, replayed, trace_id]
          properties:
            type: {const: refused}
            code: {const: not_paused}
            message: {$ref: '#/components/schemas/Message'}
            retryable: {const: false}
            at: {$ref: '#/components/schemas/Time', description: When it was refused.}
            business_day: {$ref: '#/components/schemas/Day'}
            replayed:
              type: boolean
              description: >-
                Whether this is the refusal of an earlier request with the same `Idempotency-Key`. To have the order
                judged again, use a new key.
            trace_id: {$ref: '#/components/schemas/TraceId'}

  examples:
    support_needed:
      summary: Support at HQ must do this.
      value:
        error:
          type: refused
          code: support_needed
          message: {zh: 此项业务须由总部客服办理。, en: Support at HQ must do this.}
          retryable: false
          at: '2026-11-22T18:30:05.120+08:00'
          business_day: '2026-11-22'
          replayed: false
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    transfer_refused:
      summary: The receiver, or the package or membership, does not allow the transfer. Show `detail`.
      value:
        error:
          type: refused
          code: transfer_refused
          message: {zh: 无法转卡，双方账户均未变动。, en: It cannot be transferred. Neither account has changed.}
          retryable: false
          detail: the receiver's account is closed
          detail_zh: 转入方已销户
          at: '2026-11-22T18:30:05.120+08:00'
          business_day: '2026-11-22'
          replayed: false
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    pause_overlaps:
      summary: These days overlap with another pause.
      value:
        error:
          type: refused
          code: pause_overlaps
          message:
            zh: 这些日期与已有的暂停重叠。请另选日期，或先结束原来的那一次。
            en: These days overlap with another pause. Choose other days, or end that one first.
          retryable: false
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    pause_backdated:
      summary: A pause cannot begin in the past.
      value:
        error:
          type: refused
          code: pause_backdated
          message:
            zh: 会员今天已签到的，请从明天起暂停。过去的日期不能补办暂停；如需补偿，请办理延期。
            en: >-
              If the member has checked in today, let the pause begin tomorrow. It cannot begin in the past: give an
              extension instead.
          retryable: false
          at: '2026-11-22T18:30:05.120+08:00'
          business_day: '2026-11-22'
          replayed: false
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    nothing_to_pause:
      summary: On the first day, the member has no membership and no package with a last day.
      value:
        error:
          type: refused
          code: nothing_to_pause
          message:
            zh: 该会员在开始当天没有有效的付费会员或有期限的次卡。请核对会员和日期。如刚在别处购买，请稍后再试。
            en: >-
              On the first day, the member has no membership and no package with a last day. Check member and day. If it
              was just bought elsewhere, try again later.
          retryable: false
          at: '2026-11-22T18:30:05.120+08:00'
          business_day: '2026-11-22'
          replayed: false
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
    not_paused:
      summary: There is no such pause to end.
      value:
        error:
          type: refused
          code: not_paused
          message: {zh: 没有可以结束的暂停。请重新查询该会员。, en: There is no such pause to end. Look the member up again.}
          retryable: false
          at: '2026-11-22T18:30:05.120+08:00'
          business_day: '2026-11-22'
          replayed: false
          trace_id: '4bf92f3577b34da6a3ce929d0e0e4736'
