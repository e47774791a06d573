// @tools platformatic

import { t } from '#tap'
import { bootstrapFor } from '../../support/bootstrap.ts'
import { unique } from '../../support/clients/kafkajs.ts'
import { run } from '../../support/run.ts'

// The client has packages of its own, so it runs as a process.
const scenarios = 'test/compat/platformatic/client/scenarios.mjs'

const DELIBERATE_PROBLEMS = [
  /^producer-fenced/,
  /^record-too-large/,
  /INVALID_CONFIG/,
  /^missing-topic:\S+-no:/,
]
const bootstrap = await bootstrapFor(t, {}, DELIBERATE_PROBLEMS)

/** Runs a scenario in a client process and returns its JSON result. */
async function runScenario(scenario: string): Promise<unknown> {
  const args = [scenarios, bootstrap, scenario, unique('topic')]
  const { code, stdout, stderr } = await run(process.execPath, args)
  if (code !== 0) throw new Error(`${scenario} exited with ${code}: ${stderr}${stdout}`)
  return JSON.parse(stdout)
}

/** The expected results, as observed against Apache Kafka. */
const EXPECTED: Record<string, unknown> = {
  produce_and_consume: { created: [[true, 3, 1]], same: true },
  codecs: { same: true },
  headers: {
    sent: [[0, 0]],
    key: 'k',
    value: 'v',
    headers: { trace: 'x', other: 'y' },
    timestamp: 1_700_000_000_000,
    offset: 0,
  },
  transactions: {
    committed: 20,
    others: ['new'],
    all: 42,
    offset: 20,
    fenced: ['PRODUCER_FENCED'],
  },
  group: {
    first: [['a', 'b', 'c', 'd'], 'Stable', 1],
    second: [['e', 'f'], 'Stable', 1],
    committed: 6,
    listed: 'Empty',
    gone: ['GROUP_ID_NOT_FOUND'],
  },
  offsets: { ends: [0, 5], from: ['3', '4'] },
  single_fetch: { values: ['late'] },
  admin: {
    again: ['TOPIC_ALREADY_EXISTS'],
    grown: null,
    changed: null,
    refused: ['INVALID_CONFIG'],
    retention: [['retention.ms', '12345']],
    partitions: 3,
    brokers: [1],
    listed: true,
    gone: ['UNKNOWN_TOPIC_OR_PARTITION'],
  },
  errors: { large: ['MESSAGE_TOO_LARGE'], unknown: ['Unknown topic TOPIC-no.'] },
}

for (const [scenario, expected] of Object.entries(EXPECTED)) {
  t.test(scenario, async (t) => t.strictSame(await runScenario(scenario), expected))
}
