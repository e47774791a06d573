// Recognizes the contents of a bytes field that were copied without their frame.

import { isXerialHeader } from '../../../protocol/records/snappy.ts'
import {
  ConsumerProtocolAssignment,
  ConsumerProtocolSubscription,
} from '../../../protocol/schema/consumer-protocol.ts'
import { contextOf } from '../annotate/context.ts'
import { annotateEmbedded } from '../annotate/embedded.ts'
import { explainBytes, explainRequest } from '../explain/explain.ts'
import { isComplete } from './guess.ts'
import type { Section } from './section.ts'

const TOPIC_NAME = /^[\w.-]+$/
const LITTLE_ENDIAN_1 = 0x01000000

export function fieldContentsSection(bytes: Buffer): Section | undefined {
  return isXerialHeader(bytes, 0) ? snappySection(bytes) : consumerProtocolSection(bytes)
}

/** Decodes the bytes as the structure that the user has selected, even if they are malformed. */
export function memberDataSection(
  bytes: Buffer,
  structure: 'subscription' | 'assignment',
): Section {
  const message =
    structure === 'subscription' ? ConsumerProtocolSubscription : ConsumerProtocolAssignment
  const found = annotateEmbedded(
    { kind: 'versioned', message, isCertain: true },
    bytes,
    contextOf(),
  )
  if (found === undefined || 'reason' in found)
    throw new Error(`Failed to annotate ${message.name}`)
  const parts = explainBytes(bytes, (run) => run.annotations.push(...found.annotations))
  return { title: found.name, notes: [], offset: 0, bytes, parts }
}

/** Requires a topic, because the empty messages are mostly zeros. */
function consumerProtocolSection(bytes: Buffer): Section | undefined {
  for (const message of [ConsumerProtocolAssignment, ConsumerProtocolSubscription]) {
    const found = annotateEmbedded(
      { kind: 'versioned', message, isCertain: false },
      bytes,
      contextOf(),
    )
    if (found === undefined || 'reason' in found) continue
    const topic = found.annotations[2]?.value
    if (typeof topic !== 'string' || !TOPIC_NAME.test(topic)) continue
    if (isComplete(explainRequest(bytes))) return undefined
    const parts = explainBytes(bytes, (run) => run.annotations.push(...found.annotations))
    const note =
      'guessed: this is not a request, but it decodes as the embedded data of a classic group member. Select the structure with --as'
    return { title: found.name, notes: [note], offset: 0, bytes, parts }
  }
  return undefined
}

function snappySection(bytes: Buffer): Section {
  const versionNote = (version: number): string | undefined =>
    version === LITTLE_ENDIAN_1 ? '1 in little-endian order; the header is big-endian' : undefined
  const parts = explainBytes(bytes, (run) => {
    run.data('magic', 8)
    run.int32('version', versionNote)
    run.int32('compatibleVersion', versionNote)
    for (let index = 0; run.remaining > 0; index++) {
      const length = run.int32(`blocks[${index}].length`)
      if (length < 0) run.reject(`invalid block length ${length}`)
      run.data(`blocks[${index}].data`, length)
    }
  })
  return { title: 'snappy-java (xerial) stream', notes: [], offset: 0, bytes, parts }
}
