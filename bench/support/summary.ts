import { spawnSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { cpus, loadavg, totalmem, type } from 'node:os'
import { EMPTY_PROGRAM } from '../benchmarks/commands.ts'
import { APACHE_KAFKA } from './brokers.ts'
import { congestionControl } from './pacing.ts'
import {
  type PageBenchmark,
  PERFORMANCE_PAGE,
  replaceTables,
  updateObstacle,
} from './performance-page.ts'
import type { TableOptions } from './report.ts'

/** The parts of each table that the performance page shows. */
export const SUMMARY: Readonly<Record<string, TableOptions>> = {
  start: { peers: [APACHE_KAFKA] },
  first: { rows: /ms$/ },
  commands: { peers: [EMPTY_PROGRAM] },
  defaults: { peers: [] },
  test: { peers: ['kfake'], rows: /^(first test|later tests),/ },
  isolated: { rows: /further|concurrent/ },
  data: {},
  throughput: {
    peers: [APACHE_KAFKA],
    rows: /MB\/s$|^(produce 16 KB:|1 MB fetches|single records)/,
  },
  groups: { rows: /until stable, ms$|resident/ },
} satisfies Record<PageBenchmark, TableOptions>

const readJson = (path: string) => JSON.parse(readFileSync(path, 'utf8'))

/** Describes the versions, the date, the machine and its current load. */
export function describeConditions(): string {
  const java = spawnSync('java', ['-version'], { encoding: 'utf8' }).stderr?.match(/"(.+)"/)?.[1]
  const facts = [
    `samsa ${readJson('package.json').version}`,
    `Apache Kafka ${readJson('test/support/apache-kafka/releases.json').latest}`,
    `Node ${process.versions.node}`,
    ...(java === undefined ? [] : [`Java ${java}`]),
    new Date().toISOString().slice(0, 10),
    type(),
    `${cpus().length} × ${cpus()[0]?.model}`,
    `${Math.round(totalmem() / 2 ** 30)} GB of memory`,
    `TCP congestion control ${congestionControl()}`,
    `load average ${loadavg()[0]!.toFixed(1)} at the start`,
  ]
  return facts.join(', ')
}

/** Writes a summary to the performance page unless it has an {@link updateObstacle}, and describes the outcome. */
export function updatePage(
  names: readonly string[],
  tables: ReadonlyMap<string, string>,
  conditions: string,
  overrides: readonly string[],
): string {
  const obstacle = updateObstacle(overrides, names, tables)
  if (obstacle !== undefined) return `${PERFORMANCE_PAGE} is unchanged, because ${obstacle}.`
  const page = readFileSync(PERFORMANCE_PAGE, 'utf8')
  writeFileSync(PERFORMANCE_PAGE, replaceTables(page, tables, conditions))
  return `Updated ${PERFORMANCE_PAGE}. Check its text, and the README's figures with: npm test -- docs/performance`
}
