import net from 'node:net'
import type { NetworkInterfaceInfo } from 'node:os'
import { t } from '#tap'
import type { HttpHandler, HttpLimits } from '../../../../src/env/net/http.ts'
import { isLocalPeer, withPeerFilter } from '../../../../src/env/net/local-peers.ts'
import type { Network, NetworkSocket } from '../../../../src/env/net/network.ts'
import { systemHttp } from '../../../../src/env/net/node-http.ts'

function address(cidr: string, more: object = {}): NetworkInterfaceInfo {
  const address = cidr.split('/')[0]!
  const family = net.isIPv6(address) ? { family: 'IPv6', scopeid: 0 } : { family: 'IPv4' }
  return { address, cidr, internal: false, ...family, ...more } as NetworkInterfaceInfo
}

const LIMITS: HttpLimits = {
  maxBodyBytes: 1024,
  maxHeldBytes: 1024,
  maxRequests: 10,
  maxConnections: 10,
  requestTimeoutMs: 30_000,
}

const INTERFACES = {
  lo: [address('127.0.0.1/8', { internal: true }), address('::1/128', { internal: true })],
  eth0: [address('192.0.2.10/24'), address('2001:db8:1::10/64')],
  docker0: [
    address('172.17.0.1/16'),
    address('2001:db8:2::1/64'),
    address('fe80::1/64', { scopeid: 3 }),
  ],
  podman0: [address('10.88.0.1/16', { cidr: null })],
  down: undefined,
}

t.test('only this machine and its container networks are local', async (t) => {
  for (const [host, expected] of Object.entries({
    '127.0.0.1': true,
    '127.0.0.2': true,
    '::1': true,
    '192.0.2.10': true,
    '192.0.2.11': false,
    '2001:db8:1::10': true,
    '2001:db8:1::11': false,
    '172.17.255.2': true,
    '172.18.0.2': false,
    '2001:db8:2::5': true,
    'fe80::1': true,
    'fe80::2': false,
    '10.88.0.1': true,
    '10.88.0.2': false,
    '::ffff:127.0.0.1': true,
    '::ffff:172.17.0.2': true,
    '::ffff:192.0.2.10': true,
    '::ffff:192.0.2.11': false,
    '': false,
  })) {
    t.equal(isLocalPeer(host, INTERFACES), expected, host)
  }
})

t.test("a container network is recognized by its bridge's name", async (t) => {
  const admitsNeighbour = (name: string) =>
    isLocalPeer('198.51.100.2', { [name]: [address('198.51.100.1/24')] })
  const bridges = ['docker0', 'br-0123456789ab', 'podman1', 'cni0', 'bridge100', 'vEthernet (WSL)']
  const others = ['eth0', 'wlan0', 'tun0', 'br0', 'br-lan', 'bridge0', 'vEthernet (External)']
  t.strictSame([...bridges, ...others].filter(admitsNeighbour), bridges)
})

/** Listens on a mock network. @returns whether a connection from a peer is accepted */
function filteredListeners(filteredPort: number) {
  let accept: (socket: NetworkSocket) => void
  const listen: Network['listen'] = async (host, port, onConnection) => {
    accept = onConnection
    return { address: { host, port: port || 40_000 }, close: async () => {} }
  }
  const network = withPeerFilter({ listen } as Network, filteredPort, (host) => host === 'local')
  return async (host: string, port: number, peer: string): Promise<string[]> => {
    const events: string[] = []
    await network.listen(host, port, () => events.push('accepted'))
    const destroy = () => void events.push('closed')
    accept({ remote: { host: peer, port: 1 }, destroy } as NetworkSocket)
    return events
  }
}

t.test('the filter applies to one port on all interfaces, also after a restart', async (t) => {
  const fixed = filteredListeners(19_092)
  t.strictSame(await fixed('', 19_092, 'local'), ['accepted'])
  t.strictSame(await fixed('', 19_092, 'remote'), ['closed'])
  t.strictSame(await fixed('', 9092, 'remote'), ['accepted'])
  const free = filteredListeners(0)
  t.strictSame(await free('localhost', 0, 'remote'), ['accepted'])
  t.strictSame(await free('', 0, 'remote'), ['closed'])
  t.strictSame(await free('', 40_000, 'remote'), ['closed'])
})

t.test('an HTTP port refuses a peer before and after its handler loads', async (t) => {
  const ok = { status: 200, headers: {}, body: 'inside' }
  const handler: HttpHandler = { admit: () => ok, respond: async () => ok, refuse: () => ok }
  let [isAdmitted, loads] = [false, 0]
  const peers = new Set<string>()
  const admits = (host: string): boolean => peers.add(host) && isAdmitted
  const load = async (): Promise<HttpHandler> => {
    loads++
    return handler
  }
  const listener = await systemHttp.listen({ port: 0, admits }, load, LIMITS)
  t.teardown(() => listener.close())
  const request = async (): Promise<string> => {
    const socket = net.connect(listener.address.port, '127.0.0.1').on('error', () => {})
    let response = ''
    socket.on('data', (bytes) => {
      response += bytes
    })
    socket.write('GET / HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n')
    await new Promise((resolve) => socket.once('close', resolve))
    return response
  }
  t.strictSame([await request(), loads], ['', 0])
  isAdmitted = true
  for (let i = 0; i < 2; i++) t.match(await request(), /^HTTP\/1.1 200 .*inside/s)
  isAdmitted = false
  t.strictSame([await request(), loads], ['', 1])
  t.strictSame([...peers], ['127.0.0.1'])
})
