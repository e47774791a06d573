import { ErrorCode } from '../../../src/protocol/errors.js'
import { batchesOf, batchSize, nextOffset } from '../../../src/protocol/records/index.js'
import { FetchRequest, FetchResponse } from '../../../src/protocol/schema/fetch.js'
import { MetadataRequest, MetadataResponse } from '../../../src/protocol/schema/metadata.js'
import { assertInvariant } from '../../simulation/broken-invariant.js'
import { Client, type ClientEnvironment } from '../../simulation/cluster/client.js'
import { CommittedLog } from '../../simulation/cluster/committed-log.js'
import type { TopicPartition } from '../../simulation/cluster/operator.js'
import { type AbortedTransaction, dataOf } from '../../support/requests/partition-log.js'
import { until } from '../../support/until.js'

const FETCH_BYTES = 1_000_000
const ISOLATION = { read_uncommitted: 0, read_committed: 1 } as const
const CAUGHT_UP_WITHIN_MS = 60_000

interface Partition extends TopicPartition {
  readonly log: CommittedLog
}

interface Fetched {
  readonly batches: readonly Buffer[]
  readonly aborted: readonly AbortedTransaction[]
}

/** Reads as consumers do what others write, while they do, and once more from each replica. */
export class Checker {
  readonly #client: Client
  readonly #partitions: readonly Partition[]
  #isStopped = false

  constructor(
    surroundings: ClientEnvironment,
    partitions: readonly TopicPartition[],
    /** Is given each batch once, in the order of its partition. */
    onRead: (partition: string, batch: Buffer) => void,
  ) {
    this.#client = new Client(surroundings, 'checker')
    this.#partitions = partitions.map(({ topic, partition }) => {
      const name = `${topic}-${partition}`
      return { topic, partition, log: new CommittedLog(name, (batch) => onRead(name, batch)) }
    })
  }

  stop(): void {
    this.#isStopped = true
  }

  /** Reads on until it is stopped. @throws BrokenInvariant */
  async run(): Promise<void> {
    while (!this.#isStopped) {
      for (const partition of this.#partitions) {
        const { leaders } = await this.#client.topic(partition.topic)
        const leader = leaders.get(partition.partition)!
        const { endOffset } = partition.log
        const fetched = await this.#fetch(partition, leader, endOffset, 'read_uncommitted')
        for (const batch of fetched?.batches ?? []) partition.log.add(batch, leader)
      }
      await this.#client.pause()
    }
  }

  /** @returns whether all replicas of all topics are in sync */
  async isInSync(): Promise<boolean> {
    const response = await this.#client.askAny(MetadataRequest, MetadataResponse, { topics: null })
    const partitions = response?.topics.flatMap((topic) => topic.partitions) ?? []
    return (
      partitions.length > 0 &&
      partitions.every(
        ({ leaderId, isrNodes, replicaNodes }) =>
          leaderId >= 0 && isrNodes.length === replicaNodes.length,
      )
    )
  }

  /** Every replica has what was read before, and nothing else. @throws BrokenInvariant */
  async compareReplicas(): Promise<void> {
    const response = await this.#client.until(() =>
      this.#client.askAny(MetadataRequest, MetadataResponse, { topics: null }),
    )
    for (const partition of this.#partitions) {
      const topic = response.topics.find(({ name }) => name === partition.topic)
      const found = topic?.partitions.find((each) => each.partitionIndex === partition.partition)
      assertInvariant('partitions stay', found !== undefined, () => `${partition.log.name} is gone`)
      for (const nodeId of found!.replicaNodes) await this.#compare(partition, nodeId)
    }
  }

  /** The values that consumers of committed records are given, by partition. */
  async *committed(topic: string): AsyncGenerator<readonly [partition: string, values: string[]]> {
    for (const partition of this.#partitions.filter((each) => each.topic === topic)) {
      const { leaders } = await this.#client.topic(topic)
      const leader = leaders.get(partition.partition)!
      const log = await this.#readWhole(partition, leader, 'read_committed')
      yield [partition.log.name, [...dataOf(log)].map(({ value }) => `${value}`)]
    }
  }

  async #compare(partition: Partition, nodeId: number): Promise<void> {
    const { batches } = await this.#readWhole(partition, nodeId, 'read_uncommitted')
    for (const batch of batches) partition.log.add(batch, nodeId)
  }

  /** From one replica, up to what was read before. */
  async #readWhole(
    partition: Partition,
    nodeId: number,
    isolation: keyof typeof ISOLATION,
  ): Promise<Fetched> {
    const { name, endOffset } = partition.log
    const batches: Buffer[] = []
    const aborted = new Map<string, AbortedTransaction>()
    let offset = 0
    const isRead = await until(
      async () => {
        const fetched = await this.#fetch(partition, nodeId, offset, isolation)
        if (fetched === undefined) return false
        for (const each of fetched.aborted)
          aborted.set(`${each.producerId} ${each.firstOffset}`, each)
        for (const batch of fetched.batches) {
          batches.push(batch)
          offset = nextOffset(batch, 0)
        }
        return offset >= endOffset
      },
      'the rest',
      CAUGHT_UP_WITHIN_MS,
    ).catch(() => false)
    assertInvariant(
      'what was read stays',
      isRead,
      () =>
        `node ${nodeId} has nothing at ${offset} of ${name}, and there were ${endOffset} records`,
    )
    const inOrder = [...aborted.values()].sort((a, b) => a.firstOffset - b.firstOffset)
    return { batches, aborted: inOrder }
  }

  /** @returns undefined when that node doesn't give any */
  async #fetch(
    { topic, partition }: TopicPartition,
    nodeId: number,
    fetchOffset: number,
    isolation: keyof typeof ISOLATION,
  ): Promise<Fetched | undefined> {
    const { id } = await this.#client.topic(topic)
    const partitions = [{ partition, fetchOffset, partitionMaxBytes: FETCH_BYTES }]
    const response = await this.#client.request(nodeId, FetchRequest, FetchResponse, {
      maxWaitMs: 0,
      minBytes: 0,
      isolationLevel: ISOLATION[isolation],
      topics: [{ topic, topicId: id, partitions }],
      forgottenTopicsData: [],
    })
    const found = response?.responses[0]?.partitions[0]
    if (found?.errorCode !== ErrorCode.NONE) {
      this.#client.forget(topic)
      return undefined
    }
    const records = found.records ?? Buffer.alloc(0)
    return {
      batches: [...batchesOf(records)].map((at) =>
        records.subarray(at, at + batchSize(records, at)),
      ),
      aborted: found.abortedTransactions ?? [],
    }
  }
}
