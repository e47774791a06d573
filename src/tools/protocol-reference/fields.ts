import { type Fields, structFields } from '../../protocol/codec/field.ts'
import { cluster, tiered } from './fields/cluster.ts'
import { common } from './fields/common.ts'
import { groups, share } from './fields/groups.ts'
import { security } from './fields/security.ts'
import { streams } from './fields/streams.ts'
import type { FieldTexts } from './types.ts'

/** Descriptions of fields that several messages share. */
export const sharedTexts: FieldTexts = {
  ...common,
  ...groups,
  ...security,
  ...cluster,
  ...share,
  ...streams,
  ...tiered,
}

/** Returns the path of every field in a message, including nested ones: `topics`, `topics.name`. */
export function fieldPaths(fields: Fields): string[] {
  return Object.entries(fields).flatMap(([name, field]) => {
    const inside = fieldPaths(structFields(field.type) ?? {})
    return [name, ...inside.map((path) => `${name}.${path}`)]
  })
}

/** Returns the longest suffix of `path` that has a description, or undefined. */
export function keyOf(texts: FieldTexts, path: string): string | undefined {
  const parts = path.split('.')
  return parts.map((_, n) => parts.slice(n).join('.')).find((end) => Object.hasOwn(texts, end))
}

/** Returns each field's own or shared description, or `''` if it has neither. */
export function fieldReference(fields: Fields, own: FieldTexts): Record<string, string> {
  const textOf = (path: string): string => {
    for (const texts of [own, sharedTexts]) {
      const key = keyOf(texts, path)
      if (key !== undefined) return texts[key]!
    }
    return ''
  }
  return Object.fromEntries(fieldPaths(fields).map((path) => [path, textOf(path)]))
}
