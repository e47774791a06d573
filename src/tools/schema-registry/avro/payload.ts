/**
 * Converts between Avro's binary encoding and the data after a schema id. They differ only for a top-level
 * `bytes` schema, whose length Confluent's serializers omit.
 */
import { sizeOfVarint, writeVarint } from '../../../protocol/records/varint.ts'
import type { Schema } from './schema.ts'

export const toPayload = ({ type }: Schema, binary: Buffer): Buffer =>
  type === 'bytes' ? binary.subarray(binary.findIndex((byte) => byte < 0x80) + 1) : binary

export function fromPayload({ type }: Schema, payload: Buffer): Buffer {
  if (type !== 'bytes') return payload
  const length = Buffer.alloc(sizeOfVarint(payload.length))
  writeVarint(length, 0, payload.length)
  return Buffer.concat([length, payload])
}
