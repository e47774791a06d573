import { silentLogger } from '../../../src/env/logger.ts'
import { seededRandom } from '../../../src/env/random.ts'
import { SimulatedDisk } from '../../../src/env/simulated/simulated-disk.ts'
import { inlineExecutor } from '../../../src/env/threads/executor.ts'
import { BrokerServer } from '../../../src/node/broker-server.ts'
import { CLUSTER_ID } from '../../support/apache-kafka/apache-kafka.ts'
import { ProcessClock } from '../../support/process-clock.ts'
import { VirtualWorld } from '../../support/virtual-world.ts'
import {
  ACTIVE_CONTROLLER,
  type Cluster,
  FOREVER_MS,
  type Listener,
  NODES,
  propertiesOf,
  type Settings,
} from './cluster.ts'

const CLIENT = 'client'
const PORTS = { PLAINTEXT: 9092, CONTROLLER: 9093 }
const hostOf = (node: number): string => `node-${node}`
const addressOf = (node: number, listener: Listener): string => `${hostOf(node)}:${PORTS[listener]}`

/** Runs a cluster of samsa in virtual time until `use` ends. */
export async function withSamsa<T>(
  settings: Settings,
  use: (cluster: Cluster) => Promise<T>,
): Promise<T> {
  const world = new VirtualWorld()
  const { network } = world
  const clocks = new Map(NODES.map((node) => [node, new ProcessClock(world.clock)]))
  const start = (node: number): Promise<BrokerServer> => {
    const clock = clocks.get(node)!
    const own = propertiesOf(node, (listener) => addressOf(node, listener), addressOf)
    const properties = Object.entries({ ...own, ...settings, 'log.dirs': '/data' })
    return BrokerServer.start({
      properties: new Map(properties.map(([name, value]) => [name, `${value}`])),
      directories: ['/data'],
      disk: new SimulatedDisk(seededRandom(node)).mount(clock),
      interceptors: [],
      network: network.machine(hostOf(node)),
      clocks: { logical: clock, pacing: clock },
      random: seededRandom(node),
      executor: inlineExecutor,
      logger: silentLogger,
      hostName: hostOf(node),
      clusterId: CLUSTER_ID,
      onFault: (error) => {
        throw error
      },
    })
  }
  const cluster: Cluster = {
    network: network.machine(CLIENT),
    clock: world.clock,
    address: (node, listener) => ({ host: hostOf(node), port: PORTS[listener] }),
    pause: (node) => {
      clocks.get(node)!.kill()
      for (const peer of [CLIENT, ...NODES.map(hostOf)]) network.cut(peer, hostOf(node))
    },
    kill: (node) => {
      clocks.get(node)!.kill()
      network.kill(hostOf(node))
    },
    setLatency: (ms) => {
      network.latencyMs = (from, to) => (from === CLIENT || to === CLIENT ? 1 : ms)
    },
  }
  // The first node that hears from another starts the election, regardless of its timeout.
  network.cut(hostOf(1), hostOf(2))
  const standbys = [start(1), start(2)]
  await world.pass(1000)
  await world.run(Promise.all([...standbys, start(ACTIVE_CONTROLLER)]))
  network.heal()
  return world.run(use(cluster), FOREVER_MS)
}
