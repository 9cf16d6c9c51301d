// Reads the text and the cells of a CSV file. The counter uses it too, so it imports nothing.

/* Excel in China saves CSV as GB18030. */
export function decode(bytes) {
  try {
    return new TextDecoder('utf-8', { fatal: true }).decode(bytes)
  } catch {
    return new TextDecoder('gb18030').decode(bytes)
  }
}

export function cellsOf(line) {
  if (!line.includes('"')) return line.split(',')
  return [...(',' + line).matchAll(/,(?:[ \t]*"((?:[^"]|"")*)"[^,]*|([^,]*))/g)].map(
    ([, quoted, plain]) => plain ?? quoted.replaceAll('""', '"'),
  )
}
