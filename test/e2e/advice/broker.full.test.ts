// @timeout 900

// Follows every remedy in a single broker's errors about its directories.
import fs from 'node:fs'
import { type Test, t } from '#tap'
import { startBroker } from '../../../src/index.ts'
import { follow, SEED, Workspace } from './workspace.ts'

const dirs = (names: string) => `--port 0 --set log.dirs=${names}`
const START = dirs('A,B')

// A has the metadata log and orders-0, and B has orders-1.
const stored = new Workspace(t)
const config = { 'log.dirs': `${stored.path('A')},${stored.path('B')}` }
await (await startBroker({ directory: stored.path(), config, seed: SEED })).close()

const serves =
  (options: string, values = 'ab') =>
  async (t: Test, w: Workspace) =>
    t.equal(await w.values(options), values)
const startsEmpty = async (t: Test, w: Workspace) => t.equal(await w.warnings(dirs('new')), '')
const servesAfterMove =
  (from: string, to: string, options = START) =>
  (t: Test, w: Workspace) => {
    w.move(from, to)
    return serves(options)(t, w)
  }

t.test('a missing log directory', async (t) => {
  const w = new Workspace(t, stored)
  w.move('B', 'C')
  const message = await w.refusal(START)
  const [setting, id] = /--set samsa.lost.log.dirs=(\S+)/.exec(message)!
  await follow(t, w, message, {
    'Mount or restore them': servesAfterMove('C', 'B'),
    'correct log.dirs': serves(dirs('A,C')),
    'To accept the loss': serves(`${START} ${setting}`, 'a'),
    [`set KAFKA_SAMSA_LOST_LOG_DIRS=${id}`]: async (t, w) => {
      const environment = { KAFKA_LOG_DIRS: 'A,B', KAFKA_SAMSA_LOST_LOG_DIRS: id }
      t.equal(await w.values('--container --port 0', environment), 'a')
    },
  })
})

t.test('a missing metadata log', async (t) => {
  const w = new Workspace(t, stored)
  w.move('A', 'C')
  await follow(t, w, await w.refusal(START), {
    'mount or restore that directory': servesAfterMove('C', 'A'),
    'correct log.dirs': serves(dirs('C,B')),
    'start with empty log directories': startsEmpty,
  })
})

t.test('a metadata log in another directory', async (t) => {
  const w = new Workspace(t, stored)
  const reversed = dirs('B,A')
  await follow(t, w, await w.refusal(reversed), {
    'move it there': servesAfterMove('A/__cluster_metadata-0', 'B/__cluster_metadata-0', reversed),
    'set metadata.log.dir=': (t, w) =>
      serves(`${reversed} --set metadata.log.dir=${w.path('A')}`)(t, w),
  })
})

t.test('the directory of another node', async (t) => {
  const w = new Workspace(t, stored)
  const own = `${dirs('own')} --set node.id=7`
  await w.warnings(own)
  await follow(t, w, await w.refusal(`${START} --set node.id=7`), {
    "Use this node's own directory": async (t, w) => t.equal(await w.warnings(own), ''),
    'correct node.id': serves(`${START} --set node.id=1`),
  })
})

t.test('a partition in two directories', async (t) => {
  const w = new Workspace(t, stored)
  // The metadata assigns the replica to neither of the two.
  for (const name of ['A', 'C']) w.copy('B/orders-1', `${name}/orders-1`)
  await follow(t, w, await w.refusal(dirs('A,C')), {
    'Move the obsolete one out': servesAfterMove('A/orders-1', 'obsolete', dirs('A,C')),
  })
})

t.test('a dangling link', async (t) => {
  const w = new Workspace(t, stored)
  w.move('B/orders-1', 'unmounted')
  fs.symlinkSync('../target', w.path('B/orders-1'))
  await follow(t, w, await w.refusal(START), {
    'Mount or restore its target': servesAfterMove('unmounted', 'target'),
    'delete the link': (t, w) => {
      fs.unlinkSync(w.path('B/orders-1'))
      return serves(START, 'a')(t, w)
    },
  })
})

t.test('a directory with other files', async (t) => {
  const w = new Workspace(t, stored)
  await follow(t, w, await w.refusal(dirs('.')), {
    'Specify an empty or new directory': startsEmpty,
  })
})

for (const cluster of ['--port 0 --brokers 2', '--port 0 --brokers 2 --processes']) {
  t.test(`a single broker's directory with ${cluster}`, async (t) => {
    const w = new Workspace(t)
    await (await startBroker({ directory: w.path('data'), seed: SEED })).close()
    await follow(t, w, await w.refusal(`${cluster} --data-dir data`), {
      'Start that without --brokers': serves('--port 0 --data-dir data'),
      'use another directory': async (t, w) =>
        t.equal(await w.warnings(`${cluster} --data-dir new`), ''),
    })
  })
}
