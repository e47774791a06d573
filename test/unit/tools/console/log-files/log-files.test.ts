import { t } from '#tap'
import { MemoryDisk } from '../../../../../src/env/disk/memory-disk.ts'
import type { LogConfig } from '../../../../../src/storage/log/log-config.ts'
import {
  batchDetail,
  batchPage,
  positionBefore,
} from '../../../../../src/tools/console/log-files/batches.ts'
import { logDetail } from '../../../../../src/tools/console/log-files/log-detail.ts'
import { directoryViews, locateLog } from '../../../../../src/tools/console/log-files/log-files.ts'
import { assertMatch } from '../../../../support/assert-match.ts'
import {
  append,
  batchOf,
  logConfig,
  MEGABYTE,
  managerOptions,
  START_MS,
  startManager,
  TOPIC_ID,
} from '../../../../support/storage/storage-fixture.ts'
import type { Teardown } from '../../../../support/teardown.ts'

const BATCH = batchOf(['x'.repeat(1000)]).length

/** A log of 10 batches, in segments of 4. */
async function tenBatches(t: Teardown, changes: Partial<LogConfig> = {}) {
  const disk = new MemoryDisk(64 * MEGABYTE)
  const manager = await startManager(managerOptions({ disk }))
  t.teardown(() => manager.close())
  const config = logConfig({ segmentBytes: 4 * BATCH, indexIntervalBytes: 0, ...changes })
  const log = manager.getOrCreateLog(
    { topic: 'orders', partition: 0 },
    { topicId: TOPIC_ID, config },
  )
  for (let i = 0; i < 10; i++) {
    await append(log, batchOf(['x'.repeat(1000)], { timestamp: START_MS + i }))
  }
  log.updateHighWatermark(10)
  const { directories } = manager
  const nodes = [{ nodeId: 1, disk, directories, logs: () => manager.logs() }]
  return { disk, nodes, place: locateLog(nodes, 1, 'orders-0')! }
}

t.test('describes a log from its directory down to the fields of a batch', async (t) => {
  const { nodes, place } = await tenBatches(t)
  const [directory] = directoryViews(nodes)
  assertMatch(t, directory, {
    nodeId: 1,
    path: '/data',
    logs: [{ name: 'orders-0', bytes: 10 * BATCH, segments: 3 }],
  })
  t.ok(directory!.files.some(({ name }) => name === 'meta.properties'))
  t.equal(locateLog(nodes, 1, '..'), undefined)

  const { segments, offsets, epochs } = logDetail(place, START_MS)
  t.strictSame(
    segments.map(({ baseOffset, isActive }) => [baseOffset, isActive]),
    [
      [0, false],
      [4, false],
      [8, true],
    ],
  )
  t.match(offsets, { logEndOffset: 10, highWatermark: 10 })
  t.strictSame(epochs, [{ epoch: 0, startOffset: 0 }])

  for (const segment of [4, 8]) {
    const { batches, broken } = batchPage(place, segment, 0)
    t.equal(broken, undefined)
    t.match(batches[1], {
      position: BATCH,
      baseOffset: segment + 1,
      records: 1,
      compression: 'none',
    })
    t.equal(positionBefore(place, segment, segment + 1), BATCH)
    const detail = batchDetail(place, segment, BATCH)
    t.ok(detail.isSound)
    t.equal(detail.length, BATCH)
    assertMatch(t, detail.index, {
      offsets: [{ offset: segment + 1, position: BATCH }],
      transactions: [],
    })
    const { offset, length } = detail.parts.at(-1)!
    t.equal(offset + length, BATCH, 'annotations cover the whole batch')
  }
})

t.test('reports the position of corruption in a segment', async (t) => {
  const { disk, place } = await tenBatches(t)
  const file = disk.open('/data/orders-0/00000000000000000004.log')
  await new Promise((resolve) => file.write([Buffer.of(0x7f)], 2 * BATCH + 8, resolve))
  await new Promise((resolve) => file.write([Buffer.of(1)], BATCH + 100, resolve))
  const { batches, broken } = batchPage(place, 4, 0)
  t.equal(batches.length, 2)
  t.match(broken, {
    position: 2 * BATCH,
    reason: /^the batch size is \d+ bytes, but only \d+ remain$/,
  })
  t.equal(batchDetail(place, 4, 0).isSound, true)
  t.equal(batchDetail(place, 4, BATCH).isSound, false, 'the CRC does not match')
  const detail = batchDetail(place, 4, 2 * BATCH)
  t.equal(detail.isSound, false)
  t.ok(detail.parts.some(({ type }) => type === 'malformed'))
})

t.test('predicts retention and compaction for each segment', async (t) => {
  const outlooks = async (changes: Partial<LogConfig>, nowMs = START_MS) => {
    const { place } = await tenBatches(t, changes)
    return logDetail(place, nowMs).segments.map(({ outlook }) => outlook!)
  }
  const day = 86_400_000
  const byTime = await outlooks({ retentionMs: day })
  assertMatch(t, byTime, [{ fate: 'deleted', atMs: START_MS + 3 + day }, {}, { fate: 'stays' }])
  const later = await outlooks({ retentionMs: day }, START_MS + day + 5)
  t.match(later[0], {
    fate: 'deleted',
    reason: /^at the next retention check: .* older than retention.ms/,
  })
  t.match(later[1], { fate: 'deleted', atMs: START_MS + 7 + day })
  const bySize = await outlooks({ retentionMs: -1, retentionBytes: 7 * BATCH })
  t.match(bySize[0], { reason: `when the log has grown by ${BATCH} bytes (retention.bytes)` })
  const compacted = await outlooks({ delete: false, compact: true })
  t.match(compacted[0], {
    fate: 'compacted',
    reason: /in the next cleaner run: the dirty ratio is 100%,/,
  })
  t.match(compacted[2], { fate: 'stays' })
  assertMatch(t, await outlooks({ delete: false }), [
    { reason: 'cleanup.policy does not include delete' },
    {},
    {},
  ])
})
