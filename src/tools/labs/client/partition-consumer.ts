import { ErrorCode, KafkaError } from '../../../protocol/errors.ts'
import { batchesOf, lastOffset, recordsOf } from '../../../protocol/records/index.ts'
import { FetchRequest, FetchResponse } from '../../../protocol/schema/fetch.ts'
import type { ClusterClient } from '../../cluster-client/cluster-client.ts'

/** The last version that uses topic names. */
const FETCH_VERSION = 12
const MAX_WAIT_MS = 500
const MAX_BYTES = 1024 * 1024
const NONE = -1

export interface FetchOptions {
  /** Default: 0. */
  readonly partition?: number
  /** `client.rack` */
  readonly rackId?: string
  /** `fetch.max.wait.ms` */
  readonly maxWaitMs?: number
  /** `fetch.min.bytes` */
  readonly minBytes?: number
}

/** Consumes one partition from its leader, or from the preferred read replica (KIP-392). */
export class PartitionConsumer {
  /** The next offset to read. */
  position = 0
  #preferred = NONE
  private readonly brokers: ClusterClient
  private readonly topic: string
  private readonly options: FetchOptions

  constructor(brokers: ClusterClient, topic: string, options: FetchOptions = {}) {
    this.brokers = brokers
    this.topic = topic
    this.options = options
  }

  /** Returns the values of new records, or none if the fetch wait expires. */
  async poll(): Promise<readonly string[]> {
    const { partition = 0 } = this.options
    if (this.#preferred !== NONE) {
      const [topic] = await this.brokers.topics([this.topic])
      // Fall back to the leader once the preferred replica has left the ISR.
      if (!topic!.partitions[partition]!.isrNodes.includes(this.#preferred)) this.#preferred = NONE
    }
    const { preferredReadReplica, records } = await this.#fetch(partition)
    if (preferredReadReplica !== NONE) {
      this.#preferred = preferredReadReplica
      return this.poll()
    }
    if (records === null) return []
    return [...batchesOf(records)].flatMap((at) => {
      const values = [...recordsOf(records, at)].flatMap(({ offset, value }) =>
        offset < this.position ? [] : `${value}`,
      )
      this.position = lastOffset(records, at) + 1
      return values
    })
  }

  async #fetch(
    partition: number,
  ): Promise<FetchResponse['responses'][number]['partitions'][number]> {
    const partitions = [{ partition, fetchOffset: this.position, partitionMaxBytes: MAX_BYTES }]
    const { maxWaitMs = MAX_WAIT_MS, minBytes = 1, rackId = '' } = this.options
    const replica =
      this.#preferred === NONE
        ? this.brokers.leader(this.topic, partition)
        : this.brokers.broker(this.#preferred)
    const { responses } = await replica.send(FetchRequest, FetchResponse, FETCH_VERSION, {
      maxWaitMs,
      minBytes,
      rackId,
      topics: [{ topic: this.topic, partitions }],
      forgottenTopicsData: [],
    })
    const response = responses[0]!.partitions[0]!
    if (response.errorCode === ErrorCode.NONE) return response
    throw new KafkaError(response.errorCode as ErrorCode)
  }
}
