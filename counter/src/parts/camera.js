// Scans with the device's camera. While it is on, each code that comes into view is a scan, as from a scanner.
// No picture leaves the page.
import { mistake } from '../api.js'
import { missScan, takeCameraScan } from '../keys.js'
import { employee } from '../session.js'
import { html, loadBarcodeReader, ref, shallowRef, t, watch } from '../shared.js'
import { once } from './controls.js'
import { Icon } from './icons.js'
import { Refusal } from './notice.js'

const FORMATS = ['EAN_13', 'EAN_8', 'UPC_A', 'CODE_128', 'CODE_39']
const LONGEST_SIDE = 960
const PAUSE_MS = 80 // between two pictures, so that a slow device still answers taps
const READS_NEEDED = 2 // one blurred picture may give a wrong code
const GONE = { ms: 1500, pictures: 6 } // a camera that is focusing reads nothing for a while

const NOT_ALLOWED = mistake(
  '没有使用摄像头的权限。请点地址栏左侧的图标，允许本页使用摄像头。',
  'This page may not use the camera. Allow that by the icon at the left of the address bar.',
)
const NOT_STARTED = mistake(
  '摄像头无法启动。请关闭其他正在使用它的应用，刷新页面后重试。',
  'The camera does not start. Close other apps that use it, reload the page, and try again.',
)

const hasCamera = ref(false)
const stream = shallowRef(null)
const failure = shallowRef(null)

async function findCamera() {
  hasCamera.value = (await navigator.mediaDevices.enumerateDevices()).some(({ kind }) => kind === 'videoinput')
}
// A page without HTTPS has no devices, except on the host itself.
if (navigator.mediaDevices) {
  navigator.mediaDevices.addEventListener('devicechange', findCamera)
  findCamera()
}

/* Returns a function that returns the code in the video's present picture, or undefined. Bars are read only from left
 * to right, so each second picture is turned. */
function readerOf(zxing, video) {
  const hints = new Map([[zxing.DecodeHintType.POSSIBLE_FORMATS, FORMATS.map(name => zxing.BarcodeFormat[name])]])
  const readers = [new zxing.QRCodeReader(), new zxing.MultiFormatOneDReader(hints)]
  const canvas = document.createElement('canvas')
  const pen = canvas.getContext('2d', { willReadFrequently: true })
  let isTurned = true
  return () => {
    const scale = Math.min(1, LONGEST_SIDE / Math.max(video.videoWidth, video.videoHeight))
    const [width, height] = [video.videoWidth, video.videoHeight].map(side => Math.round(side * scale))
    isTurned = !isTurned
    Object.assign(canvas, isTurned ? { width: height, height: width } : { width, height })
    if (isTurned) pen.setTransform(0, 1, -1, 0, height, 0)
    pen.drawImage(video, 0, 0, width, height)
    const picture = new zxing.BinaryBitmap(
      new zxing.HybridBinarizer(new zxing.HTMLCanvasElementLuminanceSource(canvas)),
    )
    for (const reader of readers) {
      try {
        return reader.decode(picture, hints).getText().trim()
      } catch {
        // the picture has no code of this reader's kind
      }
    }
    return undefined
  }
}

const isGone = (seen, now) => now.picture - seen.picture > GONE.pictures && now.at - seen.at >= GONE.ms

/* A code counts again only after the camera has seen no code at all. Otherwise two codes that are in view together
 * could hide each other by turns, and be sold again and again. If it returns earlier, it is a missed scan. */
async function scanWhileOn(mine, video, read) {
  const codes = new Map()
  let [picture, last] = [0, { picture: 0, at: 0 }]
  while (stream.value === mine) {
    if (!document.hidden && video.videoWidth > 0) {
      const [code, now] = [read(), { picture: ++picture, at: performance.now() }]
      if (code) {
        const seen = codes.get(code) ?? { reads: 0 }
        if (seen.isTaken && isGone(seen, now)) missScan(code)
        else if (!seen.isTaken && ++seen.reads >= READS_NEEDED) seen.isTaken = takeCameraScan(code)
        codes.set(code, Object.assign(seen, now))
        last = now
      } else if (isGone(last, now)) codes.clear()
    }
    await new Promise(resolve => setTimeout(resolve, PAUSE_MS))
  }
}

function stop() {
  stream.value?.getTracks().forEach(track => track.stop())
  stream.value = failure.value = null
}
watch(() => employee.value?.staff, stop)

async function start() {
  const wanted = { video: { facingMode: 'environment', width: { ideal: 1280 }, height: { ideal: 720 } } }
  const zxing = await loadBarcodeReader()
  const mine = await navigator.mediaDevices.getUserMedia(wanted)
  stop() // a second tap may have started it too
  stream.value = mine
  if (!employee.value) return stop()
  mine.getVideoTracks()[0].onended = stop
  const video = Object.assign(document.createElement('video'), { srcObject: mine, muted: true, playsInline: true })
  await video.play()
  scanWhileOn(mine, video, readerOf(zxing, video)).finally(() => stream.value === mine && stop())
}

function fail(error) {
  stop()
  failure.value = error.name === 'NotAllowedError' ? NOT_ALLOWED : NOT_STARTED
}

const toggle = () => (stream.value || failure.value ? stop() : start().catch(fail))

export const CameraButton = () =>
  hasCamera.value &&
  html`<button
    type="button"
    class="camera-button"
    aria-label=${t('摄像头扫码', 'Scan with the camera')}
    aria-pressed=${Boolean(stream.value)}
    onClick=${once(toggle)}
  >
    <${Icon} of="camera" />
  </button>`

export function CameraView() {
  if (failure.value) return html`<${Refusal} of=${failure.value} />`
  if (!stream.value) return null
  return html`<div class="camera">
    <video autoplay muted playsinline aria-hidden="true" srcObject=${stream.value}></video>
    <p class="hint">
      ${t(
        '对准条码或二维码。同一个码要再扫一次，请先移开两秒。',
        'Aim at a barcode or QR code. To scan the same one again, take it away for two seconds.',
      )}
    </p>
  </div>`
}
