import { expectWarning, type Test } from '#tap'
import { assertSameResponses } from './assert-responses.ts'
import { samsa } from './brokers.ts'
import { readDeviations, readRecording } from './recordings.ts'
import type { Script } from './script.ts'

/** The scripts that run in CI, but not in `npm test`. */
const SLOW = [
  'acl-rules',
  'authorization',
  'client-mistakes',
  'consumer-rebalances',
  'consumer-static',
  'exactly-once',
  'feature-levels',
  'raft-joining',
  'share-histories',
  'transaction-timeouts',
]

/** The warnings of samsa, by script. The scripts set these configs on purpose, to compare the responses. */
const WARNINGS: Readonly<Record<string, readonly RegExp[]>> = {
  'broker-configs': [notActedOn('log.cleaner.threads')],
  configs: [notActedOn('log.cleaner.threads')],
  'group-edges': [notActedOn('group.consumer.assignor.offload.enable')],
  limits: [notActedOn('streams.num.warmup.replicas (set on group configured)')],
  'stored-configs': [
    'max.connections.per.ip of broker 1: Invalid value many',
    'log.cleaner.threads of broker 1: Invalid value -1',
    'listener.name.plaintext.max.connections of broker 1: Invalid value x',
    'leader.replication.throttled.rate of broker 1: Invalid value fast',
    'auto.create.topics.enable of broker 1: it cannot be updated dynamically',
    'ssl.keystore.type of broker 1: it needs the prefix of a listener',
    'log.segment.bytes of the cluster: Invalid value large',
    'delete.topic.enable of the cluster: it cannot be updated dynamically',
    'listener.name.plaintext.ssl.keystore.type of the cluster: it cannot be a default',
    'log.roll.hours of the cluster: it cannot be updated dynamically',
  ].map((text) => new RegExp(`^Ignoring the dynamic config ${RegExp.escape(text)}`)),
  'too-few-brokers': [/^default\.replication\.factor=3 is larger than the number of brokers/],
}

function notActedOn(config: string): RegExp {
  return new RegExp(`^samsa does not act on: ${RegExp.escape(config)}$`)
}

/** Asserts the warnings that samsa emits while it runs a script. */
export function expectWarningsOf(t: Test, script: Script): void {
  for (const pattern of WARNINGS[script.name] ?? []) expectWarning(t, pattern)
}

export const isSlow = (script: Script): boolean => SLOW.includes(script.name)

export function testAgainstRecording(t: Test, script: Script): void {
  t.test(`${script.name}: samsa's responses match the Apache Kafka recording`, async (t) => {
    expectWarningsOf(t, script)
    assertSameResponses(
      t,
      await samsa(script),
      await readRecording(script.name),
      await readDeviations(script.name),
    )
  })
}
