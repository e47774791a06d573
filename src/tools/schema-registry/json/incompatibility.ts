/** A reason why data written with one schema cannot be read with another. */
export interface Incompatibility {
  readonly errorType: string
  readonly description: string
  readonly additionalInfo?: string
}

const added = (what: string) =>
  `The {reader} schema has ${what} at path '%' which the {writer} schema does not have`
const changed = (what: string, how: string) =>
  `The {reader} schema has ${what} at path '%' which ${how} in the {writer} schema`

/**
 * The description of each error type. `{reader}` and `{writer}` name the schemas, and `%` is the path.
 * The first sentence matches Confluent's documentation, because users search for it.
 */
const DESCRIPTIONS = {
  PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL:
    "The {reader} schema has an open content model and has a property or item at path '%' which is missing in the {writer} schema",
  ITEM_ADDED_TO_OPEN_CONTENT_MODEL:
    "The {reader} schema has an open content model and has a property or item at path '%' which is missing in the {writer} schema",
  PROPERTY_ADDED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL: changed(
    'a property',
    'is missing, and allows less than the partially open content model',
  ),
  ITEM_ADDED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL: changed(
    'an item',
    'is missing, and allows less than the partially open content model',
  ),
  PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL:
    "The {reader} schema has a closed content model and lacks the property at path '%' which is in the {writer} schema",
  ITEM_REMOVED_FROM_CLOSED_CONTENT_MODEL:
    "The {reader} schema has a closed content model and lacks the item at path '%' which is in the {writer} schema",
  PROPERTY_REMOVED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL:
    "The {reader} schema lacks the property at path '%', and its partially open content model allows less than the {writer} schema",
  ITEM_REMOVED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL:
    "The {reader} schema lacks the item at path '%', and its partially open content model allows less than the {writer} schema",
  REQUIRED_PROPERTY_ADDED_TO_UNOPEN_CONTENT_MODEL: changed(
    'a required property without a default',
    'is missing',
  ),
  REQUIRED_ATTRIBUTE_ADDED: changed('a required property without a default', 'is optional'),
  ADDITIONAL_PROPERTIES_REMOVED:
    "The {reader} schema allows no additional properties at path '%', unlike the {writer} schema",
  ADDITIONAL_PROPERTIES_NARROWED:
    "The {reader} schema allows fewer additional properties at path '%' than the {writer} schema",
  ADDITIONAL_ITEMS_REMOVED:
    "The {reader} schema allows no additional items at path '%', unlike the {writer} schema",
  ADDITIONAL_ITEMS_NARROWED:
    "The {reader} schema allows fewer additional items at path '%' than the {writer} schema",
  DEPENDENCY_ARRAY_ADDED: added('dependencies'),
  DEPENDENCY_ARRAY_EXTENDED: changed('dependencies', 'are fewer'),
  DEPENDENCY_ARRAY_CHANGED: changed('dependencies', 'are different'),
  DEPENDENCY_SCHEMA_ADDED: added('a dependent schema'),
  TYPE_CHANGED: changed('a type', 'is different'),
  TYPE_NARROWED: changed('a type', 'allows more'),
  ENUM_ARRAY_NARROWED: changed('an enum', 'allows other values'),
  ENUM_ARRAY_CHANGED: changed('an enum or const', 'allows different values'),
  COMBINED_TYPE_CHANGED: changed('a combined type', 'is of a different kind'),
  COMBINED_TYPE_SUBSCHEMAS_CHANGED: changed('a combined type', 'has different subschemas'),
  PRODUCT_TYPE_EXTENDED: changed('a product type', 'has fewer subschemas'),
  SUM_TYPE_NARROWED: changed('a sum type', 'has more subschemas'),
  NOT_TYPE_EXTENDED: changed('a not type', 'excludes less'),
  SCHEMA_ADDED: added('a schema'),
  MAX_LENGTH_ADDED: added('a maxLength'),
  MAX_LENGTH_DECREASED: changed('a maxLength', 'is greater'),
  MIN_LENGTH_ADDED: added('a minLength'),
  MIN_LENGTH_INCREASED: changed('a minLength', 'is less'),
  PATTERN_ADDED: added('a pattern'),
  PATTERN_CHANGED: changed('a pattern', 'is different'),
  MAXIMUM_ADDED: added('a maximum'),
  MAXIMUM_DECREASED: changed('a maximum', 'is greater'),
  MINIMUM_ADDED: added('a minimum'),
  MINIMUM_INCREASED: changed('a minimum', 'is less'),
  EXCLUSIVE_MAXIMUM_ADDED: added('an exclusiveMaximum'),
  EXCLUSIVE_MAXIMUM_DECREASED: changed('an exclusiveMaximum', 'is greater'),
  EXCLUSIVE_MINIMUM_ADDED: added('an exclusiveMinimum'),
  EXCLUSIVE_MINIMUM_INCREASED: changed('an exclusiveMinimum', 'is less'),
  MULTIPLE_OF_ADDED: added('a multipleOf'),
  MULTIPLE_OF_EXPANDED: changed('a multipleOf', 'is less'),
  MULTIPLE_OF_CHANGED: changed('a multipleOf', 'is not a multiple of it'),
  MAX_PROPERTIES_ADDED: added('a maxProperties'),
  MAX_PROPERTIES_DECREASED: changed('a maxProperties', 'is greater'),
  MIN_PROPERTIES_ADDED: added('a minProperties'),
  MIN_PROPERTIES_INCREASED: changed('a minProperties', 'is less'),
  MAX_ITEMS_ADDED: added('a maxItems'),
  MAX_ITEMS_DECREASED: changed('a maxItems', 'is greater'),
  MIN_ITEMS_ADDED: added('a minItems'),
  MIN_ITEMS_INCREASED: changed('a minItems', 'is less'),
  UNIQUE_ITEMS_ADDED: added('uniqueItems'),
} as const

export type ProblemType = keyof typeof DESCRIPTIONS

/** An incompatibility and its location in the reader schema. */
export interface Problem {
  readonly type: ProblemType
  /** A JSON Pointer: '' or `/properties/name`. */
  readonly path: string
}

export const NONE: readonly Problem[] = []

export const problem = (type: ProblemType, path = ''): readonly Problem[] => [{ type, path }]

/** Escapes a name for use in a JSON Pointer. */
export const escapeName = (name: string): string =>
  /[~/]/.test(name) ? name.replaceAll('~', '~0').replaceAll('/', '~1') : name

/** Prefixes the paths of a subschema's problems. */
export const under = (path: string, problems: readonly Problem[]): readonly Problem[] =>
  problems.map((problem) => ({ type: problem.type, path: `${path}${problem.path}` }))

export const describe = ({ type, path }: Problem): Incompatibility => ({
  errorType: type,
  description: DESCRIPTIONS[type].replace('%', () => `#${path}`),
})
