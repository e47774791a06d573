export const indented = (lines: readonly string[]): string[] =>
  lines.map((line) => (line === '' ? line : `  ${line}`))

/** Prints a header and a body in braces. An empty body becomes `{}`. */
export const block = (head: string, content: readonly string[], end = '}'): string[] =>
  content.length === 0 ? [`${head} {${end}`] : [`${head} {`, ...indented(content), end]

/** Joins groups of lines with blank lines. */
export const paragraphs = (groups: readonly (readonly string[])[]): string[] =>
  groups.filter((group) => group.length > 0).flatMap((group, at) => (at ? ['', ...group] : group))

const ESCAPES: Readonly<Record<string, string>> = {
  '\t': '\\t',
  '\n': '\\n',
  '\r': '\\r',
  '"': '\\"',
  '\\': '\\\\',
}

export function quoted(text: string): string {
  let result = ''
  for (const character of text) {
    const code = character.charCodeAt(0)
    const isControl = code < 32 || code === 127
    const plain = isControl ? `\\${code.toString(8).padStart(3, '0')}` : character
    result += ESCAPES[character] ?? plain
  }
  return `"${result}"`
}
