import { CommittedOffsets, DEFAULT_MAX_RECORDS, NewOffsets } from '../../../admin/models.ts'
import { withBadRequestErrors } from '../../../http/http-error.ts'
import { type Route, route } from '../../../http/route.ts'
import { integer, object, text } from '../../../http/schema.ts'
import type { ControlContext } from '../context.ts'
import { Expired, ShareRecords, shareRecordModel, shareRecordQuery } from '../models.ts'
import { stringifyRecords } from '../records-json.ts'

/** Routes specific to share groups. The group routes also apply to them. */
export const shareGroupRoutes = (): readonly Route<ControlContext>[] => [
  route({
    method: 'GET',
    path: '/share-groups/{groupId}/records',
    operationId: 'getShareRecords',
    summary: "List a share group's records and their delivery state",
    query: shareRecordQuery,
    responseSchema: ShareRecords,
    stringify: stringifyRecords,
    handle: async ({ context, params, query }) => {
      const group = context.broker.shareGroup(params.groupId!)
      const { max = DEFAULT_MAX_RECORDS } = query
      // One more record per partition shows whether the limit applies.
      const all = await group.records({ decode: false, ...query, max: max + 1 })
      const records = all
        .filter(
          ({ topic, partition }, i) =>
            all[i - max]?.topic !== topic || all[i - max]!.partition !== partition,
        )
        .map(shareRecordModel)
      return records.length < all.length ? { records, truncated: true } : { records }
    },
  }),
  route({
    method: 'PUT',
    path: '/share-groups/{groupId}/offsets',
    operationId: 'setShareOffsets',
    summary: 'Set the start offsets of a share group that has no members',
    body: NewOffsets,
    responseSchema: CommittedOffsets,
    handle: async ({ context, params, body }) => {
      const group = context.broker.shareGroup(params.groupId!)
      await withBadRequestErrors(() => group.setOffsets(body.offsets))
      return group.report()
    },
  }),
  route({
    method: 'POST',
    path: '/share-groups/{groupId}/expire-locks',
    operationId: 'expireLocks',
    summary: "Expire a share group's acquisition locks",
    body: object(
      {},
      {
        topic: text('Default: all topics.'),
        partition: integer(undefined, 0),
        offset: integer(undefined, 0),
      },
    ),
    responseSchema: Expired,
    handle: async ({ context: { broker }, params, body }) => {
      return { expired: await broker.faults.expireLocks(params.groupId!, body) }
    },
  }),
]
