// Runs `export`, `records` or `consume`, and compares the output with the topic.

import { assertInvariant } from '../../support/broken-invariant.ts'
import type { CommandCluster } from './cluster.ts'
import { type CommandProcess, INTERRUPTED, samsa } from './command-process.ts'
import { HARMLESS, OUTAGES, READ_FAULTS, TOPIC_CHANGES } from './disturbances.ts'
import { DisturbedRun, EXACT, REPORTED, RESILIENT } from './disturbed-run.ts'
import { EVENT_TIMES, type EventTimes } from './event-times.ts'
import { idOf, ModelTopic, type Outcome, randomShape, type WrittenRecord } from './model-topic.ts'
import {
  OMISSION_WARNING,
  OPEN_END_NOTICE,
  type OptionName,
  randomSelection,
  type Selection,
} from './selection.ts'
import {
  advisedArguments,
  type Completeness,
  checkOpenTransaction,
  checkReversed,
  flagsOf,
  isIncomplete,
  openTransaction,
} from './whole-selection.ts'

/** The time in which a command must catch up, even with a quota and a slow pipe. */
const CATCH_UP_MS = 400_000
const LATE_NOTICE = /includes (\d+) records? older than/
const EARLY_END_WARNING =
  /the end at offset (\d+) of source-(\d+) may be before .* have been deleted/
const MIXED: Outcome[] = ['plain', 'committed', 'aborted']
const FILTERS: OptionName[] = ['search', 'uncommitted']
const RANGES: OptionName[] = [...FILTERS, 'partition', 'from']

interface ReadCommand {
  readonly options: readonly OptionName[]
  /** The options that the variation adds. */
  readonly varied?: readonly OptionName[]
  readonly follows?: boolean
  readonly hasGroup?: boolean
}

export const READ_COMMANDS: Readonly<Record<string, ReadCommand>> = {
  'export source': { options: [...RANGES, 'max', 'last'], varied: ['from', 'until'] },
  'records source --json': {
    options: [...RANGES, 'until', 'last'],
    varied: ['from', 'until', 'max'],
  },
  'consume source --exit': {
    options: [...RANGES, 'until', 'max', 'last'],
    varied: ['from', 'until'],
  },
  'consume source': { options: RANGES, varied: ['from'], follows: true },
  'consume source --group=g --exit': { options: FILTERS, hasGroup: true },
  'consume source --group=g': { options: FILTERS, hasGroup: true, follows: true },
}

/** Creates a topic with records, some of them in transactions. */
export async function createSource(
  cluster: CommandCluster,
  { replicas, valueBytes } = randomShape(cluster),
): Promise<ModelTopic> {
  const { variation } = cluster
  const times = variation.pick(Object.keys(EVENT_TIMES) as EventTimes[])
  const configs = {
    'message.timestamp.type': variation.chance(0.15) ? 'LogAppendTime' : 'CreateTime',
  }
  const shape = { ...randomShape(cluster), replicas, valueBytes, times, configs }
  const topic = new ModelTopic(cluster, 'source', shape)
  cluster.note(`source: ${JSON.stringify(topic.shape)}`)
  await topic.create()
  const outcomes = variation.pick<Outcome[]>([['plain'], ['plain'], ['committed'], MIXED])
  await topic.fill(4 + cluster.random.int(12), outcomes)
  if (cluster.chance(0.4)) await topic.fill(6, MIXED)
  await cluster.sleep(3000)
  return topic
}

