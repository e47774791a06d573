import type { Api } from '../../protocol/apis.ts'
import { type AnyMessage, includes } from '../../protocol/codec/index.ts'
import { hasVersion } from '../../protocol/codec/message.ts'
import { METADATA_TOPIC, METADATA_TOPIC_ID } from '../../protocol/metadata-topic.ts'
import { mayHoldCredentials } from '../../protocol/mistakes/credentials.ts'
import type { Annotation, AnnotationType } from './annotate/annotation.ts'
import { annotateRequest, annotateResponse } from './annotate/frame.ts'
import { type IsSecret, secretsOf } from './explain/secrets.ts'

const BLANK = '*'.charCodeAt(0)
/** An array index in a path such as `topics[3].name`. */
const ELEMENT = /\[\d+\]/g

/** Fields with embedded messages, which may contain secrets. */
const OTHER_SECRETS: Readonly<Record<string, string>> = {
  EnvelopeRequest: 'requestData',
  EnvelopeResponse: 'responseData',
  // The metadata log contains user credentials.
  FetchSnapshotResponse: 'topics.partitions.unalignedRecords',
}
/** The start of the header is never redacted, so that a truncated request can be identified. */
const HEADER_START = 8
const UNREAD: ReadonlySet<AnnotationType> = new Set(['malformed', 'omitted', 'left over'])
/** Offset of the first topic in a Fetch response, from version 12. */
const FETCHED_TOPIC_AT = 16
const METADATA_ID = Buffer.from(METADATA_TOPIC_ID, 'base64url')

/** Returns the detector for a frame's secrets, or undefined if it has none. */
type SecretFinder = (frame: Buffer) => IsSecret | undefined

/** Filled on first use, because searching all schemas would delay the start. */
const finders = new Map<AnyMessage, SecretFinder>()

function findSecrets(message: AnyMessage, frame: Buffer): IsSecret | undefined {
  let finder = finders.get(message)
  if (finder === undefined) {
    finder = createFinder(message)
    finders.set(message, finder)
  }
  return finder(frame)
}

function createFinder(message: AnyMessage): SecretFinder {
  const { name } = message
  const other = OTHER_SECRETS[name]
  if (name === 'FetchResponse') return metadataRecords
  if (other !== undefined) return () => secretAt(other)
  if (mayHoldCredentials(message)) return () => secretsOf(name)
  return () => undefined
}

/** Returns whether redaction may change a frame. */
export const isRedactable = (message: AnyMessage, frame: Buffer): boolean =>
  findSecrets(message, frame) !== undefined

const secretAt =
  (secretPath: string): IsSecret =>
  ({ path, secret }) =>
    secret === true || path.replaceAll(ELEMENT, '') === secretPath

/** The metadata log contains user credentials. It is always fetched on its own. */
function metadataRecords(frame: Buffer): IsSecret | undefined {
  const isMetadata =
    METADATA_ID.equals(frame.subarray(FETCHED_TOPIC_AT, FETCHED_TOPIC_AT + METADATA_ID.length)) ||
    // Skip the name's length prefix.
    frame.toString('latin1', FETCHED_TOPIC_AT + 1, FETCHED_TOPIC_AT + 1 + METADATA_TOPIC.length) ===
      METADATA_TOPIC
  return isMetadata ? secretAt('responses.partitions.records') : undefined
}

/** Redacts a request's secrets in place. Lengths are preserved, so it can still be decoded. */
export function redactRequest(frame: Buffer, { request }: Api, version: number): void {
  const isSecret = findSecrets(request, frame)
  if (isSecret === undefined) return
  redact(frame, annotateRequest(frame).annotations, isSecret, includes(request.flexible, version))
}

/** Redacts a response's secrets, like {@link redactRequest}. */
export function redactResponse(frame: Buffer, api: Api, version: number): void {
  const isSecret = findSecrets(api.response, frame)
  if (isSecret === undefined) return
  const { annotations } = annotateResponse(frame, api, version)
  redact(frame, annotations, isSecret, includes(api.response.flexible, version))
}

/** Redacts secret values and all bytes that cannot be decoded. */
function redact(
  frame: Buffer,
  annotations: readonly Annotation[],
  isSecret: IsSecret,
  isCompact: boolean,
): void {
  for (const part of annotations) {
    const { type, offset, length } = part
    if (UNREAD.has(type)) frame.fill(BLANK, Math.max(offset, HEADER_START), offset + length)
    else if (isSecret(part) && !redactForwarded(frame, part)) redactValue(frame, part, isCompact)
  }
}

/** Redacts only the secrets of the request in an Envelope. @returns false for any other part */
function redactForwarded(frame: Buffer, { content, value, offset, length }: Annotation): boolean {
  if (content?.kind !== 'request' || !Buffer.isBuffer(value)) return false
  const request = frame.subarray(offset + length - value.length, offset + length)
  const { api, version = -1, annotations } = annotateRequest(request)
  const isKnown = api !== undefined && api.name !== 'Envelope' && hasVersion(api.request, version)
  if (!isKnown || annotations.some(({ type }) => UNREAD.has(type))) return false
  redactRequest(request, api, version)
  return true
}

/** Redacts a string or bytes value but not its length prefix. */
function redactValue(
  frame: Buffer,
  { offset, length, type }: Annotation,
  isCompact: boolean,
): void {
  let begin = offset
  if (!isCompact) begin += type === 'string' ? 2 : 4
  else while (frame[begin++]! >= 0x80);
  frame.fill(BLANK, begin, offset + length)
}
