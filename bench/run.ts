// Usage: npm run bench [-- NAME] [--only PART] [--rounds N] [--seconds S] [--gigabytes G] [--earlier DIST]
//
// Compares samsa with the latest supported Apache Kafka and, with --earlier, with the dist folder of another samsa build.
// NAME is one of the benchmarks below (default: traffic), or `summary` for all of docs/performance.md.
// A summary without options or failures writes its tables to that page. `summary NAME...` selects tables.
// PART depends on the benchmark:
// - groups: classic, consumer, streams, large-consumer or large-streams
// - loop: recompression, compaction, deletion, segments, partitions, group or floor
// - defaults: kafkajs, kafka-go, sarama, java, streams, librdkafka, second-member or restart
// - diagnosis: half (of the topics and groups), double (the partitions), live or lagging
// - idle: replication or consumer
// - codecs: the producer's codec, such as zstd
// - first: ESM, CommonJS, Jest or Vitest
// - growth: a regular expression for the rows, such as "^console .*by groups"
// - produce: a prefix of the load's name, such as "16 KB"
//
// --executable PATH adds a single executable to the single-broker benchmarks. --samsa-only omits all other brokers.
// --unpaced runs in a network namespace with reno if the TCP congestion control is BBR. A summary always does.
//
// npm run bench -- --smoke [NAME] checks that one or all benchmarks work, with samsa alone and minimal load.

import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import {
  installApacheKafka,
  missingForApacheKafka,
} from '../test/support/apache-kafka/apache-kafka.ts'
import { backlog } from './benchmarks/backlog.ts'
import { realClients } from './benchmarks/clients.ts'
import { cluster } from './benchmarks/cluster.ts'
import { codecs } from './benchmarks/codecs.ts'
import { shortCommands } from './benchmarks/commands.ts'
import { compaction } from './benchmarks/compaction.ts'
import { openConsole } from './benchmarks/console.ts'
import { consoleSearch } from './benchmarks/console-search.ts'
import { cores } from './benchmarks/cores.ts'
import { dataCommands } from './benchmarks/data.ts'
import { defaultClients } from './benchmarks/defaults.ts'
import { diagnosis } from './benchmarks/diagnosis.ts'
import { embedding } from './benchmarks/embed.ts'
import { wrappedCommand } from './benchmarks/exec.ts'
import { shortSearch } from './benchmarks/explore.ts'
import { fetching } from './benchmarks/fetch.ts'
import { firstStart } from './benchmarks/first.ts'
import { groups } from './benchmarks/groups.ts'
import { growth } from './benchmarks/growth.ts'
import { idlePartitions } from './benchmarks/idle.ts'
import { isolated } from './benchmarks/isolated.ts'
import { largeLog } from './benchmarks/log.ts'
import { loop } from './benchmarks/loop.ts'
import { overview } from './benchmarks/overview.ts'
import { manyPartitions } from './benchmarks/partitions.ts'
import { produce } from './benchmarks/produce.ts'
import { schemaRegistry } from './benchmarks/registry.ts'
import { restart } from './benchmarks/restart.ts'
import { scale } from './benchmarks/scale.ts'
import { security } from './benchmarks/security.ts'
import { shares } from './benchmarks/shares.ts'
import { small } from './benchmarks/small.ts'
import { start } from './benchmarks/start.ts'
import { tapped } from './benchmarks/tap.ts'
import { typicalTest } from './benchmarks/test.ts'
import { throughput } from './benchmarks/throughput.ts'
import { traffic } from './benchmarks/traffic.ts'
import { transactions } from './benchmarks/transactions.ts'
import { validation } from './benchmarks/validation.ts'
import type { Benchmark } from './support/benchmark.ts'
import { buildsOf, EARLIER, EXECUTABLE, startersOf, tunedKafka } from './support/brokers.ts'
import { clusterStarters } from './support/clusters.ts'
import { downloadPackages } from './support/downloads.ts'
import { isPaced, runUnpaced, unpacedObstacle } from './support/pacing.ts'
import {
  checkMarkers,
  PAGE_BENCHMARKS,
  PAGE_SECTIONS,
  PERFORMANCE_PAGE,
} from './support/performance-page.ts'
import { Report } from './support/report.ts'
import { smoke } from './support/smoke.ts'
import { describeConditions, SUMMARY, updatePage } from './support/summary.ts'
import { benchmarkOf } from './support/workloads.ts'

type Benchmarks = Readonly<Record<string, Benchmark>>

const comparedWithKafka: Benchmarks = {
  throughput,
  overview: benchmarkOf(overview),
  start,
  restart,
  test: typicalTest,
  defaults: defaultClients,
  traffic,
  produce,
  small,
  transactions,
  fetch: benchmarkOf(fetching),
  backlog: benchmarkOf(backlog),
  idle: idlePartitions,
  clients: benchmarkOf(realClients),
  partitions: manyPartitions,
  scale,
  log: largeLog,
  compaction,
  groups,
  shares,
  cluster,
  codecs,
  security,
  tap: tapped,
  data: dataCommands,
}
const samsaOnly: Benchmarks = {
  loop,
  cores,
  console: openConsole,
  'console-search': consoleSearch,
  diagnosis,
  growth,
  first: firstStart,
  commands: shortCommands,
  embed: embedding,
  exec: wrappedCommand,
  explore: shortSearch,
  isolated,
  validation,
  registry: schemaRegistry,
}
const benchmarks: Benchmarks = { ...comparedWithKafka, ...samsaOnly }

