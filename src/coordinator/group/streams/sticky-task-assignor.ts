import {
  bucketsOfCapacity,
  bucketsOfGrownMap,
  inHashOrder,
  javaHashCode,
} from '../../../protocol/java/hash.ts'
import { PriorityQueue } from '../../../protocol/java/priority-queue.ts'
import {
  type TaskAssignor,
  TaskAssignorError,
  type TaskGroup,
  type TaskMember,
  type TaskSubtopology,
} from './task-assignor.ts'
import { NO_TASK_IDS, type Tasks } from './tasks.ts'

/**
 * Keeps tasks with their members as far as balance allows (Kafka's `StickyTaskAssignor`). A task
 * that must move goes where its state is, or else to the least loaded process. Like Kafka, it
 * creates no warm-up tasks.
 */
export const stickyTaskAssignor: TaskAssignor = {
  name: 'sticky',

  assign(group: TaskGroup, subtopologies: ReadonlyMap<string, TaskSubtopology>) {
    const builder = new TaskAssignmentBuilder(group, subtopologies)
    builder.assignActive()
    if (group.configs.numStandbyReplicas > 0) builder.assignStandby()
    return tasksByMember(builder)
  },
}

function tasksByMember({ members, tasks }: TaskAssignmentBuilder): ReadonlyMap<string, Tasks> {
  for (const task of tasks) {
    add(task.active!, 'active', task)
    for (const member of task.standbys) add(member, 'standby', task)
  }
  const byMember = new Map<string, Tasks>()
  for (const { memberId, active = NO_TASK_IDS, standby = NO_TASK_IDS } of members) {
    byMember.set(memberId, { active, standby, warmup: NO_TASK_IDS })
  }
  return byMember
}

function add(member: Member, role: 'active' | 'standby', { subtopologyId, partition }: Task): void {
  member[role] ??= new Map()
  const tasks = member[role]
  tasks.getOrInsertComputed(subtopologyId, () => new Set()).add(partition)
}

/** A task during assignment. */
export interface Task {
  readonly subtopologyId: string
  readonly partition: number
  readonly isStateful: boolean
  formerActive: Member | undefined
  /** The members that have its state, best first. */
  formerStandbys: readonly Member[]
  active: Member | undefined
  standbys: readonly Member[]
}

/** Shared by all tasks to avoid an allocation for each. */
const NO_MEMBERS: readonly Member[] = []

/** Computes one assignment of all of a group's tasks. */
class TaskAssignmentBuilder {
  /** Sorted by subtopology, then by partition. */
  readonly tasks: readonly Task[]
  readonly members: readonly Member[]
  readonly #processes: readonly Process[]
  readonly #numStandbyReplicas: number
  readonly #activeQuota: Quota
  readonly #quota: Quota

  constructor(group: TaskGroup, subtopologies: ReadonlyMap<string, TaskSubtopology>) {
    const tasks = new Map([...subtopologies].map(([id, each]) => [id, tasksOf(id, each)]))
    // `flat` is many times slower in V8.
    const allTasks: Task[] = []
    for (const each of tasks.values()) for (const task of each) allTasks.push(task)
    this.tasks = allTasks
    const processes = new Map<string, Process>()
    const copies = new Map<Task, StateCopy[]>()
    this.members = [...group.members].map(([memberId, spec]) => {
      const { processId } = spec
      const process = processes.getOrInsertComputed(processId, () => new Process())
      const member = process.addMember(memberId)
      recordState(member, spec, tasks, copies)
      return member
    })
    for (const [task, each] of copies) task.formerStandbys = ranked(each)
    this.#processes = inKafkaOrder(processes, this.members)
    this.#numStandbyReplicas = group.configs.numStandbyReplicas
    const stateful = this.tasks.filter(({ isStateful }) => isStateful).length
    const all = this.tasks.length + stateful * this.#numStandbyReplicas
    this.#activeQuota = new Quota(this.tasks.length, group.members.size)
    this.#quota = new Quota(all, group.members.size)
  }