export async function simulateRead(
  cluster: CommandCluster,
  name: string,
  completeness?: Completeness,
): Promise<string[]> {
  const command = READ_COMMANDS[name]!
  const topic = await createSource(cluster)
  const run = new DisturbedRun(cluster, topic, completeness === 'whole')
  await run.addOneOf(OUTAGES, 0.5)
  await run.addOneOf(TOPIC_CHANGES, 0.5)
  const isChanged = run.events.some((each) => each in TOPIC_CHANGES)
  if (!isChanged) await run.addOneOf({ 'an open transaction': openTransaction }, 0.2)
  else if (cluster.variation.chance(0.2)) await openTransaction(run)
  await run.addEachOf(HARMLESS, 0.25)
  await run.addOneOf(READ_FAULTS, 0.4)
  if (command.hasGroup && command.follows && run.events.length > 0) run.allowWarning(/; retrying$/)
  if (command.hasGroup && command.follows)
    run.allowWarning(/^samsa: interrupted after \d+ records?, which group g/)
  // The offsets topic cannot be created while a broker is down.
  if (command.hasGroup) await createOffsetsTopic(cluster)
  const selection = await randomSelection(cluster, topic, command.options, command.varied)
  if (!command.follows) allowTimeWarnings(run, selection)
  const check = new ReadCheck(run, command, selection)
  const process = await run.start([...name.split(' '), ...selection.args, ...flagsOf(completeness)])
  if (command.follows) await check.interruptAtEnd(process)
  await run.finish()
  if (selection.isReversed) checkReversed(process)
  else await check.verify(process)
  return run.events
}

function createOffsetsTopic(cluster: CommandCluster): Promise<void> {
  const offsets = [{ topic: 'source', partition: 0, offset: 0n }]
  return cluster.persist(() => cluster.admin.commitOffsets('other', offsets))
}

export function allowTimeWarnings(run: DisturbedRun, selection: Selection): void {
  const { args, position, matchesAnywhere } = selection
  if (position) run.allowWarning(LATE_NOTICE)
  // The archive checks the partitions of this warning, and checkOmittedCount the number in the other.
  if (matchesAnywhere) run.allowWarning(OPEN_END_NOTICE)
  else if (args.some((each) => each.startsWith('--until'))) run.allowWarning(OMISSION_WARNING)
}

/** Checks the notice about the records that follow a time's position, but are older. */
export function checkLateCount(
  { position, matchesAnywhere }: Selection,
  records: readonly WrittenRecord[],
  stderr: string,
): void {
  const timeMs = matchesAnywhere ? undefined : position?.timeMs
  const late = records.filter(({ timestamp }) => timestamp < (timeMs ?? -Infinity))
  const reported = Number(LATE_NOTICE.exec(stderr)?.[1] ?? 0)
  assertInvariant(EXACT, reported === late.length, () => {
    return `${late.length} late records, but ${reported} are reported`
  })
}

/** Checks the warning about the late records that a time range omits. A limit can end the read before some. */
export function checkOmittedCount(
  { args, omittedCount }: Pick<Selection, 'args' | 'omittedCount'>,
  stderr: string,
): void {
  const reported = Number(OMISSION_WARNING.exec(stderr)?.[1] ?? 0)
  const isLimited = args.some((each) => /^--(last|max)/.test(each))
  const isRight = isLimited ? reported <= omittedCount : reported === omittedCount
  assertInvariant(
    EXACT,
    isRight,
    () => `${omittedCount} omitted records, but ${reported} are reported`,
  )
}

function valuesOf({ args, lines }: CommandProcess): string[] {
  if (args[0] === 'consume') return lines
  const rows = lines.map((line) => JSON.parse(line))
  const records = args[0] === 'export' ? rows : rows.flatMap((each) => each.records)
  return records.map(({ value }) => value)
}

const describe = (records: readonly WrittenRecord[]): string =>
  `${records.length} records, such as offset ${records[0]!.offset} of partition ${records[0]!.partition}`

class ReadCheck {
  /** The values that the logs contain after the disturbances. */
  #retained = new Set<string>()
  /** The number of records that were written before the command. */
  readonly #initialCount: number
  private readonly run: DisturbedRun
  private readonly command: ReadCommand
  private readonly selection: Selection

  constructor(run: DisturbedRun, command: ReadCommand, selection: Selection) {
    this.run = run
    this.command = command
    this.selection = selection
    this.#initialCount = run.topic.written.length
  }

