import {
  OffsetCommitRequest,
  OffsetCommitResponse,
} from '../../../../src/protocol/schema/offset-commit.ts'
import { ClassicMember } from '../../../support/cluster/classic-member.ts'
import type { Client } from '../../../support/cluster/client.ts'
import { ConsumerMember } from '../../../support/cluster/consumer-member.ts'
import {
  commitMetadata,
  type GroupMember,
  MEMBER_FENCED,
  type Membership,
} from '../../../support/cluster/group-member.ts'
import { Actors } from '../actors.ts'
import type { ModelClient } from '../model-client.ts'
import type { SimulatedWorkload, SimulationContext } from '../simulated-workload.ts'
import { offsetFetcher } from './offset-fetcher.ts'

const GROUP = 'viewers'
const TOPIC = 'views'
const PARTITIONS = 4
const MEMBERS = 3

interface Consumer {
  readonly client: ModelClient
  member: GroupMember
  current: Membership | undefined
  /** All memberships of this client, from which it sends outdated commits. */
  readonly past: Membership[]
}

/** A group whose members join, leave, crash, revoke slowly and commit offsets after being fenced. */
export class GroupWorkload implements SimulatedWorkload {
  readonly #actors: Actors
  readonly #consumers: Consumer[] = []
  #topicId = ''
  #lastOffset = 0n
  #isFinishing = false
  private readonly context: SimulationContext

  constructor(context: SimulationContext) {
    this.context = context
    this.#actors = new Actors(context)
  }

  async setUp(): Promise<void> {
    const client = this.#actors.client('creator')
    await client.createTopic(TOPIC, PARTITIONS, 2)
    this.#topicId = (await client.topic(TOPIC)).id
  }

  start(): void {
    for (let index = 1; index <= MEMBERS; index++) {
      this.#actors.repeat(`viewer-${index}`, 150, (client) => {
        const consumer = { client, member: this.#newMember(client), current: undefined, past: [] }
        this.#consumers.push(consumer)
        return () => this.#step(consumer)
      })
    }
    this.#actors.repeat('view-monitor', 300, (client) => offsetFetcher(client, GROUP))
  }

  async finish(): Promise<void> {
    this.#isFinishing = true
    await this.context.waitUntil('the live members share all partitions', () => {
      const shares = this.#consumers.map(({ current }) => current?.partitions ?? [])
      const epochs = new Set(this.#consumers.map(({ current }) => current?.generationId))
      const isComplete = new Set(shares.flat()).size === PARTITIONS
      return epochs.size === 1 && isComplete && shares.every(({ length }) => length > 0)
    })
    await this.#actors.stop()
  }

  #newMember(client: Client): GroupMember {
    return this.context.scenario.groupProtocol === 'classic'
      ? new ClassicMember(client, GROUP, PARTITIONS)
      : new ConsumerMember(client, GROUP, TOPIC)
  }

  async #step(consumer: Consumer): Promise<void> {
    const { client, member, current, past } = consumer
    if (current === undefined) {
      consumer.current = await member.join()
      if (consumer.current !== undefined) past.push(consumer.current)
    } else if (!this.#isFinishing && client.random.int(15) === 0) {
      consumer.current = undefined
      if (client.random.int(3) > 0) await member.leave()
      else if (this.context.scenario.isFast) client.disconnect()
      consumer.member = this.#newMember(client)
    } else if (this.context.scenario.isFast && client.random.int(10) === 0) {
      // The member stays alive, so the group must settle although it keeps disconnecting.
      client.disconnect()
      await client.pause(client.pick([50, 300, 600]))
    } else {
      // A slow member sends more heartbeats before it gives up its partitions.
      const hasEnded = !(await member.heartbeat(current))
      if (hasEnded && client.random.int(3) > 0) consumer.current = undefined
      if (client.random.int(2) === 0) await this.#commit(consumer, client.pick(past.slice(-3)))
    }
  }

  async #commit({ client, member }: Consumer, membership: Membership): Promise<void> {
    const { memberId, generationId } = membership
    const partition = {
      partitionIndex: client.random.int(PARTITIONS),
      committedOffset: ++this.#lastOffset,
      committedMetadata: commitMetadata(membership),
    }
    const topics = [{ name: TOPIC, topicId: this.#topicId, partitions: [partition] }]
    const errorOf = (response: OffsetCommitResponse | undefined): number | undefined =>
      response?.topics[0]?.partitions[0]?.errorCode
    const response = await member.coordinator.request(
      OffsetCommitRequest,
      OffsetCommitResponse,
      { groupId: GROUP, memberId, generationIdOrMemberEpoch: generationId, topics },
      errorOf,
    )
    client.succeeded(`OffsetCommit in epoch ${generationId}`, errorOf(response), MEMBER_FENCED)
    if (MEMBER_FENCED.includes(errorOf(response)!)) client.counters['fenced offset commits']++
  }
}
