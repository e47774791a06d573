import { t } from '#tap'
import { seededRandom } from '../../../../../src/env/random.ts'
import { ErrorCode } from '../../../../../src/protocol/errors.ts'
import { ciOrSoak } from '../../../../support/soak.ts'
import { GROUP } from '../group-fixture.ts'
import {
  SESSION_TIMEOUT_MS,
  type Tasks,
  TestStreamsGroups,
  type TestStreamsMember,
  topologyOf,
} from './streams-fixture.ts'

const HISTORIES = ciOrSoak(6, 15)
const EVENTS = 60
const MEMBERS = 5
const MAX_PARTITIONS = 8
/** The number of heartbeat rounds after which any group must be stable. */
const MAX_ROUNDS = 12
const TOPOLOGY = topologyOf({ changelog: 'changelog' })
const MUST_REJOIN: readonly number[] = [ErrorCode.UNKNOWN_MEMBER_ID, ErrorCode.FENCED_MEMBER_EPOCH]

/** A random sequence of member events and coordinator restarts. */
class History {
  #groups: TestStreamsGroups
  /** The live members, by id. */
  readonly #members = new Map<string, TestStreamsMember>()
  #partitions = 2
  private readonly randomInt: (bound: number) => number

  constructor(randomInt: (bound: number) => number) {
    this.randomInt = randomInt
    this.#groups = new TestStreamsGroups()
    this.#resize()
  }

  /** Applies a random event and returns its description. */
  async next(): Promise<string> {
    const id = `member ${this.randomInt(MEMBERS)}`
    const member = this.#members.get(id)
    switch (this.randomInt(12)) {
      case 0:
        if (member === undefined) break
        this.#members.delete(id)
        await member.leave()
        return `${id} leaves`
      case 1:
        // The member's session expires while the others send heartbeats.
        if (member === undefined) break
        this.#members.delete(id)
        await this.#groups.advanceLogical(SESSION_TIMEOUT_MS - 1)
        for (const each of this.#members.values()) await this.#sendHeartbeat(each)
        await this.#groups.advanceLogical(1)
        return `${id} is killed`
      case 2:
        if (this.#partitions < MAX_PARTITIONS) this.#partitions++
        this.#resize()
        return `${this.#partitions} partitions`
      case 3:
        await this.#restart()
        return 'the coordinator restarts'
      case 4: {
        const replicas = `${this.randomInt(3)}`
        const configs = new Map([['streams.num.standby.replicas', replicas]])
        this.#groups.topics.configs.set(GROUP, configs)
        return `${replicas} standbys`
      }
    }
    if (member === undefined) await this.#join(id)
    else await this.#sendHeartbeat(member)
    return `${id} sends a heartbeat`
  }

  /** Returns the tasks that are active on two members. */
  conflicts(): string[] {
    const owners = new Map<string, string>()
    const conflicts: string[] = []
    for (const { memberId, owned } of this.#members.values()) {
      for (const task of namesOf(owned.active)) {
        if (owners.has(task)) conflicts.push(`${task} of ${owners.get(task)} and ${memberId}`)
        owners.set(task, memberId)
      }
    }
    return conflicts
  }

  /** Lets the group stabilize and returns all active tasks. */
  async stabilize(): Promise<string[]> {
    if (this.#members.size === 0) await this.#join('member 0')
    for (let round = 0; round < MAX_ROUNDS; round++) {
      for (const member of this.#members.values()) await this.#sendHeartbeat(member)
    }
    const state = await this.#groups.state()
    if (state !== 'Stable') return [state]
    return [...this.#members.values()].flatMap(({ owned }) => namesOf(owned.active)).sort()
  }

  get expected(): string[] {
    return namesOf({ 0: Array.from({ length: this.#partitions }, (_, partition) => partition) })
  }

  #resize(): void {
    for (const topic of ['changelog', 'topic']) this.#groups.createTopic(topic, this.#partitions)
  }

  async #join(id: string): Promise<void> {
    const member = this.#groups.member(id, { topology: TOPOLOGY })
    this.#members.set(id, member)
    await member.join()
  }

  /** Acknowledges the member's assignment, and rejoins if the member was fenced. */
  async #sendHeartbeat(member: TestStreamsMember): Promise<void> {
    const { errorCode } = await member.acknowledge()
    if (MUST_REJOIN.includes(errorCode)) await this.#join(member.memberId)
    else if (errorCode !== ErrorCode.NONE) throw new Error(`${member.memberId}: ${errorCode}`)
  }

  async #restart(): Promise<void> {
    this.#groups = await this.#groups.restart()
    for (const [id, { epoch, owned, assigned, endpointEpoch }] of this.#members) {
      const again = this.#groups.member(id, { topology: TOPOLOGY })
      this.#members.set(id, Object.assign(again, { epoch, owned, assigned, endpointEpoch }))
    }
  }
}

const namesOf = (tasks: Tasks): string[] =>
  Object.entries(tasks).flatMap(([id, partitions]) => partitions.map((each) => `${id}_${each}`))

t.test(
  'in random histories a task is never active twice, and all are eventually active',
  async (t) => {
    for (let seed = 1; seed <= HISTORIES; seed++) {
      const history = new History(seededRandom(seed).int)
      const events: string[] = []
      for (let event = 0; event < EVENTS; event++) {
        events.push(await history.next())
        const conflicts = history.conflicts()
        if (conflicts.length > 0) return t.strictSame(conflicts, [], `seed ${seed}: ${events}`)
      }
      const tasks = await history.stabilize()
      t.strictSame(tasks, history.expected, `seed ${seed}`)
    }
  },
)
