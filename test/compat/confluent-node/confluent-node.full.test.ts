// @tools confluent-javascript

import { t } from '#tap'
import { bootstrapFor } from '../../support/bootstrap.ts'
import { unique } from '../../support/clients/kafkajs.ts'
import { run } from '../../support/run.ts'
import { SHORT_TIMEOUTS } from '../java-client/short-timeouts.ts'

const DELIBERATE_PROBLEMS = [/^producer-fenced/]
const bootstrap = await bootstrapFor(t, SHORT_TIMEOUTS, DELIBERATE_PROBLEMS)

/** Runs a scenario in a client process and returns its JSON result. */
async function runScenario(scenario: string): Promise<unknown> {
  const program = 'test/compat/confluent-node/scenarios.mjs'
  const args = [program, bootstrap, scenario, unique('topic')]
  const { code, stdout, stderr } = await run(process.execPath, args, { timeoutMs: 90_000 })
  if (code !== 0) throw new Error(`${scenario} exited with ${code}: ${stderr}${stdout}`)
  return JSON.parse(stdout)
}

/** The expected results, as observed against Apache Kafka. */
const EXPECTED: Record<string, unknown> = {
  produce_and_consume: { created: true, same: true },
  classic_group: { protocol: 'range', members: 2, committed: 60, deleted: [0] },
  consumer_group: { protocol: 'uniform', members: 2, committed: 60, deleted: [0] },
  transactions: { committed: true, rest: ['new'], all: 42, offset: '20', fenced: 'ERR__FENCED' },
  admin: {
    again: false,
    offsets: [
      [0, '0', '3'],
      [1, '0', '3'],
    ],
    partitions: 2,
    no_group: ['ERR_GROUP_ID_NOT_FOUND'],
    gone: 'ERR_UNKNOWN_TOPIC_OR_PART',
  },
}

for (const [scenario, expected] of Object.entries(EXPECTED)) {
  t.test(scenario, async (t) => t.strictSame(await runScenario(scenario), expected))
}
