import type { Config, Metadata, Rule, RuleSet } from './model.ts'
import { registryError } from './registry-error.ts'
import { normalizeMetadata, normalizeRuleSet } from './state/content.ts'

const MAX_RULE_NAME_LENGTH = 256
const RULE_NAME = /^[\p{L}_][\p{L}\p{Nd}_-]*$/u
const MIGRATION_MODES: readonly unknown[] = ['UPGRADE', 'DOWNGRADE', 'UPDOWN']
const DOMAIN_MODES: readonly unknown[] = ['WRITE', 'READ', 'WRITEREAD']
/** Modes that may have a separate action for each direction. */
const BIDIRECTIONAL_MODES: readonly unknown[] = ['WRITEREAD', 'UPDOWN']

interface Contract {
  readonly metadata?: Metadata | undefined
  readonly ruleSet?: RuleSet | undefined
}

/** Merges the metadata and rules of a schema with the configured defaults and overrides. */
export function withSettings({ metadata, ruleSet }: Contract, config: Config): Contract {
  const { defaultMetadata, overrideMetadata, defaultRuleSet, overrideRuleSet } = config
  return {
    metadata: mergeMetadata(mergeMetadata(defaultMetadata, metadata), overrideMetadata),
    ruleSet: mergeRuleSets(mergeRuleSets(defaultRuleSet, ruleSet), overrideRuleSet),
  }
}

function mergeMetadata(base?: Metadata, overrides?: Metadata): Metadata | undefined {
  if (base === undefined || overrides === undefined) return overrides ?? base
  return normalizeMetadata({
    tags: { ...base.tags, ...overrides.tags },
    properties: { ...base.properties, ...overrides.properties },
    sensitive: [...(base.sensitive ?? []), ...(overrides.sensitive ?? [])],
  })
}

function mergeRuleSets(base?: RuleSet, overrides?: RuleSet): RuleSet | undefined {
  if (base === undefined || overrides === undefined) return overrides ?? base
  return normalizeRuleSet({
    migrationRules: mergeRules(base.migrationRules, overrides.migrationRules),
    domainRules: mergeRules(base.domainRules, overrides.domainRules),
    encodingRules: mergeRules(base.encodingRules, overrides.encodingRules),
    enableAt: overrides.enableAt ?? base.enableAt,
  })
}

/** A rule in `above` replaces the rule with the same name. */
function mergeRules(base: readonly Rule[] = [], overrides: readonly Rule[] = []): readonly Rule[] {
  const names = new Set(overrides.map(({ name }) => name))
  return [...base.filter(({ name }) => !names.has(name)), ...overrides]
}

/**
 * Refuses to write with a schema that has a rule for writing, because samsa runs no rules. Confluent's serializers
 * do the same if they lack a rule's executor.
 *
 * @throws RegistryError OPERATION_NOT_PERMITTED
 */
export function requireNoWriteRule(ruleSet: RuleSet | undefined, subject = 'the schema'): void {
  const { domainRules = [], encodingRules = [], enableAt = 'ALL' } = ruleSet ?? {}
  if (enableAt !== 'ALL' && enableAt !== 'CLIENT') return
  const rule = [...domainRules, ...encodingRules].find(isRequiredForWrite)
  if (rule === undefined) return
  throw registryError(
    'OPERATION_NOT_PERMITTED',
    `${subject} has the ${rule.type} rule ${rule.name}, which samsa cannot run, so no record is written with it. Use a client that has the rule's executor, or a version without the rule`,
  )
}

function isRequiredForWrite({ mode, disabled, kind, onFailure }: Rule): boolean {
  if (disabled || (mode !== 'WRITE' && mode !== 'WRITEREAD')) return false
  return kind !== 'CONDITION' || onFailure?.split(',')[0]?.trim() !== 'NONE'
}

/** @throws RegistryError INVALID_RULE_SET */
export function checkRuleSet(ruleSet: RuleSet | undefined): void {
  const { migrationRules = [], domainRules = [], encodingRules = [] } = ruleSet ?? {}
  const names = new Set<string>()
  for (const rule of [...migrationRules, ...domainRules, ...encodingRules]) {
    const modes = migrationRules.includes(rule) ? MIGRATION_MODES : DOMAIN_MODES
    const problem = names.has(rule.name) ? 'the rule name is not unique' : problemOf(rule, modes)
    names.add(rule.name)
    if (problem === undefined) continue
    throw registryError('INVALID_RULE_SET', `Invalid rule '${rule.name}': ${problem}`)
  }
}

function problemOf(rule: Rule, modes: readonly unknown[]): string | undefined {
  const { name, type, mode, onSuccess = '', onFailure = '' } = rule
  if (name.length > MAX_RULE_NAME_LENGTH)
    return `the name must have at most ${MAX_RULE_NAME_LENGTH} characters`
  if (!RULE_NAME.test(name)) {
    return 'the name must start with a letter or _, and contain only letters, digits, _ and -'
  }
  if (type === undefined) return 'the type is missing'
  if (!modes.includes(mode)) return `the mode is ${mode}, but must be one of ${modes.join(', ')}`
  if (!BIDIRECTIONAL_MODES.includes(mode) && `${onSuccess}${onFailure}`.includes(',')) {
    return 'only the modes WRITEREAD and UPDOWN allow two actions'
  }
  return undefined
}
