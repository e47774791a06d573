import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { t } from '#tap'

const PROGRAM = `import(process.argv[1]).then(async ({ startBroker }) => {
  const broker = await startBroker({ profile: 'fast' })
  const topic = await broker.createTopic('t')
  for (let i = 0; i < 70; i++) await topic.produce('a'.repeat(900_000))
  const records = await broker.waitForMessages('t', 70).finally(() => broker.close())
  process.stdout.write(String(records.length))
})`

t.test('the Node API returns more records than a route would', async (t) => {
  const entry = new URL('../../../src/index.ts', import.meta.url).href
  const args = ['--max-old-space-size=256', '--eval', PROGRAM, entry]
  t.equal((await promisify(execFile)(process.execPath, args, { timeout: 60_000 })).stdout, '70')
})
