import { readFromStart } from './remedies/consumers.ts'
import type { Rule } from './rule.ts'

export const SHARE_GROUP_RULES = {
  'delivery-limit': {
    tone: 'warn',
    title: 'Records reached the delivery limit',
    cause: 'Consumers released the records, or their locks expired, in every delivery.',
    remedy: (context) => [
      'Accept or reject each record within `share.record.lock.duration.ms`. Only a reset delivers these records again.',
      readFromStart(context),
    ],
  },
  'records-held': {
    tone: 'info',
    title: 'Member holds unacknowledged records',
    cause: 'It may still be processing them, or may not acknowledge its records.',
    remedy: 'Acknowledge them before their lock expires.',
  },
  'all-acquired': {
    tone: 'info',
    title: 'Other members have acquired all records',
    cause: 'A share consumer acquires whole batches.',
    remedy: 'Produce smaller batches, or lower `max.poll.records`.',
  },
  'share-at-end': {
    tone: 'info',
    title: 'Share group started after the existing records',
    cause: 'A new share group starts at the end by default.',
    remedy:
      'Set the group config `share.auto.offset.reset=earliest` before its first member joins.',
  },
} as const satisfies Record<string, Rule>
