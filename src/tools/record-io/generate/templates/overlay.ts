/** Sets some fields of a schema from a template. */
import { parseDateTime } from '../../../../util/iso-8601.ts'
import { type Json, JsonNumber } from '../../../../util/json.ts'
import { type FieldChange, withFields, withoutNull } from '../values/fields.ts'
import { computed, plainText, type Shape } from '../values/shape.ts'

const NUMBER = /^-?(0|[1-9]\d*)(\.\d+)?$/

/** @throws TypeError if the schema lacks a field of the template */
export function applyTemplate(schema: Shape, template: Shape, path = ''): Shape {
  if (template.kind === 'constant') return template
  if (template.kind === 'array') return applyToItems(schema, template, path)
  if (template.kind !== 'object') return converted(template, innermost(schema))
  const changes = template.fields.map(({ name, shape }): [string, FieldChange] => [
    name,
    (old, at) => (old ? applyTemplate(old, shape, at) : shape),
  ])
  return withFields(schema, new Map(changes), path) ?? template
}

function applyToItems(schema: Shape, template: Shape & { kind: 'array' }, path: string): Shape {
  const array = innermost(schema)
  if (array.kind !== 'array') return template
  const apply = (item: Shape, i: number): Shape =>
    applyTemplate(array.first?.[i] ?? array.items, item, `${path}[]`)
  const first = template.first?.map(apply) ?? []
  return {
    ...template,
    first,
    items: template.first ? template.items : apply(template.items, Infinity),
  }
}

/** Returns the type within references, checks and a nullable union. */
function innermost(outer: Shape): Shape {
  const seen = new Set<Shape>()
  let shape = outer
  while (!seen.has(shape)) {
    seen.add(shape)
    const nonNull = withoutNull(shape)
    if (shape.kind === 'reference' || shape.kind === 'checked') shape = shape.shape
    else if (nonNull.kind === 'union' && nonNull.branches.length === 1)
      shape = nonNull.branches[0]!.shape
  }
  return shape
}

/** Tests for a string, also one that is limited to some values. */
function isText(shape: Shape): boolean {
  if (shape.kind === 'union') return shape.branches.every((branch) => isText(branch.shape))
  return shape.kind === 'string' || (shape.kind === 'constant' && typeof shape.value === 'string')
}

/** Converts a placeholder's value to the field's type, as from a counter to a string. */
function converted(placeholder: Shape, field: Shape): Shape {
  const convert = (value: Json): Json => {
    if (isText(field)) {
      return value instanceof JsonNumber || typeof value === 'boolean' ? plainText(value) : value
    }
    if (typeof value !== 'string') return value
    if (NUMBER.test(value)) return new JsonNumber(value)
    if (!value.endsWith('Z') || !parseDateTime(value)) return value
    const ms = Date.parse(value)
    return field.kind === 'time' ? field.format(ms) : new JsonNumber(String(ms))
  }
  const isConverted = isText(field) || field.kind === 'number' || field.kind === 'time'
  return isConverted ? computed((_, [value]) => convert(value!), [placeholder]) : placeholder
}
