// An export lists one partition after another, so a replay must reorder its records.

import type { RecordSource, SourceRecord } from '../read/record-source.js'
import type { ExportedSchema } from '../schemas/exported-schemas.js'
import { MAX_BATCH_BYTES, sizeBound } from '../write/produce-records.js'
import type { RecordSpool, SpooledBlock } from './record-spool.js'

/** One block of each partition is in memory. */
const BLOCK_BYTES = 16 * 1024

type FileFacts = Pick<SourceRecord, 'schemas' | 'partitionCount' | 'warnings'>

interface SpooledInput {
  readonly partitions: readonly (readonly SpooledBlock[])[]
  readonly facts: FileFacts
}

/**
 * Merges the partitions by timestamp, each in its own order. A source is unchanged if its first record lacks
 * a partition or a timestamp. Otherwise, it is read only once.
 */
export function mergedByTime(source: RecordSource, spool: RecordSpool): RecordSource {
  let spooling: Promise<SpooledInput | undefined> | undefined
  return async function* () {
    spooling ??= spoolPartitions(source, spool)
    const input = await spooling
    yield* input === undefined ? source() : merge(input, spool)
  }
}

interface PartitionBlocks {
  readonly blocks: SpooledBlock[]
  readonly pending: SourceRecord[]
  pendingBytes: number
}

async function spoolPartitions(
  source: RecordSource,
  spool: RecordSpool,
): Promise<SpooledInput | undefined> {
  const partitions = new Map<number | undefined, PartitionBlocks>()
  const schemas: ExportedSchema[] = []
  const warnings = new Set<string>()
  let partitionCount: number | undefined
  for await (const chunk of source()) {
    for (const row of chunk) {
      const { partition, timestamp } = row.record
      if (partitions.size === 0 && (partition === undefined || timestamp === undefined)) return
      schemas.push(...(row.schemas ?? []))
      for (const warning of row.warnings ?? []) warnings.add(warning)
      if (row.partitionCount) partitionCount = Math.max(partitionCount ?? 0, row.partitionCount)
      const own = partitions.get(partition) ?? { blocks: [], pending: [], pendingBytes: 0 }
      partitions.set(partition, own)
      own.pending.push(row)
      own.pendingBytes += sizeBound(row.record)
      if (own.pendingBytes < BLOCK_BYTES) continue
      own.blocks.push(await spool.add(own.pending.splice(0)))
      own.pendingBytes = 0
    }
  }
  for (const { blocks, pending } of partitions.values()) {
    if (pending.length > 0) blocks.push(await spool.add(pending))
  }
  return {
    partitions: [...partitions.values()].map(({ blocks }) => blocks),
    facts: { schemas, partitionCount, warnings: [...warnings] },
  }
}

/** The position in a partition. */
interface Cursor {
  readonly blocks: readonly SpooledBlock[]
  block: number
  /** The block's remaining records, last first. */
  rows: SourceRecord[]
}

async function* merge(
  { partitions, facts }: SpooledInput,
  spool: RecordSpool,
): AsyncGenerator<SourceRecord[]> {
  const read = async (block: SpooledBlock) => (await spool.read(block)).reverse()
  const cursors: Cursor[] = []
  for (const blocks of partitions) cursors.push({ blocks, block: 0, rows: await read(blocks[0]!) })
  const chunk: SourceRecord[] = []
  let bytes = 0
  for (let isFirst = true; cursors.length > 0; isFirst = false) {
    const cursor = cursors.reduce((best, each) => (nextTime(each) < nextTime(best) ? each : best))
    const row = cursor.rows.pop()!
    chunk.push(isFirst ? { ...row, ...facts } : row)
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