  /** Stops a command that follows, once it has printed every record. */
  async interruptAtEnd(process: CommandProcess): Promise<void> {
    const { cluster } = this.run
    await Promise.race([process.exited, cluster.sleep(8000)])
    await this.run.finishActions()
    await this.#readLogs()
    for (let waitedMs = 0; process.exitCode === undefined; waitedMs += 1000) {
      const missing = this.#missing(valuesOf(process), process.stderr)
      if (missing.length === 0) return process.interrupt()
      assertInvariant(RESILIENT, waitedMs < CATCH_UP_MS, () => `not read: ${describe(missing)}`)
      await cluster.sleep(1000)
    }
  }

  async verify(process: CommandProcess): Promise<void> {
    const { exitCode, stderr, outputFailure } = process
    const values = valuesOf(process)
    await this.#readLogs()
    this.#checkPrinted(values)
    const isSuccess = exitCode === 0 || exitCode === INTERRUPTED
    if (isSuccess && outputFailure !== 'EPIPE') {
      const missing = this.#missing(values, stderr)
      assertInvariant(EXACT, missing.length === 0, () => `missing: ${describe(missing)}`)
      this.#checkSequence(values)
      if (!this.command.follows) this.#checkLateCount(values, stderr)
      if (this.run.removal === undefined) checkOmittedCount(this.selection, stderr)
    }
    // A reader that closes the pipe ends the selection itself.
    if (outputFailure !== 'EPIPE')
      checkOpenTransaction(this.run, this.run.topic, this.selection, process)
    if (this.run.removal === 'deletion') this.run.allowLoss(EARLY_END_WARNING)
    this.run.checkMessages(process, [0, INTERRUPTED])
    if (this.command.hasGroup) await this.#resumeGroup(process)
    if (isIncomplete(process)) await this.#allowIncomplete(process)
  }

