import { t } from '#tap'
import type { Exchange } from '../../../../src/tools/capture/exchange.ts'
import { search } from '../../../../src/tools/capture/search.ts'

function exchangesOf(count: number, requestBytes: number, responseBytes: number): Exchange[] {
  const frame = (length: number) => ({ bytes: Buffer.alloc(length), length })
  const frames = { request: frame(requestBytes), response: frame(responseBytes) }
  return Array.from({ length: count }, (_, index) => {
    return { number: index + 1, revision: index + 1, ...frames } as Exchange
  })
}

/** Blocks the thread beyond the time limit at the first exchange. All exchanges match. */
function searchWithPause(all: readonly Exchange[], before = Infinity) {
  const matches = ({ number }: Exchange) => {
    const isFirst = number === Math.min(all.length, before - 1)
    if (isFirst) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 40)
    return true
  }
  const { exchanges, goOnBefore } = search(all, { matches, after: 0, before, limit: Infinity })
  return { numbers: exchanges.map(({ number }) => number), goOnBefore }
}

t.test('a pause of the process does not truncate a short search', async (t) => {
  t.strictSame(searchWithPause(exchangesOf(4, 50, 500)), {
    numbers: [1, 2, 3, 4],
    goOnBefore: undefined,
  })
})

t.test('the time limit ends a search of large frames, and the next page continues', async (t) => {
  for (const all of [exchangesOf(2, 40_000, 50), exchangesOf(2, 50, 40_000)]) {
    t.strictSame(searchWithPause(all), { numbers: [2], goOnBefore: 2 })
    t.strictSame(searchWithPause(all, 2), { numbers: [1], goOnBefore: undefined })
  }
})

t.test('the time limit ends a search of many empty frames', async (t) => {
  const { numbers, goOnBefore } = searchWithPause(exchangesOf(1000, 0, 0))
  t.ok(numbers.length < 500)
  t.equal(goOnBefore, numbers[0])
})
