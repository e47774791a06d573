import { OFFSETS_TOPIC } from '../../../../src/coordinator/group/offsets-topic.ts'
import type { Peer } from '../../../../src/network/handler.ts'
import { ErrorCode } from '../../../../src/protocol/errors.ts'
import { groupRecords } from '../../../../src/protocol/record-types.ts'
import { baseOffset } from '../../../../src/protocol/records/index.ts'
import {
  ConsumerGroupHeartbeatRequest,
  ConsumerGroupHeartbeatResponse,
} from '../../../../src/protocol/schema/consumer-group-heartbeat.ts'
import {
  ConsumerGroupCurrentMemberAssignmentKey,
  type ConsumerGroupCurrentMemberAssignmentValue,
  ConsumerGroupMemberMetadataKey,
  ConsumerGroupMetadataKey,
  type ConsumerGroupMetadataValue,
} from '../../../../src/protocol/schema/consumer-group-records.ts'
import {
  OffsetCommitKey,
  type OffsetCommitValue,
} from '../../../../src/protocol/schema/group-records.ts'
import {
  OffsetCommitRequest,
  OffsetCommitResponse,
} from '../../../../src/protocol/schema/offset-commit.ts'
import { assertInvariant } from '../../../support/broken-invariant.ts'
import { committerOf } from '../../../support/cluster/group-member.ts'
import { mayHaveElapsed } from '../cluster.ts'
import { getOrCreate } from '../model/get-or-create.ts'
import { FAST_SETTINGS, SESSION_TIMEOUT_MS } from '../scenario.ts'
import type { SimulationContext } from '../simulated-workload.ts'
import { decodeBatch, groupLog, type StoredRecord } from './records.ts'

/** The committed assignment of a member. Each group consumes one topic. */
interface Assignment {
  readonly epoch: number
  /** The base offset of the batch that stored it. */
  readonly logOffset: number
  /** The member epoch at which it got each partition, including those pending revocation. */
  readonly owned: ReadonlyMap<number, number>
}

/** A heartbeat that reached a broker. */
interface Heartbeat {
  readonly nodeId: number
  readonly peer: Peer
  readonly atMs: number
  /** The end of the group's log on that broker. */
  readonly logOffset: number
  readonly epoch: number
  readonly owned: readonly number[] | undefined
  hasSucceeded: boolean
}

interface Group {
  epoch: number
  readonly members: Map<string, Assignment>
}

/** Checks the reconciliation, fencing and sessions of consumer groups (KIP-848). */
export class ConsumerGroupModel {
  readonly #groups = new Map<string, Group>()
  /** By member id. */
  readonly #heartbeats = new Map<string, Heartbeat[]>()
  /** The connection of the latest heartbeat or offset commit, by member id and node id. */
  readonly #peers = new Map<string, Peer>()
  /** All committed assignments, by member id. */
  readonly #assignments = new Map<string, ConsumerGroupCurrentMemberAssignmentValue[]>()
  private readonly context: SimulationContext

  constructor(context: SimulationContext) {
    this.context = context
    const { observer, cluster } = context
    observer.onCommitted.push((batch, { topic }) => {
      if (topic !== OFFSETS_TOPIC) return
      for (const record of decodeBatch(groupRecords, batch)) {
        this.#committed(record, baseOffset(batch, 0))
      }
    })
    observer.onAppended.push((batch, { topic }, nodeId) => {
      if (topic !== OFFSETS_TOPIC) return
      for (const { type, key, value, offset } of decodeBatch(groupRecords, batch)) {
        if (type !== ConsumerGroupMemberMetadataKey.key || value !== null) continue
        this.#checkRemoval((key as ConsumerGroupMemberMetadataKey).memberId, nodeId, offset)
      }
    })
    observer.onRequest(OffsetCommitRequest, OffsetCommitResponse, ({ memberId }, broker, peer) => {
      this.#peers.set(`${memberId} ${broker.nodeId}`, peer)
      return undefined
    })
    observer.onRequest(
      ConsumerGroupHeartbeatRequest,
      ConsumerGroupHeartbeatResponse,
      (request, broker, peer) => {
        const { groupId, memberId, memberEpoch: epoch, topicPartitions } = request
        this.#peers.set(`${memberId} ${broker.nodeId}`, peer)
        const heartbeat = {
          nodeId: broker.nodeId,
          peer,
          atMs: cluster.clock.now(),
          logOffset: groupLog(broker, groupId)?.nextOffset ?? 0,
          epoch,
          owned: topicPartitions ? indexesOf(topicPartitions) : undefined,
          hasSucceeded: false,
        }
        getOrCreate(this.#heartbeats, memberId, () => []).push(heartbeat)
        return ({ errorCode, memberEpoch, assignment }) => {
          if (errorCode !== ErrorCode.NONE || epoch < 0) return
          heartbeat.hasSucceeded = true
          const assigned = assignment ? indexesOf(assignment.topicPartitions) : undefined
          this.#checkResponse(memberId, memberEpoch, assigned)
        }
      },
    )
  }

  #checkResponse(memberId: string, epoch: number, assigned: readonly number[] | undefined): void {
    const isCommitted = (this.#assignments.get(memberId) ?? []).some(
      ({ memberEpoch, assignedPartitions }) =>
        memberEpoch === epoch &&
        (!assigned || `${indexesOf(assignedPartitions)}` === `${assigned}`),
    )
    assertInvariant(
      'a heartbeat returns a committed assignment',
      isCommitted,
      () => `${memberId} got [${assigned}] in epoch ${epoch}`,
    )
  }

