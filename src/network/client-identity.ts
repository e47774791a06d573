import { decode, encodeToBuffer } from '../protocol/codec/index.ts'
import { ErrorCode, KafkaError } from '../protocol/errors.ts'
import { DefaultPrincipalData } from '../protocol/schema/principal.ts'
import { principalParts, principalText } from './principal.ts'

/** An authenticated principal. */
export interface Identity {
  /** Such as `User:alice`. */
  readonly principal: string
  /** Whether it authenticated with a delegation token. */
  readonly tokenAuthenticated: boolean
}

const PRINCIPAL_VERSION = 0
const VERSION_BYTES = 2
const IPV6_GROUPS = 8

/**
 * Serializes a principal for an Envelope request: a version, then the data (Kafka's `DefaultKafkaPrincipalBuilder`).
 */
export function principalBytes({ principal, tokenAuthenticated }: Identity): Buffer {
  const { principalType: type, principalName: name } = principalParts(principal)
  const data = { type, name, tokenAuthenticated }
  const version = Buffer.alloc(VERSION_BYTES)
  version.writeInt16BE(PRINCIPAL_VERSION)
  return Buffer.concat([version, encodeToBuffer(DefaultPrincipalData, PRINCIPAL_VERSION, data)])
}

/** @throws KafkaError PRINCIPAL_DESERIALIZATION_FAILURE */
export function identityOf(bytes: Buffer | null): Identity {
  try {
    const version = bytes!.readInt16BE(0)
    const decoded = decode(DefaultPrincipalData, version, bytes!, VERSION_BYTES).value
    const { type: principalType, name: principalName, tokenAuthenticated } = decoded
    return { principal: principalText({ principalType, principalName }), tokenAuthenticated }
  } catch (cause) {
    throw new KafkaError(ErrorCode.PRINCIPAL_DESERIALIZATION_FAILURE, undefined, { cause })
  }
}

/** The 4 or 16 bytes of an IP address. */
export function addressBytes(address: string): Buffer {
  if (!address.includes(':')) return Buffer.from(address.split('.').map(Number))
  const [head = [], tail = []] = address.split('::').map(groupsOf)
  const zeros = Array<number>(IPV6_GROUPS - head.length - tail.length).fill(0)
  const bytes = Buffer.alloc(2 * IPV6_GROUPS)
  for (const [index, group] of [...head, ...zeros, ...tail].entries()) {
    bytes.writeUInt16BE(group, 2 * index)
  }
  return bytes
}

/** Parses the 16-bit groups in part of an IPv6 address, which may end in an IPv4 address or a zone ID. */
function groupsOf(part: string): number[] {
  return part
    .replace(/%.*/, '')
    .split(':')
    .filter((group) => group !== '')
    .flatMap((group) => {
      if (!group.includes('.')) return [Number.parseInt(group, 16)]
      const [a, b, c, d] = group.split('.').map(Number)
      return [a! * 256 + b!, c! * 256 + d!]
    })
}

/**
 * Formats a 4- or 16-byte IP address.
 *
 * @throws KafkaError INVALID_REQUEST for any other length
 */
export function addressOf(bytes: Buffer): string {
  if (bytes.length === 4) return bytes.join('.')
  if (bytes.length !== 2 * IPV6_GROUPS) throw new KafkaError(ErrorCode.INVALID_REQUEST)
  return bytes.toString('hex').replace(/(.{4})(?=.)/g, '$1:')
}
