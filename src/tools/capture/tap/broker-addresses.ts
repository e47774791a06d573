import { ApiKey } from '../../../protocol/api-keys.ts'
import { type Api, apis } from '../../../protocol/apis.ts'
import { type Fields, structFields } from '../../../protocol/codec/field.ts'
import {
  encodeResponseFrame,
  ResponseHeader,
  responseHeaderVersion,
  responseVersion,
} from '../../../protocol/codec/headers.ts'
import { DecodeError, decode } from '../../../protocol/codec/index.ts'
import { hasVersion } from '../../../protocol/codec/message.ts'
import type { ApiVersionsResponse } from '../../../protocol/schema/api-versions.ts'

/** A broker address in a response. It is modified in place before the response is re-encoded. */
export interface BrokerAddress {
  /** Undefined if the response does not identify the broker. */
  readonly nodeId?: number
  readonly brokerId?: number
  host: string
  port: number
}

/** A response that must be rewritten before it is forwarded. */
export interface RewritableResponse {
  readonly addresses: readonly BrokerAddress[]
  /** Encodes the response with the updated addresses and its size prefix. */
  encode(): readonly Buffer[]
}

type Struct = Record<string, unknown>

/** Fields with Kafka Streams application endpoints, which must not be rewritten. */
const APPLICATION_ENDPOINTS = /^(partitionsBy)?[uU]serEndpoint$/

/** The APIs whose responses contain broker addresses. */
const apisWithAddresses: ReadonlySet<Api> = new Set(
  [...apis.values()].filter(({ response }) => hasAddresses(response.fields)),
)

function hasAddresses(fields: Fields): boolean {
  if (isAddress(fields)) return true
  return innerStructs(fields).some(([, inner]) => hasAddresses(inner))
}

function isAddress(fields: Fields): boolean {
  return 'host' in fields && 'port' in fields
}

function innerStructs(fields: Fields): (readonly [name: string, fields: Fields])[] {
  return Object.entries(fields).flatMap(([name, { type }]) => {
    const inner = structFields(type)
    return inner === undefined || APPLICATION_ENDPOINTS.test(name) ? [] : [[name, inner] as const]
  })
}

/** Checks whether a response must be buffered and inspected before it is forwarded. */
export function mayContainBrokerAddresses(key: number, version: number): boolean {
  const api = apis.get(key)
  if (api === undefined) return false
  return (
    key === ApiKey.ApiVersions || (apisWithAddresses.has(api) && hasVersion(api.response, version))
  )
}

/**
 * Finds the broker addresses in a response for which {@link mayContainBrokerAddresses} is true.
 * @param frame without its size prefix
 * @returns undefined if the response needs no rewriting
 */
export function parseRewritableResponse(
  frame: Buffer,
  key: number,
  version: number,
): RewritableResponse | undefined {
  const { response } = apis.get(key)!
  try {
    const header = decode(ResponseHeader, responseHeaderVersion(key, version), frame)
    const { value: body, end } = decode(
      response,
      responseVersion(response, version, frame),
      frame,
      header.end,
    )
    const addresses: BrokerAddress[] = []
    collectAddresses(body as Struct, response.fields, addresses)
    const isNarrowed =
      key === ApiKey.ApiVersions && narrowToKnownVersions(body as ApiVersionsResponse)
    if (addresses.length === 0 && !isNarrowed) return undefined
    const encode = (): readonly Buffer[] => {
      const pieces = encodeResponseFrame(response, version, header.value.correlationId, body)
      if (end === frame.length) return pieces
      // Keep left-over bytes, so that the tap does not hide the broker's mistake.
      const whole = Buffer.concat([...pieces, frame.subarray(end)])
      whole.writeInt32BE(whole.length - 4)
      return [whole]
    }
    return { addresses, encode }
  } catch (error) {
    // Forward undecodable responses unchanged.
    if (error instanceof DecodeError || error instanceof RangeError) return undefined
    throw error
  }
}

function collectAddresses(value: Struct, fields: Fields, addresses: BrokerAddress[]): void {
  if (isAddress(fields)) {
    const address = value as unknown as BrokerAddress
    // The address is empty when no coordinator is available.
    if (address.host !== '' && address.port > 0) addresses.push(address)
  }
  for (const [name, inner] of innerStructs(fields)) {
    const found = value[name] as Struct | readonly Struct[] | null
    for (const each of [found ?? []].flat()) collectAddresses(each as Struct, inner, addresses)
  }
}

/** Caps the advertised versions, because addresses in newer response versions could not be rewritten. */
function narrowToKnownVersions({ errorCode, apiKeys }: ApiVersionsResponse): boolean {
  if (errorCode !== 0) return false
  let hasChanged = false
  for (const each of apiKeys) {
    const api = apis.get(each.apiKey)
    if (api === undefined || !apisWithAddresses.has(api)) continue
    const { max } = api.response.versions
    if (each.maxVersion <= max) continue
    each.maxVersion = max
    hasChanged = true
  }
  return hasChanged
}
