import { createHash, type Hash } from '../../../env/crypto.ts'
import type { Metadata, Rule, RuleSet, SchemaContent, SchemaReference } from '../model.ts'

type Given<T> = { readonly [Name in keyof T]?: T[Name] | null }

/** Normalizes metadata into its display order. */
export function normalizeMetadata(given: Given<Metadata> | null | undefined): Metadata | undefined {
  if (given == null) return undefined
  const { tags, properties, sensitive } = given
  return {
    ...(hasKeys(tags) && { tags: sortedObject(tags, (values) => sortedSet(values)) }),
    ...(hasKeys(properties) && { properties: sortedObject(properties, (value) => value) }),
    ...(sensitive?.length && { sensitive: sortedSet(sensitive) }),
  }
}

/** Normalizes rules by filling in defaults and applying the display order. */
export function normalizeRuleSet(given: Given<RuleSet> | null | undefined): RuleSet | undefined {
  if (given == null) return undefined
  const { migrationRules, domainRules, encodingRules, enableAt } = given
  return {
    ...(migrationRules?.length && { migrationRules: migrationRules.map(normalizeRule) }),
    ...(domainRules?.length && { domainRules: domainRules.map(normalizeRule) }),
    ...(encodingRules?.length && { encodingRules: encodingRules.map(normalizeRule) }),
    ...(enableAt != null && { enableAt }),
  }
}

function normalizeRule(given: Given<Rule>): Rule {
  const { name, doc, kind, mode, type, tags, params, expr, onSuccess, onFailure, disabled } = given
  return {
    name: name ?? '',
    ...(doc != null && { doc }),
    kind: kind ?? 'TRANSFORM',
    mode: mode ?? 'WRITEREAD',
    ...(type != null && { type }),
    ...(tags?.length && { tags: sortedSet(tags) }),
    ...(hasKeys(params) && { params: sortedObject(params, (value) => value) }),
    ...(expr != null && { expr }),
    ...(onSuccess != null && { onSuccess }),
    ...(onFailure != null && { onFailure }),
    disabled: disabled ?? false,
  }
}

/** Returns whether schemas must share an id. Equal GUIDs are necessary, but not sufficient. */
export const isSameContent = (a: SchemaContent, b: SchemaContent): boolean =>
  a.schemaType === b.schemaType && a.schema === b.schema && restOf(a) === restOf(b)

const restOf = ({ references, metadata, ruleSet }: SchemaContent): string => {
  const parts = references.map(({ name, subject, version }) => [name, subject, version])
  return JSON.stringify([parts, metadata ?? null, ruleSet ?? null])
}

/** Computes the GUID as Confluent clients do: a hash of all content except the schema type. */
export function guidOf({
  schema,
  references,
  metadata,
  ruleSet,
}: Omit<SchemaContent, 'schemaType'>): string {
  const hash = createHash('md5').update(schema)
  for (const reference of references) addReference(hash, reference)
  if (metadata !== undefined) addMetadata(hash.update(PRESENT), metadata)
  if (ruleSet !== undefined) addRuleSet(hash.update(PRESENT), ruleSet)
  const hex = hash.digest('hex')
  return [
    hex.slice(0, 8),
    hex.slice(8, 12),
    hex.slice(12, 16),
    hex.slice(16, 20),
    hex.slice(20),
  ].join('-')
}

const PRESENT = Buffer.of(1)

function addReference(hash: Hash, { name, subject, version }: SchemaReference): void {
  const bytes = Buffer.alloc(4)
  bytes.writeInt32BE(version)
  hash.update(name).update(subject).update(bytes)
}

function addMetadata(hash: Hash, { tags = {}, properties = {}, sensitive = [] }: Metadata): void {
  for (const [path, values] of sortedEntries(tags)) addTexts(hash, path, ...values)
  for (const entry of sortedEntries(properties)) addTexts(hash, ...entry)
  addTexts(hash, ...sensitive)
}

function addRuleSet(hash: Hash, ruleSet: RuleSet): void {
  const { migrationRules = [], domainRules = [], encodingRules = [], enableAt } = ruleSet
  for (const rule of [...migrationRules, ...domainRules, ...encodingRules]) {
    const { name, doc, kind, mode, type, tags = [], params = {}, expr, onSuccess, onFailure } = rule
    addTexts(hash, name, doc, kind, mode, type, ...tags, ...sortedEntries(params).flat())
    addTexts(hash, expr, onSuccess, onFailure)
    if (rule.disabled) hash.update(PRESENT)
  }
  addTexts(hash, enableAt)
}

function addTexts(hash: Hash, ...texts: readonly (string | undefined)[]): void {
  for (const text of texts) if (text !== undefined) hash.update(text)
}

const hasKeys = <T extends object>(object: T | null | undefined): object is T =>
  object != null && Object.keys(object).length > 0

const sortedSet = (values: readonly string[]): string[] => [...new Set(values)].sort()

const sortedObject = <T>(
  object: Readonly<Record<string, T>>,
  of: (value: T) => T,
): Record<string, T> =>
  Object.fromEntries(sortedEntries(object).map(([name, value]) => [name, of(value)]))

/** Sorts by UTF-16 code units, as Java does. Plain objects would list integer-like keys first. */
const sortedEntries = <T>(object: Readonly<Record<string, T>>): [string, T][] =>
  Object.keys(object)
    .sort()
    .map((name) => [name, object[name]!])
