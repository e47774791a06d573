import type { Mutex } from '../../../../util/mutex.ts'
import { Done } from '../../../admin/models.ts'
import { NotRunningError } from '../../../diagnostics/local-broker.ts'
import { HttpError, notFound, withBadRequestErrors } from '../../../http/http-error.ts'
import { type Route, route } from '../../../http/route.ts'
import { integer, number, object, oneOf, text } from '../../../http/schema.ts'
import type { ClusterBroker, RunningCluster } from '../../api/running-cluster.ts'
import type { ControlContext } from '../context.ts'
import { BrokerModel, Brokers } from '../models.ts'
import { timeoutMs, withDisconnectSignal, withTimeoutResponse } from './waits.ts'

/** @throws HttpError with the cause, such as a full disk or a port that is in use */
async function startBroker(broker: ClusterBroker): Promise<void> {
  try {
    await broker.start()
  } catch (cause) {
    if (cause instanceof NotRunningError) throw cause
    const message = `Broker ${broker.nodeId} cannot start: ${(cause as Error).message}. Remove the cause, such as an injected fault, and start it again`
    throw new HttpError(409, 'CANNOT_START', message, undefined, { cause })
  }
}

/** Broker operations, by the last path segment. */
const CHANGES = {
  stop: ['stopBroker', 'Stop a broker with a controlled shutdown', (b) => b.stop()],
  kill: [
    'killBroker',
    'Stop a broker without a controlled shutdown, as if it were killed',
    (b) => b.kill(),
  ],
  start: ['startBroker', 'Start a stopped broker on the same port, with its data', startBroker],
  pause: ['pauseBroker', "Suspend a broker's network traffic", (b) => b.pause()],
  resume: ['resumeBroker', 'Resume a paused broker', (b) => b.resume()],
} satisfies Record<string, [string, string, (broker: ClusterBroker) => Promise<void> | void]>

/** Routes for a cluster's brokers and network. */
export const clusterRoutes = (changeLock: Mutex): readonly Route<ControlContext>[] => [
  route({
    method: 'GET',
    path: '/brokers',
    operationId: 'listBrokers',
    summary: 'List the brokers of the cluster',
    responseSchema: Brokers,
    handle: ({ context }) => ({ brokers: clusterOf(context).brokers.map(brokerModel) }),
  }),
  ...Object.entries(CHANGES).map(
    ([name, [operationId, summary, change]]): Route<ControlContext> =>
      route({
        method: 'POST',
        path: `/brokers/{id}/${name}`,
        operationId,
        summary,
        responseSchema: BrokerModel,
        handle: async ({ context, params }) => {
          const id = params.id!
          const broker = clusterOf(context).brokers.find(({ nodeId }) => `${nodeId}` === id)
          if (broker === undefined) throw notFound(`Broker ${id} does not exist`)
          await changeLock.run(async () => change(broker))
          return brokerModel(broker)
        },
      }),
  ),
  route({
    method: 'POST',
    path: '/network/isolate',
    operationId: 'isolate',
    summary: 'Partition a node from the others; clients can still reach it',
    body: object(
      { nodeId: integer('Id of a broker or controller.', 0) },
      { ways: oneOf(['both', 'in', 'out'], 'The direction of traffic to block (default: both).') },
    ),
    responseSchema: Done,
    handle: async ({ context, body: { nodeId, ways } }) => {
      const cluster = clusterOf(context)
      await withBadRequestErrors(() => cluster.isolate(nodeId, ways))
      return { done: true }
    },
  }),
  route({
    method: 'POST',
    path: '/network/degrade',
    operationId: 'degrade',
    summary: 'Add latency or packet loss between nodes',
    body: object(
      {},
      {
        from: integer('Node id (default: any).', 0),
        to: integer('Node id (default: any).', 0),
        delayMs: integer('Added latency in milliseconds.', 0),
        loss: number('Probability of packet loss, from 0 to 1.'),
      },
    ),
    responseSchema: Done,
    handle: async ({ context, body }) => {
      const cluster = clusterOf(context)
      await withBadRequestErrors(() => cluster.degrade(body))
      return { done: true }
    },
  }),
  route({
    method: 'POST',
    path: '/network/heal',
    operationId: 'heal',
    summary: 'Remove all network partitions, latency and packet loss',
    responseSchema: Done,
    handle: ({ context }) => {
      clusterOf(context).heal()
      return { done: true }
    },
  }),
  route({
    method: 'POST',
    path: '/wait/in-sync',
    operationId: 'waitForInSync',
    summary: 'Wait until every replica is in sync',
    body: object({}, { topic: text('The topic (default: all).'), timeoutMs }),
    responseSchema: Done,
    handle: async (call) => {
      const { topic, ...options } = call.body
      await withTimeoutResponse(
        clusterOf(call.context).waitForInSync(topic, withDisconnectSignal(call, options)),
      )
      return { done: true }
    },
  }),
  route({
    method: 'POST',
    path: '/wait/leader',
    operationId: 'waitForLeader',
    summary: 'Wait until a partition has a leader, and return it',
    body: object(
      { topic: text() },
      {
        partition: integer('Default: 0.', 0),
        not: integer('Node id of a leader that must be replaced first.', 0),
        timeoutMs,
      },
    ),
    responseSchema: BrokerModel,
    handle: async (call) => {
      const { topic, partition, ...options } = call.body
      const cluster = clusterOf(call.context)
      const waiting = cluster.waitForLeader(topic, partition, withDisconnectSignal(call, options))
      return brokerModel(await withTimeoutResponse(waiting))
    },
  }),
]

/** @throws HttpError 409 for a standalone broker */
function clusterOf({ cluster }: ControlContext): RunningCluster {
  if (cluster !== undefined) return cluster
  const message = 'This is a standalone broker. Start a cluster with samsa start --brokers 3'
  throw new HttpError(409, 'NO_CLUSTER', message)
}

const brokerModel = ({ nodeId, address, state }: ClusterBroker) => ({ nodeId, address, state })
