// The entry point of the worker. It runs one cluster, and the page replaces the worker to start another.
import { handlerAt } from '../../../env/browser/net/node-http.ts'
import { timeline } from '../../../env/browser/time/machine-time.ts'
import { chapters, labs } from '../../labs/index.ts'
import { type Lab, resolveSettings } from '../../labs/lab.ts'
import { Stage } from '../../labs/stage.ts'
import type { Activity, Command, ConsoleRequest, LabOutline, Publish, Report } from '../messages.ts'
import { EDITOR_PATH } from '../messages.ts'
import { describeError } from './describe-error.ts'
import { editFrame } from './frame-editor.ts'
import { LabRun } from './lab-run.ts'
import { Player } from './player.ts'
import { RequestFeed } from './request-feed.ts'
import { SANDBOX_CLUSTER, Sandbox } from './sandbox.ts'

declare const self: {
  postMessage(report: Report): void
  onmessage(event: { data: Command }): void
  onunhandledrejection(event: { reason: unknown }): void
}

const publish: Publish = (state) => self.postMessage({ state })
const player = new Player(timeline, publish)
/** The listeners for the end of each console request in flight. */
const requests = new Map<number, (() => void)[]>()
let stage: Stage
let labRun: LabRun | undefined
let sandbox: Sandbox | undefined

function outlineOf(lab: LabOutline & Partial<Lab>): LabOutline {
  const { steps: _steps, cluster: _cluster, ...outline } = lab
  return outline
}

async function open(activity: Activity): Promise<void> {
  publish({ course: chapters.map(({ title, labs }) => ({ title, labs: labs.map(outlineOf) })) })
  const lab = labs.find(({ name }) => name === activity.lab)
  // The page explains an unknown or terminal-only lab.
  if (lab === undefined && activity.lab !== undefined) return
  const settings = lab ? resolveSettings(lab, activity.settings) : {}
  stage = await Stage.open(lab ? lab.cluster : SANDBOX_CLUSTER)
  const feed = new RequestFeed(stage.cluster.parts, lab?.shownApi)
  if (lab) labRun = new LabRun(stage, lab.steps(stage, settings), settings, player, publish)
  else sandbox = await Sandbox.open(stage.cluster, publish)
  player.start(feed, () => sandbox?.report())
}

/** Passes a request of the console's pages to the cluster's HTTP handler. */
async function respond({ id, method, target, headers, body }: ConsoleRequest): Promise<void> {
  const listeners: (() => void)[] = []
  requests.set(id, listeners)
  if (method !== 'GET') player.wake()
  const { host, hostname, port } = new URL(stage.cluster.consoleUrl!)
  const handler = await handlerAt(Number(port))
  const request = {
    method,
    target,
    headers: { ...headers, host, 'content-length': `${Buffer.byteLength(body)}` },
    client: { address: hostname, certificate: undefined },
    body: Buffer.from(body),
    onAbandoned: (listener: () => void) => listeners.push(listener),
  }
  const response = (await handler.admit(request)) ?? (await handler.respond(request))
  const { status = 502, body: content = '' } = response ?? {}
  self.postMessage({
    response: { id, status, body: typeof content === 'string' ? content : new Uint8Array(content) },
  })
  endRequest(id)
}

async function respondToEditor({ id, body }: ConsoleRequest): Promise<void> {
  const [status, result] = await editFrame(stage, labRun!, JSON.parse(body)).then(
    (output) => [200, output] as const,
    (error) => [400, { error: { code: 'FAILED', message: describeError(error) } }] as const,
  )
  self.postMessage({ response: { id, status, body: JSON.stringify(result) } })
}

function endRequest(id: number): void {
  for (const listener of requests.get(id) ?? []) listener()
  requests.delete(id)
}

async function handle(command: Command): Promise<void> {
  switch (command.type) {
    case 'open':
      return open(command.activity)
    case 'request':
      return command.target === EDITOR_PATH ? respondToEditor(command) : respond(command)
    case 'abandon':
      return endRequest(command.id)
    case 'runStep':
      return labRun?.runStep(command.byRequest)
    case 'sandbox':
      return sandbox?.run(command.command)
    case 'speed':
      return player.setSpeed(command.speed)
    case 'hidden':
      return player.setHidden(command.isHidden)
    default:
      return player[command.type]()
  }
}

const fail = (error: unknown): void => publish({ failure: describeError(error) })
self.onmessage = ({ data }) => void handle(data).catch(fail)
self.onunhandledrejection = ({ reason }) => fail(reason)
