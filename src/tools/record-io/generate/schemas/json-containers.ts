/** The shapes of objects and arrays that several JSON Schemas describe together. */

import { isObject, type Json } from '../../../../util/json.ts'
import type { Schema } from '../../../schema-registry/json/schema.ts'
import {
  computed,
  type Field,
  impossible,
  type LengthRange,
  type Shape,
  STRING,
} from '../values/shape.ts'
import { constrainedString } from '../values/strings.ts'
import { annotationsOf, countRange, textsOf } from './json-scalars.ts'

/** Returns the shape of the values that all schemas accept. */
type Convert = (schemas: readonly Schema[]) => Shape

const MAX_CONTAINED_ITEMS = 1000

export function objectShape(all: readonly Schema[], convert: Convert): Shape {
  const count = countRange(all, 'Properties')
  if (count.min > count.max) return impossible(noCount('object', count, 'properties'))
  const fields = fieldsOf(all, convert, count)
  const isOpen = all.every(
    (schema) => !schema.part('additionalProperties')?.isNever || schema.patterns.length > 0,
  )
  const object: Shape = { kind: 'object', name: textsOf(all, 'title')[0], fields, isOpen }
  const isMap = fields.length === 0 && (isOpen || all.some(describesOtherProperties))
  const missing = count.min - fields.filter(({ presence }) => presence === 'required').length
  if (!isMap && missing <= 0) return object
  const others = otherProperties(all, convert, {
    min: Math.max(0, missing),
    max: Math.max(missing, count.max - fields.length),
  })
  if (isMap) return others
  const merge = (parts: readonly Json[]): Json =>
    new Map(parts.filter(isObject).flatMap((part) => [...part]))
  return computed((_, parts) => merge(parts), [object, others])
}

const describesOtherProperties = (schema: Schema): boolean =>
  schema.patterns.length > 0 || isObject(schema.get('additionalProperties'))

function fieldsOf(all: readonly Schema[], convert: Convert, count: LengthRange): Field[] {
  const required = new Set(all.flatMap((schema) => schema.names('required')))
  const dependencies = all.flatMap((schema) => [
    ...schema.nameTable('dependencies'),
    ...schema.nameTable('dependentRequired'),
  ])
  for (const name of required) {
    for (const [, others] of dependencies.filter(([each]) => each === name)) {
      for (const other of others) required.add(other)
    }
  }
  const declared = all.flatMap((schema) => [...schema.table('properties').keys()])
  const names = [...new Set([...declared, ...required])]
  const schemasOf = (name: string): Schema[] =>
    all.flatMap((schema) => propertySchemas(schema, name))
  const shapes = new Map(names.map((name) => [name, convert(schemasOf(name))]))
  // Random omissions would rarely meet narrow limits on the count. A recursive field is the last choice.
  const isRecursive = (name: string): number => Number(shapes.get(name)!.kind === 'reference')
  const optional = names
    .filter((name) => !required.has(name) && shapes.get(name)!.kind !== 'impossible')
    .sort((a, b) => isRecursive(a) - isRecursive(b))
    .slice(0, Math.max(0, count.max - required.size))
  const kept = new Set([...required, ...optional])
  for (const name of optional) {
    if (required.size < count.min && !isRecursive(name)) required.add(name)
  }
  return names
    .filter((name) => kept.has(name))
    .map((name) => {
      const described = schemasOf(name).flatMap((schema) => [schema, ...schema.references])
      return {
        name,
        doc: annotationsOf(described, 'description').join(' '),
        shape: shapes.get(name)!,
        presence: required.has(name) ? 'required' : 'optional',
      }
    })
}

function propertySchemas(schema: Schema, name: string): Schema[] {
  const named = schema.table('properties').get(name)
  const matching = schema.patterns.filter(([pattern]) => pattern.test(name)).map(([, part]) => part)
  const parts = named ? [named, ...matching] : matching
  return parts.length > 0 ? parts : partsOf([schema], 'additionalProperties')
}

/** Returns the shape of an object with properties whose names the schemas do not list. */
function otherProperties(all: readonly Schema[], convert: Convert, length: LengthRange): Shape {
  const names = partsOf(all, 'propertyNames')
  const stringType = all[0]!.derive('string type', [['type', 'string']])
  const keys = names.length > 0 ? convert([...names, stringType]) : STRING
  const patterns = all.flatMap((schema) => [...schema.table('patternProperties')])
  const maps = patterns.map(([pattern, values]): Shape => {
    return {
      kind: 'map',
      keys: constrainedString({ kind: 'string', pattern }),
      values: convert([values]),
      length,
    }
  })
  const additional = partsOf(all, 'additionalProperties')
  if (maps.length === 0 || additional.some((schema) => !schema.isNever)) {
    maps.push({ kind: 'map', keys, values: convert(additional), length })
  }
  return { kind: 'union', branches: maps.map((shape) => ({ shape })) }
}

export function arrayShape(all: readonly Schema[], convert: Convert): Shape {
  const count = countRange(all, 'Items')
  if (count.min > count.max) return impossible(noCount('array', count, 'items'))
  const schemasAt = (index: number): Schema[] =>
    all.flatMap((schema) => schema.firstItems[index] ?? schema.otherItems ?? [])
  const tupleLength = Math.max(0, ...all.map((schema) => schema.firstItems.length))
  const first = Array.from({ length: tupleLength }, (_, i) => convert(schemasAt(i)))
  for (const schema of all) {
    const contains = schema.draft >= 6 ? schema.part('contains') : undefined
    if (contains === undefined) continue
    const needed =
      schema.get('minContains') === undefined ? 1 : countRange([schema], 'Contains').min
    for (let i = Math.min(needed, MAX_CONTAINED_ITEMS); i > 0; i--) {
      first.push(convert([...schemasAt(tupleLength), contains]))
    }
  }
  const others = schemasAt(tupleLength)
  const items = convert(others.length > 0 ? others : partsOf(all, 'unevaluatedItems'))
  const isUnique = all.some((schema) => schema.get('uniqueItems') === true)
  const withLength = (min: number, max: number): Shape => {
    return { kind: 'array', first, items, length: { min, max }, isUnique }
  }
  if (first.length === 0) return withLength(count.min, count.max)
  // A tuple is complete and has no further items, unless that is impossible or too large.
  const min = Math.min(count.max, Math.max(count.min, first.length))
  const complete = withLength(
    min,
    others.length > 0 || first.length > tupleLength ? count.max : min,
  )
  if (min === count.min) return complete
  return {
    kind: 'union',
    branches: [{ shape: complete }, { shape: withLength(count.min, min), isLastResort: true }],
  }
}

const partsOf = (all: readonly Schema[], keyword: string): Schema[] =>
  all.flatMap((schema) => schema.part(keyword) ?? [])

const noCount = (type: string, { min, max }: LengthRange, unit: string): string =>
  `no ${type} has at least ${min} and at most ${max} ${unit}`
