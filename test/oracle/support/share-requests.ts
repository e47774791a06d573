import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { createTopic } from '../../support/requests/fixtures.ts'
import type { Body, RequestOptions, Session } from '../../support/requests/session.ts'

/** The acknowledgement types. */
export const AckType = { GAP: 0, ACCEPT: 1, RELEASE: 2, REJECT: 3, RENEW: 4 } as const
/** The acquire modes (KIP-1206). */
export const Mode = { BATCH_OPTIMIZED: 0, RECORD_LIMIT: 1 } as const
/** The epoch that closes a share session. */
export const FINAL_EPOCH = -1

/** The error codes after which the session epoch has advanced, even if the request failed later. */
const EPOCH_ADVANCING_CODES: ReadonlySet<number> = new Set([0, -1])
const GROUP_RESOURCE = 32
const SET = 0
const SHARE_COORDINATOR = 2
/** Long enough to fetch available records on a busy machine. */
const MAX_WAIT_MS = 10_000

/** A partition in a request, with `[first, last, ...types]` for each acknowledged batch. */
export interface SharePartition {
  readonly topicId: string
  readonly partition?: number
  readonly acks?: readonly (readonly number[])[]
}

/** A renewal must not request records. */
export const RENEWAL = {
  isRenewAck: true,
  maxWaitMs: 0,
  minBytes: 0,
  maxBytes: 0,
  maxRecords: 0,
}

/** A short wait for a {@link ShareSessionMember.fetch} that expects no records. */
export const SHORT_WAIT = { maxWaitMs: 20 }
/** The wait for released records. Apache Kafka may not wake a waiting fetch for them. */
export const REDELIVERY_WAIT = { maxWaitMs: 2000 }

/** A member of a share group with its own connection, which tracks its session epoch. */
export class ShareSessionMember {
  epoch = 0
  private readonly t: Session
  readonly groupId: string
  readonly memberId: string
  readonly version

  constructor(t: Session, groupId: string, memberId: string, version = 2) {
    this.t = t
    this.groupId = groupId
    this.memberId = memberId
    this.version = version
  }

  async fetch(
    label: string,
    parts: readonly SharePartition[] = [],
    more: object = {},
    options: RequestOptions = {},
  ): Promise<Body> {
    const limits = { maxWaitMs: MAX_WAIT_MS, minBytes: 1, maxBytes: 1_000_000 }
    const records = { maxRecords: 500, batchSize: 500, forgottenTopicsData: [] }
    return this.#send(label, ApiKey.ShareFetch, parts, { ...limits, ...records, ...more }, options)
  }

  acknowledge(
    label: string,
    parts: readonly SharePartition[],
    more: object = {},
    options: RequestOptions = {},
  ): Promise<Body> {
    return this.#send(label, ApiKey.ShareAcknowledge, parts, more, options)
  }

  /** Closes the session, which releases its records. */
  async leave(label: string, parts: readonly SharePartition[] = []): Promise<Body> {
    this.epoch = FINAL_EPOCH
    const response = await this.acknowledge(label, parts)
    this.epoch = 0
    return response
  }

  async #send(
    label: string,
    api: number,
    parts: readonly SharePartition[],
    more: object,
    options: RequestOptions = {},
  ): Promise<Body> {
    const { groupId, memberId, version, epoch: shareSessionEpoch } = this
    const body = { groupId, memberId, shareSessionEpoch, topics: topicsOf(parts), ...more }
    const on = `${groupId} ${memberId}`
    const response = await this.t.request(`${memberId}: ${label}`, api, version, body, {
      on,
      ...options,
    })
    if (EPOCH_ADVANCING_CODES.has(response.errorCode) && this.epoch !== FINAL_EPOCH) this.epoch++
    return response
  }
}

const isSuccess = ({ errorCode }: Body): boolean => errorCode === 0

function topicsOf(parts: readonly SharePartition[]): object[] {
  const topics = new Map<string, object[]>()
  for (const { topicId, partition = 0, acks = [] } of parts) {
    const partitions = topics.get(topicId) ?? []
    const acknowledgementBatches = acks.map(([firstOffset, lastOffset, ...acknowledgeTypes]) => ({
      firstOffset,
      lastOffset,
      acknowledgeTypes,
    }))
    topics.set(topicId, [...partitions, { partitionIndex: partition, acknowledgementBatches }])
  }
  return [...topics].map(([topicId, partitions]) => ({ topicId, partitions }))
}

