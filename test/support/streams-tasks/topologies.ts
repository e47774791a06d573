import { configureTopology } from '../../../src/coordinator/group/streams/configure-topology.ts'
import type {
  StreamsTopology,
  Subtopology,
} from '../../../src/coordinator/group/streams/topology.ts'
import { type Random, seededRandom } from '../../../src/env/random.ts'

/** A topology and the existing topics. */
export interface TopologyInput {
  readonly topology: StreamsTopology
  /** The partition count of each topic. */
  readonly topics: Readonly<Record<string, number>>
}

type TopicInfo = Subtopology['stateChangelogTopics'][number]

const MAX_PARTITIONS = 4
const CONFIGS = [
  'cleanup.policy',
  'retention.ms',
  'segment.bytes',
  'message.timestamp.type',
  'compression.type',
  'min.insync.replicas',
  'retention.bytes',
  'file.delete.delay.ms',
  'segment.ms',
  'max.message.bytes',
]

/** Generates valid and invalid topologies from a seed. Small ranges make collisions likely. */
export function generateTopologies(seed: number, count: number): TopologyInput[] {
  const generator = new InputGenerator(seededRandom(seed))
  const inputs: TopologyInput[] = []
  while (inputs.length < count) {
    const input = generator.input()
    inputs.push(input, ...generator.afterTopicCreation(input))
  }
  return inputs.slice(0, count)
}

class InputGenerator {
  #sources: string[] = []
  #repartition: string[] = []
  private readonly random: Random

  constructor(random: Random) {
    this.random = random
  }

  input(): TopologyInput {
    const size = 1 + this.random.int(this.#chance(0.1) ? 30 : 6)
    this.#sources = this.#names('in', 1 + this.random.int(4))
    this.#repartition = this.#names('app-repartition', this.random.int(size + 1))
    const ids = this.#shuffled(size).map((n) => (this.#chance(0.1) ? `sub-${n}` : `${n}`))
    if (this.#chance(0.01)) ids.push(ids[0]!)
    const usual = this.#partitions()
    const topics = this.#sources
      .filter(() => !this.#chance(0.02))
      .map((topic) => [topic, this.#chance(0.8) ? usual : this.#partitions()])
    const existing = this.#repartition.filter(() => this.#chance(0.05))
    const subtopologies = ids.map((id) => this.#subtopology(id))
    this.#addRepartitionWriters(subtopologies)
    return {
      topology: { epoch: this.random.int(3), subtopologies },
      topics: Object.fromEntries([...topics, ...existing.map((topic) => [topic, usual])]),
    }
  }

  /** Returns the same topology after its internal topics were created, sometimes with a mismatch. */
  afterTopicCreation({ topology, topics }: TopologyInput): TopologyInput[] {
    let created: [string, number][]
    try {
      const { missingInternalTopics } = configureTopology(topology, (topic) => topics[topic])
      created = missingInternalTopics.map(({ name, partitionCount }) => [name, partitionCount])
    } catch {
      return []
    }
    if (created.length === 0) return []
    if (this.#chance(0.2)) created[this.random.int(created.length)]![1]++
    if (this.#chance(0.2)) created.pop()
    return [{ topology, topics: { ...topics, ...Object.fromEntries(created) } }]
  }

  #subtopology(subtopologyId: string): Subtopology {
    const sourceTopics = this.#some(this.#sources, 0.4)
    const repartitionSourceTopics = this.#some(this.#repartition, 0.3).map((name) =>
      this.#topic(name, this.#chance(0.1) ? this.#partitions() : 0),
    )
    const stores = this.#names(
      `app-store-${this.#chance(0.02) ? '' : subtopologyId}`,
      this.random.int(3),
    )
    const copartitionGroups = Array.from({ length: this.random.int(3) }, () => ({
      sourceTopics: this.#some([...sourceTopics.keys()], 0.5),
      sourceTopicRegex: [],
      repartitionSourceTopics: this.#some([...repartitionSourceTopics.keys()], 0.6),
    }))
    if (this.#chance(0.005)) copartitionGroups[0]?.sourceTopics.push(9)
    return {
      subtopologyId,
      // A subtopology without a source is invalid, so keep that rare.
      sourceTopics:
        sourceTopics.length + repartitionSourceTopics.length === 0 && !this.#chance(0.03)
          ? [this.#sources[0]!]
          : sourceTopics,
      sourceTopicRegex: [],
      stateChangelogTopics: stores.map((name) => this.#topic(`${name}-changelog`, 0)),
      repartitionSinkTopics: this.#some(this.#repartition, 0.3),
      repartitionSourceTopics,
      copartitionGroups,
    }
  }

  /** Gives almost every repartition topic a writer. */
  #addRepartitionWriters(subtopologies: Subtopology[]): void {
    const written = new Set(subtopologies.flatMap((each) => each.repartitionSinkTopics))
    for (const { repartitionSourceTopics } of subtopologies) {
      for (const { name } of repartitionSourceTopics) {
        if (written.has(name) || this.#chance(0.02)) continue
        written.add(name)
        subtopologies[this.random.int(subtopologies.length)]!.repartitionSinkTopics.push(name)
      }
    }
  }

  #topic(name: string, partitions: number): TopicInfo {
    const topicConfigs = this.#some(CONFIGS, 0.2).map((key) => ({ key, value: `${key.length}` }))
    if (this.#chance(0.002)) topicConfigs.push({ key: 'x', value: '' }, { key: 'x', value: '' })
    return {
      name,
      partitions: this.#chance(0.003) ? -1 : partitions,
      replicationFactor: this.random.int(3),
      topicConfigs,
    }
  }

  #shuffled(count: number): number[] {
    const places = Array.from({ length: count }, () => this.random.fraction())
    return [...places.keys()].sort((a, b) => places[a]! - places[b]!)
  }

  #names(prefix: string, count: number): string[] {
    return Array.from({ length: count }, (_, n) => `${prefix}-${n}`)
  }

  #some<Item>(items: readonly Item[], chance: number): Item[] {
    return items.filter(() => this.#chance(chance))
  }

  #partitions(): number {
    return 1 + this.random.int(MAX_PARTITIONS)
  }

  #chance(probability: number): boolean {
    return this.random.fraction() < probability
  }
}
