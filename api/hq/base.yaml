# What holds for all calls of the API of HQ and trib-crm. The build merges this folder; see ../README.md.
openapi: '3.1.0'
info:
  title: Tributary HQ
  version: '1.0.0'
  summary: What tribctl, and any other program, can ask of HQ.
  description: >-
    * **Amounts** are integers in fen. **Times** are RFC 3339 in UTC. The header `Trib-Time-Zone` of each answer names
    the chain's time zone, in which HQ counts its days and clients should show times. If a replica or an earlier run has
    computed a report, the header `Trib-As-Of` repeats its `as_of`.

    * **Requests are closed**: an unknown member is an error. **Answers are open**: ignore members that you do not know.

    * **Rights**: a caller needs all that a call's `x-rights` names; `GET /v1/session` returns the caller's own. A
    regional manager sees only their regions. The administrator's token has all rights until a second user may approve;
    then it manages users, and reads the log and the doctor's findings.

    * **Counters** make the calls that have `x-counter` through their store's agent, for an employee with that right.

    * **Dual approval**: a call that needs approval is answered with 202 and a proposal. An approved proposal has been
    carried out when it has an `outcome`; `why` there says what could not be done.

    * Each change is **logged** before it is made.
  license:
    name: Apache-2.0
    identifier: Apache-2.0
servers:
  - url: http://127.0.0.1:7403
    description: On its own machine. Others connect to `tls_listen`.
security:
  - token: []
tags:
  - name: Service
    description: Whether HQ works.
  - name: Users
    description: Signing in, roles and the log.
  - name: Proposals
    description: Exceptions, and decisions that need dual approval.
  - name: Finance
    description: Days, bills and months.
  - name: Reports
    description: Sums over a range of business days, and over the range before.
  - name: Stores
    description: Stores, their hosts, and regions.
  - name: Cards
    description: Accounts, cards and members.
  - name: Books
    description: Journals, proofs, months and the settlement.
  - name: Rules
    description: Prices, bonuses and points.
  - name: CRM
    description: >-
      Customer relations. HQ forwards most of these calls to `trib-crm`; they have the further errors 409
      `crm_not_enrolled` and 503 `crm_unavailable`.
components:
  securitySchemes:
    token:
      type: http
      scheme: bearer
      description: A user's token, a session's, or the administrator's.
    reader:
      type: http
      scheme: bearer
      description: The token of a reader of the event feed.
