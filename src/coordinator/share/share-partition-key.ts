import { parseUuid } from '../../protocol/codec/uuid.ts'
import { ErrorCode } from '../../protocol/errors.ts'
import { invalidField } from '../../protocol/rejection.ts'
import type { SharePartitionId } from './persister.ts'

/** Identifies a share partition: a group and a topic partition. */
export interface SharePartitionKey extends SharePartitionId {
  readonly groupId: string
}

/** Returns the key that FindCoordinator uses for a share partition. */
export function coordinatorKey({ groupId, topicId, partition }: SharePartitionKey): string {
  return `${groupId}:${topicId}:${partition}`
}

/** The group id may contain colons. */
const KEY = /^(.*):([^:]*):([+-]?\d+):*$/s
const INT32 = 2 ** 31

/**
 * Normalizes a coordinator key sent by a client.
 *
 * @throws KafkaError INVALID_REQUEST unless it has the form `groupId:topicId:partition`
 */
export function parseCoordinatorKey(text: string): string {
  const [, groupId = '', id = '', digits = ''] = KEY.exec(text) ?? []
  const topicId = parseUuid(id)
  const partition = Number(digits)
  if (groupId.trim() === '' || topicId === undefined || partition >= INT32 || partition < -INT32) {
    const expected =
      'GROUP:TOPIC_ID:PARTITION for the key type 2 (the members of a share group use the type 0)'
    throw invalidField(ErrorCode.INVALID_REQUEST, 'key', expected, text)
  }
  return coordinatorKey({ groupId, topicId, partition })
}