const { values, positionals, tokens } = parseArgs({
  options: {
    rounds: { type: 'string', default: '5' },
    seconds: { type: 'string' },
    gigabytes: { type: 'string', default: '10' },
    earlier: { type: 'string' },
    executable: { type: 'string' },
    'samsa-only': { type: 'boolean', default: false },
    only: { type: 'string' },
    unpaced: { type: 'boolean', default: false },
    smoke: { type: 'boolean', default: false },
  },
  allowPositionals: true,
  tokens: true,
})
const givenOptions = tokens.flatMap((token) => (token.kind === 'option' ? [token.rawName] : []))
const [name = 'traffic', ...tableNames] = positionals
const isSummary = name === 'summary'
if (!isSummary && !Object.hasOwn(benchmarks, name)) {
  const known = ['summary', ...Object.keys(benchmarks)]
  console.error(`Unknown benchmark ${name}. Expected one of: ${known.join(', ')}.`)
  process.exit(2)
}
const unknownTable = tableNames.find((each) => !Object.hasOwn(SUMMARY, each))
if (isSummary && unknownTable !== undefined) {
  console.error(`Unknown table ${unknownTable}. Expected one of: ${PAGE_BENCHMARKS.join(', ')}.`)
  process.exit(2)
}
const names: readonly string[] = isSummary
  ? PAGE_BENCHMARKS.filter((each) => tableNames.length === 0 || tableNames.includes(each))
  : [name]
// Fails before the measurements instead of after them.
if (isSummary) checkMarkers(readFileSync(PERFORMANCE_PAGE, 'utf8'), PAGE_SECTIONS)
if (values.smoke) {
  const unsupported = givenOptions.filter((option) => !['--smoke', '--samsa-only'].includes(option))
  if (unsupported.length > 0) {
    console.error(
      `--smoke does not support ${unsupported.join(', ')}: it runs one build with minimal load.`,
    )
    process.exit(2)
  }
  const named = Object.fromEntries(names.map((each) => [each, benchmarks[each]!]))
  process.exit(await smoke(positionals.length > 0 ? named : benchmarks))
}
const conditions = describeConditions()
const withKafka = !values['samsa-only']
if (withKafka && names.some((each) => Object.hasOwn(comparedWithKafka, each))) {
  const missing = missingForApacheKafka()
  if (missing !== undefined) {
    console.error(`The benchmark compares with Apache Kafka, which needs ${missing}.`)
    process.exit(1)
  }
  installApacheKafka()
}
if ((isSummary || values.unpaced) && isPaced()) {
  const obstacle = unpacedObstacle()
  if (obstacle !== undefined) {
    console.error(obstacle)
    process.exit(1)
  }
  await downloadPackages(names)
  process.exit(runUnpaced(process.argv))
}

const builds = buildsOf(values.earlier, values.executable)
/** Apache Kafka is the last of the starters. */
const selected = <Each>(all: readonly Each[]): readonly Each[] =>
  withKafka ? all : all.slice(0, -1)

async function run(benchmark: Benchmark): Promise<Report> {
  const directory = mkdtempSync(join(tmpdir(), 'samsa-bench-'))
  const report = new Report()
  try {
    await benchmark({
      directory,
      rounds: Number(values.rounds),
      seconds: Number(values.seconds ?? (isSummary ? 1 : 4)),
      gigabytes: Number(values.gigabytes),
      amount: (full) => full,
      report,
      builds,
      starters: selected(startersOf(builds)),
      ...(withKafka && { tunedKafka }),
      clusters: selected(clusterStarters(values.earlier)),
      ...(values.earlier !== undefined && { earlier: values.earlier }),
      ...(values.only !== undefined && { only: values.only }),
    })
    return report
  } finally {
    rmSync(directory, { recursive: true, force: true })
  }
}

/** Returns a warning for each requested build that a benchmark has not measured. */
function warningsOf(benchmark: string, report: Report): string[] {
  return Object.entries({ '--earlier': EARLIER, '--executable': EXECUTABLE })
    .filter(([option, build]) => givenOptions.includes(option) && !report.has(build))
    .map(
      ([option]) =>
        `Warning: ${benchmark} does not support ${option}, so its table omits that build.`,
    )
}

const sections: string[] = []
const tables = new Map<string, string>()
for (const each of names) {
  try {
    const report = await run(benchmarks[each]!)
    const table = report.table(isSummary ? SUMMARY[each] : {})
    tables.set(each, table)
    sections.push(`## ${each}`, table, ...warningsOf(each, report))
  } catch (error) {
    console.error(error)
    sections.push(`## ${each}`, `Failed: ${(error as Error).message}`)
    process.exitCode = 1
  }
}
console.log(['', ...sections, conditions].join('\n\n'))
if (isSummary) {
  const variables = process.env.BENCH_DIST === undefined ? [] : ['BENCH_DIST']
  const overrides = [...givenOptions.filter((option) => option !== '--unpaced'), ...variables]
  console.log(`\n${updatePage(names, tables, conditions, overrides)}`)
}
// A failed benchmark can leave processes behind, which are killed on exit.
process.stdout.write('', () => process.exit())
