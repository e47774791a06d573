// Runs `records` or `consume` on several topics, of which one is disturbed, and compares the output with the logs.

import { aclCode } from '../../../src/security/acl/acl-codes.ts'
import { createAcls } from '../../../src/tools/admin/access.ts'
import { assertInvariant } from '../../support/broken-invariant.ts'
import { COMMAND_PRINCIPAL, type CommandCluster } from './cluster.ts'
import { type CommandProcess, INTERRUPTED } from './command-process.ts'
import { HARMLESS, OUTAGES, READ_FAULTS, TOPIC_CHANGES } from './disturbances.ts'
import { type Disturbance, DisturbedRun, EXACT, RESILIENT } from './disturbed-run.ts'
import { idOf, ModelTopic, randomShape, type WrittenRecord } from './model-topic.ts'
import { checkOmittedCount, createSource } from './reads.ts'
import { OMISSION_WARNING, olderInRange, randomTime } from './selection.ts'

const CATCH_UP_MS = 600_000
/** With values of this size, a partition exceeds its share of the merge's memory. */
const LARGE_VALUE_BYTES = 90_000
const GROUP = 'billing'

const COMMANDS = [
  'records --json',
  'records --json --all',
  'consume --exit',
  'consume',
  'consume --group=g --exit',
  'consume --group=g',
]
/** Each selects the topics `first`, `source` and `source-dlt`, but not `other`. */
const SELECTORS = ['source first source-dlt', 'source* first', '*s*', 'fir?t source source*']

interface TopicRecord extends WrittenRecord {
  readonly topic: string
}

interface Row {
  readonly topic: string
  readonly value: string
  readonly notCommittedBy?: readonly string[]
}

interface Query {
  /** Returns the late records of a topic that the time range omits. */
  readonly omittedIn: (topic: ModelTopic) => WrittenRecord[]
  readonly args: readonly string[]
  readonly matches: (record: WrittenRecord) => boolean
  readonly max?: number
  readonly last?: number
}

export const UNREADABLE_TOPICS: Readonly<Record<string, Disturbance>> = {
  'a topic without the Read permission': async (run) => {
    await HARMLESS['minimal ACLs']!(run)
    const acl = {
      resourceType: aclCode('resourceType', 'TOPIC'),
      operation: aclCode('operation', 'READ'),
      resourceName: 'source',
      resourcePatternType: aclCode('patternType', 'LITERAL'),
      permissionType: aclCode('permissionType', 'DENY'),
      principal: COMMAND_PRINCIPAL,
      host: '*',
    }
    await createAcls(run.cluster.operator.client, [acl])
    run.allowFailure(/cannot read topic source: .*TOPIC_AUTHORIZATION_FAILED/)
    // A group can send its first commit before the response to its first fetch.
    run.allowWarning(/warning: Offset commit failed: TOPIC_AUTHORIZATION_FAILED$/)
  },
}

export async function simulateSeveralTopics(cluster: CommandCluster): Promise<string[]> {
  const command = cluster.pick(COMMANDS).split(' ')
  const hasGroup = command.includes('--group=g')
  const follows = command[0] === 'consume' && !command.includes('--exit')
  const topics = await createTopics(cluster)
  const run = new DisturbedRun(cluster, topics[1]!)
  const { topicId } = await cluster.operator.requireTopic(run.topic.name)
  run.readsTopic = ({ topics }) => topics.some((each) => each.topicId === topicId)
  const committed = await commitOffsets(cluster, topics[0]!)
  await run.addOneOf(OUTAGES, 0.4)
  await run.addOneOf(TOPIC_CHANGES, 0.4)
  await run.addEachOf(HARMLESS, 0.2)
  await run.addOneOf({ 'a slow pipe': READ_FAULTS['a slow pipe']! }, 0.1)
  await run.addOneOf(UNREADABLE_TOPICS, 0.2)
  if (run.events.length > 0) run.allowWarning(/lists of groups may be incomplete|; retrying$/)
  run.allowWarning(/interrupted after/)
  const selectors = cluster.pick(SELECTORS).split(' ')
  if (cluster.chance(0.15)) {
    selectors.push('missing')
    run.allowFailure(/there is no topic missing/)
  }
  const isBounded = !follows && !hasGroup
  const query = randomQuery(cluster, run.topic, isBounded, !command.includes('--all'))
  const omittedCount = topics.flatMap(query.omittedIn).length
  if (query.args.some((each) => each.startsWith('--until'))) run.allowWarning(OMISSION_WARNING)
  const check = new SeveralTopicsCheck(run, topics, query, follows)
  const process = await run.start([...command, ...selectors, ...query.args])
  if (follows) await check.interruptAtEnd(process)
  await run.finish()
  const records = await check.verify(process)
  if (isBounded) check.verifyOrder(process, records)
  if (process.exitCode === 0 && run.removal === undefined) {
    checkOmittedCount({ args: query.args, omittedCount }, process.stderr)
  }
  if (command[0] === 'records') checkGroups(process, records, committed)
  return run.events
}

