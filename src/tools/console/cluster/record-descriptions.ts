import type { RecordData, RecordType } from '../../../metadata/record.ts'
import { decode, type Message } from '../../../protocol/codec/index.ts'
import { ControlRecordType } from '../../../protocol/records/index.ts'
import {
  KRaftVersionRecord,
  LeaderChangeMessage,
  SnapshotFooterRecord,
  SnapshotHeaderRecord,
  VotersRecord,
} from '../../../protocol/schema/control-records.ts'
import { aclName } from '../../../security/acl/acl-codes.ts'
import { plural } from '../../../util/format.ts'

/** Context from other records that the descriptions need. */
export interface RecordContext {
  topicName(topicId: string): string
  /** Returns the number of partitions created for a topic in the same batch. */
  partitionsInBatch(topicId: string): number
}

type Texts = { readonly [T in RecordType]: (data: RecordData<T>, known: RecordContext) => string }

const RESOURCES: Readonly<Record<number, string>> = {
  2: 'topic',
  4: 'broker',
  8: 'broker logger',
  16: 'client metrics',
  32: 'group',
}
const SCRAM: Readonly<Record<number, string>> = { 1: 'SCRAM-SHA-256', 2: 'SCRAM-SHA-512' }
const NO_LEADER = -1
/** Value of `leader` in a change that does not affect the leader. */
const SAME_LEADER = -2

/** Describes each metadata record type in one sentence without a final period. */
export const recordDescriptions: Texts = {
  RegisterBrokerRecord: ({ brokerId, endPoints, fenced }) =>
    `broker ${brokerId} registered at ${endPoints.map(({ name, host, port }) => `${name} ${host}:${port}`).join(', ')}${fenced ? ' (fenced)' : ''}`,
  UnregisterBrokerRecord: ({ brokerId }) => `broker ${brokerId} was unregistered`,
  TopicRecord: ({ name, topicId }, { partitionsInBatch }) =>
    `topic ${name} was created with ${count(partitionsInBatch(topicId), 'partition')}`,
  PartitionRecord: ({ topicId, partitionId, replicas, isr, leader }, { topicName }) =>
    `${topicName(topicId)}-${partitionId} has replicas on ${brokers(replicas)}; ${leads(leader)}${isr.length < replicas.length ? `, ISR: ${ids(isr)}` : ''}`,
  ConfigRecord: ({ resourceType, resourceName, name, value }) => {
    const resource = RESOURCES[resourceType] ?? `resource of type ${resourceType}`
    const where = resourceName === '' ? `all ${resource}s` : `${resource} ${resourceName}`
    return value === null
      ? `${name} of ${where} was reset to its default`
      : `${name} of ${where} was set to ${value === '' ? 'an empty value' : value}`
  },
  PartitionChangeRecord: (change, { topicName }) => {
    const changes = partitionChanges(change)
    const what = changes.length === 0 ? 'new partition epoch' : changes.join(', ')
    return `${topicName(change.topicId)}-${change.partitionId}: ${what}`
  },
  FenceBrokerRecord: ({ id }) => `broker ${id} was fenced`,
  UnfenceBrokerRecord: ({ id }) => `broker ${id} was unfenced`,
  RemoveTopicRecord: ({ topicId }, { topicName }) => `topic ${topicName(topicId)} was deleted`,
  DelegationTokenRecord: ({ owner, tokenId }) =>
    `delegation token ${tokenId} was stored for ${owner}`,
  UserScramCredentialRecord: ({ name, mechanism }) =>
    `${SCRAM[mechanism] ?? mechanism} credential of user ${name} was set`,
  FeatureLevelRecord: ({ name, featureLevel }) =>
    `feature ${name} was set to level ${featureLevel}`,
  ClientQuotaRecord: ({ entity, key, value, remove }) => {
    const who = entity.map((each) => `${each.entityType} ${each.entityName ?? '(default)'}`)
    return remove
      ? `quota ${key} of ${who.join(', ')} was removed`
      : `quota ${key} of ${who.join(', ')} was set to ${value}`
  },
  ProducerIdsRecord: ({ brokerId, nextProducerId }) =>
    `broker ${brokerId} was allocated a block of producer IDs below ${nextProducerId}`,
  BrokerRegistrationChangeRecord: (change) => {
    const { brokerId, fenced, inControlledShutdown, logDirs, cordonedLogDirs } = change
    if (fenced > 0) return `broker ${brokerId} was fenced`
    if (fenced < 0) return `broker ${brokerId} was unfenced`
    if (inControlledShutdown > 0) {
      return `broker ${brokerId} entered controlled shutdown`
    }
    if (logDirs.length > 0) {
      return `broker ${brokerId} has ${count(logDirs.length, 'log directory', 'log directories')}`
    }
    return cordonedLogDirs?.length
      ? `broker ${brokerId} cordoned ${count(cordonedLogDirs.length, 'log directory', 'log directories')}`
      : `broker ${brokerId} has no cordoned log directories`
  },
  AccessControlEntryRecord: (acl) => {
    const permission = acl.permissionType === DENY ? 'may not' : 'may'
    const kind = aclName('resourceType', acl.resourceType).toLowerCase()
    const isPrefix = aclName('patternType', acl.patternType) === 'PREFIXED'
    const operation = aclName('operation', acl.operation)
    return `${acl.principal} ${permission} ${operation} ${kind} ${acl.resourceName}${isPrefix ? '…' : ''}${acl.host === '*' ? '' : ` from ${acl.host}`}`
  },
  RemoveAccessControlEntryRecord: ({ id }) => `ACL ${id} was deleted`,
  NoOpRecord: () => 'no-op written by the idle controller',
  ZkMigrationStateRecord: ({ zkMigrationState }) =>
    zkMigrationState === 0
      ? 'no ZooKeeper migration'
      : `the ZooKeeper migration is in state ${zkMigrationState}`,
  RemoveUserScramCredentialRecord: ({ name, mechanism }) =>
    `${SCRAM[mechanism] ?? mechanism} credential of user ${name} was removed`,
  BeginTransactionRecord: ({ name }) =>
    `metadata transaction started${name === null ? '' : `: ${name}`}`,
  EndTransactionRecord: () => 'metadata transaction committed',
  AbortTransactionRecord: ({ reason }) =>
    `metadata transaction aborted${reason === null ? '' : `: ${reason}`}`,
  RemoveDelegationTokenRecord: ({ tokenId }) => `delegation token ${tokenId} was deleted`,
  RegisterControllerRecord: ({ controllerId, endPoints }) =>
    `controller ${controllerId} registered at ${endPoints.map(({ host, port }) => `${host}:${port}`).join(', ')}`,
  UnregisterControllerRecord: ({ controllerId }) => `controller ${controllerId} was unregistered`,
  ClearElrRecord: ({ topicName }) =>
    `eligible leader replicas of ${topicName === '' ? 'all topics' : topicName} were cleared`,
}

