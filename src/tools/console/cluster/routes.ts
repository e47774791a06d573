import { systemClock } from '../../../env/time/clock.ts'
import { badRequest, notFound } from '../../http/http-error.ts'
import { toJsonValue } from '../../http/json.ts'
import { type Route, route } from '../../http/route.ts'
import { flag, integer, text } from '../../http/schema.ts'
import type { ConsoleContext } from '../context.ts'
import { ReassignmentProbe } from '../reassignment-probe.ts'
import { MetadataLog } from './metadata-log.ts'
import { brokerSettings, type ClusterOverview, clusterOverview } from './overview.ts'
import { QuorumProbe, type QuorumStatus } from './quorum-probe.ts'

export interface ClusterState extends ClusterOverview, QuorumStatus {
  readonly hasMetadataLog: boolean
  readonly nowMs: number
}

const controllerRoute = (action: 'stop' | 'kill' | 'start'): Route<ConsoleContext> =>
  route({
    method: 'POST',
    path: `/cluster/controllers/{nodeId}/${action}`,
    handle: async ({ context, params }) => {
      const node = context.local?.parts?.controllerNodes.find(
        ({ nodeId }) => `${nodeId}` === params.nodeId,
      )
      if (node === undefined)
        throw notFound(`Controller ${params.nodeId} is not a dedicated controller in this process`)
      await node[action]()
      return {}
    },
  })

export function clusterRoutes(): readonly Route<ConsoleContext>[] {
  const log = new MetadataLog()
  const reassignments = new ReassignmentProbe(systemClock)
  const probe = new QuorumProbe(systemClock)
  return [
    ...(['stop', 'kill', 'start'] as const).map(controllerRoute),
    route({
      method: 'GET',
      path: '/cluster',
      query: { topic: text(), underReplicated: flag(), all: flag() },
      handle: async ({ context, query }): Promise<ClusterState> => {
        const brokers = context.brokers()
        const [overview, quorum] = await Promise.all([
          clusterOverview(brokers, query, reassignments.finder(context)),
          probe.status(context.quorumClient ?? brokers.client),
        ])
        const hasMetadataLog = context.metadataLog !== undefined
        return { ...overview, ...quorum, hasMetadataLog, nowMs: context.nowMs() }
      },
    }),
    route({
      method: 'GET',
      path: '/cluster/brokers/{nodeId}/settings',
      handle: async ({ context, params }) => {
        const nodeId = Number(params.nodeId)
        if (!Number.isSafeInteger(nodeId))
          throw badRequest(`Invalid broker ID ${params.nodeId}: expected an integer`)
        return { settings: await brokerSettings(context.brokers(), nodeId) }
      },
    }),
    route({
      method: 'GET',
      path: '/cluster/decisions',
      query: {
        before: integer(undefined, 0),
        from: integer(undefined, 0),
        filter: text(),
        idle: flag(),
        max: integer(undefined, 1, 1000),
      },
      handle: async ({ context, query }) =>
        toJsonValue(await log.page(context.metadataLog?.(), query)),
    }),
  ]
}
