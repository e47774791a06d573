import { setImmediate } from 'node:timers/promises'
import { t } from '#tap'
import { TopicQueues } from '../../../../src/tools/schema-registry/validation/topic-queues.ts'

t.test('checks run in order within a topic, and for a limited number of topics', async (t) => {
  const queues = new TopicQueues(2)
  const running = new Map<string, () => void>()
  const add = (name: string): void => {
    const check = () => new Promise((_, reject) => running.set(name, reject))
    queues.run(name[0]!, check).catch(() => running.delete(name))
  }
  const fail = async (name: string): Promise<string[]> => {
    running.get(name)!()
    await setImmediate()
    return [...running.keys()]
  }
  for (const name of ['a1', 'a2', 'b1', 'c1']) add(name)
  t.strictSame([...running.keys()], ['a1', 'b1'])
  t.strictSame(await fail('b1'), ['a1', 'c1'])
  t.strictSame(await fail('c1'), ['a1'])
  t.strictSame(await fail('a1'), ['a2'])
  for (const name of ['a3', 'd1', 'e1']) add(name)
  t.strictSame([...running.keys()], ['a2', 'd1'])
})
