// Runs `produce`, `import` or `resend`, follows the advice of a failure, and compares the target with the input.

import { assertInvariant } from '../../support/broken-invariant.ts'
import type { CommandCluster } from './cluster.ts'
import { type CommandProcess, samsa } from './command-process.ts'
import { HARMLESS, OUTAGES, WRITE_FAULTS } from './disturbances.ts'
import { DisturbedRun, EXACT, REPORTED } from './disturbed-run.ts'
import { idOf, type LoggedRecord, ModelTopic, randomShape } from './model-topic.ts'
import { PARTIAL_FAULTS } from './partial-writes.ts'
import { allowTimeWarnings, checkLateCount, checkOmittedCount, createSource } from './reads.ts'
import { randomSelection } from './selection.ts'
import {
  advisedArguments,
  type Completeness,
  checkOpenTransaction,
  checkReversed,
  flagsOf,
  isIncomplete,
  openTransaction,
} from './whole-selection.ts'

type InputRecord = Pick<LoggedRecord, 'key' | 'value'>

interface Input {
  readonly args: readonly string[]
  readonly stdin?: string
  readonly records: readonly InputRecord[]
  /** Whether the options have an end before their start. */
  readonly isReversed?: boolean
  /** Checks the outcome of an attempt against the open transactions of the source. */
  readonly checkSource?: (attempt: CommandProcess) => void
  /** Checks the notices of a first attempt that has succeeded. */
  readonly checkStderr?: (stderr: string) => void
  /** Changes the source after a failure. Returns further values that the second attempt may write. */
  readonly grow?: () => Promise<readonly string[]>
}

function lines({ cluster, topic }: DisturbedRun): InputRecord[] {
  const length = 1 + cluster.random.int(120)
  return Array.from({ length }, () => topic.nextRecord())
}

export const WRITE_COMMANDS: Readonly<Record<string, (run: DisturbedRun) => Promise<Input>>> = {
  produce: async (run) => {
    const records = lines(run)
    const { hasKeys } = run.topic.shape
    const stdin = records.map(({ key, value }) => `${hasKeys ? `${key}:` : ''}${value}\n`).join('')
    const args = ['produce', 'target', ...(hasKeys ? ['--key-separator=:'] : [])]
    return { args, stdin, records }
  },

  import: async (run) => {
    const records = lines(run)
    const stdin = records.map(({ key, value }) => `${JSON.stringify({ key, value })}\n`).join('')
    run.allowWarning(/^samsa: reading - as /)
    return { args: ['import', 'target', '-', '--rows=records'], stdin, records }
  },

  resend: async (run) => {
    const { cluster, topic } = run
    const source = await createSource(cluster, topic.shape)
    if (cluster.variation.chance(0.2)) await openTransaction(run, source)
    const options = ['partition', 'from', 'until', 'search', 'max', 'last'] as const
    const selection = await randomSelection(cluster, source, options, ['from', 'until'])
    allowTimeWarnings(run, selection)
    return {
      isReversed: selection.isReversed,
      checkSource: (attempt) => checkOpenTransaction(run, source, selection, attempt),
      checkStderr: (stderr) => {
        checkLateCount(selection, selection.records, stderr)
        checkOmittedCount(selection, stderr)
      },
      args: ['resend', 'source', '--to=target', ...selection.args],
      records: selection.records,
      grow: async () => {
        const { length } = source.written
        await source.fill(3)
        const hasLimit = selection.args.some((each) => /^--(last|max)/.test(each))
        return hasLimit ? [] : source.written.slice(length).map(({ value }) => value)
      },
    }
  },
}

export async function simulateWrite(
  cluster: CommandCluster,
  name: string,
  completeness?: Completeness,
): Promise<string[]> {
  const shape = randomShape(cluster)
  const maxBytes = cluster.pick([1_000_000, 200 + 3 * shape.valueBytes])
  const configs = { 'max.message.bytes': String(maxBytes) }
  const target = new ModelTopic(cluster, 'target', { ...shape, configs })
  cluster.note(`target: ${JSON.stringify(target.shape)}`)
  const run = new DisturbedRun(cluster, target, completeness === 'whole')
  await run.addOneOf(OUTAGES, 0.5)
  // A topic with three replicas cannot be created while a broker is down.
  const isNew = name !== 'resend' && run.events.length === 0 && cluster.chance(0.3)
  if (isNew) run.allowWarning(/has created topic target$/)
  else await target.create()
  const input = await WRITE_COMMANDS[name]!(run)
  await run.addEachOf(HARMLESS, 0.25)
  await run.addOneOf(WRITE_FAULTS, 0.5)
  if (cluster.variation.chance(0.6)) await run.addOneOf(PARTIAL_FAULTS, 1)
  const first = await run.start([...input.args, ...flagsOf(completeness)], input.stdin)
  await run.finish()
  if (input.isReversed) {
    checkReversed(first)
    checkTarget(EXACT, await target.log(), input, [])
    return run.events
  }
  run.checkMessages(first)
  input.checkSource?.(first)
  if (first.exitCode === 0) {
    checkTarget(EXACT, await target.log(), input, [])
    input.checkStderr?.(first.stderr)
    return run.events
  }
  const log = await target.log()
  const token = adviceOf(first)
  const optional = (token && (await input.grow?.())) || []
  const args = token ? [...first.args, `--resume=${token}`] : first.args
  let last = isIncomplete(first) ? first : await samsa(cluster, args, input.stdin)
  if (isIncomplete(last)) {
    input.checkSource?.(last)
    const { length } = await target.log()
    const before = last === first ? 0 : log.length
    assertInvariant(REPORTED, length === before, () => 'a refused resend has written records')
    run.events.push('an incomplete resend')
    run.allowWarning(/where a transaction is open$/)
    last = await samsa(cluster, advisedArguments(last))
  }
  assertInvariant(REPORTED, last.exitCode === 0, () => last.stderr)
  run.checkMessages(last)
  checkTarget(REPORTED, await target.log(), input, optional)
  return [...run.events, 'a resumed write']
}

/** Returns the resume token of an error. Without one, the command is simply repeated. */
export const adviceOf = ({ stderr }: CommandProcess): string | undefined =>
  /--resume (\S+)/.exec(stderr)?.[1]

function checkTarget(
  invariant: string,
  log: readonly LoggedRecord[],
  { records }: Input,
  optional: readonly string[],
): void {
  const values = new Set(log.map(({ value }) => value))
  assertInvariant(invariant, values.size === log.length, () => {
    return `${log.length - values.size} records are duplicated`
  })
  const missing = records.filter(({ value }) => !values.has(value))
  assertInvariant(invariant, missing.length === 0, () => {
    return `${missing.length} of ${records.length} records are missing`
  })
  const lastIndexes = new Map<number, number>()
  for (const { partition, key, value } of log.filter((each) => !optional.includes(each.value))) {
    const index = records.findIndex((each) => each.value === value && each.key === key)
    assertInvariant(invariant, index >= 0, () => `${idOf(value)} is not in the input`)
    // A second attempt can choose another partition for a record without a key.
    const isOrdered = index > (lastIndexes.get(partition) ?? -1)
    const needsOrder = invariant === EXACT || key !== null
    assertInvariant(invariant, isOrdered || !needsOrder, () => `${idOf(value)} is out of order`)
    lastIndexes.set(partition, index)
  }
}
