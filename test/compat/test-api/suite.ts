import assert from 'node:assert/strict'
import type { Random } from '../../../src/env/random.ts'
import type { RunningBroker, TestOptions } from '../../../src/index.ts'
import { sendersOf } from '../../../src/tools/diagnostics/journal.ts'
import { GROUPS, type Group, type Recorder } from './recorder.ts'

const WAIT = { timeoutMs: 120_000 }
const RESETS = ['all', 'keep-topics', 'none'] as const
const STEPS = ['produce', 'produce', 'start', 'stop', 'assignment', 'wait'] as const
type Step = (typeof STEPS)[number]

interface Written {
  readonly value: string
  readonly partition: number
  readonly offset: number
  /** Whether the group `latest` was known to be fetching, and has not been stopped since. */
  isAwaited: boolean
}

/** Runs tests against one broker, and compares the result of each wait with what the handlers received. */
export class Suite {
  /** The steps so far, for the failure message. */
  readonly history: string[] = []
  readonly #running = new Set<Group>()
  /** The values whose commit was missing when a consumer stopped, once for each stop. */
  readonly #uncommitted: Record<Group, string[]> = { latest: [], earliest: [] }
  /** The groups to which the journal attributes a delivery of the current test. */
  readonly #attributed = new Set<string>()
  /** The number of the test's records at its first wait for each group's assignment. */
  readonly #countAtAssignment = new Map<Group, number>()
  #written: Written[] = []
  #isLatestFetching = false
  #lastValue = 0
  private readonly broker: RunningBroker
  private readonly recorder: Recorder
  private readonly random: Random
  /** Whether the client can continue after its topic was recreated. */
  private readonly survivesReset: boolean

  constructor(broker: RunningBroker, recorder: Recorder, random: Random, survivesReset: boolean) {
    this.broker = broker
    this.recorder = recorder
    this.random = random
    this.survivesReset = survivesReset
    broker.journal.listen((entry) => {
      for (const groupId of sendersOf(entry).groupIds) this.#attributed.add(groupId)
    })
  }

  randomTest(): Promise<void> {
    const steps = Array.from({ length: 1 + this.random.int(4) }, () => this.#pick(STEPS))
    return this.test(this.#pick(RESETS), steps)
  }

  /** Runs the steps in a scope, and ends with a wait. */
  async test(reset: TestOptions['reset'] & string, steps: readonly Step[]): Promise<void> {
    this.history.push(`\n${reset}:`)
    if (reset === 'all' && !this.survivesReset) for (const group of GROUPS) await this.#stop(group)
    await using _ = await this.broker.beginTest({ reset })
    if (reset === 'all') this.#isLatestFetching = false
    this.#written = []
    this.#attributed.clear()
    this.#countAtAssignment.clear()
    for (const group of GROUPS) this.recorder.received[group] = []
    for (const step of [...steps, 'wait'] as const) {
      const group = this.#pick(GROUPS)
      this.history.push(step === 'start' || step === 'stop' ? `${step}(${group})` : step)
      if (step === 'produce') await this.#produce()
      else if (step === 'start') await this.#start(group)
      else if (step === 'stop') await this.#stop(group)
      else if (step === 'assignment') await this.#assignment('latest')
      else await this.#wait()
    }
  }

  #pick<T>(choices: readonly T[]): T {
    return choices[this.random.int(choices.length)]!
  }

  async #produce(): Promise<void> {
    const orders = this.broker.topic('orders')
    for (let left = 1 + this.random.int(4); left > 0; left--) {
      const { partition, logEndOffset: offset } = this.#pick(orders.partitions())
      const value = `${++this.#lastValue}:orders-${partition}@${offset}`
      await orders.produce({ partition, value })
      this.#written.push({ value, partition, offset, isAwaited: this.#isLatestFetching })
    }
  }

  async #start(group: Group): Promise<void> {
    if (this.#running.has(group)) return
    this.#running.add(group)
    await this.recorder.send('start', group)
    await this.#assignment(group)
  }

