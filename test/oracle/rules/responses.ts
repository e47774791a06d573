import type { Body, Exchange } from '../../support/requests/session.ts'
import { readRecording } from '../support/recordings.ts'

const recordings = new Map<string, readonly Exchange[]>()

/** Returns Apache Kafka's responses to the steps of a script that have this label. */
export async function responsesOf(script: string, label: string): Promise<Body[]> {
  const exchanges = recordings.get(script) ?? (await readRecording(script))
  recordings.set(script, exchanges)
  return exchanges.filter((each) => each.label === label).map(({ response }) => response as Body)
}
