import type { Random } from './random.ts'
import { NAMES, type Part, type Schema, VALUES } from './schemas.ts'

/** Generates data that is likely to satisfy the schema. */
export function randomData(random: Random, schema: Schema, root: Part, depth = 4): unknown {
  if (typeof schema === 'boolean' || depth <= 0 || random.chance(0.1)) return random.pick(VALUES)
  const part = schema
  const branches = [...(part.anyOf ?? []), ...(part.oneOf ?? []), ...(part.allOf ?? [])]
  if (part.then) branches.push(part.then)
  if (part.else) branches.push(part.else)
  if (part.$ref) branches.push(root.$defs![part.$ref.slice('#/$defs/'.length)]!)
  if (branches.length > 0 && random.chance(0.7)) {
    const found = randomData(random, random.pick(branches), root, depth - 1)
    const own = randomOwn(random, part, root, depth)
    return isPlain(found) && isPlain(own) ? { ...own, ...found } : found
  }
  return randomOwn(random, part, root, depth)
}

const isPlain = (value: unknown): value is object =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

function randomOwn(random: Random, part: Part, root: Part, depth: number): unknown {
  if ('const' in part) return part.const
  if (part.enum) return random.pick(part.enum)
  const has = (...keywords: string[]) => keywords.some((keyword) => keyword in part)
  const isObject = has('properties', 'required', 'additionalProperties', 'patternProperties')
  const isArray = has('items', 'prefixItems', 'contains', 'minItems')
  const type = part.type
    ? random.pick([part.type].flat())
    : isObject
      ? 'object'
      : isArray
        ? 'array'
        : ''
  if (type === 'object') {
    const names = new Set([
      ...random.some([...Object.keys(part.properties ?? {}), ...(part.required ?? [])], 0.8),
      ...random.some(NAMES, 0.2),
    ])
    const schemaOf = (name: string) =>
      part.properties?.[name] ??
      Object.entries(part.patternProperties ?? {}).find(([text]) =>
        new RegExp(text).test(name),
      )?.[1] ??
      part.additionalProperties ??
      true
    return Object.fromEntries(
      [...names].map((name) => [name, randomData(random, schemaOf(name), root, depth - 1)]),
    )
  }
  if (type === 'array') {
    return Array.from({ length: random.below(4) }, (_, index) =>
      randomData(random, part.prefixItems?.[index] ?? part.items ?? true, root, depth - 1),
    )
  }
  const kinds: Record<string, (value: unknown) => boolean> = {
    string: (value) => typeof value === 'string',
    integer: Number.isInteger,
    number: (value) => typeof value === 'number',
    null: (value) => value === null,
    boolean: (value) => typeof value === 'boolean',
  }
  return random.pick(VALUES.filter(kinds[type] ?? (() => true)))
}
