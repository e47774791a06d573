// A scripted client, which can stop at an exact request.

import type { Test } from '#tap'
import { type RunningBroker, startBroker } from '../../../../src/index.ts'
import { ApiKey } from '../../../../src/protocol/api-keys.ts'
import { isOpen } from '../../../../src/tools/diagnostics/diagnosis/evidence/history-view.ts'
import type { TestParts } from '../../../../src/tools/embedded/embedded-kafka.ts'
import { fetchBody } from '../../../support/requests/fetch-requests.ts'
import { ASSIGNMENT, joinBody } from '../../../support/requests/group-requests.ts'
import { until } from '../../../support/until.ts'
import { WireClient } from '../../../support/wire-client.ts'

export const END = 5
export const records = Array.from({ length: END }, () => ({ value: 'x' }))
export const historyOf = (broker: RunningBroker) =>
  (broker as unknown as { parts: TestParts }).parts.instruments.histories()[0]!
export const idsOf = (all: readonly { readonly id: string }[]) => all.map(({ id }) => id)

export async function start(t: Test): Promise<RunningBroker> {
  const seed = { topics: { a: { records }, b: { records } } }
  const broker = await startBroker({ clock: 'virtual', controlPort: 0, seed })
  t.teardown(() => broker.close())
  return broker
}

/** A client of the topic `a`, whose client id is its group id. */
export class Client {
  readonly #wire: WireClient
  #member = { memberId: '', generationId: -1 }
  private readonly broker: RunningBroker
  private readonly groupId: string

  constructor(broker: RunningBroker, groupId: string) {
    this.broker = broker
    this.groupId = groupId
    this.#wire = WireClient.to(broker.bootstrapServers)
  }

  async send(apiKey: number, version: number, body: object = {}): Promise<Record<string, unknown>> {
    const request = { groupId: this.groupId, ...this.#member, ...body }
    const outcome = await this.#wire.send(apiKey, version, request, { clientId: this.groupId })
    if (outcome.kind !== 'response') throw new Error(`No response: ${outcome.kind}`)
    return outcome.body
  }

  async join(more: object = {}, assignment: Buffer = ASSIGNMENT): Promise<this> {
    await until(
      async () => !(await this.send(ApiKey.FindCoordinator, 1, { key: this.groupId })).errorCode,
    )
    await until(async () => {
      const joined = await this.send(
        ApiKey.JoinGroup,
        3,
        joinBody(this.groupId, { memberId: this.#member.memberId, ...more }),
      )
      this.#member = {
        memberId: joined.memberId as string,
        generationId: joined.generationId as number,
      }
      return !joined.errorCode
    })
    await this.send(ApiKey.SyncGroup, 2, {
      assignments: [{ ...this.#member, assignment }],
    })
    return this
  }

  /** Joins a group that has members, which then rejoin. */
  async joinWith(others: readonly Client[], own: object = {}, theirs: object = {}): Promise<this> {
    const countMembers = async () =>
      (await this.broker.group(this.groupId).describe()).members.length
    const joining = this.join(own)
    await until(async () => (await countMembers()) > others.length)
    await Promise.all(others.map((each) => each.join(theirs)))
    return joining
  }

  async fetch(fetchOffset: number, partition = 0): Promise<void> {
    await this.send(ApiKey.Fetch, 11, fetchBody(11, { topic: 'a' }, [{ partition, fetchOffset }]))
  }

  /** Fetches from an offset to the end, and commits. */
  async consume(from: number, committedOffset: number): Promise<void> {
    await this.fetch(from)
    await this.commit(committedOffset)
    await this.fetch(END)
  }

  async commit(offset: number, partitionIndex = 0): Promise<void> {
    const committedOffset = BigInt(offset)
    await this.send(ApiKey.OffsetCommit, 5, {
      generationIdOrMemberEpoch: this.#member.generationId,
      topics: [{ name: 'a', partitions: [{ partitionIndex, committedOffset }] }],
    })
  }

  /** @param idleMs the time that passes in the history before the departure */
  async leave(idleMs = 0): Promise<void> {
    historyOf(this.broker).advance(idleMs)
    await this.send(ApiKey.LeaveGroup, 1)
    await this.disconnect()
  }

  async disconnect(): Promise<void> {
    const open = historyOf(this.broker).connections.filter(
      (each) => isOpen(each) && each.clientId === this.groupId,
    )
    this.#wire.close()
    await until(() => !open.every(isOpen))
  }
}
