// The disturbances of a deployment: a graceful shutdown, and two instances side by side.
import { CLOSE_CONNECTION } from '../../../network/handler.ts'
import type { DisturbanceContext, Factory } from './disturbance.ts'

/** Time between SIGTERM and SIGKILL, in ms. */
export const GRACE_MS = 20_000
/** Time that a second instance gets to join the group, beyond twice the time until it was started, in ms. */
const JOIN_MS = 20_000
/** Time that the service gets to receive a signal or a response, in ms. */
const SIGNAL_MS = 250
const DELIVERY_MS = 20
/** Maximum wait for a fetch while both instances run, and the time to process its records, in ms. */
const FETCH_WAIT_MS = 3000
const PROCESSING_MS = 700

/** Sends SIGTERM while a request is in flight. With a duration, its API stalls until the service has exited. */
export const sigterm: Factory = ({ api, ms }, { clock, service, divertUntil, interrupt }) => ({
  fire(call) {
    const terminate = () => clock.during(service!.terminate(ms || GRACE_MS).then(interrupt))
    if (ms > 0) {
      const stalled = terminate().then(() => CLOSE_CONNECTION)
      divertUntil(stalled, (each) => (each.step.api === api ? stalled : each.apply()))
      return stalled
    }
    if (api === 'Fetch') {
      void clock.wait(DELIVERY_MS).then(terminate)
      return call.apply()
    }
    void terminate()
    return clock.wait(SIGNAL_MS).then(call.apply)
  },
})

/** Delivers the input in three parts: to the first instance, to both, and to the one that remains. */
export const secondInstance: Factory = ({ kind, nth }, context) => {
  const { clock, held, members, service, traffic, skip } = context
  let maxRecords: number | undefined
  const delivered = (): number => traffic.numberOf('Fetch', '')
  const deploy = async (): Promise<void> => {
    const release = held.withhold(() => delivered() >= (maxRecords ?? 0))
    const first = new Set(members.ids())
    const obstacle = await startSecond(context, first)
    if (obstacle !== undefined) return skip(obstacle)
    maxRecords = nth
    held.wake()
    await clock.until(() => delivered() >= nth, FETCH_WAIT_MS)
    await clock.wait(PROCESSING_MS)
    if (service!.overlapExit !== undefined) return skip(service!.overlapExit)
    const owners = (await members.stable()).filter(({ assignment }) =>
      assignment.some(({ partitions }) => partitions.length > 0),
    )
    const stopsFirst = kind === 'handover' && owners.some(({ memberId }) => first.has(memberId))
    await service!.retire(stopsFirst ? 'first' : 'second', GRACE_MS)
    await clock.wait(SIGNAL_MS)
    await members.evictDisconnected()
    maxRecords = undefined
    release()
  }
  return {
    maxRecords: () => maxRecords && maxRecords - delivered(),
    fire(call) {
      void clock.during(deploy()).catch((error: Error) => skip(error.message))
      return call.apply()
    },
  }
}

/** @returns the reason why two instances cannot run side by side, if there is one */
async function startSecond(
  { clock, members, service }: DisturbanceContext,
  first: ReadonlySet<string>,
): Promise<string | undefined> {
  const groups = members.groups()
  members.reusedId = undefined
  service!.startSecond()
  const obstacle = (): string | undefined =>
    members.reusedId === undefined
      ? service!.overlapExit
      : `two instances fence each other, because both use ${members.reusedId}`
  const hasJoined = async (): Promise<boolean> =>
    (await members.stable(groups)).some(({ memberId }) => !first.has(memberId))
  const isOver = await clock.until(
    () => obstacle() !== undefined || hasJoined(),
    JOIN_MS + 2 * clock.nowMs(),
  )
  return isOver ? obstacle() : 'a second instance did not become a member of the same stable group'
}
