/** Version notes that apply to many APIs. */
export const FIRST = 'Initial version.'
export const FLEXIBLE =
  'First flexible version: compact strings and arrays, and tagged fields (KIP-482).'
export const THROTTLE_TIME =
  'Adds `throttleTimeMs` to the response, which reports quota throttling (KIP-124).'
export const CLIENT_THROTTLING =
  'A throttled client receives the response immediately and is expected to back off. In earlier versions, the broker delayed the response (KIP-219).'
export const STATIC_MEMBERS =
  'Adds static membership: a member with a `group.instance.id` keeps its assignment across restarts (KIP-345).'
export const PRODUCER_FENCED =
  'A fenced producer receives PRODUCER_FENCED instead of INVALID_PRODUCER_EPOCH (KIP-588).'
export const TRANSACTION_ABORTABLE =
  'The broker can return TRANSACTION_ABORTABLE: the transaction must be aborted, but the producer remains usable (KIP-890).'
export const OLDEST_SUPPORTED = 'Oldest supported version; Kafka 4.0 removed the earlier ones.'
export const SHARE_GROUPS =
  'First stable version (KIP-932). Version 0 was an early access version in Kafka 4.0.'

/** Descriptions of fields that several messages share, but whose names mean something else in others. */
export const ACL_RESOURCE_TYPE =
  'The resource type of the ACL. 2: topic, 3: group, 4: cluster, 5: transactional id, 6: delegation token, 7: user.'
export const ACL_RESOURCE_NAME =
  'The resource name, such as a topic name. `*` matches every resource.'
export const KNOWN_LEADER = 'The id of the leader known to the voter, or -1 if unknown.'
export const KNOWN_EPOCH = 'The latest epoch known to the voter.'
export const KNOWN_LEADER_ADDRESS = 'The endpoint of the leader known to the voter.'
export const NEXT_MEMBER_EPOCH =
  'The current member epoch, which the member sends in its next heartbeat.'
export const RACK_IF_CHANGED = 'The rack of the client (`client.rack`). Null if unchanged.'
