import type { Session } from '../../support/requests/session.ts'
import { until } from '../../support/until.ts'
import { type AssignedMember, ConsumerMember } from '../../support/workload/group-members.ts'
import { StreamsMember } from '../../support/workload/streams-member.ts'
import { CONSUMERS, PLAIN, STREAMS, TOPICS } from './names.ts'
import { awaitGroup, commit, type ReportProblem } from './workload.ts'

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

/** Two members of a consumer or streams group, which must survive every broker swap. */
export class GroupMembers {
  #round = 0
  private readonly group: string
  private readonly members: readonly AssignedMember[]

  constructor(group: string, members: readonly AssignedMember[]) {
    this.group = group
    this.members = members
  }

  /** Checks that epochs and assignments are unchanged. One member then leaves and rejoins. */
  async round(session: Session, reportProblem: ReportProblem): Promise<void> {
    await awaitGroup(session, this.group)
    const request = (apiKey: number, version: number, body: object) =>
      session.requestUnrecorded(apiKey, version, body)
    const caller = { request }
    const [first, second] = this.members as [AssignedMember, AssignedMember]
    if (this.#round > 0) {
      for (const member of this.members) {
        const before = JSON.stringify([member.epoch, member.owned])
        if (!(await member.heartbeat(caller)))
          reportProblem(`the coordinator does not know member ${member.memberId}`)
        const now = JSON.stringify([member.epoch, member.owned])
        if (now !== before) reportProblem(`${member.memberId} has ${now}, not ${before}`)
      }
      const { epoch } = first
      await second.leave(caller)
      await first.heartbeat(caller)
      if (first.epoch <= epoch)
        reportProblem(`epoch ${first.epoch} is not above the previous epoch ${epoch}`)
    }
    await until(async () => {
      for (const member of this.members) await member.heartbeat(caller)
      return this.#isFullyAssigned()
    }, `all members of ${this.group} to have partitions`)
    const { memberId, epoch } = first
    const member = { groupId: this.group, memberId, generationIdOrMemberEpoch: epoch }
    await commit(session, member, this.#round)
    this.#round++
  }

  #isFullyAssigned(): boolean {
    const owned = this.members.flatMap(({ partitions }) => partitions)
    return (
      this.members.every(({ partitions }) => partitions.length > 0) &&
      new Set(owned).size === owned.length &&
      owned.length === TOPICS[PLAIN]!.partitions
    )
  }
}
