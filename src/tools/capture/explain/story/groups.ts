import { ErrorCode } from '../../../../protocol/errors.ts'
import {
  ConsumerGroupHeartbeatRequest,
  ConsumerGroupHeartbeatResponse,
} from '../../../../protocol/schema/consumer-group-heartbeat.ts'
import {
  FindCoordinatorRequest,
  FindCoordinatorResponse,
} from '../../../../protocol/schema/find-coordinator.ts'
import { HeartbeatRequest, HeartbeatResponse } from '../../../../protocol/schema/heartbeat.ts'
import { JoinGroupRequest, JoinGroupResponse } from '../../../../protocol/schema/join-group.ts'
import { LeaveGroupRequest, LeaveGroupResponse } from '../../../../protocol/schema/leave-group.ts'
import {
  OffsetCommitRequest,
  OffsetCommitResponse,
} from '../../../../protocol/schema/offset-commit.ts'
import {
  OffsetFetchRequest,
  OffsetFetchResponse,
} from '../../../../protocol/schema/offset-fetch.ts'
import { SyncGroupRequest, SyncGroupResponse } from '../../../../protocol/schema/sync-group.ts'
import { partitionName } from '../../../../protocol/topic-partition.ts'
import { counted, listed } from '../../../../util/format.ts'
import { assignedIn } from '../consumer-protocol.ts'
import { summarizer, topicOf } from './sentence.ts'

const TRANSACTION = 1
const LEAVE_EPOCH = -1
const STATIC_LEAVE_EPOCH = -2

const findCoordinator = summarizer(FindCoordinatorRequest, FindCoordinatorResponse, (decoded) => {
  const { request, response } = decoded
  const keys = request.coordinatorKeys.length > 0 ? request.coordinatorKeys : [request.key]
  const kind = request.keyType === TRANSACTION ? 'transactional id' : 'group'
  const action = `looks up the coordinator for ${kind} ${listed(keys)}`
  const found = response?.coordinators.length ? response.coordinators : response && [response]
  if (!found || found.some(({ errorCode }) => errorCode !== ErrorCode.NONE)) return { action }
  const brokers = new Set(
    found.map(({ nodeId, host, port }) => `broker ${nodeId} at ${host}:${port}`),
  )
  return { action, result: listed([...brokers]), tone: 'good' }
})

const joinGroup = summarizer(
  JoinGroupRequest,
  JoinGroupResponse,
  ({ request, response, exchange }) => {
    const action = `joins group ${request.groupId}${request.memberId === '' ? '' : ' with its member id'}`
    if (exchange.outcome === 'waiting') {
      return { action, result: 'waiting for all members to join', tone: 'waiting' }
    }
    if (response?.errorCode !== ErrorCode.NONE) return { action, ...expected(exchange.errors) }
    const { generationId, leader, memberId, members, protocolName } = response
    const result =
      leader === memberId
        ? `generation ${generationId}, as group leader, with the ${protocolName} assignor for ` +
          counted(members.length, 'member')
        : `generation ${generationId}, as a follower; the group leader assigns the partitions`
    return { action, result, tone: 'good' }
  },
)

/** Describes MEMBER_ID_REQUIRED, which is a normal step of joining despite being an error code. */
const expected = (errors: readonly string[]) =>
  errors.includes('MEMBER_ID_REQUIRED')
    ? ({ result: 'must rejoin with the member id it received', tone: 'quiet' } as const)
    : {}

const syncGroup = summarizer(SyncGroupRequest, SyncGroupResponse, ({ request, response }) => {
  const { groupId, assignments } = request
  const action =
    assignments.length > 0
      ? `sends the assignment for ${counted(assignments.length, 'member')} of group ${groupId}`
      : `requests its assignment in group ${groupId}`
  if (response?.errorCode !== ErrorCode.NONE) return { action }
  return { action, ...assigned(assignedIn(response.assignment)) }
})

function assigned(partitionNames: readonly string[] | undefined) {
  if (partitionNames === undefined) return {}
  if (partitionNames.length > 0)
    return { result: `assigned ${listed(partitionNames)}`, tone: 'good' } as const
  return { result: 'assigned no partitions', tone: 'quiet' } as const
}