const DENY = 2

function partitionChanges(change: RecordData<'PartitionChangeRecord'>): readonly string[] {
  const { leader, isr, replicas, addingReplicas, removingReplicas, leaderRecoveryState } = change
  const changes: string[] = []
  if (leader !== SAME_LEADER) changes.push(leads(leader))
  if (isr !== null) changes.push(`ISR: ${ids(isr)}`)
  if (replicas !== null) changes.push(`replicas on ${brokers(replicas)}`)
  if (addingReplicas?.length) changes.push(`adding replicas on ${brokers(addingReplicas)}`)
  if (removingReplicas?.length) changes.push(`removing replicas from ${brokers(removingReplicas)}`)
  if (leaderRecoveryState === 1)
    changes.push('unclean leader election (records may have been lost)')
  if (change.directories !== null) changes.push('log directory changed')
  if (change.eligibleLeaderReplicas !== null) {
    changes.push(`eligible leader replicas: ${ids(change.eligibleLeaderReplicas)}`)
  }
  return changes
}

const leads = (leader: number): string => (leader === NO_LEADER ? 'no leader' : `leader: ${leader}`)

const ids = (nodes: readonly number[]): string => (nodes.length === 0 ? 'none' : nodes.join(', '))

const brokers = (nodes: readonly number[]): string =>
  `${plural(nodes.length, 'broker')} ${ids(nodes)}`

const count = (n: number, thing: string, things = `${thing}s`): string =>
  `${n} ${n === 1 ? thing : things}`

interface RecordDescription {
  /** Kafka's name for the record type. */
  readonly type: string
  readonly fields: unknown
  readonly text: string
}

/** Describes a KRaft control record. */
export function describeControlRecord(controlType: number, value: Buffer): RecordDescription {
  switch (controlType) {
    case ControlRecordType.LEADER_CHANGE: {
      const fields = read(LeaderChangeMessage, value)
      const { leaderId, grantingVoters } = fields
      const votes = grantingVoters.map(({ voterId }) => voterId)
      const by = votes.length === 0 ? '' : `, with votes from ${votes.join(', ')}`
      const text = `node ${leaderId} was elected quorum leader${by}`
      return { type: 'LeaderChange', fields, text }
    }
    case ControlRecordType.KRAFT_VERSION: {
      const fields = read(KRaftVersionRecord, value)
      const text = `kraft.version is ${fields.kRaftVersion}`
      return { type: 'KRaftVersion', fields, text }
    }
    case ControlRecordType.KRAFT_VOTERS: {
      const fields = read(VotersRecord, value)
      const voters = fields.voters.map(({ voterId }) => voterId)
      return { type: 'KRaftVoters', fields, text: `the voters are ${voters.join(', ')}` }
    }
    case ControlRecordType.SNAPSHOT_HEADER: {
      const text = 'start of a snapshot'
      return { type: 'SnapshotHeader', fields: read(SnapshotHeaderRecord, value), text }
    }
    case ControlRecordType.SNAPSHOT_FOOTER: {
      const text = 'end of a snapshot'
      return { type: 'SnapshotFooter', fields: read(SnapshotFooterRecord, value), text }
    }
    default:
      return { type: `Control ${controlType}`, fields: {}, text: 'unknown control record type' }
  }
}

/** The value starts with its own version. */
const read = <V, I>(message: Message<V, I>, value: Buffer): V =>
  decode(message, Math.min(value.readInt16BE(0), message.versions.max), value).value
