import type { DescFile, DescMessage } from '@bufbuild/protobuf'
import type { Json } from '../../../util/json.ts'
import { MessageEncoder } from './from-json.ts'
import type { Schema } from './load.ts'
import { indexesOf } from './message-indexes.ts'

/**
 * Encodes a record, preceded by the message indexes that Confluent serializers add.
 *
 * @param value may use schema or ProtoJSON field names
 * @throws Error that names the field, if the value does not match the message
 */
export function encodeRecord(schema: Schema, message: DescMessage, value: Json): Buffer {
  const bytes = new MessageEncoder(schema.registry).encode(message, value, '')
  return Buffer.concat([indexPrefix(schema, message), bytes])
}

/** Returns the serialized indexes that select a message. */
function indexPrefix(schema: Schema, message: DescMessage): Buffer {
  const indexes = indexesOf(schema, message)
  // A single zero abbreviates the first message.
  const prefix = indexes.join() === '0' ? [0] : [indexes.length, ...indexes].flatMap(zigZagVarint)
  return Buffer.from(prefix)
}

/**
 * @param name with or without the package (default: the first message)
 * @throws TypeError that lists the messages
 */
export function findMessage(file: DescFile, name: string | undefined): DescMessage {
  if (file.messages.length === 0) throw new TypeError('the schema has no message')
  if (name === undefined) return file.messages[0]!
  const withNested = (each: DescMessage): DescMessage[] => [
    each,
    ...each.nestedMessages.flatMap(withNested),
  ]
  const all = file.messages.flatMap(withNested)
  const names = [name, `${file.proto.package}.${name}`]
  const found = all.find(({ typeName }) => names.includes(typeName))
  if (found !== undefined) return found
  const known = all.map(({ typeName }) => typeName).join(', ')
  throw new TypeError(`the schema has no message ${name}; its messages are ${known}`)
}

function zigZagVarint(value: number): number[] {
  const bytes: number[] = []
  let left = 2 * value
  for (; left > 0x7f; left >>>= 7) bytes.push((left & 0x7f) | 0x80)
  return [...bytes, left]
}
