import { apis } from '../../../src/protocol/apis.ts'
import { ErrorCode, type ErrorName } from '../../../src/protocol/errors.ts'
import { otherMessages } from '../../../src/tools/protocol-reference/messages.ts'

/** Renders a table from cells that are already Markdown. */
export function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]) => `| ${cells.join(' | ')} |`.replace(/ {2,}/g, ' ')
  return [line(head), line(head.map(() => '---')), ...rows.map(line)].join('\n')
}

/** Returns GitHub's anchor for a heading. */
export const anchorOf = (heading: string): string =>
  heading
    .toLowerCase()
    .replace(/[^\w\- ]/g, '')
    .replaceAll(' ', '-')

/** `JoinGroup` → `join-group.md` */
export const fileOf = (name: string): string =>
  `${name.replace(/([a-z0-9])([A-Z])/g, '$1-$2').toLowerCase()}.md`

export const errorHeading = (name: ErrorName): string => `${name} (${ErrorCode[name]})`

export const errorLink = (name: ErrorName): string =>
  `[${name}](error-codes.md#${anchorOf(errorHeading(name))})`

/** The link target of each name that is linked in prose. */
const links = new Map<string, string>()
for (const [page, groups] of Object.entries({
  'headers.md': [otherMessages.headers],
  'other-data.md': [otherMessages.embedded],
})) {
  for (const { name } of groups.flat()) links.set(name, `${page}#${anchorOf(name)}`)
}
for (const { name } of apis.values()) {
  // Skip names such as Metadata and Vote, which are also ordinary words.
  if (/[a-z][A-Z]/.test(name)) links.set(name, fileOf(name))
}

/** Renders reference text as Markdown, linking the names of errors, APIs and messages. */
export function prose(text: string, page = ''): string {
  const linked = (word: string): string => {
    if (word in ErrorCode) return errorLink(word as ErrorName)
    const target = links.get(word)
    return target === undefined || target === page ? word : `[${word}](${target})`
  }
  return text
    .replaceAll('|', '\\|')
    .split('`')
    .map((part, index) => (index % 2 === 1 ? part : part.replace(/\b[A-Z]\w+\b/g, linked)))
    .join('`')
}
