import { join } from 'node:path'
import type { Benchmark, BenchmarkOptions } from '../support/benchmark.ts'
import { cpuSeconds } from '../support/process-stats.ts'
import { RegistryBroker } from '../support/registry-broker.ts'
import { avroRecord, jsonObject, protobufMessage } from '../support/registry-schemas.ts'
import { registryStart } from '../support/registry-start.ts'
import { checkFigure } from '../support/report.ts'

const REGISTRY = ['--no-console', '--schema-registry=0']
const FORMATS = { AVRO: avroRecord, JSON: jsonObject, PROTOBUF: protobufMessage }
const FIRST_ROUNDS = 5
const WRITERS = 100
const READERS = 8
const READS = 5_000
const MORE_READS = 40_000
const SUBJECTS = 10_000
/** Keeps the schema under Kafka's default 1 MiB message limit. */
const LARGE_FIELDS = 8500
const MAX_BODY_BYTES = 2 * 1024 * 1024

/** A table row: a name and its measurements. */
type Line = readonly [name: string, ...figures: number[]]

function table(head: readonly string[], lines: readonly Line[]): string {
  const rows = lines.map(([name, ...figures]) => {
    for (const figure of figures) checkFigure(name, figure)
    return [name, ...figures.map((each) => each.toFixed(each < 20 ? 1 : 0))]
  })
  return [head, ['---', ...head.slice(1).map(() => '---:')], ...rows]
    .map((cells) => `| ${cells.join(' | ')} |`)
    .join('\n')
}

const median = (values: readonly number[]): number =>
  [...values].sort((a, b) => a - b)[values.length >> 1]!

/** Calls `one` `count` times, with `workers` calls in flight. */
async function concurrently(
  workers: number,
  count: number,
  one: (n: number) => Promise<unknown>,
): Promise<void> {
  let next = 0
  const work = async () => {
    while (next < count) await one(next++)
  }
  await Promise.all(Array.from({ length: workers }, work))
}

/** Returns the elapsed time and the broker's CPU time in ms. */
async function timed({ pid }: RegistryBroker, run: () => Promise<unknown>) {
  const startedMs = performance.now()
  const cpuBefore = cpuSeconds(pid)
  await run()
  return { ms: performance.now() - startedMs, cpuMs: 1000 * (cpuSeconds(pid) - cpuBefore) }
}

/** Registers a schema of each format on a freshly started broker. */
async function firstSchemas(count: number): Promise<readonly Line[]> {
  const lines: Line[] = []
  for (const [type, schema] of Object.entries(FORMATS)) {
    const rounds: { ms: number; cpuMs: number }[] = []
    for (let round = 0; round < count; round++) {
      const broker = await RegistryBroker.start(['--memory', ...REGISTRY])
      rounds.push(await timed(broker, () => broker.register('first', schema(5), type)))
      await broker.stop()
    }
    lines.push([
      `first schema: ${type}`,
      median(rounds.map(({ ms }) => ms)),
      median(rounds.map(({ cpuMs }) => cpuMs)),
    ])
  }
  return lines
}

/** Registers a growing number of versions in one subject with transitive compatibility checks. */
async function versions(broker: RegistryBroker, most: number): Promise<readonly Line[]> {
  await broker.call('PUT', '/config/grown', { compatibility: 'FULL_TRANSITIVE' })
  const lines: Line[] = []
  let from = 1
  for (const to of [10, 100, 1000].filter((each) => each <= most)) {
    // Only the last five are measured, so register the earlier ones without checks.
    await broker.call('PUT', '/config/grown', { compatibility: 'NONE' })
    for (; from <= to - 5; from++) await broker.register('grown', avroRecord(5, 'Grown', from))
    await broker.call('PUT', '/config/grown', { compatibility: 'FULL_TRANSITIVE' })
    const { ms, cpuMs } = await timed(broker, async () => {
      for (; from <= to; from++) await broker.register('grown', avroRecord(5, 'Grown', from))
    })
    lines.push([
      `a version after ${to - 5} to ${to - 1} others, FULL_TRANSITIVE`,
      ms / 5,
      cpuMs / 5,
    ])
  }
  return lines
}

/** Runs workloads one by one and reports the longest event-loop pause of each. */
class Steps {
  readonly lines: Line[] = []
  broker: RegistryBroker

  constructor(broker: RegistryBroker) {
    this.broker = broker
  }

