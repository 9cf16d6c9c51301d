// Turns the picture that a user has chosen into a logo. Most have only a large PNG or JPEG, so the browser makes it
// smaller. The server checks the result again.
import { mistake } from '../parts/form.js'

const MAX_BYTES = 16384
const FILE_MAX_BYTES = 30 * 1024 * 1024
const TYPES = ['image/png', 'image/jpeg', 'image/webp', 'image/svg+xml']

/* From the sharpest to the smallest, as [pixels, type, quality]. */
const ATTEMPTS = [
  [320, 'image/png'],
  [320, 'image/jpeg', 0.9],
  [240, 'image/jpeg', 0.8],
  [160, 'image/jpeg', 0.7],
  [96, 'image/jpeg', 0.6],
]

const readUrl = blob =>
  new Promise((resolve, reject) => {
    const reader = new FileReader()
    reader.onload = () => resolve(reader.result)
    reader.onerror = reject
    reader.readAsDataURL(blob)
  })

async function readImage(file) {
  const image = new Image()
  image.src = await readUrl(file)
  await image.decode()
  return image
}

/* The whole picture, in the middle of a white square. */
function draw(image, pixels) {
  const canvas = Object.assign(document.createElement('canvas'), { width: pixels, height: pixels })
  const context = Object.assign(canvas.getContext('2d'), { fillStyle: '#fff', imageSmoothingQuality: 'high' })
  const sides = [image.width || pixels, image.height || pixels] // an SVG may have no size
  const [width, height] = sides.map(side => (side * pixels) / Math.max(...sides))
  context.fillRect(0, 0, pixels, pixels)
  context.drawImage(image, (pixels - width) / 2, (pixels - height) / 2, width, height)
  return canvas
}

const tooLarge = () => mistake('图片太大，请换一张小于 30 MB 的。', 'The picture is too large. Choose one below 30 MB.')

async function shrink(image) {
  for (const [pixels, type, quality] of ATTEMPTS) {
    const blob = await new Promise(resolve => draw(image, pixels).toBlob(resolve, type, quality))
    if (blob.size <= MAX_BYTES) return blob
  }
  throw tooLarge()
}

/* Gives the API's `logo` and `logo_type`, and `isShrunk`. Throws a mistake(). */
export async function readLogo(file) {
  if (file.size > FILE_MAX_BYTES) throw tooLarge()
  const image = await readImage(file).catch(() => {
    throw mistake(
      '这个文件不是图片，或已损坏。请使用 PNG、JPEG、WebP 或 SVG 图片。',
      'This file is no image, or is damaged. Use a PNG, JPEG, WebP or SVG.',
    )
  })
  const blob = file.size <= MAX_BYTES && TYPES.includes(file.type) ? file : await shrink(image)
  return { logo: (await readUrl(blob)).split(',')[1], logo_type: blob.type, isShrunk: blob !== file }
}
