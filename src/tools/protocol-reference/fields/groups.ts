import type { FieldTexts } from '../types.ts'

/** Fields of classic, consumer, share and streams groups. */
export const groups: FieldTexts = {
  groupId: 'The group id (`group.id`).',
  memberId: 'The member id, which is valid for as long as the client stays in the group.',
  groupInstanceId:
    'The `group.instance.id` of a static member, which keeps its assignment across restarts. Null for dynamic members.',
  instanceId:
    'The `group.instance.id` of a static member, which keeps its assignment across restarts. Null for dynamic members.',
  generationId:
    'The group generation, which increases with every rebalance. A member with an older generation must rejoin.',
  memberEpoch:
    'The member epoch. The coordinator bumps it as the assignment changes, and the member sends it in every heartbeat.',
  protocolType:
    'The protocol type of the group: `consumer` for consumers, or `connect` for Kafka Connect workers.',
  protocolName: 'The selected protocol (assignor), such as `range`.',
  heartbeatIntervalMs: 'The interval between heartbeats, in milliseconds.',
  members: 'One entry for each member.',
  subscribedTopicNames: 'The subscribed topic names.',
  clientId: 'The client id (`client.id`).',
  clientHost: 'The address that the client connects from.',
  groupState: 'The group state, such as `Empty` or `Stable`.',
  groupEpoch:
    'The group epoch, which increases when the members, their subscriptions or the subscribed partitions change.',
  assignmentEpoch:
    'The group epoch that the target assignment was computed for. If it is lower than the group epoch, a new assignment is pending.',
  assignorName: 'The name of the selected assignor.',
  groupIds: 'The ids of the groups to describe.',
  group: 'The group id.',
  previousMemberEpoch:
    'The previous member epoch. It is still accepted in case a response was lost.',
  metadataHash:
    'A hash of the metadata of the subscribed topics. It changes when their partitions change.',
  assignmentTimestamp:
    'The time the assignment was computed, in milliseconds since the Unix epoch.',
  groups: 'One entry for each group.',
  committedOffset:
    'The next offset to consume: the offset of the last processed record plus one. -1 if none is committed.',
  committedLeaderEpoch:
    'The leader epoch of the last processed record, which lets the next consumer detect log truncation. -1 if unknown.',
  committedMetadata: 'Application-defined metadata stored with the offset.',
  'topicPartitions.partitions': 'The partition indexes.',
}

/** Fields of share groups. */
export const share: FieldTexts = {
  shareSessionEpoch:
    'The sequence number of the request in its share session. In a ShareFetch, 0 opens a session. -1 closes it.',
  acknowledgementBatches: 'Acknowledgements of previously acquired records, by offset range.',
  acknowledgeTypes:
    'The acknowledgement types. 0: gap (no record), 1: accept, 2: release for redelivery, 3: reject without redelivery, 4: renew the acquisition lock. Either one value for the whole range, or one for each offset.',
  isRenewAck:
    'Whether any acknowledgement has the type renew (4). In a ShareFetch, `maxWaitMs`, `minBytes`, `maxBytes` and `maxRecords` must then be 0.',
  acquisitionLockTimeoutMs:
    'The duration of the acquisition lock in milliseconds. Records that are not acknowledged in time are redelivered.',
  deliveryCount: 'The number of delivery attempts.',
  stateEpoch:
    'The state epoch, which increases when the share partition is reinitialized. A write with an older epoch is rejected.',
  startOffset:
    'The start offset of the share partition; all earlier records are complete. -1 if unknown.',
  stateBatches: 'The delivery state of the records from `startOffset` onward, by offset range.',
  deliveryState:
    'The delivery state. 0: available, 2: acknowledged, 3: archiving (being written to the dead-letter topic), 4: archived.',
  deliveryCompleteCount:
    'The number of records from `startOffset` onward whose delivery is complete. It is subtracted when computing lag. -1 if unknown.',
}
