import { CONSOLE_PATH } from '../../../harness/control/endpoint.js'
import type { CommandContext } from '../../context/command.js'
import { readClientConfig } from '../../context/command-config.js'
import { controlUrl, hasControlUrl } from '../../context/control-client.js'
import { resolveControlToken } from '../../discovery/control-token.js'
import { findBrokerByConsole } from '../../discovery/local-brokers.js'
import { chooseTarget } from '../../discovery/target.js'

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

async function consoleUrlOf({ value, environment }: CommandContext): Promise<string | undefined> {
  if (value('bootstrap') === undefined && hasControlUrl(value('control'), environment)) {
    const url = `${controlUrl(value('control'), environment)}${CONSOLE_PATH}/`
    return (await findBrokerByConsole(url, environment))?.state.consoleUrl ?? url
  }
  const config = value('command-config')
  const given = value('bootstrap') ?? (config && readClientConfig(config).get('bootstrap.servers'))
  const { broker, isReached } = await chooseTarget(given, environment)
  return isReached ? (broker?.state.consoleUrl ?? undefined) : undefined
}
