import { ApiKey } from '../../protocol/api-keys.ts'
import { apis } from '../../protocol/apis.ts'
import {
  type AnyField,
  elementType,
  type Fields,
  type WireType,
} from '../../protocol/codec/field.ts'
import { responseVersion } from '../../protocol/codec/headers.ts'
import { type AnyMessage, ZERO_UUID } from '../../protocol/codec/index.ts'
import { hasVersion } from '../../protocol/codec/message.ts'
import { type ErrorName, errorName } from '../../protocol/errors.ts'
import type { Exchange } from './exchange.ts'
import { readRequest, readResponse } from './explain/story/reading.ts'

/** The values by which exchanges can be filtered. */
export interface Findings {
  /** The distinct errors in the response. */
  readonly errors: readonly ErrorName[]
  /** The topic names and ids in the request or response. */
  readonly topics: readonly string[]
  readonly groups: readonly string[]
}

type Kind = keyof Findings
type Found = Readonly<Record<Kind, Set<string>>>
type Values = Readonly<Record<string, unknown>>

/** A field that holds an error, topic or group, or a struct that contains such fields. */
interface SearchedField {
  readonly name: string
  readonly kind: Kind | undefined
  readonly inner: readonly SearchedField[]
}

const TOPIC_ID = /[tT]opicIds?$/
const ERROR_FIELD = /[eE]rrorCode$/

/** Extracts the errors, topics and groups. Truncated or malformed frames are read as far as possible. */
export function findingsOf({ api, version = 0, request, response }: Exchange): Findings {
  const found = { errors: new Set<string>(), topics: new Set<string>(), groups: new Set<string>() }
  if (api !== undefined) {
    const { request: requestSchema, response: responseSchema } = apis.get(ApiKey[api])!
    if (hasVersion(requestSchema, version)) {
      collect(
        readRequest(requestSchema, version, request) as Values,
        searchedFieldsOf(requestSchema),
        found,
      )
    }
    if (
      response &&
      hasVersion(responseSchema, responseVersion(responseSchema, version, response.bytes))
    ) {
      collect(
        readResponse(responseSchema, version, response) as Values,
        searchedFieldsOf(responseSchema),
        found,
      )
    }
  }
  const { errors, topics, groups } = found
  return { errors: [...errors] as ErrorName[], topics: [...topics], groups: [...groups] }
}

function collect(values: Values, searched: readonly SearchedField[], found: Found): void {
  for (const { name, kind, inner } of searched) {
    const value = values[name]
    for (const each of Array.isArray(value) ? value : [value]) {
      // Skip absent fields, which have their type's default value.
      if (!each || each === ZERO_UUID) continue
      if (kind === undefined) collect(each, inner, found)
      else found[kind].add(kind === 'errors' ? errorName(each) : each)
    }
  }
}

const cache = new WeakMap<AnyMessage, readonly SearchedField[]>()

function searchedFieldsOf(message: AnyMessage): readonly SearchedField[] {
  let searched = cache.get(message)
  if (searched === undefined) {
    searched = findSearchedFields(message.fields, message.kind === 'response')
    cache.set(message, searched)
  }
  return searched
}

function findSearchedFields(fields: Fields, isResponse: boolean): readonly SearchedField[] {
  return Object.entries(fields).flatMap(([name, field]) => {
    const type = elementType(field.type)
    const kind = kindOf(name, type, field, isResponse)
    const inner = type.kind === 'struct' ? findSearchedFields(type.fields, isResponse) : []
    return kind === undefined && inner.length === 0 ? [] : [{ name, kind, inner }]
  })
}

function kindOf(
  name: string,
  { kind }: WireType,
  { modifiers }: AnyField,
  isResponse: boolean,
): Kind | undefined {
  if (kind === 'int16') return isResponse && ERROR_FIELD.test(name) ? 'errors' : undefined
  if (kind === 'uuid') return TOPIC_ID.test(name) ? 'topics' : undefined
  if (kind !== 'string') return undefined
  if (modifiers.entityType === 'topicName') return 'topics'
  return modifiers.entityType === 'groupId' ? 'groups' : undefined
}
