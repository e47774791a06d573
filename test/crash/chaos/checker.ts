import { ErrorCode } from '../../../src/protocol/errors.ts'
import { batchesOf, batchSize, nextOffset } from '../../../src/protocol/records/index.ts'
import { FetchRequest, FetchResponse } from '../../../src/protocol/schema/fetch.ts'
import { MetadataRequest, MetadataResponse } from '../../../src/protocol/schema/metadata.ts'
import { assertInvariant } from '../../support/broken-invariant.ts'
import { Client, type ClientEnvironment } from '../../support/cluster/client.ts'
import { CommittedLog } from '../../support/cluster/committed-log.ts'
import type { TopicPartition } from '../../support/cluster/operator.ts'
import { type AbortedTransaction, dataOf } from '../../support/requests/partition-log.ts'
import { until } from '../../support/until.ts'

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

/** Consumes all partitions during the run, and afterwards compares each replica with the result. */
export class Checker {
  readonly #client: Client
  readonly #partitions: readonly Partition[]
  #isStopped = false

  constructor(
    environment: ClientEnvironment,
    partitions: readonly TopicPartition[],
    /** Called once for each batch, in offset order. */
    onRead: (partition: string, batch: Buffer) => void,
  ) {
    this.#client = new Client(environment, 'checker')
    this.#partitions = partitions.map(({ topic, partition }) => {
      const name = `${topic}-${partition}`
      return { topic, partition, log: new CommittedLog(name, (batch) => onRead(name, batch)) }
    })
  }

  stop(): void {
    this.#isStopped = true
  }

  /** Consumes until stopped. Throws if an invariant is violated. */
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
    const response = await this.#client.requestAny(MetadataRequest, MetadataResponse, {
      topics: null,
    })
    const partitions = response?.topics.flatMap((topic) => topic.partitions) ?? []
    return (
      partitions.length > 0 &&
      partitions.every(
        ({ leaderId, isrNodes, replicaNodes }) =>
          leaderId >= 0 && isrNodes.length === replicaNodes.length,
      )
    )
  }

  /** Checks that every replica holds exactly the batches that were consumed. */
  async compareReplicas(): Promise<void> {
    const response = await this.#client.until(() =>
      this.#client.requestAny(MetadataRequest, MetadataResponse, { topics: null }),
    )
    for (const partition of this.#partitions) {
      const topic = response.topics.find(({ name }) => name === partition.topic)
      const found = topic?.partitions.find((each) => each.partitionIndex === partition.partition)
      assertInvariant(
        'partitions are never lost',
        found !== undefined,
        () => `${partition.log.name} is gone`,
      )
      for (const nodeId of found!.replicaNodes) await this.#compare(partition, nodeId)
    }
  }

  /** Yields the values that a `read_committed` consumer sees, by partition. */
  async *committed(topic: string): AsyncGenerator<readonly [partition: string, values: string[]]> {
    for (const partition of this.#partitions.filter((each) => each.topic === topic)) {
      const { leaders } = await this.#client.topic(topic)
      const leader = leaders.get(partition.partition)!
      const log = await this.#readAll(partition, leader, 'read_committed')
      yield [partition.log.name, [...dataOf(log)].map(({ value }) => `${value}`)]
    }
  }

  async #compare(partition: Partition, nodeId: number): Promise<void> {
    const { batches } = await this.#readAll(partition, nodeId, 'read_uncommitted')
    for (const batch of batches) partition.log.add(batch, nodeId)
  }

  /** Reads one replica from offset 0 to the highest offset consumed so far. */
  async #readAll(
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
      'the remaining records',
      CAUGHT_UP_WITHIN_MS,
    ).catch(() => false)
    assertInvariant(
      'consumed records are never lost',
      isRead,
      () =>
        `node ${nodeId} has nothing at ${offset} of ${name}, and there were ${endOffset} records`,
    )
    const inOrder = [...aborted.values()].sort((a, b) => a.firstOffset - b.firstOffset)
    return { batches, aborted: inOrder }
  }

  /** Fetches from one node. Returns undefined if the request fails. */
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
      this.#client.evictMetadata(topic)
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
