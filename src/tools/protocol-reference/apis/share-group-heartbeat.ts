import { NEXT_MEMBER_EPOCH, RACK_IF_CHANGED, SHARE_GROUPS } from '../phrases.ts'
import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'member → group coordinator',
  purpose:
    'Handles the whole membership lifecycle in a share group: joining, heartbeating, receiving an assignment and leaving. In a share group, several consumers read the same partition, like workers on a queue.',
  versions: {
    1: SHARE_GROUPS,
  },
  errors: [
    'UNKNOWN_MEMBER_ID',
    'FENCED_MEMBER_EPOCH',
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
      'The member id, which the client generates at startup and keeps. It has at most 36 characters, like a UUID.',
    memberEpoch: 'The current member epoch. 0 joins the group, and -1 leaves it.',
    rackId: RACK_IF_CHANGED,
    subscribedTopicNames: 'The subscribed topic names. Null if unchanged.',
  },
  response: {
    memberId: 'The member id.',
    memberEpoch: NEXT_MEMBER_EPOCH,
    assignment:
      'The partitions assigned to the member. Other members can be assigned the same partitions. Null if unchanged. It is empty in the first response of a new group.',
    topicPartitions: 'The assigned partitions, by topic.',
  },
}