/** Returns the selected topics in the order of their names. */
async function createTopics(cluster: CommandCluster): Promise<ModelTopic[]> {
  const { valueBytes, ...shape } = randomShape(cluster)
  const isLarge = cluster.chance(0.1)
  const source = await createSource(cluster, {
    ...shape,
    valueBytes: isLarge ? LARGE_VALUE_BYTES : valueBytes,
  })
  const [first, dlt, other] = ['first', 'source-dlt', 'other'].map(
    (name) =>
      new ModelTopic(cluster, name, { ...source.shape, partitions: cluster.pick([1, 3, 9]) }),
  ) as [ModelTopic, ModelTopic, ModelTopic]
  for (const topic of [first, dlt, other]) await topic.create()
  await other.fill(1)
  for (let round = 0; round < 4; round++) {
    for (const topic of [first, source, dlt]) {
      await topic.fill(cluster.random.int(4), ['plain', 'plain', 'committed', 'aborted'])
    }
  }
  await cluster.sleep(3000)
  return [first, source, dlt]
}

/** Commits in partition 0, so that the group has no offset in the others. @returns the offset */
async function commitOffsets(cluster: CommandCluster, topic: ModelTopic): Promise<number> {
  const offset = cluster.random.int(1 + (await topic.endOffset(0)))
  const offsets = [{ topic: topic.name, partition: 0, offset: BigInt(offset) }]
  await cluster.persist(() => cluster.admin.commitOffsets(GROUP, offsets))
  return offset
}

function randomQuery(
  cluster: CommandCluster,
  topic: ModelTopic,
  isBounded: boolean,
  mayLimit: boolean,
): Query {
  const args: string[] = []
  const tests: Query['matches'][] = []
  if (cluster.chance(0.2)) args.push('--uncommitted')
  else tests.push(({ outcome }) => outcome !== 'aborted')
  if (cluster.chance(0.3)) {
    args.push('--search=even')
    tests.push(({ value }) => value.includes('even'))
  }
  let omittedIn: Query['omittedIn'] = () => []
  if (isBounded && cluster.chance(0.3)) {
    const times = [randomTime(cluster, topic), randomTime(cluster, topic)]
    const [fromMs, untilMs] = [Math.min(...times), Math.max(...times)]
    args.push(
      `--from=${new Date(fromMs).toISOString()}`,
      `--until=${new Date(untilMs).toISOString()}`,
    )
    tests.push(({ timestamp }) => fromMs <= timestamp && timestamp < untilMs)
    omittedIn = (each) => olderInRange(each, fromMs, untilMs, args.includes('--uncommitted'))
  }
  const matches: Query['matches'] = (record) => tests.every((test) => test(record))
  if (!isBounded || !mayLimit || cluster.chance(0.6)) return { args, matches, omittedIn }
  const [option, count] = [cluster.pick(['max', 'last']), 1 + cluster.random.int(60)]
  return { args: [...args, `--${option}=${count}`], matches, omittedIn, [option]: count }
}

function rowsOf({ args, lines }: CommandProcess): Row[] {
  if (args[0] === 'records') return lines.flatMap((line) => JSON.parse(line).records)
  return lines
    .map((line) => line.split('\t'))
    .map(([topic, value]) => ({ topic: topic!, value: value! }))
}

const nameOf = ({ topic, value }: Row): string => `${topic}/${idOf(value)}`

const inLogOrder = (a: TopicRecord, b: TopicRecord): number =>
  Number(a.topic > b.topic) - Number(a.topic < b.topic) ||
  a.partition - b.partition ||
  a.offset - b.offset

/**
 * Sorts by timestamp, but never against the order of a partition. A record counts as no older than those
 * before it, or for `--last` as no newer than those after it.
 */
function merged(records: readonly TopicRecord[], isFromEnd: boolean): TopicRecord[] {
  const timeOf = ({ topic, partition, offset }: TopicRecord): number => {
    const times = records
      .filter((each) => each.topic === topic && each.partition === partition)
      .filter((each) => (isFromEnd ? each.offset >= offset : each.offset <= offset))
      .map(({ timestamp }) => timestamp)
    return isFromEnd ? Math.min(...times) : Math.max(...times)
  }
  const times = new Map(records.map((each) => [each, timeOf(each)]))
  return records.toSorted((a, b) => times.get(a)! - times.get(b)! || inLogOrder(a, b))
}

function checkGroups(
  process: CommandProcess,
  records: readonly TopicRecord[],
  committed: number,
): void {
  if (process.stderr.includes('lists of groups may be incomplete')) return
  for (const [i, row] of rowsOf(process).entries()) {
    const { topic, partition, offset } = records[i]!
    const expected = topic === 'first' && (partition > 0 || offset >= committed) ? GROUP : ''
    const actual = row.notCommittedBy!.join()
    assertInvariant(
      EXACT,
      actual === expected,
      () => `${nameOf(row)} is not committed by '${actual}'`,
    )
  }
}

