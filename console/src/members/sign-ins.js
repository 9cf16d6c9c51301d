// A member's sign-ins to the member's page. The audit log records each look, so they are read only on request.
import { html, ref } from '../libraries.js'
import { t, word } from '../language.js'
import { load } from '../api.js'
import { local } from '../format.js'
import { DataTable } from '../parts/data-table.js'
import { Failure, More } from '../parts/page.js'

const columns = () => [
  { title: t('登录时间', 'Sign-in time'), kind: 'text', value: item => local(item.at) },
  {
    title: t('方式和来源地址', 'How and from where'),
    kind: 'text',
    value: item => item.address,
    show: item => html`<span>${word('sign_in_method', item.method)} <small>${item.address}</small></span>`,
  },
]

const List = {
  props: ['account'],
  setup(props) {
    const state = load(`/accounts/${props.account}/member/sign-ins`, { isCostly: true })
    return () => {
      if (!state.data) return state.error && html`<${Failure} error=${state.error} retry=${state.reload} />`
      return html`<${DataTable}
        id=${item => state.data.items.indexOf(item)}
        rows=${state.data.items}
        columns=${columns()}
        firstRows=${5}
        empty=${t('近六个月没有登录记录。', 'No sign-ins in the last six months.')}
      />`
    }
  },
}

export const SignIns = {
  props: ['account'],
  setup(props) {
    const isOpen = ref(false)
    return () => html`<div class="sign-ins">
      ${isOpen.value && html`<${List} account=${props.account} />`}
      ${!isOpen.value && html`<${More} words=${t('登录记录', 'Sign-ins')} show=${() => (isOpen.value = true)} />`}
    </div>`
  },
}