/** Like `createTopic`, and assigns the id's placeholder so that the topic order of responses is irrelevant. */
export async function createShareTopic(
  t: Session,
  name: string,
  partitions = 1,
  configs: Readonly<Record<string, string>> = {},
): Promise<string> {
  const topicId = await createTopic(t, name, partitions, configs)
  t.registerId(topicId)
  return topicId
}

/** Initializes a group's share partitions, as its coordinator does when a member subscribes. */
export async function initializeShareState(
  t: Session,
  groupId: string,
  topicId: string,
  partitions = 1,
  startOffset = 0,
): Promise<void> {
  const ids = Array.from({ length: partitions }, (_, partition) => partition)
  const body = {
    groupId,
    topics: [
      {
        topicId,
        partitions: ids.map((partition) => ({ partition, stateEpoch: 1, startOffset })),
      },
    ],
  }
  await t.requestUnrecorded(ApiKey.InitializeShareGroupState, 0, body, {
    until: ({ results }) => results[0].partitions.every(isSuccess),
  })
}

/** Waits until the group's share partitions are loaded. They must still be empty. */
export async function awaitShareLoaded(
  t: Session,
  groupId: string,
  topicId: string,
  partitions: number,
): Promise<void> {
  const ids = Array.from({ length: partitions }, (_, partition) => ({ topicId, partition }))
  const limits = { maxWaitMs: 20, minBytes: 1, maxBytes: 1, maxRecords: 1, batchSize: 1 }
  const member = { groupId, memberId: 'loader', shareSessionEpoch: 0 }
  const body = { ...member, topics: topicsOf(ids), forgottenTopicsData: [], ...limits }
  await t.requestUnrecorded(ApiKey.ShareFetch, 2, body, {
    on: `${groupId} loader`,
    until: ({ responses }) => responses[0]?.partitions.length === partitions,
  })
}

/** Enough partitions to cover every partition of the coordinator's topic. */
const PROBE_PARTITIONS = Array.from({ length: 20 }, (_, partition) => ({
  partition,
  leaderEpoch: 0,
}))
/** A small state topic, which loads quickly. */
export const FEW_COORDINATORS = { 'share.coordinator.state.topic.num.partitions': '3' }

/** Waits until every partition of the share coordinator's topic is loaded. Returns the id of a test topic. */
export async function prepareShares(t: Session): Promise<string> {
  const topicId = await createTopic(t, 'everywhere', PROBE_PARTITIONS.length)
  await t.requestUnrecorded(
    ApiKey.FindCoordinator,
    6,
    { keyType: SHARE_COORDINATOR, coordinatorKeys: [`any:${topicId}:0`] },
    { until: ({ coordinators }) => coordinators[0].errorCode === 0 },
  )
  await t.requestUnrecorded(
    ApiKey.ReadShareGroupStateSummary,
    1,
    { groupId: 'any', topics: [{ topicId, partitions: PROBE_PARTITIONS }] },
    { until: ({ results }) => results[0].partitions.every(isSuccess) },
  )
  return topicId
}

/** Sets group configs and waits until the broker has applied them. */
export async function configureGroup(
  t: Session,
  groupId: string,
  configs: Readonly<Record<string, string>>,
): Promise<void> {
  const entries = Object.entries(configs)
  const resource = { resourceType: GROUP_RESOURCE, resourceName: groupId }
  const altered = entries.map(([name, value]) => ({ name, configOperation: SET, value }))
  await t.requestUnrecorded(ApiKey.IncrementalAlterConfigs, 1, {
    resources: [{ ...resource, configs: altered }],
    validateOnly: false,
  })
  const body = { resources: [{ ...resource, configurationKeys: Object.keys(configs) }] }
  await t.requestUnrecorded(ApiKey.DescribeConfigs, 4, body, {
    until: ({ results }) =>
      entries.every(([name, value]) =>
        results[0].configs.some((config: Body) => config.name === name && config.value === value),
      ),
  })
}
