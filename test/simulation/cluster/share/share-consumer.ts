import { AcknowledgeType } from '../../../../src/broker/share/in-flight-records.ts'
import { randomUuid } from '../../../../src/env/random.ts'
import { ErrorCode } from '../../../../src/protocol/errors.ts'
import { nextOffset } from '../../../../src/protocol/records/index.ts'
import {
  ShareAcknowledgeRequest,
  ShareAcknowledgeResponse,
} from '../../../../src/protocol/schema/share-acknowledge.ts'
import {
  ShareFetchRequest,
  ShareFetchResponse,
} from '../../../../src/protocol/schema/share-fetch.ts'
import {
  ShareGroupHeartbeatRequest,
  ShareGroupHeartbeatResponse,
} from '../../../../src/protocol/schema/share-group-heartbeat.ts'
import { Coordinator, KeyType } from '../../../support/cluster/coordinator.ts'
import { MEMBER_FENCED } from '../../../support/cluster/group-member.ts'
import { splitBatches } from '../model/batch.ts'
import { checkRecords } from '../model/check-records.ts'
import type { ModelClient, Target } from '../model-client.ts'
import { RECORD_LOCK_MS, SESSION_TIMEOUT_MS } from '../scenario.ts'
import { SHARED_TOPIC } from '../topics.ts'

export const SHARE_GROUP = 'workers'

const { ACCEPT, RELEASE, REJECT } = AcknowledgeType
const SESSION_ERRORS = [ErrorCode.SHARE_SESSION_NOT_FOUND, ErrorCode.INVALID_SHARE_SESSION_EPOCH]

type FetchedPartition = ShareFetchResponse['responses'][number]['partitions'][number]

/** A member of a share group that accepts, releases and rejects records, and lets locks expire. */
export class ShareConsumer {
  /** If true, the consumer accepts all records without delay. */
  isDraining = false
  readonly #coordinator: Coordinator
  readonly #memberId: string
  #memberEpoch = 0
  #isAssigned = false
  #nextHeartbeatMs = 0
  #session = { nodeId: -1, epoch: 0 }
  private readonly client: ModelClient

  constructor(client: ModelClient) {
    this.client = client
    this.#coordinator = new Coordinator(client, KeyType.GROUP, SHARE_GROUP)
    this.#memberId = randomUuid(client.random)
  }

  async poll(): Promise<void> {
    const { client } = this
    if (!this.#isAssigned || client.now() >= this.#nextHeartbeatMs) await this.#heartbeat()
    const target = this.#isAssigned ? await client.target(SHARED_TOPIC) : undefined
    if (target === undefined) return
    if (target.leader !== this.#session.nodeId) this.#session = { nodeId: target.leader, epoch: 0 }
    const data = await this.#fetch(target)
    if (data === undefined || data.acquiredRecords.length === 0) return
    const from = data.acquiredRecords[0]!.firstOffset
    const to = data.acquiredRecords.at(-1)!.lastOffset + 1
    const batches = splitBatches(data.records!).filter((batch) => nextOffset(batch, 0) > from)
    checkRecords(target.history, batches, { from, to }, `ShareFetch of ${client.name}`)
    if (!this.isDraining)
      await client.pause(client.pick([0, 0, 0, 0, 0.3, 0.3, 1.1]) * RECORD_LOCK_MS)
    await this.#acknowledge(target, data)
  }

  async #heartbeat(): Promise<void> {
    const { client } = this
    const response = await this.#coordinator.request(
      ShareGroupHeartbeatRequest,
      ShareGroupHeartbeatResponse,
      {
        groupId: SHARE_GROUP,
        memberId: this.#memberId,
        memberEpoch: this.#memberEpoch,
        subscribedTopicNames: [SHARED_TOPIC],
      },
      ({ errorCode }) => errorCode,
    )
    this.#nextHeartbeatMs = client.now() + SESSION_TIMEOUT_MS / 2
    if (response === undefined) return
    if (MEMBER_FENCED.includes(response.errorCode)) this.#memberEpoch = 0
    if (!client.succeeded('ShareGroupHeartbeat', response.errorCode, MEMBER_FENCED)) return
    this.#memberEpoch = response.memberEpoch
    if (response.assignment) this.#isAssigned = response.assignment.topicPartitions.length > 0
  }

  async #fetch({ leader, topicId }: Target): Promise<FetchedPartition | undefined> {
    const { client } = this
    const maxRecords = this.isDraining ? 100 : client.pick([2, 5, 20])
    const response = await client.request(leader, ShareFetchRequest, ShareFetchResponse, {
      ...this.#nextInSession(),
      maxWaitMs: 300,
      minBytes: 1,
      maxRecords,
      batchSize: maxRecords,
      shareAcquireMode: client.random.int(2),
      topics: [{ topicId, partitions: [{ partitionIndex: 0, acknowledgementBatches: [] }] }],
      forgottenTopicsData: [],
    })
    const data = response?.responses[0]?.partitions[0]
    const request = `ShareFetch on ${leader} ${JSON.stringify(data?.acquiredRecords)}`
    return this.#succeeded(request, response) ? data : undefined
  }

  async #acknowledge({ leader, topicId }: Target, data: FetchedPartition): Promise<void> {
    const { client } = this
    const types = this.isDraining ? [ACCEPT] : [ACCEPT, ACCEPT, RELEASE, RELEASE, REJECT]
    const acknowledgementBatches = data.acquiredRecords.map(({ firstOffset, lastOffset }) => {
      const length = client.pick([1, lastOffset - firstOffset + 1])
      return {
        firstOffset,
        lastOffset,
        acknowledgeTypes: Array.from({ length }, () => client.pick(types)),
      }
    })
    const response = await client.request(
      leader,
      ShareAcknowledgeRequest,
      ShareAcknowledgeResponse,
      {
        ...this.#nextInSession(),
        topics: [{ topicId, partitions: [{ partitionIndex: 0, acknowledgementBatches }] }],
      },
    )
    const request = `ShareAcknowledge on ${leader} ${JSON.stringify(acknowledgementBatches)}`
    // A reloaded share partition rejects offsets that it has not fetched yet as an invalid request.
    this.#succeeded(request, response, [ErrorCode.INVALID_RECORD_STATE, ErrorCode.INVALID_REQUEST])
  }

  #nextInSession(): { groupId: string; memberId: string; shareSessionEpoch: number } {
    return {
      groupId: SHARE_GROUP,
      memberId: this.#memberId,
      shareSessionEpoch: this.#session.epoch++,
    }
  }

  #succeeded(
    request: string,
    response: ShareFetchResponse | ShareAcknowledgeResponse | undefined,
    expected: readonly number[] = [],
  ): boolean {
    if (response?.errorCode !== ErrorCode.NONE) this.#session.epoch = 0
    const errorCode = response?.responses[0]?.partitions[0]?.errorCode ?? response?.errorCode
    if (this.client.succeeded(request, errorCode, [...SESSION_ERRORS, ...expected])) return true
    this.client.evictMetadata(SHARED_TOPIC)
    return false
  }
}
