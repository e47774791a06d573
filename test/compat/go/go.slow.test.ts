// @tools go
// @timeout 600

import { join } from 'node:path'
import { t } from '#tap'
import { bootstrapFor } from '../../support/bootstrap.ts'
import { unique } from '../../support/clients/kafkajs.ts'
import { run } from '../../support/run.ts'
import { temporaryDirectory } from '../../support/teardown.ts'

// Compilation can take minutes on a busy machine.
const BUILD_TIMEOUT_MS = 300_000
const SCENARIO_TIMEOUT_MS = 90_000
const sources = 'test/compat/go'

const DELIBERATE_PROBLEMS = [
  /^producer-fenced/,
  /^invalid-topic/,
  /^record-too-large/,
  /^replication-factor/,
  /INVALID_CONFIG/,
  /^offset-out-of-range/,
]
const bootstrap = await bootstrapFor(t, {}, DELIBERATE_PROBLEMS)
const directory = temporaryDirectory(t)
const program = join(directory, 'compat')

/** Runs a scenario in a client process and returns its JSON result. */
async function runScenario(client: string, scenario: string): Promise<unknown> {
  const args = [bootstrap, client, scenario, unique('topic')]
  const { code, stdout, stderr } = await run(program, args, { timeoutMs: SCENARIO_TIMEOUT_MS })
  if (code !== 0) throw new Error(`${client} ${scenario} exited with ${code}: ${stderr}${stdout}`)
  return JSON.parse(stdout)
}

const HEADERS = {
  written: [0, 0],
  key: '00ff',
  no_value: true,
  headers: [
    ['trace', 'x'],
    ['none', ''],
    ['trace', 'y'],
  ],
  timestamp: 1_700_000_000_000,
}

const TRANSACTIONS = { copied: true, rest: ['from the new producer'], committed: 60 }

/** The expected results, as observed against Apache Kafka. */
const EXPECTED: Record<string, Record<string, unknown>> = {
  'franz-go': {
    codecs: { same: true },
    headers: { ...HEADERS, epoch: 0 },
    group: {
      protocol: 'cooperative-sticky',
      read: 40,
      rest: ['40', '41', '42', '43', '44', '45', '46', '47', '48', '49'],
      lag: 0,
      left: ['Empty', 0],
    },
    offsets: {
      before: 0,
      committed: [4, 'note', 0],
      watermarks: [0, 10],
      after_4500: [5, 5000],
      first: 4,
      sought: 8,
      last: 9,
      deleted: null,
      left: 0,
    },
    admin: {
      again: 'TOPIC_ALREADY_EXISTS',
      replicated: 'INVALID_REPLICATION_FACTOR',
      illegal: 'INVALID_TOPIC_EXCEPTION',
      grown: null,
      altered: null,
      refused: 'INVALID_CONFIG',
      retention: ['12345', 'DYNAMIC_TOPIC_CONFIG'],
      low: 1,
      partitions: [0, 1, 2],
      brokers: 1,
      controller: 1,
      directories: 1,
      no_group: 'GROUP_ID_NOT_FOUND',
      gone: null,
      gone_again: 'UNKNOWN_TOPIC_OR_PARTITION',
    },
    errors: {
      large: 'MESSAGE_TOO_LARGE',
      unknown: 'UNKNOWN_TOPIC_OR_PARTITION',
      after: [null, 0],
      out_of_range: 'OFFSET_OUT_OF_RANGE',
    },
    share_group: {
      first: ['0 x1', '1 x1', '2 x1', '3 x1'],
      again: ['1 x2', '3 x2'],
      other: ['3 x3'],
    },
    transactions: { ...TRANSACTIONS, aborted: true, all: true, fenced: 'PRODUCER_FENCED' },
    old_transactions: { ...TRANSACTIONS, aborted: true, all: true, fenced: 'PRODUCER_FENCED' },
  },
  // Each call sends one Fetch, which must wait for a later record.
  'kafka-go': { read_message: { value: 'late' }, fetch: { value: 'late' } },
  // sarama reports numeric error codes.
  sarama: {
    codecs: { same: true },
    headers: HEADERS,
    group: {
      group: ['Stable', 'range', 2],
      same: true,
      rest: true,
      committed: 50,
      left: ['Empty', 0],
      listed: 'consumer',
      deleted: null,
      again: 69,
    },
    offsets: {
      before: -2,
      committed: [4, 'note', 0],
      watermarks: [0, 10],
      after_4500: 5,
      sought: '8',
      out_of_range: 1,
      deleted: null,
      left: -1,
    },
    admin: {
      again: 36,
      replicated: 38,
      illegal: 17,
      grown: null,
      shrunk: 37,
      altered: null,
      refused: 40,
      retention: ['retention.ms', '12345', 'Topic'],
      trimmed: null,
      low: 1,
      partitions: [0, 1, 2],
      brokers: [1, 1],
      no_group: 69,
      gone: null,
      gone_again: 3,
    },
    errors: { large: 10, illegal: 17, after: [0] },
    transactions: { ...TRANSACTIONS, aborted: 2, all: 82, fenced: 90 },
  },
}

t.test('the Go client program builds', async (t) => {
  const { code, stderr } = await run('go', ['build', '-o', program, '.'], {
    cwd: sources,
    timeoutMs: BUILD_TIMEOUT_MS,
  })
  t.equal(code, 0, stderr)
})

for (const [client, scenarios] of Object.entries(EXPECTED)) {
  for (const [scenario, expected] of Object.entries(scenarios)) {
    t.test(`${client}: ${scenario}`, async (t) =>
      t.strictSame(await runScenario(client, scenario), expected),
    )
  }
}
