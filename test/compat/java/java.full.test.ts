// @tools kafka
// @weight 2
// @timeout 900

import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expectWarning, t } from '#tap'
import { installApacheKafka } from '../../support/apache-kafka/apache-kafka.ts'
import { startWithKafkaDefaults } from '../../support/kafka-defaults.ts'
import { watchProblems } from '../../support/problems.ts'
import { readGolden } from './golden.ts'
import { scenarios } from './scenarios.ts'
import { Session } from './session.ts'

t.before(() => installApacheKafka())

const DELIBERATE_PROBLEMS = [
  /from client adminclient-\d+ .*failed with (INVALID_|NON_EMPTY_GROUP|GROUP_SUBSCRIBED|OFFSET_OUT|UNACCEPTABLE)/,
]

/** Runs a scenario on a new samsa broker and returns the tools' output. */
async function runScenario(scenario: (s: Session) => Promise<void>) {
  const dataDirectory = await mkdtemp(join(tmpdir(), 'samsa-tools-'))
  const config = { 'group.initial.rebalance.delay.ms': '0' }
  const broker = await startWithKafkaDefaults({
    directory: dataDirectory,
    config,
    controlPort: 0,
  })
  const stopWatching = watchProblems(broker, DELIBERATE_PROBLEMS)
  const { bootstrapServers } = broker
  const session = new Session({
    bootstrapServers,
    dataDirectory,
    sharesJvm: true,
    stop: () => stopWatching().then(() => broker.close()),
  })
  try {
    await scenario(session)
    await stopWatching()
    return session.steps
  } finally {
    await broker.close()
    await rm(dataDirectory, { recursive: true, force: true })
  }
}

for (const [name, scenario] of Object.entries(scenarios)) {
  t.test(`${name}: matches Apache Kafka`, async (t) => {
    if (name === 'configs') expectWarning(t, /^samsa does not act on: log.cleaner.threads$/)
    const [actual, golden] = [await runScenario(scenario), await readGolden(name)]
    for (const [at, step] of golden.entries()) {
      t.strictSame(actual[at], step, step.command)
    }
    t.equal(actual.length, golden.length)
  })
}