  async #readLogs(): Promise<void> {
    this.#retained = new Set((await this.run.topic.log()).map(({ value }) => value))
  }

  /** Checks that each value is a selected record, once and in its partition's order. */
  #checkPrinted(values: readonly string[]): void {
    const byValue = new Map(this.run.topic.written.map((each) => [each.value, each]))
    const lastOffsets = new Map<string, number>()
    const generations = new Set<number>()
    for (const value of values) {
      const record = byValue.get(value)
      const isSelected = record !== undefined && this.#mayPrint(record)
      assertInvariant(EXACT, isSelected, () => `${idOf(value)} is not selected`)
      const { generation, partition, offset } = record!
      const log = `${generation}/${partition}`
      const isNext = offset > (lastOffsets.get(log) ?? -1)
      assertInvariant(EXACT, isNext, () => `${idOf(value)} is repeated or out of order`)
      lastOffsets.set(log, offset)
      generations.add(generation)
    }
    const mayMix = this.command.follows || this.command.hasGroup
    assertInvariant(EXACT, mayMix || generations.size < 2, () => 'the output mixes two topics')
  }

  /** If records are removed while a command searches for its position, it can start earlier. */
  #mayPrint(record: WrittenRecord): boolean {
    const { matches, position, matchesAnywhere } = this.selection
    // The end moves too if its record is removed.
    if (this.run.removal !== undefined && matchesAnywhere) return matchesAnywhere(record)
    return (this.run.removal === 'deletion' && position ? position.matchesOthers : matches)(record)
  }

  /** Checks that a bounded read has no further records, and the documented order. */
  #checkSequence(values: readonly string[]): void {
    if (this.command.follows || this.command.hasGroup || this.run.removal !== undefined) return
    const expected = this.selection.records.map(({ value }) => idOf(value)).join()
    const actual = values.map(idOf).join()
    assertInvariant(EXACT, actual === expected, () => `expected ${expected}, found ${actual}`)
  }

  #checkLateCount(values: readonly string[], stderr: string): void {
    const printed = new Set(values)
    const records = this.run.topic.written.filter(({ value }) => printed.has(value))
    checkLateCount(this.selection, records, stderr)
  }

  /** Returns the selected records that are neither printed nor reported. */
  #missing(values: readonly string[], stderr: string): WrittenRecord[] {
    const { run, selection } = this
    const printed = new Set(values)
    const expected = this.command.follows
      ? run.topic.written.filter(selection.matches)
      : selection.records
    return expected.filter((each) => !printed.has(each.value) && !this.#isExcused(each, stderr))
  }

  #isExcused({ value, partition, offset, timestamp }: WrittenRecord, stderr: string): boolean {
    const { position } = this.selection
    const first = position?.firsts[partition]
    // The position moves if compaction removes its record before the command has found it.
    const hasMoved = this.run.removal === 'compaction' && first && !this.#retained.has(first.value)
    if (hasMoved && timestamp < position!.timeMs) return true
    const earlyEnds = [...stderr.matchAll(new RegExp(EARLY_END_WARNING, 'g'))]
    if (earlyEnds.some(([, end, index]) => Number(index) === partition && Number(end) <= offset))
      return true
    const wasDeleted = offset < (this.run.deletedBefore.get(partition) ?? 0)
    if (this.#retained.has(value) && !wasDeleted) return false
    if (this.run.removal === 'compaction') return true
    if (this.run.removal === 'recreation') return stderr.includes('deleted and recreated')
    const ranges = [...stderr.matchAll(/skipped offsets (\d+) to (\d+) of source-(\d+)/g)]
    return ranges.some(([, first, last, index]) => {
      return Number(index) === partition && Number(first) <= offset && offset <= Number(last)
    })
  }

  /** Follows the advice of an incomplete export. The second one must have the rest of the selection. */
  async #allowIncomplete(first: CommandProcess): Promise<void> {
    const { run, selection } = this
    run.events.push('an incomplete export')
    const skipped = /skipped offsets (\d+) to (\d+) of source-(\d+)/.exec(first.stderr)
    const [from, to, index] = skipped?.slice(1).map(Number) ?? []
    const readable = run.topic.written.find(
      ({ value, partition, offset }) =>
        partition === index &&
        Math.max(from!, run.deletedBefore.get(partition) ?? 0) <= offset &&
        offset <= to! &&
        this.#retained.has(value),
    )
    assertInvariant(RESILIENT, !readable, () => `${idOf(readable!.value)} is not deleted`)
    const second = await samsa(run.cluster, advisedArguments(first))
    assertInvariant(REPORTED, second.exitCode === 0, () => second.stderr)
    const values = valuesOf(second)
    const hasGrown = run.topic.written.length > this.#initialCount
    if (!hasGrown) this.#checkSequence(values)
    const canMove = selection.args.some((each) => /^--(last|max|from=-|by-position)/.test(each))
    if (canMove || selection.position) return
    await this.#readLogs()
    const missing = selection.records.filter(
      ({ value }) => this.#retained.has(value) && !values.includes(value),
    )
    assertInvariant(REPORTED, missing.length === 0, () => `missing: ${describe(missing)}`)
  }

  /** Follows the advice of the first run. A second run of the group must then print exactly the rest. */
  async #resumeGroup(first: CommandProcess): Promise<void> {
    const { cluster, topic } = this.run
    // The session of a member that could not leave expires.
    if (first.exitCode === 1) await cluster.sleep(11_000)
    for (const [, advice] of first.stderr.matchAll(/ run: samsa (.*) --bootstrap/g)) {
      const { exitCode, stderr } = await samsa(cluster, advice!.split(' '))
      assertInvariant(REPORTED, exitCode === 0, () => stderr)
    }
    const second = await samsa(cluster, [...new Set([...first.args, '--exit'])])
    assertInvariant(RESILIENT, second.exitCode === 0, () => second.stderr)
    const accepted = /continues after the first (\d+) records/.exec(first.stderr)?.[1]
    const values = [...first.lines.slice(0, Number(accepted ?? Infinity)), ...second.lines]
    // The reader of a pipe can have received a part of the write that failed.
    if (first.outputFailure !== 'EPIPE') this.#checkPrinted(values)
    const printed = new Set(values)
    const lost = topic.written
      .filter(this.selection.matches)
      .filter(({ value }) => this.#retained.has(value) && !printed.has(value))
    assertInvariant(
      REPORTED,
      lost.length === 0,
      () => `committed but not printed: ${describe(lost)}`,
    )
  }
}
