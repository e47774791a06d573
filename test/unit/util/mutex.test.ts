import { setImmediate } from 'node:timers/promises'
import { t } from '#tap'
import { Mutex } from '../../../src/util/mutex.ts'

t.test('operations run one at a time in order, also after a failure', async (t) => {
  const mutex = new Mutex()
  const events: string[] = []
  const run = (name: string) =>
    mutex.run(async () => {
      events.push(`start ${name}`)
      await setImmediate()
      events.push(`end ${name}`)
      if (name === 'a') throw new Error('failed')
      return name
    })
  const [a, b] = [run('a'), run('b')]
  t.strictSame(events, ['start a'], 'the first starts synchronously')
  await t.rejects(a, /failed/)
  t.strictSame(await Promise.all([b, run('c')]), ['b', 'c'])
  t.strictSame(events, ['start a', 'end a', 'start b', 'end b', 'start c', 'end c'])
})
