import type { DescMessage } from '@bufbuild/protobuf'
import { messagePath } from '../decoding/framing.ts'
import type { Schema } from './load.ts'

/**
 * Returns the message that a record's indexes select.
 *
 * @param indexes its index in the file, then in each enclosing message. Empty selects the first message
 * @throws Error if there is none
 */
export function messageAt(schema: Schema, indexes: readonly number[]): DescMessage {
  const [first = 0, ...inner] = indexes
  let message: DescMessage | undefined = schema.file.messages[first]
  for (const index of inner) message = message && indexedTypes(schema, message)[index]
  if (message) return message
  throw new Error(`the schema has no message at [${[first, ...inner].join(', ')}]`)
}

/** The lowest tag. A list of up to three indexes starts with a lower byte. */
const FIRST_TAG = 8

/**
 * Separates the message indexes of a payload from its message. Some Node.js clients omit the indexes.
 *
 * @returns the indexes, which are empty if there are none, and the message's bytes
 * @throws Error if the indexes are malformed
 */
export function splitPayload(schema: Schema, payload: Buffer): [readonly number[], Buffer] {
  try {
    const [indexes, end] = messagePath(payload)
    if (payload[0]! >= FIRST_TAG) messageAt(schema, indexes)
    return [indexes, payload.subarray(end)]
  } catch (error) {
    if (payload[0]! < FIRST_TAG) throw error
    return [[], payload]
  }
}

/** Returns the indexes that select a message of the schema. */
export function indexesOf(schema: Schema, message: DescMessage): readonly number[] {
  const { parent, file } = message
  if (parent === undefined) return [file.messages.indexOf(message)]
  return [...indexesOf(schema, parent), indexedTypes(schema, parent).indexOf(message)]
}

/** Returns the nested messages by index, with undefined in the positions of map entry types. */
function indexedTypes(
  { details, registry }: Schema,
  { proto, typeName }: DescMessage,
): readonly (DescMessage | undefined)[] {
  return proto.nestedType
    .filter(
      ({ name, options }) =>
        !options?.mapEntry || details.indexedEntries.has(`.${typeName}.${name}`),
    )
    .map(({ name }) => registry.getMessage(`${typeName}.${name}`))
}
