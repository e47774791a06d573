import type { FileRegistry } from '@bufbuild/protobuf'
import { toText } from '@bufbuild/protobuf/txtpb'
import { OPTION_SCHEMAS, type Optional } from '../option-schemas.ts'
import { block, indented } from './lines.ts'

/** The fields of a text format message, each with all its values. */
type Fields = ReadonlyMap<string, readonly (string | Fields)[]>

/**
 * Prints options in .proto syntax.
 *
 * @param order option names as in the text format; unlisted options follow, sorted by number
 * @returns the lines of each `name = value`
 */
export function printedOptions(
  definition: Optional,
  registry: FileRegistry,
  order: readonly string[] = [],
): string[][] {
  const { options } = definition
  if (options === undefined) return []
  const text = toText(OPTION_SCHEMAS[definition.$typeName]!, options, { registry })
  const fields = fieldsOf(text.split('\n').values())
  const names = new Set([...order.filter((name) => fields.has(name)), ...fields.keys()])
  return optionsOf(new Map([...names].map((name) => [name, fields.get(name)!])))
}

/** Parses the output of `toText`, one value per line, up to the end of a message. */
function fieldsOf(lines: Iterator<string>): Fields {
  const fields = new Map<string, (string | Fields)[]>()
  for (let { value: line } = lines.next(); line?.trim(); { value: line } = lines.next()) {
    const text = line.trim()
    if (text === '}') break
    const colon = text.startsWith('[') ? text.indexOf(']') + 1 : text.indexOf(':')
    const [name, value] = [text.slice(0, colon), text.slice(colon + 2)]
    const values = fields.getOrInsert(name, [])
    if (value === '{}') values.push(new Map())
    else values.push(value === '{' ? fieldsOf(lines) : value)
  }
  return fields
}

/** A repeated option is printed once for each value. */
function optionsOf(fields: Fields, prefix = ''): string[][] {
  return [...fields].flatMap(([name, values]) => {
    const key = prefix + name.replace('[', '(').replace(']', ')')
    return values.flatMap((value) =>
      key === 'features' && typeof value === 'object'
        ? optionsOf(value, 'features.')
        : [withKey(`${key} =`, value)],
    )
  })
}

const withKey = (key: string, value: string | Fields): string[] => {
  if (typeof value === 'string') return [`${key} ${value}`]
  return block(key, separated([...value].map(([name, values]) => valuesOf(name, values))))
}

function valuesOf(name: string, values: readonly (string | Fields)[]): string[] {
  if (values.length === 1) return withKey(`${name}:`, values[0]!)
  const items = values.map((value) =>
    withKey('', value).map((line, at) => (at ? line : line.slice(1))),
  )
  return [`${name}: [`, ...indented(separated(items)), ']']
}

/** Appends a comma to every item but the last. */
export const separated = (items: readonly (readonly string[])[]): string[] =>
  items.flatMap((lines, at) =>
    at === items.length - 1 ? lines : [...lines.slice(0, -1), `${lines.at(-1)},`],
  )
