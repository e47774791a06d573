import { compileRead } from './compile-read.ts'
import { compileWrite } from './compile-write.ts'
import { type Codec, hasVersion, type Message } from './message.ts'
import { DecodeError, Reader } from './reader.ts'
import { includes } from './versions.ts'
import { EncodeError, Writer } from './writer.ts'

/** A decoded message and its end offset in the buffer. */
export interface Decoded<Value> {
  readonly value: Value
  readonly end: number
}

/**
 * Returns the codec of a version, compiling it on first use.
 *
 * @throws RangeError if the message has no such version
 */
export function codecOf<V, I>(message: Message<V, I>, version: number): Codec<V, I> {
  const known = message.codecs[version]
  if (known !== undefined) return known
  if (!hasVersion(message, version)) {
    const { min, max } = message.versions
    throw new RangeError(`${message.name} has versions ${min} to ${max}, not ${version}`)
  }
  const codec = lazyCodec(message, version)
  message.codecs[version] = codec
  return codec
}

/** Compiles the reader and the writer separately, because a process usually needs only one of them. */
function lazyCodec<V, I>(message: Message<V, I>, version: number): Codec<V, I> {
  const flexible = includes(message.flexible, version)
  const codec = {
    version,
    read(reader: Reader): V {
      codec.read = compileRead<V>(message.fields, version, flexible)
      return codec.read(reader)
    },
    write(writer: Writer, input: I): void {
      codec.write = compileWrite<I>(message.fields, version, flexible)
      codec.write(writer, input)
    },
  }
  return codec
}

/**
 * Decodes a message. Bytes and records are views of `buffer`.
 *
 * @throws DecodeError if the bytes are malformed
 */
export function decode<V, I>(
  message: Message<V, I>,
  version: number,
  buffer: Buffer,
  offset = 0,
): Decoded<V> {
  const codec = codecOf(message, version)
  const reader = new Reader(buffer, offset)
  try {
    const value = codec.read(reader)
    return { value, end: reader.position }
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error
    throw new DecodeError(`${message.name} v${version}: ${error.message}`, error.offset)
  }
}

/**
 * Encodes a message as a list of chunks. Record bytes are not copied, so they must not change until
 * the chunks have been consumed.
 *
 * @throws EncodeError if a value does not fit its field, or this version does not support it
 */
export function encode<V, I>(message: Message<V, I>, version: number, input: I): Buffer[] {
  const writer = new Writer()
  writeMessage(writer, message, version, input)
  return writer.chunks()
}

/** Like {@link encode}, but returns a single buffer. */
export function encodeToBuffer<V, I>(message: Message<V, I>, version: number, input: I): Buffer {
  const writer = new Writer()
  writeMessage(writer, message, version, input)
  return writer.toBuffer()
}

/** Returns the size of a message in bytes. Its records may be regions. */
export function encodedSize<V, I>(message: Message<V, I>, version: number, input: I): number {
  const writer = new Writer()
  writeMessage(writer, message, version, input)
  return writer.length
}

/** Appends a message to `writer`. */
export function writeMessage<V, I>(
  writer: Writer,
  message: Message<V, I>,
  version: number,
  input: I,
): void {
  const codec = codecOf(message, version)
  try {
    codec.write(writer, input)
  } catch (error) {
    if (!(error instanceof EncodeError)) throw error
    throw new EncodeError(`${message.name} v${version}: ${error.message}`)
  }
}
