import { NetworkError } from '../../../src/env/net/network.ts'
import { ErrorCode, KafkaError, requireNone } from '../../../src/protocol/errors.ts'
import { FetchRequest, FetchResponse } from '../../../src/protocol/schema/fetch.ts'
import {
  ListOffsetsRequest,
  ListOffsetsResponse,
} from '../../../src/protocol/schema/list-offsets.ts'
import { MetadataRequest, MetadataResponse } from '../../../src/protocol/schema/metadata.ts'
import { partitionName, type TopicPartition } from '../../../src/protocol/topic-partition.ts'
import { FetchedRecords } from '../../../src/tools/cluster-client/consumer/fetched-records.ts'
import { commitOffsets, fetchOffsets } from '../../../src/tools/cluster-client/group-offsets.ts'
import { ClientProcess, type ClientSettings } from './client-process.ts'
import { MEMBERSHIPS, type Membership, type Owner } from './memberships.ts'
import type { World } from './world.ts'

const BACKOFF_MS = 50
const TIMESTAMPS = { earliest: -2n, latest: -1n }

export interface Behaviour extends ClientSettings {
  readonly groupId: string
  readonly protocol: keyof typeof MEMBERSHIPS
  readonly offsetReset: keyof typeof TIMESTAMPS
  /**
   * - `manual`: after each handler.
   * - `positions`: all positions at an interval, as in Java and aiokafka.
   * - `handled`: new offsets at an interval, as in librdkafka.
   */
  readonly commits: 'manual' | 'positions' | 'handled'
  /** Fetch v11 (kafkajs, aiokafka), topic ids (librdkafka), or also sessions (Java, franz-go). */
  readonly fetches: 'names' | 'ids' | 'sessions'
  readonly prefetches: boolean
  readonly handlerMs: number
  /** The interval of heartbeats and commits, and the longest wait of a fetch. */
  readonly intervalMs: number
}

/** The recorded deliveries and positions of one group. */
export class Truth {
  /** The values of the records in its Fetch responses. */
  readonly received = new Set<string>()
  readonly handled = new Set<string>()
  /** By partition, the lowest offset in its Fetch responses since the last reset. */
  readonly lowestReceived = new Map<string, number>()
  /** The partitions in which a consumer has determined a position since the topics were created. */
  readonly positioned = new Set<string>()
  /** The records that a consumer had received, but not committed, when it gave up their partition. */
  readonly abandoned = new Set<string>()
  /** The records that arrived for a partition which their consumer had lost, other than by a reset. */
  readonly discarded = new Set<string>()
  /** The records that a consumer has passed with a seek, such as `orders-0@7`. */
  readonly sought = new Set<string>()
  /** Whether a process has exited during the test, which can lose a response. */
  hasExited = false
}

interface Progress extends TopicPartition {
  /** The next offset to fetch, or the request that determines it. */
  position: number | 'OffsetFetch' | 'ListOffsets'
  /** The next offset to handle. */
  next?: number
  isDirty?: boolean
  /** The received values, by offset. */
  readonly uncommitted: Map<number, string>
}

/** A consumer whose handler records the truth. It never commits a record before it has handled it. */
export class ModelConsumer implements Owner {
  readonly process: ClientProcess
  readonly groupId: string
  readonly membership: Membership
  /** Whether a reset has removed it from its group, and it has not rejoined. */
  isRemoved = false
  /** Makes it seek past the next record of a partition, as a faulty application does. */
  skipsNext = false
  #partitions: Progress[] = []
  #topicIds = new Map<string, string>()
  #session = { id: 0, epoch: 0, partitions: '', offsets: new Map<Progress, number>() }
  #handling = Promise.resolve()
  isLeaving = false
  joinedMs = 0
  #isClosing = false
  /** Whether its latest join followed a reset. */
  #wasRemoved = false
  private readonly world: World
  private readonly behaviour: Behaviour
  readonly topics: readonly string[]
  private readonly truth: Truth

  constructor(
    world: World,
    name: string,
    behaviour: Behaviour,
    topics: readonly string[],
    truth: Truth,
  ) {
    this.world = world
    this.behaviour = behaviour
    this.topics = topics
    this.truth = truth
    this.groupId = behaviour.groupId
    this.process = new ClientProcess(world, name, behaviour)
    this.membership = new MEMBERSHIPS[behaviour.protocol](this)
  }

