import type { Scenario } from './crash-points.ts'
import { type LogGuarantee, type LogWriter, logScenario } from './log-scenario.ts'
import { MAINTENANCE_MS } from './machine.ts'

const SEGMENT_BYTES = 330

function idempotent(baseSequence: number, producerId = 7) {
  return { producerId, producerEpoch: 0, baseSequence }
}

const appending = logScenario({
  name: 'append',
  runWorkload: async (writer) => {
    writer.add(1)
    await writer.flush()
    writer.add(2, 1, idempotent(0))
    writer.add(1, 1, { ...idempotent(0, 8), transactional: true })
    await writer.waitForWrites()
    writer.add(1, 1, idempotent(2))
    writer.endTransaction('ABORT', 8, 1)
    await writer.flush()
    writer.add(1, 2, { ...idempotent(1, 8), transactional: true })
    writer.add(2, 2, idempotent(3))
    await writer.waitForWrites()
    writer.endTransaction('COMMIT', 8, 2)
    await writer.waitForWrites()
  },
})

const rolling = logScenario({
  name: 'roll, with producer snapshots',
  config: { segmentBytes: SEGMENT_BYTES },
  runWorkload: async (writer) => {
    for (let round = 0; round < 4; round++) {
      writer.add(1, round, idempotent(round))
      writer.add(1, round, { ...idempotent(round, 8), transactional: true })
      if (round % 2 === 1) writer.endTransaction('ABORT', 8, round)
      await writer.waitForWrites()
      writer.add(1, round)
      if (round === 1) await writer.flush()
      await writer.waitForWrites()
    }
    await writer.machine.wait(10)
  },
})

export const truncating = logScenario({
  name: 'truncation',
  config: { segmentBytes: SEGMENT_BYTES },
  runWorkload: async (writer) => {
    for (let i = 0; i < 8; i++) {
      writer.add(1, i >> 1, idempotent(i))
      await writer.waitForWrites()
    }
    await writer.flush()
    await truncate(writer, 3)
    for (let i = 0; i < 3; i++) writer.add(1, 6, idempotent(3 + i))
    await writer.waitForWrites()
    await writer.flush()
    await truncate(writer, 5)
    writer.add(1, 7, idempotent(5))
    await writer.waitForWrites()
  },
})

/** Truncates the log. Until the next flush, a crash may restore some or all of the old tail. */
async function truncate(writer: LogWriter, offset: number): Promise<void> {
  const { machine, log, history, guarantee } = writer
  writer.history = history.slice(0, offset)
  guarantee({ durable: offset, histories: [history, writer.history] })
  await machine.finish(
    new Promise<void>((resolve, reject) => {
      log.truncateTo(offset, (error) => (error === null ? resolve() : reject(error)))
    }),
  )
}

/** Advances the log start offset, deletes segments, and restarts after clean shutdowns. */
const checkpointing = logScenario({
  name: 'checkpoints and a clean shutdown',
  config: { segmentBytes: SEGMENT_BYTES },
  runWorkload: async (writer) => {
    const { machine, history } = writer
    const durable = 7
    // If several segments are created in one event-loop iteration, a crash may lose the first ones.
    writer.guarantee({ durable: 0, histories: [history], startOffsets: [0, 3, 6] })
    for (let i = 0; i < durable; i++) writer.add(1)
    await writer.flush()
    await machine.wait(MAINTENANCE_MS)
    const { log } = writer
    writer.guarantee({ durable, histories: [history], startOffsets: [0, 3, 4] })
    log.updateHighWatermark(log.logEndOffset)
    log.advanceLogStartOffset(4)
    log.deleteOldSegments()
    await machine.wait(MAINTENANCE_MS + 100)
    writer.guarantee({ durable, histories: [history], startOffsets: [4] })
    writer.add(2)
    await writer.waitForWrites()
    await machine.finish(writer.manager.close())
    writer.guarantee({ durable: history.length, histories: [history], startOffsets: [4] })
    const stopped = history.length
    await writer.boot()
    writer.add(2)
    await writer.waitForWrites()
    writer.guarantee({ durable: stopped, histories: [history], startOffsets: [4] })
    await machine.finish(writer.manager.close())
    const all = { durable: history.length, histories: [history] }
    writer.guarantee({ ...all, startOffsets: [4] })
    await writer.boot()
    writer.guarantee({ ...all, startOffsets: [4, 6] })
    writer.log.updateHighWatermark(history.length)
    // Offset 6 starts a segment. Once earlier ones are deleted, only its file name records this.
    writer.log.advanceLogStartOffset(6)
    writer.log.deleteOldSegments()
    await machine.finish(writer.manager.close())
    writer.guarantee({ ...all, startOffsets: [6] })
  },
})

/** Covers the files that are trusted after a clean shutdown: indexes and producer snapshots. */
const stopping = logScenario({
  name: 'clean shutdowns, with transactions',
  config: { segmentBytes: SEGMENT_BYTES },
  runWorkload: async (writer) => {
    const { machine, history } = writer
    // If several segments are created in one event-loop iteration, a crash may lose the first ones.
    writer.guarantee({ durable: 0, histories: [history], startOffsets: [0, 3] })
    for (let round = 0; round < 3; round++) {
      if (round > 0) await writer.boot()
      for (let i = 0; i < 2; i++) {
        writer.add(1, round, idempotent(2 * round + i))
        writer.add(1, round, { ...idempotent(2 * round + i, 8), transactional: true })
        writer.endTransaction('ABORT', 8, round)
        await writer.waitForWrites()
      }
      await machine.finish(writer.manager.close())
      writer.guarantee({ durable: history.length, histories: [history] })
    }
  },
})

export const logScenarios: readonly Scenario<LogGuarantee>[] = [
  appending,
  rolling,
  truncating,
  checkpointing,
  stopping,
]
