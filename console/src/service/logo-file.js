// Turns the picture that a user has chosen into a logo. Most have only a large PNG or JPEG, so the browser makes it
// smaller. The server checks the result again.
import { readImage, readUrl, shrink } from '../parts/image-file.js'

const MAX_BYTES = 16384
const TYPES = ['image/png', 'image/jpeg', 'image/webp', 'image/svg+xml']

/* From the sharpest to the smallest, as [pixels, type, quality]. */
const ATTEMPTS = [
  [320, 'image/png'],
  [320, 'image/jpeg', 0.9],
  [240, 'image/jpeg', 0.8],
  [160, 'image/jpeg', 0.7],
  [96, 'image/jpeg', 0.6],
]

/* Gives the API's `logo` and `logo_type`, and `isShrunk`. Throws a mistake(). */
export async function readLogo(file) {
  const image = await readImage(file)
  const blob =
    file.size <= MAX_BYTES && TYPES.includes(file.type)
      ? file
      : await shrink(image, { attempts: ATTEMPTS, maxBytes: MAX_BYTES })
  return { logo: (await readUrl(blob)).split(',')[1], logo_type: blob.type, isShrunk: blob !== file }
}
