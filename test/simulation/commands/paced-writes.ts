// Runs `generate`, or an import with a pace, a loop or a limit, and checks its records, their times and its report.

import { assertInvariant } from '../../support/broken-invariant.ts'
import type { CommandCluster } from './cluster.ts'
import { type CommandProcess, INTERRUPTED, samsa } from './command-process.ts'
import { HARMLESS, OUTAGES, WRITE_FAULTS } from './disturbances.ts'
import { DisturbedRun, EXACT, REPORTED } from './disturbed-run.ts'
import { type LoggedRecord, ModelTopic, randomShape } from './model-topic.ts'
import { PARTIAL_FAULTS } from './partial-writes.ts'
import { adviceOf } from './writes.ts'

const PACED = 'a record leaves when it is due, and has its new time'
/** The time in ms by which a record of an undisturbed run may be late. */
const LATENCY_MS = 100
const FIRST_TIME_MS = 1_600_000_000_000

interface Expected {
  readonly id: number
  /** The time in ms after the first record. */
  readonly dueMs: number
  /** The same for its timestamp, with `--speed`. */
  readonly eventMs?: number
}

interface PacedInput {
  readonly args: readonly string[]
  readonly stdin?: string
  /** Returns the record at a position of the output. */
  readonly recordAt: (index: number) => Expected
  /** Infinite if only Ctrl-C ends the command. */
  readonly count: number
  readonly hasResumeToken?: boolean
  /** Whether the field `at` must equal the timestamp. */
  readonly hasTimeField: boolean
}

interface Event {
  readonly id: number
  readonly at: number
  readonly key: string | null
  readonly partition: number
}

/** Returns events in the order of their replay. Only an export has no late ones. */
function randomEvents({ cluster, topic }: DisturbedRun, isExport: boolean): Event[] {
  let time = FIRST_TIME_MS
  return Array.from({ length: 2 + cluster.random.int(40) }, (_, id) => {
    time += 1 + cluster.random.int(cluster.pick([10, 2000]))
    const isLate = id > 1 && !isExport && cluster.chance(0.2)
    const at = isLate ? time - cluster.random.int(5000) : time
    const partition = cluster.random.int(topic.shape.partitions)
    return { id, at, key: topic.nextRecord().key, partition }
  })
}

function speedRecords(events: readonly Event[], speed: number): PacedInput['recordAt'] {
  const offsets = events.map(({ at }) => at - events[0]!.at)
  const spanMs = Math.max(...offsets)
  const lapMs = spanMs + Math.ceil(spanMs / (events.length - 1))
  return (index) => {
    const id = index % events.length
    const startMs = lapMs * Math.floor(index / events.length)
    const dueMs = (startMs + Math.max(...offsets.slice(0, id + 1))) / speed
    return { id, dueMs, eventMs: (startMs + offsets[id]!) / speed }
  }
}

function replay(run: DisturbedRun): PacedInput {
  const { cluster } = run
  const isExport = cluster.chance(0.4)
  const events = randomEvents(run, isExport)
  const lines = isExport ? events.toSorted((a, b) => a.partition - b.partition) : events
  const rows = lines.map(({ id, at, key, partition }) =>
    isExport ? { partition, key, value: { id, at }, timestamp: at } : { id, at, name: key },
  )
  const isLoop = cluster.chance(0.4)
  const num = cluster.chance(0.5) ? 1 + cluster.random.int(80) : undefined
  const isEndless = isLoop && num === undefined
  const speed = cluster.pick([undefined, 1, isEndless ? undefined : cluster.pick([7.5, 1000])])
  const rate = cluster.pick([0.5, 20, isEndless ? 3 : 20_000])
  const hasTimeField = cluster.chance(0.5) || (isExport && speed === undefined)
  const args = [
    ...['import', 'target', '-'],
    ...(isExport ? [] : ['--key-field=name', ...(speed ? ['--timestamp-field=at'] : [])]),
    speed ? `--speed=${speed}` : `--rate=${rate}`,
    ...(hasTimeField ? ['--shift-field=at'] : []),
    ...(isLoop ? ['--loop'] : []),
    ...(num === undefined ? [] : [`--num=${num}`]),
  ]
  run.allowWarning(/^samsa: reading - as /)
  const isLate = ({ at }: Event, i: number): boolean =>
    events.slice(0, i).some((each) => each.at > at)
  if (speed && events.some(isLate)) run.allowWarning(/older than an earlier one/)
  return {
    args,
    stdin: rows.map((row) => `${JSON.stringify(row)}\n`).join(''),
    recordAt: speed
      ? speedRecords(events, speed)
      : (index) => ({ id: index % events.length, dueMs: (1000 * index) / rate }),
    count: Math.min(num ?? Number.POSITIVE_INFINITY, isLoop ? Infinity : events.length),
    hasResumeToken: !isLoop,
    hasTimeField,
  }
}