  async run(name: string, work: () => Promise<unknown>) {
    await this.broker.longestPause()
    const times = await timed(this.broker, work)
    const { pauseMs, cpuMs } = await this.broker.longestPause()
    console.log(`${name}: ${pauseMs.toFixed(1)} ms, ${cpuMs.toFixed(1)} ms CPU`)
    this.lines.push([name, pauseMs, cpuMs])
    return times
  }
}

async function largeSchemas(steps: Steps, fields: number): Promise<void> {
  const { broker } = steps
  for (const [type, schema] of Object.entries(FORMATS)) {
    const path = `/subjects/large-${type}/versions`
    const larger = { schema: schema(fields + 1), schemaType: type }
    const other = { schema: schema(fields / 2), schemaType: type }
    await steps.run(
      `${type}: ${fields} fields are registered, changed, compared and read`,
      async () => {
        await broker.register(`large-${type}`, schema(fields), type)
        await broker.call('POST', path, larger)
        await broker.call('POST', `/compatibility${path}?verbose=true`, other)
        await broker.get(`${path}/latest`)
      },
    )
  }
  const nested = '{"type":"array","items":'
  const bodies: Readonly<Record<string, string>> = {
    'long string': JSON.stringify({ type: 'string', doc: 'x'.repeat(MAX_BODY_BYTES - 100) }),
    'empty arrays': `[${'[],'.repeat(MAX_BODY_BYTES / 3 - 100)}0]`,
    'nested arrays': nested.repeat(MAX_BODY_BYTES / nested.length / 2),
  }
  for (const [name, schema] of Object.entries(bodies)) {
    const body = `{"schema":${JSON.stringify(schema)}}`.slice(0, MAX_BODY_BYTES)
    await steps.run(`2 MiB body: ${name}`, () => broker.call('POST', '/subjects/x/versions', body))
  }
}

async function manySubjects(steps: Steps, { amount }: BenchmarkOptions): Promise<readonly Line[]> {
  const subjects = amount(SUBJECTS, 20)
  const reads = amount(READS, 20)
  const { broker } = steps
  const lines: Line[] = []
  for (let from = 0; from < subjects; from += subjects / 10) {
    const times = await steps.run(`${WRITERS} writers, ${from} existing subjects`, () =>
      concurrently(WRITERS, subjects / 10, (n) =>
        broker.register(`orders-${from + n}`, avroRecord(5, `Order${from + n}`)),
      ),
    )
    lines.push([`register a schema, ${from} existing subjects`, ...perOne(times, subjects / 10)])
  }
  for (const path of ['/subjects', '/schemas', '/contexts']) {
    await steps.run(`GET ${path} of ${subjects} subjects`, () => broker.get(path))
  }
  const byId = (n: number) => broker.get(`/schemas/ids/${1 + (n % subjects)}`)
  const times = await steps.run(`${READERS} readers by id`, () =>
    concurrently(READERS, reads, byId),
  )
  // Measure again after V8 has optimized the hot path.
  const more = amount(MORE_READS, 20)
  const threadMs = broker.threadMs
  await concurrently(READERS, more, byId)
  const perSecond = (1000 * more) / (broker.threadMs - threadMs)
  console.log(`by id: ${Math.round(perSecond)} schemas per second of main-thread CPU time`)
  return [lines[0]!, lines.at(-1)!, ['get a schema by id', ...perOne(times, reads)]]
}

const perOne = ({ ms, cpuMs }: { ms: number; cpuMs: number }, count: number) => [
  ms / count,
  cpuMs / count,
]

/** Measures the schema registry's cost and the event-loop pauses it causes in the broker's process. */
export const schemaRegistry: Benchmark = async (options) => {
  const { directory, amount } = options
  await registryStart(options)
  const first = await firstSchemas(amount(FIRST_ROUNDS, 1))
  const args = [...REGISTRY, '--data-dir', join(directory, 'data')]
  const steps = new Steps(await RegistryBroker.start(args, { isProbed: true }))
  try {
    await largeSchemas(steps, amount(LARGE_FIELDS, 10))
    const each = await manySubjects(steps, options)
    const grown = await versions(steps.broker, amount(1000, 10))
    await steps.broker.stop()
    steps.broker = await RegistryBroker.start(args, { isProbed: true })
    const again = await steps.run('first request after a restart with all subjects', () =>
      steps.broker.get('/schemas/ids/1'),
    )
    const start: Line = ['first response with all subjects in _schemas', again.ms, again.cpuMs]
    console.log(table(['', 'ms', 'ms CPU'], [...first, ...each, ...grown, start]))
    console.log(table(['longest event-loop pause', 'ms', 'ms CPU'], steps.lines))
  } finally {
    await steps.broker.stop()
  }
}
