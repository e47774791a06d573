import t from 'tap'
import { startBroker } from '../../../src/index.js'
import { run } from '../../support/run.js'
import { MAIN } from '../../support/samsa-command.js'

t.test('--last names the heap limit instead of exhausting it', async (t) => {
  await using broker = await startBroker({ profile: 'fast' })
  const topic = await broker.createTopic('t')
  for (let i = 0; i < 100; i++) await topic.produce('a'.repeat(900_000))
  const consumeLast = (count: number) => {
    const args = ['consume', 't', '--last', `${count}`, '--format', '%o ']
    return run(process.execPath, ['--max-old-space-size=64', MAIN, ...args], {
      env: { SAMSA_BOOTSTRAP: broker.bootstrapServers },
    })
  }
  t.match(await consumeLast(100), {
    code: 1,
    stdout: '',
    stderr: /--last 100 .*max-old-space-size/,
  })
  t.match(await consumeLast(3), { code: 0, stdout: '97 98 99 ', stderr: '' })
})

t.test('--last uses the whole heap of a small container', async (t) => {
  await using broker = await startBroker({ profile: 'fast' })
  const topic = await broker.createTopic('t')
  for (let i = 0; i < 50; i++) await topic.produce('a'.repeat(900_000))
  // With little memory, Node reduces the young generation like this.
  const container = [
    '--max-old-space-size=96',
    '--max-semi-space-size=1',
    '--import=data:text/javascript,process.constrainedMemory=()=>2**28',
  ]
  const args = ['consume', 't', '--last', '50', '--format', '.']
  const result = await run(process.execPath, [...container, MAIN, ...args], {
    env: { SAMSA_BOOTSTRAP: broker.bootstrapServers },
  })
  t.match(result, { code: 0, stdout: '.'.repeat(50) })
})
