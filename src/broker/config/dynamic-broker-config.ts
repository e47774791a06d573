import { AdjustableLogger, type Logger, type LogThreshold } from '../../env/logger.ts'
import { BrokerConfig } from '../../metadata/config/broker-config.ts'
import { validateDynamicUpdate } from '../../metadata/config/broker-config-rules.ts'
import { brokerConfigs, type brokerQuotaConfigs } from '../../metadata/config/broker-configs.ts'
import type { ConfigTable } from '../../metadata/config/config-def.ts'
import { ConfigException } from '../../metadata/config/config-exception.ts'
import { resolveConfigVariables } from '../../metadata/config/config-providers.ts'
import { isFixed, reasonToIgnore, requireParsable } from '../../metadata/config/dynamic-entries.ts'
import { formatValue } from '../../metadata/config/parse.ts'
import { ConfigResourceType } from '../../metadata/config/resource.ts'
import { withValidSegmentBytes } from '../../metadata/config/stored-configs.ts'
import {
  addedProblem,
  brokerProblems,
  dynamicValueProblems,
} from '../../metadata/config/tolerated-values.ts'
import { TopicConfig } from '../../metadata/config/topic-config.ts'
import { isPerBroker, needsListenerPrefix } from '../../metadata/config/update-mode.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'

const NONE: ReadonlyMap<string, string> = new Map()

/** A dynamic config in the metadata log. */
interface StoredEntry {
  /** This node's id, or empty for a default of the cluster. */
  readonly resourceName: string
  readonly name: string
  readonly text: string
}

const settingsOf = (entries: readonly StoredEntry[]): Map<string, string> =>
  new Map(entries.map(({ name, text }) => [name, text]))

/**
 * A node's effective configuration. Dynamic per-broker configs override dynamic cluster-wide
 * defaults, which override the static properties (KIP-226, Kafka's `DynamicBrokerConfig`).
 */
export class DynamicBrokerConfig {
  #current: BrokerConfig
  /** The config that all topics without overrides share, and the broker config that it derives from. */
  #topicDefaults: { readonly broker: BrokerConfig; readonly topic: TopicConfig } | undefined
  #ofBroker = NONE
  #ofAllBrokers = NONE
  readonly #warn = (config: string, message: string): void => this.logger.warn({ config }, message)

  /**
   * Validators from other components. Each throws a ConfigException, for example for an unreadable
   * keystore.
   */
  readonly checks: ((next: BrokerConfig) => void)[] = []

  /** The static properties, with `node.id` under both of its names. */
  readonly properties: ReadonlyMap<string, string>
  private readonly logger: Logger

  /** @throws ConfigException if the properties are invalid */
  constructor(properties: ReadonlyMap<string, string>, logger: Logger) {
    this.logger = logger
    this.#current = new BrokerConfig(resolveConfigVariables(properties, { warn: this.#warn }))
    this.properties = this.#current.originals
  }

  get current(): BrokerConfig {
    return this.#current
  }

  /** The level of the node's only logger. Undefined if the logger is not adjustable. */
  get rootLogger(): LogThreshold | undefined {
    return this.logger instanceof AdjustableLogger ? this.logger.threshold : undefined
  }

  /** Dynamic per-broker configs. */
  get ofBroker(): ReadonlyMap<string, string> {
    return this.#ofBroker
  }

  /** Dynamic cluster-wide defaults. */
  get ofAllBrokers(): ReadonlyMap<string, string> {
    return this.#ofAllBrokers
  }

