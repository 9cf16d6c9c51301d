// Tells a scanner from a typist, and passes scans and keys to the screen or dialog that is on top.
//
// A scanner is a keyboard, and its first key looks like anybody's. So keys reach the focused field as always, and when
// they turn out to be a scan, the field gets its earlier text back. All times are those of the events, which a busy
// page does not distort.
import { onMounted, onUnmounted, ref, updateRoute } from './shared.js'

const SCAN_KEYS = 6
const SCAN_GAP_MS = 35
const PAUSE_MS = 150 // a wireless scanner may stall for this long within a code
const AFTER_SCAN_MS = 150
const MODIFIERS = ['Shift', 'Control', 'Alt', 'Meta', 'CapsLock']

/* What a key of the US layout writes, without and with Shift. */
const SIGNS = {
  Space: '  ',
  Minus: '-_',
  Equal: '=+',
  BracketLeft: '[{',
  BracketRight: ']}',
  Backslash: '\\|',
  Semicolon: ';:',
  Quote: '\'"',
  Backquote: '`~',
  Comma: ',<',
  Period: '.>',
  Slash: '/?',
  NumpadAdd: '++',
  NumpadMultiply: '**',
  NumpadDivide: '//',
  NumpadSubtract: '--',
  NumpadDecimal: '..',
}

/* An input method changes `key`, but not `code`. */
function characterOf({ code, shiftKey }) {
  const last = code.at(-1)
  if (/^Digit\d$/.test(code)) return shiftKey ? ')!@#$%^&*('[last] : last
  if (/^Numpad\d$/.test(code)) return last
  if (/^Key[A-Z]$/.test(code)) return shiftKey ? last : last.toLowerCase()
  return SIGNS[code]?.[Number(shiftKey)]
}

const layers = []

/* While the calling component is mounted and no later one covers it, it gets the keys and scans.
 *
 *   keys()       returns its actions by key, such as `{ Space: pay, F8: hold }`
 *   scan(text)   handles a scan
 *   defers(text) returns true if a code that the camera sees must not count yet
 *   miss(text)   notes a scan that a dialog above it has refused
 *   field()      returns the input that gets typed text if no other input has the focus */
export function useKeys(layer) {
  onMounted(() => layers.push(layer))
  onUnmounted(() => layers.splice(layers.indexOf(layer), 1))
}

let audio

/* True while the browser lets the page play sounds. */
export const isSounding = ref(false)

export function wakeSound() {
  audio ??= Object.assign(new AudioContext(), { onstatechange: () => (isSounding.value = audio.state === 'running') })
  isSounding.value = audio.state === 'running'
  if (!isSounding.value) audio.resume()
}

/* Plays each `[hertz, seconds]` after the other. */
function play(type, ...tones) {
  wakeSound()
  let at = audio.currentTime
  for (const [frequency, seconds] of tones) {
    const tone = new OscillatorNode(audio, { type, frequency })
    tone.connect(new GainNode(audio, { gain: type === 'square' ? 0.3 : 0.8 })).connect(audio.destination)
    tone.start(at)
    at += seconds
    tone.stop(at)
  }
}

/* A low tone, unlike the scanner's own, says that a scan was refused. */
export const beep = () => play('square', [330, 0.4])

/* Three rising tones say that a customer's payment has arrived. */
export const chime = () => play('triangle', [784, 0.13], [988, 0.13], [1319, 0.35])

/* A doorbell's two tones, twice, say that an online order waits. */
export const ring = () => play('triangle', [1319, 0.25], [1047, 0.45], [1319, 0.25], [1047, 0.6])

/* A scan by the camera, which has no tone of its own. Returns false if the screen cannot take it yet. */
export function takeCameraScan(text) {
  if (layers.at(-1)?.defers?.(text)) return false
  play('square', [2000, 0.06])
  layers.at(-1)?.scan(text)
  return true
}

export function missScan(text) {
  beep()
  for (const layer of layers) layer.miss?.(text)
}

const focusedField = () => (document.activeElement instanceof HTMLInputElement ? document.activeElement : null)

/* The keys that have followed each other within PAUSE_MS, and the field as it was before them. `quick` counts the gaps
 * below SCAN_GAP_MS, and `run` those since the last longer one. */
let burst = null
let scannedAt = -Infinity
let isTextLate = false

function fieldBeforeKey() {
  const field = focusedField()
  const { value, selectionStart: from, selectionEnd: to } = field ?? {}
  return { field, value, from, to }
}

/* Android sends no codes. There the text is what the field has gained. */
function textOf({ text, hasCodes, field, value, from, to }) {
  if (hasCodes) return text
  return field ? field.value.slice(from, field.value.length - (value.length - to)).normalize('NFKC') : ''
}

function undo({ field, value, from, to }) {
  if (!field?.isConnected) return
  field.blur() // ends an input method's composition
  field.value = value
  field.dispatchEvent(new Event('input'))
  field.focus()
  if (from !== null) field.setSelectionRange(from, to) // a checkbox or a file's input has no caret
}