  /** @throws TaskAssignorError if the group has no members */
  assignActive(): void {
    // Go by partition, so that members keep the same partitions of all subtopologies.
    const byPartition = [...this.tasks].sort((a, b) => a.partition - b.partition)
    for (const task of byPartition) this.#keepActive(task, task.formerActive)
    for (const task of byPartition) {
      if (task.active === undefined) this.#keepActive(task, leastLoaded(task.formerStandbys))
    }
    const byLoad = this.#processesByLoad()
    for (const task of this.tasks) {
      if (task.active !== undefined) continue
      const process = byLoad.poll()
      if (process === undefined) {
        const { subtopologyId, partition } = task
        const message = `No process available to assign active task ${subtopologyId}_${partition}.`
        throw new TaskAssignorError(message)
      }
      this.#addActive(task, process.addTaskToLeastLoaded())
      byLoad.add(process)
    }
  }

  assignStandby(): void {
    const stateful = this.tasks.filter(({ isStateful }) => isStateful).reverse()
    for (const task of [...stateful].sort((a, b) => b.partition - a.partition)) {
      let member = this.#formerMember(task)
      while (member !== undefined && task.standbys.length < this.#numStandbyReplicas) {
        member.process.addTask(member)
        this.#addStandby(task, member)
        member = this.#formerMember(task)
      }
    }
    const byLoad = this.#processesByLoad()
    for (const task of stateful) {
      while (task.standbys.length < this.#numStandbyReplicas) {
        if (!this.#addStandbyToLeastLoaded(task, byLoad)) break
      }
    }
  }

  #keepActive(task: Task, member: Member | undefined): void {
    if (member === undefined || member.taskCount >= this.#activeQuota.perMember) return
    member.process.addTask(member)
    this.#addActive(task, member)
  }

  #addActive(task: Task, member: Member): void {
    task.active = member
    this.#activeQuota.update(member.taskCount)
    this.#quota.update(member.taskCount)
  }

  /** Finds a member below its quota that has the task's state on disk. */
  #formerMember(task: Task): Member | undefined {
    const { formerActive, formerStandbys } = task
    const isBelowQuota = (member: Member) => member.taskCount < this.#quota.perMember
    if (formerActive && !hasTask(formerActive.process, task) && isBelowQuota(formerActive)) {
      return formerActive
    }
    const standby = leastLoaded(formerStandbys, task)
    return standby && isBelowQuota(standby) ? standby : undefined
  }

  /** @returns whether a process without the task was found */
  #addStandbyToLeastLoaded(task: Task, byLoad: PriorityQueue<Process>): boolean {
    const skipped: Process[] = []
    let process = byLoad.poll()
    for (; process !== undefined && hasTask(process, task); process = byLoad.poll()) {
      skipped.push(process)
    }
    if (process !== undefined) {
      this.#addStandby(task, process.addTaskToLeastLoaded())
      byLoad.add(process)
    }
    for (const each of skipped.reverse()) byLoad.add(each)
    return process !== undefined
  }

  #addStandby(task: Task, member: Member): void {
    task.standbys = [...task.standbys, member]
    this.#quota.update(member.taskCount)
  }

  #processesByLoad(): PriorityQueue<Process> {
    const queue = new PriorityQueue<Process>((a, b) => a.load - b.load)
    for (const process of this.#processes) queue.add(process)
    return queue
  }
}

function tasksOf(subtopologyId: string, { taskCount, isStateful }: TaskSubtopology): Task[] {
  const tasks: Task[] = []
  for (let partition = 0; partition < taskCount; partition++) {
    tasks.push({
      subtopologyId,
      partition,
      isStateful,
      formerActive: undefined,
      formerStandbys: NO_MEMBERS,
      active: undefined,
      standbys: NO_MEMBERS,
    })
  }
  return tasks
}

/** A member's copy of a task's state. */
interface StateCopy {
  readonly member: Member
  /** False for state that is only left on disk. */
  readonly isStandby: boolean
  offset: bigint
}

/** @param tasks by subtopology and partition */
function recordState(
  member: Member,
  { tasks: { active, standby }, taskOffsets }: TaskMember,
  tasks: ReadonlyMap<string, readonly Task[]>,
  copies: Map<Task, StateCopy[]>,
): void {
  const addCopy = (task: Task | undefined, isStandby: boolean, offset: bigint): void => {
    if (task === undefined) return
    const known = copies.getOrInsert(task, [])
    const last = known.at(-1)
    if (last?.member === member) last.offset = offset
    else known.push({ member, isStandby, offset })
  }
  for (const [id, partitions] of active) {
    for (const partition of partitions.keys()) {
      const task = tasks.get(id)?.[partition]
      if (task) task.formerActive = member
    }
  }
  for (const [id, partitions] of standby) {
    for (const partition of partitions.keys()) addCopy(tasks.get(id)?.[partition], true, 0n)
  }
  for (const { subtopologyId, partition, offset } of taskOffsets) {
    addCopy(tasks.get(subtopologyId)?.[partition], false, offset)
  }
}

