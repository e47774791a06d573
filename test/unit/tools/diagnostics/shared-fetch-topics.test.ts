import { t } from '#tap'
import { SharedFetchTopics } from '../../../../src/tools/diagnostics/shared-fetch-topics.ts'

const entry = (topic: string, indexes: number[], fetchOffset = 0) => ({
  topic,
  partitions: indexes.map((partition) => ({ partition, fetchOffset })),
})

t.test('shuffled partitions are shared, and keep their order', async (t) => {
  const topics = new SharedFetchTopics()
  const first = topics.share([entry('a', [0, 1]), entry('b', [0]), entry('a', [2])])
  const shuffled = [entry('a', [2]), entry('b', [0]), entry('a', [1, 0])]
  const second = topics.share(structuredClone(shuffled))
  t.strictSame(second, shuffled)
  t.equal(second[0], first[2])
  t.equal(second[2]!.partitions[0], first[0]!.partitions[1])
})

t.test('a changed partition is not shared', async (t) => {
  const topics = new SharedFetchTopics()
  const first = topics.share([entry('a', [0], 5)])
  t.strictSame(topics.share([entry('a', [0], 6)]), [entry('a', [0], 6)])
  t.strictSame(first, [entry('a', [0], 5)])
})
