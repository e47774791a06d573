import { t } from '#tap'
import type {
  RecordSource,
  SourceRecord,
} from '../../../../../src/tools/record-io/read/record-source.ts'
import type { Timing } from '../../../../../src/tools/record-io/replay/pacer.ts'
import { Replay, type ReplayOptions } from '../../../../../src/tools/record-io/replay/replay.ts'
import type { ValueEditor } from '../../../../../src/tools/record-io/replay/value-editor.ts'

const NOW_MS = 1_000_000
const START_MS = 2_000_000

/** Returns one chunk for each list of timestamps. */
const sourceOf =
  (...chunks: (number | undefined)[][]): RecordSource =>
  () =>
    chunks.map((times) =>
      times.map(
        (timestamp): SourceRecord => ({
          at: `time ${timestamp}`,
          topic: 't',
          record: {
            partition: undefined,
            timestamp,
            key: null,
            value: Buffer.alloc(100_000),
            headers: [],
          },
        }),
      ),
    )

function replayOf(options: Partial<ReplayOptions>): Replay {
  const defaults = { rate: undefined, isLoop: false, count: Infinity, shiftFields: [] }
  return new Replay({ ...defaults, ...options }, {} as ValueEditor, () => NOW_MS)
}

async function timestampsOf(source: RecordSource): Promise<(number | undefined)[]> {
  const rows: SourceRecord[] = []
  for await (const chunk of source()) rows.push(...chunk)
  return rows.map(({ record }) => record.timestamp)
}

/** Returns the times of the schedule that a write waits for, and the timestamps that it writes. */
async function write(options: Partial<ReplayOptions>, source: RecordSource, skipped = 0) {
  const waits: number[] = []
  const timing: Timing = {
    reach: async (dueMs) => {
      waits.push(dueMs)
      return dueMs
    },
    wallTime: (dueMs) => START_MS + dueMs,
  }
  const replay = replayOf(options)
  const lap = await timestampsOf(replay.checked(source))
  const timestamps = await timestampsOf(replay.timed(source, timing, lap.length, skipped))
  return { waits, timestamps }
}

t.test(
  'a resumed replay yields its written records without waiting, also from several chunks',
  async (t) => {
    t.strictSame(await write({ speed: 2 }, sourceOf([0, 20], [40, 60], [80]), 3), {
      waits: [30, 40],
      timestamps: [NOW_MS, NOW_MS, NOW_MS, START_MS + 30, START_MS + 40],
    })
  },
)

t.test('a rate keeps the timestamps, and a count can end within a chunk', async (t) => {
  t.strictSame(await write({ rate: 4, count: 3 }, sourceOf([7, 5], [9, 1], [2])), {
    waits: [0, 250, 500],
    timestamps: [7, 5, 9],
  })
  t.strictSame(await write({ count: 1 }, sourceOf([7, 5])), { waits: [], timestamps: [7] })
})

t.test('a lap without gaps takes one second', async (t) => {
  const { waits } = await write({ speed: 1, isLoop: true, count: 5 }, sourceOf([5, 5]))
  t.strictSame([...new Set(waits)], [0, 1000, 2000])
})

t.test('a record without a timestamp follows its predecessor, with the current time', async (t) => {
  t.strictSame(await write({ speed: 1 }, sourceOf([10, -1, undefined, 30])), {
    waits: [0, 20],
    timestamps: [START_MS, NOW_MS, NOW_MS, START_MS + 20],
  })
})

t.test('the check finds the duration, the late records, and a time before 1970', async (t) => {
  const check = async (...times: number[]) => {
    const replay = replayOf({ speed: 1 })
    await timestampsOf(replay.checked(sourceOf(times, [])))
    return [replay.durationMs, replay.lateCount]
  }
  t.strictSame(await check(10, 50, 20), [40, 1])
  t.strictSame(await check(50, 20, 30), [0, 2])
  t.strictSame(await check(50, 50), [0, 0])
  await t.rejects(check(NOW_MS + 1, 0), /time 0 is so late that its time would precede 1970/)
})

t.test('a loop reads a small input once, and one above 4 batches in every lap', async (t) => {
  const readsOf = async (length: number): Promise<number> => {
    let reads = 0
    const lap = sourceOf(Array.from({ length }, (_, index) => index))
    const source: RecordSource = () => {
      reads++
      return lap()
    }
    const replay = replayOf({ isLoop: true, count: 3 * length })
    const timestamps = await timestampsOf(replay.timed(source, {} as Timing, length))
    t.strictSame(
      timestamps,
      Array.from({ length: 3 * length }, (_, index) => index % length),
    )
    return reads
  }
  t.equal(await readsOf(2), 1)
  t.equal(await readsOf(50), 3)
})
