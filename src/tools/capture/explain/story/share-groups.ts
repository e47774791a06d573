import { AcknowledgeType } from '../../../../broker/share/in-flight-records.ts'
import { ErrorCode } from '../../../../protocol/errors.ts'
import {
  ShareAcknowledgeRequest,
  ShareAcknowledgeResponse,
} from '../../../../protocol/schema/share-acknowledge.ts'
import { ShareFetchRequest, ShareFetchResponse } from '../../../../protocol/schema/share-fetch.ts'
import {
  ShareGroupHeartbeatRequest,
  ShareGroupHeartbeatResponse,
} from '../../../../protocol/schema/share-group-heartbeat.ts'
import { partitionName } from '../../../../protocol/topic-partition.ts'
import { counted, formatDuration, listed } from '../../../../util/format.ts'
import { type Background, summarizer } from './sentence.ts'

const LEAVE_EPOCH = -1
const FINAL_EPOCH = -1

/** The verb for each acknowledgement type. */
const VERBS: Readonly<Record<number, string>> = {
  [AcknowledgeType.GAP]: 'reports a gap of',
  [AcknowledgeType.ACCEPT]: 'accepts',
  [AcknowledgeType.RELEASE]: 'releases',
  [AcknowledgeType.REJECT]: 'rejects',
  [AcknowledgeType.RENEW]: 'renews the lock on',
}

const heartbeat = summarizer(
  ShareGroupHeartbeatRequest,
  ShareGroupHeartbeatResponse,
  ({ request, response, background }) => {
    const { groupId, memberEpoch, subscribedTopicNames: names } = request
    const topics = names?.length ? `, subscribing to ${listed(names)}` : ''
    const joins = memberEpoch === 0 ? `joins share group ${groupId}${topics}` : undefined
    const leaves = memberEpoch === LEAVE_EPOCH ? `leaves share group ${groupId}` : undefined
    const action = joins ?? leaves ?? `sends a heartbeat to share group ${groupId}`
    if (response?.errorCode !== ErrorCode.NONE || leaves) return { action }
    if (response.assignment === null)
      return { action, result: 'assignment unchanged', tone: 'quiet' }
    const partitionNames = response.assignment.topicPartitions.flatMap(({ topicId, partitions }) =>
      partitions.map((partition) =>
        partitionName({ topic: background.topicName(topicId), partition }),
      ),
    )
    return {
      action,
      result: `assigned ${listed(partitionNames)}, possibly shared with other members`,
      tone: 'good',
    }
  },
)

type Acknowledging = Pick<ShareAcknowledgeRequest, 'topics'>

/** Summarizes acknowledgements as `accepts 3 records and releases 1 record`; undefined if there are none. */
function describeAcknowledgements({ topics }: Acknowledging): string | undefined {
  const counts = new Map<string, number>()
  for (const { partitions } of topics) {
    for (const { firstOffset, lastOffset, acknowledgeTypes } of partitions.flatMap(
      (each) => each.acknowledgementBatches,
    )) {
      const each = acknowledgeTypes.length === 1 ? lastOffset - firstOffset + 1 : 1
      for (const type of acknowledgeTypes) {
        const description = VERBS[type] ?? 'sends an unknown acknowledgement type for'
        counts.set(description, (counts.get(description) ?? 0) + each)
      }
    }
  }
  if (counts.size === 0) return undefined
  return listed(
    [...counts].map(([description, count]) => `${description} ${counted(count, 'record')}`),
  )
}

const acknowledge = summarizer(ShareAcknowledgeRequest, ShareAcknowledgeResponse, ({ request }) => {
  const isLast = request.shareSessionEpoch === FINAL_EPOCH
  const nothing = isLast ? 'closes its share session' : 'acknowledges no records'
  return { action: describeAcknowledgements(request) ?? nothing }
})

const fetch = summarizer(
  ShareFetchRequest,
  ShareFetchResponse,
  ({ request, response, exchange, background }) => {
    const description = describeAcknowledgements(request)
    const fetches = `fetches records for share group ${request.groupId}`
    const action = description === undefined ? fetches : `${description}, and ${fetches}`
    if (exchange.outcome === 'waiting') {
      const result = `no records available yet, waiting up to ${formatDuration(request.maxWaitMs)}`
      return { action, result, tone: 'waiting' }
    }
    if (response === undefined || exchange.errors.length > 0) return { action }
    const ranges = acquired(response, background)
    return ranges.length > 0
      ? { action, result: `acquired ${listed(ranges)}`, tone: 'good' }
      : { action, result: 'no records available', tone: 'quiet' }
  },
)

/** Lists the acquired records as `3 records from orders-0`. */
const acquired = ({ responses }: ShareFetchResponse, background: Background): readonly string[] =>
  responses.flatMap(({ topicId, partitions }) =>
    partitions.flatMap(({ partitionIndex, acquiredRecords }) => {
      const count = acquiredRecords.reduce(
        (sum, { firstOffset, lastOffset }) => sum + lastOffset - firstOffset + 1,
        0,
      )
      const name = partitionName({
        topic: background.topicName(topicId),
        partition: partitionIndex,
      })
      return count === 0 ? [] : [`${counted(count, 'record')} from ${name}`]
    }),
  )

export const shareSummarizers = [heartbeat, acknowledge, fetch]