  async run(): Promise<void> {
    const { intervalMs, commits } = this.behaviour
    await this.#attempt(async () => {
      await this.#refreshMetadata()
      await this.process.findCoordinator(this.groupId)
    })
    const coordinate = async () => {
      if (this.#isClosing) return this.#leave()
      if (await this.membership.step()) return
      await this.process.sleep(intervalMs)
      await this.#commit(commits === 'positions')
    }
    await Promise.all([this.#repeat(coordinate), this.#repeat(() => this.#poll())])
    this.truth.hasExited = true
  }

  /** Starts to leave the group and exit. */
  close(): void {
    this.#isClosing = true
  }

  kill(): void {
    this.#drop(this.#partitions)
    this.process.exit()
  }

  joined(): void {
    this.process.hasReconnected = false
    this.joinedMs = this.world.passedMs
    this.#wasRemoved = this.isRemoved
    this.isRemoved = false
  }

  async assign(partitions: readonly TopicPartition[]): Promise<void> {
    const kept = new Map(this.#partitions.map((each) => [partitionName(each), each]))
    const next = partitions.map(
      (each): Progress =>
        kept.get(partitionName(each)) ?? {
          ...each,
          position: 'OffsetFetch',
          uncommitted: new Map(),
        },
    )
    const revoked = this.#partitions.filter((each) => !next.includes(each))
    if (revoked.length > 0)
      await this.#attempt(() => this.#commit(this.behaviour.commits === 'positions'))
    this.#drop(revoked)
    this.#partitions = next
  }

  async topicName(id: string): Promise<string | undefined> {
    if (!this.#nameOf(id)) await this.#refreshMetadata()
    return this.#nameOf(id)
  }

  #nameOf(id: string): string | undefined {
    return this.topics.find((topic) => this.#topicIds.get(topic) === id)
  }

  #drop(partitions: readonly Progress[]): void {
    for (const { uncommitted } of partitions) {
      for (const value of uncommitted.values()) this.truth.abandoned.add(value)
    }
  }

  async #leave(): Promise<void> {
    await this.assign([])
    this.isLeaving = true
    await this.membership.leave()
    this.process.exit()
  }

  async #repeat(step: () => Promise<void>): Promise<void> {
    while (!this.process.hasExited) {
      if (!(await this.#attempt(step))) await this.#attempt(() => this.process.sleep(BACKOFF_MS))
    }
  }

  async #attempt(step: () => Promise<void>): Promise<boolean> {
    try {
      await step()
      return true
    } catch (error) {
      if (error instanceof KafkaError || error instanceof NetworkError) return false
      throw error
    }
  }

  get #brokers() {
    return { coordinator: () => this.process }
  }

  async #refreshMetadata(): Promise<void> {
    const request = { topics: this.topics.map((name) => ({ name })), allowAutoTopicCreation: false }
    const { topics } = await this.process.send(MetadataRequest, MetadataResponse, 12, request)
    this.#topicIds = new Map(topics.map(({ name, topicId }) => [name!, topicId]))
  }

  get #canCommit(): boolean {
    const { protocol, layout } = this.behaviour
    // Before its first fetch, a consumer's commit is the same as an admin client's.
    if (protocol === 'assign') return this.#session.offsets.size > 0
    // Only aiokafka commits after it has lost its member id.
    return this.membership.memberId !== '' || layout === 'java'
  }

  async #commit(includesUnchanged: boolean): Promise<void> {
    const due = this.#partitions.filter(
      (each) => each.next !== undefined && (each.isDirty || includesUnchanged),
    )
    if (due.length === 0 || !this.#canCommit) return
    const offsets = due.map((each) => ({ ...each, offset: each.next! }))
    await commitOffsets(this.#brokers, this.membership.identity, offsets)
    for (const [i, { offset, uncommitted }] of offsets.entries()) {
      due[i]!.isDirty = due[i]!.next !== offset
      for (const each of uncommitted.keys()) if (each < offset) uncommitted.delete(each)
    }
    this.process.note(`commits ${offsets.map((each) => `${partitionName(each)}@${each.offset}`)}`)
  }

  async #poll(): Promise<void> {
    await this.#findPositions()
    const ready = this.#partitions.filter(({ position }) => typeof position === 'number')
    if (ready.length === 0) return this.process.sleep(BACKOFF_MS)
    if (this.skipsNext) this.#skip(ready[0]!)
    const { responses } = await this.#fetch(ready)
    let hasError = false
    for (const { topic, topicId, partitions } of responses) {
      for (const fetched of partitions) {
        const name = `${topic || this.#nameOf(topicId)}-${fetched.partitionIndex}`
        const progress = ready.find((each) => partitionName(each) === name)
        if (fetched.errorCode) hasError = true
        if (progress) this.#receive(progress, fetched)
      }
    }
    if (!this.behaviour.prefetches) await this.#handling
    if (!hasError) return
    this.#session.epoch = 0
    await this.process.sleep(BACKOFF_MS)
    await this.#refreshMetadata()
  }

  #skip(progress: Progress): void {
    this.skipsNext = false
    this.truth.sought.add(`${partitionName(progress)}@${progress.position}`)
    progress.position = Number(progress.position) + 1
    this.process.note(`seeks to ${partitionName(progress)}@${progress.position}`)
  }

  async #findPositions(): Promise<void> {
    const added = this.#partitions.filter(({ position }) => position === 'OffsetFetch')
    const committed = added.length > 0 ? await fetchOffsets(this.#brokers, this.groupId, added) : []
    for (const progress of added) {
      const found = committed.find((each) => partitionName(each) === partitionName(progress))
      if (found) this.#seek(progress, found.offset)
      else progress.position = 'ListOffsets'
    }
    for (const progress of this.#partitions.filter(({ position }) => position === 'ListOffsets')) {
      const timestamp = TIMESTAMPS[this.behaviour.offsetReset]
      const { topics } = await this.process.send(ListOffsetsRequest, ListOffsetsResponse, 5, {
        replicaId: -1,
        topics: [
          { name: progress.topic, partitions: [{ partitionIndex: progress.partition, timestamp }] },
        ],
      })
      const { errorCode, offset } = topics[0]!.partitions[0]!
      requireNone(errorCode)
      this.#seek(progress, Number(offset))
    }
  }

  #seek(progress: Progress, offset: number): void {
    Object.assign(progress, { position: offset, next: offset, isDirty: false })
    this.truth.positioned.add(partitionName(progress))
    this.process.note(`starts at ${partitionName(progress)}@${offset}`)
  }

  async #fetch(ready: readonly Progress[]): Promise<FetchResponse> {
    const { fetches, intervalMs } = this.behaviour
    const session = this.#session
    const partitions = ready
      .map(({ topic, partition }) => `${this.#topicIds.get(topic)}/${partition}`)
      .join()
    const epoch = partitions === session.partitions ? session.epoch : 0
    const listed = ready.filter(
      (each) => epoch === 0 || session.offsets.get(each) !== each.position,
    )
    const offsets = new Map(ready.map((each) => [each, Number(each.position)]))
    const response = await this.process.send(
      FetchRequest,
      FetchResponse,
      fetches === 'names' ? 11 : 16,
      {
        maxWaitMs: intervalMs,
        minBytes: 1,
        sessionId: session.id,
        sessionEpoch: fetches === 'sessions' ? epoch : -1,
        topics: listed.map(({ topic, partition, position }) => ({
          topic,
          topicId: this.#topicIds.get(topic)!,
          partitions: [{ partition, fetchOffset: Number(position), partitionMaxBytes: 200 }],
        })),
      },
    )
    const id = response.sessionId
    this.#session = { id, epoch: id === 0 ? 0 : epoch + 1, partitions, offsets }
    return response
  }

  #receive(progress: Progress, fetched: FetchResponse['responses'][0]['partitions'][0]): void {
    const name = partitionName(progress)
    if (fetched.errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) {
      this.process.note(`is out of range in ${name}`)
      // The records that it has not handled yet are discarded.
      const reset: Progress = {
        topic: progress.topic,
        partition: progress.partition,
        position: 'ListOffsets',
        uncommitted: new Map(),
      }
      this.#partitions = this.#partitions.map((each) => (each === progress ? reset : each))
      this.#drop([progress])
    }
    if (fetched.errorCode) return
    for (const [, , record] of new FetchedRecords(
      { ...progress, offset: Number(progress.position) },
      fetched,
    )) {
      const { offset } = record
      const value = String(record.value)
      this.process.note(`receives ${value}`)
      progress.position = offset + 1
      progress.uncommitted.set(offset, value)
      this.truth.received.add(value)
      const { lowestReceived } = this.truth
      lowestReceived.set(name, Math.min(offset, lowestReceived.get(name) ?? offset))
      if (!this.#partitions.includes(progress) && !this.isRemoved && !this.#wasRemoved)
        this.truth.discarded.add(value)
      this.#handling = this.#handling.then(async () => {
        await this.#attempt(() => this.#handle(progress, offset, value))
      })
    }
  }

  async #handle(progress: Progress, offset: number, value: string): Promise<void> {
    await this.process.sleep(this.behaviour.handlerMs)
    if (!this.#partitions.includes(progress)) return
    this.world.busyFor(0)
    this.truth.handled.add(value)
    Object.assign(progress, { next: offset + 1, isDirty: true })
    if (this.behaviour.commits === 'manual') await this.#commit(false)
  }
}