  /** The clients' rebalance timeout is longer than a run, so only the session can expire. */
  #checkRemoval(memberId: string, nodeId: number, logOffset: number): void {
    const heartbeats = this.#heartbeats.get(memberId) ?? []
    if (heartbeats.some(({ epoch }) => epoch < 0)) return
    const last = heartbeats.findLast(
      (each) => each.hasSucceeded && each.nodeId === nodeId && each.logOffset <= logOffset,
    )
    const silentMs = this.context.cluster.clock.now() - (last?.atMs ?? 0)
    const peers = [last?.peer, this.#peers.get(`${memberId} ${nodeId}`)]
    const isDisconnected =
      this.context.scenario.isFast && peers.some((peer) => peer?.clientClosedMs !== undefined)
    const timeoutMs = isDisconnected
      ? FAST_SETTINGS['samsa.group.disconnected.member.timeout.ms']!
      : SESSION_TIMEOUT_MS
    assertInvariant(
      'a member stays until it leaves or its session expires',
      mayHaveElapsed(timeoutMs, silentMs),
      () => `node ${nodeId} removed ${memberId} ${silentMs} ms after a heartbeat`,
    )
    this.context.counters['KIP-848 session timeouts']++
  }

  #committed({ type, key, value }: StoredRecord, logOffset: number): void {
    if (type === OffsetCommitKey.key) {
      this.#checkCommit(key as OffsetCommitKey, value as OffsetCommitValue)
    } else if (type === ConsumerGroupMetadataKey.key) {
      const { groupId } = key as ConsumerGroupMetadataKey
      const { epoch } = value as ConsumerGroupMetadataValue
      const group = getOrCreate(this.#groups, groupId, () => ({ epoch: -1, members: new Map() }))
      assertInvariant('group epochs increase', epoch > group.epoch, () => {
        return `${groupId} has epoch ${epoch} after ${group.epoch}`
      })
      group.epoch = epoch
    } else if (type === ConsumerGroupCurrentMemberAssignmentKey.key) {
      const { groupId, memberId } = key as ConsumerGroupCurrentMemberAssignmentKey
      const group = this.#groups.get(groupId)!
      if (value === null) group.members.delete(memberId)
      else
        this.#assign(group, memberId, value as ConsumerGroupCurrentMemberAssignmentValue, logOffset)
    }
  }

  #assign(
    group: Group,
    memberId: string,
    value: ConsumerGroupCurrentMemberAssignmentValue,
    logOffset: number,
  ): void {
    const { memberEpoch: epoch, assignedPartitions, partitionsPendingRevocation } = value
    const previous = group.members.get(memberId)
    const mayAdvance = partitionsPendingRevocation.length === 0 && epoch <= group.epoch
    assertInvariant(
      'a member advances toward the group epoch only after its revocations',
      epoch === previous?.epoch || (mayAdvance && epoch >= (previous?.epoch ?? 0)),
      () => `${memberId} has ${JSON.stringify(value)} in group epoch ${group.epoch}`,
    )
    const owned = new Map<number, number>()
    group.members.delete(memberId)
    for (const index of indexesOf([...assignedPartitions, ...partitionsPendingRevocation])) {
      const other = [...group.members].find(([, each]) => each.owned.has(index))
      assertInvariant('a partition has one owner', other === undefined, () => {
        return `${memberId} and ${other![0]} own partition ${index}`
      })
      owned.set(index, previous?.owned.get(index) ?? epoch)
      if (!previous?.owned.has(index)) this.context.counters['KIP-848 assignments']++
    }
    for (const index of previous?.owned.keys() ?? []) {
      if (!owned.has(index)) this.#checkRevocation(memberId, index, previous!.logOffset)
    }
    group.members.set(memberId, { epoch, logOffset, owned })
    getOrCreate(this.#assignments, memberId, () => []).push(value)
  }

  #checkRevocation(memberId: string, index: number, assignedAt: number): void {
    assertInvariant(
      'a member keeps a partition until it confirms the revocation',
      this.#heartbeats
        .get(memberId)!
        .some(({ logOffset, owned }) => logOffset > assignedAt && owned?.includes(index) === false),
      () => `${memberId} lost partition ${index}`,
    )
    this.context.counters['KIP-848 revocations']++
  }

  /** An older epoch is valid for a partition that the member has owned since then (KIP-1251). */
  #checkCommit({ group, partition }: OffsetCommitKey, value: OffsetCommitValue): void {
    if (!this.#groups.has(group)) return
    const { memberId, epoch } = committerOf(value)
    const member = this.#groups.get(group)!.members.get(memberId)
    assertInvariant(
      'a fenced member cannot commit offsets',
      member !== undefined &&
        epoch <= member.epoch &&
        epoch >= (member.owned.get(partition) ?? member.epoch),
      () =>
        `${memberId} committed partition ${partition} with epoch ${epoch}, not ${member?.epoch}`,
    )
  }
}

const indexesOf = (topics: readonly { readonly partitions: readonly number[] }[]): number[] =>
  topics.flatMap(({ partitions }) => partitions).sort((a, b) => a - b)
