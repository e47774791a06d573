import { openInBrowser } from '../../../../env/process/child-processes.ts'
import { CONSOLE_PATH } from '../../../embedded/control/endpoint.ts'
import { type CommandContext, type CommandForm, withOptions } from '../../context/command.ts'
import { controlUrl, hasControlUrl } from '../../context/control-client.ts'
import type { BrokerState } from '../../discovery/broker-record.ts'
import { DEFAULT_ADDRESS } from '../../discovery/default-address.ts'
import { findBrokerByConsole, findProjectBroker } from '../../discovery/local-brokers.ts'
import { currentProject, findProject } from '../../discovery/project-discovery.ts'
import { UsageError } from '../../parsing/usage.ts'

type ControlOptions = Readonly<Record<string, string | undefined>>

export const consoleCommands: readonly CommandForm[] = [
  withOptions({
    words: 'console',
    help: 'Open the web console of a local samsa broker in the browser',
    options: {
      bootstrap: {
        value: 'HOST:PORT',
        help: `Address of the broker (default: ${DEFAULT_ADDRESS})`,
      },
      control: {
        value: 'URL|PORT',
        help: 'Address of its control API, if any (default: SAMSA_CONTROL_URL)',
      },
      'no-browser': { help: 'Print the URL without opening it' },
    },
    run: async (call) => {
      const url = await locateConsole(call)
      const { origin, pathname, searchParams } = new URL(url)
      const hasToken = searchParams.has('token')
      const isOpened =
        !call.has('no-browser') && !call.has('json') && !hasToken && (await openInBrowser(url))
      const opened = `${origin}${pathname} is open in your browser`
      return { json: { url }, lines: [isOpened ? opened : url] }
    },
  }),
]

/** @throws Error if no console is found */
async function locateConsole(call: CommandContext): Promise<string> {
  const { value, environment } = call
  const [bootstrap, control] = [value('bootstrap'), value('control')]
  if (bootstrap === undefined && hasControlUrl(control, environment)) {
    const url = `${controlUrl(control, environment)}${CONSOLE_PATH}/`
    if (!(await isReachable(url))) throw new Error(`no console is reachable at ${url}`)
    return (await findBrokerByConsole(url, environment))?.state.consoleUrl ?? url
  }
  const { bootstrap: text, broker } = await call.target(bootstrap)
  const url = broker?.state.consoleUrl
  if (url !== undefined) return url
  throw new Error(
    `no samsa broker with a console found at ${text}; samsa ${findProject() ? 'up' : 'start'} runs one and prints its console URL`,
  )
}

/**
 * Returns the options that reach a local broker's control API through its console, or none if a control API
 * is specified.
 *
 * @throws UsageError if there is no such broker
 */
export async function localControlOptions(call: CommandContext): Promise<ControlOptions> {
  const { isGiven, value, environment } = call
  if (isGiven('control')) return {}
  if (hasControlUrl(undefined, environment) && !isGiven('bootstrap')) return {}
  const { bootstrap: text, broker } = await call.target(value('bootstrap'))
  const url = broker?.state.consoleUrl
  if (url === undefined && broker?.state.controlUrl) return controlOptionsOf(broker.state, call)
  if (url === undefined) {
    throw new UsageError(
      `no control API specified, and no local samsa broker with a console found at ${text}: pass --bootstrap HOST:PORT or --control URL|PORT, or set SAMSA_CONTROL_URL`,
    )
  }
  const { origin, searchParams } = new URL(url)
  return { control: origin, 'control-token': searchParams.get('token') ?? undefined }
}

/** Returns the options that reach the control API that this project's file has enabled, unless another is specified. */
export async function projectControlOptions(call: CommandContext): Promise<ControlOptions> {
  const { value, environment } = call
  if (hasControlUrl(value('control'), environment) || environment.SAMSA_BOOTSTRAP) return {}
  const state = (await findProjectBroker(currentProject(), environment))?.state
  return state?.controlUrl && !state.project!.hasFlags ? controlOptionsOf(state, call) : {}
}

const controlOptionsOf = (state: BrokerState, { value }: CommandContext): ControlOptions => ({
  control: state.controlUrl!,
  'control-token': value('control-token') ?? state.controlToken,
})

async function isReachable(url: string): Promise<boolean> {
  try {
    const { headers, status } = await fetch(new URL(url).origin + CONSOLE_PATH, {
      redirect: 'manual',
    })
    return status === 401 || headers.get('location') === `${CONSOLE_PATH}/`
  } catch {
    return false
  }
}
