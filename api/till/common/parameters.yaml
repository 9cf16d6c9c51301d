# The parameters and headers that calls of several files use.
components:
  parameters:
    IdempotencyKey:
      name: Idempotency-Key
      in: header
      description: >-
        Up to 64 printable ASCII characters, such as `till3-20261122-000481`; scope: the store. The same request under
        the same key gets the same answer for 90 days, a refusal (422) included. Empty: as if absent.
      schema: {type: string, maxLength: 64, pattern: '^[ -~]*$', default: ''}
    Witness:
      name: Trib-Witness
      in: header
      description: >-
        The last Trib-Witness that this store gave to the till. If the agent's journal is older than it, the journal was
        rolled back; the agent then refuses whatever would write an entry, top-ups and new cards too, and each answer
        gives this witness back. Empty: as if absent.
      schema: {type: string, pattern: '^([0-9]+[.][0-9]+[.][0-9a-f]{16})?$', default: ''}
    CacheControl:
      name: Cache-Control
      in: header
      description: With `max-stale`, the store does not ask HQ about an account that it knows. Other values are ignored.
      schema: {type: string, default: ''}
    Traceparent:
      name: traceparent
      in: header
      description: W3C trace context; an invalid one is ignored.
      schema: {type: string, default: ''}
    OrderNo:
      name: order_no
      in: path
      required: true
      description: The order's number, percent-encoded.
      schema: {$ref: '#/components/schemas/OrderNo'}
      example: S20261122-0481

  headers:
    Trib-Witness:
      description: How far the store's journal is, INCARNATION.SEQ.HASH. Send the last one with the next request.
      required: true
      schema: {type: string, pattern: '^[0-9]+[.][0-9]+[.][0-9a-f]{16}$'}
    Idempotent-Replayed:
      description: 'This is the stored answer of an earlier request: nothing was done now.'
      schema: {const: 'true'}
    Retry-After:
      description: Seconds to wait before the next try.
      schema: {type: integer, minimum: 1}
    WWW-Authenticate:
      description: The scheme of Authorization.
      required: true
      schema: {const: Bearer}
