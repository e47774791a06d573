import { addressText } from '../../../../env/net/address-text.ts'
import { NotRunningError } from '../../../diagnostics/local-broker.ts'
import { HttpError } from '../../../http/http-error.ts'
import { type Route, route } from '../../../http/route.ts'
import { integer } from '../../../http/schema.ts'
import type { BindingEntries } from '../../../record-io/schemas/topic-binding.ts'
import type { ControlContext } from '../context.ts'
import { BINARY_TYPE, KAFKA_PATH, TIME_BYTES } from '../endpoint.ts'

/** The ways in which a command reaches the brokers. */
export interface KafkaEntry {
  /** The addresses for sockets. An isolated broker accepts clients, but has stale records, and is omitted. */
  readonly bootstrapServers: string
  /** The same brokers, as the responses of this route name them. */
  readonly routedServers: string
  /** False if the cluster also has brokers in other processes, which only sockets reach. */
  readonly hasAllBrokers: boolean
  readonly virtualMs?: number
  readonly bindings?: BindingEntries
}

/** Routes that carry the Kafka requests of samsa's commands. */
export const kafkaRoutes = (): readonly Route<ControlContext>[] => [
  route({ method: 'GET', path: KAFKA_PATH, handle: ({ context }) => entryOf(context) }),
  route({
    method: 'POST',
    path: KAFKA_PATH,
    query: { port: integer() },
    binaryType: BINARY_TYPE,
    responseSchema: { mediaType: BINARY_TYPE },
    handle: async ({ context, query, body }) => {
      const { nodes, commands, broker, running } = context
      // A paused or isolated broker would hold the request until it times out.
      const { nodeIds } = running()
      const node = nodes.find(
        (each) =>
          nodeIds.includes(each.nodeId) &&
          (nodes.length === 1 || each.running.server.endpoints[0]!.port === query.port),
      )
      if (node === undefined) throw new NotRunningError()
      const frame = await commands.exchange(node.usable, body as unknown as Buffer)
      if (frame === undefined)
        throw new HttpError(400, 'INVALID_REQUEST', 'The broker refused the request')
      const time = Buffer.alloc(TIME_BYTES)
      time.writeDoubleBE(broker.clock.isVirtual ? broker.clock.now() : Number.NaN)
      return Buffer.concat([time, frame])
    },
  }),
]

function entryOf(context: ControlContext): KafkaEntry {
  const { broker, running, nodes, cluster, clusterParts, bindings } = context
  const { services } = running()
  const current = clusterParts?.view.current ?? [nodes[0]!.running]
  const addresses = cluster && current.map(({ server }) => cluster.brokers[server.nodeId]!.address)
  return {
    bootstrapServers: addresses?.join() ?? broker.bootstrapServers,
    routedServers: current.map(({ server }) => addressText(server.endpoints[0]!)).join(),
    hasAllBrokers: [...services.metadata.brokers.keys()].every((id) =>
      nodes.some(({ nodeId }) => nodeId === id),
    ),
    ...(broker.clock.isVirtual && { virtualMs: broker.clock.now() }),
    ...(bindings().size > 0 && { bindings: [...bindings()] }),
  }
}
