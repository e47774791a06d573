export { ROUTINE_ERRORS } from '../../traffic/routine.js'

/** The APIs that maintain group membership. */
export const MEMBERSHIP_APIS: ReadonlySet<string> = new Set([
  'ConsumerGroupHeartbeat',
  'Heartbeat',
  'JoinGroup',
  'LeaveGroup',
  'ShareGroupHeartbeat',
  'StreamsGroupHeartbeat',
  'SyncGroup',
])
