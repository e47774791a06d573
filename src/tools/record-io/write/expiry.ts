// The one rule for records that a topic's retention would delete as soon as they are loaded: a new topic
// gets no such limit, and an existing one refuses the load.

import { withAdvice } from '../../../util/error-message.ts'
import { type Problem, problemError } from '../../../util/key-path.ts'

/** A topic config by which the next retention check can delete records of an input. */
export interface Expiry extends Problem {
  readonly config: 'retention.ms' | 'retention.bytes'
}

/** Returns the configs with which a topic keeps the records. */
export const keepingConfigs = (expiries: readonly Expiry[]): Record<string, string> =>
  Object.fromEntries(expiries.map(({ config }) => [config, '-1']))

/**
 * @param advise returns the remedies, given settings such as `retention.ms=-1`
 * @throws TypeError if there are any expiries
 */
export function refuseExpiries(
  expiries: readonly Expiry[],
  advise: (settings: readonly string[]) => readonly string[],
): void {
  const [first] = expiries
  if (first === undefined) return
  const settings = Object.entries(keepingConfigs(expiries)).map((entry) => entry.join('='))
  const error = problemError({ ...first, message: `${first.message}. Nothing was written.` })
  throw withAdvice(error, ...advise(settings))
}