class SeveralTopicsCheck {
  /** The selected records at the start of the command. */
  readonly #initial: readonly TopicRecord[]
  /** The values that the disturbed topic contains after the disturbances. */
  #retained = new Set<string>()
  private readonly run: DisturbedRun
  private readonly topics: readonly ModelTopic[]
  private readonly query: Query
  private readonly follows: boolean

  constructor(run: DisturbedRun, topics: readonly ModelTopic[], query: Query, follows: boolean) {
    this.run = run
    this.topics = topics
    this.query = query
    this.follows = follows
    this.#initial = this.#selected
  }

  get #selected(): TopicRecord[] {
    return this.topics.flatMap(({ name, written }) =>
      written.filter(this.query.matches).map((each) => ({ ...each, topic: name })),
    )
  }

  async interruptAtEnd(process: CommandProcess): Promise<void> {
    const { cluster } = this.run
    await Promise.race([process.exited, cluster.sleep(8000)])
    await this.run.finishActions()
    await this.topics[2]!.fill(2)
    await this.#readLog()
    for (let waitedMs = 0; process.exitCode === undefined; waitedMs += 1000) {
      const [missing] = this.#missing(process)
      if (missing === undefined) return process.interrupt()
      assertInvariant(RESILIENT, waitedMs < CATCH_UP_MS, () => `not read: ${nameOf(missing)}`)
      await cluster.sleep(1000)
    }
  }

  /** @returns the printed records */
  async verify(process: CommandProcess): Promise<TopicRecord[]> {
    await this.#readLog()
    const byName = new Map(this.#selected.map((each) => [nameOf(each), each]))
    const lastOffsets = new Map<string, number>()
    const records = rowsOf(process).map((row) => {
      const record = byName.get(nameOf(row))
      assertInvariant(EXACT, record !== undefined, () => `${nameOf(row)} is not selected`)
      const { topic, generation, partition, offset } = record!
      const log = `${topic}/${generation}/${partition}`
      const isNext = offset > (lastOffsets.get(log) ?? -1)
      assertInvariant(EXACT, isNext, () => `${nameOf(row)} is repeated or out of order`)
      lastOffsets.set(log, offset)
      return record!
    })
    if ((this.query.max ?? this.query.last) === undefined) {
      const [missing] = this.#missing(process)
      assertInvariant(EXACT, missing === undefined, () => `missing: ${nameOf(missing!)}`)
    }
    this.#checkMessages(process)
    return records
  }

  verifyOrder({ exitCode }: CommandProcess, records: readonly TopicRecord[]): void {
    const { max, last } = this.query
    const isComplete = exitCode === 0 && this.run.removal === undefined
    const all = merged(isComplete ? this.#initial : records, last !== undefined)
    const expected = (last === undefined ? all.slice(0, max) : all.slice(-last)).map(nameOf).join()
    const actual = records.map(nameOf).join()
    assertInvariant(EXACT, actual === expected, () => `expected ${expected}, found ${actual}`)
  }

  /** The failure of a topic is not the last line, because the command continues. */
  #checkMessages({ exitCode, stderr }: CommandProcess): void {
    const lines = stderr.split('\n')
    const failures = lines.filter((line) => line.includes('cannot read topic'))
    assertInvariant(EXACT, failures.length === 0 || exitCode !== 0, () => 'exit code 0')
    const reordered = [...lines.filter((line) => !failures.includes(line)), ...failures].join('\n')
    const outcome = { exitCode: failures.length > 0 ? 1 : exitCode, stderr: reordered }
    this.run.checkMessages(outcome, [0, INTERRUPTED])
  }

  async #readLog(): Promise<void> {
    this.#retained = new Set((await this.run.topic.log()).map(({ value }) => value))
  }

  /** Returns the selected records that are neither printed nor reported. */
  #missing(process: CommandProcess): TopicRecord[] {
    const printed = new Set(rowsOf(process).map(nameOf))
    return (this.follows ? this.#selected : this.#initial).filter(
      (each) => !printed.has(nameOf(each)) && !this.#isExcused(each, process.stderr),
    )
  }

  #isExcused({ topic, value, partition, offset }: TopicRecord, stderr: string): boolean {
    const { removal, deletedBefore } = this.run
    if (stderr.includes(`cannot read topic ${topic}:`)) return true
    const isRetained = this.#retained.has(value) && offset >= (deletedBefore.get(partition) ?? 0)
    if (topic !== 'source' || isRetained) return false
    if (removal === 'compaction') return true
    if (removal === 'recreation') return stderr.includes('deleted and recreated')
    const ranges = [...stderr.matchAll(/skipped offsets (\d+) to (\d+) of source-(\d+)/g)]
    return ranges.some(([, first, last, index]) => {
      return Number(index) === partition && Number(first) <= offset && offset <= Number(last)
    })
  }
}
