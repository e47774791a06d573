import { METADATA_TOPIC } from '../../../protocol/metadata-topic.ts'
import { parseLogDirectoryName } from '../../../storage/file-names.ts'
import type { ContextOptions } from '../annotate/context.ts'
import type { ChunkReader } from './chunk-reader.ts'
import {
  type EntryLayout,
  entrySections,
  offsetIndex,
  timeIndex,
  transactionIndex,
} from './entries.ts'
import { logSections } from './log-file.ts'
import { producerSections } from './producer-file.ts'
import type { Section } from './section.ts'
import { epochLine, type LineNote, offsetLine, textSections } from './text-file.ts'

/** Facts derived from a file's path. */
interface NamedFile {
  /** The number in the file name. */
  readonly baseOffset: number
  /** The topic in the directory name. */
  readonly topic: string | undefined
}

/** A type of file in a broker's log directory. */
export interface FileKind {
  readonly names: RegExp
  readonly what: string
  readonly sections: (
    reader: ChunkReader,
    file: NamedFile,
    options: ContextOptions,
  ) => AsyncIterable<Section>
}

const log = (reader: ChunkReader, { topic }: NamedFile, options: ContextOptions) =>
  logSections(reader, topic, options)
const entries = (form: EntryLayout) => (reader: ChunkReader, file: NamedFile) =>
  entrySections(reader, form, file.baseOffset)
const text = (note?: LineNote) => (reader: ChunkReader) => textSections(reader, note)

/** Suffixes of files that are being deleted or replaced. */
const TEMPORARY_SUFFIX = String.raw`(?:\.(?:deleted|cleaned|swap))*$`

export const FILE_KINDS: readonly FileKind[] = [
  {
    names: new RegExp(String.raw`^\d{20}\.log${TEMPORARY_SUFFIX}`),
    what: 'a log segment: record batches',
    sections: log,
  },
  {
    names: new RegExp(String.raw`^\d{20}\.index${TEMPORARY_SUFFIX}`),
    what: "a segment's offset index: maps offsets to byte positions",
    sections: entries(offsetIndex),
  },
  {
    names: new RegExp(String.raw`^\d{20}\.timeindex${TEMPORARY_SUFFIX}`),
    what: "a segment's time index: maps timestamps to offsets",
    sections: entries(timeIndex),
  },
  {
    names: new RegExp(String.raw`^\d{20}\.txnindex${TEMPORARY_SUFFIX}`),
    what: "a segment's transaction index: aborted transactions",
    sections: entries(transactionIndex),
  },
  {
    names: new RegExp(String.raw`^\d{20}\.snapshot${TEMPORARY_SUFFIX}`),
    what: 'a producer state snapshot at the offset in its name, used to detect duplicates',
    sections: producerSections,
  },
  {
    names: /^(?:\d{20}-\d{10}|bootstrap)\.checkpoint(?:\.part)?$/,
    what: 'a cluster metadata snapshot: the records that make up the state',
    sections: (reader, _, options) => logSections(reader, METADATA_TOPIC, options),
  },
  {
    names: /^leader-epoch-checkpoint$/,
    what: 'the start offset of each leader epoch',
    sections: text(epochLine),
  },
  {
    names: /^replication-offset-checkpoint$/,
    what: 'the high watermark of each partition: the end of its committed records',
    sections: text(offsetLine),
  },
  {
    names: /^recovery-point-offset-checkpoint$/,
    what: 'the recovery point of each log: the offset up to which it is flushed to disk',
    sections: text(offsetLine),
  },
  {
    names: /^log-start-offset-checkpoint$/,
    what: 'the log start offsets that DeleteRecords has advanced',
    sections: text(offsetLine),
  },
  {
    names: /^cleaner-offset-checkpoint$/,
    what: 'the offset up to which each log is compacted',
    sections: text(offsetLine),
  },
  { names: /^partition\.metadata$/, what: 'the topic id of the partition', sections: text() },
  { names: /^meta\.properties$/, what: 'the cluster, node and directory ids', sections: text() },
  {
    names: /^quorum-state$/,
    what: "the node's Raft election state: epoch, leader and vote",
    sections: text(),
  },
  { names: /^\.kafka_cleanshutdown$/, what: 'the clean shutdown marker', sections: text() },
]

/** Identifies a broker file by its path. Returns undefined for other files. */
export function fileKind(path: string): (FileKind & NamedFile) | undefined {
  const [name = '', directory = ''] = path.split(/[\\/]/).reverse()
  const kind = FILE_KINDS.find(({ names }) => names.test(name))
  if (kind === undefined) return undefined
  const topic = parseLogDirectoryName(directory.replace(/\.[0-9a-f]{32}-\w+$/, ''))?.topic
  return { ...kind, baseOffset: Number.parseInt(name, 10) || 0, topic }
}
