import { cpSync, mkdtempSync, readFileSync, rmSync, statSync, truncateSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { RunningBroker } from '../../../src/index.ts'
import { batchSize } from '../../../src/protocol/records/index.ts'
import { startBroker } from '../../support/full-waits.ts'
import { until } from '../../support/until.ts'
import {
  createTopic,
  findGroupCoordinator,
  RetryingClient,
  readCommittedOffset,
  readFrom,
} from '../../support/workload/workload.ts'
import { TransactionalClient, type TransactionVersion } from './transactional-client.ts'

const TOPIC = 'cut'
const PARTITIONS = 2
const ID = 'cut'
const GROUP = 'cut'
const TIMEOUT_MS = 60_000
const CONFIG = {
  'offsets.topic.num.partitions': '1',
  'transaction.state.log.num.partitions': '1',
}
const STATE = logOf('__transaction_state', 0)
const OFFSETS = logOf('__consumer_offsets', 0)
const LOGS = [STATE, OFFSETS, ...Array.from({ length: PARTITIONS }, (_, i) => logOf(TOPIC, i))]

function logOf(topic: string, partition: number): string {
  return join(`${topic}-${partition}`, '00000000000000000000.log')
}

/** The size in bytes of each of {@link LOGS}. */
type Sizes = Readonly<Record<string, number>>

/** The values and the group offset that a `read_committed` consumer must see. */
interface VisibleState {
  readonly values: readonly string[]
  readonly offset: number
}

/** The log sizes and visible state before and after an acknowledged request. */
interface Step {
  readonly before: Sizes
  readonly after: Sizes
  readonly visibleBefore: VisibleState
  readonly visibleAfter: VisibleState
}

const portOf = ({ bootstrapServers }: RunningBroker): number =>
  Number(bootstrapServers.split(':').at(-1))

const sizesIn = (directory: string): Sizes =>
  Object.fromEntries(
    LOGS.map((log) => [log, statSync(join(directory, log), { throwIfNoEntry: false })?.size ?? 0]),
  )

/** Commits and aborts transactions that include offsets, and records each step. */
async function runWorkload(directory: string, version: TransactionVersion): Promise<Step[]> {
  const broker = await startBroker({ directory, config: CONFIG })
  const connection = new RetryingClient(portOf(broker))
  const steps: Step[] = []
  let visible: VisibleState = { values: [], offset: -1 }
  const step = async (run: () => Promise<unknown>, visibleAfter = visible) => {
    const before = sizesIn(directory)
    await run()
    steps.push({ before, after: sizesIn(directory), visibleBefore: visible, visibleAfter })
    visible = visibleAfter
  }
  try {
    await createTopic(connection, TOPIC, PARTITIONS)
    await findGroupCoordinator(connection, GROUP)
    const client = new TransactionalClient(ID, version, TIMEOUT_MS)
    await step(() => client.init(connection))
    for (const [number, commits] of [true, false, true].entries()) {
      for (let partition = 0; partition < PARTITIONS; partition++) {
        await step(() => client.produce(connection, TOPIC, partition, [`${number}`]))
      }
      await step(() => client.commitOffset(connection, GROUP, TOPIC, 0, number))
      const after = { values: [...visible.values, `${number}`], offset: number }
      await step(
        async () => {
          await client.end(connection, commits)
          await readWhenStable(connection)
        },
        commits ? after : visible,
      )
    }
    return steps
  } finally {
    connection.close()
    await broker.close()
  }
}

/** Waits until no transaction is open, and returns the committed values by partition. */
async function readWhenStable(connection: RetryingClient): Promise<string[][]> {
  const all: string[][] = []
  for (let partition = 0; partition < PARTITIONS; partition++) {
    const { values } = await until(async () => {
      const read = await readFrom(connection, TOPIC, partition, 0, 'read_committed')
      return read.lastStableOffset === read.highWatermark ? read : undefined
    }, `the transaction in ${TOPIC}-${partition} to end`)
    all.push(values)
  }
  return all
}

/** The log sizes at a crash, and the state that must be visible after recovery. */
interface CrashPoint {
  readonly sizes: Sizes
  readonly visible: VisibleState
}

/** Yields a crash point for every byte written to the coordinators' logs. */
function* crashPointsOf(steps: readonly Step[], state: Buffer): Generator<CrashPoint> {
  for (const { before, after, visibleBefore, visibleAfter } of steps) {
    const [from, to] = [before[STATE]!, after[STATE]!]
    // EndTxn writes the prepare record first, then the markers, then the complete record.
    const decided = to > from ? from + batchSize(state, from) : from
    for (let size = from; size <= to; size++) {
      const isDecided = size >= decided
      yield {
        sizes: { ...(size > decided ? after : before), [STATE]: size },
        visible: isDecided && to > decided ? visibleAfter : visibleBefore,
      }
    }
    for (let size = before[OFFSETS]!; size <= after[OFFSETS]!; size++) {
      yield {
        sizes: { ...after, [STATE]: decided, [OFFSETS]: size },
        visible: to > decided ? visibleAfter : visibleBefore,
      }
    }
  }
}

/** Recovers from a truncated copy of `template`, and returns the problems found. */
async function crash(
  template: string,
  version: TransactionVersion,
  point: CrashPoint,
): Promise<string[]> {
  const directory = mkdtempSync(join(tmpdir(), 'samsa-truncated-'))
  cpSync(template, directory, { recursive: true })
  for (const [log, size] of Object.entries(point.sizes)) truncateSync(join(directory, log), size)
  const broker = await startBroker({ directory, config: CONFIG })
  const connection = new RetryingClient(portOf(broker))
  try {
    const client = new TransactionalClient(ID, version, TIMEOUT_MS)
    await client.init(connection)
    const problems = (await readWhenStable(connection)).flatMap((values, partition) => {
      if (values.join() === point.visible.values.join()) return []
      return [`${TOPIC}-${partition} has ${values.join()}, not ${point.visible.values.join()}`]
    })
    const offset = await readCommittedOffset(connection, GROUP, TOPIC, 0)
    if (offset !== point.visible.offset)
      problems.push(`offset ${offset}, not ${point.visible.offset}`)
    await client.produce(connection, TOPIC, 0, ['on'])
    await client.end(connection, true)
    const [values] = await readWhenStable(connection)
    if (values!.at(-1) !== 'on')
      problems.push(`a transaction after recovery is missing: ${values!.join()}`)
    return problems.map((problem) => `${JSON.stringify(point.sizes)}: ${problem}`)
  } finally {
    connection.close()
    await broker.close()
    rmSync(directory, { recursive: true, force: true })
  }
}

/** Simulates a crash at every `stride`-th byte of the coordinators' logs, and checks recovery. */
export async function crashCoordinatorLogs(
  version: TransactionVersion,
  stride: number,
): Promise<{ readonly crashes: number; readonly failures: string[] }> {
  const root = mkdtempSync(join(tmpdir(), 'samsa-template-'))
  try {
    const directory = join(root, 'data')
    const steps = await runWorkload(directory, version)
    // A crash leaves no clean shutdown marker.
    rmSync(join(directory, '.kafka_cleanshutdown'), { force: true })
    const state = readFileSync(join(directory, STATE))
    const failures: string[] = []
    let crashes = 0
    let number = 0
    for (const point of crashPointsOf(steps, state)) {
      if (number++ % stride !== 0) continue
      crashes++
      failures.push(...(await crash(directory, version, point)))
    }
    return { crashes, failures }
  } finally {
    rmSync(root, { recursive: true, force: true })
  }
}
