import { randomUuid } from '../../../env/random.ts'
import { errorName, requireNone } from '../../../protocol/errors.ts'
import {
  ShareAcknowledgeRequest,
  ShareAcknowledgeResponse,
} from '../../../protocol/schema/share-acknowledge.ts'
import { ShareFetchRequest, ShareFetchResponse } from '../../../protocol/schema/share-fetch.ts'
import {
  ShareGroupHeartbeatRequest,
  ShareGroupHeartbeatResponse,
} from '../../../protocol/schema/share-group-heartbeat.ts'
import type { Stage } from '../stage.ts'

const HEARTBEAT_VERSION = 1
const FETCH_VERSION = 2
const MAX_WAIT_MS = 300
const MAX_BYTES = 1024 * 1024
/** The acquire mode that never exceeds `maxRecords` (KIP-1206). */
const RECORD_LIMIT = 1
const ACKNOWLEDGE_TYPES = { accept: 1, release: 2, reject: 3 } as const

export type Acknowledgement = keyof typeof ACKNOWLEDGE_TYPES

export interface Delivery {
  readonly offset: number
  readonly deliveryCount: number
}

/** A share group member (KIP-932) that reads partition 0 of one topic. It sends requests only when a step calls it. */
export class ShareMember {
  readonly name: string
  readonly memberId: string
  #memberEpoch = 0
  #sessionEpoch = 0
  #topicId = ''
  private readonly stage: Stage
  private readonly groupId: string
  private readonly topic: string

  constructor(stage: Stage, name: string, groupId: string, topic: string) {
    this.stage = stage
    this.name = name
    this.groupId = groupId
    this.topic = topic
    this.memberId = randomUuid(stage.random)
  }

  /** Sends heartbeats until the partition is assigned. */
  async join(): Promise<void> {
    const { groupId, memberId } = this
    const coordinator = (await this.stage.client(this.name)).coordinator('group', groupId)
    this.#topicId = await this.stage.until(`the assignment of ${this.name}`, async () => {
      const request = {
        groupId,
        memberId,
        memberEpoch: this.#memberEpoch,
        subscribedTopicNames: [this.topic],
      }
      const response = await coordinator.send(
        ShareGroupHeartbeatRequest,
        ShareGroupHeartbeatResponse,
        HEARTBEAT_VERSION,
        request,
      )
      requireNone(response.errorCode, response.errorMessage)
      this.#memberEpoch = response.memberEpoch
      return response.assignment?.topicPartitions[0]?.topicId
    })
  }

  /** Acquires the available records, up to a limit. */
  async fetch(maxRecords: number): Promise<readonly Delivery[]> {
    const leader = (await this.stage.client(this.name)).leader(this.topic, 0)
    const response = await leader.send(ShareFetchRequest, ShareFetchResponse, FETCH_VERSION, {
      ...this.#nextRequest([]),
      maxWaitMs: MAX_WAIT_MS,
      minBytes: 1,
      maxBytes: MAX_BYTES,
      maxRecords,
      batchSize: maxRecords,
      shareAcquireMode: RECORD_LIMIT,
      forgottenTopicsData: [],
    })
    requireNone(response.errorCode, response.errorMessage)
    const ranges = response.responses[0]?.partitions[0]?.acquiredRecords ?? []
    return ranges.flatMap(({ firstOffset, lastOffset, deliveryCount }) =>
      Array.from({ length: lastOffset - firstOffset + 1 }, (_, index) => ({
        offset: firstOffset + index,
        deliveryCount,
      })),
    )
  }

  /** @returns the name of the partition's error code */
  async acknowledge(type: Acknowledgement, ...offsets: readonly number[]): Promise<string> {
    const leader = (await this.stage.client(this.name)).leader(this.topic, 0)
    const acknowledgeTypes = [ACKNOWLEDGE_TYPES[type]]
    const request = this.#nextRequest(
      offsets.map((offset) => ({ firstOffset: offset, lastOffset: offset, acknowledgeTypes })),
    )
    const response = await leader.send(
      ShareAcknowledgeRequest,
      ShareAcknowledgeResponse,
      FETCH_VERSION,
      request,
    )
    requireNone(response.errorCode, response.errorMessage)
    return errorName(response.responses[0]!.partitions[0]!.errorCode)
  }

  #nextRequest(acknowledgementBatches: AcknowledgementBatch[]) {
    const { groupId, memberId } = this
    const topics = [
      { topicId: this.#topicId, partitions: [{ partitionIndex: 0, acknowledgementBatches }] },
    ]
    return { groupId, memberId, shareSessionEpoch: this.#sessionEpoch++, topics }
  }
}

interface AcknowledgementBatch {
  readonly firstOffset: number
  readonly lastOffset: number
  readonly acknowledgeTypes: number[]
}
