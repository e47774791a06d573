import type { HttpHandler, HttpHead, HttpResponse } from '../../../env/net/http.ts'
import { isPromise } from '../../../util/is-promise.ts'
import { Mutex } from '../../../util/mutex.ts'
import { BrokerFailedError, NotRunningError } from '../../diagnostics/local-broker.ts'
import { HttpError } from '../../http/http-error.ts'
import { lazyHandler } from '../../http/lazy-handler.ts'
import { type MountedHandler, mountHandlers } from '../../http/mounted.ts'
import { type ApiInfo, openApi } from '../../http/open-api.ts'
import { type Route, route } from '../../http/route.ts'
import { Router } from '../../http/router.ts'
import { anyObject } from '../../http/schema.ts'
import { RegistryError } from '../../schema-registry/registry-error.ts'
import { IsolationError } from '../api/isolated-brokers.ts'
import { OverlappingTestsError } from '../api/test-scopes.ts'
import { SkippedRecordsError, TestWarningsError } from '../checks/errors.ts'
import { IncompleteResultError } from '../checks/incomplete-result-error.ts'
import { RestoreError } from '../contents/restore-error.ts'
import type { ConsoleLoader, ControlContext } from './context.ts'
import { API_HEADER, API_VERSION, COMMAND_USER_AGENT, CONSOLE_PATH } from './endpoint.ts'
import { aclRoutes } from './routes/acls.ts'
import { brokerRoutes } from './routes/broker.ts'
import { clusterRoutes } from './routes/cluster.ts'
import { contentRoutes, previewRoutes, SnapshotStore } from './routes/contents.ts'
import { faultRoutes } from './routes/faults.ts'
import { groupRoutes } from './routes/groups.ts'
import { isolatedBrokerRoutes } from './routes/isolated-brokers.ts'
import { journalRoutes } from './routes/journal.ts'
import { kafkaRoutes } from './routes/kafka.ts'
import { shareGroupRoutes } from './routes/share-groups.ts'
import { testRoutes } from './routes/tests.ts'
import { topicRoutes } from './routes/topics.ts'
import { waitRoutes } from './routes/waits.ts'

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
  const all = mountHandlers(
    [
      ...(loadConsole ? [[CONSOLE_PATH, lazyConsole(context, loadConsole)] as const] : []),
      ...(loadConsole ? [['/', toConsole(router)] as const] : []),
    ],
    // The console alone does not need the test interceptors.
    after(() => context.observe(), router),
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
  const snapshots = new SnapshotStore()
  const routes = [
    ...brokerRoutes(changeLock),
    ...topicRoutes(),
    ...groupRoutes(),
    ...shareGroupRoutes(),
    ...aclRoutes(),
    ...journalRoutes(),
    ...faultRoutes(),
    ...waitRoutes(),
    ...contentRoutes(changeLock, snapshots),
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
  return [...all, ...kafkaRoutes(), ...previewRoutes(changeLock, snapshots)]
}
