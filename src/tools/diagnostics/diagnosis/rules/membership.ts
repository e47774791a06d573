import { closeOnExit, keepSession, refreshAssignment } from './remedies/consumers.ts'
import type { Rule } from './rule.ts'

/** The symptoms of a member that fails or is removed. */
export const MEMBER_SYMPTOMS = [
  'abandoned-batch',
  'commit-rejected',
  'disconnected-member',
  'failed-request',
  'growing-lag',
  'left-uncommitted',
  'long-rebalance',
  'no-committed-offset',
  'no-members',
  'no-progress',
  'not-committing',
  'not-fetching',
  'rebalancing',
  'repeated-joins',
  'still-processing',
] as const

export const MEMBERSHIP_RULES = {
  'inconsistent-protocol': {
    tone: 'warn',
    title: 'Members have no assignor in common',
    cause:
      'All members of a group need a common assignor. Libraries have different defaults, and no other library has the assignor of kafkajs.',
    remedy: ({ setting }) =>
      `Give the rejected client its own group id, or use one library and the same ${setting('partition.assignment.strategy')} in all members.`,
  },
  'duplicate-instance-id': {
    tone: 'bad',
    title: 'Two consumers use one instance id',
    cause:
      'A `group.instance.id` identifies one member, so the coordinator fences or rejects the other.',
    remedy: ({ setting }) => `Give each running consumer its own ${setting('group.instance.id')}.`,
    absorbs: MEMBER_SYMPTOMS,
  },
  'invalid-session-timeout': {
    tone: 'bad',
    title: 'Session timeout is out of range',
    cause:
      'The timeout must be between `group.min.session.timeout.ms` and `group.max.session.timeout.ms` (defaults: 6 s and 30 minutes).',
    remedy: ({ setting }) => `Set ${setting('session.timeout.ms')} within that range.`,
  },
  'session-expired': {
    tone: 'warn',
    title: 'Session of a connected member expired',
    cause: 'The coordinator received no heartbeat within the session timeout.',
    remedy: keepSession,
    absorbs: ['consumer-loop', ...MEMBER_SYMPTOMS],
  },
  'poll-interval-exceeded': {
    tone: 'warn',
    title: 'Consumer exceeded its poll interval',
    cause:
      'The application did not poll within `max.poll.interval.ms`, so its client left the group.',
    remedy: ({ has, setting }) => [
      `Raise ${setting('max.poll.interval.ms')} above the longest processing time.`,
      has('max.poll.records') && `Alternatively, lower ${setting('max.poll.records')}.`,
    ],
    absorbs: ['consumer-loop', ...MEMBER_SYMPTOMS],
  },
  'disconnected-member': {
    tone: 'warn',
    title: 'Group waits for a disconnected member',
    cause:
      "A member's connection closed before it left its group, so the rebalance waits for its session timeout.",
    remedy: closeOnExit,
    absorbs: ['long-rebalance', 'rebalancing'],
  },
  'absent-member': {
    tone: 'info',
    title: 'Group waits for a member that has not reconnected',
    cause:
      'The coordinator has restarted or moved. The member may have exited, or may still be looking for the coordinator.',
    remedy: 'Wait until the member reconnects or its session expires.',
    absorbs: ['long-rebalance', 'rebalancing'],
  },
  'lost-group': {
    tone: 'bad',
    title: 'Group of a running consumer does not exist',
    cause:
      'The client sends a member epoch for a group that the coordinator does not have. The group may have been deleted, as by `samsa up --fresh`, or the client may never have joined with the epoch 0.',
    remedy:
      'Restart the consumer, which may not join again by itself. In a client of your own, join with the member epoch 0.',
    absorbs: ['failed-request', 'offset-out-of-range'],
  },
  'commit-rejected': {
    tone: 'bad',
    title: 'Commit from outside the group was rejected',
    cause:
      'The commit does not have the id of a current member. The client may have been removed, or may assign partitions manually while the group has members.',
    remedy:
      'Commit before the consumer leaves. Use a separate group id for manual assignment, and stop all members before you change their offsets.',
  },
  'unowned-partition': {
    tone: 'warn',
    title: 'Subscribed partition has no consumer',
    cause:
      'The group leader did not assign the partition. A leader finds new topics and partitions only at a metadata refresh or a rebalance.',
    remedy: refreshAssignment,
    absorbs: ['no-assignment', 'growing-lag'],
  },
  'long-rebalance': {
    tone: 'info',
    title: 'Rebalance takes long',
    cause:
      'The coordinator waits until every member has rejoined, or has released its revoked partitions.',
    remedy:
      'If the member is still processing, process fewer records for each poll. In a client of your own, send the remaining partitions in `topicPartitions` of ConsumerGroupHeartbeat.',
  },
  rebalancing: {
    tone: 'info',
    title: 'Group is rebalancing',
    cause: 'A member has joined, left or changed its subscription.',
    remedy: 'Wait for the new assignment.',
  },
  'repeated-joins': {
    tone: 'info',
    title: 'Client joins repeatedly',
    cause:
      'Each join rebalances the group. The application may be restarting or recreating its consumer.',
    remedy:
      'Unless this is a periodic job or a deployment, look for errors in its log, and reuse the consumer.',
  },
  'no-assignment': {
    tone: 'info',
    title: 'Member has no partitions',
    cause: 'Each partition is assigned to only one member of a group.',
    remedy: 'Add partitions, or use separate group ids if every consumer needs every record.',
  },
  'no-members': {
    tone: 'info',
    title: 'Group has lag and no members',
    cause: 'Its consumers have stopped, or assign their partitions manually.',
    remedy: 'If the records should be processed now, start a consumer.',
  },
} as const satisfies Record<string, Rule>
