import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import type { Body } from '../requests/session.ts'
import { internalTopic, subtopology } from '../requests/streams-requests.ts'
import {
  type AssignedMember,
  AssignedPair,
  FENCING_ERRORS,
  LEAVE_EPOCH,
  REBALANCE_TIMEOUT_MS,
  type Requester,
} from './group-members.ts'
import { LOAD_TOPIC } from './workload.ts'

const NO_TASKS = { activeTasks: [], standbyTasks: [], warmupTasks: [] }

/** A member of a streams group, with one subtopology. */
export class StreamsMember implements AssignedMember {
  epoch = 0
  owned: Body = NO_TASKS
  /** Whether the member has an assignment that it has not acknowledged yet. */
  #hasNewAssignment = false
  readonly group: string
  readonly memberId: string
  private readonly topic
  private readonly changelog: string | undefined

  /** @param changelog the changelog topic, if the tasks are stateful */
  constructor(group: string, memberId: string, topic = LOAD_TOPIC, changelog?: string) {
    this.group = group
    this.memberId = memberId
    this.topic = topic
    this.changelog = changelog
  }

  get partitions(): number[] {
    return this.owned.activeTasks.flatMap(({ partitions }: Body) => partitions)
  }

  async heartbeat(connection: Requester): Promise<boolean> {
    const joins = this.epoch === 0
    const response = await this.#sendHeartbeat(connection, {
      ...(joins && this.#joinFields()),
      ...(joins || this.#hasNewAssignment ? this.owned : {}),
    })
    const { errorCode, errorMessage, memberEpoch } = response
    if (FENCING_ERRORS.includes(errorCode)) {
      this.#reset()
      return false
    }
    if (errorCode !== ErrorCode.NONE) throw new Error(`${this.group}: ${errorCode} ${errorMessage}`)
    this.epoch = memberEpoch
    const { activeTasks, standbyTasks, warmupTasks } = response
    this.#hasNewAssignment = activeTasks !== null
    if (this.#hasNewAssignment) this.owned = { activeTasks, standbyTasks, warmupTasks }
    return true
  }

  async leave(connection: Requester): Promise<void> {
    this.epoch = LEAVE_EPOCH
    const { errorCode } = await this.#sendHeartbeat(connection, {})
    const expected: number[] = [ErrorCode.NONE, ...FENCING_ERRORS]
    if (!expected.includes(errorCode)) throw new Error(`${this.group}: ${errorCode}`)
    this.#reset()
  }

  #reset(): void {
    this.epoch = 0
    this.owned = NO_TASKS
    this.#hasNewAssignment = false
  }

  #joinFields(): object {
    const { topic, changelog, memberId } = this
    const stateChangelogTopics = changelog === undefined ? [] : [internalTopic(changelog)]
    const subtopologies = [subtopology('0', { sourceTopics: [topic], stateChangelogTopics })]
    return {
      rebalanceTimeoutMs: REBALANCE_TIMEOUT_MS,
      topology: { epoch: 0, subtopologies },
      processId: memberId,
      clientTags: [],
    }
  }

  #sendHeartbeat(connection: Requester, more: object): Promise<Body> {
    const { group: groupId, memberId, epoch: memberEpoch } = this
    const request = { groupId, memberId, memberEpoch, endpointInformationEpoch: 0, ...more }
    const errorOf = ({ errorCode }: Body) => errorCode
    return connection.request(ApiKey.StreamsGroupHeartbeat, 0, request, errorOf)
  }
}

/** Creates two members of a streams group with stateful tasks. */
export function streamsPair(group: string): AssignedPair {
  const changelog = `${group.replaceAll(' ', '-')}-changelog`
  return new AssignedPair(group, [
    new StreamsMember(group, `${group} 1`, LOAD_TOPIC, changelog),
    new StreamsMember(group, `${group} 2`, LOAD_TOPIC, changelog),
  ])
}
