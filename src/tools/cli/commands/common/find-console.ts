import { httpGet } from '../../../../env/net/http-get.ts'
import { CONSOLE_PATH } from '../../../embedded/control/endpoint.ts'
import type { CommandContext } from '../../context/command.ts'
import { readClientConfig } from '../../context/command-config.ts'
import { controlUrl, hasControlUrl } from '../../context/control-client.ts'
import { resolveControlToken } from '../../discovery/control-token.ts'
import { findBrokerByConsole } from '../../discovery/local-brokers.ts'
import { chooseTarget } from '../../discovery/target.ts'

export const NO_CONSOLE =
  'no samsa console with a client history was found. For samsa in a container, pass its console port with --control'
const NO_TOKEN = 'the console requires a token. Pass the one from its URL with --control-token'

interface ConsoleAccess {
  readonly origin: string
  readonly token: string | undefined
}

/** Returns the console of the broker that a command is connected to, if one is known. */
export async function findConsole(call: CommandContext): Promise<ConsoleAccess | undefined> {
  const url = await consoleUrlOf(call)
  if (url === undefined) return undefined
  const { origin, searchParams } = new URL(url)
  const token =
    call.value('control-token') ??
    searchParams.get('token') ??
    resolveControlToken(undefined, call.environment)
  return { origin, token }
}

/** Returns the JSON of a route of the console's API. @throws Error */
export async function queryConsole(
  call: CommandContext,
  route: string,
  signal: AbortSignal,
): Promise<unknown> {
  const access = await findConsole(call)
  if (access === undefined) throw new Error(NO_CONSOLE)
  const { origin, token } = access
  const headers: Record<string, string> =
    token === undefined ? {} : { authorization: `Bearer ${token}` }
  const { status, body } = await httpGet(`${origin}${CONSOLE_PATH}/api${route}`, headers, signal)
  if (status === 401) throw new Error(NO_TOKEN)
  if (status === 404) throw new Error(NO_CONSOLE)
  if (status !== 200) throw new Error(`the console at ${origin} returned status ${status}`)
  return JSON.parse(body)
}

async function consoleUrlOf({ value, environment }: CommandContext): Promise<string | undefined> {
  // A test's two variables describe the same broker.
  const isOtherBroker = ![undefined, environment.SAMSA_BOOTSTRAP].includes(value('bootstrap'))
  if (!isOtherBroker && hasControlUrl(value('control'), environment)) {
    const url = `${controlUrl(value('control'), environment)}${CONSOLE_PATH}/`
    return (await findBrokerByConsole(url, environment))?.state.consoleUrl ?? url
  }
  const config = value('command-config')
  const given = value('bootstrap') ?? (config && readClientConfig(config).get('bootstrap.servers'))
  const { broker, isReached } = await chooseTarget(given, environment)
  return isReached ? (broker?.state.consoleUrl ?? undefined) : undefined
}
