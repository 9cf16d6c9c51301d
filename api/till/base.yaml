# What holds for all calls of the API for tills. The build merges this folder; see ../README.md.
openapi: '3.1.0'
info:
  title: Tributary store agent, for tills
  version: '1.0.0'
  summary: Stored-value cards and points at a store's tills, online or offline.
  description: >-
    The agent runs on the store's own host. Every answer of success is on that host's disk before it is sent; a store
    that is offline can still sell with the money that it holds.


    * **Amounts** are integers in minor units (fen). **Times** are RFC 3339 with offset.

    * **Requests are closed**: a member that is not in the schema is an error. **Answers are open**: ignore members that
    you do not know.

    * **Idempotency**: at most one success per (store, verb, order number), for ever. A repeat with the same body
    (`operator` aside) gets the first answer again, marked by `replayed` and `Idempotent-Replayed: true`; a request with
    another body gets `order_conflict`, which names the order. A refusal (422) is kept under its `Idempotency-Key`;
    under a new key, or without one, the order may be tried again.

    * **No answer?** Ask `GET /v1/orders/{order_no}`, or send the same request again, or cancel it.

    * **Errors** have one form, `{"error": {type, code, param?, message: {zh, en}, retryable, ...facts, trace_id}}`.
    Beside those of each call, any address may answer 404 `not_found`, 405 `method_not_allowed` and, to a lane that
    calls too often, 429 `rate_limited`. While a damaged journal is repaired, each call of a lane except `GET
    /v1/health` and pairing answers 503 `journal_rolled_back`. Headers of more than 16 KiB get 431 `too_large`.
  license:
    name: Apache-2.0
    identifier: Apache-2.0
servers:
  - url: http://127.0.0.1:7311
    description: On the store's own host.
  - url: https://192.168.1.5:7312
    description: "From the store's network: use the address, and pin the certificate, that came with the pairing code."
tags:
  - name: Money
    description: Top-ups, sales, refunds, redemptions.
  - name: Orders
    description: The result of an order, and cancelling it.
  - name: Cards
    description: Cards and accounts.
  - name: Day
    description: Closing the business day.
  - name: Tills
    description: Pairing and revoking tills.
  - name: Store
    description: The agent itself.
  - name: Counter
    description: >-
      Calls of the counter, the web app for cashiers, with `counter = yes`. A counter's lane also makes a till's calls,
      as the employee who is signed in. Any of them may then get the responses `NoEmployee` and `NoRight`. Sales,
      quotes, redemptions and new cards need the right `sell`; top-ups `top_up`; refunds, and cancels of orders that
      succeeded, `refund`; closing a day, pairing counters and all that needs a manager's lane, `manage`. After
      `approval_required`, repeat the request with `approval`. The agent sets `operator` to the employee's number.
x-codes-of-any-address: [not_found, method_not_allowed]
x-codes-reserved:
  not_enrolled: An agent that is not enrolled does not serve in this version.
  clock_untrusted: An agent of this version sells by whatever clock it has.
components:
  securitySchemes:
    lane:
      type: http
      scheme: bearer
      description: >-
        A till's token, from `POST /v1/pair`. A lane that is paired for `online` may only get the health and the
        catalog, close a day without `pos`, quote, make, cancel and refund its own top-ups (also of a package whose
        whole price is `from_balance`, with the `pin`), quote, sell and refund
        memberships with one tender (`wechat` or `alipay` with `payment_ref`, or `stored_value`, which needs the `pin`
        except for a renewal that is due), cancel such a sale that has not succeeded, claim a coupon, refund any store's
        membership onto the card, get the result of an order, and open a card with an `Idempotency-Key` and without
        `card_no` or `account_type`.
        Each such card counts against the quota `misses`. Its other calls get `unauthorized`.
    counter:
      type: apiKey
      in: cookie
      name: trib_7311
      description: >-
        A browser's token, which `POST /v1/pair` sets as a cookie. Its name ends in the port, and over TLS begins with
        `__Host-`. It counts only with the header `Trib-Console`. See the tag Counter.
    admin:
      type: http
      scheme: bearer
      description: "The administrator's token: the file `admin.token` in the agent's data folder."
