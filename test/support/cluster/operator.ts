import { ErrorCode, errorName } from '../../../src/protocol/errors.ts'
import {
  AlterPartitionReassignmentsRequest,
  AlterPartitionReassignmentsResponse,
} from '../../../src/protocol/schema/alter-partition-reassignments.ts'
import {
  ElectLeadersRequest,
  ElectLeadersResponse,
} from '../../../src/protocol/schema/elect-leaders.ts'
import type { Client } from './client.ts'

const PREFERRED = 0

export interface TopicPartition {
  readonly topic: string
  readonly partition: number
}

/** Reassigns partitions and elects leaders at random until it is stopped. */
export class Operator {
  #isStopped = false
  #wake = (): void => {}
  private readonly client: Client
  private readonly brokerIds: readonly number[]
  private readonly partitions: readonly TopicPartition[]
  /** The mean pause between operations. */
  private readonly pauseMs: number

  constructor(
    client: Client,
    brokerIds: readonly number[],
    partitions: readonly TopicPartition[],
    pauseMs: number,
  ) {
    this.client = client
    this.brokerIds = brokerIds
    this.partitions = partitions
    this.pauseMs = pauseMs
  }

  stop(): void {
    this.#isStopped = true
    this.#wake()
  }

  async run(): Promise<void> {
    const { client } = this
    while (!this.#isStopped) {
      await new Promise<void>((resolve) => {
        this.#wake = resolve
        void client.pause(client.random.fraction() * 2 * this.pauseMs).then(resolve)
      })
      if (client.random.int(2) === 0) await this.#electPreferred()
      else await this.#reassign()
    }
    for (const each of this.partitions) await client.until(() => this.#cancelReassignment(each))
  }

  /** Reorders the replicas and elects the first one. */
  async moveLeader(partition: TopicPartition, replicas: readonly number[]): Promise<void> {
    await this.#alterReassignment(partition, replicas)
    await this.#electPreferred()
  }

  async #reassign(): Promise<void> {
    const { client, brokerIds, partitions } = this
    const rest = [...brokerIds]
    const replicas = [0, 1, 2].map(() => rest.splice(client.random.int(rest.length), 1)[0]!)
    // Occasionally cancel the reassignment instead.
    const target = client.random.int(4) === 0 ? null : replicas
    await this.#alterReassignment(partitions[client.random.int(partitions.length)]!, target)
  }

  /**
   * Cancels a reassignment in progress. As in Kafka, a reassignment never completes if it removes a replica
   * that an earlier one was still adding.
   */
  async #cancelReassignment(partition: TopicPartition): Promise<true | undefined> {
    const errorCode = await this.#alterReassignment(partition, null)
    const { NONE, NO_REASSIGNMENT_IN_PROGRESS } = ErrorCode
    return errorCode === NONE || errorCode === NO_REASSIGNMENT_IN_PROGRESS ? true : undefined
  }

  async #alterReassignment(
    { topic, partition: partitionIndex }: TopicPartition,
    replicas: readonly number[] | null,
  ): Promise<number | undefined> {
    const { client } = this
    const reply = await client.requestAny(
      AlterPartitionReassignmentsRequest,
      AlterPartitionReassignmentsResponse,
      {
        timeoutMs: client.timeoutMs / 2,
        topics: [{ name: topic, partitions: [{ partitionIndex, replicas }] }],
      },
    )
    const errorCode = reply?.responses[0]?.partitions[0]?.errorCode ?? reply?.errorCode
    this.#trace(
      `reassigns ${topic}-${partitionIndex} to ${replicas ?? 'its original replicas'}`,
      errorCode,
    )
    return errorCode
  }

  async #electPreferred(): Promise<void> {
    const { client } = this
    const reply = await client.requestAny(ElectLeadersRequest, ElectLeadersResponse, {
      electionType: PREFERRED,
      topicPartitions: null,
      timeoutMs: client.timeoutMs / 2,
    })
    this.#trace('elects preferred leaders', reply?.errorCode)
  }

  #trace(operation: string, errorCode: number = ErrorCode.REQUEST_TIMED_OUT): void {
    this.client.trace(`${operation}: ${errorName(errorCode)}`)
  }
}
