import { t } from '#tap'
import { seededRandom } from '../../../../src/env/random.ts'
import { mergeByTime } from '../../../../src/tools/console/topics/merge-by-time.ts'

interface Row {
  readonly id: string
  readonly timestampMs: number
}

/** The definition: compares the first rows of all lists for each row. */
function mergeStepwise(lists: readonly (readonly Row[])[], sign: number): Row[] {
  const queues = lists.map((rows) => [...rows])
  const timeOf = ([first]: readonly Row[]) => (first ? sign * first.timestampMs : Infinity)
  return lists
    .flat()
    .map(() => queues.reduce((best, each) => (timeOf(each) < timeOf(best) ? each : best)).shift()!)
}

t.test('lists with unsorted and equal timestamps keep their order', async (t) => {
  const random = seededRandom(1)
  for (let run = 0; run < 50; run++) {
    const lists = Array.from({ length: 4 }, (_, list) =>
      Array.from({ length: random.int(6) }, (_, i) => {
        return { id: `${list}/${i}`, timestampMs: random.int(5) }
      }),
    )
    const sign = run % 2 === 0 ? 1 : -1
    const merged = mergeByTime(lists, sign).map(({ row }) => row)
    t.strictSame(merged, mergeStepwise(lists, sign))
  }
})

t.test('each timestamp is read once, for any number of lists', async (t) => {
  let reads = 0
  const row = {
    get timestampMs() {
      return ++reads
    },
  }
  mergeByTime(Array(100).fill([row, row]), 1)
  t.equal(reads, 200)
})
