import { isQuorumLost } from '../../admin/quorum.ts'
import { TopicNames } from '../../capture/topic-names.ts'
import type { Diagnosis } from '../../diagnostics/diagnosis/report/diagnose.ts'
import type { ProblemMonitor } from '../../diagnostics/diagnosis/report/monitor.ts'
import { notFound } from '../../http/http-error.ts'
import { type Route, route } from '../../http/route.ts'
import { text } from '../../http/schema.ts'
import type { ConsoleContext } from '../context.ts'
import { type ClientsInput, ClientsView } from './clients.ts'

export interface BrokerDiagnosis extends Diagnosis {
  /** The advertised addresses of the first listener. */
  readonly brokers: readonly {
    readonly nodeId: number
    readonly host: string
    readonly port: number
  }[]
  readonly isQuorumLost: boolean
}

/** Routes for the client list and its diagnostics. */
export function clientsRoutes(monitor: ProblemMonitor): readonly Route<ConsoleContext>[] {
  const names = new TopicNames()
  const view = new ClientsView()
  const inputOf = async (context: ConsoleContext): Promise<ClientsInput> => {
    const { brokers, recording } = context
    recording.keepAlive()
    const observation = await monitor.observe()
    await names.renew(brokers)
    const background = names.background(
      observation.evidence.capture.exchanges,
      context.fetchSession,
    )
    return { ...observation, gaps: recording.capture.gaps, background }
  }
  return [
    // For `samsa doctor`. It starts neither the capture nor the journal, which slow down requests.
    route({
      method: 'GET',
      path: '/diagnosis',
      query: { bootstrap: text(), commandConfig: text() },
      handle: async ({ context, query }): Promise<BrokerDiagnosis> => {
        const { clients, clock } = context.brokers()
        const { diagnosis, evidence } = await monitor.observe(query)
        const isLost = await isQuorumLost(
          context.quorumClient ? [context.quorumClient] : clients,
          clock,
        )
        return { ...diagnosis, brokers: evidence.metadata.brokers, isQuorumLost: isLost }
      },
    }),
    route({
      method: 'GET',
      path: '/clients',
      handle: async ({ context }) => {
        context.startJournal?.()
        return view.overview(await inputOf(context))
      },
    }),
    route({
      method: 'GET',
      path: '/exchanges/{number}/why-empty',
      handle: async ({ context, params }) => {
        const input = await inputOf(context)
        const fetch = input.evidence.capture.exchanges.find(
          ({ number }) => number === Number(params.number),
        )
        if (fetch?.api !== 'Fetch')
          throw notFound(
            `Request ${params.number} is not a Fetch request that was captured since the last gap`,
          )
        return { findings: await view.whyEmpty(fetch, input) }
      },
    }),
  ]
}
