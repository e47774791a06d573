import { partitionName } from '../../../../protocol/topic-partition.ts'
import type { ClusterClient } from '../../../cluster-client/cluster-client.ts'
import { offsetsText } from '../../../cluster-client/consumer/fetched-records.ts'
import { isOtherTopicId } from '../../../cluster-client/metadata.ts'
import type { ProducedBatch } from '../../../record-io/write/topic-writer.ts'

/** Finds evidence that the cluster has lost records after it acknowledged them. */
export class WriteWatch {
  /** The id of each topic at its first acknowledged batch. */
  readonly #topicIds = new Map<string, string>()
  /** The offset after the last acknowledged record, by partition name. */
  readonly #ends = new Map<string, number>()
  private readonly brokers: ClusterClient
  private readonly onLoss: (message: string) => void

  constructor(brokers: ClusterClient, onLoss: (message: string) => void) {
    this.brokers = brokers
    this.onLoss = onLoss
  }

  acknowledged(topic: string, { partition, offset, count }: ProducedBatch): void {
    if (!this.#topicIds.has(topic)) this.#topicIds.set(topic, this.brokers.knownTopicId(topic))
    const name = partitionName({ topic, partition })
    const end = this.#ends.get(name) ?? offset
    this.#ends.set(name, offset + count)
    if (offset >= end) return
    const lost = offsetsText({ topic, partition, from: offset, to: end })
    this.onLoss(
      `the cluster has lost the acknowledged records at the ${lost}, as after an unclean leader election or a recreation of the topic`,
    )
  }

  /** Checks that no topic has been recreated. */
  async finish(): Promise<void> {
    // Every record has been acknowledged, so a cluster that is unavailable now is no failure.
    const topics = await this.brokers.topics([...this.#topicIds.keys()]).catch(() => [])
    for (const { name, topicId } of topics) {
      if (!isOtherTopicId(topicId, this.#topicIds.get(name!)!)) continue
      this.onLoss(
        `topic ${name} was deleted and recreated during the write, so it lacks the earlier records`,
      )
    }
  }
}
