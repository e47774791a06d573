import type { ChildProcess } from 'node:child_process'
import { createInterface } from 'node:readline'
import type { Test } from 'tap'
import { startJava } from '../../support/clients/java.js'
import type { Teardown } from '../../support/teardown.js'
import { until } from '../../support/until.js'
import { Work } from './work.js'

/** How many records there are for the members (Kills.java). */
export const RECORDS = 300
/** Kafka's default. */
const DELIVERY_LIMIT = 5
/** So often may somebody be killed: each record has a delivery left after that. */
export const KILLS = 3
const PATIENCE_MS = 90_000

/** Broker configs with which share groups move on in a moment. */
export const SHORT_TIMEOUTS = {
  'group.share.min.heartbeat.interval.ms': '100',
  'group.share.heartbeat.interval.ms': '200',
  'group.share.min.session.timeout.ms': '1000',
  'group.share.session.timeout.ms': '6000',
  'group.share.min.record.lock.duration.ms': '1000',
  'group.share.assignment.interval.ms': '0',
}

/**
 * Two members of a share group in a process of their own, who work until they are killed.
 *
 * @param name of the scenario that has prepared their work
 * @param told gets what they say of it
 */
export function startMembers(
  t: Teardown,
  classes: string,
  bootstrap: string,
  name: string,
  told: string[],
): ChildProcess {
  const members = startJava(t, classes, 'ShareMain', [bootstrap])
  createInterface({ input: members.stdout! }).on('line', (line) => told.push(line))
  members.stdin!.write(`1 work ${name}\n2 work ${name}\n`)
  return members
}

/** Waits until members have got some more records, or all. */
export async function someMore(told: readonly string[]): Promise<void> {
  const size = () => new Work(told, DELIVERY_LIMIT).size
  const enough = Math.min(RECORDS, size() + RECORDS / (KILLS + 2))
  await until(() => size() >= enough, `${enough} records`, PATIENCE_MS)
}

/** Every record was delivered, none too often, and none again after it was done. */
export function checkWork(t: Test, told: readonly string[]): void {
  const work = new Work(told, DELIVERY_LIMIT)
  t.strictSame(work.problems, [])
  t.equal(work.size, RECORDS, 'every record is delivered')
  t.ok(work.givenUp > 0, 'what nobody can process comes as often as allowed')
}
