import { t } from '#tap'
import { json } from '../../../../../src/tools/schema-registry/json/index.ts'

const text = { type: 'string' }
const integer = { type: 'integer' }
const object = (properties: object, more: object = {}) => ({ type: 'object', properties, ...more })
const closed = { additionalProperties: false }
const onlyText = { additionalProperties: text }
const draft2020 = { $schema: 'https://json-schema.org/draft/2020-12/schema', type: 'array' }
const tuple = (...items: object[]) => ({ type: 'array', items })
/** Puts a schema into five levels of `anyOf`. */
const nested = (leaf: object): object =>
  [
    { type: 'object', required: ['id'] },
    { const: 'none' },
    tuple(text),
    { type: 'null' },
    { const: true },
  ].reduce<object>((inner, branch) => ({ anyOf: [branch, inner] }), leaf)

/**
 * A schema change. `backward` lists why the new schema cannot read old data, and `forward` why the
 * old schema cannot read new data. Each is omitted if that direction is compatible.
 */
interface Rule {
  readonly old: unknown
  readonly new: unknown
  readonly backward?: readonly string[]
  readonly forward?: readonly string[]
}

/** Follows "JSON Schema compatibility rules" in Confluent's documentation. */
const RULES: Record<string, Rule> = {
  'integer is promoted to number': {
    old: integer,
    new: { type: 'number' },
    forward: ['TYPE_NARROWED #'],
  },
  'another type': {
    old: text,
    new: integer,
    backward: ['TYPE_CHANGED #'],
    forward: ['TYPE_CHANGED #'],
  },
  'one type added': { old: text, new: { type: ['string', 'null'] }, forward: ['TYPE_NARROWED #'] },
  'a smaller minLength': {
    old: { ...text, minLength: 2 },
    new: { ...text, minLength: 1 },
    forward: ['MIN_LENGTH_INCREASED #/minLength'],
  },
  'no minLength constraint': {
    old: { ...text, minLength: 2 },
    new: text,
    forward: ['MIN_LENGTH_ADDED #/minLength'],
  },
  'a greater maxLength': {
    old: { ...text, maxLength: 2 },
    new: { ...text, maxLength: 3 },
    forward: ['MAX_LENGTH_DECREASED #/maxLength'],
  },
  'no maxLength constraint': {
    old: { ...text, maxLength: 2 },
    new: text,
    forward: ['MAX_LENGTH_ADDED #/maxLength'],
  },
  'no pattern constraint': {
    old: { ...text, pattern: '^a' },
    new: text,
    forward: ['PATTERN_ADDED #/pattern'],
  },
  'another pattern': {
    old: { ...text, pattern: '^a' },
    new: { ...text, pattern: 'a' },
    backward: ['PATTERN_CHANGED #/pattern'],
    forward: ['PATTERN_CHANGED #/pattern'],
  },
  'a smaller minimum': {
    old: { ...integer, minimum: 2 },
    new: { ...integer, minimum: 1 },
    forward: ['MINIMUM_INCREASED #/minimum'],
  },
  'no minimum constraint': {
    old: { ...integer, minimum: 2 },
    new: integer,
    forward: ['MINIMUM_ADDED #/minimum'],
  },
  'a greater maximum': {
    old: { ...integer, maximum: 9007199254740992 },
    new: '{"type":"integer","maximum":9007199254740993}',
    forward: ['MAXIMUM_DECREASED #/maximum'],
  },
  'no maximum constraint': {
    old: { ...integer, maximum: 2 },
    new: integer,
    forward: ['MAXIMUM_ADDED #/maximum'],
  },
  'a smaller exclusiveMinimum': {
    old: { ...integer, exclusiveMinimum: 2 },
    new: { ...integer, exclusiveMinimum: 1 },
    forward: ['EXCLUSIVE_MINIMUM_INCREASED #/exclusiveMinimum'],
  },
  'no exclusiveMinimum constraint': {
    old: { ...integer, exclusiveMinimum: 2 },
    new: integer,
    forward: ['EXCLUSIVE_MINIMUM_ADDED #/exclusiveMinimum'],
  },
  'a greater exclusiveMaximum': {
    old: { ...integer, exclusiveMaximum: 2 },
    new: { ...integer, exclusiveMaximum: 3 },
    forward: ['EXCLUSIVE_MAXIMUM_DECREASED #/exclusiveMaximum'],
  },
  'no exclusiveMaximum constraint': {
    old: { ...integer, exclusiveMaximum: 2 },
    new: integer,
    forward: ['EXCLUSIVE_MAXIMUM_ADDED #/exclusiveMaximum'],
  },
  'a multipleOf that the old one is a multiple of': {
    old: { ...integer, multipleOf: 4 },
    new: { ...integer, multipleOf: 2 },
    forward: ['MULTIPLE_OF_EXPANDED #/multipleOf'],
  },
  'a multipleOf unrelated to the old one': {
    old: { ...integer, multipleOf: 0.3 },
    new: { ...integer, multipleOf: 0.2 },
    backward: ['MULTIPLE_OF_CHANGED #/multipleOf'],
    forward: ['MULTIPLE_OF_CHANGED #/multipleOf'],
  },
  'no multipleOf constraint': {
    old: { ...integer, multipleOf: 4 },
    new: integer,
    forward: ['MULTIPLE_OF_ADDED #/multipleOf'],
  },
  'fields in another order': {
    old: object({ a: text, b: text }),
    new: object({ b: text, a: text }),
  },
  'a field of another type': {
    old: object({ a: { items: integer } }),
    new: object({ a: { items: { type: 'number' } } }),
    forward: ['TYPE_NARROWED #/properties/a/items'],
  },
  'an optional field added, open content model': {
    old: object({ a: text }),
    new: object({ a: text, 'b/c': text }),
    backward: ['PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL #/properties/b~1c'],
  },
  'an optional field of any type added, open content model': {
    old: object({ a: text }),
    new: object({ a: text, b: { description: 'anything' } }),
  },
  'an optional field added, closed content model': {
    old: object({ a: text }, closed),
    new: object({ a: text, b: text }, closed),
    forward: ['PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL #/properties/b'],
  },
  'an optional field added, which the partially open content model captures': {
    old: object({ a: text }, onlyText),
    new: object({ a: text, b: text }, onlyText),
  },
  'an optional field added, which the partially open content model does not capture': {
    old: object({ a: text }, onlyText),
    new: object({ a: text, b: integer }, onlyText),
    backward: ['PROPERTY_ADDED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL #/properties/b'],
    forward: ['PROPERTY_REMOVED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL #/properties/b'],
  },
  'an optional field added, which patternProperties captures': {
    old: object({}, { patternProperties: { '^b': text }, ...closed }),
    new: object({ b1: text }, { patternProperties: { '^b': text }, ...closed }),
  },
  'a required field added, open content model': {
    old: object({}),
    new: object({ a: text }, { required: ['a'] }),
    backward: [
      'PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL #/properties/a',
      'REQUIRED_ATTRIBUTE_ADDED #/properties/a',
    ],
  },
  'a required field added, closed content model': {
    old: object({}, closed),
    new: object({ a: text }, { required: ['a'], ...closed }),
    backward: ['REQUIRED_PROPERTY_ADDED_TO_UNOPEN_CONTENT_MODEL #/properties/a'],
    forward: ['PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL #/properties/a'],
  },
  'a required field with a default added, closed content model': {
    old: object({}, closed),
    new: object({ a: { ...text, default: '' } }, { required: ['a'], ...closed }),
    forward: ['PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL #/properties/a'],
  },
  'an optional field becomes required': {
    old: object({ a: text }),
    new: object({ a: text }, { required: ['a'] }),
    backward: ['REQUIRED_ATTRIBUTE_ADDED #/required/a'],
  },
  'an optional field becomes required, with a default': {
    old: object({ a: text }, closed),
    new: object({ a: { ...text, default: '' } }, { required: ['a'], ...closed }),
  },
  'a smaller minProperties': {
    old: { type: 'object', minProperties: 2 },
    new: { type: 'object', minProperties: 1 },
    forward: ['MIN_PROPERTIES_INCREASED #/minProperties'],
  },
  'no minProperties constraint': {
    old: { type: 'object', minProperties: 2 },
    new: { type: 'object' },
    forward: ['MIN_PROPERTIES_ADDED #/minProperties'],
  },
  'a greater maxProperties': {
    old: { type: 'object', maxProperties: 2 },
    new: { type: 'object', maxProperties: 3 },
    forward: ['MAX_PROPERTIES_DECREASED #/maxProperties'],
  },
  'no maxProperties constraint': {
    old: { type: 'object', maxProperties: 2 },
    new: { type: 'object' },
    forward: ['MAX_PROPERTIES_ADDED #/maxProperties'],
  },
  'fewer dependencies': {
    old: { type: 'object', dependencies: { a: ['b', 'c'] } },
    new: { type: 'object', dependencies: { a: ['b'] } },
    forward: ['DEPENDENCY_ARRAY_EXTENDED #/dependencies/a'],
  },
  'no dependencies constraint': {
    old: { type: 'object', dependencies: { a: ['b'], b: { minProperties: 2 } } },
    new: { type: 'object' },
    forward: [
      'DEPENDENCY_ARRAY_ADDED #/dependencies/a',
      'DEPENDENCY_SCHEMA_ADDED #/dependencies/b',
    ],
  },
  'a closed content model opens': {
    old: object({}, closed),
    new: object({}),
    forward: ['ADDITIONAL_PROPERTIES_REMOVED #/additionalProperties'],
  },
  'a closed content model opens partially': {
    old: object({}, closed),
    new: object({}, onlyText),
    forward: ['ADDITIONAL_PROPERTIES_REMOVED #/additionalProperties'],
  },
  'a partially open content model opens': {
    old: object({}, onlyText),
    new: object({}),
    forward: ['ADDITIONAL_PROPERTIES_NARROWED #/additionalProperties'],
  },
  'symbols of an enum added': {
    old: { enum: ['a', 1] },
    new: '{"enum":["b",1.0,"a"]}',
    forward: ['ENUM_ARRAY_NARROWED #/enum'],
  },
  'no enum constraint': {
    old: { enum: ['a'] },
    new: text,
    forward: ['ENUM_ARRAY_NARROWED #/enum'],
  },
  'items of another type': {
    old: { type: 'array', items: integer },
    new: { type: 'array', items: { type: 'number' } },
    forward: ['TYPE_NARROWED #/items'],
  },
  'a smaller minItems': {
    old: { type: 'array', minItems: 2 },
    new: { type: 'array', minItems: 1 },
    forward: ['MIN_ITEMS_INCREASED #/minItems'],
  },
  'no minItems constraint': {
    old: { type: 'array', minItems: 2 },
    new: { type: 'array' },
    forward: ['MIN_ITEMS_ADDED #/minItems'],
  },
  'a greater maxItems': {
    old: { type: 'array', maxItems: 2 },
    new: { type: 'array', maxItems: 3 },
    forward: ['MAX_ITEMS_DECREASED #/maxItems'],
  },
  'no maxItems constraint': {
    old: { type: 'array', maxItems: 2 },
    new: { type: 'array' },
    forward: ['MAX_ITEMS_ADDED #/maxItems'],
  },
  'no uniqueItems constraint': {
    old: { type: 'array', uniqueItems: true },
    new: { type: 'array' },
    forward: ['UNIQUE_ITEMS_ADDED #/uniqueItems'],
  },
  'an item added, open content model': {
    old: tuple(text),
    new: tuple(text, text),
    backward: ['ITEM_ADDED_TO_OPEN_CONTENT_MODEL #/items/1'],
  },
  'an item added, closed content model': {
    old: { ...tuple(text), additionalItems: false },
    new: { ...tuple(text, text), additionalItems: false },
    forward: ['ITEM_REMOVED_FROM_CLOSED_CONTENT_MODEL #/items/1'],
  },
  'an item added, partially open content model': {
    old: { ...tuple(text), additionalItems: text },
    new: { ...tuple(text, integer), additionalItems: text },
    backward: ['ITEM_ADDED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL #/items/1'],
    forward: ['ITEM_REMOVED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL #/items/1'],
  },
  'additional items are allowed': {
    old: { ...tuple(text), additionalItems: false },
    new: tuple(text),
    forward: ['ADDITIONAL_ITEMS_REMOVED #/additionalItems'],
  },
  'more additional items are allowed': {
    old: { ...tuple(text), additionalItems: text },
    new: tuple(text),
    forward: ['ADDITIONAL_ITEMS_NARROWED #/additionalItems'],
  },
  'a union has one schema added': {
    old: { oneOf: [text, integer] },
    new: { oneOf: [text, integer, { type: 'null' }] },
    forward: ['SUM_TYPE_NARROWED #/oneOf'],
  },
  'a union has another schema': {
    old: { oneOf: [text, integer] },
    new: { oneOf: [text, { type: 'null' }] },
    backward: ['COMBINED_TYPE_SUBSCHEMAS_CHANGED #/oneOf'],
    forward: ['COMBINED_TYPE_SUBSCHEMAS_CHANGED #/oneOf'],
  },
  'a schema becomes a union that has it': {
    old: text,
    new: { oneOf: [{ type: 'null' }, text] },
    forward: ['TYPE_NARROWED #'],
  },
  'a schema becomes a union that does not have it': {
    old: text,
    new: { oneOf: [{ type: 'null' }, integer] },
    backward: ['TYPE_CHANGED #/oneOf'],
    forward: ['TYPE_CHANGED #'],
  },
  'anyOf becomes oneOf of schemas that overlap': {
    old: { anyOf: [{ minLength: 1 }, { maxLength: 1 }] },
    new: { oneOf: [{ minLength: 1 }, { maxLength: 1 }] },
    backward: ['COMBINED_TYPE_CHANGED #/oneOf'],
  },
  'a product has one schema removed': {
    old: { allOf: [{ minLength: 1 }, { maxLength: 2 }] },
    new: { allOf: [{ minLength: 1 }] },
    forward: ['PRODUCT_TYPE_EXTENDED #/allOf'],
  },
  'a deeply nested union gets a description': {
    old: nested(integer),
    new: { ...nested(integer), description: 'Version 2' },
  },
  'a deeply nested branch is widened': {
    old: nested(integer),
    new: nested({ type: 'number' }),
    forward: ['COMBINED_TYPE_SUBSCHEMAS_CHANGED #/anyOf'],
  },
  'a const changes': {
    old: { const: 1 },
    new: { const: 2 },
    backward: ['ENUM_ARRAY_CHANGED #/const'],
    forward: ['ENUM_ARRAY_CHANGED #/const'],
  },
  'a dependency is replaced': {
    old: { dependencies: { a: ['b'] } },
    new: { dependencies: { a: ['c'] } },
    backward: ['DEPENDENCY_ARRAY_CHANGED #/dependencies/a'],
    forward: ['DEPENDENCY_ARRAY_CHANGED #/dependencies/a'],
  },
  'additionalItems is narrowed without a tuple': {
    old: { additionalItems: true },
    new: { additionalItems: false },
    backward: ['ADDITIONAL_ITEMS_REMOVED #/additionalItems'],
  },
  'the bytes of Kafka Connect change their type': {
    old: { ...text, 'connect.type': 'bytes' },
    new: { type: 'number', 'connect.type': 'bytes' },
  },
  'less is excluded': {
    old: { not: { type: ['string', 'null'] } },
    new: { not: text },
    forward: ['NOT_TYPE_EXTENDED #/not'],
  },
  'items that contains leaves over may be anything': {
    old: { ...draft2020, contains: integer, unevaluatedItems: text },
    new: { ...draft2020, contains: integer },
    forward: ['SCHEMA_ADDED #/unevaluatedItems'],
  },
  'items that contains leaves over are forbidden': {
    old: { ...draft2020, contains: integer, unevaluatedItems: text },
    new: { ...draft2020, contains: integer, unevaluatedItems: false },
    backward: ['ADDITIONAL_ITEMS_REMOVED #/unevaluatedItems'],
  },
  'contains leaves more items over': {
    old: { ...draft2020, contains: {}, minContains: 0, unevaluatedItems: false },
    new: { ...draft2020, contains: integer, minContains: 0, unevaluatedItems: false },
    backward: ['ADDITIONAL_ITEMS_REMOVED #/unevaluatedItems'],
  },
}

const problems = (reader: unknown, writer: unknown): string[] => {
  const source = (schema: unknown) => ({
    schema: typeof schema === 'string' ? schema : JSON.stringify(schema),
    references: [],
  })
  return json
    .compare(source(reader), source(writer))
    .map(({ errorType, description }) => `${errorType} ${/'(#.*?)'/.exec(description)![1]}`)
}

t.test('each documented rule holds in both directions', async (t) => {
  for (const [name, rule] of Object.entries(RULES)) {
    t.strictSame(problems(rule.new, rule.old), rule.backward ?? [], `${name}: backward`)
    t.strictSame(problems(rule.old, rule.new), rule.forward ?? [], `${name}: forward`)
    t.strictSame(problems(rule.new, rule.new), [], `${name}: with itself`)
  }
})
