// Rings up carts through the page's own modules, for the test of the order of a cashier's steps.
//
// A step is `[name, ...arguments]`. `ringUp(steps)` resolves to what is due after them, and discards the order.
window.ringUp = async steps => {
  const [{ draft, edit, sale, slot }, { planned }, { takeScan }, { coupons, offers, packages }] = await Promise.all(
    ['sale', 'plan', 'search', 'entitlements'].map(pageModule),
  )
  const pick = list => name =>
    list()
      .find(one => one.name === name)
      .act()
  const actions = {
    async scan(code, staff) {
      edit(data => (data.staff = staff))
      await takeScan(code)
      draft().staff = undefined
    },
    use: pick(packages),
    buy: pick(offers),
    coupon: pick(coupons),
    discount: percent => edit(data => (data.discount = { percent })),
  }
  for (const [name, ...parts] of steps) await actions[name](...parts)
  await Vue.nextTick()
  await planned()
  if (!sale.plan) throw new Error(JSON.stringify(sale.error))
  const { payable, stored, due, orders } = sale.plan
  const uses = orders.filter(({ uses }) => uses).map(({ staff, uses }) => [staff ?? '', uses])
  const listed = sale.plan.quote?.list_amount ?? 0
  await slot.discard()
  delete sessionStorage.sent // console_probe.js rewrites that list for each call
  return { payable, stored, due, listed, uses: uses.sort() }
}
