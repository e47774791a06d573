import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { runToolInSharedJvm } from './shared-jvm.ts'

const LOG_FILES = /\.log$/
const INDEX_FILES = /\.(index|timeindex)$/
/** Producer snapshots and transaction indexes. */
const OTHER_FILES = /\.(snapshot|txnindex)$/
const METADATA_SNAPSHOTS = /__cluster_metadata-0\/\d+-\d+\.checkpoint$/
/** The logs whose records the tool can decode. */
const DECODERS = [
  { directory: /__cluster_metadata-0\/[^/]+$/, flag: '--cluster-metadata-decoder' },
  { directory: /__consumer_offsets-\d+\/[^/]+$/, flag: '--offsets-decoder' },
  { directory: /__transaction_state-\d+\/[^/]+$/, flag: '--transaction-log-decoder' },
]
const GAP = /^ *-?\d+ is followed by \d+$/
/** The output lines that indicate a corrupt log. Record values may add arbitrary lines between them. */
const LOG_PROBLEMS = [
  /^baseOffset: .*isvalid: false/,
  /^Non-consecutive offsets in /,
  GAP,
  /^Found \d+ invalid bytes at the end of /,
  /^\| offset: .*? (key|payload): (Error at (offset )?|Unknown record type )\d+/,
  /^Exception in thread /,
  /^dump-log exited with /,
]
/** The output lines for valid indexes and snapshots. */
const VALID_LINES = [
  /^Dumping /,
  / passed sanity check\.$/,
  / is empty\.$/,
  /^producerId: /,
  /^version: \d+ producerId: /,
  /^\s*$/,
]
/** The tool reports a false gap if a segment does not start at offset 0. */
const FALSE_GAP = /^ *-1 is followed by \d+$/
const GAPS_HEADING = /^Non-consecutive offsets in /

/** The result of running Apache Kafka's `dump-log` on a data directory. */
export interface LogDump {
  /** The lines that indicate a problem. Empty if all files are valid. */
  readonly problems: readonly string[]
  /** The totals over all logs. */
  readonly batches: number
  readonly records: number
}

export interface DumpOptions {
  /** Topics in whose logs compaction has left gaps. */
  readonly compacted?: readonly string[]
}

/**
 * Runs `dump-log` on all logs, indexes and producer snapshots of a data directory that no broker has open. It
 * decompresses and verifies every batch, and looks up every index entry.
 */
export async function dumpDataDirectory(
  directory: string,
  { compacted = [] }: DumpOptions = {},
): Promise<LogDump> {
  const files = readdirSync(directory, { recursive: true, encoding: 'utf8' }).map((name) =>
    join(directory, name),
  )
  const logs = files.filter((file) => LOG_FILES.test(file) || METADATA_SNAPSHOTS.test(file))
  const indexes = files.filter((file) => INDEX_FILES.test(file))
  const state = files.filter((file) => OTHER_FILES.test(file))
  const dump: string[] = []
  for (const { directory, flag } of [...DECODERS, { directory: /./, flag: '--print-data-log' }]) {
    const decodable = logs.filter((file) => directory.test(file))
    for (const file of decodable) logs.splice(logs.indexOf(file), 1)
    dump.push(...(await dumpLog(decodable, '--deep-iteration', flag)))
  }
  const others = [
    ...(await dumpLog(indexes, '--index-sanity-check')),
    ...(await dumpLog(indexes, '--verify-index-only')),
    ...(await dumpLog(state)),
  ]
  return {
    problems: [
      ...problemsOfLogs(dump, compacted),
      ...others.filter((line) => !VALID_LINES.some((pattern) => pattern.test(line))),
    ],
    batches: dump.filter((line) => line.startsWith('baseOffset: ')).length,
    records: dump.filter((line) => line.startsWith('| ')).length,
  }
}

/** Returns the lines that `dump-log` prints for the files, including errors. */
export async function dumpLog(files: readonly string[], ...flags: string[]): Promise<string[]> {
  if (files.length === 0) return []
  const result = await runToolInSharedJvm('dump-log', ['--files', files.join(','), ...flags])
  const lines = `${result.stdout}\n${result.stderr}`.split('\n')
  return result.code === 0 ? lines : [...lines, `dump-log exited with ${result.code}`]
}

function problemsOfLogs(lines: readonly string[], compacted: readonly string[]): string[] {
  let isCompacted = false
  return withoutFalseGaps(
    lines.filter((line) => {
      if (GAPS_HEADING.test(line)) isCompacted = compacted.some((topic) => namesTopic(line, topic))
      if (isCompacted && (GAPS_HEADING.test(line) || GAP.test(line))) return false
      return LOG_PROBLEMS.some((problem) => problem.test(line))
    }),
  )
}

const namesTopic = (line: string, topic: string): boolean =>
  /\/([^/]+)-\d+\/[^/]+$/.exec(line)?.[1] === topic

/** Removes the false gaps at segment starts. */
function withoutFalseGaps(problems: string[]): string[] {
  const gaps = problems.filter((line) => GAP.test(line))
  if (!gaps.every((line) => FALSE_GAP.test(line))) return problems
  return problems.filter((line) => !FALSE_GAP.test(line) && !GAPS_HEADING.test(line))
}
