// The pickers within a rule's sentence: for a date with an optional time, for hours, and for several of known values.
import { html, onUnmounted, ref } from '../libraries.js'
import { t } from '../language.js'
import { notifyError } from '../parts/notify.js'

const SEARCH_FROM = 9 // choices
const FOUND_MAX = 100 // choices that are listed, if there is a search
const INCOMPLETE = '?' // the server refuses it as a date
const NAMED_MAX = 4 // of the chosen values, while the list is closed

/* The value is "2026-12-01" or "2026-12-01T09:00". A field of the kind `day` has no time. */
export function DatePicker({ field: { of, key, kind, label } }) {
  const [date = '', time = ''] = String(of[key] ?? '').split(/[T ]/)
  function set(newDate, newTime) {
    of[key] = newTime ? `${newDate}T${newTime}` : newDate
  }
  // A date that is incomplete or impossible is empty for the browser, which sends no event for it.
  function onDate({ target: { value, validity } }) {
    const typed = value || (validity.badInput ? INCOMPLETE : '')
    if (typed !== date) set(typed, time)
  }
  const timeLabel = t(`${label}：时刻（选填）`, `${label}: time (optional)`)
  return html`<span class="field dates">
    <input
      type="date"
      aria-label=${label}
      value=${date === INCOMPLETE ? '' : date}
      onInput=${onDate}
      onKeyup=${onDate}
    />
    ${
      kind !== 'day' &&
      html`<input
        type="time"
        aria-label=${timeLabel}
        title=${timeLabel}
        value=${time}
        onInput=${({ target }) => set(date, target.value)}
      />`
    }
  </span>`
}

/* The value is a list of two times. A browser has no 24:00, but an end at 00:00 means the same. */
export function HoursPicker({ field: { of, key, label } }) {
  const input = (i, words) => html`<input
    type="time"
    aria-label=${label + words}
    value=${String(of[key][i] ?? '').replace('24:00', '00:00')}
    onInput=${({ target }) => (of[key][i] = target.value)}
  />`
  return html`<span class="field dates">${input(0, t('开始', ' from'))}–${input(1, t('结束', ' until'))}</span>`
}

function chosenInWords(names) {
  if (names.length === 0) return t('请选择', 'Choose')
  const first = names.slice(0, NAMED_MAX).join(t('、', ', '))
  const more = names.length - NAMED_MAX
  return more > 0 ? t(`${first} 等 ${names.length} 项`, `${first} and ${more} more`) : first
}

const nothingInWords = mayAdd =>
  mayAdd
    ? t('商品目录是空的，请在上面输入收银机所用的编码。', 'The catalog is empty. Type the code that your tills use.')
    : t('暂无可选项。', 'There is nothing to choose yet.')

/* Edits a list. `known` are the values to offer, and `nameOf` gives the words of a value. The list's other values are
 * offered too, so that the user can remove them. The choices exist only while the picker is open, because a page may
 * have many rules, and a chain hundreds of stores. With `find(text, n)`, `known` is only a part, and the server
 * searches for the others. With `isSingle`, the field has one value and no list. With `mayAdd`, the text that the user
 * has searched for is a choice too. */
export const ListPicker = {
  props: ['field', 'known', 'nameOf', 'find', 'isSingle', 'mayAdd'],
  setup(props) {
    const root = ref(null)
    const isOpen = ref(false)
    const search = ref('')
    const found = ref([])

    async function onSearch({ target: { value: text } }) {
      search.value = text
      const values = props.find && text ? await props.find(text, FOUND_MAX) : []
      if (text === search.value) found.value = values
    }

    function closeIfOutside({ target }) {
      if (isOpen.value && !root.value.contains(target)) isOpen.value = false
    }
    function onKeydown({ key }) {
      if (key !== 'Escape') return
      isOpen.value = false
      root.value.querySelector('button').focus()
    }
    addEventListener('click', closeIfOutside, true)
    onUnmounted(() => removeEventListener('click', closeIfOutside, true))

    const isSame = (one, other) => String(one) === String(other) // a file may write a region as a text

    function toggle(value, isChecked) {
      const { of, key } = props.field
      if (props.isSingle) of[key] = isChecked ? value : ''
      else of[key] = [...of[key].filter(other => !isSame(other, value)), ...(isChecked ? [value] : [])]
    }

    function Choices({ chosen, label }) {
      const known = props.find && search.value ? found.value : props.known
      const all = [...chosen.filter(value => !known.some(other => isSame(other, value))), ...known]
      const isFound = value => `${value} ${props.nameOf(value)}`.toLowerCase().includes(search.value.toLowerCase())
      const typed = search.value.trim()
      const matches = all.filter(isFound)
      const isNew = props.mayAdd && typed && !all.some(value => value === typed || props.nameOf(value) === typed)
      const listed = [...matches.slice(0, FOUND_MAX), ...(isNew ? [typed] : [])]
      return html`<span class="picker-choices" role="group" aria-label=${label}>
        ${
          (props.find || props.mayAdd || all.length >= SEARCH_FROM) &&
          html`<input
            type="search"
            aria-label=${t('搜索', 'Search')}
            placeholder=${t('搜索', 'Search')}
            value=${search.value}
            maxlength="64"
            onInput=${event => onSearch(event).catch(notifyError)}
          />`
        }
        ${(props.find || matches.length > FOUND_MAX) && html`<small>${t('其余请搜索。', 'Search for others.')}</small>`}
        ${listed.length === 0 && !props.find && nothingInWords(props.mayAdd)}
        ${listed.map(
          value => html`<label key=${value}>
            <input
              type="checkbox"
              checked=${chosen.some(other => isSame(other, value))}
              onChange=${({ target }) => toggle(value, target.checked)}
            />
            ${props.nameOf(value)}
          </label>`,
        )}
      </span>`
    }

    return () => {
      const { of, key, label } = props.field
      const chosen = props.isSingle ? [of[key]].filter(Boolean) : of[key]
      const words = chosenInWords(chosen.map(value => props.nameOf(value)))
      return html`<span class="picker" ref=${root} onKeydown=${onKeydown}>
        <button
          type="button"
          title=${label}
          aria-label=${label + t('：', ': ') + words}
          aria-expanded=${isOpen.value}
          onClick=${() => {
            isOpen.value = !isOpen.value
          }}
        >
          ${words}
        </button>
        ${isOpen.value && Choices({ chosen, label })}
      </span>`
    }
  },
}