/** Orders standby members first, and then those with more state. */
function ranked(copies: StateCopy[]): Member[] {
  return copies
    .sort((a, b) => Number(b.isStandby) - Number(a.isStandby) || Number(b.offset - a.offset))
    .map(({ member }) => member)
}

/**
 * Orders the processes like Kafka's hash map, whose initial capacity is the member count. Kafka
 * fills it with `computeIfAbsent`, which prepends to a bucket and grows the map only on the next
 * call.
 */
function inKafkaOrder(
  processes: ReadonlyMap<string, Process>,
  members: readonly Member[],
): Process[] {
  const isLastNew = members.at(-1)?.process.memberCount === 1
  const beforeLast = processes.size - Number(isLastNew)
  const buckets = bucketsOfGrownMap(beforeLast, bucketsOfCapacity(members.length))
  const newestFirst = [...processes.keys()].reverse()
  return inHashOrder(newestFirst, javaHashCode, buckets).map((id) => processes.get(id)!)
}

function hasTask(process: Process, { active, standbys }: Task): boolean {
  return active?.process === process || standbys.some((member) => member.process === process)
}

/**
 * Returns the least loaded of the members that have a task's state.
 *
 * @param task if given, processes that already have it are skipped
 */
function leastLoaded(members: readonly Member[], task?: Task): Member | undefined {
  let least: Member | undefined
  for (const member of members) {
    if (task && hasTask(member.process, task)) continue
    if (
      !least ||
      (member.process.load < least.process.load && member.taskCount < least.taskCount)
    ) {
      least = member
    }
  }
  return least
}

/** A member during task assignment. */
export interface Member {
  readonly memberId: string
  readonly process: Process
  taskCount: number
  /** The member's final tasks, filled in when the assignment is complete. Undefined if there are none. */
  active: Map<string, Set<number>> | undefined
  standby: Map<string, Set<number>> | undefined
}

/**
 * Members that share a state directory, and so never hold the same task twice (Kafka's
 * `ProcessState`).
 */
class Process {
  readonly #members: Member[] = []
  #taskCount = 0
  /** Undefined if it must be rebuilt. */
  #byLoad: PriorityQueue<Member> | undefined

  addMember(memberId: string): Member {
    const member = { memberId, process: this, taskCount: 0, active: undefined, standby: undefined }
    this.#members.push(member)
    return member
  }

  get memberCount(): number {
    return this.#members.length
  }

  /** The average number of tasks per member. */
  get load(): number {
    return this.#taskCount / this.#members.length
  }

  addTask(member: Member): void {
    this.#count(member)
    this.#byLoad = undefined
  }

  /** @returns the member that receives the task */
  addTaskToLeastLoaded(): Member {
    this.#byLoad ??= this.#queue()
    const member = this.#byLoad.poll()!
    this.#count(member)
    this.#byLoad.add(member)
    return member
  }

  #count(member: Member): void {
    member.taskCount++
    this.#taskCount++
  }

  #queue(): PriorityQueue<Member> {
    const queue = new PriorityQueue<Member>((a, b) => a.taskCount - b.taskCount)
    const hashOf = ({ memberId }: Member) => javaHashCode(memberId)
    const buckets = bucketsOfGrownMap(this.#members.length)
    for (const member of inHashOrder(this.#members, hashOf, buckets)) queue.add(member)
    return queue
  }
}

/**
 * The maximum number of tasks that a member may keep: the remaining tasks divided among the
 * remaining members. It is recomputed whenever a member reaches it.
 */
class Quota {
  perMember: number
  private tasks: number
  private members: number

  constructor(tasks: number, members: number) {
    this.tasks = tasks
    this.members = members
    this.perMember = share(tasks, members)
  }

  /** @param taskCount the member's new task count */
  update(taskCount: number): void {
    if (taskCount !== this.perMember) return
    this.members--
    this.tasks -= taskCount
    this.perMember = share(this.tasks, this.members)
  }
}

function share(tasks: number, members: number): number {
  return members === 0 ? 0 : Math.ceil(tasks / members)
}