function generation(run: DisturbedRun): PacedInput {
  const { cluster, topic } = run
  const template = {
    id: '{{counter({"start":0})}}',
    at: '{{now("ms")}}',
    name: '{{person.firstName}}',
  }
  const num = cluster.chance(0.6) ? 1 + cluster.random.int(80) : undefined
  const rate = cluster.pick([undefined, 0.5, 20, num === undefined ? 3 : 20_000])
  run.allowWarning(/^samsa: generating values from the template/)
  return {
    args: [
      ...['generate', 'target', `--template=${JSON.stringify(template)}`, '--timestamp-field=at'],
      ...(topic.shape.hasKeys ? ['--key-field=name', `--keys=${1 + cluster.random.int(9)}`] : []),
      ...(cluster.chance(0.5) ? [`--random-seed=${cluster.random.int(100)}`] : []),
      ...(rate === undefined ? [] : [`--rate=${rate}`]),
      ...(num === undefined ? [] : [`--num=${num}`]),
    ],
    recordAt: (id) => ({ id, dueMs: rate === undefined ? 0 : (1000 * id) / rate }),
    count: num ?? (rate === undefined ? 10 : Number.POSITIVE_INFINITY),
    hasTimeField: true,
  }
}

export async function simulatePacedWrite(cluster: CommandCluster): Promise<string[]> {
  const target = new ModelTopic(cluster, 'target', randomShape(cluster))
  cluster.note(`target: ${JSON.stringify(target.shape)}`)
  await target.create()
  // Followers add the new partitions after their current fetch, which delays the first batches.
  await cluster.sleep(2500)
  const run = new DisturbedRun(cluster, target)
  if (cluster.chance(0.6)) {
    await run.addOneOf(OUTAGES, 0.5)
    await run.addEachOf(HARMLESS, 0.25)
    await run.addOneOf(WRITE_FAULTS, 0.5)
    if (cluster.variation.chance(0.4)) await run.addOneOf(PARTIAL_FAULTS, 1)
  }
  const isDisturbed = run.events.length > 0
  if (isDisturbed) run.allowWarning(/behind --(rate|speed)/)
  const input = cluster.chance(0.35) ? generation(run) : replay(run)
  const isEndless = !Number.isFinite(input.count)
  if (isEndless || cluster.chance(0.2)) interruptLater(run)
  const first = await run.start(input.args, input.stdin)
  // Virtual time jumps to the next timer whenever the command yields to the event loop.
  while (!isDisturbed && first.exitCode === undefined) await cluster.sleep(LATENCY_MS / 5)
  await run.finish()
  const result = /^\w+ (\d+) to target$/.exec(first.stdout.trim())
  run.checkMessages(first, result && isEndless ? [INTERRUPTED] : [0])
  const log = await target.log()
  if (result === null) await checkFailure(run, first, input, log)
  else checkSuccess(input, log, isEndless ? Number(result[1]) : input.count, isDisturbed)
  return [...run.events, 'a paced write']
}

