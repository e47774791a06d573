import { ErrorCode, errorName } from '../../../src/protocol/errors.ts'
import { batchesOf, recordsOf } from '../../../src/protocol/records/index.ts'
import { FetchRequest, FetchResponse } from '../../../src/protocol/schema/fetch.ts'
import {
  OffsetFetchRequest,
  OffsetFetchResponse,
} from '../../../src/protocol/schema/offset-fetch.ts'
import { ClassicMember } from './classic-member.ts'
import type { Client } from './client.ts'
import { ConsumerMember } from './consumer-member.ts'
import type { CopiedRecords } from './copied-records.ts'
import type { GroupMember, GroupProtocol, Membership } from './group-member.ts'
import { Transactions } from './transactions.ts'

const MAX_WAIT_MS = 200
const READ_COMMITTED = 1

export interface CopierOptions {
  readonly client: Client
  readonly copies: CopiedRecords
  readonly groupId: string
  readonly groupProtocol: GroupProtocol
  readonly from: string
  readonly to: string
  /** The partition count of both topics. */
  readonly partitions: number
  /** The maximum number of records in one transaction. */
  readonly recordsMax: number
}

/**
 * A consume-transform-produce client. Reads one topic as a group member, and writes each record to all
 * partitions of another topic in the transaction that commits its offset.
 */
export class Copier {
  copied = 0
  #isStopped = false
  readonly #member: GroupMember
  readonly #transactions: Transactions
  /** The next offset to read in each partition. */
  readonly #positions = new Map<number, number>()
  private readonly options: CopierOptions

  constructor(options: CopierOptions) {
    this.options = options
    const { client, groupId, partitions } = options
    this.#member =
      options.groupProtocol === 'classic'
        ? new ClassicMember(client, groupId, partitions)
        : new ConsumerMember(client, groupId, options.from)
    this.#transactions = new Transactions(client, options.to, partitions)
  }

  get name(): string {
    return this.options.client.name
  }

  stop(): void {
    this.#isStopped = true
  }

  async run(): Promise<void> {
    const { client } = this.options
    while (!this.#isStopped) {
      const membership = await this.#member.join()
      this.#positions.clear()
      if (membership !== undefined) await this.#copyAssigned(membership)
      await client.pause()
    }
  }

  async #copyAssigned(membership: Membership): Promise<void> {
    while (!this.#isStopped && (await this.#member.heartbeat(membership))) {
      for (const partition of membership.partitions) {
        if (await this.#copy(partition, membership)) continue
        // The outcome is unknown, so restart from the committed offsets.
        this.#positions.clear()
        this.#transactions.reset()
      }
      await this.options.client.pause()
    }
  }

  /** Copies the next records of a partition. Returns false if the transaction may have failed. */
  async #copy(partition: number, membership: Membership): Promise<boolean> {
    const { from, copies, client } = this.options
    let position = this.#positions.get(partition)
    if (position === undefined) {
      await this.#transactions.initialize()
      const acknowledgedEnd = copies.acknowledgedEnd(`${from}-${partition}`)
      position = await this.#fetchCommittedOffset(partition, membership)
      if (position === undefined) return true
      copies.checkResumeOffset(`${from}-${partition}`, position, acknowledgedEnd)
      this.#positions.set(partition, position)
    }
    const offsets = await this.#read(partition, position)
    if (offsets.length === 0) return true
    const end = offsets.at(-1)! + 1
    const values = offsets.map((offset) => `${from}-${partition} ${offset}`)
    const offset = { topic: from, partition, offset: end }
    if (!(await this.#transactions.commit(values, offset, membership, this.#member.coordinator))) {
      return false
    }
    client.trace(`has copied ${from}-${partition} from ${position} to ${end}`)
    copies.acknowledge(`${from}-${partition}`, end)
    this.#positions.set(partition, end)
    this.copied += offsets.length
    return true
  }

  /** Fetches the group's stable committed offset. */
  async #fetchCommittedOffset(
    partition: number,
    membership: Membership,
  ): Promise<number | undefined> {
    const { from } = this.options
    const { groupId } = membership
    const { id } = await this.options.client.topic(from)
    const reply = await this.#member.coordinator.request(
      OffsetFetchRequest,
      OffsetFetchResponse,
      {
        groups: [{ groupId, topics: [{ name: from, topicId: id, partitionIndexes: [partition] }] }],
        requireStable: true,
      },
      (response) => response.groups[0]?.errorCode,
    )
    const found = reply?.groups[0]?.topics[0]?.partitions[0]
    if (found?.errorCode !== ErrorCode.NONE) return undefined
    return Math.max(0, Number(found.committedOffset))
  }

  /** Fetches from `position` and returns the offsets of the records. */
  async #read(partition: number, position: number): Promise<number[]> {
    const { client, from } = this.options
    const { id, leaders } = await client.topic(from)
    const partitions = [{ partition, fetchOffset: position, partitionMaxBytes: 100_000 }]
    const reply = await client.request(leaders.get(partition)!, FetchRequest, FetchResponse, {
      maxWaitMs: MAX_WAIT_MS,
      minBytes: 1,
      isolationLevel: READ_COMMITTED,
      topics: [{ topic: from, topicId: id, partitions }],
      forgottenTopicsData: [],
    })
    const found = reply?.responses[0]?.partitions[0]
    if (found === undefined || found.errorCode !== ErrorCode.NONE) {
      client.trace(`can't read ${from}-${partition}: ${found && errorName(found.errorCode)}`)
      client.evictMetadata(from)
      return []
    }
    return [...offsetsIn(found.records ?? Buffer.alloc(0))]
      .filter((offset) => offset >= position)
      .slice(0, this.options.recordsMax)
  }
}

function* offsetsIn(records: Buffer): Generator<number> {
  for (const at of batchesOf(records)) for (const { offset } of recordsOf(records, at)) yield offset
}
