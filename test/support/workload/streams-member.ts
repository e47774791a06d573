import { ApiKey } from '../../../src/protocol/api-keys.js'
import { ErrorCode } from '../../../src/protocol/errors.js'
import type { Body } from '../requests/session.js'
import { internalTopic, subtopology } from '../requests/streams-requests.js'
import {
  type AssignedMember,
  AssignedPair,
  LEAVE_EPOCH,
  LOST,
  REBALANCE_TIMEOUT_MS,
  type Requester,
} from './group-members.js'
import { LOAD } from './workload.js'

const NOTHING = { activeTasks: [], standbyTasks: [], warmupTasks: [] }

/** A member of a streams group, with one subtopology. */
export class StreamsMember implements AssignedMember {
  epoch = 0
  owned: Body = NOTHING
  /** What it was told to own, if it hasn't said yet that it does. */
  #isTold = false

  /** @param changelog where its tasks keep their state, if they have any */
  constructor(
    readonly group: string,
    readonly memberId: string,
    private readonly topic = LOAD,
    private readonly changelog?: string,
  ) {}

  get partitions(): number[] {
    return this.owned.activeTasks.flatMap(({ partitions }: Body) => partitions)
  }

  async heartbeat(caller: Requester): Promise<boolean> {
    const joins = this.epoch === 0
    const response = await this.#beat(caller, {
      ...(joins && this.#self()),
      ...(joins || this.#isTold ? this.owned : {}),
    })
    const { errorCode, errorMessage, memberEpoch } = response
    if (LOST.includes(errorCode)) {
      this.#forget()
      return false
    }
    if (errorCode !== ErrorCode.NONE) throw new Error(`${this.group}: ${errorCode} ${errorMessage}`)
    this.epoch = memberEpoch
    const { activeTasks, standbyTasks, warmupTasks } = response
    this.#isTold = activeTasks !== null
    if (this.#isTold) this.owned = { activeTasks, standbyTasks, warmupTasks }
    return true
  }

  async leave(caller: Requester): Promise<void> {
    this.epoch = LEAVE_EPOCH
    const { errorCode } = await this.#beat(caller, {})
    const expected: number[] = [ErrorCode.NONE, ...LOST]
    if (!expected.includes(errorCode)) throw new Error(`${this.group}: ${errorCode}`)
    this.#forget()
  }

  #forget(): void {
    this.epoch = 0
    this.owned = NOTHING
    this.#isTold = false
  }

  #self(): object {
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

  #beat(caller: Requester, more: object): Promise<Body> {
    const { group: groupId, memberId, epoch: memberEpoch } = this
    const request = { groupId, memberId, memberEpoch, endpointInformationEpoch: 0, ...more }
    const errorOf = ({ errorCode }: Body) => errorCode
    return caller.request(ApiKey.StreamsGroupHeartbeat, 0, request, errorOf)
  }
}

/** Two members of a streams group, whose tasks have states. */
export function streamsPair(group: string): AssignedPair {
  const changelog = `${group.replaceAll(' ', '-')}-changelog`
  return new AssignedPair(group, [
    new StreamsMember(group, `${group} 1`, LOAD, changelog),
    new StreamsMember(group, `${group} 2`, LOAD, changelog),
  ])
}
