// @tools confluent-kafka

import { fileURLToPath } from 'node:url'
import { t } from '#tap'
import { bootstrapFor } from '../../support/bootstrap.ts'
import { unique } from '../../support/clients/kafkajs.ts'
import { run } from '../../support/run.ts'
import { SHORT_TIMEOUTS } from '../java-client/short-timeouts.ts'

const DELIBERATE_PROBLEMS = [
  /^producer-fenced/,
  /^invalid-topic/,
  /^record-too-large/,
  /^replication-factor/,
  /INVALID_CONFIG/,
  /^duplicate-instance-id/,
]
const bootstrap = await bootstrapFor(t, SHORT_TIMEOUTS, DELIBERATE_PROBLEMS)
const python = process.env.SAMSA_TEST_PYTHON ?? 'python3'
const scenarios = fileURLToPath(new URL('./scenarios.py', import.meta.url))

/** Runs a scenario in a client process and returns its JSON result. */
async function runScenario(scenario: string): Promise<unknown> {
  const args = [scenarios, bootstrap, scenario, unique('topic')]
  const { code, stdout, stderr } = await run(python, args, { timeoutMs: 90_000 })
  if (code !== 0) throw new Error(`${scenario} exited with ${code}: ${stderr}${stdout}`)
  return JSON.parse(stdout)
}

/** The expected results, as observed against Apache Kafka. */
const EXPECTED: Record<string, unknown> = {
  produce_and_consume: {
    delivered: 500,
    failed: [],
    left: 0,
    same: true,
    ordered: true,
    assigned: [0, 1, 2],
  },
  codecs: { same: true },
  headers: {
    key: '00ff',
    value: null,
    headers: [
      ['trace', 'x'],
      ['none', null],
      ['trace', 'y'],
    ],
    timestamp: [1, 1_700_000_000_000],
    leader_epoch: 0,
  },
  group_of_two: {
    shared: [0, 1, 2, 3],
    read: 40,
    state: 'STABLE',
    assignor: 'range',
    members: [2, 2],
    committed: 40,
  },
  cooperative: {
    shared: [0, 1, 2, 3],
    read: 40,
    state: 'STABLE',
    assignor: 'cooperative-sticky',
    members: [2, 2],
    committed: 40,
  },
  consumer_protocol: {
    shared: [0, 1, 2, 3],
    read: 40,
    state: 'STABLE',
    assignor: 'uniform',
    members: [2, 2],
    committed: 40,
  },
  transactions: {
    copied: true,
    rest: ['from the new producer'],
    all: 92,
    committed: 60,
    fenced: ['_FENCED', true, false],
  },
  static_member: {
    after_close: [['instance', 2]],
    seventh: 'seventh',
    fenced: 'FENCED_INSTANCE_ID',
    members: [['instance', 2]],
  },
  offsets: {
    before: -1001,
    after: [4, 'note'],
    watermarks: [0, 10],
    at_time: 0,
    first: 4,
    sought: 8,
    paused: null,
    resumed: 9,
  },
  admin: {
    again: 'TOPIC_ALREADY_EXISTS',
    illegal: 'TOPIC_EXCEPTION',
    replicated: 'INVALID_REPLICATION_FACTOR',
    grown: null,
    shrunk: 'INVALID_PARTITIONS',
    altered: null,
    refused: 'INVALID_CONFIG',
    retention: ['12345', 1],
    written: 5,
    low: [2],
    partitions: [0, 1, 2],
    brokers: [1],
    controller: 1,
    no_group: 'GROUP_ID_NOT_FOUND',
    gone: null,
    gone_again: 'UNKNOWN_TOPIC_OR_PART',
  },
  errors: {
    large: ['MSG_SIZE_TOO_LARGE'],
    out_of_range: '_AUTO_OFFSET_RESET',
    unknown_topic: 'UNKNOWN_TOPIC_OR_PART',
    same_error: true,
  },
}

for (const [scenario, expected] of Object.entries(EXPECTED)) {
  t.test(scenario, async (t) => t.strictSame(await runScenario(scenario), expected))
}
