/**
 * Converts a JSON Schema to a shape. The usual keywords are met by construction. For the others, such as
 * `not` and `oneOf`, the registry's validator checks each value.
 */

import type { Json } from '../../../../util/json.ts'
import { Documents } from '../../../schema-registry/json/documents.ts'
import { IN_PLACE } from '../../../schema-registry/json/keywords.ts'
import type { Schema } from '../../../schema-registry/json/schema.ts'
import * as types from '../../../schema-registry/json/types.ts'
import { Validator } from '../../../schema-registry/json/validate.ts'
import type { GeneratorSchema } from '../model.ts'
import {
  BOOLEAN,
  choice,
  constant,
  impossible,
  memoized,
  NULL,
  type Shape,
} from '../values/shape.ts'
import { arrayShape, objectShape } from './json-containers.ts'
import { annotationsOf, numberShape, stringShape, textsOf } from './json-scalars.ts'
import { namedTypeShape } from './named-types.ts'

/** Limits the combinations of nested alternatives. */
const MAX_SHAPES = 20_000
const CHOICES = ['anyOf', 'oneOf', 'if']
const CHECKED_KEYWORDS = [
  ...['not', 'oneOf', 'if', 'dependencies', 'dependentRequired', 'dependentSchemas'],
  ...[
    'minProperties',
    'maxProperties',
    'propertyNames',
    'patternProperties',
    'unevaluatedProperties',
  ],
  ...['contains', 'uniqueItems', 'unevaluatedItems'],
]
const NUMBER_KEYWORD = /imum$|^multipleOf$/
/** The keywords that suggest each type, for a schema without `type`. */
const TYPE_KEYWORDS: readonly (readonly [number, RegExp])[] = [
  [types.OBJECT, /roperties$|^(required|propertyNames|depend)/],
  [types.ARRAY, /[iI]tems$|^contains$/],
  [types.STRING, /Length$|^(pattern|format)$/],
  [types.NUMBER, NUMBER_KEYWORD],
]

/** A schema has one of these at its root, unless it is very unusual. */
const ROOT_KEYWORDS = [...IN_PLACE, 'type', 'properties', 'enum', 'const']

