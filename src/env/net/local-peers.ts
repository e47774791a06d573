// Containers reach their host over a bridge, so a port for them must listen on all interfaces, and then select its peers.

import { BlockList, isIPv6 } from 'node:net'
import os from 'node:os'
import type { Network } from './network.ts'

/** The default names of the bridges of container engines and of their virtual machines. */
const CONTAINER_BRIDGE =
  /^(docker|podman|cni|nerdctl|virbr|lxcbr|lxdbr|incusbr|br-[0-9a-f]{12}$|bridge1\d\d$|vEthernet \((WSL|nat|Default Switch))/

/** Tests whether a peer's address belongs to this machine, or to one of its container networks. */
export function isLocalPeer(host: string, interfaces = os.networkInterfaces()): boolean {
  const local = new BlockList()
  for (const [name, addresses = []] of Object.entries(interfaces)) {
    for (const { address, cidr, family, internal, scopeid } of addresses) {
      const type = family === 'IPv4' ? 'ipv4' : 'ipv6'
      // Every network has the same link-local subnet.
      const hasLocalSubnet = internal || (CONTAINER_BRIDGE.test(name) && !scopeid)
      if (hasLocalSubnet && cidr !== null)
        local.addSubnet(address, Number(cidr.split('/')[1]), type)
      else local.addAddress(address, type)
    }
  }
  return local.check(host, isIPv6(host) ? 'ipv6' : 'ipv4')
}

/** Returns a network whose listener on all interfaces at one port closes the connections that `admits` rejects. */
export function withPeerFilter(
  network: Network,
  filteredPort: number,
  admits: (host: string) => boolean,
): Network {
  // A restart asks for the port that the system has selected.
  const ports = new Set([filteredPort])
  return {
    ...network,
    async listen(host, port, onConnection, tls) {
      if (host !== '' || !ports.has(port)) return network.listen(host, port, onConnection, tls)
      const filtered: typeof onConnection = (socket) =>
        admits(socket.remote.host) ? onConnection(socket) : socket.destroy()
      const listener = await network.listen(host, port, filtered, tls)
      ports.add(listener.address.port)
      return listener
    },
  }
}
