// A change names the state that the user has confirmed, because a page can be a poll behind.

import type { Brokers } from '../cluster-client/brokers.ts'
import { fetchMetadata, requireKnown } from '../cluster-client/metadata.ts'
import { HttpError } from '../http/http-error.ts'

/** @param change a sentence without its full stop, such as `The transaction has ended` */
export const targetChanged = (change: string): HttpError =>
  new HttpError(409, 'TARGET_CHANGED', `${change} since the dialog opened. Nothing was changed.`)

/** @throws KafkaError if the topic does not exist */
export async function topicIdOf(brokers: Brokers, topic: string): Promise<string> {
  const { topics } = await fetchMetadata(brokers, [topic])
  requireKnown(topics[0]!)
  return topics[0]!.topicId
}

/** @throws HttpError 409 if the topic no longer has the expected ID */
export async function requireSameTopic(
  brokers: Brokers,
  topic: string,
  expectedId: string | undefined,
): Promise<void> {
  if (expectedId === undefined || expectedId === (await topicIdOf(brokers, topic))) return
  throw targetChanged(`Topic ${topic} has been deleted and created again`)
}
