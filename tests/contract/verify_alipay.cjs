// Checks signatures with Alipay's own SDK. Prints, as JSON, its signature for each request and its verdict on each
// callback.
//
//   node verify_alipay.cjs PACKAGES FILE
//
// PACKAGES is the folder with node_modules. FILE has {key, pub, requests, callbacks}; the last two are lists of fields.
const [packages, file] = process.argv.slice(2)
const { AlipaySdk } = require(`${packages}/node_modules/alipay-sdk/dist/commonjs`)
const { key, pub, requests, callbacks } = require(file)
const sdk = new AlipaySdk({ appId: requests[0].app_id, privateKey: key, keyType: 'PKCS8', alipayPublicKey: pub })

function signature({ method, biz_content, timestamp, notify_url, app_auth_token }) {
  const token = app_auth_token && { app_auth_token }
  const query = sdk.sdkExecute(method, { bizContent: JSON.parse(biz_content), timestamp, notify_url, ...token })
  return new URLSearchParams(query).get('sign')
}

console.log(JSON.stringify([requests.map(signature), callbacks.map(fields => sdk.checkNotifySignV2(fields))]))
