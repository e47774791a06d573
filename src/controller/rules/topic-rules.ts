import type { ConfigTable, ConfigType } from '../../metadata/config/config-def.ts'
import { parseType } from '../../metadata/config/parse.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'

/** Inclusive limits. */
export interface Bounds {
  readonly min?: number | bigint | undefined
  readonly max?: number | bigint | undefined
}

export interface ConfigRule extends Bounds {
  /** The allowed values, as {@link canonicalValues} returns them. */
  readonly values?: readonly string[] | undefined
}

export interface NamePattern {
  readonly text: string
  matches(name: string): boolean
}

/** The contents of a rules file. An absent rule allows everything. */
export interface RuleSet {
  readonly replicationFactors?: readonly number[] | undefined
  readonly partitions?: Bounds | undefined
  /** A topic name must match one of these. */
  readonly names?: readonly NamePattern[] | undefined
  readonly configs?: ReadonlyMap<string, ConfigRule> | undefined
  readonly forbiddenConfigs?: readonly string[] | undefined
  /** Configs that are accepted, but not stored. */
  readonly ignoredConfigs?: readonly string[] | undefined
  /** Whether `cleanup.policy` cannot change from `delete` to `compact,delete`. A file cannot set this. */
  readonly forbidsAddingCompaction?: boolean
}

/** A topic as the client requested it. A count of -1 selects the default. */
export interface RequestedTopic {
  readonly name: string
  readonly partitions: number
  readonly replicationFactor: number
  readonly configs: ReadonlyMap<string, string>
}

/** The topics that samsa creates for itself. */
const EXEMPT_TOPICS: ReadonlySet<string> = new Set([
  '__consumer_offsets',
  '__transaction_state',
  '__share_group_state',
  '_schemas',
])

/** Configs for which a negative value means no limit, and so exceeds every maximum. */
const UNLIMITED_IF_NEGATIVE: ReadonlySet<string> = new Set(['retention.ms', 'retention.bytes'])

/** Returns the elements of a list, or else the single value, in a form that can be compared. */
export function canonicalValues(name: string, text: string, type: ConfigType): readonly string[] {
  const value = parseType(name, text, type)
  return Array.isArray(value) ? value : [String(value)]
}

/** Enforces a rule set where Kafka calls its `CreateTopicPolicy` and `AlterConfigPolicy`. */
export class TopicRules {
  private readonly rules: RuleSet
  private readonly source: string
  private readonly table: ConfigTable
  private readonly warn: (message: string) => void

  /**
   * @param source the value of `samsa.topic.rules`, for messages
   * @param warn logs a violation, because several clients show only the error code
   */
  constructor(rules: RuleSet, source: string, table: ConfigTable, warn: (message: string) => void) {
    this.rules = rules
    this.source = source
    this.table = table
    this.warn = warn
  }

  /** Removes the values of ignored configs. A stored value can still be deleted. */
  withoutIgnored<C extends { readonly name: string }>(
    topic: string,
    configs: readonly C[],
    isDeletion: (config: C) => boolean = () => false,
  ): C[] {
    const ignored = EXEMPT_TOPICS.has(topic) ? [] : (this.rules.ignoredConfigs ?? [])
    const kept: C[] = []
    for (const config of configs) {
      if (isDeletion(config) || !ignored.includes(config.name)) kept.push(config)
      else this.warn(`Ignoring the topic config ${config.name} ${this.#cite('ignoredConfigs')}`)
    }
    return kept
  }

  /** @throws KafkaError POLICY_VIOLATION */
  checkCreation({ name, partitions, replicationFactor, configs }: RequestedTopic): void {
    if (EXEMPT_TOPICS.has(name)) return
    this.#checkName(name)
    if (replicationFactor !== -1) this.#checkReplicationFactor(name, replicationFactor)
    if (partitions !== -1) this.#checkPartitions(name, partitions)
    for (const [config, value] of configs) this.checkConfig(name, config, value)
  }

  /**
   * @param text a valid value of the config
   * @throws KafkaError POLICY_VIOLATION
   */
  checkConfig(topic: string, name: string, text: string): void {
    if (EXEMPT_TOPICS.has(topic)) return
    if (this.rules.forbiddenConfigs?.includes(name)) {
      this.#reject(topic, 'forbiddenConfigs', `Topic config ${name} cannot be set`)
    }
    const rule = this.rules.configs?.get(name)
    const expected = rule && unmetRequirement(rule, name, text, this.table[name]!.type)
    if (expected === undefined) return
    this.#reject(topic, `configs.${name}`, `Topic config ${name} must be ${expected}, not ${text}`)
  }

  /**
   * @param isEnforced false only logs a violation
   * @throws KafkaError INVALID_CONFIG
   */
  checkCleanupPolicyChange(topic: string, from: string, to: string, isEnforced: boolean): void {
    if (!this.rules.forbidsAddingCompaction || EXEMPT_TOPICS.has(topic)) return
    const name = 'cleanup.policy'
    const sorted = (text: string) => [...new Set(canonicalValues(name, text, 'LIST'))].sort().join()
    if (sorted(from) !== 'delete' || sorted(to) !== 'compact,delete') return
    const message = `Topic config ${name} cannot change from delete to compact,delete; set it to compact first ${this.#cite(name)}`
    this.warn(`Policy violation for topic ${topic}: ${message}`)
    if (isEnforced) throw new KafkaError(ErrorCode.INVALID_CONFIG, message)
  }

  #checkName(name: string): void {
    const { names } = this.rules
    if (names === undefined || names.some((pattern) => pattern.matches(name))) return
    const patterns = names.map(({ text }) => text).join(' or ')
    this.#reject(name, 'names', `Topic name must match ${patterns}`)
  }

  #checkReplicationFactor(topic: string, factor: number): void {
    const allowed = this.rules.replicationFactors
    if (allowed === undefined || allowed.includes(factor)) return
    const reason = `Topic replication factor must be ${allowed.join(' or ')}, not ${factor}`
    this.#reject(topic, 'replicationFactors', reason)
  }

  #checkPartitions(topic: string, count: number): void {
    const expected = exceededBound(this.rules.partitions ?? {}, count)
    if (expected === undefined) return
    this.#reject(topic, 'partitions', `Topic partition count must be ${expected}, not ${count}`)
  }

  #reject(topic: string, rule: string, reason: string): never {
    const message = `${reason} ${this.#cite(rule)}`
    this.warn(`Policy violation for topic ${topic}: ${message}`)
    throw new KafkaError(ErrorCode.POLICY_VIOLATION, message)
  }

  #cite(rule: string): string {
    return `(rule ${rule} in ${this.source})`
  }
}

/** Describes the part of a rule that a value violates, if any. */
function unmetRequirement(
  rule: ConfigRule,
  name: string,
  text: string,
  type: ConfigType,
): string | undefined {
  const { values } = rule
  if (values !== undefined) {
    const given = canonicalValues(name, text, type)
    const isAllowed = given.length > 0 && given.every((each) => values.includes(each))
    if (!isAllowed) return values.join(' or ')
  }
  const value = parseType(name, text, type)
  if (typeof value !== 'number' && typeof value !== 'bigint') return undefined
  const isUnlimited = value < 0 && UNLIMITED_IF_NEGATIVE.has(name)
  return exceededBound(rule, isUnlimited ? Number.POSITIVE_INFINITY : value)
}

function exceededBound({ min, max }: Bounds, value: number | bigint): string | undefined {
  if (min !== undefined && value < min) return `at least ${min}`
  if (max !== undefined && value > max) return `at most ${max}`
  return undefined
}
