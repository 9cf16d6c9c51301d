// Draws rows in black and white, dot for dot as a receipt printer prints them. A row is one of these:
//
//   [left, right?, style?]   a text, and a figure at the right edge; `style` is 'large' or 'indented'
//   { centred, style? }      a text in the middle; `style` may also be 'huge'
//   { isCut }                begins a new sheet
//   { barcode }              a text as Code 128
//   null                     a rule

const MAX_HEIGHT = 16000 // the most that the host takes in one call: two metres
const MARGIN = 8
const GAP = 12
const BAR_HEIGHT = 72
const QUIET_MODULES = 10
const FONT = '"PingFang SC", "Microsoft YaHei", "Noto Sans CJK SC", sans-serif'

/* A word, a run of spaces, or any other character. A line may end after each. */
const PIECES = /[!-~]+|\s+|./gu

function wrap(pen, text, width) {
  const fits = line => pen.measureText(line.trimEnd()).width <= width
  const lines = ['']
  for (const piece of (text.match(PIECES) ?? []).flatMap(piece => (fits(piece) ? [piece] : [...piece]))) {
    if (lines.at(-1) && !fits(lines.at(-1) + piece)) lines.push('')
    lines[lines.length - 1] += piece
  }
  return lines.map(line => line.trim())
}

/* A strip is `{height, draw(pen)}`, and draws itself at the top of the paper. Each line of text is one. */
function textStrips(pen, width, { left, centred, right = '', style }) {
  const size = { large: 32, huge: 88 }[style] ?? 24
  const font = `${size > 24 ? 'bold ' : ''}${size}px ${FONT}`
  const from = style === 'indented' ? size : 0
  const strip = (...texts) => ({
    height: size + 8,
    draw(pen) {
      pen.font = font
      for (const [text, textAlign, x] of texts) Object.assign(pen, { textAlign }).fillText(text, x, size)
    },
  })
  pen.font = font
  if (centred !== undefined) return wrap(pen, centred, width).map(line => strip([line, 'center', width / 2]))
  const taken = right ? pen.measureText(right).width + GAP : 0
  const leftLines = room => wrap(pen, left, room - from).map(line => [line, 'left', from])
  const rightLines = wrap(pen, right, width).map(line => [line, 'right', width])
  if (taken > width / 2 && from + pen.measureText(left).width + taken > width)
    return [...leftLines(width), ...rightLines].map(line => strip(line))
  return leftLines(width - taken).map((line, at) => (at === 0 ? strip(line, ...rightLines) : strip(line)))
}

function ruleStrip(width) {
  function draw(pen) {
    for (let x = 0; x < width; x += 12) pen.fillRect(x + 2, 8, 8, 2)
  }
  return { height: 18, draw }
}

/* Scanners miss bars of one dot. So a code that is too long for two dots a module runs down the paper. */
function barcodeStrip(width, text) {
  const made = {}
  window.JsBarcode(made, text, { format: 'CODE128' })
  const modules = [...made.encodings.map(({ data }) => data).join('')]
  const across = Math.min(3, Math.floor(width / (modules.length + 2 * QUIET_MODULES)))
  const isAcross = across >= 2
  const start = Math.floor((width - modules.length * across) / 2)
  const bar = at =>
    isAcross
      ? [start + at * across, GAP, across, BAR_HEIGHT]
      : [width / 2 - BAR_HEIGHT, (QUIET_MODULES + at) * 2, 2 * BAR_HEIGHT, 2]
  return {
    height: isAcross ? BAR_HEIGHT + GAP + 2 : (modules.length + 2 * QUIET_MODULES) * 2,
    draw: pen => modules.forEach((module, at) => module === '1' && pen.fillRect(...bar(at))),
  }
}

const heightOf = strips => strips.reduce((total, { height }) => total + height, 2 * MARGIN)

const newPen = (width, height) =>
  Object.assign(document.createElement('canvas'), { width, height }).getContext('2d', { willReadFrequently: true })

/* A thermal printer has no grey, so the edges of letters become black or white here. */
function drawSheet(width, strips) {
  const pen = newPen(width, heightOf(strips))
  pen.translate(0, MARGIN)
  for (const { height, draw } of strips) {
    draw(pen)
    pen.translate(0, height)
  }
  const image = pen.getImageData(0, 0, width, pen.canvas.height)
  const bits = new Uint8Array(image.data.length / 32)
  for (let dot = 0; dot < bits.length * 8; dot++) {
    const isBlack = image.data[dot * 4 + 3] >= 112
    if (isBlack) bits[dot >> 3] |= 0x80 >> (dot & 7)
    image.data.fill(isBlack ? 0 : 255, dot * 4, dot * 4 + 3)
    image.data[dot * 4 + 3] = 255
  }
  pen.putImageData(image, 0, 0)
  return { canvas: pen.canvas, bits }
}

/* Returns the sheets, each as a `canvas` and as the `bits` of `POST /v1/print`. */
export function drawSheets(rows, width) {
  const pen = newPen(1, 1)
  function stripsOf(row) {
    if (row === null) return ruleStrip(width)
    if (row.isCut) return { isCut: true, height: 0, draw() {} }
    if (row.barcode) return barcodeStrip(width, row.barcode)
    if (!Array.isArray(row)) return textStrips(pen, width, row)
    return textStrips(pen, width, { left: String(row[0] ?? ''), right: String(row[1] ?? ''), style: row[2] })
  }
  const sheets = [[]]
  for (const strip of rows.flatMap(stripsOf)) {
    if (strip.isCut || heightOf(sheets.at(-1)) + strip.height > MAX_HEIGHT) sheets.push([])
    sheets.at(-1).push(strip)
  }
  return sheets.map(strips => drawSheet(width, strips))
}
