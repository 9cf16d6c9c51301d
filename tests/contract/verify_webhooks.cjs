// Verifies deliveries with the reference library of Standard Webhooks, and prints how many are valid.
//
//   node verify_webhooks.cjs PACKAGES SECRET FILE
//
// PACKAGES is the folder with node_modules. FILE has a JSON array of {headers, body}.
const [packages, secret, file] = process.argv.slice(2)
const { Webhook, WebhookVerificationError } = require(`${packages}/node_modules/standardwebhooks`)

function isValid({ headers, body }) {
  try {
    return Boolean(new Webhook(secret).verify(body, headers))
  } catch (error) {
    if (error instanceof WebhookVerificationError) return false
    throw error
  }
}

console.log(require(file).filter(isValid).length)