  /** Returns a dynamic-only rate limit in bytes per second, or Infinity if it is not set. */
  dynamicRate(name: keyof typeof brokerQuotaConfigs): number {
    return Number(this.#ofBroker.get(name) ?? this.#ofAllBrokers.get(name) ?? Infinity)
  }

  /** Applies a topic's overrides to the broker's defaults. */
  topicConfig(overrides: ReadonlyMap<string, string>): TopicConfig {
    const broker = this.#current
    if (overrides.size > 0) return new TopicConfig(broker, withValidSegmentBytes(overrides, broker))
    if (this.#topicDefaults?.broker !== broker) {
      this.#topicDefaults = { broker, topic: new TopicConfig(broker, new Map()) }
    }
    return this.#topicDefaults.topic
  }

  /** Applies the configs from the metadata log. An unusable entry causes a warning, and does not affect the others. */
  update(image: MetadataImage): void {
    const stored = ['', String(this.#current.nodeId)].flatMap((resourceName) => {
      const settings = image.configs(ConfigResourceType.BROKER, resourceName)
      const entries = [...withValidSegmentBytes(settings, this.#current)]
      return entries.map(([name, text]): StoredEntry => ({ resourceName, name, text }))
    })
    const ignored = new Map<StoredEntry, string>()
    for (const entry of stored) {
      const reason = reasonToIgnore(this.#current.table, entry.resourceName, entry.name, entry.text)
      if (reason !== undefined) ignored.set(entry, reason)
    }
    const usable = stored.filter((entry) => !ignored.has(entry))
    const conflicts = this.#tryApply(usable) === undefined ? [] : this.#applyEach(usable)
    for (const [{ resourceName, name }, reason] of [...ignored, ...conflicts]) {
      const owner = resourceName === '' ? 'the cluster' : `broker ${resourceName}`
      this.#warn(name, `Ignoring the dynamic config ${name} of ${owner}: ${reason}`)
    }
  }

  /** Applies exactly these entries, unless they are invalid together. @returns the reason in that case */
  #tryApply(entries: readonly StoredEntry[]): string | undefined {
    const ofAllBrokers = settingsOf(entries.filter(({ resourceName }) => resourceName === ''))
    const ofBroker = settingsOf(entries.filter(({ resourceName }) => resourceName !== ''))
    try {
      this.#current = this.#with(ofAllBrokers, ofBroker)
    } catch (error) {
      return (error as Error).message
    }
    this.#ofAllBrokers = ofAllBrokers
    this.#ofBroker = ofBroker
    return undefined
  }

  /** Applies each entry that fits the earlier ones. @returns the others, with their reasons */
  #applyEach(entries: readonly StoredEntry[]): Map<StoredEntry, string> {
    const applied: StoredEntry[] = []
    const rejected = new Map<StoredEntry, string>()
    this.#tryApply(applied)
    // An entry can depend on a later one, such as a connection limit of 0 on its overrides.
    for (let isGrowing = true; isGrowing;) {
      const pending = entries.filter((entry) => !applied.includes(entry))
      rejected.clear()
      for (const entry of pending) {
        const reason = this.#tryApply([...applied, entry])
        if (reason === undefined) applied.push(entry)
        else rejected.set(entry, reason)
      }
      isGrowing = rejected.size < pending.length
    }
    return rejected
  }

  /**
   * Validates proposed dynamic configs for this broker or for the whole cluster.
   *
   * @param settings the complete proposed set
   * @param isInProcess whether this process sent the request, and so may set tolerated values
   * @throws KafkaError INVALID_REQUEST if a config is read-only or invalid
   */
  validate(settings: ReadonlyMap<string, string>, perBroker: boolean, isInProcess = false): void {
    const { table } = this.#current
    const stored = perBroker ? this.#ofBroker : this.#ofAllBrokers
    const names = [...settings.keys()]
    const requireNoneAdded = <T>(problemsOf: (value: T) => string[], before: T, after: T): void => {
      const problem = addedProblem(problemsOf(before), problemsOf(after))
      if (problem !== undefined && !isInProcess) throw new ConfigException(problem)
    }
    requireDynamic(names)
    try {
      requireNoneAdded((each) => dynamicValueProblems(table, each), stored, settings)
      for (const [name, text] of settings) requireParsable(table, name, text)
      if (!perBroker) requireClusterWide(names)
      const next = perBroker
        ? this.#with(this.#ofAllBrokers, settings)
        : this.#with(settings, this.#ofBroker)
      validateDynamicUpdate(next)
      requireNoneAdded(brokerProblems, this.#current, next)
      for (const check of this.checks) check(next)
    } catch (error) {
      if (!(error instanceof ConfigException)) throw error
      throw new KafkaError(ErrorCode.INVALID_REQUEST, error.message)
    }
  }

  #with(...settings: readonly ReadonlyMap<string, string>[]): BrokerConfig {
    // Only static providers count: a client that could define one could read any file of this user.
    const dynamic = resolveConfigVariables(new Map(settings.flatMap((each) => [...each])), {
      definitions: this.properties,
      warn: this.#warn,
    })
    return new BrokerConfig(new Map([...this.properties, ...dynamic]))
  }
}

/** Returns Kafka's default for a broker config as text, or undefined if it has none. */
export function defaultText(name: string, table: ConfigTable = brokerConfigs): string | undefined {
  if (!Object.hasOwn(table, name)) return undefined
  const key = table[name]!
  return key.defaultValue === undefined
    ? undefined
    : (formatValue(key.defaultValue, key.type) ?? undefined)
}

/** Returns whether a broker config is a list, or undefined if it does not exist. */
export function isListConfig(name: string): boolean | undefined {
  if (!Object.hasOwn(brokerConfigs, name)) return undefined
  return brokerConfigs[name as keyof typeof brokerConfigs].type === 'LIST'
}

/** Kafka's `DynamicBrokerConfig.validateConfigs`. */
function requireDynamic(names: readonly string[]): void {
  rejectIfAny(names.filter(isFixed), 'Cannot update these configs dynamically')
  rejectIfAny(
    names.filter(needsListenerPrefix),
    'These security configs can be dynamically updated only per-listener using the listener prefix',
  )
}

function requireClusterWide(names: readonly string[]): void {
  rejectIfAny(
    names.filter(isPerBroker),
    'Cannot update these configs at default cluster level, broker id must be specified',
  )
}

function rejectIfAny(names: readonly string[], reason: string): void {
  if (names.length === 0) return
  throw new KafkaError(ErrorCode.INVALID_REQUEST, `${reason}: [${names.join(', ')}]`)
}
