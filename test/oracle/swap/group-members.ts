import type { Session } from '../../support/requests/session.js'
import { until } from '../../support/until.js'
import { type AssignedMember, ConsumerMember } from '../../support/workload/group-members.js'
import { StreamsMember } from '../../support/workload/streams-member.js'
import { CONSUMERS, PLAIN, STREAMS, TOPICS } from './names.js'
import { commit, type ReportProblem, ready } from './workload.js'

const IDS = ['Zm9vYmFyYmF6cXV4cXV1eA', 'cXV1eHF1eGJhemJhcmZvbw']

export const consumerMembers = () =>
  new GroupMembers(
    CONSUMERS,
    IDS.map((memberId) => new ConsumerMember(CONSUMERS, memberId, PLAIN)),
  )

export const streamsMembers = () =>
  new GroupMembers(
    STREAMS,
    IDS.map((memberId) => new StreamsMember(STREAMS, memberId, PLAIN)),
  )

/** The members of a group that the coordinator assigns, which live through all brokers. */
export class GroupMembers {
  #round = 0

  constructor(
    private readonly group: string,
    private readonly members: readonly AssignedMember[],
  ) {}

  /** They go on where they were; one leaves, comes back, and both have their share again. */
  async round(c: Session, complain: ReportProblem): Promise<void> {
    await ready(c, this.group)
    const request = (apiKey: number, version: number, body: object) =>
      c.requestUnrecorded(apiKey, version, body)
    const caller = { request }
    const [first, second] = this.members as [AssignedMember, AssignedMember]
    if (this.#round > 0) {
      for (const member of this.members) {
        const before = JSON.stringify([member.epoch, member.owned])
        if (!(await member.heartbeat(caller))) complain(`${member.memberId} isn't known`)
        const now = JSON.stringify([member.epoch, member.owned])
        if (now !== before) complain(`${member.memberId} has ${now}, not ${before}`)
      }
      const { epoch } = first
      await second.leave(caller)
      await first.heartbeat(caller)
      if (first.epoch <= epoch) complain(`epoch ${first.epoch} after ${epoch}`)
    }
    await until(async () => {
      for (const member of this.members) await member.heartbeat(caller)
      return this.#isWhole()
    }, `all to be members of ${this.group}`)
    const { memberId, epoch } = first
    const member = { groupId: this.group, memberId, generationIdOrMemberEpoch: epoch }
    await commit(c, member, this.#round)
    this.#round++
  }

  #isWhole(): boolean {
    const owned = this.members.flatMap(({ partitions }) => partitions)
    return (
      this.members.every(({ partitions }) => partitions.length > 0) &&
      new Set(owned).size === owned.length &&
      owned.length === TOPICS[PLAIN]!.partitions
    )
  }
}
