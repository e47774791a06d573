import { notFound } from '../../http/http-error.js'
import { type Route, route } from '../../http/route.js'
import { TopicNames } from '../../traffic/capture/topic-names.js'
import type { ConsoleContext } from '../context.js'
import type { ProblemMonitor } from '../problems/monitor.js'
import { ClientsView, type DiagnosisInput } from './clients.js'

/** Routes for the client list and its diagnostics. */
export function clientsRoutes(monitor: ProblemMonitor): readonly Route<ConsoleContext>[] {
  const names = new TopicNames()
  const view = new ClientsView()
  const inputOf = async (context: ConsoleContext): Promise<DiagnosisInput> => {
    const { brokers, recording, hasFault = () => false } = context
    const { localState } = monitor
    recording.keepAlive()
    await names.renew(brokers)
    const { capture } = recording
    const traffic = capture.window()
    const background = names.background(traffic.exchanges, context.fetchSession)
    return { ...traffic, gaps: capture.gaps, brokers: brokers(), background, hasFault, localState }
  }
  return [
    route({
      method: 'GET',
      path: '/clients',
      handle: async ({ context }) => {
        context.startJournal?.()
        context.recording.keepAlive()
        await monitor.keepAlive()
        return view.overview(await inputOf(context), monitor.latest)
      },
    }),
    route({
      method: 'GET',
      path: '/exchanges/{number}/why-empty',
      handle: async ({ context, params }) => {
        const input = await inputOf(context)
        const fetch = input.exchanges.find(({ number }) => number === Number(params.number))
        if (fetch?.api !== 'Fetch')
          throw notFound(
            `Request ${params.number} is not a Fetch request that was captured since the last gap`,
          )
        return { findings: await view.whyEmpty(fetch, input) }
      },
    }),
  ]
}
