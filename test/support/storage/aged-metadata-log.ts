import fs from 'node:fs'
import { join } from 'node:path'
import { encodeRecord } from '../../../src/metadata/record.ts'
import { buildDataBatch, entryBatches } from '../../../src/raft/records.ts'
import { fileName, LOG_SUFFIX } from '../../../src/storage/file-names.ts'

const NO_OPS_PER_HOUR = 7200

/**
 * Appends the no-op records of some uptime to the metadata log of a stopped single node.
 *
 * @param segmentBytes fills whole segments of this size (default: extends the last segment)
 */
export function ageMetadataLog(logDir: string, hours: number, segmentBytes?: number): void {
  const directory = join(logDir, '__cluster_metadata-0')
  const names = fs.readdirSync(directory).filter((name) => name.endsWith(LOG_SUFFIX))
  const last = names.sort().at(-1)!
  const { epoch, endOffset } = entryBatches(fs.readFileSync(join(directory, last))).at(-1)!
  const noOp = encodeRecord({ type: 'NoOpRecord', version: 0, data: {} })
  const batch = buildDataBatch([noOp], { baseOffset: 0, epoch, timestampMs: Date.now() })
  const total = Math.round(hours * NO_OPS_PER_HOUR)
  const count = segmentBytes === undefined ? total : Math.ceil(segmentBytes / batch.length)
  const bytes = Buffer.alloc(count * batch.length, batch)
  for (let base = endOffset; base < endOffset + total; base += count) {
    // The checksum does not cover the base offset.
    for (let i = 0; i < count; i++) bytes.writeBigInt64BE(BigInt(base + i), i * batch.length)
    const name = segmentBytes === undefined ? last : fileName(base, LOG_SUFFIX)
    fs.appendFileSync(join(directory, name), bytes)
  }
}
