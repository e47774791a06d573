import type { DescFile, DescMessage } from '@bufbuild/protobuf'
import type { GrowingBuffer } from '../../../util/growing-buffer.ts'
import { type JsonIndex, ROOT } from '../../../util/json-index.ts'
import type { Schema } from './load.ts'
import { MessageEncoder } from './message-encoder.ts'
import { indexesOf } from './message-indexes.ts'
import { WireWriter } from './wire-writer.ts'

/**
 * Appends a record, which may use schema or ProtoJSON field names.
 *
 * @throws Error that names the field, if the value does not match the message
 */
export type EncodeRecord = (value: JsonIndex, output: GrowingBuffer) => void

/** @param isPlain whether to omit the message indexes that Confluent serializers add */
export function recordEncoder(
  schema: Schema,
  message: DescMessage,
  isPlain: boolean,
): EncodeRecord {
  const encoder = new MessageEncoder(schema.registry, message)
  const prefix = isPlain ? Buffer.alloc(0) : indexPrefix(schema, message)
  return (value, output) => {
    try {
      const { bytes, length } = encoder.encode(value)
      output.append(prefix)
      output.appendRange(bytes, 0, length)
    } catch (error) {
      const meant = messageWithKeys(message, value)
      if (meant !== message && meant !== undefined)
        (error as Error).message +=
          `. The message ${meant.name} has these fields: select it with "message" in the topic's schema, or with --value-message`
      throw error
    }
  }
}

/** Returns a message of the file that has all keys of a value, preferring the given one. */
function messageWithKeys(given: DescMessage, value: JsonIndex): DescMessage | undefined {
  if (value.kindOf(ROOT) !== 'object') return undefined
  const keys = [...value.membersOf(ROOT).keys()]
  return [given, ...given.file.messages].find(({ fields }) =>
    keys.every((key) => fields.some(({ name, jsonName }) => key === name || key === jsonName)),
  )
}

/** Returns the serialized indexes that select a message. */
function indexPrefix(schema: Schema, message: DescMessage): Buffer {
  const indexes = indexesOf(schema, message)
  const output = new WireWriter()
  // A single zero abbreviates the first message.
  for (const each of indexes.join() === '0' ? [0] : [indexes.length, ...indexes])
    output.zigZag(each)
  return output.take()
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
