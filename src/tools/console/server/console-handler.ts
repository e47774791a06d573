import type { HttpHandler } from '../../../env/net/http.ts'
import { KafkaError } from '../../../protocol/errors.ts'
import { ProblemMonitor } from '../../diagnostics/diagnosis/report/monitor.ts'
import { CONSOLE_PATH } from '../../embedded/control/endpoint.ts'
import type { HttpError } from '../../http/http-error.ts'
import { mountHandlers } from '../../http/mounted.ts'
import { type Route, withPrefix } from '../../http/route.ts'
import { Router } from '../../http/router.ts'
import { explainError } from '../../protocol-reference/explain-error.ts'
import { aboutRoutes } from '../about.ts'
import { aclRoutes } from '../acls.ts'
import { captureRoutes } from '../capture/routes.ts'
import { clientsRoutes } from '../clients/routes.ts'
import { isInjectedOutage } from '../cluster/faults.ts'
import { clusterRoutes } from '../cluster/routes.ts'
import type { ConsoleContext } from '../context.ts'
import { decodeRoutes } from '../decode/routes.ts'
import { diagramRoutes } from '../diagram/routes.ts'
import { lagRoutes } from '../groups/lag-routes.ts'
import { groupsRoutes } from '../groups/routes.ts'
import { logFilesRoutes } from '../log-files/routes.ts'
import { referenceRoutes } from '../reference/routes.ts'
import { schemasRoutes } from '../schemas/routes.ts'
import { topicClientRoutes } from '../topics/client-routes.ts'
import { topicsRoutes } from '../topics/routes.ts'
import { transactionsRoutes } from '../transactions/routes.ts'
import { type PageFile, PageServer } from './page-server.ts'
import { playgroundServer } from './playground-site.ts'

const PLAYGROUND_PATH = `${CONSOLE_PATH}/playground`
const API_PATH = `${CONSOLE_PATH}/api`

export interface ConsoleOptions {
  readonly context: ConsoleContext
  /** Loads the static files by name. Called when a browser requests one. */
  readonly files: () => Promise<ReadonlyMap<string, PageFile>>
  /** Maps an error thrown by the context to an HTTP error. */
  readonly failureOf: (error: unknown) => HttpError | undefined
}

/** Handles all requests under {@link CONSOLE_PATH}. */
export function consoleHandler({ context, files, failureOf }: ConsoleOptions): HttpHandler {
  const routes = withPrefix(API_PATH, consoleRoutes(openMonitor(context)).map(withExplainedErrors))
  const { logger } = context
  return mountHandlers(
    [
      [API_PATH, new Router({ routes, context, failureOf, logger })],
      [PLAYGROUND_PATH, playgroundServer(PLAYGROUND_PATH)],
    ],
    new PageServer(CONSOLE_PATH, files),
  )
}

const withExplainedErrors = (route: Route<ConsoleContext>): Route<ConsoleContext> => ({
  ...route,
  handle: async (call) => {
    try {
      return await route.handle(call)
    } catch (error) {
      if (!(error instanceof KafkaError) || explainError(error) === error.message) throw error
      throw new KafkaError(error.code, explainError(error), { cause: error })
    }
  },
})

function openMonitor(context: ConsoleContext): ProblemMonitor {
  const { recording, hasFault } = context
  const monitor = new ProblemMonitor({
    clock: recording.clock,
    journal: () => context.journal?.entries() ?? [],
    source: () => ({
      histories: context.histories(),
      ...context.localEvidence?.(),
      brokers: context.brokers(),
      wallMs: context.nowMs(),
      capture: recording.capture.window(),
      hasFault,
      outages: context.clusterFaults?.().filter(isInjectedOutage),
    }),
  })
  recording.closeListeners.add(() => monitor.close())
  return monitor
}

/** Routes under `/console/api`. They are private to the console's pages and change with them. */
export const consoleRoutes = (monitor: ProblemMonitor): readonly Route<ConsoleContext>[] => [
  ...aboutRoutes(),
  ...clientsRoutes(monitor),
  ...diagramRoutes(),
  ...groupsRoutes(monitor),
  ...lagRoutes(monitor),
  ...transactionsRoutes(),
  ...topicsRoutes(),
  ...topicClientRoutes(),
  ...schemasRoutes(),
  ...aclRoutes(),
  ...logFilesRoutes(),
  ...clusterRoutes(),
  ...captureRoutes(monitor),
  ...referenceRoutes(),
  ...decodeRoutes(),
]
