import { NEXT_MEMBER_EPOCH, RACK_IF_CHANGED } from '../phrases.ts'
import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'member → group coordinator',
  purpose:
    'Handles the whole membership lifecycle in the consumer protocol (KIP-848): joining, heartbeating, changing the subscription, receiving and revoking partitions, and leaving. The coordinator computes the target assignment, and members converge to it over successive heartbeats.',
  versions: {
    0: 'Initial version (KIP-848).',
    1: 'Adds regular expression subscriptions (KIP-848), and requires the client to generate its member id (KIP-1082).',
  },
  errors: [
    'UNKNOWN_MEMBER_ID',
    'FENCED_MEMBER_EPOCH',
    'UNRELEASED_INSTANCE_ID',
    'FENCED_INSTANCE_ID',
    'UNSUPPORTED_ASSIGNOR',
    'INVALID_REGULAR_EXPRESSION',
    'GROUP_MAX_SIZE_REACHED',
    'GROUP_ID_NOT_FOUND',
    'NOT_COORDINATOR',
    'COORDINATOR_NOT_AVAILABLE',
    'COORDINATOR_LOAD_IN_PROGRESS',
    'GROUP_AUTHORIZATION_FAILED',
    'TOPIC_AUTHORIZATION_FAILED',
  ],
  request: {
    memberId:
      'The member id, which the client generates at startup and keeps. In version 0, it is empty until the coordinator assigns one.',
    memberEpoch:
      'The current member epoch. 0 joins the group, -1 leaves it, and -2 means that a static member is leaving temporarily.',
    instanceId:
      'The `group.instance.id` of a static member. Null for dynamic members, or if unchanged.',
    rackId: RACK_IF_CHANGED,
    rebalanceTimeoutMs:
      'The maximum time in milliseconds that the member may take to revoke partitions (`max.poll.interval.ms`). -1 if unchanged.',
    subscribedTopicNames: 'The subscribed topic names. Null if unchanged.',
    subscribedTopicRegex:
      'The subscribed topic pattern, as an RE2 regular expression. Null if unchanged.',
    serverAssignor:
      'The preferred server-side assignor, `uniform` or `range`. Null to let the coordinator choose, or if unchanged.',
    topicPartitions: 'The partitions that the member owns. Null if unchanged.',
  },
  response: {
    memberId: 'The member id. A member without an id adopts this one.',
    memberEpoch: NEXT_MEMBER_EPOCH,
    assignment:
      'The partitions assigned to the member, which must revoke all others. Null if unchanged.',
    topicPartitions: 'The assigned partitions, by topic.',
  },
}
