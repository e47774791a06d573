import { type Finding, rows } from '../finding.ts'
import type { Stage } from '../stage.ts'
import { ClassicMember, type ClassicMemberOptions } from './classic-member.ts'
import { ConsumerMember } from './consumer-member.ts'
import type { AssignmentChange, Member } from './member.ts'
import { MemberPacer } from './member-pacer.ts'

/** The step of {@link Group.elapse}: a third of the session timeout. */
const ELAPSE_MS = 15_000

export interface GroupOptions {
  readonly groupId: string
  readonly topics: readonly string[]
  /** The name of a classic assignor, or `consumer` for the consumer rebalance protocol (KIP-848). */
  readonly protocol: ClassicMemberOptions['assignor'] | 'consumer'
}

/** A consumer group whose members run in this process. */
export class Group {
  /** Revocations and assignments in chronological order. */
  readonly history: AssignmentChange[] = []
  readonly #members: Member[] = []
  readonly #pacer: MemberPacer
  #failure: Error | undefined
  private readonly stage: Stage
  private readonly options: GroupOptions

  constructor(stage: Stage, options: GroupOptions) {
    this.stage = stage
    this.options = options
    this.#pacer = new MemberPacer(stage.clock)
    stage.onClose(() => {
      for (const member of this.#members) void member.stop()
    })
  }

  get id(): string {
    return this.options.groupId
  }

  /** Each member's partitions. */
  get assignment(): Finding {
    return rows(
      ...this.#members.map(({ name, partitions }) => ({
        label: name,
        cells: [...partitions].sort(),
      })),
    )
  }

  member(name: string): Member {
    return this.#members.find((member) => member.name === name)!
  }

  get members(): readonly Member[] {
    return this.#members
  }

  /** Adds members and resolves once all partitions are assigned. */
  async join(...names: readonly string[]): Promise<void> {
    await this.#add(names)
    await this.settle()
  }

  /** Adds a classic member, and holds the rebalance after the revocations until {@link settle}. */
  async joinHalfway(name: string): Promise<void> {
    this.#pacer.hold()
    await this.#add([name])
    await this.#until('revoke partitions', () => this.#pacer.held > 0)
    await this.#until('pause', () => this.#isQuiet, false)
  }

  async #add(names: readonly string[]): Promise<void> {
    const { protocol, ...others } = this.options
    const shared = { history: this.history, pacer: this.#pacer, random: this.stage.random }
    for (const name of names) {
      const brokers = await this.stage.client(name)
      const options = { ...others, ...shared, brokers, name }
      const member =
        protocol === 'consumer'
          ? new ConsumerMember(options)
          : new ClassicMember({ ...options, assignor: protocol })
      member.heartbeatLoop.catch((error) => {
        this.#failure ??= error
      })
      this.#members.push(member)
    }
  }

  /** Removes a member and resolves once its partitions are reassigned. */
  async leave(name: string): Promise<void> {
    await this.#remove(name).leave()
    if (this.#members.length > 0) await this.settle()
  }

  /** Stops a member without notifying the coordinator. */
  crash(name: string): Promise<void> {
    return this.#remove(name).stop()
  }

  /** Removes all members. */
  async end(): Promise<void> {
    await Promise.all(this.#members.splice(0).map((member) => member.leave()))
  }

  /** Advances the cluster's virtual clock while the members send heartbeats. */
  async elapse(ms: number): Promise<void> {
    for (let leftMs = ms; leftMs > 0; leftMs -= ELAPSE_MS) {
      await this.stage.cluster.clock.advance(Math.min(leftMs, ELAPSE_MS))
      this.#pacer.wake()
      await this.#until('send heartbeats', () => this.#isQuiet, false)
    }
  }

  /** Resolves once all partitions are assigned. */
  async settle(): Promise<void> {
    this.#pacer.release()
    const all = this.options.topics.flatMap((name) => this.stage.cluster.topic(name).partitions())
    await this.#until('become stable', () => {
      const generations = new Set(this.#members.map(({ generation }) => generation))
      const read = new Set(this.#members.flatMap(({ partitions }) => partitions))
      return generations.size === 1 && !generations.has(undefined) && read.size === all.length
    })
  }

  get #isQuiet(): boolean {
    return this.#pacer.waiting === this.#members.length
  }

  #remove(name: string): Member {
    return this.#members.splice(this.#members.indexOf(this.member(name)), 1)[0]!
  }

  /** @param wakes whether members send heartbeats without waiting for their interval */
  async #until(what: string, isDone: () => boolean, wakes = true): Promise<void> {
    await this.stage.until(`group ${this.id} to ${what}`, () => {
      if (this.#failure !== undefined) throw this.#failure
      if (isDone()) return true
      if (wakes) this.#pacer.wake()
      return undefined
    })
  }
}