/** @throws SyntaxError if the schema is invalid, or TypeError if it does not describe values */
export function jsonSchemaShape(
  { source }: GeneratorSchema,
  _: unknown,
  hasTemplate: boolean,
): Shape {
  const { main } = new Documents(source)
  // Any JSON object is a valid schema, so a template or a sample record would give meaningless values.
  const keywords = [...main.keywords]
  if (keywords.length > 0 && !keywords.some((keyword) => ROOT_KEYWORDS.includes(keyword))) {
    if (/\{\{\s*[\w.]+/.test(source.schema) && !keywords.includes('$schema')) {
      throw new TypeError(
        'the JSON Schema has placeholders and no type, so it is a template: pass it as the template instead',
      )
    }
    if (!hasTemplate && typesOfKeywords(keywords) === 0) {
      throw new TypeError(
        'the JSON Schema has no type or properties, so it describes no values: add them, or use a template',
      )
    }
  }
  return new JsonSchemaConverter().convert([main])
}

class JsonSchemaConverter {
  readonly #ids = new Map<Schema, number>()
  readonly #shapes = new Map<string, Shape>()

  /**
   * Returns the shape of the values that all schemas accept.
   *
   * @param decided the choices for which a branch is already among the schemas
   */
  convert(schemas: readonly Schema[], decided: readonly string[] = []): Shape {
    const all = withParts(schemas)
    const ids = all.map((schema) => this.#idOf(schema))
    if (this.#shapes.size > MAX_SHAPES) {
      throw new TypeError(`the schema exceeds the limit of ${MAX_SHAPES} types and alternatives`)
    }
    return memoized(this.#shapes, `${ids.sort()} ${decided}`, () => this.#build(all, decided))
  }

  #idOf(schema: Schema): number {
    return this.#ids.getOrInsert(schema, this.#ids.size)
  }

  #build(all: readonly Schema[], decided: readonly string[]): Shape {
    if (all.some((schema) => schema.isNever)) return impossible('its schema allows no value')
    const listed = all.find((schema) => schema.values)?.values
    if (listed) return listedShape([...listed.values()], checkOf(all))
    for (const schema of all) {
      for (const keyword of CHOICES) {
        const id = `${this.#idOf(schema)}${keyword}`
        const branches = decided.includes(id) ? [] : branchesOf(schema, keyword)
        if (branches.length === 0) continue
        return union(branches.map((parts) => this.convert([...all, ...parts], [...decided, id])))
      }
    }
    return this.#typed(all)
  }

  #typed(all: readonly Schema[]): Shape {
    const allowed = all.reduce((bits, schema) => bits & schema.types, types.ANY)
    if (allowed === 0) return impossible('its schemas have no type in common')
    const isChecked =
      all.some((schema) => CHECKED_KEYWORDS.some((keyword) => schema.get(keyword) !== undefined)) ||
      all.filter((schema) => schema.get('pattern') !== undefined).length > 1
    const chosen = allowed === types.ANY ? suggestedTypes(all) : allowed
    const convert = (schemas: readonly Schema[]): Shape => this.convert(schemas)
    const check = checkOf(all)
    const examples = examplesOf(all).filter((value) => check(value) === undefined)
    const builders: [number, () => Shape][] = [
      [types.OBJECT, () => objectShape(all, convert)],
      [types.ARRAY, () => arrayShape(all, convert)],
      [types.STRING, () => stringShape(all, examples)],
      [
        types.NUMBER,
        () => connectTime(all) ?? numberShape(all, (chosen & types.FRACTION) === 0, examples),
      ],
      [types.BOOLEAN, () => BOOLEAN],
      [types.NULL, () => NULL],
    ]
    const shapes = builders.filter(([type]) => type & chosen).map(([, build]) => build())
    const shape = union(shapes)
    return isChecked && shape !== NULL ? { kind: 'checked', shape, check } : checkedNull(shape, all)
  }
}

const examplesOf = (all: readonly Schema[]): Json[] =>
  ['examples', 'example'].flatMap((keyword) => annotationsOf(all, keyword))

/** Confluent's converter stores the `connect.name` as the title. */
function connectTime(all: readonly Schema[]): Shape | undefined {
  if (all.some((schema) => [...schema.keywords].some((each) => NUMBER_KEYWORD.test(each))))
    return undefined
  return namedTypeShape(
    textsOf(all, 'title').find((title) => title.includes('.')),
    'long',
  )
}

/** Null stays a constant, so that a union can make it rare. */
function checkedNull(shape: Shape, all: readonly Schema[]): Shape {
  const problem = shape === NULL ? checkOf(all)(null) : undefined
  return problem === undefined ? shape : impossible(problem)
}

/** Adds the schemas that `$ref` and `allOf` apply to the same value. */
function withParts(schemas: readonly Schema[]): Schema[] {
  const all = new Set(schemas)
  for (const schema of all) {
    for (const part of [...schema.references, ...schema.list('allOf')]) all.add(part)
  }
  return [...all].filter(
    (schema) => !schema.isEmpty && (!schema.isReference || examplesOf([schema]).length > 0),
  )
}

/** Returns the schemas that each alternative of a keyword adds. */
function branchesOf(schema: Schema, keyword: string): (readonly Schema[])[] {
  if (keyword !== 'if') return schema.list(keyword).map((branch) => [branch])
  if (schema.draft < 7 || schema.part('if') === undefined) return []
  const parts = (...names: string[]): Schema[] => names.flatMap((name) => schema.part(name) ?? [])
  return [parts('if', 'then'), parts('else')]
}

function union(shapes: readonly Shape[]): Shape {
  if (shapes.length === 1) return shapes[0]!
  return { kind: 'union', branches: shapes.map((shape) => ({ shape })) }
}

function listedShape(values: readonly Json[], check: (value: Json) => string | undefined): Shape {
  const valid = values.filter((value) => check(value) === undefined)
  if (valid.length === 1) return constant(valid[0]!)
  if (valid.length > 1)
    return valid.includes(null) ? union(valid.map(constant)) : choice(valid.map(constant))
  return impossible(values.length === 0 ? 'its enum has no values' : check(values[0]!)!)
}

function suggestedTypes(all: readonly Schema[]): number {
  const keywords = all.flatMap((schema) => [...schema.keywords])
  return typesOfKeywords(keywords) || (keywords.includes('not') ? types.ANY : types.STRING)
}

function typesOfKeywords(keywords: readonly string[]): number {
  const suggested = TYPE_KEYWORDS.filter(([, pattern]) =>
    keywords.some((each) => pattern.test(each)),
  )
  return suggested.reduce((bits, [type]) => bits | type, 0)
}

function checkOf(all: readonly Schema[]): (value: Json) => string | undefined {
  const validators = all.map((schema) => new Validator(schema))
  return (value) => {
    try {
      for (const validator of validators) validator.validate(value)
      return undefined
    } catch (error) {
      return `no valid value was found. For example, ${(error as Error).message}`
    }
  }
}
