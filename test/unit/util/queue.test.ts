import { t } from '#tap'
import { Queue } from '../../../src/util/queue.ts'

t.test('items leave in FIFO order, also after the queue was empty', async (t) => {
  const queue = new Queue<string>()
  const state = () => [queue.size, queue.first, queue.last]
  queue.push('a')
  queue.push('b')
  t.equal(queue.shift(), 'a')
  queue.push('c')
  t.strictSame(state(), [2, 'b', 'c'])
  t.strictSame([queue.shift(), queue.shift(), queue.shift()], ['b', 'c', undefined])
  t.strictSame(state(), [0, undefined, undefined])
  queue.push('d')
  t.strictSame(state(), [1, 'd', 'd'])
})
