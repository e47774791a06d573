import { batchSize } from '../../../protocol/records/index.ts'
import { detailOf } from '../../capture/views.ts'
import { badRequest, notFound } from '../../http/http-error.ts'
import { type Route, route } from '../../http/route.ts'
import { flag, text } from '../../http/schema.ts'
import type { ConsoleContext } from '../context.ts'
import { explainBatch } from '../log-files/batches.ts'
import { DiagramFrames } from './frames.ts'
import { parseChoice } from './selection.ts'

/** Routes of the diagram. They never wait for a Kafka request or a timer. */
export function diagramRoutes(): readonly Route<ConsoleContext>[] {
  let frames: DiagramFrames | undefined
  const open = (context: ConsoleContext): DiagramFrames => {
    context.recording.keepAlive()
    frames?.watcher.closeIfIdle()
    frames ??= new DiagramFrames(context, () => {
      frames = undefined
    })
    return frames
  }
  return [
    route({
      method: 'GET',
      path: '/diagram',
      query: { topics: text('Comma-separated TOPIC or TOPIC:PARTITION entries'), routine: flag() },
      handle: ({ context, query }) => {
        const topics = parseChoice(query.topics ?? '')
        return open(context).next(topics, query.routine ?? false)
      },
    }),
    route({
      method: 'GET',
      path: '/diagram/requests/{number}',
      handle: ({ context, params }) => {
        const found = context.recording.capture.exchanges.find(
          ({ number }) => `${number}` === params.number,
        )
        if (found === undefined)
          throw notFound(`Request ${params.number} is not in the capture buffer`)
        return detailOf(found, open(context).background())
      },
    }),
    route({
      method: 'GET',
      path: '/diagram/records/{nodeId}/{topic}/{partition}/{epoch}/{offset}',
      handle: async ({ context, params }) => {
        const topic = params.topic!
        const node = context.local?.broker(Number(params.nodeId))
        const topicId = context.local?.metadata?.topicsByName.get(topic)?.id
        const id = { topic, topicId, partition: Number(params.partition) }
        const record = { offset: Number(params.offset), leaderEpoch: Number(params.epoch) }
        if (!Number.isSafeInteger(record.offset))
          throw badRequest(`Invalid offset ${params.offset}: expected an integer`)
        const batch = node && (await open(context).watcher.logs.batch(node, id, record))
        if (batch !== undefined) return explainBatch(batch, batchSize(batch, 0), topic)
        throw notFound(
          `Broker ${params.nodeId} does not have offset ${params.offset} of ${topic}-${params.partition}`,
        )
      },
    }),
  ]
}
