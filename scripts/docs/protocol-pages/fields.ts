import {
  type AnyField,
  type Fields,
  type WireType,
  ZERO_UUID,
} from '../../../src/protocol/codec/field.ts'
import type { Versions } from '../../../src/protocol/codec/index.ts'
import { planStruct } from '../../../src/protocol/codec/plan.ts'
import { prose, table } from './markdown.ts'

type Texts = { readonly [path: string]: string }

/**
 * Renders the fields of a message in wire order, with nested fields indented.
 *
 * @param all the versions that the message has
 */
export function fieldTable(fields: Fields, all: Versions, texts: Texts, page: string): string {
  const rows = (
    fields: Fields,
    all: Versions,
    parent: string,
    depth: number,
    isInTagged = false,
  ): string[][] =>
    Object.entries(fields).flatMap(([name, field]) => {
      const path = parent === '' ? name : `${parent}.${name}`
      const element = elementOf(field.type)
      const own = overlap(all, field.modifiers.versions)
      const isTagged = isInTagged || field.modifiers.tag !== undefined
      const isTaggedStruct = isTagged && field.type.kind === 'struct'
      const inside =
        element.kind === 'struct' ? rows(element.fields, own, path, depth + 1, isTaggedStruct) : []
      const text = `${texts[path] ?? ''}${isTagged ? defaultText(field) : ''}`
      const indent = '&emsp;'.repeat(depth)
      const cells = [typeText(field), versionText(field, all), prose(text, page)]
      return [[`${indent}\`${name}\``, ...cells], ...inside]
    })
  const found = rows(fields, all, '', 0)
  if (found.length === 0) return 'No fields.'
  if (found.every((row) => row[2] === '')) {
    return table(
      ['field', 'type', 'description'],
      found.map(([name, type, , text]) => [name!, type!, text!]),
    )
  }
  return table(['field', 'type', 'versions', 'description'], found)
}

/** Returns '' for an array or struct with the usual default, which types.md describes. */
function defaultText(field: AnyField): string {
  const { fallback } = planStruct({ field }, 0, true).fields[0]!
  if (fallback === undefined) return ''
  // The codec represents the largest int64 as the largest safe integer.
  if (fallback === Number.MAX_SAFE_INTEGER) return ` Default: ${2n ** 63n - 1n}.`
  if (fallback === ZERO_UUID) return ' Default: all zeros.'
  return ` Default: ${fallback === '' ? 'empty' : String(fallback)}.`
}

const elementOf = (type: WireType): WireType =>
  type.kind === 'array' ? elementOf(type.element) : type

const NAMES: Partial<Record<WireType['kind'], string>> = { bigint: 'int64', bool: 'boolean' }

function typeText({ type, modifiers }: AnyField): string {
  const plain = (type: WireType): string => {
    if (type.kind !== 'array') return NAMES[type.kind] ?? type.kind
    return type.element.kind === 'struct' ? 'array' : `array of ${plain(type.element)}`
  }
  return modifiers.nullable.max < 0 ? plain(type) : `${plain(type)} or null`
}

/** Returns '' for a field that is in every version of its struct. */
function versionText({ modifiers }: AnyField, all: Versions): string {
  const { versions, tag } = modifiers
  const isAlways = versions.min <= all.min && versions.max >= all.max
  const parts = isAlways ? [] : [rangeText(overlap(all, versions), all)]
  if (tag !== undefined) parts.push(`tag ${tag}`)
  return parts.join(', ')
}

const overlap = (a: Versions, b: Versions): Versions => ({
  min: Math.max(a.min, b.min),
  max: Math.min(a.max, b.max),
})

function rangeText({ min, max }: Versions, all: Versions): string {
  if (max >= all.max) return `${min}+`
  return min === max ? `${min}` : `${min}-${max}`
}
