import { isInternalTopic } from '../../broker/internal-topic.ts'
import { brokerConfigs } from '../../metadata/config/broker-configs.ts'
import type { ConfigTable } from '../../metadata/config/config-def.ts'
import { formatValue, parseKey } from '../../metadata/config/parse.ts'
import { ConfigResourceType } from '../../metadata/config/resource.ts'
import { topicConfigs } from '../../metadata/config/topic-configs.ts'
import type { EmbeddedCluster } from '../embedded/embedded-cluster.ts'

/** A node's identity and addresses, which every cluster must set. */
const IDENTITY =
  /listener|^(node\.id|broker\.id|process\.roles|log\.dirs|controller\.quorum\.voters)$/

/** A setting whose value differs from Kafka's default. */
export interface Override {
  /** `brokers`, `broker 1` or `topic orders`. */
  readonly scope: string
  readonly name: string
  readonly value: string
  readonly kafkaDefault: string | null
  /** Whether it comes from the base configuration of all labs. */
  readonly isBase: boolean
}

/** Collects the overrides of a lab's clusters, and retains them after a broker stops. */
export class Overrides {
  readonly #found = new Map<string, Override>()

  /**
   * Reads the configuration of the running brokers and their topics.
   * @param own the broker settings in the lab's definition
   * @returns all overrides so far
   */
  read({ parts }: EmbeddedCluster, own: object): readonly Override[] {
    for (const { nodeId, running } of parts.nodes.filter(({ isRunning }) => isRunning)) {
      const { config, metadata } = running.services
      for (const [name, value] of config.current.originals) {
        if (IDENTITY.test(name)) continue
        const scope = name === 'broker.rack' ? `broker ${nodeId}` : 'brokers'
        this.#add(brokerConfigs, {
          scope,
          name,
          value,
          isBase: scope === 'brokers' && !(name in own),
        })
      }
      for (const topic of metadata.configuredResources(ConfigResourceType.TOPIC)) {
        if (isInternalTopic(topic)) continue
        for (const [name, value] of metadata.configs(ConfigResourceType.TOPIC, topic)) {
          this.#add(topicConfigs, { scope: `topic ${topic}`, name, value, isBase: false })
        }
      }
    }
    return [...this.#found.values()]
  }

  #add(table: ConfigTable, setting: Omit<Override, 'kafkaDefault'>): void {
    const { scope, name, value } = setting
    const key = table[name]
    if (key === undefined) return
    const kafkaDefault = formatValue(key.defaultValue ?? null, key.type)
    const id = `${scope} ${name}`
    if (formatValue(parseKey(name, key, value), key.type) === kafkaDefault) this.#found.delete(id)
    else this.#found.set(id, { ...setting, kafkaDefault })
  }
}
