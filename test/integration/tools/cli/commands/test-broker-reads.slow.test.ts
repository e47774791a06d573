// The reading commands with the resets, the faults and the control API of a test broker.
import { type Test, t } from '#tap'
import { startBroker } from '../../../../../src/index.ts'
import { runCommand } from '../../../../../src/tools/cli/run.ts'
import { until } from '../../../../support/until.ts'

async function start(t: Test) {
  const records = ['a', 'b', 'c'].map((value) => ({ value }))
  const seed = { topics: { t: { records } }, groups: { g: { offsets: { t: 2 } } } }
  const broker = await startBroker({ seed, controlPort: 0 })
  t.teardown(() => broker.close())
  const lines: string[] = []
  const notices: string[] = []
  const run = (line: string, target = ['-b', broker.bootstrapServers]) => {
    const [name, ...args] = line.split(' ')
    const notify = (notice: string) => void notices.push(notice)
    return runCommand(name!, [...args, ...target], {}, (each) => lines.push(each), { notify })
  }
  return { broker, run, lines, notices }
}

t.test('a group restarts at its seeded offset after a reset', async (t) => {
  const { broker, run, lines } = await start(t)
  const consuming = run('consume t -g g -n 2')
  await until(() => lines.length === 1)
  await broker.reset()
  await consuming
  t.strictSame(lines, ['c', 'c'])
})

t.test('a group follows a redelivery, although it has not committed yet', async (t) => {
  const { broker, run, lines } = await start(t)
  const consuming = run('consume t -g g -n 4')
  await until(() => lines.length === 1)
  await broker.faults.redeliver('g')
  await consuming
  t.strictSame(lines, ['c', 'a', 'b', 'c'])
})

t.test('records names deleted offsets over either connection', async (t) => {
  const { broker, run, notices } = await start(t)
  await run('topics trim t --before 2')
  await run('records t --from 1')
  await run('records t --from 1', ['--control', broker.controlUrl!])
  t.strictSame(
    notices,
    Array(2).fill('warning: skipped offsets 1 to 1 of t-0, which have been deleted'),
  )
})
