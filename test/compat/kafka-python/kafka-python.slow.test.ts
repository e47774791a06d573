// @tools kafka-python

import { fileURLToPath } from 'node:url'
import { t } from '#tap'
import { bootstrapFor } from '../../support/bootstrap.ts'
import { unique } from '../../support/clients/kafkajs.ts'
import { run } from '../../support/run.ts'
import { SHORT_TIMEOUTS } from '../java-client/short-timeouts.ts'

const DELIBERATE_PROBLEMS = [/^producer-fenced/, /^invalid-topic/]
const bootstrap = await bootstrapFor(t, SHORT_TIMEOUTS, DELIBERATE_PROBLEMS)
const python = process.env.SAMSA_TEST_KAFKA_PYTHON ?? 'python3'
const scenarios = fileURLToPath(new URL('./scenarios.py', import.meta.url))

/** The expected results, as observed against Apache Kafka. */
const EXPECTED: Record<string, unknown> = {
  codecs: { same: true, offsets: [0, 499] },
  acknowledgements: [0, 1, 2],
  group_of_two: {
    read: 40,
    members: 2,
    state: 'Stable',
    committed: [5, 5, 5, 5],
    offsets: [5, 5, 5, 5],
    deleted: 'OK',
  },
  offsets: {
    range: [0, 10],
    at_time: [4, 4000],
    too_late: null,
    sought: '7',
    positions: [0, 10],
    latest_time: 9,
  },
  transactions: {
    fenced: 'ProducerFencedError',
    offset: 2,
    committed: ['committed', 'from the new producer'],
    all: ['aborted', 'committed', 'fenced', 'from the new producer'],
    state: 'CompleteCommit',
  },
  administration: {
    again: 'TopicAlreadyExistsError',
    illegal: 'InvalidTopicError',
    retention: '12345',
    grown: null,
    shrunk: 'InvalidPartitionsError',
    partitions: 3,
    low: 2,
    acls: 'SecurityDisabledError',
    brokers: 1,
    listed: true,
    gone: null,
    gone_again: 'UnknownTopicOrPartitionError',
  },
}

const args = [scenarios, bootstrap, unique('python')]
const { stdout, stderr } = await run(python, args, { timeoutMs: 110_000 })
const seen = new Map<string, unknown>(
  stdout
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => JSON.parse(line))
    .map((scenario) => [scenario.name, scenario.seen]),
)

for (const [name, expected] of Object.entries(EXPECTED)) {
  t.test(name, async (t) => t.strictSame(seen.get(name) ?? stderr, expected))
}
