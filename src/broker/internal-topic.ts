import { OFFSETS_TOPIC } from '../coordinator/group/offsets-topic.ts'
import { SHARE_STATE_TOPIC } from '../coordinator/share/share-coordinator-config.ts'
import { TRANSACTION_STATE_TOPIC } from '../coordinator/transaction/transaction-config.ts'

const INTERNAL: ReadonlySet<string> = new Set([
  OFFSETS_TOPIC,
  TRANSACTION_STATE_TOPIC,
  SHARE_STATE_TOPIC,
])

/** Kafka's `Topic.isInternal`. */
export function isInternalTopic(name: string): boolean {
  return INTERNAL.has(name)
}
