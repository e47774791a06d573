import { type Random, seededRandom } from '../../../src/env/random.ts'

/** A group whose tasks are to be assigned. */
export interface GroupInput {
  readonly members: readonly GroupMember[]
  readonly subtopologies: Readonly<Record<string, { taskCount: number; isStateful: boolean }>>
  readonly numStandbyReplicas: number
}

export interface GroupMember {
  readonly memberId: string
  readonly processId: string
  readonly activeTasks: TaskLists
  readonly standbyTasks: TaskLists
  /** The state that the member reports having. */
  readonly offsets?: readonly (readonly [
    subtopologyId: string,
    partition: number,
    offset: number,
  ])[]
}

/** Partitions by subtopology. */
export type TaskLists = Readonly<Record<string, readonly number[]>>

/** Assigns the tasks of a group. */
export type Assign = (group: GroupInput) => Readonly<Record<string, Assigned>>
export type Assigned = Pick<GroupMember, 'activeTasks' | 'standbyTasks'>

const ROUNDS = 5

/**
 * Generates group histories from a seed. Members join and leave, topologies change, and each round starts
 * from the previous assignment.
 */
export function generateGroups(seed: number, count: number, assign: Assign): GroupInput[] {
  const generator = new InputGenerator(seededRandom(seed))
  const groups: GroupInput[] = []
  while (groups.length < count) {
    let group = generator.group()
    groups.push(group)
    for (let round = 1; round < ROUNDS; round++) {
      group = generator.changed(group, assign(group))
      groups.push(group)
    }
  }
  return groups.slice(0, count)
}

const onlyTasks = ({ activeTasks, standbyTasks }: Assigned) => ({ activeTasks, standbyTasks })

class InputGenerator {
  private readonly random: Random

  constructor(random: Random) {
    this.random = random
  }

  group(): GroupInput {
    const members = Array.from({ length: 1 + this.#randomInt(this.#chance(0.1) ? 60 : 8) }, () =>
      this.#member(),
    )
    const group = {
      members,
      subtopologies: this.#subtopologies(),
      numStandbyReplicas: this.#randomInt(4),
    }
    // Some groups start with an assignment that no assignor would produce.
    return this.#chance(0.3)
      ? { ...group, members: members.map((each) => this.#withRandomTasks(each, group)) }
      : group
  }

  changed(group: GroupInput, assignment: ReturnType<Assign>): GroupInput {
    const stayed = group.members
      .filter(() => !this.#chance(0.15))
      .map((member) => ({ ...member, ...onlyTasks(assignment[member.memberId]!) }))
    const processId = stayed[this.#randomInt(stayed.length)]?.processId
    const joined = Array.from({ length: this.#randomInt(3) }, () => this.#member(processId))
    return {
      members: stayed.length + joined.length === 0 ? [this.#member()] : [...stayed, ...joined],
      subtopologies: this.#chance(0.1) ? this.#subtopologies() : group.subtopologies,
      numStandbyReplicas: this.#chance(0.1) ? this.#randomInt(4) : group.numStandbyReplicas,
    }
  }

  /** @param neighbour a process that the member may share */
  #member(neighbour?: string): GroupMember {
    const processId = neighbour && this.#chance(0.5) ? neighbour : `process-${this.#randomInt(20)}`
    return { memberId: this.#id(), processId, activeTasks: {}, standbyTasks: {} }
  }

  #withRandomTasks(member: GroupMember, { subtopologies }: GroupInput): GroupMember {
    const randomTasks = () =>
      Object.fromEntries(
        Object.entries(subtopologies).map(([id, { taskCount }]) => [
          id,
          Array.from({ length: taskCount + 1 }, (_, n) => n).filter(() => this.#chance(0.3)),
        ]),
      )
    const offsets = Object.entries(randomTasks()).flatMap(([id, partitions]) =>
      partitions.map((partition) => [id, partition, this.#randomInt(4)] as const),
    )
    return { ...member, activeTasks: randomTasks(), standbyTasks: randomTasks(), offsets }
  }

  #subtopologies(): GroupInput['subtopologies'] {
    const subtopologies = Array.from(
      { length: 1 + this.#randomInt(this.#chance(0.1) ? 15 : 4) },
      (_, n) => [
        `${n}`,
        {
          taskCount: 1 + this.#randomInt(this.#chance(0.1) ? 50 : 8),
          isStateful: this.#chance(0.6),
        },
      ],
    )
    return Object.fromEntries(subtopologies)
  }

  #id(): string {
    return this.random.bytes(8).toString('base64url')
  }

  #randomInt(bound: number): number {
    return this.random.int(bound)
  }

  #chance(probability: number): boolean {
    return this.random.fraction() < probability
  }
}
