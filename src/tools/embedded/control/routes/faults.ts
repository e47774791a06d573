import { Done } from '../../../admin/models.ts'
import { badRequest, notFound, withBadRequestErrors } from '../../../http/http-error.ts'
import { type Route, route } from '../../../http/route.ts'
import { integer, object, text } from '../../../http/schema.ts'
import { whenReady } from '../../faults/fault-registry.ts'
import type { FaultSpec } from '../../faults/fault-spec.ts'
import type { Fault } from '../../faults/faults.ts'
import type { ControlContext } from '../context.ts'
import { Evicted, FaultModel, FaultSpecModel, Faults, Rebalanced, Redelivered } from '../models.ts'
import { timeoutMs, withTimeoutResponse } from './waits.ts'

export const faultRoutes = (): readonly Route<ControlContext>[] => [
  route({
    method: 'GET',
    path: '/faults',
    operationId: 'listFaults',
    summary: 'List the active faults in creation order',
    responseSchema: Faults,
    handle: ({ context: { broker } }) => ({ faults: broker.faults.active.map(faultModel) }),
  }),
  route({
    method: 'POST',
    path: '/faults',
    operationId: 'addFault',
    summary: 'Inject a fault and wait until it takes effect',
    body: FaultSpecModel,
    responseSchema: FaultModel,
    handle: async ({ context: { broker }, body }) => {
      const add = () => whenReady(broker.faults.add(body as FaultSpec))
      return faultModel(await withBadRequestErrors(add))
    },
  }),
  route({
    method: 'DELETE',
    path: '/faults',
    operationId: 'clearFaults',
    summary: 'Stop all faults, releasing held requests and reopening closed ports',
    responseSchema: Done,
    handle: async ({ context: { broker } }) => {
      await broker.faults.clear()
      return { done: true }
    },
  }),
  route({
    method: 'GET',
    path: '/faults/{id}',
    operationId: 'getFault',
    summary: 'Get a fault and its hit count',
    responseSchema: FaultModel,
    handle: ({ context, params }) => faultModel(faultOf(context, params.id!)),
  }),
  route({
    method: 'DELETE',
    path: '/faults/{id}',
    operationId: 'stopFault',
    summary: 'Stop a fault',
    responseSchema: FaultModel,
    handle: async ({ context, params }) => {
      const fault = faultOf(context, params.id!)
      await fault.stop()
      return faultModel(fault)
    },
  }),
  route({
    method: 'POST',
    path: '/faults/{id}/resume',
    operationId: 'resumeFault',
    summary: 'Let the requests that a fault is holding proceed, without stopping the fault',
    responseSchema: FaultModel,
    handle: ({ context, params }) => {
      const fault = faultOf(context, params.id!)
      fault.resume()
      return faultModel(fault)
    },
  }),
  route({
    method: 'POST',
    path: '/wait/fault',
    operationId: 'waitForFault',
    summary: 'Wait until a fault has fired',
    body: object(
      { id: integer() },
      { hits: integer('Minimum number of hits (default: 1).', 1), timeoutMs },
    ),
    responseSchema: FaultModel,
    handle: async ({ context, body: { id, hits, timeoutMs } }) => {
      const fault = faultOf(context, String(id))
      await withTimeoutResponse(fault.waitForHits(hits, { timeoutMs }))
      return faultModel(fault)
    },
  }),
  ...groupFaultRoutes(),
]

const groupFaultRoutes = (): readonly Route<ControlContext>[] => [
  route({
    method: 'POST',
    path: '/groups/{groupId}/rebalance',
    operationId: 'rebalanceGroup',
    summary: 'Start a rebalance of a classic or consumer group',
    responseSchema: Rebalanced,
    handle: async ({ context: { broker }, params }) => ({
      members: await broker.faults.rebalance(params.groupId!),
    }),
  }),
  route({
    method: 'POST',
    path: '/groups/{groupId}/evict',
    operationId: 'evictMembers',
    summary: 'Remove members from a group, as a session timeout would',
    body: object(
      {},
      {
        memberId: text('Default: all members.'),
        clientId: text('An exact name or a /regular expression/.'),
      },
    ),
    responseSchema: Evicted,
    handle: async ({ context: { broker }, params, body }) => ({
      members: await withBadRequestErrors(() => broker.faults.evict(params.groupId!, body)),
    }),
  }),
  route({
    method: 'POST',
    path: '/groups/{groupId}/redeliver',
    operationId: 'redeliver',
    summary: "Evict a group's members and rewind its offsets, so that it consumes records again",
    body: object(
      {},
      {
        topic: text('Default: all topics of the group.'),
        partition: integer(undefined, 0),
        offset: integer('The first offset (default: the log start offset).', 0),
      },
    ),
    responseSchema: Redelivered,
    handle: async ({ context: { broker }, params, body }) => ({
      partitions: await withBadRequestErrors(() => broker.faults.redeliver(params.groupId!, body)),
    }),
  }),
]

function faultOf({ broker }: ControlContext, id: string): Fault {
  if (!/^\d+$/.test(id)) throw badRequest(`The fault id must be a number, got ${id}`)
  const fault = broker.faults.get(Number(id))
  if (fault === undefined) throw notFound(`Fault ${id} does not exist`)
  return fault
}

const faultModel = ({ id, spec, calls, hits, paused, isActive }: Fault) => ({
  id,
  spec: withoutRegExps(spec),
  calls,
  hits,
  paused,
  isActive,
})

/** Writes regular expressions as `/pattern/` strings, for JSON. */
function withoutRegExps(spec: FaultSpec): FaultSpec {
  const entries = Object.entries(spec).map(([name, value]) => [
    name,
    (value as unknown) instanceof RegExp ? String(value) : value,
  ])
  return Object.fromEntries(entries) as FaultSpec
}
