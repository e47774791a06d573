import { ErrorCode } from '../../../../src/protocol/errors.ts'
import { buildBatch } from '../../../../src/protocol/records/index.ts'
import { FetchRequest, FetchResponse } from '../../../../src/protocol/schema/fetch.ts'
import { ProduceRequest, ProduceResponse } from '../../../../src/protocol/schema/produce.ts'
import type { Client } from '../../../support/cluster/client.ts'
import { recordsOfBatches } from './replica-files.ts'

/** The client of a topic with one partition. It produces with `acks=all`, and records the acknowledgements. */
export class Ledger {
  /** Each record as `OFFSET VALUE`. */
  readonly acknowledged = new Set<string>()
  readonly partitionName: string
  #sent = 0
  private readonly client: Client
  readonly topic: string
  /** Whether each record has a key. The keys are unique, so compaction removes no record. */
  private readonly hasKeys

  constructor(client: Client, topic: string, hasKeys = false) {
    this.client = client
    this.topic = topic
    this.hasKeys = hasKeys
    this.partitionName = `${topic}-0`
  }

  async produceWhile(isActive: () => boolean): Promise<void> {
    while (isActive()) {
      await this.#produce()
      await this.client.pause(this.client.random.int(200))
    }
  }

  /** Fetches all committed records from the leader. */
  served(): Promise<string[]> {
    return this.client.until(() => this.#tryFetchAll())
  }

  async #produce(): Promise<void> {
    const { client, topic } = this
    const found = await client.tryTopic(topic)
    if (found === undefined) return
    const value = `${topic}/${this.#sent++}`
    const records = buildBatch({
      records: [{ key: this.hasKeys ? Buffer.from(value) : null, value: Buffer.from(value) }],
      timestamp: client.now(),
    })
    const response = await client.request(found.leaders.get(0)!, ProduceRequest, ProduceResponse, {
      acks: -1,
      timeoutMs: client.timeoutMs / 2,
      topicData: [{ name: topic, topicId: found.id, partitionData: [{ index: 0, records }] }],
    })
    const result = response?.responses[0]?.partitionResponses[0]
    if (result?.errorCode === ErrorCode.NONE) this.acknowledged.add(`${result.baseOffset} ${value}`)
    else client.evictMetadata(topic)
  }

  async #tryFetchAll(): Promise<string[] | undefined> {
    const { client, topic } = this
    client.evictMetadata(topic)
    const { id, leaders } = await client.topic(topic)
    const served: string[] = []
    for (;;) {
      const partitions = [{ partition: 0, fetchOffset: served.length, partitionMaxBytes: 1 << 20 }]
      const response = await client.request(leaders.get(0)!, FetchRequest, FetchResponse, {
        maxWaitMs: 0,
        minBytes: 0,
        topics: [{ topic, topicId: id, partitions }],
      })
      const result = response?.responses[0]?.partitions[0]
      if (result?.errorCode !== ErrorCode.NONE) return undefined
      if (!result.records?.length) return served
      served.push(...recordsOfBatches(result.records))
    }
  }
}
