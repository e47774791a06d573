import type { Random } from '../../../../../src/env/random.ts'

type Schema = Record<string, unknown>

const PATTERNS = [
  ['^[A-Z]{2}-\\d{3,5}$', 'AB-1234'],
  ['^(red|green|blue)(,(red|green|blue))*$', 'red,blue,red'],
  ['^(?=.*\\d)(?=.*[A-Z]).{8,}$', 'Password1'],
  ['id', 'valid text'],
  ['^(\\w)\\1[^a-z]+$', 'aa1234567'],
  ['^\\p{Script=Greek}+$', 'αβγδ'],
] as const

/** Builds a schema around a value that it accepts, so the schema is never contradictory. */
export function randomJsonSchema(random: Random): { schema: Schema; witness: unknown } {
  const definitions: Schema = {}
  const maybe = (keywords: Schema, share = 0.4): Schema =>
    random.fraction() < share ? keywords : {}
  const pick = <T>(items: readonly T[]): T => items[random.int(items.length)]!
  const counts = (suffix: string, count: number): Schema => ({
    ...maybe({ [`min${suffix}`]: Math.max(0, count - random.int(3)) }),
    ...maybe({ [`max${suffix}`]: count + random.int(3) }),
  })

  function number(): [Schema, unknown] {
    const step = pick([1, 1, 5, 7, 0.25, 0.5])
    const value = step * (random.int(4001) - 2000) * pick([1, 1, 1e6])
    const gap = (): number => pick([0.25, 1, 10, 1e4])
    const schema = {
      type: Number.isInteger(value) && random.int(2) ? 'integer' : 'number',
      ...maybe({ multipleOf: step }),
      ...pick([
        {},
        { minimum: value },
        { minimum: value - gap() },
        { exclusiveMinimum: value - gap() },
      ]),
      ...pick([
        {},
        { maximum: value },
        { maximum: value + gap() },
        { exclusiveMaximum: value + gap() },
      ]),
    }
    return [schema, value]
  }

  function string(): [Schema, unknown] {
    const [pattern, value] = pick(PATTERNS)
    return [{ type: 'string', ...maybe({ pattern }), ...counts('Length', value.length) }, value]
  }

  function array(depth: number): [Schema, unknown] {
    const [items, item] = any(depth - 1)
    const [first, firstItem] = any(depth - 1)
    if (random.int(3) === 0) {
      const rest = pick([false, items])
      return [
        { type: 'array', prefixItems: [first], items: rest, ...counts('Items', 1) },
        [firstItem],
      ]
    }
    const length = 1 + random.int(4)
    const schema = {
      type: 'array',
      items,
      ...counts('Items', length),
      ...maybe({ contains: items }, 0.2),
      ...(length === 1 && maybe({ uniqueItems: true })),
    }
    return [schema, new Array(length).fill(item)]
  }

  function object(depth: number): [Schema, unknown] {
    const names = ['id', 'name', 'price', 'createdAt', 'age', 'x'].filter(() => random.int(2))
    const members = names.map((name) => [name, ...any(depth - 1)] as const)
    const schema = {
      type: 'object',
      properties: {
        ...Object.fromEntries(members.map(([name, schema]) => [name, schema])),
        ...maybe({ self: { $ref: '#' } }, 0.2),
        ...maybe({ never: false }, 0.1),
      },
      required: names.filter(() => random.int(2)),
      ...counts('Properties', names.length),
      ...maybe({ additionalProperties: false }),
      ...(names.length > 1 && maybe({ dependentRequired: { [names[0]!]: [names[1]] } })),
    }
    return [schema, Object.fromEntries(members.map(([name, , value]) => [name, value]))]
  }

  function combined(depth: number): [Schema, unknown] {
    const [schema, value] = any(depth - 1)
    const [other] = any(depth - 1)
    const name = `d${Object.keys(definitions).length}`
    definitions[name] = schema
    const $ref = `#/$defs/${name}`
    const forms = [
      { $ref },
      { anyOf: [other, { $ref }] },
      { oneOf: [schema, { const: 'other' }, { type: 'integer', minimum: 2, maximum: 1 }] },
      { allOf: [schema, { anyOf: [other, {}] }] },
      { allOf: [schema], not: { const: 'other' } },
      // biome-ignore lint/suspicious/noThenProperty: a keyword of JSON Schema
      { if: other, then: schema, else: { $ref } },
    ]
    return [pick(forms), value]
  }

  function any(depth: number): [Schema, unknown] {
    const listed = (): [Schema, unknown] => [{ enum: ['a', 1, null, { b: [] }] }, 'a']
    const nullable = (): [Schema, unknown] => [{ type: ['boolean', 'null'] }, null]
    const containers = depth > 0 ? [array, object, object, combined, combined] : []
    return pick([number, number, string, string, listed, nullable, ...containers])(depth)
  }

  const [root, witness] = object(4)
  const $schema = 'https://json-schema.org/draft/2020-12/schema'
  return { schema: { $schema, ...root, $defs: definitions }, witness }
}
