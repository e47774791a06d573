import { RequestHeader, ResponseHeader } from '../../protocol/codec/headers.ts'
import type { AnyMessage } from '../../protocol/codec/index.ts'
import {
  type CoordinatorRecordType,
  groupRecords,
  metadataRecords,
  shareStateRecords,
  transactionRecords,
} from '../../protocol/record-types.ts'
import * as consumerProtocol from '../../protocol/schema/consumer-protocol.ts'
import * as controlRecords from '../../protocol/schema/control-records.ts'
import * as principal from '../../protocol/schema/principal.ts'
import * as producerSnapshot from '../../protocol/schema/producer-snapshot.ts'
import * as quorumState from '../../protocol/schema/quorum-state.ts'
import * as remoteLog from '../../protocol/schema/remote-log-records.ts'
import { fieldReference } from './fields.ts'
import { formats } from './messages/formats.ts'
import { internalTopics } from './messages/internal-topics.ts'
import { metadataLog } from './messages/metadata-log.ts'
import { recordBatches } from './messages/record-batches.ts'
import type { DataReference, MessageTexts } from './types.ts'

const byType = (records: AnyMessage[]): AnyMessage[] => records.sort((a, b) => a.key - b.key)

const pairs = (types: ReadonlyMap<number, CoordinatorRecordType>): AnyMessage[] =>
  byType([...types.values()].flatMap(({ key, value }) => [key, value]))

/** Messages other than requests and responses, by category. */
export const otherMessages = {
  headers: [RequestHeader, ResponseHeader],
  metadataLog: byType([...metadataRecords.values()]),
  groups: pairs(groupRecords),
  transactions: pairs(transactionRecords),
  shareState: pairs(shareStateRecords),
  control: Object.values<AnyMessage>(controlRecords),
  embedded: [consumerProtocol, principal].flatMap((schemas) => Object.values<AnyMessage>(schemas)),
  files: [producerSnapshot, quorumState].flatMap((schemas) => Object.values<AnyMessage>(schemas)),
  tieredStorage: Object.values<AnyMessage>(remoteLog),
}

const schemas = new Map(
  Object.values(otherMessages).flatMap((group) => group.map((each) => [each.name, each] as const)),
)

export const messageTexts: MessageTexts = { ...formats, ...metadataLog, ...internalTopics }

/** Describes a message, or returns undefined if the name is unknown. */
export function dataReference(name: string): DataReference | undefined {
  const schema = schemas.get(name)
  const texts = messageTexts[name]
  // Record batches have no schema, so their descriptions list every field explicitly.
  if (schema === undefined || texts === undefined) return recordBatches[name]
  return { purpose: texts.purpose, fields: fieldReference(schema.fields, texts.fields) }
}
