import { openInBrowser } from '../../../env/process/child-processes.js'
import { CONSOLE_PATH } from '../../../harness/control/endpoint.js'
import type { CommandContext, CommandForm } from '../../context/command.js'
import { controlUrl, hasControlUrl } from '../../context/control-client.js'
import { bootstrapAddresses, resolveBootstrap } from '../../discovery/bootstrap.js'
import { findConsoleUrl, withConsoleToken } from '../../discovery/console-discovery.js'
import { DEFAULT_ADDRESS } from '../../discovery/default-address.js'
import type { Environment } from '../../parsing/environment.js'
import type { ParsedArguments } from '../../parsing/parser.js'
import { UsageError } from '../../parsing/usage.js'

export const consoleCommands: readonly CommandForm[] = [
  {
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
  },
]

/** @throws Error if no console is found */
async function locateConsole({ value, environment }: CommandContext): Promise<string> {
  const [bootstrap, control] = [value('bootstrap'), value('control')]
  if (bootstrap === undefined && hasControlUrl(control, environment)) {
    const url = `${controlUrl(control, environment)}${CONSOLE_PATH}/`
    if (await isReachable(url)) return withConsoleToken(url, environment)
    throw new Error(`no console is reachable at ${url}`)
  }
  const text = await resolveBootstrap(bootstrap, environment)
  const url = await findLocalConsole(text, environment)
  if (url !== undefined) return url
  throw new Error(
    `no samsa broker with a console found at ${text}; samsa start runs one and prints its console URL`,
  )
}

/**
 * Returns the options that reach a local broker's control API through its console, or none if a control API
 * is specified.
 *
 * @throws UsageError if there is no such broker
 */
export async function localControlOptions(
  { has, value }: ParsedArguments,
  environment: Environment,
): Promise<Record<string, string | undefined>> {
  if (has('control')) return {}
  if (hasControlUrl(undefined, environment) && !has('bootstrap')) return {}
  const text = await resolveBootstrap(value('bootstrap'), environment)
  const url = await findLocalConsole(text, environment)
  if (url === undefined) {
    throw new UsageError(
      `no control API specified, and no local samsa broker with a console found at ${text}: pass --bootstrap HOST:PORT or --control URL|PORT, or set SAMSA_CONTROL_URL`,
    )
  }
  const { origin, searchParams } = new URL(url)
  return { control: origin, 'control-token': searchParams.get('token') ?? undefined }
}

async function findLocalConsole(
  bootstrap: string,
  environment: Environment,
): Promise<string | undefined> {
  for (const address of bootstrapAddresses(bootstrap)) {
    const url = findConsoleUrl(address, environment)
    if (url !== undefined && (await isReachable(url))) return url
  }
  return undefined
}

/** Probes the URL, because a crashed broker leaves its recorded URL behind. */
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
