import { openInBrowser } from '../../../../env/process/child-processes.ts'
import { CONSOLE_PATH } from '../../../embedded/control/endpoint.ts'
import { type CommandContext, type CommandForm, withOptions } from '../../context/command.ts'
import { controlUrl, hasControlUrl } from '../../context/control-client.ts'
import { DEFAULT_ADDRESS } from '../../discovery/default-address.ts'
import { findBrokerByConsole } from '../../discovery/local-brokers.ts'
import { findProject } from '../../discovery/project-discovery.ts'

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
        help: 'Address of its control API (default: SAMSA_CONTROL_URL)',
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
