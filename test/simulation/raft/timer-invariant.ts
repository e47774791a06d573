import { assertInvariant } from '../../support/broken-invariant.ts'
import type { ObservedReplica } from './observed.ts'

/** The maximum time in ms that the check looks ahead. It exceeds every timeout of a simulation. */
const HORIZON_MS = 10_000

/**
 * Checks that a replica's timer covers all of its retries and timeouts, by a tick just before the
 * timer is due. This does not change a correct run, because the next event sets the time again.
 */
export function checkTimer({ nodeId, core, clock }: ObservedReplica): void {
  const { state, wakeAtMs } = core
  const nowMs = clock.monotonicMs()
  core.tick(Math.min(wakeAtMs - 1, nowMs + HORIZON_MS))
  const changes: string[] = core.takeEffects().map(({ type }) => type)
  if (core.state !== state) changes.push(`a transition to ${core.state.name}`)
  assertInvariant('a tick before wakeAtMs has no effect', changes.length === 0, () => {
    return `node ${nodeId} (${state.name}) sleeps for ${wakeAtMs - nowMs} ms, but an earlier tick causes ${changes.join(', ')}`
  })
}