/** Sends Ctrl-C at a random time after the first batch. */
function interruptLater(run: DisturbedRun): void {
  const delayMs = run.cluster.random.int(10_000)
  let isPlanned = false
  run.allowFailure(/interrupted/)
  run.intercept((api) => {
    if (api !== 'Produce' || isPlanned) return
    isPlanned = true
    void run.cluster.sleep(delayMs).then(() => run.process!.interrupt())
  })
}

const idIn = ({ value }: LoggedRecord): number => JSON.parse(value).id
const sorted = (numbers: readonly number[]): string => numbers.toSorted((a, b) => a - b).join()

function checkSuccess(
  input: PacedInput,
  log: readonly LoggedRecord[],
  count: number,
  isDisturbed: boolean,
): void {
  assertInvariant(EXACT, log.length === count, () => `${log.length} records instead of ${count}`)
  // Ctrl-C can end a loop between the partitions of records that are due together.
  const isEndless = !Number.isFinite(input.count)
  const length = isEndless ? 2 * count + 100 : count
  const remaining = Array.from({ length }, (_, index) => ({ ...input.recordAt(index), index }))
  const pairs = log
    .toSorted((a, b) => a.timestamp - b.timestamp)
    .map((record) => {
      const position = remaining.findIndex(({ id }) => id === idIn(record))
      assertInvariant(EXACT, position >= 0, () => `${record.value} is not in the input`)
      return { record, expected: remaining.splice(position, 1)[0]! }
    })
  const startMs = pairs.find(({ expected }) => expected.index === 0)?.record.timestamp ?? 0
  for (const { record, expected } of pairs) {
    const { eventMs, dueMs } = expected
    const errorMs = record.timestamp - startMs - (eventMs ?? dueMs)
    const maxMs = eventMs !== undefined ? 1 : isDisturbed ? Infinity : LATENCY_MS
    assertInvariant(
      PACED,
      errorMs >= -1 && errorMs <= maxMs,
      () => `${record.value}: ${errorMs} ms`,
    )
    const isShifted = JSON.parse(record.value).at === record.timestamp
    assertInvariant(PACED, isShifted === input.hasTimeField, () => record.value)
  }
  // In a loop without keys, the laps of a record can be in different partitions.
  const hasLaps = new Set(log.map(idIn)).size < log.length
  if (hasLaps && log.some(({ key }) => key === null)) return
  const lastIndexes = new Map<number, number>()
  for (const { record, expected } of pairs.toSorted((a, b) => a.record.offset - b.record.offset)) {
    const isOrdered = expected.index > (lastIndexes.get(record.partition) ?? -1)
    assertInvariant(EXACT, isOrdered, () => `${record.value} is out of order`)
    lastIndexes.set(record.partition, expected.index)
  }
}

async function checkFailure(
  run: DisturbedRun,
  first: CommandProcess,
  input: PacedInput,
  log: readonly LoggedRecord[],
): Promise<void> {
  if (!input.hasResumeToken) {
    const report = /\((\d+)(?: of \d+)? records were written(?:, and possibly up to (\d+) more)?\)/
    const [, written = 0, possible = 0] = report.exec(first.stderr) ?? []
    const isTrue = log.length >= Number(written) && log.length <= Number(written) + Number(possible)
    assertInvariant(REPORTED, isTrue, () => `the topic has ${log.length} records`)
    return
  }
  const token = adviceOf(first)
  const args = token ? [...input.args, `--resume=${token}`] : input.args
  const second = await samsa(run.cluster, args, input.stdin)
  assertInvariant(REPORTED, second.exitCode === 0, () => second.stderr)
  run.checkMessages(second)
  const ids = sorted((await run.topic.log()).map(idIn))
  const expected = sorted(Array.from({ length: input.count }, (_, i) => input.recordAt(i).id))
  assertInvariant(REPORTED, ids === expected, () => `the topic has the ids ${ids}`)
}
