import type { Test } from '#tap'
import { assertSameResponses } from './assert-responses.ts'
import { samsa } from './brokers.ts'
import { readDeviations, readRecording } from './recordings.ts'
import type { Script } from './script.ts'

/** The scripts that run in CI, but not in `npm test`. */
const SLOW = [
  'acl-rules',
  'authorization',
  'consumer-rebalances',
  'consumer-static',
  'exactly-once',
  'feature-levels',
  'raft-joining',
  'share-histories',
  'transaction-timeouts',
]

export const isSlow = (script: Script): boolean => SLOW.includes(script.name)

export function testAgainstRecording(t: Test, script: Script): void {
  t.test(`${script.name}: samsa's responses match the Apache Kafka recording`, async (t) => {
    assertSameResponses(
      t,
      await samsa(script),
      await readRecording(script.name),
      await readDeviations(script.name),
    )
  })
}
