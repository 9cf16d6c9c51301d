// Operations on arrays that Chrome 109 lacks.

/* A Map from each key to the items that have it. */
export function grouped(items, keyOf) {
  const groups = new Map()
  for (const item of items) {
    const key = keyOf(item)
    if (groups.has(key)) groups.get(key).push(item)
    else groups.set(key, [item])
  }
  return groups
}

/* A copy of the list, with more items at this index. */
export const inserted = (list, index, ...items) => [...list.slice(0, index), ...items, ...list.slice(index)]
