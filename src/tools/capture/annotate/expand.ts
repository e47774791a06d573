import { COMPRESSION_NAMES, decompress } from '../../../protocol/records/compression.ts'
import { decompressMessages } from '../../../protocol/records/legacy/message-set.ts'
import { TooLargeError } from '../../../protocol/records/record-error.ts'
import { AnnotatingReader } from './annotating-reader.ts'
import type { Annotation, NestedAnnotations } from './annotation.ts'
import { annotateBatches } from './batches.ts'
import type { CompressedContent, Content, TelemetryContent, WrappedContent } from './content.ts'
import type { Context } from './context.ts'
import { annotateEmbedded } from './embedded.ts'
import { annotateRequest } from './frame.ts'
import { annotateMessages } from './message-set.ts'
import { annotateMetrics } from './metrics.ts'
import { annotateRecords } from './records.ts'

/** Maximum depth to which nested structures are expanded. */
const MAX_DEPTH = 6

/** Expands the nested structures of annotations, within the budgets of the context. */
export function expandAnnotations(
  annotations: readonly Annotation[],
  context: Context,
  depth = 0,
): Annotation[] {
  return annotations.map((annotation) => {
    if (annotation.content === undefined) return annotation
    const { content, ...known } = annotation
    const bytes = annotation.value as Buffer
    const offset = annotation.offset + annotation.length - bytes.length
    if (depth >= MAX_DEPTH || context.annotations <= 0) {
      return { ...known, note: 'not expanded: the frame exceeds the display limit' }
    }
    const found = expandContent(content, bytes, context)
    if (found === undefined) return known
    if ('reason' in found) return { ...known, note: found.reason }
    const inside: NestedAnnotations = {
      name: found.name,
      bytes: found.unpacked ?? bytes,
      ...(found.unpacked === undefined && { offset }),
      annotations: expandAnnotations(found.annotations, context, depth + 1),
    }
    if (content.kind === 'versioned' && !content.isCertain) {
      return { ...known, inside, note: 'guessed: the protocol type is not stated' }
    }
    return { ...known, inside }
  })
}

type Expansion =
  | {
      readonly name: string
      readonly annotations: readonly Annotation[]
      /** The decompressed bytes. */
      readonly unpacked?: Buffer
    }
  /** The content cannot be expanded. */
  | { readonly reason: string }

/** @returns undefined if content of an uncertain type has no version prefix */
function expandContent(content: Content, bytes: Buffer, context: Context): Expansion | undefined {
  switch (content.kind) {
    case 'records': {
      const reader = new AnnotatingReader(bytes, context)
      annotateBatches(reader, content)
      return { name: 'record batches', annotations: reader.annotations }
    }
    case 'compressed':
    case 'wrapped':
    case 'telemetry':
      return expandCompressed(content, bytes, context)
    case 'request': {
      const { api, annotations } = annotateRequest(bytes, { context })
      return { name: `a request: ${api?.name ?? 'unknown'}`, annotations }
    }
    default:
      return annotateEmbedded(content, bytes, context)
  }
}

/** Decompresses the bytes and annotates the result. */
function expandCompressed(
  content: CompressibleContent,
  bytes: Buffer,
  context: Context,
): Expansion {
  const { kind, compression } = content
  const maxBytes = context.openedBytes
  if (maxBytes === 0 && compression !== 0)
    return { reason: 'not expanded: the decompression limit of the frame was reached' }
  let unpacked: Buffer
  try {
    unpacked =
      kind === 'wrapped'
        ? decompressMessages(content.magic, compression, bytes, maxBytes)
        : decompress(compression, bytes, maxBytes)
  } catch (error) {
    // A failed attempt may have used the whole budget. Halving it bounds all attempts to twice the
    // budget.
    context.openedBytes = Math.floor(maxBytes / 2)
    const isTooLarge = error instanceof TooLargeError
    const reason = isTooLarge
      ? `the decompressed size exceeds ${maxBytes} bytes`
      : (error as Error).message
    return { reason: `not expanded: ${reason}` }
  }
  if (compression !== 0) context.openedBytes -= unpacked.length
  const reader = new AnnotatingReader(unpacked, context)
  reader.within(unpacked.length, () => {
    if (kind === 'compressed') annotateRecords(reader, '', content.batch)
    else if (kind === 'wrapped') annotateMessages(reader, content.topic)
    else annotateMetrics(reader)
  })
  const { annotations } = reader
  if (compression === 0) return { name: NAMES[kind], annotations }
  return { name: `${COMPRESSION_NAMES[compression]}: ${NAMES[kind]}`, annotations, unpacked }
}

type CompressibleContent = CompressedContent | WrappedContent | TelemetryContent

const NAMES = { compressed: 'records', wrapped: 'messages', telemetry: 'metrics' } as const
