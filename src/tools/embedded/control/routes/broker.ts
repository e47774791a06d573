import type { Mutex } from '../../../../util/mutex.ts'
import { Done } from '../../../admin/models.ts'
import { HttpError, notFound, withBadRequestErrors } from '../../../http/http-error.ts'
import { type Route, route } from '../../../http/route.ts'
import { integer } from '../../../http/schema.ts'
import type { FaultKind } from '../../faults/fault-spec.ts'
import type { Duration } from '../../nodes/logical-clock.ts'
import type { ControlContext } from '../context.ts'
import { Advance, AdvertisedListeners, ClockModel, Health } from '../models.ts'

/** Fault kinds that make the broker unavailable to all clients. */
const OUTAGES: ReadonlySet<FaultKind> = new Set(['down', 'fenceBroker'])

const clockOf = ({ broker: { clock } }: ControlContext) => ({
  isVirtual: clock.isVirtual,
  nowMs: clock.now(),
  now: new Date(clock.now()).toISOString(),
})

export const brokerRoutes = (changeLock: Mutex): readonly Route<ControlContext>[] => [
  route({
    method: 'GET',
    path: '/health',
    operationId: 'getHealth',
    summary: 'Get the bootstrap servers, or 503 if the broker is unavailable',
    responseSchema: Health,
    handle: ({ context: { broker, running, cluster, clusterParts } }) => {
      const { nodeId } = running().services
      const outage = broker.faults.active.find(({ spec }) => OUTAGES.has(spec.kind))
      if (outage !== undefined) {
        const message = `The broker is unavailable because of fault ${outage.id} (${outage.spec.kind})`
        throw new HttpError(503, 'BROKER_DOWN', message)
      }
      const { bootstrapServers, clusterId, profile } = broker
      const currentServers = clusterParts?.view.current
        .map(({ server }) => cluster!.brokers[server.nodeId]!.address)
        .join()
      return {
        status: 'ok' as const,
        bootstrapServers,
        clusterId,
        nodeId,
        profile,
        ...(currentServers && { currentServers }),
        ...(broker.schemaRegistry && { schemaRegistryUrl: broker.schemaRegistry.url }),
      }
    },
  }),
  route({
    method: 'GET',
    path: '/metrics',
    operationId: 'getMetrics',
    summary: "Get metrics in Prometheus text format, with Kafka's metric names",
    query: {
      broker: integer('Node id of a broker in a cluster (default: the first running one).', 0),
    },
    responseSchema: { mediaType: 'text/plain; version=0.0.4' },
    handle: ({ context: { nodes, metricsOf }, query: { broker } }) => {
      const node = nodes.find((each) =>
        broker === undefined ? each.isRunning : each.nodeId === broker,
      )
      if (node === undefined && broker !== undefined)
        throw notFound(`Broker ${broker} does not exist`)
      return metricsOf(node ?? nodes[0]!).text()
    },
  }),
  route({
    method: 'GET',
    path: '/clock',
    operationId: 'getClock',
    summary: 'Get the time that drives sessions, transactions, retention and segment rolling',
    responseSchema: ClockModel,
    handle: ({ context }) => clockOf(context),
  }),
  route({
    method: 'POST',
    path: '/clock',
    operationId: 'advanceClock',
    summary: 'Advance a virtual clock and wait for the timers that become due',
    body: Advance,
    responseSchema: ClockModel,
    handle: async ({ context, body: { advance } }) => {
      if (!context.broker.clock.isVirtual) {
        throw new HttpError(
          409,
          'CLOCK_NOT_VIRTUAL',
          'The clock is not virtual: start with --clock virtual, or set "clock: virtual" in the project file',
        )
      }
      await withBadRequestErrors(() => context.broker.clock.advance(advance as Duration))
      return clockOf(context)
    },
  }),
  route({
    method: 'PUT',
    path: '/advertised-listeners',
    operationId: 'advertise',
    summary: 'Set the advertised address, such as a forwarded port',
    body: AdvertisedListeners,
    responseSchema: AdvertisedListeners,
    handle: async ({ context: { advertise }, body: { address } }) => {
      if (advertise === undefined) {
        throw new HttpError(
          409,
          'CLUSTER',
          'Cannot set one advertised address for a cluster: each broker has its own',
        )
      }
      await withBadRequestErrors(() => advertise(address))
      return { address }
    },
  }),
  route({
    method: 'POST',
    path: '/restart',
    operationId: 'restart',
    summary: 'Restart the broker on the same port, with its data',
    responseSchema: Done,
    handle: async ({ context: { broker } }) => {
      await changeLock.run(() => broker.restart())
      return { done: true }
    },
  }),
]