const heartbeat = summarizer(HeartbeatRequest, HeartbeatResponse, ({ request, response }) => {
  const action = `sends a heartbeat to group ${request.groupId}`
  return response?.errorCode === ErrorCode.NONE
    ? { action, result: 'OK', tone: 'quiet' }
    : { action }
})

const leaveGroup = summarizer(LeaveGroupRequest, LeaveGroupResponse, ({ request }) => ({
  action: `leaves group ${request.groupId}`,
}))

const offsetCommit = summarizer(
  OffsetCommitRequest,
  OffsetCommitResponse,
  ({ request, background }) => {
    const partitionNames = request.topics.flatMap(({ name, topicId, partitions }) =>
      partitions.map(
        ({ partitionIndex, committedOffset }) =>
          `${partitionName({ topic: topicOf(background, name, topicId), partition: partitionIndex })} at offset ${committedOffset}`,
      ),
    )
    return { action: `commits ${listed(partitionNames)} for group ${request.groupId}` }
  },
)

const offsetFetch = summarizer(OffsetFetchRequest, OffsetFetchResponse, (decoded) => {
  const { request, response, background } = decoded
  const groups =
    request.groups.length > 0 ? request.groups.map((each) => each.groupId) : [request.groupId]
  const action = `fetches the committed offsets of group ${listed(groups)}`
  if (response === undefined) return { action }
  const results = [
    ...response.topics.map((topic) => ({ ...topic, topicId: '' })),
    ...response.groups.flatMap(({ topics }) => topics),
  ]
  const offsets = results.flatMap(({ name, topicId, partitions }) =>
    partitions.map(({ partitionIndex, committedOffset, errorCode }) => ({
      partitionName: partitionName({
        topic: topicOf(background, name, topicId),
        partition: partitionIndex,
      }),
      committedOffset,
      errorCode,
    })),
  )
  const failed = [response, ...response.groups, ...offsets].some(
    ({ errorCode }) => errorCode !== ErrorCode.NONE,
  )
  if (failed) return { action }
  const known = offsets.filter(({ committedOffset }) => committedOffset >= 0n)
  if (known.length > 0) {
    return {
      action,
      result: listed(
        known.map((each) => `${each.partitionName} at offset ${each.committedOffset}`),
      ),
      tone: 'good',
    }
  }
  return {
    action,
    result: 'no committed offsets',
    tone: 'quiet',
    causes: [
      'Without a committed offset, `auto.offset.reset` decides where a consumer starts. With `latest` ' +
        '(kafkajs: `fromBeginning: false`), the consumer starts at the end of the log and receives only new records.',
    ],
  }
})

const consumerHeartbeat = summarizer(
  ConsumerGroupHeartbeatRequest,
  ConsumerGroupHeartbeatResponse,
  ({ request, response, background }) => {
    const { groupId, memberEpoch, subscribedTopicNames: names } = request
    const topics = names?.length ? `, subscribing to ${listed(names)}` : ''
    const action =
      memberEpoch === 0
        ? `joins group ${groupId}${topics}`
        : memberEpoch === LEAVE_EPOCH || memberEpoch === STATIC_LEAVE_EPOCH
          ? `leaves group ${groupId}`
          : `sends a heartbeat to group ${groupId}`
    if (response?.errorCode !== ErrorCode.NONE || memberEpoch < 0) return { action }
    if (response.assignment === null)
      return { action, result: 'assignment unchanged', tone: 'quiet' }
    const partitionNames = response.assignment.topicPartitions.flatMap(({ topicId, partitions }) =>
      partitions.map((partition) =>
        partitionName({ topic: background.topicName(topicId), partition }),
      ),
    )
    return { action, ...assigned(partitionNames) }
  },
)

export const groupSummarizers = [
  findCoordinator,
  joinGroup,
  syncGroup,
  heartbeat,
  leaveGroup,
  offsetCommit,
  offsetFetch,
  consumerHeartbeat,
]
