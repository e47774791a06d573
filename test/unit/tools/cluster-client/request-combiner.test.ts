import { t } from '#tap'
import type { TopicPartition } from '../../../../src/protocol/topic-partition.ts'
import { inOrderOf } from '../../../../src/tools/cluster-client/partition-query.ts'
import { RequestCombiner } from '../../../../src/tools/cluster-client/request-combiner.ts'
import { until } from '../../../support/until.ts'

const at = (partition: number): TopicPartition => ({ topic: 't', partition })

/** A combiner whose requests the test completes. The result of a partition is its index. */
function manualCombiner() {
  const requests: { partitions: number[]; finish: (error?: Error) => void }[] = []
  const state = { isIdle: false }
  const send = (items: readonly TopicPartition[]) =>
    new Promise<number[]>((resolve, reject) => {
      const partitions = items.map(({ partition }) => partition)
      requests.push({
        partitions,
        finish: (error) => (error ? reject(error) : resolve(partitions)),
      })
    })
  const combiner = new RequestCombiner(send, () => {
    state.isIdle = true
  })
  const request = (index: number) => until(() => requests[index], `request ${index}`)
  return { add: (partition: number) => combiner.add(at(partition)), request, requests, state }
}

t.test('repeated and later partitions share the next request', async (t) => {
  const { add, request, requests, state } = manualCombiner()
  const results = [0, 1, 0].map(add)
  const first = await request(0)
  results.push(add(2), add(3))
  first.finish()
  const second = await request(1)
  t.notOk(state.isIdle)
  second.finish()
  t.strictSame(await Promise.all(results), [0, 1, 0, 2, 3])
  t.strictSame(
    requests.map(({ partitions }) => `${partitions}`),
    ['0,1', '0,2,3'],
  )
  await until(() => state.isIdle, 'the combiner to be idle')
})

t.test('a failure also rejects the waiting partitions, and a retry is sent', async (t) => {
  const { add, request } = manualCombiner()
  const sent = add(0)
  const first = await request(0)
  const waiting = add(1)
  first.finish(new Error('timed out'))
  await Promise.all([t.rejects(sent, /timed out/), t.rejects(waiting, /timed out/)])
  const retried = add(1)
  const second = await request(1)
  second.finish()
  t.equal(await retried, 1)
})

t.test('results are matched by partition', async (t) => {
  t.strictSame(inOrderOf([at(1), at(0)], [at(0), at(1)]), [at(1), at(0)])
  t.throws(() => inOrderOf([at(0), at(1)], [at(0)]), /t-1 is missing from the response/)
})

t.test('the ticks of a caller run before the next caller continues', async (t) => {
  const { add, request } = manualCombiner()
  const events: string[] = []
  const callers = [0, 1].map(async (partition) => {
    await add(partition)
    events.push(`caller ${partition}`)
    process.nextTick(() => events.push(`tick ${partition}`))
  })
  const first = await request(0)
  first.finish()
  await Promise.all(callers)
  t.strictSame(events.slice(0, 3), ['caller 0', 'tick 0', 'caller 1'])
})
