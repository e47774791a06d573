// @timeout 900

// Clones, resets and undos in a project.
import { cpSync, existsSync } from 'node:fs'
import { t } from '#tap'
import { FILE, Machine } from './machine.ts'

const A = `a/${FILE}`
const SILENT = { exitCode: 0, stderr: '' }
const SHOP = `port: 0
seed:
  schemas: { users-value: { versions: [{ schema: '"string"', id: 42 }] } }
  topics:
    shop.orders: { partitions: 5, configs: { retention.ms: 60000 }, records: [{ value: tea }] }
    users: { records: [{ value: ada }] }
  groups: { billing: { offsets: { shop.orders: 0 } } }
`

const copyClone = (machine: Machine) =>
  cpSync('test/golden/clone-v1', machine.path('a/incident'), { recursive: true })

t.test('an undo brings back the difference that a reset has removed', async (t) => {
  const project = (value: string) =>
    `port: 0\ncontrolPort: 0\nseed: { topics: { orders: { records: [{ value: ${value} }] } } }`
  await using machine = new Machine(t, { [A]: project('tea') })
  const run = (line: string) => machine.run('a', line)
  const statusAfterRestart = async () => {
    await run('down')
    await run('up')
    return run('status')
  }
  await run('up')
  machine.write({ [A]: project('cake') })
  t.match((await run('up')).stderr, /topic orders .* edited/)
  await run('reset')
  t.match(await statusAfterRestart(), SILENT)
  await run('reset --undo')
  t.equal((await run('records orders --format %s')).stdout, 'tea')
  t.match((await statusAfterRestart()).stderr, /topic orders .* edited/)
})

t.test('a clone loads in a project, whose seed supplies the rest', async (t) => {
  await using machine = new Machine(t, { [A]: SHOP })
  copyClone(machine)
  const run = (line: string) => machine.run('a', line)
  for (const data of ['--memory', '--data-dir data', '--data-dir data']) {
    t.match(await run(`start --background ${data} --seed incident`), SILENT, data)
    t.match(await run('status'), SILENT, data)
    t.equal((await run('records shop.orders -p 0 --format %o')).stdout, '237')
    t.match((await run('records users --format %s')).stdout, /ada/)
    await run('stop')
  }
})

t.test('the same command completes the load of a clone after a kill', async (t) => {
  await using machine = new Machine(t, { [A]: 'port: 0' })
  copyClone(machine)
  const line = 'start --background --seed incident'
  // The group's offsets are written after the records.
  const killed = await machine.run('a', line, { INTERRUPT_AT: '__consumer_offsets-0' })
  t.not(killed.exitCode, 0)
  t.ok(existsSync(machine.path('a/samsa-data/shop.orders-0')), 'a part is loaded')
  t.match(await machine.run('a', line), { exitCode: 0, stderr: /did not finish loading/ })
  t.match(await machine.run('a', 'status'), SILENT)
  t.match((await machine.run('a', 'topics list')).stdout, /shop.orders +2 +6\n/)
})
