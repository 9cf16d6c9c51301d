// The other forms in which a cashier may ask for an article: those of its barcode, and its name's pinyin initials.

const hasCheckDigit = gtin => [...gtin].reduce((sum, digit, i) => sum + digit * (i % 2 === 0 ? 3 : 1), 0) % 10 === 0

/* The seventh digit says where UPC-E has left out zeros. Each digit of a layout is a position in the code, whose first
 * digit is 0. */
function expandUpcE(code) {
  const layouts = { 3: '00012300000457', 4: '00012340000057' }
  const layout = code[6] <= '2' ? '00012600003457' : (layouts[code[6]] ?? '00012345000067')
  return layout.replace(/./g, position => code[position])
}

/* A GTIN with all 14 digits, or any other code as it is. `gtin.c` finds duplicates by the same rule. */
export function normalCode(code) {
  if (!/^(\d{8}|\d{12,14})$/.test(code)) return code
  const forms = [...(/^0\d{7}$/.test(code) ? [expandUpcE(code)] : []), code.padStart(14, '0')]
  return forms.find(hasCheckDigit) ?? code
}

export const isGtin = code => /^\d{14}$/.test(normalCode(code)) && hasCheckDigit(normalCode(code))

/* The browser can sort by pinyin. In that order, these characters are the first ones of the letters. */
const LETTERS = 'abcdefghjklmnopqrstwxyz'
const FIRSTS = [...'吖丷嚓咑妸发旮哈丌咔垃呣拏喔妑七呥仨他屲夕丫帀']
const collator = new Intl.Collator('zh-u-co-pinyin')

/* It knows only one reading of a character. These have two in the names of goods. */
const TWO_READINGS =
  '长cz 重cz 调td 藏zc 茄qj 参sc 乐ly 厦xs 芥jg 蛤gh 壳kq 朝cz 行xh 弹td 曾zc 伽jg 咖kg 膀bp 脯fp 蚵ek 秘mb 扒pb ' +
  '刨bp 匙cs 系xj 奇qj 莞gw 沈sc 粘nz 卡kq 校xj 盛sc 荠jq 椎zc 轧zy 咳kh 泊bp 埔pb 畜xc'
const initials = new Map(TWO_READINGS.split(' ').map(one => [one[0], one.slice(1)]))

/* Comparing is slow, but even 20,000 names have only a few thousand different characters. */
function initialsOfCharacter(character) {
  if (!initials.has(character)) {
    let [low, high] = [0, FIRSTS.length]
    while (high - low > 1) {
      const middle = (low + high) >> 1
      if (collator.compare(character, FIRSTS[middle]) < 0) high = middle
      else low = middle
    }
    initials.set(character, LETTERS[low].repeat(2))
  }
  return initials.get(character)
}

/* "黄瓜 400g" gives "hg400g". Two texts are returned, for both readings. The name must be in lower case. */
export function initialsOf(name) {
  let [usual, other, isChinese] = ['', '', false]
  for (const character of name) {
    if (character >= '\u3400' && character <= '\u9fff') {
      const both = initialsOfCharacter(character)
      usual += both[0]
      other += both[1]
      isChinese = true
    } else if ((character >= 'a' && character <= 'z') || (character >= '0' && character <= '9')) {
      usual += character
      other += character
    }
  }
  return isChinese ? [usual, other] : ['', '']
}

/* Where the initials have these letters, each in either reading; or -1. */
export function indexInInitials([usual, other], letters) {
  if (usual === other) return usual.indexOf(letters)
  const fitsAt = at => [...letters].every((letter, i) => letter === usual[at + i] || letter === other[at + i])
  return [...usual].findIndex((_, at) => fitsAt(at))
}
