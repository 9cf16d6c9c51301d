"""A counter whose Chromium has a fake camera, which plays a file of grey pictures again and again."""

import base64
import pathlib

from counter_page import CounterPage

WIDTH, HEIGHT = 640, 480
BLANK = b"\xc8" * (WIDTH * HEIGHT)
# Draws a PNG as a camera would see it: smaller, askew, blurred and without full contrast. Returns its grey values.
PHOTOGRAPH = f"""const [png, turn] = arguments, bytes = Uint8Array.from(atob(png), c => c.charCodeAt(0))
return createImageBitmap(new Blob([bytes])).then(image => {{
  const pen = new OffscreenCanvas({WIDTH}, {HEIGHT}).getContext('2d'), scale = 400 / Math.max(image.width, image.height)
  pen.fillStyle = '#ccc'
  pen.fillRect(0, 0, {WIDTH}, {HEIGHT})
  pen.filter = 'blur(0.6px) contrast(0.7)'
  pen.translate({WIDTH} / 2, {HEIGHT} / 2)
  pen.rotate(turn * Math.PI / 180)
  pen.scale(scale, scale)
  pen.drawImage(image, -image.width / 2, -image.height / 2)
  return new Uint8Array(pen.getImageData(0, 0, {WIDTH}, {HEIGHT}).data.filter((_, i) => i % 4 === 1)).toBase64()
}})"""
# Draws rows of modules with a quiet zone, and returns the PNG.
DRAW = """const [rows] = arguments, canvas = document.createElement('canvas'), pen = canvas.getContext('2d')
Object.assign(canvas, { width: 8 * rows[0].length + 160, height: 8 * rows.length + 160 })
pen.fillStyle = '#fff'
pen.fillRect(0, 0, canvas.width, canvas.height)
pen.fillStyle = '#000'
rows.forEach((row, y) => [...row].forEach((dark, x) => Number(dark) && pen.fillRect(80 + 8 * x, 80 + 8 * y, 8, 8)))
return canvas.toDataURL().split(',')[1]"""
COUNT_PICTURES = """const pen = CanvasRenderingContext2D.prototype
window.pictures = 0
pen.realDrawImage ??= pen.drawImage
pen.drawImage = function (...parts) { pictures++; this.realDrawImage(...parts) }"""


def ean_13(digits):
    """Its 95 modules."""
    odd = "0001101 0011001 0010011 0111101 0100011 0110001 0101111 0111011 0110111 0001011".split()
    right = [code.translate(str.maketrans("01", "10")) for code in odd]
    sets = "AAAAAA AABABB AABBAB AABBBA ABAABB ABBAAB ABBBAA ABABAB ABABBA ABBABA".split()[int(digits[0])]
    left = (odd[int(d)] if kind == "A" else right[int(d)][::-1] for d, kind in zip(digits[1:7], sets))
    return f"101{''.join(left)}01010{''.join(right[int(d)] for d in digits[7:])}101"


class CameraPage(CounterPage):
    def __init__(self, chain, folder):
        self.film = pathlib.Path(folder, "camera.y4m")
        self.flags = (*self.flags, "--use-fake-device-for-media-stream", "--use-fake-ui-for-media-stream",
                      f"--use-file-for-fake-video-capture={self.film}")
        self.write_film([BLANK])
        super().__init__(chain, folder)

    def write_film(self, pictures):
        """Each picture lasts half a second."""
        frames = b"".join(b"FRAME\n" + grey + b"\x80" * (WIDTH * HEIGHT // 2) for grey in pictures)
        self.film.write_bytes(b"YUV4MPEG2 W%d H%d F2:1 Ip A1:1 C420jpeg\n" % (WIDTH, HEIGHT) + frames)

    def photograph(self, png, turn=4):
        return base64.b64decode(self.js(PHOTOGRAPH, png, turn))

    def bars(self, digits, turn=4):
        return self.photograph(self.js(DRAW, [ean_13(digits)] * 40), turn)

    def qr_code(self, text):
        library, = pathlib.Path(self.chain.programs, "console/vendor").glob("uqr-*.js")
        rows = self.js(f"return import('/vendor/{library.name}').then(qr => qr.encode(arguments[0]).data)", text)
        return self.photograph(self.js(DRAW, rows))

    def switch_camera_off(self):
        if self.js("return !!document.querySelector('.camera')"):
            self.click("Scan with the camera")

    def show(self, *pictures):
        """Chromium opens the file whenever the page switches the camera on."""
        self.switch_camera_off()
        self.write_film(pictures)
        self.js(COUNT_PICTURES)
        self.click("Scan with the camera")
        self.wait_for(".camera")

    def keep_showing(self, pictures=40):
        """Waits until the page has read so many more pictures, which takes it at least 80 ms each."""
        self.wait_for_answer("return pictures >= arguments[0]", self.js("return pictures") + pictures)
