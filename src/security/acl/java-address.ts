import { addressBytes } from '../../network/client-identity.ts'

/**
 * Formats an IP address like Java's `InetAddress.getHostAddress`, which ACL hosts are compared with. IPv6
 * addresses have all eight groups, as in `0:0:0:0:0:0:0:1`.
 */
export function javaAddress(address: string): string {
  if (!address.includes(':')) return address
  const bytes = addressBytes(address)
  const groups = Array.from({ length: bytes.length / 2 }, (_, i) => bytes.readUInt16BE(2 * i))
  return groups.map((group) => group.toString(16)).join(':')
}
