import { t } from '#tap'
import type { MessagePage } from '../../../../../src/tools/console/topics/message-page.ts'
import type { Position } from '../../../../../src/tools/console/topics/positions.ts'
import {
  type Direction,
  MessageWindow,
} from '../../../../../src/tools/console/web/topics/message-window.ts'
import type { MessageRow } from '../../../../../src/tools/record-io/display/message-row.ts'

const PAGE = 100

/** Fakes the server for one partition with records at these offsets. */
function partition(offsets: readonly number[], start: number, end: number) {
  const requests: Position[] = []
  const load = async (at: Position, direction: Direction): Promise<MessagePage> => {
    requests.push(at)
    const from =
      'offsets' in at
        ? at.offsets[0]!
        : 'part' in at
          ? start + Math.round((end - start) * at.part)
          : 'edge' in at && at.edge === 'newest'
            ? end
            : start
    const isForward = direction === 'after'
    const first = firstFrom(offsets, from)
    const found = isForward
      ? offsets.slice(first, first + PAGE)
      : offsets.slice(Math.max(0, first - PAGE), first)
    const isFull = found.length === PAGE
    const to = isForward ? (isFull ? found.at(-1)! + 1 : end) : isFull ? found[0]! : start
    return {
      rows: found.map((offset) => ({ partition: 0, offset }) as MessageRow),
      before: { 0: isForward ? from : to },
      after: { 0: isForward ? to : from },
      starts: { 0: start },
      ends: { 0: end },
      looked: { records: found.length, bytes: 0 },
    }
  }
  return { load, requests }
}

/** Returns the index of the first offset at or after `from`. */
function firstFrom(offsets: readonly number[], from: number): number {
  let [low, high] = [0, offsets.length]
  while (low < high) {
    const middle = (low + high) >> 1
    if (offsets[middle]! < from) low = middle + 1
    else high = middle
  }
  return low
}

const waitUntilIdle = async (messages: MessageWindow) => {
  do await new Promise((resolve) => setImmediate(resolve))
  while (messages.isBusy)
}

t.test('jumps to any of a million offsets with few requests', async (t) => {
  const offsets = Array.from({ length: 1_000_000 }, (_, i) => 5000 + i)
  const { load, requests } = partition(offsets, 5000, 1_005_000)
  const messages = new MessageWindow(load, false, () => {})
  t.equal(await messages.start({ edge: 'newest' }, 'before'), 999_999)
  t.equal(messages.count, 1_000_000)
  t.equal(messages.rowAt(999_999)!.offset, 1_004_999)
  messages.onVisibleRange(500_000, 500_030)
  await waitUntilIdle(messages)
  t.equal(messages.rowAt(500_010)!.offset, 505_010)
  t.ok(requests.length < 8)
  for (let from = 500_000; from < 520_000; from += 50) {
    messages.onVisibleRange(from, from + 30)
    await waitUntilIdle(messages)
    if (messages.rowAt(from)?.offset !== from + 5000) t.fail(`row ${from}`)
  }
  t.equal(messages.rowAt(500_010), undefined, 'distant rows are evicted')
  t.equal(messages.shift, 0)
  t.equal(messages.indexOf(0, 524_000), 519_000)
})

t.test('shrinks the table when compaction has left gaps', async (t) => {
  const { load } = partition([3, 400_000, 500_001, 900_000], 0, 1_000_000)
  const messages = new MessageWindow(load, false, () => {})
  await messages.start({ part: 0.5 }, 'after')
  messages.onVisibleRange(500_000, 500_030)
  await waitUntilIdle(messages)
  t.equal(messages.count, 4)
  t.strictSame(
    [0, 1, 2, 3].map((index) => messages.rowAt(index)!.offset),
    [3, 400_000, 500_001, 900_000],
  )
  t.equal(messages.shift, -499_998, 'the visible rows stay in place')
})

t.test('a filtered table contains only the matches', async (t) => {
  const { load } = partition([10, 20, 30], 0, 1000)
  const messages = new MessageWindow(load, true, () => {})
  t.equal(await messages.start({ edge: 'newest' }, 'before'), 2)
  t.equal(messages.count, 3)
  t.ok(messages.isAt('before'))
})

t.test('reports a failed request and does not retry it', async (t) => {
  let failures = 0
  const load = async () => {
    throw new Error('no')
  }
  const messages = new MessageWindow(load, false, (error) => {
    if (error) failures++
  })
  t.equal(await messages.start({ edge: 'oldest' }, 'after'), -1)
  messages.onVisibleRange(0, 10)
  await waitUntilIdle(messages)
  t.equal(failures, 1)
})

t.test('a window is incomplete while it lacks a partition or an untested record', async (t) => {
  const offsets = { 0: 5, 1: 7 }
  const page = (more: Partial<MessagePage> = {}): MessagePage => {
    const bounds = { before: offsets, after: offsets, starts: offsets, ends: offsets }
    return { rows: [], looked: { records: 0, bytes: 0 }, ...bounds, ...more }
  }
  const open = async (first: MessagePage): Promise<MessageWindow> => {
    const messages = new MessageWindow(
      async () => first,
      true,
      () => {},
    )
    await messages.start({ edge: 'newest' }, 'before')
    return messages
  }
  const listed = [{ partition: 0, offset: 1, problem: 'no schema', isMatch: false }]
  t.notOk((await open(page({ untested: { skipped: 1, matched: 0, listed } }))).isComplete)
  t.notOk((await open(page({ warnings: ['no leader'] }))).isComplete)

  const live = await open(page())
  t.ok(live.isComplete)
  live.append(page({ after: { 0: 6 }, warnings: ['no leader'] }))
  t.strictSame([live.isComplete, live.warnings, live.end], [false, ['no leader'], { 0: 6, 1: 7 }])
  live.append(page())
  t.ok(live.isComplete)
})
