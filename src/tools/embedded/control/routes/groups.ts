import { ErrorCode, KafkaError } from '../../../../protocol/errors.ts'
import {
  CommittedOffsets,
  Done,
  Fencing,
  Group,
  Groups,
  missingModel,
  NewOffsets,
  Transactions,
} from '../../../admin/models.ts'
import { withBadRequestErrors } from '../../../http/http-error.ts'
import { type Route, route } from '../../../http/route.ts'
import { text } from '../../../http/schema.ts'
import type { ControlContext } from '../context.ts'

/** Routes for groups, committed offsets and transactions. */
export const groupRoutes = (): readonly Route<ControlContext>[] => [
  route({
    method: 'GET',
    path: '/groups',
    operationId: 'listGroups',
    summary: 'List groups and their members',
    responseSchema: Groups,
    handle: async ({ context: { broker, listings } }) => {
      const { items, gaps } = await listings.groups()
      const groups = await Promise.all(items.map((id) => broker.group(id).describe()))
      return { groups, ...missingModel(gaps) }
    },
  }),
  route({
    method: 'GET',
    path: '/groups/{groupId}',
    operationId: 'getGroup',
    summary: 'Describe a group, its members and their assignments',
    responseSchema: Group,
    handle: ({ context, params }) => existing(context, params.groupId!),
  }),
  route({
    method: 'DELETE',
    path: '/groups/{groupId}',
    operationId: 'deleteGroup',
    summary: 'Delete a group that has no members',
    responseSchema: Done,
    handle: async ({ context, params }) => {
      await existing(context, params.groupId!)
      await context.admin.deleteGroups([params.groupId!])
      return { done: true }
    },
  }),
  route({
    method: 'GET',
    path: '/groups/{groupId}/offsets',
    operationId: 'getOffsets',
    summary: "Get a group's committed offsets and lag",
    query: { topic: text('Only this topic.') },
    responseSchema: CommittedOffsets,
    handle: async ({ context, params, query }) => {
      const group = context.broker.group(params.groupId!)
      const report = await group.report(query.topic)
      if (report.offsets.length === 0) await group.requireExisting()
      return report
    },
  }),
  route({
    method: 'PUT',
    path: '/groups/{groupId}/offsets',
    operationId: 'commitOffsets',
    summary: 'Commit offsets for a group that has no members',
    body: NewOffsets,
    responseSchema: CommittedOffsets,
    handle: async ({ context, params, body }) => {
      const group = context.broker.group(params.groupId!)
      await withBadRequestErrors(() => group.commit(body.offsets))
      return group.report()
    },
  }),
  route({
    method: 'GET',
    path: '/transactions',
    operationId: 'listTransactions',
    summary: 'List transactional ids and their transaction state',
    responseSchema: Transactions,
    handle: async ({ context: { listings } }) => {
      const { items, gaps } = await listings.transactions()
      return { transactions: items, ...missingModel(gaps) }
    },
  }),
  route({
    method: 'POST',
    path: '/transactions/{transactionalId}/fence',
    operationId: 'fenceProducer',
    summary: 'Fence a producer by bumping the epoch of its transactional id',
    responseSchema: Fencing,
    handle: ({ context: { broker }, params }) =>
      broker.faults.fenceProducer(params.transactionalId!),
  }),
]

/** @throws KafkaError GROUP_ID_NOT_FOUND */
async function existing({ broker }: ControlContext, groupId: string) {
  const group = await broker.group(groupId).describe()
  if (group.state !== 'Dead') return group
  throw new KafkaError(ErrorCode.GROUP_ID_NOT_FOUND, `Group ${groupId} does not exist`)
}
