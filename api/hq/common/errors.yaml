# The errors that calls of several files return.
components:
  schemas:
    Error:
      type: object
      required: [error]
      properties: {error: {$ref: '#/components/schemas/Problem'}}
