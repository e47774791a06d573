// Model-written services that each have one bug, and a twin without it. `report` is a public
// discussion of the same kind of bug, on GitHub.
import { resolve } from 'node:path'
import type { ExploreOptions } from '../../src/index.ts'

export const SERVICES = resolve('test/e2e/explore/services')

export interface Case {
  readonly client: 'kafkajs' | 'librdkafka' | 'java'
  readonly name: string
  /** The arguments of check.mjs. */
  readonly check: string
  readonly symptom: string
  readonly report: string
  readonly varyData?: boolean
}

const casesFor = (client: Case['client'], rows: readonly (readonly string[])[]): Case[] =>
  rows.map(([name = '', check = '', symptom = '', report = '', varyData]) => ({
    client,
    name,
    check,
    symptom,
    report,
    varyData: varyData !== undefined,
  }))

export const CASES: readonly Case[] = [
  ...casesFor('kafkajs', [
    ['commit-before-processing', 'at-least-once', 'lost', 'odpi/egeria#863'],
    ['repeated-side-effect', 'ledger', 'undecided', 'tulios/kafkajs#192'],
    ['commit-one-short', 'exactly-once', 'duplicated', 'haskell-works/hw-kafka-client#49'],
    ['tombstone', 'at-least-once', 'crashed', 'mateusjunges/laravel-kafka#346', 'vary'],
    ['join-before-table', 'at-least-once live', 'lost', 'lovoo/goka#210'],
    ['swallowed-send-error', 'at-least-once', 'lost', 'lukashes/outboxx#110'],
  ]),
  ...casesFor('librdkafka', [
    ['commit-without-flush', 'at-least-once', 'lost', 'faust-streaming/faust#273'],
    ['reordering-retry', 'ordered', 'reordered', 'confluentinc/librdkafka#831'],
    ['auto-commit-with-worker', 'at-least-once', 'lost', 'confluentinc/confluent-kafka-go#1179'],
    ['auto-commit-with-buffer', 'ledger', 'undecided', 'confluentinc/confluent-kafka-python#665'],
    ['auto-commit-beside-manual', 'ledger', 'undecided', 'confluentinc/librdkafka#1122'],
    ['reset-to-latest', 'at-least-once live', 'lost', 'tulios/kafkajs#590'],
    [
      'offsets-outside-transaction',
      'exactly-once',
      'duplicated',
      'confluentinc/confluent-kafka-python#943',
    ],
  ]),
  ...casesFor('java', [
    ['read-uncommitted', 'at-least-once', 'undecided', 'risingwavelabs/risingwave#9024', 'vary'],
    ['commit-whole-poll', 'at-least-once', 'lost', 'linkedin/kafka-monitor#303'],
    ['abort-without-seek', 'exactly-once', 'lost', 'apache/kafka#7653'],
  ]),
]

export const caseNamed = (name: string): Case => CASES.find((each) => each.name === name)!

/** @param classPath needed for Java */
export function optionsOf(
  each: Case,
  variant: 'buggy' | 'correct',
  classPath = '',
): ExploreOptions {
  const { client, name, check, varyData } = each
  const programs = {
    kafkajs: [process.execPath, 'kafkajs.mjs'],
    librdkafka: [process.env.SAMSA_TEST_PYTHON ?? 'python3', 'librdkafka.py'],
    java: ['java', '-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-cp', classPath, 'Services'],
  }
  const ids = check.endsWith('live') ? [] : ['o1', 'o2', 'o3', 'o4', 'o5', 'o6']
  const records = ids.map((id) => ({ key: id, value: JSON.stringify({ id }) }))
  const customers = { records: [{ key: 'ada', value: 'Ada' }] }
  return {
    run: [...programs[client], name, variant],
    test: [process.execPath, 'check.mjs', ...check.split(' ')],
    cwd: SERVICES,
    seed: { topics: { orders: { records }, customers, results: null } },
    varyData,
  }
}
