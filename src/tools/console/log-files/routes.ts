import { DiskError } from '../../../env/disk/disk.ts'
import { notFound } from '../../http/http-error.ts'
import { type Route, route } from '../../http/route.ts'
import { integer, text } from '../../http/schema.ts'
import type { ConsoleContext } from '../context.ts'
import { batchDetail, batchPage, positionBefore } from './batches.ts'
import { fileSections } from './file-sections.ts'
import { logDetail } from './log-detail.ts'
import { directoryViews, type LogLocation, locateLog } from './log-files.ts'

/** Maximum number of logs of each directory in a response. */
const MAX_LOGS = 1000
const LOG = '/log-files/{node}/{log}'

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
  route({
    method: 'GET',
    path: LOG,
    handle: ({ context, params }) => logDetail(placeFor(context, params), context.nowMs()),
  }),
  // Lists the batches of a segment, starting at a position or an offset.
  route({
    method: 'GET',
    path: `${LOG}/segments/{segment}`,
    query: { from: integer(undefined, 0), offset: integer(undefined, 0) },
    handle: ({ context, params, query: { from = 0, offset } }) => {
      const place = placeFor(context, params)
      const segment = Number(params.segment)
      const position = offset === undefined ? from : positionBefore(place, segment, offset)
      return found(() => batchPage(place, segment, position))
    },
  }),
  route({
    method: 'GET',
    path: `${LOG}/segments/{segment}/{position}`,
    handle: ({ context, params }) => {
      const place = placeFor(context, params)
      return found(() => batchDetail(place, Number(params.segment), Number(params.position)))
    },
  }),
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
