// Signs requests with the SDK wechatpay-axios-plugin. Prints, as JSON, its Authorization header for each request.
//
//   node verify_wechat_pay.cjs PACKAGES FILE
//
// PACKAGES is the folder with node_modules. FILE has {key, merchant, serial, requests}; a request has {url, body,
// timestamp, nonce_str}, and is a GET if it has no body.
const [packages, file] = process.argv.slice(2)
const { Formatter, Rsa } = require(`${packages}/node_modules/wechatpay-axios-plugin`)
const { key, merchant, serial, requests } = require(file)

function authorization({ url, body, timestamp, nonce_str }) {
  const { pathname, search } = new URL(url)
  const text = Formatter.request(body ? 'POST' : 'GET', pathname + search, timestamp, nonce_str, body)
  return Formatter.authorization(merchant, nonce_str, Rsa.sign(text, key), timestamp, serial)
}

console.log(JSON.stringify(requests.map(authorization)))
