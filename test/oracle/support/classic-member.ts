import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { type OwnedPartitions, subscription } from '../../support/requests/consumer-requests.ts'
import { joinBody } from '../../support/requests/group-requests.ts'
import type { Body, RequestOptions, Session } from '../../support/requests/session.ts'

/** A member of a classic group, which encodes its subscription as a real consumer does. */
export class ClassicMember {
  memberId = ''
  generationId = -1
  protocolName = 'range'
  owned: readonly OwnedPartitions[] = []
  private readonly t: Session
  readonly groupId: string
  private readonly name: string
  private readonly version: number
  private readonly more: object
  private readonly topics: readonly string[]

  constructor(
    t: Session,
    groupId: string,
    name: string,
    version: number,
    more: object = {},
    topics: readonly string[] = ['a'],
  ) {
    this.t = t
    this.groupId = groupId
    this.name = name
    this.version = version
    this.more = more
    this.topics = topics
  }

  body(more: object = {}): object {
    const metadata = subscription(this.topics, { ownedPartitions: this.owned })
    const { memberId } = this
    return joinBody(this.groupId, {
      memberId,
      protocols: [{ name: 'range', metadata }],
      ...this.more,
      ...more,
    })
  }

  async join(label: string, more: object = {}, options: RequestOptions = {}): Promise<Body> {
    const request = () =>
      this.t.request(`${this.name} ${label}`, ApiKey.JoinGroup, this.version, this.body(more), {
        unordered: true,
        ...options,
      })
    let response = await request()
    if (response.errorCode === 79) {
      this.memberId = response.memberId
      response = await request()
    }
    if (response.errorCode === 0) {
      this.memberId = response.memberId
      this.generationId = response.generationId
      this.protocolName = response.protocolName
    }
    return response
  }

  sync(label: string, assignments: readonly object[] = [], more: object = {}): Promise<Body> {
    const { memberId, generationId, protocolName, version } = this
    return this.t.request(`${this.name} ${label}`, ApiKey.SyncGroup, Math.min(version, 5), {
      groupId: this.groupId,
      memberId,
      generationId,
      protocolType: 'consumer',
      protocolName,
      assignments,
      ...this.instance,
      ...more,
    })
  }

  heartbeat(label: string, more: object = {}, options: RequestOptions = {}): Promise<Body> {
    const { groupId, memberId, generationId } = this
    const body = { groupId, memberId, generationId, ...this.instance, ...more }
    return this.t.request(`${this.name} ${label}`, ApiKey.Heartbeat, 4, body, options)
  }

  leave(label: string): Promise<Body> {
    const { groupId, memberId } = this
    const body = { groupId, members: [{ memberId, ...this.instance }] }
    return this.t.request(`${this.name} ${label}`, ApiKey.LeaveGroup, 3, body)
  }

  commit(label: string, memberEpoch = this.generationId): Promise<Body> {
    return this.t.request(`${this.name} ${label}`, ApiKey.OffsetCommit, 7, {
      groupId: this.groupId,
      memberId: this.memberId,
      generationIdOrMemberEpoch: memberEpoch,
      topics: [
        {
          name: 'a',
          partitions: [{ partitionIndex: 0, committedOffset: 1n, committedMetadata: '' }],
        },
      ],
    })
  }

  get instance(): object {
    return 'groupInstanceId' in this.more ? { groupInstanceId: this.more.groupInstanceId } : {}
  }
}
