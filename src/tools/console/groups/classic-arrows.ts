import { ErrorCode, errorName } from '../../../protocol/errors.ts'
import { listText } from '../../../util/format.ts'
import { assignedIn, subscribedIn } from '../../capture/explain/consumer-protocol.ts'
import type {
  GroupExchange,
  GroupExchangeOf,
} from '../../diagnostics/diagnosis/evidence/group-exchanges.ts'
import { type Arrow, arrowsOf } from '../../diagnostics/diagnosis/evidence/rebalance.ts'

export const leavingMembers = ({ request }: GroupExchangeOf<'LeaveGroup'>) =>
  request.members.length > 0 ? request.members : [{ memberId: request.memberId, reason: null }]

/** Returns the member IDs in a LeaveGroup request. */
export const leavingMemberIds = (exchange: GroupExchange): readonly string[] =>
  exchange.api === 'LeaveGroup' ? leavingMembers(exchange).map(({ memberId }) => memberId) : []

/** Returns the member ID. A new member receives its ID in the JoinGroup response. */
export function memberIdOf(exchange: GroupExchange): string {
  if (exchange.api === 'LeaveGroup') return leavingMembers(exchange)[0]!.memberId
  if (exchange.api === 'JoinGroup')
    return exchange.request.memberId || exchange.response?.memberId || ''
  return exchange.request.memberId
}

/** Describes an exchange as arrows of a sequence diagram. */
export function classicArrows(
  exchange: GroupExchange,
  names: ReadonlyMap<string, string>,
): Arrow[] {
  const errorCode = errorOf(exchange)
  const isError = errorCode !== ErrorCode.NONE && !EXPECTED_ERRORS.has(errorCode)
  const response = isError
    ? `receives error ${errorName(errorCode)}`
    : responseText(exchange, errorCode)
  return arrowsOf(exchange, memberIdOf(exchange), requestText(exchange, names), response, isError)
}

/** Errors that are a normal part of the protocol. */
const EXPECTED_ERRORS: ReadonlySet<number> = new Set([
  ErrorCode.MEMBER_ID_REQUIRED,
  ErrorCode.REBALANCE_IN_PROGRESS,
])

function errorOf({ api, response }: GroupExchange): number {
  if (response === undefined) return ErrorCode.NONE
  if (api !== 'OffsetCommit') return (response as { errorCode: number }).errorCode
  const { topics } = response as GroupExchangeOf<'OffsetCommit'>['response'] & object
  const codes = topics.flatMap(({ partitions }) => partitions.map((each) => each.errorCode))
  return codes.find((code) => code !== ErrorCode.NONE) ?? ErrorCode.NONE
}

function requestText(
  exchange: GroupExchange,
  names: ReadonlyMap<string, string>,
): string | undefined {
  switch (exchange.api) {
    case 'JoinGroup': {
      const { memberId, protocols, reason } = exchange.request
      const topics = subscribedIn(protocols[0]?.metadata ?? Buffer.alloc(0)) ?? []
      const wanted = topics.length === 0 ? '' : `, subscribing to ${listText(topics)}`
      return `${memberId === '' ? 'requests to join' : 'joins'}${wanted}${reason ? ` (“${reason}”)` : ''}`
    }
    case 'SyncGroup': {
      const { assignments } = exchange.request
      if (assignments.length === 0) return 'requests its assignment'
      const shares = assignments.map(({ memberId, assignment }) => {
        return `${names.get(memberId) ?? memberId}: ${listText(assignedIn(assignment) ?? [])}`
      })
      return `sends the group assignment (${shares.join('; ')})`
    }
    case 'LeaveGroup':
      return 'leaves'
    case 'OffsetCommit':
      return `commits offsets: ${listText(commitsIn(exchange))}`
    default:
      return 'sends a heartbeat'
  }
}

const commitsIn = ({ request }: GroupExchangeOf<'OffsetCommit'>): string[] =>
  request.topics.flatMap(({ name, partitions }) =>
    partitions.map((each) => `${name}-${each.partitionIndex} at ${each.committedOffset}`),
  )

function responseText(exchange: GroupExchange, errorCode: number): string | undefined {
  if (errorCode === ErrorCode.REBALANCE_IN_PROGRESS) return 'must rejoin'
  switch (exchange.api) {
    case 'JoinGroup': {
      if (errorCode === ErrorCode.MEMBER_ID_REQUIRED)
        return 'receives a member ID and must rejoin with it'
      const { generationId, leader, memberId, members, protocolName } = exchange.response ?? {}
      const isIn = `is in generation ${generationId}`
      if (leader !== memberId) return isIn
      return `${isIn} as the group leader (members: ${members?.length}, assignor: ${protocolName})`
    }
    case 'SyncGroup':
      return `is assigned ${listText(assignedIn(exchange.response?.assignment ?? Buffer.alloc(0)) ?? [])}`
    case 'LeaveGroup':
      return 'is removed from the group'
    default:
      return undefined
  }
}
