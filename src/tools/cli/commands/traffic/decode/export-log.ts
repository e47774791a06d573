import { basename, join, resolve } from 'node:path'
import { fileChunks } from '../../../../../env/disk/host-files.ts'
import { NodeDisk } from '../../../../../env/disk/node-disk.ts'
import {
  batchSize,
  ControlRecordType,
  controlRecordType,
  HEADER_SIZE,
  isChecksumValid,
  isControl,
  isTransactional,
  lastOffset,
  producerId,
  recordsCount,
  recordsOf,
} from '../../../../../protocol/records/index.ts'
import { LOG_SUFFIX, offsetOfFile } from '../../../../../storage/file-names.ts'
import { ChunkReader } from '../../../../capture/decode/chunk-reader.ts'
import { exportedLine } from '../../../../record-io/display/export-lines.ts'
import { UsageError } from '../../../parsing/usage.ts'
import { escapeJson, flushStdout, printWarning } from '../../../terminal/terminal.ts'

const LOG_DIRECTORY_NAME = /-(\d+)(\.[^.]+-(stray|future|delete))?$/
const MAX_BATCH_BYTES = 256 * 1024 * 1024

/**
 * Prints the records in a partition's directory as `samsa export` does. Transactions are included only if the
 * directory has their commit marker. A damaged log prints nothing.
 *
 * @throws UsageError if the path is not a partition's directory; Error if a batch is damaged
 */
export async function exportLog(directory: string, print: (line: string) => void): Promise<void> {
  const index = LOG_DIRECTORY_NAME.exec(basename(resolve(directory)))?.[1]
  const segments = listSegments(directory)
  if (index === undefined || segments.length === 0) {
    throw new UsageError(
      `--export: ${directory} is not a partition's directory, such as orders-0 or orders-0.ID-stray`,
    )
  }
  const partition = Number(index)
  const uncommitted = await findUncommittedBatches(segments)
  let omitted = 0
  for await (const batch of readBatches(segments)) {
    if (uncommitted.has(lastOffset(batch, 0))) omitted += recordsCount(batch, 0)
    else if (!isControl(batch, 0)) {
      for (const record of recordsOf(batch, 0)) {
        print(escapeJson(exportedLine({ partition, batch, at: 0, record }).line))
      }
      await flushStdout()
    }
  }
  if (omitted > 0) {
    printWarning(
      `Records omitted because their transactions have no commit marker in ${directory}: ${omitted}`,
    )
  }
}

function listSegments(directory: string): string[] {
  return (new NodeDisk().list(directory) ?? [])
    .filter(({ name }) => name.endsWith(LOG_SUFFIX) && offsetOfFile(name) !== undefined)
    .map(({ name }) => join(directory, name))
    .sort()
}

/** Returns the last offset of each batch in an aborted or open transaction. */
async function findUncommittedBatches(segments: readonly string[]): Promise<Set<number>> {
  const aborted: number[][] = []
  const openByProducer = new Map<number, number[]>()
  for await (const batch of readBatches(segments)) {
    if (!isTransactional(batch, 0)) continue
    const producer = producerId(batch, 0)
    const offsets = openByProducer.get(producer) ?? []
    if (isControl(batch, 0)) {
      if (!isCommitMarker(batch)) aborted.push(offsets)
      openByProducer.delete(producer)
    } else {
      offsets.push(lastOffset(batch, 0))
      openByProducer.set(producer, offsets)
    }
  }
  return new Set([...aborted, ...openByProducer.values()].flat())
}

function isCommitMarker(batch: Buffer): boolean {
  const [marker] = recordsOf(batch, 0)
  return marker !== undefined && controlRecordType(marker.key) === ControlRecordType.COMMIT
}

async function* readBatches(segments: readonly string[]): AsyncGenerator<Buffer> {
  for (const path of segments) {
    const reader = new ChunkReader(fileChunks(path))
    while ((await reader.peek(1)).length > 0) {
      const { position } = reader
      const batch = await readBatch(reader)
      if (batch === undefined) {
        throw new Error(
          `${path} has a damaged batch at byte ${position}. Run samsa decode without --export to see it.`,
        )
      }
      yield batch
    }
  }
}

async function readBatch(reader: ChunkReader): Promise<Buffer | undefined> {
  const header = await reader.peek(HEADER_SIZE)
  if (header.length < HEADER_SIZE) return undefined
  const size = batchSize(header, 0)
  if (size < HEADER_SIZE || size > MAX_BATCH_BYTES) return undefined
  const batch = await reader.take(size)
  return batch.length === size && isChecksumValid(batch, 0) ? batch : undefined
}
