// Changes the menu and the cart without loading a page. It sends the same requests as the links and forms would, and
// swaps in the server's HTML. A browser without <dialog> keeps using those links and forms.
const find = (selector, within = document) => within.querySelector(selector)
const findAll = (selector, within = document) => [...within.querySelectorAll(selector)]

let queue = Promise.resolve()

/* One request at a time, because each needs the cookie that the one before has set. */
function enqueue(task, otherwise) {
  queue = queue.then(task).catch(otherwise)
}

async function read(url, options) {
  const response = await fetch(url, options)
  const page = new DOMParser().parseFromString(await response.text(), 'text/html')
  return { page, isOk: response.ok, url: new URL(response.url) }
}

function showError(page) {
  const alert = find('[role=alert]', page)
  findAll('[role=alert]').forEach(old => old.remove())
  if (find('.sheet .bar')) find('.sheet .bar').before(alert)
  else find('main').prepend(alert)
}

/* Keeps what the customer has typed, and the focus. A refused checkout is a whole page too. */
function swap({ page, isOk, url }) {
  if (!isOk && !find('[name=nonce]', page)) return showError(page)
  if (url.pathname !== location.pathname.replace('/guest', '')) return location.assign(url)
  closeSheet()
  const nameOf = element => element.getAttribute('aria-label') ?? element.getAttribute('href')
  const focused = nameOf(document.activeElement)
  const kindsTop = find('.kinds')?.scrollTop
  const fields = 'main input:not([type=hidden]), main textarea, main select'
  for (const field of findAll(fields, page)) {
    const isChoice = ['radio', 'checkbox'].includes(field.type)
    const old = findAll(fields).find(one => one.name === field.name)
    if (old && !isChoice) field.value = old.value
  }
  for (const part of ['header', 'main']) find(part).replaceWith(find(part, page))
  find('.kinds')?.scrollTo(0, kindsTop)
  findAll('a, button')
    .find(element => focused && nameOf(element) === focused)
    ?.focus({ preventScroll: true })
  history.replaceState(null, '', url)
}

/* The server prices the cart again, so this sum is only shown. */
function showPrice(form) {
  const total = find('.total[data-price]', form)
  if (!total) return
  const unit = [total, ...findAll(':checked', form)].reduce((sum, part) => sum + Number(part.dataset.price), 0)
  const sign = Object.assign(document.createElement('i'), { textContent: '\u00a5' })
  const qty = form.elements.qty.validity.valid ? Number(form.elements.qty.value) : 1
  const fen = unit * qty
  total.replaceChildren(sign, (fen / 100).toLocaleString('en', { minimumFractionDigits: fen % 100 ? 2 : 0 }))
  findAll('[data-step]', form).forEach(button => (button.hidden = false))
}

function step(button) {
  const { qty } = button.form.elements
  qty.value = Math.min(Math.max((parseInt(qty.value) || 1) + Number(button.dataset.step), qty.min), qty.max)
  showPrice(button.form)
}

function closeSheet() {
  const sheet = find('.sheet')
  sheet?.close()
  sheet?.remove()
}

function openSheet({ page, isOk, url }) {
  if (!isOk) return showError(page)
  if (url.pathname !== '/article') return location.assign(url)
  closeSheet()
  const sheet = Object.assign(document.createElement('dialog'), { className: 'sheet' })
  sheet.setAttribute('aria-label', find('h1', page).textContent)
  sheet.append(...find('main', page).childNodes)
  sheet.addEventListener('close', () => sheet.remove())
  find('[name=back]', sheet).value = find('#cart [name=back]').value
  document.body.append(sheet)
  showPrice(find('form', sheet))
  sheet.showModal()
}

function follow(event, link, show) {
  event.preventDefault()
  enqueue(
    async () => show(await read(link.href)),
    () => location.assign(link.href),
  )
}

function showCategory(answer) {
  swap(answer)
  scrollTo(0, Math.min(scrollY, find('main').offsetTop))
}

function onChange({ target }) {
  if (target.dataset.href) follow(new Event('change'), target.dataset, swap)
}

function onClick(event) {
  const { target } = event
  const link = target.closest('a')
  const isBackdrop = target.matches('.sheet') && event.clientY < target.getBoundingClientRect().top
  if (event.ctrlKey || event.metaKey || event.shiftKey) return
  if (target.matches('[data-step]')) step(target)
  else if (isBackdrop || link?.matches('.sheet .back')) {
    event.preventDefault()
    closeSheet()
  } else if (link?.matches('.menu [href^="/article"]')) follow(event, link, openSheet)
  else if (link?.matches('.menu [href^="/menu"], .store .switch a')) follow(event, link, showCategory)
  else if (link?.matches('.requote')) follow(event, link, swap)
  else if (link?.matches('.cart')) {
    event.preventDefault()
    enqueue(() => location.assign(link.href))
  }
}

/* After a failure nobody knows whether the cart has changed, so the page is loaded again. */
function onSubmit(event) {
  const { target: form, submitter } = event
  if (form.getAttribute('action') !== '/cart' || location.pathname === '/article') return
  event.preventDefault()
  const body = new URLSearchParams(new FormData(form))
  const isInSheet = Boolean(form.closest('.sheet'))
  if (submitter?.name) body.set(submitter.name, submitter.value)
  async function send() {
    // The second of two quick taps finds its sheet closed.
    if (!isInSheet || form.isConnected) swap(await read('/cart', { method: 'POST', body }))
  }
  enqueue(send, () => location.reload())
}

/* The note outlasts a visit to the menu or a sign-in, until the order has its page. */
function keepNote() {
  const note = find('[name=note]')
  if (note) note.value ||= sessionStorage.getItem('note') ?? ''
  if (location.pathname === '/order') sessionStorage.removeItem('note')
  document.addEventListener('input', ({ target }) => {
    if (target.name === 'note') sessionStorage.setItem('note', target.value)
  })
}

if (window.HTMLDialogElement && window.SubmitEvent) {
  document.addEventListener('click', onClick)
  document.addEventListener('submit', onSubmit)
  document.addEventListener('change', onChange)
  document.addEventListener('input', ({ target }) => target.form && showPrice(target.form))
  findAll('form').forEach(showPrice)
  keepNote()
}
