// Orders the records of a replay by time. An export lists one partition after another, and a table can have any order.

import type { RecordSource, SourceRecord } from '../read/record-source.ts'
import type { ExportedSchema } from '../schemas/exported-schemas.ts'
import { MAX_BATCH_BYTES } from '../write/partitioning.ts'
import { sizeBound } from '../write/produce-records.ts'
import type { RecordSpool, SpooledBlock } from '../write/record-spool.ts'

/** One block of each run is in memory. */
const BLOCK_BYTES = 16 * 1024
/** The size of the records that are sorted in memory. */
const SORTED_BYTES = 4 * 1024 * 1024

/**
 * Merges the partitions by timestamp, each in its own order. A source is unchanged if its first record lacks
 * a partition or a timestamp. Otherwise, it is read only once.
 */
export function mergedByTime(source: RecordSource, spool: RecordSpool): RecordSource {
  let spooling: Promise<SpooledRuns | undefined> | undefined
  return async function* () {
    spooling ??= spoolPartitions(source, spool)
    const input = await spooling
    yield* input === undefined ? source() : merge(input, spool)
  }
}

/** Sorts all records by timestamp. Equal ones keep their order. The source is read only once. */
export function sortedByTime(source: RecordSource, spool: RecordSpool): RecordSource {
  let spooling: Promise<SpooledRuns> | undefined
  return async function* () {
    spooling ??= spoolSorted(source, spool)
    yield* merge(await spooling, spool)
  }
}

interface Run {
  readonly blocks: SpooledBlock[]
  readonly pending: SourceRecord[]
  pendingBytes: number
}

/** Sequences of records that keep their order, and the facts about the file that the spool does not retain. */
class SpooledRuns {
  readonly runs = new Map<number | undefined, Run>()
  readonly schemas: ExportedSchema[] = []
  readonly warnings = new Set<string>()
  partitionCount: number | undefined
  avroSchema: string | undefined
  private readonly spool: RecordSpool

  constructor(spool: RecordSpool) {
    this.spool = spool
  }

  async add(id: number | undefined, row: SourceRecord): Promise<void> {
    this.schemas.push(...(row.schemas ?? []))
    for (const warning of row.warnings ?? []) this.warnings.add(warning)
    if (row.partitionCount) {
      this.partitionCount = Math.max(this.partitionCount ?? 0, row.partitionCount)
    }
    this.avroSchema ??= row.avroSchema
    const run = this.runs.get(id) ?? { blocks: [], pending: [], pendingBytes: 0 }
    this.runs.set(id, run)
    run.pending.push(row)
    run.pendingBytes += sizeBound(row.record)
    if (run.pendingBytes < BLOCK_BYTES) return
    run.blocks.push(await this.spool.add(run.pending.splice(0)))
    run.pendingBytes = 0
  }

  async flush(): Promise<this> {
    for (const { blocks, pending } of this.runs.values()) {
      if (pending.length > 0) blocks.push(await this.spool.add(pending.splice(0)))
    }
    return this
  }
}

async function spoolPartitions(
  source: RecordSource,
  spool: RecordSpool,
): Promise<SpooledRuns | undefined> {
  const input = new SpooledRuns(spool)
  for await (const chunk of source()) {
    for (const row of chunk) {
      const { partition, timestamp } = row.record
      if (input.runs.size === 0 && (partition === undefined || timestamp === undefined)) return
      await input.add(partition, row)
    }
  }
  return input.flush()
}

async function spoolSorted(source: RecordSource, spool: RecordSpool): Promise<SpooledRuns> {
  const input = new SpooledRuns(spool)
  const rows: SourceRecord[] = []
  let bytes = 0
  const addRun = async (): Promise<void> => {
    const id = input.runs.size
    rows.sort((a, b) => a.record.timestamp! - b.record.timestamp!)
    for (const row of rows.splice(0)) await input.add(id, row)
    bytes = 0
  }
  for await (const chunk of source()) {
    for (const row of chunk) {
      if (row.record.timestamp === undefined) {
        throw new TypeError(`${row.at} has no timestamp to sort by: add --timestamp-field FIELD`)
      }
      rows.push(row)
      bytes += sizeBound(row.record)
      if (bytes >= SORTED_BYTES) await addRun()
    }
  }
  await addRun()
  return input.flush()
}

/** The position in a run. */
interface Cursor {
  readonly blocks: readonly SpooledBlock[]
  block: number
  /** The block's remaining records, last first. */
  rows: SourceRecord[]
}

async function* merge(input: SpooledRuns, spool: RecordSpool): AsyncGenerator<SourceRecord[]> {
  const { runs, schemas, partitionCount, avroSchema } = input
  const facts = { schemas, partitionCount, warnings: [...input.warnings] }
  const read = async (block: SpooledBlock) => (await spool.read(block)).reverse()
  const cursors: Cursor[] = []
  for (const { blocks } of runs.values())
    cursors.push({ blocks, block: 0, rows: await read(blocks[0]!) })
  const chunk: SourceRecord[] = []
  let bytes = 0
  for (let isFirst = true; cursors.length > 0; isFirst = false) {
    const cursor = cursors.reduce((best, each) => (nextTime(each) < nextTime(best) ? each : best))
    const row = cursor.rows.pop()!
    chunk.push({ ...row, ...(isFirst && facts), ...(avroSchema && { avroSchema }) })
    if (cursor.rows.length === 0) {
      const block = cursor.blocks[++cursor.block]
      if (block === undefined) cursors.splice(cursors.indexOf(cursor), 1)
      else cursor.rows = await read(block)
    }
    bytes += sizeBound(row.record)
    if (bytes < MAX_BATCH_BYTES) continue
    yield chunk.splice(0)
    bytes = 0
  }
  yield chunk
}

const nextTime = ({ rows }: Cursor): number => rows[rows.length - 1]!.record.timestamp ?? -1
