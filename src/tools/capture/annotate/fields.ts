import type { AnyMessage } from '../../../protocol/codec/message.ts'
import { METADATA_TOPIC, METADATA_TOPIC_ID } from '../../../protocol/metadata-topic.ts'
import {
  ConsumerProtocolAssignment,
  ConsumerProtocolSubscription,
} from '../../../protocol/schema/consumer-protocol.ts'
import { DefaultPrincipalData } from '../../../protocol/schema/principal.ts'
import type { Content } from './content.ts'

/** The most recently read value of each field name. */
export type Seen = Map<string, unknown>

type ContentOf = (seen: Seen) => Content | undefined

/** Classic group metadata is opaque to Kafka; its format depends on the protocol type. */
const consumerProtocolContent =
  (message: AnyMessage): ContentOf =>
  (seen) => {
    const type = seen.get('protocolType')
    if (type !== undefined && type !== null && type !== 'consumer') return undefined
    return { kind: 'versioned', message, isCertain: type === 'consumer' }
  }
const subscription = consumerProtocolContent(ConsumerProtocolSubscription)
const assignment = consumerProtocolContent(ConsumerProtocolAssignment)

const contents: Readonly<Record<string, ContentOf>> = {
  'JoinGroupRequest.protocols.metadata': subscription,
  'JoinGroupResponse.members.metadata': subscription,
  'SyncGroupRequest.assignments.assignment': assignment,
  'SyncGroupResponse.assignment': assignment,
  'DescribeGroupsResponse.groups.members.memberMetadata': subscription,
  'DescribeGroupsResponse.groups.members.memberAssignment': assignment,
  'GroupMetadataValue.members.subscription': subscription,
  'GroupMetadataValue.members.assignment': assignment,
  'ConsumerGroupMemberMetadataValue.classicMemberMetadata.supportedProtocols.metadata':
    subscription,
  'PushTelemetryRequest.metrics': (seen) => ({
    kind: 'telemetry',
    compression: Number(seen.get('compressionType')),
  }),
  'EnvelopeRequest.requestData': () => ({ kind: 'request' }),
  'EnvelopeRequest.requestPrincipal': () => ({
    kind: 'versioned',
    message: DefaultPrincipalData,
    isCertain: true,
  }),
}

/** Responses whose last batch may be truncated. */
const TRUNCATABLE_RESPONSES = /^(Fetch|ShareFetch|FetchSnapshot)Response$/

/** Returns the structure of a `bytes` field, or undefined if it is application-defined. */
export function bytesContent(message: string, path: string, seen: Seen): Content | undefined {
  return contents[`${message}.${path.replace(/\[\d+\]/g, '')}`]?.(seen)
}

/**
 * Returns the structure of a `records` field, or undefined for a snapshot chunk that may start in the
 * middle of a batch.
 *
 * @param isCut whether the end of the field was not captured
 */
export function recordsContent(
  message: string,
  isTruncated: boolean,
  seen: Seen,
  topicName: (id: string) => string | undefined,
): Content | undefined {
  if (message === 'FetchSnapshotResponse' && seen.get('position') !== 0) return undefined
  const id = seen.get('topicId')
  const topic =
    typeof id === 'string' ? nameOf(id, topicName) : (seen.get('topic') ?? seen.get('name'))
  return {
    kind: 'records',
    topic: typeof topic === 'string' ? topic : undefined,
    mayBeTruncated: isTruncated || TRUNCATABLE_RESPONSES.test(message),
  }
}

function nameOf(id: string, topicName: (id: string) => string | undefined): string | undefined {
  return id === METADATA_TOPIC_ID ? METADATA_TOPIC : topicName(id)
}
