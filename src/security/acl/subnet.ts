import { addressBytes } from '../../network/client-identity.ts'

/** A range of IP addresses. */
interface Subnet {
  /** 4 or 16 bytes. */
  readonly address: Buffer
  /** Number of leading bits that all its addresses share. */
  readonly prefixLength: number
}

const IPV4 = /^(\d{1,3})\.(\d{1,3})\.(\d{1,3})\.(\d{1,3})\/(\d{1,2})$/

/** Parses CIDR notation, such as `10.0.0.0/8` or `fd00::/8`, or returns Kafka's reason for rejecting it. */
export function parseSubnet(text: string): Subnet | string {
  return text.includes(':') ? parseIpv6(text) : parseIpv4(text)
}

/** Checks whether an ACL's host is a subnet that contains the address (Kafka's `CidrUtils`). */
export function isInSubnet(address: string, host: string): boolean {
  const subnet = parseSubnet(host)
  if (typeof subnet === 'string') return false
  const bytes = addressBytes(address)
  if (bytes.length !== subnet.address.length) return false
  return bytes.every((byte, index) => {
    const hostBits = Math.min(8, Math.max(0, 8 * (index + 1) - subnet.prefixLength))
    return byte >> hostBits === subnet.address[index]! >> hostBits
  })
}

function parseIpv4(text: string): Subnet | string {
  const bytes = IPV4.exec(text)?.slice(1).map(Number)
  if (bytes === undefined) return `Could not parse [${text}]`
  const prefixLength = bytes.pop()!
  const tooLarge = bytes.find((byte) => byte > 255)
  if (tooLarge !== undefined) return `Value [${tooLarge}] not in range [0,255]`
  if (prefixLength > 32) return `Value [${prefixLength}] not in range [0,32]`
  return { address: Buffer.from(bytes), prefixLength }
}

function parseIpv6(text: string): Subnet | string {
  const slash = text.indexOf('/')
  const [address, prefix] = [text.slice(0, slash), text.slice(slash + 1)]
  if (!/^[+-]?\d{1,9}$/.test(prefix)) return `Could not parse [${text}] - invalid prefix length`
  const prefixLength = Number(prefix)
  if (prefixLength < 0 || prefixLength > 128) {
    return `Could not parse [${text}] - prefix length must be between 0 and 128`
  }
  // Java accepts brackets and a zone id, and treats an IPv4-mapped address as IPv4.
  const bare = address.replace(/^\[(.*)\]$/, '$1').replace(/%\w+$/, '')
  if (!/^[\da-f:.]+$/i.test(bare) || !URL.canParse(`http://[${bare}]`)) {
    return `Could not parse [${address}]`
  }
  const bytes = addressBytes(bare)
  if (bytes.toString('hex').startsWith('00000000000000000000ffff')) {
    return `Could not parse [${address}] - not an IPv6 address`
  }
  return { address: bytes, prefixLength }
}
