/**
 * Converts between Avro's binary encoding and the data after a schema id. They differ only for a top-level
 * `bytes` schema, whose length Confluent's serializers omit.
 */
import { sizeOfVarint, writeVarint } from '../../../protocol/records/varint.ts'
import type { Schema } from './schema.ts'

export const payloadStart = ({ type }: Schema, binary: Buffer): number =>
  type === 'bytes' ? binary.findIndex((byte) => byte < 0x80) + 1 : 0

export const toPayload = (schema: Schema, binary: Buffer): Buffer =>
  schema.type === 'bytes' ? binary.subarray(payloadStart(schema, binary)) : binary

export function fromPayload({ type }: Schema, payload: Buffer): Buffer {
  if (type !== 'bytes') return payload
  const length = Buffer.alloc(sizeOfVarint(payload.length))
  writeVarint(length, 0, payload.length)
  return Buffer.concat([length, payload])
}
