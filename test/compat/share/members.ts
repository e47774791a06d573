import type { ChildProcess } from 'node:child_process'
import { createInterface } from 'node:readline'
import type { Test } from '#tap'
import { startJava } from '../../support/clients/java.ts'
import type { Teardown } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'
import { DeliveryLog } from './delivery-log.ts'

/** How many records there are for the members (Kills.java). */
export const RECORDS = 300
/** Kafka's default. */
const DELIVERY_LIMIT = 5
/** Number of kills, low enough to stay below the delivery limit. */
export const KILLS = 3
const TIMEOUT_MS = 90_000

/** Broker configs that make groups rebalance quickly. */
export const SHORT_TIMEOUTS = {
  'group.share.min.heartbeat.interval.ms': '100',
  'group.share.heartbeat.interval.ms': '200',
  'group.share.min.session.timeout.ms': '1000',
  'group.share.session.timeout.ms': '6000',
  'group.share.min.record.lock.duration.ms': '1000',
  'group.share.assignment.interval.ms': '0',
}

/**
 * Starts a process with two share consumers that run until killed.
 * @param name the name of the scenario that produced their records
 * @param output receives their output lines
 */
export function startMembers(
  t: Teardown,
  classes: string,
  bootstrap: string,
  name: string,
  output: string[],
): ChildProcess {
  const members = startJava(t, classes, 'ShareMain', [bootstrap])
  createInterface({ input: members.stdout! }).on('line', (line) => output.push(line))
  members.stdin!.write(`1 work ${name}\n2 work ${name}\n`)
  return members
}

/** Waits until members have got some more records, or all. */
export async function waitForProgress(output: readonly string[]): Promise<void> {
  const size = () => new DeliveryLog(output, DELIVERY_LIMIT).size
  const enough = Math.min(RECORDS, size() + RECORDS / (KILLS + 2))
  await until(() => size() >= enough, `${enough} records`, TIMEOUT_MS)
}

/** Every record was delivered, none too often, and none again after it was done. */
export function assertDeliveries(t: Test, output: readonly string[]): void {
  const work = new DeliveryLog(output, DELIVERY_LIMIT)
  t.strictSame(work.problems, [])
  t.equal(work.size, RECORDS, 'every record is delivered')
  t.ok(work.exhaustedCount > 0, 'poison records reach the delivery limit')
}
