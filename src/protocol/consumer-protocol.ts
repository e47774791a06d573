import { DecodeError, decode, encodeToBuffer, type Message } from './codec/index.ts'
import {
  ConsumerProtocolAssignment,
  ConsumerProtocolSubscription,
} from './schema/consumer-protocol.ts'

/**
 * The data that consumers exchange through the classic protocol, which treats it as opaque bytes
 * (Kafka's `ConsumerProtocol`): a version, followed by a message of that version.
 */

const VERSION_SIZE = 2
/** Later versions only append fields, so they can be read as this one. */
const NEWEST_VERSION = 3

/** @throws DecodeError */
export const decodeSubscription = (bytes: Buffer): ConsumerProtocolSubscription =>
  decodeVersioned(ConsumerProtocolSubscription, bytes)

/**
 * Reads only the fields of version 0, with which every version starts. kafka-go specifies version 1,
 * but omits its additional field.
 *
 * @throws DecodeError
 */
export function decodeSubscribedTopics(bytes: Buffer): string[] {
  return decode(ConsumerProtocolSubscription, 0, bytes.subarray(VERSION_SIZE), 0).value.topics
}

/** @throws DecodeError */
export const decodeAssignment = (bytes: Buffer): ConsumerProtocolAssignment =>
  decodeVersioned(ConsumerProtocolAssignment, bytes)

/** @param version defaults to the latest */
export function encodeVersioned<V, I>(
  message: Message<V, I>,
  body: I,
  version = NEWEST_VERSION,
): Buffer {
  const bytes = Buffer.alloc(VERSION_SIZE)
  bytes.writeInt16BE(version)
  return Buffer.concat([bytes, encodeToBuffer(message, version, body)])
}

/**
 * Returns the version to decode with.
 *
 * @throws DecodeError if it is missing or negative
 */
export function versionOf(bytes: Buffer): number {
  if (bytes.length < VERSION_SIZE) throw new DecodeError('the version is missing', 0)
  const version = bytes.readInt16BE()
  if (version < 0) throw new DecodeError(`invalid version ${version}`, 0)
  return Math.min(version, NEWEST_VERSION)
}

function decodeVersioned<V, I>(message: Message<V, I>, bytes: Buffer): V {
  return decode(message, versionOf(bytes), bytes, VERSION_SIZE).value
}
