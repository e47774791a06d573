import { apis } from '../../../src/protocol/apis.ts'
import { RequestHeader, ResponseHeader } from '../../../src/protocol/codec/headers.ts'
import type { AnyMessage } from '../../../src/protocol/codec/index.ts'
import {
  groupRecords,
  metadataRecords,
  shareStateRecords,
  transactionRecords,
} from '../../../src/protocol/record-types.ts'
import * as consumerProtocol from '../../../src/protocol/schema/consumer-protocol.ts'
import * as control from '../../../src/protocol/schema/control-records.ts'
import * as principal from '../../../src/protocol/schema/principal.ts'
import * as producerSnapshot from '../../../src/protocol/schema/producer-snapshot.ts'
import * as quorumState from '../../../src/protocol/schema/quorum-state.ts'
import * as remoteLog from '../../../src/protocol/schema/remote-log-records.ts'

/** Every message of the protocol. */
export const allMessages: readonly AnyMessage[] = [
  RequestHeader,
  ResponseHeader,
  ...[...apis.values()].flatMap(({ request, response }) => [request, response]),
  ...metadataRecords.values(),
  ...[groupRecords, transactionRecords, shareStateRecords]
    .flatMap((types) => [...types.values()])
    .flatMap(({ key, value }) => [key, value]),
  ...[consumerProtocol, control, principal, producerSnapshot, quorumState, remoteLog].flatMap(
    (schemas): AnyMessage[] => Object.values(schemas),
  ),
]

/** Kafka's messages that samsa encodes without a schema: the entry of a transaction index. */
export const WITHOUT_SCHEMA: readonly string[] = ['AbortedTxn']

/** Returns samsa's name for a field. A field that Kafka renames keeps its name, which is in JSON output. */
export const ownFieldName = (message: string, field: string): string =>
  message === 'TxnOffsetCommitRequest'
    ? field.replace('generationIdOrMemberEpoch', 'generationId')
    : field

/** Yields every message in every version, including legacy versions. */
export function* everyVersion(): Generator<{ message: AnyMessage; version: number }> {
  for (const message of allMessages) {
    for (const { min, max } of [message.legacy, message.versions]) {
      for (let version = min; version <= max; version++) yield { message, version }
    }
  }
}
