import { DiskError } from '../../../env/disk/disk.ts'
import { notFound } from '../../http/http-error.ts'
import { type Route, route } from '../../http/route.ts'
import { integer, text } from '../../http/schema.ts'
import type { ConsoleContext } from '../context.ts'
import { batchDetail, batchPage, positionBefore } from './batches.ts'
import { fileSections } from './file-sections.ts'
import { type LogDetail, logDetail, type SegmentView } from './log-detail.ts'
import { directoryViews, type LogLocation, locateLog } from './log-files.ts'
import { SegmentRevisions } from './segment-revisions.ts'

/** Maximum number of logs of each directory in a response. */
const MAX_LOGS = 1000
const LOG = '/log-files/{node}/{log}'

export interface RevisedLogDetail extends LogDetail {
  readonly segments: readonly (SegmentView & { readonly revision: number })[]
}

export const logFilesRoutes = (): readonly Route<ConsoleContext>[] => [
  route({
    method: 'GET',
    path: '/log-files',
    query: { search: text(), name: text() },
    handle: ({ context, query: { search = '', name } }) => {
      const directories = directoryViews(context.logFiles?.() ?? []).map((directory) => {
        const logs = directory.logs.filter((log) =>
          name === undefined ? log.name.includes(search.trim()) : log.name === name,
        )
        const omitted = Math.max(0, logs.length - MAX_LOGS)
        return { ...directory, logs: logs.slice(0, MAX_LOGS), omitted }
      })
      return { directories }
    },
  }),
  ...segmentRoutes(new SegmentRevisions()),
  route({
    method: 'GET',
    path: `${LOG}/file`,
    query: { name: text() },
    handle: async ({ context, params, query: { name = '' } }) => {
      const { disk, path } = placeFor(context, params)
      const isThere = disk.list(path)?.some((each) => !each.isDirectory && each.name === name)
      if (!isThere) throw notFound(`File ${name} does not exist in ${path}`)
      return { sections: await fileSections(disk, `${path}/${name}`) }
    },
  }),
]

function segmentRoutes(revisions: SegmentRevisions): readonly Route<ConsoleContext>[] {
  const revision = integer('The revision of the segment that the page shows.')
  /** @throws HttpError 404 if the segment has been rewritten */
  const requireRevision = (
    place: LogLocation,
    segment: number,
    shown: number | undefined,
  ): void => {
    if (shown === undefined || shown === revisions.of(place, segment)) return
    throw notFound(
      'The segment has been compacted, truncated or deleted. The page will read it again.',
    )
  }
  return [
    route({
      method: 'GET',
      path: LOG,
      handle: ({ context, params }): RevisedLogDetail => {
        const place = placeFor(context, params)
        const detail = logDetail(place, context.nowMs())
        const segments = detail.segments.map((each) => ({
          ...each,
          revision: revisions.of(place, each.baseOffset),
        }))
        return { ...detail, segments }
      },
    }),
    // Lists the batches of a segment, starting at a position or an offset.
    route({
      method: 'GET',
      path: `${LOG}/segments/{segment}`,
      query: { from: integer(undefined, 0), offset: integer(undefined, 0), revision },
      handle: ({ context, params, query: { from = 0, offset, revision } }) => {
        const place = placeFor(context, params)
        const segment = Number(params.segment)
        requireRevision(place, segment, revision)
        const position = offset === undefined ? from : positionBefore(place, segment, offset)
        return found(() => batchPage(place, segment, position))
      },
    }),
    route({
      method: 'GET',
      path: `${LOG}/segments/{segment}/{position}`,
      query: { revision },
      handle: ({ context, params, query }) => {
        const place = placeFor(context, params)
        const segment = Number(params.segment)
        requireRevision(place, segment, query.revision)
        return found(() => batchDetail(place, segment, Number(params.position)))
      },
    }),
  ]
}

/** @throws HttpError 404 */
function placeFor(context: ConsoleContext, params: Readonly<Record<string, string>>): LogLocation {
  const place = locateLog(context.logFiles?.() ?? [], Number(params.node), params.log!)
  if (place !== undefined) return place
  throw notFound(`Log ${params.log} does not exist on broker ${params.node}`)
}

/** @throws HttpError 404 if the segment does not exist */
function found<T>(read: () => T): T {
  try {
    return read()
  } catch (error) {
    if (error instanceof DiskError && error.code === 'ENOENT')
      throw notFound('The segment does not exist. Retention or compaction may have removed it.')
    throw error
  }
}
