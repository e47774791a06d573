import { notFound } from '../../../http/http-error.ts'
import { type Route, route } from '../../../http/route.ts'
import { integer, list, object, text } from '../../../http/schema.ts'
import { MAX_ISOLATED_BROKERS } from '../../api/isolated-brokers.ts'
import type { RunningBrokers } from '../../api/running-broker.ts'
import type { ControlContext } from '../context.ts'
import { DoneWithWarnings, warningsModel } from '../models.ts'

const IsolatedBroker = object(
  {
    id: integer(),
    bootstrapServers: text(),
    controlUrl: text('Its own control API, which requires the same token.'),
  },
  { schemaRegistryUrl: text(), consoleUrl: text() },
)

const modelOf = (id: number, broker: RunningBrokers) => ({
  id,
  bootstrapServers: broker.bootstrapServers,
  controlUrl: broker.controlUrl!,
  ...(broker.schemaRegistry && { schemaRegistryUrl: broker.schemaRegistry.url }),
  ...(broker.consoleUrl !== undefined && { consoleUrl: broker.consoleUrl }),
})

/** Routes that give each test its own broker. */
export const isolatedBrokerRoutes = (): readonly Route<ControlContext>[] => [
  route({
    method: 'POST',
    path: '/isolated-brokers',
    operationId: 'startIsolatedBroker',
    summary: `Start an in-memory broker with this one's options and seed (at most ${MAX_ISOLATED_BROKERS} at a time)`,
    body: object({}),
    responseSchema: IsolatedBroker,
    handle: async ({ context: { isolated } }) => {
      const id = await isolated.start()
      return modelOf(id, isolated.running.get(id)!)
    },
  }),
  route({
    method: 'GET',
    path: '/isolated-brokers',
    operationId: 'listIsolatedBrokers',
    summary: 'List the isolated brokers',
    responseSchema: object({ brokers: list(IsolatedBroker) }),
    handle: ({ context: { isolated } }) => ({
      brokers: [...isolated.running].map(([id, broker]) => modelOf(id, broker)),
    }),
  }),
  route({
    method: 'DELETE',
    path: '/isolated-brokers/{id}',
    operationId: 'stopIsolatedBroker',
    summary: 'End the test of an isolated broker, stop the broker, and discard its data',
    responseSchema: DoneWithWarnings,
    handle: async ({ context: { isolated }, params }) => {
      const warnings = await isolated.stop(Number(params.id))
      if (warnings !== undefined) return { done: true, ...warningsModel(warnings) }
      throw notFound(`Isolated broker ${params.id} does not exist or has already stopped`)
    },
  }),
]