  async #assignment(group: Group): Promise<void> {
    if (!this.#running.has(group)) return
    await this.broker.waitForAssignment(group, WAIT)
    this.#countAtAssignment.getOrInsert(group, this.#written.length)
    if (group === 'latest') this.#isLatestFetching = true
  }

  async #stop(group: Group): Promise<void> {
    if (!this.#running.delete(group)) return
    await this.recorder.send('stop', group)
    // A client that stops while it joins does not leave its group.
    const { members } = await this.broker.group(group).describe()
    if (members.length > 0) await this.broker.faults.evict(group)
    const offsets = await this.broker.group(group).offsets()
    for (const each of this.#written) {
      const committed = offsets.find(({ partition }) => partition === each.partition)?.offset ?? 0
      if (each.offset >= committed) this.#uncommitted[group].push(each.value)
      if (group === 'latest') each.isAwaited = false
    }
    if (group === 'latest') this.#isLatestFetching = false
  }

  async #wait(): Promise<void> {
    for (const group of GROUPS) await this.#start(group)
    if (this.random.int(2) === 0) {
      this.history.push('(idle)')
      await this.#check(GROUPS, (options) => this.broker.waitForIdle({ ...options, settleMs: 0 }))
      return
    }
    for (const group of GROUPS) {
      await this.#check([group], (options) => this.broker.waitForProcessed(group, options))
    }
  }

  async #check(groups: readonly Group[], wait: (options: object) => Promise<void>): Promise<void> {
    let rejection = ''
    try {
      await wait(WAIT)
    } catch (error) {
      if (!reportsSkippedRecords(error as Error)) throw error
      rejection = (error as Error).message
      await wait({ ...WAIT, allowSkipped: true })
    }
    await this.recorder.send('flush', 'latest')
    const explanation = `${rejection}\n${await this.broker.report()}`
    for (const group of groups) this.#compare(group, explanation)
  }

  #compare(group: Group, explanation: string): void {
    const received = this.recorder.received[group]
    const foreign = received.filter((value) => !this.#written.some((each) => each.value === value))
    assert.deepEqual(foreign, [], `${group} received records of an earlier test: ${foreign}`)
    const isAttributed = this.#attributed.has(group)
    assert.ok(isAttributed || received.length === 0, `no delivery was attributed to ${group}`)
    // The records before a wait for the assignment are history, once a later one follows.
    const before = this.#countAtAssignment.get(group) ?? 0
    const history = before < this.#written.length ? this.#written.slice(0, before) : []
    for (const record of this.#written) {
      const { value, isAwaited } = record
      const count = received.filter((each) => each === value).length
      const stops = this.#uncommitted[group].filter((each) => each === value).length
      assert.ok(count <= 1 + stops, `${group} received ${value} ${count} times`)
      if (group === 'earliest' || isAwaited) assert.ok(count > 0, `${group} missed ${value}`)
      // A consumer that is stopped can discard records that it has fetched.
      if (count === 0 && (stops > 0 || history.includes(record))) continue
      const message = `${group} received ${value} ${count} times, but samsa reported: ${explanation}`
      assert.equal(isNamed(record, group, explanation), count === 0, message)
    }
  }
}

/**
 * The groups share a client id. If samsa cannot attribute a fetch to either, a commit may still follow, so the wait
 * names the records only at its timeout. The recording must agree with that message too.
 */
function reportsSkippedRecords({ name, message }: Error): boolean {
  return (
    name === 'SkippedRecordsError' ||
    (name === 'WaitTimeoutError' && message.includes('is positioned after'))
  )
}

/** Whether an error or a report names a record as skipped by a group. */
function isNamed({ partition, offset }: Written, group: Group, text: string): boolean {
  const lines = text
    .split('\n')
    .filter((line) => new RegExp(`Group ${group} (skipped|is positioned after)`).test(line))
  return [...lines.join().matchAll(/orders-(\d+)@(\d+)(?:\.\.(\d+))?/g)].some(
    ([, index, first, last = first]) =>
      Number(index) === partition && Number(first) <= offset && offset <= Number(last),
  )
}
