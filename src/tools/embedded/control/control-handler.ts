import type { HttpHandler, HttpHead, HttpResponse } from '../../../env/net/http.js'
import { isPromise } from '../../../util/is-promise.js'
import { Mutex } from '../../../util/mutex.js'
import { BrokerFailedError, NotRunningError } from '../../diagnostics/local-broker.js'
import { HttpError } from '../../http/http-error.js'
import { lazyHandler } from '../../http/lazy-handler.js'
import { type MountedHandler, mountHandlers } from '../../http/mounted.js'
import { type ApiInfo, openApi } from '../../http/open-api.js'
import { type Route, route } from '../../http/route.js'
import { Router } from '../../http/router.js'
import { anyObject } from '../../http/schema.js'
import { RegistryError } from '../../schema-registry/registry-error.js'
import { IsolationError } from '../api/isolated-brokers.js'
import { OverlappingTestsError } from '../api/test-scopes.js'
import { SkippedRecordsError, TestWarningsError } from '../checks/errors.js'
import { IncompleteResultError } from '../checks/incomplete-result-error.js'
import { RestoreError } from '../contents/restore-error.js'
import type { ConsoleLoader, ControlContext } from './context.js'
import { API_HEADER, API_VERSION, COMMAND_USER_AGENT, CONSOLE_PATH } from './endpoint.js'
import { aclRoutes } from './routes/acls.js'
import { brokerRoutes } from './routes/broker.js'
import { clusterRoutes } from './routes/cluster.js'
import { contentRoutes } from './routes/contents.js'
import { faultRoutes } from './routes/faults.js'
import { groupRoutes } from './routes/groups.js'
import { isolatedBrokerRoutes } from './routes/isolated-brokers.js'
import { journalRoutes } from './routes/journal.js'
import { kafkaRoutes } from './routes/kafka.js'
import { shareGroupRoutes } from './routes/share-groups.js'
import { testRoutes } from './routes/tests.js'
import { topicRoutes } from './routes/topics.js'
import { waitRoutes } from './routes/waits.js'

const ABOUT: ApiInfo = {
  title: 'samsa control API',
  version: API_VERSION,
  description: 'Inspect and control a broker or cluster under test.',
}

/**
 * Creates the HTTP handler of the control API and, with `loadConsole`, the console.
 * @param onCommand called for each request of samsa's own commands
 */
export function controlHandler(
  context: ControlContext,
  loadConsole?: ConsoleLoader,
  onCommand?: () => void,
): HttpHandler {
  const router = new Router({
    routes: controlRoutes(),
    context,
    headers: { [API_HEADER]: API_VERSION },
    failureOf,
    logger: context.logger,
  })
  const recorded = after(() => context.record(), router)
  const all = mountHandlers(
    [
      ...(loadConsole ? [[CONSOLE_PATH, lazyConsole(context, loadConsole)] as const] : []),
      ...(loadConsole ? [['/', toConsole(router)] as const] : []),
      ['/journal', recorded],
      ['/wait', recorded],
    ],
    // The console alone does not need the test interceptors.
    after(() => context.attach(), router),
  )
  return after(({ headers }) => {
    if (headers['user-agent'] === COMMAND_USER_AGENT) onCommand?.()
  }, all)
}

/** Redirects a browser that requests the root. */
const toConsole = (router: HttpHandler): MountedHandler => ({
  admit: (head) =>
    head.headers.accept?.includes('text/html')
      ? { status: 302, headers: { location: `${CONSOLE_PATH}/` }, body: '' }
      : router.admit(head),
  respond: (request) => router.respond(request),
})

const lazyConsole = (context: ControlContext, loadConsole: ConsoleLoader): MountedHandler =>
  lazyHandler(
    async () => (await loadConsole())(context, failureOf),
    (error) => context.logger.error({ err: error }, 'Failed to load the console'),
  )

/** Calls `prepare` for each request that `handler` admits, so a favicon request changes nothing. */
const after = (prepare: (head: HttpHead) => void, handler: HttpHandler): HttpHandler => ({
  admit: (head) => {
    const finish = (refusal: HttpResponse | undefined): HttpResponse | undefined => {
      if (refusal === undefined) prepare(head)
      return refusal
    }
    const refusal = handler.admit(head)
    return isPromise(refusal) ? refusal.then(finish) : finish(refusal)
  },
  respond: (request) => handler.respond(request),
  refuse: (...refusal) => handler.refuse(...refusal),
})

function failureOf(error: unknown): HttpError | undefined {
  if (error instanceof NotRunningError) return new HttpError(503, 'NOT_RUNNING', error.message)
  if (error instanceof BrokerFailedError) return new HttpError(503, 'BROKER_FAILED', error.message)
  if (error instanceof IncompleteResultError)
    return new HttpError(409, 'INCOMPLETE_RESULT', error.message)
  if (error instanceof SkippedRecordsError)
    return new HttpError(409, 'SKIPPED_RECORDS', error.message)
  if (error instanceof RestoreError) return new HttpError(409, error.code, error.message)
  if (error instanceof TestWarningsError) return new HttpError(409, 'TEST_WARNINGS', error.message)
  if (error instanceof OverlappingTestsError)
    return new HttpError(409, 'OVERLAPPING_TESTS', error.message)
  if (error instanceof IsolationError)
    return new HttpError(409, 'CANNOT_ISOLATE', `Cannot start an isolated broker: ${error.message}`)
  if (error instanceof RegistryError) {
    const status = error.status >= 500 ? 503 : 400
    return new HttpError(status, 'SCHEMA_REGISTRY_ERROR', error.message)
  }
  return undefined
}

/** Returns all routes, for dispatch and for the OpenAPI document. */
export function controlRoutes(): readonly Route<ControlContext>[] {
  const changeLock = new Mutex()
  const routes = [
    ...brokerRoutes(changeLock),
    ...topicRoutes(),
    ...groupRoutes(),
    ...shareGroupRoutes(),
    ...aclRoutes(),
    ...journalRoutes(),
    ...faultRoutes(),
    ...waitRoutes(),
    ...contentRoutes(changeLock),
    ...testRoutes(changeLock),
    ...isolatedBrokerRoutes(),
    ...clusterRoutes(changeLock),
  ]
  const description = route({
    method: 'GET',
    path: '/openapi.json',
    operationId: 'getOpenApi',
    summary: 'Get the OpenAPI 3.1 description of this API',
    responseSchema: anyObject(),
    handle: () => openApi(ABOUT, all),
  })
  const all: readonly Route<ControlContext>[] = [...routes, description]
  // The requests of commands are no part of the documented API.
  return [...all, ...kafkaRoutes()]
}
