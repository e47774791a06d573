import { once } from 'node:events'
import { mkdtemp, rm } from 'node:fs/promises'
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { systemNetwork } from '../../../src/env/net/node-network.ts'
import { systemClock } from '../../../src/env/time/clock.ts'
import { defaultVersion } from '../../../src/metadata/metadata-versions.ts'
import {
  type ApacheKafka,
  installApacheKafka,
  launchApacheKafka,
  reachable,
} from '../../support/apache-kafka/apache-kafka.ts'
import { freePort } from '../../support/ports.ts'
import { type Cluster, type Listener, NODES, propertiesOf, type Settings } from './cluster.ts'

const HOST = '127.0.0.1'

/** Opens a proxy to a port that delays the data in both directions. */
async function startProxy(port: number, latencyMs: () => number): Promise<Server> {
  const forward = (from: Socket, to: Socket): void => {
    from.on('data', (data) => setTimeout(() => to.write(data), latencyMs()))
    from.on('close', () => setTimeout(() => to.destroy(), latencyMs()))
    from.on('error', () => {})
  }
  const proxy = createServer({ noDelay: true }, (client) => {
    const node = connect({ port, host: HOST, noDelay: true })
    forward(client, node)
    forward(node, client)
  })
  await once(proxy.listen(0, HOST), 'listening')
  return proxy
}

/** Runs a cluster of Apache Kafka until `use` ends. Its nodes connect to each other through proxies. */
export async function withKafka<T>(
  settings: Settings,
  use: (cluster: Cluster) => Promise<T>,
): Promise<T> {
  installApacheKafka()
  let latencyMs = 0
  const endpoints = new Map<string, { port: number; proxy: Server }>()
  for (const key of NODES.flatMap((node) => [`${node} PLAINTEXT`, `${node} CONTROLLER`])) {
    const port = await freePort()
    endpoints.set(key, { port, proxy: await startProxy(port, () => latencyMs) })
  }
  const endpoint = (node: number, listener: Listener) => endpoints.get(`${node} ${listener}`)!
  const advertised = (node: number, listener: Listener): string =>
    `${HOST}:${(endpoint(node, listener).proxy.address() as AddressInfo).port}`
  const directory = await mkdtemp(join(tmpdir(), 'oracle-'))
  const nodes = new Map<number, ApacheKafka>()
  try {
    for (const node of NODES) {
      const bound = (listener: Listener): string => `${HOST}:${endpoint(node, listener).port}`
      const kafka = await launchApacheKafka({
        directory: join(directory, `${node}`),
        port: endpoint(node, 'PLAINTEXT').port,
        properties: { ...propertiesOf(node, bound, advertised), ...settings },
        release: defaultVersion.name,
        heap: '512m',
      })
      nodes.set(node, kafka)
    }
    await Promise.all([...nodes.values()].map(reachable))
    return await use({
      network: systemNetwork,
      clock: systemClock,
      address: (node, listener) => ({ host: HOST, port: endpoint(node, listener).port }),
      pause: (node) => nodes.get(node)!.process.kill('SIGSTOP'),
      kill: (node) => {
        nodes.get(node)!.process.kill('SIGKILL')
        for (const listener of ['PLAINTEXT', 'CONTROLLER'] as const)
          endpoint(node, listener).proxy.close()
      },
      setLatency: (ms) => {
        latencyMs = ms
      },
    })
  } finally {
    await Promise.all([...nodes.values()].map((kafka) => kafka.stop('SIGKILL')))
    for (const { proxy } of endpoints.values()) proxy.close()
    await rm(directory, { recursive: true, force: true })
  }
}
