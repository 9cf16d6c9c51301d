// What a source, which is `{file, lists}`, calls the things that its rules refer to by their ids. A source without its
// catalog may have `names`, as `GET /v1/offers` returns them.
import { said } from '../language.js'
import { cardTypeName } from '../parts/names.js'
import { catalogIndex, catalogOf, categoryName, inLanguage } from '../goods/catalog-file.js'

const isText = value => typeof value === 'string'
const listOf = (source, key) => [source?.file?.[key]].flat().filter(one => isText(one?.id ?? one?.name))

/* A tier or a card type without an id has its name as its id. */
export const typeId = type => type.id ?? type.name

/* The name that the author has given, or undefined. */
export const givenName = rule => inLanguage(...[rule.name, rule.name_en].map(name => (isText(name) ? name : undefined)))

function sentName(source, kind, id) {
  const name = source?.names?.[`${kind}:${id}`]
  return name && said(name)
}

/* Each returns `{ids(), nameOf(id)}`. */
function named(source, kind, all, otherwise = String) {
  const nameOf = id =>
    otherwise(givenName(all.find(one => typeId(one) === id) ?? {}) ?? sentName(source, kind, id) ?? id)
  return { ids: () => all.map(typeId), nameOf }
}

export const tiersOf = source => named(source, 'tier', listOf(source, 'tiers'))

export const cardTypesOf = source => named(source, 'account_type', listOf(source, 'account_types'), cardTypeName)

export const couponsOf = source =>
  named(
    source,
    'rule',
    listOf(source, 'promotions').filter(rule => rule.group === 'coupon'),
  )

export const categoriesOf = source => ({
  ids: () => [...catalogIndex(catalogOf(source)).categories.keys()],
  nameOf: id => sentName(source, 'category', id) ?? categoryName(catalogIndex(catalogOf(source)).categories, id),
})

export const articlesOf = source => ({
  ids: () => [...catalogIndex(catalogOf(source)).articles.keys()],
  nameOf(sku) {
    const row = catalogIndex(catalogOf(source)).articles.get(sku)
    return (row && inLanguage(row('name'), row('name_en'))) || sentName(source, 'article', sku) || sku
  },
})
