// Reads a picture that the user has chosen, and draws it smaller.
import { mistake } from './form.js'

const FILE_MAX_BYTES = 30 * 1024 * 1024

export const readUrl = blob =>
  new Promise((resolve, reject) => {
    const reader = new FileReader()
    reader.onload = () => resolve(reader.result)
    reader.onerror = reject
    reader.readAsDataURL(blob)
  })

export const tooLarge = () =>
  mistake('图片太大，请换一张小于 30 MB 的。', 'The picture is too large. Choose one below 30 MB.')

/* Throws a mistake(). */
export async function readImage(file) {
  if (file.size > FILE_MAX_BYTES) throw tooLarge()
  const image = new Image()
  try {
    image.src = await readUrl(file)
    await image.decode()
  } catch {
    throw mistake(
      '这个文件不是图片，或已损坏。请使用 PNG、JPEG、WebP 或 SVG 图片。',
      'This file is no image, or is damaged. Use a PNG, JPEG, WebP or SVG.',
    )
  }
  return image
}

/* The whole picture in the middle of a white square, or with `fills` as much of it as covers the square. */
function draw(image, pixels, fills) {
  const canvas = Object.assign(document.createElement('canvas'), { width: pixels, height: pixels })
  const context = Object.assign(canvas.getContext('2d'), { fillStyle: '#fff', imageSmoothingQuality: 'high' })
  const sides = [image.width || pixels, image.height || pixels] // an SVG may have no size
  const [width, height] = sides.map(side => (side * pixels) / (fills ? Math.min : Math.max)(...sides))
  context.fillRect(0, 0, pixels, pixels)
  context.drawImage(image, (pixels - width) / 2, (pixels - height) / 2, width, height)
  return canvas
}

/* Returns the blob of the first attempt that has at most `maxBytes`. An attempt is [pixels, type, quality]. */
export async function shrink(image, { attempts, maxBytes, fills }) {
  for (const [pixels, type, quality] of attempts) {
    const blob = await new Promise(resolve => draw(image, pixels, fills).toBlob(resolve, type, quality))
    if (blob.size <= maxBytes) return blob
  }
  throw tooLarge()
}
