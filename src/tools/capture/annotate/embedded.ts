import { type AnyMessage, hasVersion } from '../../../protocol/codec/message.ts'
import { AnnotatingReader } from './annotating-reader.ts'
import { type Annotation, leftOver } from './annotation.ts'
import type { MessageContent } from './content.ts'
import type { Context } from './context.ts'
import { annotate, isComplete } from './message.ts'

/** A message embedded in a bytes field. */
interface EmbeddedMessage {
  readonly name: string
  readonly annotations: readonly Annotation[]
}

/**
 * Annotates an embedded message. Content of an uncertain type is annotated only if it decodes completely.
 *
 * @returns the annotations, the reason for omitting them, or undefined if uncertain content has no version prefix
 */
export function annotateEmbedded(
  content: MessageContent,
  bytes: Buffer,
  context: Context,
): EmbeddedMessage | { readonly reason: string } | undefined {
  const isCertain = content.kind !== 'versioned' || content.isCertain
  const reader = new AnnotatingReader(bytes, context)
  const found = reader.within(bytes.length, () => readPrefix(content, reader))
  if (found === undefined) {
    return isCertain ? { name: 'unknown', annotations: reader.annotations } : undefined
  }
  const { message, version } = found
  const body = annotate(message, version, bytes, { offset: reader.position, context })
  const last = body.at(-1)
  const end = last === undefined ? reader.position : last.offset + last.length
  const name = `${message.name} v${version}`
  if (!isCertain && (!isComplete(body) || end < bytes.length)) {
    const symptom = isComplete(body) ? `it ends after ${end} of ${bytes.length} bytes` : last!.value
    return { reason: `not expanded: the protocol type is not stated. Read as ${name}: ${symptom}` }
  }
  const annotations = [...reader.annotations, ...body]
  if (end < bytes.length) annotations.push(leftOver(bytes, end))
  return { name, annotations }
}

const VERSION_BYTES = 2

/** Reads the prefix that identifies the message and its version. */
function readPrefix(
  content: MessageContent,
  reader: AnnotatingReader,
): { readonly message: AnyMessage; readonly version: number } {
  switch (content.kind) {
    case 'versioned':
      return {
        message: content.message,
        version: clampVersion(content.message, reader.int16('version')),
      }
    case 'own version': {
      if (reader.remaining < VERSION_BYTES) reader.fail('version', 'the version is missing')
      const version = reader.bytes.readInt16BE(reader.position)
      return { message: content.message, version: clampVersion(content.message, version) }
    }
    case 'coordinator key': {
      const type = reader.int16('type')
      const message = content.types.get(type)?.key
      return { message: message ?? reader.reject(`unknown record type ${type}`), version: 0 }
    }
    case 'numbered': {
      if (content.isFramed) reader.uvarint('frameVersion')
      const type = Number(reader.uvarint('type'))
      const message = content.types.get(type) ?? reader.reject(`unknown record type ${type}`)
      const version = Number(reader.uvarint('version'))
      if (hasVersion(message, version)) return { message, version }
      return reader.reject(`${message.name} has no version ${version}`)
    }
  }
}

/** Clamps to a known version. Later versions are compatible with readers of the latest known one. */
function clampVersion({ versions }: AnyMessage, version: number): number {
  return Math.min(Math.max(version, versions.min), versions.max)
}
