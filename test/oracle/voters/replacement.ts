import type { Kind } from '../support/mixed-nodes.ts'
import type { Controllers, Quorum, VoterChange } from './controllers.ts'
import type { NodeProcess } from './node-process.ts'

const ADDS = 'adds a voter'
const REMOVES_ANOTHER = 'removes another voter'
const REMOVES_ITSELF = 'removes itself'

function caseOf({ type, voter, leader }: VoterChange): string {
  if (type === 'add') return `${leader.kind} ${ADDS}`
  return `${leader.kind} ${voter === leader ? REMOVES_ITSELF : REMOVES_ANOTHER}`
}

/** Replaces all members of a quorum, with each kind of leader doing each kind of change. */
export class Replacement {
  readonly #done = new Set<string>()
  private readonly controllers: Controllers
  private readonly log: (text: string) => void

  constructor(controllers: Controllers, log: (text: string) => void) {
    this.controllers = controllers
    this.log = log
  }

  /** Replaces each voter with a new node of the same implementation. */
  async replaceAll(): Promise<void> {
    const old = new Set(this.controllers.running.values())
    while (old.size > 0) {
      const { leader } = await this.#awaitLeader()
      const another = [...old].find((each) => each !== leader)
      const isLeaderNext = old.has(leader) && !this.#isMissing(leader, REMOVES_ANOTHER)
      const leaving = another === undefined || isLeaderNext ? leader : another
      old.delete(leaving)
      await this.#add(await this.controllers.join(leaving.kind))
      await this.#remove(leaving)
      await this.controllers.stop(leaving)
    }
  }

  /** Removes and re-adds voters until each implementation has performed every kind of change as leader. */
  async coverRemainingCases(): Promise<void> {
    const { running } = this.controllers
    for (const kind of new Set([...running.values()].map((each) => each.kind))) {
      const leader = await this.#electLeaderOfKind(kind)
      const another = [...running.values()].find((each) => each !== leader)!
      const isMissing = (...cases: string[]): boolean =>
        cases.some((testCase) => this.#isMissing(leader, testCase))
      if (isMissing(ADDS, REMOVES_ANOTHER)) await this.#removeAndAdd(another)
      if (isMissing(REMOVES_ITSELF)) await this.#removeAndAdd(leader)
    }
  }

  async #electLeaderOfKind(kind: Kind): Promise<NodeProcess> {
    const { leader } = await this.#awaitLeader()
    if (leader.kind === kind) return leader
    const others = [...this.controllers.running.values()].filter((each) => each.kind !== kind)
    // Remove the leader last, when only voters of the wanted implementation remain.
    await this.#removeAndAdd(...others.filter((each) => each !== leader), leader)
    return (await this.#awaitLeader()).leader
  }

  async #removeAndAdd(...leaving: readonly NodeProcess[]): Promise<void> {
    for (const each of leaving) await this.#remove(each)
    // Restart with current addresses: a Kafka observer finds the leader only through its bootstrap
    // servers.
    for (const each of leaving) await this.#add(await this.controllers.restart(each))
  }

  #isMissing({ kind }: NodeProcess, testCase: string): boolean {
    return !this.#done.has(`${kind} ${testCase}`)
  }

  #awaitLeader(): Promise<Quorum> {
    return this.controllers.quorum(({ highWatermark }) => highWatermark > 0, 'a leader')
  }

  async #add(controller: NodeProcess): Promise<void> {
    const follows = ({ observers }: Quorum): boolean =>
      observers.some(({ replicaId }) => replicaId === controller.id)
    await this.controllers.quorum(follows, `${controller.id} to follow`)
    this.#record(await this.controllers.add(controller))
  }

  async #remove(controller: NodeProcess): Promise<void> {
    this.#record(await this.controllers.remove(controller))
  }

  #record(change: VoterChange): void {
    const testCase = caseOf(change)
    this.#done.add(testCase)
    this.log(`${testCase}: ${change.leader.id} ${change.type}s ${change.voter.id}`)
  }
}
