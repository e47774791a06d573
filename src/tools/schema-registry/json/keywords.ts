/** Keywords whose value is a schema. */
export const PARTS: ReadonlySet<string> = new Set([
  'additionalItems',
  'additionalProperties',
  'contains',
  'contentSchema',
  'else',
  'if',
  'items',
  'not',
  'propertyNames',
  'then',
  'unevaluatedItems',
  'unevaluatedProperties',
])
/** Keywords whose value is a list of schemas. */
export const LISTS: ReadonlySet<string> = new Set([
  'allOf',
  'anyOf',
  'items',
  'oneOf',
  'prefixItems',
])
/** Keywords whose value maps names to schemas. */
export const TABLES: ReadonlySet<string> = new Set([
  '$defs',
  'definitions',
  'dependencies',
  'dependentSchemas',
  'patternProperties',
  'properties',
])
export const REFERENCES = ['$ref', '$recursiveRef', '$dynamicRef']
/** Keywords that apply other schemas to the same value. */
export const IN_PLACE = [
  ...REFERENCES,
  'allOf',
  'anyOf',
  'dependencies',
  'dependentSchemas',
  'if',
  'not',
  'oneOf',
]
/** Keywords that do not constrain the data. */
export const ANNOTATIONS: ReadonlySet<string> = new Set([
  '$anchor',
  '$comment',
  '$defs',
  '$dynamicAnchor',
  '$id',
  '$recursiveAnchor',
  '$schema',
  'contentEncoding',
  'contentMediaType',
  'contentSchema',
  'default',
  'definitions',
  'deprecated',
  'description',
  'examples',
  'format',
  'id',
  'readOnly',
  'title',
  'writeOnly',
])