/* A screen or a dialog has opened during the burst, and its field gets the remaining keys. */
function followFocus() {
  const next = fieldBeforeKey()
  undo(burst)
  next.field.focus()
  Object.assign(burst, next)
}

/* A fast typist has some quick gaps too, but not most of them. */
const isQuick = ({ keys, quick, run }) => 3 * quick >= 2 * (keys - 1) || run >= SCAN_KEYS - 1

/* True just after so many quick keys that no typist has made them. A scanner may pause before its Enter. */
const followsScan = (event, least = SCAN_KEYS) =>
  burst?.keys >= least && isQuick(burst) && event.timeStamp - burst.at < PAUSE_MS

/* Returns true if this Enter belongs to a scanner, even if no field has got the scan's text. */
function endBurst(event) {
  const isScan = followsScan(event)
  const ended = isScan || event.timeStamp - burst?.at < SCAN_GAP_MS ? burst : null
  const text = ended ? textOf(ended) : ''
  burst = null
  if (!ended) return false
  // A barcode may be too short for a scan. The search finds it as typed text, but it must confirm nothing.
  // A screen's keyboard may send a key without text just before its Enter.
  if (!isScan && ended.field?.type === 'search' && !isQuick(ended)) return false
  if (!isScan && ended.field && text.length < (ended.field.type === 'search' ? SCAN_KEYS : 1)) return false
  scannedAt = event.timeStamp
  undo(ended)
  isTextLate = true
  setTimeout(() => (isTextLate = false), AFTER_SCAN_MS)
  if (text.trim()) layers.at(-1)?.scan(text.trim())
  return true
}

/* Runs the key's action, unless the focused element needs the key. Returns true if there is one. */
function act(name, event) {
  const action = layers.at(-1)?.keys?.()[name]
  const isWriting = focusedField()?.type === 'search' && focusedField().value !== ''
  if (!action || event.isComposing) return false
  if (isWriting && !/^F\d$/.test(name)) return false
  if (name === 'Enter' && event.target.closest('button, a')) return false
  event.preventDefault()
  if (!event.repeat) action()
  return true
}

function onKeyDown(event) {
  const isEnter = event.key === 'Enter' || ['Enter', 'NumpadEnter'].includes(event.code)
  const isLineFeed = event.ctrlKey && event.code === 'KeyJ' // the browser would open its downloads
  if (MODIFIERS.includes(event.key)) return
  if ((isEnter || isLineFeed) && (event.repeat || event.timeStamp - scannedAt < AFTER_SCAN_MS)) {
    event.preventDefault()
    return
  }
  if (isEnter) {
    if (endBurst(event)) event.preventDefault()
    else act('Enter', event)
    return
  }
  if (event.ctrlKey || event.altKey || event.metaKey) return

  const hasCode = !['', 'Unidentified'].includes(event.code)
  const character = hasCode ? characterOf(event) : /^.$/u.exec(event.key)?.[0].normalize('NFKC')
  const isText = character !== undefined || (!hasCode && ['Unidentified', 'Process'].includes(event.key))
  const gap = isText && burst && !event.repeat ? event.timeStamp - burst.at : Infinity
  const isInBurst = gap < SCAN_GAP_MS || (gap < PAUSE_MS && followsScan(event, 3))
  isTextLate = false
  const isQuickTab = event.key === 'Tab' && event.timeStamp - burst?.at < SCAN_GAP_MS
  if (isQuickTab) burst.at = event.timeStamp // a scanner may send it before its Enter
  if (isQuickTab || (!isText && followsScan(event))) return event.preventDefault()
  if (isInBurst && character === ' ' && !focusedField()) event.preventDefault() // it would press the focused button
  if (!isInBurst && (act(character === ' ' ? 'Space' : (character ?? event.key), event) || !isText)) {
    burst = null
    return
  }
  if (gap >= PAUSE_MS) {
    if (!focusedField() && character !== ' ') layers.at(-1)?.field?.()?.focus()
    burst = { text: '', keys: 0, quick: 0, run: 0, hasCodes: true, ...fieldBeforeKey() }
  } else if (isInBurst && burst.hasCodes && focusedField() && focusedField() !== burst.field) {
    followFocus()
  }
  burst.at = event.timeStamp
  burst.keys++
  burst.quick += Number(gap < SCAN_GAP_MS)
  burst.run = gap < SCAN_GAP_MS ? burst.run + 1 : 0
  burst.text += character ?? ''
  burst.hasCodes &&= character !== undefined
}

// A busy browser delivers keys before `hashchange`. Vue draws the new screen between these two listeners.
addEventListener('keydown', updateRoute, true)
addEventListener('keydown', onKeyDown, true)

// An input method may deliver a scan's text after its Enter.
addEventListener('beforeinput', event => isTextLate && event.preventDefault(), true)

// A click leaves the focus in the field. Otherwise the next Enter would press the same button again.
addEventListener('mousedown', event => event.target.closest('button, a') && event.preventDefault(), true)
