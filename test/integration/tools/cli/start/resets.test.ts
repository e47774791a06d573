// A reset has one meaning, however the broker was started.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Test, t } from '#tap'
import { silentLogger } from '../../../../../src/env/logger.ts'
import {
  type RunningBroker,
  type RunningCluster,
  startBroker,
  startCluster,
} from '../../../../../src/index.ts'
import { parseCommandLine } from '../../../../../src/tools/cli/program.ts'
import { runCommand } from '../../../../../src/tools/cli/run.ts'
import { OwnRecord } from '../../../../../src/tools/cli/start/own-record.ts'
import { startNodes } from '../../../../../src/tools/cli/start/start-nodes.ts'
import { assertMatch } from '../../../../support/assert-match.ts'
import { temporaryDirectory } from '../../../../support/teardown.ts'

type Broker = RunningBroker | RunningCluster
type Start = (directory: string) => Promise<Broker>

const seed = join(temporaryDirectory(t), 'seed.json')
writeFileSync(
  seed,
  JSON.stringify({
    topics: { orders: { records: [{ value: 'seeded' }] } },
    groups: { billing: { offsets: { orders: 1 } } },
  }),
)

const command =
  (...flags: string[]): Start =>
  async (directory) => {
    const line = ['start', '--no-project', '--port', '0', '--seed', seed, '--data-dir', directory]
    const invocation = await parseCommandLine([...line, ...flags])
    if (invocation.kind !== 'start') throw new Error('Expected a start command')
    const started = await startNodes(invocation.args, new OwnRecord({}), silentLogger, () => {})
    return started.testBrokers as Broker
  }

const STARTS: Record<string, Start> = {
  'samsa start': command(),
  'samsa start --control-port': command('--control-port', '0'),
  'samsa start --clock virtual': command('--clock', 'virtual'),
  'samsa start --brokers': command('--brokers', '1'),
  startBroker: (directory) => startBroker({ directory, seed }),
  'startBroker with a control port': (directory) =>
    startBroker({ directory, seed, controlPort: 0 }),
  startCluster: (directory) => startCluster({ brokers: 1, directory, seed }),
}

async function run(broker: Broker, name: string, ...args: string[]): Promise<string> {
  const environment = { SAMSA_BOOTSTRAP: broker.bootstrapServers }
  return (await runCommand(name, args, environment)).join()
}

async function startAgain(t: Test, start: Start): Promise<Broker> {
  const directory = temporaryDirectory(t)
  const first = await start(directory)
  await run(first, 'produce', 'orders', 'mine')
  await run(first, 'produce', 'other', 'mine')
  await first.close()
  const broker = await start(directory)
  t.teardown(() => broker.close())
  return broker
}

for (const [name, start] of Object.entries(STARTS)) {
  t.test(`${name}: a reset restores the seed, without the data of earlier runs`, async (t) => {
    const broker = await startAgain(t, start)
    t.equal(await run(broker, 'consume', 'orders', '--exit'), 'seeded,mine')
    const { topics } = Reflect.get(broker, 'content').baseline
    t.strictSame([...topics], [], 'the start has copied no records')
    for (const round of ['first', 'second']) {
      await broker.reset()
      t.equal(await run(broker, 'consume', 'orders', '--exit'), 'seeded', round)
      t.strictSame(broker.topics(), ['orders'], round)
      await run(broker, 'produce', 'orders', 'later')
    }
  })
}

t.test('keep-topics keeps the topics of earlier runs, and a full reset deletes them', async (t) => {
  const broker = await startAgain(t, STARTS.startBroker!)
  for (const offset of [2, 3]) {
    await broker.reset({ keepTopics: true })
    t.strictSame(broker.topics().toSorted(), ['orders', 'other'])
    assertMatch(t, await broker.topic('orders').records(), [{ offset }])
    assertMatch(t, await broker.group('billing').offsets(), [{ offset: offset + 1, lag: 0 }])
  }
  await broker.reset()
  t.strictSame(broker.topics(), ['orders'])
  assertMatch(t, await broker.group('billing').offsets(), [{ offset: 1 }])
})

t.test('a reset does not report the topics and groups of the seed as deleted', async (t) => {
  const broker = await startAgain(t, STARTS.startBroker!)
  t.strictSame(await Reflect.get(broker, 'content').reset(), {
    topics: ['other'],
    groups: [],
    undo: 'kept',
    topicsWithOwnRecords: ['orders', 'other'],
  })
})

t.test('an undo restores the data of earlier runs', async (t) => {
  const broker = await startAgain(t, STARTS.startBroker!)
  await broker.reset({ keepTopics: true })
  t.equal(await run(broker, 'consume', 'orders', '--exit'), 'seeded')
  await broker.undoReset()
  t.equal(await run(broker, 'consume', 'orders', '--exit'), 'seeded,mine')
})

t.test('a later seed makes the stored data the baseline', async (t) => {
  const broker = await startAgain(t, STARTS.startBroker!)
  await broker.seed({})
  await run(broker, 'produce', 'orders', 'later')
  await broker.reset()
  t.equal(await run(broker, 'consume', 'orders', '--exit'), 'seeded,mine')
})
