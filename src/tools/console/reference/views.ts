import type { ApiName } from '../../../protocol/api-keys.ts'
import { type Api, apis } from '../../../protocol/apis.ts'
import { SIZE_BYTES } from '../../../protocol/big-endian.ts'
import type { AnyField, Fields, WireType } from '../../../protocol/codec/field.ts'
import { requestHeaderVersion, responseHeaderVersion } from '../../../protocol/codec/headers.ts'
import { type AnyMessage, includes, type Versions } from '../../../protocol/codec/index.ts'
import { planStruct } from '../../../protocol/codec/plan.ts'
import { type Explanation, explainRequest, explainResponse } from '../../capture/explain/explain.ts'
import type { FrameView } from '../../capture/views.ts'
import {
  apiReference,
  type Example,
  type MessageReference,
  ruleTitlesOf,
} from '../../protocol-reference/index.ts'

/** An inclusive version range. */
export type Range = readonly [first: number, last: number]

/** An entry in the API list. */
export interface ApiSummary {
  readonly name: string
  readonly key: number
  readonly versions: Range
  /** The versions that the broker serves. Kafka 4.0 has removed the earlier ones. */
  readonly served: Range
  /** The sender and receiver of the request. */
  readonly between: string
  /** Markdown, like all text in this file: backticks mark inline code. */
  readonly purpose: string
}

/** The full reference of an API. */
export interface ApiView extends ApiSummary {
  /** Changes by version. */
  readonly changes: { readonly [version: number]: string }
  /** Names of the errors that clients should expect. */
  readonly errors: readonly string[]
  /** Titles of the rules that apply to the API. */
  readonly rules: readonly string[]
  readonly request: MessageView
  readonly response: MessageView
}

export interface MessageView {
  /** Header version by API version. */
  readonly headerVersions: { readonly [version: number]: number }
  readonly fields: readonly FieldView[]
}

export interface FieldView {
  readonly name: string
  /** For example `int32` or `[]string`. `struct` and `[]struct` have {@link fields}. */
  readonly type: string
  readonly versions: Range
  /** Versions in which the field is nullable. */
  readonly nullable?: Range
  /** Tag of a tagged field (KIP-482), which flexible versions omit when it has the default value. */
  readonly tag?: number
  /** Default value. 64-bit integers are strings. */
  readonly fallback?: string | number | boolean | null
  /** Kafka's entity type, such as `topicName`. */
  readonly names?: string
  /** Description of the field. */
  readonly text: string
  readonly fields?: readonly FieldView[]
}

/** An annotated sample request and response. */
export interface ExampleView {
  readonly version: number
  readonly request: FrameView
  readonly response: FrameView
}

export function exampleView(name: ApiName, { version, request, response }: Example): ExampleView {
  const asked = request.subarray(SIZE_BYTES)
  const answered = response.subarray(SIZE_BYTES)
  const view = (bytes: Buffer, explanation: Explanation) => ({
    bytes: bytes.toString('base64'),
    length: bytes.length,
    explanation,
  })
  return {
    version,
    request: view(asked, explainRequest(asked)),
    response: view(answered, explainResponse(answered, name, version)),
  }
}

/** Lists all APIs, sorted by key. */
export function apiSummaries(): Promise<readonly ApiSummary[]> {
  return Promise.all(
    [...apis.values()]
      .sort((a, b) => a.key - b.key)
      .map(async (api) => {
        const { between, purpose } = await apiReference(api.name)
        return { ...common(api), between, purpose }
      }),
  )
}

export async function apiView(api: Api): Promise<ApiView> {
  const { request, response, versions: changes, ...texts } = await apiReference(api.name)
  return {
    ...common(api),
    ...texts,
    changes,
    rules: await ruleTitlesOf(api.name),
    request: messageView(api, api.request, request, requestHeaderVersion),
    response: messageView(api, api.response, response, responseHeaderVersion),
  }
}

const common = ({ name, key, request }: Api) => ({
  name,
  key,
  versions: rangeOf(request)!,
  served: [request.versions.min, request.versions.max] as const,
})

/** Includes the versions that were removed after Kafka 3.9, because old clients use them. */
const rangeOf = ({ versions, legacy }: AnyMessage): Range => [
  legacy.max < legacy.min ? versions.min : legacy.min,
  versions.max,
]

function messageView(
  { key }: Api,
  message: AnyMessage,
  { fields: texts }: MessageReference,
  headerVersion: (api: number, version: number) => number,
): MessageView {
  const [first, last] = rangeOf(message)
  const versions = Array.from({ length: last - first + 1 }, (_, i) => first + i)
  return {
    headerVersions: Object.fromEntries(versions.map((each) => [each, headerVersion(key, each)])),
    fields: fieldViews(message, message.fields, texts, ''),
  }
}

function fieldViews(
  message: AnyMessage,
  fields: Fields,
  texts: MessageReference['fields'],
  parent: string,
): FieldView[] {
  const { max } = message.versions
  const plans = planStruct(fields, max, includes(message.flexible, max)).fields
  return Object.entries(fields).map(([name, field]) => {
    const path = `${parent}${name}`
    const { versions, nullable, tag, entityType } = field.modifiers
    const { fallback } = plans.find((each) => each.name === name)!
    const inner = innerFields(field.type)
    const nulls = within(nullable, message)
    return {
      name,
      type: typeText(field.type),
      versions: within(versions, message) ?? rangeOf(message),
      ...(nulls && { nullable: nulls }),
      ...(tag !== undefined && { tag }),
      ...(isPlain(fallback) && { fallback }),
      ...(typeof fallback === 'bigint' && { fallback: String(fallback) }),
      ...(entityType && { names: entityType }),
      text: texts[path] ?? '',
      ...(inner && { fields: fieldViews(message, inner, texts, `${path}.`) }),
    }
  })
}

function within({ min, max }: Versions, message: AnyMessage): Range | undefined {
  const [first, last] = rangeOf(message)
  const range = [Math.max(min, first), Math.min(max, last)] as const
  return range[0] > range[1] ? undefined : range
}

const isPlain = (value: unknown): value is string | number | boolean | null =>
  value === null || ['string', 'number', 'boolean'].includes(typeof value)

const typeText = (type: WireType): string =>
  type.kind === 'array' ? `[]${typeText(type.element)}` : type.kind

function innerFields(type: AnyField['type']): Fields | undefined {
  if (type.kind === 'array') return innerFields(type.element)
  return type.kind === 'struct' ? type.fields : undefined
}
